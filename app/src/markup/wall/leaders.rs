//! How many partitions each broker leads, in lanes on one scale.

use super::Screen;
use super::axis::{TimeAxis, measure_text};
use super::curve::{Plot, Run};
use super::parts::{date_figure, draw_warning, find_later_state};
use crate::markup::changes::facts::draw_meta;
use crate::markup::html::{Html, html};
use crate::markup::overview::present::draw_label;
use crate::ui::appearance;
use crate::ui::count::grouped;
use api::leaders::{BrokerLeaders, BrokerState, Leaders, Span};
use evidence::display::format_value;
use evidence::time::Window;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// As many as can be read across a room.
const MAX_LANES: usize = 3;
/// An earlier count needs this many times the room of a label, for its larger type and its margins.
const LEVEL_SCALE: f64 = 2.5;

/// The time that the history covers. `None` for a single snapshot.
pub(crate) fn find_extent(leaders: &Leaders) -> Option<Window> {
    let starts = leaders.brokers.iter().filter_map(|broker| Some(broker.spans.first()?.start));
    Some(Window { start: starts.min()?, end: leaders.at })
}

/// Without an axis, only the counts are drawn, in one row.
pub(super) fn draw_leaders(screen: &Screen<'_>, leaders: &Leaders, axis: Option<TimeAxis>) -> Html {
    let is_overtaken = !leaders.is_live && find_later_state(screen.state, leaders.at).is_some();
    let class = if axis.is_some() { "wall-curves" } else { "wall-counts" };
    html! {
        section class=(class) data-overtaken[is_overtaken] aria-label="Partitions led" {
            (draw_header(screen, leaders, axis.is_some()))
            (draw_lanes(leaders, axis, MAX_LANES))
        }
    }
}

/// With more brokers than `max_lanes`, the steadiest share the last lane.
pub(crate) fn draw_lanes(leaders: &Leaders, axis: Option<TimeAxis>, max_lanes: usize) -> Html {
    let plot = axis.map(|axis| {
        let spans = leaders.brokers.iter().flat_map(|broker| list_spans(broker, Some(axis)));
        Plot::new(axis, spans.map(|span| span.led as f64))
    });
    let mut ranked = Vec::from_iter(&leaders.brokers);
    ranked.sort_by_cached_key(|broker| Reverse(Concern::of(broker, leaders, axis)));
    let own_lanes = max_lanes.saturating_sub(1);
    let others = if ranked.len() > max_lanes { ranked.split_off(own_lanes) } else { Vec::new() };
    let notable = ranked.first().filter(|first| {
        let concern = Concern::of(first, leaders, axis);
        // Without a lane, nothing would explain why a broker that once moved stands out.
        concern.is_unhealthy || axis.is_some() && concern.moved > 0
    });
    let mut rows = Html::default();
    for broker in leaders.brokers.iter().filter(|broker| ranked.contains(broker)) {
        let history =
            plot.zip(find_extent(leaders)).map(|(plot, read)| draw_history(broker, plot, read));
        let tone = if notable == Some(&broker) { "series-1" } else { "neutral" };
        rows += html! {
            li class={ "wall-lane " (tone) } {
                p class="wall-name" {
                    (broker.name) " "
                    @if let Some(trouble) = name_trouble(broker) { (draw_state(broker.state, trouble)) }
                }
                div class="wall-curve" { (history.unwrap_or_default()) }
                p class="wall-value" { (draw_count(broker)) }
            }
        };
    }
    html! { ul { (rows) @if !others.is_empty() { (draw_shared_lane(&others, plot)) } } }
}

/// A broker's claim to a lane of its own. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Concern {
    /// A blocked broker keeps its partitions, so its count does not give it away.
    is_blocked: bool,
    is_unhealthy: bool,
    /// The range of its known counts.
    moved: u64,
    /// How far it is from the brokers' mean, which is all that a single snapshot shows.
    deviation: u64,
}

impl Concern {
    fn of(broker: &BrokerLeaders, leaders: &Leaders, axis: Option<TimeAxis>) -> Self {
        let counts = || list_spans(broker, axis).iter().map(|span| span.led).chain(broker.led);
        let current = || leaders.brokers.iter().filter_map(|broker| broker.led);
        let mean = current().sum::<u64>() / current().count().max(1) as u64;
        Self {
            is_blocked: broker.state == BrokerState::Blocked,
            is_unhealthy: name_trouble(broker).is_some(),
            moved: counts().max().unwrap_or(0) - counts().min().unwrap_or(0),
            deviation: broker.led.map_or(0, |led| led.abs_diff(mean)),
        }
    }
}

