//! The keys under which the browser keeps the drafts of forms. `typed.js` stores and restores them.

use super::page::PageContext;
use crate::glue::storage;
use leptos::prelude::*;

/// The storage key of the signed-in user's own draft, so that the next person in this browser does not
/// get it. A draft that an earlier release stored without an account goes to the first who opens it.
pub(crate) fn scope_to_account(key: &str) -> String {
    let Some(page) = use_context::<PageContext>() else { return key.to_owned() };
    let own = format!("{key}{}", name_account(page));
    if cfg!(feature = "hydrate")
        && let Some(draft) = storage::read(key)
    {
        storage::remove(key);
        storage::write(&own, &draft);
    }
    own
}

/// The end of the storage keys of the signed-in user's drafts.
pub(crate) fn name_account(page: PageContext) -> String {
    format!("@{}", page.me().0)
}
