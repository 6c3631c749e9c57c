//! Excerpts of files and pasted texts that are not logs, and of plain lists.

use super::code::{MAX_HUNK_REACH, Row, excerpt_all, excerpt_items, excerpt_passage};
use super::{ClaimTerms, Excerpt, Selection, describe_count, describe_part};
use evidence::display::shorten;
use evidence::reading::Line;
use evidence::secrets::Masker;
use file_readers::input::text::{before, truncate};
use file_readers::input::{Input, Options};
use std::io::{self, Read};
use std::rc::Rc;
use views::proof::ProofContent;

/// The lines are held in memory, so a text is searched only this far.
const MAX_SEARCHED_LINES: u32 = 20_000;
/// The lines around a picked one that may be shown with it.
const MARGIN_LINES: u32 = 2;
/// The same within a hunk. The extra line shows whether the hunk goes on.
const HUNK_MARGIN_LINES: u32 = MAX_HUNK_REACH + 1;
/// A longer text is searched like any other, line by line.
const MAX_PROSE_LINES: u32 = 200;
const MAX_PARAGRAPH_BYTES: usize = 10_000;
/// Fewer lines may start with consecutive numbers by chance.
const MIN_LISTING_LINES: usize = 3;
const MAX_PATH_BYTES: usize = 300;
const MAX_QUOTED_LINES: usize = 6;
const MAX_QUOTED_CHARS: usize = 600;

/// `is_reported` says that someone typed or pasted the text, so that it may be prose. `None` if it is
/// empty, or the picked lines do not exist.
///
/// # Errors
/// Fails only if `source` does.
pub fn excerpt_text_file(
    source: &mut dyn Read,
    options: &Options,
    selection: &Selection,
    is_reported: bool,
) -> io::Result<Option<Excerpt>> {
    if let Some(limit) = selection.quoted_lines
        && selection.is_whole()
    {
        return quote_start(source, options, limit, is_reported);
    }
    let mut input = Input::open_verbatim(source, options)?;
    let last_needed = match selection.picked.last() {
        Some(last) => last.saturating_add(HUNK_MARGIN_LINES),
        None => MAX_SEARCHED_LINES,
    };
    let mut reader = RowReader::default();
    let mut masker = Masker::default();
    let mut rows = Vec::new();
    let mut prose = if is_reported { Some(Vec::new()) } else { None };
    let mut last_read = 0;
    let mut has_more = true;
    while has_more && last_read <= last_needed {
        has_more = input.read_chunk(|line| {
            last_read = line.number;
            let text = masker.mask(line.text);
            let row = reader.read(line.number, &text, selection.is_picked(line.number));
            let margin = if reader.hunk.is_some() { HUNK_MARGIN_LINES } else { MARGIN_LINES };
            if line.number <= last_needed && is_near_selection(selection, line.number, margin) {
                rows.extend(row);
            } else {
                reader.end_block();
            }
            if line.number > MAX_PROSE_LINES || !is_prose(line.text) {
                prose = None;
            }
            if let Some(lines) = &mut prose {
                lines.push((line.number, text.trim().to_owned()));
            }
            Ok(())
        })?;
    }
    if let Some(lines) = prose {
        return Ok(excerpt_prose(lines, selection));
    }
    // What is outside the hunks of a diff is its header.
    if selection.is_whole() && reader.has_hunks {
        rows.retain(|row| !row.path.is_empty());
    }
    adopt_line_numbers(&mut rows);
    let mut excerpt = excerpt_passage(&rows, selection);
    if let Some(excerpt) = &mut excerpt
        && selection.is_whole()
        && last_read > last_needed
    {
        let searched = describe_count(MAX_SEARCHED_LINES as usize, "line");
        excerpt.detail = format!("Only the first {searched} were searched");
    }
    Ok(excerpt)
}

