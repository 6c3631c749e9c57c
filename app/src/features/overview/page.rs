//! The layout of the dashboard.
//!
//! The page has three parts, in the order in which a phone shows them: what a newcomer must read first,
//! the running note, and the other cards. On a wide screen, the note has a column of its own.

use super::alert::{
    follow_alert, follow_leads, is_on_top, offers_resolution, render_alert, render_map,
};
use super::decisions::render_decisions;
use super::first_steps::FirstSteps;
use super::hypotheses::render_hypotheses;
use super::leaders::{follow_leaders, render_leaders};
use super::note_card::render_note_card;
use super::related::{follow_related, render_merge_notice, render_related};
use super::summary::Summary;
use super::timeline::render_timeline;
use crate::api::overview::{Dashboard, OverviewData, load_overview_screen};
use crate::features::charts::cards::{ChartChoice, render_charts};
use crate::features::findings::conflicts::render_conflicts;
use crate::features::note::list::{is_expanded, note_limit, provide_remarks};
use crate::layout::frame::{Tab, in_frame};
use crate::live::{Live, LoadedIncident, live_view};
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{effect, resource};
use crate::ui::status::{Tone, notice};
use ledger::id::ActorId;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

#[component]
pub fn OverviewPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || slug.get(),
        move |slug| {
            let only_shown = true;
            let notes = query.with_untracked(note_limit);
            load_overview_screen(slug, notes, fetched_time(query), only_shown)
        },
    );
    in_frame(page, || Tab::WarRoom, render_dashboard)
}

fn render_dashboard(page: PageContext, data: OverviewData) -> AnyView {
    let OverviewData {
        dashboard: Dashboard { overview, charts },
        hypothesis_details,
        chart_statuses,
        chat_text,
        alert_screen,
        drafts,
        work,
        verdicts,
        reversals,
        related,
        leaders,
        ..
    } = data;
    let has_pins = chart_statuses.iter().any(|(_, status)| status.is_pinned);
    let has_pins = live_view(has_pins, |incident| Some(!incident.state.overview_pins.is_empty()));
    provide_context(StoredValue::new(chart_statuses));
    let query = use_query_map();
    let overview = follow_note_view(page, overview, |incident, viewer, limit| {
        (incident.views.overview)(&incident.state, &incident.names, viewer, limit)
    });
    provide_remarks(verdicts, Memo::new(move |_| overview.read().contradictions.clone()));
    let reversals = follow_note_view(page, reversals, |incident, viewer, limit| {
        (incident.views.reversals)(&incident.state, &incident.names, viewer, limit)
    });
    let details = live_view(hypothesis_details, |incident| {
        Some((incident.views.hypothesis_details)(&incident.state))
    });
    let work =
        live_view(work, |incident| Some((incident.views.work)(&incident.state, &incident.names)));
    let actions = Memo::new(move |_| overview.read().actions.clone());
    // Rendering the decisions again would show their raw Markdown until the parser has loaded.
    let can_decide = Memo::new(move |_| page.can_decide());
    let summary = Memo::new(move |_| overview.read().summary.clone());
    let is_note_expanded = move || query.with(is_expanded);
    let alert = follow_alert(page, alert_screen, charts.seq);
    let related = follow_related(page, related, charts.seq);
    let previous = Memo::new(move |_| related.read().previous.as_str().to_owned());
    let is_first_screen =
        Memo::new(move |_| alert.read().as_ref().is_some_and(|alert| alert.is_first_screen));
    let alert_chart = Signal::from(Memo::new(move |_| alert.read().as_ref()?.chart));
    let map = Memo::new(move |_| {
        Some(alert.read().as_ref()?.map.as_str().to_owned()).filter(|map| !map.is_empty())
    });
    let leads = follow_leads(page, alert, is_first_screen);
    let leaders = follow_leaders(page, leaders, charts.seq);
    let has_leaders = Memo::new(move |_| !leaders.read().html.is_empty());
    let choice = ChartChoice {
        drawn: alert_chart,
        has_pins,
        has_lanes: has_leaders,
        follows_leadership: Memo::new(move |_| leaders.read().is_followed),
    };
    let charts = render_charts(page, charts, choice);
    // `None` without an alert.
    let is_alert_on_top = Memo::new(move |_| Some(is_on_top(page, alert.read().as_ref()?)));
    let place_alert = move |is_top: bool| {
        let is_here = is_alert_on_top.get() == Some(is_top);
        is_here.then(|| untrack(|| render_alert(page, alert, previous, is_top)))
    };
    let is_ending = Memo::new(move |_| alert.read().as_ref().is_some_and(offers_resolution));
    let summary = Summary::new(page, summary, drafts, is_first_screen, is_ending);
    // A card that only offers to write a status must not push the leads down.
    let follows_leads = Memo::new(move |_| is_first_screen.get() && summary.is_blank());
    let chat_text = StoredValue::new(chat_text);
    let place_summary = move |is_late: bool| {
        let is_here = follows_leads.get() == is_late;
        is_here.then(|| untrack(|| summary.render_card(chat_text.get_value())))
    };
    let setup = Memo::new(move |_| {
        let setup = overview.read().setup.clone();
        setup.filter(|setup| !setup.has_evidence && !is_first_screen.get())
    });
    let handover = move || {
        let name = overview.read().handover.as_ref()?.by.name.clone();
        let text = view! {
            {name} " made you the coordinator. "
            <a href=page.path("brief")>"Read the handover brief"</a>
        };
        Some(notice(Tone::Info, text))
    };
    view! {
        <main id="main" class="page overview" class:first-screen=is_first_screen tabindex="-1">
            <h1 class="sr-only">"Overview"</h1>
            {move || render_merge_notice(&related.read())}
            {handover}
            <div class="with-rail" class:note-expanded=is_note_expanded>
                <div class="overview-top">
                    {move || place_alert(true)}
                    {move || place_summary(false)}
                    {move || render_decisions(page, &actions.read(), can_decide.get())}
                    <FirstSteps page setup/>
                    {render_conflicts()}
                    {move || if is_first_screen.get() { leads() } else { None }}
                    {move || place_summary(true)}
                </div>
                <div class="overview-rail">
                    {move || render_related(&related.read())}
                    {move || map.get().map(render_map)}
                    {render_note_card(page, overview, reversals, actions, work)}
                </div>
                <div class="overview-main">
                    {move || has_leaders.get().then(|| render_leaders(page, leaders))}
                    {charts.first}
                    {render_timeline(page, overview, is_first_screen, move || place_alert(false))}
                    {render_hypotheses(page, overview, details)}
                    {charts.others}
                    {move || if is_first_screen.get() { None } else { leads() }}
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
