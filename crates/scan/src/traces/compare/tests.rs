use super::*;
use crate::traces::calls::Side;
use crate::traces::headline::write_headline;
use crate::traces::signals::list_signals;
use crate::traces::testing::{TestSpan, read, span};
use service_types::changes::{STANDS_OUT, Signal};

const TRACES: i64 = 40;

/// `build` gets whether the trace is in the window, and its number on that side.
fn compare_built(build: impl Fn(bool, i64) -> Vec<TestSpan>) -> Ranking {
    let [baseline, window] =
        [false, true].map(|is_window| read((0..TRACES).map(|number| build(is_window, number))));
    let mut collector = Collector::default();
    baseline.iter().for_each(|trace| collector.add_trace(Side::Baseline, &trace));
    window.iter().for_each(|trace| collector.add_trace(Side::Window, &trace));
    compare(collector, Sides { baseline: EvidenceId(1), window: EvidenceId(2) })
}

fn list_changes(ranking: &Ranking) -> Vec<(&str, Change)> {
    let operations = ranking.rows.iter().map(|row| &row.operation);
    operations.filter_map(|operation| Some((&*operation.service, operation.change?))).collect()
}

/// The signals that measure a change, the strongest first.
fn list_scored_signals(ranking: &Ranking) -> Vec<Signal> {
    let all = ranking.rows.iter().flat_map(|row| list_signals(EvidenceId(2), row));
    let mut signals: Vec<_> = all.filter(|signal| signal.shift.score > 0.0).collect();
    signals.sort_by(|one, other| other.shift.score.total_cmp(&one.shift.score));
    signals
}

/// `web` calls `api`, with times in milliseconds.
fn call_api(waiting: i64, own: i64) -> Vec<TestSpan> {
    vec![
        span(0, "SERVER web GET /", 0..waiting + own + 2),
        span(1, "CLIENT web GET", 1..waiting + own + 1).tag("server.address", "host-2"),
        span(2, "SERVER api GET /prices", waiting + 1..waiting + own + 1),
    ]
}

fn assert_close(value: f64, expected: f64) {
    assert!((value - expected).abs() < 1e-3, "{value} instead of {expected}");
}

/// One operation, in which the first requests of each side fail.
fn compare_failures(before: i64, after: i64) -> Ranking {
    compare_built(|is_window, number| {
        vec![span(0, "SERVER api", 0..9).failed(number < if is_window { after } else { before })]
    })
}

#[test]
fn a_slowdown_scores_the_doublings_of_its_geometric_mean() {
    let ranking = compare_built(|is_window, number| {
        let ms = match (is_window, number % 2) {
            (false, _) => 9,
            (true, 0) => 19,
            (true, _) => 319,
        };
        vec![span(0, "SERVER api", 0..ms)]
    });
    // √(20 × 320) ÷ 10 = 8
    let shift = ranking.rows[0].assessment.slowdown.unwrap();
    assert_close(shift.ratio, 8.0);
    assert_close(shift.means_ms.window, 79.0);
    assert_close(list_scored_signals(&ranking)[0].shift.score, 3.0);
}

#[test]
fn the_rank_test_needs_seven_traces_on_each_side() {
    // If every call is slower, z is 2.88 for six traces and 3.13 for seven.
    for (traces, change) in [(6, Change::Unconfirmed), (7, Change::OwnTime)] {
        let ranking = compare_built(|is_window, number| {
            if number < traces {
                vec![span(0, "SERVER api", 0..if is_window { 999 } else { 9 })]
            } else {
                vec![span(0, "SERVER web", 0..3)]
            }
        });
        assert_eq!(list_changes(&ranking), [("api", change)]);
    }
}

#[test]
fn failures_score_the_doublings_of_their_share() {
    // The ratios are 0.22 ÷ 0.02, 0.445 ÷ 0.12 and 1.02 ÷ 0.02.
    for (before, after, score) in [(0, 8, 3.459), (4, 17, 1.891), (0, 40, 5.672)] {
        assert_close(list_scored_signals(&compare_failures(before, after))[0].shift.score, score);
    }
}

#[test]
fn failures_that_chance_could_give_are_no_change() {
    // G is 10.38 and 10.13, and the threshold for one operation is 10.83.
    for (before, after) in [(0, 7), (4, 16)] {
        assert_eq!(list_changes(&compare_failures(before, after)), []);
    }
}

