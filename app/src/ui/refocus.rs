//! Keeps the keyboard focus in a list that is rebuilt as a whole.

use super::reactive::spawn_local;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;

/// Call while rendering. Rebuilding blurs even a reused link, so the focus is returned to the
/// element with the same ID.
pub(crate) fn refocus_after_render() {
    if cfg!(feature = "hydrate")
        && let Some(focused) = document().active_element()
    {
        let id = focused.id();
        spawn_local(async move {
            if document().active_element().is_none_or(|focused| focused.id() != id) {
                focus_by_id(&id);
            }
        });
    }
}

pub(crate) fn focus_by_id(id: &str) {
    if let Some(element) = document().get_element_by_id(id) {
        let _ = element.unchecked_ref::<HtmlElement>().focus();
    }
}
