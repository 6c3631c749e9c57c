//! The durations on page one.
//!
//! Each is the time between two [key times](find_key_times), and is left out if either is unknown
//! or has only a day.
//! The impact lasted the sum of its periods. If it has one period and no end, the time until the
//! incident was mitigated or resolved stands in, under that name.

use crate::model::KeyFigure;
use evidence::display::capitalize;
use evidence::time::Micros;
use ledger::model::state::State;
use ledger::rules::length::{Length, measure_impact};
use ledger::rules::{
    ImpactPeriod, MilestoneTime, are_fixes_drafted, find_key_times, list_fixes,
    list_impact_periods, milestone_times,
};
use ledger::text::Prose;

/// The most important first.
pub(crate) fn list_durations(state: &State) -> Vec<KeyFigure> {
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

    let lasted = measure_impact(state).map(|total| match periods.len() {
        1 => Prose(total.format()),
        count => Prose(format!("{} in {count} periods", total.format())),
    });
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
        between(
            find_detected_impact(&periods, detection)
                .filter(|_| impact.at.is_some())
                .unwrap_or(impact),
            detection,
        ),
        to_fix,
    ];
    figures.into_iter().flatten().collect()
}

/// The start of the period that was detected. Earlier episodes had alerts of their own.
fn find_detected_impact(periods: &[ImpactPeriod], detection: Point) -> Option<Point> {
    let mut starts = periods.iter().map(|period| Some(period.began));
    starts.rfind(|start| *start <= detection.at).map(|start| Point::new("impact", start))
}

/// The last fix of the period that `start` is in. A later one would add healthy time.
fn find_fix(state: &State, periods: &[ImpactPeriod], start: Option<Micros>) -> Option<Micros> {
    let next = periods.iter().skip(1).find(|period| Some(period.began) > start);
    let times = list_fixes(state).into_iter().filter_map(|fix| Some(fix.done.as_ref()?.at));
    times.filter(|at| next.is_none_or(|next| *at < next.began)).max()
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
