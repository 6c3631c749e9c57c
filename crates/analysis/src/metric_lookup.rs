//! Shared steps of the pages that query a source for Kafka metrics.

use crate::Engine;
use crate::refusal::refuse;
use api::error::ApiError;
use api::records::RunForm;
use evidence::reading::Reason;
use ledger::id::StreamKey;
use sources::LookupScope;

/// The operation named in refusals.
pub(super) const QUERY_METRICS: &str = "query the metrics";
/// Metric names are looked up this far before the window, so that an exporter that has stopped is
/// still found.
const NAME_LOOK_BACK_SECS: i64 = 86_400;

impl Engine {
    /// The names of the Kafka metrics in a scope. The caller has checked that the actor may query
    /// the source.
    pub(super) async fn list_metric_names(
        &self,
        scope: LookupScope<'_>,
    ) -> Result<Vec<String>, ApiError> {
        let names = self.sources.list_kafka_metrics(scope.looking_back(NAME_LOOK_BACK_SECS)).await;
        names.map_err(|reason| refuse_failed_lookup(scope.source, reason))
    }
}

pub(super) fn refuse_failed_lookup(source: &str, reason: Reason) -> ApiError {
    let why = [reason.what, reason.detail]
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join(": ");
    refuse(QUERY_METRICS, format!("{source} did not say which metrics it has: {why}"), &reason.todo)
}

/// Builds the form for a PromQL query. An empty `step` is derived from the window.
pub(super) fn promql_run(
    stream: StreamKey,
    text: String,
    from: String,
    to: String,
    step: String,
) -> RunForm {
    RunForm {
        stream,
        language: "promql".to_owned(),
        text,
        from,
        to,
        step,
        index: String::new(),
        time_field: String::new(),
        size: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    }
}
