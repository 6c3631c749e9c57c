//! How many partitions each broker leads, in lanes on one scale.

use super::axis::{TimeAxis, measure_text};
use super::curve::{Plot, Run};
use super::parts::{draw_meta, draw_warning, format_time};
use crate::markup::overview::present::draw_label;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use api::leaders::{Balance, BrokerLeaders, BrokerState, Leaders, Span};
use evidence::display::format_value;
use evidence::time::{Micros, Window};
use ledger::text::escape_html;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// With more brokers, the last lane is shared.
const MAX_LANES: usize = 3;
/// An earlier count needs this many times the room of a label, for its larger type and its margins.
const LEVEL_SCALE: f64 = 2.5;

/// The time that the history covers. `None` for a single snapshot.
pub(super) fn find_extent(leaders: &Leaders) -> Option<Window> {
    let starts = leaders.brokers.iter().filter_map(|broker| Some(broker.spans.first()?.start));
    Some(Window { start: starts.min()?, end: leaders.at })
}

/// Without an axis, only the counts are drawn, in one row.
pub(super) fn draw_leaders(leaders: &Leaders, axis: Option<TimeAxis>, now: Micros) -> String {
    let plot = axis.map(|axis| {
        let spans = leaders.brokers.iter().flat_map(|broker| list_spans(broker, Some(axis)));
        Plot::new(axis, spans.map(|span| span.led as f64))
    });
    let mut ranked = Vec::from_iter(&leaders.brokers);
    ranked.sort_by_cached_key(|broker| Reverse(Concern::of(broker, leaders, axis)));
    let others =
        if ranked.len() > MAX_LANES { ranked.split_off(MAX_LANES - 1) } else { Vec::new() };
    let notable = ranked.first().filter(|first| Concern::of(first, leaders, axis).is_notable());
    let mut rows = String::new();
    for broker in leaders.brokers.iter().filter(|broker| ranked.contains(broker)) {
        let history =
            plot.zip(find_extent(leaders)).map(|(plot, read)| draw_history(broker, plot, read));
        rows += &format!(
            "<li class=\"wall-lane {}\"><p class=\"wall-name\">{} {}</p>\
             <div class=\"wall-curve\">{}</div><p class=\"wall-value\">{}</p></li>",
            if notable == Some(&broker) { "series-1" } else { "neutral" },
            escape_html(&broker.name),
            name_trouble(broker).map(draw_state).unwrap_or_default(),
            history.unwrap_or_default(),
            draw_count(broker),
        );
    }
    if !others.is_empty() {
        rows += &draw_shared_lane(&others, plot);
    }
    format!(
        "<section class=\"{}\" aria-label=\"Partitions led\">{}<ul>{rows}</ul></section>",
        if axis.is_some() { "wall-curves" } else { "wall-counts" },
        draw_header(leaders, now),
    )
}

/// A broker's claim to a lane of its own. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Concern {
    /// A blocked broker keeps its partitions, so its count does not give it away.
    is_blocked: bool,
    is_unhealthy: bool,
    /// The range of its counts. An unknown count ranks like zero.
    moved: u64,
    /// How far it is from the brokers' mean, which is all that a single snapshot shows.
    deviation: u64,
}

impl Concern {
    fn of(broker: &BrokerLeaders, leaders: &Leaders, axis: Option<TimeAxis>) -> Self {
        let led = broker.led.unwrap_or_default();
        let spans = list_spans(broker, axis);
        let counts = || spans.iter().map(|span| span.led);
        let has_gap = spans.chunk_by(are_adjacent).nth(1).is_some();
        let least = if has_gap { 0 } else { counts().fold(led, u64::min) };
        let total: u64 = leaders.brokers.iter().filter_map(|broker| broker.led).sum();
        Self {
            is_blocked: broker.state == BrokerState::Blocked,
            is_unhealthy: name_trouble(broker).is_some(),
            moved: counts().fold(led, u64::max) - least,
            deviation: led.abs_diff(total / leaders.brokers.len().max(1) as u64),
        }
    }

    fn is_notable(&self) -> bool {
        self.is_unhealthy || self.moved > 0
    }
}

