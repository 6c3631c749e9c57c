//! The durations on page one.
//!
//! Each is the time between two [key times](find_key_times), and is left out if either is unknown
//! or has only a day.
//! The impact lasted the sum of its periods. If it has one period and no end, the time until the
//! incident was mitigated or resolved stands in, under that name. A duration is rounded if one of
//! its ends is an estimate.
//!
//! For example, a deploy at 10:00:00 and errors from 10:04:02 give "Trigger to impact: 4 min 2 s".
//! If the errors were entered as "about 10:04", it is "about 4 min".

use crate::model::event::Precision;
use crate::model::state::{State, TimelineEntry};
use crate::post_mortem::report::KeyFigure;
use crate::rules::impact::list_onsets;
use crate::rules::{
    ImpactPeriod, MilestoneTime, are_fixes_drafted, find_key_times, list_fixes,
    list_impact_periods, milestone_times,
};
use crate::text::Prose;
use evidence::display::{capitalize, format_duration};
use evidence::time::Micros;

const SECS_PER_MINUTE: i64 = 60;
/// Seconds are noise in a longer duration.
const MAX_SECS_WITH_SECONDS: i64 = 15 * SECS_PER_MINUTE;
/// An estimated duration below this reads "under 1 min". Estimates can be off by a scrape interval,
/// so a longer duration may really exceed a minute.
const MAX_SECS_UNDER_A_MINUTE: i64 = 45;

/// The most important first.
pub(in crate::post_mortem) fn list_durations(state: &State) -> Vec<KeyFigure> {
    let times = find_key_times(state);
    let [_, detected, _, mitigated, resolved] = milestone_times(state);
    let detection = match times.alert {
        Some(alert) if detected.at.is_none_or(|noticed| alert <= noticed) => {
            Point::new("alert", Some(alert))
        }
        _ => Point::new("detection", detected.at),
    };
    let trigger = Point::new("trigger", times.trigger);
    let impact = Point::new("impact", times.impact_began);
    let periods = list_impact_periods(state);
    let end =
        if mitigated.at.is_some() && mitigated.at != resolved.at { mitigated } else { resolved };
    let start = if impact.at.is_some() { impact } else { detection };
    let fix_name = if are_fixes_drafted(state) {
        "presumed fix"
    } else if periods.len() > 1 {
        "first fix"
    } else {
        "fix"
    };
    let fix = Point::new(fix_name, find_fix(state, &periods, detection.at.or(impact.at)));

    let lasted = times.impact_began.and_then(|_| measure_impact(state, &periods));
    let lasted = lasted.map(|value| KeyFigure { label: "Impact lasted".into(), value });
    let between = |from: Point, to: Point| {
        let label = format!("{} to {}", capitalize(from.name), to.name);
        Some(KeyFigure { label: Prose(label), value: measure(state, from.at, to.at)? })
    };
    let to_fix = match detection.at {
        Some(_) => between(detection, fix),
        // "Impact to fix" would nearly repeat how long the impact lasted.
        None if lasted.is_some() => None,
        None => between(impact, fix),
    };
    let figures = [
        lasted.or_else(|| measure_until(state, start, end).filter(|_| periods.len() <= 1)),
        between(trigger, start),
        between(find_detected_impact(state, detection).unwrap_or(impact), detection),
        to_fix,
    ];
    figures.into_iter().flatten().collect()
}

/// The start of the chosen period that was detected. Earlier episodes had alerts of their own.
fn find_detected_impact(state: &State, detection: Point) -> Option<Point> {
    let mut starts = state.list_chosen_periods().into_iter().map(|period| Some(period.start));
    starts.rfind(|start| *start <= detection.at).map(|start| Point::new("impact", start))
}

