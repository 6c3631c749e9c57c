//! Feeds each reader mutated samples. `INQUEST_FUZZ_SECS` sets the CPU time per reader on Linux.

use crate::{NOW, load, load_text};
use evidence::time::Zone;
use file_readers::files::viewer::{Filter, read_page};
use file_readers::{Options, Reader, analyze_as};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngSeed, TestRunner};
use std::time::Duration;

const MAX_SAMPLE_BYTES: usize = 24_000;
const TOKENS: &[&str] = &[
    "\n",
    "\r",
    "\0",
    " ",
    "\"",
    "<",
    ">",
    "[",
    "]",
    "{",
    "}",
    "(",
    ":",
    "|",
    "-",
    "\u{e9}",
    "\u{a0}",
    "\u{1f600}",
    "\x1b[",
    "NaN",
    "1e999",
    "18446744073709551615",
    "-9223372036854775808",
    "9999-12-31 23:59:59",
    "\nFull thread dump\n",
];

#[derive(Clone, Debug)]
enum Mutation {
    Insert(&'static str),
    Replace(u8),
    Delete(usize),
    Copy(Index, usize),
    Truncate,
}

impl Mutation {
    fn generate() -> impl Strategy<Value = Self> {
        prop_oneof![
            20 => select(TOKENS).prop_map(Self::Insert),
            10 => any::<u8>().prop_map(Self::Replace),
            10 => (1..80_usize).prop_map(Self::Delete),
            10 => (any::<Index>(), 1..400_usize).prop_map(|(from, length)| Self::Copy(from, length)),
            1 => Just(Self::Truncate),
        ]
    }

    fn apply(self, bytes: &mut Vec<u8>, at: Index) {
        let at = at.index(bytes.len() + 1);
        let (removed, inserted) = match self {
            Self::Insert(token) => (0, token.into()),
            Self::Replace(byte) => (1, vec![byte]),
            Self::Delete(length) => (length, Vec::new()),
            Self::Copy(from, length) => {
                (0, bytes.iter().skip(from.index(bytes.len() + 1)).take(length).copied().collect())
            }
            Self::Truncate => (bytes.len(), Vec::new()),
        };
        bytes.splice(at..bytes.len().min(at + removed), inserted);
    }
}

/// This thread's CPU time. Wall time would shorten the run of readers that share a core.
fn read_cpu_time() -> Duration {
    let stats = std::fs::read_to_string("/proc/thread-self/schedstat").expect("Linux's /proc");
    let nanos = stats.split(' ').next().and_then(|nanos| nanos.parse().ok());
    Duration::from_nanos(nanos.expect("nanoseconds"))
}

fn fuzz(samples: &[Vec<u8>], check: impl Fn(&[u8])) {
    #[expect(clippy::disallowed_methods, reason = "a setting of the test, not of the product")]
    let secs = std::env::var("INQUEST_FUZZ_SECS").map_or(0, |secs| secs.parse().expect("seconds"));
    let cases =
        (0..samples.len(), prop::collection::vec((any::<Index>(), Mutation::generate()), 1..30));
    let has_time_left = || secs > 0 && read_cpu_time().as_secs() < secs;
    for seed in (0..).take_while(|seed| *seed == 0 || has_time_left()) {
        let config = Config {
            cases: 200,
            rng_seed: RngSeed::Fixed(seed),
            failure_persistence: None,
            ..Config::default()
        };
        let result = TestRunner::new(config).run(&cases, |(sample, mutations)| {
            let mut bytes = samples[sample].clone();
            bytes.truncate(MAX_SAMPLE_BYTES);
            mutations.into_iter().for_each(|(at, mutation)| mutation.apply(&mut bytes, at));
            check(&bytes);
            Ok(())
        });
        assert!(result.is_ok(), "seed {seed}: {result:?}");
    }
}

/// Every line is accounted for, and the result can be shown.
fn check_reader(reader: Option<Reader>, mut bytes: &[u8]) {
    let options = Options { recorded_at: NOW, ..Options::default() };
    let analysis = analyze_as(reader, &mut bytes, &options).expect("content causes no error");
    assert_eq!(analysis.input.lines, analysis.input.lines_read + analysis.input.lines_skipped);
    assert!(analysis.build_sections().iter().all(|section| !section.title.is_empty()));
    serde_json::to_vec(&analysis).expect("serializable");
}

fn fuzz_reader(name: &str, samples: &[Vec<u8>]) {
    fuzz(samples, |bytes| check_reader(Some(name.parse().expect(name)), bytes));
}

fn grep(name: &str, text: &str) -> Vec<u8> {
    load_text(name)
        .split_inclusive('\n')
        .filter(|line| line.contains(text))
        .collect::<String>()
        .into()
}

#[test]
fn thread_dump() {
    let names = [
        "jvm/jdk17-jstack-l.txt",
        "jvm/jdk25-jmx.txt",
        "jvm/jdk25-to-file.txt",
        "jvm/jdk25-to-file.json",
    ];
    fuzz_reader("thread-dump", &names.map(load));
}

#[test]
fn goroutines() {
    let names = ["go/debug1.txt", "go/debug2-twice.txt", "go/sigquit.txt", "inputs/goroutines.txt"];
    fuzz_reader("goroutines", &names.map(load));
}

#[test]
fn kubectl() {
    let names =
        ["describe.txt", "get-pods.txt", "events.txt", "events.yaml", "pods.json", "pods.yaml"];
    fuzz_reader("kubectl", &names.map(|name| load(&format!("kubectl/{name}"))));
}

#[test]
fn traces() {
    let names = ["otlp.jsonl", "jaeger.json", "jaeger-1.31-v3.json"];
    let zipkin = r#"[{"traceId":"a1","id":"01","kind":"CLIENT","timestamp":1790000000000000,"duration":900,"localEndpoint":{"serviceName":"web"},"tags":{"error":""}},
{"traceId":"a1","id":"02","parentId":"01","kind":"SERVER","timestamp":1790000000000100,"duration":50,"annotations":[{"value":"ws"}]}]"#;
    let samples = names.map(|name| load(&format!("traces/{name}")));
    fuzz_reader("traces", &[samples.as_slice(), &[zipkin.into()]].concat());
}

