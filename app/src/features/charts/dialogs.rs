//! The dialogs that mark a time on a chart and set its unit.

use crate::api::charts::SetUnit;
use crate::api::write::AddMoment;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{SelectField, TextField, hidden, options};
use crate::ui::submission::Submission;
use ledger::id::EvidenceId;
use ledger::subjects::evidence::UNITS;
use leptos::prelude::*;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "mark-time" => Some(mark_time(request, request.parse("item")?)),
        "set-unit" => Some(set_unit(request, request.parse("item")?)),
        _ => None,
    }
}

fn set_unit(request: &DialogRequest<'_>, id: EvidenceId) -> Dialog {
    let value = request.state.find_chosen_unit(id).unwrap_or_default().to_owned();
    let options = [options(&[("", "Automatic")]), options(&UNITS)].concat();
    let action = Submission::to::<SetUnit>();
    let form = view! {
        <DialogForm action name=format!("unit-{id}") submit="Set unit">
            {hidden("evidence", id)}
            <SelectField name="unit" label="Unit of the values" options value/>
        </DialogForm>
    };
    Dialog::new("Set unit", form)
}

fn mark_time(request: &DialogRequest<'_>, id: EvidenceId) -> Dialog {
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
    Dialog::new("Mark a time", form)
}