/// The last fix of the period that `start` is in. A later one would add healthy time.
fn find_fix(state: &State, periods: &[ImpactPeriod], start: Option<Micros>) -> Option<Micros> {
    let next = periods.iter().skip(1).find(|period| Some(period.began) > start);
    let times = list_fixes(state).into_iter().filter_map(|fix| Some(fix.done.as_ref()?.at));
    times.filter(|at| next.is_none_or(|next| *at < next.began)).max()
}

/// `None` unless every period has a length.
fn measure_impact(state: &State, periods: &[ImpactPeriod]) -> Option<Prose> {
    let onsets = list_onsets(state);
    let mut total = Length { secs: 0, is_exact: state.list_chosen_periods().is_empty() };
    for period in periods {
        let length = Length::between(state, period.began, period.ended?)?;
        // An alert only approximates the start of the period that it opens.
        let has_onset = onsets.iter().any(|onset| onset.at == period.began);
        total.secs += length.secs;
        total.is_exact &= length.is_exact && has_onset;
    }
    match periods.len() {
        0 => None,
        1 => Some(Prose(total.format())),
        count => Some(Prose(format!("{} in {count} periods", total.format()))),
    }
}

/// Without an entry, a milestone is only the time when someone changed the status.
fn measure_until(state: &State, start: Point, end: MilestoneTime) -> Option<KeyFigure> {
    let verb = if end.moment.is_some() { "" } else { "marked " };
    let label = format!("{} until {verb}{}", capitalize(start.name), end.milestone.as_str());
    Some(KeyFigure { label: Prose(label), value: measure(state, start.at, end.at)? })
}

#[derive(Clone, Copy)]
struct Point {
    name: &'static str,
    at: Option<Micros>,
}

impl Point {
    fn new(name: &'static str, at: Option<Micros>) -> Self {
        Self { name, at }
    }
}

fn measure(state: &State, from: Option<Micros>, to: Option<Micros>) -> Option<Prose> {
    Some(Prose(Length::between(state, from?, to?)?.format()))
}

#[derive(Clone, Copy)]
struct Length {
    secs: i64,
    is_exact: bool,
}

impl Length {
    /// `None` unless `from` is at least a second before `to`. Like the timeline, it ignores fractions.
    fn between(state: &State, from: Micros, to: Micros) -> Option<Self> {
        let secs = to.secs() - from.secs();
        if secs < 1 || is_only_a_day(state, from) || is_only_a_day(state, to) {
            return None;
        }
        Some(Self { secs, is_exact: is_exact(state, from) && is_exact(state, to) })
    }

    fn format(self) -> String {
        let secs = self.secs;
        let format_secs = |secs: i64| format_duration(secs.saturating_mul(1_000_000));
        let seconds = secs % SECS_PER_MINUTE;
        let rounded = format_secs(secs + SECS_PER_MINUTE / 2);
        match self.is_exact {
            true if secs < SECS_PER_MINUTE => format_secs(secs),
            true if seconds > 0 && secs < MAX_SECS_WITH_SECONDS => {
                format!("{} {}", format_secs(secs), format_secs(seconds))
            }
            true => rounded,
            false if secs < MAX_SECS_UNDER_A_MINUTE => "under 1 min".to_owned(),
            false => format!("about {rounded}"),
        }
    }
}

fn is_only_a_day(state: &State, at: Micros) -> bool {
    let mut times = state.timeline_entries().map(|entry| entry.occurred);
    times.any(|time| time.precision == Precision::Day && (time.at == at || time.until == Some(at)))
}

fn is_exact(state: &State, at: Micros) -> bool {
    let [onset, ..] = milestone_times(state);
    let is_estimated_onset = onset.at == Some(at) && state.qualify_onset().is_some();
    let is_vague = |entry: &TimelineEntry| {
        let is_precise = matches!(entry.occurred.precision, Precision::Second | Precision::Minute);
        entry.occurred.at == at && !is_precise
    };
    let is_episode = state.list_chosen_periods().iter().any(|period| period.start == at);
    !is_estimated_onset && !is_episode && !state.timeline_entries().any(is_vague)
}
