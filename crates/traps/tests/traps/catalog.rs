//! The built-in traps and their file format.

use crate::{list_raised, locate, parse, read};
use evidence::reading::{Data, Outcome};
use proptest::prelude::*;
use proptest::sample::select;
use traps::{Language, QueryResult, Tree, built_in, load_folder, parse_catalog};

const MINIMAL: &str = r#"
[[trap]]
id = "old-name"
warning = "Renamed."
explanation = "It has a new name."
example = "old"
counterexample = "new"
rule = [{ match.metric = "old", rewrite.promql = "new${suffix}" }]
"#;

#[test]
fn every_catalog_file_is_valid_and_embedded() {
    assert_eq!(load_folder(&locate("catalog")).unwrap().len(), built_in().len());
}

#[test]
fn correcting_an_example_gives_its_counterexample() {
    for trap in built_in() {
        if let Some(corrected) = trap.correct(&trap.parse_example(&trap.example).unwrap()) {
            assert_eq!(corrected, trap.counterexample, "{}", trap.id);
        }
    }
}

#[test]
fn a_correction_keeps_the_rest_of_the_query() {
    for case in read("tests/corrections.txt").split("\n\n").skip(1) {
        let mut lines = case.lines();
        let (id, tree) = (lines.next().unwrap(), parse(lines.next().unwrap()));
        assert_eq!(list_raised(&tree, QueryResult::Unknown), [id], "{case}");
        let trap = built_in().iter().find(|trap| trap.id == id).unwrap();
        assert_eq!(trap.correct(&tree).as_deref(), lines.next(), "{case}");
    }
}

#[test]
fn the_result_confirms_or_dismisses_an_early_warning() {
    let tree = parse("promql max by (pod) (kafka_network_requestchannel_requestqueuesize)");
    let raised = |outcome| list_raised(&tree, QueryResult::Known(outcome, &Data::Nothing));
    assert_eq!(list_raised(&tree, QueryResult::Unknown), ["request-queue-reads-zero"]);
    assert_eq!(raised(Outcome::Zero), ["request-queue-reads-zero"]);
    assert!(raised(Outcome::Value).is_empty());
    assert!(raised(Outcome::CouldNotAsk).is_empty());
}

#[test]
fn a_matcher_is_not_blamed_for_what_a_threshold_removed() {
    let empty = QueryResult::Known(Outcome::NoData, &Data::Nothing);
    assert_eq!(list_raised(&parse(r#"promql lag{job=~"api"}"#), empty), ["anchored-regex"]);
    assert!(list_raised(&parse(r#"promql lag{job=~"api"} > 5"#), empty).is_empty());
}

#[test]
fn an_invalid_file_is_refused_with_its_cause() {
    assert!(parse_catalog(MINIMAL).is_ok());
    for (from, to, cause) in [
        ("match.metric", "match.metrik", "metrik"),
        ("rewrite.", "rewrit.", "rewrit"),
        (r#"metric = "old""#, r#"metric = "old[""#, "unclosed character class"),
        (r#"metric = "old""#, r#"metric = "ol""#, "the example does not raise it"),
        (r#"metric = "old""#, r#"metric = "...""#, "the counterexample raises it"),
        ("${suffix}", "${sufix}", "the rewritten example is invalid"),
        ("old-name", "R-1", "lowercase letters"),
        ("Renamed.", "", "one line"),
        (MINIMAL, &MINIMAL.repeat(2), "two traps have the ID"),
    ] {
        let error = parse_catalog(&MINIMAL.replace(from, to)).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn oversized_queries_are_skipped() {
    for text in ["(".repeat(8_000), "a ".repeat(8_000)] {
        assert!(Tree::parse(Language::Lucene, &text, None).is_none());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn a_damaged_example_is_corrected_only_if_it_raises_the_trap(
        index in 0..built_in().len(),
        position in any::<prop::sample::Index>(),
        insert in select(vec!["é", "\\", "\"", "(", ")", " ", "\u{a0}", "*", "${", ":", "|", "-", "\n"]),
    ) {
        let trap = &built_in()[index];
        let mut text = trap.example.clone();
        text.insert_str(position.index(text.len() + 1), insert);
        for language in [trap.language, Language::Kql] {
            let Some(tree) = Tree::parse(language, &text, None) else { continue };
            prop_assert!(trap.correct(&tree).is_none() || trap.is_raised(&tree, QueryResult::Assumed));
        }
    }
}
