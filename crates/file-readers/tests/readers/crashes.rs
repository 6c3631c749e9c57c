//! The cause, place and time of Go panics and JVM crashes, across versions and frameworks.

use crate::{NOW, assert_warns, list_layouts, load_text, pick, read};
use evidence::time::Zone;
use file_readers::{Options, analyze};
use serde_json::json;

const INDEX_ERROR: &str = "runtime error: index out of range [4] with length 4";

#[track_caller]
fn assert_in_all_layouts(text: &str, paths: &str, expected: &serde_json::Value) {
    for text in list_layouts(text) {
        assert_eq!(&pick(&read(&text), paths), expected, "{text}");
    }
}

fn load_logged_stack() -> String {
    load_text("inputs/go-panic-logged.txt").split_once('\n').expect("a message").1.to_owned()
}

#[test]
fn a_repeated_panic_is_placed_at_the_first() {
    let text = load_text("inputs/go-panic-again.txt");
    let (_, stack) = text.split_once("\n\n").unwrap();
    let twice = "panic({0x1?, 0x2?})\n\t/go/src/runtime/panic.go:791 +0x1\n\
        example.test/ferry/tickets.(*Desk).Reserve.func1()\n\t/src/ferry/tickets/desk.go:140 +0x1\npanic(";
    for text in [
        text.clone(),
        format!("panic: assignment to entry in nil map [recovered, repanicked]\n\n{stack}"),
        text.replace("panic({0x6f1a40?, 0x7d03b0?})", "runtime.gopanic(0x6f1a40, 0x7d03b0)"),
        text.replace("panic(", twice),
        text.replace("+0x132\n", "+0x132\nruntime.panicmem(...)\n\t/go/src/runtime/panic.go:262\n"),
        text.replace(
            "+0x132\n",
            "+0x132\ngo.uber.org/zap.(*Logger).Panic(0x1)\n\t/zap/logger.go:284\n",
        ),
        text.replace('\t', "#011").replace("#011panic", "panic"),
        stack.to_owned(),
    ] {
        assert_in_all_layouts(
            &text,
            "dumps/0/failing_frame/function dumps/0/failing_frame/line",
            &json!(["example.test/ferry/tickets.(*Desk).Reserve", 143]),
        );
    }
    let (cut_off, _) = text.split_once("example.test/ferry/tickets").unwrap();
    assert!(read(cut_off)["dumps"][0]["failing_frame"].is_null());
}

#[test]
fn a_logged_panic_gives_its_value_and_place() {
    let stack = load_logged_stack();
    let (indented, escaped) = (stack.replace('\n', "\n\t"), json!(stack));
    let klog = "E0407 08:12:44.120931       1 panic.go:115]";
    for text in [
        format!(
            "{klog} Observed a panic: runtime.boundsError{{x:4, y:4}} ({INDEX_ERROR})\n{stack}"
        ),
        format!("{klog} \"Observed a panic\" panic=\"{INDEX_ERROR}\" stacktrace=<\n\t{indented}"),
        format!(
            "{klog} \"Observed a panic\" panic=<\n\t{INDEX_ERROR}\n > stacktrace=<\n\t{indented}"
        ),
        format!("2026/04/07 08:12:44 http: panic serving [::1]:5112: {INDEX_ERROR}\n{stack}"),
        format!(
            "2026/04/07 08:12:44 grpc: recovered from panic: {INDEX_ERROR}\npanic stack:\n{stack}"
        ),
        format!("2026/04/07 08:12:44 panic in /Decks/Lane: {INDEX_ERROR}, stack: {stack}"),
        format!("[PANIC RECOVER] {INDEX_ERROR} {stack}"),
        format!("level=error msg=\"recovered from panic\" panic=\"{INDEX_ERROR}\" stack={escaped}"),
        format!(
            r#"{{"time":"2026-04-07T08:12:44Z","msg":"panic","stack":{escaped},"error":"{INDEX_ERROR}"}}"#
        ),
    ] {
        assert_in_all_layouts(
            &text,
            "dumps/0/cause dumps/0/failing_frame/line dumps/0/stacks/0/frames/0/line",
            &json!([format!("panic: {INDEX_ERROR}"), 52, 29]),
        );
    }
    assert_eq!(
        pick(&read(load_text("inputs/go-panic-logged.txt")), "summary input/lines_skipped"),
        json!([
            "panic: index out of range [4] with length 4 in decks.(*Plan).Lane \
             (/src/ferry/decks/plan.go:52). 1 goroutine.",
            0
        ])
    );
}

#[test]
fn each_logged_panic_keeps_its_own_cause() {
    let stack = load_logged_stack();
    let text = format!(
        "2026/04/07 08:12:44 http: panic serving 10.0.0.7:5112: no lane\n{stack}\
         2026/04/07 08:13:02 http: panic serving 10.0.0.7:5113: no route to db.example:5432\n{}",
        stack.replace("212", "230").replace("Lane", "Load")
    );
    let result = read(text);
    assert_eq!(
        pick(&result["dumps"], "cause taken_at"),
        json!([
            ["panic: no lane", "2026-04-07T08:12:44Z"],
            ["panic: no route to db.example:5432", "2026-04-07T08:13:02Z"]
        ])
    );
    assert!(!result["summary"].to_string().contains("grew"), "{}", result["summary"]);
}

