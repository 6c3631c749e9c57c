//! Traps that are saved as a fragment of a query.

use crate::parse;
use evidence::query::SourceKind::{Prometheus, Search};
use traps::{QueryResult, Trap, suggest_pattern};

#[test]
fn a_pattern_matches_structure_and_not_text() {
    for (kind, pattern, query, expected) in [
        (Prometheus, "depth", r#"promql sum(rate(depth{a="1"}[5m]))"#, true),
        (Prometheus, "depth", r#"promql {__name__="depth"}"#, true),
        (Prometheus, "depth", r#"promql depth_max{name="depth"} # depth"#, false),
        (Prometheus, "avg(depth{a='1'})", r#"promql avg((depth{b="2", a="1"})) by (b)"#, true),
        (Prometheus, "avg(depth{a='1'})", r#"promql max(depth{a="1"})"#, false),
        (Prometheus, "avg(depth{a='1'})", r#"promql avg(depth{a!="1"})"#, false),
        (Prometheus, "depth == 0", "promql depth == 1", false),
        (Search, "host", "lucene host:(a OR b)", true),
        (Search, "host", "lucene message:host", false),
        (Search, "host:a", r#"dsl {"query": {"terms": {"host": ["b", "a"]}}}"#, true),
        (Search, "host:a", r#"esql FROM logs | WHERE host == "a""#, true),
        (Search, "host:a", "kql host : b", false),
        (Search, r#""a""#, r#"promql up{host="a"}"#, false),
    ] {
        let trap = Trap::from_pattern(kind, pattern, "", false).unwrap();
        assert_eq!(trap.is_raised(&parse(query), QueryResult::Unknown), expected, "{query}");
    }
}

#[test]
fn a_replacement_keeps_the_other_filters() {
    for (kind, pattern, replacement, query, expected) in [
        (Prometheus, "a", "b", r#"promql rate(a{x="1"}[5m])"#, r#"rate(b{x="1"}[5m])"#),
        (Prometheus, "a", "a{y!=''}", r#"promql a{x="1"}"#, r#"a{x="1",y!=""}"#),
        (Prometheus, "a{y='1'}", "a{y='2'}", r#"promql a{y="1",x="1"}"#, r#"a{x="1",y="2"}"#),
        (Search, "host", "node", r#"lucene host:"host" AND b"#, r#"node:"host" AND b"#),
        (Search, "host", "node", r#"dsl {"term": {"host": 1}}"#, r#"{"term": {"node": 1}}"#),
    ] {
        let trap = Trap::from_pattern(kind, pattern, replacement, false).unwrap();
        assert_eq!(trap.correct(&parse(query)).as_deref(), Some(expected));
    }
}

#[test]
fn an_unusable_pattern_is_refused_with_its_cause() {
    for (kind, pattern, replacement, cause) in [
        (Prometheus, "sum(", "", "not PromQL"),
        (Prometheus, "a / b", "", "exactly one metric"),
        (Prometheus, "a", "sum(b)", "must be a metric name"),
        (Prometheus, "a", "a", "would raise the trap too"),
        (Search, "*", "", "must be a field"),
        (Search, "a:1 AND b:2", "", "must be a field"),
        (Search, "a", "b:2", "only a field name"),
    ] {
        let error = Trap::from_pattern(kind, pattern, replacement, false).unwrap_err().to_string();
        assert!(error.contains(cause), "{pattern}: {error}");
    }
}

#[test]
fn the_first_metric_or_field_is_suggested() {
    for (query, expected) in [
        ("promql sum(rate(a[5m])) / b", "a"),
        ("lucene timeout AND host:a", "host"),
        ("lucene timeout", r#""timeout""#),
        (r#"dsl {"size": 0, "query": {"term": {"host": "a"}}}"#, "host"),
        (r#"esql FROM logs | WHERE host == "a""#, "host"),
    ] {
        assert_eq!(suggest_pattern(&parse(query)).as_deref(), Some(expected));
    }
}
