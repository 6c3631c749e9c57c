//! A hypothesis as a list row and on its own page.

use super::summary::{status_badge, status_label};
use super::test_results::render_tests;
use crate::live::live_view;
use crate::ui::chip::{Chip, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::item::annotations::render_corroboration;
use crate::ui::item::details::render_cited_by;
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::reactive::For;
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::event::Relation;
use ledger::id::HypothesisId;
use ledger::rules::HypothesisState;
use ledger::text::{self, one_line};
use ledger::view::chip::Chips;
use ledger::view::hypothesis::{HypothesisPage, NextQuestion, NextQuestionReason};
use ledger::view::hypothesis_board::{HypothesisCard, HypothesisStatus, hypothesis_board};
use leptos::prelude::*;

/// A longer text is shortened for the heading and repeated in full below it.
const MAX_HEADING_CHARS: usize = 120;

pub fn render_state_badge(state: HypothesisState) -> impl IntoView {
    status_label(state.into())
}

/// The recommended next test.
pub fn next_view(next: NextQuestion, chips: Signal<Chips>) -> impl IntoView {
    let reason = match next.why {
        NextQuestionReason::Splits { pairs, of } => {
            format!("Separates {pairs} of {of} pairs of hypotheses")
        }
        NextQuestionReason::OldestRefuter { hypothesis } => {
            format!("Oldest unanswered test for {hypothesis}")
        }
    };
    let prefix = if next.text.0.ends_with('?') { "" } else { "Check whether: " };
    let text = format!(" {prefix}{}", one_line(&next.text.0, 80));
    view! { <span class="meta" title=reason>"Next test: " <Chip id=next.question chips/> {text}</span> }
}

/// Groups hypotheses by status. `cards` must be in display order.
#[component]
pub(crate) fn HypothesisList(cards: Memo<Vec<HypothesisCard>>) -> impl IntoView {
    let statuses = move || {
        let mut statuses: Vec<_> = cards.read().iter().map(|card| card.status).collect();
        statuses.dedup();
        statuses
    };
    let group = move |status: HypothesisStatus| {
        let ids = move || -> Vec<_> {
            cards
                .read()
                .iter()
                .filter(|card| card.status == status)
                .map(|card| card.row.id)
                .collect()
        };
        view! {
            <h2 class="group-header">
                {status_label(status)} " " <span class="meta">{move || ids().len()}</span>
            </h2>
            <For each=ids key=|id| *id let:id><Row id cards/></For>
        }
    };
    view! { <For each=statuses key=|status| *status children=group/> }
}

#[component]
fn Row(id: HypothesisId, cards: Memo<Vec<HypothesisCard>>) -> impl IntoView {
    let context = expect_context::<StreamContext>();
    let card = Memo::new(move |_| cards.read().iter().find(|card| card.row.id == id).cloned());
    move || card.get().map(|card| render_row(&card, context.chips, !context.reads_only.get()))
}

pub(crate) fn render_row(card: &HypothesisCard, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let (id, status) = (card.row.id, card.status);
    let class = match status {
        _ if status.is_best() => "row hypothesis leading",
        HypothesisStatus::RuledOut | HypothesisStatus::Retracted => "row hypothesis ruled-out",
        _ => "row hypothesis",
    };
    let has_buttons = matches!(status, HypothesisStatus::Leading | HypothesisStatus::Hunch);
    view! {
        <article class=class id=id.to_string() aria-label=id.to_string()>
            {id_chip(id)}
            <div>
                {render_statement(card, chips)}
                {(can_write && has_buttons).then(|| render_buttons(card))}
            </div>
            {render_tests(card, chips, can_write)}
            {can_write.then(|| render_menu(card))}
        </article>
    }
    .into_any()
}

fn render_statement(card: &HypothesisCard, chips: Signal<Chips>) -> AnyView {
    let row = card.row.clone();
    let is_long = row.text.0.contains('\n') || row.text.0.chars().count() > MAX_HEADING_CHARS;
    let title = card.title.clone().or_else(|| is_long.then(|| one_line(&row.text.0, 60)));
    let statement = match title {
        Some(title) => view! { <h3>{title}</h3> <Prose text=row.text chips/> }.into_any(),
        None => view! { <h3><InlineProse text=row.text chips/></h3> }.into_any(),
    };
    view! {
        {statement}
        {row.demoted.map(|text| view! { <p><InlineProse text chips/></p> })}
        {row.fallen.map(|retraction| render_retraction(retraction, chips))}
        {row.marked.map(|warning| render_retraction_warning(row.id, warning, chips))}
    }
    .into_any()
}

/// The label and dialog of each way to change the status.
fn decisions(status: HypothesisStatus) -> &'static [(&'static str, &'static str)] {
    const RULE_OUT: (&str, &str) = ("Rule out", "rule-out");
    match status {
        HypothesisStatus::Hunch => &[("Add a test", "new-hypothesis")],
        HypothesisStatus::RootCause => &[RULE_OUT],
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

fn render_menu(card: &HypothesisCard) -> AnyView {
    let id = card.row.id;
    if card.status == HypothesisStatus::Retracted {
        return ().into_any();
    }
    let item = |text: &str, dialog: &str| MenuItem::item_dialog(text, dialog, id);
    let mut items = vec![item("Edit", "edit-hypothesis")];
    items.extend(decisions(card.status).iter().map(|(text, dialog)| item(text, dialog)));
    if card.status != HypothesisStatus::Hunch {
        items.extend(card.row.demoted.is_none().then(|| item("Mark as trigger only", "demote")));
        items.extend([
            item("Add a test", "add-test"),
            item("Add a prediction", "new-prediction"),
            item("Link to another hypothesis", "relate"),
        ]);
    }
    items.push(item("Retract…", "retract").danger());
    menu(&format!("Actions for {id}"), items)
}

/// The body of a hypothesis's page and drawer.
pub fn hypothesis_page(page: HypothesisPage, context: StreamContext) -> AnyView {
    let (id, me) = (page.row.id, context.actor.get_value());
    let current = live_view((HypothesisCard::from(page.row), page.chips), move |live| {
        let board = hypothesis_board(&live.state, &live.names, &me);
        Some((board.cards.into_iter().find(|card| card.row.id == id)?, board.page.chips))
    });
    let chips = Signal::from(Memo::new(move |_| current.read().1.clone()));
    let card = Memo::new(move |_| current.read().0.clone());
    view! {
        {move || render_details(&card.get(), chips, !context.reads_only.get())}
        {render_corroboration(page.corroboration)}
        {render_cited_by(page.cited_by, context.chips)}
    }
    .into_any()
}

fn render_details(card: &HypothesisCard, chips: Signal<Chips>, can_write: bool) -> AnyView {
    let rival = card.row.cause_against.map(|rival| ("Strongest rival", rival));
    let relations =
        card.row.relations.iter().map(|(relation, id)| (relation_label(*relation), *id));
    let related = relations
        .chain(rival)
        .map(|(label, id)| view! { <dt>{label}</dt> <dd><Chip id chips/></dd> });
    view! {
        <div class="cluster">
            {status_badge(card.status)} <span class="grow"></span>
            {can_write.then(|| [render_buttons(card), render_menu(card)])}
        </div>
        <div class="stack tight prose">{render_statement(card, chips)}</div>
        {render_tests(card, chips, can_write)}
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
