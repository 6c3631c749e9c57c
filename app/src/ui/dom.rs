//! Small DOM helpers, and the bindings of `dom.js` and `typed.js`. Call them only in effects and
//! event handlers.

use leptos::prelude::*;
use leptos::web_sys::{Element, Event, EventTarget};
use wasm_bindgen::prelude::*;

#[wasm_bindgen(module = "/src/ui/dom.js")]
extern "C" {
    #[wasm_bindgen(js_name = installWidgets)]
    pub(crate) fn install_widgets();
    #[wasm_bindgen(js_name = showModal)]
    pub(crate) fn show_modal(dialog: &Element);
    #[wasm_bindgen(js_name = focusLoadedDialog)]
    pub(crate) fn focus_loaded_dialog();
    #[wasm_bindgen(js_name = closeDialog)]
    pub(crate) fn close_dialog(inside: &Element);
    #[wasm_bindgen(js_name = showBeside)]
    pub(crate) fn show_beside(popup: &Element, anchor: &Element);
    #[wasm_bindgen(js_name = removeUnlessEdited)]
    pub(crate) fn remove_unless_edited(dialog: &Element) -> bool;
    #[wasm_bindgen(js_name = keepOffFields)]
    pub(crate) fn keep_off_fields(region: &Element);
    #[wasm_bindgen(js_name = showError)]
    pub(crate) fn show_error(message: &Element, is_about_input: bool);
    #[wasm_bindgen(js_name = putErrorBack)]
    pub(crate) fn put_error_back(message: &Element);
    #[wasm_bindgen(js_name = copyText)]
    pub(crate) fn copy_text(text: &str) -> js_sys::Promise;
    #[wasm_bindgen(js_name = copySidebar)]
    pub(crate) fn copy_sidebar(path: &str) -> Option<String>;
    #[wasm_bindgen(js_name = copyHeader)]
    pub(crate) fn copy_header() -> String;
    #[wasm_bindgen(js_name = setTheme)]
    pub(crate) fn set_theme(theme: &str);
    #[wasm_bindgen(js_name = setFullscreen)]
    pub(crate) fn set_fullscreen(is_on: bool);
}

#[wasm_bindgen(module = "/src/ui/typed.js")]
extern "C" {
    #[wasm_bindgen(js_name = keepTyped)]
    pub(crate) fn keep_typed(form: &Element, key: &str, dialog: Option<&str>);
    #[wasm_bindgen(js_name = discardTyped)]
    pub(crate) fn discard_typed(form: &Element);
    #[wasm_bindgen(js_name = discardSaved)]
    pub(crate) fn discard_saved(form: &EventTarget);
    #[wasm_bindgen(js_name = fill)]
    pub(crate) fn fill_field(field: &Element, value: &str);
    #[wasm_bindgen(js_name = lockTexts)]
    pub(crate) fn lock_texts(form: &Element, is_locked: bool);
    #[wasm_bindgen(js_name = handOver)]
    pub(crate) fn hand_over(form: &Element);
    #[wasm_bindgen(js_name = noteRedactions)]
    pub(crate) fn note_redactions(slug: &str, count: usize);
}

pub(crate) fn find(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}

/// The event's target or its nearest ancestor that matches `selector`.
pub(crate) fn closest(event: &Event, selector: &str) -> Option<Element> {
    event.target()?.dyn_into::<Element>().ok()?.closest(selector).ok().flatten()
}

/// Listens on the document for the life of the application. This runs before the router, which
/// listens on the window.
pub(crate) fn listen(kind: &str, listener: Box<dyn Fn(Event)>) {
    let listener = Closure::wrap(listener).into_js_value();
    let _ = document().add_event_listener_with_callback(kind, listener.unchecked_ref());
}
