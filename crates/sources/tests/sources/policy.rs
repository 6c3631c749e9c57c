//! Query validation and suggested alternatives.

use super::fixture::{Fixture, ONE_SERIES, START, range, request};
use super::stub::Stub;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use sources::{Offer, QueryOutcome, QueryRejection};

const UNUSED_URL: &str = "http://127.0.0.1:9";

fn refused(fixture: &Fixture, source: &str, query: &Query) -> QueryRejection {
    fixture.sources.check(source, query).unwrap_err()
}

fn dsl(text: &str) -> Query {
    let spec = QuerySpec::QueryDsl {
        index: "kafka-*".into(),
        text: text.into(),
        time_field: "@timestamp".into(),
    };
    Query { ask: spec, window: range("").window }
}

fn with_step(hours: i64, step_secs: u32) -> Query {
    let window = Window::new(START, START.plus_secs(hours * 3_600)).unwrap();
    Query { ask: QuerySpec::PromqlRange { text: "up".into(), step_secs, piece_secs: None }, window }
}

#[test]
fn a_query_within_all_limits_passes() {
    assert_eq!(
        Fixture::prometheus(UNUSED_URL, "").sources.check("metrics", &range("sum(up) by (job)")),
        Ok(())
    );
}

#[test]
fn a_syntax_error_of_promql_names_its_position_in_characters() {
    let refusal =
        refused(&Fixture::prometheus(UNUSED_URL, ""), "metrics", &range("x{a=\"é\"} + sum(up"));
    assert_eq!(
        (refusal.reason.code.as_str(), refusal.reason.detail.as_str()),
        ("syntax", "position 15")
    );
}

#[test]
fn the_syntax_check_can_be_disabled() {
    let config = format!(
        "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"{UNUSED_URL}\"\ncheck_syntax = false\n"
    );
    assert_eq!(Fixture::new(&config).sources.check("metrics", &range("WITH (x = up) x")), Ok(()));
}

#[test]
fn a_syntax_error_of_the_query_dsl_names_line_and_column() {
    let refusal = refused(&Fixture::search(UNUSED_URL), "logs", &dsl("{\n  \"size\": ,\n}"));
    assert_eq!(
        (refusal.reason.code.as_str(), refusal.reason.detail.as_str()),
        ("syntax", "line 2, column 11")
    );
}

#[test]
fn a_search_without_a_window_does_not_go_to_a_source_with_limits() {
    let ask = |time_field: &str| QuerySpec::QueryDsl {
        index: "kafka-*".into(),
        text: "{}".into(),
        time_field: time_field.into(),
    };
    let query = |time_field| Query { ask: ask(time_field), window: range("").window };
    let limited = format!(
        "[[source]]\nname = \"logs\"\nkind = \"search\"\nurl = \"{UNUSED_URL}\"\npolicy = {{ max_window_hours = 24 }}\n"
    );
    let refusal = refused(&Fixture::new(&limited), "logs", &query(""));
    assert_eq!(
        (refusal.reason.code.as_str(), refusal.offers[0].query.ask.clone()),
        ("no_window", ask("@timestamp"))
    );
    assert_eq!(Fixture::search(UNUSED_URL).sources.check("logs", &query("")), Ok(()));
}

#[test]
fn an_api_path_is_not_a_valid_index() {
    let spec = QuerySpec::QueryString {
        index: "_cluster".into(),
        text: "*".into(),
        time_field: String::new(),
        size: 0,
    };
    let refusal = refused(
        &Fixture::search(UNUSED_URL),
        "logs",
        &Query { ask: spec, window: range("").window },
    );
    assert_eq!(refusal.reason.code, "index");
}

#[test]
fn a_language_of_another_kind_is_refused() {
    let refusal = refused(&Fixture::search(UNUSED_URL), "logs", &range("up"));
    assert_eq!(refusal.reason.what, "logs does not support PromQL");
}

#[test]
fn an_unknown_source_error_lists_configured_sources() {
    let refusal = refused(&Fixture::search(UNUSED_URL), "metrics", &range("up"));
    assert_eq!(
        (refusal.reason.code.as_str(), refusal.reason.detail.as_str()),
        ("unknown_source", "configured: logs")
    );
}

#[test]
fn a_text_above_64_kib_is_refused() {
    let refusal =
        refused(&Fixture::prometheus(UNUSED_URL, ""), "metrics", &range(&"a".repeat(65_537)));
    assert_eq!(refusal.reason.code, "text_too_long");
}

#[test]
fn a_window_that_ends_before_it_starts_is_refused() {
    let mut query = range("up");
    query.window.end = Micros(0);
    assert_eq!(
        refused(&Fixture::prometheus(UNUSED_URL, ""), "metrics", &query).reason.code,
        "window"
    );
}

#[test]
fn a_query_at_the_point_limit_passes() {
    // 3 h at 60 s are 180 steps, and 181 points with both ends.
    assert_eq!(
        Fixture::prometheus(UNUSED_URL, "max_points = 181")
            .sources
            .check("metrics", &with_step(3, 60)),
        Ok(())
    );
}

