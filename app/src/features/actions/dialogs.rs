//! Dialogs that review, assign, complete and measure actions.

use super::add::{self, list_outcomes, render_assignee_field, render_done_fields};
use super::metric::render_metric_fields;
use crate::api::actions::forms::{AddAction, AssignAction, ChooseChart, ReviewAction};
use crate::api::actions::{CorrectAction, RecordAction, ReportOutcome};
use crate::api::write::RunQuery;
use crate::features::hypotheses::dialogs::edit_text;
use crate::live::live_view;
use crate::ui::cautions::PageCautions;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{RadioGroup, TextAreaField, TextField, hidden, options};
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::id::{ActionId, AnyId, TimelineEntryId};
use ledger::model::event::StatedOutcome;
use ledger::model::state::{Action, State};
use ledger::rules::find_retraction_warning;
use ledger::text::{escape_markdown, one_line};
use leptos::prelude::*;
use views::action::action_page;
use views::chip::chip;

/// Of a timeline entry, which can be a whole log line, that becomes an action.
const MAX_TEXT_CHARS: usize = 400;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let state = request.state;
    let item = request.parse::<ActionId>("item").and_then(|id| state.actions.get(&id));
    let item: Option<&Action> = item.map(AsRef::as_ref);
    Some(match request.name {
        "new-action" => add::build(request, false),
        "log-action" => match item {
            Some(proposal) => mark_done(request, proposal),
            None => add::build(request, true),
        },
        "edit-action" => edit_text(state, item?.id.into(), "Action", item?.text.clone()),
        "decide-action" => review(request, item?),
        "assign-action" => assign(request, item?),
        "action-time" => correct_time(item?.id, item?.done.as_ref()?.at),
        "action-outcome" => report_outcome(state, item?.id),
        "choose-metric" | "measure-action" => choose_metric(request, item?),
        "measure-change" => measure_change(request)?,
        "compare-metric" => compare_metric(request, item?.id)?,
        _ => return None,
    })
}

/// For an action that was done earlier, by someone else or with another command.
fn mark_done(request: &DialogRequest<'_>, proposal: &Action) -> Dialog {
    let id = proposal.id;
    let assignee = request.state.assignee(id).map(|assignment| assignment.person);
    let someone_else = assignee.filter(|person| *person != request.page.me());
    let by = someone_else.and_then(|person| request.names.0.get(&person));
    let fields = render_done_fields(by.map(|known| known.name.clone()).unwrap_or_default());
    let description = render_description(request.state, proposal);
    let command = proposal.command.clone();
    let has_metric = proposal.expects.is_some();
    let action = Submission::to::<RecordAction>();
    let form = view! {
        <DialogForm action name=format!("log{id}") submit="Mark done">
            {hidden("action", id)} {hidden("measure", has_metric)} {description} {fields}
            <TextAreaField name="how" label="Command or change (optional)" value=command rows=1/>
        </DialogForm>
    };
    Dialog::new(format!("Mark {id} done"), form)
}

fn review(request: &DialogRequest<'_>, proposal: &Action) -> Dialog {
    let id = proposal.id;
    let description = render_description(request.state, proposal);
    let command = proposal.command.clone();
    let decisions = options(&[("true", "Approve"), ("false", "Decline")]);
    let value = request.param("approve").unwrap_or_default().to_owned();
    let current = request.state.assignee(id).map(|assignment| assignment.person);
    let shown = current.clone().map(|person| person.0).unwrap_or_default();
    let assignee = render_assignee_field(request, current);
    let action = Submission::to::<ReviewAction>();
    let form = view! {
        <DialogForm action name=format!("decide-{id}") submit="Save decision">
            {hidden("action", id)} {hidden("shown_assignee", shown)} {description}
            {(!command.is_empty()).then(|| view! { <pre class="code">{command}</pre> })}
            <RadioGroup name="approve" label="Decision" options=decisions value/>
            <div class="action-assignee">{assignee}</div>
            <TextField name="why" label="Reason" hint="Required when declining."/>
        </DialogForm>
    };
    Dialog::new(format!("Review {id}"), form)
}

fn assign(request: &DialogRequest<'_>, proposal: &Action) -> Dialog {
    let id = proposal.id;
    let description = render_description(request.state, proposal);
    let current = request.state.assignee(id).map(|assignment| assignment.person);
    let assignee = render_assignee_field(request, current);
    let action = Submission::to::<AssignAction>();
    let form = view! {
        <DialogForm action name=format!("assign-{id}") submit="Assign">
            {hidden("action", id)} {description} {assignee}
        </DialogForm>
    };
    Dialog::new(format!("Assign {id}"), form)
}

/// The whole text, and what speaks against its basis, also if that arrives while the dialog is open.
fn render_description(state: &State, action: &Action) -> AnyView {
    let id = action.id;
    let text = one_line(&action.text, usize::MAX);
    let cautions = PageCautions::current();
    let retractions = live_view(describe_retractions(state, id), move |incident| {
        Some(describe_retractions(&incident.state, id))
    });
    let warning = move || {
        let warning = cautions.find_retraction_warning(id.into())?;
        Some(notice(Tone::Warning, view! { <b>{warning}</b> " " {retractions.get().join(" ")} }))
    };
    view! { <p class="prose">{text}</p> {warning} }.into_any()
}

