//! Any log with timestamps: entries by level and, for Kafka brokers, rebalances and restarts.

mod detect;
mod quorum;
mod rebalances;
mod versions;

pub use crate::logs::level::Level;
pub(super) use detect::{describe_record_array, has_time_and_level};
pub use rebalances::{GroupRebalances, Rebalance};
pub use rebalances::{START_PHRASES, find_rebalancing_group};

use super::Reader;
use super::entries::{self, MAX_PREVIEW_ENTRIES};
use crate::files::histogram::Histogram;
use crate::files::report::{Content, Present, Report, Section, row};
use crate::input::text::{after, contains_any};
use crate::input::time::{describe_span, extend_span};
use crate::input::{Input, Options, Sample, find_json};
use crate::logs::record::{self, Entry, EntryReader, Layout};
use evidence::display::{format_count, shorten};
use evidence::reading;
use evidence::time::Micros;
use quorum::Quorum;
use rebalances::{MAX_EVENTS, PREPARING, Tracker};
use serde::Serialize;
use std::collections::BTreeMap;
use std::io::{self, Read};
use versions::KafkaVersions;

const MAX_STARTS: usize = 1_000;
const CHARTED_GROUPS: usize = 3;
/// The preview is cached with the analysis, so each of its texts is cut here.
const MAX_PREVIEW_CHARS: usize = 1_000;
/// A few entries without a level, such as a banner, need no warning.
const MAX_PERCENT_WITHOUT_LEVEL: u64 = 5;
/// Dates without a year are at most this far apart.
const YEAR_SECS: i64 = 364 * 86_400;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Log {
    /// A stack trace belongs to the entry of its error.
    pub entries: u64,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub first: Option<Micros>,
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub last: Option<Micros>,
    pub levels: BTreeMap<Level, u64>,
    pub warnings_and_errors: Histogram,
    pub broker_starts: Vec<BrokerStart>,
    /// The group with the most rebalances comes first.
    pub groups: Vec<GroupRebalances>,
    /// How the lines were read.
    pub layout: String,
    /// The first entries.
    #[serde(skip)]
    pub preview: Vec<reading::Line>,
    /// For playbooks; not shown with the log.
    #[serde(skip)]
    pub kafka_versions: KafkaVersions,
    #[serde(skip)]
    quorum: Quorum,
    /// Whether the entries are records such as JSON, whose text is hard to read.
    #[serde(skip)]
    has_records: bool,
}

#[derive(Clone, Debug, Serialize)]
pub struct BrokerStart {
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub at: Option<Micros>,
    pub line: u32,
}

/// Reads any log with timestamps.
pub const READER: Reader = Reader::new("log", "Log", detect, read);

pub const BROKER_READER: Reader = Reader::new("broker-log", "Broker log", detect_broker, read);

