//! Finds the open disputes of findings.
//!
//! A dispute is a contradiction whose only side is a finding. It ends when the finding is retracted,
//! or when a person amends the finding or upholds it by explaining the contradiction. Until then the
//! finding still counts, but it is marked, and so is each hypothesis that it supports.

use super::supporting_findings;
use crate::id::{AnyId, FindingId};
use crate::model::state::{Contradiction, State};

pub const DISPUTED_BASIS: &str = "based on a disputed finding";

impl Contradiction {
    /// `None` unless this contradiction is a dispute.
    pub fn disputed_finding(&self) -> Option<FindingId> {
        match self.sides.as_slice() {
            [AnyId::FindingId(id)] => Some(*id),
            _ => None,
        }
    }
}

/// An open dispute.
pub struct Dispute<'a> {
    pub finding: FindingId,
    pub contradiction: &'a Contradiction,
}

/// Oldest first.
pub fn list_disputes(state: &State) -> impl Iterator<Item = Dispute<'_>> {
    let open = state.contradictions.values().filter(|found| found.explained.is_none());
    open.filter_map(|contradiction| {
        Some(Dispute { finding: contradiction.disputed_finding()?, contradiction })
    })
}

/// The open dispute of a finding, or those of the findings that support a hypothesis.
pub fn list_disputes_of(state: &State, item: AnyId) -> impl Iterator<Item = Dispute<'_>> {
    list_disputes(state).filter(move |dispute| match item {
        AnyId::FindingId(id) => dispute.finding == id,
        AnyId::HypothesisId(id) => state.hypotheses.get(&id).is_some_and(|hypothesis| {
            supporting_findings(state, hypothesis).iter().any(|found| found.id == dispute.finding)
        }),
        _ => false,
    })
}

/// The oldest open dispute of a finding, or of a finding that supports a hypothesis.
pub fn find_dispute(state: &State, item: AnyId) -> Option<&Contradiction> {
    list_disputes_of(state, item).next().map(|dispute| dispute.contradiction)
}

/// The mark of a finding or hypothesis in a text for any audience, so it has no name or ID.
pub fn mark_dispute(state: &State, item: AnyId) -> Option<&'static str> {
    find_dispute(state, item)?;
    Some(if matches!(item, AnyId::FindingId(_)) { "disputed" } else { DISPUTED_BASIS })
}
