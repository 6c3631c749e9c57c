//! Applies retractions and reaffirmations.

use super::contradiction::end_by_retraction;
use super::links::link;
use super::{Touched, ensure_new, not_found};
use crate::model::event::{AffirmedClaim, Event};
use crate::model::state::{Affirmation, Retraction, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::ClaimRetracted { retraction, claim, killed_by: refuted_by, why, believed } => {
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
                | Touched::RETRACTIONS
                | Touched::EVIDENCE
                | Touched::TIMELINE)
        }
        Event::ClaimsAffirmed { claims, why } => {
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
        _ => Ok(Touched::NOTHING),
    }
}
