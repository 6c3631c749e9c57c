//! The cards of the wall display, how it stays current, and the ways to leave it.

use super::fit::fit_wall;
use crate::api::overview::{OverviewData, load_overview_screen};
use crate::features::findings::conflicts::render_conflicts;
use crate::features::note::list::render_latest;
use crate::features::overview::axis::render_axis;
use crate::features::overview::follow::follow_room;
use crate::features::overview::hypotheses::render_hypotheses;
use crate::features::overview::leads::render_leads;
use crate::features::overview::summary::Summary;
use crate::layout::clock::{PageClock, render_clock_label};
use crate::layout::connection::ConnectionNotice;
use crate::layout::frame::in_bare_frame;
use crate::layout::header::{format_duration, label_duration, severity_badge, status_badge};
use crate::layout::history::AsOfBanner;
use crate::layout::navigation::use_navigation;
use crate::live::{Connection, Live, live_view};
use crate::markup::fragments::Room;
use crate::ui::as_of::fetched_time;
use crate::ui::dom::set_fullscreen;
use crate::ui::focus::focus_after_navigation;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::raw_text::PageTitle;
use crate::ui::reactive::{Show, effect, is_hydrating, resource};
use crate::ui::status::{Tone, notice};
use crate::ui::time::{use_clock, use_wall_clock};
use evidence::time::Micros;
use leptos::ev::{keydown, resize};
use leptos::html::Main;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};
use std::time::Duration;
use views::header::Header;
use views::hypothesis_standing::Standing;

/// Readings change without an event. The server reads a source at most every 15 seconds, however
/// often walls ask, and draws each reading once.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// By then the wall has missed two readings.
const MAX_SILENCE_SECS: i64 = 30;
/// No wall has room for more entries of the note.
const MAX_NOTE_ENTRIES: usize = 12;

#[component]
pub fn WallPage() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let (only_shown, for_wall) = (true, true);
    let load = move |slug| {
        load_overview_screen(slug, MAX_NOTE_ENTRIES, fetched_time(query), only_shown, for_wall)
    };
    let page = resource(move || slug.get(), load);
    occupy_screen(format!("/i/{}", slug.get_untracked()));
    in_bare_frame(page, render_wall)
}

/// Enters full screen, and goes to `exit_url` on Escape. In full screen the browser keeps that key
/// to itself, so leaving full screen counts too.
fn occupy_screen(exit_url: String) {
    // Browsers allow full screen only after a click or a key, which a freshly loaded page lacks.
    let follows_click = !is_hydrating();
    let navigate = use_navigate();
    effect(move |_| {
        if follows_click {
            set_fullscreen(true);
        }
        let navigate = navigate.clone();
        let exit_url = exit_url.clone();
        let leave = move || navigate(&exit_url, NavigateOptions::default());
        let leave_on_key = leave.clone();
        let keys = window_event_listener(keydown, move |event| {
            if event.key() == "Escape" {
                leave_on_key();
            }
        });
        let changes = window_event_listener_untyped("fullscreenchange", move |_| {
            if document().fullscreen_element().is_none() {
                leave();
            }
        });
        on_cleanup(move || {
            keys.remove();
            changes.remove();
            set_fullscreen(false);
        });
    });
}

