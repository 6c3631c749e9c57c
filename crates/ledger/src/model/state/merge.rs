//! Getters for hypotheses that were merged.
//!
//! A merge *absorbs* one hypothesis into another, the *survivor*. The absorbed one keeps its ID, text
//! and history, so that citations of it still resolve and the merge can be undone. The fold refuses a
//! cycle, so every chain of merges ends.

use super::{Hypothesis, Stamp, State};
use crate::id::HypothesisId;
use crate::model::event::Attribute;

/// A merge as its survivor sees it.
pub(crate) struct Merge<'a> {
    pub absorbed: HypothesisId,
    pub stamp: &'a Stamp,
}

impl State {
    /// The hypotheses that no merge has absorbed, in the order of their IDs.
    pub fn list_hypotheses(&self) -> impl DoubleEndedIterator<Item = &Hypothesis> + Clone {
        let all = self.hypotheses.values().map(|hypothesis| &**hypothesis);
        all.filter(|hypothesis| self.absorbed_by(hypothesis.id).is_none())
    }

    /// The hypothesis that this one was merged into. That one may have been merged too.
    pub fn absorbed_by(&self, id: HypothesisId) -> Option<HypothesisId> {
        self.attribute(Some(id.into()), Attribute::AbsorbedBy)?.parse().ok()
    }

    /// `id`, and then each hypothesis that absorbed the one before it.
    pub(crate) fn follow_merges(&self, id: HypothesisId) -> impl Iterator<Item = HypothesisId> {
        std::iter::successors(Some(id), |id| self.absorbed_by(*id))
    }

    /// The hypothesis that stands for `id` now, which is `id` itself unless it was merged.
    pub fn find_survivor(&self, id: HypothesisId) -> HypothesisId {
        self.follow_merges(id).last().unwrap_or(id)
    }

    /// The hypotheses that were merged directly into this one, oldest merge first.
    pub fn list_absorbed(&self, id: HypothesisId) -> Vec<HypothesisId> {
        self.list_merges_into(id).map(|merge| merge.absorbed).collect()
    }

    /// Like [`Self::list_absorbed`], followed by those that they had absorbed.
    pub(crate) fn list_all_absorbed(&self, id: HypothesisId) -> Vec<HypothesisId> {
        let mut all = self.list_absorbed(id);
        let mut next = 0;
        while let Some(&absorbed) = all.get(next) {
            all.extend(self.list_absorbed(absorbed));
            next += 1;
        }
        all
    }

    pub(crate) fn list_merges_into(&self, id: HypothesisId) -> impl Iterator<Item = Merge<'_>> {
        let attributes = self.item_attributes.get(&id.into()).into_iter().flatten();
        attributes.filter(|(name, _)| *name == Attribute::Absorbs).filter_map(move |(_, value)| {
            let absorbed = value.text.parse().ok()?;
            // An imported log is not validated, so it may set the derived attribute to anything.
            let is_merged = self.absorbed_by(absorbed) == Some(id);
            is_merged.then_some(Merge { absorbed, stamp: &value.stamp })
        })
    }
}
