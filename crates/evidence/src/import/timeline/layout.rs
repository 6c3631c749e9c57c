//! Recognizes the layout of a paste, and reduces Markdown to lines that start with a time.

use super::code::{Line, split_lines};
use super::markup::{protect_code, remove_marks, strip_hard_break, strip_markup, tidy_prose};
use super::{LineParser, chat, list_tails, status_page};
use crate::time::written;

/// A line of more words is a sentence, and not a mistyped time or the name of a day.
const MAX_TIME_WORDS: usize = 3;
/// The indentation that makes a code block in Markdown.
const CODE_INDENT: usize = 4;
/// Editors and mail programs wrap at 60 to 100 columns. Below this width, the author broke the line.
const MIN_WRAP_COLUMNS: usize = 40;
/// The longest way to name a day is `On Thursday 24 September 2026`.
const MAX_DAY_WORDS: usize = 5;

/// One or more pasted lines that belong together.
pub(super) struct Block {
    /// The one-based number of its first line.
    pub line: usize,
    pub text: String,
    /// Empty unless it is a chat message.
    pub author: String,
    pub kind: Kind,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    /// Must start with a date or time.
    Entry,
    /// Needs no time, and may set the date or zone of what follows.
    Heading,
    /// Prose that is set apart from the entries.
    Remark,
    Code,
    /// An image or HTML.
    Markup,
    /// The reactions and the count of replies below a chat message.
    Footer,
}

impl Block {
    pub(super) fn new(line: usize, text: String, kind: Kind) -> Self {
        Self { line, text, author: String::new(), kind }
    }

    pub(super) fn append(&mut self, line: &str) {
        self.text.push(' ');
        self.text.push_str(&tidy_prose(line));
    }

    pub(super) fn append_code(&mut self, line: &str) {
        self.text.push(' ');
        self.text.push_str(&protect_code(line.trim()));
    }
}

pub(super) fn split_blocks(text: &str, parser: &LineParser<'_>) -> Vec<Block> {
    let mut lines = split_lines(text);
    let has_entries = lines.iter().any(|line| !line.is_code && is_timed(line.text, parser));
    // If there are no entries outside the code blocks, the timeline is inside them.
    if !has_entries && !chat::is_chat(&lines, parser) {
        lines.iter_mut().for_each(|line| line.is_code = false);
    }
    if let Some(updates) = status_page::split_updates(&lines, parser) {
        return updates;
    }
    if chat::is_chat(&lines, parser) {
        return chat::split_messages(&lines, parser);
    }
    let headings = lines.iter().filter(|line| !line.is_code && is_heading(line.text.trim()));
    let last_section = headings.rev().find(|line| is_timed(line.text, parser));
    let last_section = last_section.map(|line| (line.number, count_heading_marks(line.text)));
    let mut markdown = Markdown { last_section, ..Markdown::default() };
    for (index, line) in lines.iter().enumerate() {
        markdown.read_line(line, lines.get(index + 1), parser);
        let is_prose =
            !line.is_code && !line.text.trim_start().starts_with('|') && !is_rule(line.text);
        let is_broken = strip_hard_break(line.text).is_some();
        let width = if is_broken { MIN_WRAP_COLUMNS } else { line.text.trim_end().chars().count() };
        markdown.previous_width = is_prose.then_some(width);
    }
    markdown.finish()
}

/// Whether a line of Markdown starts with a time.
pub(super) fn is_timed(line: &str, parser: &LineParser<'_>) -> bool {
    let text = remove_marks(&strip_markup(line, parser));
    parser.starts_entry(&text) && has_clock(&text)
}

#[derive(Default)]
struct Markdown {
    blocks: Vec<Block>,
    /// The line and depth of the last heading with a time.
    last_section: Option<(usize, usize)>,
    /// The block that indented lines and the text below a heading are added to.
    open: Option<OpenBlock>,
    /// The index of a heading that is an entry with an unreadable time if text follows it.
    doubtful_heading: Option<usize>,
    has_entries: bool,
    /// Whether something other than an entry has come since the last entry.
    is_aside: bool,
    /// The number of characters in the previous line, if that is prose. A hard break fills its line.
    previous_width: Option<usize>,
}

