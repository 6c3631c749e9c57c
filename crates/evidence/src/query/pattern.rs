//! Text inside the regular expressions of a query.

/// Special only in a class of characters or in verbose mode. Names are easier to read, and for a
/// redaction to find, if these have no backslash.
const PLAIN: [&str; 4] = ["-", "#", "&", "~"];

/// A regular expression that matches exactly `text`.
pub fn escape_pattern(text: &str) -> String {
    let unescape = |pattern: String, plain: &str| pattern.replace(&format!(r"\{plain}"), plain);
    PLAIN.into_iter().fold(regex_syntax::escape(text), unescape)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_special_characters_get_a_backslash() {
        assert_eq!(escape_pattern(r"eu-1.a|R&D (#2)\-~"), r"eu-1\.a\|R&D \(#2\)\\-~");
    }
}
