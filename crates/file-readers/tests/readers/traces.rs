//! Files of traces. The samples hold the same trace, as the SDKs and as Jaeger 1.31 wrote it.

use crate::{assert_warns, load, load_text, pick, read};
use evidence::traces::{Search, Trace, Traces};
use serde_json::{Value, json};

const SAMPLES: [&str; 3] =
    ["traces/otlp.jsonl", "traces/jaeger.json", "traces/jaeger-1.31-v3.json"];

/// Zipkin's JSON for spans given as ID, parent, kind, service, start and duration in milliseconds.
fn write_zipkin(spans: &[(u32, u32, &str, &str, i64, i64)]) -> String {
    let to_json =
        |&(id, parent, kind, service, start, duration): &(u32, u32, &str, &str, i64, i64)| {
            json!({
                "traceId": "a1", "id": format!("{id:016x}"), "parentId": format!("{parent:016x}"),
                "kind": kind, "name": "get", "localEndpoint": { "serviceName": service },
                "timestamp": (1_790_000_000_000 + start) * 1000, "duration": duration * 1000,
            })
        };
    spans.iter().map(to_json).collect::<Value>().to_string()
}

fn describe(trace: &Trace<'_>) -> Vec<String> {
    let spans = trace.spans.iter().map(|it| {
        let times = (it.start, it.end, it.is_failed);
        format!("{} {} {} {} {:?} {times:?}", it.depth, it.id, it.service, it.name, it.kind)
    });
    spans.collect()
}

#[test]
fn the_recording_has_the_counts_of_its_readme() {
    let result = read(load("tickets/traces.otlp.jsonl.gz"));
    assert_eq!(pick(&result, "kind traces spans"), json!(["traces", 7_980, 83_654]));
}

#[test]
fn every_format_gives_the_same_tree() {
    let trees = SAMPLES.map(|name| {
        let traces = Traces::parse(&load_text(name));
        assert!(traces.missing.is_empty(), "{name}: {:?}", traces.missing);
        describe(&traces.find(0x0b2a_9123_f0c7_3137_9f52_3ec9_2339_0099).expect(name))
    });
    assert_eq!(trees[0].len(), load_text(SAMPLES[0]).matches("\"spanId\"").count());
    assert_eq!([&trees[1], &trees[2]], [&trees[0]; 2]);
}

#[test]
fn a_file_is_read_however_it_was_saved() {
    let (lines, jaeger) = (load_text(SAMPLES[0]), load_text(SAMPLES[1]));
    let parsed: Value = serde_json::from_str(&jaeger).expect("JSON");
    let tempo = load_text(SAMPLES[2]).replace("resourceSpans", "batches");
    for text in [
        format!("{parsed:#}").replace('\n', "\r\n"),
        format!("\u{feff}```json\n{:#}\n```\n", parsed["data"][0]),
        format!("$ curl jaeger\n{jaeger}"),
        format!("[\n{}\n]", lines.trim().replace('\n', ",\n")),
        lines.replace('\n', ""),
        lines.repeat(2),
        tempo,
    ] {
        let expected = json!(["traces", 1, lines.matches("\"spanId\"").count(), []]);
        assert_eq!(pick(&read(&text), "kind traces spans warnings"), expected, "{text:.200}");
    }
}

#[test]
fn a_damaged_line_costs_only_itself() {
    let lines = load_text(SAMPLES[0]);
    let result = read(format!("{{\"resourceSpans\":[{{\"scopeSp\n{lines}"));
    assert_eq!(result["spans"], lines.matches("\"spanId\"").count());
    assert_warns(&result, "Skipped 1 part without valid traces (line 1: ");
}

#[test]
fn invalid_spans_are_reported_and_keep_their_positions() {
    let text = write_zipkin(&[(1, 0, "SERVER", "web", 0, -5), (2, 0, "SERVER", "web", 0, 5)]);
    assert_warns(&read(&text), "Skipped 1 span without a valid ID or time.");
    let traces = Traces::parse(&text);
    assert_eq!(traces.find_by_position(2).expect("the second span").root().id, 2);
}

