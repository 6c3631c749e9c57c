//! The control that makes a finding a step, or a reason for or against a hypothesis.

use crate::live::live_view;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::field::{options, render_options};
use crate::ui::list::CollectView;
use ledger::id::FindingId;
use ledger::rules::{linked_findings, root_cause};
use ledger::state::State;
use ledger::text::{headline, skip_cited_lines};
use ledger::view::hypothesis_board::{HypothesisStatus, hypothesis_summaries};
use ledger::view::steps::main_hypothesis;
use leptos::prelude::*;

pub(super) const OFFER: &str = "Use as a step, or rule out…";
const MAX_UNUSED: usize = 6;
const MAX_UNUSED_CHARS: usize = 160;
const STEPS: [(&str, &str); 4] = [
    ("trigger", "Trigger: what set it off"),
    ("cause", "Cause: what is broken"),
    ("effect", "Effect: what followed"),
    ("impact", "Impact: what customers saw"),
];
const VERDICTS: [(&str, &str); 2] = [("rules_out", "Rules out…"), ("supports", "Supports…")];

/// CSS shows only the fields that the chosen meaning needs. `form` is unique on the page.
pub(crate) fn render_meaning_fields(form: &str, required: bool) -> AnyView {
    let (list, list_id) = (format!("{form}-hypotheses"), format!("{form}-hypotheses"));
    let names = live_view((Vec::new(), None), |live| Some(name_hypotheses(&live.state)));
    let suggestions = move || {
        names.get().0.into_iter().map(|name| view! { <option value=name></option> }).collect_view()
    };
    let default =
        move || names.get().1.map(|name| format!("Unless you name another, it joins {name}"));
    view! {
        <select class="input" name="meaning[kind]" aria-label="Meaning" required=required>
            <option value="">{OFFER}</option>
            <optgroup label="A step in the explanation">{render_options(options(&STEPS), "")}</optgroup>
            <optgroup label="A hypothesis">{render_options(options(&VERDICTS), "")}</optgroup>
        </select>
        <div class="cluster meaning-details">
            <input
                class="input grow"
                name="meaning[hypothesis]"
                list=list
                aria-label="Hypothesis"
                placeholder="Find or add a hypothesis"
                autocomplete="off"
            />
            <datalist id=list_id>{suggestions}</datalist>
            <input
                class="input for-step"
                name="meaning[at]"
                aria-label="Time of the step"
                placeholder="Time (UTC), optional"
                autocomplete="off"
            />
            <p class="meta for-step">{default}</p>
            <p class="meta for-support">
                "This is support, not a passed test. For that, first write down what would prove the \
                hypothesis wrong, then look for it."
            </p>
        </div>
    }
    .into_any()
}

/// All the choices, and the one that a step joins by default.
fn name_hypotheses(state: &State) -> (Vec<String>, Option<String>) {
    let (mut all, main) = (hypothesis_summaries(state), main_hypothesis(state));
    all.retain(|row| row.status != HypothesisStatus::Retracted);
    let names: Vec<_> = all.iter().map(|row| format!("{}: {}", row.id, row.title)).collect();
    let default = all.iter().zip(&names).find(|(row, _)| Some(row.id) == main);
    let default = default.map(|(_, name)| name.clone());
    (names, default)
}

/// For example, `Cause in H-1` and `Rules out H-2`.
fn list_meanings(state: &State, id: FindingId) -> Vec<String> {
    let described = state.hypotheses.keys().filter_map(|hypothesis| {
        let step = state.steps(*hypothesis).into_iter().find(|step| step.finding == Some(id));
        let link = linked_findings(state, *hypothesis).find(|(found, _)| found.id == id);
        Some(match (step, link) {
            (_, Some((_, true))) => format!("Rules out {hypothesis}"),
            (Some(step), _) => format!("{} in {hypothesis}", step.role.label()),
            (None, link) => link.map(|_| format!("Supports {hypothesis}"))?,
        })
    });
    described.collect()
}

/// Follows live updates.
pub(super) fn render_meanings(id: FindingId) -> AnyView {
    let meanings = live_view(Vec::new(), move |live| Some(list_meanings(&live.state, id)));
    let text = move || Some(meanings.read().join(", ")).filter(|text| !text.is_empty());
    (move || text().map(|text| view! { <span class="badge info">{text}</span> })).into_any()
}

/// The latest findings without a meaning, until a root cause is marked.
fn list_unused(state: &State) -> Vec<(FindingId, String)> {
    if root_cause(state).is_some() {
        return Vec::new();
    }
    let unused = state.findings.values().rev().filter(|finding| {
        state.retraction_of(finding.id).is_none() && list_meanings(state, finding.id).is_empty()
    });
    unused
        .take(MAX_UNUSED)
        .map(|finding| (finding.id, headline(skip_cited_lines(&finding.text), MAX_UNUSED_CHARS)))
        .collect()
}

pub(crate) fn render_unused_findings() -> AnyView {
    let unused = live_view(Vec::new(), |live| Some(list_unused(&live.state)));
    let rows = move || {
        let rows = unused.get().into_iter().map(|(id, text): (FindingId, String)| {
            let button = dialog_button(OFFER, "link", "add-meaning", &[("item", &id.to_string())]);
            view! { <li class="row">{id_chip(id)} <span class="grow">{text}</span> {button}</li> }
        });
        let rows = rows.collect_view();
        (!rows.is_empty()).then(|| {
            view! { <h3 class="group-header">"Findings not used yet"</h3> <ul>{rows}</ul> }
                .into_any()
        })
    };
    rows.into_any()
}
