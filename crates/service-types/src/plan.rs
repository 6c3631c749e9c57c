//! Resolves a query form to an absolute window, a step and a point count.
//!
//! The browser's preview and the server share this code, so the preview matches the query sent.

use crate::records::SourceDescription;
use evidence::display::format_count;
use evidence::time::{
    Micros, TimeContext, TimeFieldError, Window, default_step, duration_text, parse_duration,
};

/// The target point count of a range query without an explicit step.
pub const DEFAULT_POINTS: u32 = 250;

/// With this step, a stall of ten minutes has two points, and a `rate` over five minutes misses nothing.
pub(crate) const PEAK_STEP_SECS: u32 = 300;

/// The value of the step field that selects an instant query.
pub const INSTANT: &str = "instant";

/// Separates the step from the piece length in the step field: `60 s in pieces of 2h`.
pub const IN_PIECES: &str = " in pieces of ";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    pub window: Window,
    pub step: Step,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Every {
        secs: u32,
        /// Whether the step was chosen automatically.
        chosen: bool,
        /// Splits the window into consecutive requests of at most this length.
        piece_secs: Option<u32>,
    },
    /// One point at the end of the window.
    Instant,
    /// The query language has no step.
    None,
}

/// Picks a round step, in seconds, that stays within the source's point limit.
pub fn choose_step(window: Window, max_points: u32) -> u32 {
    default_step(window, DEFAULT_POINTS.min(max_points))
}

/// Parses a query form. `from` defaults to an hour ago and `to` to now.
///
/// # Errors
/// Fails if a time or the step is invalid.
pub fn plan_query(
    language: &str,
    from: &str,
    to: &str,
    step: &str,
    times: &TimeContext,
    max_points: u32,
) -> Result<Plan, TimeFieldError> {
    let or_default = |text: &str, fallback: &'static str| {
        if text.trim().is_empty() { fallback.to_owned() } else { text.to_owned() }
    };
    let (from, to) = (or_default(from, "now-1h"), or_default(to, "now"));
    if language == "promql" && step.trim() == INSTANT {
        // An instant query uses only the end, so an invalid or later start is tolerated.
        let end = times.parse("to", &to)?;
        let start = times.parse("from", &from).map_or(end, |start| start.min(end));
        return Ok(Plan { window: Window { start, end }, step: Step::Instant });
    }
    let window = times.parse_window(&from, &to)?;
    let step = match (language, step.trim()) {
        ("promql", "") => {
            Step::Every { secs: choose_step(window, max_points), chosen: true, piece_secs: None }
        }
        ("promql", text) => {
            // Accept both "60 s" and "60s".
            let secs = |text: &str| {
                parse_duration(&text.replace(' ', ""))
                    .map_err(|cause| TimeFieldError::Invalid { field: "step", cause })
            };
            let (step, piece) = text
                .split_once(IN_PIECES)
                .map_or((text, None), |(step, piece)| (step, Some(piece)));
            Step::Every {
                secs: secs(step)?,
                chosen: false,
                piece_secs: piece.map(secs).transpose()?,
            }
        }
        _ => Step::None,
    };
    Ok(Plan { window, step })
}

/// Moves the start forward to a multiple of the step, so that results with that step have the same times.
pub fn align_window(window: Window, step_secs: u32) -> Window {
    let step = Micros::from_secs(step_secs.max(1).into()).0;
    let wait = window.start.0.saturating_neg().rem_euclid(step);
    Window::new(Micros(window.start.0.saturating_add(wait)), window.end).unwrap_or(window)
}

/// Whether [`DEFAULT_POINTS`] are too few to show the peaks of the window.
pub fn is_long_range(window: Window) -> bool {
    default_step(window, DEFAULT_POINTS) > PEAK_STEP_SECS
}

