//! The table of hypotheses, with the field that adds a row.

use super::actions::{Control, render_menu};
use super::arguments::{render_arguments, render_open_test};
use super::details::follow_card;
use super::related::render_contradictions;
use super::statement::{render_standing, render_statement};
use crate::api::hypotheses::NoteHunch;
use crate::format::{count, span};
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::form::CommandForm;
use crate::ui::item::retraction::render_reaffirm_link;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::HypothesisId;
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis_board::{HypothesisCard, HypothesisStatus};
use views::hypothesis_review::{HypothesisReview, HypothesisReviews};
use views::hypothesis_standing::Standing;
use views::hypothesis_table::TableRow;

/// Stores one sentence as a hunch.
pub(crate) fn render_new_row() -> AnyView {
    view! {
        <CommandForm action={Submission::to::<NoteHunch>()} name="new-row" class="card-body">
            <div class="cluster">
                <input
                    class="input grow"
                    name="text"
                    aria-label="New hypothesis"
                    placeholder="What might be causing this?"
                    autocomplete="off"
                    required=true
                />
                <button type="submit" class="button primary">"Add hypothesis"</button>
            </div>
        </CommandForm>
    }
    .into_any()
}

/// Such as `3 are open. 1 needs a test.`
pub(crate) fn summarize(rows: &[TableRow]) -> String {
    let open: Vec<_> = rows.iter().filter(|row| row.standing == Standing::Open).collect();
    let untested = open.iter().filter(|row| !row.has_test()).count();
    let sentences = [
        (!open.is_empty()).then(|| count(open.len(), "is open.", "are open.")),
        (untested > 0).then(|| count(untested, "needs a test.", "need a test.")),
    ];
    sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

pub(crate) fn render_rows(
    page: PageContext,
    rows: Memo<Vec<TableRow>>,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> AnyView {
    let context = expect_context::<StreamContext>();
    let ids = move || rows.read().iter().map(|row| row.id).collect::<Vec<_>>();
    // The memos keep a change of one row from closing the menu of another.
    let follow_row = move |id: HypothesisId| {
        let claim = follow_card(id, cards, reviews);
        let row = Memo::new(move |_| rows.read().iter().find(|row| row.id == id).cloned());
        move || {
            let ((card, review), row) = (claim.get()?, row.get()?);
            Some(render_row(page, row, &card, &review, context))
        }
    };
    view! {
        <Show when=move || !rows.read().is_empty()>
            <div class="theory head" aria-hidden="true">
                <span></span>
                <span>"Hypothesis"</span>
                <span>"For"</span>
                <span>"Against"</span>
                <span>"Next"</span>
            </div>
        </Show>
        <For each=ids key=|id| *id children=follow_row/>
    }
    .into_any()
}

fn render_row(
    page: PageContext,
    row: TableRow,
    card: &HypothesisCard,
    review: &HypothesisReview,
    context: StreamContext,
) -> AnyView {
    let (id, chips, can_write) = (row.id, context.chips, !context.reads_only.get());
    let is_out = row.standing == Standing::RuledOut;
    let tests = (!is_out).then(|| match usize::try_from(row.passed_tests).unwrap_or(usize::MAX) {
        0 => "No test passed".to_owned(),
        passed => count(passed, "test passed", "tests passed"),
    });
    let nothing = if is_out { "Nothing" } else { "Nothing yet" };
    let next = render_next(page, &row, card, review, chips, can_write);
    let can_dispute = can_write && card.row.fallen.is_none();
    view! {
        <article class="theory" class:out=is_out id=id.to_string() aria-label=id.to_string()>
            <div class="theory-state">
                {render_standing(row.standing)} " " <span class="meta">{tests}</span>
            </div>
            <div class="theory-claim">{render_statement(card, review, chips, Some(id_chip(id)))}</div>
            <div class="theory-cell" role="group" aria-label="For">
                {render_arguments(row.supporting, true, chips, can_dispute)}
                <p class="meta nothing">{nothing}</p>
            </div>
            <div class="theory-cell" role="group" aria-label="Against">
                {render_arguments(row.opposing, false, chips, can_dispute)}
                {render_contradictions(id.into())}
                <p class="meta nothing">{nothing}</p>
            </div>
            <div class="theory-cell" role="group" aria-label="Next">{next}</div>
            {can_write.then(|| render_menu(card, review))}
        </article>
    }
    .into_any()
}

fn render_next(
    page: PageContext,
    row: &TableRow,
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let id = row.id;
    let is_retracted = card.status == HypothesisStatus::Retracted;
    let is_out = row.standing == Standing::RuledOut;
    let warning = (!is_retracted).then(|| render_retraction_flag(id));
    let reaffirm = (can_write && !is_retracted && card.row.marked.is_some())
        .then(|| render_reaffirm_link(&[id.into()], "link"));
    let ending = row.stood_us.filter(|_| is_out).map(|stood_us| {
        let verb = if is_retracted { "Retracted" } else { "Ruled out" };
        view! { <p class="meta">{format!("{verb} after {}", span(stood_us))}</p> }
    });
    let tests = row.open_tests.iter().cloned().map(|test| render_open_test(test, chips, can_write));
    let first_test = (!is_out && !row.has_test()).then(|| {
        view! {
            <div>
                {can_write.then(|| Control::FIRST_TEST.render(card, "prompt"))}
                <p class="meta">"Nobody is checking this."</p>
            </div>
        }
    });
    let decisions: &[Control] = match row.standing {
        _ if !can_write => &[],
        Standing::Open if row.can_be_marked => &[Control::MARK, Control::RULE_OUT],
        Standing::Open => &[Control::RULE_OUT],
        _ if card.status == HypothesisStatus::RuledOut => &[Control::REOPEN],
        _ => &[],
    };
    let decisions = decisions.iter().map(|control| control.render(card, "link"));
    let steps = if review.steps.is_empty() {
        let has_material = row.is_supported || row.standing == Standing::RootCause;
        (can_write && !is_out && has_material).then(|| Control::WRITE_STEPS.render(card, "link"))
    } else {
        let url = page.path(&format!("steps/{id}"));
        Some(view! { <a class="link" href=url>"Show the steps"</a> }.into_any())
    };
    view! {
        {warning} {ending} {tests.collect_view()} {first_test}
        <div class="theory-actions">{reaffirm} {decisions.collect_view()} {steps}</div>
    }
    .into_any()
}
