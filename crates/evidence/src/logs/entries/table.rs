//! Reads entries from a delimited table whose header names a column of times.

use super::overview::Collector;
use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, sanitize_url, shorten};
use crate::formats::text_table::{Format, list_rows};
use crate::time::{Zone, read_offset, written};
use csv::StringRecord;

/// A longer line, such as compact JSON, would become millions of column names.
const MAX_HEADER_BYTES: usize = 64 * 1024;
/// How far down the header may be, below titles and notes.
pub(super) const MAX_TITLE_LINES: usize = 20;

/// Column names as [`split_header`] normalizes them, in order of preference.
const TIMES: &[&str] = &[
    "timestamp",
    "time",
    "datetime",
    "when",
    "at",
    "start",
    "started",
    "startedat",
    "starttime",
    "startsat",
    "begin",
    "occurred",
    "occurredat",
    "created",
    "createdat",
    "createdon",
    "createdatdate",
    "triggeredat",
    "opened",
    "openedat",
    "eventtime",
    "ts",
];
const DAYS: &[&str] = &["date", "day", "startdate"];
const ENDS: &[&str] = &[
    "until",
    "end",
    "ended",
    "endedat",
    "endsat",
    "finish",
    "finished",
    "to",
    "endtime",
    "enddate",
    "resolved",
    "resolvedat",
    "resolvedon",
    "closed",
    "closedat",
];
const TEXTS: &[&str] = &[
    "text",
    "message",
    "event",
    "what",
    "whathappened",
    "summary",
    "description",
    "title",
    "note",
    "action",
    "content",
    "shortdescription",
];
const AUTHORS: &[&str] = &["author", "who", "user", "by", "from", "owner", "name"];
const LINKS: &[&str] = &["link", "url", "permalink", "address"];

pub(super) fn read(text: &str, parser: TimestampParser, out: &mut Collector<'_>) -> Option<()> {
    let (columns, body) = find_header(text, parser)?;
    // Citations count the rows without content too.
    let rows = (0..).zip(list_rows(body, &columns.format)).skip(1);
    for (index, row) in rows.filter(|(_, row)| row.has_content()) {
        match columns.parse_row(&row.cells, parser) {
            Ok((timestamp, entry)) => out.add(timestamp, Entry { index, ..entry }),
            Err(reason) => out.skip(index, reason),
        }
    }
    let is_empty = out.overview.count + out.overview.left_out == 0;
    if is_empty {
        out.overview.warnings.push("The table has no rows.".to_owned());
    }
    (is_empty || out.overview.count > 0).then_some(())
}

/// Returns the columns and the text from the header on.
fn find_header(text: &str, parser: TimestampParser) -> Option<(Columns, &str)> {
    let mut end = 0;
    text.split_inclusive('\n').take(MAX_TITLE_LINES).find_map(|line| {
        let body = text.get(end..)?;
        end += line.len();
        let line = Some(line).filter(|line| line.len() <= MAX_HEADER_BYTES)?;
        let candidates =
            b"|\t;,".iter().filter_map(|separator| Columns::parse(line, *separator, parser));
        Some((candidates.max_by_key(|columns| columns.names.len())?, body))
    })
}

/// The positions of the known columns.
struct Columns {
    format: Format,
    names: Vec<String>,
    /// The zone in a header such as `time (UTC)`; may be empty.
    zone: String,
    zone_column: Option<usize>,
    start: usize,
    day: Option<usize>,
    end: Option<usize>,
    text: Option<usize>,
    author: Option<usize>,
    link: Option<usize>,
}

impl Columns {
    fn parse(line: &str, separator: u8, parser: TimestampParser) -> Option<Self> {
        let format = Format::Delimited(separator);
        let header = list_rows(line, &format).next()?.cells;
        // `Date,2026-09-10` is a note above the table.
        if header.len() < 2 || header.iter().any(|cell| parser.starts_like_time(cell)) {
            return None;
        }
        let (keys, zones): (Vec<String>, Vec<String>) = header.iter().map(split_header).unzip();
        let find = |known: &[&str]| {
            known.iter().find_map(|known| keys.iter().position(|key| key == known))
        };
        let start = find(TIMES).or(find(DAYS))?;
        let name =
            |cell: &str| cell.split('(').next().unwrap_or_default().trim().to_ascii_lowercase();
        Some(Self {
            format,
            names: header.iter().map(name).collect(),
            zone: zones.get(start)?.clone(),
            zone_column: find(&["timezone", "tz"]),
            start,
            day: find(DAYS),
            end: find(ENDS),
            text: find(TEXTS),
            author: find(AUTHORS),
            link: find(LINKS),
        })
    }

    /// Fails with the reason for skipping the row.
    fn parse_row(
        &self,
        row: &StringRecord,
        parser: TimestampParser,
    ) -> Result<(Timestamp, Entry), &'static str> {
        let cell = |position: Option<usize>| {
            position.and_then(|position| row.get(position)).unwrap_or_default()
        };
        let parse_time = |value: &str| {
            // The date and time may be in separate columns.
            let timestamp = parser
                .parse(value)
                .or_else(|| parser.parse(&format!("{} {value}", cell(self.day))))?;
            Some(timestamp.apply_zone(cell(self.zone_column)).0.apply_zone(&self.zone).0)
        };
        let timestamp = parse_time(cell(Some(self.start))).ok_or("without a readable time")?;
        let known = [Some(self.start), self.day, self.end, self.author, self.link];
        let text = match self.text {
            Some(_) => shorten(cell(self.text)),
            None => shorten(&format_other_columns(&self.names, row, &known)),
        };
        if text.is_empty() {
            return Err("without text");
        }
        let end = Some(cell(self.end)).filter(|end| !end.is_empty());
        let until = end.and_then(|text| {
            let end = parse_time(text)?.at;
            // An end without a date that precedes the start is on the next day.
            let is_next_day = end < timestamp.at && parser.parse(text).is_none();
            Some(if is_next_day { end.plus_secs(86_400) } else { end })
        });
        let until = until.filter(|until| *until > timestamp.at);
        let (who, link) = (shorten(cell(self.author)), sanitize_url(cell(self.link)));
        Ok((timestamp, Entry { until, text, who, link, ..timestamp.to_entry() }))
    }
}

/// Splits `Created At (UTC)` or `created_at_utc` into the key `createdat` and a zone.
fn split_header(name: &str) -> (String, String) {
    let is_zone =
        |text: &str| written::zone(text).is_some() || written::ambiguous_zone(text).is_some();
    let (name, zone) = name
        .split_once(['(', '['])
        .or_else(|| name.rsplit_once([' ', '_']).filter(|(_, last)| is_zone(last)))
        .unwrap_or((name, ""));
    let zone = zone.trim_end_matches([')', ']']).trim();
    let offset = read_offset(zone).filter(|_| !zone.is_empty());
    let key = name.chars().filter(|ch| ch.is_alphanumeric()).collect::<String>().to_lowercase();
    (key, offset.map_or_else(|| zone.to_owned(), |mins| Zone::fixed(mins).name))
}

/// Formats the unrecognised columns of a row with their names.
fn format_other_columns(names: &[String], row: &StringRecord, known: &[Option<usize>]) -> String {
    let cells = names
        .iter()
        .zip(row)
        .enumerate()
        .filter(|(position, (_, cell))| !known.contains(&Some(*position)) && !cell.is_empty());
    cells.map(|(_, (name, cell))| format!("{name} {cell}")).collect::<Vec<_>>().join(", ")
}