impl Plan {
    /// Gives a long range a fine, aligned step, as the pages do. `from` is the start as it was typed.
    #[must_use]
    pub fn keep_peaks(self, from: &str, source: &SourceDescription) -> Self {
        let Step::Every { mut secs, chosen, piece_secs } = self.step else { return self };
        // A typed start and step name exact times. Aligning a coarse step would drop the newest data.
        let is_relative = ["now", "-"].iter().any(|start| from.trim().starts_with(start));
        let may_move = chosen || is_relative && secs <= 2 * PEAK_STEP_SECS;
        // A recording answers only the queries that it has.
        if source.recording || !may_move || !is_long_range(self.window) {
            return self;
        }
        if chosen {
            secs = default_step(self.window, source.max_points).max(PEAK_STEP_SECS);
        }
        Self {
            window: align_window(self.window, secs),
            step: Step::Every { secs, chosen, piece_secs },
        }
    }

    /// Points per series, or `None` if the language has no step.
    pub fn points(&self) -> Option<i64> {
        match self.step {
            Step::Every { secs, .. } => Some(self.window.secs() / i64::from(secs.max(1)) + 1),
            Step::Instant => Some(1),
            Step::None => None,
        }
    }

    /// For example, `10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s, 181 points`.
    pub fn sentence(&self) -> String {
        let window = self.window.text();
        match (self.step, self.points()) {
            (Step::Every { secs, chosen, piece_secs }, Some(points)) => {
                let chosen = if chosen { " (auto)" } else { "" };
                let points = format_count(points, "point");
                let pieces = piece_secs.map_or_else(String::new, |secs| {
                    format!(", in pieces of {}", duration_text(secs))
                });
                format!("{window}, step {secs} s{chosen}, {points}{pieces}")
            }
            (Step::Instant, _) => format!("{} UTC, one point", self.window.end.day_time()),
            _ => window,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 10 Sep 2026 17:00:00 UTC.
    const NOW: Micros = Micros(1_789_059_600_000_000);

    fn sentence(language: &str, from: &str, to: &str, step: &str) -> String {
        plan_query(language, from, to, step, &TimeContext::new(NOW), 11_000).unwrap().sentence()
    }

    #[test]
    fn three_hours_by_the_minute_are_181_points() {
        assert_eq!(
            sentence("promql", "2026-09-10 13:00", "2026-09-10 16:00", "60 s"),
            "10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s, 181 points"
        );
    }

    #[test]
    fn the_step_field_accepts_a_piece_length() {
        assert_eq!(
            sentence("promql", "2026-09-10 13:00", "2026-09-10 16:00", "60 s in pieces of 2h"),
            "10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s, 181 points, in pieces of 2h"
        );
    }

    #[test]
    fn an_automatic_step_is_labelled() {
        assert_eq!(
            sentence("promql", "2026-09-10 13:00", "2026-09-10 16:00", ""),
            "10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s (auto), 181 points"
        );
    }

    #[test]
    fn relative_input_is_shown_absolute() {
        assert_eq!(sentence("dsl", "-3h", "now", ""), "10 Sep 2026 14:00:00 to 17:00:00 UTC");
    }

    #[test]
    fn a_window_over_midnight_names_both_days() {
        assert_eq!(
            sentence("lucene", "2026-09-09 23:00", "2026-09-10 01:00", ""),
            "9 Sep 2026 23:00:00 to 10 Sep 2026 01:00:00 UTC"
        );
    }

    #[test]
    fn an_instant_query_has_one_point_at_the_end() {
        assert_eq!(
            sentence("promql", "2026-09-10 13:00", "2026-09-10 16:00", "instant"),
            "10 Sep 2026 16:00:00 UTC, one point"
        );
    }

    #[test]
    fn the_window_defaults_to_the_last_hour() {
        assert_eq!(sentence("dsl", "", "", ""), "10 Sep 2026 16:00:00 to 17:00:00 UTC");
    }

    #[test]
    fn an_automatic_step_respects_the_point_limit() {
        let window = Window { start: NOW.plus_secs(-10_800), end: NOW };
        assert_eq!(choose_step(window, 11), 1_200);
    }

    #[test]
    fn an_invalid_time_error_shows_an_example() {
        let error = plan_query("promql", "yesterday", "now", "", &TimeContext::new(NOW), 11_000)
            .unwrap_err()
            .to_string();
        assert!(error.contains("2026-09-10 13:30"), "{error}");
    }
}
