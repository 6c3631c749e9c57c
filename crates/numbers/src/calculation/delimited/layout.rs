//! Finds the format and the header of a table, below any titles and comments.

use crate::calculation::column::{is_placeholder, looks_numeric};
use crate::calculation::quantity::looks_like_quantity;
use crate::calculation::times::looks_like_time;
use evidence::formats::text_table::{Alignment, Format, Row, list_rows};
use file_readers::files::report::{FileAnalysis, Report};
use file_readers::input::text::{starts_with_any, truncate};
use file_readers::input::{Input, strip_framing};
use file_readers::logs::header::Header;

/// Among equally good separators, the last wins.
const SEPARATORS: &[u8] = b"|,;\t";
const SAMPLE_BYTES: usize = 1024 * 1024;
const MAX_TITLE_ROWS: usize = 30;
const SAMPLE_ROWS: usize = MAX_TITLE_ROWS + 40;
const MAX_HEADER_CHARS: usize = 100;

#[derive(Debug)]
pub(in crate::calculation) struct Layout {
    pub format: Format,
    /// Where the header begins, in bytes.
    pub start: usize,
    pub title_lines: usize,
}

impl Layout {
    /// `None` unless the text has a row of names, and the rows below have as many fields. A file
    /// that is named as a table may have a single column, and uneven rows.
    pub fn find(input: &Input<'_>, analysis: &FileAnalysis) -> Option<Self> {
        let (text, name) =
            (truncate(input.peek(), SAMPLE_BYTES), input.options.name.to_lowercase());
        let is_named = name.contains(".csv") || name.contains(".tsv");
        if !is_named && let Some(layout) = Self::find_drawn(text, input) {
            return Some(layout);
        }
        let timed_lines = text.lines().take(SAMPLE_ROWS).filter(|line| input.times.has_time(line));
        let may_have_title = match analysis.report {
            Report::Entries(_) | Report::Text {} => true,
            // A title that says when the table was exported can make it pass for a log.
            Report::Log(_) => is_named || timed_lines.count() == 1,
            _ => is_named,
        };
        let first = strip_framing(text).lines().next()?;
        if first.starts_with(['{', '[']) {
            return None;
        }
        // Excel's way to state the separator.
        let stated = first.trim_matches('"').strip_prefix("sep=").and_then(|it| it.bytes().next());
        let skipped = text.find(first)? + if stated.is_some() { first.len() } else { 0 };
        let skipped = if stated.is_some() { skipped } else { find_line_start(text, skipped) };
        let body = text.get(skipped..)?;
        let rate = |&separator: &u8| {
            let format = Format::Delimited(separator);
            let rows: Vec<Row> =
                list_rows(body, &format).filter(Row::has_content).take(SAMPLE_ROWS).collect();
            let index = if may_have_title { find_header(&rows) } else { 0 };
            let (header, below) = rows.get(index..)?.split_first()?;
            let width = header.cells.len();
            let is_even = |row: &&Row| row.cells.len() == width;
            let even = below.iter().filter(is_even).count();
            let is_table = match index {
                _ if is_named => index == 0 || !is_split_data(header),
                0 => width > 1 && has_plain_names(header) && 2 * even > below.len(),
                _ => {
                    has_plain_names(header)
                        && !is_split_data(header)
                        && below.iter().filter(|row| has_number(row)).count() > 1
                        && 2 * below.iter().take_while(is_even).count() > below.len()
                }
            };
            let line = body.get(header.start..)?.trim_start().lines().next()?;
            let fits = header.cells.iter().all(|name| name.len() <= MAX_HEADER_CHARS);
            let layout = Self { format, start: skipped + header.start, title_lines: index };
            let score = (width > 1, 2 * even > below.len(), width, 100 * even / below.len().max(1));
            (is_table && fits && (is_named || width > 1) && !input.times.has_time(line))
                .then_some((score, layout))
        };
        let separators = if stated.is_some() { stated.as_slice() } else { SEPARATORS };
        separators.iter().filter_map(rate).max_by_key(|(score, _)| *score).map(|(_, layout)| layout)
    }

    /// `None` unless the file is one table that is aligned with spaces, below at most one title.
    pub(crate) fn find_aligned(input: &Input<'_>, analysis: &FileAnalysis) -> Option<Self> {
        if !matches!(analysis.report, Report::Text {}) {
            return None;
        }
        let text = input.peek();
        let lines = text.lines().filter(|line| !strip_framing(line).is_empty());
        lines.take(2).enumerate().find_map(|(title_lines, line)| {
            let format = Format::Aligned(Alignment::from_header(line)?);
            let layout = Self { format, start: text.find(line)?, title_lines };
            let body = text.get(layout.start..)?;
            let mut rows = layout.list_rows(body);
            let header = rows.next()?.cells;
            // `kubectl get all` prints several tables, each with its own header.
            let is_other_header = |row: &Row| {
                row.cells != header && Alignment::from_header(find_line(body, row)).is_some()
            };
            let is_table =
                rows.all(|row| row.cells.len() == header.len() && !is_other_header(&row));
            is_table.then_some(layout)
        })
    }

