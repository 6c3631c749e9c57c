//! A hypothesis as a list row and on its own page.

use super::related::render_contradictions;
use super::summary::{status_badge, status_label};
use super::test_results::render_tests;
use crate::api::hypotheses::AnnotateItem;
use crate::live::live_view;
use crate::ui::chip::{Chip, id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::annotations::render_support;
use crate::ui::item::details::render_cited_by;
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_inline;
use crate::ui::page::PageContext;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::reactive::For;
use crate::ui::status::{Tone, status};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::HypothesisId;
use ledger::model::event::Relation;
use ledger::rules::{CausalRole, HypothesisState};
use ledger::text::{self, one_line};
use ledger::view::chip::Chips;
use ledger::view::hypothesis::{HypothesisPage, NextQuestion, NextQuestionReason};
use ledger::view::hypothesis_board::{HypothesisCard, HypothesisStatus, hypothesis_board};
use ledger::view::hypothesis_review::{HypothesisReview, HypothesisReviews, review_hypothesis};
use leptos::prelude::*;
use server_fn::ServerFn;

/// A longer text is shortened for the heading and repeated in full below it.
const MAX_HEADING_CHARS: usize = 120;
/// About two lines of a menu item.
const MAX_MENU_CHARS: usize = 40;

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

/// A role replaces the status.
pub(crate) fn render_status(value: HypothesisStatus, role: Option<CausalRole>) -> AnyView {
    match role {
        Some(role @ CausalRole::ContributingFactor) => status(Tone::Info, Icon::Plus, role.label()),
        Some(role) => status(Tone::Neutral, Icon::Change, role.label()),
        None => status_label(value),
    }
}

/// Whether a hypothesis has no part in the explanation any more. A mere trigger still has one.
pub(crate) fn is_ruled_out(status: HypothesisStatus, role: Option<CausalRole>) -> bool {
    matches!(status, HypothesisStatus::RuledOut | HypothesisStatus::Retracted)
        || matches!(role, Some(CausalRole::SupersededBy(_)))
}

/// Groups hypotheses by role or status. `cards` must be in display order.
#[component]
pub(crate) fn HypothesisList(
    cards: Memo<Vec<HypothesisCard>>,
    #[prop(optional)] reviews: Signal<HypothesisReviews>,
) -> impl IntoView {
    let role_of = move |card: &HypothesisCard| reviews.read().get(&card.row.id)?.role;
    let label_of =
        move |card: &HypothesisCard| role_of(card).map_or(card.status.label(), CausalRole::label);
    let labels = move || {
        let mut labels: Vec<_> = cards.read().iter().map(label_of).collect();
        labels.dedup();
        labels
    };
    let group = move |label: &'static str| {
        let ids = move || -> Vec<_> {
            let cards = cards.read();
            cards.iter().filter(|card| label_of(card) == label).map(|card| card.row.id).collect()
        };
        let heading = move || {
            let cards = cards.read();
            let first = cards.iter().find(|card| label_of(card) == label)?;
            Some(render_status(first.status, role_of(first)))
        };
        view! {
            <h2 class="group-header">
                {heading} " " <span class="meta">{move || ids().len()}</span>
            </h2>
            <For each=ids key=|id| *id let:id><Row id cards reviews/></For>
        }
    };
    view! { <For each=labels key=|label| *label children=group/> }
}

