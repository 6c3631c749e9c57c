//! Records a finding that cites a series of dumps.

use crate::api::write::SaveFinding;
use crate::features::findings::form::render_drafted_finding;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{SelectField, stream_choices};
use crate::ui::picker::ItemPicker;
use crate::ui::submission::Submission;
use leptos::prelude::*;

pub(super) const FINDING: &str = "dump-finding";

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    (request.name == FINDING).then(|| record_finding(request))
}

fn record_finding(request: &DialogRequest<'_>) -> Dialog {
    let [text, evidence, stream] = ["text", "evidence", "stream"]
        .map(|name| request.param(name).unwrap_or_default().to_owned());
    let name = format!("{FINDING}-{}", evidence.split(',').next().unwrap_or_default());
    let streams = stream_choices(request.page);
    let extras = view! {
        <SelectField name="stream" label="Stream" options=streams value=stream/>
        <ItemPicker name="evidence" label="Evidence" kinds="E" value=evidence/>
    };
    let fields = render_drafted_finding(request.state, &text, Some(extras.into_any()));
    let form = view! {
        <DialogForm action={Submission::to::<SaveFinding>()} name submit="Record finding">
            {fields}
        </DialogForm>
    };
    Dialog::new("Record finding", form)
}
