//! Units, bounds, peaks and means hold as written, and a match that could be chance is no match.

use super::{cite, index_file, index_response, index_series};
use crate::load;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Check, Cited};
use serde_json::json;
use service_types::numbers::{NumberStatus, Reason, TracedNumber};

pub fn cite_text(text: impl AsRef<[u8]>) -> Cited {
    cite([index_file(EvidenceId(1), text.as_ref())])
}

pub fn cite_input(name: &str) -> Cited {
    cite_text(load(&format!("inputs/numbers-{name}.csv")))
}

fn trace(text: &str, cited: &Cited) -> Vec<TracedNumber> {
    Check::new(text, cited).into_traced()
}

/// Each sentence has the outcomes of its numbers, with spaces between them.
#[track_caller]
pub fn assert_outcomes(cited: &Cited, cases: &[(&str, &str)]) {
    let name = |traced: &TracedNumber| match traced.number.status {
        NumberStatus::Found { .. } => "found",
        NumberStatus::Computed { .. } => "computed",
        NumberStatus::NotFound { .. } => traced.reason.expect("a reason").name(),
    };
    let outcomes = |text| trace(text, cited).iter().map(name).collect::<Vec<_>>().join(" ");
    let actual = cases.iter().map(|(text, expected)| (text, expected, outcomes(text)));
    let wrong: Vec<_> = actual.filter(|(_, expected, actual)| *expected != actual).collect();
    assert!(wrong.is_empty(), "sentence, expected, actual: {wrong:#?}");
}

fn find_nearest(text: &str, cited: &Cited) -> (f64, String) {
    match trace(text, cited).remove(0).number.status {
        NumberStatus::NotFound { nearest: Some(nearest), .. } => (nearest.value, nearest.unit),
        _ => (f64::NAN, String::new()),
    }
}

#[test]
fn years_ids_and_line_numbers_are_not_candidates() {
    let cases = [
        ("Logins failed for 1 hour.", "absent"),
        ("About 2% of logins failed.", "absent"),
        ("2,026 logins failed.", "absent"),
        ("655 logins failed.", "found"),
    ];
    assert_outcomes(&cite_input("year"), &cases);
    let log = "7 Apr 2026 08:10:00 WARN worker 41 failed at cart.js:52 sessionEpoch=929 pid=311 failed=655\n";
    assert_outcomes(&cite_text(log), &cases[2..]);
    let cases = ["41 failed.", "52 failed.", "It was 929 bytes.", "It took 311 ms."];
    assert_outcomes(&cite_text(log), &cases.map(|text| (text, "absent")));
}

#[test]
fn the_unit_in_a_name_holds() {
    let cases = [
        ("Errors peaked at 7%.", "absent"),
        ("Errors peaked at 0.07%.", "found"),
        ("The slowest request took 48 seconds.", "absent"),
        ("The slowest request took 48 ms.", "found"),
        ("It was 48x slower.", "absent"),
        ("48 requests failed.", "absent"),
    ];
    let table = cite_input("units");
    assert_outcomes(&table, &cases);
    assert_eq!(find_nearest(cases[0].0, &table), (0.07, "%".to_owned()));
    assert_eq!(find_nearest(cases[2].0, &table), (48.0, "ms".to_owned()));
    for layout in [
        "Time;Errors (%);Slowest [ms]\r\n08:10;0,01;22\r\n08:15;0,07;48\r\n",
        "| host | errors | slowest |\n|---|---|---|\n| a | 0.01% | 22 ms |\n| b | 0.07% | 48 ms |\n",
        "{\"errorPercent\": 0.01, \"slowestMillis\": 22}\n{\"errorPercent\": 0.07, \"slowestMillis\": 48}\n",
    ] {
        assert_outcomes(&cite_text(layout), &cases);
    }
    for (metric, right, wrong) in [
        ("disk_used_percent", "0.4%", "40%"),
        ("max(cache_hit_ratio)", "40%", "0.4%"),
        ("sum(rate(a_total[1m])) / sum(rate(b_total[1m]))", "40%", "400 ms"),
        ("pause_s", "400 ms", "0.4 ms"),
    ] {
        let cited = cite([index_series(metric, &[0.4, 0.4], &[])]);
        assert_outcomes(&cited, &[(right, "found"), (wrong, "absent")]);
    }
}

