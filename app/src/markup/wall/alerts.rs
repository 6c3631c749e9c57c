//! One lane for each alert rule, in the overview's order.

use super::axis::{TimeAxis, measure_text};
use super::parts::{Priority, date_figure, draw_counter, draw_row, format_time};
use crate::markup::changes::facts::{draw_icon, draw_meta};
use crate::markup::html::{Html, html};
use crate::markup::overview::lanes::{
    Group, LaneStatus, MAX_LANES, ShownLanes, count_groups, draw_track, find_clearing,
};
use evidence::display::format_count;
use evidence::telemetry::shorten_instance;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::episodes::Lane;

/// In percent of the axis: the room around the subject within its bar.
const SUBJECT_MARGIN: f64 = 4.0;

pub(super) fn draw_alerts(
    state: &State,
    shown: &ShownLanes,
    rules: &[&Lane],
    axis: TimeAxis,
    now: Micros,
) -> Html {
    if rules.is_empty() {
        return Html::default();
    }
    let rows = rules.iter().take(MAX_LANES).enumerate().map(|(position, lane)| {
        let priority = match position {
            0 => Priority::High,
            _ if Group::of(lane) == Group::Firing => Priority::Normal,
            _ => Priority::Detail,
        };
        draw_lane(shown, lane, priority, axis, now)
    });
    html! {
        section class="wall-alerts" aria-label="Alerts" {
            header { h2 { "Alerts" } " " (draw_meta(&count_groups(rules))) }
            ul { @for row in rows { (row) } }
            footer {
                (draw_counter(rules.len().saturating_sub(MAX_LANES))) " "
                (draw_meta(&describe_basis(state, shown, rules, now)))
            }
        }
    }
}

/// Says once for all lanes which of them no current reading confirms.
fn describe_basis(state: &State, shown: &ShownLanes, rules: &[&Lane], now: Micros) -> String {
    let oldest = rules.iter().filter_map(|lane| lane.as_of).min().filter(|_| !shown.is_current);
    let mut parts: Vec<_> = oldest.map(|at| date_figure(state, at, now)).into_iter().collect();
    match rules.iter().filter(|lane| lane.as_of.is_none()).count() {
        0 => {}
        count if count == rules.len() => parts.push("As last reported".to_owned()),
        count => parts.push(format!("{} as last reported", format_count(count, "rule"))),
    }
    if rules.iter().any(|lane| lane.is_redacted) {
        parts.push("a redacted rule cannot be queried".to_owned());
    }
    parts.join("; ")
}

fn draw_lane(
    shown: &ShownLanes,
    lane: &Lane,
    priority: Priority,
    axis: TimeAxis,
    now: Micros,
) -> Html {
    let group = Group::of(lane);
    let LaneStatus { tone, symbol, text } = shown.describe_status(lane);
    let brief = match (group, find_clearing(lane)) {
        (Group::Cleared | Group::Recovered, Some(at)) if at.day() == now.day() => {
            format_time(at, now)
        }
        _ => group.label().to_owned(),
    };
    let content = html! {
        p class="wall-name" { (lane.name) }
        div class="wall-track" {
            (draw_track(lane, &[], axis.window))
            (draw_subject(lane, axis).unwrap_or_default())
        }
        p class={ "status " (tone.class()) } {
            (draw_icon(symbol))
            span aria-hidden="true" { (brief) } " " span class="sr-only" { (text) }
        }
    };
    let class = if group == Group::Firing { "wall-lane wall-firing" } else { "wall-lane" };
    draw_row(priority, class, &content)
}

/// What the rule fired for, if the bar of its last episode has room for that.
fn draw_subject(lane: &Lane, axis: TimeAxis) -> Option<Html> {
    let is_vague = lane.subject.is_empty() || lane.subject.starts_with("job ");
    // The most specific part of a subject comes first.
    let specific = lane.subject.split(", ").next().unwrap_or_default();
    let subject = match specific.strip_prefix("instance ") {
        Some(instance) => shorten_instance(instance).to_owned(),
        None if is_vague && lane.alert_count > 1 => format_count(lane.alert_count, "alert"),
        None => specific.to_owned(),
    };
    let episode = lane.episodes.last()?;
    let bar = Window { start: episode.began, end: episode.cleared.unwrap_or(axis.window.end) };
    let fits = !subject.is_empty() && measure_text(&subject) + SUBJECT_MARGIN <= axis.measure(bar);
    fits.then(|| axis.draw_period(bar, "wall-subject", &Html::from(subject)))
}
