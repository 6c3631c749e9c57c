//! The dialog that changes or hides the proof beneath a claim.

use crate::api::proof_views::{ChangeProof, PreviewChangedProof};
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest};
use crate::ui::field::{Checkbox, SelectField, TextAreaField, TextField, hidden};
use crate::ui::proof_preview::render_proof_preview;
use crate::ui::submission::Submission;
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::state::State;
use ledger::post_mortem::evidence_title::title_evidence;
use ledger::proof::{CitedEvidence, ProofView};
use ledger::rules::steps::claims::find_claim;
use leptos::prelude::*;
use server_fn::ServerFn;

pub(super) fn change_proof(request: &DialogRequest<'_>) -> Option<Dialog> {
    let item: AnyId = request.parse("item")?;
    let state = request.state;
    let claim = find_claim(state, item)?;
    let saved = claim.view.as_deref().cloned().unwrap_or_default();
    let chosen = saved.evidence.unwrap_or(claim.evidence.first()?.id).to_string();
    let to_option = |cited: &CitedEvidence| {
        let title = title_evidence(state, state.evidence.get(&cited.id)?);
        Some((cited.id.to_string(), format!("{}: {title}", cited.id)))
    };
    let options: Vec<_> = claim.evidence.iter().filter_map(to_option).collect();
    let charts = claim.evidence.iter().filter(|cited| has_series(state, cited)).count();
    let chart = (charts > 0 || saved.from.is_some()).then(|| render_chart_fields(&saved));
    let lines = (charts < options.len()).then(|| {
        let hint =
            "As in a citation, such as 4-9, 12. Leave it empty for the cited or matching lines.";
        let value = format_ranges(&saved.lines);
        let shown = claim.apply_view().evidence;
        let placeholder =
            shown.first().map(|cited| format_ranges(&cited.lines)).unwrap_or_default();
        view! { <TextField name="proof[lines]" label="Lines" value placeholder hint/> }
    });
    let ProofView { title, is_alone, is_hidden, .. } = saved;
    let has_picked_lines = claim.evidence.iter().any(|cited| !cited.lines.is_empty());
    let alone = (options.len() > 1 && has_picked_lines).then(|| {
        let label = "Leave out the cited lines of other evidence";
        view! { <Checkbox name="proof[alone]" label checked=is_alone/> }
    });
    let action = Submission::to::<ChangeProof>();
    let name = format!("proof-{item}");
    let form = view! {
        <DialogForm action name submit="Save">
            {hidden("item", item)}
            <SelectField name="proof[evidence]" label="Evidence" options value=chosen/>
            <TextField name="proof[title]" label="Title" value=title placeholder="That of the evidence"/>
            {lines} {chart} {alone}
            <Checkbox name="proof[hidden]" label="Hide this proof" checked=is_hidden/>
            {render_proof_preview(PreviewChangedProof::url())}
        </DialogForm>
    };
    Some(Dialog::new(format!("Change proof of {item}"), form).wide())
}

fn has_series(state: &State, cited: &CitedEvidence) -> bool {
    let summary = state.evidence.get(&cited.id).and_then(|record| record.summary());
    summary.is_some_and(|summary| summary.series > 0)
}

fn render_chart_fields(saved: &ProofView) -> AnyView {
    let [from, to] = [saved.from, saved.to].map(|at| at.map(Micros::rfc3339).unwrap_or_default());
    let value = saved.hidden_series.join("\n");
    let hint = "One on each line, named as in the legend of the evidence.";
    view! {
        <div class="columns">
            <TextField name="proof[from]" label="Chart start (UTC)" value=from/>
            <TextField name="proof[to]" label="Chart end (UTC)" value=to/>
        </div>
        <TextAreaField name="proof[hidden_series]" label="Series to leave out" value hint rows=2/>
    }
    .into_any()
}

/// Such as `4-9, 12`.
fn format_ranges(lines: &[u32]) -> String {
    let format = |run: &[u32]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u32::to_string).collect(),
    };
    let runs = lines.chunk_by(|line, next| line.checked_add(1) == Some(*next));
    runs.map(format).collect::<Vec<_>>().join(", ")
}
