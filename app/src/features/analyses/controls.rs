//! Controls that select what an analysis shows. They are GET forms, so every selection has a URL.

use crate::live::Live;
use crate::ui::dialog::{dialog_button, dialog_url};
use crate::ui::field::hidden;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use leptos::prelude::*;
use service_types::records::Choice;

/// A part of a page's data. Views of it, with the user's input, are kept until that part changes.
pub fn select_part<T, Part>(
    page: RwSignal<T>,
    select: impl Fn(&T) -> Part + Send + Sync + 'static,
) -> Signal<Part>
where
    T: Send + Sync + 'static,
    Part: PartialEq + Send + Sync + 'static,
{
    Memo::new(move |_| page.with(&select)).into()
}

/// A button that shows `summary` and expands to a form with `fields`.
pub(super) fn selection_form(summary: Signal<String>, is_open: bool, fields: AnyView) -> AnyView {
    let past = use_context::<Live>().unwrap_or_default().past;
    view! {
        <details class="selection" open=is_open>
            <summary class="button">
                <span class="sr-only">"Data shown: "</span>
                <span class="truncate">{summary}</span>
                {icon(Icon::Down)}
            </summary>
            <form method="get" class="card">
                <div class="card-body">{fields}</div>
                <div class="card-footer">
                    {move || past.at.get().map(|at| hidden("at", at.rfc3339()))}
                    <button type="submit" class="button">"Apply"</button>
                </div>
            </form>
        </details>
    }
    .into_any()
}

/// Opens the query `dialog`, or asks `question` if the user cannot run queries.
pub fn query_button(page: PageContext, dialog: &'static str, question: &'static str) -> AnyView {
    styled_query_button(page, "button primary", dialog, question, &[])
}

/// `params` are those of the dialog.
pub(super) fn styled_query_button(
    page: PageContext,
    class: &'static str,
    dialog: &'static str,
    question: &'static str,
    params: &[(&str, &str)],
) -> AnyView {
    let url = dialog_url(dialog, params);
    let can_query =
        Memo::new(move |_| page.can_write().then(|| !page.header.read().me.asks.is_empty()));
    let button = move || {
        Some(if can_query.get()? {
            view! { <a class=class href=url.clone()>"Query metrics"</a> }.into_any()
        } else {
            dialog_button("Ask for data", "button", "ask", &[("text", question)])
        })
    };
    button.into_any()
}

/// A button that opens a dialog, shown only to users who can write.
pub(super) fn write_button(text: &'static str, dialog: &str, params: &[(&str, &str)]) -> AnyView {
    styled_write_button("button", text, dialog, params)
}

pub(super) fn styled_write_button(
    class: &'static str,
    text: &'static str,
    dialog: &str,
    params: &[(&str, &str)],
) -> AnyView {
    let page = use_context::<PageContext>();
    let url = dialog_url(dialog, params);
    view! {
        <Show when=move || page.is_some_and(PageContext::can_write)>
            <a class=class href=url.clone()>{text}</a>
        </Show>
    }
    .into_any()
}

/// Selects evidence. `none` labels the option to select nothing.
pub fn choice_field(
    name: &'static str,
    label: &'static str,
    choices: Signal<Vec<Choice>>,
    selected: Signal<String>,
    none: Option<&'static str>,
) -> AnyView {
    let options = move || {
        let none = none.map(|text| (String::new(), text.to_owned()));
        none.into_iter().chain(to_options(&choices.read())).collect()
    };
    select_field(name, label, options, selected)
}

pub fn to_options(choices: &[Choice]) -> Vec<(String, String)> {
    choices.iter().map(|choice| (choice.id.to_string(), choice.words.clone())).collect()
}

/// A drop-down list that keeps the user's choice while its options change.
pub fn select_field(
    name: &'static str,
    label: &'static str,
    options: impl Fn() -> Vec<(String, String)> + Send + Sync + 'static,
    selected: Signal<String>,
) -> AnyView {
    let choice = RwSignal::new(None::<String>);
    let current = Memo::new(move |_| choice.get().unwrap_or_else(|| selected.get()));
    let option = move |(value, text): (String, String)| {
        view! { <option value=value.clone() selected=move || *current.read() == value>{text}</option> }
    };
    let choose = move |event| choice.set(Some(event_target_value(&event)));
    view! {
        <label class="field">
            <b>{label}</b>
            <select class="input" name=name on:change=choose>
                <For each=options key=Clone::clone children=option/>
            </select>
        </label>
    }
    .into_any()
}

pub fn text_field(
    name: &'static str,
    label: &'static str,
    value: impl Into<Signal<String>>,
    placeholder: &'static str,
) -> AnyView {
    let value = value.into();
    view! {
        <label class="field">
            <b>{label}</b>
            <input class="input" name=name value=value placeholder=placeholder autocomplete="off"/>
        </label>
    }
    .into_any()
}
