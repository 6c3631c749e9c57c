//! Writes Markdown that other renderers display as Inquest does: raw HTML is escaped, line breaks
//! are explicit and every code fence is closed.

use super::tokens::{Element, LINE_SEPARATOR, Token, tokenize};
use super::{Citation, Resolver, printable};
use crate::id::EvidenceId;
use pulldown_cmark::Alignment;

/// Normalizes `source` for use in a Markdown file.
pub fn to_markdown(source: &str, resolver: &dyn Resolver) -> String {
    write_markdown(&tokenize(source), resolver)
}

/// Writes Markdown that parses back to `tokens`.
pub fn to_source(tokens: &[Token]) -> String {
    write_tokens(tokens, &Verbatim, LINE_SEPARATOR)
}

struct Verbatim;

impl Resolver for Verbatim {
    fn render_citation(&self, citation: Citation) -> String {
        citation.to_string()
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        Some(id.to_string())
    }
}

pub fn write_markdown(tokens: &[Token], resolver: &dyn Resolver) -> String {
    write_tokens(tokens, resolver, "<br>")
}

/// `cell_break` breaks a line within a table, where a line end would end the row.
fn write_tokens(tokens: &[Token], resolver: &dyn Resolver, cell_break: &str) -> String {
    let mut writer = Writer::default();
    for token in tokens {
        match token {
            Token::Start(element) => writer.start(element),
            Token::End(element) => writer.end(element),
            Token::Text(text) | Token::Mention(text) => writer.write_text(text),
            Token::Code(code) if writer.is_in_table => {
                writer.write(&code_span(code).replace('|', "\\|"))
            }
            Token::Code(code) => writer.write(&code_span(code)),
            Token::CodeBlock { language, code } => writer.write_block(&code_block(language, code)),
            Token::Citation(citation) => writer.write(&citation.render(resolver)),
            Token::Image { id, alt } => {
                let alt = escape_inline(alt);

                writer.write(&match resolver.image_url(*id) {
                    Some(url) => format!("![{alt}]({url})"),
                    None => format!("{alt} {}", resolver.render_image_source(*id)),
                });
            }
            Token::LineBreak if writer.is_in_table => writer.write(cell_break),
            Token::LineBreak => {
                writer.write("  ");
                writer.break_line(1);
            }
            Token::Rule => writer.write_block("***"),
            Token::Markdown(markdown) => writer.write(markdown),
            Token::Html(markup) => writer.write(markup.as_str()),
        }
    }
    writer.out
}

/// Escapes Markdown syntax and replaces line breaks with spaces.
pub fn escape_markdown(text: &str) -> String {
    let mut escaped = escape_inline(text.trim_start());
    let rest = escaped.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let digits = escaped.len() - rest.len();
    let is_block_marker = match digits {
        0 => rest.starts_with(['-', '+', '=']),
        _ => matches!(rest.split([' ', '\t']).next(), Some("." | ")")),
    };
    if is_block_marker {
        escaped.insert(digits, '\\');
    }
    escaped
}

fn escape_inline(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in printable(text) {
        if "\\`*_[]<>#|~!&".contains(letter) {
            out.push('\\');
        }
        out.push(if matches!(letter, '\n' | '\r') { ' ' } else { letter });
    }
    out
}

pub fn code_span(code: &str) -> String {
    if code.is_empty() {
        return String::new();
    }
    let fence = fence_for(code, 1);
    let padding = if fence.len() > 1 { " " } else { "" };
    format!("{fence}{padding}{}{padding}{fence}", code.replace(['\n', '\r'], " "))
}

pub fn code_block(language: &str, code: &str) -> String {
    let fence = fence_for(code, 3);
    format!("{fence}{language}\n{}\n{fence}", code.replace("\r\n", "\n").replace('\r', "\n"))
}

/// The names of `columns` are plain text. The cells are Markdown on one line, with pipes escaped.
pub fn markdown_table(
    columns: &[impl AsRef<str>],
    rows: impl Iterator<Item = Vec<String>>,
) -> String {
    let line = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
    let mut lines = vec![
        line(columns.iter().map(|name| escape_markdown(name.as_ref())).collect()),
        line(vec!["---".to_owned(); columns.len()]),
    ];
    lines.extend(rows.map(line));
    lines.join("\n")
}

