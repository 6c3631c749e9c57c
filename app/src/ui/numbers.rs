//! Marks the measurements in claims and drafts. `app/web/src/numbers.js` fetches and shows the
//! results.

use super::prose::render;
use super::reactive::effect;
use crate::glue;
use crate::live::Live;
use ledger::id::{AnyId, Slug};
use ledger::text::Prose as Text;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::Element;
use views::chip::Chips;

/// Like [`Prose`](super::prose::Prose), with its numbers checked against the evidence that the
/// text and `cites` lead to. An item in `cites` stands for everything that it cites.
pub(crate) fn checked_prose(text: Text, cites: &[AnyId], chips: Signal<Chips>) -> AnyView {
    let (html, cites) = (render(text, chips, |parser| parser.to_html), join(cites));
    let (node, slug) = (NodeRef::<html::Div>::new(), current_slug());
    effect(move |_| node.get().map(|node| mark_numbers(&node)));
    view! {
        <div class="prose markdown" data-slug=slug data-cites=cites node_ref=node inner_html=html></div>
    }
    .into_any()
}

/// Like [`checked_prose`], for places that allow no blocks.
pub(crate) fn checked_inline(text: Text, cites: &[AnyId], chips: Signal<Chips>) -> AnyView {
    let (html, cites) = (render(text, chips, |parser| parser.to_inline_html), join(cites));
    let (node, slug) = (NodeRef::<html::Span>::new(), current_slug());
    effect(move |_| node.get().map(|node| mark_numbers(&node)));
    view! {
        <span class="markdown" data-slug=slug data-cites=cites node_ref=node inner_html=html></span>
    }
    .into_any()
}

/// Checks the `text` field of the enclosing form while it is edited. The form's `evidence` and
/// `finding` fields count as citations.
pub(crate) fn number_hints() -> AnyView {
    let (node, slug) = (NodeRef::<html::Div>::new(), current_slug());
    effect(move |_| node.get().map(|node| glue::enhance("numbers", &node)));
    view! { <div class="number-hints" aria-live="polite" data-slug=slug node_ref=node></div> }
        .into_any()
}

/// Numbers are not checked while an earlier time is shown, so the calling effect waits for the
/// present.
fn mark_numbers(claim: &Element) {
    match use_context::<Live>().map(|live| live.past.at) {
        Some(at) if at.get_untracked().is_some() => at.track(),
        _ => glue::enhance("numbers", claim),
    }
}

fn current_slug() -> Option<String> {
    use_context::<Slug>().map(|slug| slug.0)
}

fn join(ids: &[AnyId]) -> String {
    ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}
