//! The secondary fields of the query editor.

use super::form::{OptionField, OptionsMenu, render_language_choice};
use crate::live::Live;
use crate::ui::field::hidden;
use crate::ui::query_fields::Draft;
use evidence::query::connector::{Field, FieldName, Language};
use ledger::text::one_line;
use leptos::prelude::*;
use service_types::plan::INSTANT;
use service_types::records::SourceDescription;

const MAX_OPTION_CHARS: usize = 60;

/// The language and its fields, and the prediction.
#[component]
pub(super) fn EditorOptions(
    source: Memo<SourceDescription>,
    language: Memo<Option<Language>>,
    draft: Draft,
    prediction: RwSignal<String>,
    hypothesis: RwSignal<String>,
) -> impl IntoView {
    let languages = source.read_untracked().descriptor().languages.clone();
    let has_step = languages.iter().any(Language::has_step);
    let choice = if let [only] = languages.as_slice() {
        hidden("language", &only.key)
    } else {
        let choices = languages.into_iter().map(|language| (language.key, language.label));
        render_language_choice(choices.collect(), draft.language)
    };
    let summary = Signal::derive(move || {
        let label = language.get().map(|language| language.label).unwrap_or_default();
        let index = draft.index.get();
        if index.is_empty() { label } else { format!("{label} · {index}") }
    });
    view! {
        <OptionsMenu summary>
            {choice}
            {has_step.then(|| view! { <StepField draft/> })}
            <LanguageFields source draft/>
            <PredictionFields prediction hypothesis/>
        </OptionsMenu>
    }
}

#[component]
fn StepField(draft: Draft) -> impl IntoView {
    let steps = ["15s", "1m", "5m", "1h"].map(|step| view! { <option value=step/> });
    view! {
        <OptionField name="step" label="Step" value=draft.step placeholder="Auto" list="steps"/>
        <datalist id="steps">{steps}</datalist>
    }
}

/// Asks for one value at the end of the time range. The form sends that as its step.
pub(super) fn render_instant(draft: Draft) -> AnyView {
    let is_instant = move || draft.step.read().trim() == INSTANT;
    let toggle = move |event| {
        draft.step.set(if event_target_checked(&event) { INSTANT } else { "" }.to_owned());
    };
    view! {
        <label class="choice needs-script" title="One value at the end of the time range">
            <input type="checkbox" checked=untrack(is_instant) prop:checked=is_instant on:change=toggle/>
            "Instant"
        </label>
    }
    .into_any()
}

/// The fields of the chosen language.
#[component]
fn LanguageFields(source: Memo<SourceDescription>, draft: Draft) -> impl IntoView {
    let source = source.get_untracked();
    let descriptor = StoredValue::new(source.descriptor().clone());
    let index = if source.descriptor().has_documents() { source.index } else { String::new() };
    let inputs = [
        (FieldName::Index, draft.index, index),
        (FieldName::TimeField, draft.time_field, source.time_field),
        (FieldName::Size, draft.size, String::new()),
    ];
    inputs.map(|(name, value, default)| {
        let field = Memo::new(move |_| {
            let descriptor = descriptor.read_value();
            let chosen = descriptor.find_language(&draft.language.get());
            chosen.or(descriptor.languages.first())?.find_field(name).cloned()
        });
        move || {
            let Field { label, placeholder, .. } = field.get()?;
            let placeholder = if default.is_empty() { placeholder } else { default.clone() };
            Some(view! { <OptionField name=name.as_str() label value placeholder/> })
        }
    })
}

/// The hypothesis is offered once a prediction has been typed.
#[component]
fn PredictionFields(prediction: RwSignal<String>, hypothesis: RwSignal<String>) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let choices = Memo::new(move |_| {
        let incident = live.room.get().filter(|_| !prediction.read().is_empty())?;
        let choices: Vec<_> = (incident.state.list_hypotheses())
            .filter(|row| row.proposed.is_some() && !incident.state.is_retracted(row.id))
            .map(|row| (row.id.to_string(), one_line(&row.text, MAX_OPTION_CHARS)))
            .collect();
        (!choices.is_empty()).then_some(choices)
    });
    let select = move || {
        let options = choices.get()?.into_iter().map(|(id, text)| {
            let text = format!("{id} {text}");
            view! { <option value=id>{text}</option> }
        });
        Some(view! {
            <select
                class="input"
                name="follows_from"
                aria-label="Hypothesis that it tests"
                on:change=move |event| hypothesis.set(event_target_value(&event))
            >
                <option value="">"No hypothesis"</option>
                {options.collect_view()}
            </select>
        })
    };
    view! {
        <OptionField
            name="expects"
            label="Expected result (optional)"
            value=prediction
            placeholder="e.g. 5 ms ± 1, falls, A > B"
        />
        {select}
    }
}
