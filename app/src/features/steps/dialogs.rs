//! The editor of the steps.

use crate::api::steps::WriteSteps;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{Checkbox, hidden, options, render_options, with_label};
use crate::ui::form::name_form;
use crate::ui::list::CollectView;
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::id::HypothesisId;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::steps::rows::draft_steps;
use ledger::rules::steps::{Step, StepRole};
use ledger::text::headline;
use leptos::prelude::*;
use views::hypothesis_review::review_hypothesis;

const MAX_CHOICE_CHARS: usize = 50;
/// This many steps can be added at once. CSS shows each blank row once the one above is filled.
const BLANK_ROWS: usize = 7;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: HypothesisId = request.parse("item").filter(|_| request.name == "steps")?;
    let steps = list_initial_steps(request.state, request.state.hypotheses.get(&id)?);
    let findings = list_findings(request.state, &steps);
    let count = steps.len() + BLANK_ROWS;
    let rows = (0..count).map(|index| render_step(index, count, &steps, &findings));
    let rows = rows.collect_view();
    let form = view! {
        <DialogForm action={Submission::to::<WriteSteps>()} name=format!("steps-{id}") submit="Save">
            {hidden("hypothesis", id)}
            <p class="meta">"A step without text and finding is left out."</p>
            {rows}
        </DialogForm>
    };
    Some(Dialog::new(format!("Steps of {id}"), form).wide())
}

/// The written steps. Until there are some, the draft from the timeline is followed by each other
/// finding that supports the hypothesis, oldest first. Those start as effects, which claim no cause.
fn list_initial_steps(state: &State, hypothesis: &Hypothesis) -> Vec<Step> {
    let mut steps = draft_steps(state, hypothesis);
    if !state.steps(hypothesis.id).is_empty() {
        return steps;
    }
    let mut linked = review_hypothesis(state, hypothesis).findings;
    linked.retain(|finding| !finding.rules_out && !finding.is_retracted);
    linked.sort_by_key(|finding| finding.id);
    for finding in linked {
        if steps.iter().all(|step| step.finding != Some(finding.id)) {
            steps.push(Step::new(StepRole::Effect, None, Some(finding.id), ""));
        }
    }
    steps
}

/// A retracted finding is offered only if a step still has it.
fn list_findings(state: &State, steps: &[Step]) -> Vec<(String, String)> {
    let mut choices = options(&[("", "No evidence yet")]);
    for finding in state.findings.values() {
        let id = finding.id;
        let text = match state.retraction_of(id) {
            None => headline(state.title(id).unwrap_or(&finding.text), MAX_CHOICE_CHARS),
            Some(_) if steps.iter().any(|step| step.finding == Some(id)) => {
                "(retracted)".to_owned()
            }
            Some(_) => continue,
        };
        choices.push((id.to_string(), format!("{id} {text}")));
    }
    choices
}

/// Names a row by its content, so that a draft finds its step after a colleague has added another.
fn identify_row(steps: &[Step], index: usize) -> String {
    let Some(step) = steps.get(index) else { return format!("new-{}", index - steps.len()) };
    let name =
        |step: &Step| step.finding.map_or_else(|| name_form("text", &step.text), String::from);
    let own = name(step);
    let namesakes = steps.iter().take(index).filter(|earlier| name(earlier) == own).count();
    format!("{own}-{namesakes}")
}

fn render_step(
    index: usize,
    count: usize,
    steps: &[Step],
    findings: &[(String, String)],
) -> AnyView {
    let (step, row) = (steps.get(index), identify_row(steps, index));
    let name = |field: &str| format!("steps[{index}][{field}]");
    let select = |field: &str, label: &str, choices: Vec<(String, String)>, value: &str| {
        let choices = render_options(choices, value);
        let control = view! { <select class="input" name=name(field)>{choices}</select> };
        with_label(label.to_owned(), String::new(), control.into_any())
    };
    let input = |field: &str, label: &str, value: String, hint: &'static str| {
        let control = view! {
            <input class="input" name=name(field) value=value placeholder=hint autocomplete="off"/>
        };
        with_label(label.to_owned(), String::new(), control.into_any())
    };
    let number = (index + 1).to_string();
    let positions = (1..=count).map(|position| (position.to_string(), position.to_string()));
    let roles = options(&StepRole::ALL.map(|role| (role.as_str(), role.label())));
    let role = step
        .map_or(if index == 0 { StepRole::Trigger } else { StepRole::Effect }, |step| step.role);
    let at = step.and_then(|step| step.at).map(Micros::day_time).unwrap_or_default();
    let finding = step.and_then(|step| step.finding).map(String::from).unwrap_or_default();
    let text = step.map(|step| step.text.clone()).unwrap_or_default();
    let checked = step.is_some_and(|step| step.is_inferred);
    let fields = [
        select("position", "Position", positions.collect(), &number),
        input("text", "What happened", text, "Leave empty to use the finding"),
        select("role", "Role", roles, role.as_str()),
        input("at", "Time (UTC)", at, "Optional"),
        select("finding", "Finding", findings.to_vec(), &finding),
        view! { <Checkbox name=name("inferred") label="Inferred, not observed" checked/> }
            .into_any(),
    ];
    view! { <fieldset class="step-fields" data-row=row aria-label=format!("Step {number}")>{fields}</fieldset> }
        .into_any()
}