#[test]
fn a_mention_of_a_panic_is_not_a_cause() {
    let result = read(format!("panic handler: installed\n{}", load_text("inputs/goroutines.txt")));
    assert_eq!(pick(&result["dumps"], "cause failing_frame goroutines"), json!([[null, null, 6]]));
    assert_warns(&result, "Skipped 1 line about a panic without its stack");
}

#[test]
fn profiler_labels_change_nothing() {
    let text = load_text("inputs/goroutines.txt");
    let expected = json!([read(&text)["summary"], 0]);
    for labels in
        ["] {route: /seats}:", "] {a: \"[b], 3 minutes\", c: d}:", " labels:{\"a\": \"b]\"}]:"]
    {
        let labelled = text.replace("]:", labels);
        assert_in_all_layouts(&labelled, "summary input/lines_skipped", &expected);
    }
}

#[test]
fn jdk_8_has_its_stack_after_the_registers_and_its_time_last() {
    let text = load_text("inputs/jvm-crash-jdk8.log");
    let end = "\n---------------  P R O C E S S  ---------------\n\nVM state:not at safepoint\n\n\
        time: Tue Apr  7 16:12:44 2026\ntimezone: CEST\nelapsed time: 52 seconds (0d 0h 0m 52s)\n";
    assert_in_all_layouts(
        &format!("{text}{end}"),
        "java_frame thread jre crashed_at uptime_secs",
        &json!([
            "test.example.photos.Codec.shrink",
            "scaler-2",
            "8.0_392-b08",
            "2026-04-07T14:12:44Z",
            52.0
        ]),
    );
    let early = read(format!("{text}{}", end.replace("timezone: CEST\n", "")));
    assert!(early["summary"].to_string().contains("16:12:44 local time"), "{}", early["summary"]);
}

#[test]
fn the_stack_of_a_scanned_thread_is_not_the_caller() {
    let scanned = "JavaThread 0x00007f11a4009800 (nid = 31) was being processed\nJava frames:";
    let text = load_text("inputs/jvm-crash-jdk8.log").replace("Java frames:", scanned);
    assert!(read(text)["java_frame"].is_null());
}

#[test]
fn a_crash_time_is_converted_if_its_zone_settles_the_offset() {
    let text = load_text("inputs/jvm-crash-zone.log");
    for (zone, utc) in [
        ("UTC", "16:12"),
        ("GMT", "16:12"),
        ("Coordinated Universal Time", "16:12"),
        ("CET", "15:12"),
        ("CEST", "14:12"),
        ("PDT", "23:12"),
        ("-03", "19:12"),
        ("+0545", "10:27"),
    ] {
        let expected = json!([format!("2026-04-07T{utc}:44Z"), 5210.5]);
        assert_in_all_layouts(&text.replace("CST", zone), "crashed_at uptime_secs", &expected);
    }
}

#[test]
fn any_other_zone_is_named_until_the_user_sets_one() {
    for zone in ["CST", "IST", "MSK", "XYZT", "GMT Standard Time", "W. Europe Daylight Time"] {
        let text = load_text("inputs/jvm-crash-zone.log").replace("CST", zone);
        let result = read(&text);
        assert_warns(&result, &format!("{zone} is an ambiguous time zone"));
        assert!(result["summary"].to_string().contains(&format!("16:12:44 {zone} with")), "{zone}");

        let options =
            Options { recorded_at: NOW, zone: Some(Zone::fixed(480)), ..Options::default() };
        let settled = analyze(text.as_bytes(), &options).unwrap();
        assert!(settled.summary.contains("08:12:44 UTC"), "{}", settled.summary);
        assert!(!settled.warnings.concat().contains("ambiguous"), "{zone}");
    }
}

#[test]
fn the_version_is_found_behind_any_vendor_name() {
    let text = load_text("inputs/jvm-crash-zone.log");
    for vendor in
        ["Java(TM) SE Runtime Environment", "OpenJDK Runtime Environment (Red_Hat-17.0.9-1)", ""]
    {
        let text = text.replace("Java(TM) SE Runtime Environment", vendor);
        assert_eq!(read(text)["jre"], "17.0.9+11", "{vendor}");
    }
}

#[test]
fn the_reason_is_kept_whatever_its_wording() {
    let text = load_text("inputs/jvm-crash-threads.log");
    let stated = "Cannot create worker GC thread. Out of system resources";
    for reason in [stated, "pthread_getattr_np", "Cannot create VM thread. Out of system resources"]
    {
        let expected = json!(["Out of Memory Error", reason]);
        assert_in_all_layouts(&text.replace(stated, reason), "error detail", &expected);
    }
    assert!(read(text.replace(&format!("# {stated}.\n"), ""))["detail"].is_null());
    let failed_check = load_text("inputs/jvm-crash-zone.log")
        .replace("tid=460\n", "tid=460\n#  Error: ShouldNotReachHere()\n");
    assert_eq!(read(failed_check)["detail"], "Error: ShouldNotReachHere()");
}

#[test]
fn two_crashes_are_not_mixed() {
    let result =
        read(load_text("inputs/jvm-crash-zone.log") + &load_text("inputs/jvm-crash-threads.log"));
    assert_eq!(pick(&result, "pid problematic_frame crashed_at"), json!([9, null, null]));
    assert_warns(&result, "2 crash reports");
}
