//! Links to addresses from an incident's record.

use leptos::prelude::*;

/// Only a web address becomes a link. One from an imported bundle was never validated, and could be a
/// script.
pub(crate) fn external_link(url: String, label: String) -> AnyView {
    let scheme = url.trim_start().split_once("://").map(|(scheme, _)| scheme.to_ascii_lowercase());
    if !matches!(scheme.as_deref(), Some("http" | "https")) {
        return label.into_any();
    }
    view! { <a href=url rel="external noopener noreferrer">{label}</a> }.into_any()
}
