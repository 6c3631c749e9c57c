//! Asks what caused the incident: one of its hypotheses, something else, or nothing that is known.
//!
//! The style sheet shows only the fields of the chosen answer.

use crate::api::resolution::{OWN_CAUSE, UNKNOWN_CAUSE, UNKNOWN_CAUSE_TEXT, UNSUPPORTED_CAUSE};
use crate::features::hypotheses::conclusion::{lacks_support, list_cautions, offer_trigger};
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::dialog::DialogRequest;
use crate::ui::field::{hidden, use_hydrated};
use crate::ui::list::CollectView;
use crate::ui::raw_text::TextArea;
use crate::ui::status::{Tone, notice};
use ledger::model::command::ReportField;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::drafts::draft_conclusion;
use ledger::rules::titles::explanation_title;
use ledger::rules::{
    HypothesisState, find_dispute, is_candidate, leading_hypothesis, root_causes, state_of,
};
use leptos::prelude::*;

const CHOICE_FIELD: &str = "ending[causes][]";

pub(super) fn render(request: &DialogRequest<'_>) -> AnyView {
    let marked = root_causes(request.state);
    let answers =
        if marked.is_empty() { render_choices(request) } else { render_marked(request, &marked) };
    view! {
        <fieldset class="field"><legend><b>"What caused it?"</b></legend> {answers}</fieldset>
    }
    .into_any()
}

/// A person has already chosen these, so only their words are left to confirm.
fn render_marked(request: &DialogRequest<'_>, causes: &[&Hypothesis]) -> AnyView {
    let render = |cause: &&Hypothesis| {
        let fields = render_conclusion(request, cause, causes.len() == 1);
        view! { {hidden(CHOICE_FIELD, cause.id)} {fields} }
    };
    view! { <div class="stack">{causes.iter().map(render).collect_view()}</div> }.into_any()
}

fn render_choices(request: &DialogRequest<'_>) -> AnyView {
    let state = request.state;
    let supported = list_supported(state);
    let written = state.report_text(ReportField::RootCause);
    let leading = leading_hypothesis(state)
        .map(|leading| leading.id)
        .filter(|id| written.is_none() && supported.iter().any(|other| other.id == *id));
    let chosen = RwSignal::new(leading.map_or_else(|| OWN_CAUSE.to_owned(), |id| id.to_string()));

    let mut rows = Vec::new();
    for hypothesis in &supported {
        let id = hypothesis.id;
        let label = view! { {explanation_title(state, hypothesis)} " " {id_chip(id)} };
        let fields = render_conclusion(request, hypothesis, leading == Some(id));
        rows.push(render_choice(chosen, id.to_string(), label.into_any(), Some(fields)));
    }
    for hypothesis in state.hypotheses.values().filter(|other| lacks_support(state, other)) {
        let id = hypothesis.id;
        let label = view! { {explanation_title(state, hypothesis)} " " {id_chip(id)} };
        let (value, fields) = (format!("{UNSUPPORTED_CAUSE}{id}"), render_unsupported(hypothesis));
        rows.push(render_choice(chosen, value, label.into_any(), Some(fields)));
    }
    // Without scripts the field could be hidden and required, which would block the form.
    let is_hydrated = use_hydrated();
    let text = written.unwrap_or_default().to_owned();
    let own = view! {
        <TextArea
            text={text}
            {..}
            class="input"
            name="ending[own_cause]"
            rows="3"
            aria-label="The cause in your own words"
            placeholder="What changed, what that broke, and why users noticed"
            required=move || is_hydrated.get() && chosen.get() == OWN_CAUSE
        />
    };
    let label = if rows.is_empty() { "In your own words" } else { "Something else" };
    rows.push(render_choice(chosen, OWN_CAUSE.to_owned(), label.into_any(), Some(own.into_any())));
    let unknown = UNKNOWN_CAUSE_TEXT.trim_end_matches('.').into_any();
    rows.push(render_choice(chosen, UNKNOWN_CAUSE.to_owned(), unknown, None));
    view! { <div class="resolve-choices">{rows}</div> }.into_any()
}

/// The hypotheses that the ledger would accept as a root cause.
fn list_supported(state: &State) -> Vec<&Hypothesis> {
    let is_supported = |hypothesis: &&Hypothesis| {
        is_candidate(state, hypothesis)
            && matches!(state_of(state, hypothesis), HypothesisState::Surviving(_))
    };
    state.hypotheses.values().map(AsRef::as_ref).filter(is_supported).collect()
}

/// The ledger would not mark this hypothesis, so its sentence is saved as the person's own words.
fn render_unsupported(hypothesis: &Hypothesis) -> AnyView {
    let (id, text) = (hypothesis.id, hypothesis.text.clone());
    let (name, label) = (format!("ending[conclusions][{id}]"), format!("Wording of {id}"));
    view! {
        <div class="stack tight">
            <TextArea text={text} {..} class="input" name=name rows="3" aria-label=label/>
            <p class="meta">
                "No finding or test supports it. The report will give it as your own words, and the \
                 hypothesis stays open."
            </p>
        </div>
    }
    .into_any()
}

fn render_choice(
    chosen: RwSignal<String>,
    value: String,
    label: AnyView,
    fields: Option<AnyView>,
) -> AnyView {
    let is_checked = chosen.get_untracked() == value;
    view! {
        <div class="choice-with-fields">
            <label class="choice">
                <input
                    type="radio"
                    name=CHOICE_FIELD
                    value=value
                    checked=is_checked
                    on:change=move |event| chosen.set(event_target_value(&event))
                />
                <span>{label}</span>
            </label>
            {fields}
        </div>
    }
    .into_any()
}

/// The form has one field for a trigger, so only one hypothesis `offers_trigger`.
fn render_conclusion(
    request: &DialogRequest<'_>,
    hypothesis: &Hypothesis,
    offers_trigger: bool,
) -> AnyView {
    let (state, id) = (request.state, hypothesis.id);
    let text = draft_conclusion(state, hypothesis).text;
    let name = format!("ending[conclusions][{id}]");
    let label = format!("How did it cause the impact? ({id})");
    let is_draft = state.find_conclusion(id).is_none();
    let hint = is_draft.then(|| {
        view! { <p class="meta">"The report will give these words as your conclusion."</p> }
    });
    let cautions = list_cautions(state, hypothesis).join(" ");
    let is_contested = find_dispute(state, id.into()).is_some()
        || state_of(state, hypothesis) == HypothesisState::Contradicted;
    let cautions = if is_contested {
        Some(notice(Tone::Warning, format!("This cause has an open objection. {cautions}")))
    } else {
        (is_draft && !cautions.is_empty())
            .then(|| view! { <p class="meta">{cautions}</p> }.into_any())
    };
    let trigger = offers_trigger.then(|| offer_trigger(request, id)).flatten();
    let trigger = trigger.map(|field| view! { {hidden("ending[trigger_of]", id)} {field} });
    view! {
        <div class="stack tight">
            <TextArea text={text} {..} class="input" name=name rows="3" aria-label=label/>
            {hint} {render_retraction_flag(id)} {cautions} {trigger}
        </div>
    }
    .into_any()
}
