//! No PromQL text can cause a panic, or exhaust the stack or the memory.

use evidence::query::promql;
use proptest::prelude::*;
use proptest::sample::{Index, select};

fn build_selector(regex_count: usize) -> String {
    format!("up{{{}}}", r#"a=~"\\w{1000}","#.repeat(regex_count))
}

#[test]
fn oversized_queries_are_refused_and_not_inspected() {
    for (text, reason) in [
        ("-".repeat(65_000) + "up", "longer than 16000 characters"),
        ("-".repeat(15_000) + "up", "more than 500 operators"),
        (["up"; 502].join("^"), "more than 500 operators"),
        (["up"; 502].join(" OR "), "more than 500 operators"),
        (format!("# comment\r{}up", "-".repeat(15_000)), "more than 500 operators"),
        (build_selector(800), "more than 256 regular expressions"),
    ] {
        let error = promql::check(&text).expect_err("over a limit");
        assert!(error.message.contains(reason), "{error}");
        assert!(
            promql::metric_names(&text).is_empty()
                && !promql::keeps_counts(&text)
                && !promql::has_matcher_on(&text, "a")
        );
    }
}

#[test]
fn queries_at_the_limits_are_inspected() {
    let chain = |operator: &str| {
        format!("{}{}{}", "abs(".repeat(64), ["up"; 501].join(operator), ")".repeat(64))
    };
    for text in [chain("+"), chain("^"), chain(" or "), "-".repeat(500) + "up", build_selector(256)]
    {
        assert_eq!(promql::metric_names(&text), ["up"]);
        assert!(promql::unit_of(&text).is_empty() && !promql::filters_result(&text));
    }
}

#[test]
fn operators_in_strings_and_comments_do_not_count() {
    assert_eq!(promql::check(&format!("up{{a=\"{0}\"}} # {0}", "-".repeat(1_000))), Ok(()));
}

#[test]
fn patterns_are_accepted_and_rejected_as_by_prometheus() {
    for text in [
        r"x{a=~`\d+`}",
        r"x{a=`\`}",
        r#"x{a=~"[\\w-.]+"}"#,
        r#"x{a=~"\\Q(a\\E"}"#,
        r#"x{a=~"{id}/é"}"#,
        r#"{a=~".+"}"#,
    ] {
        assert_eq!(promql::check(text), Ok(()), "{text}");
    }
    for text in [r#"x{a=~"(a"}"#, r#"x{a=~"[a"}"#, r#"x{a!~"*a"}"#, r#"{a=~".*"}"#] {
        assert!(promql::check(text).is_err(), "{text}");
    }
}

#[test]
fn patterns_are_available_in_every_part_of_a_query() {
    let text = "topk(scalar(x{a=~'1|b'}), -rate(x{a=~ # comment\n `c|`}[5m])) + max_over_time((x{a='0',a=~\"d\"})[5m:])";
    assert_eq!(promql::listed(text, "a"), ["1", "b", "c", "d"]);
    assert_eq!(promql::exactly(text, "a"), ["0"]);
}

#[test]
fn invalid_escapes_and_durations_are_errors() {
    for (text, cause) in [
        (r#"x{a=~"\é"}"#, "escape sequence"),
        (r"x{a!~'\\\😀'}", "escape sequence"),
        (r#"x{a="\é"}"#, "escape sequence"),
        ("x[1e30]", "1e30 is out of range"),
        ("x[293y]", "293y is out of range"),
        ("x[5m:1e+999]", "1e+999 is out of range"),
        ("x offset NaN", "NaN is out of range"),
        ("x OFFSET - inf", "inf is out of range"),
    ] {
        let error = promql::check(text).expect_err(text);
        assert!(error.message.contains(cause), "{text}: {error}");
    }
    for text in [r#"x{a=~"\\é"}"#, "x[292y]", "x offset -60 + 1e30", "log_offset - Inf", "a:inf"] {
        assert_eq!(promql::check(text), Ok(()), "{text}");
    }
}

/// Spaces separate the tokens.
const QUERIES: &[&str] = &[
    r#"sum by ( a ) ( rate ( x { a =~ " b " , c != ' d ' } [ 5m ] offset - 1h ) )"#,
    "max_over_time ( ( x @ 100 ) [ 1h : 30 ] offset 60 ) > bool 0",
    "topk ( 3 , x ) / on ( a ) group_left ( b ) y or vector ( 1 )",
    r#"label_replace ( { " x " , a !~ ` b ` } , "a" , "$1" , "b" , "(.*)" )"#,
];
const TOKENS: &str = r#" \é \x \u12é \7 \ é 😀 " ' ` # ~ : , - @ ( ) [ ] { } () or offset fill(0)
    start() 0 0x 0xfffffffffffffff 09 . 1e 1e30 1_0 NaN Inf 0s 4294967295y 1.5h 5mé"#;

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn a_damaged_query_is_parsed_or_explained(
        query in select(QUERIES),
        edits in prop::collection::vec((any::<Index>(), select(TOKENS.split(' ').collect::<Vec<_>>())), 1..4),
    ) {
        let mut tokens: Vec<&str> = query.split(' ').collect();
        for (at, token) in edits {
            *at.get_mut(&mut tokens) = token;
        }
        for text in [tokens.join(" "), tokens.concat()] {
            let shown = promql::parse(&text).map_or_else(|error| error.message, |expr| expr.to_string());
            prop_assert!(!shown.is_empty());
        }
    }
}
