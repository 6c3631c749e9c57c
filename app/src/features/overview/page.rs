//! The layout of the dashboard.
//!
//! The hypotheses come before the charts and the leads, whose height depends on the data, so that
//! they are always on the first screen.

use super::alert::{follow_alert, follow_leads, render_alert, render_map};
use super::cards::{InvestigationCards, NoteCard, TimelineCard};
use super::decisions::render_decisions;
use super::first_steps::FirstSteps;
use super::leaders::{follow_leaders, render_leaders};
use super::related::{follow_related, render_merge_notice, render_related};
use super::summary::Summary;
use super::work::render_work;
use crate::api::overview::{Dashboard, OverviewData, load_overview_page, load_overview_steps};
use crate::features::charts::cards::ChartRow;
use crate::features::charts::refresh::keep_current;
use crate::features::findings::conflicts::render_conflicts;
use crate::features::note::list::{is_expanded, note_limit, provide_verdicts};
use crate::layout::frame::{Tab, in_frame};
use crate::live::{Live, live_view};
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{effect, resource};
use crate::ui::status::{Tone, notice};
use futures::future::OptionFuture;
use ledger::view::overview::Overview;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

#[component]
pub fn OverviewPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || slug.get(),
        move |slug| load_overview_page(slug, query.with_untracked(note_limit), fetched_time(query)),
    );
    in_frame(page, || Tab::WarRoom, render_dashboard)
}

fn render_dashboard(page: PageContext, data: OverviewData) -> AnyView {
    let OverviewData {
        dashboard: Dashboard { overview, charts },
        remarks,
        steps,
        chart_statuses,
        chat_text,
        alert_screen,
        drafts,
        work,
        verdicts,
        related,
        leaders,
        ..
    } = data;
    provide_context(StoredValue::new(chart_statuses));
    provide_verdicts(verdicts);
    let (query, live) = (use_query_map(), use_context::<Live>().unwrap_or_default());
    let overview = follow_overview(page, overview);
    let remarks =
        live_view(remarks, |incident| Some((incident.views.hypothesis_remarks)(&incident.state)));
    let work =
        live_view(work, |incident| Some((incident.views.work)(&incident.state, &incident.names)));
    let steps = RwSignal::new(steps);
    keep_current(steps, charts.seq, move |at| {
        let has_steps = live
            .with_displayed(|incident| (incident?.views.explanation_with_steps)(&incident?.state))
            .is_some();
        let request = has_steps.then(|| load_overview_steps(page.slug(), at));
        async move { OptionFuture::from(request).await.unwrap_or(Ok(None)) }
    });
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
    let follows_leadership = Memo::new(move |_| leaders.read().is_followed);
    let omits_leadership = Memo::new(move |_| leaders.read().replaces_stored);
    let leaders = move || has_leaders.get().then(|| render_leaders(page, leaders));
    let has_alert = alert.read_untracked().is_some();
    let summary = Summary::new(page, summary, drafts, is_first_screen);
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
            {move || render_decisions(page, &actions.read(), can_decide.get())}
            {summary.render_card(chat_text.clone())}
            <div class="with-rail" class:note-expanded=is_note_expanded>
                <div class="overview-main">
                    <FirstSteps page setup/>
                    {render_conflicts()}
                    <div class="overview-investigation">
                        {move || if is_first_screen.get() { None } else { leaders() }}
                        <InvestigationCards page overview remarks steps/>
                    </div>
                    {has_alert.then(|| render_alert(page, alert, previous))}
                    {move || if is_first_screen.get() { leads() } else { None }}
                    {move || if is_first_screen.get() { leaders() } else { None }}
                    <div class="overview-charts"><ChartRow initial=charts drawn=alert_chart omits_leadership follows_leadership/></div>
                    <TimelineCard page overview is_first_screen/>
                    {move || if is_first_screen.get() { None } else { leads() }}
                </div>
                <div class="overview-rail">
                    {move || render_related(&related.read())}
                    {render_work(page, overview, work)}
                    {move || map.get().map(render_map)}
                    <NoteCard page overview actions footer=summary.render_missing(chat_text)/>
                </div>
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
    let loaded_limit = limit.get_untracked();
    effect(move |_| {
        if limit.get() != loaded_limit {
            live.request_state();
        }
    });
    Memo::new(move |previous: Option<&Overview>| {
        live.with_displayed(|incident| match incident.filter(|incident| incident.slug == slug) {
            Some(incident) => {
                (incident.views.overview)(&incident.state, &incident.names, &viewer, limit.get())
            }
            None => previous.unwrap_or(&initial).clone(),
        })
    })
}
