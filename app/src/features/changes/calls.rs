//! Draws the calls between services, with callers to the left of their callees.
//!
//! Services are in the even columns. A call has a lane of its own in each column that it crosses,
//! so neither it nor its label is ever behind a service.

use api::changes::{Call, ServiceState, ServicesView, SignalKind};
use evidence::display::shorten;
use ledger::text::escape_html;
use std::collections::BTreeMap;

const MAX_CALLS: usize = 16;
const MAX_NAME_CHARS: usize = 16;
const CHAR_WIDTH: f64 = 6.5;
const LABEL_WIDTH: f64 = 38.0;
const LINE_HEIGHT: f64 = 12.0;
/// Between columns.
const GAP: f64 = 18.0;
/// A wider drawing shrinks, down to `MIN_SCALE`, and then scrolls.
const FULL_SIZE_WIDTH: f64 = 700.0;
const MIN_SCALE: f64 = 0.8;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Item<'a> {
    Service(&'a str),
    /// The position of the call, and the lines of its label if that is in this column.
    Lane(usize, usize),
}

/// An item and its column.
type Stop<'a> = (usize, Item<'a>);

/// `y` is where calls enter and leave.
#[derive(Clone, Copy)]
struct Place {
    left: f64,
    right: f64,
    y: f64,
}

/// SVG markup in which all names are escaped; empty without calls.
pub(super) fn draw_calls(view: &ServicesView) -> String {
    let find_state = |name: &str| {
        view.services.iter().find(|it| it.name == name).map(|it| it.state).unwrap_or_default()
    };
    let mut calls: Vec<&Call> = view.calls.iter().filter(|it| it.caller != it.callee).collect();
    calls.sort_by_key(|it| {
        (it.changed.is_empty(), find_state(&it.caller).min(find_state(&it.callee)))
    });
    calls.truncate(MAX_CALLS);
    let routes = find_routes(&calls);
    let places = lay_out(&routes);
    let mut shapes = String::new();
    for (call, route) in calls.iter().zip(&routes).rev() {
        let stops: Vec<Place> = route.iter().filter_map(|it| places.get(it).copied()).collect();
        shapes += &draw_call(call, &stops, route.first().map(|it| it.1));
    }
    let (mut width, mut top, mut bottom) = (0.0_f64, f64::MAX, f64::MIN);
    for (&(_, item), &Place { left, right, y }) in &places {
        let (_, above, below) = measure(item);
        (width, top, bottom) = (width.max(right + 1.0), top.min(y - above), bottom.max(y + below));
        let Item::Service(name) = item else { continue };
        let tone = if find_state(name) == ServiceState::StandsOut { " warning" } else { "" };
        shapes += &format!(
            "<g class=\"node{tone}\"><title>{}</title>\
             <rect x=\"{left}\" y=\"{}\" width=\"{}\" height=\"26\" rx=\"6\"/>\
             <text x=\"{}\" y=\"{}\" text-anchor=\"middle\">{}</text></g>",
            escape_html(name),
            y - 13.0,
            right - left,
            left.midpoint(right),
            y + 4.0,
            escape_html(&shorten(name, MAX_NAME_CHARS)),
        );
    }
    if shapes.is_empty() {
        return shapes;
    }
    let (height, scale) = (bottom - top, (FULL_SIZE_WIDTH / width).clamp(MIN_SCALE, 1.0));
    let say = |it: &&Call| format!("{} calls {} {}", it.caller, it.callee, describe(it).join(", "));
    format!(
        "<svg width=\"{:.0}\" height=\"{:.0}\" viewBox=\"0 {top} {width} {height}\" role=\"img\" \
         aria-label=\"{}\">{shapes}</svg>",
        scale * width,
        scale * height,
        escape_html(&calls.iter().map(say).collect::<Vec<_>>().join("; ")),
    )
}

/// `stops` run from left to right, and `leftmost` is the service at the first.
fn draw_call(call: &Call, stops: &[Place], leftmost: Option<Item<'_>>) -> String {
    let [first, .., label, last] = stops else { return String::new() };
    let mut path = format!("M{} {}", first.right, first.y);
    for (from, Place { left, right, y }) in stops.iter().zip(stops.iter().skip(1)) {
        let (x, end) = (left - GAP / 2.0, right.min(last.left));
        path += &format!("C{x} {} {x} {y} {left} {y}H{end}", from.y);
    }
    let tip = match leftmost == Some(Item::Service(&call.caller)) {
        true => format!("M{} {}l-6 -3.5v7z", last.left, last.y),
        false => format!("M{} {}l6 -3.5v7z", first.right, first.y),
    };
    let tone = if call.changed.is_empty() { "" } else { " danger" };
    let mut shapes =
        format!("<g class=\"call{tone}\"><path d=\"{path}\"/><path class=\"tip\" d=\"{tip}\"/>");
    for (line, word) in describe(call).into_iter().rev().enumerate() {
        let (x, y) = (label.left.midpoint(label.right), label.y - 4.0 - LINE_HEIGHT * line as f64);
        shapes += &format!(
            "<text class=\"strong\" x=\"{x}\" y=\"{y}\" text-anchor=\"middle\">{word}</text>"
        );
    }
    shapes + "</g>"
}

