//! Builds the optional parts of the internal post-mortem.

use super::format::format_time;
use super::sections::{prose, prose_blocks, section};
use super::{
    Block, RETRACTIONS, Section, closing, figures, findings, investigation, material_of, note,
    references, summary, timeline,
};
use crate::model::{Content, PlacedProof, Placement, ReportSection};
use ledger::claim::Claim;
use ledger::id::{AnyId, EvidenceId, FindingId};
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::command::ReportField;
use ledger::model::event::{Material, Part, Profile};
use ledger::model::publication::Appendix;
use ledger::model::state::State;
use ledger::text::{citations, escape_markdown, images, single_line};
use std::collections::BTreeSet;
use views::proof::ProofRequest;

/// `earlier` is the report so far, which is not repeated, and `quoted` are the findings in it.
/// The lists of uncited evidence and of open points are not built here, because they depend on
/// the finished report.
pub(super) fn build(
    appendix: Appendix,
    state: &State,
    names: &Names,
    earlier: &[ReportSection],
    quoted: &BTreeSet<FindingId>,
) -> Vec<ReportSection> {
    let sections = match appendix {
        Appendix::Timeline => {
            vec![section("full-timeline", "full timeline", timeline::list_entries(state))]
        }
        Appendix::Hypotheses => build_hypotheses(state, earlier),
        Appendix::Findings => build_findings(state, quoted),
        Appendix::Actions => return build_actions(state, names, earlier),
        Appendix::Note => build_note(state, names, earlier),
        Appendix::Evidence => return build_evidence(state, names, earlier),
        Appendix::UncitedEvidence | Appendix::OpenPoints => Vec::new(),
    };
    sections.into_iter().map(to_appendix).collect()
}

/// The anchor of the table of references.
pub(super) const EVIDENCE: &str = "evidence";
/// About a third of a printed page.
const MAX_PASTED_LINES: usize = 20;

/// The heading of `section` continues "Appendix: ".
pub(super) fn to_appendix(section: Section) -> ReportSection {
    let heading = format!("Appendix: {}", section.heading);
    ReportSection::from_blocks(Section { heading, ..section }, Placement::Appendix)
}

