//! Turns Markdown into tokens that are safe to render.

use super::Cited;
use super::scan::{is_web_url, scan};
use crate::id::EvidenceId;
use pulldown_cmark::{Alignment, CodeBlockKind, Event, OffsetIter, Options, Parser, Tag};
use std::ops::Range;

#[derive(Clone, Debug, PartialEq)]
pub enum Token {
    Start(Element),
    End(Element),
    Text(String),
    Code(String),
    CodeBlock {
        language: String,
        code: String,
    },
    Citation(Cited),
    /// Includes the `@`.
    Mention(String),
    Image {
        id: EvidenceId,
        alt: String,
    },
    LineBreak,
    Rule,
    /// What the renderer of Markdown has put in place of other tokens. The parser never produces it.
    Markdown(String),
    /// The same, for the renderer of HTML.
    Html(safe_html::Html),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Element {
    Paragraph,
    /// User headings have two levels, which fit below the headings of any page or export.
    Heading {
        is_minor: bool,
    },
    Quote,
    /// Holds the first number of an ordered list.
    List(Option<u64>),
    /// Holds the item's number in an ordered list.
    Item(Option<u64>),
    Table,
    Row {
        is_header: bool,
    },
    Cell {
        is_header: bool,
        alignment: Alignment,
    },
    Emphasis,
    Strong,
    Strikethrough,
    /// Holds an HTTP or HTTPS URL.
    Link(String),
}

impl Element {
    pub fn is_inline(&self) -> bool {
        matches!(self, Self::Emphasis | Self::Strong | Self::Strikethrough | Self::Link(_))
    }
}

/// A noncharacter that is inserted to disable syntax, and removed after parsing.
pub(super) const GUARD: char = '\u{ffff}';

/// Breaks a line where Markdown has no way to, as in the cell of a table.
pub(super) const LINE_SEPARATOR: &str = "\u{2028}";

/// The deepest nesting of quotes and lists. An export repeats their indentation on every line.
const MAX_BLOCK_DEPTH: usize = 8;
/// Far more than the markers and indentation of that many levels take.
const MAX_MARKER_BYTES: usize = 200;
/// The deepest nesting of all elements at which emphasis still applies.
const MAX_DEPTH: usize = 32;
/// Any text may have this many table cells, and one more for every two bytes.
const BASE_TABLE_CELLS: usize = 200;
/// Bounds the total size of link destinations, which references repeat.
const LINK_BYTES_PER_BYTE: usize = 4;

/// Whether `source` has no Markdown syntax. Most texts have none, and the timeline processes
/// thousands per update.
pub(crate) fn is_plain(source: &str) -> bool {
    source.starts_with(char::is_alphabetic)
        && !source.bytes().any(|byte| b"*_~`[<&\\\n\r".contains(&byte))
        && !source.contains(LINE_SEPARATOR)
}

pub fn tokenize(source: &str) -> Vec<Token> {
    if is_plain(source) {
        let mut tokens = vec![Token::Start(Element::Paragraph)];
        scan(source.trim_end(), &mut tokens);
        tokens.push(Token::End(Element::Paragraph));
        return tokens;
    }
    let prepared = Prepared::new(source);
    let mut events = prepared.parse();
    let mut builder = Builder { source: &prepared.source, ..Builder::default() };
    while let Some((event, range)) = events.next() {
        match event {
            Event::Start(tag) => builder.start(tag, range, &mut events),
            Event::End(_) => builder.end(),
            Event::Text(text) => builder.push_text(&text),
            Event::Code(code) => builder.push(Token::Code(unguard(&code))),
            Event::SoftBreak | Event::HardBreak => builder.push(Token::LineBreak),
            Event::Rule => builder.push(Token::Rule),
            _ => builder.push_source(range),
        }
    }
    builder.tokens
}

/// A text that is safe to parse. It differs from the original only by its [guards](GUARD).
pub(super) struct Prepared {
    pub source: String,
    options: Options,
}

impl Prepared {
    pub fn new(source: &str) -> Self {
        let mut options = Options::ENABLE_STRIKETHROUGH;
        if count_table_cells(source) <= BASE_TABLE_CELLS + source.len() / 2 {
            options |= Options::ENABLE_TABLES;
        }
        Self { source: guard(&limit_nesting(source)), options }
    }

