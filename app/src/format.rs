//! Formats durations, counts and labels. Reads no clock or local time zone, so the server and
//! browser produce the same text.

use evidence::display::{format_duration_with, format_latency};
use evidence::time::Micros;
use ledger::model::event::{IncidentState, QueryEnd, Role};
use report::model::{TagTone, tones};

/// A no-break space, which joins a number and its unit.
pub const NBSP: char = '\u{a0}';

/// Formats a duration as `2 h 5 min`, keeping each number with its unit.
pub fn span(micros: i64) -> String {
    format_duration_with(micros, NBSP)
}

/// Formats a duration as `4:05` or `1:04:05`.
pub fn countdown(micros: i64) -> String {
    let secs = micros.max(0) / 1_000_000;
    let (hours, mins, secs) = (secs / 3_600, secs / 60 % 60, secs % 60);
    if hours > 0 { format!("{hours}:{mins:02}:{secs:02}") } else { format!("{mins}:{secs:02}") }
}

/// Formats milliseconds as `340 ms` or `1.2 s`.
pub fn millis(millis: u32) -> String {
    format_latency(millis.into()).replace(' ', &NBSP.to_string())
}

/// Formats the time elapsed since `at`.
pub fn age(at: Micros, now: Micros) -> String {
    span(now.0.saturating_sub(at.0))
}

/// Whether a screen gives the date of `at` instead of its age.
pub(crate) fn is_long_ago(at: Micros, now: Micros) -> bool {
    /// In an incident of a few weeks, an age shows what is neglected. Later it only hides the date.
    const MAX_AGE_SECS: i64 = 30 * 86_400;
    now.secs() - at.secs() > MAX_AGE_SECS
}

/// Formats a date as `10 Sep` in the year of `now`, and otherwise as `10 Sep 2026`.
pub(crate) fn short_date(at: Micros, now: Micros) -> String {
    let day = at.day();
    match day.rsplit_once(' ') {
        Some((date, year)) if now.day().ends_with(year) => date.to_owned(),
        _ => day,
    }
}

/// Formats a time as `17:50`.
pub(crate) fn hour_and_minute(at: Micros) -> String {
    at.clock().chars().take("17:50".len()).collect()
}

/// Changes only an ASCII letter, so that a page does not download Unicode's case tables for it.
pub(crate) fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).collect()
}

/// A count with its noun: `1 question`, `2 questions`, `no questions`.
pub fn count(number: usize, one: &str, many: &str) -> String {
    match number {
        0 => format!("no {many}"),
        1 => format!("1 {one}"),
        number => format!("{number} {many}"),
    }
}

/// The label of an incident state.
pub fn state_word(state: IncidentState) -> &'static str {
    match state {
        IncidentState::Investigating => "investigating",
        IncidentState::Mitigated => "mitigated",
        IncidentState::Resolved => "resolved",
    }
}

/// The CSS classes of an incident state's badge.
pub fn state_class(state: IncidentState) -> &'static str {
    match tones::of_incident(state) {
        TagTone::Bad => "badge danger",
        TagTone::Doubtful => "badge warning",
        TagTone::Good => "badge success",
        _ => "badge neutral",
    }
}

/// The CSS classes of a severity's badge.
pub(crate) fn severity_class(severity: u8) -> &'static str {
    match severity {
        1 => "badge solid danger",
        2 => "badge solid warning",
        _ => "badge solid neutral",
    }
}

/// The label of a role.
pub fn role_word(role: Role) -> &'static str {
    match role {
        Role::Coordinator => "coordinator",
        Role::Investigator => "investigator",
        Role::Responder => "responder",
        Role::Reader => "reader",
    }
}

/// The label for a query that ended without a result.
pub fn query_end_label(how: QueryEnd) -> &'static str {
    match how {
        QueryEnd::Cancelled => "cancelled",
        QueryEnd::ServerStopped => "the server stopped before it answered",
        QueryEnd::Refused => "rejected by the source's query queue",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_countdown_has_seconds() {
        assert_eq!(countdown(245_000_000), "4:05");
        assert_eq!(countdown(3_845_000_000), "1:04:05");
    }

    #[test]
    fn a_date_replaces_an_age_after_thirty_days_and_names_another_year() {
        let day = |number: i64| Micros::from_secs(number * 86_400);
        assert!(!is_long_ago(day(0), day(30)));
        assert!(is_long_ago(day(0), day(31)));
        assert_eq!(short_date(day(0), day(364)), "1 Jan");
        assert_eq!(short_date(day(0), day(365)), "1 Jan 1970");
    }

    #[test]
    fn an_age_of_the_future_is_zero() {
        assert_eq!(age(Micros(5_000_000), Micros(0)).replace(NBSP, " "), "0 s");
    }
}
