//! The menus and switches of the timeline page.

use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu, menu};
use crate::ui::page::PageContext;
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use ledger::timeline::{Axis, Lanes};
use ledger::view::timeline::{TimelinePage, TimelineParams};
use leptos::prelude::*;

pub(super) fn axis_switch(slug: &Slug, params: TimelineParams) -> AnyView {
    let links = [("Time occurred", Axis::Occurred), ("Time recorded", Axis::Recorded)].map(
        |(text, axis)| {
            let url = TimelineParams { axis, from: None, to: None, ..params }.url(slug);
            let current = (params.axis == axis).then_some("true");
            view! { <a class="tab" href=url aria-current=current>{text}</a> }
        },
    );
    view! { <div class="segmented" role="group" aria-label="Order by">{links}</div> }.into_any()
}

pub(super) fn stream_menu(page: PageContext, selected: RwSignal<Option<StreamKey>>) -> AnyView {
    let streams = page.streams.get().into_iter().map(|(key, name)| (Some(key), name));
    let choices: Vec<_> = [(None, "All streams".to_owned())].into_iter().chain(streams).collect();
    let current =
        choices.iter().find(|(key, _)| *key == selected.get()).map_or("", |(_, name)| name);
    let items = choices
        .iter()
        .cloned()
        .map(|(key, name)| MenuItem::action(&name, move || selected.set(key.clone())));
    dropdown("Filter by stream", current, items.collect())
}

pub(super) fn lanes_menu(slug: &Slug, params: TimelineParams, has_brokers: bool) -> AnyView {
    let label = |lanes| match lanes {
        Lanes::Kind => "Group by type",
        Lanes::Stream => "Group by stream",
        Lanes::Person => "Group by person",
        Lanes::Broker => "Group by broker",
    };
    let choices = [Lanes::Kind, Lanes::Stream, Lanes::Person]
        .into_iter()
        .chain(has_brokers.then_some(Lanes::Broker));
    let items = choices
        .map(|lanes| MenuItem::link(label(lanes), TimelineParams { lanes, ..params }.url(slug)));
    dropdown("Grouping", label(params.lanes), items.collect())
}

pub(super) fn range_menu(slug: &Slug, params: TimelineParams, page: &TimelinePage) -> AnyView {
    let link = |text: &str, window: Option<Window>| {
        let (from, to) = window.map(|window| (window.start, window.end)).unzip();
        MenuItem::link(text, TimelineParams { from, to, ..params }.url(slug))
    };
    let mut items = vec![link("Incident", None), link("All time", page.whole)];
    for (start, count) in &page.days {
        items.push(link(
            &format!("{} ({count})", start.day()),
            Window::new(*start, start.plus_secs(86_400)),
        ));
    }
    dropdown("Time range", "Time range", items)
}

pub(super) fn file_menu(page: PageContext, params: TimelineParams, all: Option<Window>) -> AnyView {
    let mut items = Vec::new();
    if page.can_write() {
        items.extend([
            MenuItem::dialog("Add entry with details", "new-entry", &[]),
            MenuItem::dialog("Paste entries", "paste-entries", &[]),
            MenuItem::dialog("Import a chat, CSV or log", "import-file", &[]),
        ]);
    }
    if let Some(all) = all {
        let listed = TimelineParams {
            from: params.from.or(Some(all.start)),
            to: params.to.or(Some(all.end)),
            ..params
        };
        items.extend([
            MenuItem::external("Download CSV", listed.file_url(&page.slug(), "timeline.csv")),
            MenuItem::external("Download SVG", params.file_url(&page.slug(), "timeline.svg")),
        ]);
    }
    menu("Import and export", items)
}

fn dropdown(label: &str, text: &str, items: Vec<MenuItem>) -> AnyView {
    button_menu(label, "button", view! { {text.to_owned()} {icon(Icon::Down)} }.into_any(), items)
}
