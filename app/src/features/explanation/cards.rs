//! The leading explanation as steps, beside what is still to test and the other causes.

use crate::api::steps::load_steps;
use crate::features::charts::refresh::keep_current;
use crate::features::findings::contradictions::ContradictionRows;
use crate::features::findings::others::render_other_findings;
use crate::features::hypotheses::list::{
    HypothesisList, is_ruled_out, next_view, render_featured, render_status,
};
use crate::features::hypotheses::predictions::render_as_test;
use crate::features::hypotheses::related::Related;
use crate::features::steps::list::render_chain_with_authors;
use crate::live::live_view;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::status::empty_state;
use crate::ui::stream_context::StreamContext;
use ledger::id::{AnyId, HypothesisId};
use ledger::rules::TestResult;
use ledger::rules::steps::rows::main_hypothesis;
use ledger::view::chip::Chips;
use ledger::view::finding_uses::OtherFinding;
use ledger::view::hypothesis::NextQuestion;
use ledger::view::hypothesis_board::{HypothesisCard, HypothesisStatus};
use ledger::view::hypothesis_review::HypothesisReviews;
use ledger::view::steps::StepsView;
use leptos::prelude::*;
use std::collections::BTreeSet;

/// The hypothesis that the page features.
#[derive(Clone, Copy)]
pub(super) struct Featured {
    id: Memo<Option<HypothesisId>>,
    steps: Memo<Option<StepsView>>,
}

impl Featured {
    pub(super) fn new(page: PageContext, requested: String, initial: Option<StepsView>) -> Self {
        let fixed = requested.parse::<HypothesisId>().ok();
        let id = live_view(initial.as_ref().map(|view| view.hypothesis.id), move |live| {
            Some(fixed.or_else(|| main_hypothesis(&live.state)))
        });
        let (loaded, seq) = (RwSignal::new(initial), page.frame.with_value(|frame| frame.seq));
        keep_current(loaded, seq, move |at| load_steps(page.slug(), requested.clone(), at));
        let is_shown =
            move |view: &StepsView| view.is_written && Some(view.hypothesis.id) == id.get();
        Self { id, steps: Memo::new(move |_| loaded.get().filter(is_shown)) }
    }
}

