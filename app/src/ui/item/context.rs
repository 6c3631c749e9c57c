//! What an item's components need to know about where they are shown.

use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{AnyId, EvidenceId, Slug};
use leptos::prelude::*;
use leptos::web_sys::Element;
use leptos_router::hooks::use_location;

/// Provided as context by the drawer.
#[derive(Clone, Copy)]
pub(crate) struct InDrawer;

pub(crate) fn is_in_drawer() -> bool {
    use_context::<InDrawer>().is_some()
}

/// The first and last line that the drawer was opened for. Provided as context by the drawer.
#[derive(Clone, Copy)]
pub(crate) struct CitedLines(pub(crate) Option<(u32, u32)>);

/// A search, and the result that its open tab shows instead of its lines. A finding cites that one.
/// Provided as context by the search's card.
#[derive(Clone, Copy)]
pub(crate) struct ShownResult(pub(crate) RwSignal<Option<(EvidenceId, EvidenceId)>>);

/// Reads `4` or `4-9`.
pub(crate) fn parse_cited_lines(text: &str) -> Option<(u32, u32)> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    first.parse().ok().zip(last.parse().ok())
}

/// The lines that a citation such as `E-28:4-9` leads to. A page has them in its URL's fragment.
pub(crate) fn use_cited_lines() -> Signal<Option<(u32, u32)>> {
    if let Some(CitedLines(lines)) = use_context() {
        return Signal::stored(lines);
    }
    let hash = use_location().hash;
    Signal::derive(move || parse_cited_lines(hash.read().rsplit_once("line-")?.1))
}

/// The first of the cited lines.
pub(crate) fn use_cited_line() -> Signal<Option<u32>> {
    let lines = use_cited_lines();
    Signal::derive(move || lines.get().map(|(first, _)| first))
}

pub(crate) fn reveal_cited_line(line: Element) {
    request_animation_frame(move || line.scroll_into_view());
}

/// The page and the drawer can show the same form. Distinct names keep their command IDs apart.
pub(crate) fn scope_form_name(form: &str, id: AnyId) -> String {
    format!("{form}-{id}{}", if is_in_drawer() { "-drawer" } else { "" })
}

/// Whether to offer controls that write. Reactive.
pub(crate) fn can_write() -> bool {
    match use_context::<PageContext>() {
        Some(page) => page.can_write(),
        None => use_context::<StreamContext>().is_some_and(|stream| !stream.reads_only.get()),
    }
}

pub(crate) fn item_url(id: impl Into<AnyId>) -> String {
    let base = use_context::<Slug>().map(|slug| format!("/i/{slug}/")).unwrap_or_default();
    format!("{base}{}", id.into())
}
