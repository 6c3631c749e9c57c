//! Reads entries from a delimited table with a column of times.
//!
//! The column is known by a usual name, or else by its values. Stored citations count the rows of
//! the first kind of table and the lines of the second, so a name that is added would move them.

use super::overview::Collector;
use super::time_column::{Sample, TimeColumn};
use super::timestamp::{Timestamp, TimestampParser, take_sample};
use super::{Entry, LogTimeParser, sanitize_url, shorten};
use crate::formats::text_table::{Format, Row, list_rows};
use crate::time::{Zone, read_offset, written};
use csv::StringRecord;

pub(super) const FORM: &str = "CSV";
/// Among separators that give equally many columns, the last wins.
const SEPARATORS: [u8; 4] = *b"|\t;,";
/// This many rows show which column holds times.
const SAMPLE_ROWS: usize = 50;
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

pub(super) fn read_by_names(
    text: &str,
    parser: TimestampParser,
    out: &mut Collector<'_>,
) -> Option<()> {
    let (columns, body) = list_starts(text).find_map(|body| {
        let find = |header: &StringRecord, _: &Format| {
            let day = find_name(header, DAYS);
            Some(TimeColumn { start: find_name(header, TIMES).or(day)?, day })
        };
        Some((Columns::parse(body, parser, find)?, body))
    })?;
    // Citations count the rows without content too.
    read_rows(&columns, (0..).zip(list_rows(body, &columns.format)), parser, out)
}

pub(super) fn read_by_values(
    text: &str,
    parser: TimestampParser,
    out: &mut Collector<'_>,
) -> Option<()> {
    let mut timed_lines = 0;
    // A title may say when the table was exported, but a log that quotes a table remains a log.
    let is_above_log = |body: &&str| {
        let line = body.lines().next().unwrap_or_default();
        timed_lines += usize::from(LogTimeParser(parser).parse(line).is_some());
        timed_lines <= 1 && !parser.starts_like_time(line)
    };
    let (columns, body) = list_starts(text).take_while(is_above_log).find_map(|body| {
        let find = |header: &StringRecord, format: &Format| {
            let rows = list_rows(take_sample(body), format).skip(1).filter(Row::has_content);
            let rows: Vec<Row> = rows.take(SAMPLE_ROWS).collect();
            Sample { header, rows: &rows, format }.find_time_column(parser)
        };
        Some((Columns::parse(body, parser, find)?, body))
    })?;
    // Citations count from the first line that is not blank.
    let header_line = text.strip_suffix(body)?.trim_start().matches('\n').count() as u64 + 1;
    let number = |row: Row| (u32::try_from(header_line + row.lines_above).unwrap_or(u32::MAX), row);
    read_rows(&columns, list_rows(body, &columns.format).map(number), parser, out)
}

/// `rows` start with the header, and each has the number by which it is cited.
fn read_rows(
    columns: &Columns,
    rows: impl Iterator<Item = (u32, Row)>,
    parser: TimestampParser,
    out: &mut Collector<'_>,
) -> Option<()> {
    for (index, row) in rows.skip(1).filter(|(_, row)| row.has_content()) {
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

/// The text from each line on that may be the header.
fn list_starts(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').take(MAX_TITLE_LINES).scan(0, move |start: &mut usize, line| {
        let body = text.get(*start..)?;
        *start += line.len();
        Some(body)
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
    /// Reads the first line of `body` as a header, with the separator that gives the most columns.
    fn parse(
        body: &str,
        parser: TimestampParser,
        find_time: impl Fn(&StringRecord, &Format) -> Option<TimeColumn>,
    ) -> Option<Self> {
        let line =
            body.split_inclusive('\n').next().filter(|line| line.len() <= MAX_HEADER_BYTES)?;
        let parse_with = |separator: u8| {
            let format = Format::Delimited(separator);
            let header = list_rows(line, &format).next()?.cells;
            // `Date,2026-09-10` is a note above the table.
            if header.len() < 2 || header.iter().any(|cell| parser.starts_like_time(cell)) {
                return None;
            }
            let time = find_time(&header, &format)?;
            Self::new(&header, format, &time)
        };
        let separators = SEPARATORS.into_iter().filter(|byte| line.as_bytes().contains(byte));
        separators.filter_map(parse_with).max_by_key(|columns| columns.names.len())
    }

    fn new(header: &StringRecord, format: Format, time: &TimeColumn) -> Option<Self> {
        let name =
            |cell: &str| cell.split('(').next().unwrap_or_default().trim().to_ascii_lowercase();
        let (_, zone) = split_header(header.get(time.start)?);
        Some(Self {
            format,
            names: header.iter().map(name).collect(),
            zone,
            zone_column: find_name(header, &["timezone", "tz"]),
            start: time.start,
            day: time.day,
            end: find_name(header, ENDS),
            text: find_name(header, TEXTS),
            author: find_name(header, AUTHORS),
            link: find_name(header, LINKS),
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

/// The position of the column with the earliest of the `known` names.
fn find_name(header: &StringRecord, known: &[&str]) -> Option<usize> {
    let keys: Vec<String> = header.iter().map(|name| split_header(name).0).collect();
    known.iter().find_map(|known| keys.iter().position(|key| key == known))
}

/// Whether the whole name is a usual one of a time.
pub(super) fn is_time_name(name: &str) -> bool {
    let (key, _) = split_header(name);
    [TIMES, DAYS, ENDS].iter().any(|known| known.contains(&key.as_str()))
}

/// Whether a word of the name is, as in `updated_at`.
pub(super) fn mentions_time(name: &str) -> bool {
    let mut words = name.split(|letter: char| !letter.is_alphabetic());
    words.any(|word| TIMES.iter().any(|known| known.eq_ignore_ascii_case(word)))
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
