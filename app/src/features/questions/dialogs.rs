//! Dialogs for asking, answering, reassigning, closing and withdrawing questions.

use super::row::{render_status, resolution_label};
use crate::api::hypotheses::{AnnotateItem, LookFor};
use crate::api::recipient::format_person;
use crate::api::write::{AnswerQuestion, AskQuestion, CloseQuestion, ReassignQuestion};
use crate::features::findings::test_result::render_test_result;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{RadioGroup, SelectField, TextAreaField, TextField, hidden};
use crate::ui::icon::Icon;
use crate::ui::numbers::number_hints;
use crate::ui::picker::ItemPicker;
use crate::ui::status::empty_state;
use crate::ui::submission::Submission;
use ledger::access::solo::is_idle_opener;
use ledger::id::QuestionId;
use ledger::model::event::{QuestionEnd, Role};
use ledger::model::state::Question;
use ledger::text::one_line;
use leptos::prelude::*;
use views::question_status::find_status;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let build: fn(&DialogRequest<'_>, &Question) -> Dialog = match request.name {
        "ask" => return Some(Dialog::new("Ask a question", ask(request))),
        "answer" => answer,
        "reassign" => reassign,
        "close-question" => close,
        "withdraw-question" => withdraw,
        _ => return None,
    };
    let id: QuestionId = request.parse("item")?;
    Some(build(request, request.state.questions.get(&id)?))
}

/// The streams and then the people, as options. Empty without a stream in which to file a question.
pub(crate) fn list_recipients(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let streams = list_streams(request);
    if streams.is_empty() { streams } else { [streams, list_people(request)].concat() }
}

/// The people who can answer, by name. An agent is asked through its stream.
fn list_people(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let mut choices = Vec::new();
    for (id, member) in &request.state.members {
        let Some(known) = request.names.0.get(id) else { continue };
        if member.role != Role::Reader && !known.agent && !is_idle_opener(request.state, id) {
            let suffix = if known.by_link { " (guest)" } else { "" };
            choices.push((format_person(id), format!("{}{suffix}", known.name)));
        }
    }
    choices.sort_by(|(_, first), (_, second)| first.cmp(second));
    choices
}

/// Each stream with who would get a question: `Metrics (Max)`, `Logs (no owner)`.
fn list_streams(request: &DialogRequest<'_>) -> Vec<(String, String)> {
    let mut choices = Vec::new();
    for stream in &request.state.streams {
        let owner = match &stream.owner {
            Some(id) => request.names.0.get(id).map_or(id.0.as_str(), |known| known.name.as_str()),
            None => "no owner",
        };
        choices.push((stream.key.0.clone(), format!("{} ({owner})", stream.name)));
    }
    choices
}

fn ask(request: &DialogRequest<'_>) -> AnyView {
    let options = list_recipients(request);
    if options.is_empty() {
        let add = dialog_button("Add stream", "button", "add-stream", &[]);
        return empty_state(
            Icon::Ask,
            "No streams yet",
            "Questions are filed in a stream.",
            Some(add),
        );
    }
    let [text, stream, from, to] = ["text", "stream", "from", "to"]
        .map(|name| request.param(name).unwrap_or_default().to_owned());
    let has_range = !from.is_empty();
    view! {
        <DialogForm action={Submission::to::<AskQuestion>()} name="ask" submit="Ask">
            <TextAreaField name="text" label="Question" value=text required=true/>
            <SelectField name="stream" label="Send to" options value=stream/>
            <details open=has_range>
                <summary class="meta">"Time range, component and metric"</summary>
                <div class="tiles">
                    <TextField name="from" label="From (UTC)" value=from/>
                    <TextField name="to" label="To (UTC)" value=to placeholder="now"/>
                    <TextField name="component" label="Component"/>
                    <TextField name="metric" label="Metric"/>
                </div>
            </details>
        </DialogForm>
    }
    .into_any()
}

/// The question's text, and its ID as a form field.
fn render_subject(question: &Question) -> AnyView {
    let prefix = question.refutes.map(|_| "Check whether: ");
    let text = one_line(&question.text, usize::MAX);
    view! { {hidden("question", question.id)} <p class="prose">{prefix} {text}</p> }.into_any()
}

