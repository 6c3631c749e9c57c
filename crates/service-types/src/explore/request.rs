//! What the explorer can be asked. Searches and tasks are stored with their evidence, so their JSON
//! must stay readable.

use evidence::display::format_value;
use evidence::query::hints::{find_kql_hint, find_lucene_hint};
use evidence::telemetry::Roles;
use evidence::time::Window;
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExploreRequest {
    pub scope: Scope,
    pub task: Task,
}

/// The lines that a task is about.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(
    target_pointer_width = "64",
    expect(clippy::large_enum_variant, reason = "there is one per request")
)]
pub enum Scope {
    /// A new search, whose result is ordinary evidence.
    Stream(StreamKey, LogQuery),
    /// The search and window of an earlier result. Unless the task is
    /// [standalone](Task::is_standalone), its requests only support that result.
    Result(EvidenceId),
}

/// A search and its window, as the user typed it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LogQuery {
    pub search: LogSearch,
    pub from: String,
    pub to: String,
}

/// Selects and orders lines. The default selects all of them, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LogSearch {
    /// Empty uses the source's default.
    pub index: String,
    /// Empty uses the source's default.
    pub time_field: String,
    pub language: Language,
    pub text: String,
    /// All must hold.
    pub filters: Vec<Filter>,
    pub sort: Sort,
}

impl LogSearch {
    /// Points out a dashboard's variable in the text, or Lucene that was typed as KQL.
    pub fn find_hint(&self) -> Option<String> {
        match self.language {
            Language::Kql => find_kql_hint(&self.text),
            Language::Lucene => find_lucene_hint(&self.text),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Language {
    #[default]
    Kql,
    Lucene,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Sort {
    /// Empty sorts by time.
    pub field: String,
    pub is_ascending: bool,
}

/// A condition on a field. Its value is never read as query syntax.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filter {
    /// As it is named in a line, without `.keyword`. A phrase may be sought in [`Self::ANY_FIELD`].
    pub field: String,
    pub condition: Condition,
    #[serde(default)]
    pub value: String,
    #[serde(default)]
    pub is_negated: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    Equals,
    /// The field contains the value as a phrase.
    Contains,
    AtLeast,
    Below,
    /// The field has any value.
    Exists,
}

impl Filter {
    pub const ANY_FIELD: &str = "*";

    pub fn new(field: &str, condition: Condition, value: &str) -> Self {
        Self { field: field.to_owned(), condition, value: value.to_owned(), is_negated: false }
    }

    /// Such as `NOT service.name: nginx`. For display only.
    pub fn label(&self) -> String {
        let Self { field, value, .. } = self;
        let not = if self.is_negated { "NOT " } else { "" };
        let bound = || self.format_bound(&Roles::default());
        match self.condition {
            Condition::Equals => format!("{not}{field}: {value}"),
            Condition::Contains => format!("{not}{field} contains {value}"),
            Condition::AtLeast => format!("{not}{field} ≥ {}", bound()),
            Condition::Below => format!("{not}{field} < {}", bound()),
            Condition::Exists => format!("{not}{field} exists"),
        }
    }

    /// The value, which is rounded and scaled if it is a number in a field with a known unit.
    pub fn format_bound(&self, roles: &Roles) -> String {
        match (self.value.parse(), roles.unit_of_field(&self.field)) {
            (Err(_), _) | (_, "") => self.value.clone(),
            (Ok(bound), unit) => format_value(bound, unit),
        }
    }

    /// The same condition in KQL.
    pub fn to_kql(&self) -> String {
        let quote = |text: &str| format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\""));
        let write = |text: &str| {
            let is_plain = text.chars().all(|char| char.is_alphanumeric() || "._@".contains(char));
            if is_plain { text.to_owned() } else { quote(text) }
        };
        let (field, value) = (write(&self.field), self.value.as_str());
        let not = if self.is_negated { "not " } else { "" };
        match self.condition {
            Condition::Contains if self.field == Self::ANY_FIELD => {
                format!("{not}{}", quote(value))
            }
            Condition::Equals | Condition::Contains => format!("{not}{field}:{}", quote(value)),
            Condition::AtLeast => format!("{not}{field} >= {}", write(value)),
            Condition::Below => format!("{not}{field} < {}", write(value)),
            Condition::Exists => format!("{not}{field}:*"),
        }
    }

    /// The KQL for the lines that meet all `filters`.
    pub fn join_as_kql(filters: &[Self]) -> String {
        filters.iter().map(Self::to_kql).collect::<Vec<_>>().join(" and ")
    }
}

/// What to find out about the lines of a search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Task {
    /// The first lines, and a histogram of all.
    #[default]
    Lines,
    /// The lines after the first `offset`. They also join the result that they continue.
    More {
        offset: u32,
    },
    /// The lines of the same host before and after a line, whatever the search.
    Surrounding {
        line: LineRef,
    },
    /// The lines with the same trace or request ID as a line, whatever the search.
    Trace {
        line: LineRef,
    },
    /// The most frequent values of a field.
    TopValues {
        field: String,
    },
    /// The values in the window that start with `prefix`, whatever the search.
    Complete {
        field: String,
        prefix: String,
    },
    /// The indices that have lines in the window.
    Indices,
    /// Counts by up to two fields.
    Count {
        by: Vec<String>,
        over_time: bool,
    },
    /// The 50th, 95th and 99th percentiles of a numeric field, by at most one other field.
    Percentiles {
        field: String,
        by: Vec<String>,
        over_time: bool,
    },
    Patterns {
        baseline: Baseline,
    },
    /// The most frequent values of one `<*>` of a pattern, in the lines that pass its filters.
    PatternValues {
        template: String,
        /// From 1.
        wildcard: u32,
        filters: Vec<Filter>,
    },
    /// The field values that are more common in the selection.
    Fields {
        selection: Selection,
    },
}

impl Task {
    /// Whether the result is always ordinary evidence, as opposed to support for another result.
    pub fn is_standalone(&self) -> bool {
        matches!(self, Self::Lines | Self::Count { .. } | Self::Percentiles { .. })
    }
}

/// A line as it is cited: `E-28:4`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineRef {
    pub evidence: EvidenceId,
    /// From 1.
    pub index: u32,
}

/// The window to compare with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Baseline {
    /// Shortly before the onset, or else before the window. A window that contains the onset is
    /// shortened to start there.
    #[default]
    Automatic,
    Window(Window),
    /// No comparison.
    Omitted,
}

/// The lines to compare, and what to compare them with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Selection {
    /// The window against a baseline.
    Window(Baseline),
    /// The lines that pass all these filters against the search's other lines.
    Matching(Vec<Filter>),
    /// The 5% with the highest values of a numeric field against the other lines that have it. An
    /// empty name picks a field that looks like a duration.
    Slowest(String),
    /// Warnings and errors against the search's other lines.
    Severe,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_text_never_becomes_query_syntax() {
        let filters = [
            Filter::new("message", Condition::Contains, r#"say "a\b" or *"#),
            Filter { is_negated: true, ..Filter::new("took ms", Condition::AtLeast, "4.5") },
        ];
        let expected = r#"message:"say \"a\\b\" or *" and not "took ms" >= 4.5"#;
        assert_eq!(Filter::join_as_kql(&filters), expected);
    }
}