fn draw_header(leaders: &Leaders, now: Micros) -> String {
    let (tone, symbol) = match leaders.balance {
        // Only a current reading shows that it is still even.
        Balance::Even if leaders.is_live => (Tone::Success, Icon::Ok),
        Balance::Even => (Tone::Neutral, Icon::Ok),
        Balance::Unknown => (Tone::Neutral, Icon::Ask),
        Balance::Skewed => (Tone::Warning, Icon::Warn),
        _ => (Tone::Danger, Icon::Warn),
    };
    let share = leaders.even_share.map(|share| format!("Even share {}", format_value(share, "")));
    let date = (!leaders.is_live).then(|| format!("As of {}", format_time(leaders.at, now)));
    format!(
        "<header><h2>Partitions led</h2> {} {}</header>{}<p class=\"sr-only\">{}</p>",
        draw_meta(&Vec::from_iter(share.into_iter().chain(date)).join(" · ")),
        draw_label("status", tone, symbol, leaders.balance.label()),
        leaders.problem.as_deref().map(draw_warning).unwrap_or_default(),
        escape_html(&leaders.summary),
    )
}

/// Elevated latency is left out, because beside a count it would be read as a high count.
fn name_trouble(broker: &BrokerLeaders) -> Option<&'static str> {
    broker.state.label().filter(|_| broker.state != BrokerState::Elevated)
}

fn draw_state(text: &str) -> String {
    draw_label("status", Tone::Warning, Icon::Warn, text)
}

fn draw_count(broker: &BrokerLeaders) -> String {
    let count = broker.led.map_or_else(|| draw_meta("No data"), |led| led.to_string());
    format!("<b data-broker=\"{}\">{count}</b>", escape_html(&broker.name))
}

/// The curve, with the earlier count that differs most from the last one and has room for a label.
fn draw_history(broker: &BrokerLeaders, plot: Plot, read: Window) -> String {
    let runs = list_runs(broker, plot.axis);
    let mut html = plot.draw_gaps(&runs, read) + &plot.draw_runs(&runs);
    let period = |span: &Span| Window { start: span.start, end: span.end };
    let earlier = broker.spans.iter().filter(|span| {
        Some(span.led) != broker.led
            && plot.axis.measure(period(span)) >= LEVEL_SCALE * measure_text(&span.led.to_string())
    });
    if let Some(span) = earlier.max_by_key(|span| span.led.abs_diff(broker.led.unwrap_or_default()))
    {
        let label = format!("<span class=\"sr-only\">Earlier </span>{}", span.led);
        html += &plot.axis.draw_period(period(span), "wall-level", &label);
    }
    html
}

/// The curves of all `brokers`, the range of their counts, and how many of them are unhealthy.
fn draw_shared_lane(brokers: &[&BrokerLeaders], plot: Option<Plot>) -> String {
    let mut states = BTreeMap::<&str, usize>::new();
    let mut spoken = String::new();
    for broker in brokers {
        if let Some(state) = name_trouble(broker).or(broker.led.is_none().then_some("unknown")) {
            *states.entry(state).or_default() += 1;
        }
        spoken += &format!(" {}: {}.", escape_html(&broker.name), draw_count(broker));
    }
    let states = states.iter().map(|(state, count)| format!("{count} {}", state.to_lowercase()));
    let states = Vec::from_iter(states).join(", ");
    let counts = || brokers.iter().filter_map(|broker| broker.led);
    let range = match counts().min().zip(counts().max()) {
        Some((least, most)) if least == most => format!("<b>{most}</b> {}", draw_meta("each")),
        Some((least, most)) => format!("<b>{least}–{most}</b>"),
        None => draw_meta("No data"),
    };
    let curves = plot.map(|plot| {
        plot.draw_runs(&Vec::from_iter(
            brokers.iter().flat_map(|broker| list_runs(broker, plot.axis)),
        ))
    });
    format!(
        "<li class=\"wall-lane wall-shared neutral\"><p class=\"wall-name\">{} other brokers {}</p>\
         <div class=\"wall-curve\">{}</div>\
         <p class=\"wall-value\">{range}<span class=\"sr-only\">{spoken}</span></p></li>",
        brokers.len(),
        if states.is_empty() { String::new() } else { draw_state(&states) },
        curves.unwrap_or_default(),
    )
}

/// Leaves out the spans that ended before the axis begins.
fn list_spans(broker: &BrokerLeaders, axis: Option<TimeAxis>) -> &[Span] {
    let is_earlier = |span: &Span| axis.is_some_and(|axis| span.end < axis.window.start);
    broker.spans.split_at(broker.spans.partition_point(is_earlier)).1
}

fn are_adjacent(span: &Span, next: &Span) -> bool {
    span.end >= next.start
}

fn list_runs(broker: &BrokerLeaders, axis: TimeAxis) -> Vec<Run> {
    let list_corners = |span: &Span| [span.start, span.end].map(|at| (at, span.led as f64));
    let runs = list_spans(broker, Some(axis)).chunk_by(are_adjacent);
    runs.map(|spans| spans.iter().flat_map(list_corners).collect()).collect()
}