#[test]
fn a_second_operation_raises_the_threshold_for_failures() {
    // G is 11.98, and the threshold for two operations is 12.22.
    let ranking = compare_built(|is_window, number| {
        vec![
            span(0, "SERVER api", 0..9).failed(is_window && number < 8),
            span(0, "SERVER web", 0..3),
        ]
    });
    assert_eq!(list_changes(&ranking), []);
}

#[test]
fn less_than_three_times_slower_is_no_change() {
    let ranking = compare_built(|is_window, _| call_api(4, if is_window { 28 } else { 10 }));
    assert_eq!(list_changes(&ranking), []);
}

#[test]
fn own_time_and_waiting_are_told_apart_and_precede_their_effects() {
    for (waiting, own, change) in [(4, 90, Change::OwnTime), (90, 10, Change::Waiting)] {
        let ranking =
            compare_built(
                |is_window, _| if is_window { call_api(waiting, own) } else { call_api(4, 10) },
            );
        assert_eq!(list_changes(&ranking), [("api", change), ("web", Change::OnwardCalls)]);
    }
}

#[test]
fn a_wait_points_to_a_caller_whose_other_calls_wait_too() {
    let ranking = compare_built(|is_window, _| {
        let waiting = if is_window { 200 } else { 4 };
        let mut spans = call_api(waiting, 10);
        spans.extend([span(1, "CLIENT web", 1..waiting + 6), span(4, "SERVER ads", 2..7)]);
        spans
    });
    assert_eq!(ranking.rows[0].operation.name_subject(), "web");
}

#[test]
fn a_large_slowdown_in_few_traces_is_unconfirmed_and_does_not_stand_out() {
    let ranking = compare_built(|is_window, number| match number {
        0..3 => call_api(if is_window { 1_996 } else { 4 }, 10),
        _ => vec![span(0, "SERVER web GET /", 0..3)],
    });
    assert_eq!(list_changes(&ranking), [("api", Change::Unconfirmed)]);
    assert!(list_scored_signals(&ranking)[0].shift.score < STANDS_OUT);
}

#[test]
fn one_slow_call_is_not_listed() {
    let ranking = compare_built(|is_window, number| match number {
        0 => call_api(if is_window { 1_996 } else { 4 }, 10),
        _ => vec![span(0, "SERVER web GET /", 0..3)],
    });
    assert_eq!(list_changes(&ranking), []);
}

#[test]
fn a_signal_quotes_the_tested_means_if_the_medians_hide_the_slowdown() {
    let ranking = compare_built(|is_window, number| match (is_window, number % 5) {
        (false, _) => call_api(4, 11),
        (true, 0 | 1) => call_api(4, 3_000),
        (true, _) => call_api(4, 15),
    });
    // 16^0.6 × 3001^0.4 − 1 = 128.8
    let shift = &list_scored_signals(&ranking)[0].shift;
    assert_eq!([&shift.before_text, &shift.after_text], ["11 ms", "129 ms"]);
}

#[test]
fn total_failure_outranks_a_small_slowdown_and_its_own_effects() {
    let ranking = compare_built(|is_window, _| {
        vec![
            span(0, "SERVER web", 0..100).failed(is_window),
            span(1, "CLIENT web", 0..5).failed(is_window),
            span(2, "SERVER bank", 1..4).failed(is_window),
            span(0, "SERVER ads", 0..if is_window { 39 } else { 9 }),
        ]
    });
    let services: Vec<_> = list_changes(&ranking).into_iter().map(|(service, _)| service).collect();
    assert_eq!(services, ["bank", "ads", "web"]);
    let signals = list_scored_signals(&ranking);
    let own = signals.iter().filter(|signal| signal.callee.is_none());
    assert_eq!(own.map(|signal| &*signal.service).collect::<Vec<_>>(), services);
    assert_eq!(signals[0].shift.after_text, "100% (40 of 40)");
}

#[test]
fn failures_are_reported_beside_a_slowdown() {
    let ranking = compare_built(|is_window, _| {
        vec![span(0, "SERVER api", 0..if is_window { 39 } else { 9 }).failed(is_window)]
    });
    let titles: Vec<_> =
        list_scored_signals(&ranking).into_iter().map(|signal| signal.shift.title).collect();
    assert_eq!(titles, ["Failed calls", "Own time"]);
    assert!(
        write_headline(&ranking)
            .starts_with("40 of 40 calls to api (work) failed, against 0 of 40")
    );
}