fn draw_header(screen: &Screen<'_>, leaders: &Leaders, has_lanes: bool) -> Html {
    let (tone, symbol) = appearance::of_balance(leaders.balance, leaders.is_live);
    let mut notes = Vec::new();
    if has_lanes {
        notes.extend(leaders.coarse_history.map(|coarse| format!("History {}", coarse.describe())));
        notes.extend(
            leaders.even_share.map(|share| format!("Even share {}", format_value(share, ""))),
        );
    }
    notes.extend((!leaders.is_live).then(|| date_figure(screen.state, leaders.at, screen.now)));
    html! {
        header {
            h2 { "Partitions led" } " "
            (draw_meta(&notes.join(" · "))) " "
            (draw_label("status", tone, symbol, leaders.balance.label()))
        }
        @if let Some(problem) = &leaders.problem { (draw_warning(problem)) }
        p class="sr-only" { (leaders.summary) }
    }
}

/// Elevated latency is left out, because beside a count it would be read as a high count.
fn name_trouble(broker: &BrokerLeaders) -> Option<&'static str> {
    broker.state.label().filter(|_| broker.state != BrokerState::Elevated)
}

fn draw_state(state: BrokerState, text: &str) -> Html {
    let (tone, symbol) = appearance::of_broker(state);
    draw_label("status", tone, symbol, text)
}

fn draw_count(broker: &BrokerLeaders) -> Html {
    html! {
        b data-broker=(broker.name) {
            @if let Some(led) = broker.led { (grouped(led)) } @else { (draw_meta("No data")) }
        }
    }
}

/// The curve, with the earlier count that differs most from the last one and has room for a label.
fn draw_history(broker: &BrokerLeaders, plot: Plot, read: Window) -> Html {
    let runs = list_runs(broker, plot.axis);
    let mut html = plot.draw_gaps(&runs, read) + plot.draw_runs(&runs);
    let period = |span: &Span| Window { start: span.start, end: span.end };
    let earlier = broker.spans.iter().filter(|span| {
        Some(span.led) != broker.led
            && plot.axis.measure(period(span)) >= LEVEL_SCALE * measure_text(&grouped(span.led))
    });
    if let Some(span) = earlier.max_by_key(|span| span.led.abs_diff(broker.led.unwrap_or_default()))
    {
        let label = html! { span class="sr-only" { "Earlier " } (grouped(span.led)) };
        html += plot.axis.draw_period(period(span), "wall-level", &label);
    }
    html
}

/// The curves of all `brokers`, the range of their counts, and how many of them are unhealthy.
fn draw_shared_lane(brokers: &[&BrokerLeaders], plot: Option<Plot>) -> Html {
    let mut states = BTreeMap::<&str, usize>::new();
    let mut spoken = Html::default();
    for broker in brokers {
        if let Some(state) = name_trouble(broker).or(broker.led.is_none().then_some("unknown")) {
            *states.entry(state).or_default() += 1;
        }
        spoken += html! { " " (broker.name) ": " (draw_count(broker)) "." };
    }
    let states = states.iter().map(|(state, count)| format!("{count} {}", state.to_lowercase()));
    let states = Vec::from_iter(states).join(", ");
    let worst = brokers.iter().map(|broker| broker.state).max().unwrap_or_default();
    let counts = || brokers.iter().filter_map(|broker| broker.led);
    let range = match counts().min().zip(counts().max()) {
        Some((least, most)) if least == most => {
            html! { b { (grouped(most)) } " " (draw_meta("each")) }
        }
        Some((least, most)) => html! { b { (grouped(least)) "–" (grouped(most)) } },
        None => draw_meta("No data"),
    };
    let curves = plot.map(|plot| {
        plot.draw_runs(&Vec::from_iter(
            brokers.iter().flat_map(|broker| list_runs(broker, plot.axis)),
        ))
    });
    html! {
        li class="wall-lane wall-shared neutral" {
            p class="wall-name" {
                (brokers.len()) " other brokers "
                @if !states.is_empty() { (draw_state(worst, &states)) }
            }
            div class="wall-curve" { (curves.unwrap_or_default()) }
            p class="wall-value" { (range) span class="sr-only" { (spoken) } }
        }
    }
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
