//! The typed view of a [`QuerySpec`](super::QuerySpec), which
//! [`QuerySpec::kind`](super::QuerySpec::kind) returns.

use crate::query::connector::FieldName;
use crate::query::explore::Label;
use crate::query::kql::Kql;

/// What a query is. Making this view allocates nothing and parses no JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueryKind<'a> {
    /// PromQL over the window, one point every `step_secs`. With `piece_secs`, the window is sent
    /// as consecutive requests of at most that length.
    PromqlRange { text: &'a str, step_secs: u32, piece_secs: Option<u32> },
    /// PromQL at the end of the window.
    PromqlInstant { text: &'a str },
    /// A search that is sent as Query DSL. Its [origin](DslQuery::origin) tells a written body from
    /// KQL and from a task of the log explorer.
    Dsl(DslQuery<'a>),
    /// A Lucene query string that lists the oldest `size` matches. A size of zero only counts them.
    Lucene { index: &'a str, text: &'a str, time_field: &'a str, size: u32 },
    /// ES|QL. If `time_field` is empty, the window is not applied.
    Esql { text: &'a str, time_field: &'a str },
    /// Any other language, such as git, a search of traces, a scan or a calculation.
    Statement(StatementRef<'a>),
}

/// A body for `_search`, and where to send it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DslQuery<'a> {
    /// An index, alias, list or pattern.
    pub index: &'a str,
    /// The JSON body, with the keys that record its origin. Those are removed before it is sent.
    pub text: &'a str,
    /// The date field to filter by the window. If empty, the window is not applied.
    pub time_field: &'a str,
}

/// Where the body of a [`DslQuery`] came from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DslOrigin {
    /// It was written as Query DSL.
    Written,
    /// It is the translation of this KQL.
    Kql(Kql),
    /// The log explorer made it for a task. `kql` is set if the body also records its search as KQL.
    Explorer { task: Label, kql: Option<Kql> },
}

impl DslQuery<'_> {
    /// This parses JSON, so call it once and match on the result.
    pub fn origin(&self) -> DslOrigin {
        match (self.read_task(), self.read_kql()) {
            (Some(task), kql) => DslOrigin::Explorer { task, kql },
            (None, Some(kql)) => DslOrigin::Kql(kql),
            (None, None) => DslOrigin::Written,
        }
    }
}

/// A borrowed [`Statement`](super::Statement). Its settings are parsed only by
/// [`to_statement`](Self::to_statement).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StatementRef<'a> {
    /// A [`Language::key`](crate::query::connector::Language::key).
    pub language: &'a str,
    pub text: &'a str,
    /// The name of the result's view; empty for the default.
    pub view: &'a str,
    /// Whether the result is the same for every time range.
    pub is_timeless: bool,
    pub(crate) index: Option<&'a str>,
    pub(crate) time_field: Option<&'a str>,
    pub(crate) size: Option<&'a str>,
    /// The settings that are not form fields, as a JSON object.
    pub(crate) other_settings: Option<&'a str>,
}

impl<'a> StatementRef<'a> {
    pub(crate) fn field(&self, name: FieldName) -> Option<&'a str> {
        match name {
            FieldName::Index => self.index,
            FieldName::TimeField => self.time_field,
            FieldName::Size => self.size,
        }
    }
}
