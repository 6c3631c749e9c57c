//! Moves the focus to the content after client-side navigation removes the focused link.

use super::reactive::effect;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;

/// Whether this document has already shown a page.
#[derive(Clone, Copy)]
pub struct HasNavigated(StoredValue<bool>);

pub fn provide_navigation_focus() {
    provide_context(HasNavigated(StoredValue::new(false)));
}

/// Does nothing on the first page, where the browser sets the focus.
pub fn focus_after_navigation() {
    let Some(shown) = use_context::<HasNavigated>() else { return };
    effect(move |_| {
        if shown.0.try_update_value(|shown| std::mem::replace(shown, true)) == Some(true) {
            request_animation_frame(focus_content);
        }
    });
}

fn focus_content() {
    let document = document();
    let is_lost = document
        .active_element()
        .is_none_or(|focused| focused.tag_name().eq_ignore_ascii_case("body"));
    if !is_lost {
        return;
    }
    let target = document
        .query_selector("#main [autofocus]")
        .ok()
        .flatten()
        .or_else(|| document.query_selector("#main").ok().flatten());
    if let Some(target) = target.and_then(|target| target.dyn_into::<HtmlElement>().ok()) {
        // Focusing must not scroll the header out of view.
        let top = window().scroll_y().unwrap_or(0.0);
        let _ = target.focus();
        window().scroll_to_with_x_and_y(0.0, top);
    }
}
