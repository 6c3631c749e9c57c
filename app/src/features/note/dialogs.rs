//! Dialogs for editing the note and for passes.

use super::paragraph::{EditParagraph, InConflict};
use crate::api::document::EndPass;
use crate::api::write::StartPass;
use crate::live::live_view;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextAreaField, TextField};
use crate::ui::submission::Submission;
use leptos::prelude::*;
use views::note::paragraph_page;
use views::pass_summary::{PassDraft, pass_draft};

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "edit-note" => edit(request),
        "start-pass" => Some(start_pass()),
        "end-pass" => end_pass(request),
        _ => None,
    }
}

fn edit(request: &DialogRequest<'_>) -> Option<Dialog> {
    let (page, viewer, paragraph) = (request.page, request.page.me(), request.parse("item")?);
    let initial = paragraph_page(request.state, request.names, &viewer, paragraph)?;
    let has_conflict = !initial.entry.conflict.is_empty();
    let latest = live_view(initial.entry, move |incident| {
        Some(paragraph_page(&incident.state, &incident.names, &viewer, paragraph)?.entry)
    });
    let entry = Signal::derive(move || Some(latest.get()));
    let dialog = if has_conflict {
        let (chips, may_write) =
            (Signal::stored(initial.chips), Memo::new(move |_| page.can_write()));
        Dialog::new(
            "Conflicting edits",
            view! { <InConflict page paragraph entry chips may_write/> },
        )
    } else {
        Dialog::new("Edit note", view! { <EditParagraph page paragraph entry/> })
    };
    Some(dialog.wide())
}

fn start_pass() -> Dialog {
    let form = view! {
        <DialogForm action={Submission::to::<StartPass>()} name="pass" submit="Start pass">
            <TextField
                name="title"
                label="Title"
                hint="A pass is one phase of the investigation, such as “Testing mitigations”."
                required=true
            />
        </DialogForm>
    };
    Dialog::new("Start a new pass", form)
}

fn end_pass(request: &DialogRequest<'_>) -> Option<Dialog> {
    let number = request.state.passes.last()?.number;
    let PassDraft { believed, fell: retracted, next } = pass_draft(request.state);
    let form = view! {
        <DialogForm action={Submission::to::<EndPass>()} name="end-pass" submit="End pass">
            <TextAreaField name="believed" label="Conclusions" value=believed required=true/>
            <TextAreaField name="fell" label="Retracted" value=retracted/>
            <TextAreaField name="next" label="Next" value=next/>
        </DialogForm>
    };
    Some(Dialog::new(format!("End pass {number}"), form).wide())
}
