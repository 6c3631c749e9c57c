//! How many independent sources carry a claim, and which speak against it.

use crate::event::Weight;
use crate::id::{AnyId, EvidenceId, StreamKey};
use crate::rules::{Look, look_of};
use crate::state::{State, What};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What carries a claim, and what speaks against it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Corroboration {
    /// The streams whose evidence carries it, in the order of their addresses.
    pub streams: Vec<StreamKey>,
    /// How many independent sources that are: two streams that ask the same source are one, and so are all without a source of their own
    /// that are the same stream.
    pub sources: u32,
    /// The streams whose evidence speaks against it: what refuted it, and the other sides of contradictions nobody has explained.
    pub against: Vec<StreamKey>,
}

/// What carries a finding, a hypothesis, a moment or a paragraph. What fell carries nothing.
///
/// A hypothesis is carried by the looks that did not refute it; what it cites is what led to it, and no test.
pub fn corroboration_of(state: &State, claim: AnyId) -> Corroboration {
    let mut carrying = BTreeSet::new();
    let mut against = BTreeSet::new();
    match claim {
        AnyId::HypothesisId(id) => {
            let looks =
                state.hypotheses.get(&id).into_iter().flat_map(|hypothesis| &hypothesis.refuters).flat_map(|refuter| &refuter.looks);
            for look in looks {
                match look_of(state, look) {
                    Look::NotSeen => carrying.extend(look.evidence.iter().copied()),
                    Look::Seen => against.extend(look.evidence.iter().copied()),
                    Look::Unproven | Look::Undecided | Look::Fallen => {}
                }
            }
        }
        _ => below(state, claim, &mut carrying),
    }
    let open = state.contradictions.values().filter(|contradiction| contradiction.explained.is_none());
    for contradiction in open.filter(|contradiction| contradiction.sides.contains(&claim)) {
        for side in contradiction.sides.iter().filter(|side| **side != claim) {
            below(state, *side, &mut against);
        }
    }
    let streams = streams_of(state, &carrying);
    let sources: BTreeSet<String> = streams.values().cloned().collect();
    Corroboration {
        sources: u32::try_from(sources.len()).unwrap_or(u32::MAX),
        streams: streams.into_keys().collect(),
        against: streams_of(state, &against).into_keys().collect(),
    }
}

/// The evidence that a claim rests on, directly or through others.
fn below(state: &State, claim: AnyId, found: &mut BTreeSet<EvidenceId>) {
    let mut visited = BTreeSet::new();
    // A chain of citations can be deeper than the call stack.
    let mut pending = vec![claim];
    while let Some(id) = pending.pop() {
        match id {
            _ if state.fallen.contains_key(&id) => {}
            AnyId::EvidenceId(id) => {
                found.insert(id);
            }
            _ if visited.insert(id) => {
                pending.extend(crate::falls::cites(state, id).iter().filter(|cite| cite.how == Weight::RestsOn).map(|cite| cite.id));
            }
            _ => {}
        }
    }
}

/// The streams of pieces of evidence, each with the name of what it is read from.
fn streams_of(state: &State, evidence: &BTreeSet<EvidenceId>) -> BTreeMap<StreamKey, String> {
    let found = evidence.iter().filter_map(|id| state.evidence.get(id));
    let read_from = found.map(|found| {
        let source = match &found.what {
            What::Run(run) => format!("source {}", run.source),
            What::Material { .. } => format!("stream {}", found.stream),
        };
        (found.stream.clone(), source)
    });
    read_from.collect()
}
