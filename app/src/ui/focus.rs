//! Where the focus goes when the browser shows another page without loading it: the link that was followed is gone then.

use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlElement;

/// Whether the loaded document has shown a page before. Context of the application.
#[derive(Clone, Copy)]
pub struct Shown(StoredValue<bool>);

/// Begins with the page that was loaded, where the browser itself chooses the focus.
pub fn provide_arrival() {
    provide_context(Shown(StoredValue::new(false)));
}

/// For the head of a page: from the second page on, whoever has no focus any more goes on in the content.
pub fn arrive() {
    let Some(shown) = use_context::<Shown>() else { return };
    Effect::new(move |_| {
        if shown.0.try_update_value(|shown| std::mem::replace(shown, true)) == Some(true) {
            request_animation_frame(to_content);
        }
    });
}

fn to_content() {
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
        // The page begins at its head, not where its content does.
        let top = window().scroll_y().unwrap_or(0.0);
        let _ = target.focus();
        window().scroll_to_with_x_and_y(0.0, top);
    }
}
