//! Writes PromQL from names and label values that a source supplied.

use super::labels::Labels;
use evidence::query::pattern::escape_pattern;
use evidence::query::promql::{check_structure, quote};
use evidence::telemetry::POD_SUFFIX;
use ledger::rules::scope::match_values;
use std::collections::BTreeSet;

/// Carries a metric's name through operators that drop or ignore it.
pub(in crate::changes) const NAME_LABEL: &str = "scanned_metric";
/// Holds the workload of a pod in a query, and is read as its `pod`.
pub(in crate::changes) const WORKLOAD_LABEL: &str = "scanned_workload";
/// Leaves room for what a caller wraps around joined parts.
const MAX_JOINED_CHARS: usize = 14_000;
const MAX_JOINED_PARTS: usize = 50;

pub(in crate::changes) fn is_identifier(text: &str) -> bool {
    text.starts_with(|first: char| !first.is_ascii_digit())
        && text.chars().all(|char| char.is_ascii_alphanumeric() || char == '_')
}

/// Equality matchers without braces.
pub(in crate::changes) fn match_labels(labels: &Labels) -> String {
    let matchers =
        labels.iter().map(|(name, value)| format!("{}={}", write_label(name), quote(value)));
    matchers.collect::<Vec<_>>().join(",")
}

pub(in crate::changes) fn write_label(name: &str) -> String {
    if is_identifier(name) { name.to_owned() } else { quote(name) }
}

/// Matches any of the values, followed by what the pattern `suffix` matches.
pub(in crate::changes) fn match_any(label: &str, values: &BTreeSet<&str>, suffix: &str) -> String {
    if let (1, Some(value), "") = (values.len(), values.first(), suffix) {
        return format!("{}={}", write_label(label), quote(value));
    }
    let escaped: Vec<String> = values.iter().map(|value| escape_pattern(value)).collect();
    format!("{}=~{}", write_label(label), quote(&format!("({}){suffix}", escaped.join("|"))))
}

/// Leaves out the matchers of a suggested `filter` that every series with these `labels` passes.
pub(in crate::changes) fn remove_implied(filter: &str, labels: &Labels) -> String {
    let is_implied = |matcher: &str| {
        labels.iter().any(|(name, value)| {
            let alternatives = (matcher.strip_prefix(name.as_str()))
                .and_then(|rest| rest.strip_prefix("=~\"")?.strip_suffix('"'))
                .filter(|pattern| !pattern.contains(['"', '(', '[', '\\']));
            alternatives.is_some_and(|pattern| pattern.split('|').any(|one| one == value))
                || matcher == match_values(name, [value.as_str()])
                || matcher == match_values(name, [value.as_str(), ""])
        })
    };
    filter.split(", ").filter(|matcher| !is_implied(matcher)).collect::<Vec<_>>().join(", ")
}

/// Matches none of the values.
pub(in crate::changes) fn match_none(label: &str, values: &BTreeSet<&str>) -> String {
    let matchers = values.iter().map(|value| format!("{}!={}", write_label(label), quote(value)));
    matchers.collect::<Vec<_>>().join(",")
}

/// Adds [`WORKLOAD_LABEL`] to the series that have the label `pod`.
pub(in crate::changes) fn add_workload(expression: &str, pod: &str) -> String {
    let [pod, pattern] = [quote(pod), quote(&format!("(.+?){POD_SUFFIX}"))];
    format!("label_replace({expression}, \"{WORKLOAD_LABEL}\", \"$1\", {pod}, {pattern})")
}

pub(in crate::changes) fn join_matchers(first: &str, second: &str) -> String {
    let separator = if first.is_empty() || second.is_empty() { "" } else { "," };
    format!("{first}{separator}{second}")
}

pub(in crate::changes) fn select(name: &str, matchers: &str) -> String {
    // A name without an underscore could be a keyword, such as `offset`.
    let is_plain = name == "up" || name.contains('_') || name.starts_with(char::is_uppercase);
    if !is_plain || !is_identifier(&name.replace(':', "_")) {
        format!("{{{}}}", join_matchers(&format!("__name__={}", quote(name)), matchers))
    } else if matchers.is_empty() {
        name.to_owned()
    } else {
        format!("{name}{{{matchers}}}")
    }
}

pub(in crate::changes) fn select_all(names: &[&str], matchers: &str) -> String {
    let pattern: Vec<String> = names.iter().map(|name| regex::escape(name)).collect();
    let names = format!("__name__=~{}", quote(&pattern.join("|")));
    format!("{{{}}}", join_matchers(&names, matchers))
}

/// Stores the metric's name in the label `NAME_LABEL`. Without this, `or` would drop the series of
/// one metric that have the labels of another's.
pub(in crate::changes) fn tag(expression: &str, name: &str) -> String {
    let name = quote(&name.replace('$', "$$"));
    format!("label_replace({expression}, \"{NAME_LABEL}\", {name}, \"\", \"\")")
}

/// Joins expressions with `or` into as few queries as the limits on a query allow.
pub(in crate::changes) fn join_with_or(parts: &[String]) -> Vec<String> {
    let mut queries = Vec::new();
    let mut rest = parts;
    while !rest.is_empty() {
        let (query, count) = join_first(rest);
        queries.push(query);
        rest = rest.get(count..).unwrap_or_default();
    }
    queries
}

/// Joins as many expressions as fit in one query, but at least one, and returns how many.
pub(in crate::changes) fn join_first(parts: &[String]) -> (String, usize) {
    let join = |count: usize| parts.get(..count).unwrap_or_default().join(" or ");
    let counts: Vec<usize> = (2..=parts.len().min(MAX_JOINED_PARTS)).collect();
    let count = 1 + counts.partition_point(|count| {
        let query = join(*count);
        query.len() <= MAX_JOINED_CHARS && check_structure(&query).is_ok()
    });
    (join(count), count)
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::promql::check;

    #[test]
    fn a_filter_does_not_repeat_a_label() {
        let labels = Labels::from([("env".to_owned(), "prod".to_owned())]);
        assert_eq!(remove_implied(r#"cluster=~"eu|", env=~"prod|""#, &labels), r#"cluster=~"eu|""#);
        assert_eq!(remove_implied(r#"env=~"dev|prod", env="prod""#, &labels), "");
        let other = r#"env=~"test|", team="a, b""#;
        assert_eq!(remove_implied(other, &labels), other);
    }

    #[test]
    fn names_and_values_stay_text() {
        let labels = Labels::from([("path".to_owned(), "a\"} or up{b=\"\\\n".to_owned())]);
        for name in ["up", "offset", "a:b_total", "a.b", "1_a", "a\"b"] {
            let selector = select(name, &match_labels(&labels));
            assert_eq!(check(&tag(&selector, name)).ok(), Some(()), "{selector}");
            assert_eq!(check(&select_all(&[name, "b"], "")).ok(), Some(()), "{name}");
        }
    }

    #[test]
    fn long_lists_are_split_without_loss() {
        let parts = vec![format!("a_{}", "b".repeat(1_000)); 40];
        let queries = join_with_or(&parts);
        assert!(queries.iter().all(|query| check(query).is_ok()));
        assert_eq!(queries.iter().map(|query| query.matches("a_").count()).sum::<usize>(), 40);
    }
}
