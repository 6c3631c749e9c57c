//! The brief for whoever coordinates next: one page, made of the record.

use crate::api::read;
use crate::features::post_mortem::page::document_view;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::live_view;
use crate::ui::asof::fetched_time;
use ledger::view::post_mortem::BriefPage;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// The page.
#[component]
pub fn BriefPageView() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let page = Resource::new_serde_wb(
        move || slug.get(),
        move |slug| read::brief(slug, fetched_time(query)),
    );
    in_frame(page, || Tab::Other("Brief".to_owned()), brief)
}

fn brief(context: PageContext, first: BriefPage) -> AnyView {
    let me = context.me();
    let page = live_view(first, move |room| {
        ledger::view::post_mortem::brief_page(&room.state, &room.names, &me)
    });
    let chips = Signal::from(Memo::new(move |_| page.with(|page| page.chips.clone())));
    view! {
        <main id="main" class="page" tabindex="-1">
            <article class="pm-doc">{move || page.with(|page| document_view(&page.document, chips))}</article>
        </main>
    }
    .into_any()
}