/// The first `limit` lines. `None` if they are blank.
fn quote_start(
    source: &mut dyn Read,
    options: &Options,
    limit: usize,
    is_reported: bool,
) -> io::Result<Option<Excerpt>> {
    let mut input = Input::open_verbatim(source, options)?;
    let mut rows = Vec::new();
    let mut paragraphs = Vec::new();
    let mut masker = Masker::default();
    let mut is_all_prose = is_reported;
    let mut is_cut = false;
    let mut has_more = true;
    while has_more && !is_cut {
        has_more = input.read_chunk(|line| {
            let masked = masker.mask(line.text);
            let text = masked.trim();
            if rows.len() >= limit {
                is_cut |= !text.is_empty();
                return Ok(());
            }
            rows.push(Row::new(line.number, &masked));
            is_all_prose &= is_prose(line.text);
            if !text.is_empty() {
                paragraphs.push(shorten(text, MAX_QUOTED_CHARS));
            }
            Ok(())
        })?;
    }
    let detail =
        if is_cut { format!("First {}", describe_count(limit, "line")) } else { String::new() };
    if is_all_prose && !paragraphs.is_empty() {
        return Ok(Some(Excerpt::new(detail, ProofContent::Reported(paragraphs))));
    }
    adopt_line_numbers(&mut rows);
    Ok(excerpt_all(&rows, detail))
}

/// A listing of `cat -n` or `nl` starts each line with its number in the file, which then replaces
/// the number in the text.
fn adopt_line_numbers(rows: &mut [Row]) {
    fn split_number(text: &str) -> Option<(u32, &str)> {
        let text = text.trim_start();
        let (number, rest) = text.split_once([' ', '\t']).unwrap_or((text, ""));
        Some((number.parse().ok()?, rest))
    }
    let measure_offset = |row: &Row| {
        split_number(&row.text).map(|(number, _)| i64::from(number) - i64::from(row.index))
    };
    let offset = rows.first().and_then(measure_offset);
    if rows.len() < MIN_LISTING_LINES || offset.is_none() {
        return;
    }
    if rows.iter().any(|row| measure_offset(row) != offset) {
        return;
    }
    for row in rows {
        if let Some((number, text)) = split_number(&row.text) {
            row.number = Some(number);
            row.text = text.to_owned();
        }
    }
}

fn is_near_selection(selection: &Selection, number: u32, margin: u32) -> bool {
    let mut near = number.saturating_sub(margin)..=number.saturating_add(margin);
    selection.is_whole() || near.any(|number| selection.is_picked(number))
}

/// Code and the output of commands have indentation, columns or symbols, which need a fixed width.
fn is_prose(line: &str) -> bool {
    line.len() <= MAX_PARAGRAPH_BYTES
        && !line.trim_end().contains("   ")
        && !line.starts_with("  ")
        && !line.contains(['\t', '{', '}', '|', '=', '$'])
        && !line.contains("@@")
}

fn excerpt_prose(mut lines: Vec<(u32, String)>, selection: &Selection) -> Option<Excerpt> {
    lines.retain(|(number, text)| {
        !text.is_empty() && (selection.is_whole() || selection.is_picked(*number))
    });
    lines.first()?;
    let mut texts: Vec<String> = lines.into_iter().map(|(_, text)| text).collect();
    if !selection.is_whole() {
        let count = texts.len();
        let quoted = selection.keep_picked(texts);
        let detail = describe_part(quoted.len(), count, "cited line");
        return Some(Excerpt::new(detail, ProofContent::Reported(quoted)));
    }
    let length: usize = texts.iter().map(|text| text.chars().count()).sum();
    if texts.len() <= MAX_QUOTED_LINES && length <= MAX_QUOTED_CHARS {
        return Some(Excerpt::new(String::new(), ProofContent::Reported(texts)));
    }
    let sentences = texts.iter().flat_map(|text| text.split_inclusive(". "));
    texts = sentences.map(|sentence| shorten(sentence.trim(), MAX_QUOTED_CHARS)).collect();
    let mut chosen = selection.terms.choose_rows(&texts, MAX_QUOTED_LINES);
    if chosen.is_empty() && !selection.terms.is_empty() {
        return Some(Excerpt::without_match(describe_count(texts.len(), "sentence")));
    }
    if chosen.is_empty() {
        chosen = (0..texts.len().min(MAX_QUOTED_LINES)).collect();
    }
    chosen.sort_unstable();
    let detail = describe_part(chosen.len(), texts.len(), "sentence");
    let quoted = chosen.iter().filter_map(|position| texts.get(*position).cloned());
    Some(Excerpt::new(detail, ProofContent::Reported(quoted.collect())))
}

/// Reads lines, and recognizes the hunks of a unified diff among them.
#[derive(Default)]
struct RowReader {
    path: Rc<str>,
    block: u32,
    hunk: Option<Hunk>,
    has_hunks: bool,
}

