use crate::support::{list, load};
use evidence::prometheus::{Endpoint, apply_query_context, read};
use evidence::query::{Ask, Query};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};

/// File, endpoint and status, then the expected outcome, reason code and headline.
const EXPECTED: &[(&str, Endpoint, u16, Outcome, &str, &str)] = &[
    ("prometheus2/01-leadercount-baseline.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, 63 to 145"),
    ("prometheus2/02-leadercount-one-down.json", Endpoint::Query, 200, Outcome::Value, "", "2 series, 141 to 154"),
    ("prometheus2/03-leadercount-after-election.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, 0 to 203"),
    ("prometheus2/04-kx-leaders-by-id.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, 63 to 145"),
    ("prometheus2/05-kx-leaders-by-id-down.json", Endpoint::Query, 200, Outcome::Value, "", "2 series, 141 to 154"),
    ("prometheus2/06-kx-not-preferred.json", Endpoint::Query, 200, Outcome::Zero, "", "13 series, 0"),
    ("prometheus2/07-kx-not-preferred-count.json", Endpoint::Query, 200, Outcome::Value, "", "13 series, 1 to 23"),
    ("prometheus2/08-kafka-brokers.json", Endpoint::Query, 200, Outcome::Value, "", "3"),
    ("prometheus2/09-up.json", Endpoint::Query, 200, Outcome::Value, "", "5 series, 0 to 1"),
    ("prometheus2/10-up-range.json", Endpoint::QueryRange, 200, Outcome::Value, "", "5 series, 0 to 1"),
    ("prometheus2/11-leadercount-range.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 232"),
    ("prometheus2/12-leadercount-gap-5s.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 154"),
    ("prometheus2/13-urp.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 232"),
    ("prometheus2/14-undermin.json", Endpoint::QueryRange, 200, Outcome::Zero, "", "3 series, 0"),
    ("prometheus2/15-isr-shrinks.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 1.12778"),
    ("prometheus2/16-isr-expands.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 3.9590043471143526"),
    ("prometheus2/17-produce-p99-total.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 25617 ms"),
    ("prometheus2/18-produce-p99-requestqueue.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 11404.829999999998 ms"),
    ("prometheus2/19-produce-p99-local.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 6215.789999999981 ms"),
    ("prometheus2/20-produce-p99-remote.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 14413.52999999999 ms"),
    ("prometheus2/21-produce-p99-responsequeue.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 648.6700000000101 ms"),
    ("prometheus2/22-produce-p99-responsesend.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 686.3800000000065 ms"),
    ("prometheus2/23-produce-p99-throttle.json", Endpoint::QueryRange, 200, Outcome::Zero, "", "3 series, 0 ms"),
    ("prometheus2/24-fetchfollower-p75-local.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 371 ms"),
    ("prometheus2/25-fetchconsumer-p99-total.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 2022.4500000000107 ms"),
    ("prometheus2/26-all-requests-p99-hot.json", Endpoint::QueryRange, 200, Outcome::Value, "", "36 series, 0 to 17507.29 ms"),
    (
        "prometheus2/27-produce-rate.json",
        Endpoint::QueryRange,
        200,
        Outcome::Value,
        "",
        "3 series, 0.09090909090909091 to 104.3061680004355",
    ),
    ("prometheus2/28-requestqueuesize.json", Endpoint::QueryRange, 200, Outcome::Zero, "", "3 series, 0"),
    (
        "prometheus2/29-handler-idle.json",
        Endpoint::QueryRange,
        200,
        Outcome::Value,
        "",
        "3 series, 0.7935920619062813 to 0.9968548486930213",
    ),
    (
        "prometheus2/30-handler-idle-all.json",
        Endpoint::QueryRange,
        200,
        Outcome::Value,
        "",
        "9 series, 0.7392093297236445 to 0.9998147510636124",
    ),
    ("prometheus2/31-processor-idle.json", Endpoint::QueryRange, 200, Outcome::Value, "", "12 series, 0 to 1"),
    ("prometheus2/32-socketserver-idle.json", Endpoint::QueryRange, 200, Outcome::Value, "", "3 series, 0 to 1"),
    ("prometheus2/33-purgatory.json", Endpoint::QueryRange, 200, Outcome::Value, "", "21 series, 0 to 25166"),
    ("prometheus2/34-purgatory-delayed.json", Endpoint::QueryRange, 200, Outcome::Value, "", "21 series, 0 to 24"),
    ("prometheus2/35-lag.json", Endpoint::QueryRange, 200, Outcome::Value, "", "4 series, 4 to 2021"),
    ("prometheus2/36-lag-negative.json", Endpoint::Query, 200, Outcome::Value, "", "-500"),
    ("prometheus2/37-members.json", Endpoint::QueryRange, 200, Outcome::Value, "", "8 series, 0 to 3"),
    ("prometheus2/38-storm-members.json", Endpoint::QueryRange, 200, Outcome::Value, "", "0 to 1"),
    ("prometheus2/39-group-counts.json", Endpoint::QueryRange, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus2/40-threads.json", Endpoint::QueryRange, 200, Outcome::Value, "", "21 series, 0 to 62"),
    ("prometheus2/41-threads-blocked-5s.json", Endpoint::QueryRange, 200, Outcome::Value, "", "6 series, 0 to 27"),
    ("prometheus2/42-gc-rate.json", Endpoint::QueryRange, 200, Outcome::Value, "", "6 series, 0 to 0.23181390883453018"),
    ("prometheus2/43-leader-skew.json", Endpoint::Query, 200, Outcome::Value, "", "1.0440677966101695"),
    ("prometheus2/44-preferred-imbalance.json", Endpoint::Query, 200, Outcome::Value, "", "2 series, 145"),
    ("prometheus2/45-activecontroller.json", Endpoint::Query, 200, Outcome::Value, "", "2 series, 0 to 1"),
    ("prometheus2/46-scalar.json", Endpoint::Query, 200, Outcome::Value, "", "3"),
    ("prometheus2/47-string.json", Endpoint::Query, 200, Outcome::Value, "", "hello"),
    ("prometheus2/48-matrix-instant.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, 0 to 232"),
    ("prometheus2/49-nan.json", Endpoint::Query, 200, Outcome::Value, "", "NaN"),
    ("prometheus2/50-inf.json", Endpoint::Query, 200, Outcome::Value, "", "+Inf"),
    ("prometheus2/51-nan-ratio.json", Endpoint::Query, 200, Outcome::Value, "", "18 series, NaN"),
    ("prometheus2/52-histogram-quantile-none.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus2/53-no-data.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus2/54-no-data-range.json", Endpoint::QueryRange, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus2/55-bad-parse.json", Endpoint::Query, 400, Outcome::CouldNotAsk, "syntax", "the query is not valid PromQL"),
    ("prometheus2/56-bad-func.json", Endpoint::Query, 400, Outcome::CouldNotAsk, "syntax", "the query is not valid PromQL"),
    (
        "prometheus2/57-too-many-points.json",
        Endpoint::QueryRange,
        400,
        Outcome::CouldNotAsk,
        "too_many_points",
        "the step is too fine for this window",
    ),
    ("prometheus2/58-bad-time.json", Endpoint::Query, 400, Outcome::CouldNotAsk, "bad_parameter", "a time could not be read"),
    ("prometheus2/59-no-query.json", Endpoint::Query, 400, Outcome::CouldNotAsk, "syntax", "the query is not valid PromQL"),
    (
        "prometheus2/60-end-before-start.json",
        Endpoint::QueryRange,
        400,
        Outcome::CouldNotAsk,
        "bad_parameter",
        "the window ends before it starts",
    ),
    (
        "prometheus2/61-dup-match.json",
        Endpoint::Query,
        422,
        Outcome::CouldNotAsk,
        "duplicate_series",
        "multiple series match where only one is allowed",
    ),
    (
        "prometheus2/62-dup-labelset.json",
        Endpoint::Query,
        422,
        Outcome::CouldNotAsk,
        "duplicate_series",
        "two series end up with the same labels",
    ),
    ("prometheus2/63-too-long-timeout.json", Endpoint::Query, 503, Outcome::CouldNotAsk, "timed_out", "the query timed out"),
    ("prometheus2/64-query-post.json", Endpoint::Query, 200, Outcome::Value, "", "5 series, 0 to 1"),
    ("prometheus2/65-query-stats.json", Endpoint::Query, 200, Outcome::Value, "", "5 series, 0 to 1"),
    ("prometheus2/66-series.json", Endpoint::Series, 200, Outcome::Value, "", "4 series"),
    ("prometheus2/67-series-none.json", Endpoint::Series, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus2/68-series-bad.json", Endpoint::Series, 400, Outcome::CouldNotAsk, "bad_parameter", "no selector was given"),
    ("prometheus2/69-labels.json", Endpoint::Labels, 200, Outcome::Value, "", "51 label names"),
    ("prometheus2/71-label-values.json", Endpoint::LabelValues, 200, Outcome::Value, "", "5 label values"),
    ("prometheus2/72-metadata.json", Endpoint::Metadata, 200, Outcome::NoData, "", "no metadata; only metrics of live targets have any"),
    ("prometheus2/74-targets.json", Endpoint::Targets, 200, Outcome::Value, "", "4 of 5 targets up"),
    ("prometheus2/75-not-found.json", Endpoint::Query, 404, Outcome::CouldNotAsk, "not_found", "the URL was not found"),
    ("prometheus2/76-high-cardinality-count.json", Endpoint::Query, 200, Outcome::Value, "", "10 series, 24 to 144"),
    ("prometheus2/77-broker-log-end.json", Endpoint::Query, 200, Outcome::Value, "", "13 series, 0 to 101899"),
    ("prometheus2/78-subquery.json", Endpoint::Query, 200, Outcome::Value, "", "295"),
    ("prometheus2/79-control-offset.json", Endpoint::QueryRange, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus3/bad-query.json", Endpoint::Query, 400, Outcome::CouldNotAsk, "syntax", "the query is not valid PromQL"),
    ("prometheus3/bad-step.json", Endpoint::QueryRange, 400, Outcome::CouldNotAsk, "bad_parameter", "the step is not a positive number"),
    ("prometheus3/buildinfo.json", Endpoint::BuildInfo, 200, Outcome::Value, "", "version not given"),
    ("prometheus3/empty-before-retention.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus3/empty-filtered.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus3/empty-no-such-metric.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("prometheus3/infos-rate-of-gauge.json", Endpoint::Query, 200, Outcome::Zero, "", "8 series, 0"),
    ("prometheus3/label-values.json", Endpoint::LabelValues, 200, Outcome::Value, "", "8 label values"),
    ("prometheus3/limit.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, 756 to 864"),
    (
        "prometheus3/many-to-many.json",
        Endpoint::Query,
        422,
        Outcome::CouldNotAsk,
        "duplicate_series",
        "multiple series match where only one is allowed",
    ),
    ("prometheus3/metadata.json", Endpoint::Metadata, 200, Outcome::NoData, "", "no metadata; only metrics of live targets have any"),
    ("prometheus3/nan-and-inf.json", Endpoint::Query, 200, Outcome::Value, "", "3 series, +Inf, -Inf, NaN"),
    ("prometheus3/not-found.json", Endpoint::Query, 404, Outcome::CouldNotAsk, "not_found", "the URL was not found"),
    ("prometheus3/range.json", Endpoint::QueryRange, 200, Outcome::Value, "", "8 series, 77 to 864"),
    ("prometheus3/ratio.json", Endpoint::Query, 200, Outcome::Value, "", "1.457612821594264"),
    ("prometheus3/scalar.json", Endpoint::Query, 200, Outcome::Value, "", "3"),
    ("prometheus3/series.json", Endpoint::Series, 200, Outcome::Value, "", "8 series"),
    ("prometheus3/stats.json", Endpoint::Query, 200, Outcome::Value, "", "8 series, 77 to 864"),
    ("prometheus3/string.json", Endpoint::Query, 200, Outcome::Value, "", "text"),
    ("prometheus3/targets.json", Endpoint::Targets, 200, Outcome::NoData, "", "no active targets"),
    (
        "prometheus3/too-many-points.json",
        Endpoint::QueryRange,
        400,
        Outcome::CouldNotAsk,
        "too_many_points",
        "the step is too fine for this window",
    ),
    ("prometheus3/warning-quantile-out-of-range.json", Endpoint::Query, 200, Outcome::Value, "", "+Inf"),
    ("victoriametrics/bad-query.json", Endpoint::Query, 422, Outcome::CouldNotAsk, "syntax", "the query is not valid PromQL"),
    ("victoriametrics/buildinfo.json", Endpoint::BuildInfo, 200, Outcome::Value, "", "2.24.0"),
    ("victoriametrics/empty.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    ("victoriametrics/instant.json", Endpoint::Query, 200, Outcome::Value, "", "8 series, 77 to 864"),
    ("victoriametrics/labels.json", Endpoint::Labels, 200, Outcome::NoData, "", "no label names"),
    (
        "victoriametrics/many-to-many.json",
        Endpoint::Query,
        422,
        Outcome::CouldNotAsk,
        "duplicate_series",
        "multiple series match where only one is allowed",
    ),
    ("victoriametrics/metadata.json", Endpoint::Metadata, 200, Outcome::NoData, "", "no metadata; only metrics of live targets have any"),
    ("victoriametrics/nan-row-missing.json", Endpoint::Query, 200, Outcome::NoData, "", "no series matched"),
    (
        "victoriametrics/not-found.json",
        Endpoint::Query,
        400,
        Outcome::CouldNotAsk,
        "refused_request",
        "Prometheus refused the request (status 400)",
    ),
    ("victoriametrics/range.json", Endpoint::QueryRange, 200, Outcome::Value, "", "8 series, 77 to 864"),
    ("victoriametrics/rate.json", Endpoint::Query, 200, Outcome::Zero, "", "8 series, 0"),
    ("victoriametrics/series.json", Endpoint::Series, 200, Outcome::Value, "", "8 series"),
    (
        "victoriametrics/too-many-points.json",
        Endpoint::QueryRange,
        422,
        Outcome::CouldNotAsk,
        "too_many_points",
        "the step is too fine for this window",
    ),
    (
        "victoriametrics/tsdb-status.json",
        Endpoint::Query,
        200,
        Outcome::CouldNotAsk,
        "not_prometheus",
        "the JSON is not a valid Prometheus response to this request",
    ),
];

/// Functions drop the name of the metric from the response.
#[test]
fn rate_unit_is_inferred_from_the_query() {
    let mut reading = read(Endpoint::QueryRange, 200, None, &load("prometheus2/27-produce-rate.json"));
    let text = "sum by (instance) (rate(kafka_network_requestmetrics_requests_total{request=\"Produce\"}[1m]))".to_owned();
    let window = Window { start: Micros(0), end: Micros(0) };
    apply_query_context(&mut reading, &Query { ask: Ask::PromqlRange { text, step_secs: 15, piece_secs: None }, window });
    assert_eq!(reading.headline.unit, "per second");
}

#[test]
fn samples_match_their_expected_readings() {
    let mut mismatches = Vec::new();
    for (name, endpoint, status, outcome, code, headline) in EXPECTED {
        let reading = read(*endpoint, *status, None, &load(name));
        let actual = (reading.outcome, reading.reason.as_ref().map_or("", |reason| reason.code.as_str()), reading.headline.phrase());
        if actual != (*outcome, *code, (*headline).to_owned()) {
            mismatches.push(format!("{name}: expected {:?}, found {actual:?}", (outcome, code, headline)));
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

#[test]
fn every_sample_has_an_expectation() {
    let files: Vec<String> = ["prometheus2", "prometheus3", "victoriametrics"].into_iter().flat_map(list).collect();
    let missing: Vec<&String> = files.iter().filter(|file| !EXPECTED.iter().any(|(name, ..)| name == file)).collect();
    assert!(missing.is_empty(), "samples without an expectation: {missing:?}");
}
