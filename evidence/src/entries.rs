//! What happened when, as other tools write it down: chat exports, tables, logs, and stretches of a series.
//!
//! What is hard here is the clock. A time that names no zone is read as UTC and says so ([`Entry::local`]); whoever takes it over says
//! which clock it was.

mod json;
mod links;
mod log;
mod messages;
mod overview;
mod stamp;
mod table;

pub use links::slack_channel;
pub use overview::Overview;

use crate::number::Number;
use crate::reading::{Cell, Line, Series, Table};
use crate::search::message_of;
use crate::time::Micros;
use stamp::Days;

/// The longest text of an entry, in characters; the evidence keeps the whole.
const TEXT: usize = 1_000;

/// The label of a series that says in words what changed while it was there: queries of ours write it.
pub(crate) const CHANGE_LABEL: &str = "change";

/// Where a line of a log comes from, the most telling first, by its names in ECS, OpenTelemetry and Fluent Bit.
const ORIGINS: [&str; 12] = [
    "kubernetes.pod.name",
    "kubernetes.pod_name",
    "k8s.pod.name",
    "pod",
    "host.name",
    "host.hostname",
    "hostname",
    "host",
    "container.name",
    "kubernetes.container.name",
    "kubernetes.container_name",
    "container",
];

/// Why nothing in a text has a time.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unread {
    /// No time was found.
    #[error("nothing in it has a time that can be read")]
    Untimed,
    /// Its days can be read in two ways.
    #[error("{0} may be of either of two months, and no other day in it tells which")]
    Unsure(String),
}

impl Unread {
    /// What to do about it.
    pub fn todo(&self) -> &'static str {
        match self {
            Self::Untimed => "Write times like 2026-09-10 13:18, 10.09.2026 13:18, Sep 10 13:18:05 or 1789046280 and add it again.",
            Self::Unsure(_) => "Write the days like 2026-09-10 and add it again.",
        }
    }
}

/// What is written down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entries {
    /// What the text is, in words: `CSV`, `log`, `chat export or list`.
    pub form: &'static str,
    /// In the order of the text.
    pub entries: Vec<Entry>,
    /// Rows or messages without a time or without a text.
    pub left_out: usize,
}

impl Entries {
    /// Every time names its zone or counts seconds.
    pub fn zoned(&self) -> bool {
        !self.entries.iter().any(|entry| entry.local)
    }

    /// As documents are shown: each line can be cited.
    pub fn lines(&self) -> Vec<Line> {
        self.entries.iter().map(Entry::to_line).collect()
    }

    /// One sentence: how many, from when to when, and by which clock.
    pub fn sentence(&self) -> String {
        self.summarize().describe()
    }

    /// Computes the totals that [`scan_entries`] returns.
    pub fn summarize(&self) -> Overview {
        let mut overview = Overview::new(self.form);
        overview.left_out = self.left_out;
        self.entries.iter().for_each(|entry| overview.add(entry));
        overview
    }
}

/// Something that happened.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Entry {
    /// Its place in the text, from 1.
    pub index: u32,
    /// When it happened, or when it began.
    pub at: Micros,
    /// Its times name no zone: they are read as UTC, and may be of another clock.
    pub local: bool,
    /// How sharp that is, in seconds: a second, a minute or a day.
    pub within_secs: u32,
    /// When it ended, if that is said.
    pub until: Option<Micros>,
    /// It had not ended when that was written.
    pub open: bool,
    /// What happened.
    pub text: String,
    /// Whoever wrote it; may be empty.
    pub who: String,
    /// Where it stands at its tool; may be empty.
    pub link: String,
    /// Where it stands below the address of its channel, which exports of Slack don't hold; else empty. See [`Entry::link_in`].
    pub place: String,
    /// When it was last changed there.
    pub edited: Option<Micros>,
    /// What its tool knows it by while its words change: the fingerprint of an alert. May be empty.
    pub id: String,
}

impl Entry {
    /// Converts the entry to a line that can be shown and cited like a search hit.
    pub fn to_line(&self) -> Line {
        let time = |at: Option<Micros>| at.map(Micros::rfc3339).unwrap_or_default();
        let fields = [("who", self.who.clone()), ("until", time(self.until)), ("edited", time(self.edited)), ("link", self.link.clone())];
        let fields = fields.into_iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| (name.to_owned(), value)).collect();
        Line { index: self.index, at: Some(self.at), message: self.text.clone(), fields, origin: (String::new(), String::new()) }
    }
}

/// Visits the entries of a text and returns how many rows it skipped. Returns `None` for another format, having visited nothing.
type Reader = fn(&str, Days, &mut dyn FnMut(Entry)) -> Option<usize>;

/// The formats, in the order in which they are tried.
const READERS: [(&str, Reader); 3] = [("chat export or list", json::read), ("CSV", table::read), ("log", log::read)];

/// Reads a text that was recorded then: a day without a year was the last one before.
///
/// # Errors
/// It is nothing in which things have times, or its days can be read in two ways.
pub fn entries(text: &str, recorded: Micros) -> Result<Entries, Unread> {
    let mut entries = Vec::new();
    let Overview { form, left_out, .. } = scan_entries(text, recorded, |entry| entries.push(entry))?;
    Ok(Entries { form, entries, left_out })
}

