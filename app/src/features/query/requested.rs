//! Lets a link run its query when the stream page opens.
//!
//! The click makes the request. If it were in the URL, a reload or a link from another site would
//! send a query.

use crate::ui::dom::closest;
use leptos::web_sys::Event;
use std::cell::Cell;

thread_local! {
    static REQUESTED: Cell<Option<String>> = const { Cell::new(None) };
}

/// Call this only in an event handler.
pub(crate) fn request_run(text: String) {
    REQUESTED.set(Some(text));
}

/// Like [`request_run`], for a click inside markup from the server. A link there has its query in
/// `data-run`.
pub(crate) fn request_linked_run(event: &Event) {
    REQUESTED.set(closest(event, "a").and_then(|link| link.get_attribute("data-run")));
}

/// Whether a click asked for the query `text` to be run. Call this only in an effect.
pub(crate) fn take_run_request(text: &str) -> bool {
    REQUESTED.take().is_some_and(|requested| requested == text)
}
