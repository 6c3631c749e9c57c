//! Ratings of evidence against hypotheses. They are kept outside the state because visibility
//! differs per reader.
//!
//! To keep ratings independent, a member sees other ratings of a matrix cell only after rating it.
//! All clients receive the same log, with the rating values removed.

use crate::id::{ActorId, EvidenceId, HypothesisId};
use crate::model::event::{Event, HypothesisEvent, Rating};
use crate::model::state::State;
use crate::replay::apply::{Content, Entry};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The latest rating of each person for each cell.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ratings(pub BTreeMap<HypothesisId, BTreeMap<EvidenceId, BTreeMap<ActorId, Rating>>>);

impl Ratings {
    /// Records the entry's rating, if it has one.
    pub fn add(&mut self, entry: &Entry) {
        if let Content::Event(Event::Hypothesis(HypothesisEvent::EvidenceRated {
            hypothesis,
            evidence,
            rating: Some(rating),
        })) = &entry.event
        {
            self.0
                .entry(*hypothesis)
                .or_default()
                .entry(*evidence)
                .or_default()
                .insert(entry.actor.clone(), *rating);
        }
    }

    pub fn cell(
        &self,
        hypothesis: HypothesisId,
        evidence: EvidenceId,
    ) -> Option<&BTreeMap<ActorId, Rating>> {
        self.0.get(&hypothesis)?.get(&evidence)
    }

    /// Keeps only the cells that `who` has rated.
    #[must_use]
    pub fn visible_to(&self, who: &ActorId) -> Self {
        let mut visible = Self::default();
        for (hypothesis, row) in &self.0 {
            for (evidence, cell) in row.iter().filter(|(_, cell)| cell.contains_key(who)) {
                visible.0.entry(*hypothesis).or_default().insert(*evidence, cell.clone());
            }
        }
        visible
    }

    /// Keeps only the ratings that existed in `state`. Values are current rather than historical,
    /// because the client's log omits them.
    #[must_use]
    pub fn given_by(&self, state: &State) -> Self {
        let mut given = Self::default();
        for (hypothesis, row) in &self.0 {
            let Some(rated) = state.hypotheses.get(hypothesis).map(|hypothesis| &hypothesis.rated)
            else {
                continue;
            };
            for (evidence, cell) in row {
                let Some(raters) = rated.get(evidence) else { continue };
                let known: BTreeMap<_, _> = cell
                    .iter()
                    .filter(|(who, _)| raters.contains(*who))
                    .map(|(who, rating)| (who.clone(), *rating))
                    .collect();
                given.0.entry(*hypothesis).or_default().insert(*evidence, known);
            }
        }
        given
    }
}

/// Removes the rating before an entry is sent to clients, which fetch visible ratings separately.
#[must_use]
pub fn without_rating(mut entry: Entry) -> Entry {
    if let Content::Event(Event::Hypothesis(HypothesisEvent::EvidenceRated { rating, .. })) =
        &mut entry.event
    {
        *rating = None;
    }
    entry
}
