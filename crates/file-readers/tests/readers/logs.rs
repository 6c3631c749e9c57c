use crate::{NOW, assert_warns, load, pick, read};
use evidence::logs::entries::entries;
use evidence::time::{Micros, Zone};
use file_readers::Options;
use file_readers::files::readers::log::Level;
use file_readers::files::viewer::{FileLayout, Filter, read_page};
use file_readers::input::decode_document;
use serde_json::json;

#[test]
fn rebalances_are_counted_by_group_and_reason() {
    let fields = "group rebalances stabilized";
    let old = read(load("kafka-recording/logs/broker23-server.log.gz"));
    assert_eq!(pick(&old["groups"][0], fields), json!(["courier-dispatch", 23, 22]));
    assert_eq!(
        old["groups"][0]["events"][0]["member"],
        "dispatch-1-aaed97ca-b38b-434e-b05a-f6abb3c02af0"
    );
    let new = &read(load("kafka/logs/broker-1-server.log.gz"))["groups"][0];
    assert_eq!(pick(new, fields), json!(["shipment-notifier", 17, 15]));
    assert_eq!(
        new["reasons"],
        json!({ "member joined": 10, "member left": 5, "heartbeat expired": 2 })
    );
    let buckets = new["over_time"]["buckets"].as_array().unwrap();
    assert_eq!(buckets.iter().filter_map(|bucket| bucket["value"].as_f64()).sum::<f64>(), 17.0);
}

#[test]
fn each_pause_counts_once() {
    let g1 = read(load("kafka/logs/broker-3-gc-start2.log.gz"));
    assert_eq!(
        pick(&g1, "collector pauses total_pause_ms longest/0/duration_ms"),
        json!(["G1", 97, 14_522.702, 788.232])
    );
    assert_eq!(
        pick(&read(load("jvm/jdk17-zgc.log")), "collector pauses longest/0/uptime_secs"),
        json!(["ZGC", 3, 2.04])
    );
    assert_eq!(
        pick(&read(load("jvm/jdk25-zgc.log")), "pauses longest/0/duration_ms"),
        json!([11, 0.016])
    );
}

#[test]
fn jdk_8_pauses_exclude_nested_and_concurrent_phases() {
    let result = read(
        "1.5: [GC pause (G1 Evacuation Pause) (young)\nDesired survivor size 8 bytes\n, 0,0250000 secs]\n\
        2.0: [GC concurrent-mark-end, 0.9 secs]\n\
        3.0: [GC remark 3.0: [Finalize Marking, 0.001 secs], 0.0120000 secs] [Times: real=0.01 secs]\n\
        4.0: [Full GC (Allocation Failure)  9M->2M(9M), 1.5000000 secs]",
    );
    assert_eq!(
        pick(&result["longest"], "duration_ms line"),
        json!([[1500.0, 6], [25.0, 1], [12.0, 5]])
    );
}

#[test]
fn requests_are_joined_across_lines_or_reported() {
    let bytes = load("inputs/requests-one-laid-out.log");
    assert_eq!(
        pick(&read(&bytes), "requests slowest/0/total_ms slowest_by_stage/local/line"),
        json!([3, 8200.5, 2])
    );
    assert_warns(&read(&bytes[..bytes.len() - 99]), "cut off or malformed");
    let old = read(
        "Completed request:{api_key=8,client_id=a} -- {} from connection c;totalTime:5001.942,remoteTime:5001.173",
    );
    assert_eq!(
        pick(&old["slowest"], "api remote_ms throttle_ms"),
        json!([["OFFSET_COMMIT", 5001.173, null]])
    );
}

#[test]
fn an_empty_request_log_proves_nothing() {
    let options = Options { name: "kafka-request.log".to_owned(), ..Options::default() };
    assert!(
        file_readers::analyze(std::io::empty(), &options)
            .unwrap()
            .summary
            .contains("proves nothing")
    );
}

#[test]
fn the_viewer_keeps_a_stack_trace_with_its_entry() {
    let text = "1970-01-02 02:00:00 INFO no error\n1970-01-02 02:01:00 ERROR Disk\n\tat a.B\n1970-01-02 02:02:00 WARN disk\n";
    let options = Options { zone: Some(Zone::fixed(120)), ..Options::default() };
    let numbers = |filter| -> Vec<u32> {
        read_page(&mut text.as_bytes(), &options, &filter, 0)
            .unwrap()
            .lines
            .iter()
            .map(|line| line.number)
            .collect()
    };
    assert_eq!(numbers(Filter { min_level: Some(Level::Error), ..Filter::default() }), [2, 3]);
    assert_eq!(numbers(Filter { search: "DISK".to_owned(), ..Filter::default() }), [2, 4]);
    assert_eq!(
        numbers(Filter { to: Some(Micros::from_secs(86_460)), ..Filter::default() }),
        [1, 2, 3]
    );
    let page =
        read_page(&mut text.repeat(200).as_bytes(), &options, &Filter::default(), 301).unwrap();
    assert_eq!((page.previous, page.lines.len(), page.next), (Some(101), 200, Some(501)));
}

#[test]
fn a_kept_layout_reads_letters_as_levels_on_every_page() {
    let text = "2025-03-11 09:14:00 I disk checked\n2025-03-11 09:14:00 E disk full\n".repeat(300);
    let options = Options::default();
    let layout = FileLayout::survey(&mut text.as_bytes(), &options).unwrap();
    let filter = Filter { min_level: Some(Level::Error), ..Filter::default() };
    for start in [1, 401] {
        let page = layout.read_page(&mut text.as_bytes(), &options, &filter, start).unwrap();
        assert_eq!((page.matches, page.lines[0].number), (Some(300), start + 1));
    }
}

#[test]
fn stored_citations_keep_their_line() {
    let log = "2025-03-11 09:14:00 copied 1%\r99%\n\n2025-03-11 09:15:00 cited\n";
    let filter = Filter { search: "cited".to_owned(), ..Filter::default() };
    for start in ["", "\n\n", "\u{feff} \r\n\t\r\n", "\n".repeat(300_000).as_str()] {
        let text = format!("{start}{log}");
        let page = read_page(&mut text.as_bytes(), &Options::default(), &filter, 0).unwrap();
        assert_eq!(page.lines[0].number, 3);
        let decoded = decode_document(&mut text.as_bytes()).unwrap().unwrap();
        for text in [text, decoded] {
            assert_eq!(entries(&text, NOW).unwrap().entries[1].index, 3);
        }
    }
}
