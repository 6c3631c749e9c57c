//! Nested conditions on relatives. Trying every combination of nodes would not end.

use crate::parse;
use traps::{QueryResult, parse_catalog};

#[test]
fn deeply_nested_conditions_are_matched_on_a_large_query() {
    let sum = |first: &str| format!("{first}{}", "+a".repeat(200));
    for path in ["contains.".repeat(12), "contains.inside.".repeat(6) + "contains."] {
        let catalog = format!(
            "[[trap]]\nid = 'deep'\nwarning = 'Deep.'\nexplanation = ''\nexample = '{}'\n\
             counterexample = '{}'\n[[trap.rule]]\nmatch.{path}metric = 'b'\n",
            sum("b"),
            sum("a"),
        );
        let traps = parse_catalog(&catalog).unwrap();
        for (first, expected) in [("b", true), ("c", false)] {
            let tree = parse(&format!("promql {}", sum(first)));
            assert_eq!(traps[0].is_raised(&tree, QueryResult::Unknown), expected);
        }
    }
}
