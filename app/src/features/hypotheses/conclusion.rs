//! The dialog in which a person marks a root cause, starting from the sentence of its hypothesis.

use super::cause_field::CauseField;
use super::dialogs::prerequisite;
use super::trigger;
use crate::api::root_cause::{CauseTimes, MarkRootCause, load_cause_times};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::{RadioGroup, TextField, hidden, offer_rename, options};
use crate::ui::reactive::resource;
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::id::HypothesisId;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::drafts::draft_conclusion;
use ledger::rules::{HypothesisState, root_causes, state_of};
use leptos::prelude::*;
use views::finding_uses::{lacks_support, list_unused_findings};
use views::item_title::quote_title;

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
    let can_be_marked = match state_of(state, hypothesis) {
        HypothesisState::Surviving(_) => true,
        HypothesisState::Contradicted => {
            let reason = "Resolve its contradiction or missed test first.";
            return prerequisite(&title, reason, ().into_any());
        }
        _ => lacks_support(state, hypothesis) && !list_unused_findings(state).is_empty(),
    };
    if !can_be_marked {
        let reason =
            "It needs a Cause or Trigger step, a supporting finding or a test result first.";
        return prerequisite(&title, reason, offer_test(hypothesis));
    }
    Dialog::new(title, render_form(request, hypothesis, "Mark as root cause")).wide()
}

fn render_form(
    request: &DialogRequest<'_>,
    hypothesis: &Hypothesis,
    submit: &'static str,
) -> AnyView {
    let (state, id) = (request.state, hypothesis.id);
    let field = CauseField { name: "conclusion".to_owned(), is_required: Signal::stored(true) };
    let cause = field.render(state, hypothesis, "findings[]");
    let title = draft_conclusion(state, hypothesis).title;
    // A trigger is a step, which a hunch cannot have.
    let trigger = hypothesis.proposed.as_ref().and_then(|_| trigger::render_field(request, id));
    let cause_time = render_cause_time(request, id);
    let action = Submission::to::<MarkRootCause>();
    let rename = offer_rename(request.page);
    let earlier = ask_about_earlier_causes(state, id);
    // A report shares the title of its only root cause, so this field edits both.
    let title_label = if root_causes(state).iter().all(|cause| cause.id == id) {
        "Title of the report and this hypothesis"
    } else if earlier.is_some() {
        "Title of this hypothesis, and of the report if it has no other root cause"
    } else {
        "Title of the report"
    };
    view! {
        <DialogForm action name=format!("cause-{id}") submit>
            {hidden("hypothesis", id)} {cause} {earlier}
            <TextField name="title" label=title_label value=title/>
            {rename} {trigger} {cause_time}
        </DialogForm>
    }
    .into_any()
}

/// Asks what becomes of the present root causes when `id` is marked. No answer is preselected.
fn ask_about_earlier_causes(state: &State, id: HypothesisId) -> Option<AnyView> {
    let causes = root_causes(state);
    if causes.is_empty() || is_marked(state, id) {
        return None;
    }
    let name = |cause: &&Hypothesis| format!("{} ({})", quote_title(state, cause.id), cause.id);
    let names: Vec<String> = causes.iter().map(name).collect();
    let label = format!("Marked so far: {}. What is that now?", names.join(" and "));
    let options = options(&[
        ("trigger", "Only the trigger"),
        ("superseded", &format!("Not the cause, so {id} replaces it")),
        ("kept", &format!("A root cause together with {id}")),
    ]);
    Some(view! { <RadioGroup name="earlier" label options/> }.into_any())
}

/// The list of known changes, for a hypothesis that has no trigger.
pub(crate) fn offer_trigger(request: &DialogRequest<'_>, id: HypothesisId) -> Option<AnyView> {
    trigger::render_choices(request, id, || None)
}

/// Asks for the time of the first undated Cause step. The time of a commit is not filled in, because
/// the commit may have taken effect much later.
fn render_cause_time(request: &DialogRequest<'_>, id: HypothesisId) -> Option<AnyView> {
    let state = request.state;
    let number = state.steps(id).iter().position(|step| step.is_undated_cause(state))? + 1;
    // A time that was cleared in the first conclusion must not return with the next edit.
    let is_first = !is_concluded(state, id);
    let render = move |times: CauseTimes| {
        let value = times.mentioned.filter(|_| is_first).map(Micros::day_time).unwrap_or_default();
        let basis = match times.committed {
            _ if !value.is_empty() => "Check this time, which comes from its finding.".to_owned(),
            Some(at) => format!("Committed at {}.", at.day_time()),
            None => "Leave it empty if the cause was always there.".to_owned(),
        };
        let hint = format!("When step {number} began, for the report's timeline. {basis}");
        view! { <TextField name="cause_at" label="Time of the cause (UTC)" value hint/> }.into_any()
    };
    let slug = request.page.slug();
    let times = resource(|| (), move |()| load_cause_times(slug.clone(), id));
    let content = move || times.get().map(|loaded| render(loaded.unwrap_or_default()));
    Some(view! { <Suspense fallback=|| "Loading…">{content}</Suspense> }.into_any())
}

fn offer_test(hypothesis: &Hypothesis) -> AnyView {
    let (text, dialog, item) = match hypothesis.refuters.iter().find(|test| test.looks.is_empty()) {
        Some(test) => ("Record result", "answer", test.question.to_string()),
        None => ("Add a test", "add-test", hypothesis.id.to_string()),
    };
    dialog_button(text, "button", dialog, &[("item", &item)])
}
