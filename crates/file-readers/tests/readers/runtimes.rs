//! Goroutine dumps, hot threads and JVM crash logs. The counts of the Go samples follow from
//! `tests/samples/go/main.go`.

use crate::{assert_warns, load_text, pick, read};
use file_readers::files::readers::list_dumps;
use file_readers::{Options, analyze};
use serde_json::json;
use service_types::thread_dumps::DumpDetails;

#[test]
fn goroutines_are_grouped_by_stack_with_their_wait() {
    let result = read(load_text("inputs/goroutines.txt"));
    assert_eq!(
        result["summary"],
        "6 goroutines. 4 have waited 9 minutes for a mutex in ferry.(*Seats).Hold."
    );
    assert_eq!(
        pick(&result["dumps"][0]["stacks"], "goroutines state longest_minutes line"),
        json!([[4, "sync.Mutex.Lock", 9, 5], [1, "chan receive", 52, 1], [1, "IO wait", 9, 37]])
    );
}

#[test]
fn every_go_format_shows_the_same_mutex() {
    for (name, total) in [("panic", 11), ("debug1", 11), ("sigquit", 16)] {
        let result = read(load_text(&format!("go/{name}.txt")));
        assert_eq!(pick(&result, "dumps/0/goroutines input/lines_skipped"), json!([total, 0]));
        let summary = result["summary"].as_str().expect("text");
        assert!(summary.ends_with("5 wait for a mutex in main.(*Ledger).Append."), "{summary}");
    }
    assert_warns(&read(load_text("go/debug1.txt")), "Use debug=2");
}

#[test]
fn a_panic_names_its_frame_and_a_signal_does_not() {
    let panic = read(load_text("go/panic.txt"));
    assert_eq!(
        pick(&panic["dumps"][0], "cause failing_frame/function failing_frame/line"),
        json!(["panic: assignment to entry in nil map", "main.main", 48])
    );
    let signal = read(load_text("go/sigquit.txt"));
    assert_eq!(pick(&signal["dumps"][0], "cause failing_frame"), json!(["SIGQUIT: quit", null]));
}

#[test]
fn growth_is_measured_across_the_dumps_of_a_file() {
    let text = load_text("go/debug2-twice.txt");
    // Over HTTP, each profile is written by a new goroutine.
    let (first, second) = text.split_at(text.rfind("goroutine 1 [").expect("a second dump"));
    let over_http = format!("{first}{}", second.replacen("goroutine 1 [", "goroutine 90 [", 1));
    for text in [&text, &over_http] {
        let summary = read(text)["summary"].to_string();
        let expected = "from 11 to 19 goroutines. Those in main.(*Ledger).Append grew from 5 to 10";
        assert!(summary.contains(expected), "{summary}");
    }
}

#[test]
fn an_old_semacquire_is_a_mutex_only_in_a_mutex() {
    let old = load_text("inputs/goroutines.txt").replace("[sync.Mutex.Lock", "[semacquire");
    assert_eq!(read(&old)["dumps"][0]["stacks"][0]["activity"], "waiting");
    let wait_group = read(old.replace("(*Mutex).Lock", "(*WaitGroup).Wait"));
    assert_eq!(
        pick(&wait_group["dumps"][0]["stacks"][0], "state activity"),
        json!(["sync.WaitGroup.Wait", "idle"])
    );
}

#[test]
fn a_cut_off_goroutine_dump_says_so() {
    let text = load_text("inputs/goroutines.txt");
    assert_warns(&read(&text[..text.rfind("\t/src").expect("a location")]), "cut off");
}

#[test]
fn hot_threads_name_the_node_pool_and_frame() {
    let text = load_text("inputs/hot-threads.txt");
    let expected =
        "On search-2, a thread of the search pool uses 96% CPU in Operations.determinize.";
    let without_split = text.replace("[cpu=96.0%, other=0.0%] ", "");
    for text in [&text, &without_split] {
        assert_eq!(
            pick(&read(text), "summary taken_at input/lines_skipped"),
            json!([expected, "2026-04-08T09:14:27.120Z", 0])
        );
    }
    let on_disk = read(text.replace("cpu=96.0%, other=0.0%", "cpu=6.0%, other=90.0%"));
    assert_eq!(pick(&on_disk["threads"], "percent other_percent"), json!([[6.0, 90.0]]));
    let idle: String = text.split_inclusive('\n').take(2).collect();
    assert_eq!(read(idle)["summary"], "No hot threads on 1 node.");
    assert_eq!(read(text.replace(" by thread", "\n by thread"))["kind"], "text");
}

