//! A test of a series' labels, written as PromQL matchers so that a query can repeat it.

use crate::changes::fetch::labels::{Labels, find_first, is_named};
use crate::changes::fetch::promql::write_label;
use evidence::query::promql::quote;
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::{Expr, parse};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Stands for the name of a label in a condition that serves as a template.
pub(super) const PLACEHOLDER: &str = "__placeholder__";

/// Matchers that must all hold. Without any, it holds for every series.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(in crate::changes) struct Condition {
    text: Arc<str>,
    matchers: Arc<[Matcher]>,
}

impl From<Condition> for String {
    fn from(condition: Condition) -> Self {
        condition.text.to_string()
    }
}

impl TryFrom<String> for Condition {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        match parse(&format!("metric{{{text}}}")) {
            Ok(Expr::VectorSelector(selector)) if selector.matchers.or_matchers.is_empty() => {
                Ok(Self { text: text.into(), matchers: selector.matchers.matchers.into() })
            }
            Ok(_) => Err(format!("`{text}` is not a list of label matchers")),
            Err(cause) => Err(format!("`{text}` is not a list of label matchers: {cause}")),
        }
    }
}

impl Condition {
    pub fn is_empty(&self) -> bool {
        self.matchers.is_empty()
    }

    /// Puts a plain label in place of [`PLACEHOLDER`]. Unlike parsing, this compiles no regular expression.
    pub(super) fn fill_placeholder(&self, label: &str) -> Self {
        let fill = |matcher: &Matcher| Matcher {
            name: matcher.name.replace(PLACEHOLDER, label),
            ..matcher.clone()
        };
        Self {
            text: self.text.replace(PLACEHOLDER, label).into(),
            matchers: self.matchers.iter().map(fill).collect(),
        }
    }

    pub fn matches(&self, labels: &Labels) -> bool {
        self.matchers.iter().all(|matcher| {
            let found = find_first(labels, [matcher.name.as_str()]);
            matcher.is_match(found.map_or("", |(_, value)| value))
        })
    }

    /// Whether it spells out this value of the label, alone or at the start of a pattern.
    pub fn fixes(&self, label: &str, value: &str) -> bool {
        self.matchers.iter().any(|matcher| {
            matches!(matcher.op, MatchOp::Equal | MatchOp::Re(_))
                && is_named(label, &matcher.name)
                && matcher.value.trim_end_matches(".*").trim_end_matches('|') == value
        })
    }

    pub fn list_labels(&self) -> impl Iterator<Item = &str> {
        self.matchers.iter().map(|matcher| matcher.name.as_str())
    }

    /// Writes the condition as PromQL matchers. `spell` returns a label's name as the series have
    /// it, or `None` if they lack the label. Returns `None` if the condition needs a label that
    /// they lack.
    pub fn write<'a>(&self, spell: impl Fn(&str) -> Option<&'a str>) -> Option<String> {
        let mut parts = Vec::new();
        for matcher in self.matchers.iter() {
            match spell(&matcher.name) {
                Some(label) => {
                    let value = quote(&matcher.value);
                    parts.push(format!("{}{}{value}", write_label(label), matcher.op));
                }
                None if matcher.is_match("") => {}
                None => return None,
            }
        }
        Some(parts.join(","))
    }
}
