//! Range queries split into several requests.

use evidence::query::{MAX_PIECES, Query, QuerySpec};
use evidence::reading::{Data, Outcome, Reading};
use evidence::responses::prometheus::{Endpoint, read, read_pieces};
use evidence::time::{Micros, Window};
use proptest::prelude::*;

fn range(secs: i64, step_secs: u32, piece_secs: Option<u32>) -> Query {
    let start = Micros::from_secs(1_789_045_200);
    Query {
        ask: QuerySpec::PromqlRange { text: "up".into(), step_secs, piece_secs },
        window: Window { start, end: start.plus_secs(secs) },
    }
}

/// The timestamps at which Prometheus evaluates a range query.
fn evaluation_times(query: &Query) -> Vec<i64> {
    let QuerySpec::PromqlRange { step_secs, .. } = query.ask else {
        panic!("expected a range query")
    };
    (query.window.start.secs()..=query.window.end.secs()).step_by(step_secs as usize).collect()
}

proptest! {
    #[test]
    fn pieces_cover_every_point_exactly_once(secs in 0_i64..100_000, step in 1_u32..5_000, piece in 1_u32..50_000) {
        let query = range(secs, step, Some(piece));
        let pieces = query.pieces();
        prop_assume!(pieces.len() <= MAX_PIECES);
        let points: Vec<i64> = pieces.iter().flat_map(evaluation_times).collect();
        prop_assert_eq!(points, evaluation_times(&query));
        prop_assert!(pieces.iter().all(|part| part.window.secs() <= i64::from(piece)));
    }
}

#[test]
fn unsplit_query_is_sent_unchanged() {
    assert_eq!(range(3_600, 60, None).pieces(), [range(3_600, 60, None)]);
}

#[test]
fn piece_count_is_capped_one_above_the_limit() {
    assert_eq!(range(86_400, 60, Some(1)).pieces().len(), MAX_PIECES + 1);
}

fn matrix(series: &str) -> String {
    format!(r#"{{"status":"success","data":{{"resultType":"matrix","result":[{series}]}}}}"#)
}

/// Reads an unsplit response that contains `series`.
fn read_unsplit(series: &str) -> Reading {
    read(Endpoint::QueryRange, 200, Some("application/json"), matrix(series).as_bytes())
}

/// Reads `body` as the responses to `count` one-hour pieces starting at 13:00.
fn pieces(count: usize, body: &str) -> Reading {
    let query =
        range(3_600 * i64::try_from(count).expect("count fits in i64") - 60, 60, Some(3_540));
    assert_eq!(query.pieces().len(), count);
    read_pieces(&query.pieces(), 200, Some("application/json"), body.as_bytes())
}

#[test]
fn merged_pieces_equal_the_unsplit_response() {
    let first = matrix(r#"{"metric":{"pod":"a"},"values":[[10,"1"],[20,"0"]]}"#);
    let second = matrix(
        r#"{"metric":{"pod":"b"},"values":[[30,"7"]]},{"metric":{"pod":"a"},"values":[[30,"2"],[40,"3"]]}"#,
    );
    let series = r#"{"metric":{"pod":"a"},"values":[[10,"1"],[20,"0"],[30,"2"],[40,"3"]]},{"metric":{"pod":"b"},"values":[[30,"7"]]}"#;
    assert_eq!(pieces(2, &format!("{first}\n{second}")), read_unsplit(series));
}

#[test]
fn empty_pieces_yield_no_data() {
    let empty = matrix("");
    assert_eq!(pieces(2, &format!("{empty}\n{empty}")).outcome, Outcome::NoData);
}

#[test]
fn absent_pieces_are_reported_missing() {
    let reading = pieces(3, &matrix(r#"{"metric":{},"values":[[10,"0"]]}"#));
    assert_eq!(reading.outcome, Outcome::Zero);
    assert_eq!(
        reading.missing,
        ["no response for 10 Sep 2026 14:00:00 to 15:59:00 UTC, 2 of 3 pieces"]
    );
    let (start, end) = (Micros::from_secs(1_789_048_800), Micros::from_secs(1_789_055_940));
    assert_eq!(reading.unanswered, Some(Window { start, end }));
}

#[test]
fn repeated_warnings_are_deduplicated() {
    let piece = r#"{"status":"success","data":{"resultType":"matrix","result":[]},"warnings":["PromQL warning: a"]}"#;
    assert_eq!(pieces(2, &format!("{piece}\n{piece}")).remarks.len(), 1);
}

#[test]
fn failed_first_piece_reports_its_error() {
    let body = r#"{"status":"error","errorType":"bad_data","error":"parse error"}"#;
    let reading = read_pieces(
        &range(3_600, 60, Some(1_800)).pieces(),
        400,
        Some("application/json"),
        body.as_bytes(),
    );
    assert_eq!(reading, read(Endpoint::QueryRange, 400, Some("application/json"), body.as_bytes()));
}

#[test]
fn login_page_as_first_piece_is_a_failure() {
    let reading = read_pieces(
        &range(3_600, 60, Some(1_800)).pieces(),
        200,
        Some("text/html"),
        b"<html><title>Sign in</title></html>",
    );
    assert_eq!((reading.outcome, reading.data), (Outcome::CouldNotAsk, Data::Nothing));
}
