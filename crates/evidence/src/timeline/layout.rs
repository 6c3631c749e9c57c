//! Reduces Markdown and text copied from a chat to lines that start with a time.

use crate::time::written;

/// Longer text before a time is a sentence, not a name.
const MAX_NAME_WORDS: usize = 4;

/// One or more pasted lines that belong together.
pub(super) struct Block {
    /// The one-based number of its first line.
    pub line: usize,
    pub text: String,
    /// Empty unless it is a chat message.
    pub author: String,
    /// A heading needs no time, and may set the date or zone of what follows.
    pub is_heading: bool,
}

impl Block {
    fn append(&mut self, line: &str) {
        self.text.push(' ');
        self.text.push_str(&collapse_spaces(line));
    }
}

/// `starts_entry` tells whether a line begins with a date or time.
pub(super) fn split_blocks(text: &str, starts_entry: impl Fn(&str) -> bool) -> Vec<Block> {
    let lines: Vec<(usize, &str)> = (1..)
        .zip(text.trim_start_matches('\u{feff}').lines())
        .filter(|(_, line)| !line.trim().is_empty() && !line.trim_start().starts_with("```"))
        .collect();
    let may_be_chat =
        lines.first().is_some_and(|(_, line)| !starts_entry(line) && !line.starts_with('#'));
    let chat = may_be_chat.then(|| split_chat(&lines)).flatten();
    chat.unwrap_or_else(|| split_markdown(&lines, starts_entry))
}

fn split_markdown(lines: &[(usize, &str)], starts_entry: impl Fn(&str) -> bool) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut block_indent = 0;
    // The number of `#` marks, while the last block is a heading with a time.
    let mut section_depth: Option<usize> = None;
    let mut has_body = false;
    for (index, &(line, raw)) in lines.iter().enumerate().filter(|(_, (_, raw))| !is_rule(raw)) {
        let indent = raw.len() - raw.trim_start().len();
        let text = strip_markup(raw, &starts_entry);
        let is_entry = starts_entry(&text);
        let depth = raw.trim_start().bytes().take_while(|byte| *byte == b'#').count();
        let is_body = section_depth.is_some_and(|section| match section {
            0 => !is_heading(raw.trim()),
            _ => depth == 0 || depth > section,
        });
        if let Some(block) = blocks.last_mut()
            && !is_entry
            && is_body
        {
            if !has_body && !block.text.ends_with(['.', ':', '!', '?']) {
                block.text.push(':');
            }
            has_body = true;
            block.append(&text);
            continue;
        }
        if let Some(block) = blocks.last_mut().filter(|block| !block.is_heading)
            && indent > block_indent
            && !is_entry
        {
            block.append(&text);
            continue;
        }
        let is_underlined = lines.get(index + 1).is_some_and(|(_, next)| is_rule(next));
        let has_heading_marks = is_underlined || is_heading(raw.trim());
        section_depth = (is_entry && has_heading_marks && text.contains(':')).then_some(depth);
        has_body = false;
        let is_heading = !is_entry && has_heading_marks;
        blocks.push(Block { line, text, author: String::new(), is_heading });
        block_indent = indent;
    }
    blocks
}

fn is_rule(line: &str) -> bool {
    line.contains(['-', '=']) && line.chars().all(|ch| "-=|:+ \t".contains(ch))
}

fn is_heading(line: &str) -> bool {
    let lowercase = line.trim_start_matches(['*', '_', '(']).to_ascii_lowercase();
    line.starts_with('#')
        || line.starts_with("**") && line.ends_with("**")
        || ["all times", "times are", "times in", "timeline", "time\t", "time (", "time zone"]
            .iter()
            .any(|start| lowercase.starts_with(start))
}

