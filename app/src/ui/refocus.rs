//! Keeps the keyboard focus in a list that is rebuilt as a whole.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;

/// Call while rendering. If the focused element is replaced, its successor with the same ID gets
/// the focus.
pub(crate) fn refocus_after_render() {
    if cfg!(feature = "hydrate")
        && let Some(focused) = document().active_element()
    {
        let id = focused.id();
        spawn_local(async move {
            if !focused.is_connected() || focused.id() != id {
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