#[test]
fn a_cell_keeps_its_line_below_a_title() {
    let table =
        "Slow routes\n\nroute,requests,p99\n/cart,\"14,300\",95 ms\n\n/pay,\"8,250\",3.2 s\n";
    let origin = super::origin_of("It took 3.2 s.", &cite_text(table)).unwrap();
    assert_eq!((origin.line, origin.value, origin.unit.as_str()), (Some(6), 3200.0, "ms"));
}

#[test]
fn a_bound_has_a_direction() {
    let cases = [
        ("One disk was over 70% full.", "absent"),
        ("One disk exceeded 67%.", "absent"),
        ("One disk was at least 70% full.", "absent"),
        ("One disk was under 55% full.", "absent"),
        ("Both disks were more than 50% full.", "found"),
        ("Both disks were more than 20% full.", "ambiguous"),
        ("No disk was more than 90% full.", "ambiguous"),
        ("The disks never exceeded 66%.", "found"),
        ("The disks never exceeded 58%.", "ambiguous"),
        ("Oak was over 65% full.", "found"),
        ("Elm was over 65% full.", "ambiguous"),
    ];
    assert_outcomes(&cite_input("bound"), &cases);
    assert_outcomes(&cite([index_series("disk_percent", &[58.0, 66.0], &[])]), &cases[..9]);
    let cited = cite([index_series("success_ratio", &[0.996, 0.999, 1.0], &[])]);
    assert_outcomes(&cited, &[("It stayed above 99%.", "found")]);
}

#[test]
fn one_sample_is_not_a_mean_or_a_peak() {
    let cases = [
        ("On average 14% were rejected.", "absent"),
        ("14% were rejected on average.", "absent"),
        ("It was averaging 14%.", "absent"),
        ("A median of 14% was rejected.", "absent"),
        ("Rejections peaked at 62%.", "absent"),
        ("On average 52% were rejected.", "computed"),
        ("The median was 58.5%.", "computed"),
        ("Rejections peaked at 77%.", "found"),
        ("After the peak it was 55%.", "found"),
        ("It averaged 38% before the rollback.", "ambiguous"),
    ];
    assert_outcomes(&cite_input("average"), &cases);
    let series = cite([index_series("reject_percent", &[14.0, 62.0, 77.0, 55.0], &[])]);
    assert_outcomes(&series, &cases);
    let periods = [
        ("It averaged 38% from 12:00 to 12:01.", "computed"),
        ("It peaked at 62% between 12:00 and 12:01.", "found"),
    ];
    assert_outcomes(&series, &periods);
    assert_eq!(find_nearest(cases[0].0, &series).0, 52.0);
}

#[test]
fn a_duration_in_two_units_is_one_number() {
    let cases = [
        ("The queue stalled for 2 hours and 15 minutes.", "found"),
        ("The queue stalled for 2 hours, 15 minutes.", "found"),
        ("The queue stalled for 2 hours and 25 minutes.", "absent"),
        ("It lasted from 08:10 to 09:40, 1 hour and 30 minutes.", "computed"),
        ("It stalled for 135 min, 20 s longer than usual.", "found absent"),
    ];
    assert_outcomes(&cite_input("duration"), &cases);
}

#[test]
fn arithmetic_confirms_only_within_a_sentence() {
    let cases = [
        ("137 of 619 failed (22.1%).", "found found computed"),
        ("137 failed. There were 619. That is 22.1%.", "found found ambiguous"),
        ("137 of 812 failed (16.9%).", "found absent ambiguous"),
        ("137 of 619 failed (32.1%).", "found found absent"),
    ];
    assert_outcomes(&cite_text("failed,all\n137,619\n"), &cases);
    let rows = cite_text("route,requests\na,137\nb,208\nc,274\nd,1500\n");
    assert_outcomes(&rows, &[("137 of 619 failed (22.1%).", "found ambiguous ambiguous")]);
}

#[test]
fn another_series_than_the_named_one_confirms_nothing() {
    let cited = cite([index_series("leaders", &[864.0, 864.0], &[771.0, 771.0])]);
    let cases =
        [("Pod web-a led 864 and web-b led 771.", "found found"), ("Pod web-b led 864.", "absent")];
    assert_outcomes(&cited, &cases);
}

