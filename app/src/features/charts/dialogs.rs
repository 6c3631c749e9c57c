//! The dialog that marks a time on a chart.

use crate::api::write::AddMoment;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{TextField, hidden};
use crate::ui::submission::Submission;
use ledger::id::EvidenceId;
use leptos::prelude::*;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    let id: EvidenceId = request.parse("item").filter(|_| request.name == "mark-time")?;
    let [text, at, until, series] = ["text", "time", "until", "series"]
        .map(|name| request.param(name).unwrap_or_default().to_owned());
    let action = Submission::to::<AddMoment>();
    let form = view! {
        <DialogForm action name=format!("mark-{id}") submit="Add to timeline">
            {hidden("evidence", id)} {hidden("precision", "second")} {hidden("series", series)}
            <TextField name="text" label="What happened" value=text required=true/>
            <TextField name="at" label="Time (UTC)" value=at required=true/>
            <TextField name="until" label="Until (optional)" value=until/>
        </DialogForm>
    };
    Some(Dialog::new("Mark a time", form))
}
