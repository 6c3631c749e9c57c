//! Builds a [`Tree`](crate::Tree) from each query language.

pub(crate) mod dsl;
pub(crate) mod esql;
pub(crate) mod promql;
pub(crate) mod terms;

/// Escapes text for use between double quotes, which works alike in all the languages.
pub(crate) fn escape(text: &str) -> String {
    let quoted = serde_json::Value::from(text).to_string();
    quoted.get(1..quoted.len() - 1).unwrap_or_default().to_owned()
}
