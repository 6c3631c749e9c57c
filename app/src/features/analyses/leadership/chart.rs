//! The page's chart. A click on a lane, or an arrow key, shows another time.

use super::screen::Screen;
use crate::features::charts::inline::create_hover_target;
use crate::ui::reactive::effect;
use evidence::time::Micros;
use leptos::ev::{KeyboardEvent, MouseEvent};
use leptos::prelude::*;
use leptos::web_sys::Element;

pub(super) fn render_chart(screen: Screen, markup: Signal<String>) -> AnyView {
    let times = screen.select(|counts| counts.times.clone());
    let has_lanes = move || !times.read().is_empty() && !markup.read().is_empty();
    let shown = screen.select(|counts| Some(counts.at));
    // The keys go on from the time that was last asked for, which may be ahead of the response.
    let asked = StoredValue::new(None);
    effect(move |_| {
        if shown.get() == asked.get_value() {
            asked.set_value(None);
        }
    });
    let find_position = move |at: Option<Micros>| {
        times.read_untracked().partition_point(|time| Some(*time) <= at).saturating_sub(1)
    };
    let go_to = move |position: usize| {
        let at = times.with_untracked(|times| times.get(position).or(times.last()).copied());
        if let Some(at) = at {
            asked.set_value(Some(at));
            screen.show_time(at);
        }
    };
    let step = move |event: KeyboardEvent| {
        let has_modifier = event.alt_key() || event.ctrl_key() || event.meta_key();
        // The table of values has keys of its own.
        if has_modifier || !event_target::<Element>(&event).class_list().contains("choose-time") {
            return;
        }
        let current = find_position(asked.get_value().or(shown.get_untracked()));
        go_to(match event.key().as_str() {
            "ArrowLeft" => current.saturating_sub(1),
            "ArrowRight" => current + 1,
            "Home" => 0,
            "End" => usize::MAX,
            _ => return,
        });
        event.prevent_default();
    };
    let select = move |event: MouseEvent| {
        if let Some(at) = find_clicked_time(&event) {
            go_to(find_position(Some(at)));
        }
    };
    view! {
        <div
            id="leadership-chart"
            class="choose-time"
            role="group"
            aria-label=move || has_lanes().then_some("Chart. The arrow keys show another time.")
            tabindex=move || has_lanes().then_some("0")
            node_ref=create_hover_target()
            inner_html=move || markup.get()
            on:keydown=step
            on:click=select
        ></div>
        <p class="sr-only" role="status">
            {move || shown.get().map(|at| format!("Showing {} UTC.", at.day_time()))}
        </p>
    }
    .into_any()
}

/// The lanes name their first and last time in milliseconds, and so does a chart of sums for its plot.
fn find_clicked_time(event: &MouseEvent) -> Option<Micros> {
    let chart = event_target::<Element>(event).closest("[data-range]").ok()??;
    let range = chart.get_attribute("data-range")?;
    let (start, end) = range.split_once(' ')?;
    let (start, end) = (start.parse::<f64>().ok()?, end.parse::<f64>().ok()?);
    let plot = chart.query_selector("svg[role=img]").ok()?.unwrap_or(chart);
    let area = plot.get_bounding_client_rect();
    let share = (f64::from(event.client_x()) - area.left()) / area.width();
    Micros::from_secs_f64((start + share * (end - start)) / 1_000.0)
}