#[test]
fn a_shared_span_lies_between_its_client_and_its_children() {
    let traces = Traces::parse(&write_zipkin(&[
        (2, 1, "CLIENT", "api", 3, 2),
        (1, 0, "SERVER", "api", 2, 6),
        (1, 0, "CLIENT", "web", 0, 10),
    ]));
    let trace = traces.find(0xa1).expect("the trace");
    let tree: Vec<_> = trace.spans.iter().map(|span| (span.depth, span.service)).collect();
    assert_eq!(tree, [(0, "web"), (1, "api"), (2, "api")]);
}

#[test]
fn cycles_and_missing_parents_make_a_trace_partial() {
    for (parents, has_cycle) in [([2, 1], true), ([1, 1], true), ([9, 1], false)] {
        let text =
            write_zipkin(&[(1, parents[0], "", "web", 0, 9), (2, parents[1], "", "web", 1, 2)]);
        let traces = Traces::parse(&text);
        let trace = traces.find(0xa1).expect("the trace");
        assert_eq!((trace.spans.len(), trace.has_cycle), (2, has_cycle));
        assert_warns(&read(&text), "1 partial trace");
    }
}

#[test]
fn skew_is_flagged_without_moving_the_span() {
    let text = write_zipkin(&[(1, 0, "CLIENT", "web", 0, 10), (2, 1, "SERVER", "api", 42, 6)]);
    let traces = Traces::parse(&text);
    let spans = traces.find(0xa1).expect("the trace").spans;
    assert_eq!((spans[1].skew_micros, spans[1].start.0 - spans[0].start.0), (Some(38_000), 42_000));
}

#[test]
fn one_span_must_meet_every_condition() {
    let text = write_zipkin(&[(1, 0, "CLIENT", "web", 0, 900), (2, 1, "SERVER", "api", 2, 6)]);
    for (search, count) in [("service=web min=0.5s", 1), ("service=api min=0.5s", 0), ("a=b", 0)] {
        let (mut traces, search) = (Traces::parse(&text), search.parse::<Search>().expect(search));
        traces.retain(&search);
        assert_eq!(traces.count_traces(), count, "{search}");
        assert_eq!(search.to_string().parse::<Search>(), Ok(search));
    }
}

#[test]
fn a_database_is_named_after_its_host_unless_that_is_only_an_address() {
    for (host, peer) in [
        ("orders-db.data.svc", "orders-db.data.svc"),
        ("10.0.3.7", "postgresql"),
        ("::1", "postgresql"),
        ("localhost", "postgresql"),
        ("/var/run/postgresql", "postgresql"),
    ] {
        let tags = json!({ "db.system": "postgresql", "server.address": host });
        let traces = Traces::parse(&write_tagged(&tags));
        let trace = traces.find(0xa1).expect("the trace");
        assert_eq!(trace.spans[0].find_peer(), Some(peer));
    }
}

#[test]
fn a_log_with_trace_ids_is_still_a_log() {
    let line = r#"{"time":"2026-04-07T08:12:44Z","level":"info","msg":"done","traceId":"a1","spanId":"b2","id":"7"}"#;
    assert_eq!(
        read(
            format!("{line}\n").repeat(5)
                + &load_text(SAMPLES[0]).lines().take(1).collect::<String>()
        )["kind"],
        "log"
    );
}

