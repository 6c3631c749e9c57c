//! The timeline of a chart's time range, sharing the chart's cursor.

use crate::glue;
use crate::live::Live;
use crate::ui::reactive::effect;
use crate::ui::time::LocalZone;
use evidence::time::Window;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::HtmlDetailsElement;
use views::timeline::{TimelineParams, draw_incident};
use views::timeline_drawing::lane_width;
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
        let width = lane_width(f64::from(visible_element()?.client_width()));
        let incident =
            live.with_displayed(|loaded| loaded.filter(|loaded| loaded.slug == slug).cloned())?;
        let mut items = listed_items(&incident.state, &incident.names, params.lanes, params.axis);
        items.retain(|item| item.at <= window.end && item.on(params.axis).1 >= window.start);
        let drawing = draw_incident(&incident.state, &items, (&slug, zone.as_ref()), params, width);
        Some(drawing.map_or_else(|| "No entries in this range.".to_owned(), |(_, svg)| svg))
    });
    effect(move |_| {
        if let Some(element) = visible_element() {
            glue::enhance("timeline", &element);
        }
    });
    let svg = move || drawing.get().unwrap_or_default();
    view! {
        <details on:toggle=move |event| is_open.set(event_target::<HtmlDetailsElement>(&event).open())>
            <summary>"Timeline for this range"</summary>
            <div class="timeline" node_ref=element inner_html=svg></div>
            <a class="link" href=url>"Open in the timeline"</a>
        </details>
    }
}
