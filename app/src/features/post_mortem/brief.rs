//! The brief for a successor or a newcomer. With `?welcome=1`, the viewer's first task precedes it.

use super::export::{PREVIEW_ID, copy_document};
use super::revision::{Revision, follow_revision};
use crate::api::brief::{Brief, read_brief};
use crate::features::people::welcome::render_welcome;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::as_of::fetched_time;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use crate::ui::reload::reloading;
use crate::ui::toast::Toasts;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use leptos_router::params::ParamsMap;

pub(crate) const WELCOME: &str = "Welcome";

#[component]
pub fn BriefPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(move || slug.get(), move |slug| read_brief(slug, fetched_time(query)));
    let title = Memo::new(move |_| choose_title(&query.read()));
    in_frame(page, move || Tab::Other(title.get().to_owned()), render)
}

fn choose_title(query: &ParamsMap) -> &'static str {
    if query.get_str("welcome").is_some() { WELCOME } else { "Handover brief" }
}

fn render(page: PageContext, initial: Brief) -> AnyView {
    let (query, toasts) = (use_query_map(), Toasts::current());
    let live = use_context::<Live>().unwrap_or_default();
    let revision = RwSignal::new(Revision::new(initial.seq));
    // The brief states its time. Drawing it again as the clock ticks would take the reader's focus.
    let brief = reloading(initial, move || {
        revision.track();
        let response = read_brief(page.slug(), live.past.at.get());
        async move { Ok(response.await?.view) }
    });
    follow_revision(live, page.slug(), revision);
    let title = Memo::new(move |_| choose_title(&query.read()));
    let welcome = Memo::new(move |_| (title.get() == WELCOME).then(|| brief.get().welcome));
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header screen-only">
                <h1>{move || title.get()}</h1>
                <button class="button push needs-script" on:click=move |_| copy_document(toasts)>
                    {icon(Icon::Copy)} "Copy"
                </button>
            </header>
            {move || welcome.get().map(|welcome| render_welcome(page, &welcome))}
            <article class="sheet brief" id=PREVIEW_ID inner_html=move || brief.get().html></article>
        </main>
    }
    .into_any()
}
