//! The ending that makes an absent error series zero while its traffic goes on.
//!
//! A restarted process often has no series for a status until that status occurs. So Inquest asks for
//! `errors / requests or 0 * (requests > 0)`, which has a gap only where the requests have one.

const ZERO: &str = " 0 * (";
const END: &str = " > 0)";

/// `matching` is empty, or a clause such as `ignoring (code)`.
pub fn add_zero_fill(measurement: &str, matching: &str, traffic: &str) -> String {
    let operator = format!("or {matching}");
    format!("{measurement} {}{ZERO}{traffic}{END}", operator.trim_end())
}

/// The measurement without the ending of [`add_zero_fill`]. Any other text is returned as it is.
pub fn strip_zero_fill(text: &str) -> &str {
    let strip = || {
        let (start, _) = text.strip_suffix(END)?.rsplit_once(ZERO)?;
        let (measurement, matching) = start.rsplit_once(" or")?;
        let is_clause = [" on (", " ignoring ("].iter().any(|word| matching.starts_with(word));
        (matching.is_empty() || is_clause).then_some(measurement)
    };
    strip().unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_added_ending_is_stripped() {
        for matching in ["", "ignoring (code)", "on (job)"] {
            assert_eq!(strip_zero_fill(&add_zero_fill("a / b", matching, "b")), "a / b");
        }
        for text in ["a or vector(0)", "a + 0 * (b > 0)", "(a or b) + 0 * (b > 0)"] {
            assert_eq!(strip_zero_fill(text), text);
        }
    }
}