    /// Also reads task lists, footnotes and the definitions of all links.
    pub fn for_document(source: &str) -> Self {
        let Self { source, options } = Self::new(source);
        Self {
            source: source.replace(&format!("]{GUARD}"), "]"),
            options: options | Options::ENABLE_TASKLISTS | Options::ENABLE_FOOTNOTES,
        }
    }

    pub fn parse(&self) -> OffsetIter<'_> {
        Parser::new_ext(&self.source, self.options).into_offset_iter()
    }
}

/// An upper bound, needed before parsing because the parser pads every row to the header's width.
fn count_table_cells(source: &str) -> usize {
    let (mut cells, mut columns) = (0_usize, 0);
    for line in source.split('\n') {
        if line.bytes().all(|byte| b" \t\r".contains(&byte)) {
            columns = 0;
        }
        for row in line.split('\r').filter(|row| !row.is_empty()) {
            if row.contains('-') && row.bytes().all(|byte| byte <= b' ' || b"|-:>".contains(&byte))
            {
                let inner = row.trim_matches([' ', '>']).as_bytes();
                let inner = inner.get(1..inner.len() - 1).unwrap_or_default();
                columns = columns.max(inner.split(|byte| *byte == b'|').count());
            }
            cells = cells.saturating_add(columns);
        }
    }
    cells
}

/// Disables raw HTML, and link definitions that would hide a line such as `[ERROR]: timeout`. The
/// parser has no option for either.
fn guard(source: &str) -> String {
    let mut out = String::with_capacity(source.len());
    let mut letters = source.chars();
    while let Some(letter) = letters.next() {
        out.push(letter);
        let target = match letter {
            '<' => Some(letters.as_str()),
            ']' => letters.as_str().strip_prefix(':').map(str::trim_start),
            _ => None,
        };
        if target.is_some_and(|target| !is_web_url(target)) {
            out.push(GUARD);
        }
    }
    out
}

/// Ends overlong runs of quote and list markers, because the parser visits every open level again
/// for each following line.
fn limit_nesting(source: &str) -> String {
    let find_excess = |line: &str| {
        let line = line.trim_end();
        let content =
            line.trim_start_matches(|c: char| c.is_ascii_digit() || " \t>-+*.)".contains(c));
        let excess = line.get(MAX_MARKER_BYTES..line.len() - content.len())?;
        Some(MAX_MARKER_BYTES + excess.find([' ', '\t', '>'])?)
    };
    let mut out = String::with_capacity(source.len());
    for line in source.split_inclusive(['\n', '\r']) {
        let start = out.len();
        out.push_str(line);
        if let Some(offset) = find_excess(line) {
            out.insert(start + offset, GUARD);
        }
    }
    out
}

pub(super) fn unguard(text: &str) -> String {
    text.replace(GUARD, "")
}

/// A tag that has not ended yet.
enum Open<'a> {
    Element(Element),
    /// A delimiter that is kept as text.
    Literal(&'a str),
}

#[derive(Default)]
struct Builder<'a> {
    source: &'a str,
    tokens: Vec<Token>,
    /// Adjacent text, collected so that it is scanned as a whole.
    text: String,
    open: Vec<Open<'a>>,
    is_in_link: bool,
    first_heading: Option<pulldown_cmark::HeadingLevel>,
    /// The next item number of each open list.
    numbers: Vec<Option<u64>>,
    alignments: Vec<Alignment>,
    /// Cells seen in the current table.
    cells: usize,
    /// The total size of the link destinations so far.
    link_bytes: usize,
}

impl<'a> Builder<'a> {
    fn push(&mut self, token: Token) {
        let text = unguard(&std::mem::take(&mut self.text));
        if self.is_in_link {
            self.tokens.push(Token::Text(text));
        } else {
            scan(&text, &mut self.tokens);
        }
        self.tokens.push(token);
    }

