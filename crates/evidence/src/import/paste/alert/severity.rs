//! Reads the `severity` label of an alert.

/// An alert with no known severity ranks like a warning, as its incident does.
const DEFAULT_RANK: u8 = 3;
/// Below every severity. `none` marks alerts that always fire, such as `Watchdog`.
const LAST_RANK: u8 = 6;

/// The severity of an incident, from 1 for the worst to 5. `None` for an unknown word.
pub fn parse_severity(label: &str) -> Option<u8> {
    match label.to_lowercase().as_str() {
        "critical" | "page" => Some(1),
        "error" | "high" | "major" => Some(2),
        "warning" => Some(3),
        "info" | "low" | "minor" => Some(4),
        numbered => {
            let digits = numbered.trim_start_matches(|letter: char| !letter.is_ascii_digit());
            digits.parse::<u8>().ok().map(|number| number.clamp(1, 5))
        }
    }
}

/// Orders alerts, the most severe first. The label may be empty.
pub fn rank_severity(label: &str) -> u8 {
    if label.eq_ignore_ascii_case("none") {
        return LAST_RANK;
    }
    parse_severity(label).unwrap_or(DEFAULT_RANK)
}