/// The rows of a table may have times too. One JSON document is a list of entries, but several
/// objects in a row, as `jq` prints them, are a log, and so are records that are no such entries.
fn detect(sample: &Sample<'_>) -> bool {
    let is_stream = || sample.text.contains("\n}\n{\n") && detect::has_indented_records(sample);
    (!entries::detect(sample) || is_stream() || detect::has_nested_messages(sample))
        && !super::kubectl::is_yaml(sample)
        && detect::is_log(sample)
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

/// Passes each entry of a log to `visit`. Its level is the first field.
///
/// # Errors
/// Fails only if `source` does.
pub fn visit_entries(
    source: &mut dyn Read,
    options: &Options,
    visit: &mut dyn FnMut(reading::Line),
) -> io::Result<()> {
    let mut input = Input::open(source, options)?;
    record::visit_entries(&mut input, &|_| false, &mut |entry| visit(entry.into_row()))
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let layout = Layout::decide(input)?;
    let parser = input.times.parser;
    let lacks_year = input.peek().lines().any(|line| parser.lacks_year(line));
    if !layout.has_records() {
        input.warnings.extend(describe_record_array(input.peek(), parser).map(str::to_owned));
    }
    let mut log = Log::default();
    let mut broker_starts = Vec::new();
    let mut rebalances = Tracker::default();
    let mut kafka_versions = KafkaVersions::default();
    let mut quorum = Quorum::default();
    let mut count = |entry| log.count(entry);
    let mut entries = EntryReader::new(layout.clone(), &mut count);
    input.read_lines(|line| {
        let read = entries.read_line(line);
        let at = read.unwrap_or(None);
        kafka_versions.read_line(line);
        quorum.read_line(line, at);
        if is_broker_start(line.text) && broker_starts.len() < MAX_STARTS {
            broker_starts.push(BrokerStart { at, line: line.number });
        }
        rebalances.read_line(line.text, line.number, at).unwrap_or(read.map(drop))
    })?;
    input.warnings.extend(entries.finish());
    input.warnings.extend(log.describe_missing_levels());
    let span = log.first.zip(log.last).map(|(first, last)| last.secs() - first.secs());
    if lacks_year && span > Some(YEAR_SECS) {
        input.warn(
            "Some lines state no year, and the assumed year differs from that of the others.",
        );
    }
    if rebalances.total > MAX_EVENTS {
        input.warn(&format!(
            "All rebalances are counted, but only the first {MAX_EVENTS} are listed."
        ));
    }
    log.broker_starts = broker_starts;
    log.groups = rebalances.finish();
    // All charts of a log share its time axis.
    for at in log.first.into_iter().chain(log.last) {
        log.warnings_and_errors.extend_to(at);
        log.groups.iter_mut().for_each(|group| group.over_time.extend_to(at));
    }
    // Any text has entries, so a log must also have a time, a level or a form that shows it.
    let is_log = log.first.is_some()
        || !log.levels.is_empty()
        || !log.groups.is_empty()
        || layout.has_headers();
    if !is_log {
        input.warnings.clear();
        return Ok(None);
    }
    let (layout, has_records) = (layout.describe(), layout.has_records());
    Ok(Some(Report::Log(Log { layout, kafka_versions, quorum, has_records, ..log }).into()))
}

impl Log {
    fn count(&mut self, entry: Entry) {
        self.entries += 1;
        if let Some(at) = entry.at {
            extend_span(&mut self.first, &mut self.last, at);
            if entry.level >= Some(Level::Warn) {
                self.warnings_and_errors.add(at, 1.0);
            }
        }
        if let Some(level) = entry.level {
            *self.levels.entry(level).or_default() += 1;
        }
        if self.preview.len() < MAX_PREVIEW_ENTRIES {
            let mut row = entry.into_row();
            let values = row.fields.iter_mut().map(|(_, value)| value);
            for text in values.chain([&mut row.message]) {
                *text = shorten(text, MAX_PREVIEW_CHARS);
            }
            self.preview.push(row);
        }
    }

    fn tabulate_preview(&self) -> Section<'_> {
        let rows = self.preview.iter().map(|line| {
            let (level, others) = match line.fields.split_first() {
                Some(((name, level), others)) if name == "level" => (level.as_str(), others),
                _ => ("", line.fields.as_slice()),
            };
            let fields: Vec<_> =
                others.iter().map(|(name, value)| format!("{name}={value}")).collect();
            row![line.at, level, line.message, fields.join(" "), line.index]
        });
        let has_more = self.entries > self.preview.len() as u64;
        let title = if has_more { "First entries" } else { "Entries" };
        Section::table(title, ["Time", "Level", "Message", "Fields", "Line"], rows)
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
        summary.extend(self.quorum.describe_loss().map(|sentence| format!(" {sentence}")));
        summary
    }

    fn last_time(&self) -> Option<Micros> {
        self.last
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let groups = self.groups.iter().map(|group| {
            let reasons: Vec<_> =
                group.reasons.iter().map(|(reason, count)| format!("{reason} ({count})")).collect();
            row![
                group.group,
                group.rebalances,
                group.stabilized,
                group.poll_timeouts,
                reasons.join(", ")
            ]
        });
        let events = self.groups.iter().flat_map(|group| {
            group
                .events
                .iter()
                .map(|event| row![event.at, group.group, event.reason, event.member, event.line])
        });
        let charts = self.groups.iter().take(CHARTED_GROUPS).map(|group| {
            Section::chart(format!("Rebalances of {}", group.group), &group.over_time)
        });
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
            self.quorum.build_section(),
        ]);
        sections.extend(self.has_records.then(|| self.tabulate_preview()));
        sections
    }
}
