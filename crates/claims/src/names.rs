//! Finds the name of a series or a row in a claim.

use crate::words::strip_domain;

/// `web-2` for `instance="web-2.example:80"`, and a key as it is.
pub fn read_value(part: &str) -> &str {
    let value = part.split_once('=').map_or(part, |(_, value)| value.trim_matches('"'));
    match value.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() => strip_domain(host),
        _ if strip_domain(value).ends_with(|letter: char| letter.is_ascii_digit()) => {
            strip_domain(value)
        }
        _ => value,
    }
}

/// Where `text` has `name`, and not only as a part of a longer name.
pub fn find_name(text: &str, name: &str) -> Option<usize> {
    if name.is_empty() {
        return None;
    }
    text.match_indices(name).map(|(start, _)| start).find(|&start| {
        let before = text.get(..start).unwrap_or_default();
        let after = text.get(start + name.len()..).unwrap_or_default();
        !before.ends_with(is_in_token) && !after.trim_start_matches('.').starts_with(is_in_token)
    })
}

/// Whether a character can be part of a name.
#[inline]
pub fn is_in_token(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '-' | '.' | '_' | '/')
}