#[test]
fn failures_of_a_call_that_was_rare_are_a_change() {
    let ranking = compare_built(|is_window, number| {
        let mut spans = vec![span(0, "SERVER web", 0..9)];
        if is_window || number == 0 {
            let call = span(1, "CLIENT web GET", 1..3).tag("server.address", "maps.example");
            spans.push(call.failed(is_window && number % 4 > 0));
        }
        spans
    });
    assert_eq!(list_changes(&ranking), [("maps.example", Change::Failures)]);
}

#[test]
fn a_renamed_span_is_a_new_call_and_no_stop() {
    let ranking = compare_built(|is_window, number| {
        let name = if is_window && number >= 4 { "set push" } else { "set" };
        let start = 100 * number;
        vec![
            span(0, "SERVER web", start..start + 9),
            span(1, &format!("CLIENT web {name}"), start + 1..start + 3)
                .tag("server.address", "cache"),
        ]
    });
    let signals = list_scored_signals(&ranking);
    let texts: Vec<&str> = signals.iter().map(|signal| signal.text.as_str()).collect();
    assert_eq!(texts, ["36 of 40 traces of web have a new call to cache (set push)"]);
    assert_eq!(signals[0].new_operation.as_deref(), Some("set push"));
    // The builder adds a millisecond to each time.
    assert_eq!(signals[0].shift.began, Some(evidence::time::Micros(402_000)));
}

#[test]
fn a_service_that_stops_exporting_spans_is_measured_by_its_callers() {
    let ranking = compare_built(|is_window, _| {
        let mut spans = call_api(if is_window { 5_000 } else { 4 }, 10);
        spans.truncate(if is_window { 2 } else { 3 });
        spans
    });
    assert_eq!(list_changes(&ranking)[0], ("api", Change::CallTime));
    assert_eq!(ranking.rows[0].operation.name, "GET /prices");
}

#[test]
fn unanswered_calls_of_an_unclear_operation_get_no_share() {
    let ranking = compare_built(|is_window, number| {
        let is_lost = is_window && number < 20;
        let client =
            span(0, "CLIENT web GET", 0..9).tag("server.address", "host-2").failed(is_lost);
        let server =
            span(1, ["SERVER api GET /a", "SERVER api GET /b"][usize::from(number % 2 == 0)], 1..8);
        if is_lost { vec![client] } else { vec![client, server] }
    });
    let expected = "20 calls to api (GET) failed without a server span, against 0 in the baseline.";
    assert_eq!(write_headline(&ranking), expected);
}

#[test]
fn a_job_that_outlasts_its_request_has_a_row() {
    let ranking = compare_built(|is_window, _| {
        let end = if is_window { 4_000 } else { 200 };
        vec![span(0, "SERVER web", 0..5), span(1, "INTERNAL web export", 4..end)]
    });
    let operation = &ranking.rows[0].operation;
    assert_eq!((&*operation.name, operation.change), ("export", Some(Change::OwnTime)));
}

#[test]
fn too_few_traces_give_no_change() {
    let [baseline, window] = [10, 900].map(|own| read(vec![call_api(4, own); MIN_TRACES - 1]));
    let mut collector = Collector::default();
    baseline.iter().for_each(|trace| collector.add_trace(Side::Baseline, &trace));
    window.iter().for_each(|trace| collector.add_trace(Side::Window, &trace));
    let ranking = compare(collector, Sides { baseline: EvidenceId(1), window: EvidenceId(2) });
    assert_eq!((ranking.has_enough_data, list_changes(&ranking)), (false, Vec::new()));
}

#[test]
fn calls_beyond_the_limit_on_operations_are_reported() {
    let names = (0..MAX_DISTINCT_OPERATIONS + 7).map(|number| format!("SERVER web GET /{number}"));
    let traces = read(names.map(|words| vec![span(0, &words, 0..5)]));
    let mut collector = Collector::default();
    traces.iter().for_each(|trace| collector.add_trace(Side::Window, &trace));
    let ranking = compare(collector, Sides { baseline: EvidenceId(1), window: EvidenceId(1) });
    assert!(ranking.warnings[0].starts_with("Left out 7 calls"), "{:?}", ranking.warnings);
}
