//! The secondary fields of the query editor.

use super::fields::{Draft, languages};
use crate::live::Live;
use crate::ui::field::hidden;
use crate::ui::reactive::Show;
use api::plan::INSTANT;
use api::records::SourceCard;
use evidence::query::SourceKind;
use ledger::text::one_line;
use leptos::prelude::*;

const MAX_OPTION_CHARS: usize = 60;

#[component]
pub(super) fn LanguageChoice(kind: SourceKind, draft: Draft) -> impl IntoView {
    if let &[(key, name)] = languages(kind) {
        return view! { <span class="meta">{name}</span> {hidden("language", key)} }.into_any();
    }
    let choices = languages(kind).iter().map(|&(key, name)| {
        view! {
            <label>
                <input
                    type="radio"
                    name="language"
                    value=key
                    checked={draft.language.get_untracked() == key}
                    prop:checked=move || draft.language.get() == key
                    on:change=move |_| draft.language.set(key.to_owned())
                />
                {name}
            </label>
        }
    });
    view! {
        <div class="segmented languages" role="radiogroup" aria-label="Language">
            {choices.collect_view()}
        </div>
    }
    .into_any()
}

#[component]
pub(super) fn StepField(draft: Draft) -> impl IntoView {
    let steps = ["15s", "1m", "5m", "1h", INSTANT].map(|step| view! { <option value=step/> });
    view! {
        <InlineField name="step" label="Step" value=draft.step placeholder="Auto" list="steps"/>
        <datalist id="steps">{steps}</datalist>
    }
}

#[component]
pub(super) fn SearchOptions(source: Memo<SourceCard>, draft: Draft) -> impl IntoView {
    let SourceCard { index, time_field, .. } = source.get_untracked();
    view! {
        <div class="cluster">
            <Show when=move || draft.language.get() != "esql">
                <InlineField
                    name="index"
                    label="Index"
                    value=draft.index
                    placeholder=index.clone()
                />
            </Show>
            <InlineField
                name="time_field"
                label="Time field"
                value=draft.time_field
                placeholder=time_field
            />
            <Show when=move || matches!(draft.language.get().as_str(), "lucene" | "kql")>
                <InlineField name="size" label="Lines" value=draft.size placeholder="20"/>
            </Show>
        </div>
    }
}

/// The hypothesis is offered once a prediction has been typed.
#[component]
pub(super) fn PredictionFields(
    prediction: RwSignal<String>,
    hypothesis: RwSignal<String>,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let choices = Memo::new(move |_| {
        let room = live.room.get().filter(|_| !prediction.read().is_empty())?;
        let choices: Vec<_> = (room.state.hypotheses.values())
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
                aria-label="Hypothesis"
                on:change=move |event| hypothesis.set(event_target_value(&event))
            >
                <option value="">"No hypothesis"</option>
                {options.collect_view()}
            </select>
        })
    };
    view! {
        <InlineField
            name="expects"
            label="Prediction (optional)"
            value=prediction
            placeholder="e.g. 5 ms ± 1, falls, A > B"
        />
        {select}
    }
}

#[component]
fn InlineField(
    name: &'static str,
    label: &'static str,
    value: RwSignal<String>,
    #[prop(into)] placeholder: String,
    #[prop(optional)] list: Option<&'static str>,
) -> impl IntoView {
    view! {
        <label class="query-option">
            <span class="meta">{label}</span>
            <input
                class="input"
                name=name
                list=list
                autocomplete="off"
                placeholder=placeholder
                value=value.get_untracked()
                prop:value=value
                on:input=move |event| value.set(event_target_value(&event))
            />
        </label>
    }
}
