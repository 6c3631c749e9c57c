//! Reads CSV, and tables whose cells are separated by tabs, semicolons or bars.
//!
//! Nothing names a reply as a table, so it must be a strict one: a header of short names, then rows
//! that all have as many cells. A few lines of prose may precede it, or follow after a gap. For
//! example, `Pods:`, `pod,restarts` and `a,3` are a line of prose and one record.

use super::aligned;
use super::document::{MAX_PROSE_LINES, is_fence};
use crate::json::Json;
use csv::{ReaderBuilder, StringRecord, Trim};
use std::collections::BTreeSet;

const SEPARATORS: [u8; 4] = *b"\t|,;";
/// How many lines may precede the header. Each is tried as one.
const MAX_TITLE_LINES: usize = 4;
/// A longer name, or one of more words, is a sentence or a value.
pub(super) const MAX_NAME_BYTES: usize = 100;
const MAX_NAME_WORDS: usize = 3;
/// Each cell becomes a value in memory. A larger table is read as text.
pub(super) const MAX_CELLS: usize = 1_000_000;

pub(super) struct Delimited<'a> {
    pub records: Records,
    pub prose: Vec<&'a str>,
}

/// The rows of a table. A record repeats the names of all columns, so each is made only when it is read.
pub(super) struct Records {
    names: Vec<String>,
    /// Row by row.
    cells: StringRecord,
}

impl Records {
    pub fn new(names: &[&str]) -> Self {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        Self { names, cells: StringRecord::new() }
    }

    pub fn is_empty(&self) -> bool {
        self.cells.is_empty()
    }

    pub fn is_full(&self) -> bool {
        self.cells.len() > MAX_CELLS
    }

    /// `row` must have a cell for each name. Further cells are ignored.
    pub fn push<'a>(&mut self, row: impl Iterator<Item = &'a str>) {
        self.cells.extend(row.take(self.names.len()));
    }

    /// Objects whose members are text, or null for an empty cell.
    pub fn list(&self) -> impl ExactSizeIterator<Item = Json> + Clone {
        let starts = (0..self.cells.len()).step_by(self.names.len().max(1));
        starts.map(move |start| {
            let to_member = |(name, position): (&String, usize)| {
                let cell = self.cells.get(position).filter(|cell| !cell.is_empty());
                (name.clone(), cell.map_or(Json::Null, |cell| Json::Text(cell.to_owned())))
            };
            Json::Object(self.names.iter().zip(start..).map(to_member).collect())
        })
    }
}

pub(super) fn read(text: &str) -> Option<Delimited<'_>> {
    let is_prose = |line: &&str| !line.trim().is_empty() && !is_fence(line);
    let mut start = 0;
    for line in text.split_inclusive('\n').take(MAX_TITLE_LINES + 1) {
        let (above, rest) = text.split_at(start);
        start += line.len();
        let (body, below) = rest.split_at(find_gap(rest));
        let around = above.lines().chain(below.lines()).filter(is_prose);
        let prose: Vec<&str> = around.take(MAX_PROSE_LINES + 1).collect();
        if prose.len() > MAX_PROSE_LINES {
            continue;
        }
        // More than a title may be another table, as in the output of `kubectl get all`.
        if prose.len() <= 1
            && let Some(records) = aligned::read_records(body)
        {
            return Some(Delimited { records, prose });
        }
        for separator in SEPARATORS.into_iter().filter(|byte| line.as_bytes().contains(byte)) {
            // Otherwise a row could pass for the header of those below it.
            let is_row = |title: &str| {
                title.contains(char::from(separator)) && !title.trim_end().ends_with(':')
            };
            let has_rows_above = above.lines().any(is_row);
            // Sentences put a space after these.
            let is_sentence =
                matches!(separator, b',' | b';') && (line.contains(", ") || line.contains("; "));
            if !has_rows_above
                && !is_sentence
                && let Some(records) = read_records(body, separator)
            {
                return Some(Delimited { records, prose });
            }
        }
    }
    None
}

/// Where the first blank line or fence starts that is not within a quoted cell.
fn find_gap(text: &str) -> usize {
    let mut end = 0;
    let mut is_quoted = false;
    for line in text.split_inclusive('\n') {
        if !is_quoted && (line.trim().is_empty() || is_fence(line)) {
            break;
        }
        is_quoted ^= line.matches('"').count() % 2 == 1;
        end += line.len();
    }
    end
}

fn read_records(body: &str, separator: u8) -> Option<Records> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true).trim(Trim::All);
    builder.quoting(separator != b'|');
    let mut rows = builder.from_reader(body.as_bytes()).into_records();
    let header = rows.next()?.ok()?;
    // Markdown draws a bar at both ends of each row.
    let margin = usize::from(separator == b'|' && header.get(0) == Some(""));
    let width =
        header.len().checked_sub(2 * margin).filter(|width| (2..MAX_CELLS).contains(width))?;
    let names: Vec<&str> = header.iter().skip(margin).take(width).collect();
    let are_distinct = names.iter().collect::<BTreeSet<_>>().len() == width;
    let has_margins = header.iter().skip(margin + width).all(str::is_empty);
    if !are_distinct || !has_margins || !names.iter().all(|name| is_name(name)) {
        return None;
    }
    let mut records = Records::new(&names);
    for (position, row) in rows.enumerate() {
        let row = row.ok()?;
        if position == 0 && is_rule(&row, margin > 0) {
            continue;
        }
        let mut margins = row.iter().take(margin).chain(row.iter().skip(margin + width));
        let is_even = row.len() == header.len() && margins.all(str::is_empty);
        if !is_even || records.is_full() {
            return None;
        }
        records.push(row.iter().skip(margin));
    }
    // A header alone cannot be told from a line of text.
    if records.is_empty() { None } else { Some(records) }
}

pub(super) fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || "_@%".contains(first))
        && text.len() <= MAX_NAME_BYTES
        && text.split_whitespace().count() <= MAX_NAME_WORDS
        && !text.contains([':', '=', '"', '{'])
}

/// The line that is drawn below a header. Outside Markdown, single dashes are missing values.
fn is_rule(row: &StringRecord, is_markdown: bool) -> bool {
    let dashes = if is_markdown { "-" } else { "--" };
    let text = row.as_slice();
    row.iter().any(|cell| cell.contains(dashes))
        && text.chars().all(|letter| "-:+ ".contains(letter))
}
