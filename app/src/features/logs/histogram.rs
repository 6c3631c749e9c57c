//! The number of lines, and their histogram by level. Selecting bars zooms to them.

mod brush;
mod chart;

pub(super) use chart::format_css_share;

use super::context::LogContext;
use crate::format::span;
use crate::live::live_view;
use crate::ui::count::grouped;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use brush::Brush;
use chart::{BarRange, Chart, LevelCount, list_levels};
use evidence::display::{Tick, list_ticks};
use evidence::reading::Total;
use evidence::time::{Micros, Window};
use ledger::text::one_line;
use leptos::prelude::*;
use std::ops::Range;
use views::timeline_items::{Axis, Kind, Lanes, items};

const MICROS_PER_SECOND: i64 = 1_000_000;
/// A marker is only a label. The timeline has its whole text.
const MAX_MARKER_CHARS: usize = 40;
/// The width of the chart in the unit of the next two, which is percent.
const WIDTH: f64 = 100.0;
/// Leaves space for a time between two ticks.
const TICK_SPACING: f64 = 12.5;
/// A label nearer to the edge would stick out of the chart.
const TICK_POSITIONS: Range<f64> = 3.0..97.0;

#[component]
pub(super) fn Summary(context: LogContext) -> impl IntoView {
    let total = Memo::new(move |_| Some(context.lines.read().as_ref()?.total));
    let chart = Memo::new(move |_| {
        let histogram = context.lines.read().as_ref()?.histogram.clone()?;
        let window = context.result.read().ready()?.window;
        if histogram.bars.is_empty() { None } else { Some(Chart { histogram, window }) }
    });
    let figure = move || {
        let (number, unit) = match total.get()? {
            Total::Exact(count) => (grouped(count), if count == 1 { "line" } else { "lines" }),
            Total::AtLeast(count) => (grouped(count), "lines or more"),
            Total::Unknown => return None,
        };
        Some(
            view! { <p><span class="figure">{number}</span> " " <span class="meta">{unit}</span></p> },
        )
    };
    view! {
        <div class="log-summary">
            <div>{figure} {move || chart.read().as_ref().map(render_legend)}</div>
            {move || chart.get().map(|chart| untrack(|| render_chart(context, chart)))}
        </div>
    }
}

fn render_legend(chart: &Chart) -> AnyView {
    let all_bars = BarRange { anchor: 0, focus: chart.last_bar() };
    let counts = chart.measure(all_bars).map(|(_, counts)| counts).unwrap_or_default();
    let items = list_levels(counts).map(|LevelCount { class, label, lines }| {
        view! { <li class=class><i class="level-key"></i> {label} " " <span class="meta">{grouped(lines)}</span></li> }
    });
    view! { <ul class="legend">{items.collect_view()}</ul> }.into_any()
}

fn render_chart(context: LogContext, chart: Chart) -> AnyView {
    let bars = render_bars(&chart);
    let ticks = render_ticks(&chart);
    let window = chart.window;
    let markers = follow_markers(window);
    let last_bar = chart.last_bar();
    let interval = span(i64::from(chart.histogram.interval_secs) * MICROS_PER_SECOND);
    let chart = StoredValue::new(chart);
    let brush = Brush::new(context, chart);
    let Brush { plot, selection, .. } = brush;
    let readout = move || chart.read_value().describe(selection.get()?);
    let highlight = move || {
        let selected = brush.find_window()?;
        let style = chart.read_value().place(selected);
        Some(view! { <div class="log-brush" style=style></div> })
    };
    let episodes = follow_episodes(window);
    let strips = move || {
        let render = |episode| view! { <div class="log-episode" style=chart.read_value().place(episode)></div> };
        episodes.get().into_iter().map(render).collect_view()
    };
    let caption = move || {
        let key =
            if episodes.read().is_empty() { "" } else { "; red strip: episodes of the incident" };
        window.text() + key
    };
    let is_fixed = move || !context.can_query.get();
    view! {
        <div class="log-histogram">
            <div class="log-readout meta">
                <span class="truncate grow">{move || readout().unwrap_or_else(caption)}</span>
                <span class="wide-only needs-script log-pointer-hint" hidden=move || !brush.zooms_on_drag()>"Drag to zoom"</span>
                <span class="log-key-hint" hidden=is_fixed>"Shift and arrows select, Enter zooms"</span>
                <button type="button" class="link needs-script" hidden=is_fixed on:click=move |_| brush.zoom(widen(window))>"Zoom out"</button>
            </div>
            <div
                class="log-plot"
                role="slider"
                tabindex="0"
                aria-label=format!("Lines per {interval}")
                aria-valuemin="0"
                aria-valuemax=last_bar.to_string()
                aria-valuenow=move || selection.get().unwrap_or_default().focus.to_string()
                aria-valuetext=move || chart.read_value().describe(selection.get().unwrap_or_default())
                node_ref=plot
                on:pointerdown=move |event| brush.press(&event)
                on:pointermove=move |event| brush.follow_pointer(&event)
                on:pointerup=move |_| brush.release()
                on:pointerleave=move |_| brush.cancel()
                on:keydown=move |event| brush.handle_key(&event)
            >
                {strips} {bars} {move || render_markers(&chart.read_value(), markers.get())} {highlight}
            </div>
            <div class="log-ticks" aria-hidden="true">{ticks}</div>
        </div>
    }
    .into_any()
}