struct OpenBlock {
    index: usize,
    indent: usize,
    /// The number of `#` marks, if it is a heading.
    section_depth: Option<usize>,
    has_time: bool,
    /// Whether the block starts with a plain line that holds only a time.
    is_lone_time: bool,
    has_body: bool,
    is_in_indented_code: bool,
}

impl Markdown {
    fn read_line(&mut self, line: &Line<'_>, next: Option<&Line<'_>>, parser: &LineParser<'_>) {
        let raw = line.text.trim();
        if line.is_code {
            if !self.append(line, raw, false) {
                self.push(line, raw.to_owned(), Kind::Code);
            }
        } else if is_rule(raw) {
            self.open.take_if(|open| open.has_body && line.follows_gap);
        } else if is_image_or_html(raw) {
            self.push(line, raw.to_owned(), Kind::Markup);
        } else {
            let markdown = strip_markup(line.text, parser);
            let text = remove_marks(&markdown);
            let is_entry = parser.starts_entry(&text);
            let is_underlined = next.is_some_and(|next| {
                !next.is_code
                    && is_rule(next.text)
                    && (!next.follows_gap || next.text.contains('|'))
            });
            // A mistyped time or a new day must not vanish into the entry above it.
            self.open.take_if(|open| {
                open.is_lone_time
                    && open.has_body
                    && count_indent(line.text) <= open.indent
                    && (line.follows_gap || text.split(' ').count() <= MAX_TIME_WORDS)
                    && (starts_like_time(&text) || parser.mentions_day_or_zone(&text))
            });
            if self.append(line, &markdown, is_entry) {
                return;
            }
            let is_new_day =
                self.has_entries && !is_entry && !is_list_item(raw) && labels_day(&text, parser);
            let is_marked = is_underlined || is_heading(raw) || is_new_day;
            if !is_entry
                && can_continue_sentence(&text, is_marked, parser)
                && let Some(entry) = self.find_wrapped_entry(line)
            {
                return entry.append(&markdown);
            }
            let is_lone_time = !is_marked && !is_list_item(raw) && parser.is_lone_time(&text);
            self.start_block(line, if is_entry { markdown } else { text }, is_entry, is_marked);
            if let Some(open) = self.open.as_mut().filter(|_| is_lone_time) {
                (open.is_lone_time, open.section_depth) = (true, Some(0));
            }
        }
    }

    /// The entry directly above a line, if it may have had no room for the line's first word.
    fn find_wrapped_entry(&mut self, line: &Line<'_>) -> Option<&mut Block> {
        let open = self
            .open
            .as_ref()
            .filter(|open| open.has_time && open.index + 1 == self.blocks.len())?;
        let first_word = line.text.split_whitespace().next()?;
        let is_wrapped = self.previous_width? + first_word.chars().count() >= MIN_WRAP_COLUMNS
            && !line.follows_gap
            && !is_list_item(line.text)
            && !first_word.trim_matches('#').is_empty();
        self.blocks.get_mut(open.index).filter(|_| is_wrapped)
    }

    fn push(&mut self, line: &Line<'_>, text: String, kind: Kind) {
        self.is_aside =
            kind != Kind::Entry && (self.is_aside || matches!(kind, Kind::Heading | Kind::Remark));
        self.blocks.push(Block::new(line.number, text, kind));
    }

