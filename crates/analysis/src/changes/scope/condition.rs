//! Reads what an alert's rule or a person's filter demands of the labels of a series.
//!
//! The alert of `sum(rate(errors_total{env="prod"}[5m])) > 1` has no `env`, but its rule says where it is.

use super::ScopeSearch;
use super::census::{SUBJECT_LABELS, is_namespace_hint};
use evidence::query::promql::{parse, selectors};
use evidence::telemetry::LabelRole;
use promql_parser::label::{MatchOp, Matcher};
use regex::Regex;

pub(super) struct Condition {
    pub label: String,
    pattern: Regex,
    is_negated: bool,
}

impl Condition {
    fn new(Matcher { op, name, value }: Matcher) -> Option<Self> {
        let is_literal = matches!(op, MatchOp::Equal | MatchOp::NotEqual);
        let pattern = if is_literal { regex::escape(&value) } else { value };
        Some(Self {
            label: name,
            pattern: Regex::new(&format!("^(?:{pattern})$")).ok()?,
            is_negated: matches!(op, MatchOp::NotEqual | MatchOp::NotRe(_)),
        })
    }

    pub fn parse_filter(matchers: &str) -> Vec<Self> {
        list_matchers(&format!("up{{{matchers}}}")).into_iter().filter_map(Self::new).collect()
    }

    pub fn accepts(&self, value: &str) -> bool {
        self.pattern.is_match(value) != self.is_negated
    }
}

impl ScopeSearch {
    /// Takes from the alert's PromQL what its aggregation has dropped from the labels.
    pub fn add_rule(&mut self, expression: &str) {
        for matcher in list_matchers(expression) {
            let Matcher { op, name, value } = &matcher;
            let names_part = LabelRole::Namespace.includes(name)
                || is_namespace_hint(name)
                || SUBJECT_LABELS.contains(&name.as_str())
                || self.roles.list_labels(LabelRole::Workload).any(|label| label == name);
            if names_part && *op == MatchOp::Equal && !value.is_empty() {
                self.labels.entry(name.clone()).or_insert_with(|| value.clone());
            }
            self.rule_conditions.extend(Condition::new(matcher));
        }
    }
}

/// Leaves out a label on which the selectors disagree, as in a rule that compares two clusters.
fn list_matchers(expression: &str) -> Vec<Matcher> {
    let selectors = parse(expression).map(|parsed| selectors(&parsed)).unwrap_or_default();
    let lists = Vec::from_iter(selectors.into_iter().map(|selector| selector.matchers.matchers));
    let is_agreed = |matcher: &&Matcher| {
        (lists.iter())
            .all(|list| list.contains(matcher) || list.iter().all(|one| one.name != matcher.name))
    };
    lists.iter().flatten().filter(is_agreed).cloned().collect()
}