#[test]
fn a_value_of_another_subject_confirms_nothing() {
    let cases = [
        ("Checkout had 312 errors.", "found"),
        ("The affected service had 312 errors.", "found"),
        ("Unlike cart, it had 312 errors.", "ambiguous"),
        ("The payments service had 312 errors.", "ambiguous"),
        ("Cart had 312 errors while checkout was fine.", "ambiguous"),
        ("Checkout had 312 errors and 1,470 retries.", "found ambiguous"),
        ("Checkout had 312 errors, and the others 1,470 retries.", "found found"),
    ];
    let lines =
        ["service=checkout errors=312 retries=2650\n", "service=cart errors=147 retries=1470\n"];
    for layout in [
        "service,errors,retries\ncheckout,312,2650\ncart,147,1470\n",
        "{\"service\": \"checkout\", \"errors\": 312}\n{\"service\": \"cart\", \"retries\": 1470}\n",
        &lines.concat(),
    ] {
        assert_outcomes(&cite_text(layout), &cases);
    }
    let rows = cite_text("service,errors\ncheckout,312\ncart,147\n");
    assert_outcomes(&rows, &[("Cart had 312 errors.", "absent")]);
    let apart = (1..).zip(lines).map(|(id, line)| index_file(EvidenceId(id), line.as_bytes()));
    assert_outcomes(&cite(apart), &cases);

    let brokers = [("Broker 2 led 864.", "found"), ("Broker 22 led 864.", "ambiguous")];
    assert_outcomes(&cite_text("broker=2 led=864\n"), &brokers);
    let series = cite([index_series(r#"led{broker="2"}"#, &[864.0, 864.0], &[771.0, 771.0])]);
    assert_outcomes(&series, &brokers);
    let pods = [("Pod web-a led 771.", "absent"), ("Pod web-c led 864.", "ambiguous")];
    assert_outcomes(&series, &pods);
    let caller = cite_text("service=gateway checkout timed out after 4001 ms\n");
    assert_outcomes(&caller, &[("The checkout service timed out after 4,001 ms.", "found")]);
}

#[test]
fn the_named_column_and_operation_hold() {
    let table =
        "service,requests,errors,p50_ms,p99_ms\ncheckout,18420,312,84,2310\ncart,7350,147,22,189\n";
    let cases = [
        ("Checkout served 18,420 requests with 312 errors.", "found found"),
        ("Checkout had 18,420 errors.", "ambiguous"),
        ("Checkout's p99 was 84 ms.", "absent"),
        ("Checkout saw 300+ errors.", "found"),
        ("Checkout had 312 errors and cart had 147, 459 in total.", "found found computed"),
        ("Checkout had 312 errors and cart had 147, 165 in total.", "found found absent"),
        ("Checkout had 312 errors and cart had 147, which is 53% fewer.", "found found computed"),
        ("Checkout had 312 errors and cart had 147, which is 47% fewer.", "found found absent"),
    ];
    assert_outcomes(&cite_text(table), &cases);
    let summary = cite_text("avg_ms,max_ms\n752.5,2310\n");
    assert_outcomes(
        &summary,
        &[("It averaged 2,310 ms.", "ambiguous"), ("It peaked at 752.5 ms.", "ambiguous")],
    );
}

#[test]
fn the_stated_time_and_period_hold() {
    let cases = [
        ("At 12:00 it was 41 ms.", "found"),
        ("At 12:04 it was 41 ms.", "absent"),
        ("The deploy at 12:04 brought it to 41 ms.", "ambiguous"),
        ("Between 12:03 and 12:04 it peaked at 41 ms.", "absent"),
        ("It averaged 19 ms from 12:03 to 12:04.", "ambiguous"),
        ("This means that it reached 41 ms.", "found"),
        ("It took 5 minutes.", "ambiguous"),
    ];
    assert_outcomes(
        &cite([index_series("avg_over_time(wait_ms[5m])", &[41.0, 12.0, 13.0, 14.0, 15.0], &[])]),
        &cases,
    );
}

#[test]
fn a_long_list_is_not_one_number() {
    let list = (100..1000).cycle().take(100_000).map(|it| it.to_string()).collect::<Vec<_>>();
    let cited = cite_text(format!("sizes [{}]\n", list.join(",")));
    assert_outcomes(&cited, &[("It was 135.", "ambiguous")]);
}

#[test]
fn citing_its_place_confirms_an_ambiguous_number() {
    let values: Vec<f64> = (10..99).map(f64::from).collect();
    let log: String = (10..99).map(|ms| format!("served in {ms} ms\n")).collect();
    let rows = (10..99).map(|ms| json!({"key": format!("host{ms}"), "doc_count": ms}));
    let spec = QuerySpec::QueryDsl {
        index: "logs".to_owned(),
        text: "{}".to_owned(),
        time_field: "@timestamp".to_owned(),
    };
    let query = Query { ask: spec, window: Window { start: Micros(0), end: Micros(1_000_000) } };
    let body = json!({"took": 1, "timed_out": false, "_shards": {"total": 1, "successful": 1, "failed": 0}, "hits": {"total": {"value": 4806, "relation": "eq"}, "hits": []}, "aggregations": {"hosts": {"buckets": rows.collect::<Vec<_>>()}}});
    for (index, number, citation) in [
        (
            index_series("wait_ms", &values, &[1.0, 2.0]),
            "41 ms",
            r#"E-1 `pod="web-a"` at 12:31:00"#,
        ),
        (index_file(EvidenceId(1), log.as_bytes()), "41 ms", "E-1:32"),
        (
            index_response(EvidenceId(1), &query, body.to_string().as_bytes()),
            "41",
            "E-1 `host41, hosts > count`",
        ),
    ] {
        let (mut cited, text) = (cite([index]), format!("It was {number}."));
        let [traced] = &trace(&text, &cited)[..] else { unreachable!("{text} has one number") };
        assert_eq!(traced.reason, Some(Reason::Ambiguous), "{citation}");
        cited.lines =
            traced.candidates[0].line.map(|line| (EvidenceId(1), line)).into_iter().collect();
        assert_outcomes(&cited, &[(&format!("{text} {citation}"), "found")]);
    }
}

#[test]
fn a_small_number_is_not_confirmed_by_any_digit_in_code() {
    let code = "const retries = 2;\nconst pool = { max: 4 };\nreturn rows.slice(1, 3)[5] * 8;\n";
    let cases = [("3 rows are affected.", "ambiguous"), ("The pool has 4 connections.", "found")];
    assert_outcomes(&cite_text(code), &cases);
}

#[test]
fn a_proposed_setting_is_not_a_claim() {
    let text = "Raise the pool to 20 because 13 requests wait.";
    assert_outcomes(
        &cite_text("waiting=12\n"),
        &[(text, "absent"), ("Restart took 40 s.", "absent")],
    );
}

#[test]
fn a_number_that_may_be_in_unread_evidence_is_not_called_wrong() {
    let cited = Cited { unreadable: vec![EvidenceId(2)], ..cite_text("waiting=12\n") };
    assert_outcomes(&cited, &[("12 wait, for 4,321 ms.", "found unsearched")]);
}

#[test]
fn a_goal_excuses_only_its_own_number() {
    let cases = [
        ("We have a target of 900 ms.", ""),
        ("We have a target p99 latency of 900 ms.", ""),
        ("We missed the SLO with a latency of 900 ms.", "absent"),
        ("A latency of 900 ms broke the SLO.", "absent"),
    ];
    assert_outcomes(&cite_text("latency_ms=95\n"), &cases);
}

#[test]
fn a_numbered_name_does_not_match_a_longer_number() {
    let text = "Pod web-1 had 312 errors.";
    assert_outcomes(&cite_text("pod=web-12 errors=312\n"), &[(text, "ambiguous")]);
    assert_outcomes(&cite_text("pod=shop-web-1 errors=312\n"), &[(text, "found")]);
}

#[test]
fn a_service_may_have_a_name_that_ends_like_an_adjective() {
    let cases = [
        ("The ingest service had 312 errors.", "ambiguous"),
        ("The newsfeed service had 312 errors.", "ambiguous"),
        ("The affected service had 312 errors.", "found"),
    ];
    assert_outcomes(&cite_text("service=cart errors=312\n"), &cases);
}