#[test]
fn the_first_suggestion_for_too_many_points_is_a_coarser_step() {
    let refusal =
        refused(&Fixture::prometheus(UNUSED_URL, "max_points = 180"), "metrics", &with_step(3, 60));
    assert_eq!(
        refusal.reason.what,
        "a step of 60 s makes 181 points per series; metrics allows at most 180"
    );
    assert_eq!(
        refusal.offers[0],
        Offer {
            words: "the whole window with a step of 2m: 91 points per series".into(),
            query: with_step(3, 120)
        }
    );
}

#[test]
fn the_second_suggestion_for_too_many_points_is_a_split_query() {
    let fixture = Fixture::prometheus(UNUSED_URL, "max_points = 100");
    let refusal = refused(&fixture, "metrics", &with_step(3, 60));
    let offer = &refusal.offers[1];
    let windows: Vec<(i64, i64)> = offer
        .query
        .pieces()
        .iter()
        .map(|piece| {
            (piece.window.start.secs() - START.secs(), piece.window.end.secs() - START.secs())
        })
        .collect();
    assert_eq!(
        offer.words,
        "the whole window in 2 pieces of 1h39m, one after the other, as one record"
    );
    assert_eq!(
        (offer.query.window, windows),
        (with_step(3, 60).window, vec![(0, 99 * 60), (100 * 60, 180 * 60)])
    );
}

#[test]
fn every_offer_passes() {
    let fixture = Fixture::prometheus(UNUSED_URL, "max_points = 100, max_window_hours = 1");
    let refusal = refused(&fixture, "metrics", &with_step(3, 60));
    let verdicts: Vec<bool> = refusal
        .offers
        .iter()
        .map(|offer| fixture.sources.check("metrics", &offer.query).is_ok())
        .collect();
    assert_eq!(verdicts, [true]);
}

#[test]
fn more_than_twelve_pieces_are_refused() {
    let mut query = with_step(3, 60);
    query.ask = QuerySpec::PromqlRange { text: "up".into(), step_secs: 60, piece_secs: Some(600) };
    assert_eq!(
        refused(&Fixture::prometheus(UNUSED_URL, ""), "metrics", &query).reason.code,
        "too_many_pieces"
    );
}

#[test]
fn hundreds_of_pieces_are_not_offered() {
    let refusal =
        refused(&Fixture::prometheus(UNUSED_URL, "max_points = 2"), "metrics", &with_step(3, 60));
    assert_eq!(refusal.offers.len(), 1);
}

#[test]
fn without_a_limit_any_window_passes() {
    assert_eq!(
        Fixture::prometheus(UNUSED_URL, "").sources.check("metrics", &with_step(24 * 365, 3_600)),
        Ok(())
    );
}

#[test]
fn a_window_above_the_limit_is_offered_in_pieces() {
    let refusal = refused(
        &Fixture::prometheus(UNUSED_URL, "max_window_hours = 2"),
        "metrics",
        &with_step(3, 60),
    );
    assert_eq!(refusal.reason.what, "the window is 3h long; metrics allows at most 2 h");
    assert_eq!(refusal.offers[0].query.pieces().len(), 2);
}

#[test]
fn a_long_search_is_split_into_separate_queries() {
    let config = format!(
        "[[source]]\nname = \"logs\"\nkind = \"search\"\nurl = \"{UNUSED_URL}\"\npolicy = {{ max_window_hours = 2 }}\n"
    );
    let refusal = refused(&Fixture::new(&config), "logs", &dsl("{}"));
    let hours: Vec<i64> =
        refusal.offers.iter().map(|offer| offer.query.window.secs() / 3_600).collect();
    assert_eq!(hours, [2, 1]);
}

#[tokio::test]
async fn an_invalid_query_is_not_sent() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let asked = Fixture::prometheus(&stub.url, "").run_query(request("E-1", "a", "sum(")).await;
    assert!(matches!(asked, QueryOutcome::Refused(reason) if reason.code == "syntax"));
    assert_eq!(stub.arrived().len(), 0);
}

#[test]
fn limits_apply_to_queries_that_do_not_parse() {
    let fixture = Fixture::prometheus(UNUSED_URL, "");
    for text in ["x default 0", "rate(x[5m*2])", r#"x{a=~"\d("}"#, r"a\(b"] {
        assert_eq!(fixture.sources.check("metrics", &range(text)), Ok(()), "{text}");
        for (excess, limit) in
            [(" + x".repeat(501), "500 operators"), (r#" or x{a=~"("}"#.repeat(257), "256 regular")]
        {
            let what = refused(&fixture, "metrics", &range(&format!("{text}{excess}"))).reason.what;
            assert!(what.contains(limit), "{what}");
        }
        for (policy, code) in
            [("max_window_hours = 1", "window_too_long"), ("max_points = 10", "too_many_points")]
        {
            assert_eq!(
                refused(&Fixture::prometheus(UNUSED_URL, policy), "metrics", &range(text))
                    .reason
                    .code,
                code
            );
        }
    }
}