fn describe_retractions(state: &State, id: ActionId) -> Vec<String> {
    let claims = find_retraction_warning(state, id.into()).map(|warning| warning.list_claims());
    let describe = |claim: AnyId| {
        let text = chip(state, claim)?.text;
        let reason = one_line(&state.retraction_of(claim)?.why, usize::MAX);
        Some(format!("{claim}, “{text}”, was retracted: {reason}"))
    };
    claims.unwrap_or_default().into_iter().filter_map(describe).collect()
}

fn correct_time(id: ActionId, at: Micros) -> Dialog {
    let action = Submission::to::<CorrectAction>();
    let hint = "The effect must be measured again afterwards.";
    let form = view! {
        <DialogForm action name=format!("correct-{id}") submit="Save">
            {hidden("action", id)}
            <TextField name="at" label="Time (UTC)" value=at.day_time() hint required=true/>
        </DialogForm>
    };
    Dialog::new(format!("Correct the time of {id}"), form)
}

fn report_outcome(state: &State, id: ActionId) -> Dialog {
    let outcome = state.stated_outcome(id).map_or("", StatedOutcome::as_str).to_owned();
    let note = state.outcome_note(id).unwrap_or_default().to_owned();
    let action = Submission::to::<ReportOutcome>();
    let form = view! {
        <DialogForm action name=format!("outcome-{id}") submit="Save">
            {hidden("action", id)}
            <RadioGroup name="outcome" label="Outcome" options=list_outcomes() value=outcome/>
            <TextField name="note" label="How do you know? (optional)" value=note/>
        </DialogForm>
    };
    Dialog::new(format!("Report the outcome of {id}"), form)
}

fn choose_metric(request: &DialogRequest<'_>, item: &Action) -> Dialog {
    let id = item.id;
    let title = format!("Measure the effect of {id}");
    let current = item.expects.as_ref().map(|(_, effect)| effect);
    let Some(fields) = render_metric_fields(request, current, true) else {
        let message = notice(Tone::Info, "Measuring needs a stream with a Prometheus source.");
        return Dialog::new(title, view! { <div class="card-body">{message}</div> });
    };
    let submit = if item.done.is_some() { "Measure" } else { "Save" };
    let form = view! {
        <DialogForm action={Submission::to::<ChooseChart>()} name=format!("metric-{id}") submit>
            {hidden("action", id)} {fields}
        </DialogForm>
    };
    Dialog::new(title, form)
}

/// For a detected change, which the link describes, or for a timeline entry.
fn measure_change(request: &DialogRequest<'_>) -> Option<Dialog> {
    let entry =
        request.parse::<TimelineEntryId>("item").and_then(|id| request.state.moments.get(&id));
    let (text, at) = match entry {
        Some(entry) => {
            let text = escape_markdown(&one_line(&entry.text, MAX_TEXT_CHARS));
            (format!("{text} ({})", entry.id), entry.occurred.at.day_time())
        }
        None => (request.param("text")?.to_owned(), request.param("time")?.to_owned()),
    };
    let fields = render_metric_fields(request, None, true);
    let submit = if fields.is_some() { "Measure" } else { "Log action" };
    let action = Submission::to::<AddAction>();
    let entry = entry.map(|entry| entry.id);
    let form = view! {
        <DialogForm action name="measure-change" submit>
            {hidden("status", "done")} {entry.map(|id| hidden("entry", id))}
            <TextField name="text" label="What was done?" value=text required=true/>
            <div class="columns">
                <TextField name="at" label="Time (UTC)" value=at required=true/>
                <TextField name="by" label="Done by" placeholder="You"/>
            </div>
            {fields}
        </DialogForm>
    };
    Some(Dialog::new("Measure effect", form))
}

/// Runs one query across both windows, which makes it appear among the action's other metrics.
fn compare_metric(request: &DialogRequest<'_>, id: ActionId) -> Option<Dialog> {
    let row = action_page(request.state, request.names, &request.page.me(), id)?.row.effect?;
    let ((before, after), stream) = (row.windows?, row.effect.stream.0);
    let measured = row.measured.and_then(|(before, _)| request.state.find_run(before.evidence));
    let spec = measured.map_or(&row.effect.ask, |run| &run.query.ask);
    let step_secs = spec.step_secs()?;
    let action = Submission::to::<RunQuery>();
    let response = move || Some(action.value.get()?.ok()?.message());
    let form = view! {
        <DialogForm action name=format!("compare-{id}") submit="Run">
            {hidden("stream", stream)} {hidden("language", "promql")} {hidden("step", step_secs)}
            {hidden("from", before.start.rfc3339())} {hidden("to", after.end.rfc3339())}
            <TextField name="text" label="Metric" placeholder="PromQL" required=true is_query=true/>
            <p class="meta" role="status">{response}</p>
        </DialogForm>
    };
    Some(Dialog::new("Compare another metric", form))
}
