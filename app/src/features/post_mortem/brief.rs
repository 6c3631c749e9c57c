//! The handover brief. With `?welcome=1`, a newcomer's short brief comes first.

use super::export::copy_document;
use super::preview::{PREVIEW_ID, render_document};
use crate::api::arrival::{ArrivalData, read_arrival};
use crate::api::numbers::read_number_points;
use crate::api::read;
use crate::features::people::arrival::render_arrival;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::as_of::fetched_time;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use crate::ui::reload::reloading;
use crate::ui::time::use_wall_clock;
use crate::ui::toast::Toasts;
use evidence::time::Micros;
use ledger::id::Slug;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use report::NumberPoints;
use report::pages::{BriefPage, brief_page_as_of};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::Page;

const TITLE: &str = "Handover brief";
pub(crate) const WELCOME: &str = "Welcome";

#[component]
pub fn BriefPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let is_welcome = Memo::new(move |_| query.read().get_str("welcome").is_some());
    let page = resource(
        move || (slug.get(), is_welcome.get()),
        move |(slug, is_welcome)| load(slug, is_welcome, fetched_time(query)),
    );
    let title = move || if is_welcome.get() { WELCOME } else { TITLE };
    in_frame(page, move || Tab::Other(title().to_owned()), render)
}

#[derive(Clone, Serialize, Deserialize)]
struct Loaded {
    brief: BriefPage,
    numbers: NumberPoints,
    arrival: Option<ArrivalData>,
}

async fn load(slug: Slug, is_welcome: bool, at: Option<Micros>) -> Result<Page<Loaded>, ApiError> {
    let Page { frame, view: brief } = read::brief(slug.clone(), at).await?;
    let arrival = if is_welcome { Some(read_arrival(slug.clone(), at).await?) } else { None };
    let numbers = read_number_points(slug, at).await?;
    Ok(Page { frame, view: Loaded { brief, numbers, arrival } })
}

fn render(context: PageContext, loaded: Loaded) -> AnyView {
    let Loaded { brief: initial, numbers, arrival } = loaded;
    let (me, slug, toasts) = (context.me(), context.slug(), Toasts::current());
    let (live, numbers) =
        (use_context::<Live>().unwrap_or_default(), follow_numbers(context, numbers));
    let clock = use_wall_clock();
    let brief = Memo::new(move |previous: Option<&BriefPage>| {
        // The brief states its time. Drawing it again as the clock ticks would take the reader's focus.
        let now = live.past.at.get().unwrap_or_else(|| clock.get_untracked());
        let rebuilt = live.with_displayed(|incident| {
            let incident = incident.filter(|incident| incident.slug == context.slug())?;
            brief_page_as_of(&numbers.read().mark(&incident.state), &incident.names, &me, now)
        });
        rebuilt.unwrap_or_else(|| previous.unwrap_or(&initial).clone())
    });
    let html = move || render_document(&slug, TITLE, &brief.read().document);
    let sheet = view! { <article class="sheet brief" id=PREVIEW_ID inner_html=html></article> };
    if let Some(arrival) = arrival {
        return view! {
            <main id="main" class="page stack" tabindex="-1">
                <header class="page-header"><h1>{WELCOME}</h1></header>
                {render_arrival(context, arrival)}
                <details><summary class="link">"Full brief"</summary> {sheet}</details>
            </main>
        }
        .into_any();
    }
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header screen-only">
                <h1>{TITLE}</h1>
                <button class="button push needs-script" on:click=move |_| copy_document(toasts)>
                    {icon(Icon::Copy)} "Copy"
                </button>
            </header>
            {sheet}
        </main>
    }
    .into_any()
}

/// Only the server can check numbers, so it is asked again after each event.
fn follow_numbers(context: PageContext, initial: NumberPoints) -> Memo<NumberPoints> {
    let live = use_context::<Live>().unwrap_or_default();
    let slug = context.slug();
    let shown = Memo::new(move |_| {
        live.with_displayed(|incident| {
            incident.map(|incident| (incident.state.seq, incident.state.at))
        })
    });
    reloading(initial, move || {
        let at = shown.get().filter(|_| live.past.is_on()).map(|(_, at)| at);
        read_number_points(slug.clone(), at)
    })
}
