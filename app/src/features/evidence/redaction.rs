//! Taking something out of the record: first find where it appears, then take it out with a reason.

use crate::api::redaction::{LookForText, Redact};
use crate::layout::frame::PageContext;
use crate::ui::error::FormError;
use crate::ui::form::{CommandForm, Telling};
use crate::ui::submission::Sending;
use api::records::RedactionScope;
use ledger::id::Slug;
use leptos::html;
use leptos::prelude::*;

impl Telling for RedactionScope {}

/// The form, and what was taken out before.
#[component]
pub fn RedactionForm(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let (redact, look) = (Sending::to::<Redact>(), Sending::to::<LookForText>());
    let slug = use_context::<Slug>().map_or_else(String::new, |slug| slug.0);
    let (text, evidence) = (NodeRef::<html::Input>::new(), NodeRef::<html::Input>::new());
    let value = |input: NodeRef<html::Input>| {
        input.get_untracked().map(|input| input.value()).unwrap_or_default()
    };
    let nothing_named = RwSignal::new(false);
    let look_now = move |_| {
        let (text, evidence) = (value(text), value(evidence));
        nothing_named.set(text.is_empty() && evidence.is_empty());
        if !nothing_named.get_untracked() {
            look.send(&[("slug", &slug), ("text", &text), ("evidence", &evidence)]);
        }
    };
    let before = move || {
        page.header.with(|header| {
            header
                .redactions
                .iter()
                .map(|(by, why)| view! { <li class="meta">{by.at.short()} ": " {why.clone()}</li> })
                .collect_view()
        })
    };
    view! {
        <CommandForm action=redact name="redact" label="Take something out of the record">
            <p class="meta">
                "For secrets and personal data. They are removed for good from this server and from later exports; digests, who did it and why stay on record. Existing backups still hold them. If the incident's URL contains the text from its title, the URL changes and old links stop working."
            </p>
            <label>"The exact text" <input type="text" name="text" node_ref=text autocomplete="off"/></label>
            <label>
                "Or the whole answer or file of" <input type="text" name="evidence" node_ref=evidence autocomplete="off" placeholder="E-17"/>
            </label>
            <label>"Reason (stays on record)" <input type="text" name="why" required autocomplete="off"/></label>
            <button type="button" on:click=look_now>"Find where it appears"</button>
            <button type="submit">"Take it out"</button>
        </CommandForm>
        <div role="status">
            {move || nothing_named.get().then(|| view! { <p>"Enter the text first, or the id of an answer or file."</p> })}
            {move || look.value.get().map(|found| found_view(found, "Would change "))}
            {move || redact.value.get().and_then(Result::ok).map(|done| found_view(Ok(done), "Taken out of "))}
        </div>
        <ul>{before}</ul>
    }
}

fn found_view(found: Result<RedactionScope, api::error::ApiError>, words: &'static str) -> AnyView {
    match found {
        Err(error) => view! { <FormError error/> }.into_any(),
        Ok(found) => {
            let evidence =
                found.evidence.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
            let events = match found.events.len() {
                1 => "1 event".to_owned(),
                count => format!("{count} events"),
            };
            let whole = if evidence.is_empty() {
                String::new()
            } else {
                format!("; the whole answer or file of {evidence} is removed")
            };
            view! { <p>{format!("{words}{events}{whole}.")}</p> }.into_any()
        }
    }
}
