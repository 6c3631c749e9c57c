//! A hypothesis with all of its test results: on its own page, and around its steps.

use super::actions::{render_buttons, render_menu};
use super::merging;
use super::related::render_contradictions;
use super::statement::{find_standing, render_standing, render_statement};
use super::summary::status_label;
use super::test_results::render_tests;
use crate::live::live_view;
use crate::ui::chip::{Chip, id_chip, named_item};
use crate::ui::item::annotations::render_support;
use crate::ui::item::details::render_cited_by;
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::HypothesisId;
use ledger::model::event::Relation;
use ledger::rules::HypothesisState;
use ledger::text::{self, one_line};
use leptos::prelude::*;
use views::chip::Chips;
use views::hypothesis::{HypothesisPage, NextQuestion, NextQuestionReason, hypothesis_page};
use views::hypothesis_board::{HypothesisCard, HypothesisStatus, hypothesis_board};
use views::hypothesis_review::{
    HypothesisReview, HypothesisReviews, RatedEvidence, review_hypothesis,
};

pub fn render_state_badge(state: HypothesisState) -> impl IntoView {
    status_label(state.into())
}

/// The recommended next test.
pub fn next_view(next: NextQuestion, chips: Signal<Chips>) -> impl IntoView {
    let reason = match next.why {
        NextQuestionReason::Splits { pairs, of } => {
            format!("Separates {pairs} of {of} pairs of hypotheses")
        }
        NextQuestionReason::OldestRefuter { .. } => "The oldest unanswered test".to_owned(),
    };
    let prefix = if next.text.0.ends_with('?') { "" } else { "Check whether: " };
    let text = format!("{prefix}{} ", one_line(&next.text.0, usize::MAX));
    view! { <span class="meta" title=reason>"Next test: " {text} <Chip id=next.question chips/></span> }
}

pub(crate) fn render_state(card: &HypothesisCard, review: &HypothesisReview) -> AnyView {
    render_standing(find_standing(card, review))
}

