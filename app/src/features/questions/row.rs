//! A question in a list.

use super::forms::{list_actions, render_query_link, render_take_button};
use crate::features::note::composer::can_add;
use crate::layout::navigation::use_question_status;
use crate::ui::chip::{chip_list, id_chip, named_item};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::menu;
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use crate::ui::time::{time_ago, use_clock};
use ledger::model::event::QuestionEnd;
use leptos::prelude::*;
use views::chip::Chips;
use views::question::{QuestionRow, QuestionState};
use views::question_status::{QuestionStatus, StatusKind};

const UNREAD_WARNING_SECS: i64 = 5 * 60;

/// Without a `page`, the row has no menu.
pub(crate) fn render_question(
    page: Option<PageContext>,
    row: QuestionRow,
    chips: Signal<Chips>,
    is_selected: bool,
) -> AnyView {
    view! {
        <li class="row multiline question" aria-current=is_selected.then_some("true")>
            {render_question_content(page, row, chips)}
        </li>
    }
    .into_any()
}

/// The text and the menu, for a list that has its own kind of row.
pub(crate) fn render_question_content(
    page: Option<PageContext>,
    row: QuestionRow,
    chips: Signal<Chips>,
) -> AnyView {
    let actions = page.map(|page| menu("Actions for this question", list_actions(page, &row)));
    let query = page.and_then(|page| render_query_link(page, &row, "link"));
    let take = (row.can_take && page.is_some_and(can_add))
        .then(|| render_take_button(row.id.into(), "link"));
    let recipient = match &row.assignee {
        Some(person) => format!("Asked of {}, ", person.name),
        None => format!("Asked in {}, ", row.stream.name),
    };
    let find_status = use_question_status(row.id);
    let verdict = move || find_status().map(render_status);
    let progress = {
        let row = row.clone();
        move || match (find_status(), &row.state) {
            (None, _) | (_, QuestionState::Taken) => render_progress(&row, chips),
            (Some(_), QuestionState::Answered { finding }) => chip_list(*finding, chips),
            (Some(_), _) => ().into_any(),
        }
    };
    let prefix = reads_as_fact(&row).then_some("Check whether: ");
    // A verdict names the hypothesis itself.
    let refutes = row.refutes;
    let tests = move || {
        let id = refutes.filter(|_| find_status().is_none())?;
        Some(view! { <span>"Tests: " {named_item(id, chips)}</span> })
    };
    view! {
        <div class="grow">
            {verdict}
            <p class="question-text">{prefix} <InlineProse text=row.text chips/></p>
            <div class="cluster meta">
                <span>{recipient} {time_ago(row.asked.at)}</span>
                {tests}
                {progress}
                {take}
                {query}
                {id_chip(row.id)}
            </div>
        </div>
        {actions}
    }
    .into_any()
}

/// A test's verdict, or a dispute with its reason and the earlier answer.
pub(crate) fn render_status(question: QuestionStatus) -> AnyView {
    let (tone, symbol) = match question.kind {
        StatusKind::RulesOut => (Tone::Danger, Icon::Stop),
        StatusKind::Stands => (Tone::Success, Icon::Ok),
        StatusKind::Disputed => (Tone::Warning, Icon::Warn),
        StatusKind::Withdrawn => (Tone::Neutral, Icon::Undo),
        _ => (Tone::Warning, Icon::Ask),
    };
    let details = question.details.into_iter().map(|line| view! { <p class="meta">{line}</p> });
    view! {
        <div class="question-status">
            {status(tone, symbol, &question.label)} {details.collect_view()}
        </div>
    }
    .into_any()
}

/// A test may be worded as a statement, which must not be mistaken for an observation.
fn reads_as_fact(row: &QuestionRow) -> bool {
    row.refutes.is_some() && !row.text.0.ends_with('?')
}

fn render_progress(row: &QuestionRow, chips: Signal<Chips>) -> AnyView {
    match &row.state {
        // Only a stream's page marks a question as seen, and an assignee may have no stream.
        QuestionState::Unseen | QuestionState::Seen if row.assignee.is_some() => {
            "Not taken yet".into_any()
        }
        QuestionState::Unseen => {
            let (clock, deadline) = (use_clock(), row.asked.at.plus_secs(UNREAD_WARNING_SECS));
            let is_overdue = Memo::new(move |_| clock.get() > deadline);
            (move || is_overdue.get().then(|| status(Tone::Warning, Icon::Warn, "Unread")))
                .into_any()
        }
        QuestionState::Seen => reads_as_fact(row).then_some("Not answered yet").into_any(),
        QuestionState::Taken => row
            .taken
            .as_ref()
            .map(|taken| status(Tone::Info, Icon::Person, &format!("{} is on it", taken.by.name)))
            .into_any(),
        QuestionState::Answered { .. } if row.has_statement => {
            status(Tone::Neutral, Icon::Person, "Answered without evidence")
        }
        QuestionState::Answered { finding } => {
            (status(Tone::Success, Icon::Ok, "Answered"), chip_list(*finding, chips)).into_any()
        }
        QuestionState::Closed { how, why, .. } => {
            (status(Tone::Neutral, Icon::Check, resolution_label(*how)), why.clone()).into_any()
        }
    }
}

pub fn resolution_label(resolution: QuestionEnd) -> &'static str {
    match resolution {
        QuestionEnd::Answered => "Answered",
        QuestionEnd::Unproven => "Inconclusive",
        QuestionEnd::CouldNotLook => "Cannot tell from this source",
    }
}
