//! The released parser for a subset of Markdown. Its types cannot represent the rest.

use crate::id::AnyId;
use crate::text::Prose;
use crate::text::scan::{joins_a_word, split_citation};
use serde::{Deserialize, Serialize};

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
    #[doc(hidden)]
    pub fn blocks(&self) -> Vec<Block> {
        parse(&self.0)
    }

    /// Parses inline markup only. Line breaks and list markers stay text.
    #[doc(hidden)]
    pub fn inline(&self) -> Vec<Inline> {
        parse_inline(&self.0)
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

/// Walks the source once; `bold_allowed` is false inside bold, so the depth is two.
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
                split_citation(rest)
                    .map(|(cited, after)| (Inline::Id { id: cited.id, line: cited.line }, after))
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
