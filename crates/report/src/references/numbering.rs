//! Resolves the citations of a report, and numbers its evidence.
//!
//! An *aside* is a citation in brackets or after the last full stop. A *named item* is one whose ID
//! is part of the sentence itself; it keeps its ID and is listed in an appendix. If the finding F-3
//! rests on E-4 and E-7:
//!
//! | Step | Text |
//! |---|---|
//! | As typed | `H-1 is wrong (F-3)` |
//! | After [`resolve`] | `H-1 is wrong (E-4, E-7)` |
//! | As rendered | `H-1 is wrong [1, 2]` |
//!
//! No number is written into the text here. A renderer prints the position of the evidence in
//! [`Report::references`], which is in order of first mention.

use super::cautions::CautionOptions;
use super::{Retracted, Rewriter, build_reference};
use crate::RETRACTIONS;
use crate::format::DEPENDENCY_FLAG;
use crate::model::{Content, Piece, Placement, Report, ReportSection, ReportStep, RetractedClaim};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::text::citations;
use std::collections::BTreeSet;
use views::proof::ProofRequest;

/// Resolves the asides, lists the named items, and fills in [`Report::references`] and
/// [`Report::retracted`]. Call it once, when the report has all its sections. Without an evidence
/// appendix, nothing is numbered and no named items are listed.
pub(crate) fn resolve(
    report: &mut Report,
    state: &State,
    names: &Names,
    has_evidence_appendix: bool,
) {
    // A number would present retracted evidence like any other, so an aside gets a caution instead.
    let evidence = state.evidence.keys().map(|id| AnyId::from(*id));
    let numbered: BTreeSet<AnyId> =
        evidence.filter(|id| has_evidence_appendix && !state.is_retracted(*id)).collect();
    let appendices =
        report.sections.iter().filter(|section| section.placement == Placement::Appendix);
    let mut listed_in_appendices = numbered.clone();
    listed_in_appendices.extend(appendices.flat_map(ReportSection::row_ids));
    let retracted = &Retracted::of(state);
    for section in &mut report.sections {
        let is_appendix = section.placement == Placement::Appendix;
        // These are the IDs that an aside may keep. The main text keeps only numbered evidence, and
        // an appendix also keeps the items that have a row in an appendix.
        let listed = Some(if is_appendix { &listed_in_appendices } else { &numbered });
        Rewriter { state, names, profile: report.profile, listed, retracted }
            .rewrite_section(section);
    }
    if has_evidence_appendix {
        let listed = Some(&listed_in_appendices);
        let rewriter = Rewriter { state, names, profile: report.profile, listed, retracted };
        let named = rewriter.tabulate_named(report);
        report.sections.push(named);
    }
    let mentioned = list_mentions(report, state);
    if has_evidence_appendix {
        // Retracted evidence is included if a sentence still names it or a proof may show it, so
        // that the reader can look it up.
        let records = mentioned.iter().filter_map(|id| match id {
            AnyId::EvidenceId(id) => state.evidence.get(id),
            _ => None,
        });
        report.references = records.map(|record| build_reference(state, names, record)).collect();
    }
    report.retracted = mentioned.into_iter().filter(|id| state.is_retracted(*id)).collect();
}

/// A proof is the chart, table or excerpt beneath a claim. The engine builds it later, from some of
/// the evidence that this function returns.
pub(super) fn list_proof_evidence(state: &State, request: &ProofRequest) -> Vec<EvidenceId> {
    match request {
        ProofRequest::Claim(claim) => claim.evidence.iter().map(|cited| cited.id).collect(),
        ProofRequest::Figure(request) => request.list_evidence(),
        ProofRequest::KeyChart(id) => vec![*id],
        ProofRequest::Effect(id) => {
            let measured = state.actions.get(id).and_then(|action| action.measured.as_ref());
            measured
                .into_iter()
                .flat_map(|(_, before, after)| [before.evidence, after.evidence])
                .collect()
        }
    }
}

/// What the report cites or may show, in reading order and each once.
fn list_mentions(report: &Report, state: &State) -> Vec<AnyId> {
    let mut mentions = Vec::new();
    for piece in report.sections.iter().flat_map(ReportSection::pieces) {
        match piece {
            Piece::Text(text) => mentions.extend(citations(&text.0).into_iter().map(|(id, _)| id)),
            Piece::Proof(proof) => {
                mentions.extend(
                    list_proof_evidence(state, &proof.request).into_iter().map(AnyId::from),
                );
            }
        }
    }
    let mut seen = BTreeSet::new();
    mentions.retain(|id| seen.insert(*id));
    mentions
}

impl Rewriter<'_> {
    fn rewrite_section(&self, section: &mut ReportSection) {
        let options = CautionOptions {
            lists_retractions: section.anchor == RETRACTIONS,
            ..CautionOptions::default()
        };
        let has_typed_text = section
            .key
            .as_ref()
            .is_some_and(|key| self.state.read_section_edits(key).text.is_some());
        for content in &mut section.content {
            let options =
                CautionOptions { is_typed: has_typed_text && !content.is_table(), ..options };
            match content {
                Content::Block(block) => self.rewrite_block(block, options),
                Content::Steps(steps) => steps.iter_mut().for_each(|step| self.rewrite_step(step)),
                Content::Retracted(claim) => self.rewrite_retracted(claim),
                _ => content
                    .texts_mut()
                    .into_iter()
                    .for_each(|text| self.rewrite_text(text, options)),
            }
        }
    }

    fn rewrite_step(&self, step: &mut ReportStep) {
        // Rewriting adds who supplied the evidence, such as the person who pasted it. A proof says
        // that too, so the text omits it if it is certain which evidence the proof shows.
        let proof = step.proof.iter();
        let shown: Vec<EvidenceId> =
            proof.flat_map(|proof| list_proof_evidence(self.state, &proof.request)).collect();
        // A step with the tag "Depends on a retracted claim" needs no second warning. The constant
        // is that text with Markdown around it.
        let is_flagged = step.tags.iter().any(|tag| DEPENDENCY_FLAG.contains(&tag.text));
        let options = CautionOptions {
            is_flagged,
            shows_supplier: shown.len() == 1,
            ..CautionOptions::default()
        };
        self.rewrite_text(&mut step.text, options);
        if let Some(reasoning) = &mut step.reasoning {
            self.rewrite_text(reasoning, CautionOptions { shows_supplier: false, ..options });
        }
        step.retracted.iter_mut().for_each(|claim| self.rewrite_retracted(claim));
    }

    /// The claim is struck through, so its text needs no warning. `lists_retractions` turns the
    /// warnings off, as it does in the section that lists the retracted claims.
    fn rewrite_retracted(&self, claim: &mut RetractedClaim) {
        let options = CautionOptions { lists_retractions: true, ..CautionOptions::default() };
        self.rewrite_text(&mut claim.text, options);
        self.rewrite_text(&mut claim.reason, options);
    }
}
