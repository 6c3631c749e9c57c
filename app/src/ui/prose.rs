//! User-written Markdown, with citations as chips.

use super::cautions::PageCautions;
use super::markdown::{Parser, ToHtml, parser};
use ledger::id::{EvidenceId, Slug};
use ledger::text::{Citation, Prose as Text, Resolver, is_ambiguous};
use leptos::prelude::*;
use safe_html::{Html, format_html};
use views::chip::{Chips, ItemStatus};

/// Markdown with paragraphs, lists, tables and code blocks.
#[component]
pub fn Prose(text: Text, #[prop(into)] chips: Signal<Chips>) -> impl IntoView {
    let html = render(text, chips, |parser| parser.to_html);
    view! { <div class="prose markdown" inner_html=html></div> }
}

/// Markdown for places that allow no blocks, such as headings and list rows.
#[component]
pub fn InlineProse(text: Text, #[prop(into)] chips: Signal<Chips>) -> impl IntoView {
    let html = render(text, chips, |parser| parser.to_inline_html);
    view! { <span class="markdown" inner_html=html></span> }
}

pub(super) fn render(
    text: Text,
    chips: Signal<Chips>,
    choose: fn(&Parser) -> ToHtml,
) -> impl Fn() -> String + Clone + Send + Sync + 'static {
    let base = use_context::<Slug>().map_or_else(String::new, |slug| format!("/i/{slug}/"));
    let resolver = PageResolver { base, chips, cautions: PageCautions::current() };
    move || match parser() {
        Some(parser) => choose(parser)(&text.0, &resolver),
        None => {
            track_mentioned(text.0.clone(), chips);
            Html::from(&text.0).into_string()
        }
    }
}

/// Keeps the server's HTML, with its focus and selection, until an item in the text changes.
fn track_mentioned(text: String, chips: Signal<Chips>) {
    let statuses = Memo::new(move |_| {
        chips.try_with(|chips| {
            let mentioned = chips.iter().filter(|(id, _)| text.contains(&id.to_string()));
            mentioned.map(|(_, chip)| chip.standing).collect::<Vec<_>>()
        })
    });
    statuses.with(|_| ());
}

/// Reads `chips` on demand, so that a text without citations is rendered only once.
#[derive(Clone)]
struct PageResolver {
    base: String,
    chips: Signal<Chips>,
    cautions: PageCautions,
}

impl Resolver for PageResolver {
    fn render_citation(&self, citation: Citation) -> String {
        let Citation { id, line } = citation;
        let status = self.chips.try_with(|chips| Some(chips.get(&id)?.standing)).flatten();
        let (class, label) = match status {
            None if is_ambiguous(id) => return citation.to_string(),
            Some(ItemStatus::Fallen) => (" retracted", Some("retracted")),
            Some(ItemStatus::Refuted) => (" refuted", Some("ruled out")),
            Some(ItemStatus::CitesFallen) => (" flagged", Some("depends on a retracted claim")),
            _ => ("", None),
        };
        let label = label.map(|label| format_html!("<span class=\"sr-only\"> ({label})</span>"));
        let url = format!("{}{id}", self.base);
        let target = match line {
            Some(line) => format_html!("data-line=\"{line}\" href=\"{url}#line-{line}\""),
            None => format_html!("href=\"{url}\""),
        };
        let label = label.unwrap_or_default();
        let (title, symbol) = match self.cautions.find_supply(id) {
            Some(mark) => (
                format_html!(" title=\"{}\"", mark.description),
                format_html!("<span class=\"{}\"></span>", mark.icon().class()),
            ),
            None => Default::default(),
        };
        let start = format_html!("<a class=\"chip{class}\" data-item=\"{id}\"{title} {target}>");
        format_html!("{start}{symbol}{citation}{label}</a>").into_string()
    }

    /// The label and the fragment both end in the line's number.
    fn render_range(&self, first: Citation, last: u32) -> String {
        let line = first.line.unwrap_or_default();
        let link = self.render_citation(first);
        let link = link.replacen(&format!("#line-{line}\""), &format!("#line-{line}-{last}\""), 1);
        link.replacen(&format!(">{first}"), &format!(">{first}-{last}"), 1)
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        let is_image =
            self.chips.try_with(|chips| Some(chips.get(&id.into())?.kind == "image"))??;
        is_image.then(|| format!("{}{id}/raw", self.base))
    }
}
