//! The interactive chart.

use crate::glue;
use crate::live::Live;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use ledger::id::{AnyId, Slug};
use ledger::model::event::TimelineEntryKind;
use ledger::rules::episodes::Episode;
use ledger::rules::steps::trigger::list_triggers;
use leptos::html;
use leptos::prelude::*;

/// The server's image of a chart, which the browser replaces with an interactive one.
#[component]
pub fn Chart(
    /// The URL without a file extension; see [`chart_url`].
    address: String,
    /// The URL's query string.
    #[prop(optional)]
    query: String,
    /// The text alternative.
    sentence: String,
    /// For one chart in a grid.
    #[prop(optional)]
    small: bool,
    /// Whether `query` fixes the incident's state, so that later markers cannot appear.
    #[prop(optional)]
    dated: bool,
    /// The chart is reloaded when this changes.
    #[prop(optional, into)]
    noted: Signal<usize>,
) -> impl IntoView {
    let element = NodeRef::<html::Div>::new();
    let live = use_context::<Live>().unwrap_or_default();
    let omit_markers = Memo::new(move |_| live.past.is_on() && !dated);
    let markers = follow_markers(live, address.rsplit('/').nth(1).and_then(|id| id.parse().ok()));
    let page = use_context::<PageContext>();
    effect(move |_| {
        noted.track();
        markers.track();
        omit_markers.track();
        if let Some(element) = element.get() {
            glue::enhance("charts", &element);
        }
    });
    let (width, height) = if small { (300, 120) } else { (900, 280) };
    let url = move |extension: &str, omit_markers: bool| {
        let alone = if omit_markers { "alone=true&" } else { "" };
        format!("{address}.{extension}?{alone}{query}").trim_end_matches(['?', '&']).to_owned()
    };
    let image = url("svg", omit_markers.get_untracked());
    view! {
        <div
            class="chart"
            class:small=small
            role="img"
            aria-label=sentence
            node_ref=element
            data-markable=move || page.is_some_and(PageContext::can_write)
            data-spec=move || url("json", omit_markers.get())
        >
            <img src=image alt="" width=width height=height loading="lazy"/>
        </div>
    }
}

/// What a chart depends on, apart from its evidence.
#[derive(Clone, PartialEq)]
struct Inputs {
    /// The number of entries and actions.
    marked: usize,
    triggers: Vec<ledger::rules::steps::trigger::Trigger>,
    episodes: Vec<Episode>,
    unit: Option<String>,
}

/// Fires when the markers, the episodes or the unit may have changed.
fn follow_markers(live: Live, id: Option<AnyId>) -> Trigger {
    let changed = Trigger::new();
    effect(move |previous: Option<Option<Inputs>>| {
        let current = live.room.with(|incident| {
            let (state, id) = (&incident.as_ref()?.state, id?);
            let citing = state.cited_by.get(&id);
            let entries = state.moments.values().filter(|entry| {
                let entry_id = AnyId::from(entry.id);
                let cites = citing.is_some_and(|citing| citing.contains(&entry_id));
                (cites || entry.kind == TimelineEntryKind::Change) && !state.is_retracted(entry_id)
            });
            let actions = state.actions.values().filter(|action| action.done.is_some());
            let unit = match id {
                AnyId::EvidenceId(id) => state.find_chosen_unit(id).map(str::to_owned),
                _ => None,
            };
            let marked = entries.count() + actions.count();
            let episodes = state.list_lanes().list_episodes();
            Some(Inputs { marked, triggers: list_triggers(state), episodes, unit })
        })?;
        if previous.flatten().is_some_and(|previous| previous != current) {
            changed.notify();
        }
        Some(current)
    });
    changed
}

/// The URL, without a file extension, of the chart of evidence or of a measured action.
pub fn chart_url(slug: &Slug, id: impl Into<AnyId>) -> String {
    format!("/i/{slug}/{}/chart", id.into())
}
