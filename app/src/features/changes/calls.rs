//! Draws the calls between services, with callers to the left of their callees.

use api::changes::{Call, ServiceState, ServicesView, SignalKind};
use evidence::display::shorten;
use ledger::text::escape_html;
use std::collections::BTreeMap;

const MAX_CALLS: usize = 16;
const MAX_COLUMN: usize = 3;
const MAX_NAME_CHARS: usize = 16;
const NODE: (f64, f64) = (112.0, 26.0);
/// The distance between the corners of neighbouring nodes.
const PITCH: (f64, f64) = (184.0, 38.0);

/// SVG markup in which all names are escaped; empty without calls.
pub(super) fn draw_calls(view: &ServicesView) -> String {
    let find_state = |name: &str| {
        view.services.iter().find(|it| it.name == name).map(|it| it.state).unwrap_or_default()
    };
    let mut calls: Vec<&Call> = view.calls.iter().collect();
    calls.sort_by_key(|it| {
        (it.changed.is_empty(), find_state(&it.caller).min(find_state(&it.callee)))
    });
    calls.truncate(MAX_CALLS);
    let corners = lay_out(&calls);
    let mut shapes = String::new();
    for call in calls.iter().rev() {
        let Some((from, to)) = corners.get(&*call.caller).zip(corners.get(&*call.callee)) else {
            continue;
        };
        let (x1, y1, x2, y2) = (from.0 + NODE.0, from.1 + NODE.1 / 2.0, to.0, to.1 + NODE.1 / 2.0);
        // A call that passes a column runs between its nodes.
        let bend = if (0.0..PITCH.0).contains(&(x2 - x1)) { 0.0 } else { PITCH.1 * 2.0 / 3.0 };
        let (x, tone) = (x1.midpoint(x2), if call.changed.is_empty() { "" } else { " danger" });
        shapes += &format!(
            "<g class=\"call{tone}\"><path d=\"M{x1} {y1}C{x} {:.0} {x} {:.0} {x2} {y2}\"/>\
             <path class=\"tip\" d=\"M{x2} {y2}l-6 -3.5v7z\"/>\
             <text class=\"halo strong\" x=\"{x}\" y=\"{:.0}\" text-anchor=\"middle\">{}</text></g>",
            y1 + bend,
            y2 + bend,
            y1.midpoint(y2) + 0.75 * bend - 3.0,
            describe(call),
        );
    }
    for (name, (x, y)) in &corners {
        let tone = if find_state(name) == ServiceState::StandsOut { " warning" } else { "" };
        shapes += &format!(
            "<g class=\"node{tone}\"><title>{}</title>\
             <rect x=\"{x}\" y=\"{y}\" width=\"{}\" height=\"{}\" rx=\"6\"/>\
             <text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{}</text></g>",
            escape_html(name),
            NODE.0,
            NODE.1,
            x + NODE.0 / 2.0,
            y + 17.0,
            escape_html(&shorten(name, MAX_NAME_CHARS)),
        );
    }
    let Some(width) = corners.values().map(|it| it.0 + NODE.0 + 1.0).reduce(f64::max) else {
        return shapes;
    };
    let height = corners.values().map(|it| it.1 + PITCH.1).fold(0.0, f64::max);
    let say = |it: &&Call| format!("{} calls {} {}", it.caller, it.callee, describe(it));
    let label = escape_html(&calls.iter().map(say).collect::<Vec<_>>().join("; "));
    format!(
        "<svg width=\"{width}\" height=\"{height}\" role=\"img\" aria-label=\"{label}\">{shapes}</svg>"
    )
}

fn describe(call: &Call) -> String {
    let words = call.changed.iter().map(|kind| match kind {
        SignalKind::Traffic => "more",
        SignalKind::Errors => "failing",
        _ => "slower",
    });
    words.collect::<Vec<_>>().join(", ")
}

/// The upper left corner of each service.
fn lay_out<'a>(calls: &[&'a Call]) -> BTreeMap<&'a str, (f64, f64)> {
    let mut columns: BTreeMap<&str, usize> = BTreeMap::new();
    for call in std::iter::repeat_n(calls, MAX_COLUMN).flatten().copied() {
        let next = *columns.entry(&call.caller).or_default() + 1;
        let column = columns.entry(&call.callee).or_default();
        *column = next.min(MAX_COLUMN).max(*column);
    }
    let count = |column: usize| columns.values().filter(|it| **it == column).count();
    let tallest = (0..=MAX_COLUMN).map(count).max().unwrap_or(0);
    let place = |(name, column): (&&'a str, &usize)| {
        let above = columns.iter().filter(|(other, own)| *own == column && **other < *name).count();
        let row = above as f64 + (tallest - count(*column)) as f64 / 2.0;
        (*name, (1.0 + *column as f64 * PITCH.0, 1.0 + row * PITCH.1))
    };
    columns.iter().map(place).collect()
}
