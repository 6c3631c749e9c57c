//! Records a finding that cites a series of dumps.

use crate::api::write::SaveFinding;
use crate::features::findings::answer::render_answer_and_meaning;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{SelectField, TextAreaField, stream_choices};
use crate::ui::picker::ItemPicker;
use crate::ui::proof_preview::render_finding_proof;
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
    let meaning = render_answer_and_meaning(request.state);
    let form = view! {
        <DialogForm action={Submission::to::<SaveFinding>()} name submit="Record finding">
            <TextAreaField name="text" label="Finding" value=text required=true/>
            <ItemPicker name="evidence" label="Evidence" kinds="E" value=evidence/>
            <SelectField name="stream" label="Stream" options=streams value=stream/>
            {meaning} {render_finding_proof("")}
        </DialogForm>
    };
    Dialog::new("Record finding", form)
}
