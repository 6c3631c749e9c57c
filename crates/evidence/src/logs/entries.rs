//! Extracts timestamped entries from chat exports, tables, logs and series.
//!
//! A timestamp without a zone is parsed as UTC and flagged ([`Entry::local`]). The user supplies
//! the zone on import.

mod document;
pub(crate) mod flatten;
mod json;
mod links;
mod log;
mod loki;
mod messages;
mod overview;
mod pairs;
mod record;
mod short_date;
mod table;
mod time_column;
mod timestamp;

pub(crate) use document::message_of;
pub use document::{compose_message, find_message, is_json_object, list_request_fields};
pub use flatten::list_fields;
pub use links::slack_channel;
pub use log::{BORDERS, LogTimeParser};
pub use loki::{LokiExport, parse_loki_heading};
pub use overview::Overview;
pub use record::{FieldFilter, LogRecord};
pub use timestamp::Timestamp;

use crate::reading::{Cell, Line, Series, Table};
use crate::telemetry::fields::ORIGINS;
use crate::time::Micros;
use crate::values::number::Number;
use overview::Collector;
use timestamp::TimestampParser;

/// Entry text is truncated to this length; the evidence keeps the full text.
const MAX_TEXT_CHARS: usize = 1_000;

/// The label in which generated queries describe the change that a series represents.
pub const CHANGE_LABEL: &str = "change";

/// Why no entries could be extracted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EntriesError {
    /// No time was found.
    #[error("it contains no recognisable timestamps")]
    Untimed,
    /// The order of day and month is ambiguous.
    #[error("the order of day and month in {0} is ambiguous")]
    Unsure(String),
}

impl EntriesError {
    /// How the user can fix the input.
    pub fn hint(&self) -> &'static str {
        match self {
            Self::Untimed => {
                "Write times like 2026-09-10 13:18, 10.09.2026 13:18, Sep 10 13:18:05 or 1789046280 and add it again."
            }
            Self::Unsure(_) => "Write the days like 2026-09-10 and add it again.",
        }
    }
}

/// The entries of one text or query result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entries {
    /// The format's display name: `CSV`, `log`, `list of alerts`, `chat export or list`.
    pub form: &'static str,
    /// In the order of the text.
    pub entries: Vec<Entry>,
    /// Rows or messages without a time or without a text.
    pub left_out: usize,
}

impl Entries {
    /// Whether every timestamp has a zone or is a Unix time.
    pub fn zoned(&self) -> bool {
        !self.entries.iter().any(|entry| entry.local)
    }

    /// Converts the entries to lines that can be cited.
    pub fn lines(&self) -> Vec<Line> {
        self.entries.iter().map(Entry::to_line).collect()
    }

    /// States the number of entries, their time span and their zone.
    pub fn sentence(&self) -> String {
        let overview = self.summarize();
        [vec![overview.describe()], overview.describe_omissions()].concat().join(" ")
    }

    /// Computes the totals that [`scan_entries`] returns.
    pub fn summarize(&self) -> Overview {
        let mut overview = Overview::new(self.form, "row");
        overview.left_out = self.left_out;
        self.entries.iter().for_each(|entry| overview.add(entry));
        overview
    }
}

/// A timestamped message, log line, row or interval.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// One-based position in the text.
    pub index: u32,
    /// When it happened, or when it began.
    pub at: Micros,
    /// The timestamps have no zone. They were parsed as UTC but may be local time.
    pub local: bool,
    /// The timestamp's precision: a second, a minute, a day or [`Entry::APPROXIMATE`].
    pub within_secs: u32,
    /// The end time, if given.
    pub until: Option<Micros>,
    /// It was still ongoing when recorded.
    pub open: bool,
    pub text: String,
    /// The author; may be empty.
    pub who: String,
    /// The URL in the originating tool; may be empty.
    pub link: String,
    /// The path relative to the channel URL, which Slack exports omit. Empty for other formats. See
    /// [`Entry::link_in`].
    pub place: String,
    /// When it was last edited in the originating tool.
    pub edited: Option<Micros>,
    /// An ID that survives edits, such as an alert's fingerprint; may be empty.
    pub id: String,
}

impl Entry {
    /// The precision of a time that was estimated, such as from a rounded age.
    pub const APPROXIMATE: u32 = u32::MAX;

