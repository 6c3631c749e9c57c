//! Retractions and reaffirmations.

use crate::id::{AnyId, EvidenceId, RetractionId};
use crate::model::event::AffirmedClaim;
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row, row};
use crate::replay::apply::links::link;
use crate::replay::apply::{Touched, ensure_new, not_found};
use crate::subjects::hypothesis::contradiction::end_by_retraction;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(crate) mod claims;
pub mod commands;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RetractionEvent {
    /// A finding, hypothesis, timeline entry, note or piece of evidence was retracted. It stays visible.
    Retracted {
        retraction: RetractionId,
        claim: AnyId,
        /// The refuting evidence, executed before this event.
        killed_by: Vec<EvidenceId>,
        why: String,
        /// Why the claim was believed. May be empty.
        believed: String,
    },
    /// Claims were reaffirmed despite retracted dependencies.
    Affirmed { claims: Vec<AffirmedClaim>, why: String },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retraction {
    pub id: RetractionId,
    pub claim: AnyId,
    /// The refuting evidence.
    pub killed_by: Vec<EvidenceId>,
    pub why: String,
    /// Why the claim was believed. May be empty.
    pub believed: String,
    pub stamp: Stamp,
    /// Time from the claim to its retraction, in microseconds.
    pub stood_us: i64,
}

/// Reaffirms a claim despite retracted dependencies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Affirmation {
    pub stamp: Stamp,
    /// The acknowledged retractions.
    pub despite: Vec<RetractionId>,
    pub why: String,
}

impl RetractionEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Retracted { retraction, why, believed, .. } => {
                Synopsis::creating(*retraction).searching_all([why, believed])
            }
            Self::Affirmed { .. } => Synopsis::default(),
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Retracted { claim, why, .. } => item_row(*claim, "retracted", why),
            Self::Affirmed { claims, why } => {
                let ids: Vec<String> =
                    claims.iter().map(|affirmed| affirmed.claim.to_string()).collect();
                row(None, "reaffirmed", &format!("{} {why}", ids.join(", ")))
            }
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &RetractionEvent,
) -> Result<Touched, String> {
    match event {
        RetractionEvent::Retracted { retraction, claim, killed_by: refuted_by, why, believed } => {
            ensure_new(&state.retractions, retraction)?;
            let since = state.claimed_at(*claim).ok_or_else(|| not_found(claim))?;
            if let Some(earlier) = state.fallen.get(claim) {
                return Err(format!("{claim} had fallen before, by {earlier}"));
            }
            state.fallen.insert(*claim, *retraction);
            let recorded = Retraction {
                id: *retraction,
                claim: *claim,
                killed_by: refuted_by.clone(),
                why: why.clone(),
                believed: believed.clone(),
                stamp: stamp.clone(),
                stood_us: stamp.at.0.saturating_sub(since.0),
            };
            state.retractions.insert(*retraction, Arc::new(recorded));
            link(state, *claim, (*retraction).into());
            for refuting in refuted_by {
                link(state, (*refuting).into(), (*retraction).into());
            }
            let ended = end_by_retraction(state, stamp, *claim);
            Ok(ended
                | Touched::FINDINGS
                | Touched::NOTE
                | Touched::RETRACTIONS
                | Touched::EVIDENCE
                | Touched::TIMELINE)
        }
        RetractionEvent::Affirmed { claims, why } => {
            for AffirmedClaim { claim, despite } in claims {
                state.claimed_at(*claim).ok_or_else(|| not_found(claim))?;
                let affirmation = Affirmation {
                    stamp: stamp.clone(),
                    despite: despite.clone(),
                    why: why.clone(),
                };
                state.affirmed.entry(*claim).or_default().push(Arc::new(affirmation));
            }
            Ok(Touched::FINDINGS | Touched::NOTE | Touched::TIMELINE)
        }
    }
}
