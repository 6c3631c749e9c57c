//! Dialogs that add, verify or redact evidence.

use super::{attachments, comparison, redaction};
use crate::api::proofs::ExcuseAbsence;
use crate::api::write::RunQuery;
use crate::features::query::prepared::render_hidden_fields;
use crate::features::query::refusal::render_reason;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, Overlays, dialog_button};
use crate::ui::field::{TextField, hidden};
use crate::ui::query_fields::Fields;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use crate::ui::toast::Toasts;
use ledger::id::EvidenceId;
use ledger::model::state::{EvidenceKind, State};
use leptos::prelude::*;
use service_types::records::RunStarted;

pub(crate) fn build(request: &DialogRequest<'_>) -> Option<Dialog> {
    match request.name {
        "attach" => attachments::build_dialog(request),
        "compare" => comparison::build_dialog(request.state, request.parse("item")?),
        "control" => run_control(request.state, request.parse("item")?),
        "waive-control" => Some(waive_control(request.parse("item")?)),
        "redact" => Some(redaction::build_dialog(request.page, request.parse("item"))),
        _ => None,
    }
}

fn run_control(state: &State, id: EvidenceId) -> Option<Dialog> {
    let record = state.evidence.get(&id)?;
    let EvidenceKind::Run(run) = &record.what else { return None };
    // A control needs only the number of matches.
    let mut query = Fields { size: "0".to_owned(), ..Fields::of(&run.query) };
    let (from, to) = (std::mem::take(&mut query.from), std::mem::take(&mut query.to));
    let question = record
        .question
        .filter(|id| state.questions.get(id).is_some_and(|row| row.closed.is_none()));
    let fields = render_hidden_fields(&record.stream, &query, question);
    let action = Submission::to::<RunQuery>();
    let (overlays, toasts) = (Overlays::current(), Toasts::current());
    effect(move |_| {
        if let Some(Ok(started @ RunStarted::InLine { .. })) = action.value.get() {
            toasts.show(started.message());
            overlays.dialog.set(None);
        }
    });
    let refusal = move || match action.value.get()? {
        Ok(RunStarted::NotSent { reason, .. }) => Some(render_reason("Not sent", reason)),
        _ => None,
    };
    let waive = dialog_button(
        "There is no known event",
        "link",
        "waive-control",
        &[("item", &id.to_string())],
    );
    let form = view! {
        <DialogForm action name=format!("control-{id}") submit="Run control">
            {fields} {hidden("control_of", id)}
            <p>"Choose a time range in which this query should find something."</p>
            <div class="columns">
                <TextField name="from" label="From (UTC)" value=from required=true/>
                <TextField name="to" label="To (UTC)" value=to required=true/>
            </div>
            {refusal}
            <p>{waive}</p>
        </DialogForm>
    };
    Some(Dialog::new(format!("Control query for {id}"), form))
}

fn waive_control(id: EvidenceId) -> Dialog {
    let action = Submission::to::<ExcuseAbsence>();
    let form = view! {
        <DialogForm action name=format!("waive-{id}") submit="Skip control">
            {hidden("evidence", id)}
            <TextField name="why" label="Why no event is known" required=true/>
        </DialogForm>
    };
    Dialog::new(format!("Skip the control for {id}"), form)
}