/// Twice as long, around the same middle.
fn widen(window: Window) -> Window {
    let margin = (window.secs() / 2).max(1);
    Window { start: window.start.plus_secs(-margin), end: window.end.plus_secs(margin) }
}

/// Each bar is a stack of levels, scaled to the highest bar.
fn render_bars(chart: &Chart) -> AnyView {
    let bars = &chart.histogram.bars;
    let highest = bars.iter().map(|bar| bar.counts.iter().sum::<u64>()).max().unwrap_or(0);
    let render_level = |LevelCount { class, lines, .. }| {
        view! { <i class=class style=format!("height:{}", format_css_share(lines, highest))></i> }
    };
    let render_stack = |bar| {
        let (window, counts) = chart.measure(BarRange::single(bar))?;
        let levels = list_levels(counts).map(render_level).collect_view();
        Some(view! { <div class="log-stack" style=chart.place(window)>{levels}</div> })
    };
    let stacks = (0..bars.len()).filter_map(render_stack);
    view! { <span class="log-peak">{grouped(highest)}</span> {stacks.collect_view()} }.into_any()
}

/// The parts of the incident's episodes that lie within the window.
fn follow_episodes(window: Window) -> Memo<Vec<Window>> {
    live_view(Vec::new(), move |incident| {
        let episodes = incident.state.list_lanes().list_episodes();
        Some(episodes.iter().filter_map(|episode| episode.clip_to(window)).collect())
    })
}

/// A labelled line on the chart.
#[derive(Clone, PartialEq)]
struct Marker {
    at: Micros,
    label: String,
}

/// The onset, changes and actions within the window, oldest first.
fn follow_markers(window: Window) -> Memo<Vec<Marker>> {
    let page = expect_context::<PageContext>();
    let events = live_view(Vec::new(), move |incident| {
        let markers = items(&incident.state, &incident.names, Lanes::Kind, Axis::Occurred)
            .into_iter()
            .filter(|item| matches!(item.kind, Kind::Change | Kind::Action) && !item.fallen)
            .map(|item| Marker { at: item.at, label: one_line(&item.text, MAX_MARKER_CHARS) });
        Some(markers.collect())
    });
    Memo::new(move |_| {
        let mut markers = events.get();
        if let Some(at) = page.header.read().onset {
            markers.push(Marker { at, label: "Impact began".to_owned() });
        }
        markers.retain(|marker| window.start < marker.at && marker.at < window.end);
        markers.sort_by_key(|marker| marker.at);
        markers
    })
}

/// A label ends at its line, and may take the space back to the previous one. The last label starts
/// at its line instead, if there is more space after it.
fn render_markers(chart: &Chart, markers: Vec<Marker>) -> Vec<AnyView> {
    let count = markers.len();
    let mut previous = chart.window.start;
    let render = |(index, Marker { at, label }): (usize, Marker)| {
        let before = Window { start: previous, end: at };
        let after = Window { start: at, end: chart.window.end };
        let is_after = index + 1 == count && after.end.0 - at.0 > at.0 - previous.0;
        let style = chart.place(if is_after { after } else { before });
        let class = if is_after { "log-marker after truncate" } else { "log-marker truncate" };
        previous = at;
        view! { <span class=class style=style>{label}</span> }
    };
    markers.into_iter().enumerate().map(render).collect_view()
}

fn render_ticks(chart: &Chart) -> Vec<AnyView> {
    let ticks =
        list_ticks(chart.window, WIDTH, TICK_SPACING, |tick| TICK_POSITIONS.contains(&tick.x));
    let render =
        |Tick { x, label, .. }| view! { <span style=format!("left:{x:.2}%")>{label}</span> };
    ticks.into_iter().map(render).collect_view()
}
