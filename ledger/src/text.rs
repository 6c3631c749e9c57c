//! The markup for user-written text: bold, code, links, lists and IDs.
//!
//! The server and the browser share this parser. It never fails: invalid markup is plain text.
//! Headings, images, raw HTML and nested lists are deliberately unsupported.

use crate::id::AnyId;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::compat::text::*;

/// Markup source. It is sent unparsed and parsed when rendered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Prose(pub String);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", content = "of", rename_all = "snake_case")]
pub enum Block {
    /// Lines up to the next blank line.
    Paragraph(Vec<Inline>),
    /// Lines that begin with `- `, one item each.
    List(Vec<Vec<Inline>>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", content = "of", rename_all = "snake_case")]
pub enum Inline {
    /// Plain text; a line break of the source is a `\n` in it.
    Text(String),
    /// `**strong**`.
    Bold(Vec<Inline>),
    /// `` `code` ``: nothing inside is parsed.
    Code(String),
    /// `[text](https://...)`; only http and https.
    Link { text: String, url: String },
    /// `E-17`, or one line of it: `E-28:4`.
    Id {
        id: AnyId,
        /// Starts at 1.
        line: Option<u32>,
    },
}

/// Longer URLs are left as plain text.
const MAX_URL_BYTES: usize = 2_048;

impl Prose {
    pub fn blocks(&self) -> Vec<Block> {
        parse(&self.0)
    }

    /// Parses inline markup only. Line breaks and list markers stay text.
    pub fn inline(&self) -> Vec<Inline> {
        parse_inline(&self.0)
    }
}

impl From<&str> for Prose {
    fn from(source: &str) -> Self {
        Self(source.to_owned())
    }
}

/// Parses paragraphs and lists.
pub fn parse(source: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    let mut paragraph: Vec<&str> = Vec::new();
    for line in source.lines() {
        let item = line.strip_prefix("- ").filter(|item| !item.trim().is_empty());
        if (item.is_some() || line.trim().is_empty()) && !paragraph.is_empty() {
            blocks.push(Block::Paragraph(parse_inline(&paragraph.join("\n"))));
            paragraph.clear();
        }
        match (item, blocks.last_mut()) {
            (Some(item), Some(Block::List(items))) => items.push(parse_inline(item)),
            (Some(item), _) => blocks.push(Block::List(vec![parse_inline(item)])),
            (None, _) if line.trim().is_empty() => {
                // An empty paragraph keeps two lists with a blank line between them apart; it is
                // dropped below.
                blocks.push(Block::Paragraph(Vec::new()));
            }
            (None, _) => paragraph.push(line),
        }
    }
    if !paragraph.is_empty() {
        blocks.push(Block::Paragraph(parse_inline(&paragraph.join("\n"))));
    }
    blocks.retain(|block| *block != Block::Paragraph(Vec::new()));
    blocks
}

/// Parses the content of one line or paragraph.
pub fn parse_inline(source: &str) -> Vec<Inline> {
    parse_spans(source, true)
}

/// Lists the citations in order, without duplicates. IDs inside code spans are ignored.
pub fn citations(source: &str) -> Vec<(AnyId, Option<u32>)> {
    let mut found = Vec::new();
    for block in parse(source) {
        match block {
            Block::Paragraph(inlines) => collect_ids(&inlines, &mut found),
            Block::List(items) => items.iter().for_each(|item| collect_ids(item, &mut found)),
        }
    }
    found
}

/// Prepares imported text: removes its backticks, then wraps unknown IDs in backticks so they are
/// not parsed as citations.
pub fn quote_unknown_ids(source: &str, is_known: impl Fn(AnyId) -> bool) -> String {
    let word = |word: &str| {
        let is_unknown_id = citations(word).into_iter().any(|(id, _)| !is_known(id));
        if is_unknown_id { format!("`{word}`") } else { word.to_owned() }
    };
    source.replace('`', "").split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// The characters of `text` without terminal colour codes and without the characters that XML
/// forbids.
pub fn printable(text: &str) -> impl Iterator<Item = char> {
    fn skip_colour_code(after_escape: &str) -> Option<&str> {
        after_escape
            .strip_prefix('[')?
            .trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == ';')
            .strip_prefix('m')
    }
    let mut parts = text.split('\u{1b}');
    let uncoloured =
        parts.next().into_iter().chain(parts.map(|part| skip_colour_code(part).unwrap_or(part)));
    uncoloured
        .flat_map(str::chars)
        .filter(|letter| matches!(letter, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..))
}

/// Escapes text for HTML or SVG content and double-quoted attributes.
pub fn escape_html(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in printable(text) {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            letter => out.push(letter),
        }
    }
    out
}

/// Strips markup and line breaks, and truncates to `limit` characters plus an ellipsis.
pub fn one_line(source: &str, limit: usize) -> String {
    // Fast path: most texts have no markup, and the timeline processes thousands per update.
    if !source.contains(['*', '`', '[', '\n']) && !source.starts_with("- ") {
        return truncate_words(source, limit);
    }
    let mut plain = String::new();
    for block in parse(source) {
        match block {
            Block::Paragraph(inlines) => write_plain(&inlines, &mut plain),
            Block::List(items) => items.iter().for_each(|item| {
                write_plain(item, &mut plain);
                plain.push(' ');
            }),
        }
        plain.push(' ');
    }
    truncate_words(&plain, limit)
}

/// Collapses whitespace and truncates at a word boundary, since a partial number would mislead.
fn truncate_words(text: &str, limit: usize) -> String {
    let mut words = String::with_capacity(text.len());
    for word in text.split_whitespace() {
        if !words.is_empty() {
            words.push(' ');
        }
        words.push_str(word);
    }
    if let Some((end, _)) = words.char_indices().nth(limit) {
        let at_boundary = words.get(end..).is_some_and(|rest| rest.starts_with(' '));
        words.truncate(end);
        // A word longer than half the limit, such as a URL, is split.
        let last = words.rfind(' ').filter(|last| !at_boundary && *last > end / 2);
        words.truncate(last.unwrap_or(end));
        words.truncate(words.trim_end().len());
        words.push('…');
    }
    words
}

fn collect_ids(inlines: &[Inline], found: &mut Vec<(AnyId, Option<u32>)>) {
    for inline in inlines {
        match inline {
            Inline::Id { id, line } if !found.contains(&(*id, *line)) => found.push((*id, *line)),
            Inline::Bold(inner) => collect_ids(inner, found),
            Inline::Text(_) | Inline::Code(_) | Inline::Link { .. } | Inline::Id { .. } => {}
        }
    }
}

fn write_plain(inlines: &[Inline], plain: &mut String) {
    for inline in inlines {
        match inline {
            Inline::Text(text) | Inline::Code(text) | Inline::Link { text, .. } => {
                plain.push_str(text)
            }
            Inline::Bold(inner) => write_plain(inner, plain),
            Inline::Id { id, line } => {
                plain.push_str(&id.to_string());
                if let Some(line) = line {
                    plain.push_str(&format!(":{line}"));
                }
            }
        }
    }
}

/// Walks the source once; `strong_allowed` is false inside bold, so the depth is two.
fn parse_spans(source: &str, bold_allowed: bool) -> Vec<Inline> {
    let mut found = Vec::new();
    let mut text = String::new();
    let mut rest = source;
    while let Some(letter) = rest.chars().next() {
        let markup = match letter {
            '`' => parse_code(rest),
            '*' if bold_allowed => parse_bold(rest),
            '[' => parse_link(rest),
            'E' | 'F' | 'H' | 'Q' | 'R' | 'N' | 'M'
                if !text.chars().next_back().is_some_and(joins_a_word) =>
            {
                parse_id(rest)
            }
            _ => None,
        };
        let (piece, after) = match markup {
            Some((piece, after)) => (Some(piece), after),
            None => (None, rest.get(letter.len_utf8()..).unwrap_or_default()),
        };
        match piece {
            Some(piece) => {
                if !text.is_empty() {
                    found.push(Inline::Text(std::mem::take(&mut text)));
                }
                found.push(piece);
            }
            None => text.push(letter),
        }
        rest = after;
    }
    if !text.is_empty() {
        found.push(Inline::Text(text));
    }
    found
}

/// Whether an adjacent `letter` makes `E-17` part of a longer word.
fn joins_a_word(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '-' | '_' | '/')
}

