//! Validation of display names.

use super::AuthError;

pub(super) const MAX_CHARS: usize = 80;

/// Trims a name and requires 1 to 80 visible characters.
pub(super) fn parse(raw: &str) -> Result<String, AuthError> {
    let name = raw.trim();
    if name.is_empty() {
        return Err(AuthError::BadName { why: "it is empty" });
    }
    if name.chars().count() > MAX_CHARS {
        return Err(AuthError::BadName { why: "it has more than 80 characters" });
    }
    if name.chars().any(is_invisible) {
        return Err(AuthError::BadName {
            why: "it has control characters or invisible marks in it",
        });
    }
    Ok(name.to_owned())
}

/// Whether people would take two names for the same. They overlook case and spacing.
pub(crate) fn is_same(first: &str, second: &str) -> bool {
    let simplify = |name: &str| name.split_whitespace().collect::<String>().to_lowercase();
    simplify(first) == simplify(second)
}

/// Control, bidirectional and zero-width characters, which can make one name look like another.
fn is_invisible(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(raw: &str, expected: Option<&str>) {
        assert_eq!(parse(raw).ok().as_deref(), expected, "{raw:?}");
    }

    #[test]
    fn a_name_is_trimmed() {
        check("  Ada Lovelace\n", Some("Ada Lovelace"));
    }

    #[test]
    fn the_length_limit_counts_characters() {
        check(&"ö".repeat(80), Some(&"ö".repeat(80)));
    }

    #[test]
    fn a_name_over_the_limit_is_refused() {
        check(&"a".repeat(81), None);
    }

    #[test]
    fn names_are_compared_without_case_and_spacing() {
        assert!(is_same("Åsa  Berg", " åsa\u{a0}BERG"));
        assert!(!is_same("Åsa Berg", "Åsa Berg 2"));
    }

    #[test]
    fn a_blank_name_is_refused() {
        check(" \t ", None);
    }

    #[test]
    fn a_line_break_inside_is_refused() {
        check("Ada\nadmin", None);
    }

    #[test]
    fn bidirectional_overrides_are_refused() {
        check("Ada\u{202e}nimda", None);
    }
}
