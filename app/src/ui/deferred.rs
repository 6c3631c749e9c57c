//! Creates the view of a loaded page at the moment it is rendered.

use leptos::prelude::*;
use leptos::suspense::Unsuspend;

/// Wraps the result of a `Suspend` so that `create` runs when the view is rendered.
///
/// In the browser, `Suspend` waits one tick before it renders. A navigation can dispose of the page
/// in between, and rendering it then would panic. On the server, this avoids evaluating the view
/// twice: once to look for more resources, and once to write it.
pub(crate) fn defer_view<V: 'static>(
    create: impl FnOnce() -> V + Send + 'static,
) -> Unsuspend<Option<V>> {
    let owner = Owner::current().unwrap_or_default();
    let scope = StoredValue::new(());
    Unsuspend::new(move || (!scope.is_disposed()).then(|| owner.with(|| untrack(create))))
}
