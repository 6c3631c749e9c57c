//! Data that is not part of an incident's events, and so must be fetched again after a change.

use super::error::describe;
use super::reactive::{effect, spawn_local};
use super::timeout::Timeout;
use super::toast::Toasts;
use leptos::prelude::*;
use service_types::error::ApiError;
use std::cell::Cell;
use std::rc::Rc;

/// Starts as `initial`, and awaits `load` whenever a signal that it reads changes. Unlike a
/// resource, it leaves the surrounding page and its open dialogs in place. One request runs at a
/// time, so a burst of changes costs two. A request that times out is sent again.
pub(crate) fn reloading<T, Fut>(initial: T, load: impl Fn() -> Fut + 'static) -> Memo<T>
where
    T: Clone + PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    let (value, toasts) = (RwSignal::new(initial), Toasts::current());
    let waiting = Rc::new(Cell::new(None::<Fut>));
    let is_loading = Rc::new(Cell::new(false));
    let (timeout, retry) = (Timeout::new(), Trigger::new());
    effect(move |previous: Option<()>| {
        retry.track();
        let response = load();
        if previous.is_none() {
            return;
        }
        waiting.set(Some(response));
        if is_loading.replace(true) {
            return;
        }
        let waiting = Rc::clone(&waiting);
        let is_loading = Rc::clone(&is_loading);
        let timeout = timeout.clone();
        spawn_local(async move {
            while let Some(response) = waiting.take() {
                let request = Box::pin(async move {
                    match response.await {
                        _ if value.is_disposed() => {}
                        Ok(loaded) => value.set(loaded),
                        Err(error) => toasts.warn(describe(&error)),
                    }
                });
                let outcome = timeout.run(request).await;
                if value.is_disposed() {
                    return;
                }
                if outcome.is_err() {
                    retry.notify();
                }
            }
            is_loading.set(false);
        });
    });
    Memo::new(move |_| value.get())
}
