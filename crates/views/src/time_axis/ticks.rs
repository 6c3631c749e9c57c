//! The times beneath the axis, and the start of impact, which crosses all its rows.

use super::locate;
use evidence::display::{Tick, list_ticks};
use evidence::time::{Window, Zone};
use ledger::model::state::State;
use ledger::rules::{list_impact_periods, onset};
use safe_html::{Html, format_html};

/// In percent of the axis. It leaves room for a label with seconds or a date.
const TICK_SPACING: f64 = 13.0;
/// In percent. A later label would run into the word after the axis.
const LAST_TICK: f64 = 96.0;

/// The last row of the axis. `is_live` says that `window` ends at the present.
pub fn draw_ticks(state: &State, window: Window, is_live: bool, zone: Option<&Zone>) -> Html {
    let ticks = list_ticks(window, 100.0, TICK_SPACING, |tick| tick.x <= LAST_TICK);
    let local = zone.map(|zone| name_local_times(&ticks, zone)).unwrap_or_default();
    let draw = |(position, Tick { x, label, .. }): (usize, &Tick)| {
        let local = local.get(position).map(|time| format_html!("<br>{time}")).unwrap_or_default();
        format_html!("<span style=\"left:{x:.2}%\">{label}{local}</span> ")
    };
    let end = if is_live { "Now".to_owned() } else { window.end.day() };
    format_html!(
        "<div class=\"axis-row axis-ticks\" aria-hidden=\"true\"><p class=\"axis-name\"></p>\
         <p class=\"axis-plot\" data-axis=\"{} {}\">{}</p><p class=\"axis-now\">{end}</p></div>{}",
        window.start.millis(),
        window.end.millis(),
        ticks.iter().enumerate().map(draw).collect::<Html>(),
        draw_onset(state, window).unwrap_or_default()
    )
}

/// The line of the first period of impact that begins on the axis. Otherwise, only words say when the
/// latest one before it began.
fn draw_onset(state: &State, window: Window) -> Option<Html> {
    let first = onset(state)?;
    let starts = list_impact_periods(state).into_iter().map(|period| period.began);
    let begun: Vec<_> = starts.chain([first]).filter(|began| *began <= window.end).collect();
    let inside = begun.iter().copied().filter(|began| *began >= window.start).min();
    let began = inside.or(begun.iter().copied().max())?;
    let qualifier = match state.qualify_onset() {
        _ if began != first => " again",
        Some(_) => " about",
        None => "",
    };
    let (class, time) = match inside.map(|at| locate(window, at)) {
        None => (" is-earlier", began.short()),
        Some(place) if place > 50.0 => (" is-late", window.format_time(began)),
        Some(_) => ("", window.format_time(began)),
    };
    Some(format_html!(
        "<p class=\"axis-onset{class}\" style=\"--at:{:.4}\">\
         <span title=\"{}\">Impact began{qualifier} {time}</span></p>",
        locate(window, began).max(0.0) / 100.0,
        state.qualify_onset().filter(|_| began == first).unwrap_or_default()
    ))
}

/// A date appears where it changes or first differs from that in UTC. The offset appears on the first
/// label, and where it changes.
fn name_local_times(ticks: &[Tick], zone: &Zone) -> Vec<String> {
    let mut last_day = ticks.first().map(|tick| tick.at.day()).unwrap_or_default();
    let mut last_offset = String::new();
    let name = |tick: &Tick| {
        let local = zone.to_local(tick.at);
        let (day, offset, clock) = (local.day(), zone.offset(tick.at), local.clock());
        let mut label = if day == last_day {
            clock.get(..5).unwrap_or(&clock).to_owned()
        } else {
            local.short()
        };
        if offset != last_offset {
            label = format!("{label} {offset}");
        }
        (last_day, last_offset) = (day, offset);
        label
    };
    ticks.iter().map(name).collect()
}
