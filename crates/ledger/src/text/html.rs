//! Renders Markdown as HTML in which all user text is escaped.

use super::Citation;
use super::tokens::{Element, Token, flatten, tokenize};
use crate::id::EvidenceId;
use pulldown_cmark::Alignment;
use safe_html::{Html, format_html};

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
    write_html(&tokenize(source), resolver).into_string()
}

/// Renders phrasing content only, which is valid inside a paragraph or heading.
pub fn to_inline_html(source: &str, resolver: &dyn Resolver) -> String {
    write_html(&flatten(tokenize(source)), resolver).into_string()
}

pub fn write_html(tokens: &[Token], resolver: &dyn Resolver) -> Html {
    let mut out = Html::default();
    for token in tokens {
        out += match token {
            Token::Start(element) => format_html!("<{}{}>", tag(element), attributes(element)),
            Token::End(element) => format_html!("</{}>", tag(element)),
            Token::Text(text) | Token::Markdown(text) => Html::from(text),
            Token::Code(code) => format_html!("<code>{code}</code>"),
            Token::CodeBlock { code, .. } => {
                format_html!("<pre><code>{code}</code></pre>")
            }
            Token::Citation(citation) => Html::trust(citation.render(resolver)),
            Token::Mention(name) => format_html!("<span class=\"mention\">{name}</span>"),
            Token::Image { id, alt } => render_image(*id, alt, resolver),
            Token::LineBreak => format_html!("<br>\n"),
            Token::Rule => format_html!("<hr>"),
            Token::Html(markup) => markup.clone(),
        };
    }
    out
}

fn render_image(id: EvidenceId, alt: &str, resolver: &dyn Resolver) -> Html {
    let alt = if alt.is_empty() { "Screenshot" } else { alt };
    let citation = Html::trust(resolver.render_image_source(id));
    match resolver.image_url(id) {
        Some(url) => format_html!("<img src=\"{url}\" alt=\"{alt}\">{citation}"),
        None => format_html!("{alt} {citation}"),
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

fn attributes(element: &Element) -> Html {
    match element {
        Element::Link(url) => {
            format_html!(" href=\"{url}\" rel=\"external noopener noreferrer\"")
        }
        Element::List(Some(first)) if *first != 1 => format_html!(" start=\"{first}\""),
        // A wide table scrolls, which must work with the keyboard.
        Element::Table => format_html!(" tabindex=\"0\""),
        Element::Cell { alignment: Alignment::Right, .. } => format_html!(" class=\"align-right\""),
        Element::Cell { alignment: Alignment::Center, .. } => {
            format_html!(" class=\"align-center\"")
        }
        _ => Html::default(),
    }
}
