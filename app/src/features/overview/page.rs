//! The layout of the dashboard.

use super::cards::{HypothesesCard, NoteCard, OpenItemsCard, TimelineCard};
use super::first_steps::FirstSteps;
use super::summary::SummaryCard;
use crate::api::overview::{Dashboard, load_overview};
use crate::features::charts::cards::ChartRow;
use crate::features::incidents::first_query::AlertQuery;
use crate::features::note::list::{is_expanded, note_limit};
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::asof::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use ledger::view::overview::{Overview, build_overview};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

#[component]
pub fn OverviewPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || slug.get(),
        move |slug| load_overview(slug, query.with_untracked(note_limit), fetched_time(query)),
    );
    in_frame(page, || Tab::WarRoom, render_dashboard)
}

fn render_dashboard(page: PageContext, Dashboard { overview, charts }: Dashboard) -> AnyView {
    let query = use_query_map();
    let overview = follow_overview(page, overview);
    let summary = Memo::new(move |_| overview.read().summary.clone());
    let setup =
        Memo::new(move |_| overview.read().setup.clone().filter(|setup| !setup.has_evidence));
    let is_blank = move || setup.read().is_some();
    let is_note_expanded = move || query.with(is_expanded);
    let handover = move || {
        let name = overview.read().handover.as_ref()?.by.name.clone();
        let text = view! {
            {name} " made you the coordinator. "
            <a href=page.path("brief")>"Read the handover brief"</a>
        };
        Some(notice(Tone::Info, text))
    };
    view! {
        <main id="main" class="page overview" tabindex="-1">
            <h1 class="sr-only">"Overview"</h1>
            <AlertQuery page/>
            {handover}
            <SummaryCard page summary/>
            <div class="with-rail" class:note-expanded=is_note_expanded>
                <div class="overview-main" class:blank=is_blank>
                    <FirstSteps page setup/>
                    <div class="overview-charts"><ChartRow initial=charts/></div>
                    <TimelineCard page overview/>
                    <HypothesesCard page overview/>
                    <OpenItemsCard page overview/>
                </div>
                <NoteCard page overview/>
            </div>
        </main>
    }
    .into_any()
}

/// Like [`live_view`](crate::live::live_view), but also follows the note limit in the URL.
fn follow_overview(page: PageContext, initial: Overview) -> Memo<Overview> {
    let live = use_context::<Live>().unwrap_or_default();
    let (slug, viewer, query) = (page.slug(), page.me(), use_query_map());
    let limit = Memo::new(move |_| query.with(note_limit));
    Memo::new(move |previous: Option<&Overview>| {
        live.shown(|incident| match incident.filter(|incident| incident.slug == slug) {
            Some(incident) => {
                build_overview(&incident.state, &incident.names, &viewer, limit.get())
            }
            None => previous.unwrap_or(&initial).clone(),
        })
    })
}
