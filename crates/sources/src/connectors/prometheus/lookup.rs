//! Label lookups that prepare a query. A person asked for them, so unlike completion they wait in
//! the queue and run on a stressed source.

use crate::completion::{CompletionRequest, into_reason, reason};
use crate::fetch::Request;
use crate::offload::offload_response;
use crate::queue::Entry;
use crate::restriction::admit_in;
use crate::{Source, Sources};
use evidence::reading::{Data, Outcome, Reason};
use evidence::responses::{prometheus, transport};
use evidence::time::Window;
use ledger::id::{LedgerId, StreamKey};
use ledger::model::event::SourceMode;

const NAME_LABEL: &str = "__name__";

#[derive(Clone, Copy)]
pub struct LookupScope<'a> {
    pub ledger: &'a LedgerId,
    pub stream: &'a StreamKey,
    pub source: &'a str,
    /// PromQL label matchers without braces; may be empty.
    pub matchers: &'a str,
    pub window: Window,
}

impl LookupScope<'_> {
    /// Starts the window earlier.
    pub fn looking_back(self, secs: i64) -> Self {
        Self { window: Window { start: self.window.start.plus_secs(-secs), ..self.window }, ..self }
    }
}

struct LookupError {
    reason: Box<Reason>,
    /// The source rejected the request as invalid or unsupported.
    is_rejected: bool,
}

impl From<Reason> for LookupError {
    fn from(reason: Reason) -> Self {
        Self { reason: Box::new(reason), is_rejected: false }
    }
}

impl Sources {
    /// Lists the metric names that match a regular expression, or all names if the source cannot
    /// filter them.
    pub async fn list_metrics(
        &self,
        scope: LookupScope<'_>,
        pattern: &str,
    ) -> Result<Vec<String>, Reason> {
        let target = self.target(scope.source).map_err(|refused| refused.reason)?;
        let separator = if scope.matchers.is_empty() { "" } else { "," };
        let selector = format!("{{__name__=~\"{pattern}\"{separator}{}}}", scope.matchers);
        let names = match self.fetch_values(target, scope, NAME_LABEL, vec![selector]).await {
            // Some services, such as Google's managed Prometheus, do not match metric names by
            // regex.
            Err(error) if error.is_rejected => {
                self.fetch_values(target, scope, NAME_LABEL, Vec::new()).await
            }
            names => names,
        };
        names.map_err(|error| *error.reason)
    }

    /// Lists the values of a label on these metrics. Empty if the source does not support the
    /// lookup.
    pub async fn list_label_values(
        &self,
        scope: LookupScope<'_>,
        label: &str,
        metrics: &[String],
    ) -> Result<Vec<String>, Reason> {
        let target = self.target(scope.source).map_err(|refused| refused.reason)?;
        let selectors =
            metrics.iter().map(|metric| format!("{metric}{{{}}}", scope.matchers)).collect();
        let values = self.fetch_values(target, scope, label, selectors).await;
        values.or_else(|error| if error.is_rejected { Ok(Vec::new()) } else { Err(*error.reason) })
    }

    async fn fetch_values(
        &self,
        target: &Source,
        scope: LookupScope<'_>,
        label: &str,
        selectors: Vec<String>,
    ) -> Result<Vec<String>, LookupError> {
        let source = scope.source;
        if !target.descriptor().has_metrics() {
            return Err(reason(
                "wrong_language",
                format!("{source} has no metrics"),
                "Choose a stream with a Prometheus source.",
            )
            .into());
        }
        if let Some(replay) = target.replay() {
            let items = if label == NAME_LABEL {
                replay.list_names(&CompletionRequest::KafkaNames, "").await
            } else {
                Vec::new()
            };
            return Ok(items.into_iter().map(|item| item.name).collect());
        }
        let entry = Entry {
            ledger: scope.ledger.clone(),
            evidence: String::new(),
            stream: scope.stream.clone(),
            since: self.0.clock.now(),
        };
        let unavailable = || {
            reason("busy", format!("{source} is not accepting more queries"), "Try again shortly.")
        };
        let fetch = async {
            let _ticket = target.acquire_permit(entry).await.map_err(|_| unavailable())?;
            let request = build_request(target, scope.window, label, selectors);
            let response = admit_in(SourceMode::Stressed, target.send(&request)).await;
            match response.refusal {
                Some(refusal) => Err(refusal),
                None => Ok(response),
            }
        };
        let fetched =
            self.0.stopping.run_until_cancelled(fetch).await.ok_or_else(unavailable)??;
        if let Some(failure) = &fetched.failure {
            return Err(into_reason(transport::reading(source, failure)).into());
        }
        let parse = offload_response(fetched.body.len() as u64, move || {
            parse_values(fetched.status.unwrap_or(0), &fetched.media_type, &fetched.body)
        });
        parse.await.map_err(|_| {
            reason(
                "reader_failed",
                format!("the response of {source} could not be read"),
                "Write the query by hand.",
            )
        })?
    }
}

/// The window is cut to the source's limit.
fn build_request(target: &Source, window: Window, label: &str, selectors: Vec<String>) -> Request {
    let earliest = target
        .effective_policy()
        .max_window_hours
        .map_or(window.start, |hours| window.end.plus_secs(-3_600 * i64::from(hours)));
    let range = [("start", window.start.max(earliest)), ("end", window.end)]
        .map(|(name, at)| (name.to_owned(), at.secs().to_string()));
    let params = selectors
        .into_iter()
        .map(|selector| ("match[]".to_owned(), selector))
        .chain(range)
        .collect();
    Request::Get { path: target.append_params(&format!("/api/v1/label/{label}/values")), params }
}

fn parse_values(status: u16, media_type: &str, body: &[u8]) -> Result<Vec<String>, LookupError> {
    let reading =
        prometheus::read(prometheus::Endpoint::LabelValues, status, Some(media_type), body);
    if reading.outcome == Outcome::CouldNotAsk {
        return Err(LookupError {
            is_rejected: matches!(status, 200 | 400 | 404 | 422 | 501),
            ..into_reason(reading).into()
        });
    }
    Ok(if let Data::Names { names } = reading.data { names } else { Vec::new() })
}
