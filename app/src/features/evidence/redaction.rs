//! Permanently removes a secret or personal data from an incident.

use crate::api::redaction::{ApplyRedaction, PreviewRedaction, RedactionReply};
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::error::FormError;
use crate::ui::field::{TextField, hidden};
use crate::ui::form::{FormOutcome, FormResponse, form_error};
use crate::ui::item::details::render_section;
use crate::ui::page::PageContext;
use crate::ui::picker::ItemPicker;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use api::records::{RedactionScope, describe_unsearched};
use evidence::display::format_count;
use ledger::id::EvidenceId;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::FormData;

const WARNING: &str = "This cannot be undone, and existing backups keep the content. \
    Redacting part of the title can change the incident's URL.";

impl FormResponse for RedactionScope {
    fn told(&self) -> FormOutcome {
        FormOutcome::Made(None)
    }
}

impl FormResponse for RedactionReply {
    fn told(&self) -> FormOutcome {
        match describe_unsearched(&self.unsearched) {
            Some(warning) => FormOutcome::Hint(format!("Redacted. {warning}")),
            None => self.scope.told(),
        }
    }
}

pub(super) fn build_dialog(page: PageContext, evidence: Option<EvidenceId>) -> Dialog {
    let target = match evidence {
        Some(id) => view! {
            {hidden("evidence", id)} <p>{format!("Removes the stored data of {id}.")}</p>
        }
        .into_any(),
        None => view! {
            <TextField name="text" label="Exact text"/>
            <details>
                <summary class="link">"Or choose a whole result or file"</summary>
                <ItemPicker name="evidence" label="Evidence" kinds="E" single=true/>
            </details>
            <p class="meta">"Archives, images and PDFs are not searched. The preview lists them."</p>
            <Preview/>
        }
        .into_any(),
    };
    let earlier: Vec<_> = (page.header.get_untracked().redactions.into_iter())
        .map(|(author, reason)| view! { <p class="meta">{author.at.short()} ": " {reason}</p> })
        .collect();
    let form = view! {
        <DialogForm action={Submission::to::<ApplyRedaction>()} name="redact" submit="Redact" danger=true>
            {target}
            <TextField name="why" label="Reason (stays on record)" required=true/>
            {notice(Tone::Warning, WARNING)}
            {(!earlier.is_empty()).then(|| render_section("Earlier redactions", earlier))}
        </DialogForm>
    };
    Dialog::new("Redact", form)
}

/// Shows what the enclosing form would remove.
#[component]
fn Preview() -> impl IntoView {
    let preview = Submission::to::<PreviewRedaction>();
    let button = NodeRef::<html::Button>::new();
    let send = move |_| {
        let form = button.get_untracked().and_then(|button| button.form());
        if let Some(data) = form.and_then(|form| FormData::new_with_form(&form).ok()) {
            let value = |name| data.get(name).as_string().unwrap_or_default();
            preview.send(&[
                ("slug", &value("slug")),
                ("text", &value("text")),
                ("evidence", &value("evidence")),
            ]);
        }
    };
    let scope = move || preview.value.get()?.ok().map(describe_preview);
    view! {
        <div class="cluster needs-script">
            <button type="button" class="button" node_ref=button on:click=send>"Preview"</button>
            <p class="grow" role="status">{scope}</p>
        </div>
        <FormError error=form_error(preview)/>
    }
}

fn describe_preview(reply: RedactionReply) -> String {
    let scope = describe_scope(reply.scope);
    match describe_unsearched(&reply.unsearched) {
        Some(warning) => format!("{scope} {warning}"),
        None => scope,
    }
}

fn describe_scope(scope: RedactionScope) -> String {
    let count = scope.events.len();
    let events = format!("Changes {}", format_count(count, "event"));
    let evidence: Vec<_> = scope.evidence.iter().map(ToString::to_string).collect();
    if evidence.is_empty() {
        format!("{events}.")
    } else {
        format!("{events} and removes the stored data of {}.", evidence.join(", "))
    }
}