fn describe(call: &Call) -> Vec<&'static str> {
    let words = call.changed.iter().map(|kind| match kind {
        SignalKind::Traffic => "more",
        SignalKind::Errors => "failing",
        _ => "slower",
    });
    words.collect()
}

/// The stops of each call from left to right. In a cycle, a callee can be to the left of its caller.
fn find_routes<'a>(calls: &[&'a Call]) -> Vec<Vec<Stop<'a>>> {
    let find_columns = |pairs: &[[&'a str; 2]]| {
        let mut columns: BTreeMap<&'a str, usize> = BTreeMap::new();
        for &[left, right] in std::iter::repeat_n(pairs, pairs.len()).flatten() {
            let next = *columns.entry(left).or_default() + 2;
            let column = columns.entry(right).or_default();
            *column = next.max(*column);
        }
        move |name: &'a str| columns.get(name).copied().unwrap_or(0)
    };
    let mut pairs: Vec<[&'a str; 2]> = calls.iter().map(|&it| [&*it.caller, &*it.callee]).collect();
    let depth = find_columns(&pairs);
    for pair in &mut pairs {
        pair.sort_by_key(|&name| (depth(name), name));
    }
    let column = find_columns(&pairs);
    let mut routes = Vec::new();
    for (index, (call, &[left, right])) in calls.iter().zip(&pairs).enumerate() {
        let (first, last) = (column(left), column(right));
        let lines = |at: usize| if at + 1 == last { call.changed.len() } else { 0 };
        let mut route = vec![(first, Item::Service(left))];
        route.extend((first + 1..last).map(|at| (at, Item::Lane(index, lines(at)))));
        route.push((last, Item::Service(right)));
        routes.push(route);
    }
    routes
}

/// The width of an item, and the space that it takes above and below its calls.
fn measure(item: Item<'_>) -> (f64, f64, f64) {
    match item {
        Item::Service(name) => {
            (16.0 + CHAR_WIDTH * name.chars().take(MAX_NAME_CHARS).count() as f64, 16.0, 16.0)
        }
        Item::Lane(_, 0) => (0.0, 3.0, 3.0),
        Item::Lane(_, lines) => (LABEL_WIDTH, 3.0 + LINE_HEIGHT * lines as f64, 3.0),
    }
}

/// Stacks each column in the order of what leads to its items, and as near to that as possible.
fn lay_out<'a>(routes: &[Vec<Stop<'a>>]) -> BTreeMap<Stop<'a>, Place> {
    let mut earlier: BTreeMap<Stop<'a>, Vec<Stop<'a>>> = BTreeMap::new();
    for route in routes {
        let mut previous = None;
        for &stop in route {
            earlier.entry(stop).or_default().extend(previous.replace(stop));
        }
    }
    let mut places: BTreeMap<Stop<'a>, Place> = BTreeMap::new();
    let mut left = 1.0_f64;
    for column in 0..=earlier.keys().next_back().map_or(0, |it| it.0) {
        let mut items: Vec<(Item<'a>, f64)> = Vec::new();
        for (&(_, item), stops) in earlier.iter().filter(|(stop, _)| stop.0 == column) {
            let sum: f64 = stops.iter().filter_map(|it| places.get(it)).map(|it| it.y).sum();
            items.push((item, sum / stops.len().max(1) as f64));
        }
        items.sort_by(|first, second| first.1.total_cmp(&second.1));
        let (mut right, mut bottom, mut excess) = (left, f64::MIN, 0.0_f64);
        for (item, y) in &mut items {
            let ((width, above, below), wanted) = (measure(*item), *y);
            *y = wanted.max(bottom + above);
            (right, bottom, excess) = (right.max(left + width), *y + below, excess + *y - wanted);
        }
        for &(item, y) in &items {
            let y = (y - excess / items.len() as f64).round();
            places.insert((column, item), Place { left, right, y });
        }
        left = right + GAP;
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_overlaps_in_long_chains_and_cycles() {
        let calls = ["ab", "bc", "cd", "de", "ef", "af", "ac", "eb", "cb", "xd"].map(|pair| {
            let (caller, callee) = pair.split_at(1);
            let changed = vec![SignalKind::Traffic, SignalKind::Errors];
            Call { caller: caller.to_owned(), callee: callee.to_owned(), changed }
        });
        let routes = find_routes(&Vec::from_iter(&calls));
        for route in &routes {
            assert!(route.len() >= 3 && route.windows(2).all(|it| it[0].0 + 1 == it[1].0));
        }
        let places = lay_out(&routes);
        for (first, one) in &places {
            for (second, other) in places.iter().filter(|(second, _)| *second != first) {
                let (upper, lower) =
                    if one.y < other.y { (first, second) } else { (second, first) };
                let needed = measure(upper.1).2 + measure(lower.1).1 - 1.0;
                let is_beside = one.right < other.left || other.right < one.left;
                assert!(is_beside || (one.y - other.y).abs() >= needed);
            }
        }
    }
}
