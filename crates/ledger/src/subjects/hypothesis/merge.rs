//! Hypotheses that were merged, and the fold of a merge and its undoing.
//!
//! A merge *absorbs* one hypothesis into another, the *survivor*. The absorbed one keeps its ID, text
//! and history, so that citations of it still resolve and the merge can be undone. The fold refuses a
//! cycle, so every chain of merges ends.
//!
//! A test or prediction belongs to the survivor of the hypothesis that it was written for. It is moved
//! there, so every rule judges its results against that hypothesis and its age. Linked findings stay
//! where they are, because the rules collect them from the absorbed hypotheses.

use super::{Bearing, Successor};
use crate::id::{AnyId, EvidenceId, FindingId, HypothesisId, QuestionId};
use crate::model::state::{Hypothesis, Refuter, Stamp, State};
use crate::replay::apply::links::{link, link_all, unlink};
use crate::replay::apply::{get_mut, not_found};
use std::sync::Arc;

/// A merge as its survivor sees it.
pub(crate) struct Merge<'a> {
    pub absorbed: HypothesisId,
    pub stamp: &'a Stamp,
}

impl State {
    /// The hypotheses that no merge has absorbed, in the order of their IDs.
    pub fn list_hypotheses(&self) -> impl DoubleEndedIterator<Item = &Hypothesis> + Clone {
        let all = self.hypotheses.values().map(|hypothesis| &**hypothesis);
        all.filter(|hypothesis| hypothesis.merged.is_none())
    }

    /// The hypothesis that this one was merged into. That one may have been merged too.
    pub fn absorbed_by(&self, id: HypothesisId) -> Option<HypothesisId> {
        Some(self.hypotheses.get(&id)?.merged.as_ref()?.id)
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
    pub fn list_all_absorbed(&self, id: HypothesisId) -> Vec<HypothesisId> {
        let mut all = self.list_absorbed(id);
        let mut next = 0;
        while let Some(&absorbed) = all.get(next) {
            all.extend(self.list_absorbed(absorbed));
            next += 1;
        }
        all
    }

    pub(crate) fn list_merges_into(&self, id: HypothesisId) -> impl Iterator<Item = Merge<'_>> {
        let absorbed = self.hypotheses.get(&id).into_iter().flat_map(|survivor| &survivor.absorbed);
        absorbed.filter_map(|&absorbed| {
            let stamp = &self.hypotheses.get(&absorbed)?.merged.as_ref()?.stamp;
            Some(Merge { absorbed, stamp })
        })
    }
}

/// Without a `survivor`, it undoes the merge.
pub(super) fn apply(
    state: &mut State,
    stamp: &Stamp,
    id: HypothesisId,
    survivor: Option<HypothesisId>,
) -> Result<(), String> {
    if let Some(missing) = survivor.into_iter().chain([id]).find(|id| !state.has((*id).into())) {
        return Err(not_found(&missing));
    }
    if survivor.is_some_and(|survivor| state.follow_merges(survivor).any(|other| other == id)) {
        return Err(format!("would merge {id} into itself"));
    }
    if let Some(earlier) = state.absorbed_by(id) {
        get_mut(&mut state.hypotheses, &earlier)?.absorbed.retain(|other| *other != id);
    }
    get_mut(&mut state.hypotheses, &id)?.merged =
        survivor.map(|survivor| Successor { id: survivor, stamp: stamp.clone() });
    if let Some(survivor) = survivor {
        get_mut(&mut state.hypotheses, &survivor)?.absorbed.push(id);
    }
    move_tests(state)?;
    move_predictions(state)
}

/// A finding that somebody unlinks from a survivor, or links to it with another meaning, must not
/// keep its old meaning through an absorbed hypothesis.
pub(super) fn override_links(
    state: &mut State,
    id: HypothesisId,
    finding: FindingId,
    bearing: Option<Bearing>,
) -> Result<(), String> {
    for absorbed in state.list_all_absorbed(id) {
        let links = &mut get_mut(&mut state.hypotheses, &absorbed)?.links;
        links.retain(|old| old.finding != finding || Some(old.bearing) == bearing);
    }
    Ok(())
}

fn move_tests(state: &mut State) -> Result<(), String> {
    let tests: Vec<QuestionId> = state.questions.keys().copied().collect();
    for test in tests {
        let Some(from) = state.questions.get(&test).and_then(|asked| asked.refutes) else {
            continue;
        };
        if let Some(to) = track_move(state, test.into(), from) {
            move_test(state, test, from, to)?;
        }
    }
    Ok(())
}

fn move_predictions(state: &mut State) -> Result<(), String> {
    let predictions: Vec<_> = state.predictions.values().cloned().collect();
    for prediction in predictions {
        let (id, Some(from)) = (prediction.id, prediction.hypothesis) else { continue };
        if let Some(to) = track_move(state, id.into(), from) {
            get_mut(&mut state.predictions, &id)?.hypothesis = Some(to);
            unlink(state, from.into(), id.into());
            link(state, to.into(), id.into());
        }
    }
    Ok(())
}

/// The hypothesis that `item` has to move to, if that is not its `holder`. While the item is away from
/// the hypothesis that it was written for, the state remembers that one.
fn track_move(state: &mut State, item: AnyId, holder: HypothesisId) -> Option<HypothesisId> {
    let home = state.hypothesis_facts.written_for.get(&item).copied().unwrap_or(holder);
    let survivor = state.find_survivor(home);
    if survivor == holder || !state.has(survivor.into()) {
        return None;
    }
    let written_for = &mut Arc::make_mut(&mut state.hypothesis_facts).written_for;
    if survivor == home {
        written_for.remove(&item);
    } else {
        written_for.insert(item, home);
    }
    Some(survivor)
}

fn move_test(
    state: &mut State,
    test: QuestionId,
    from: HypothesisId,
    to: HypothesisId,
) -> Result<(), String> {
    let giver = get_mut(&mut state.hypotheses, &from)?;
    let position = giver.refuters.iter().position(|refuter| refuter.question == test);
    let moved = giver.refuters.remove(position.ok_or_else(|| not_found(&test))?);
    let kept: Vec<EvidenceId> = giver.refuters.iter().flat_map(list_evidence).collect();
    let cites = giver.cites.clone();
    for evidence in list_evidence(&moved) {
        if !kept.contains(&evidence) {
            unlink(state, evidence.into(), from.into());
        }
        link(state, evidence.into(), to.into());
    }
    link_all(state, from.into(), &cites);
    unlink(state, from.into(), test.into());
    link(state, to.into(), test.into());
    get_mut(&mut state.questions, &test)?.refutes = Some(to);
    let tests = &mut get_mut(&mut state.hypotheses, &to)?.refuters;
    tests.push(moved);
    tests.sort_by_key(|refuter| refuter.added.seq);
    Ok(())
}

fn list_evidence(test: &Refuter) -> impl Iterator<Item = EvidenceId> {
    test.looks.iter().flat_map(|result| result.evidence.iter().copied())
}