/// Changes only when this hypothesis does.
pub(crate) fn follow_card(
    id: HypothesisId,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> Memo<Option<(HypothesisCard, HypothesisReview)>> {
    Memo::new(move |_| {
        let card = cards.read().iter().find(|card| card.row.id == id).cloned()?;
        Some((card, reviews.read().get(&id).cloned().unwrap_or_default()))
    })
}

/// A hypothesis whose `steps`, with their evidence, come before its tests.
pub(crate) fn render_featured(
    id: HypothesisId,
    current: Memo<Option<(HypothesisCard, HypothesisReview)>>,
    steps: AnyView,
) -> AnyView {
    let context = expect_context::<StreamContext>();
    let head = move || {
        let ((card, review), can_write) = (current.get()?, !context.reads_only.get());
        let claim = render_claim(&card, &review, context.chips, Some(id_chip(id)));
        let buttons = can_write.then(|| render_buttons(&card));
        let menu = can_write.then(|| render_menu(&card, &review));
        Some(view! { <div>{claim} {buttons}</div> {menu} }.into_any())
    };
    let tests = move || {
        let (card, mut review) = current.get()?;
        review.steps.clear();
        Some(render_tests(&card, &review, context.chips, !context.reads_only.get()))
    };
    view! {
        <article class="featured" id=id.to_string() aria-label=id.to_string()>
            <div class="row hypothesis">{head}</div>
            {steps}
            <div class="featured-tests"><h4 class="group-header">"Tests and findings"</h4> {tests}</div>
        </article>
    }
    .into_any()
}

/// The statement, and everything that casts doubt on it. `mark` follows the heading.
fn render_claim(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    mark: Option<AnyView>,
) -> AnyView {
    let row = card.row.clone();
    let warning = row.marked.filter(|_| card.status != HypothesisStatus::Retracted);
    view! {
        {render_statement(card, review, chips, mark)}
        {row.demoted.map(|text| view! { <p><InlineProse text chips/></p> })}
        {review.caveat.clone().map(|text| view! { <p class="meta">{text}</p> })}
        {row.fallen.map(|retraction| render_retraction(retraction, chips))}
        {warning.map(|warning| render_retraction_warning(row.id, warning, chips))}
        {render_contradictions(row.id.into())}
    }
    .into_any()
}

/// The body of a hypothesis's page and drawer.
pub(crate) fn render_hypothesis_page(
    page: HypothesisPage,
    review: HypothesisReview,
    context: StreamContext,
) -> AnyView {
    let (id, me) = (page.row.id, context.actor.get_value());
    let initial = (HypothesisCard::from(page.row), review, page.chips);
    let current = live_view(initial, move |live| {
        let board = hypothesis_board(&live.state, &live.names, &me);
        let review = review_hypothesis(&live.state, live.state.hypotheses.get(&id)?);
        if let Some(card) = board.cards.into_iter().find(|card| card.row.id == id) {
            return Some((card, review, board.page.chips));
        }
        // The board has no card for a hypothesis that was merged.
        let page = hypothesis_page(&live.state, &live.names, &me, id)?;
        Some((HypothesisCard::from(page.row), review, page.chips))
    });
    let chips = Signal::from(Memo::new(move |_| current.read().2.clone()));
    let shown =
        Memo::new(move |_| current.with(|(card, review, _)| (card.clone(), review.clone())));
    let is_merged = move || shown.read().1.absorbed_by.is_some();
    let details = move || {
        let (card, review) = shown.get();
        render_details(&card, &review, chips, !context.reads_only.get())
    };
    view! {
        {details}
        <div hidden=is_merged>{render_support(page.corroboration, "No passed test")}</div>
        {render_cited_by(page.cited_by, context.chips)}
    }
    .into_any()
}

pub(crate) fn render_details(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    if let Some(survivor) = review.absorbed_by {
        return view! {
            {merging::render_notice(card.row.id, survivor, can_write)}
            <div class="stack tight prose">{render_statement(card, review, chips, None)}</div>
        }
        .into_any();
    }
    let rival = card.row.cause_against.map(|rival| ("Strongest rival", rival));
    let relations =
        card.row.relations.iter().map(|(relation, id)| (relation_label(*relation), *id));
    let related = relations
        .chain(rival)
        .map(|(label, id)| view! { <dt>{label}</dt> <dd>{named_item(id, chips)}</dd> });
    view! {
        <div class="cluster">
            {render_state(card, review)} <span class="grow"></span>
            {can_write.then(|| [render_buttons(card), render_menu(card, review)])}
        </div>
        <div class="stack tight prose">{render_claim(card, review, chips, None)}</div>
        {render_tests(card, review, chips, can_write)}
        <dl class="properties">
            <dt>"Added"</dt> <dd>{short_time(card.row.noted)}</dd>
            {related.collect_view()}
            {render_earlier_texts(&card.earlier, chips)}
            {render_ratings(&review.ratings, chips)}
        </dl>
    }
    .into_any()
}

/// Rows of a property list.
pub(crate) fn render_earlier_texts(texts: &[text::Prose], chips: Signal<Chips>) -> AnyView {
    let row = |text: text::Prose| view! { <dt>"Before edit"</dt> <dd><s><InlineProse text chips/></s></dd> };
    texts.iter().cloned().map(row).collect_view().into_any()
}

/// A row of a property list. Only earlier releases recorded ratings.
fn render_ratings(ratings: &[RatedEvidence], chips: Signal<Chips>) -> Option<AnyView> {
    let render = |rated: &RatedEvidence| {
        view! { <li>{named_item(rated.evidence, chips)} ": " {rated.tally.clone()}</li> }
    };
    let rows = ratings.iter().map(render).collect_view();
    (!ratings.is_empty()).then(|| view! { <dt>"Ratings"</dt> <dd><ul>{rows}</ul></dd> }.into_any())
}

fn relation_label(relation: Relation) -> &'static str {
    match relation {
        Relation::RivalOf => "Rival of",
        Relation::Subsumes => "Includes",
        Relation::Duplicates => "Duplicate of",
    }
}
