//! The control that makes a finding a step, or a reason for or against a hypothesis.

use crate::api::write::UNCHOSEN_HYPOTHESIS;
use crate::layout::claims::PageClaims;
use crate::live::live_view;
use crate::ui::field::{options, render_options};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::For;
use crate::ui::status::{Tone, notice};
use ledger::id::{FindingId, HypothesisId};
use ledger::view::claim_context::HypothesisChoice;
use ledger::view::finding_uses::list_uses;
use leptos::prelude::*;

pub(super) const OFFER: &str = "Link to a hypothesis";
const NEW: &str = "A new hypothesis";
const STEPS: [(&str, &str); 4] = [
    ("trigger", "Trigger: what set it off"),
    ("cause", "Cause: what is broken"),
    ("effect", "Effect: what followed"),
    ("impact", "Impact: what customers saw"),
];
const VERDICTS: [(&str, &str); 2] = [("rules_out", "Rules out…"), ("supports", "Supports…")];

/// For a finding that is already recorded.
pub(crate) fn render_meaning_fields() -> AnyView {
    render_fields(true, Signal::stored(None))
}

/// `tested` is the hypothesis whose test the finding answers without ruling it out.
///
/// CSS shows only the fields that the chosen meaning needs, and the warning for the chosen
/// hypothesis, so both work without JavaScript.
pub(super) fn render_fields(required: bool, tested: Signal<Option<HypothesisId>>) -> AnyView {
    let claims = PageClaims::current();
    let choices =
        Memo::new(move |_| claims.read(|claims| claims.hypotheses.clone()).unwrap_or_default());
    let ids = move || choices.read().iter().map(|choice| choice.id).collect::<Vec<_>>();
    let placeholder =
        move || if choices.read().is_empty() { "New hypothesis" } else { "Or type a new one" };
    let kind = RwSignal::new(String::new());
    // The server makes the same choice when the form names no hypothesis.
    let me = use_context::<PageContext>().map(PageContext::me);
    let own = Memo::new(move |_| {
        let me = me.as_ref()?;
        choices.read().iter().find(|choice| choice.default_for.contains(me)).map(|choice| choice.id)
    });
    let step_default = move || tested.get().or(own.get());
    // Only its author knows whether a step continues a colleague's explanation or rivals it.
    let needs_choice = Memo::new(move |_| {
        VERDICTS.iter().all(|(verdict, _)| kind.get() != *verdict)
            && step_default().is_none()
            && choices.read().iter().any(|choice| choice.dismissal.is_none())
    });
    let empty_value = move || if needs_choice.get() { UNCHOSEN_HYPOTHESIS } else { "" };
    let new_option = move || needs_choice.get().then(|| view! { <option value="">{NEW}</option> });
    let empty_label = move || match (kind.get().as_str(), tested.get(), step_default()) {
        ("rules_out", ..) | ("supports", None, _) => "Choose a hypothesis".to_owned(),
        (.., Some(id)) => format!("{id} (default)"),
        (.., None) if needs_choice.get() => "Choose a hypothesis".to_owned(),
        (.., None) => NEW.to_owned(),
    };
    // The first option stands for the default, so the list need not offer it again.
    let repeated = Signal::derive(move || match kind.get().as_str() {
        "" | "rules_out" => None,
        "supports" => tested.get(),
        _ => step_default(),
    });
    let option = move |id| render_choice(id, choices, repeated);
    let is_impact = move || kind.get() == "impact";
    let default = move || {
        let id = step_default();
        let choices = choices.read();
        match choices.iter().find(|choice| Some(choice.id) == id) {
            Some(choice) => format!("Unless you name another, it joins {}", choice.label),
            None => "Unless you name a hypothesis, it starts a new one.".to_owned(),
        }
    };
    let dismissals = Memo::new(move |_| {
        let mut labels: Vec<_> =
            choices.get().into_iter().filter_map(|choice| choice.dismissal).collect();
        labels.sort();
        labels.dedup();
        labels
    });
    let warnings = move || dismissals.get().into_iter().map(render_warning).collect_view();
    view! {
        <select
            class="input"
            name="meaning[kind]"
            aria-label="Meaning"
            required=required
            on:change=move |event| kind.set(event_target_value(&event))
        >
            <option value="">"Meaning (cause, effect…)"</option>
            <optgroup label="A step in the explanation">{render_options(options(&STEPS), "")}</optgroup>
            <optgroup label="A hypothesis">{render_options(options(&VERDICTS), "")}</optgroup>
        </select>
        <div class="cluster meaning-details">
            <select
                class="input grow"
                name="meaning[existing]"
                disabled=is_impact
                aria-label="Hypothesis"
                hidden=move || choices.read().is_empty()
            >
                <option value=empty_value>{empty_label}</option>
                <For each=ids key=|id| *id children=option/>
                {new_option}
            </select>
            <input
                class="input grow"
                name="meaning[hypothesis]"
                disabled=is_impact
                aria-label="New hypothesis"
                placeholder=placeholder
                autocomplete="off"
            />
            <input
                class="input for-step"
                name="meaning[at]"
                disabled=is_impact
                aria-label="Time of the step"
                placeholder="Time (UTC), optional"
                autocomplete="off"
            />
            <p class="meta for-step for-default">{default}</p>
            <div class="dismissal-warnings" aria-live="polite">{warnings}</div>
            <p class="meta for-support">
                "This is support, not a passed test. For that, first write down what would prove the \
                hypothesis wrong, then look for it."
            </p>
        </div>
    }
    .into_any()
}

/// The option changes in place, so that it stays selected when its hypothesis is ruled out.
fn render_choice(
    id: HypothesisId,
    choices: Memo<Vec<HypothesisChoice>>,
    repeated: Signal<Option<HypothesisId>>,
) -> AnyView {
    let find = move || choices.read().iter().find(|choice| choice.id == id).cloned();
    let label = move || find().map(|choice| choice.label).unwrap_or_default();
    let dismissal = move || find()?.dismissal;
    let is_repeated = move || repeated.get() == Some(id);
    view! { <option value=id.to_string() data-dismissal=dismissal hidden=is_repeated>{label}</option> }.into_any()
}

fn render_warning(dismissal: String) -> AnyView {
    let text = format!(
        "This hypothesis was {dismissal}. You can still record this. The coordinator then sees a \
         trigger, cause or support for it as a contradiction, and can reopen it."
    );
    view! { <div data-warning=dismissal>{notice(Tone::Warning, text)}</div> }.into_any()
}

/// Follows live updates.
pub(super) fn render_meanings(id: FindingId) -> AnyView {
    let meanings = live_view(Vec::new(), move |live| Some(list_uses(&live.state, id)));
    let text = move || Some(meanings.read().join(", ")).filter(|text| !text.is_empty());
    (move || text().map(|text| view! { <span class="badge info">{text}</span> })).into_any()
}
