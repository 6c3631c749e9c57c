//! The dialog that adds an action, whether it is proposed, approved or already done.
//!
//! The style sheet shows only the fields of the chosen status.

use super::metric::{has_default_metric, render_metric_fields};
use crate::api::actions::forms::AddAction;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{RadioGroup, SelectField, TextAreaField, TextField, hidden, options};
use crate::ui::submission::Submission;
use ledger::id::{ActorId, HypothesisId};
use ledger::model::event::{Role, StatedOutcome};
use ledger::rules::titles::explanation_title;
use ledger::rules::{find_retraction_warning, is_candidate, root_cause};
use ledger::text::one_line;
use leptos::prelude::*;

/// About the width of the dialog. The ID after it tells similar hypotheses apart.
const MAX_OPTION_CHARS: usize = 70;

pub(super) fn build(request: &DialogRequest<'_>, is_done: bool) -> Dialog {
    let page = request.page;
    let mut statuses = if !page.can_decide() {
        options(&[("proposed", "Proposed, for the coordinator to approve")])
    } else if page.is_alone() {
        options(&[("approved", "To do")])
    } else {
        options(&[("approved", "Approved, to do now"), ("proposed", "Proposed, to decide later")])
    };
    statuses.extend(options(&[("done", "Already done")]));
    // Whoever would approve the action does not have to review their own words.
    let status = if is_done {
        "done"
    } else if page.coordinates() || page.can_decide() && page.is_alone() {
        "approved"
    } else {
        "proposed"
    };
    let status = status.to_owned();
    let assignee = render_assignee_field(request, None);
    let hypothesis = render_hypothesis_field(request);
    let metric = render_metric_fields(request, None, false);
    // Without a metric there is no verdict, so its fields are folded only if they have a default.
    let (asked_metric, folded_metric) =
        if has_default_metric(request.state) { (None, metric) } else { (metric, None) };
    let is_flagged = choose_hypothesis(request)
        .is_some_and(|id| find_retraction_warning(request.state, id.into()).is_some());
    let placeholder = "For example: roll back the last release";
    let form = view! {
        <DialogForm action={Submission::to::<AddAction>()} name="add-action" submit="Add action">
            <TextAreaField name="text" label="Describe the action" placeholder rows=2 required=true/>
            <RadioGroup name="status" label="Status" options=statuses value=status/>
            <div class="action-assignee">{assignee}</div>
            <div class="action-done"><TextField name="at" label="Time (UTC)" placeholder="Now"/></div>
            {asked_metric}
            <details class="more-options" open=is_flagged>
                <summary>"More options"</summary>
                <div class="stack">
                    <div class="columns action-done">{render_report_fields(String::new())}</div>
                    {hypothesis}
                    <TextAreaField name="how" label="Command or change (optional)" rows=1/>
                    {folded_metric}
                </div>
            </details>
        </DialogForm>
    };
    Dialog::new("Add action", form)
}

/// The time, performer and outcome. An empty `by` is the viewer.
pub(super) fn render_done_fields(by: String) -> AnyView {
    view! {
        <div class="columns">
            <TextField name="at" label="Time (UTC)" placeholder="Now"/>
            {render_report_fields(by)}
        </div>
    }
    .into_any()
}

fn render_report_fields(by: String) -> AnyView {
    view! {
        <TextField name="by" label="Done by" placeholder="You" value=by/>
        <SelectField name="outcome" label="Outcome" options=list_outcomes()/>
    }
    .into_any()
}

pub(super) fn list_outcomes() -> Vec<(String, String)> {
    let known = StatedOutcome::ALL.map(|outcome| (outcome.as_str(), outcome.label()));
    [options(&[("", "Not known yet")]), options(&known)].concat()
}

/// Offers the people who contribute. The only person in an incident gets the action unasked.
pub(super) fn render_assignee_field(
    request: &DialogRequest<'_>,
    current: Option<ActorId>,
) -> AnyView {
    let header = request.page.header.read_untracked();
    let others = header
        .members
        .iter()
        .filter(|(person, role)| *role != Role::Reader && !person.agent && !person.is_me);
    let others: Vec<(String, String)> =
        others.map(|(person, _)| (person.id.0.clone(), person.name.clone())).collect();
    let me = request.page.me().0;
    if others.is_empty() {
        return hidden("assignee", me);
    }
    let choices = [options(&[("", "Whoever takes it"), (&me, "You")]), others].concat();
    let value = current.map(|person| person.0).unwrap_or_default();
    view! { <SelectField name="assignee" label="Assignee" options=choices value/> }.into_any()
}

/// The hypothesis that the link names, or else the root cause.
fn choose_hypothesis(request: &DialogRequest<'_>) -> Option<HypothesisId> {
    request.parse("item").or_else(|| Some(root_cause(request.state)?.id))
}

/// `None` without candidates.
fn render_hypothesis_field(request: &DialogRequest<'_>) -> Option<AnyView> {
    let state = request.state;
    let chosen = choose_hypothesis(request);
    let mut choices = Vec::new();
    for hypothesis in state.hypotheses.values() {
        if chosen == Some(hypothesis.id) || is_candidate(state, hypothesis) {
            let title = one_line(&explanation_title(state, hypothesis), MAX_OPTION_CHARS);
            let is_flagged = find_retraction_warning(state, hypothesis.id.into()).is_some();
            let warning = if is_flagged { "(depends on a retracted claim) " } else { "" };
            let label = format!("{warning}{title} ({})", hypothesis.id);
            choices.push((hypothesis.id.to_string(), label));
        }
    }
    if choices.is_empty() {
        return None;
    }
    choices.insert(0, (String::new(), "No hypothesis".to_owned()));
    let value = chosen.map(|id| id.to_string()).unwrap_or_default();
    Some(
        view! { <SelectField name="hypothesis" label="Based on" options=choices value/> }
            .into_any(),
    )
}
