//! Adds evidence other than query results.

use crate::api::write::{AddDatedPaste, AddMaterial};
use crate::features::files::drop_zone::DropZone;
use crate::features::files::secrets::SecretWarning;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{Checkbox, TextAreaField, TextField, hidden};
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::{QuestionId, StreamKey};
use leptos::prelude::*;

const KINDS: [(&str, &str); 4] = [
    ("text", "Text or tool output"),
    ("link", "Link"),
    ("code", "Code reference"),
    ("statement", "Statement"),
];

#[component]
pub(crate) fn AddEvidence(#[prop(into)] question: Signal<Option<QuestionId>>) -> impl IntoView {
    let stream = expect_context::<StreamContext>().stream;
    let menu = move || {
        let items = list_attach_items(&stream.get_value(), question.get());
        let label = "Text, link or code";
        button_menu(label, "button", (label, icon(Icon::Down)).into_any(), items)
    };
    view! { <DropZone stream=stream.get_value()>{menu}</DropZone> }
}

/// One item for each kind of evidence that is typed. It is added as evidence for `question`.
pub(crate) fn list_attach_items(stream: &StreamKey, question: Option<QuestionId>) -> Vec<MenuItem> {
    let question = question.map(|id| id.to_string()).unwrap_or_default();
    let items = KINDS.map(|(kind, label)| {
        MenuItem::dialog(
            label,
            "attach",
            &[("kind", kind), ("stream", &stream.0), ("q", &question)],
        )
    });
    items.into()
}

pub(super) fn build_dialog(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (kind, title) = KINDS.into_iter().find(|(kind, _)| request.param("kind") == Some(kind))?;
    let target = [
        hidden("stream", request.param("stream")?),
        hidden("question", request.param("q").unwrap_or_default()),
    ];
    let (action, label, fields) = match kind {
        "text" => (Submission::to::<AddDatedPaste>(), "Title", render_text_fields()),
        "link" => (Submission::to::<AddMaterial>(), "Title", render_link_fields()),
        "code" => (Submission::to::<AddMaterial>(), "Title", render_code_fields()),
        _ => (Submission::to::<AddMaterial>(), "What was said", render_statement_fields()),
    };
    let form = view! {
        <DialogForm action name=format!("add-{kind}") submit="Add evidence">
            {target} <TextField name="title" label required=true/> {fields}
        </DialogForm>
    };
    Some(Dialog::new(title, form))
}

fn render_text_fields() -> AnyView {
    let text = RwSignal::new(String::new());
    view! {
        <div class="raw-input" on:input=move |event| text.set(event_target_value(&event))>
            <TextAreaField name="text" label="Text" rows=10 required=true/>
        </div>
        <SecretWarning text/>
        <TextField name="taken_at" label="Captured at (UTC)" placeholder="Optional"/>
    }
    .into_any()
}

fn render_link_fields() -> AnyView {
    view! {
        {hidden("is", "link")}
        <TextField name="url" label="URL" kind="url" placeholder="https://" required=true/>
    }
    .into_any()
}

fn render_code_fields() -> AnyView {
    view! {
        {hidden("is", "code")}
        <TextField name="repository" label="Repository" required=true/>
        <TextField name="commit" label="Commit" required=true/>
        <TextField name="path" label="Path" required=true/>
        <TextField name="lines" label="Lines (optional)" placeholder="12-40"/>
    }
    .into_any()
}

fn render_statement_fields() -> AnyView {
    view! {
        {hidden("is", "statement")}
        <TextField name="who" label="Who said it" required=true/>
        <TextField name="said_at" label="When (UTC)" placeholder="now"/>
        <Checkbox name="first_hand" label="They saw it first-hand"/>
    }
    .into_any()
}
