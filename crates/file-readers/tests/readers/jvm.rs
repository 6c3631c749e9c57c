//! Pool waits, forced dumps and GC logs whose pauses have inner phases.

use crate::{assert_warns, load, pick, read};
use serde_json::{Value, json};

const PARK: &str = "jdk.internal.misc.Unsafe.park java.util.concurrent.locks.LockSupport.parkNanos";
const WAIT: &str = "java.lang.Object.wait";

fn write_thread(name: &str, state: &str, frames: &str, lock: &str) -> String {
    let frames: String = frames.split(' ').map(|it| format!("\tat {it}(A.java:1)\n")).collect();
    format!("\"{name}\" prio=5\n   java.lang.Thread.State: {state}\n{frames}\t{lock}\n\n")
}

#[track_caller]
fn assert_summarizes(result: &Value, text: &str) {
    assert!(
        result["summary"].as_str().is_some_and(|it| it.contains(text)),
        "{}",
        result["summary"]
    );
}

#[test]
fn threads_that_wait_for_a_connection_are_not_idle() {
    let bytes = load("jvm/pool-exhausted.txt");
    let result = read(&bytes);
    assert_summarizes(&result, "6 of 8 http-nio-8080-exec threads wait for a connection");
    assert_eq!(
        pick(&result["dumps"][0]["pools"], "waiting running idle"),
        json!([[6, 2, 0], [0, 0, 2]])
    );
    assert_summarizes(
        &read(bytes.repeat(2)),
        "6 of 8 http-nio-8080-exec threads wait for a connection",
    );
}

#[test]
fn pools_are_recognized_by_their_naming() {
    for (top, frames) in [
        (
            PARK,
            "org.apache.commons.pool2.impl.LinkedBlockingDeque.takeFirst org.apache.commons.pool2.impl.GenericObjectPool.borrowObject redis.clients.jedis.JedisPool.getResource",
        ),
        (WAIT, "org.apache.commons.pool.impl.GenericKeyedObjectPool.borrowObject"),
        (WAIT, "com.mchange.v2.resourcepool.BasicResourcePool.awaitAvailable"),
        (
            PARK,
            "org.apache.tomcat.jdbc.pool.FairBlockingQueue.poll org.apache.tomcat.jdbc.pool.ConnectionPool.borrowConnection",
        ),
        (PARK, "com.alibaba.druid.pool.DruidDataSource.takeLast"),
        (PARK, "java.util.concurrent.Semaphore.acquire example.Main$SessionPool.acquire"),
        (
            PARK,
            "io.agroal.pool.ConnectionPool.handlerFromSharedCache io.agroal.pool.ConnectionPool.getConnection",
        ),
        (
            PARK,
            "org.apache.http.pool.PoolEntryFuture.await org.apache.http.pool.AbstractConnPool.getPoolEntryBlocking",
        ),
        (
            WAIT,
            "org.apache.hc.core5.concurrent.BasicFuture.get org.apache.hc.core5.pool.StrictConnPool$1.get",
        ),
        (PARK, "com.mongodb.internal.connection.ConcurrentPool$StateAndPermits.acquirePermit"),
        (PARK, "java.util.concurrent.ArrayBlockingQueue.take example.ParserPool.lease"),
    ] {
        let frames = format!("{top} {frames} example.Shop.sell");
        let result = read(write_thread("web-1", "WAITING", &frames, ""));
        assert_eq!(result["dumps"][0]["pools"][0]["waiting"], 1, "{frames}");
        assert_summarizes(&result, "1 thread waits for a");
    }
}

#[test]
fn the_workers_of_a_pool_do_not_wait_for_it() {
    for (top, frames) in [
        (PARK, "com.alibaba.druid.pool.DruidDataSource$CreateConnectionThread.run"),
        (WAIT, "com.mchange.v2.async.ThreadPoolAsynchronousRunner$PoolThread.run"),
        (WAIT, "com.ibm.ws.util.BoundedBuffer.take com.ibm.ws.util.ThreadPool.getTask"),
        (
            PARK,
            "org.eclipse.jetty.util.BlockingArrayQueue.poll org.eclipse.jetty.util.thread.QueuedThreadPool.idleJobPoll",
        ),
        (PARK, "example.RenderPool.takeJob"),
        (PARK, "example.CheckoutService.checkout"),
        (PARK, "sun.nio.ch.NioSocketImpl.read example.ConnectionPool.getConnection"),
    ] {
        let result = read(write_thread("web-1", "WAITING", &format!("{top} {frames}"), ""));
        assert_eq!(result["dumps"][0]["pools"][0]["idle"], 1, "{frames}");
    }
}

#[test]
fn the_summary_counts_the_waiters_of_every_lock() {
    let waiter = |number, lock| {
        write_thread(
            &format!("web-{number}"),
            "BLOCKED",
            "a.B.c",
            &format!("- waiting to lock <{lock}>"),
        )
    };
    let text: String = (0..11).map(|number| waiter(number, u8::from(number < 8))).collect();
    let result = read(text + &write_thread("web-11", "RUNNABLE", "a.B.d", "- locked <1>"));
    assert_summarizes(&result, "11 of 12 web threads wait for 2 locks. 8 of 12");
}

#[test]
fn the_holder_is_described_beyond_the_frames_of_the_jdk() {
    let result = read(load("kafka-recording/dumps/hot-3-broker22.txt.gz"));
    assert_summarizes(&result, "The holder is compressing data");
    let lock = &result["dumps"][0]["contended_locks"][0];
    assert_eq!(lock["owner_application_frames"][0], "org.apache.kafka.common.utils.Utils.writeTo");
}

