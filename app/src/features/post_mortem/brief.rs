//! The handover brief.

use super::editor::copy_document;
use super::preview::{PREVIEW_ID, render_document};
use crate::api::read;
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::ui::asof::fetched_time;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use crate::ui::toast::Toasts;
use ledger::post_mortem::Attachments;
use ledger::view::post_mortem::{BriefPage, brief_page};
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

const TITLE: &str = "Handover brief";

#[component]
pub fn BriefPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(move || slug.get(), move |slug| read::brief(slug, fetched_time(query)));
    in_frame(page, || Tab::Other(TITLE.to_owned()), render)
}

fn render(context: PageContext, initial: BriefPage) -> AnyView {
    let (me, slug, toasts) = (context.me(), context.slug(), Toasts::current());
    let brief = live_view(initial, move |room| brief_page(&room.state, &room.names, &me));
    let html =
        move || render_document(&slug, TITLE, &brief.read().document, &[], &Attachments::default());
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header screen-only">
                <h1>{TITLE}</h1>
                <button class="button push needs-script" on:click=move |_| copy_document(toasts)>
                    {icon(Icon::Copy)} "Copy"
                </button>
            </header>
            <article class="sheet brief" id=PREVIEW_ID inner_html=html></article>
        </main>
    }
    .into_any()
}
