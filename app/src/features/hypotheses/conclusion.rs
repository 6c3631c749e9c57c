//! The dialog in which a person marks a root cause, and says how the trigger caused the impact.

use super::dialogs::prerequisite;
use super::trigger;
use crate::api::root_cause::MarkRootCause;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{TextAreaField, TextField, hidden};
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::HypothesisId;
use ledger::rules::{
    HypothesisState, find_dispute, has_tested_rival, passed_tests, root_causes, state_of,
};
use ledger::state::{Hypothesis, State};
use ledger::view::drafts::{ConclusionDraft, draft_conclusion};
use leptos::prelude::*;

/// Whether the hypothesis is a root cause whose text is a person's conclusion.
pub(crate) fn is_concluded(state: &State, id: HypothesisId) -> bool {
    is_marked(state, id) && state.find_conclusion(id).is_some()
}

fn is_marked(state: &State, id: HypothesisId) -> bool {
    root_causes(state).iter().any(|cause| cause.id == id)
}

pub(crate) fn conclude(request: &DialogRequest<'_>, hypothesis: &Hypothesis) -> Dialog {
    let (state, id) = (request.state, hypothesis.id);
    if is_marked(state, id) {
        return Dialog::new("Edit the conclusion", render_form(request, hypothesis, "Save")).wide();
    }
    let title = format!("Mark {id} as root cause");
    match state_of(state, hypothesis) {
        HypothesisState::Surviving(_) => {
            Dialog::new(title, render_form(request, hypothesis, "Mark as root cause")).wide()
        }
        HypothesisState::Contradicted => prerequisite(
            &title,
            "Resolve its contradiction or missed prediction first.",
            ().into_any(),
        ),
        _ => prerequisite(
            &title,
            "It needs a Cause or Trigger step, a supporting finding or a test result first.",
            offer_test(hypothesis),
        ),
    }
}

fn render_form(
    request: &DialogRequest<'_>,
    hypothesis: &Hypothesis,
    submit: &'static str,
) -> AnyView {
    let (state, id) = (request.state, hypothesis.id);
    let ConclusionDraft { text, title, .. } = draft_conclusion(state, hypothesis);
    let hint = if is_concluded(state, id) {
        "Page one of the report, the status and the chat use these words."
    } else {
        "Rewrite this draft as one or two sentences for a reader who was not there: what changed, \
         what that broke, and why users noticed. Page one of the report, the status and the chat use \
         your words."
    };
    let cautions = render_cautions(state, hypothesis);
    let trigger = trigger::render_field(request, id);
    let action = Submission::to::<MarkRootCause>();
    view! {
        <DialogForm action name=format!("cause-{id}") submit>
            {hidden("hypothesis", id)} {cautions}
            <TextAreaField
                name="conclusion"
                label="How did the trigger cause the impact?"
                value=text
                hint
                rows=5
                required=true
            />
            <TextField name="title" label="Title of the report" value=title/>
            {trigger}
        </DialogForm>
    }
    .into_any()
}

/// None of these prevents the mark.
fn render_cautions(state: &State, hypothesis: &Hypothesis) -> Option<AnyView> {
    let id = hypothesis.id;
    let others = root_causes(state).into_iter().filter(|cause| cause.id != id);
    let mut sentences: Vec<String> =
        others.map(|cause| format!("{} is a root cause too.", cause.id)).collect();
    if passed_tests(state, hypothesis) == 0 {
        sentences.push(format!("{id} has not passed a test that could have proved it wrong."));
    }
    if let Some(finding) = find_dispute(state, id.into()).and_then(|open| open.disputed_finding()) {
        sentences.push(format!("{finding} is disputed, and the report will say so."));
    }
    let mut offer = None;
    if !has_tested_rival(state, id) {
        sentences.push("No other cause was tested, and the report will say so.".to_owned());
        offer = Some(dialog_button("Add another hypothesis", "link", "new-hypothesis", &[]));
    }
    let text = sentences.join(" ");
    (!text.is_empty()).then(|| notice(Tone::Info, view! { {text} " " {offer} }))
}

fn offer_test(hypothesis: &Hypothesis) -> AnyView {
    let (text, dialog, item) = match hypothesis.refuters.iter().find(|test| test.looks.is_empty()) {
        Some(test) => ("Record result", "answer", test.question.to_string()),
        None => ("Add a test", "add-test", hypothesis.id.to_string()),
    };
    dialog_button(text, "button", dialog, &[("item", &item)])
}
