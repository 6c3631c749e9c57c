//! Posts status changes and retractions to a Slack-compatible webhook.

use api::error::ApiError;
use engine::{Change, ChangeFeed, Engine};
use ledger::event::{Event, IncidentState};
use ledger::text::one_line;
use ledger::view::chip::chip;
use reqwest::header::CONTENT_TYPE;
use reqwest::redirect::Policy;
use reqwest::{Client, Response, StatusCode};
use serde_json::json;
use sources::config::Secret;
use std::time::Duration;
use tokio::sync::watch;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAYS_SECS: [u64; 3] = [1, 5, 30];
/// Outlasts a database failover, but not a damaged incident.
const STORE_ATTEMPTS: u32 = 300;
const MAX_REASON_CHARS: usize = 500;

/// Follows the ledgers in the background, so a slow receiver never delays a write.
pub struct Notifier {
    engine: Engine,
    feed: ChangeFeed,
    client: Client,
    url: Secret,
}

impl Notifier {
    /// Of several servers, one posts at a time.
    pub async fn new(engine: Engine, url: Secret) -> Result<Self, ApiError> {
        let client = Client::builder().no_proxy().redirect(Policy::none()).timeout(TIMEOUT);
        let client = client.build().map_err(engine::failed)?;
        Ok(Self { feed: engine.follow_changes().await?, engine, client, url })
    }

    /// Returns once `stopped` has changed and the remaining changes are posted.
    pub async fn run(mut self, mut stopped: watch::Receiver<bool>) {
        let mut is_running = true;
        while is_running {
            is_running = tokio::time::timeout(POLL_INTERVAL, stopped.changed()).await.is_err();
            // The engine logs a failure, and the next poll reads the same events.
            for change in self.feed.poll().await.unwrap_or_default() {
                if describe(&change.event).is_some() {
                    self.deliver(&change).await;
                }
            }
        }
    }

    /// A crash between the two steps makes another server post the change again.
    async fn deliver(&self, change: &Change) {
        if let Err(error) = self.post(change).await {
            tracing::warn!(error = %error.without_url(), "could not post to the webhook");
        }
        wait_for_store(|| self.feed.acknowledge(change)).await;
    }

    async fn format_message(&self, change: &Change) -> Option<String> {
        let (mut news, reason) = describe(&change.event)?;
        let slug = wait_for_store(|| self.feed.find_slug(&change.ledger)).await?;
        let state = wait_for_store(|| self.engine.state(&change.ledger)).await?;
        if state.is_private() {
            return None;
        }
        if let Event::ClaimRetracted { claim, .. } = &change.event
            && let Some(preview) = chip(&state, *claim)
        {
            news = format!("{news}: \"{}\"", preview.text);
        }
        let may_be_redacted =
            state.redactions.iter().any(|redaction| redaction.stamp.seq > change.seq);
        let reason = if may_be_redacted { "" } else { reason };
        let title = escape(&state.incident.as_ref()?.title);
        let body = escape(&format!("{news}\n{}", one_line(reason, MAX_REASON_CHARS)));
        Some(format!("<{}/i/{slug}|{title}>: {}", self.engine.public_url, body.trim_end()))
    }

    /// Formats the message for each attempt, because text can be redacted between them.
    async fn post(&self, change: &Change) -> reqwest::Result<()> {
        let mut delays = RETRY_DELAYS_SECS.into_iter();
        loop {
            let Some(text) = self.format_message(change).await else { return Ok(()) };
            let request =
                self.client.post(self.url.reveal()).header(CONTENT_TYPE, "application/json");
            let result = request.body(json!({ "text": text }).to_string()).send().await;
            match (result.and_then(Response::error_for_status), delays.next()) {
                (Err(error), Some(secs)) if is_transient(&error) => {
                    tokio::time::sleep(Duration::from_secs(secs)).await
                }
                (result, _) => {
                    self.engine.count_delivery(result.is_ok());
                    return result.map(drop);
                }
            }
        }
    }
}

async fn wait_for_store<T, F>(attempt: impl Fn() -> F) -> Option<T>
where
    F: Future<Output = Result<T, ApiError>>,
{
    for _ in 0..STORE_ATTEMPTS {
        if let Ok(value) = attempt().await {
            return Some(value);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    None
}

/// Returns the news and the reason given for it, if the event is worth a notification.
fn describe(event: &Event) -> Option<(String, &str)> {
    Some(match event {
        Event::IncidentOpened { severity, .. } => (format!("opened as SEV{severity}"), ""),
        Event::StateChanged { state, why } => {
            let status = match state {
                IncidentState::Investigating => "investigating",
                IncidentState::Mitigated => "mitigated",
                IncidentState::Resolved => "resolved",
            };
            (format!("status changed to {status}"), why)
        }
        Event::SeverityChanged { severity, why } => {
            (format!("severity changed to SEV{severity}"), why)
        }
        Event::IncidentClosed { why } => ("closed".to_owned(), why),
        Event::IncidentReopened { why } => ("reopened".to_owned(), why),
        Event::ClaimRetracted { claim, why, .. } => (format!("{claim} was retracted"), why),
        _ => return None,
    })
}

fn is_transient(error: &reqwest::Error) -> bool {
    error
        .status()
        .is_none_or(|status| status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS)
}

/// Keeps user text from becoming a link or a mention such as `<!channel>`.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}