/// One Zipkin client span with these tags.
fn write_tagged(tags: &Value) -> String {
    write_zipkin(&[(1, 0, "CLIENT", "web", 0, 9)])
        .replace(r#""kind""#, &format!(r#""tags":{tags},"kind""#))
}

#[test]
fn an_event_or_an_unset_status_fails_no_span() {
    for name in ["error-in-event", "event-with-error", "victoriatraces-unset"] {
        let result = read(load(&format!("traces/{name}.json")));
        assert_eq!(result["services"][0]["failed"], 0, "{name}");
    }
}

#[test]
fn a_stated_status_decides_before_the_response() {
    assert_eq!(read(load("traces/status-only.json"))["services"][0]["failed"], 2);
    for (tags, failed) in [
        (json!({ "http.response.status_code": "502" }), 1),
        (json!({ "http.response.status_code": "404" }), 0),
        (json!({ "rpc.grpc.status_code": "14" }), 1),
        (json!({ "rpc.grpc.status_code": "5" }), 0),
        (json!({ "error": "" }), 1),
        (json!({ "error": "unset", "http.status_code": "500" }), 1),
        (json!({ "error": "False", "http.status_code": "500" }), 0),
        (json!({ "error": "retried", "otel.status_code": "OK" }), 0),
    ] {
        assert_eq!(read(write_tagged(&tags))["services"][0]["failed"], failed, "{tags}");
    }
}

#[test]
fn the_current_name_of_the_peer_attribute_is_read() {
    let tags = json!({ "service.peer.name": "bank", "server.address": "10.0.0.9" });
    let traces = Traces::parse(&write_tagged(&tags));
    assert_eq!(traces.find(0xa1).expect("the trace").root().find_peer(), Some("bank"));
}

#[test]
fn a_partial_trace_from_tempo_is_incomplete_and_not_damaged() {
    let expected = "A trace is incomplete. Its source marked it as partial: the trace is larger than the limit.";
    assert_eq!(read(load("traces/tempo-partial.json"))["warnings"], json!([expected]));
}

#[test]
fn spans_that_an_earlier_version_skipped_move_no_citation() {
    let partial: Value = serde_json::from_slice(&load("traces/tempo-partial.json")).expect("JSON");
    let zipkin = write_zipkin(&[(1, 0, "SERVER", "api", 0, 5)]);
    let text = format!("{{\"status\":\"PARTIAL\",\"trace\":{}}}\n{zipkin}\n", partial["trace"]);
    let traces = Traces::parse(&text);
    let services = [1, 2].map(|row| traces.find_by_position(row).map(|trace| trace.root().service));
    assert_eq!(services, [Some("api"), Some("web")]);
}

#[test]
fn an_otlp_span_without_an_end_is_kept_and_reported() {
    let text = load_text("traces/event-with-error.json").replace("1798506000200000000", "0");
    assert_warns(&read(text), "1 span of unknown duration");
}

#[test]
fn traces_in_another_format_get_the_list_of_formats() {
    for text in [
        &load_text("traces/tempo-search.json"),
        r#"{"name": "pay", "context": {"trace_id": "0x5b8a", "span_id": "0x0515"}, "kind": "SpanKind.SERVER",
            "start_time": "2026-04-07T08:10:00.1Z", "end_time": "2026-04-07T08:10:00.2Z"}"#,
        r#"{"Name":"pay","SpanContext":{"TraceID":"5b8a","SpanID":"0515"},"StartTime":"2026-04-07T08:10:00Z","EndTime":"2026-04-07T08:10:01Z"}"#,
        r#"{"trace_id":"0x5b8a","span_id":81,"operation_name":"pay","start_time":1775549400000000,"duration":40}"#,
        "{\n  traceId: '5b8a',\n  name: 'pay',\n  id: '0515',\n  kind: 1,\n  timestamp: 1775549400000000,\n  duration: 40\n}\n",
        "Activity.TraceId:     5b8a\nActivity.DisplayName: pay\nActivity.StartTime:   2026-04-07T08:10:00Z\nActivity.Duration:    00:00:00.04\n",
    ] {
        assert_warns(&read(text), "traces in a format that Inquest does not read");
    }
}

#[test]
fn a_log_of_requests_is_not_taken_for_traces() {
    for line in [
        r#"{"time":"2026-04-07T08:12:44Z","level":"info","name":"web","msg":"done","trace_id":"a1","start":1,"duration":40}"#,
        r#"{"start_time":"2026-04-07T08:12:44Z","path":"/","trace_id":"a1","duration":40}"#,
    ] {
        assert!(!read(format!("{line}\n").repeat(5))["warnings"].to_string().contains("traces"));
    }
}