    /// Returns `false` if the line does not continue the open block.
    fn append(&mut self, line: &Line<'_>, text: &str, is_entry: bool) -> bool {
        let Some(open) = &mut self.open else { return false };
        let Some(block) = self.blocks.get_mut(open.index) else { return false };
        let (indent, depth) = (count_indent(line.text), count_heading_marks(line.text));
        open.is_in_indented_code = open.has_time
            && indent >= open.indent + CODE_INDENT
            && (open.is_in_indented_code || line.follows_gap && !is_list_item(line.text));
        let is_code = line.is_code || open.is_in_indented_code;
        let is_body = open.section_depth.is_some_and(|section| match section {
            _ if is_code => true,
            0 => !is_heading(line.text.trim()),
            _ => depth == 0 || depth > section,
        });
        if is_entry && !is_code || !is_body && indent <= open.indent {
            return false;
        }
        if is_body && !open.has_body && !block.text.ends_with(['.', ':', '!', '?']) {
            block.text.push(':');
        }
        open.has_body |= is_body;
        if is_code {
            block.append_code(line.text);
        } else {
            block.append(text);
        }
        true
    }

    fn start_block(&mut self, line: &Line<'_>, text: String, is_entry: bool, is_marked: bool) {
        let (index, depth) = (self.blocks.len(), count_heading_marks(line.text));
        let doubtful_heading = self.doubtful_heading.take();
        self.open = None;
        if !is_entry && (is_marked || is_zone_note(&text)) {
            let is_among_sections =
                self.last_section.is_some_and(|(last, level)| line.number < last && depth == level);
            let is_doubtful = is_heading(line.text.trim())
                && !is_zone_note(&text)
                && (is_among_sections || has_clock(&text) || starts_like_time(&text));
            self.doubtful_heading = is_doubtful.then_some(index);
            return self.push(line, text, Kind::Heading);
        }
        let has_time = is_entry && text.contains(':');
        let open = OpenBlock {
            index,
            indent: count_indent(line.text),
            section_depth: (has_time && is_marked).then_some(depth),
            has_time,
            is_lone_time: false,
            has_body: false,
            is_in_indented_code: false,
        };
        if let Some(index) = doubtful_heading.filter(|_| !is_entry)
            && let Some(heading) = self.blocks.get_mut(index)
        {
            heading.kind = Kind::Entry;
            heading.append(&text);
            self.doubtful_heading = Some(index);
            return;
        }
        let follows_image = self.blocks.last().is_some_and(|last| last.kind == Kind::Markup);
        let is_set_apart =
            self.is_aside || (line.follows_gap || follows_image) && !is_list_item(line.text);
        if !is_entry && self.has_entries && is_set_apart && !starts_like_time(&text) {
            return self.push(line, text, Kind::Remark);
        }
        self.has_entries |= has_time;
        self.open = Some(open);
        self.push(line, text, Kind::Entry);
    }

    /// A closing `All times are PDT` is about the entries above it.
    fn finish(mut self) -> Vec<Block> {
        let last_entry = self.blocks.iter().rposition(|block| block.kind == Kind::Entry);
        let note =
            self.blocks.iter().rposition(|it| it.kind == Kind::Heading && is_zone_note(&it.text));
        if let Some(note) = note.filter(|_| note > last_entry) {
            let note = self.blocks.remove(note);
            self.blocks.insert(0, note);
        }
        self.blocks
    }
}

pub(super) fn count_indent(line: &str) -> usize {
    let spaces = line.chars().take_while(|ch| ch.is_whitespace());
    spaces.map(|ch| if ch == '\t' { CODE_INDENT } else { 1 }).sum()
}

fn count_heading_marks(line: &str) -> usize {
    line.trim_start().bytes().take_while(|byte| *byte == b'#').count()
}

pub(super) fn has_clock(text: &str) -> bool {
    text.split([' ', '(', '[', '~', 'T', '.']).any(|word| {
        written::number::<u8>(word, 1..=2).is_some_and(|(_, rest)| {
            let mins =
                rest.strip_prefix([':', 'h']).and_then(|rest| written::number::<u8>(rest, 2..=2));
            mins.is_some() || matches!(rest, "am" | "pm")
        })
    })
}

