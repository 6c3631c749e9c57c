//! User-written text: Markdown with citations (`E-17`), @mentions and screenshots (`![…](E-7)`).
//!
//! Pages and exports share one parser. It never fails, raw HTML stays text, links are limited to
//! HTTP and HTTPS, and images to the incident's own evidence.

pub mod document;
pub mod figure;
mod html;
pub mod lead;
mod log_line;
mod markdown;
pub mod scan;
pub mod tokens;

pub use markdown::write_markdown;

pub use html::write_html;

pub use markdown::code_block;

pub use markdown::code_span;

pub use markdown::markdown_table;

pub use markdown::to_source;

pub use html::{Resolver, to_html, to_inline_html};
pub use lead::{abridge, drop_citations, headline, lead, skip_cited_lines};
pub(crate) use log_line::summarize_log_line;
pub use markdown::{escape_markdown, to_markdown};
pub use safe_html::{escape_html, printable};

use crate::id::{AnyId, EvidenceId};
use serde::{Deserialize, Serialize};
use std::fmt;
use tokens::{Element, Token, tokenize};

/// Markdown source. It is sent unparsed and parsed when rendered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Prose(pub String);

impl From<&str> for Prose {
    fn from(source: &str) -> Self {
        Self(source.to_owned())
    }
}

/// A reference to an item (`E-17`) or to one line of evidence (`E-28:4`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Citation {
    pub id: AnyId,
    /// Starts at 1.
    pub line: Option<u32>,
}

impl fmt::Display for Citation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.id.fmt(formatter)?;
        self.line.map_or(Ok(()), |line| write!(formatter, ":{line}"))
    }
}

/// A citation as it is written, which may name a range of lines (`E-28:4-9`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cited {
    pub id: AnyId,
    pub line: Option<u32>,
    /// The end of a range.
    pub last: Option<u32>,
}

impl Cited {
    pub fn render(self, resolver: &dyn Resolver) -> String {
        let first = Citation { id: self.id, line: self.line };
        match self.last {
            Some(last) => resolver.render_range(first, last),
            None => resolver.render_citation(first),
        }
    }
}

impl fmt::Display for Cited {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        Citation { id: self.id, line: self.line }.fmt(formatter)?;
        self.last.map_or(Ok(()), |last| write!(formatter, "-{last}"))
    }
}

/// Whether IDs of this kind also occur in ordinary text, as in "P-99 latency" or "rack A-3". They
/// are citations only if the item exists.
pub fn is_ambiguous(id: AnyId) -> bool {
    matches!(id.letter(), "A" | "P" | "U" | "X")
}

/// Lists the citations and screenshots in order, without duplicates. Code and links cite nothing.
/// A range of lines is listed by its first.
pub fn citations(source: &str) -> Vec<(AnyId, Option<u32>)> {
    let mut found = Vec::new();
    for token in tokenize(source) {
        let cited = match token {
            Token::Citation(Cited { id, line, .. }) => (id, line),
            Token::Image { id, .. } => (id.into(), None),
            _ => continue,
        };
        if !found.contains(&cited) {
            found.push(cited);
        }
    }
    found
}

/// The lines of an item that a text cites, with ranges spelled out up to a few dozen lines each.
pub fn cited_lines(source: &str, item: AnyId) -> Vec<u32> {
    const MAX_RANGE_LINES: usize = 60;
    let ranges = tokenize(source).into_iter().filter_map(|token| match token {
        Token::Citation(Cited { id, line: Some(first), last }) if id == item => {
            Some((first..=last.unwrap_or(first)).take(MAX_RANGE_LINES))
        }
        _ => None,
    });
    ranges.flatten().collect()
}

/// Lists the evidence that is embedded as an image.
pub fn images(source: &str) -> Vec<EvidenceId> {
    let image = |token| if let Token::Image { id, .. } = token { Some(id) } else { None };
    let tokens = if source.contains("![") { tokenize(source) } else { Vec::new() };
    tokens.into_iter().filter_map(image).collect()
}

/// Whether `text` mentions `name`. Carla Diaz is mentioned by `@Carla`, `@carla-diaz` and
/// `@CarlaDiaz`.
pub fn mentions(text: &str, name: &str) -> bool {
    let fold = |name: &str| name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
    let first_name = name.split_whitespace().next().unwrap_or_default();
    let is_match = |token: &Token| matches!(token, Token::Mention(handle) if [name, first_name].map(fold).contains(&fold(handle)));
    text.contains('@') && tokenize(text).iter().any(is_match)
}

/// Prepares imported text: wraps unknown IDs in backticks, so that they are not parsed as citations.
pub fn quote_unknown_ids(source: &str, is_known: impl Fn(AnyId) -> bool) -> String {
    let cites_unknown = |text: &str| citations(text).into_iter().any(|(id, _)| !is_known(id));
    if !cites_unknown(source) {
        return source.to_owned();
    }
    let quote_token = |token| match token {
        Token::Citation(cited) if is_known(cited.id) => cited.to_string(),
        Token::Citation(cited) => format!("`{cited}`"),
        Token::Text(text) | Token::Mention(text) => text,
        _ => String::new(),
    };
    let quote_part = |(index, part): (usize, &str)| {
        let is_code = index % 2 == 1;
        if is_code {
            return part.to_owned();
        }
        let mut tokens = Vec::new();
        scan::scan(part, &mut tokens);
        tokens.into_iter().map(quote_token).collect()
    };
    let parts: Vec<String> = source.split('`').enumerate().map(quote_part).collect();
    let quoted = parts.join("`");
    // A stray backtick or an underscore can hide an ID from the scan, but not from the parser.
    if cites_unknown(&quoted) { code_span(source) } else { quoted }
}

/// Strips markup and line breaks, and truncates to `limit` characters plus an ellipsis.
pub fn one_line(source: &str, limit: usize) -> String {
    if tokens::is_plain(source) {
        return truncate_words(source, limit);
    }
    let mut plain = String::new();
    for token in tokens::flatten(tokenize(source)) {
        match token {
            Token::Text(text)
            | Token::Code(text)
            | Token::Mention(text)
            | Token::Image { alt: text, .. } => plain.push_str(&text),
            Token::Citation(citation) => plain.push_str(&citation.to_string()),
            Token::LineBreak => plain.push(' '),
            Token::Start(Element::Strikethrough) | Token::End(Element::Strikethrough) => {
                // Without the markers, a struck-out statement would read as true.
                plain.push_str("~~");
            }
            _ => {}
        }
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

/// Reduces Markdown to one line without blocks, so that it can be combined with other text.
pub fn single_line(text: &str) -> String {
    if tokens::is_plain(text) { text.to_owned() } else { to_source(&tokens::tokenize_line(text)) }
}
