//! Inputs that write a query from a language's templates. `code.js` fills in their suggestions.

use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::query_fields::Draft;
use crate::ui::reactive::{Show, effect};
use evidence::query::connector::{Input, Language, Suggestions};
use leptos::prelude::*;

const MENU_LABEL: &str = "Build a query";

pub(super) fn render_builder(language: Language, draft: Draft) -> AnyView {
    let Language { templates, inputs, .. } = language;
    if templates.is_empty() {
        return ().into_any();
    }
    let labels: Vec<String> = templates.iter().map(|template| template.label.clone()).collect();
    let chosen = RwSignal::new(String::new());
    let template =
        Memo::new(move |_| templates.iter().find(|own| chosen.get() == own.label).cloned());
    let inputs: Vec<_> =
        inputs.into_iter().map(|input| (input, RwSignal::new(String::new()))).collect();
    let values = StoredValue::new(inputs.clone());
    let read_value = move |label: &str| {
        let values = values.read_value();
        let found = values.iter().find(|(input, _)| input.label == label);
        found.map(|(_, value)| value.get_untracked()).unwrap_or_default()
    };
    let read = move || template.get_untracked().map(|own| own.fill(&read_value));
    let write = move || draft.text.set(read().unwrap_or_default());
    // The inputs would contradict a query that was typed or opened.
    effect(move |_| {
        if Some(draft.text.get()) != read() {
            chosen.set(String::new());
        }
    });
    let inputs = inputs.into_iter().map(|(input, value)| {
        let Input { label, placeholder, suggestions, .. } = input.clone();
        let is_used = move || template.read().as_ref().is_some_and(|own| own.uses(&input));
        let on_input = move |event| {
            value.set(event_target_value(&event));
            write();
        };
        view! {
            <Show when=is_used>
                <label class="query-option">
                    <span class="meta">{label.clone()}</span>
                    <input
                        class="input"
                        list=suggestions.map(name_list)
                        autocomplete="off"
                        spellcheck="false"
                        placeholder=placeholder.clone()
                        prop:value=value
                        on:input=on_input
                    />
                </label>
            </Show>
        }
    });
    let choice = |label: &String| {
        let template = label.clone();
        MenuItem::action(label, move || {
            chosen.set(template.clone());
            write();
        })
    };
    let name = move || if chosen.read().is_empty() { MENU_LABEL.to_owned() } else { chosen.get() };
    let face = (name, icon(Icon::Down)).into_any();
    let menu = button_menu(MENU_LABEL, "button", face, labels.iter().map(choice).collect());
    let lists = Suggestions::ALL.map(|names| view! { <datalist id=name_list(names)></datalist> });
    view! {
        <div class="needs-script">{menu}</div>
        <div class="cluster query-builder" hidden=move || chosen.read().is_empty()>
            {inputs.collect_view()} {lists}
        </div>
    }
    .into_any()
}

fn name_list(suggestions: Suggestions) -> String {
    format!("code-{}", suggestions.as_str())
}
