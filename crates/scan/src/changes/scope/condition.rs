//! Reads what an alert's rule or a person's filter demands of the labels of a series.
//!
//! The alert of `sum(rate(errors_total{env="prod"}[5m])) > 1` has no `env`, but its rule says where it is.

use super::ScopeSearch;
use evidence::query::promql::{parse, selectors};
use evidence::telemetry::suggests_place;
use ledger::model::redacted::has_redaction_mark;
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::VectorSelector;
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
    /// Takes from the alert's PromQL its series, and what its aggregation has dropped from the labels.
    pub fn add_rule(&mut self, expression: &str) {
        for matcher in list_matchers(expression) {
            let Matcher { op, name, value } = &matcher;
            // A person can overrule a place that only the rule names, so it stays a condition.
            let names_place = suggests_place(name, value) || self.roles.names_place(name);
            if *op == MatchOp::Equal && !value.is_empty() && !names_place && name != "__name__" {
                self.labels.entry(name.clone()).or_insert_with(|| value.clone());
            }
            self.rule_conditions.extend(Condition::new(matcher));
        }
        // Later selectors give a total, a limit or a condition, which may be anybody's.
        let first = parse(expression).ok().and_then(|parsed| selectors(&parsed).into_iter().next());
        self.rule_selector = first
            .map(|selector| VectorSelector { offset: None, at: None, ..selector }.to_string())
            .filter(|selector| !has_redaction_mark(selector));
    }
}

/// Leaves out a label on which the selectors disagree, as in a rule that compares two clusters.
fn list_matchers(expression: &str) -> Vec<Matcher> {
    let selectors = parse(expression).map(|parsed| selectors(&parsed)).unwrap_or_default();
    let lists: Vec<_> = selectors.into_iter().map(|selector| selector.matchers.matchers).collect();
    let is_agreed = |matcher: &&Matcher| {
        (lists.iter())
            .all(|list| list.contains(matcher) || list.iter().all(|one| one.name != matcher.name))
    };
    lists.iter().flatten().filter(is_agreed).cloned().collect()
}