fn follow_row(
    id: HypothesisId,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> Memo<Option<(HypothesisCard, HypothesisReview)>> {
    Memo::new(move |_| {
        let card = cards.read().iter().find(|card| card.row.id == id).cloned()?;
        Some((card, reviews.read().get(&id).cloned().unwrap_or_default()))
    })
}

#[component]
fn Row(
    id: HypothesisId,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
) -> impl IntoView {
    let (context, current) = (expect_context::<StreamContext>(), follow_row(id, cards, reviews));
    move || {
        let (card, review) = current.get()?;
        Some(render_row(&card, &review, context.chips, !context.reads_only.get()))
    }
}

/// A row whose `steps`, with their evidence, come before its tests.
pub(crate) fn render_featured(
    id: HypothesisId,
    cards: Memo<Vec<HypothesisCard>>,
    reviews: Signal<HypothesisReviews>,
    steps: AnyView,
) -> AnyView {
    let (context, current) = (expect_context::<StreamContext>(), follow_row(id, cards, reviews));
    let head = move || {
        let ((card, review), can_write) = (current.get()?, !context.reads_only.get());
        let claim = render_claim(&card, &review, context.chips, can_write);
        Some((claim, can_write.then(|| render_menu(&card, &review))).into_any())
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

pub(crate) fn render_row(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let id = card.row.id;
    view! {
        <article class="row hypothesis" id=id.to_string() aria-label=id.to_string()>
            {render_claim(card, review, chips, can_write)}
            {render_tests(card, review, chips, can_write)}
            {can_write.then(|| render_menu(card, review))}
        </article>
    }
    .into_any()
}

/// The statement, with the buttons of the likely next steps.
fn render_claim(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let (id, status) = (card.row.id, card.status);
    let has_buttons = matches!(status, HypothesisStatus::Leading | HypothesisStatus::Hunch);
    let shortcuts = if can_write && review.role.is_none() { list_shortcuts(status) } else { &[] };
    let shortcuts = shortcuts.iter().map(|(text, class, dialog)| {
        dialog_button(text, class, dialog, &[("item", &id.to_string())])
    });
    view! {
        <div>
            {render_statement(card, review, chips, Some(id_chip(id)))}
            {(can_write && has_buttons).then(|| render_buttons(card))}
            <div class="cluster">{shortcuts.collect_view()}</div>
        </div>
    }
    .into_any()
}

/// The label, class and dialog of the likely next steps, for a row without the decision buttons.
fn list_shortcuts(
    status: HypothesisStatus,
) -> &'static [(&'static str, &'static str, &'static str)] {
    use HypothesisStatus::{Active, Contradicted, Inconclusive, RootCause, Untested};
    const RULE_OUT: (&str, &str, &str) = ("Rule out", "link", "rule-out");
    match status {
        RootCause => {
            &[("Add action", "button", "new-action"), ("Edit the conclusion", "link", "root-cause")]
        }
        Active => &[("Mark as root cause", "link", "root-cause"), RULE_OUT],
        Contradicted | Inconclusive | Untested => &[RULE_OUT],
        _ => &[],
    }
}

/// `mark` follows the heading.
fn render_statement(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    mark: Option<AnyView>,
) -> AnyView {
    let row = card.row.clone();
    let (heading, body) = match card.title.clone() {
        Some(title) => (title.into_any(), row.text),
        None => {
            let (start, rest) = split_heading(&row.text.0);
            (checked_inline(text::Prose::from(start), &[row.id.into()], chips), rest.into())
        }
    };
    let successor = match review.role {
        Some(CausalRole::SupersededBy(id)) => {
            Some(view! { <p>"Superseded by: " {named_item(id, chips)}</p> })
        }
        _ => None,
    };
    let warning = row.marked.filter(|_| card.status != HypothesisStatus::Retracted);
    let reason = row.demoted.or(review.contribution.clone());
    view! {
        <div class="hypothesis-title"><h3>{heading}</h3> " " {mark}</div>
        {(!body.0.is_empty()).then(|| view! { <Prose text=body chips/> })}
        {successor}
        {reason.map(|text| view! { <p><InlineProse text chips/></p> })}
        {review.caveat.clone().map(|text| view! { <p class="meta">{text}</p> })}
        {row.fallen.map(|retraction| render_retraction(retraction, chips))}
        {warning.map(|warning| render_retraction_warning(row.id, warning, chips))}
        {render_contradictions(row.id.into())}
    }
    .into_any()
}

/// Splits a text after its first sentences, or else its first line, so that no part is shown twice.
fn split_heading(source: &str) -> (&str, &str) {
    let (line, _) = source.split_once('\n').unwrap_or((source, ""));
    let split_after = |start: &str| source.split_at_checked(start.len());
    let sentences = split_after(text::lead(line, MAX_HEADING_CHARS));
    let parts = sentences.filter(|(_, rest)| rest.starts_with(' ')).or(split_after(line));
    parts.map_or((source, ""), |(start, rest)| (start, rest.trim_start()))
}

/// The label and dialog of each way to change the status.
fn decisions(status: HypothesisStatus) -> &'static [(&'static str, &'static str)] {
    const RULE_OUT: (&str, &str) = ("Rule out", "rule-out");
    match status {
        HypothesisStatus::Hunch => &[("Add a test", "new-hypothesis")],
        HypothesisStatus::RootCause => &[RULE_OUT],
        HypothesisStatus::RuledOut => &[("Reopen", "reopen")],
        _ if status.is_eliminated() => &[],
        _ => &[("Mark as root cause", "root-cause"), RULE_OUT],
    }
}

