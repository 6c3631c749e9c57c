//! Fills the new incident form from a pasted alert.

use crate::api::read::read_paste;
use crate::ui::reactive::spawn_local;
use evidence::time::Micros;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, HtmlInputElement, HtmlTextAreaElement};
use service_types::records::ParsedPaste;

pub(super) fn alert_import(form: NodeRef<html::Form>) -> AnyView {
    let input = NodeRef::<html::Textarea>::new();
    let (message, chosen) = (RwSignal::new(String::new()), RwSignal::new(String::new()));
    let import = move |text: String| {
        spawn_local(async move {
            message.try_set(match read_paste(None, text.clone()).await {
                Ok(paste) if fill_form(form, &paste) => {
                    chosen.try_set(text);
                    "Filled in. Inquest will chart the alert and see what changed.".to_owned()
                }
                Ok(_) => "This is not an Alertmanager notification.".to_owned(),
                Err(error) => format!("Could not read the alert: {error}. {}", error.hint()),
            });
        });
    };
    let paste = move |_| import(input.get_untracked().map(|it| it.value()).unwrap_or_default());
    view! {
        <details class="disclosure needs-script">
            <summary>"Paste an alert"</summary>
            <input type="hidden" name="alert" value=chosen/>
            <div class="stack">
                <label class="field">
                    <b>"Alertmanager JSON"</b>
                    <textarea class="input" rows="5" node_ref=input></textarea>
                </label>
                <div class="cluster">
                    <button type="button" class="button" on:click=paste>"Fill in the form"</button>
                    <p class="meta" role="status">{message}</p>
                </div>
            </div>
        </details>
    }
    .into_any()
}

/// Returns whether the text was an alert.
fn fill_form(form: NodeRef<html::Form>, paste: &ParsedPaste) -> bool {
    let ParsedPaste::Alert { title, onset, labels, .. } = paste else { return false };
    let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}={value}")).collect();
    fill_field(form, "title", title);
    fill_field(form, "onset", &onset.map(Micros::rfc3339).unwrap_or_default());
    fill_field(form, "labels", &labels.join("\n"));
    true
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
