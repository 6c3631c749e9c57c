//! Finds the claims that a published version rests on, so that its row can name later retractions.
//!
//! A report cites evidence in place of findings, and only the internal one cites at all. That one is
//! therefore built again, and a finding counts if any of its evidence is listed. All hypotheses,
//! actions, timeline entries and notes count too. This may name a claim too many.

use super::list_appendices;
use crate::references::list_linked_ids;
use crate::{NumberPoints, build_report};
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::command::ReportField;
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::model::state::{Published, State};
use ledger::rules::evidence_behind;
use ledger::rules::retraction_impact::supports;
use ledger::text::citations;
use ledger::text::figure::find_figures;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The claims that were retracted after a version was published.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LaterRetractions {
    pub version: u32,
    /// In the order of their retraction.
    pub claims: Vec<AnyId>,
}

impl LaterRetractions {
    /// All of them, whether or not the version rests on them.
    pub fn find(current: &State, version: &Published) -> Self {
        let later =
            current.retractions.values().filter(|retraction| retraction.stamp.seq > version.upto);
        Self {
            version: version.version,
            claims: later.map(|retraction| retraction.claim).collect(),
        }
    }
}

/// The items that a version rests on, directly or not. It was published from `state` for `profile`.
pub fn list_support(state: &State, names: &Names, profile: Profile) -> BTreeSet<AnyId> {
    let mut pending = list_printed(state, names, profile);
    pending.extend(list_cited_by_authors(state));
    pending.extend(state.hypotheses.keys().copied().map(AnyId::from));
    pending.extend(state.contradictions.keys().copied().map(AnyId::from));
    pending.extend(state.actions.keys().copied().map(AnyId::from));
    pending.extend(state.moments.keys().copied().map(AnyId::from));
    pending.extend(state.paragraphs.keys().copied().map(AnyId::from));
    pending.extend(state.follow_ups.keys().copied().map(AnyId::from));
    let mut support = BTreeSet::new();
    while let Some(id) = pending.pop() {
        if !support.insert(id) {
            continue;
        }
        pending.extend(supports(state, id));
        if let AnyId::QuestionId(id) = id {
            for answer in
                state.questions.get(&id).into_iter().flat_map(|question| &question.answers)
            {
                pending.extend(answer.evidence.iter().copied().map(AnyId::from));
                pending.extend(answer.finding.map(AnyId::from));
            }
        }
    }
    support
}

fn list_printed(state: &State, names: &Names, profile: Profile) -> Vec<AnyId> {
    let mut appendices =
        if profile == Profile::Internal { list_appendices(state) } else { Vec::new() };
    appendices.push(Appendix::Evidence);
    let report =
        build_report(state, names, Profile::Internal, &appendices, &NumberPoints::default());
    let Some(report) = report else { return Vec::new() };
    let listed: BTreeSet<_> =
        report.references.iter().map(|reference| reference.evidence).collect();
    let findings = state.findings.values().filter(|finding| {
        let evidence = evidence_behind(state, &finding.cites);
        evidence.is_empty() || evidence.iter().any(|id| listed.contains(id))
    });
    let mut printed: Vec<_> = findings.map(|finding| AnyId::from(finding.id)).collect();
    printed.extend(listed.into_iter().map(AnyId::from));
    printed.extend(report.texts().flat_map(|text| citations(&text.0)).map(|(id, _)| id));
    printed
}

/// The report drops a citation of an item that it does not list, so the texts are read as typed.
fn list_cited_by_authors(state: &State) -> Vec<AnyId> {
    let sections = state.list_written_sections();
    let parts = state.parts.values().chain(state.impact.last()).chain(state.stand.last());
    let fields = [ReportField::RootCause, ReportField::Resolution, ReportField::CustomerText];
    let texts = (sections.iter().filter_map(|section| section.text.as_deref()))
        .chain(parts.map(|part| part.text.as_str()))
        .chain(fields.into_iter().filter_map(|field| state.report_text(field)));
    let mut cited = Vec::new();
    for text in texts {
        cited.extend(citations(text).into_iter().map(|(id, _)| id));
        cited.extend(list_linked_ids(text));
        for found in find_figures(text) {
            cited.push(found.figure.subject);
            cited.extend(citations(&found.figure.join_typed_texts()).into_iter().map(|(id, _)| id));
        }
    }
    cited
}
