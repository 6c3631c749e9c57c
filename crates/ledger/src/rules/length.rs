//! Measures the time between two moments of an incident, so that the screens and the report agree.
//!
//! A length is rounded if one of its ends is an estimate. For example, a deploy at 10:00:00 and errors
//! from 10:04:02 are `4 min 2 s` apart. If the errors were entered as "about 10:04", it is `about 4 min`.

use super::{Impact, MilestoneTime, find_known_start, onset};
use crate::model::event::Precision;
use crate::model::state::{State, TimelineEntry};
use evidence::display::format_duration;
use evidence::time::{Micros, Window};

const SECS_PER_MINUTE: i64 = 60;
/// Seconds are noise in a longer duration.
const MAX_SECS_WITH_SECONDS: i64 = 15 * SECS_PER_MINUTE;
/// An estimated duration below this reads "under 1 min". Estimates can be off by a scrape interval,
/// so a longer duration may really exceed a minute.
const MAX_SECS_UNDER_A_MINUTE: i64 = 45;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Length {
    pub(crate) secs: i64,
    pub(crate) is_exact: bool,
}

/// The sum of the periods of impact. `None` unless its start is known, and every period has a length.
pub fn measure_impact(state: &State) -> Option<Length> {
    let impact = Impact::of(state);
    impact.end.and(find_known_start(state, &impact))?;
    let mut total = Length { secs: 0, is_exact: true };
    for period in &impact.periods {
        let Window { start, end } = period.to_window()?;
        total.secs += Length::between(state, start, end)?.secs;
        total.is_exact &= [start, end].into_iter().all(|at| impact.date(at).occurred.is_exact());
    }
    Some(total)
}

impl Length {
    fn estimate(secs: i64) -> Self {
        Self { secs, is_exact: false }
    }

    /// `None` unless `from` is at least a second before `to`. Like the timeline, it ignores fractions.
    pub fn between(state: &State, from: Micros, to: Micros) -> Option<Self> {
        let secs = to.secs() - from.secs();
        if secs < 1 || is_only_a_day(state, from) || is_only_a_day(state, to) {
            return None;
        }
        Some(Self { secs, is_exact: is_exact(state, from) && is_exact(state, to) })
    }

    pub fn format(self) -> String {
        let secs = self.secs;
        let seconds = secs % SECS_PER_MINUTE;
        match self.is_exact {
            true if secs < SECS_PER_MINUTE => format_secs(secs),
            true if seconds > 0 && secs < MAX_SECS_WITH_SECONDS => {
                format!("{} {}", format_secs(secs), format_secs(seconds))
            }
            true => format_nearest_minute(secs),
            false if secs < MAX_SECS_UNDER_A_MINUTE => "under 1 min".to_owned(),
            false => format!("about {}", format_nearest_minute(secs)),
        }
    }
}

/// Seconds for less than a minute, and otherwise the nearest minute, as a [`Length`] rounds it.
pub fn format_gap(secs: i64) -> String {
    if secs < SECS_PER_MINUTE { format_secs(secs) } else { format_nearest_minute(secs) }
}

impl MilestoneTime {
    /// How long after the onset it came, such as `about 2 min later`. Without the `state`, which says
    /// how exact the two times are, that is an estimate. `None` at the onset, or if a time is unknown.
    pub fn describe_offset(&self, state: Option<&State>) -> Option<String> {
        let (at, secs) = self.at.zip(self.since_onset_secs.filter(|secs| *secs != 0))?;
        let measured = state.and_then(|state| {
            let onset = onset(state)?;
            Length::between(state, onset.min(at), onset.max(at))
        });
        let length = measured.unwrap_or(Length::estimate(secs.saturating_abs()));
        Some(format!("{} {}", length.format(), if secs < 0 { "earlier" } else { "later" }))
    }
}

fn format_nearest_minute(secs: i64) -> String {
    format_secs(secs.saturating_add(SECS_PER_MINUTE / 2))
}

fn format_secs(secs: i64) -> String {
    format_duration(secs.saturating_mul(1_000_000))
}

fn is_only_a_day(state: &State, at: Micros) -> bool {
    let mut times = state.timeline_entries().map(|entry| entry.occurred);
    times.any(|time| time.precision == Precision::Day && (time.at == at || time.until == Some(at)))
}

fn is_exact(state: &State, at: Micros) -> bool {
    let is_estimated_onset = onset(state) == Some(at) && state.qualify_onset().is_some();
    let is_vague = |entry: &TimelineEntry| entry.occurred.is_at(at) && !entry.occurred.is_exact();
    let mut chosen = state.find_period_choice().into_iter().flat_map(|choice| &choice.periods);
    let is_episode = chosen.any(|period| period.start == at);
    !is_estimated_onset && !is_episode && !state.timeline_entries().any(is_vague)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::event::Milestone;

    #[test]
    fn every_form_of_a_length_rounds_to_the_same_minute() {
        let detected = MilestoneTime {
            milestone: Milestone::Detected,
            moment: None,
            at: Some(Micros::from_secs(112)),
            since_onset_secs: Some(112),
        };
        assert_eq!(detected.describe_offset(None).as_deref(), Some("about 2 min later"));
        assert_eq!(Length::estimate(112).format(), "about 2 min");
        assert_eq!([format_gap(112), format_gap(59)], ["2 min", "59 s"]);
    }
}
