//! Renders Markdown as HTML in which all user text is escaped.

use super::tokens::{Element, Token, flatten, tokenize};
use super::{Citation, escape_html};
use crate::id::EvidenceId;
use pulldown_cmark::Alignment;

/// Supplies the parts of a text that differ between a page and an export.
pub trait Resolver {
    /// Returns the markup for a citation, which is inserted without escaping.
    fn render_citation(&self, citation: Citation) -> String;

    /// Returns the markup for a citation of the lines from that of `first` to `last`.
    fn render_range(&self, first: Citation, last: u32) -> String {
        self.render_citation(first).replacen(&first.to_string(), &format!("{first}-{last}"), 1)
    }

    /// Returns `None` if the evidence cannot be shown as an image. Its description is shown instead.
    fn image_url(&self, id: EvidenceId) -> Option<String>;

    /// Returns the markup that follows an image.
    fn render_image_source(&self, id: EvidenceId) -> String {
        self.render_citation(Citation { id: id.into(), line: None })
    }
}

pub fn to_html(source: &str, resolver: &dyn Resolver) -> String {
    write_html(&tokenize(source), resolver)
}

/// Renders phrasing content only, which is valid inside a paragraph or heading.
pub fn to_inline_html(source: &str, resolver: &dyn Resolver) -> String {
    write_html(&flatten(tokenize(source)), resolver)
}

pub(crate) fn write_html(tokens: &[Token], resolver: &dyn Resolver) -> String {
    let mut out = String::new();
    for token in tokens {
        out.push_str(&match token {
            Token::Start(element) => format!("<{}{}>", tag(element), attributes(element)),
            Token::End(element) => format!("</{}>", tag(element)),
            Token::Text(text) => escape_html(text),
            Token::Code(code) => format!("<code>{}</code>", escape_html(code)),
            Token::CodeBlock { code, .. } => {
                format!("<pre><code>{}</code></pre>", escape_html(code))
            }
            Token::Citation(citation) => citation.render(resolver),
            Token::Mention(name) => format!("<span class=\"mention\">{}</span>", escape_html(name)),
            Token::Image { id, alt } => render_image(*id, alt, resolver),
            Token::LineBreak => "<br>\n".to_owned(),
            Token::Rule => "<hr>".to_owned(),
            Token::Rendered(markup) => markup.clone(),
        });
    }
    out
}

fn render_image(id: EvidenceId, alt: &str, resolver: &dyn Resolver) -> String {
    let alt = escape_html(if alt.is_empty() { "Screenshot" } else { alt });
    let citation = resolver.render_image_source(id);
    match resolver.image_url(id) {
        Some(url) => format!("<img src=\"{}\" alt=\"{alt}\">{citation}", escape_html(&url)),
        None => format!("{alt} {citation}"),
    }
}

fn tag(element: &Element) -> &'static str {
    match element {
        Element::Paragraph => "p",
        Element::Heading { is_minor: false } => "h3",
        Element::Heading { is_minor: true } => "h4",
        Element::Quote => "blockquote",
        Element::List(None) => "ul",
        Element::List(Some(_)) => "ol",
        Element::Item(_) => "li",
        Element::Table => "table",
        Element::Row { .. } => "tr",
        Element::Cell { is_header: true, .. } => "th",
        Element::Cell { is_header: false, .. } => "td",
        Element::Emphasis => "em",
        Element::Strong => "b",
        Element::Strikethrough => "s",
        Element::Link(_) => "a",
    }
}

fn attributes(element: &Element) -> String {
    match element {
        Element::Link(url) => {
            format!(" href=\"{}\" rel=\"external noopener noreferrer\"", escape_html(url))
        }
        Element::List(Some(first)) if *first != 1 => format!(" start=\"{first}\""),
        // A wide table scrolls, which must work with the keyboard.
        Element::Table => " tabindex=\"0\"".to_owned(),
        Element::Cell { alignment: Alignment::Right, .. } => " class=\"align-right\"".to_owned(),
        Element::Cell { alignment: Alignment::Center, .. } => " class=\"align-center\"".to_owned(),
        _ => String::new(),
    }
}