/// Whether prose looks like a mistyped entry, such as `8.25 Restarted` or `Tue 08:25 Restarted`.
fn starts_like_time(text: &str) -> bool {
    let first = text.split(' ').next().unwrap_or_default();
    let is_count =
        written::number::<u16>(first, 1..=3).is_some_and(|(_, rest)| matches!(rest, "" | "%"));
    first.starts_with(|ch: char| ch.is_ascii_digit()) && !is_count
        || text.split(' ').take(2).any(has_clock)
}

/// Whether a line is like `Day 2 (9 April):`.
fn labels_day(text: &str, parser: &LineParser<'_>) -> bool {
    let label = text.trim_end_matches([':', ')']);
    text.starts_with(char::is_uppercase)
        && text.split(' ').count() <= MAX_DAY_WORDS
        && !has_clock(text)
        && list_tails(label)
            .any(|tail| parser.parse_date(tail).is_some_and(|(_, rest)| rest.is_empty()))
}

/// Whether a line can join the entry above without hiding a heading, a mistyped time or a new day.
/// `is_marked` says that it looks like a heading, as the wrapped words `times in a row` also do.
fn can_continue_sentence(text: &str, is_marked: bool, parser: &LineParser<'_>) -> bool {
    let words = || text.split(' ');
    let is_lowercase = text.starts_with(char::is_lowercase);
    let is_label = text.ends_with(':') || words().count() <= MAX_DAY_WORDS && !text.ends_with('.');
    let has_early_clock = words().take(MAX_DAY_WORDS + 1).any(has_clock);
    let sets_day_or_zone = parser.mentions_day_or_zone(text)
        && (is_marked || is_label || has_early_clock && !is_lowercase);
    // `5xx`, `300ms`, `1,200` and `2.4.1` start with a digit, but nobody writes a time like that.
    let starts_with_figure = words().next().is_some_and(|word| {
        word.contains(|ch: char| ch.is_alphabetic() || ch == ',') || word.matches('.').count() > 1
    });
    let is_mistyped = starts_like_time(text) && (has_early_clock || !starts_with_figure);
    (!is_marked || is_lowercase) && !sets_day_or_zone && !is_mistyped
}

pub(super) fn is_rule(line: &str) -> bool {
    line.contains(['-', '=']) && line.chars().all(|ch| "-=|:+ \t".contains(ch))
        || matches!(line.trim(), "***" | "* * *" | "___")
}

fn is_image_or_html(line: &str) -> bool {
    let line = line.trim_start_matches(['>', '-', '*', ' ']);
    line.trim_start_matches('[').starts_with("![") && line.ends_with([')', ']'])
        || line.starts_with('<')
            && line.ends_with('>')
            && !starts_like_time(line.trim_start_matches('<'))
}

pub(super) fn is_list_marker(word: &str) -> bool {
    matches!(word, "-" | "*" | "+" | "\u{2013}" | "\u{2014}" | "\u{2022}")
        || word.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u16>().is_ok())
}

/// The row of a table counts too.
pub(super) fn is_list_item(line: &str) -> bool {
    line.split_whitespace().next().is_some_and(|word| is_list_marker(word) || word.starts_with('|'))
}

pub(super) fn is_zone_note(text: &str) -> bool {
    let lowercase = text.trim_start_matches(['*', '_', '(']).to_ascii_lowercase();
    let lowercase = lowercase.trim_start_matches("note: ");
    ["all times", "times are", "times in", "time zone", "timezone"]
        .iter()
        .any(|start| lowercase.starts_with(start))
}

pub(super) fn is_heading(line: &str) -> bool {
    let lowercase = line.trim_start_matches(['*', '_', '(']).to_ascii_lowercase();
    line.starts_with('#')
        || line.starts_with("**") && line.ends_with("**")
        || is_zone_note(line)
        || ["timeline", "time\t", "time ("].iter().any(|start| lowercase.starts_with(start))
}
