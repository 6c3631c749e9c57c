//! Turns text into HTML.

/// The characters of `text` without terminal colour codes and without the characters that XML
/// forbids.
pub fn printable(text: &str) -> impl Iterator<Item = char> {
    fn skip_colour_code(after_escape: &str) -> Option<&str> {
        after_escape
            .strip_prefix('[')?
            .trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == ';')
            .strip_prefix('m')
    }
    let mut parts = text.split('\u{1b}');
    let uncoloured =
        parts.next().into_iter().chain(parts.map(|part| skip_colour_code(part).unwrap_or(part)));
    uncoloured
        .flat_map(str::chars)
        .filter(|letter| matches!(letter, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..))
}

/// Escapes text for HTML or SVG content and double-quoted attributes.
pub fn escape_html(text: &str) -> String {
    let text: String = printable(text).collect();
    html_escape::encode_double_quoted_attribute(&text).into_owned()
}