fn parse_code(rest: &str) -> Option<(Inline, &str)> {
    let (inside, after) = rest.strip_prefix('`')?.split_once('`')?;
    (!inside.is_empty()).then(|| (Inline::Code(inside.to_owned()), after))
}

fn parse_bold(rest: &str) -> Option<(Inline, &str)> {
    let (inside, after) = rest.strip_prefix("**")?.split_once("**")?;
    (!inside.trim().is_empty()).then(|| (Inline::Bold(parse_spans(inside, false)), after))
}

fn parse_link(rest: &str) -> Option<(Inline, &str)> {
    let inside = rest.strip_prefix('[')?;
    // Stop at either bracket to avoid quadratic time on a run of `[`.
    let (text, after) = inside.split_at(inside.find(['[', ']'])?);
    let target = after.strip_prefix("](")?;
    let end = target
        .bytes()
        .take(MAX_URL_BYTES)
        .position(|byte| byte == b')' || byte.is_ascii_whitespace())?;
    let (url, after) = target.split_at_checked(end)?;
    let after = after.strip_prefix(')')?;
    let known = url
        .strip_prefix("https://")
        .or_else(|| url.strip_prefix("http://"))
        .is_some_and(|host| !host.is_empty());
    (known && !text.trim().is_empty())
        .then(|| (Inline::Link { text: text.to_owned(), url: url.to_owned() }, after))
}

fn parse_id(rest: &str) -> Option<(Inline, &str)> {
    let digits = digits_at(rest, 2)?;
    let (id, mut after) = rest.split_at_checked(2 + digits)?;
    let id: AnyId = id.parse().ok()?;
    let mut line = None;
    if let (AnyId::EvidenceId(_), Some(digits)) =
        (id, after.strip_prefix(':').and_then(|after| digits_at(after, 0)))
        && let Some(number) = after.get(1..1 + digits).and_then(|digits| digits.parse().ok())
    {
        line = Some(number);
        after = after.get(1 + digits..).unwrap_or_default();
    }
    (!after.chars().next().is_some_and(joins_a_word)).then_some((Inline::Id { id, line }, after))
}

/// Counts the digits at `start`. Returns `None` unless there are one to nine, without a leading
/// zero.
fn digits_at(text: &str, start: usize) -> Option<usize> {
    let digits = text.get(start..)?.bytes().take_while(u8::is_ascii_digit).take(10).count();
    (1..=9)
        .contains(&digits)
        .then_some(digits)
        .filter(|_| text.as_bytes().get(start) != Some(&b'0'))
}
