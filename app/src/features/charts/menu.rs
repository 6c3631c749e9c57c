//! A chart's overflow menu.

use crate::api::charts::ChartStatus;
use crate::api::document::{EndWatch, Pin as IncludeInPostMortem};
use crate::api::incident::PinChart;
use crate::live::Live;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::spawn_local;
use crate::ui::toast::Toasts;
use ledger::id::{AnyId, StreamKey};
use ledger::model::event::Pin;
use leptos::prelude::*;
use server_fn::ServerFn;
use service_types::charts::{ACTION_VIEW, ChartLinks};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen_futures::JsFuture;

#[wasm_bindgen(module = "/src/features/charts/png.js")]
extern "C" {
    #[wasm_bindgen(js_name = copyPng)]
    fn copy_png(url: &str) -> js_sys::Promise;
}

/// The menu of the chart of evidence or of a measured action.
#[component]
pub(crate) fn ChartMenu(
    #[prop(into)] id: AnyId,
    /// The query string of the chart's URL.
    #[prop(optional)]
    query: String,
    /// Offers no downloads, for an image or a single value.
    #[prop(optional)]
    pin_only: bool,
    /// The items that change the view. They precede the downloads.
    #[prop(optional)]
    further: Vec<MenuItem>,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let pin = Memo::new(move |_| match id {
        AnyId::EvidenceId(evidence) => Some(Pin { evidence, view: String::new() }),
        AnyId::ActionId(action) => live.with_displayed(|incident| {
            let (_, _, after) = incident?.state.actions.get(&action)?.measured.as_ref()?;
            Some(Pin { evidence: after.evidence, view: format!("{ACTION_VIEW}{action}") })
        }),
        _ => None,
    });
    let is_timeless = Memo::new(move |_| {
        let AnyId::EvidenceId(evidence) = id else { return false };
        live.with_displayed(|incident| {
            Some(incident?.state.find_run(evidence)?.query.ask.is_timeless())
        }) == Some(true)
    });
    move || {
        let mut links = ChartLinks { page: String::new(), ..ChartLinks::for_item(id, pin.get()?) };
        if pin_only {
            (links.svg, links.csv) = Default::default();
        } else if !query.is_empty() {
            links.svg = format!("{}&{query}", links.svg);
        }
        Some(build_menu(&id.to_string(), links, !is_timeless.get(), further.clone()))
    }
}

/// The menu of the chart called `name`.
pub(crate) fn chart_menu(name: &str, links: ChartLinks) -> AnyView {
    build_menu(name, links, true, Vec::new())
}

/// Only a query with a window can follow the present.
fn build_menu(name: &str, links: ChartLinks, has_window: bool, further: Vec<MenuItem>) -> AnyView {
    let Some(page) = use_context::<PageContext>() else { return ().into_any() };
    let live = use_context::<Live>().unwrap_or_default();
    let (label, pin) = (format!("Chart options for {name}"), links.pin.clone());
    // The overview provides these, because it opens without the state.
    let loaded = use_context::<StoredValue<Vec<(Pin, ChartStatus)>>>().and_then(|statuses| {
        statuses
            .read_value()
            .iter()
            .find(|(other, _)| *other == pin)
            .map(|(_, status)| status.clone())
    });
    let flags = Memo::new(move |_| {
        let status = live.with_displayed(|incident| Some(ChartStatus::of(&incident?.state, &pin)));
        let status = status.or_else(|| loaded.clone()).unwrap_or_default();
        (page.can_write().then_some(status), live.past.is_on())
    });
    let render = move || {
        let (status, is_past) = flags.get();
        let mut items = Vec::new();
        if !links.page.is_empty() {
            items.push(MenuItem::link("Open", page.path(&links.page)));
        }
        if let Some(status) = status {
            items.extend(list_edits(&links.pin, &status));
            items.extend(list_query_options(page, &links.pin, status.query, has_window));
        }
        items.extend(further.iter().cloned());
        items.extend(list_downloads(page, &links, is_past));
        menu(&label, items)
    };
    render.into_any()
}

/// The field that a command needs to switch from `is_on` to the opposite.
fn toggle(is_on: bool) -> (&'static str, &'static str) {
    ("pinned", if is_on { "false" } else { "true" })
}

pub(crate) fn build_pin_item(pin: &Pin, is_pinned: bool) -> MenuItem {
    MenuItem::command(
        if is_pinned { "Unpin from overview" } else { "Pin to overview" },
        PinChart::url(),
        &[("evidence", &pin.evidence.to_string()), ("view", &pin.view), toggle(is_pinned)],
    )
}

fn list_edits(pin: &Pin, status: &ChartStatus) -> [MenuItem; 4] {
    let is_included = status.is_in_post_mortem;
    [
        build_pin_item(pin, status.is_pinned),
        MenuItem::command(
            if is_included { "Remove from post-mortem" } else { "Add to post-mortem" },
            IncludeInPostMortem::url(),
            &[("id", &pin.evidence.to_string()), toggle(is_included)],
        ),
        MenuItem::item_dialog("Rename", "rename", pin.evidence),
        MenuItem::item_dialog("Mark a time", "mark-time", pin.evidence),
    ]
}

/// The options of a query's own chart. `query` has its stream and whether it is watched.
fn list_query_options(
    page: PageContext,
    pin: &Pin,
    query: Option<(StreamKey, bool)>,
    has_window: bool,
) -> Vec<MenuItem> {
    let Some((stream, is_watched)) = query.filter(|_| pin.view.is_empty()) else {
        return Vec::new();
    };
    let mut items = vec![MenuItem::item_dialog("Set unit", "set-unit", pin.evidence)];
    let header = page.header.read_untracked();
    if is_watched && header.watch.as_ref().is_some_and(|watch| watch.may_end) {
        items.push(MenuItem::command("Stop following the present", EndWatch::url(), &[]));
    } else if has_window && !is_watched && header.me.asks.contains(&stream) {
        items.push(MenuItem::item_dialog("Follow the present", "watch", pin.evidence));
    }
    items
}

fn list_downloads(page: PageContext, links: &ChartLinks, is_past: bool) -> Vec<MenuItem> {
    let mut items = Vec::new();
    if !links.svg.is_empty() {
        let url = page.path(&links.svg) + if is_past { "&alone=true" } else { "" };
        let (toasts, download) = (Toasts::current(), MenuItem::external("Download SVG", &url));
        let copy = move || {
            let copying = JsFuture::from(copy_png(&url));
            spawn_local(async move {
                if let Some(message) = copying.await.ok().and_then(|text| text.as_string()) {
                    toasts.show(message);
                }
            });
        };
        items.extend([MenuItem::action("Copy as PNG", copy), download]);
    }
    if !links.csv.is_empty() {
        items.push(MenuItem::external("Download CSV", page.path(&links.csv)));
    }
    items
}
