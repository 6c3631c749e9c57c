//! The table of hypotheses, followed by the findings, tests and contradictions that no row has.

use crate::features::findings::contradictions::ContradictionRows;
use crate::features::findings::others::render_other_findings;
use crate::features::findings::retractions::RetractionTable;
use crate::features::hypotheses::arguments::render_open_test;
use crate::features::hypotheses::details::next_view;
use crate::features::hypotheses::related::Related;
use crate::features::hypotheses::table::{render_new_row, render_rows};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::empty_state;
use crate::ui::stream_context::StreamContext;
use ledger::id::AnyId;
use leptos::prelude::*;
use std::collections::BTreeSet;
use views::finding_uses::OtherFinding;
use views::hypothesis::{HypothesesPage, NextQuestionReason};
use views::hypothesis_board::HypothesisCard;
use views::hypothesis_review::HypothesisReviews;
use views::hypothesis_standing::Standing;
use views::hypothesis_table::{HypothesisTable, TableRow};

/// What the views of the Hypotheses page show.
#[derive(Clone, Copy)]
pub(super) struct Board {
    pub(super) context: PageContext,
    pub(super) page: Memo<HypothesesPage>,
    pub(super) cards: Memo<Vec<HypothesisCard>>,
    pub(super) reviews: Signal<HypothesisReviews>,
    pub(super) table: Memo<HypothesisTable>,
}

impl Board {
    pub(super) fn render_table(self, others: Vec<OtherFinding>) -> AnyView {
        let Self { context, page, cards, reviews, table } = self;
        let chips = expect_context::<StreamContext>().chips;
        let rows = Memo::new(move |_| table.read().rows.clone());
        let other_tests = Memo::new(move |_| table.read().other_tests.clone());
        let tests = move || {
            let tests = other_tests.get().into_iter();
            tests.map(|test| render_open_test(test, chips, context.can_write())).collect_view()
        };
        let open_contradictions = expect_context::<Related>().open_contradictions;
        let contradictions = Memo::new(move |_| {
            let claims = list_claims(&rows.read());
            let mut loose = open_contradictions.get();
            loose.retain(|row| row.sides.iter().all(|side| !claims.contains(&side.id)));
            loose
        });
        // Any other recommendation is a test that its row already shows.
        let advice = Memo::new(move |_| {
            let next = page.read().next.clone();
            next.filter(|next| matches!(next.why, NextQuestionReason::Splits { .. }))
        });
        let advice = move || {
            advice.get().map(|next| view! { <p class="card-footer">{next_view(next, chips)}</p> })
        };
        let text = "One sentence is enough. Its tests and findings can follow.";
        view! {
            <section class="card theories" aria-label="All hypotheses">
                <h2 class="sr-only">"All hypotheses"</h2>
                <Show when=move || context.can_write()>{render_new_row()}</Show>
                <Show when=move || rows.read().is_empty()>
                    {empty_state(Icon::Flask, "No hypotheses yet", text, None)}
                </Show>
                {render_rows(context, rows, cards, reviews)}
                {advice}
                {render_other_findings(context, others)}
            </section>
            <Show when=move || !other_tests.read().is_empty()>
                <section class="card" aria-label="Other tests">
                    <header class="card-header"><h2>"Other tests"</h2></header>
                    <div class="card-body stack">{tests}</div>
                </section>
            </Show>
            <Show when=move || !contradictions.read().is_empty()>
                <section class="card" aria-label="Open contradictions">
                    <header class="card-header"><h2>"Open contradictions"</h2></header>
                    <ContradictionRows rows=contradictions chips/>
                </section>
            </Show>
        }
        .into_any()
    }

    /// The rows that are ruled out, and every retracted claim.
    pub(super) fn render_ruled_out(self) -> AnyView {
        let Self { context, page, cards, reviews, table } = self;
        let rows = Memo::new(move |_| {
            let mut rows = table.read().rows.clone();
            rows.retain(|row| row.standing == Standing::RuledOut);
            rows
        });
        view! {
            <div class="theories">{render_rows(context, rows, cards, reviews)}</div>
            <h3 class="group-header">"Retractions"</h3>
            <RetractionTable page/>
        }
        .into_any()
    }
}

/// The hypotheses themselves, and the unretracted findings that their rows quote.
fn list_claims(rows: &[TableRow]) -> BTreeSet<AnyId> {
    let arguments = rows.iter().flat_map(|row| row.supporting.iter().chain(&row.opposing));
    let standing = arguments.filter(|argument| argument.retracted_at.is_none());
    let findings = standing.filter_map(|argument| argument.finding.map(AnyId::from));
    rows.iter().map(|row| AnyId::from(row.id)).chain(findings).collect()
}