fn render_buttons(card: &HypothesisCard) -> AnyView {
    let id = card.row.id.to_string();
    let buttons = decisions(card.status)
        .iter()
        .map(|(text, dialog)| dialog_button(text, "button", dialog, &[("item", &id)]));
    view! { <div class="cluster">{buttons.collect_view()}</div> }.into_any()
}

fn render_menu(card: &HypothesisCard, review: &HypothesisReview) -> AnyView {
    let (id, role) = (card.row.id, review.role);
    if card.status == HypothesisStatus::Retracted {
        return ().into_any();
    }
    let item = |text: &str, dialog: &str| MenuItem::item_dialog(text, dialog, id);
    let mut items = vec![item("Edit", "edit-hypothesis")];
    if let Some(page) = use_context::<PageContext>() {
        items.push(MenuItem::link("Show steps", page.path(&format!("steps/{id}"))));
    }
    items.extend(decisions(card.status).iter().map(|(text, dialog)| item(text, dialog)));
    if let Some(role) = role {
        let attribute = match role {
            CausalRole::ContributingFactor => "contributing_factor",
            _ => "superseded_by",
        };
        let (text, id) = (format!("Clear “{}”", role.label()), id.to_string());
        let fields = [("item", id.as_str()), ("attribute", attribute)];
        items.push(MenuItem::command(&text, AnnotateItem::url(), &fields));
    } else if card.status < HypothesisStatus::TriggerOnly {
        items.push(item("Mark as contributing factor", "contributing-factor"));
        items.push(item("Supersede", "supersede"));
    }
    if card.status != HypothesisStatus::Hunch {
        items.extend(card.row.demoted.is_none().then(|| item("Mark as trigger only", "demote")));
        items.extend([
            item("Add a test", "add-test"),
            item("Predict a result", "new-prediction"),
            item("Link to another hypothesis", "relate"),
        ]);
    }
    for finding in &review.findings {
        let (id, value) = (id.to_string(), finding.id.to_string());
        let fields =
            [("item", id.as_str()), ("attribute", "unlinked_finding"), ("value", value.as_str())];
        let text = format!("Unlink “{}” {value}", one_line(&finding.text.0, MAX_MENU_CHARS));
        items.push(MenuItem::command(&text, AnnotateItem::url(), &fields));
    }
    items.push(item("Retract…", "retract").danger());
    menu(&format!("Actions for {id}"), items)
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
        Some((board.cards.into_iter().find(|card| card.row.id == id)?, review, board.page.chips))
    });
    let chips = Signal::from(Memo::new(move |_| current.read().2.clone()));
    let shown =
        Memo::new(move |_| current.with(|(card, review, _)| (card.clone(), review.clone())));
    let details = move || {
        let (card, review) = shown.get();
        render_details(&card, &review, chips, !context.reads_only.get())
    };
    view! {
        {details}
        {render_support(page.corroboration, "No passed test")}
        {render_cited_by(page.cited_by, context.chips)}
    }
    .into_any()
}

fn render_details(
    card: &HypothesisCard,
    review: &HypothesisReview,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let rival = card.row.cause_against.map(|rival| ("Strongest rival", rival));
    let relations =
        card.row.relations.iter().map(|(relation, id)| (relation_label(*relation), *id));
    let related = relations
        .chain(rival)
        .map(|(label, id)| view! { <dt>{label}</dt> <dd>{named_item(id, chips)}</dd> });
    let badge = match review.role {
        Some(_) => render_status(card.status, review.role),
        None => status_badge(card.status),
    };
    view! {
        <div class="cluster">
            {badge} <span class="grow"></span>
            {can_write.then(|| [render_buttons(card), render_menu(card, review)])}
        </div>
        <div class="stack tight prose">{render_statement(card, review, chips, None)}</div>
        {render_tests(card, review, chips, can_write)}
        <dl class="properties">
            <dt>"Added"</dt> <dd>{short_time(card.row.noted)}</dd>
            {related.collect_view()}
            {render_earlier_texts(&card.earlier, chips)}
        </dl>
    }
    .into_any()
}

/// Rows of a property list.
pub(crate) fn render_earlier_texts(texts: &[text::Prose], chips: Signal<Chips>) -> AnyView {
    let row = |text: text::Prose| view! { <dt>"Before edit"</dt> <dd><s><InlineProse text chips/></s></dd> };
    texts.iter().cloned().map(row).collect_view().into_any()
}

fn relation_label(relation: Relation) -> &'static str {
    match relation {
        Relation::RivalOf => "Rival of",
        Relation::Subsumes => "Includes",
        Relation::Duplicates => "Duplicate of",
    }
}
