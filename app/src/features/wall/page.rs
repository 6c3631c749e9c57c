//! The layout of the wall display, and the ways to leave it.

use super::fit::keep_fitted;
use super::panels::{
    render_chart, render_decision, render_hypotheses, render_leads, render_statement,
    render_warning, render_work,
};
use crate::api::wall::{WallData, load_wall};
use crate::features::charts::cards::follow_cards;
use crate::features::overview::alert::{follow_alert, follow_now};
use crate::format::{capitalize, severity_class, state_class, state_word};
use crate::layout::clock::PageClock;
use crate::layout::connection::ConnectionNotice;
use crate::layout::frame::in_bare_frame;
use crate::layout::header::{format_duration, label_duration};
use crate::layout::history::AsOfBanner;
use crate::live::{Live, live_view};
use crate::ui::asof::fetched_time;
use crate::ui::dom::set_fullscreen;
use crate::ui::focus::focus_after_navigation;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::raw_text::PageTitle;
use crate::ui::reactive::{effect, is_hydrating, resource};
use crate::ui::time::use_clock;
use api::charts::ChartCards;
use ledger::view::wall::build_wall;
use leptos::ev::keydown;
use leptos::html::Section;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};

#[component]
pub fn WallPage() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let page = resource(move || slug.get(), move |slug| load_wall(slug, fetched_time(query)));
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

fn render_wall(page: PageContext, data: WallData) -> AnyView {
    focus_after_navigation();
    let wall = live_view(data.wall, |incident| Some(build_wall(&incident.state, &incident.names)));
    let alert = follow_alert(page, data.alert, data.charts.seq);
    let charts = follow_cards(page, data.charts);
    let now = follow_now(alert);
    let other_alerts = move || alert.get().map(|alert| alert.other_alerts).unwrap_or_default();
    let live_plot = Memo::new(move |_| {
        let alert = alert.get().filter(|alert| alert.current_until.is_some())?;
        Some(alert.plot).filter(|plot| !plot.is_empty())
    });
    let title = move || {
        live_plot.read().as_ref().and(alert.get()).map(|alert| view! { <h2>{alert.title}</h2> })
    };

    let live = use_context::<Live>().unwrap_or_default();
    let panels: [NodeRef<Section>; 7] = std::array::from_fn(|_| NodeRef::new());
    keep_fitted(panels, move || {
        wall.with(|_| ());
        alert.with(|_| ());
        page.header.with(|_| ());
        charts.track();
        // These signals show banners, which take height from the panels.
        live.connection.track();
        live.warning.track();
        live.past.at.track();
    });
    let [impact, status, next_step, chart, explanation, decision, work] = panels;
    let has_explanation = move || wall.read().explanation.is_some();
    let alert_failure = data.alert_failure;
    let leads = move || match &alert_failure {
        _ if has_explanation() => None,
        Some(failure) => Some(render_warning(failure.clone())),
        None => render_leads(alert.get()?),
    };
    view! {
        <main id="main" class="wall-display" tabindex="-1">
            {render_header(page)}
            <div class="banners"><AsOfBanner page/> <ConnectionNotice/></div>
            <div class="wall-row wall-summary">
                <section node_ref=impact aria-label="Impact">
                    {move || wall.get().impact.map(render_statement)}
                </section>
                <section node_ref=status aria-label="Status">
                    {move || wall.get().status.map(render_statement)}
                </section>
                <section node_ref=next_step aria-label="Next step">
                    {move || wall.get().next_step.map(render_statement)}
                </section>
            </div>
            <div class="wall-row wall-middle">
                <section node_ref=chart class="wall-chart" aria-label="Key chart">
                    {title}
                    <div class="wall-now" inner_html=now></div>
                    <div class="wall-now" inner_html=other_alerts></div>
                    {move || match live_plot.get() {
                        Some(plot) => Some(view! { <div class="wall-plot" inner_html=plot></div> }.into_any()),
                        None => render_key_chart(&charts.read()),
                    }}
                </section>
                <section node_ref=explanation aria-label="Explanation">
                    {move || render_hypotheses(wall.get())} {leads}
                </section>
            </div>
            <div class="wall-row wall-response">
                <section node_ref=decision aria-label="Latest decision">
                    {move || wall.get().decision.map(render_decision)}
                </section>
                <section node_ref=work aria-label="Who is doing what">
                    {move || render_work(wall.get().work)}
                </section>
            </div>
        </main>
    }
    .into_any()
}

/// The first card, or why there is none.
fn render_key_chart(charts: &ChartCards) -> Option<AnyView> {
    match charts.cards.first() {
        Some(card) => Some(render_chart(card.clone())),
        None if charts.notice.is_empty() => None,
        None => Some(render_warning(charts.notice.clone())),
    }
}

fn render_header(page: PageContext) -> AnyView {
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
    let document_title = move || format!("Wall display · {} · Inquest", header.read().title);
    view! {
        <PageTitle text=document_title/>
        <header class="wall-header">
            {severity}
            <h1>{move || header.read().title.clone()}</h1>
            {state}
            <p>
                <span>{move || label_duration(&header.read())}</span>
                <b>{move || format_duration(&header.read(), clock.get())}</b>
            </p>
            <p><span>"Now "</span> <b><PageClock/></b></p>
            <a class="icon-button" href=page.path("") aria-label="Exit wall display">
                {icon(Icon::Close)}
            </a>
        </header>
    }
    .into_any()
}
