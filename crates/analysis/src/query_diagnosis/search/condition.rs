//! One condition of a search, independent of the language that it was written in.

use serde_json::{Value, json};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dialect {
    Lucene,
    Kql,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    /// Compares the value with the indexed terms as it is.
    Term,
    /// Analyzes the value in the same way as the field.
    Phrase,
    /// Like `Term`, with `*` as a wildcard.
    Pattern,
    /// A range or a test for existence.
    Range,
    /// Anything else, such as a regular expression or a script.
    Opaque,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Condition {
    /// `None` searches the default fields.
    pub field: Option<String>,
    pub operator: Operator,
    /// Without quotes and escapes.
    pub value: String,
}

impl Condition {
    pub fn with_field(&self, field: &str) -> Self {
        Self { field: Some(field.to_owned()), ..self.clone() }
    }

    /// The text field that a `.keyword` field is derived from.
    pub(crate) fn parent_field(&self) -> Option<&str> {
        self.field.as_deref()?.strip_suffix(".keyword")
    }

    /// Searches for the value's words. `None` if there are wildcards between them.
    pub(crate) fn to_phrase(&self) -> Option<Self> {
        let value = match self.operator {
            Operator::Term | Operator::Phrase => self.value.as_str(),
            Operator::Pattern => {
                Some(self.value.trim_matches('*')).filter(|text| !text.contains('*'))?
            }
            Operator::Range | Operator::Opaque => return None,
        };
        Some(Self { operator: Operator::Phrase, value: value.to_owned(), ..self.clone() })
    }

    /// A clause that matches nothing, instead of failing, on a field of another type.
    pub(crate) fn to_lenient_clause(&self) -> Value {
        query_leniently(self.field.as_deref(), &self.format_value(Dialect::Lucene))
    }

    pub(crate) fn to_clause(&self) -> Value {
        match (&self.field, self.operator) {
            (Some(field), Operator::Term) => json!({ "term": { field: self.value } }),
            (Some(field), Operator::Phrase) => json!({ "match_phrase": { field: self.value } }),
            _ => self.to_lenient_clause(),
        }
    }

    pub fn format_value(&self, dialect: Dialect) -> String {
        match self.operator {
            Operator::Pattern => escape_word(&self.value, dialect),
            _ => format!("\"{}\"", escape(&self.value, |letter| matches!(letter, '"' | '\\'))),
        }
    }
}

pub(super) fn query_leniently(field: Option<&str>, text: &str) -> Value {
    json!({ "query_string": { "query": text, "fields": [field.unwrap_or("*")], "lenient": true } })
}

/// Escapes everything but wildcards.
pub(super) fn escape_word(text: &str, dialect: Dialect) -> String {
    let special = match dialect {
        Dialect::Lucene => r#"+-=&|<>!(){}[]^"~:\/ "#,
        Dialect::Kql => r#"(){}:<>"\"#,
    };
    escape(text, |letter| special.contains(letter))
}

pub(super) fn escape(text: &str, is_special: impl Fn(char) -> bool) -> String {
    let escape_one = |letter| is_special(letter).then_some('\\').into_iter().chain([letter]);
    text.chars().flat_map(escape_one).collect()
}
