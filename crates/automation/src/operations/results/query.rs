//! A recorded query and its outcome.

use crate::operations::queries::Language;
use api::plan::IN_PIECES;
use evidence::query::{Ask, Query};
use evidence::reading;
use evidence::time::Window;
use ledger::event::QueryEnd;
use ledger::state::{Progress, Run};
use serde::Serialize;
use utoipa::ToSchema;

/// `zero` means that every number is zero, and `no_data` that nothing matched.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Outcome {
    Value,
    Zero,
    NoData,
    Failed,
    Pending,
    Cancelled,
}

impl Outcome {
    pub fn of(run: &Run) -> Self {
        match &run.progress {
            Progress::Pending => Self::Pending,
            Progress::Ended { how: QueryEnd::Cancelled, .. } => Self::Cancelled,
            Progress::Ended { .. } => Self::Failed,
            Progress::Answered(answered) => match answered.summary.outcome {
                reading::Outcome::Value => Self::Value,
                reading::Outcome::Zero => Self::Zero,
                reading::Outcome::NoData => Self::NoData,
                reading::Outcome::CouldNotAsk => Self::Failed,
            },
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(crate) struct TimeRange {
    from: String,
    to: String,
}

impl From<Window> for TimeRange {
    fn from(window: Window) -> Self {
        Self { from: window.start.rfc3339(), to: window.end.rfc3339() }
    }
}

/// The arguments of run_query that repeat a query.
#[derive(Serialize, ToSchema)]
pub(crate) struct QuerySpec {
    pub query: String,
    pub language: Language,
    from: Option<String>,
    to: String,
    pub step: Option<String>,
    pub index: Option<String>,
    /// `-` if the window is not applied.
    pub time_field: Option<String>,
    pub size: Option<u32>,
}

impl From<&Query> for QuerySpec {
    fn from(query: &Query) -> Self {
        let promql = Self {
            query: query.ask.entered_text().into_owned(),
            language: Language::Promql,
            from: Some(query.window.start.rfc3339()),
            to: query.window.end.rfc3339(),
            step: None,
            index: query.ask.index().map(str::to_owned),
            time_field: None,
            size: None,
        };
        let (language, field, size) = match &query.ask {
            Ask::PromqlInstant { .. } => return Self { from: None, ..promql },
            Ask::PromqlRange { step_secs, piece_secs, .. } => {
                let pieces =
                    piece_secs.map(|secs| format!("{IN_PIECES}{secs}s")).unwrap_or_default();
                return Self { step: Some(format!("{step_secs}s{pieces}")), ..promql };
            }
            Ask::QueryString { time_field, size, .. } => {
                (Language::Lucene, time_field, Some(*size))
            }
            Ask::QueryDsl { time_field, .. } => match query.ask.kql() {
                Some(kql) => (Language::Kql, time_field, Some(kql.size)),
                None => (Language::Dsl, time_field, None),
            },
            Ask::Esql { time_field, .. } => (Language::Esql, time_field, None),
        };
        let time_field = Some(if field.is_empty() { "-".to_owned() } else { field.clone() });
        Self { language, time_field, size, ..promql }
    }
}
