//! A reader counts as read only the lines that it understood, and a partial listing keeps its point.

use crate::{NOW, assert_warns, list_layouts, load, load_text, pick, read};
use file_readers::Options;
use file_readers::files::readers::analyze_as;
use serde_json::{Value, json};

/// What a program, a shell or another tool may print into the middle of any output.
const FOREIGN_LINES: [&str; 7] = [
    "[2026-12-14 09:00:03,200] ERROR Heap is 99% used: no room (kafka.log.LogManager)",
    "2026-12-14 09:00:02,100 INFO Slow GC(old), 1 / 2 / 3 done (kafka.Kafka) [main]",
    "java.io.IOException: No space left on device",
    "Error: the server closed the connection",
    "Leader election took too long for Topic: parcels",
    "3 brokers are down",
    "None of them answers at db.example:5432",
];

fn read_as(kind: &str, text: &str) -> Value {
    let options = Options { recorded_at: NOW, ..Options::default() };
    let analysis = analyze_as(Some(kind.parse().expect(kind)), &mut text.as_bytes(), &options);
    serde_json::to_value(analysis.expect("no I/O")).expect("serializable")
}

fn count_skipped(result: &Value) -> u64 {
    result["input"]["lines_skipped"].as_u64().expect("a count")
}

#[test]
fn every_reader_skips_the_lines_of_other_programs() {
    // The foreign line goes above the line with the marker, and below the last line.
    for (kind, name, marker) in [
        ("gc-log", "jvm/gc8-reference-phases.log", "Desired survivor"),
        ("gc-log", "jvm/zgc-untagged.log", "Pause Mark End"),
        ("gc-log", "jvm/jdk17-zgc.log", "Pause Mark End"),
        ("thread-dump", "jvm/jdk25-sigquit.txt", "Java stack information"),
        ("thread-dump", "jvm/jdk25-to-file.json", "{"),
        ("goroutines", "inputs/goroutines.txt", "net.(*conn)"),
        ("hot-threads", "inputs/hot-threads.txt", "snapshots sharing"),
        ("jvm-crash", "jvm/jdk17-crash-segv.log", "Host:"),
        ("jvm-crash", "inputs/jvm-crash-jdk8.log", "# JRE version"),
        ("out-of-memory", "inputs/kernel-uptime.log", "Killed process"),
        ("kubectl", "kubectl/describe.txt", "    Restart Count"),
        ("kubectl", "kubectl/get-pods.txt", "booking-b"),
        ("topics", "inputs/topics-for-groups.txt", "Partition: 1"),
        ("topics", "inputs/rpk-topic-describe.txt", "911"),
        ("groups", "kafka/cli/group-billing-describe-end.txt", "orders"),
        ("leader-election", "kafka-recording/cli/leader-election.txt", "Successfully"),
        ("request-log", "inputs/requests-one-laid-out.log", "09:14:03,120"),
    ] {
        let text = load_text(name);
        let clean = read_as(kind, &text);
        let start = text[..text.find(marker).expect(marker)].rfind('\n').map_or(0, |end| end + 1);
        let (above, below) = text.split_at(start);
        for line in FOREIGN_LINES {
            let mixed = read_as(kind, &format!("{above}{line}\n{}\n{line}\n", below.trim_end()));
            assert_eq!(count_skipped(&mixed), count_skipped(&clean) + 2, "{name}: {line}");
            assert_eq!(mixed["summary"], clean["summary"], "{name}: {line}");
        }
    }
}

#[test]
fn the_errors_of_a_broker_are_not_read_as_gc_output() {
    for text in list_layouts(&load_text("inputs/pod-with-gc.log")) {
        let result = read_as("gc-log", &text);
        assert_eq!(pick(&result, "pauses input/lines_skipped"), json!([1, 3]), "{text}");
    }
    let result = read(load("inputs/pod-with-gc.log"));
    assert_warns(&result, "Skipped 2 lines with a warning or an error (lines 5, 6).");
    assert_warns(&result, "Skipped 1 line not written by the garbage collector (line 4).");
}