#[test]
fn a_park_blocker_names_its_owner_by_thread_id() {
    for (first, second) in [(json!("23"), json!("24")), (json!(23), json!(24))] {
        let thread = |tid: &Value, name, lock, owner: &Value| {
            let object = format!("java.util.concurrent.locks.ReentrantLock$NonfairSync@{lock}");
            let blocker = json!({ "object": object, "owner": owner });
            json!({ "tid": tid, "name": name, "state": "WAITING", "parkBlocker": blocker, "stack": ["a.B.c(B.java:1)"] })
        };
        let threads = [thread(&first, "left", 1, &second), thread(&second, "right", 2, &first)];
        let text = json!({ "threadDump": { "threadContainers": [{ "threads": threads }] } });
        let dump = &read(text.to_string())["dumps"][0];
        assert_eq!(pick(&dump["contended_locks"], "owner"), json!([["right"], ["left"]]));
        assert_eq!(dump["deadlocks"][0]["threads"], json!(["left", "right"]));
    }
}

#[test]
fn blocked_is_not_contention_in_a_forced_dump() {
    let preamble = "Attaching to process ID 7, please wait...\nDebugger attached successfully.\n\
        Server compiler detected.\nJVM version is 25.402-b06\nDeadlock Detection:\n\nNo deadlocks found.\n\n";
    for start in ["", preamble] {
        let result = read([start.as_bytes(), &load("jvm/jstack-forced.txt")].concat());
        assert_eq!(
            pick(
                &result["dumps"],
                "threads pools/0/idle pools/0/running pools/0/waiting shows_locks truncated"
            ),
            json!([[3, 2, 1, 0, false, false]])
        );
        assert_eq!(result["input"]["lines_skipped"], 0);
    }
}

#[test]
fn quoted_columns_are_not_thread_headers() {
    for row in
        ["\"2026-04-08 09:10:01\"\t\"login\"\tid=41\tINFO\n", "\"job\" #4 done\n", "#1 \"a\" b\n"]
    {
        assert_ne!(read(row.repeat(2))["kind"], "thread-dump", "{row}");
    }
}

#[test]
fn a_pause_ends_at_its_own_bracket() {
    for (name, expected) in [
        ("gc8-reference-phases", json!([3, 3820.0, 4200.0])),
        ("gc8-scavenge-before-remark", json!([2, 2450.0, 2480.0])),
        ("zgc-untagged", json!([3, 3.15, 3.78])),
    ] {
        let result = read(load(&format!("jvm/{name}.log")));
        assert_eq!(
            pick(&result, "pauses longest/0/duration_ms total_pause_ms"),
            expected,
            "{name}"
        );
    }
}

#[test]
fn other_output_inside_a_pause_does_not_end_it() {
    let result = read(
        "1.0: [GC (Allocation Failure) 1.0: [ParNew (promotion failed): 9K->9K(9K), 0.1 secs]1.1: [CMS1.2: [CMS-concurrent-mark: 0.5/0.6 secs] [Times: real=0.6 secs]\n\
         (concurrent mode failure): 9K->2K(9K), 3.9 secs] 18K->2K(18K), [Metaspace: 1K->1K(2K)], 4.0 secs] [Times: real=4.0 secs]\n\
        6.0: [Full GC (System.gc()) 6.0: [Class Histogram (before full gc):\n   1:  20  640  [C\n, 0.2 secs]\n 9M->2M(9M), 3.0 secs]\n\
        10.0: [GC (Allocation Failure) 10.0: [ParNew\n\
        11.0: [GC 11.0: [ParNew: 9K->1K(9K), 1.9 secs] 9K->1K(18K), 2.0 secs]\n",
    );
    assert_eq!(
        pick(&result["longest"], "duration_ms name"),
        json!([
            [4000.0, "GC (Allocation Failure)"],
            [3000.0, "Full GC (System.gc())"],
            [2000.0, "GC"]
        ])
    );
    assert_warns(&result, "duration is missing");
}

#[test]
fn a_small_share_paused_is_not_none() {
    // 4 ms of 100 s.
    let result = read(
        "[2026-04-08T09:00:10.000+0000][gc] GC(1) Pause Young (Normal) 9M->2M(9M) 2.000ms\n\
        [2026-04-08T09:01:50.000+0000][gc] GC(2) Pause Young (Normal) 9M->2M(9M) 2.000ms\n",
    );
    assert_summarizes(&result, "Paused 0.004% of the time");
}

#[test]
fn a_gc_summary_has_the_share_paused_and_the_cause_of_the_longest_safepoint() {
    let result = read(
        "[2026-04-08T09:00:10.000+0000][gc] GC(1) Pause Young (Normal) 9M->2M(9M) 600.000ms\n\
        [2026-04-08T09:01:05.000+0000][safepoint] Safepoint \"ThreadDump\", Time since last: 9 ns, Total: 7000000000 ns\n\
        [2026-04-08T09:02:10.000+0000][gc] GC(2) Pause Young (Normal) 9M->2M(9M) 5400.000ms\n",
    );
    assert_summarizes(&result, "Paused 5% of the time, and 9% of the minute from 09:02:00 UTC.");
    assert_summarizes(&result, "Longest safepoint: 7000 ms at 09:01:05 UTC, for ThreadDump.");
    assert_eq!(
        pick(&result, "longest_safepoint_ms longest_safepoint/line over_time/measure"),
        json!([7000.0, 2, "longest pause in ms"])
    );
}