    fn push_text(&mut self, text: &str) {
        for (index, line) in text.split(LINE_SEPARATOR).enumerate() {
            if index > 0 {
                self.push(Token::LineBreak);
            }
            self.text.push_str(line);
        }
    }

    fn push_source(&mut self, range: Range<usize>) {
        self.text.push_str(self.source.get(range).unwrap_or_default());
    }

    /// Shows a block as it was written, in one paragraph.
    fn push_source_block(&mut self, range: Range<usize>) {
        self.push(Token::Start(Element::Paragraph));
        let lines = self.source.get(range).unwrap_or_default().lines();
        for (index, line) in lines.map(str::trim).filter(|line| !line.is_empty()).enumerate() {
            if index > 0 {
                self.push(Token::LineBreak);
            }
            self.text.push_str(line);
        }
        self.push(Token::End(Element::Paragraph));
    }

    fn is_too_deep(&self, tag: &Tag<'_>) -> bool {
        let indents =
            |open: &&Open<'_>| matches!(open, Open::Element(Element::Quote | Element::Item(_)));
        match tag {
            Tag::BlockQuote(_) | Tag::List(_) => {
                self.open.iter().filter(indents).count() >= MAX_BLOCK_DEPTH
            }
            Tag::Emphasis | Tag::Strong | Tag::Strikethrough => self.open.len() >= MAX_DEPTH,
            _ => false,
        }
    }

    fn start(&mut self, tag: Tag<'_>, range: Range<usize>, events: &mut OffsetIter<'_>) {
        if self.is_too_deep(&tag) {
            take_content(events);
            return match tag {
                Tag::BlockQuote(_) | Tag::List(_) => self.push_source_block(range),
                _ => self.push_source(range),
            };
        }
        if let Some(delimiter) = self.literal_delimiter(&tag, range.start) {
            self.text.push_str(delimiter);
            return self.open.push(Open::Literal(delimiter));
        }
        if let Some(element) = self.convert(&tag) {
            self.push(Token::Start(element.clone()));
            self.is_in_link |= matches!(element, Element::Link(_));
            return self.open.push(Open::Element(element));
        }
        let content = take_content(events);
        match tag {
            Tag::CodeBlock(kind) => self.push(code_block(&kind, &content)),
            Tag::Image { dest_url, .. } if !self.is_in_link => match dest_url.parse() {
                Ok(id) => self.push(Token::Image { id, alt: content }),
                Err(_) => self.push_source(range),
            },
            _ => self.push_source(range),
        }
    }

    fn end(&mut self) {
        match self.open.pop() {
            Some(Open::Literal(delimiter)) => self.text.push_str(delimiter),
            Some(Open::Element(element)) => {
                if let Some(Token::Start(Element::Link(url))) = self.tokens.last()
                    && self.text.trim().is_empty()
                {
                    self.text.push_str(url);
                }
                self.push(Token::End(element.clone()));
                self.is_in_link &= !matches!(element, Element::Link(_));
                if matches!(element, Element::List(_)) {
                    self.numbers.pop();
                }
            }
            None => {}
        }
    }