/// The numbers of the next line, and how many lines are still to come.
struct Hunk {
    old: u32,
    new: u32,
    remaining: u32,
}

impl RowReader {
    /// `None` for the header of a hunk, unless it is picked.
    fn read(&mut self, index: u32, text: &str, is_picked: bool) -> Option<Row> {
        if let Some(row) = self.read_in_hunk(index, text) {
            return Some(row);
        }
        if self.hunk.take().is_some() {
            self.end_block();
        }
        if let Some(path) = text.strip_prefix("+++ ").or_else(|| text.strip_prefix("--- "))
            && path != "/dev/null"
        {
            let path = truncate(before(path, "\t"), MAX_PATH_BYTES);
            self.path = path.strip_prefix("b/").unwrap_or(path).into();
        }
        let row = Row { block: self.block, ..Row::new(index, text) };
        self.hunk = Hunk::parse(text).filter(|_| !self.path.is_empty());
        if self.hunk.is_none() {
            return Some(row);
        }
        self.has_hunks = true;
        self.end_block();
        is_picked.then_some(row)
    }

    /// Starts a new block, because the next row does not follow the last one.
    fn end_block(&mut self) {
        self.block = self.block.wrapping_add(1);
    }

    fn read_in_hunk(&mut self, index: u32, text: &str) -> Option<Row> {
        let hunk = self.hunk.as_mut().filter(|hunk| hunk.remaining > 0)?;
        let number = if text.starts_with('-') { hunk.old } else { hunk.new };
        let (old_lines, new_lines) = match text.bytes().next() {
            Some(b'+') => (0, 1),
            Some(b'-') => (1, 0),
            Some(b' ') | None => (1, 1),
            Some(b'\\') => return Some(Row { block: self.block, ..Row::new(index, "") }),
            Some(_) => return None,
        };
        hunk.old = hunk.old.saturating_add(old_lines);
        hunk.new = hunk.new.saturating_add(new_lines);
        hunk.remaining = hunk.remaining.saturating_sub(old_lines + new_lines);
        let row = Row::of_hunk(index, Some(number), text);
        Some(Row { path: Rc::clone(&self.path), block: self.block, ..row })
    }
}

impl Hunk {
    /// Reads `@@ -36,15 +36,16 @@`.
    fn parse(text: &str) -> Option<Self> {
        let (old, new) = text.strip_prefix("@@ -")?.split_once(" +")?;
        let read_range = |range: &str| {
            let (start, length) = range.split_once(',').unwrap_or((range, "1"));
            start.parse::<u32>().ok().zip(length.parse::<u32>().ok())
        };
        let (old, old_length) = read_range(old)?;
        let (new, new_length) = read_range(before(new, " "))?;
        Some(Self { old, new, remaining: old_length.saturating_add(new_length) })
    }
}

/// Makes an excerpt of a list of names, or of the lines of a short text.
pub fn excerpt_list<'a>(
    items: impl Iterator<Item = &'a str>,
    selection: &Selection,
) -> Option<Excerpt> {
    let to_row = |(index, text): (u32, &str)| Row { number: None, ..Row::new(index, text) };
    excerpt_items(&(1..).zip(items).map(to_row).collect::<Vec<_>>(), selection, "line")
}

/// Makes an excerpt of the rows that a view quotes. A row with index 0 is shown without a number.
pub fn excerpt_rows(lines: &[Line], selection: &Selection) -> Option<Excerpt> {
    let to_row = |line: &Line| {
        let fields = line.fields.iter().map(|(name, value)| format!(" {name}={value}"));
        let text = line.message.clone() + &fields.collect::<String>();
        let number = (line.index > 0).then_some(line.index);
        Row { number, ..Row::new(line.index, &text.replace('\n', " ")) }
    };
    let rows: Vec<Row> = lines.iter().map(to_row).collect();
    // A view may number what it quotes in its own way.
    let numbers: Vec<u32> = rows.iter().map(|row| row.index).collect();
    let mut all = Selection::new(ClaimTerms::default(), &numbers, None);
    all.quoted_lines = selection.quoted_lines;
    excerpt_items(&rows, selection, "row").or_else(|| excerpt_items(&rows, &all, "line"))
}