#[component]
pub(super) fn Explanation(
    page: PageContext,
    featured: Featured,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
    next: Memo<Option<NextQuestion>>,
    others: Vec<OtherFinding>,
) -> impl IntoView {
    let chips = expect_context::<StreamContext>().chips;
    let [open, settled] = [false, true].map(|is_settled| {
        Memo::new(move |_| {
            let mut rest = cards.get();
            rest.retain(|card| {
                let role = reviews.read().get(&card.row.id).and_then(|review| review.role);
                let is_done = role.is_some()
                    || card.status.is_eliminated()
                    || card.status == HypothesisStatus::RootCause;
                is_done == is_settled
                    && !is_ruled_out(card.status, role)
                    && Some(card.row.id) != featured.id.get()
            });
            rest
        })
    });
    let related = expect_context::<Related>();
    let loose_predictions = Memo::new(move |_| {
        let mut rows = related.predictions.get();
        rows.retain(|row| row.hypothesis.is_none() && row.scored.is_none());
        rows
    });
    let predictions = move || {
        let rows = loose_predictions.get().into_iter();
        rows.map(|row| render_as_test(row, chips, page.can_write())).collect_view()
    };
    // A contradiction needs a row of its own only if none of its claims has one on this tab.
    let loose_contradictions = Memo::new(move |_| {
        let mut shown = Vec::from_iter(featured.id.get());
        for cards in [open, settled] {
            shown.extend(cards.read().iter().map(|card| card.row.id));
        }
        let claims = list_claims(&shown, &reviews.read());
        let mut rows = related.open_contradictions.get();
        rows.retain(|row| row.sides.iter().all(|side| !claims.contains(&side.id)));
        rows
    });
    let story = move |id: HypothesisId| {
        let status = move || {
            let role = reviews.read().get(&id).and_then(|review| review.role);
            let cards = cards.read();
            cards.iter().find(|card| card.row.id == id).map(|card| render_status(card.status, role))
        };
        let edit = move || {
            let text = if featured.steps.read().is_some() { "Edit steps" } else { "Write steps" };
            let button = dialog_button(text, "button push", "steps", &[("item", &id.to_string())]);
            page.can_write().then_some(button)
        };
        let steps = move || featured.steps.get().map(render_chain_with_authors);
        view! {
            <header class="card-header"><h2>{status}</h2> {edit}</header>
            {render_featured(id, cards, reviews, steps.into_any())}
        }
    };
    let no_story = move || {
        featured.id.read().is_none().then(|| render_no_explanation(&reviews.read(), &chips.read()))
    };
    let has_root_cause = Memo::new(move |_| {
        cards.read().iter().any(|card| card.status == HypothesisStatus::RootCause)
    });
    // A further root cause belongs beside the first, above what is still to test.
    let has_second_cause =
        move || settled.read().iter().any(|card| card.status == HypothesisStatus::RootCause);
    // The featured hypothesis, until it has passed a test.
    let unproven =
        Memo::new(move |_| featured.id.get().filter(|id| !has_passed_test(&reviews.read(), *id)));
    let has_work_left = move || {
        next.read().is_some()
            || !open.read().is_empty()
            || !loose_predictions.read().is_empty()
            || (unproven.read().is_some() && page.can_write())
    };
    let suggestion = move || match (next.get(), unproven.get()) {
        (Some(next), _) => Some(next_view(next, chips).into_any()),
        (None, Some(id)) if page.can_write() => {
            let (text, item) = ("What would prove this explanation wrong?", id.to_string());
            let add = dialog_button("Add a test", "button", "add-test", &[("item", &item)]);
            Some(view! { <b class="grow">{text}</b> {add} }.into_any())
        }
        (None, _) => None,
    };
    view! {
        <div class="explanation">
            <section class="card steps-in-full" aria-label="Explanation">
                <For each=move || featured.id.get() key=|id| *id children=story/>
                {no_story}
                {render_other_findings(page, others, has_root_cause)}
            </section>
            <div class="stack">
                <Show when=has_second_cause>{render_other_causes(settled, reviews)}</Show>
                <Show when=has_work_left>
                    <section class="card" aria-label="Still to test">
                        <header class="card-header"><h2>"Still to test"</h2></header>
                        {move || suggestion().map(|line| view! { <div class="card-body cluster">{line}</div> })}
                        <ul class="tests card-body">{predictions}</ul>
                        <HypothesisList cards=open reviews/>
                    </section>
                </Show>
                <Show when=move || !loose_contradictions.read().is_empty()>
                    <section class="card" aria-label="Open contradictions">
                        <header class="card-header"><h2>"Open contradictions"</h2></header>
                        <ContradictionRows rows=loose_contradictions chips/>
                    </section>
                </Show>
                <Show when=move || !settled.read().is_empty() && !has_second_cause()>
                    {render_other_causes(settled, reviews)}
                </Show>
            </div>
        </div>
    }
    .into_any()
}

fn render_other_causes(
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> AnyView {
    view! {
        <section class="card settled" aria-label="Other causes"><HypothesisList cards reviews/></section>
    }
    .into_any()
}

/// The hypotheses themselves, and the unretracted findings that their rows quote.
fn list_claims(hypotheses: &[HypothesisId], reviews: &HypothesisReviews) -> BTreeSet<AnyId> {
    let mut claims = BTreeSet::from_iter(hypotheses.iter().map(|id| AnyId::from(*id)));
    for review in hypotheses.iter().filter_map(|id| reviews.get(id)) {
        let steps = review.steps.iter().filter(|step| !step.is_retracted);
        claims.extend(steps.filter_map(|step| step.finding).map(AnyId::from));
        let linked = review.findings.iter().filter(|finding| !finding.is_retracted);
        claims.extend(linked.map(|finding| AnyId::from(finding.id)));
    }
    claims
}

/// Points to the steps of hypotheses that are no longer candidates, so that nobody overlooks them.
fn render_no_explanation(reviews: &HypothesisReviews, chips: &Chips) -> AnyView {
    let with_steps = reviews.iter().filter(|(_, review)| !review.steps.is_empty());
    let quote = |id: HypothesisId| match chips.get(&AnyId::from(id)) {
        Some(chip) => format!("“{}”", chip.text.trim_end_matches('.')),
        None => id.to_string(),
    };
    let titles: Vec<_> = with_steps.map(|(id, _)| quote(*id)).collect();
    if titles.is_empty() {
        let text = "Link a finding to a hypothesis as its Trigger, Cause, Effect or Impact.";
        return empty_state(Icon::Flask, "No explanation yet", text, None);
    }
    let text = format!("The steps so far are listed under {}.", titles.join(", "));
    empty_state(Icon::Flask, "No explanation stands", &text, None)
}

fn has_passed_test(reviews: &HypothesisReviews, id: HypothesisId) -> bool {
    let Some(review) = reviews.get(&id) else { return false };
    review.tests.values().any(|test| test.results.contains(&TestResult::Passed))
}
