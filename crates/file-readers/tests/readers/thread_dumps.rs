use crate::{assert_warns, load, load_text, pick, read};
use serde_json::{Value, json};

fn list_locks(result: &Value, fields: &str) -> Value {
    pick(&result["dumps"][0]["contended_locks"], fields)
}

#[test]
fn broker_dumps_show_the_recorded_lock() {
    for (name, id, waiters, handlers, owner) in [
        ("kafka-recording/dumps/hot-1-broker22", "d21cf340", 3, 10, Some(9)),
        ("kafka-recording/dumps/hot-2-broker22", "d21cf340", 8, 10, Some(4)),
        ("kafka-recording/dumps/hot-3-broker22", "d21cf340", 9, 10, Some(0)),
        ("kafka-recording/dumps/convoy-2-broker24", "e68c3058", 9, 10, Some(7)),
        ("kafka/dumps/d3-dump1-broker2-print-l", "db237558", 7, 8, Some(3)),
        ("kafka/dumps/d3-dump2-broker2-jstack", "db237558", 4, 8, Some(5)),
        ("kafka/dumps/d3-dump2-broker2-print-l", "db237558", 6, 8, Some(3)),
        ("kafka/dumps/d3-dump3-broker2-jstack", "db237558", 6, 8, Some(4)),
        ("kafka/dumps/d3-dump3-broker2-print-l", "db237558", 7, 8, Some(5)),
        ("kafka/dumps/d5-dump1-broker2-print-l", "fa500bb8", 7, 8, None),
        ("kafka/dumps/d5-dump2-broker2-print-l", "fdf3e3a0", 5, 8, Some(1)),
        ("kafka/dumps/d5-dump2-broker2-jstack", "fdd00d90", 4, 8, None),
        // Seven are BLOCKED, but one of them has just got the monitor.
        ("kafka/dumps/d5-dump1-broker2-jstack", "dacbd890", 6, 8, Some(2)),
    ] {
        let result = read(load(&format!("{name}.txt.gz")));
        let owner = owner.map(|number| format!("data-plane-kafka-request-handler-{number}"));
        let expected = json!([format!("0x00000000{id}"), waiters, handlers, owner]);
        assert_eq!(list_locks(&result, "id waiters pool_size owner")[0], expected, "{name}");
        assert_eq!(result["warnings"], json!([]), "{name}");
    }
}

#[test]
fn a_dump_may_have_several_locks_and_waiters_in_several_pools() {
    for (name, expected) in [
        ("d5-dump3-broker2-print-l", json!([[4], [2]])),
        ("d2-dump2-broker3-jstack", json!([[2], [1]])),
    ] {
        assert_eq!(
            list_locks(&read(load(&format!("kafka/dumps/{name}.txt.gz"))), "waiters"),
            expected
        );
    }
}

#[test]
fn idle_threads_are_not_contention() {
    for name in [
        "kafka-recording/dumps/baseline-broker24",
        "kafka-recording/dumps/convoy-1-broker24",
        "kafka-recording/dumps/convoy-3-broker24",
        "kafka/dumps/0-baseline-broker1-jstack",
        "kafka/dumps/0-baseline-broker1-print-l",
        "kafka/dumps/d3-dump1-broker2-jstack",
        "kafka/dumps/d4-dump1-broker2-jstack",
    ] {
        let dumps = &read(load(&format!("{name}.txt.gz")))["dumps"];
        assert_eq!(
            pick(dumps, "shows_locks contended_locks deadlocks"),
            json!([[true, [], []]]),
            "{name}"
        );
    }
}

#[test]
fn the_convoy_is_located_on_both_sides_of_the_lock() {
    let result = read(load("kafka-recording/dumps/convoy-2-broker24.txt.gz"));
    let frames = json!([
        "kafka.server.DelayedOperation.safeTryComplete",
        "kafka.server.DelayedFetch.tryComplete"
    ]);
    assert_eq!(list_locks(&result, "frame owner_frame")[0], frames);
}

#[test]
fn the_demo_dumps_are_counted_separately_in_one_file() {
    let dumps =
        [1, 2, 3].map(|number| load(&format!("../../server/demo/dumps/broker-a-{number}.txt")));
    let counts = pick(
        &read(dumps.concat())["dumps"],
        "contended_locks/0/waiters contended_locks/0/pool_size",
    );
    assert_eq!(counts, json!([[33, 36], [32, 36], [30, 36]]));
}

