//! The header of the wall display, how it stays current, and the ways to leave it.

use super::fit::fit_wall;
use crate::api::wall::{WallScreen, load_wall_screen};
use crate::features::charts::refresh::{keep_current, poll};
use crate::format::{capitalize, severity_class, state_class, state_word};
use crate::layout::clock::{PageClock, render_clock_label};
use crate::layout::connection::ConnectionNotice;
use crate::layout::frame::in_bare_frame;
use crate::layout::header::{format_duration, label_duration};
use crate::layout::history::AsOfBanner;
use crate::layout::navigation::use_navigation;
use crate::live::{Connection, Live};
use crate::ui::as_of::fetched_time;
use crate::ui::dom::set_fullscreen;
use crate::ui::focus::focus_after_navigation;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::raw_text::PageTitle;
use crate::ui::reactive::{effect, is_hydrating, resource};
use crate::ui::status::{Tone, notice};
use crate::ui::time::{use_clock, use_wall_clock};
use evidence::time::Micros;
use leptos::ev::{keydown, resize};
use leptos::html::Main;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};
use std::time::Duration;

/// Readings change without an event. The server reads a source at most every 15 seconds, however
/// often walls ask.
const POLL_INTERVAL: Duration = Duration::from_secs(3);
/// By then the wall has missed two readings.
const MAX_SILENCE_SECS: i64 = 30;
/// A longer title needs a second line, and so gets smaller type.
const MAX_LARGE_TITLE_CHARS: usize = 24;

#[component]
pub fn WallPage() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let page =
        resource(move || slug.get(), move |slug| load_wall_screen(slug, fetched_time(query)));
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

fn render_wall(page: PageContext, initial: WallScreen) -> AnyView {
    focus_after_navigation();
    let live = use_context::<Live>().unwrap_or_default();
    let screen = follow_screen(page, live, initial);
    let html = Memo::new(move |_| screen.read().html.as_str().to_owned());
    let clock = use_wall_clock();
    let received = RwSignal::new(clock.get_untracked());
    effect(move |_| {
        screen.track();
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
        screen.track();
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
            <div class="wall-main" inner_html=html></div>
        </main>
    }
    .into_any()
}

/// Loads the screen again after every event, and at intervals.
fn follow_screen(page: PageContext, live: Live, initial: WallScreen) -> RwSignal<WallScreen> {
    let seq = initial.seq;
    let screen = RwSignal::new(initial);
    let is_stale = keep_current(screen, seq, move |at| {
        let loading = load_wall_screen(page.slug(), at);
        async move { Ok(loading.await?.view) }
    });
    effect(move |_| {
        let shown = live.with_displayed(|incident| Some(incident?.state.seq));
        if shown.is_some_and(|seq| seq != screen.read_untracked().seq) {
            is_stale.set(true);
        }
    });
    poll(is_stale, Memo::new(|_| Some(POLL_INTERVAL)));
    screen
}

fn render_late(since: Micros) -> AnyView {
    notice(Tone::Warning, format!("This screen has not been updated since {} UTC.", since.short()))
}

fn render_header(page: PageContext, is_live: Memo<bool>) -> AnyView {
    let header = page.header;
    let clock = use_clock();
    let severity = move || {
        let severity = header.read().severity;
        view! { <span class=severity_class(severity)>{format!("SEV {severity}")}</span> }
    };
    let state = move || {
        let (class, word) = header.with(|header| match header.closed {
            Some(_) => ("badge neutral", "closed"),
            None => (state_class(header.state), state_word(header.state)),
        });
        view! { <span class=class>{capitalize(word)}</span> }
    };
    let navigation = use_navigation();
    let has_long_title = move || header.read().title.chars().count() > MAX_LARGE_TITLE_CHARS;
    let document_title = move || format!("Wall display · {} · Inquest", header.read().title);
    view! {
        <PageTitle text=document_title/>
        <header class="wall-header">
            {severity}
            <h1 class:wall-long=has_long_title>{move || header.read().title.clone()}</h1>
            {state}
            <p>
                <span>{move || label_duration(&header.read(), &navigation.read())}</span>
                <b>{move || format_duration(&header.read(), &navigation.read(), clock.get())}</b>
            </p>
            <p>
                {move || is_live.get().then(|| render_clock_label(page))}
                <b><PageClock/></b>
            </p>
            <a class="icon-button" href=page.path("") aria-label="Exit wall display">
                {icon(Icon::Close)}
            </a>
        </header>
    }
    .into_any()
}
