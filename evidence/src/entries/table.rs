//! Parses CSV and similar delimited text with a header row.

use super::timestamp::{Days, Stamp};
use super::{Entry, address, short};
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
const PEOPLE: [&str; 7] = ["author", "who", "user", "by", "from", "owner", "name"];
const LINKS: [&str; 4] = ["link", "url", "permalink", "address"];

pub(super) fn read(text: &str, days: Days, visit: &mut dyn FnMut(Entry)) -> Option<usize> {
    let head = text.lines().next()?;
    let separator = [b',', b';', b'\t']
        .into_iter()
        .max_by_key(|byte| head.bytes().filter(|found| found == byte).count())?;
    // A large one-line file, such as compact JSON, would become millions of column names.
    if head.len() > MAX_HEADER_BYTES {
        return None;
    }
    let mut reader =
        ReaderBuilder::new().delimiter(separator).flexible(true).from_reader(text.as_bytes());
    let names: Vec<String> = reader.headers().ok()?.iter().map(plain_name).collect();
    let column =
        |known: &[&str]| known.iter().find_map(|known| names.iter().position(|name| name == known));
    let (time, day) = (column(&TIMES), column(&["date", "day"]));
    let first = time.or(day)?;
    let (end, text, who, link) = (column(&ENDS), column(&TEXTS), column(&PEOPLE), column(&LINKS));
    // A header such as `time (UTC)` sets the zone for all rows.
    let zone = reader.headers().ok()?.get(first).and_then(|name| name.split(['(', ')']).nth(1));
    let offset_mins = zone.filter(|zone| !zone.trim().is_empty()).and_then(read_offset);

    let mut left_out = 0;
    for (index, row) in (1..).zip(reader.records()) {
        let Ok(row) = row else {
            left_out += 1;
            continue;
        };
        let cell = |place: Option<usize>| {
            place.and_then(|place| row.get(place)).unwrap_or_default().trim()
        };
        let parse_stamp = |place: Option<usize>| {
            let written = cell(place);
            // The date and time may be in separate columns.
            let stamp =
                days.read(written).or_else(|| days.read(&format!("{} {written}", cell(day))))?;
            match offset_mins.filter(|_| !stamp.zoned) {
                Some(mins) => Some(Stamp {
                    at: stamp.at.plus_secs(-60 * i64::from(mins)),
                    zoned: true,
                    ..stamp
                }),
                None => Some(stamp),
            }
        };
        let content = if text.is_some() {
            cell(text).to_owned()
        } else {
            rest(&names, &row, &[time, day, end, who, link])
        };
        match parse_stamp(Some(first)).filter(|_| !content.trim().is_empty()) {
            Some(stamp) => {
                // An end without a date that precedes the start is on the next day.
                let next_day = |at: Micros| {
                    if at < stamp.at && days.read(cell(end)).is_none() {
                        at.plus_secs(86_400)
                    } else {
                        at
                    }
                };
                let until =
                    parse_stamp(end).map(|end| next_day(end.at)).filter(|end| *end > stamp.at);
                let (who, link) = (short(cell(who)), address(cell(link)));
                visit(Entry { index, until, text: short(&content), who, link, ..stamp.entry() });
            }
            None => left_out += 1,
        }
    }
    Some(left_out)
}

fn plain_name(name: &str) -> String {
    name.split('(').next().unwrap_or_default().trim().to_ascii_lowercase()
}

/// Formats the unrecognised columns of a row with their names.
fn rest(names: &[String], row: &StringRecord, known: &[Option<usize>]) -> String {
    let cells = names
        .iter()
        .zip(row)
        .enumerate()
        .filter(|(place, (_, cell))| !known.contains(&Some(*place)) && !cell.trim().is_empty());
    cells.map(|(_, (name, cell))| format!("{name} {}", cell.trim())).collect::<Vec<_>>().join(", ")
}