/// The anchor of an appendix. Until somebody writes `part`, the appendix takes that part's anchor,
/// so that links to the part lead somewhere.
fn choose_anchor(state: &State, part: Part, own: &'static str) -> &'static str {
    let is_typed = state.read_section_edits(&SectionKey::of_part(part)).text.is_some();
    if is_typed || state.parts.contains_key(&part) { own } else { part.anchor() }
}

/// The text of a part is on page one, unless a root cause or resolution has replaced it there.
fn find_replaced_text(state: &State, part: Part, replacement: ReportField) -> Vec<Block> {
    match state.report_text(replacement) {
        Some(_) => prose_blocks(state.parts.get(&part)),
        None => Vec::new(),
    }
}

fn build_hypotheses(state: &State, earlier: &[ReportSection]) -> Vec<Section> {
    let mut hypotheses = find_replaced_text(state, Part::Hypotheses, ReportField::RootCause);
    hypotheses.extend(investigation::list_hypotheses(state));
    let statistics = closing::list_metrics(state, &list_cited(earlier));
    vec![
        section("hypotheses", "hypotheses and tests", hypotheses),
        section(RETRACTIONS, "retracted claims", investigation::list_retractions(state)),
        section(
            "predictions",
            "tests with an expected result",
            investigation::list_predictions(state),
        ),
        section("contradictions", "contradictions", investigation::list_contradictions(state)),
        section("measures", "investigation statistics", statistics),
    ]
}

fn build_findings(state: &State, quoted: &BTreeSet<FindingId>) -> Vec<Section> {
    let others = findings::list_findings(state, quoted);
    let unknowns = findings::list_unknowns(state);
    vec![
        section(choose_anchor(state, Part::Findings, "other-findings"), "other findings", others),
        section(
            choose_anchor(state, Part::NotKnown, "unanswered"),
            "unanswered questions and missing checks",
            unknowns,
        ),
    ]
}

fn build_actions(state: &State, names: &Names, earlier: &[ReportSection]) -> Vec<ReportSection> {
    let mut actions = find_replaced_text(state, Part::Actions, ReportField::Resolution);
    actions.extend(investigation::list_actions(state));
    let charts = show_evidence(state, names, figures::list_pinned(state), earlier);
    vec![
        to_appendix(section("actions", "actions and their effects", actions)),
        ReportSection::new("charts", "Appendix: charts", Placement::Appendix, charts),
    ]
}

/// The initial report, the running note and the last status update. The description and the status
/// are left out if page one shows them.
fn build_note(state: &State, names: &Names, earlier: &[ReportSection]) -> Vec<Section> {
    let mut initial = Vec::new();
    if let Some(incident) = &state.incident {
        if !incident.description.is_empty() && !summary::shows_description(earlier) {
            initial.push(prose(&incident.description));
        }
        // The group is a hash by which later notifications find the incident.
        let labels = incident.labels.iter().filter(|(name, _)| *name != "alertmanager_group");
        let labels: Vec<String> =
            labels.map(|(name, value)| escape_markdown(&format!("{name}: {value}"))).collect();
        if !labels.is_empty() {
            initial.push(prose(format!("- {}", labels.join("\n- "))));
        }
    }
    let status = state.stand.last().filter(|_| !summary::shows_status(state, earlier));
    let status = status.map(|status| {
        prose(format!("**{}:** {}", format_time(status.stamp.at), single_line(&status.text)))
    });
    let anchor = choose_anchor(state, Part::WhatHappened, "note");
    vec![
        section("description", "initial report", initial),
        section(anchor, "running note", note::list_paragraphs(state, names)),
        section("last-status", "last status update", status.into_iter().collect::<Vec<_>>()),
    ]
}

/// The table of references, followed by the evidence that is shown as an attachment: whatever
/// somebody added to the post-mortem, and cited images and pasted texts.
fn build_evidence(state: &State, names: &Names, earlier: &[ReportSection]) -> Vec<ReportSection> {
    let cited = list_cited(earlier);
    let is_attachment = |id: EvidenceId| {
        cited.contains(&id.into())
            && matches!(material_of(state, id), Some(Material::Picture { .. } | Material::Paste))
    };
    let ids = state.evidence.keys().copied();
    let wanted = ids.filter(|id| state.pinned.contains(&(*id).into()) || is_attachment(*id));
    let shown = show_evidence(state, names, wanted.collect(), earlier);
    let references = vec![Content::References];
    vec![
        ReportSection::new(EVIDENCE, "Appendix: evidence", Placement::Appendix, references),
        ReportSection::new("attachments", "Appendix: attachments", Placement::Appendix, shown),
    ]
}

fn list_cited(sections: &[ReportSection]) -> BTreeSet<AnyId> {
    let texts = sections.iter().flat_map(ReportSection::texts);
    texts.flat_map(|text| citations(&text.0)).map(|(id, _)| id).collect()
}

/// A proof for each piece of unretracted evidence that the `earlier` sections are not sure to show.
/// Which of its evidence a step shows is known only later, so these proofs are fallbacks.
fn show_evidence(
    state: &State,
    names: &Names,
    ids: Vec<EvidenceId>,
    earlier: &[ReportSection],
) -> Vec<Content> {
    let texts = earlier.iter().flat_map(ReportSection::texts);
    let mut shown: BTreeSet<EvidenceId> = texts.flat_map(|text| images(&text.0)).collect();
    for proof in earlier.iter().flat_map(ReportSection::proofs) {
        match &proof.request {
            ProofRequest::KeyChart(id) => shown.extend([*id]),
            ProofRequest::Claim(Claim { evidence, .. }) if evidence.len() == 1 => {
                shown.extend(evidence.iter().map(|cited| cited.id));
            }
            ProofRequest::Figure(request) => shown.extend(request.list_evidence().first()),
            ProofRequest::Claim(_) | ProofRequest::Effect(_) => {}
        }
    }
    let new = ids.into_iter().filter(|id| !state.is_retracted(*id) && shown.insert(*id));
    let show = |id| {
        let mut claim = Claim::of_evidence(id);
        if matches!(material_of(state, id), Some(Material::Paste)) {
            claim.quoted_lines = Some(MAX_PASTED_LINES);
        }
        let request = ProofRequest::Claim(claim);
        let placed = references::place_proof(state, names, Profile::Internal, request);
        Content::Proof(PlacedProof { is_fallback: true, ..placed })
    };
    new.map(show).collect()
}
