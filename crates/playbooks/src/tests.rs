use super::evaluate::increases;
use super::library::BUILT_IN;
use super::*;
use evidence::time::Micros;

const EXAMPLE: &str = r#"
id = "pool"
title = "Pool exhausted"
description = "All connections are in use."

[[check]]
id = "usage"
title = "Usage"
key = true
above = 0.9
queries = ['pool_used{name="pool_size"} / pool_size']

[[hypothesis]]
text = "The pool is too small."
tests = [{ stream = "metrics", refuted_if = "Requests fail with idle connections." }]
"#;

fn resolve(names: &[&str], matchers: &str) -> Option<String> {
    let names: Vec<String> = names.iter().map(ToString::to_string).collect();
    Playbook::parse(EXAMPLE).unwrap().checks[0].resolve(&names, matchers)
}

#[test]
fn the_built_in_playbooks_are_valid() {
    for text in BUILT_IN {
        Playbook::parse(text).unwrap();
    }
}

#[test]
fn errors_name_their_cause() {
    for (from, to, expected) in [
        ("above", "abvoe", "unknown field `abvoe`"),
        ("above = 0.9", "above = 1\nbelow = 2", "check \"usage\": set exactly one"),
        ("0.9", "nan", "to a number"),
        ("/ pool_size", "/", "not valid PromQL"),
        (" / pool_size", "[5m]", "instant vector"),
        ("key = true", "", "no check has `key = true`"),
        ("\"pool\"", "\"a/b\"", "the ID \"a/b\""),
        ("tests = [", "tests = [] #", "1 to 12 tests"),
    ] {
        let error = Playbook::parse(&EXAMPLE.replace(from, to)).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn queries_use_the_names_of_the_source_and_filter_every_selector() {
    assert_eq!(
        resolve(&["shop_Pool_Used", "shop_pool_size_value"], "env=\"a\"").unwrap(),
        r#"shop_Pool_Used{env="a",name="pool_size"} / shop_pool_size_value{env="a"}"#
    );
}

#[test]
fn similar_names_and_mixed_prefixes_are_not_used() {
    assert_eq!(resolve(&["a_pool_used", "b_pool_size"], ""), None);
    assert_eq!(resolve(&["spool_used", "spool_size", "pool_used", "pool_size_max"], ""), None);
}

#[test]
fn counter_increases_survive_resets_and_cover_five_minutes() {
    let samples = [(0, 100.0), (150, 104.0), (300, 3.0), (450, 4.0), (1_050, 24.0)];
    let found = increases(&samples.map(|(secs, value)| (Micros::from_secs(secs), value)));
    assert_eq!(found.iter().map(|(_, value)| *value).collect::<Vec<_>>(), [4.0, 7.0, 4.0, 10.0]);
}
