//! Fills the new incident form from a pasted Alertmanager notification.

use super::first_query::save_alert_query;
use crate::api::read::read_paste;
use crate::ui::reactive::spawn_local;
use api::records::ParsedPaste;
use evidence::time::Micros;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, HtmlInputElement, HtmlTextAreaElement};

pub(super) fn alert_import(form: NodeRef<html::Form>) -> AnyView {
    let input = NodeRef::<html::Textarea>::new();
    let message = RwSignal::new(String::new());
    let import = move |_| {
        let Some(text) = input.get_untracked().map(|input| input.value()) else { return };
        spawn_local(async move {
            message.try_set(match read_paste(None, text).await {
                Ok(paste) => fill_form(form, paste).to_owned(),
                Err(error) => format!("Could not read the alert: {error}. {}", error.hint()),
            });
        });
    };
    view! {
        <details class="disclosure needs-script">
            <summary>"Start from an alert"</summary>
            <div class="stack">
                <label class="field">
                    <b>"Alertmanager JSON"</b>
                    <textarea class="input" rows="5" node_ref=input></textarea>
                </label>
                <div class="cluster">
                    <button type="button" class="button" on:click=import>"Fill in the form"</button>
                    <p class="meta" role="status">{message}</p>
                </div>
            </div>
        </details>
    }
    .into_any()
}

/// Returns a message that describes the outcome.
fn fill_form(form: NodeRef<html::Form>, paste: ParsedPaste) -> &'static str {
    let ParsedPaste::Alert { title, onset, labels, source, query, .. } = paste else {
        return "This is not an Alertmanager notification. The form is unchanged.";
    };
    let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value}")).collect();
    fill_field(form, "title", &title);
    fill_field(form, "onset", &onset.map(Micros::rfc3339).unwrap_or_default());
    fill_field(form, "labels", &labels.join("\n"));
    let Some(query) = query else { return "Filled in. The alert contains no query." };
    fill_field(form, "description", &format!("Alert query: `{}`", query.ask.text()));
    let Some(source) = source else {
        return "Filled in. The alert's query matches no configured source.";
    };
    if let Some(choice) = find_input(form, &format!("[name='sources[]'][value={source:?}]")) {
        choice.set_checked(true);
    }
    save_alert_query(&title, &source, &query);
    "Filled in. The overview will offer the alert's query."
}

/// Also expands the section that contains the field.
fn fill_field(form: NodeRef<html::Form>, name: &str, value: &str) {
    let Some(field) = find_element(form, &format!("[name={name}]")) else { return };
    if let Some(input) = field.dyn_ref::<HtmlInputElement>() {
        input.set_value(value);
    } else if let Some(area) = field.dyn_ref::<HtmlTextAreaElement>() {
        area.set_value(value);
    }
    if let Ok(Some(section)) = field.closest("details") {
        let _ = section.set_attribute("open", "");
    }
}

pub(super) fn find_input(form: NodeRef<html::Form>, selector: &str) -> Option<HtmlInputElement> {
    find_element(form, selector)?.dyn_into().ok()
}

fn find_element(form: NodeRef<html::Form>, selector: &str) -> Option<Element> {
    form.try_get_untracked()??.query_selector(selector).ok()?
}
