//! What an item's components need to know about where they are shown.

use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use leptos::web_sys::Element;
use leptos_router::hooks::use_location;

/// Provided as context by the drawer.
#[derive(Clone, Copy)]
pub(crate) struct InDrawer;

pub(crate) fn is_in_drawer() -> bool {
    use_context::<InDrawer>().is_some()
}

/// The line that the drawer was opened for. Provided as context by the drawer.
#[derive(Clone, Copy)]
pub(crate) struct CitedLine(pub(crate) Option<u32>);

/// The line that a citation such as `E-28:4` leads to. A page has it in its URL's fragment.
pub(crate) fn use_cited_line() -> Signal<Option<u32>> {
    if let Some(CitedLine(line)) = use_context() {
        return Signal::stored(line);
    }
    let hash = use_location().hash;
    Signal::derive(move || hash.read().rsplit_once("line-")?.1.parse().ok())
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
