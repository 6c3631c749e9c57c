//! The citations of a text, and its form on one line.

use ledger::id::AnyId;
use ledger::text::{citations, one_line, quote_unknown_ids};
use proptest::prelude::*;

fn id(text: &str) -> AnyId {
    text.parse().expect("an id")
}

#[test]
fn only_evidence_is_cited_with_a_line_number() {
    assert_eq!(citations("see E-28:4."), [(id("E-28"), Some(4))]);
    assert_eq!(citations("**F-7** fell"), [(id("F-7"), None)]);
    assert_eq!(citations("F-7:3"), [(id("F-7"), None)]);
}

#[test]
fn words_that_only_look_like_ids_are_text() {
    for source in
        ["TE-17", "E-17b", "E-017", "E-0", "E-1234567890", "K-01", "/E-17", "E-17-1", "E -17"]
    {
        assert_eq!(citations(source), [], "{source}");
    }
}

#[test]
fn code_is_not_cited() {
    let cited = citations("F-1 and E-2:9, not `E-3`\n\n- **F-1** again\n- Q-4");
    assert_eq!(cited, [(id("F-1"), None), (id("E-2"), Some(9)), (id("Q-4"), None)]);
}

#[test]
fn one_line_has_no_markup_and_is_cut_between_words() {
    assert_eq!(one_line("**a** `b`\n\n- E-2:9\n- d", 100), "a b E-2:9 d");
    assert_eq!(one_line("äöü äöü", 5), "äöü…");
    assert_eq!(
        one_line("A leads 864, then B 771", 22),
        "A leads 864, then B…",
        "numbers are not split"
    );
    assert_eq!(one_line("A leads 864, then", 12), "A leads 864,…");
    assert_eq!(one_line("to äöüäöüäöüäöü", 8), "to äöüäö…", "a long word is split");
}

proptest! {
    #[test]
    fn parsing_never_panics(source in any::<String>()) {
        citations(&source);
    }

    #[test]
    fn one_line_keeps_all_text(source in "[ab EFQ0-9:*`<>#\\[\\]\n\t-]{0,60}") {
        // The word after a code fence names the language.
        prop_assume!(!source.contains("```"));
        let strip = |text: &str| text.replace(|letter: char| !letter.is_alphanumeric(), "");
        prop_assert_eq!(strip(&one_line(&source, 1_000)), strip(&source));
    }

    #[test]
    fn ids_round_trip(number in 1u32..999_999_999, letter in "[EFQRNM]") {
        let text = format!("{letter}-{number}");
        prop_assert_eq!(id(&text).to_string(), text);
    }
}

#[test]
fn imported_text_cites_only_known_ids() {
    let known = |cited: AnyId| cited == id("E-17");
    let text = quote_unknown_ids("As E-17 says, M-5 motors and `H-1` stopped.", known);
    assert_eq!(text, "As E-17 says, `M-5` motors and `H-1` stopped.");
    assert_eq!(citations(&text), [(id("E-17"), None)]);
}
