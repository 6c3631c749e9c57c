//! Permanently removes a secret or personal data from an incident.

use crate::api::redaction::{ConfirmRedaction, PreviewRedaction};
use crate::format::capitalize;
use crate::ui::dialog::{Dialog, DialogForm};
use crate::ui::error::FormError;
use crate::ui::field::{TextField, hidden};
use crate::ui::form::{FormOutcome, FormResponse, form_error};
use crate::ui::item::details::render_section;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::picker::ItemPicker;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use ledger::id::EvidenceId;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::FormData;
use service_types::records::{RedactionScope, describe_unsearched};

const WARNING: &str = "This cannot be undone, and existing backups keep the content. \
    Redacting part of the title can change the incident's URL.";

impl FormResponse for RedactionScope {
    fn told(&self) -> FormOutcome {
        let remarks =
            self.linked.describe().into_iter().chain(describe_unsearched(&self.unsearched));
        match remarks.collect::<Vec<_>>().as_slice() {
            [] => FormOutcome::Made(None),
            remarks => FormOutcome::Hint(format!("Redacted. {}", remarks.join(" "))),
        }
    }
}

pub(super) fn build_dialog(page: PageContext, evidence: Option<EvidenceId>) -> Dialog {
    let action = Submission::to::<ConfirmRedaction>();
    let preview = Submission::to::<PreviewRedaction>();
    let target = match evidence {
        Some(id) => {
            effect(move |_| {
                untrack(|| {
                    preview.send(&[("slug", &page.slug().0), ("evidence", &id.to_string())])
                });
            });
            hidden("evidence", id)
        }
        None => render_search(preview),
    };
    let earlier: Vec<_> = (page.header.get_untracked().redactions.into_iter())
        .map(|(author, reason)| view! { <p class="meta">{author.at.short()} ": " {reason}</p> })
        .collect();
    let form = view! {
        <DialogForm action name="redact" submit="Redact" danger=true>
            {target}
            {render_listing(action, preview)}
            <TextField name="why" label="Reason (stays on record)" required=true/>
            {notice(Tone::Warning, WARNING)}
            {(!earlier.is_empty()).then(|| render_section("Earlier redactions", earlier))}
        </DialogForm>
    };
    Dialog::new(evidence.map_or_else(|| "Redact".to_owned(), |id| format!("Redact {id}")), form)
}

/// The fields that say what to redact. Changing one requests a new preview.
fn render_search(preview: Submission<RedactionScope>) -> AnyView {
    let button = NodeRef::<html::Button>::new();
    let send = move || {
        let form = button.try_get_untracked().flatten().and_then(|button| button.form());
        if let Some(data) = form.and_then(|form| FormData::new_with_form(&form).ok()) {
            let value = |name| data.get(name).as_string().unwrap_or_default();
            preview.cancel();
            preview.send(&[
                ("slug", &value("slug")),
                ("text", &value("text")),
                ("evidence", &value("evidence")),
            ]);
        }
    };
    let forget = move |_| {
        preview.cancel();
        preview.value.set(None);
    };
    // The picker updates its field only after the event.
    let send_soon = move |_| request_animation_frame(send);
    view! {
        <div class="stack" on:input=forget on:change=send_soon>
            <TextField name="text" label="Exact text"/>
            <details>
                <summary class="link">"Or choose a whole result or file"</summary>
                <ItemPicker name="evidence" label="Evidence" kinds="E" single=true/>
            </details>
        </div>
        <div class="cluster">
            <button type="button" class="button needs-script" node_ref=button on:click=move |_| send()>
                "Preview"
            </button>
            <p class="meta grow">"Archives, images and PDFs are not searched."</p>
        </div>
    }
    .into_any()
}

/// Shows the preview, and tells the server what the user has seen: the preview, or else the list in
/// its last refusal.
fn render_listing(
    action: Submission<RedactionScope>,
    preview: Submission<RedactionScope>,
) -> AnyView {
    let error = form_error(action);
    let find_refused = move || RedactionScope::find_unlisted(&error.get()?);
    effect(move |_| {
        if find_refused().is_some() {
            preview.value.set(None);
        }
    });
    let reply = move || preview.value.get()?.ok();
    let listed = move || reply().map(|reply| reply.summarize()).or_else(find_refused);
    let content = move || match reply() {
        Some(reply) => render_losses(reply),
        None => {
            let text = "You will see everything that this erases before it does.";
            find_refused().is_none().then(|| view! { <p class="meta">{text}</p> }).into_any()
        }
    };
    view! {
        <input type="hidden" name="listed" value=listed/>
        <div class="stack" role="status">{content}</div>
        <FormError error=form_error(preview)/>
    }
    .into_any()
}

fn render_losses(reply: RedactionScope) -> AnyView {
    let render_list = |items: Vec<String>| {
        view! { <ul>{items.into_iter().map(|item| view! { <li>{item}</li> }).collect_view()}</ul> }
    };
    let losses = reply.losses.iter().map(|loss| format!("{}.", capitalize(loss))).collect();
    let titles = (!reply.titles.is_empty()).then(|| {
        view! {
            <details>
                <summary class="link">"Titles of the deleted results"</summary>
                {render_list(reply.titles)}
            </details>
        }
    });
    let unsearched = describe_unsearched(&reply.unsearched).map(|text| notice(Tone::Warning, text));
    let linked = reply.linked.describe().map(|text| view! { <p>{text}</p> });
    view! { <div class="markdown">{render_list(losses)} {linked} {titles}</div> {unsearched} }
        .into_any()
}
