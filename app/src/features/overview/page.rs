//! The layout of the overview, which is the same from the alert to the resolution.
//!
//! The status, the time axis and the hypotheses with the leads are one column, and the running note is
//! another. A tablet shows the note after the axis, and a phone before it.

use super::axis::render_axis;
use super::first_steps::FirstSteps;
use super::follow::{check, follow_room};
use super::hypotheses::render_hypotheses;
use super::leads::render_leads;
use super::note_card::render_note_card;
use super::related::{follow_related, render_merge_notice, render_related};
use super::summary::Summary;
use crate::api::overview::{Dashboard, OverviewData, load_overview_screen};
use crate::features::charts::cards::{ChartChoice, render_charts};
use crate::features::findings::conflicts::render_conflicts;
use crate::features::note::list::{is_expanded, note_limit};
use crate::layout::frame::{Tab, in_frame};
use crate::live::{Live, LoadedIncident, live_view};
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{effect, resource};
use ledger::id::ActorId;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// More rows would not fit a laptop's screen beneath the axis.
const MAX_HYPOTHESES: usize = 4;

#[component]
pub fn OverviewPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || slug.get(),
        move |slug| {
            let (only_shown, for_wall) = (true, false);
            let notes = query.with_untracked(note_limit);
            load_overview_screen(slug, notes, fetched_time(query), only_shown, for_wall)
        },
    );
    in_frame(page, || Tab::WarRoom, render_overview)
}

fn render_overview(page: PageContext, data: OverviewData) -> AnyView {
    let OverviewData {
        dashboard: Dashboard { overview, charts },
        hypothesis_details,
        chart_statuses,
        chat_text,
        room,
        drafts,
        work,
        related,
    } = data;
    let has_pins = chart_statuses.iter().any(|(_, status)| status.is_pinned);
    let has_pins = live_view(has_pins, |incident| Some(!incident.state.overview_pins.is_empty()));
    provide_context(StoredValue::new(chart_statuses));
    let query = use_query_map();
    let overview = follow_note_view(page, overview, |incident, viewer, limit| {
        (incident.views.overview)(&incident.state, &incident.names, viewer, limit)
    });
    let details = live_view(hypothesis_details, |incident| {
        Some((incident.views.hypothesis_details)(&incident.state, &incident.names))
    });
    let work =
        live_view(work, |incident| Some((incident.views.work)(&incident.state, &incident.names)));
    let actions = Memo::new(move |_| overview.read().actions.clone());
    let summary = Memo::new(move |_| overview.read().summary.clone());
    let is_note_expanded = move || query.with(is_expanded);
    let room = follow_room(page, room, charts.seq, None);
    let related = follow_related(page, related, charts.seq);
    let previous = Memo::new(move |_| related.read().previous.as_str().to_owned());
    let is_first_screen = check(room, |room| room.is_first_screen);
    let choice = ChartChoice {
        drawn: Memo::new(move |_| room.read().chart),
        has_pins,
        has_lanes: check(room, |room| room.has_leaders),
        follows_leadership: check(room, |room| room.follows_kafka),
    };
    let charts = render_charts(page, charts, choice);
    let setup = Memo::new(move |_| {
        let setup = overview.read().setup.clone();
        setup.filter(|setup| !setup.has_evidence && !is_first_screen.get())
    });
    view! {
        <main id="main" class="page overview" class:first-screen=is_first_screen tabindex="-1">
            <h1 class="sr-only">"Overview"</h1>
            {move || render_merge_notice(&related.read())}
            <div class="room" class:note-expanded=is_note_expanded>
                <div class="overview-top">
                    {Summary::new(page, summary, drafts, room).render_card(chat_text)}
                    <FirstSteps page setup/>
                    {render_axis(page, room, charts.drawn_menu, previous)}
                </div>
                <div class="overview-rail">
                    {move || render_related(&related.read())}
                    {render_note_card(page, overview, actions, work)}
                </div>
                <div class="overview-main">
                    {render_conflicts()}
                    <div class="beliefs">
                        {render_hypotheses(page, overview, details, MAX_HYPOTHESES)}
                        {render_leads(page, room)}
                    </div>
                    {charts.cards}
                </div>
            </div>
        </main>
    }
    .into_any()
}

/// Like [`live_view`](crate::live::live_view), but also follows the note limit in the URL.
fn follow_note_view<V: Clone + PartialEq + Send + Sync + 'static>(
    page: PageContext,
    initial: V,
    compute: fn(&LoadedIncident, &ActorId, usize) -> V,
) -> Memo<V> {
    let live = use_context::<Live>().unwrap_or_default();
    let (slug, viewer, query) = (page.slug(), page.me(), use_query_map());
    let limit = Memo::new(move |_| query.with(note_limit));
    let loaded_limit = limit.get_untracked();
    effect(move |_| {
        if limit.get() != loaded_limit {
            live.request_state();
        }
    });
    Memo::new(move |previous: Option<&V>| {
        live.with_displayed(|incident| match incident.filter(|incident| incident.slug == slug) {
            Some(incident) => compute(incident, &viewer, limit.get()),
            None => previous.unwrap_or(&initial).clone(),
        })
    })
}
