//! Parses CSV and similar delimited text with a header row.

use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, sanitize_url, shorten};
use crate::time::{Micros, read_offset};
use csv::{ReaderBuilder, StringRecord};

const MAX_HEADER_BYTES: usize = 1024 * 1024;

/// Column names, in lower case and without bracketed suffixes.
const TIMES: [&str; 13] = [
    "@timestamp",
    "timestamp",
    "time",
    "datetime",
    "when",
    "at",
    "start",
    "started",
    "started at",
    "begin",
    "occurred",
    "created",
    "created_at",
];
const ENDS: [&str; 8] =
    ["until", "end", "ended", "ended at", "finish", "finished", "to", "end time"];
const TEXTS: [&str; 10] = [
    "text",
    "message",
    "event",
    "what",
    "what happened",
    "summary",
    "description",
    "title",
    "note",
    "action",
];
const AUTHORS: [&str; 7] = ["author", "who", "user", "by", "from", "owner", "name"];
const LINKS: [&str; 4] = ["link", "url", "permalink", "address"];

pub(super) fn read(
    text: &str,
    parser: TimestampParser,
    visit: &mut dyn FnMut(Entry),
) -> Option<usize> {
    let header = text.lines().next()?;
    let separator = [b',', b';', b'\t']
        .into_iter()
        .max_by_key(|byte| header.bytes().filter(|found| found == byte).count())?;
    // A large one-line file, such as compact JSON, would become millions of column names.
    if header.len() > MAX_HEADER_BYTES {
        return None;
    }
    let mut reader =
        ReaderBuilder::new().delimiter(separator).flexible(true).from_reader(text.as_bytes());
    let names: Vec<String> = reader.headers().ok()?.iter().map(normalize_header).collect();
    let column =
        |known: &[&str]| known.iter().find_map(|known| names.iter().position(|name| name == known));
    let (time, day) = (column(&TIMES), column(&["date", "day"]));
    let first = time.or(day)?;
    let (end, text, who, link) = (column(&ENDS), column(&TEXTS), column(&AUTHORS), column(&LINKS));
    // A header such as `time (UTC)` sets the zone for all rows.
    let zone = reader.headers().ok()?.get(first).and_then(|name| name.split(['(', ')']).nth(1));
    let offset_mins = zone.filter(|zone| !zone.trim().is_empty()).and_then(read_offset);

    let mut skipped = 0;
    for (index, row) in (1..).zip(reader.records()) {
        let Ok(row) = row else {
            skipped += 1;
            continue;
        };
        let cell = |position: Option<usize>| {
            position.and_then(|position| row.get(position)).unwrap_or_default().trim()
        };
        let parse_time = |position: Option<usize>| {
            let value = cell(position);
            // The date and time may be in separate columns.
            let timestamp =
                parser.parse(value).or_else(|| parser.parse(&format!("{} {value}", cell(day))))?;
            match offset_mins.filter(|_| !timestamp.zoned) {
                Some(mins) => Some(Timestamp {
                    at: timestamp.at.plus_secs(-60 * i64::from(mins)),
                    zoned: true,
                    ..timestamp
                }),
                None => Some(timestamp),
            }
        };
        let content = if text.is_some() {
            cell(text).to_owned()
        } else {
            format_other_columns(&names, &row, &[time, day, end, who, link])
        };
        match parse_time(Some(first)).filter(|_| !content.trim().is_empty()) {
            Some(timestamp) => {
                // An end without a date that precedes the start is on the next day.
                let next_day = |at: Micros| {
                    if at < timestamp.at && parser.parse(cell(end)).is_none() {
                        at.plus_secs(86_400)
                    } else {
                        at
                    }
                };
                let until =
                    parse_time(end).map(|end| next_day(end.at)).filter(|end| *end > timestamp.at);
                let (who, link) = (shorten(cell(who)), sanitize_url(cell(link)));
                visit(Entry {
                    index,
                    until,
                    text: shorten(&content),
                    who,
                    link,
                    ..timestamp.to_entry()
                });
            }
            None => skipped += 1,
        }
    }
    Some(skipped)
}

fn normalize_header(name: &str) -> String {
    name.split('(').next().unwrap_or_default().trim().to_ascii_lowercase()
}

/// Formats the unrecognised columns of a row with their names.
fn format_other_columns(names: &[String], row: &StringRecord, known: &[Option<usize>]) -> String {
    let cells = names.iter().zip(row).enumerate().filter(|(position, (_, cell))| {
        !known.contains(&Some(*position)) && !cell.trim().is_empty()
    });
    cells.map(|(_, (name, cell))| format!("{name} {}", cell.trim())).collect::<Vec<_>>().join(", ")
}