fn strip_markup(line: &str, starts_entry: impl Fn(&str) -> bool) -> String {
    let line = collapse_spaces(&line.replace("**", ""));
    let line = if line.starts_with('#') { line.trim_end_matches(['#', ' ']) } else { &line };
    let line = line.trim_start_matches(['#', '>', ' ']);
    let Some(row) = line.strip_prefix('|') else { return strip_leading_marks(line) };
    let cells = row.split('|').map(|cell| strip_leading_marks(cell.trim()));
    let mut cells: Vec<String> = cells.filter(|cell| !cell.is_empty()).collect();
    let position = cells.iter().position(|cell| starts_entry(cell));
    let mut time = position.map(|position| cells.remove(position)).unwrap_or_default();
    // The date and the time may be in separate columns.
    if let Some(position) = position.filter(|at| !time.contains(':') && *at < cells.len()) {
        time = format!("{time} {}", cells.remove(position));
    }
    format!("{time}: {}", cells.join(" \u{b7} ")).trim_start_matches([':', ' ']).to_owned()
}

/// Removes a list marker, and emphasis or code marks around a leading time.
fn strip_leading_marks(line: &str) -> String {
    let is_marker = |word: &str| {
        matches!(word, "-" | "*" | "+" | "\u{2013}" | "\u{2014}" | "\u{2022}")
            || word.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u16>().is_ok())
    };
    let line = line.split_once(' ').filter(|(word, _)| is_marker(word)).map_or(line, |it| it.1);
    let unwrapped = ["__", "_", "*", "`"].into_iter().find_map(|mark| {
        let (inside, rest) = line.strip_prefix(mark)?.split_once(mark)?;
        inside.contains(|ch: char| ch.is_ascii_digit()).then(|| format!("{inside}{rest}"))
    });
    unwrapped.unwrap_or_else(|| line.to_owned())
}

/// Reads messages that each follow a header with a name and a time. `None` for other layouts.
fn split_chat(mut lines: &[(usize, &str)]) -> Option<Vec<Block>> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut meridiem = "";
    while let Some((&(line, text), rest)) = lines.split_first() {
        lines = rest;
        let mut header = split_chat_header(text);
        // The name may be on a line of its own, above an indented time.
        if let Some((&(_, next), rest)) = lines.split_first()
            && header.is_none()
            && let Some(("", time)) = split_chat_header(next)
            && (next.starts_with(char::is_whitespace)
                || next.trim_end().ends_with('M') && is_capitalized_name(text)
                || blocks.is_empty())
        {
            (header, lines) = (Some((text.trim(), time)), rest);
        }
        let Some((name, time)) = header else {
            blocks.last_mut()?.append(text.trim_end().trim_end_matches("(edited)"));
            continue;
        };
        // A follow-up message repeats neither the name nor AM or PM.
        let author = if name.is_empty() { blocks.last()?.author.clone() } else { name.to_owned() };
        meridiem = ["AM", "PM"].into_iter().find(|end| time.ends_with(end)).unwrap_or(meridiem);
        let time = format!("{} {meridiem}", time.trim_end_matches(meridiem));
        let text = format!("[{}]", collapse_spaces(&time));
        blocks.push(Block { line, text, author, is_heading: false });
    }
    Some(blocks)
}

/// Splits `Mira Voss [9:16 AM]` into name and time. The name may be empty.
fn split_chat_header(line: &str) -> Option<(&str, &str)> {
    let line = line.trim().trim_end_matches(']');
    let (start, _) = line.char_indices().take(80).find(|(start, _)| {
        line.get(*start..).and_then(written::clock).is_some_and(|(_, rest)| rest.is_empty())
    })?;
    let (before, time) = line.split_at_checked(start)?;
    let name = before.trim_end_matches('[').trim_end();
    let is_set_apart = before.len() - name.len() > 1;
    (is_set_apart || is_capitalized_name(name)).then_some((name, time))
}

fn is_capitalized_name(text: &str) -> bool {
    let mut words = text.split_whitespace();
    words.clone().count() <= MAX_NAME_WORDS
        && words.all(|word| word.starts_with(char::is_uppercase))
}

/// Pasted tables contain tabs, and many programs put a narrow no-break space in `3:18 PM`.
fn collapse_spaces(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
