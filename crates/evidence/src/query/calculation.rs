//! Marks a calculation: SQL over stored evidence, or a comparison of one result with the episodes.
//!
//! It is recorded as a [`Statement`] with the setting `inputs`. Its stored response is the
//! JSON of a [`Reading`].

use crate::query::explore::ANNOTATION_KEY;
use crate::query::kql::TEXT_KEY;
use crate::query::{QuerySpec, Statement};
use crate::reading::Reading;
use serde_json::{Map, Value};

/// Takes the place of a source's name.
pub const SOURCE: &str = "stored evidence";
pub(crate) const LANGUAGE: &str = "calculation";
/// The language of a comparison with the episodes. Its text only describes it.
pub const TALLY: &str = "episode_comparison";
pub(crate) const INPUTS: &str = "inputs";
/// The most lines that one search returns: the default of `index.max_result_window`.
pub const MAX_PAGE_SIZE: u32 = 10_000;
const DEFAULT_PAGE_SIZE: u64 = 10;
const AGGREGATION_KEYS: [&str; 2] = ["aggs", "aggregations"];

impl QuerySpec {
    /// `inputs` are the IDs of the evidence that the SQL reads.
    pub fn calculation(sql: &str, inputs: &[String]) -> Self {
        let mut statement = Statement::new(LANGUAGE, sql);
        statement.set(INPUTS, inputs.into());
        statement.into()
    }

    /// A comparison of the evidence `input` with the episodes.
    pub fn tally(description: &str, input: &str) -> Self {
        let mut statement = Statement::new(TALLY, description);
        statement.set(INPUTS, vec![input].into());
        statement.into()
    }

    /// Whether Inquest computes the result from stored evidence, with or without SQL.
    pub fn is_calculation(&self) -> bool {
        matches!(self, Self::Statement(statement) if has_inputs(&statement.language))
    }

    pub fn is_tally(&self) -> bool {
        self.statement_in(TALLY).is_some()
    }

    /// The IDs that a calculation reads; none for any other query.
    pub fn inputs(&self) -> impl Iterator<Item = &str> {
        let calculation = self.statement().filter(|statement| has_inputs(&statement.language));
        let inputs = calculation.and_then(|statement| statement.settings.get(INPUTS)?.as_array());
        inputs.into_iter().flatten().filter_map(Value::as_str)
    }

    /// The SQL of a calculation that has some.
    pub fn find_sql(&self) -> Option<&str> {
        (self.is_calculation() && !self.is_tally()).then(|| self.text())
    }

    /// How many lines a search asks for. `None` for other queries, and for those requests of the
    /// log explorer that do not list the lines of its search.
    pub fn page_size(&self) -> Option<u64> {
        let size = match self {
            Self::QueryString { size, .. } => u64::from(*size),
            Self::QueryDsl { text, .. } => {
                if self.exploration().is_some_and(|task| !matches!(&*task.kind, "lines" | "more")) {
                    return None;
                }
                let body: Map<String, Value> = serde_json::from_str(text).ok()?;
                let has_aggregations = AGGREGATION_KEYS.iter().any(|key| body.contains_key(*key));
                let default = (!has_aggregations).then_some(DEFAULT_PAGE_SIZE);
                body.get("size").and_then(Value::as_u64).or(default)?
            }
            _ => return None,
        };
        (size > 0).then_some(size)
    }

    /// The same search for its first `size` lines, without aggregations.
    pub fn with_page_size(&self, size: u32) -> Option<Self> {
        self.page_size()?;
        match self {
            Self::QueryString { index, text, time_field, .. } => {
                Some(Self::lucene(index, text, time_field, size))
            }
            Self::QueryDsl { index, text, time_field } => {
                let mut body: Map<String, Value> = serde_json::from_str(text).ok()?;
                // The explorer translates KQL with the mapping, so running that text again could
                // match other lines.
                let is_explorer = self.exploration().is_some();
                body.retain(|key, _| match key.as_str() {
                    "from" | "search_after" | ANNOTATION_KEY => false,
                    TEXT_KEY => !is_explorer,
                    key => !AGGREGATION_KEYS.contains(&key),
                });
                body.insert("size".to_owned(), size.into());
                Some(Self::dsl(index, Value::Object(body).to_string(), time_field))
            }
            _ => None,
        }
    }

    /// The comment on the first line of a calculation, or else its inputs.
    pub(crate) fn name_calculation(&self) -> String {
        let comment = self.text().lines().next().and_then(|line| line.strip_prefix("--"));
        let inputs = self.inputs().collect::<Vec<_>>().join(", ");
        match comment.map(str::trim).filter(|comment| !comment.is_empty()) {
            Some(comment) => comment.to_owned(),
            None if inputs.is_empty() => "Calculation".to_owned(),
            None => format!("Calculation on {inputs}"),
        }
    }
}

pub(crate) fn has_inputs(language: &str) -> bool {
    matches!(language, LANGUAGE | TALLY)
}

/// Reads the stored result of a calculation.
pub fn read(body: &[u8]) -> Reading {
    serde_json::from_slice(body).unwrap_or_else(|error| {
        let hint = "Run the calculation again.";
        Reading::failed("malformed", "the stored result cannot be read", error.to_string(), hint)
    })
}
