//! One hypothesis as steps, each with its evidence.

use crate::api::steps::load_steps;
use crate::features::charts::refresh::keep_current;
use crate::features::hypotheses::details::{follow_card, render_featured, render_state};
use crate::features::steps::list::render_chain_with_authors;
use crate::ui::dialog::dialog_button;
use crate::ui::page::PageContext;
use leptos::prelude::*;
use views::hypothesis_board::{HypothesisCard, HypothesisStatus};
use views::hypothesis_review::HypothesisReviews;
use views::steps::StepsView;

pub(super) fn render_steps(
    page: PageContext,
    initial: StepsView,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> AnyView {
    let id = initial.hypothesis.id;
    let (loaded, seq) = (RwSignal::new(Some(initial)), page.frame.with_value(|frame| frame.seq));
    keep_current(loaded, seq, move |at| load_steps(page.slug(), id.to_string(), at));
    let written = Memo::new(move |_| loaded.get().filter(|view| view.is_written));
    let claim = follow_card(id, cards, reviews);
    let state = move || claim.read().as_ref().map(|(card, review)| render_state(card, review));
    let edit = move || {
        let status = claim.read().as_ref()?.0.status;
        let accepts_steps =
            !matches!(status, HypothesisStatus::Hunch | HypothesisStatus::Retracted);
        let text = if written.read().is_some() { "Edit steps" } else { "Write steps" };
        (accepts_steps && page.can_write())
            .then(|| dialog_button(text, "button push", "steps", &[("item", &id.to_string())]))
    };
    let steps = move || written.get().map(render_chain_with_authors);
    view! {
        <section class="card steps-in-full" aria-label="Explanation">
            <header class="card-header"><h2>{state}</h2> {edit}</header>
            {render_featured(id, claim, steps.into_any())}
        </section>
    }
    .into_any()
}
