//! Sends messages to the chat, and retries them.
//!
//! Messages take turns, because a chat refuses a burst. One that is slow or has failed releases the
//! lock. Only a 429 makes all of them wait, since that is about the receiver and not the message.

use backon::{BackoffBuilder, ExponentialBuilder};
use reqwest::header::CONTENT_TYPE;
use reqwest::redirect::Policy;
use reqwest::{Client, Proxy, StatusCode};
use serde_json::json;
use service_types::error::ApiError;
use sources::config::Secret;
use std::error::Error;
use std::pin::pin;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until, timeout};

const TIMEOUT: Duration = Duration::from_secs(10);
/// Slack accepts one message a second, so there is no reason to hold back the next for longer.
const MAX_LOCK_TIME: Duration = Duration::from_secs(1);
/// The wait doubles from one second. Its limit is low, so that a chat hears soon after it is back.
const RETRIES: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_secs(1))
    .with_max_delay(Duration::from_secs(15))
    .without_max_times();
/// The limit on `Retry-After`, because later messages wait too.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(600);

pub(super) struct Webhook {
    client: Client,
    url: Secret,
    sending: Mutex<()>,
}

pub(super) struct Failure {
    pub cause: String,
    /// The shortest wait before a retry, or `None` if a retry would fail too.
    retry_after_secs: Option<u64>,
    is_rate_limit: bool,
}

impl Webhook {
    pub fn new(url: Secret, proxy: Option<Proxy>) -> Result<Self, ApiError> {
        let mut client = Client::builder().no_proxy().redirect(Policy::none()).timeout(TIMEOUT);
        if let Some(proxy) = proxy {
            client = client.proxy(proxy);
        }
        let client = client.build().map_err(core_services::failed)?;
        Ok(Self { client, url, sending: Mutex::new(()) })
    }

    /// Calls `compose` for each attempt, because text can be redacted between them. Returns `None` if
    /// that has nothing to post. A failure that may pass is retried until `is_overdue`.
    pub async fn post<F>(
        &self,
        compose: impl Fn() -> F + Sync,
        is_overdue: impl Fn() -> bool + Sync,
    ) -> Option<Result<(), Failure>>
    where
        F: Future<Output = Option<String>>,
    {
        let mut delays = RETRIES.build().enumerate();
        let mut guard = Some(self.sending.lock().await);
        loop {
            let mut attempt = pin!(async { Some(self.send(&compose().await?).await) });
            let result = match timeout(MAX_LOCK_TIME, &mut attempt).await {
                Ok(result) => result?,
                Err(_) => {
                    guard = None;
                    attempt.await?
                }
            };
            let Err(failure) = result else { return Some(Ok(())) };
            let Some(requested_secs) = failure.retry_after_secs.filter(|_| !is_overdue()) else {
                return Some(Err(failure));
            };
            let (retries, planned) = delays.next()?;
            if retries == 0 {
                tracing::warn!(error = %failure.cause, "the webhook failed; trying again");
            }
            let requested = Duration::from_secs(requested_secs).min(MAX_RETRY_DELAY);
            let due = Instant::now() + planned.max(requested);
            if !failure.is_rate_limit {
                guard = None;
                sleep_until(due).await;
            }
            if guard.is_none() {
                guard = Some(self.sending.lock().await);
            }
            // After a 429, the wait is spent here, while no other message can be sent.
            sleep_until(due).await;
        }
    }

    async fn send(&self, text: &str) -> Result<(), Failure> {
        let request = self.client.post(self.url.reveal()).header(CONTENT_TYPE, "application/json");
        let response = request.body(json!({ "text": text }).to_string()).send().await;
        let response = response.map_err(|error| Failure {
            cause: describe_error(&error.without_url()),
            retry_after_secs: Some(0),
            is_rate_limit: false,
        })?;
        let status = response.status();
        if status.is_success() {
            return Ok(());
        }
        // Slack redirects an unknown webhook URL.
        let advice = if status.is_redirection() { "; check the webhook's URL" } else { "" };
        let is_rate_limit = status == StatusCode::TOO_MANY_REQUESTS;
        let is_transient =
            status.is_server_error() || is_rate_limit || status == StatusCode::REQUEST_TIMEOUT;
        let requested = sources::parse_retry_after(response.headers()).map_or(0, u64::from);
        Err(Failure {
            cause: format!("the receiver answered {status}{advice}"),
            retry_after_secs: is_transient.then_some(requested),
            is_rate_limit,
        })
    }
}

fn describe_error(error: &(dyn Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