fn answer(request: &DialogRequest<'_>, question: &Question) -> Dialog {
    let (id, state) = (question.id, request.state);
    let condition = one_line(&question.text, usize::MAX);
    let verdict = question.refutes.map(|tested| render_test_result("observed", tested, &condition));
    let is_test = verdict.is_some();
    // The choice of a test's result quotes the test.
    let subject = if is_test { hidden("question", id) } else { render_subject(question) };
    let action =
        if is_test { Submission::to::<LookFor>() } else { Submission::to::<AnswerQuestion>() };
    // A disputed answer must not be repeated with the same evidence by default.
    let disputed = state.dispute(id).map_or(0, |dispute| dispute.stamp.seq);
    let latest = state.evidence.values().rfind(|record| {
        record.question == Some(id)
            && record.executed_at().is_some()
            && record.recorded.seq > disputed
    });
    let status = find_status(state, request.names, question).map(render_status);
    let value = request
        .param("evidence")
        .map(str::to_owned)
        .or(latest.map(|record| record.id.to_string()))
        .unwrap_or_default();
    let label = if is_test {
        "Evidence (without it, the test is inconclusive)"
    } else {
        "Finding or evidence (optional)"
    };
    let hint = "Without evidence, it is saved as your statement. Leave it empty to use the words of a chosen finding.";
    let form = view! {
        <DialogForm action name=format!("answer-{id}") submit="Answer">
            {subject}
            {status}
            {verdict}
            <ItemPicker name="evidence" label kinds="EF" value/>
            <TextAreaField name="text" label="Answer" hint rows=2/>
            {number_hints()}
        </DialogForm>
    };
    let title =
        if question.refutes.is_some() { "Record the test's result" } else { "Answer the question" };
    Dialog::new(title, form)
}

fn reassign(request: &DialogRequest<'_>, question: &Question) -> Dialog {
    let (id, subject) = (question.id, render_subject(question));
    let holder = request.state.find_personal_answerer(question).map(format_person);
    let current = holder.as_ref().unwrap_or(&question.stream.0);
    // Only the coordinator moves a question to another stream. Others can return it to its own.
    let coordinates = untrack(|| request.page.can_decide());
    let mut options = list_streams(request);
    options.retain(|(key, _)| coordinates || *key == question.stream.0);
    options.extend(list_people(request));
    options.retain(|(value, _)| value != current);
    let action = Submission::to::<ReassignQuestion>();
    let form = view! {
        <DialogForm action name=format!("reassign-{id}") submit="Reassign">
            {subject}
            <SelectField name="stream" label="Send to" options/>
        </DialogForm>
    };
    Dialog::new("Reassign the question", form)
}

fn close(request: &DialogRequest<'_>, question: &Question) -> Dialog {
    let (id, subject) = (question.id, render_subject(question));
    let is_unanswered = request.state.is_open(question);
    let options: Vec<_> = [
        ("answered", QuestionEnd::Answered),
        ("unproven", QuestionEnd::Unproven),
        ("could_not_look", QuestionEnd::CouldNotLook),
    ]
    .into_iter()
    .filter(|(_, resolution)| !is_unanswered || *resolution != QuestionEnd::Answered)
    .map(|(value, resolution)| (value.to_owned(), resolution_label(resolution).to_owned()))
    .collect();
    let withdraw = request.state.is_open(question).then(|| {
        let item = id.to_string();
        let text = "No longer needed? Withdraw it";
        view! { <p>{dialog_button(text, "link", "withdraw-question", &[("item", &item)])}</p> }
    });
    let action = Submission::to::<CloseQuestion>();
    let form = view! {
        <DialogForm action name=format!("close-{id}") submit="Close question">
            {subject}
            <RadioGroup name="how" label="Resolution" options value="answered"/>
            {withdraw}
            <TextAreaField
                name="why"
                label="Reason"
                hint="What did you check, and what would you need to answer it?"
                required=is_unanswered
            />
        </DialogForm>
    };
    Dialog::new("Close the question", form)
}

fn withdraw(_: &DialogRequest<'_>, question: &Question) -> Dialog {
    let id = question.id;
    let text = one_line(&question.text, usize::MAX);
    let action = Submission::to::<AnnotateItem>();
    let form = view! {
        <DialogForm action name=format!("withdraw-{id}") submit="Withdraw">
            {hidden("item", id)}
            {hidden("attribute", "withdrawn")}
            <p class="prose">{text}</p>
            <TextField name="value" label="Reason" value="No longer needed." required=true/>
        </DialogForm>
    };
    Dialog::new("Withdraw the question", form)
}
