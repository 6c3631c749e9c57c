//! Removes the Markdown around the time of a line. The text of an entry is Markdown, so it keeps its own.

use super::layout::{has_clock, is_list_marker};
use super::{LineParser, strip_separators};
use crate::display::collapse_spaces;

/// The characters of emphasis and code.
const MARKS: [char; 3] = ['*', '_', '`'];
/// Enough for a date, both ends of a range and a zone that are each marked twice.
const MAX_LEADING_MARKS: usize = 8;
/// The ways to write a line break in HTML.
const BREAK_TAGS: [&str; 3] = ["<br>", "<br/>", "<br />"];

/// Removes the marks of a heading, quote, list or table row, and those around a leading time.
pub(super) fn strip_markup(line: &str, parser: &LineParser<'_>) -> String {
    let line = tidy_prose(strip_hard_break(line).unwrap_or(line));
    let line = strip_block_marks(&line, parser);
    let line = match line.strip_prefix('|') {
        Some(row) => join_cells(row, parser),
        None => strip_list_marker(line).to_owned(),
    };
    match measure_time(&line, parser) {
        Some(length) => strip_list_marker(&remove_leading_marks(&line, length)).to_owned(),
        None => line,
    }
}

/// Removes the mark that breaks a line within a paragraph. `None` if the line ends without one.
pub(super) fn strip_hard_break(line: &str) -> Option<&str> {
    let text = line.trim_end();
    // The backslash that ends `C:\spool\` is text.
    let is_in_path =
        |before: &str| before.rsplit(' ').next().is_some_and(|word| word.contains('\\'));
    text.strip_suffix('\\')
        .filter(|before| !is_in_path(before))
        .or_else(|| BREAK_TAGS.iter().find_map(|tag| text.strip_suffix(tag)))
        .or_else(|| line.strip_suffix("  "))
}

/// The words of a text, by which its role is recognized. `America/Los_Angeles` stays one word.
pub(super) fn remove_marks(text: &str) -> String {
    let letters = text.char_indices().filter(|(offset, _)| !is_mark(text, *offset));
    letters.map(|(_, letter)| letter).collect()
}

fn is_mark(text: &str, offset: usize) -> bool {
    let Some((before, rest)) = text.split_at_checked(offset) else { return false };
    let joins_words = |after: &str| {
        before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric)
    };
    rest.starts_with(MARKS) && !rest.strip_prefix('_').is_some_and(joins_words)
}

/// Removes each pair of marks that opens within the first `length` bytes of the text's
/// [words](remove_marks).
pub(super) fn remove_leading_marks(text: &str, length: usize) -> String {
    let mut text = text.to_owned();
    for _ in 0..MAX_LEADING_MARKS {
        let start = (0..length).find(|offset| is_mark(&text, *offset));
        let Some((before, marked)) = start.and_then(|start| text.split_at_checked(start)) else {
            break;
        };
        text = format!("{before}{}", remove_pair(marked, length - before.len()));
    }
    text
}

/// Removes the mark that starts `text`, and its partner. Code stays code after the first `length` bytes.
fn remove_pair(text: &str, length: usize) -> String {
    let is_double = ["**", "__", "``"].iter().any(|mark| text.starts_with(mark));
    let (mark, rest) = text.split_at(if is_double { 2 } else { 1 });
    if mark.starts_with('`') {
        let Some((code, after)) = rest.split_once(mark) else { return rest.to_owned() };
        let words = strip_separators(code.get(length..).unwrap_or_default());
        let lead = code.strip_suffix(words).unwrap_or_default();
        return format!("{lead}{}{after}", protect_code(words));
    }
    let is_within_word = |offset: usize| {
        rest.get(..offset).is_some_and(|before| before.ends_with(char::is_alphanumeric))
            && rest.get(offset + 1..).is_some_and(|after| after.starts_with(char::is_alphanumeric))
    };
    let prose = hide_code(rest);
    let mut ends = prose.match_indices(mark).map(|(offset, _)| offset);
    let mut unmarked = rest.to_owned();
    if let Some(end) = ends.find(|offset| *offset <= length || !is_within_word(*offset)) {
        unmarked.replace_range(end..end + mark.len(), "");
    }
    unmarked
}