fn render_wall(page: PageContext, data: OverviewData) -> AnyView {
    focus_after_navigation();
    // The cards offer no controls for an incident that takes no changes.
    let header = Memo::new(move |_| Header { read_only: true, ..page.header.get() });
    let page = PageContext { header, ..page };
    provide_context(page);
    let live = use_context::<Live>().unwrap_or_default();
    let room = follow_room(page, data.room.clone(), data.dashboard.charts.seq, Some(POLL_INTERVAL));
    let clock = use_wall_clock();
    let received = RwSignal::new(clock.get_untracked());
    effect(move |_| {
        room.track();
        received.set(clock.get_untracked());
    });
    let late_since = Memo::new(move |_| {
        Some(received.get()).filter(|at| at.plus_secs(MAX_SILENCE_SECS) < clock.get())
    });
    let is_live = Memo::new(move |_| {
        matches!(live.connection.get(), Connection::Live | Connection::Back)
            && late_since.get().is_none()
            && live.past.at.get().is_none()
    });

    let wall = NodeRef::<Main>::new();
    let fit = move || {
        if let Some(wall) = wall.try_get_untracked().flatten() {
            fit_wall(&wall);
        }
    };
    effect(move |_| {
        room.track();
        header.track();
        // These signals show banners, which take height from the columns.
        late_since.with(|_| ());
        live.connection.track();
        live.warning.track();
        // By then the new content is in the document.
        request_animation_frame(fit);
    });
    effect(move |_| {
        let listener = window_event_listener(resize, move |_| fit());
        on_cleanup(move || listener.remove());
    });
    view! {
        <main id="main" class="wall-display" tabindex="-1" node_ref=wall>
            {render_header(page, is_live)}
            <div class="banners">
                <AsOfBanner page/>
                <ConnectionNotice/>
                <div class="wall-late" role="status">{move || late_since.get().map(render_late)}</div>
            </div>
            {render_cards(page, data, room)}
        </main>
    }
    .into_any()
}

fn render_cards(page: PageContext, data: OverviewData, room: RwSignal<Room>) -> AnyView {
    let viewer = page.me();
    let overview = live_view(data.dashboard.overview, move |incident| {
        Some((incident.views.overview)(&incident.state, &incident.names, &viewer, MAX_NOTE_ENTRIES))
    });
    let details = live_view(data.hypothesis_details, |incident| {
        Some((incident.views.hypothesis_details)(&incident.state, &incident.names))
    });
    let summary = Memo::new(move |_| overview.read().summary.clone());
    let feed = Memo::new(move |_| overview.read().note.clone());
    // The leads stand in for the hypotheses until the team believes one.
    let has_belief = Memo::new(move |_| {
        details.read().iter().any(|(_, details)| details.standing != Standing::RuledOut)
    });
    view! {
        <div class="room">
            <div class="room-main">
                {Summary::new(page, summary, data.drafts, room).render_card(String::new())}
                {render_axis(page, room, ().into_any(), Memo::new(|_| String::new()))}
                {render_conflicts()}
                <div class="beliefs">
                    {render_hypotheses(page, overview, details, usize::MAX)}
                    <Show when=move || !has_belief.get()>{render_leads(page, room)}</Show>
                </div>
            </div>
            <section class="card note" aria-label="Running note">
                <header class="card-header"><h2>"Running note"</h2></header>
                {render_latest(page, feed)}
            </section>
        </div>
    }
    .into_any()
}

fn render_late(since: Micros) -> AnyView {
    notice(Tone::Warning, format!("This screen has not been updated since {} UTC.", since.short()))
}

fn render_header(page: PageContext, is_live: Memo<bool>) -> AnyView {
    let header = page.header;
    let clock = use_clock();
    let navigation = use_navigation();
    let document_title = move || format!("Wall display · {} · Inquest", header.read().title);
    view! {
        <PageTitle text=document_title/>
        <header class="topbar">
            {move || severity_badge(page)}
            <h1 class="topbar-title">{move || header.read().title.clone()}</h1>
            <div class="topbar-facts">
                {move || status_badge(page)}
                <span>
                    <span class="meta">{move || label_duration(&header.read(), &navigation.read())}</span>
                    {move || format_duration(&header.read(), &navigation.read(), clock.get())}
                </span>
            </div>
            {move || is_live.get().then(|| render_clock_label(page))}
            <PageClock/>
            <a class="icon-button" href=page.path("") aria-label="Exit wall display">
                {icon(Icon::Close)}
            </a>
        </header>
    }
    .into_any()
}