fn fence_for(code: &str, minimum: usize) -> String {
    let longest = code.split(|letter| letter != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(minimum.max(longest + 1))
}

#[derive(Default)]
struct Writer {
    out: String,
    /// The line prefix of each open quote and list item.
    indents: Vec<String>,
    /// Line ends to write before the next content.
    pending_breaks: usize,
    /// Whether the line has content other than quote and list markers.
    has_content: bool,
    is_in_table: bool,
    /// The row that follows the table header.
    delimiter_row: String,
}

impl Writer {
    fn write(&mut self, text: &str) {
        for _ in 0..std::mem::take(&mut self.pending_breaks) {
            self.out.push('\n');
            self.out.push_str(&self.indents.concat());
        }
        self.out.push_str(text);
        self.has_content = true;
    }

    fn write_text(&mut self, text: &str) {
        let starts_line = !self.has_content || self.pending_breaks > 0;
        self.write(&if starts_line { escape_markdown(text) } else { escape_inline(text) });
    }

    fn write_block(&mut self, block: &str) {
        for line in block.lines() {
            self.break_line(1);
            self.write(line);
        }
        self.end_block();
    }

    fn break_line(&mut self, count: usize) {
        if self.has_content {
            self.pending_breaks = self.pending_breaks.max(count);
        }
    }

    /// A blank line inside a list would change its spacing.
    fn end_block(&mut self) {
        self.break_line(if self.indents.is_empty() { 2 } else { 1 });
    }

    fn indent(&mut self, marker: &str, indent: String) {
        self.write(marker);
        self.indents.push(indent);
        self.has_content = false;
    }

    fn start(&mut self, element: &Element) {
        if !element.is_inline() && !matches!(element, Element::Cell { .. }) {
            self.break_line(1);
        }
        match element {
            Element::Paragraph => self.break_line(2),
            Element::Heading { is_minor } => self.write(if *is_minor { "#### " } else { "### " }),
            Element::Quote => self.indent("> ", "> ".to_owned()),
            Element::List(_) => {}
            Element::Item(number) => {
                let marker = number.map_or("- ".to_owned(), |number| format!("{number}. "));
                self.indent(&marker, " ".repeat(marker.len()));
            }
            Element::Table => self.is_in_table = true,
            Element::Row { .. } => {
                self.delimiter_row = "|".to_owned();
                self.write("|");
            }
            Element::Cell { alignment, .. } => {
                self.delimiter_row.push_str(match alignment {
                    Alignment::Right => " ---: |",
                    Alignment::Center => " :---: |",
                    Alignment::Left | Alignment::None => " --- |",
                });
                self.write(" ");
            }
            Element::Emphasis => self.write("*"),
            Element::Strong => self.write("**"),
            Element::Strikethrough => self.write("~~"),
            Element::Link(_) => self.write("["),
        }
    }

    fn end(&mut self, element: &Element) {
        match element {
            Element::Paragraph => self.break_line(2),
            Element::Heading { .. } | Element::List(_) => self.end_block(),
            Element::Quote | Element::Item(_) => {
                self.indents.pop();
                self.has_content = true;
                self.break_line(if *element == Element::Quote { 2 } else { 1 });
            }
            Element::Table => {
                self.is_in_table = false;
                self.break_line(2);
            }
            Element::Row { is_header: true } => {
                let row = std::mem::take(&mut self.delimiter_row);
                self.break_line(1);
                self.write(&row);
            }
            Element::Row { is_header: false } => {}
            Element::Cell { .. } => self.write(" |"),
            Element::Emphasis | Element::Strong | Element::Strikethrough => self.start(element),
            Element::Link(url) => self.write(&format!("](<{}>)", encode_url(url))),
        }
    }
}

/// Percent-encodes the characters that would end a link destination or a table cell.
fn encode_url(url: &str) -> String {
    let encode = |letter: char| match letter {
        '<' | '>' | '\\' | '|' | '`' | '\0'..=' ' => format!("%{:02X}", u32::from(letter)),
        _ => letter.to_string(),
    };
    url.chars().map(encode).collect()
}
