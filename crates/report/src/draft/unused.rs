//! Lists what is on record but not in the report, so that an omission is the author's decision.

use super::{DraftSection, UnusedItem};
use crate::figures::{is_over_time, list_pinned, measured_actions};
use crate::findings::active_findings;
use crate::format::cite;
use crate::model::{Placement, Report, ReportSection};
use crate::placed_figures::describe_as_figure;
use crate::wording::to_sentence;
use ledger::id::AnyId;
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use ledger::text::figure::Figure;
use ledger::text::{citations, one_line};
use std::collections::BTreeSet;
use views::proof::Proofs;

/// About three lines of the list.
const MAX_LABEL_CHARS: usize = 120;

/// The findings come first, then the measured actions, and then the pinned and the cited charts.
pub(super) fn list_unused(
    state: &State,
    sections: &[DraftSection],
    report: &Report,
    proofs: &Proofs,
) -> Vec<UnusedItem> {
    let printed = sections.iter().filter(|section| !section.is_removed);
    let cited: BTreeSet<_> =
        printed.flat_map(|section| citations(&section.source)).map(|(id, _)| id).collect();
    let findings = active_findings(state).filter(|finding| !cited.contains(&finding.id.into()));
    let mut items: Vec<_> = findings
        .map(|finding| {
            let sentence = to_sentence(&finding.text);
            UnusedItem {
                id: finding.id.into(),
                label: one_line(&sentence, MAX_LABEL_CHARS),
                markdown: format!("{}{}.", sentence.trim_end_matches('.'), cite([finding.id])),
            }
        })
        .collect();
    items.extend(measured_actions(state).map(|action| {
        let label = format!("Effect: {}", one_line(&action.text, MAX_LABEL_CHARS));
        offer_figure(action.id.into(), label)
    }));
    let charts =
        state.evidence.keys().copied().filter(|id| {
            state.cited_by.contains_key(&AnyId::from(*id)) && is_over_time(state, *id)
        });
    let ids = list_pinned(state).into_iter().chain(charts).filter(|id| !state.is_retracted(*id));
    let records = ids.filter_map(|id| state.evidence.get(&id));
    items.extend(
        records.map(|record| offer_figure(record.id.into(), title_evidence(state, record))),
    );
    let mut seen = list_shown(state, report, proofs);
    items.retain(|item| seen.insert(item.id));
    items
}

/// The items that have a figure before the appendices, and the evidence that those figures show.
fn list_shown(state: &State, report: &Report, proofs: &Proofs) -> BTreeSet<AnyId> {
    let body = report.sections.iter().filter(|section| section.placement != Placement::Appendix);
    let mut shown = BTreeSet::new();
    for placed in body.flat_map(ReportSection::proofs) {
        shown.extend(describe_as_figure(state, &placed.request).map(|figure| figure.subject));
        shown.extend(proofs.get(&placed.request).map(|proof| AnyId::from(proof.evidence)));
    }
    shown
}

fn offer_figure(id: AnyId, label: String) -> UnusedItem {
    UnusedItem { id, label, markdown: Figure::new(id).to_markdown() }
}
