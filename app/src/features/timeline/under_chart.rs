//! The timeline of a chart's time range, sharing the chart's cursor.

use crate::features::charts::time_axis::render_redrawn;
use crate::glue;
use crate::live::Live;
use crate::ui::reactive::effect;
use crate::ui::time::LocalZone;
use evidence::time::Window;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::HtmlDetailsElement;
use views::time_axis::{Links, RecordedRows};
use views::timeline::TimelineParams;
use views::timeline_list::listed_items;

/// Drawn only while expanded.
#[component]
pub fn WhatHappened(window: Window) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let live = use_context::<Live>().unwrap_or_default();
    let zone = use_context::<LocalZone>().and_then(|zone| zone.0.get_value());
    let params =
        TimelineParams { from: Some(window.start), to: Some(window.end), ..Default::default() };
    let url = params.url(&slug);
    let (is_open, element) = (RwSignal::new(false), NodeRef::<html::Div>::new());
    let visible_element = move || element.get().filter(|_| is_open.get());
    let drawing = Memo::new(move |_| {
        visible_element()?;
        let incident =
            live.with_displayed(|loaded| loaded.filter(|loaded| loaded.slug == slug).cloned())?;
        let mut items = listed_items(&incident.state, &incident.names, params.lanes, params.axis);
        items.retain(|item| item.at <= window.end && item.on(params.axis).1 >= window.start);
        if items.is_empty() {
            return Some("No entries in this range.".to_owned());
        }
        let (state, links, zone) = (&incident.state, Links { slug: &slug, params }, zone.as_ref());
        let rows = RecordedRows { state, items: &items, found: &[], links, zone, present: None };
        Some((rows.draw_lanes(window) + rows.draw_ticks(window)).into_string())
    });
    effect(move |_| {
        if let Some(element) = visible_element() {
            glue::enhance("timeline", &element);
        }
    });
    let rows = Memo::new(move |_| drawing.get().unwrap_or_default());
    view! {
        <details class="axis-host" on:toggle=move |event| is_open.set(event_target::<HtmlDetailsElement>(&event).open())>
            <summary>"Timeline for this range"</summary>
            <div class="timeline axis" node_ref=element>{render_redrawn("axis-rows", rows)}</div>
            <a class="link" href=url>"Open in the timeline"</a>
        </details>
    }
}
