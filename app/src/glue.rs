//! Browser APIs: script bundles, storage, clipboard, clock and notifications. Call these only in
//! effects and event handlers.

use crate::ui::reactive::spawn_local;
use leptos::prelude::*;
use leptos::web_sys::{Element, Notification, NotificationPermission};
use wasm_bindgen::{JsValue, closure::Closure};
use wasm_bindgen_futures::JsFuture;

mod bundle {
    use leptos::web_sys::Element;
    use wasm_bindgen::prelude::*;

    #[wasm_bindgen(module = "/src/glue.js")]
    extern "C" {
        pub fn enhance(kind: &str, element: &Element) -> JsValue;
        pub fn release(handle: &JsValue);
        #[wasm_bindgen(js_name = markQuoted)]
        pub fn mark_quoted(form: &Element, error: &str);
        #[wasm_bindgen(js_name = keepFocus)]
        pub fn keep_focus();
        #[wasm_bindgen(js_name = copyRich)]
        pub fn copy_rich(id: &str) -> js_sys::Promise;
        #[wasm_bindgen(js_name = waitForTurn)]
        pub fn request_lock(name: &str, begin: JsValue) -> JsValue;
    }
}

/// Attaches the bundle `kind` (`editor`, `charts`) to an element until its owner is disposed.
pub fn enhance(kind: &str, element: &Element) {
    let handle = StoredValue::new_local(bundle::enhance(kind, element));
    on_cleanup(move || {
        if let Some(handle) = handle.try_get_value() {
            bundle::release(&handle);
        }
    });
}

/// Saves a form's text fields in the browser until the form is reset.
pub fn keep_typed(form: &Element, key: &str) {
    crate::ui::dom::keep_typed(form, key, None);
}

/// Marks the fields whose values an error message quotes as invalid.
pub fn mark_quoted(form: &Element, error: &str) {
    bundle::mark_quoted(form, error);
}

/// Moves the focus to a nearby element when the focused one is removed. Call it once.
pub fn keep_focus() {
    bundle::keep_focus();
}

/// The browser's clock in microseconds since 1970, UTC.
pub fn now_us() -> i64 {
    #[expect(
        clippy::cast_possible_truncation,
        reason = "a clock in milliseconds is a whole number far below 2^53"
    )]
    let millis = js_sys::Date::now() as i64;
    millis.saturating_mul(1_000)
}

/// The browser's time zone, such as `Europe/Berlin`; empty if unknown.
pub fn own_zone() -> String {
    let options = js_sys::Intl::DateTimeFormat::new(&js_sys::Array::new(), &js_sys::Object::new())
        .resolved_options();
    js_sys::Reflect::get(&options, &JsValue::from_str("timeZone"))
        .ok()
        .and_then(|zone| zone.as_string())
        .unwrap_or_default()
}

/// Copies text, and reports whether that succeeded.
pub fn copy(text: String, done: impl FnOnce(bool) + 'static) {
    let promise = crate::ui::dom::copy_text(&text);
    spawn_local(async move { done(JsFuture::from(promise).await.is_ok()) });
}

/// Copies an element as HTML and as text, and reports whether that succeeded.
pub fn copy_rich(id: &str, done: impl FnOnce(bool) + 'static) {
    let promise = bundle::copy_rich(id);
    spawn_local(async move { done(JsFuture::from(promise).await.is_ok()) });
}

/// Whether notifications are permitted; `None` if the user has not been asked.
pub fn may_notify() -> Option<bool> {
    // The API exists only in secure contexts.
    if !js_sys::Reflect::has(&window(), &JsValue::from_str("Notification")).unwrap_or(false) {
        return Some(false);
    }
    match Notification::permission() {
        NotificationPermission::Granted => Some(true),
        NotificationPermission::Denied => Some(false),
        _ => None,
    }
}

pub fn ask_to_notify(done: impl FnOnce(Option<bool>) + 'static) {
    if let Ok(promise) = Notification::request_permission() {
        spawn_local(async move {
            let _ = JsFuture::from(promise).await;
            done(may_notify());
        });
    }
}

/// Shows a notification, if permitted.
pub fn notify(title: &str) {
    if may_notify() == Some(true) {
        let _ = Notification::new(title);
    }
}

/// A lock shared by this browser's tabs. Dropping it releases or stops waiting for the lock.
pub struct TabLock(JsValue);

impl TabLock {
    /// Calls `begin` once this tab holds the lock `name`.
    pub fn wait(name: &str, begin: impl FnOnce() + 'static) -> Self {
        Self(bundle::request_lock(name, Closure::once_into_js(begin)))
    }
}

impl Drop for TabLock {
    fn drop(&mut self) {
        bundle::release(&self.0);
    }
}

/// Local storage. Failures are ignored, because every page works without it.
pub mod storage {
    use leptos::prelude::window;
    use leptos::web_sys::Storage;

    fn local() -> Option<Storage> {
        window().local_storage().ok().flatten()
    }

    pub fn read(key: &str) -> Option<String> {
        local()?.get_item(key).ok().flatten()
    }

    pub(crate) fn list_keys() -> Vec<String> {
        let Some(local) = local() else { return Vec::new() };
        let indexes = 0..local.length().unwrap_or_default();
        indexes.filter_map(|index| local.key(index).ok().flatten()).collect()
    }

    pub fn write(key: &str, text: &str) {
        if let Some(local) = local() {
            let _ = local.set_item(key, text);
        }
    }

    pub fn remove(key: &str) {
        if let Some(local) = local() {
            let _ = local.remove_item(key);
        }
    }
}
