//! Any log with timestamps: entries by level and, for Kafka brokers, rebalances and restarts.

mod level;
mod rebalances;

pub use level::Level;
pub use rebalances::{GroupRebalances, Rebalance};

use crate::input::{Input, Line, LineResult, Sample, find_json};
use crate::report::{Present, Report, Section, row};
use crate::text::{after, contains_any, format_count};
use crate::time::{describe_span, extend_span};
use crate::{Histogram, entries};
use evidence::time::Micros;
use rebalances::{MAX_EVENTS, PREPARING, Tracker};
use serde::Serialize;
use std::collections::BTreeMap;
use std::io;

const MAX_STARTS: usize = 1_000;
const CHARTED_GROUPS: usize = 3;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Log {
    /// Lines with a timestamp.
    pub entries: u64,
    #[serde(serialize_with = "crate::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::time::serialize")]
    pub last: Option<Micros>,
    pub levels: BTreeMap<Level, u64>,
    pub warnings_and_errors: Histogram,
    pub broker_starts: Vec<BrokerStart>,
    /// The group with the most rebalances comes first.
    pub groups: Vec<GroupRebalances>,
    /// The first entries.
    #[serde(skip)]
    pub preview: Vec<evidence::reading::Line>,
}

#[derive(Clone, Debug, Serialize)]
pub struct BrokerStart {
    #[serde(serialize_with = "crate::time::serialize")]
    pub at: Option<Micros>,
    pub line: u32,
}

pub(crate) fn detect(sample: &Sample<'_>) -> bool {
    sample.has_share(10, |line| sample.times.has_time(line))
}

pub(crate) fn detect_broker(sample: &Sample<'_>) -> bool {
    sample.has_share(30, |line| is_from_broker(line) && sample.times.has_time(line))
        || sample.text.contains(PREPARING) && find_json(sample.text).is_none()
}

/// Brokers and clients share loggers such as `NetworkClient`, so the log context counts too.
fn is_from_broker(line: &str) -> bool {
    const MARKERS: &[&str] =
        &["(kafka.", "\"kafka.", "(org.apache.kafka.", "(state.change.", "[GroupCoordinator "];
    const CLIENT_MARKERS: &[&str] = &[
        "[Producer clientId=",
        "[Consumer clientId=",
        "[Consumer instanceId=",
        "[AdminClient clientId=",
        "(org.apache.kafka.clients.admin.",
        "(org.apache.kafka.clients.consumer.",
        "(org.apache.kafka.clients.producer.",
        "(org.apache.kafka.connect.",
        "(org.apache.kafka.streams.",
    ];
    contains_any(line, MARKERS) && !contains_any(line, CLIENT_MARKERS)
}

pub(crate) fn read(input: &mut Input<'_>) -> io::Result<Option<Report>> {
    let mut log = Log { preview: entries::preview(input), ..Log::default() };
    let mut rebalances = Tracker::default();
    let mut versions = crate::details::KafkaVersions::default();
    input.read_lines(|line| {
        versions.read_line(line);
        log.read_line(line, &mut rebalances)
    })?;
    input.details.kafka_versions = versions;
    if rebalances.total > MAX_EVENTS {
        input.warn(&format!(
            "All rebalances are counted, but only the first {MAX_EVENTS} are listed."
        ));
    }
    log.groups = rebalances.finish();
    // All charts of a log share its time axis.
    for at in log.first.into_iter().chain(log.last) {
        log.warnings_and_errors.extend_to(at);
        log.groups.iter_mut().for_each(|group| group.over_time.extend_to(at));
    }
    Ok((log.entries > 0 || !log.groups.is_empty()).then_some(Report::Log(log)))
}

impl Log {
    fn read_line(&mut self, line: &Line<'_>, rebalances: &mut Tracker) -> LineResult {
        if self.entries > 0 && line.text.starts_with("\tat ") {
            return Ok(());
        }
        let at = line.parse_time();
        if let Some(at) = at {
            self.entries += 1;
            extend_span(&mut self.first, &mut self.last, at);
            self.count_level(Level::find(line.text), at);
        } else if let Some((last, (name, _))) = self.last.zip(line.text.split_once(':')) {
            // java.util.logging puts the level on the second line.
            self.count_level(Level::parse(name), last);
        }
        if is_broker_start(line.text) && self.broker_starts.len() < MAX_STARTS {
            self.broker_starts.push(BrokerStart { at, line: line.number });
        }
        let otherwise = if self.entries > 0 { Ok(()) } else { Err("before the first timestamp") };
        rebalances.read_line(line.text, line.number, at).unwrap_or(otherwise)
    }

    fn count_level(&mut self, level: Option<Level>, at: Micros) {
        let Some(level) = level else { return };
        *self.levels.entry(level).or_default() += 1;
        if level >= Level::Warn {
            self.warnings_and_errors.add(at, 1.0);
        }
    }
}

fn is_broker_start(line: &str) -> bool {
    after(line, "Kafka").is_some_and(|rest| {
        rest.contains(" Server started")
            || rest.starts_with("Server id=") && rest.contains("] started")
    })
}

impl Present for Log {
    fn summarize(&self) -> String {
        let count = |level, noun| format_count(self.levels.get(&level).unwrap_or(&0), noun);
        let noun = if self.entries == 1 { "entry" } else { "entries" };
        let mut summary =
            format!("{} {noun}{}.", self.entries, describe_span(self.first, self.last));
        if !self.levels.is_empty() {
            summary += &format!(
                " {} and {}.",
                count(Level::Error, "error"),
                count(Level::Warn, "warning")
            );
        }
        if let Some(group) = self.groups.first() {
            summary += &format!(
                " Most rebalances: {} began {} and stabilized {}.",
                group.group, group.rebalances, group.stabilized
            );
        }
        summary
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let groups = self.groups.iter().map(|it| {
            let reasons: Vec<_> =
                it.reasons.iter().map(|(reason, count)| format!("{reason} ({count})")).collect();
            row![it.group, it.rebalances, it.stabilized, it.poll_timeouts, reasons.join(", ")]
        });
        let events = self.groups.iter().flat_map(|group| {
            group.events.iter().map(|it| row![it.at, group.group, it.reason, it.member, it.line])
        });
        let charts = self
            .groups
            .iter()
            .take(CHARTED_GROUPS)
            .map(|it| Section::chart(format!("Rebalances of {}", it.group), &it.over_time));
        let starts = self.broker_starts.iter().map(|start| row![start.at, start.line]);
        let mut sections = vec![Section::table(
            "Rebalances by group",
            ["Group", "Rebalances", "Stabilized", "Poll timeouts", "Reasons"],
            groups,
        )];
        sections.extend(charts);
        sections.extend([
            Section::chart("Warnings and errors", &self.warnings_and_errors),
            Section::table("Rebalances", ["Time", "Group", "Reason", "Member", "Line"], events),
            Section::table("Broker starts", ["Time", "Line"], starts),
        ]);
        sections
    }
}
