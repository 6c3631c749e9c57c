//! The hypotheses that no longer stand, and every retracted claim.

use crate::features::findings::retractions::RetractionTable;
use crate::features::hypotheses::list::{HypothesisList, is_ruled_out};
use crate::ui::icon::Icon;
use crate::ui::reactive::Show;
use crate::ui::status::empty_state;
use ledger::id::AnyId;
use ledger::view::hypothesis::HypothesesPage;
use ledger::view::hypothesis_board::HypothesisCard;
use ledger::view::hypothesis_review::HypothesisReviews;
use leptos::prelude::*;
use std::collections::BTreeSet;

#[derive(Clone, Copy)]
pub(super) struct RuledOut {
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
    page: Memo<HypothesesPage>,
    /// A retracted hypothesis is in both lists, and counts once.
    pub(super) count: Memo<usize>,
}

impl RuledOut {
    pub(super) fn new(
        all: Memo<Vec<HypothesisCard>>,
        reviews: Signal<HypothesisReviews>,
        page: Memo<HypothesesPage>,
    ) -> Self {
        let cards = Memo::new(move |_| {
            let mut cards = all.get();
            cards.retain(|card| {
                let role = reviews.read().get(&card.row.id).and_then(|review| review.role);
                is_ruled_out(card.status, role)
            });
            cards
        });
        let count = Memo::new(move |_| {
            let mut ids = BTreeSet::<AnyId>::new();
            ids.extend(cards.read().iter().map(|card| AnyId::from(card.row.id)));
            ids.extend(page.read().retractions.iter().map(|row| row.fallen));
            ids.len()
        });
        Self { cards, reviews, page, count }
    }

    pub(super) fn render(self) -> AnyView {
        let Self { cards, reviews, page, count } = self;
        let text = "Hypotheses that fail a test, and retracted claims, appear here.";
        view! {
            <div class="stack">
                <Show when=move || count.get() == 0>
                    <div class="card">{empty_state(Icon::No, "Nothing is ruled out yet", text, None)}</div>
                </Show>
                <Show when=move || !cards.read().is_empty()>
                    <section class="card settled" aria-label="Hypotheses that no longer stand">
                        <HypothesisList cards reviews/>
                    </section>
                </Show>
                <Show when=move || !page.read().retractions.is_empty()>
                    <section class="card" aria-label="Retracted claims">
                        <header class="card-header"><h2>"Retracted claims"</h2></header>
                        <RetractionTable page/>
                    </section>
                </Show>
            </div>
        }
        .into_any()
    }
}
