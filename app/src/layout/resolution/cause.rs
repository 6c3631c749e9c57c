//! Asks what caused the incident: one of its hypotheses, something else, or nothing that is known.
//!
//! The style sheet shows only the fields of the chosen answer.

use crate::api::resolution::{OWN_CAUSE, UNKNOWN_CAUSE};
use crate::features::hypotheses::cause_field::CauseField;
use crate::features::hypotheses::conclusion::offer_trigger;
use crate::ui::chip::id_chip;
use crate::ui::dialog::DialogRequest;
use crate::ui::field::{hidden, use_hydrated};
use crate::ui::list::CollectView;
use ledger::model::command::ReportField;
use ledger::model::state::{Hypothesis, State};
use ledger::rules::summary::UNKNOWN_CAUSE_TEXT;
use ledger::rules::titles::explanation_title;
use ledger::rules::{HypothesisState, is_candidate, leading_hypothesis, root_causes, state_of};
use leptos::prelude::*;
use views::finding_uses::lacks_support;

const CHOICE_FIELD: &str = "ending[causes][]";

/// If a person has already marked the root causes, only their words are left to confirm.
pub(super) fn render(request: &DialogRequest<'_>) -> AnyView {
    let marked = root_causes(request.state);
    if marked.is_empty() {
        return render_choices(request);
    }
    let render = |cause: &&Hypothesis| {
        let fields = render_conclusion(request, cause, Signal::stored(true), marked.len() == 1);
        view! { {hidden(CHOICE_FIELD, cause.id)} {fields} }
    };
    marked.iter().map(render).collect_view().into_any()
}

fn render_choices(request: &DialogRequest<'_>) -> AnyView {
    let state = request.state;
    let written = state.report_text(ReportField::RootCause);
    let leading = leading_hypothesis(state)
        .filter(|leading| written.is_none() && is_supported(state, leading))
        .map(|leading| leading.id);
    let chosen = RwSignal::new(leading.map_or_else(|| OWN_CAUSE.to_owned(), |id| id.to_string()));
    // Without scripts a field could be hidden and required, which would block the form.
    let is_hydrated = use_hydrated();
    let require_for =
        move |value: String| Signal::derive(move || is_hydrated.get() && chosen.get() == value);

    let all = || state.hypotheses.values();
    let supported = all().filter(|hypothesis| is_supported(state, hypothesis));
    let mut rows = Vec::new();
    for hypothesis in supported.chain(all().filter(|other| lacks_support(state, other))) {
        let id = hypothesis.id;
        let label = view! { {explanation_title(state, hypothesis)} " " {id_chip(id)} };
        let is_required = require_for(id.to_string());
        let fields = render_conclusion(request, hypothesis, is_required, leading == Some(id));
        rows.push(render_choice(chosen, id.to_string(), label.into_any(), Some(fields)));
    }
    let field = CauseField {
        name: "ending[own_cause]".to_owned(),
        is_required: require_for(OWN_CAUSE.to_owned()),
    };
    let own = field.render_own_words(written.unwrap_or_default().to_owned());
    let label = if rows.is_empty() { "In your own words" } else { "Something else" };
    rows.push(render_choice(chosen, OWN_CAUSE.to_owned(), label.into_any(), Some(own)));
    let unknown = UNKNOWN_CAUSE_TEXT.trim_end_matches('.').into_any();
    rows.push(render_choice(chosen, UNKNOWN_CAUSE.to_owned(), unknown, None));
    view! {
        <fieldset class="field">
            <legend><b>"Root cause"</b></legend>
            <div class="resolve-choices">{rows}</div>
        </fieldset>
    }
    .into_any()
}

/// Whether the ledger would accept the hypothesis as a root cause.
fn is_supported(state: &State, hypothesis: &Hypothesis) -> bool {
    is_candidate(state, hypothesis)
        && matches!(state_of(state, hypothesis), HypothesisState::Surviving(_))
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
    is_required: Signal<bool>,
    offers_trigger: bool,
) -> AnyView {
    let (state, id) = (request.state, hypothesis.id);
    let field = CauseField { name: format!("ending[conclusions][{id}]"), is_required };
    let cause = field.render(state, hypothesis, &format!("ending[findings][{id}][]"));
    let unmarked = lacks_support(state, hypothesis).then(|| {
        let text = "Without a finding that shows it, the hypothesis stays open, and the report \
                    gives the sentence as your own words.";
        view! { <p class="meta without-finding">{text}</p> }
    });
    let trigger = offers_trigger.then(|| offer_trigger(request, id)).flatten();
    let trigger = trigger.map(|field| view! { {hidden("ending[trigger_of]", id)} {field} });
    view! { <div class="stack tight">{cause} {unmarked} {trigger}</div> }.into_any()
}