    /// Converts the entry to a line that can be shown and cited like a search hit.
    pub fn to_line(&self) -> Line {
        let time = |at: Option<Micros>| at.map(Micros::rfc3339).unwrap_or_default();
        let fields = [
            ("who", self.who.clone()),
            ("until", time(self.until)),
            ("edited", time(self.edited)),
            ("link", self.link.clone()),
        ];
        let fields = fields
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| (name.to_owned(), value))
            .collect();
        Line {
            index: self.index,
            at: Some(self.at),
            message: self.text.clone(),
            fields,
            origin: (String::new(), String::new()),
        }
    }
}

/// Returns `None` for another format, having added no entry.
type Reader = fn(&str, TimestampParser, &mut Collector<'_>) -> Option<()>;

/// The formats with their units, in the order in which they are tried.
const READERS: [(&str, &str, Reader); 6] = [
    ("log", "line", log::read_json),
    ("chat export or list", "message", json::read),
    (table::FORM, "row", table::read_by_names),
    (table::FORM, "line", table::read_by_values),
    ("invalid JSON", "line", log::report_invalid_json),
    ("log", "line", log::read),
];

/// Parses a text. A date without a year resolves to its last occurrence before `recorded`.
///
/// # Errors
/// [`EntriesError`] if the text has no timestamps or its dates are ambiguous.
pub fn entries(text: &str, recorded: Micros) -> Result<Entries, EntriesError> {
    let mut entries = Vec::new();
    let Overview { form, left_out, .. } =
        scan_entries(text, recorded, |entry| entries.push(entry))?;
    if entries.is_empty() {
        Err(EntriesError::Untimed)
    } else {
        Ok(Entries { form, entries, left_out })
    }
}

/// Like [`entries`], but passes each entry to `visit`, so that memory does not grow with their
/// number. An empty table and invalid JSON succeed without entries, and with a warning.
///
/// # Errors
/// The same as [`entries`]. Nothing has been visited then.
pub fn scan_entries(
    text: &str,
    recorded: Micros,
    mut visit: impl FnMut(Entry),
) -> Result<Overview, EntriesError> {
    let text = text.trim_start_matches('\u{feff}');
    let LogTimeParser(parser) = LogTimeParser::new(text, recorded);
    let read = READERS.into_iter().find_map(|(form, unit, read)| {
        let mut out = Collector { overview: Overview::new(form, unit), visit: &mut visit };
        read(text, parser, &mut out)?;
        out.overview.warnings.extend(parser.describe_ambiguous_date());
        Some(out.overview)
    });
    read.filter(|overview| overview.count > 0 || !overview.warnings.is_empty()).ok_or_else(|| {
        parser
            .find_ambiguous_date(text)
            .map_or(EntriesError::Untimed, |day| EntriesError::Unsure(day.to_owned()))
    })
}

/// Converts a sentence to an entry at the timestamp in it, or else at `recorded`. `None` for JSON,
/// and for a time that is incomplete or ambiguous.
pub fn of_sentence(text: &str, recorded: Micros) -> Option<Entries> {
    let text = text.trim();
    let parser = TimestampParser::new(text, recorded);
    let is_json = text.starts_with('{') || text.starts_with("[{") || text == "[]";
    let is_ambiguous = parser.describe_ambiguous_date().is_some();
    if is_json || is_ambiguous || text.len() > MAX_TEXT_CHARS || text.lines().count() != 1 {
        return None;
    }
    let has_partial_time =
        parser.starts_like_time(text) || parser.find_ambiguous_date(text).is_some();
    let entry = match log::LogLine::parse(text, parser) {
        Some(line) if line.timestamp.ambiguous_zone.is_none() => line.timestamp.to_entry(),
        None if !has_partial_time => Entry { at: recorded, ..Entry::default() },
        _ => return None,
    };
    let content = parser
        .parse_prefix(text)
        .map(|(_, rest)| rest.trim_start_matches([' ', ':', '-', ',', '\t']))
        .filter(|content| !content.is_empty());
    let entry = Entry { index: 1, text: shorten(content.unwrap_or(text)), ..entry };
    Some(Entries { form: "sentence", entries: vec![entry], left_out: 0 })
}

/// The documents of a search that have a time.
pub fn of_lines(lines: &[Line]) -> Entries {
    let timed = lines.iter().filter_map(|line| {
        let value = |name: &&str| {
            let (_, value) = line.fields.iter().find(|(known, _)| known == name)?;
            Some(value.as_str()).filter(|value| !matches!(*value, "" | "null"))
        };
        let who = shorten(ORIGINS.iter().find_map(value).unwrap_or_default());
        Some(Entry {
            index: line.index,
            at: line.at?,
            text: shorten(&line.message),
            who,
            ..Entry::default()
        })
    });
    let entries: Vec<Entry> = timed.filter(|entry| !entry.text.is_empty()).collect();
    Entries { form: "documents", left_out: lines.len() - entries.len(), entries }
}

/// The rows of a table that have a time, such as documents that ES|QL found.
pub fn of_table(table: &Table) -> Entries {
    let names: Vec<&str> = table.columns.iter().map(|column| column.name.as_str()).collect();
    let row = |(index, cells): (u32, &Vec<Cell>)| {
        let mut at = None;
        let mut fields = Vec::new();
        for (name, cell) in names.iter().zip(cells) {
            match cell {
                Cell::Time(time) if at.is_none() => at = Some(*time),
                // ES|QL gives a text and its keyword.
                _ if name.strip_suffix(".keyword").is_some_and(|text| names.contains(&text)) => {}
                Cell::Time(time) => fields.push(((*name).to_owned(), time.rfc3339())),
                Cell::Number(number) => fields.push(((*name).to_owned(), number.text().to_owned())),
                Cell::Text(text) => fields.push(((*name).to_owned(), text.clone())),
                Cell::None => {}
            }
        }
        Line {
            index,
            at,
            message: message_of(&mut fields),
            fields,
            origin: (String::new(), String::new()),
        }
    };
    Entries { form: "rows", ..of_lines(&(1..).zip(&table.rows).map(row).collect::<Vec<_>>()) }
}

/// Converts each non-zero interval of a series, such as a firing alert, to an entry. An interval
/// that reaches `now` is open. A gap of more than 1.5 steps ends an interval.
pub fn of_series(series: &[Series], step_secs: u32, now: Option<Micros>) -> Entries {
    let max_gap = i64::from(step_secs).saturating_mul(1_500_000);
    let mut entries: Vec<Entry> = Vec::new();
    for one in series {
        let mut current: Option<(Micros, Micros)> = None;
        let mut intervals = Vec::new();
        for point in one.points.iter().filter(|point| is_nonzero(&point.value)) {
            match &mut current {
                Some((_, last)) if point.at.0.saturating_sub(last.0) <= max_gap => *last = point.at,
                _ => intervals.extend(current.replace((point.at, point.at))),
            }
        }
        intervals.extend(current);
        entries.extend(intervals.into_iter().map(|(at, last)| {
            let open = now.is_some_and(|now| {
                now.0.saturating_sub(last.0) < i64::from(step_secs).saturating_mul(1_000_000)
            });
            Entry {
                at,
                until: (!open && last > at).then_some(last),
                open,
                text: shorten(&describe_series(one)),
                ..Entry::default()
            }
        }));
    }
    entries.sort_by_key(|entry| entry.at);
    for (index, entry) in (1..).zip(&mut entries) {
        entry.index = index;
    }
    Entries { form: "stretches", entries, left_out: 0 }
}

fn is_nonzero(value: &Number) -> bool {
    value.value().is_finite() && value.value() != 0.0
}

/// Describes an alert by name and subject, a change by its description, and any other series by its
/// labels.
fn describe_series(series: &Series) -> String {
    let value = |name: &str| {
        series.labels.iter().find(|(label, _)| label == name).map(|(_, value)| value.as_str())
    };
    let Some(alert) = value("alertname") else {
        return value(CHANGE_LABEL).map_or_else(|| series.name(), str::to_owned);
    };
    let subject =
        format_labels(series.labels.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    let state = value("alertstate").unwrap_or("firing");
    if subject.is_empty() {
        format!("Alert {alert} {state}")
    } else {
        format!("Alert {alert} {state}: {subject}")
    }
}

/// Formats an alert's labels, except its name and state: `broker A, severity page`.
fn format_labels<'a>(labels: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let subject =
        labels.filter(|(name, _)| !matches!(*name, "__name__" | "alertname" | "alertstate"));
    subject.map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(", ")
}

/// Returns the text if it is a web URL, otherwise an empty string.
fn sanitize_url(text: &str) -> String {
    if text.starts_with("https://") || text.starts_with("http://") {
        text.to_owned()
    } else {
        String::new()
    }
}

/// Collapses the text to one line and truncates it.
fn shorten(text: &str) -> String {
    // This is called for the name of every field, and most are one short word.
    if text.len() <= MAX_TEXT_CHARS && text.bytes().all(|byte| byte.is_ascii_graphic()) {
        return text.to_owned();
    }
    let collapsed = text.split_whitespace().take(MAX_TEXT_CHARS).collect::<Vec<_>>().join(" ");
    crate::display::shorten(&collapsed, MAX_TEXT_CHARS)
}
