//! Finds the brokers' Kafka version in their logs and thread dumps.

use super::evaluate::{Measurement, Observation};
use evidence::time::{Micros, Window};
use file_readers::files::readers::log::{BROKER_READER, Log};
use file_readers::files::readers::thread_dump::Dump;
use file_readers::files::report::{FileAnalysis, Report};

/// A version is assumed to have run for this long before it is first seen.
const LOOK_BACK_SECS: i64 = 86_400;
/// Broker classes, and a release that is no later than the first one to have them.
const FIRST_RELEASES: [(&str, Version); 4] = [
    ("org.apache.kafka.server.util.ShutdownableThread.", (3, 0)),
    ("kafka.server.KafkaRaftServer.", (2, 8)),
    ("kafka.server.BrokerToControllerRequestThread.", (2, 7)),
    ("kafka.server.DelayedOperation.safeTryComplete", (2, 7)),
];

/// Major and minor.
pub(super) type Version = (u32, u32);

pub(super) fn parse_version(text: &str) -> Option<Version> {
    let mut parts = text.split(['.', '-']).map(str::parse);
    Some((parts.next()?.ok()?, parts.next()?.ok()?))
}

/// Confluent Platform has its own numbers: 5.5 contains Kafka 2.5, 6.1 Kafka 2.7 and 7.0 Kafka 3.0.
fn parse_logged_version(text: &str) -> Option<Version> {
    let is_confluent = text.ends_with("-ccs") || text.ends_with("-ce");
    Some(match parse_version(text)? {
        (5, minor) if is_confluent => (2, minor),
        (6, minor @ ..=2) if is_confluent => (2, minor + 6),
        (major @ 7.., minor) if is_confluent => (major - 4, minor),
        version => version,
    })
}

/// The period to which a version that was seen at `at` applies.
pub(super) fn assume_period(at: Micros) -> Window {
    Window { start: at.plus_secs(-LOOK_BACK_SECS), end: Micros(i64::MAX) }
}

/// Observes 1 for each sign of `minimum` or a later version, and 0 for an earlier version.
pub(super) fn measure_versions<'a>(
    minimum: Version,
    files: impl Iterator<Item = &'a FileAnalysis>,
) -> Measurement {
    let mut observations = Vec::new();
    for (index, analysis) in files.enumerate() {
        let found = match &analysis.report {
            Report::ThreadDumps(report) => {
                report.dumps.iter().filter_map(|dump| observe_dump(dump, minimum)).collect()
            }
            // Clients log their own version in the same words.
            Report::Log(log) if analysis.reader == BROKER_READER => observe_log(log, minimum),
            _ => Vec::new(),
        };
        observations
            .extend(found.into_iter().map(|seen| Observation { file: Some(index), ..seen }));
    }
    Measurement::from_files(observations, None, "The brokers' version is unknown".to_owned())
}

fn observe_log(log: &Log, minimum: Version) -> Vec<Observation> {
    let versions = &log.kafka_versions.changes;
    let observed = versions.iter().enumerate().filter_map(|(index, (at, text))| {
        let is_met = parse_logged_version(text)? >= minimum;
        let next = versions.get(index + 1).and_then(|(at, _)| *at);
        let span = at.map(|at| {
            let assumed = assume_period(at);
            let start = if index == 0 { assumed.start } else { at };
            Window { start, end: next.unwrap_or(assumed.end) }
        });
        let seen = Observation::new(f64::from(u8::from(is_met)), format!("Kafka {text}"), *at);
        Some(Observation { span, ..seen })
    });
    observed.collect()
}

fn observe_dump(dump: &Dump, minimum: Version) -> Option<Observation> {
    let frames = || dump.stacks.iter().flat_map(|group| group.frames.frames());
    let (_, (major, minor)) = FIRST_RELEASES.into_iter().find(|(class, release)| {
        *release >= minimum && frames().any(|frame| frame.starts_with(class))
    })?;
    let name = format!("Classes of Kafka {major}.{minor} or later in a thread dump");
    Some(Observation {
        span: dump.taken_at.map(assume_period),
        ..Observation::new(1.0, name, dump.taken_at)
    })
}
