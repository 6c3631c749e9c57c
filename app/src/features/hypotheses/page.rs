//! All hypotheses: what would refute each, the matrix, the retractions.

use crate::api::read;
use crate::features::findings::contradictions::ContradictionList;
use crate::features::findings::retractions::RetractionTable;
use crate::features::hypotheses::forms::NewHypothesis;
use crate::features::hypotheses::list::{Hunches, Next, Rows};
use crate::features::hypotheses::matrix::MatrixTable;
use crate::features::hypotheses::predictions::PredictionList;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::live_view;
use crate::ui::asof::fetched_time;
use crate::ui::stream_context::Desk;
use api::records::Hypotheses;
use ledger::id::StreamKey;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// The page.
#[component]
pub fn HypothesesPage() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    let page = Resource::new_serde_wb(
        move || slug.get(),
        move |slug| read::hypotheses(slug, fetched_time(query)),
    );
    in_frame(page, || Tab::Hypotheses, hypotheses)
}

fn hypotheses(context: PageContext, first: Hypotheses) -> AnyView {
    let me = context.me();
    let page = live_view(first.page, move |room| {
        Some(ledger::view::hypothesis::hypotheses_page(&room.state, &room.names, &me))
    });
    let chips = Signal::from(Memo::new(move |_| page.with(|page| page.chips.clone())));
    let desk = Desk::new(context, StreamKey(String::new()), chips);
    provide_context(desk);
    view! {
        <main id="main" class="page" tabindex="-1">
            <div class="pagehead">
                <h2>"Hypotheses"</h2>
                <p class="lede">
                    "Nothing here is confirmed. A row survives as long as nobody finds what would refute it; the order is by least that speaks against, and there is no winner."
                </p>
            </div>
            <Next page/>
            <Show when=move || !desk.reads_only.get()>
                <NewHypothesis streams=context.streams/>
            </Show>
            <MatrixTable context page first=first.matrix/>
            <Rows page streams=context.streams/>
            <PredictionList page streams=context.streams/>
            <ContradictionList page/>
            <Hunches page streams=context.streams/>
            <RetractionTable page/>
        </main>
    }
    .into_any()
}
