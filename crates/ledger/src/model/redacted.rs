//! What a redaction leaves in a text.

/// The replacement for redacted text.
pub const REDACTED: &str = "[redacted]";

/// Whether the text contains [`REDACTED`], also as it is escaped in a regular expression or a search.
pub fn has_redaction_mark(text: &str) -> bool {
    text.replace('\\', "").contains(REDACTED)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_is_found_behind_escapes() {
        assert!(has_redaction_mark(r#"up{pod=~"\\[redacted\\]-.*"}"#));
        assert!(!has_redaction_mark("rate(redacted_total[5m])"));
    }
}