#[test]
fn each_type_of_hot_threads_is_read_whole() {
    for (name, summary) in [
        ("cpu", "uses 6.6% CPU in AbstractTokenFilterFactory.<init>. For 93.4% of the time"),
        ("wait", "the thread main waits 100.8% of the time in LabNode.main."),
        ("block", "No hot threads on 1 node: the block share of each is 0%."),
        ("mem", "No hot threads on 1 node."),
        ("all", "clusterApplierService#updateTask pool uses 6.2% CPU"),
    ] {
        let text = load_text(&format!("hot-threads/{name}.txt"));
        let result = read(&text);
        assert!(result["summary"].to_string().contains(summary), "{}", result["summary"]);
        assert_eq!(pick(&result, "nodes input/lines_skipped"), json!([["lab"], 0]), "{name}");
        assert_eq!(result["threads"].as_array().unwrap().len(), text.matches("by thread").count());
    }
    let waiting = read(load_text("hot-threads/wait.txt"));
    assert_eq!(waiting["threads"][0]["source"], "org/elasticsearch/node/LabNode.java:40");
}

#[test]
fn the_holder_and_the_waiters_keep_their_own_lines() {
    let thread = |name: &str, state: &str, line: u32, lock: &str| {
        format!(
            "\"{name}\" prio=5 tid=0x1\n java.lang.Thread.State: {state}\n\
             \tat com.shop.Cart.add(shop@1.0/Cart.java:{line})\n\t- {lock} <0x7> (a com.shop.Cart)\n\
             \tat com.shop.Cart$$Lambda$1/0x8.run(Unknown Source)\n\
             \tat Main.run(Main.kt:3)\n\tat java.lang.Thread.run(Thread.java:833)\n\n"
        )
    };
    let text =
        thread("a", "RUNNABLE", 50, "locked") + &thread("b", "BLOCKED", 42, "waiting to lock");
    let details = read_dump(&text);
    let frames = |line| {
        [&format!("Cart.add (com/shop/Cart.java:{line})"), "Main.run (Main.kt:3)", "Thread.run"]
            .map(str::to_owned)
    };
    assert_eq!(details.holder.unwrap().frames, frames(50));
    assert_eq!(details.waiters.unwrap().frames, frames(42));
    let groups: Vec<_> = details.stacks.into_iter().map(|stack| stack.frames).collect();
    assert_eq!(groups, [frames(42), frames(50)]);
}

#[test]
fn json_dumps_and_native_crash_frames_give_their_lines() {
    let frame =
        json!({ "className": "a.B", "methodName": "run", "fileName": "B.java", "lineNumber": 7 });
    let native =
        json!({ "className": "a.B", "methodName": "io", "fileName": null, "lineNumber": -2 });
    let thread =
        json!({ "threadName": "t", "threadState": "RUNNABLE", "stackTrace": [native, frame] });
    let details = read_dump(&json!({ "threads": [thread] }).to_string());
    assert_eq!(details.stacks[0].frames, ["B.io", "B.run (a/B.java:7)"]);

    let frames =
        "C  [libcart.so+0x1]  add(int)+0x2  (cart.cpp:12)\nV  [libjvm.so+0x1]  f+0x2  (f.cpp:3)";
    let crash = load_text("jvm/jdk17-crash-segv.log");
    let crash = read(crash.replace("native code)\nV", &format!("native code)\n{frames}\nV")));
    assert_eq!(
        pick(&crash, "frames/0/name frames/0/source"),
        json!(["add (libcart.so)", "cart.cpp:12"])
    );
    assert!(crash["frames"][1]["source"].is_null());
}

fn read_dump(text: &str) -> DumpDetails {
    let analysis = analyze(text.as_bytes(), &Options::default()).expect("no I/O");
    list_dumps(&analysis)[0].build_details("E-1".parse().expect("an ID"))
}

#[test]
fn a_jvm_crash_names_the_signal_and_the_callers() {
    let crash = read(load_text("jvm/jdk17-crash-segv.log"));
    assert_eq!(
        pick(&crash, "kind error thread problematic_frame java_frame crashed_at"),
        json!([
            "jvm-crash",
            "SIGSEGV",
            "main",
            "Unsafe_PutInt (libjvm.so)",
            "Crash.main",
            "2026-12-26T07:14:41Z"
        ])
    );
    let memory = read(load_text("jvm/jdk17-crash-memory.log"));
    assert_eq!(pick(&memory, "error jre"), json!(["Out of Memory Error", "17.0.15+6"]));
    assert!(memory["summary"].to_string().contains("failed to map 1073741824000 bytes"));
}