    /// Keeps the delimiters in unquoted technical text, such as `2*3*4`, `{__name__=~".*a.*"}` and
    /// `~5 s~`.
    fn literal_delimiter(&self, tag: &Tag<'_>, start: usize) -> Option<&'a str> {
        let (before, text) = self.source.split_at_checked(start)?;
        let is_attached = before.ends_with(|c: char| !c.is_whitespace() && !"([*_~|>“".contains(c));
        match tag {
            Tag::Emphasis if is_attached => text.get(..1),
            Tag::Strong if is_attached && text.starts_with('_') => text.get(..2),
            Tag::Strikethrough if !text.starts_with("~~") => text.get(..1),
            _ => None,
        }
    }

    /// Returns `None` for tags whose content is not rendered as Markdown.
    fn convert(&mut self, tag: &Tag<'_>) -> Option<Element> {
        Some(match tag {
            Tag::Paragraph | Tag::HtmlBlock => Element::Paragraph,
            Tag::Heading { level, .. } => {
                Element::Heading { is_minor: *level > *self.first_heading.get_or_insert(*level) }
            }
            Tag::BlockQuote(_) => Element::Quote,
            Tag::List(first) => {
                self.numbers.push(*first);
                Element::List(*first)
            }
            Tag::Item => {
                let next = self.numbers.last_mut()?.as_mut();
                Element::Item(next.map(|next| std::mem::replace(next, *next + 1)))
            }
            Tag::Table(alignments) => {
                (self.alignments, self.cells) = (alignments.clone(), 0);
                Element::Table
            }
            Tag::TableHead => Element::Row { is_header: true },
            Tag::TableRow => Element::Row { is_header: false },
            Tag::TableCell => {
                let columns = self.alignments.len();
                let alignment = *self.alignments.get(self.cells.checked_rem(columns)?)?;
                self.cells += 1;
                Element::Cell { is_header: self.cells <= columns, alignment }
            }
            Tag::Emphasis => Element::Emphasis,
            Tag::Strong => Element::Strong,
            Tag::Strikethrough => Element::Strikethrough,
            // A remote image becomes a link, so that reading a text contacts no other server.
            Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }
                if is_web_url(dest_url) && !self.is_in_link =>
            {
                self.link_bytes += dest_url.len();
                if self.link_bytes / LINK_BYTES_PER_BYTE > self.source.len() {
                    return None;
                }
                Element::Link(unguard(dest_url))
            }
            _ => return None,
        })
    }
}

/// Consumes the events up to the end of the current tag, and returns their text.
fn take_content(events: &mut OffsetIter<'_>) -> String {
    let mut content = String::new();
    let mut depth = 0_usize;
    for (event, _) in events {
        match event {
            Event::Start(_) => depth += 1,
            Event::End(_) if depth == 0 => break,
            Event::End(_) => depth -= 1,
            Event::Text(text) | Event::Code(text) => content.push_str(&text),
            _ => content.push(' '),
        }
    }
    unguard(&content)
}

/// Text after the opening fence is code unless it looks like a language name, as in chat tools.
fn code_block(kind: &CodeBlockKind<'_>, code: &str) -> Token {
    let info = if let CodeBlockKind::Fenced(info) = kind { unguard(info) } else { String::new() };
    let code = code.trim_end_matches('\n');
    if info.chars().all(|letter| letter.is_ascii_alphanumeric() || "+-#".contains(letter)) {
        Token::CodeBlock { language: info, code: code.to_owned() }
    } else {
        Token::CodeBlock { language: String::new(), code: format!("{info}\n{code}") }
    }
}

/// Replaces blocks with line breaks, for list rows, captions and table cells.
pub fn flatten(tokens: Vec<Token>) -> Vec<Token> {
    let mut out = Vec::with_capacity(tokens.len());
    let mut marker = String::new();
    let mut separator = None;
    for token in tokens {
        match token {
            Token::Start(Element::Quote) => marker.push_str("> "),
            Token::Start(Element::Item(Some(number))) => marker.push_str(&format!("{number}. ")),
            Token::Start(Element::Cell { .. }) => {}
            Token::End(Element::Cell { .. }) => separator = Some(Token::Text(" · ".into())),
            Token::Start(element) | Token::End(element) if !element.is_inline() => {
                separator = Some(Token::LineBreak);
            }
            Token::Rule => separator = Some(Token::LineBreak),
            Token::CodeBlock { code, .. } => {
                out.extend((!out.is_empty()).then_some(Token::LineBreak));
                out.push(Token::Code(code));
                separator = Some(Token::LineBreak);
            }
            inline => {
                out.extend(separator.take().filter(|_| !out.is_empty()));
                out.extend((!marker.is_empty()).then(|| Token::Text(std::mem::take(&mut marker))));
                out.push(inline);
            }
        }
    }
    out.extend((!marker.is_empty()).then(|| Token::Text(marker.trim_end().to_owned())));
    out
}

/// Tokenizes `source` without blocks or line breaks.
pub fn tokenize_line(source: &str) -> Vec<Token> {
    let join = |token| if token == Token::LineBreak { Token::Text(" ".into()) } else { token };
    flatten(tokenize(source)).into_iter().map(join).collect()
}
