//! No PromQL text can exhaust the stack or the memory.

use evidence::promql;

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