    pub fn is_aligned(&self) -> bool {
        matches!(self.format, Format::Aligned(_))
    }

    /// Lists the rows with content. A terminal's prompt may follow an aligned table.
    pub fn list_rows<'a>(&self, body: &'a str) -> impl Iterator<Item = Row> + use<'a> {
        let is_aligned = self.is_aligned();
        let is_prompt = move |row: &Row| {
            is_aligned && row.cells.len() == 1 && strip_framing(row.first()).is_empty()
        };
        list_rows(body, &self.format).filter(move |row| row.has_content() && !is_prompt(row))
    }

    /// Finds a table of `psql` or `mysql` by the rule below its header, whatever command is above it.
    fn find_drawn(text: &str, input: &Input<'_>) -> Option<Self> {
        let lines: Vec<&str> = text.split_inclusive('\n').take(MAX_TITLE_ROWS).collect();
        let is_header = |pair: &[&str]| match pair {
            [names, rule] => {
                let rule = rule.trim();
                names.contains('|')
                    && rule.contains("-+-")
                    && rule.chars().all(|ch| "-+".contains(ch))
                    && names.matches('|').count() == rule.matches('+').count()
            }
            _ => false,
        };
        let above = lines.get(..lines.windows(2).position(is_header)?)?;
        // A log that quotes a table remains a log.
        if above.iter().any(|line| Header::parse(line).has_time && input.times.has_time(line)) {
            return None;
        }
        let is_title = |line: &&&str| !line.trim().is_empty() && !line.starts_with('+');
        Some(Self {
            format: Format::Delimited(b'|'),
            start: above.iter().map(|line| line.len()).sum(),
            title_lines: above.iter().filter(is_title).count(),
        })
    }
}

pub(super) fn find_line<'a>(body: &'a str, row: &Row) -> &'a str {
    body.get(row.start..).and_then(|rest| rest.lines().next()).unwrap_or_default()
}

/// The start of the line that contains `position`. Starting there keeps the tab before an unnamed
/// first column.
fn find_line_start(text: &str, position: usize) -> usize {
    text.get(..position).and_then(|before| before.rfind('\n')).map_or(0, |end| end + 1)
}

/// Returns the position of the header: normally the first row that is as wide as the data, unless
/// that row belongs to a block of notes.
fn find_header(rows: &[Row]) -> usize {
    let extents = rows.iter().skip(rows.len() / 2).map(Row::extent);
    // The data's width is the most common one in the second half of the rows. A tie is broken by
    // counting all rows that have several values.
    let count = |extent: &usize| {
        let overall = rows.iter().filter(|row| row.count_filled() > 1 && row.extent() == *extent);
        (extents.clone().filter(|other| other == extent).count(), overall.count())
    };
    let extent = extents.clone().max_by_key(|extent| (count(extent), *extent)).unwrap_or(0);
    let is_wide = |row: &Row| row.extent() >= extent;
    let Some(first) = rows.iter().take(MAX_TITLE_ROWS).position(is_wide) else { return 0 };
    // Notes such as `Author,Ada` can be as wide as the table, but a gap or a comment ends them.
    for (index, window) in rows.windows(3).enumerate().take(MAX_TITLE_ROWS).skip(first) {
        let [above, row, below] = window else { break };
        if has_number(above) && !is_comment(above) {
            break;
        }
        let starts_table = is_wide(row) && has_only_names(row) && has_number(below);
        if starts_table && !is_comment(row) && (row.follows_gap || is_comment(above)) {
            return index + 1;
        }
    }
    // A header may leave its last columns unnamed.
    let is_data = rows.get(first).is_some_and(|row| !has_only_names(row) && !row.follows_gap);
    let is_short_header = |above: &usize| rows.get(*above).is_some_and(|it| it.count_filled() > 1);
    first.checked_sub(1).filter(|above| is_data && is_short_header(above)).unwrap_or(first)
}

fn is_comment(row: &Row) -> bool {
    row.first().len() > 1 && starts_with_any(row.first(), &["#", "//"])
}

fn has_number(row: &Row) -> bool {
    row.cells.iter().any(looks_like_quantity)
}

fn has_only_names(row: &Row) -> bool {
    let is_value =
        |text| looks_like_quantity(text) || looks_like_time(text) || is_placeholder(text);
    !row.cells.iter().any(|text| !text.is_empty() && is_value(text))
}

fn has_plain_names(row: &Row) -> bool {
    !row.cells.iter().any(|name| looks_numeric(name) || name.contains('='))
}

/// Whether this is a row of data that was split at a decimal comma.
fn is_split_data(row: &Row) -> bool {
    looks_numeric(row.first()) || row.cells.as_slice().contains([';', '\t', '|'])
}
