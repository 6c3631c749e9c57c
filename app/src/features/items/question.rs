//! A question with its answers and queries.

use crate::features::query::history::render_runs;
use crate::features::questions::forms::QuestionForms;
use crate::features::questions::row::{render_status, resolution_label};
use crate::layout::navigation::use_question_status;
use crate::live::live_view;
use crate::ui::chip::named_item;
use crate::ui::dialog::dialog_button;
use crate::ui::item::context::can_write;
use crate::ui::item::details::{
    Properties, render_evidence_list, render_item_list, render_section, stream_link,
};
use crate::ui::list::CollectView;
use crate::ui::numbers::checked_prose;
use crate::ui::prose::Prose;
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::QuestionId;
use ledger::text::one_line;
use leptos::prelude::*;
use views::chip::Chips;
use views::question::{AnswerView, QuestionPage, QuestionRow, QuestionState};
use views::question_status::{StatusKind, list_verdicts};

pub fn render_question_page(page: QuestionPage, context: StreamContext) -> AnyView {
    let (row, chips) = (page.row, context.chips);
    let (id, text) = (row.id, row.text.clone());
    let expected = render_expected(&row, chips);
    let properties = {
        let row = row.clone();
        move || render_properties(&row, chips)
    };
    // A test is worded as an observation, which must not be mistaken for a fact.
    let test = (row.refutes.is_some() && !text.0.ends_with('?'))
        .then(|| view! { <p class="meta">"Check whether:"</p> });
    let find_status = use_question_status(id);
    // While the dispute is open, the status gives its reason.
    let dispute = live_view(None, move |live| {
        let is_open = live.state.is_open(live.state.questions.get(&id)?);
        let dispute = if is_open { None } else { live.state.dispute(id) };
        Some(dispute.map(|dispute| one_line(&dispute.text, usize::MAX)))
    });
    let verdicts = live_view(Vec::new(), move |live| Some(list_verdicts(&live.state, id)));
    let dispute = move || Some(notice(Tone::Warning, ("A result was disputed: ", dispute.get()?)));
    let answers = page.answers.into_iter().enumerate().map(|(index, answer)| {
        let verdict = move || Some(view! { <p><b>{verdicts.read().get(index)?.clone()}</b></p> });
        render_answer(id, verdict.into_any(), answer, chips)
    });
    let runs = page.chain.map(|chain| {
        let rows = render_runs(std::iter::once(chain.latest).chain(chain.earlier).collect(), chips);
        render_section("Queries", view! { <div class="item-list scroll-box">{rows}</div> })
    });
    view! {
        <div class="stack">
            {move || find_status().map(render_status)}
            <div class="claim">{test} <Prose text chips/></div>
            {properties}
            {dispute}
            <QuestionForms id row=Signal::stored(Some(row))/>
        </div>
        {answers.collect_view()}
        {expected}
        {runs}
    }
    .into_any()
}

fn render_properties(row: &QuestionRow, chips: Signal<Chips>) -> AnyView {
    let state = match (&row.state, &row.taken) {
        (QuestionState::Closed { how, .. }, _) => format!("Closed: {}", resolution_label(*how)),
        (QuestionState::Answered { .. }, _) if row.has_statement => {
            "Answered without evidence".to_owned()
        }
        (QuestionState::Answered { .. }, _) => "Answered".to_owned(),
        (_, Some(taken)) => format!("In progress ({})", taken.by.name),
        (QuestionState::Unseen, None) => "New".to_owned(),
        (_, None) => "Not answered yet".to_owned(),
    };
    let mut list = Properties::default();
    // A verdict, dispute or withdrawal is shown above the question instead.
    let status = use_question_status(row.id)().map(|status| status.kind);
    if status.is_none() || (row.is_closed() && status != Some(StatusKind::Withdrawn)) {
        list.add("Status", state);
        if let QuestionState::Closed { why, .. } = &row.state {
            list.add("Reason", why);
        }
    }
    if let Some(id) = row.refutes {
        list.add_view("Tests", named_item(id, chips));
    }
    list.add("Asked of", row.assignee.as_ref().map_or("", |person| person.name.as_str()));
    list.add_view("Stream", stream_link(&row.stream));
    list.add_view("Asked by", (row.asked.by.name.clone(), ", ", short_time(row.asked.at)));
    list.add("Time range", row.window.map(|window| window.text()).unwrap_or_default());
    list.add("Component", row.component.clone().unwrap_or_default());
    list.add("Metric", row.metric.clone().unwrap_or_default());
    list.render()
}

/// The answer that each hypothesis predicts.
fn render_expected(row: &QuestionRow, chips: Signal<Chips>) -> Option<AnyView> {
    let add = (!row.is_closed() && can_write()).then(|| {
        let link = dialog_button(
            "Add an expected answer",
            "link",
            "expect-answer",
            &[("item", &row.id.to_string())],
        );
        view! { <div>{link}</div> }
    });
    let rows = (row.expected.iter().cloned()).map(
        |(id, answer)| view! { <p>{named_item(id, chips)} <br/> "If it holds: " {answer}</p> },
    );
    (add.is_some() || !row.expected.is_empty())
        .then(|| render_section("Expected answers", (rows.collect_view(), add)))
}

fn render_answer(
    question: QuestionId,
    verdict: AnyView,
    answer: AnswerView,
    chips: Signal<Chips>,
) -> AnyView {
    let AnswerView { by, finding, text, evidence, is_statement } = answer;
    let author = if is_statement {
        format!("Stated by {}, without evidence", by.by.name)
    } else {
        by.by.name
    };
    let content = view! {
        {verdict}
        <p class="meta">{author} ", " {short_time(by.at)}</p>
        {(!text.0.is_empty()).then(|| checked_prose(text, &[question.into()], chips))}
        {finding.map(|id| render_item_list(&[id.into()], chips))}
        {(!evidence.is_empty()).then(|| render_evidence_list(question, evidence, chips))}
    };
    render_section("Answer", content)
}
