//! A condition on log lines that can be sent as Query DSL, offered as KQL and checked in memory.

use crate::filter::{all_of, any_of, exists, list_values, none_of};
use evidence::import::paste::translate_kql;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::explore::{Condition, Filter, LogLine};
use std::collections::BTreeSet;

/// The default selects every line. Its JSON is stored, and must stay readable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Clause {
    All(Vec<Self>),
    Any(Vec<Self>),
    Not(Box<Self>),
    Exists(String),
    /// A keyword field has one of the values.
    Exact {
        field: String,
        values: BTreeSet<String>,
    },
    /// A keyword field starts with the value.
    Prefix {
        field: String,
        value: String,
    },
    /// One of the fields has the words of one of the values.
    Phrase {
        fields: Vec<String>,
        values: BTreeSet<String>,
    },
    /// A team's own search.
    Kql(String),
}

impl Default for Clause {
    fn default() -> Self {
        Self::All(Vec::new())
    }
}

impl Clause {
    pub const NOTHING: Self = Self::Any(Vec::new());

    pub fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        let parts: Vec<_> = parts.into_iter().filter(|part| !part.is_everything()).collect();
        if parts.iter().any(Self::is_nothing) {
            return Self::NOTHING;
        }
        <[Self; 1]>::try_from(parts).map_or_else(Self::All, |[only]| only)
    }

    pub fn any(parts: impl IntoIterator<Item = Self>) -> Self {
        let parts: Vec<_> = parts.into_iter().filter(|part| !part.is_nothing()).collect();
        if parts.iter().any(Self::is_everything) {
            return Self::default();
        }
        <[Self; 1]>::try_from(parts).map_or_else(Self::Any, |[only]| only)
    }

    pub(crate) fn negate(self) -> Self {
        if self.is_nothing() { Self::default() } else { Self::Not(Box::new(self)) }
    }

    pub fn is_everything(&self) -> bool {
        *self == Self::default()
    }

    pub(crate) fn is_nothing(&self) -> bool {
        *self == Self::NOTHING
    }

    /// Fails if a team's search cannot be read.
    pub fn to_dsl(&self, time_field: &str) -> Result<Value, String> {
        let translate = |parts: &[Self]| -> Result<Vec<Value>, String> {
            parts.iter().map(|part| part.to_dsl(time_field)).collect()
        };
        Ok(match self {
            Self::All(parts) => all_of(translate(parts)?),
            Self::Any(parts) => any_of(translate(parts)?),
            Self::Not(inner) => none_of(vec![inner.to_dsl(time_field)?]),
            Self::Exists(field) => exists(field),
            Self::Exact { field, values } => json!({ "terms": { field: values } }),
            Self::Prefix { field, value } => json!({ "prefix": { field: value } }),
            // A clause for each phrase would soon be too long to record.
            Self::Phrase { fields, values } => json!({ "simple_query_string": {
                "query": join_quoted(values, "|"), "fields": fields, "lenient": true,
            } }),
            Self::Kql(text) => translate_kql(text, time_field)?,
        })
    }

    /// The text can be joined with others without further parentheses.
    pub fn to_kql(&self) -> String {
        let join = |parts: Vec<String>, operator: &str| format!("({})", parts.join(operator));
        let write_values = |field: &str, values: &BTreeSet<String>| {
            format!("{}({})", write_field(field), join_quoted(values, " or "))
        };
        match self {
            Self::All(parts) => join(parts.iter().map(Self::to_kql).collect(), " and "),
            Self::Any(parts) => join(parts.iter().map(Self::to_kql).collect(), " or "),
            Self::Not(inner) => format!("not {}", inner.to_kql()),
            Self::Exists(field) => format!("{}*", write_field(field)),
            Self::Exact { field, values } => write_values(field, values),
            Self::Prefix { field, value } => {
                // A wildcard cannot be quoted. The names of pods have no other characters than these.
                let is_special =
                    |letter: char| !letter.is_alphanumeric() && !"-._".contains(letter);
                format!("{}{}*", write_field(field), value.replace(is_special, "*"))
            }
            Self::Phrase { fields, values } => {
                join(fields.iter().map(|field| write_values(field, values)).collect(), " or ")
            }
            Self::Kql(text) => format!("({text})"),
        }
    }

    /// Only the source can apply a team's search, so every line that it has returned passes that.
    pub fn matches(&self, line: &LogLine) -> bool {
        let has = |field: &str, is_wanted: &dyn Fn(&str) -> bool| {
            let name = field.strip_suffix(".keyword").or(field.strip_suffix(".raw"));
            list_values(line, name.unwrap_or(field)).any(|value| is_wanted(value))
        };
        match self {
            Self::All(parts) => parts.iter().all(|part| part.matches(line)),
            Self::Any(parts) => parts.iter().any(|part| part.matches(line)),
            Self::Not(inner) => !inner.matches(line),
            Self::Exists(field) => has(field, &|own| own != "null"),
            Self::Exact { field, values } => has(field, &|own| values.contains(own)),
            Self::Prefix { field, value } => has(field, &|own| own.starts_with(value.as_str())),
            Self::Phrase { fields, values } => fields.iter().any(|field| {
                has(field, &|own| values.iter().any(|value| own.contains(value.as_str())))
            }),
            Self::Kql(_) => true,
        }
    }
}

/// The name of a field in KQL, with its colon.
fn write_field(field: &str) -> String {
    Filter::new(field, Condition::Exists, "").to_kql().trim_end_matches('*').to_owned()
}

/// KQL and simple query strings quote a phrase alike.
fn join_quoted(values: &BTreeSet<String>, operator: &str) -> String {
    let quote =
        |value: &String| Filter::new(Filter::ANY_FIELD, Condition::Contains, value).to_kql();
    values.iter().map(quote).collect::<Vec<_>>().join(operator)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_never_becomes_query_syntax() {
        let name = r#"a") or *:* \"#;
        let clause = Clause::Exact { field: "a/b".to_owned(), values: [name.to_owned()].into() };
        let translated = translate_kql(&clause.to_kql(), "@timestamp").unwrap();
        assert_eq!(translated, json!({ "match_phrase": { "a/b": name } }));
    }
}
