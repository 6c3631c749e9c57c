//! The markup parser.

use ledger::id::AnyId;
use ledger::text::{Block, Inline, citations, one_line, parse, parse_inline, quote_unknown_ids};
use proptest::prelude::*;

fn id(text: &str) -> AnyId {
    text.parse().expect("an id")
}

fn check(source: &str, expected: &[Inline]) {
    assert_eq!(parse_inline(source), expected, "{source}");
}

fn text(text: &str) -> Inline {
    Inline::Text(text.into())
}

#[test]
fn parses_bold_code_and_links() {
    check("a **b** c", &[text("a "), Inline::Bold(vec![text("b")]), text(" c")]);
    check("`x > 1`", &[Inline::Code("x > 1".into())]);
    check(
        "[notes](https://example.org/a?b=c)",
        &[Inline::Link { text: "notes".into(), url: "https://example.org/a?b=c".into() }],
    );
}

#[test]
fn unclosed_markup_is_text() {
    for source in [
        "**open",
        "`open",
        "[a](https://example.org",
        "[a]",
        "****",
        "``",
        "[](https://example.org)",
    ] {
        check(source, &[text(source)]);
    }
}

#[test]
fn other_schemes_are_text() {
    for source in
        ["[a](javascript:alert(1))", "[a](data:text/html,x)", "[a](//example.org)", "[a](https://)"]
    {
        assert!(
            parse_inline(source).iter().all(|inline| matches!(inline, Inline::Text(_))),
            "{source}"
        );
    }
}

#[test]
fn parses_ids_with_line_numbers() {
    check("see E-28:4.", &[text("see "), Inline::Id { id: id("E-28"), line: Some(4) }, text(".")]);
    check(
        "**F-7** fell",
        &[Inline::Bold(vec![Inline::Id { id: id("F-7"), line: None }]), text(" fell")],
    );
    check("F-7:3", &[Inline::Id { id: id("F-7"), line: None }, text(":3")]);
}

#[test]
fn words_that_only_look_like_ids_are_text() {
    for source in
        ["TE-17", "E-17b", "E-017", "E-0", "E-1234567890", "K-01", "/E-17", "E-17-1", "E -17"]
    {
        check(source, &[text(source)]);
    }
}

#[test]
fn code_is_not_cited() {
    let cited = citations("F-1 and E-2:9, not `E-3`\n\n- **F-1** again\n- Q-4");
    assert_eq!(cited, [(id("F-1"), None), (id("E-2"), Some(9)), (id("Q-4"), None)]);
}

#[test]
fn parses_paragraphs_and_lists() {
    let blocks = parse("one\ntwo\n\nthree\n- a\n- b\nfour");
    let expected = [
        Block::Paragraph(vec![text("one\ntwo")]),
        Block::Paragraph(vec![text("three")]),
        Block::List(vec![vec![text("a")], vec![text("b")]]),
        Block::Paragraph(vec![text("four")]),
    ];
    assert_eq!(blocks, expected);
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

fn leaves(blocks: &[Block]) -> String {
    fn write(inlines: &[Inline], out: &mut String) {
        for inline in inlines {
            match inline {
                Inline::Text(text) | Inline::Code(text) | Inline::Link { text, .. } => {
                    out.push_str(text)
                }
                Inline::Bold(inner) => write(inner, out),
                Inline::Id { id, line } => {
                    out.push_str(&id.to_string());
                    if let Some(line) = line {
                        out.push_str(&format!(":{line}"));
                    }
                }
            }
        }
    }
    let mut out = String::new();
    for block in blocks {
        match block {
            Block::Paragraph(inlines) => write(inlines, &mut out),
            Block::List(items) => items.iter().for_each(|item| write(item, &mut out)),
        }
    }
    out
}

proptest! {
    #[test]
    fn parsing_never_panics(source in any::<String>()) {
        parse(&source);
    }

    /// Without links, parsing removes only markers and adds nothing.
    #[test]
    fn leaves_are_the_text_without_markers(source in "[ab EFQ0-9:*`\n-]{0,60}") {
        let is_marker = |letter: &char| matches!(letter, '*' | '`' | '-' | ' ' | '\n');
        let strip = |text: &str| text.chars().filter(|letter| !is_marker(letter)).collect::<String>();
        prop_assert_eq!(strip(&leaves(&parse(&source))), strip(&source));
    }

    #[test]
    fn one_line_keeps_all_text(source in "[ab EFQ0-9:*`<>#\\[\\]\n\t-]{0,60}") {
        // The word after a code fence names the language.
        prop_assume!(!source.contains("```"));
        let strip = |text: &str| text.replace(|letter: char| !letter.is_alphanumeric(), "");
        prop_assert_eq!(strip(&one_line(&source, 1_000)), strip(&source));
    }

    #[test]
    fn long_run_of_open_brackets_is_text(count in 1_000usize..20_000) {
        let source = "[".repeat(count);
        prop_assert_eq!(parse_inline(&source), vec![text(&source)]);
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
