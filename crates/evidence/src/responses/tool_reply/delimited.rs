//! Finds a delimited or aligned table in the text of a reply.
//!
//! Nothing names a reply as a table, so it must be a strict one: a certain header, then rows
//! that all have as many cells. A few lines of prose may precede it, or follow after a gap. For
//! example, `Pods:`, `pod,restarts` and `a,3` are a line of prose and one record.

pub(super) use crate::formats::text_table::MAX_NAME_BYTES;

use super::document::{MAX_PROSE_LINES, is_fence};
use crate::formats::json::Json;
use crate::formats::text_table::{Alignment, FirstRow, Format, is_name, is_row_count, list_rows};
use csv::StringRecord;
use std::collections::BTreeSet;

const SEPARATORS: [u8; 4] = *b"\t|,;";
/// How many lines may precede the header. Each is tried as one.
const MAX_TITLE_LINES: usize = 4;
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
    let is_prose = |line: &&str| line.contains(char::is_alphanumeric) && !is_fence(line);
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
            && let Some(alignment) = Alignment::from_header(line)
            && alignment.split(above).is_none()
            && let Some(records) = read_records(body, &Format::Aligned(alignment))
        {
            return Some(Delimited { records, prose });
        }
        for separator in SEPARATORS.into_iter().filter(|byte| line.as_bytes().contains(byte)) {
            // Look for rows above this line, so that a row of data is not mistaken for the header.
            let is_row = |title: &str| {
                title.contains(char::from(separator)) && !title.trim_end().ends_with(':')
            };
            let has_rows_above = above.lines().any(is_row);
            // Sentences put a space after these.
            let is_sentence =
                matches!(separator, b',' | b';') && (line.contains(", ") || line.contains("; "));
            if !has_rows_above
                && !is_sentence
                && let Some(records) = read_records(body, &Format::Delimited(separator))
            {
                return Some(Delimited { records, prose });
            }
        }
    }
    None
}

/// Where the first blank line, fence or count of rows starts that is not within a quoted cell.
fn find_gap(text: &str) -> usize {
    let mut end = 0;
    let mut is_quoted = false;
    for line in text.split_inclusive('\n') {
        if !is_quoted && (line.trim().is_empty() || is_fence(line) || is_row_count(line)) {
            break;
        }
        is_quoted ^= line.matches('"').count() % 2 == 1;
        end += line.len();
    }
    end
}

fn read_records(body: &str, format: &Format) -> Option<Records> {
    let mut rows = list_rows(body, format).filter(|row| !row.is_rule()).map(|row| row.cells);
    let header = rows.next()?;
    // Markdown draws a bar at both ends of each row.
    let margin =
        usize::from(matches!(format, Format::Delimited(b'|')) && header.get(0) == Some(""));
    let width =
        header.len().checked_sub(2 * margin).filter(|width| (2..MAX_CELLS).contains(width))?;
    let names: Vec<&str> = header.iter().skip(margin).take(width).collect();
    let are_distinct = names.iter().collect::<BTreeSet<_>>().len() == width;
    let has_margins = header.iter().skip(margin + width).all(str::is_empty);
    let is_header = are_distinct
        && has_margins
        && names.iter().all(|name| is_name(name))
        && FirstRow::judge(body, format) == FirstRow::Names;
    if !is_header {
        return None;
    }
    let mut cells = StringRecord::new();
    for row in rows {
        let mut margins = row.iter().take(margin).chain(row.iter().skip(margin + width));
        let is_even = row.len() == header.len() && margins.all(str::is_empty);
        if !is_even || cells.len() > MAX_CELLS {
            return None;
        }
        cells.extend(row.iter().skip(margin).take(width));
    }
    let names = names.into_iter().map(str::to_owned).collect();
    // A header alone cannot be told from a line of text.
    if cells.is_empty() { None } else { Some(Records { names, cells }) }
}
