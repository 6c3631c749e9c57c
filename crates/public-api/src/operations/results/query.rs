//! A recorded query and its outcome.
//!
//! Doc comments here go into the published schemas, whose size is limited. Other comments do not.

use crate::operations::queries::Language;
use evidence::query::connector::FieldName;
use evidence::query::{Query, QuerySpec};
use evidence::reading;
use evidence::time::Window;
use ledger::model::event::QueryEnd;
use ledger::model::state::{Progress, Run};
use serde::Serialize;
use service_types::plan::IN_PIECES;
use utoipa::openapi::schema::AnyOfBuilder;
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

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
// Generated clients take the name of their type from the schema.
#[schema(as = QuerySpec)]
pub(crate) struct RepeatArguments {
    pub query: String,
    #[schema(value_type = RecordedLanguage)]
    pub language: Language,
    from: Option<String>,
    /// Has no effect on a query without a time range.
    to: String,
    // The step of a range query, such as `15s`. It reads `15s in pieces of 3600s` if the window was
    // fetched in several requests.
    pub step: Option<String>,
    pub index: Option<String>,
    /// `-` if the window is not applied.
    // This names the timestamp field by which a search is limited to its window. With `-`, the
    // search gets no such filter. `None` means that the query has no such setting, as in PromQL.
    pub time_field: Option<String>,
    // The maximum number of lines or rows to return.
    pub size: Option<u32>,
}

/// A connector's language, or one of Inquest's own, such as `calculation`.
// This type is never constructed. It only gives `language` a schema that accepts any string.
struct RecordedLanguage;

impl PartialSchema for RecordedLanguage {
    fn schema() -> RefOr<Schema> {
        let choices = AnyOfBuilder::new().item(Language::schema()).item(String::schema());
        Schema::AnyOf(choices.build()).into()
    }
}

impl ToSchema for RecordedLanguage {}

impl From<&Query> for RepeatArguments {
    fn from(query: &Query) -> Self {
        let spec = &query.ask;
        let step = match spec {
            QuerySpec::PromqlRange { step_secs, piece_secs, .. } => {
                let pieces = piece_secs.map(|secs| format!("{IN_PIECES}{secs}s"));
                Some(format!("{step_secs}s{}", pieces.unwrap_or_default()))
            }
            _ => None,
        };
        let has_start = !spec.is_timeless() && !spec.is_instant();
        Self {
            query: spec.entered_text().into_owned(),
            language: Language(spec.language_key().to_owned()),
            from: has_start.then(|| query.window.start.rfc3339()),
            to: query.window.end.rfc3339(),
            step,
            index: spec.find_field(FieldName::Index),
            time_field: spec.find_field(FieldName::TimeField),
            size: spec.find_field(FieldName::Size).and_then(|size| size.parse().ok()),
        }
    }
}
