//! The timeline below a chart: what happened in its window, under the same cursor.

use crate::glue;
use crate::live::Live;
use crate::ui::time::BesideUtc;
use evidence::time::Window;
use ledger::id::Slug;
use ledger::timeline::{Lanes, items, lane_width};
use ledger::view::timeline::{TimelineParams, draw_window};
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::HtmlDetailsElement;

/// The timeline of a window in a fold: it is drawn while that is open.
#[component]
pub fn WhatHappened(
    /// The window of the chart.
    window: Window,
) -> impl IntoView {
    let slug = StoredValue::new(expect_context::<Slug>());
    let live = use_context::<Live>().unwrap_or_default();
    let beside_utc = use_context::<BesideUtc>();
    let ask = TimelineParams {
        from: Some(window.start),
        to: Some(window.end),
        lanes: Lanes::Kind,
        ..TimelineParams::default()
    };
    let open = RwSignal::new(false);
    let place = NodeRef::<html::Div>::new();
    // None: it is closed, or the state has not come yet. Empty: nothing happened then.
    let drawing = Memo::new(move |_| {
        if !open.get() {
            return None;
        }
        let width = lane_width(f64::from(place.get_untracked()?.client_width()));
        live.shown(|room| {
            let room = room.filter(|room| slug.with_value(|slug| room.slug == *slug))?;
            let mut items = items(&room.state, &room.names, ask.lanes, ask.axis);
            // Lanes in which nothing happened then would only take space.
            items.retain(|item| {
                item.at <= window.end && item.until.unwrap_or(item.at) >= window.start
            });
            let zone = beside_utc.and_then(|beside| beside.0.get_value());
            let drawn = slug
                .with_value(|slug| draw_window(&items, (slug, zone.as_ref()), ask, None, width));
            Some(drawn.map(|(_, drawing)| drawing).unwrap_or_default())
        })
    });
    Effect::new(move |_| {
        if let Some(place) = place.get().filter(|_| open.get()) {
            glue::enhance("timeline", &place);
        }
    });
    let is_there =
        move || drawing.with(|drawing| drawing.as_ref().is_some_and(|drawing| !drawing.is_empty()));
    let nothing = move || {
        let is_empty = drawing.with(|drawing| drawing.as_ref().is_some_and(String::is_empty));
        is_empty.then(|| view! { <p class="meta">"Nothing on record happened in this window."</p> })
    };
    view! {
        <details on:toggle=move |event| open.set(event_target::<HtmlDetailsElement>(&event).open())>
            <summary>"What happened then"</summary>
            <div
                class="scroll timeline"
                node_ref=place
                tabindex=move || is_there().then_some("0")
                role="group"
                aria-label="Timeline of the same window; Tab goes from mark to mark"
                inner_html=move || drawing.get().unwrap_or_default()
            ></div>
            {nothing}
            <p class="meta"><a href=slug.with_value(|slug| ask.address(slug))>"The same window on the timeline"</a></p>
        </details>
    }
}
