//! Posts status changes, leads, the state of alerts, verdicts, conclusions and retractions to a
//! Slack-compatible webhook.

mod course;

use api::alerts::Alerts;
use api::error::ApiError;
use engine::{Change, ChangeFeed, Engine, command_line_session};
use evidence::secrets::mask;
use ledger::alert::{PassStatus, STEADY_SECS};
use ledger::event::{Attribute, Event, IncidentState};
use ledger::id::{AnyId, LedgerId};
use ledger::state::State;
use ledger::text::one_line;
use ledger::view::chip::chip;
use reqwest::header::CONTENT_TYPE;
use reqwest::redirect::Policy;
use reqwest::{Client, Proxy, StatusCode};
use serde_json::json;
use sources::config::Secret;
use std::collections::HashMap;
use std::error::Error;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::Instant;

const POLL_INTERVAL: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_DELAYS_SECS: [u64; 3] = [1, 5, 30];
/// The limit on `Retry-After`, because later messages wait too.
const MAX_RETRY_DELAY_SECS: u64 = 600;
/// Outlasts a database failover, but not a damaged incident.
const STORE_ATTEMPTS: u32 = 300;
const MAX_REASON_CHARS: usize = 500;

/// Follows the ledgers in the background, so a slow receiver never delays a write.
pub struct Notifier {
    engine: Engine,
    feed: ChangeFeed,
    client: Client,
    url: Secret,
    /// The last change of each incident whose alerts are flapping, and when it has been steady for long
    /// enough to be posted.
    withheld: HashMap<LedgerId, (Change, Instant)>,
}

impl Notifier {
    /// Of several servers, one posts at a time.
    pub async fn new(engine: Engine, url: Secret) -> Result<Self, ApiError> {
        Self::with_proxy(engine, url, None).await
    }

    /// Like [`new`](Self::new), but posts through `proxy` if there is one.
    pub async fn with_proxy(
        engine: Engine,
        url: Secret,
        proxy: Option<Proxy>,
    ) -> Result<Self, ApiError> {
        let mut client = Client::builder().no_proxy().redirect(Policy::none()).timeout(TIMEOUT);
        if let Some(proxy) = proxy {
            client = client.proxy(proxy);
        }
        let client = client.build().map_err(engine::failed)?;
        Ok(Self {
            feed: engine.follow_changes().await?,
            engine,
            client,
            url,
            withheld: HashMap::new(),
        })
    }

    /// Returns once `stopped` has changed and the remaining changes are posted.
    pub async fn run(mut self, mut stopped: watch::Receiver<bool>) {
        let mut is_running = true;
        while is_running {
            is_running = tokio::time::timeout(POLL_INTERVAL, stopped.changed()).await.is_err();
            // The engine logs a failure, and the next poll reads the same events.
            for change in self.feed.poll().await.unwrap_or_default() {
                if course::concerns_alert(&change.event) {
                    self.follow_alerts(change).await;
                } else if describe(&change.event).is_some() {
                    self.deliver(&change).await;
                }
            }
            let now = Instant::now();
            let steady: Vec<_> = self.withheld.extract_if(|_, (_, due)| *due <= now).collect();
            for (_, (change, _)) in steady {
                self.try_post(&change).await;
            }
        }
    }

    /// Posts that all alerts have resolved or that one fires again, unless they keep doing so.
    async fn follow_alerts(&mut self, change: Change) {
        let Some(state) = wait_for_store(|| self.engine.state(&change.ledger)).await else {
            return;
        };
        let Some(flaps) = course::find_change(&state, change.seq).map(|found| found.flaps) else {
            return;
        };
        drop(state);
        self.withheld.remove(&change.ledger);
        if flaps <= 1 {
            self.deliver(&change).await;
        }
        if flaps > 0 {
            let due = Instant::now() + Duration::from_secs(STEADY_SECS.unsigned_abs());
            self.withheld.insert(change.ledger.clone(), (change, due));
        }
    }

    /// A crash between the two steps makes another server post the change again.
    async fn deliver(&self, change: &Change) {
        self.try_post(change).await;
        wait_for_store(|| self.feed.acknowledge(change)).await;
    }

    async fn try_post(&self, change: &Change) {
        if let Err(failure) = self.post(change).await {
            tracing::warn!(error = %failure.cause, "could not post to the webhook");
        }
    }

