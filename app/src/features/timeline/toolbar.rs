//! The menus of the timeline page.

use super::gaps::link_gaps;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu, menu};
use crate::ui::page::PageContext;
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;
use views::timeline::{TimelinePage, TimelineParams};
use views::timeline_items::{Axis, Lanes};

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

/// The order, the grouping and the longest gaps.
pub(super) fn view_menu(
    slug: &Slug,
    params: TimelineParams,
    stream: Option<&StreamKey>,
    has_brokers: bool,
) -> AnyView {
    let render_choice = |text: &'static str, choice: TimelineParams, is_chosen: bool| {
        view! {
            <a class="menu-item" href=choice.url(slug) aria-current=is_chosen.then_some("true")>
                {text} {is_chosen.then(|| icon(Icon::Check))}
            </a>
        }
        .into_any()
    };
    let orders =
        [("Order by time occurred", Axis::Occurred), ("Order by time recorded", Axis::Recorded)];
    let orders = orders.map(|(text, axis)| {
        let choice = TimelineParams { axis, from: None, to: None, ..params };
        render_choice(text, choice, params.axis == axis)
    });
    let mut groupings = vec![
        ("Group by type", Lanes::Kind),
        ("Group by stream", Lanes::Stream),
        ("Group by person", Lanes::Person),
    ];
    groupings.extend(has_brokers.then_some(("Group by broker", Lanes::Broker)));
    let groupings = groupings.into_iter().map(|(text, lanes)| {
        render_choice(text, TimelineParams { lanes, ..params }, params.lanes == lanes)
    });
    let groupings: Vec<AnyView> = groupings.collect();
    let gaps = MenuItem::link("Longest gaps", link_gaps(params, stream)).render();
    view! {
        <details class="menu-anchor" aria-label="View">
            <summary class="button">"View" {icon(Icon::Down)}</summary>
            <div class="menu view-menu">{orders} <hr/> {groupings} <hr/> {gaps}</div>
        </details>
    }
    .into_any()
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
