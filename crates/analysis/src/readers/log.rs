//! Any log with timestamps: entries by level and, for Kafka brokers, rebalances and restarts.

mod detect;
mod level;
mod rebalances;
mod versions;

pub(super) use detect::has_time_and_level;
pub use level::Level;
pub use rebalances::{GroupRebalances, Rebalance};
pub(crate) use versions::KafkaVersions;

use super::{Reader, entries};
use crate::Histogram;
use crate::input::{Input, Line, LineResult, Sample, find_json};
use crate::record::{PartKind, Splitter};
use crate::report::{Content, Present, Report, Section, row};
use crate::text::{after, contains_any};
use crate::time::{describe_span, extend_span};
use evidence::display::format_count;
use evidence::entries::parse_loki_heading;
use evidence::time::Micros;
use rebalances::{MAX_EVENTS, PREPARING, Tracker};
use serde::Serialize;
use std::collections::BTreeMap;
use std::io;

const MAX_STARTS: usize = 1_000;
const CHARTED_GROUPS: usize = 3;
/// A few entries without a level, such as a banner, need no warning.
const MAX_PERCENT_WITHOUT_LEVEL: u64 = 5;
/// Dates without a year are at most this far apart.
const YEAR_SECS: i64 = 364 * 86_400;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Log {
    /// Records, and lines that start an entry.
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

/// Reads any log with timestamps.
pub const READER: Reader = Reader::new("log", "Log", detect, read);

pub(crate) const BROKER_READER: Reader =
    Reader::new("broker-log", "Broker log", detect_broker, read);

/// The rows of a table may have times too.
fn detect(sample: &Sample<'_>) -> bool {
    !entries::detect(sample) && detect::is_log(sample)
}

fn detect_broker(sample: &Sample<'_>) -> bool {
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

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut log = Log { preview: entries::preview(input), ..Log::default() };
    let parser = input.times.parser;
    let lacks_year = input.peek().lines().any(|line| parser.lacks_year(line));
    let mut state = State { is_json: parser.is_json_log(input.peek()), ..State::default() };
    let mut versions = KafkaVersions::default();
    input.read_lines(|line| {
        versions.read_line(line);
        log.read_line(line, &mut state)
    })?;
    input.warnings.extend(log.describe_missing_levels());
    input.warnings.extend(parser.describe_ambiguous_date());
    let span = log.first.zip(log.last).map(|(first, last)| last.secs() - first.secs());
    if lacks_year && span > Some(YEAR_SECS) {
        input.warn(
            "Some lines state no year, and the assumed year differs from that of the others.",
        );
    }
    let rebalances = state.rebalances;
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
    let is_log = log.entries > 0 || !log.groups.is_empty();
    Ok(is_log.then(|| Content::new(versions).with_report(Report::Log(log))))
}

#[derive(Default)]
struct State {
    rebalances: Tracker,
    is_json: bool,
    splitter: Splitter,
    /// The last time so far, which an entry without one inherits.
    at: Option<Micros>,
}

impl Log {
    fn read_line(&mut self, line: &Line<'_>, state: &mut State) -> LineResult {
        if self.entries > 0 && line.text.starts_with("\tat ") {
            return Ok(());
        }
        if parse_loki_heading(line.text).is_some() {
            return Ok(());
        }
        let at = self.count_entries(line, state);
        if is_broker_start(line.text) && self.broker_starts.len() < MAX_STARTS {
            self.broker_starts.push(BrokerStart { at, line: line.number });
        }
        let otherwise = match at {
            None if state.is_json && line.content().starts_with('{') => {
                Err("without a readable time")
            }
            None if self.entries == 0 => Err("before the first timestamp"),
            _ => Ok(()),
        };
        state.rebalances.read_line(line.text, line.number, at).unwrap_or(otherwise)
    }

    /// Returns the time of the line, if it has one.
    fn count_entries(&mut self, line: &Line<'_>, state: &mut State) -> Option<Micros> {
        let records = line.parse_json();
        for record in &records {
            self.entries += 1;
            state.splitter.skip_record();
            self.count(Level::of_record(record), Some(line.times.resolve(record.timestamp)), state);
        }
        if !records.is_empty() {
            return state.at;
        }
        let part = state.splitter.read(line);
        self.entries += u64::from(matches!(part.kind, PartKind::Start | PartKind::Header));
        self.count(part.level.filter(|_| part.kind != PartKind::Header), part.at, state);
        part.at
    }

    fn count(&mut self, level: Option<Level>, at: Option<Micros>, state: &mut State) {
        if let Some(at) = at {
            extend_span(&mut self.first, &mut self.last, at);
            state.at = Some(at);
        }
        let Some(level) = level else { return };
        *self.levels.entry(level).or_default() += 1;
        if let Some(at) = state.at.filter(|_| level >= Level::Warn) {
            self.warnings_and_errors.add(at, 1.0);
        }
    }

    fn describe_missing_levels(&self) -> Option<String> {
        let missing = self.entries.saturating_sub(self.levels.values().sum());
        if 100 * missing <= MAX_PERCENT_WITHOUT_LEVEL * self.entries {
            None
        } else if missing == self.entries {
            Some("No levels were recognized, so errors and warnings are not counted.".to_owned())
        } else {
            Some(format!(
                "No level was recognized in {missing} of {} entries, so there may be more errors and warnings.",
                self.entries
            ))
        }
    }

    /// Lists the first records of a JSON log, whose text is hard to read.
    fn build_record_section(&self) -> Section<'_> {
        let has_fields =
            self.preview.iter().flat_map(|line| &line.fields).any(|(name, _)| name != "who");
        let rows = self.preview.iter().filter(|_| has_fields).map(|line| {
            let (level, others) = match line.fields.split_first() {
                Some(((name, level), others)) if name == "level" => (level.as_str(), others),
                _ => ("", line.fields.as_slice()),
            };
            let fields: Vec<_> =
                others.iter().map(|(name, value)| format!("{name}={value}")).collect();
            row![line.at, level, line.message, fields.join(" "), line.index]
        });
        let is_complete = self.preview.len() as u64 == self.entries;
        let title = if is_complete { "Entries" } else { "First entries" };
        Section::table(title, ["Time", "Level", "Message", "Fields", "Line"], rows)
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
        let mut summary = format!(
            "{}{}.",
            format_count(self.entries, "entry"),
            describe_span(self.first, self.last)
        );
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

    fn last_time(&self) -> Option<Micros> {
        self.last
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
            self.build_record_section(),
        ]);
        sections
    }
}
