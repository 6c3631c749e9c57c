//! The times beneath the axis, and the start and the end of the impact, which cross all its rows.

use super::locate;
use evidence::display::{Tick, list_ticks};
use evidence::time::{Window, Zone};
use ledger::model::state::State;
use ledger::rules::impact::Basis;
use ledger::rules::{Impact, ImpactTime};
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
        draw_impact(&Impact::of(state), window).unwrap_or_default()
    )
}

/// The lines of the first period that begins on the axis, and of the end. If none begins there, only
/// words say when the latest one before it began. One label has both times, so that they never overlap.
fn draw_impact(impact: &Impact, window: Window) -> Option<Html> {
    let starts = impact.periods.iter().map(|period| period.began);
    let begun = starts.filter(|began| *began <= window.end);
    let inside = begun.clone().find(|began| *began >= window.start);
    let start = impact.date(inside.or(begun.max())?);
    let class = if inside.is_some() { "" } else { " is-earlier" };
    let is_shown = |time: &ImpactTime| (window.start..=window.end).contains(&time.at());
    let describe = |time: ImpactTime| {
        let clock = if is_shown(&time) { window.format_time(time.at()) } else { time.at().short() };
        let remark = if matches!(time.basis, Basis::RuleEnd(_)) { " with the alert" } else { "" };
        let basis = time.basis.explain().unwrap_or_default();
        format_html!("<span title=\"{basis}\">{}{clock}{remark}</span>", time.hedge())
    };
    let place = |time: ImpactTime| locate(window, time.at()).max(0.0) / 100.0;
    let again = if Some(start) == impact.start { "" } else { " again" };
    let ending = impact.end.map(|end| format_html!(", ended {}", describe(end)));
    let end_line = impact.end.filter(is_shown).map(|end| {
        format_html!("<p class=\"axis-impact-end\" style=\"--at:{:.4}\"></p>", place(end))
    });
    Some(format_html!(
        "<p class=\"axis-onset{class}\" style=\"--at:{:.4}\"><span>Impact began{again} {}{} \
         <a id=\"axis-impact\" href=\"?dialog=impact\" aria-label=\"Edit the times of the impact\">\
         Edit</a></span></p>{}",
        place(start),
        describe(start),
        ending.unwrap_or_default(),
        end_line.unwrap_or_default()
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