#[test]
fn every_format_of_one_program_shows_its_locks_and_deadlock() {
    for name in
        ["17-jstack-l.txt", "25-jmx.txt", "25-sigquit.txt", "25-to-file.txt", "25-to-file.json"]
    {
        let result = read(load(&format!("jvm/jdk{name}")).repeat(2));
        let holder = (name.contains("jstack") || name.contains("jmx")).then_some("completer-0");
        let locks = list_locks(&result, "waiters owner frame");
        assert_eq!(list_locks(&result, "waiters"), json!([[4], [3], [1], [1]]), "{name}");
        assert_eq!(
            [&locks[0], &locks[1]],
            [&json!([4, "writer-0", "Locks.append"]), &json!([3, holder, "Locks.complete"])],
            "{name}"
        );
        let dump = json!([false, ["left", "right"], null]);
        assert_eq!(
            pick(&result["dumps"], "truncated deadlocks/0/threads deadlocks/1"),
            json!([dump, dump]),
            "{name}"
        );
        assert_eq!(result["input"]["skipped"], json!([]), "{name}");
    }
}

#[test]
fn tools_name_the_holder_in_their_own_ways() {
    for (id, text) in [
        (
            "2a",
            "\"w\" - Thread t@7\n java.lang.Thread.State: BLOCKED\n at a.B.c(B.java:1)\n - waiting to lock <2a> (a a.B) owned by \"h\" t@8",
        ),
        (
            "0x2a",
            "\"w@9\" prio=5 tid=0x7 nid=NA waiting for monitor entry\n waiting for h to release lock on <0x2a> (a a.B)\n at a.B.c(B.java:1)",
        ),
        (
            "a.B@2a",
            "\"w\" prio=0 tid=0x0 nid=0x0 blocked\n java.lang.Thread.State: BLOCKED\n on a.B@2a owned by \"h\" Id=8\n at a.B.c(B.java:1)",
        ),
        (
            "a/B@0x2A",
            "3XMTHREADINFO \"w\" J9VMThread:0x1, state:B, prio=5\n3XMTHREADBLOCK Blocked on: a/B@0x2A Owned by: \"h\" (J9VMThread:0x2)\n4XESTACKTRACE at a/B.c(B.java:1)",
        ),
        (
            "0x2a",
            "\"h\" prio=10 tid=0x1\nat a.B.d(B.java:2)\n\u{2022} locked <0x2a> (a a.B)\n\"say \"x\"\ny\" prio=10 tid=0x2\nat a.B.c(B.java:1)\n* waiting to lock <0x2a> (a a.B)",
        ),
        (
            "a.B@2a",
            r#"{"threads":[{"threadName":"w","threadState":"BLOCKED","lockName":"a.B@2a","lockOwnerName":"h","stackTrace":[{"className":"a.B","methodName":"c"}]}]}"#,
        ),
    ] {
        assert_eq!(
            list_locks(&read(text), "id waiters owner frame"),
            json!([[id, 1, "h", "a.B.c"]]),
            "{text}"
        );
    }
}

#[test]
fn a_dump_is_found_far_down_in_a_log_and_between_its_lines() {
    let entry = "[2026-12-25 04:51:00,000] INFO Rolled a segment (kafka.log.LocalLog)\n";
    let dump = load_text("jvm/jdk25-sigquit.txt").replacen(
        "\tat Locks.append",
        &format!("{entry}\tat Locks.append"),
        3,
    );
    let result = read(entry.repeat(10_000) + &dump + entry);
    assert_eq!(list_locks(&result, "waiters owner")[0], json!([4, "writer-0"]));
    assert_eq!(result["input"]["lines_skipped"], 10_004);
}

#[test]
fn incomplete_dumps_say_what_they_lack() {
    let (text, json) = (load_text("jvm/jdk17-jstack-l.txt"), load_text("jvm/jdk25-to-file.json"));
    assert_warns(&read(&text[..text.len() / 2]), "truncated");
    assert_warns(&read(&json[..json.len() / 2]), "truncated");
    let headers: Vec<_> = text.lines().filter(|line| line.contains(" nid=")).collect();
    let jdk_21 = "#1 \"main\"\n      java.base/java.lang.Thread.sleep0(Native Method)\n";
    for (text, warning) in [(headers.join("\n").as_str(), "headers only"), (jdk_21, "omits locks")]
    {
        assert_warns(&read(text), warning);
        assert_eq!(read(text)["dumps"][0]["shows_locks"], false);
    }
}

#[test]
fn mixed_up_threads_prove_no_deadlock() {
    let thread = |name, wanted, held| {
        format!(
            "\"{name}\" prio=5\njava.lang.Thread.State: BLOCKED\nat a.B.c(B.java:1)\n- waiting to lock <{wanted}>\n- locked <{held}>\n"
        )
    };
    let text = thread("a", 1, 2) + &thread("b", 2, 1);
    assert_eq!(read(&text)["dumps"][0]["deadlocks"][0]["threads"], json!(["a", "b"]));
    let mixed = read(text + "java.lang.Thread.State: BLOCKED\n");
    assert_eq!(mixed["dumps"][0]["deadlocks"], json!([]));
    assert_warns(&mixed, "damaged");
}