    async fn format_message(&self, change: &Change) -> Option<String> {
        let (mut news, mut reason) = describe(&change.event)?;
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
        if let Event::AttributeSet {
            item: Some(AnyId::HypothesisId(id)),
            attribute: Attribute::Conclusion,
            ..
        } = &change.event
        {
            news = format!("{news}: {}", one_line(&state.hypotheses.get(id)?.text, usize::MAX));
        }
        if let Event::IncidentClosed { .. } = change.event
            && let Some(url) = self.find_merge_url(&state).await
        {
            (news, reason) = (format!("merged into {url}"), "");
        }
        if course::concerns_alert(&change.event) {
            let found = course::find_change(&state, change.seq)?;
            let is_steady = found.known.at.plus_secs(STEADY_SECS) <= self.engine.clock.now();
            news = course::describe_change(&state, &found, is_steady);
        }
        if let Some(action) = course::find_verdict(&change.event) {
            news = course::describe_verdict(&state, action)?;
        }
        if let Some(status) = PassStatus::find_end(&change.event) {
            // Post nothing if the chat already knows that the incident closed or that the source
            // fails. Also skip a rescan, because the person who asked for it is looking at the
            // result.
            if matches!(status, PassStatus::Closed | PassStatus::LeftOut)
                || state.alert()?.is_rescanned
            {
                return None;
            }
            let session = command_line_session();
            let alert = self.engine.describe_alert(&session, &slug, &state).await.ok()??;
            if !alert.leads.is_empty() || !alert.order.is_empty() {
                "first look, with leads to check".clone_into(&mut news);
            }
            let mut leads = alert.order;
            if leads.is_empty() {
                leads.push(alert.headline);
                leads.extend(alert.leads.iter().map(|lead| format!("• {lead}")));
            } else {
                leads.push("Leads to check, not causes.".to_owned());
            }
            let lines = [news].into_iter().chain(alert.onset).chain(leads);
            let until = alert.scanned_until.map(|at| format!("As of {} UTC.", at.clock()));
            let lines: Vec<_> =
                lines.chain(until).chain(alert.skipped).filter(|line| !line.is_empty()).collect();
            news = lines.join("\n");
        }
        let may_be_redacted =
            state.redactions.iter().any(|redaction| redaction.stamp.seq > change.seq);
        let reason = if may_be_redacted { "" } else { reason };
        let title = escape(&state.incident.as_ref()?.title);
        let body = escape(&format!("{news}\n{}", one_line(reason, MAX_REASON_CHARS)));
        Some(format!("<{}/i/{slug}|{title}>: {}", self.engine.public_url, body.trim_end()))
    }

    /// The address of the incident that this one was merged into, unless that is private.
    async fn find_merge_url(&self, state: &State) -> Option<String> {
        let target = state.transfers().find_merge()?.clone();
        let slug = self.feed.find_slug(&target).await.ok()?;
        let is_private = self.engine.state(&target).await.ok()?.is_private();
        (!is_private).then(|| format!("{}/i/{slug}", self.engine.public_url))
    }

    /// Formats the message for each attempt, because text can be redacted between them.
    async fn post(&self, change: &Change) -> Result<(), Failure> {
        let mut delays = RETRY_DELAYS_SECS.into_iter();
        loop {
            let Some(text) = self.format_message(change).await else { return Ok(()) };
            match (self.send(&mask(&text)).await, delays.next()) {
                (Err(Failure { retry_after_secs: Some(requested), .. }), Some(secs)) => {
                    let secs = secs.max(requested).min(MAX_RETRY_DELAY_SECS);
                    tokio::time::sleep(Duration::from_secs(secs)).await;
                }
                (result, _) => {
                    self.engine.count_delivery(result.is_ok());
                    return result;
                }
            }
        }
    }

    async fn send(&self, text: &str) -> Result<(), Failure> {
        let request = self.client.post(self.url.reveal()).header(CONTENT_TYPE, "application/json");
        let response = request.body(json!({ "text": text }).to_string()).send().await;
        let response = response.map_err(|error| Failure {
            cause: describe_error(&error.without_url()),
            retry_after_secs: Some(0),
        })?;
        let status = response.status();
        if status.is_success() {
            return Ok(());
        }
        // Slack redirects an unknown webhook URL.
        let advice = if status.is_redirection() { "; check the webhook's URL" } else { "" };
        let is_transient = status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS;
        let requested = sources::parse_retry_after(response.headers()).map_or(0, u64::from);
        Err(Failure {
            cause: format!("the receiver answered {status}{advice}"),
            retry_after_secs: is_transient.then_some(requested),
        })
    }
}

struct Failure {
    cause: String,
    /// The shortest wait before a retry, or `None` if a retry would fail too.
    retry_after_secs: Option<u64>,
}

fn describe_error(error: &(dyn Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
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
        Event::AttributeSet { attribute: Attribute::Conclusion, .. } => {
            ("root cause".to_owned(), "")
        }
        _ if PassStatus::find_end(event).is_some() => ("first look ended".to_owned(), ""),
        // The text for these events is built later, from the incident's state.
        _ if course::concerns_alert(event) || course::find_verdict(event).is_some() => {
            (String::new(), "")
        }
        _ => return None,
    })
}

/// Keeps user text from becoming a link or a mention: `<!channel>` in Slack, or `@channel` in
/// Mattermost, which a zero-width space breaks. Email addresses stay intact.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for letter in text.chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '@' if !escaped.ends_with(|last: char| last.is_ascii_alphanumeric()) => {
                escaped.push_str("@\u{200b}");
            }
            _ => escaped.push(letter),
        }
    }
    escaped
}