/// The length of the date, time and zone that start the [words](remove_marks) of a line. A line with
/// only a date, or with a malformed time, counts as a whole.
fn measure_time(line: &str, parser: &LineParser<'_>) -> Option<usize> {
    // Code after a time is text, even if it reads like a zone or the end of a range.
    let words = match line.split_once('`') {
        Some((before, _)) if has_clock(&remove_marks(before)) => remove_marks(before),
        _ => remove_marks(line),
    };
    let start = strip_list_marker(&words);
    let text = parser.strip_time(start).or_else(|| parser.starts_entry(start).then_some(""))?;
    Some(words.len() - text.len())
}

/// `#1234 was merged` and `>5 s` are text.
fn strip_block_marks<'a>(line: &'a str, parser: &LineParser<'_>) -> &'a str {
    let unclosed = line.trim_end_matches('#').strip_suffix(' ').filter(|_| line.starts_with('#'));
    let line = unclosed.unwrap_or(line);
    let text = line.trim_start_matches(['#', '>', ' ']);
    if text.is_empty() || text.starts_with('|') || parser.starts_entry(&remove_marks(text)) {
        return text;
    }
    let marks = line.strip_suffix(text).unwrap_or_default();
    line.get(marks.trim_end_matches(['#', '>']).len()..).unwrap_or(text)
}

fn strip_list_marker(line: &str) -> &str {
    line.split_once(' ').filter(|(word, _)| is_list_marker(word)).map_or(line, |(_, text)| text)
}

/// Writes the row of a table as a line that starts with its time.
fn join_cells(row: &str, parser: &LineParser<'_>) -> String {
    let mut cells = split_cells(row);
    let position = cells.iter().position(|cell| parser.starts_entry(&remove_marks(cell)));
    let Some(position) = position else { return cells.join(" \u{b7} ") };
    let mut time = cells.remove(position);
    // The date and the time may be in separate columns.
    if !time.contains(':') && position < cells.len() {
        time = format!("{time} {}", cells.remove(position));
    }
    format!("{time}: {}", cells.join(" \u{b7} "))
}

/// The cells that have text. A pipe in code or after a backslash ends none.
fn split_cells(row: &str) -> Vec<String> {
    let mut cells = Vec::new();
    let mut start = 0;
    let prose = hide_code(row).replace("\\|", "  ");
    for end in prose.match_indices('|').map(|(offset, _)| offset).chain([row.len()]) {
        let cell = row.get(start..end).unwrap_or_default().replace("\\|", "|");
        let join_lines = |text: &str| {
            BREAK_TAGS.iter().fold(text.to_owned(), |text, tag| text.replace(tag, " "))
        };
        cells.push(tidy_prose(&map_prose(&cell, join_lines)));
        start = end + 1;
    }
    cells.retain(|cell| !cell.is_empty());
    cells
}

/// Puts code in backticks if Markdown would otherwise change it.
pub(super) fn protect_code(code: &str) -> String {
    if !code.contains(['*', '_', '`', '~', '\\', '&', '\t']) && !code.contains("  ") {
        return code.to_owned();
    }
    let longest_run = code.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest_run + 1);
    let padding = if longest_run > 0 { " " } else { "" };
    format!("{fence}{padding}{code}{padding}{fence}")
}

/// Leaves one space between words. Code keeps its spaces.
pub(super) fn tidy_prose(text: &str) -> String {
    map_prose(text.trim(), collapse_spaces)
}

/// Blanks the code spans of a text. All offsets stay valid.
fn hide_code(text: &str) -> String {
    split_at_code(text).map(|(prose, code)| prose.to_owned() + &" ".repeat(code.len())).collect()
}

/// Changes a text outside its code spans.
fn map_prose(text: &str, change: impl Fn(&str) -> String) -> String {
    split_at_code(text).map(|(prose, code)| change(prose) + code).collect()
}

/// Each stretch of prose, with the code span that follows it. The last span may be empty.
fn split_at_code(mut text: &str) -> impl Iterator<Item = (&str, &str)> {
    std::iter::from_fn(move || {
        let (prose, rest) = text.split_at(text.find('`').unwrap_or(text.len()));
        let (fence, inside) = rest.split_at(rest.len() - rest.trim_start_matches('`').len());
        let (stretch, rest) = match inside.find(fence) {
            Some(length) => {
                let (code, rest) = rest.split_at(length + 2 * fence.len());
                ((prose, code), rest)
            }
            None => ((text, ""), ""),
        };
        (!std::mem::replace(&mut text, rest).is_empty()).then_some(stretch)
    })
}