#[test]
fn hot_threads() {
    let names = ["inputs/hot-threads.txt", "hot-threads/cpu.txt", "hot-threads/wait.txt"];
    fuzz_reader("hot-threads", &names.map(load));
}

#[test]
fn jvm_crash() {
    fuzz_reader("jvm-crash", &["jvm/jdk17-crash-segv.log", "jvm/jdk17-crash-memory.log"].map(load));
}

#[test]
fn topics() {
    fuzz_reader(
        "topics",
        &["inputs/topics-run-twice.txt", "inputs/rpk-topic-describe.txt"].map(load),
    );
}

#[test]
fn groups() {
    let names = [
        "inputs/groups-without-group-column.txt",
        "inputs/rpk-group-describe.txt",
        "kafka/cli/groups-all-state.txt",
        "kafka/cli/group-billing-members-verbose.txt",
    ];
    fuzz_reader("groups", &names.map(load));
}

#[test]
fn request_log() {
    fuzz_reader(
        "request-log",
        &["inputs/requests-one-laid-out.log", "kafka/logs/request-log.txt"].map(load),
    );
}

#[test]
fn gc_log() {
    let legacy = "1.5: [GC pause (young), 0.025 secs]\n".repeat(20).into();
    fuzz_reader(
        "gc-log",
        &[load("jvm/jdk17-zgc.log"), grep("kafka/logs/broker-3-gc-start2.log.gz", "Pause"), legacy],
    );
}

#[test]
fn broker_log() {
    fuzz_reader(
        "broker-log",
        &[
            grep("kafka/logs/broker-1-server.log.gz", "shipment-notifier"),
            load("inputs/log-journal-inner-time.log"),
        ],
    );
}

#[test]
fn entries_and_pasted_lines() {
    let names = [
        "slack-alert-in-attachment.json",
        "pager-created-on.csv",
        "slack-copied-text.txt",
        "lines-markdown-table.md",
        "lines-heading-and-second-line.md",
    ];
    fuzz(&names.map(|name| load(&format!("inputs/{name}"))), |bytes| {
        check_reader("entries".parse().ok(), bytes);
        let text = String::from_utf8_lossy(bytes);
        let pasted = evidence::import::timeline::parse_paste(
            &text,
            "2025-03-11".parse().ok(),
            &Zone::utc(),
            NOW,
        );
        assert!(
            pasted.entries.len() + pasted.skipped.len()
                <= text.lines().flat_map(|line| line.split('\r')).count()
        );
    });
}

#[test]
fn records() {
    let inputs = ["json-nan.jsonl", "level-above-message.log", "kernel-uptime.log"];
    let inputs = inputs.map(|name| load_text(&format!("inputs/{name}")));
    let samples = crate::records::list_loki_files().into_iter().chain(inputs);
    fuzz(&samples.map(String::into_bytes).collect::<Vec<_>>(), |bytes| check_reader(None, bytes));
}

#[test]
fn decoding_and_detection() {
    let names = [
        "inputs/topics-utf-16.txt",
        "inputs/log-coloured-error.log",
        "inputs/log-two-pods.log",
        "kafka-recording/cli/leader-election.txt",
        "kafka-recording/dumps/hot-1-broker22.txt.gz",
    ];
    fuzz(&names.map(load), |mut bytes| {
        check_reader(None, bytes);
        let page =
            read_page(&mut bytes, &Options::default(), &Filter::default(), 0).expect("a page");
        assert!(page.lines.iter().all(|line| !line.text.contains(['\r', '\x1b'])));
    });
}