/// Like [`entries`], but passes each entry to `visit`, so that memory does not grow with their number.
///
/// # Errors
/// The same as [`entries`]. Nothing has been visited then.
pub fn scan_entries(text: &str, recorded: Micros, mut visit: impl FnMut(Entry)) -> Result<Overview, Unread> {
    let text = text.trim_start_matches('\u{feff}').trim();
    let days = Days::of(text, recorded);
    let read = READERS.into_iter().find_map(|(form, read)| {
        let mut overview = Overview::new(form);
        overview.left_out = read(text, days, &mut |entry| {
            overview.add(&entry);
            visit(entry);
        })?;
        (overview.count > 0).then_some(overview)
    });
    read.ok_or_else(|| days.unsure(text).map_or(Unread::Untimed, |day| Unread::Unsure(day.to_owned())))
}

/// A sentence: it happened at the time it begins with, else when it came. None if it begins with a day that can be read in two ways.
pub fn of_sentence(text: &str, recorded: Micros) -> Option<Entries> {
    let text = text.trim();
    let days = Days::of(text, recorded);
    let is_unsure = days.unsure(text).is_some_and(|day| text.starts_with(day));
    let is_sentence = !text.is_empty() && text.len() <= TEXT && text.lines().count() == 1 && !is_unsure;
    let timed = days.leading(text).and_then(|(stamp, rest)| {
        let said = short(rest.trim_start_matches([' ', ':', '-', ',', '\t']));
        (!said.is_empty()).then(|| Entry { index: 1, text: said, ..stamp.entry() })
    });
    let entry = timed.unwrap_or_else(|| Entry { index: 1, at: recorded, text: short(text), ..Entry::default() });
    is_sentence.then(|| Entries { form: "sentence", entries: vec![entry], left_out: 0 })
}

/// The documents of a search that have a time.
pub fn of_lines(lines: &[Line]) -> Entries {
    let timed = lines.iter().filter_map(|line| {
        let value = |name: &&str| {
            let (_, value) = line.fields.iter().find(|(known, _)| known == name)?;
            Some(value.as_str()).filter(|value| !matches!(*value, "" | "null"))
        };
        let who = short(ORIGINS.iter().find_map(value).unwrap_or_default());
        Some(Entry { index: line.index, at: line.at?, text: short(&line.message), who, ..Entry::default() })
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
        Line { index, at, message: message_of(&mut fields), fields, origin: (String::new(), String::new()) }
    };
    Entries { form: "rows", ..of_lines(&(1..).zip(&table.rows).map(row).collect::<Vec<_>>()) }
}

/// The stretches in which a series has a value other than zero: when an alert fired, when a condition held. One that reaches `now`, where the
/// window ended when it was asked for, is open. A gap of more than a step and a half ends a stretch.
pub fn of_series(series: &[Series], step_secs: u32, now: Option<Micros>) -> Entries {
    let longest = i64::from(step_secs).saturating_mul(1_500_000);
    let mut entries: Vec<Entry> = Vec::new();
    for one in series {
        let mut current: Option<(Micros, Micros)> = None;
        let mut stretches = Vec::new();
        for point in one.points.iter().filter(|point| holds(&point.value)) {
            match &mut current {
                Some((_, last)) if point.at.0.saturating_sub(last.0) <= longest => *last = point.at,
                _ => stretches.extend(current.replace((point.at, point.at))),
            }
        }
        stretches.extend(current);
        entries.extend(stretches.into_iter().map(|(at, last)| {
            let open = now.is_some_and(|now| now.0.saturating_sub(last.0) < i64::from(step_secs).saturating_mul(1_000_000));
            Entry { at, until: (!open && last > at).then_some(last), open, text: short(&said(one)), ..Entry::default() }
        }));
    }
    entries.sort_by_key(|entry| entry.at);
    for (index, entry) in (1..).zip(&mut entries) {
        entry.index = index;
    }
    Entries { form: "stretches", entries, left_out: 0 }
}

fn holds(value: &Number) -> bool {
    value.value().is_finite() && value.value() != 0.0
}

/// An alert by its name and what it is about, a change by its words; any other series by its labels.
fn said(series: &Series) -> String {
    let value = |name: &str| series.labels.iter().find(|(label, _)| label == name).map(|(_, value)| value.as_str());
    let Some(alert) = value("alertname") else { return value(CHANGE_LABEL).map_or_else(|| series.name(), str::to_owned) };
    let about = about(series.labels.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    let state = value("alertstate").unwrap_or("firing");
    if about.is_empty() { format!("Alert {alert} {state}") } else { format!("Alert {alert} {state}: {about}") }
}

/// What an alert is about: its labels without its name and state, `broker A, severity page`.
fn about<'a>(labels: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let about = labels.filter(|(name, _)| !matches!(*name, "__name__" | "alertname" | "alertstate"));
    about.map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(", ")
}

/// An address of the web; anything else is none.
fn address(text: &str) -> String {
    if text.starts_with("https://") || text.starts_with("http://") { text.to_owned() } else { String::new() }
}

/// On one line, and cut.
fn short(text: &str) -> String {
    let words = text.split_whitespace().take(TEXT).collect::<Vec<_>>().join(" ");
    match words.char_indices().nth(TEXT) {
        Some((cut, _)) => format!("{}\u{2026}", words.get(..cut).unwrap_or_default().trim_end()),
        None => words,
    }
}