#[test]
fn the_details_of_a_pause_are_read() {
    let detailed = "{Heap before GC invocations=1 (full 0):\n \
        par new generation   total 9216K, used 8192K [0x0c00, 0x0ca0, 0x0ca0)\n\
        1.0: [GC (Allocation Failure) 1.0: [ParNew\n\
        Desired survivor size 524288 bytes, new threshold 1 (max 6)\n\
        - age   1:     629744 bytes,     629744 total\n\
        : 8192K->640K(9216K), 0.01 secs] 8192K->640K(19456K), 0.02 secs] [Times: real=0.02 secs]\n\
        Heap after GC invocations=2 (full 0):\n  \
        eden space 8192K,   0% used [0x0c00, 0x0c00, 0x0c80)\n}\n\
        2026-04-08T09:30:00.000+0000: 2.0: [CMS-concurrent-mark-start]\n\
        2026-04-08T09:30:01.000+0000: 3.0: Application time: 0.5 seconds\n";
    let samples = ["gc8-reference-phases", "gc8-scavenge-before-remark", "jdk25-zgc"];
    let samples = samples.map(|name| load_text(&format!("jvm/{name}.log")));
    for text in samples.iter().map(String::as_str).chain([detailed]) {
        assert_eq!(read_as("gc-log", text)["input"]["skipped"], json!([]), "{text}");
    }
}

#[test]
fn what_a_format_prints_but_its_reader_cannot_use_is_skipped() {
    let pause = "[1.0s][info][gc] GC(1) Pause Young (Normal) 9M->2M(9M) 2.000ms\n";
    let row = "Topic: t Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2\n";
    let thread = "3XMTHREADINFO \"w\" J9VMThread:0x1, state:B, prio=5\n";
    let elected = "Successfully completed leader election (PREFERRED) for partitions t-0\n";
    let [rpk, goroutines, pod, group] =
        ["rpk-topic-describe", "goroutines", "describe-pod", "rpk-group-describe"]
            .map(|name| load_text(&format!("inputs/{name}.txt")));
    for (text, addition) in [
        (pause, "[2.0s][warning][os,thread] Failed to start thread"),
        (pause, "[2.0s][info][class,load] shop.Cart source: file:/app.jar"),
        (pause, "[2.0s][info][safepoint] Safepoint \"Cleanup\", Total: many ns"),
        (row, "Topic: t Partition: 1 Leader: 2 Replicas: 2,"),
        (row, "Topic: t Partition: 1 Leader: ? Replicas: 2,1 Isr: 2,1"),
        (rpk.as_str(), "3          1       6      [1 2"),
        (rpk.as_str(), "3          1"),
        (goroutines.as_str(), "fatal error: out of memory"),
        (pod.as_str(), "Error: no such container\n\tat shop.Cart.add(Cart.java:7)"),
        (pod.as_str(), "  Warning  BackOff"),
        (group.as_str(), "Consumer group 'sorter' is being deleted."),
        (thread, "1LKDEADLOCK    Deadlock detected !!!"),
        (elected, "Valid replica already elected for"),
    ] {
        let added =
            count_skipped(&read(format!("{text}{addition}\n"))) - count_skipped(&read(text));
        assert_eq!(added, addition.lines().count() as u64, "{addition}");
    }
}

#[test]
fn a_wrapped_row_of_a_listing_is_read_whole() {
    let wrapped = load_text("inputs/topics-for-groups.txt").replace("Isr: ", "Isr:\n");
    assert_eq!(read(wrapped)["warnings"], json!([]));
}

#[test]
fn a_log_in_one_array_says_that_its_levels_are_not_counted() {
    let lines = load_text("inputs/json-log.jsonl");
    let array: Value = lines.lines().map(|line| line.parse::<Value>().unwrap()).collect();
    assert_warns(&read(format!("{array:#}")), "errors and warnings are not counted");
    assert_warns(&read_as("log", &array.to_string()), "errors and warnings are not counted");
    assert_eq!(read_as("log", &format!("{array:#}"))["warnings"], json!([]));
}

#[test]
fn a_filtered_listing_names_the_broker_that_is_out_of_sync() {
    for (name, broker) in [
        ("inputs/topics-filtered.txt", 2),
        ("kafka/cli/topics-under-replicated-broker2-down.txt.gz", 2),
        ("kafka/cli/topics-under-min-isr-broker3-killed.txt.gz", 3),
    ] {
        let summary = read(load(name))["summary"].to_string();
        let expected =
            format!("Among the listed partitions, broker {broker} is missing from every ISR.");
        assert!(summary.contains(&expected), "{summary}");
    }
}
