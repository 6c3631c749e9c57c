//! Counts the independent sources for and against a claim.

use crate::id::{AnyId, EvidenceId, StreamKey};
use crate::model::actor::Names;
use crate::model::state::{EvidenceKind, State};
use crate::rules::supplier::Supplier;
use crate::rules::{TestOutcome, evaluate_test};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Corroboration {
    /// Streams with supporting evidence, sorted by key.
    pub streams: Vec<StreamKey>,
    /// Number of independent sources. Streams that query the same source count once; manual
    /// evidence counts once per stream.
    pub sources: u32,
    /// Streams with refuting evidence, or evidence on another side of an unexplained contradiction.
    pub against: Vec<StreamKey>,
}

/// Computes the support for a claim, ignoring retracted items.
///
/// A hypothesis is supported by the tests it survived. Its citations only motivated it and do not
/// count.
pub fn corroboration_of(state: &State, claim: AnyId) -> Corroboration {
    let mut supporting = BTreeSet::new();
    let mut against = BTreeSet::new();
    match claim {
        AnyId::HypothesisId(id) => {
            let tests = state
                .hypotheses
                .get(&id)
                .into_iter()
                .flat_map(|hypothesis| &hypothesis.refuters)
                .flat_map(|refuter| &refuter.looks);
            for test in tests {
                match evaluate_test(state, test) {
                    TestOutcome::NotSeen => supporting.extend(test.evidence.iter().copied()),
                    TestOutcome::Seen => against.extend(test.evidence.iter().copied()),
                    TestOutcome::Unproven | TestOutcome::Undecided | TestOutcome::Fallen => {}
                }
            }
        }
        _ => collect_support(state, claim, &mut supporting),
    }
    let open =
        state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    for contradiction in open.filter(|contradiction| contradiction.sides.contains(&claim)) {
        for side in contradiction.sides.iter().filter(|side| **side != claim) {
            collect_support(state, *side, &mut against);
        }
    }
    // An agent's own words do not corroborate a claim that has other support.
    if !supporting.iter().all(|id| is_typed_by_agent(state, *id)) {
        supporting.retain(|id| !is_typed_by_agent(state, *id));
    }
    let streams = streams_of(state, &supporting);
    let sources: BTreeSet<String> = streams.values().cloned().collect();
    Corroboration {
        sources: u32::try_from(sources.len()).unwrap_or(u32::MAX),
        streams: streams.into_keys().collect(),
        against: streams_of(state, &against).into_keys().collect(),
    }
}

fn is_typed_by_agent(state: &State, id: EvidenceId) -> bool {
    let supplies = state.list_supplies(id, &Names::default());
    supplies.iter().any(|supply| supply.supplier == Supplier::Agent && supply.is_reported())
}

/// Collects the evidence that supports a claim, directly or transitively.
fn collect_support(state: &State, claim: AnyId, found: &mut BTreeSet<EvidenceId>) {
    let mut visited = BTreeSet::new();
    // A chain of citations can be deeper than the call stack.
    let mut pending = vec![claim];
    while let Some(id) = pending.pop() {
        match id {
            _ if state.is_retracted(id) => {}
            AnyId::EvidenceId(id) => {
                found.insert(id);
            }
            _ if visited.insert(id) => {
                pending.extend(
                    crate::rules::retraction_impact::cites(state, id)
                        .iter()
                        .filter(|cite| cite.is_support())
                        .map(|cite| cite.id),
                );
            }
            _ => {}
        }
    }
}

/// Maps the stream of each piece of evidence to a key for its independent source.
fn streams_of(state: &State, evidence: &BTreeSet<EvidenceId>) -> BTreeMap<StreamKey, String> {
    let found = evidence.iter().flat_map(|id| state.list_origins(*id));
    let read_from = found.map(|found| {
        let source = match &found.what {
            EvidenceKind::Run(run) => format!("source {}", run.source),
            EvidenceKind::Material { .. } => format!("stream {}", found.stream),
        };
        (found.stream.clone(), source)
    });
    read_from.collect()
}
