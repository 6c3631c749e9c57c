//! What a redaction leaves in a record.

use super::Record;
use sha2::{Digest, Sha256};

/// The replacement for redacted text.
pub const REDACTED: &str = "[redacted]";

/// Whether the text contains [`REDACTED`], also as it is escaped in a regular expression or a search.
pub fn has_redaction_mark(text: &str) -> bool {
    text.replace('\\', "").contains(REDACTED)
}

/// Hex SHA-256 of the current body. An erased body is hashed as empty.
pub fn body_sha256(record: &Record) -> String {
    let digest = Sha256::digest(record.body.as_deref().unwrap_or_default());
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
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
