//! Reads and edits a raw query string, given without its `?`.
//!
//! The router's `ParamsMap` decodes values twice, which turns `time()%3600` into `time()600`.

use leptos_router::location::Url;

pub(crate) fn find_param(search: &str, name: &str) -> Option<String> {
    let value = search.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))?;
    Some(Url::unescape(&value.replace('+', " ")))
}

/// A relative URL that sets one parameter and leaves the others untouched.
pub(crate) fn with_param(search: &str, name: &str, value: &str) -> String {
    let pair = format!("{name}={}", Url::escape(value));
    let others =
        search.split('&').filter(|pair| !pair.is_empty() && pair.split('=').next() != Some(name));
    format!("?{}", others.chain([pair.as_str()]).collect::<Vec<_>>().join("&"))
}
