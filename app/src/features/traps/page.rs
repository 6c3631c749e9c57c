//! The searchable list of the traps that apply to an incident.

use crate::api::traps::{MuteTrap, ShareTrap, read_traps};
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::as_of::{fetched_time, parse_time_param};
use crate::ui::chip::worded_chip;
use crate::ui::icon::Icon;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::query_string::with_param;
use crate::ui::reactive::{For, resource};
use crate::ui::reload::reloading;
use crate::ui::status::{Tone, badge, empty_state};
use ledger::id::AnyId;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use server_fn::ServerFn;
use service_types::traps::{TrapEntry, TrapList, TrapOrigin};

const TITLE: &str = "Traps";
const INITIAL_ROWS: usize = 15;

#[component]
pub(crate) fn TrapsPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(move || slug.get(), move |slug| read_traps(slug, fetched_time(query)));
    in_frame(page, || Tab::Other(TITLE.to_owned()), render)
}

fn render(page: PageContext, initial: TrapList) -> AnyView {
    let list = follow_list(page, initial);
    let search = RwSignal::new(use_query_map().read_untracked().get("search").unwrap_or_default());
    let found = move || {
        let mut traps = list.get().traps;
        traps.retain(|trap| trap.contains_words(&search.read()));
        traps
    };
    let count = move || format!("{} of {} traps", found().len(), list.read().traps.len());
    let query = use_query_map();
    let limit =
        move || if query.read().get_str("all").is_some() { usize::MAX } else { INITIAL_ROWS };
    let shown = move || found().into_iter().take(limit()).collect::<Vec<_>>();
    let show_all = move || {
        let url = with_param("all=true", "search", &search.read());
        let link = view! { <a class="link" href=url data-noscroll="">"Show all"</a> };
        (found().len() > limit()).then(|| view! { <div class="card-footer">{link}</div> })
    };
    let empty = move || {
        found()
            .is_empty()
            .then(|| empty_state(Icon::Search, "No traps found", "Try fewer words.", None))
    };
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>{TITLE}</h1>
                <p class="meta">"Queries that succeed but mislead. Save your own from a retraction."</p>
            </header>
            <form class="cluster" role="search">
                <input
                    class="input grow"
                    type="search"
                    name="search"
                    aria-label="Search traps"
                    placeholder="Search by metric, function or word"
                    value=search.get_untracked()
                    on:input=move |event| search.set(event_target_value(&event))
                />
                <span class="meta" role="status">{count}</span>
            </form>
            <div class="card">
                <For each=shown key=|trap| trap.id.clone() let(trap)>
                    <TrapRow page list initial=trap/>
                </For>
                {empty} {show_all}
            </div>
        </main>
    }
    .into_any()
}

/// Reloads the list when the incident's traps or the viewed time change.
fn follow_list(page: PageContext, initial: TrapList) -> Memo<TrapList> {
    let (query, slug) = (use_query_map(), page.slug());
    let stored = live_view(None, |incident| {
        Some(Some((incident.state.traps.clone(), incident.state.is_private())))
    });
    let at = Memo::new(move |_| parse_time_param(&query.get()).and_then(Result::ok));
    reloading(initial, move || {
        stored.with(|_| ());
        let response = read_traps(slug.clone(), at.get());
        async move { response.await.map(|loaded| loaded.view) }
    })
}

#[component]
fn TrapRow(page: PageContext, list: Memo<TrapList>, initial: TrapEntry) -> impl IntoView {
    let (id, label) = (initial.id.clone(), name_menu(&initial));
    let trap = Memo::new(move |_| {
        list.read().traps.iter().find(|trap| trap.id == initial.id).unwrap_or(&initial).clone()
    });
    let actions = move || {
        let can_share = list.read().can_share;
        page.can_write().then(|| menu(&label, list_actions(&trap.get(), can_share)))
    };
    view! {
        <article class="trap" aria-label=id>
            <details>
                <summary>
                    <b>{move || trap.get().warning}</b>
                    <code>{move || trap.get().example}</code>
                </summary>
                {move || render_details(trap.get())}
            </details>
            <div class="cluster">
                {move || trap.read().muted.then(|| badge(Tone::Neutral, Icon::No, "Muted"))}
                {move || render_origin(trap.get().origin)}
                {actions}
            </div>
        </article>
    }
}

fn render_details(trap: TrapEntry) -> AnyView {
    let alternative = (!trap.counterexample.is_empty()).then(|| {
        view! { <p class="meta">"Instead"</p> <pre class="code">{trap.counterexample}</pre> }
    });
    view! {
        <div class="stack tight">
            <p>{trap.explanation}</p> {alternative} <p class="meta">"ID: " {trap.id}</p>
        </div>
    }
    .into_any()
}

/// A trap that somebody saved has the ID of its retraction, which lists do not show.
fn name_menu(trap: &TrapEntry) -> String {
    match trap.origin {
        TrapOrigin::Catalog => format!("Actions for {}", trap.id),
        _ => "Actions for this trap".to_owned(),
    }
}

fn render_origin(origin: TrapOrigin) -> AnyView {
    let link_retraction = |id| worded_chip(AnyId::RetractionId(id), "From a retraction".to_owned());
    match origin {
        TrapOrigin::Catalog => ().into_any(),
        TrapOrigin::ThisIncident { retraction, shared: true } => {
            (badge(Tone::Success, Icon::Ok, "Every incident"), link_retraction(retraction))
                .into_any()
        }
        TrapOrigin::ThisIncident { retraction, shared: false } => {
            (badge(Tone::Info, Icon::Flag, "This incident only"), link_retraction(retraction))
                .into_any()
        }
        TrapOrigin::OtherIncident { retraction, slug: Some(slug) } => {
            let url = format!("/i/{slug}/{retraction}");
            view! { <a class="link" href=url>"From " {slug.0}</a> }.into_any()
        }
        TrapOrigin::OtherIncident { slug: None, .. } => {
            badge(Tone::Neutral, Icon::Flag, "From another incident")
        }
    }
}

fn list_actions(trap: &TrapEntry, can_share: bool) -> Vec<MenuItem> {
    let toggle = |is_on: bool| if is_on { "false" } else { "true" };
    let mut items = Vec::new();
    if let TrapOrigin::ThisIncident { retraction, shared } = trap.origin {
        let text = if shared { "Limit to this incident" } else { "Confirm for every incident" };
        let fields = [("retraction", trap.id.as_str()), ("shared", toggle(shared))];
        items.extend(can_share.then(|| MenuItem::command(text, ShareTrap::url(), &fields)));
        items.extend((!shared).then(|| MenuItem::item_dialog("Edit…", "save-trap", retraction)));
    }
    let text = if trap.muted { "Unmute" } else { "Mute in this incident" };
    let fields = [("trap", trap.id.as_str()), ("muted", toggle(trap.muted))];
    items.push(MenuItem::command(text, MuteTrap::url(), &fields));
    items
}
