//! Data that is not part of an incident's events, and so must be fetched again after a change.

use super::error::describe;
use super::reactive::{effect, spawn_local};
use super::toast::Toasts;
use api::error::ApiError;
use leptos::prelude::*;

/// Starts as `initial`, and awaits `load` whenever a signal that it reads changes. Unlike a
/// resource, it leaves the surrounding page and its open dialogs in place.
pub(crate) fn reloading<T, Fut>(initial: T, load: impl Fn() -> Fut + 'static) -> Memo<T>
where
    T: Clone + PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    let (value, toasts) = (RwSignal::new(initial), Toasts::current());
    let latest = StoredValue::new(0_u32);
    effect(move |previous: Option<()>| {
        let response = load();
        if previous.is_none() {
            return;
        }
        let request = latest.get_value() + 1;
        latest.set_value(request);
        spawn_local(async move {
            match response.await {
                _ if latest.try_get_value() != Some(request) => {}
                Ok(loaded) => value.set(loaded),
                Err(error) => toasts.warn(describe(&error)),
            }
        });
    });
    Memo::new(move |_| value.get())
}
