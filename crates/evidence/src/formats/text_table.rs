//! Splits delimited and aligned text into rows, for tools' replies, entries and calculations.
//!
//! Each caller decides where its table starts and how uneven it may be. This module decides what the
//! cells are, which lines are only drawn, and whether the first row names the columns.

mod aligned;
mod header;

pub use aligned::Alignment;
pub use header::FirstRow;
pub(crate) use header::{MAX_NAME_BYTES, is_among, is_name};

use csv::{ReaderBuilder, StringRecord};

const FENCES: [&str; 4] = ["```", "~~~", "{code}", "{noformat}"];

/// What follows the fence of a code block, such as its language. `None` if the line starts with none.
pub(crate) fn strip_fence(line: &str) -> Option<&str> {
    FENCES.iter().find_map(|fence| line.trim_start().strip_prefix(fence))
}

#[derive(Clone, Debug)]
pub enum Format {
    /// This byte separates the cells, which may be quoted as in CSV.
    Delimited(u8),
    Aligned(Alignment),
}

#[derive(Debug)]
pub struct Row {
    /// The cells have no spaces around them. A line that is out of alignment is a single cell.
    pub cells: StringRecord,
    /// Where the row starts in the text, in bytes.
    pub start: usize,
    /// How many lines of the text precede the row.
    pub lines_above: u64,
    /// Whether an empty line or a row without values precedes the row.
    pub follows_gap: bool,
}

impl Row {
    /// The first cell with a value.
    pub fn first(&self) -> &str {
        self.cells.iter().find(|text| !text.is_empty()).unwrap_or_default()
    }

    pub fn count_filled(&self) -> usize {
        self.cells.iter().filter(|text| !text.is_empty()).count()
    }

    /// The number of cells up to the last with a value.
    pub fn extent(&self) -> usize {
        self.cells.len() - self.cells.iter().rev().take_while(|text| text.is_empty()).count()
    }

    /// False for a blank row, a rule and the fence of a code block.
    pub fn has_content(&self) -> bool {
        let text = self.cells.as_slice();
        let is_fence = self.cells.len() == 1 && strip_fence(text).is_some();
        !text.is_empty() && !is_fence && !self.is_rule()
    }

    /// Whether the row is a drawn line. One or two dashes are a missing value, except directly
    /// below a header.
    pub(crate) fn is_rule(&self) -> bool {
        if !self.cells.as_slice().chars().all(|letter| "-:+ ".contains(letter)) {
            return false;
        }
        let is_markdown = self.cells.get(0) == Some("") && self.extent() < self.cells.len();
        let dashes = match self.lines_above {
            1 if is_markdown => "-",
            1 if self.cells.len() > 1 => "--",
            _ => "---",
        };
        self.cells.iter().any(|cell| cell.contains(dashes))
    }
}

/// Lists all rows, including the header and those without content. An empty line is no row.
pub fn list_rows<'a>(text: &'a str, format: &Format) -> Box<dyn Iterator<Item = Row> + 'a> {
    match format {
        Format::Delimited(separator) => Box::new(list_delimited_rows(text, *separator)),
        Format::Aligned(alignment) => Box::new(alignment.clone().list_rows(text)),
    }
}

fn list_delimited_rows(text: &str, separator: u8) -> impl Iterator<Item = Row> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true);
    let mut follows_blank = false;
    builder.from_reader(text.as_bytes()).into_records().flatten().filter_map(move |mut cells| {
        // The position of a record is before the line breaks that the reader skips.
        let position = cells.position()?;
        let (above, rest) = text.split_at_checked(usize::try_from(position.byte()).ok()?)?;
        let breaks = rest.bytes().take_while(|byte| matches!(byte, b'\r' | b'\n'));
        let start = above.len() + breaks.clone().count();
        let line_ends = breaks.filter(|byte| *byte == b'\n').count();
        let lines_above = position.line() - 1 + line_ends as u64;
        let follows_gap = follows_blank || line_ends > usize::from(above.ends_with('\r'));
        // Trimming copies the record, and most rows have nothing to trim.
        if cells.iter().any(|cell| cell.trim().len() < cell.len()) {
            cells.trim();
        }
        follows_blank = cells.as_slice().is_empty();
        Some(Row { cells, start, lines_above, follows_gap })
    })
}

/// Whether a line is the count that a database client prints below a table.
pub fn is_row_count(line: &str) -> bool {
    line.trim().trim_start_matches('(').split_once(" row").is_some_and(|(count, rest)| {
        let rest = rest.trim_start_matches('s');
        count.parse::<u64>().is_ok() && (rest == ")" || rest.starts_with(" in set"))
    })
}
