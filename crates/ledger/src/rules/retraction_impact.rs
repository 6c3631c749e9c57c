//! Finds the claims that depend on retracted claims, directly or transitively.

use crate::id::{AnyId, EvidenceId, RetractionId};
use crate::model::event::{CitationKind, Cite};
use crate::model::state::{Retraction, State};
use crate::rules::action_status::pending_actions;
use crate::rules::stale::is_pending;
use crate::rules::{
    HypothesisState, backing_findings, find_dismissal, list_linked_support, state_of,
};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Flags a text that depends on retracted claims.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractionWarning {
    /// Ordered by claim ID; never empty.
    pub falls: Vec<RetractedDependency>,
    /// Number of supporting items.
    pub supports: u32,
    /// How many of those are retracted or depend on a retracted claim.
    pub lost: u32,
}

impl RetractionWarning {
    fn new(falls: Vec<RetractedDependency>, supports: usize, lost: usize) -> Self {
        let [supports, lost] = [supports, lost].map(|count| count.try_into().unwrap_or(u32::MAX));
        Self { falls, supports, lost }
    }

    pub fn list_claims(&self) -> Vec<AnyId> {
        self.falls.iter().map(|dependency| dependency.claim).collect()
    }

    /// Such as `Depends on a retracted claim: F-1`.
    pub fn describe(&self) -> String {
        let claims: Vec<String> = self.falls.iter().map(|fall| fall.claim.to_string()).collect();
        format!("Depends on a retracted claim: {}", claims.join(", "))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractedDependency {
    pub claim: AnyId,
    pub retraction: RetractionId,
    pub at: Micros,
    /// The intermediate item, if the dependency is indirect.
    pub through: Option<AnyId>,
}

/// Maps each active claim to its unacknowledged retracted dependencies.
#[derive(Clone, Debug, Default)]
pub struct RetractionImpact(Arc<BTreeMap<AnyId, RetractionWarning>>);

impl RetractionImpact {
    pub fn of(state: &State) -> Self {
        state.derived.get(&state.derived.retraction_impact, || Self::trace(state))
    }

    /// Follows citations, and what was linked to hypotheses, backwards from every retracted claim.
    /// The traversal stops at claims that are themselves retracted, are settled, or were reaffirmed
    /// despite that retraction.
    fn trace(state: &State) -> Self {
        if state.fallen.is_empty() {
            return Self::default();
        }
        let supported = index_supported_hypotheses(state);
        let mut dependencies: BTreeMap<AnyId, Vec<RetractedDependency>> = BTreeMap::new();
        for (root, retraction) in &state.fallen {
            let Some(retraction) = state.retractions.get(retraction) else { continue };
            let mut visited = BTreeSet::from([*root]);
            let mut pending = vec![*root];
            while let Some(cited) = pending.pop() {
                let citing = state.cited_by.get(&cited).into_iter().flatten();
                let dependents = citing.filter(|citing| depends_on(state, **citing, cited));
                for citing in dependents.chain(supported.get(&cited).into_iter().flatten()) {
                    if is_affirmed(state, *citing, retraction)
                        || is_independent(state, *citing, cited, retraction)
                        || is_settled(state, *citing, cited)
                        || !visited.insert(*citing)
                    {
                        continue;
                    }
                    dependencies
                        .entry(*citing)
                        .or_default()
                        .push(to_dependency(retraction, (cited != *root).then_some(cited)));
                    pending.push(*citing);
                }
            }
        }
        let affected: BTreeSet<AnyId> = dependencies.keys().copied().collect();
        let to_warning = |(id, dependencies): (AnyId, Vec<RetractedDependency>)| {
            let supports = supports(state, id);
            let lost = supports
                .iter()
                .filter(|support| state.is_retracted(**support) || affected.contains(support))
                .count();
            (id, RetractionWarning::new(dependencies, supports.len(), lost))
        };
        Self(Arc::new(dependencies.into_iter().map(to_warning).collect()))
    }

    /// Iterates over the affected claims in ID order. Calculations pass a retraction on, but are
    /// not claims.
    pub fn affected(&self) -> impl Iterator<Item = AnyId> {
        self.0.keys().copied().filter(|id| !matches!(id, AnyId::EvidenceId(_)))
    }

    /// Returns the retracted dependencies of an item.
    pub fn for_item(&self, id: AnyId) -> Option<RetractionWarning> {
        self.0.get(&id).cloned()
    }

    /// Returns the retracted dependencies of a text that has no ID. A text that names a pending
    /// action calls for it, and so shares its warning.
    pub fn for_citations(&self, state: &State, cites: &[Cite]) -> Option<RetractionWarning> {
        let mut supports = supporting_ids(cites);
        let is_flagged_and_pending = |id: &AnyId| {
            self.0.contains_key(id) && pending_actions(state).any(|action| *id == action.id.into())
        };
        supports.extend(cites.iter().map(|cite| cite.id).filter(is_flagged_and_pending));
        let mut dependencies: Vec<RetractedDependency> = Vec::new();
        let mut lost = 0;
        for id in &supports {
            let direct = state.retraction_of(*id).map(|retraction| to_dependency(retraction, None));
            let transitive = self.0.get(id).into_iter().flat_map(|warning| &warning.falls);
            let retracted: Vec<RetractedDependency> = direct
                .into_iter()
                .chain(transitive.map(|dependency| RetractedDependency {
                    through: Some(*id),
                    ..dependency.clone()
                }))
                .collect();
            lost += usize::from(!retracted.is_empty());
            dependencies.extend(retracted);
        }
        let mut visited = BTreeSet::new();
        dependencies.retain(|dependency| visited.insert(dependency.retraction));
        (!dependencies.is_empty()).then_some(RetractionWarning::new(
            dependencies,
            supports.len(),
            lost,
        ))
    }

    /// Lists the claims affected by the retraction of `claim`.
    pub fn affected_by(&self, claim: AnyId) -> Vec<AnyId> {
        let has_claim =
            |warning: &RetractionWarning| warning.falls.iter().any(|it| it.claim == claim);
        self.affected().filter(|id| self.0.get(id).is_some_and(has_claim)).collect()
    }
}

fn to_dependency(retraction: &Retraction, through: Option<AnyId>) -> RetractedDependency {
    RetractedDependency {
        claim: retraction.claim,
        retraction: retraction.id,
        at: retraction.stamp.at,
        through,
    }
}

fn is_affirmed(state: &State, id: AnyId, retraction: &Retraction) -> bool {
    state
        .affirmed
        .get(&id)
        .into_iter()
        .flatten()
        .any(|affirmation| affirmation.despite.contains(&retraction.id))
}

/// Whether the loss of `cited` leaves nothing to decide about `citing`, because that was dismissed,
/// declined or done. The verdict on an action still depends on its measurements.
fn is_settled(state: &State, citing: AnyId, cited: AnyId) -> bool {
    if state.is_first_edition() {
        return false;
    }
    match citing {
        AnyId::HypothesisId(id) => {
            state.hypotheses.get(&id).is_some_and(|found| find_dismissal(state, found).is_some())
        }
        AnyId::ActionId(id) => state.actions.get(&id).is_some_and(|action| {
            let mut runs = action
                .measured
                .iter()
                .flat_map(|(_, before, after)| [before.evidence, after.evidence]);
            !is_pending(action) && runs.all(|run| AnyId::from(run) != cited)
        }),
        AnyId::FollowUpId(id) => {
            state.follow_ups.get(&id).is_some_and(|task| task.closed.is_some())
        }
        _ => false,
    }
}

/// Whether the item is a hypothesis that is no longer a possible cause. One that only repeated a
/// retracted finding, or that a merge absorbed, passes a retraction on, but needs no review itself.
pub fn needs_no_review(state: &State, id: AnyId) -> bool {
    let AnyId::HypothesisId(id) = id else { return false };
    !state.is_first_edition()
        && state.hypotheses.get(&id).is_some_and(|found| {
            find_dismissal(state, found).is_some()
                || state.absorbed_by(id).is_some()
                || state_of(state, found) == HypothesisState::Retracted
        })
}

/// Whether the author of `citing` evidently did not rely on the retracted claim behind `cited`.
fn is_independent(state: &State, citing: AnyId, cited: AnyId, retraction: &Retraction) -> bool {
    match (citing, cited) {
        // The action was proposed for what remained of the hypothesis after the retraction.
        (AnyId::ActionId(action), AnyId::HypothesisId(hypothesis)) => {
            let proposed = state.actions.get(&action).map_or(0, |action| action.proposed.seq);
            proposed > retraction.stamp.seq && !backing_findings(state, hypothesis).is_empty()
        }
        // The note is about an objection to the claim: it names one, or whoever cited the claim had
        // raised one. An edit after the retraction changes neither.
        (AnyId::ParagraphId(note), _) if cited == retraction.claim => {
            let versions = state.paragraphs.get(&note).map_or(&[][..], |note| &note.versions);
            let first = versions.iter().find(|one| one.cites.iter().any(|cite| cite.id == cited));
            let last = versions.iter().rfind(|one| one.stamp.seq < retraction.stamp.seq);
            let (Some(first), Some(last)) = (first, last) else { return false };
            state.contradictions.values().any(|objection| {
                let is_named = last.cites.iter().any(|cite| cite.id == objection.id.into());
                let is_own =
                    objection.noted.by == first.stamp.by && objection.noted.seq < first.stamp.seq;
                objection.sides.contains(&cited) && (is_named || is_own)
            })
        }
        _ => false,
    }
}

/// Whether `citing` is unretracted and cites `cited` as support.
fn depends_on(state: &State, citing: AnyId, cited: AnyId) -> bool {
    !state.is_retracted(citing)
        && cites(state, citing)
            .iter()
            .any(|cite| cite.id == cited && cite.how == CitationKind::RestsOn)
}

/// The items that `id` rests on directly.
pub fn supports(state: &State, id: AnyId) -> BTreeSet<AnyId> {
    let mut supports = supporting_ids(&cites(state, id));
    if let AnyId::HypothesisId(id) = id
        && let Some(hypothesis) = state.hypotheses.get(&id)
    {
        supports.extend(list_linked_support(state, hypothesis));
    }
    supports
}

/// Maps each item to the unretracted hypotheses that it supports without being cited in their text.
fn index_supported_hypotheses(state: &State) -> BTreeMap<AnyId, BTreeSet<AnyId>> {
    let mut index: BTreeMap<AnyId, BTreeSet<AnyId>> = BTreeMap::new();
    for hypothesis in state.hypotheses.values() {
        if !state.is_retracted(hypothesis.id) {
            for support in list_linked_support(state, hypothesis) {
                index.entry(support).or_default().insert(hypothesis.id.into());
            }
        }
    }
    index
}

/// Returns an item's citations. For a paragraph, only head versions count.
pub(crate) fn cites(state: &State, id: AnyId) -> Cow<'_, [Cite]> {
    let cites = match id {
        AnyId::FindingId(id) => state.findings.get(&id).map(|finding| finding.cites.as_slice()),
        AnyId::HypothesisId(id) => {
            state.hypotheses.get(&id).map(|hypothesis| hypothesis.cites.as_slice())
        }
        AnyId::MomentId(id) => state.moments.get(&id).map(|entry| entry.cites.as_slice()),
        AnyId::ParagraphId(id) => {
            let paragraph = state.paragraphs.get(&id).into_iter();
            let heads = paragraph.flat_map(|paragraph| {
                paragraph
                    .versions
                    .iter()
                    .filter(|version| paragraph.heads.contains(&version.stamp.seq))
            });
            return heads.flat_map(|version| version.cites.iter().copied()).collect();
        }
        AnyId::ActionId(id) => {
            let Some(action) = state.actions.get(&id) else { return Cow::Borrowed(&[]) };
            // The measured effect depends on the runs for both windows.
            let windows = action
                .measured
                .iter()
                .flat_map(|(_, before, after)| [before.evidence, after.evidence]);
            let measurements =
                windows.map(|id| Cite { id: id.into(), line: None, how: CitationKind::RestsOn });
            return action.cites.iter().copied().chain(measurements).collect();
        }
        AnyId::FollowUpId(id) => {
            state.follow_ups.get(&id).map(|follow_up| follow_up.cites.as_slice())
        }
        AnyId::ContradictionId(id) => {
            let explained = state
                .contradictions
                .get(&id)
                .and_then(|contradiction| contradiction.explained.as_ref());
            explained.map(|explained| explained.cites.as_slice())
        }
        AnyId::EvidenceId(id) => {
            let inputs = state.evidence.get(&id).into_iter().flat_map(|record| record.inputs());
            let cite =
                |id: EvidenceId| Cite { id: id.into(), line: None, how: CitationKind::RestsOn };
            return inputs.map(cite).collect();
        }
        AnyId::QuestionId(_) | AnyId::RetractionId(_) | AnyId::PredictionId(_) => None,
    };
    Cow::Borrowed(cites.unwrap_or_default())
}

fn supporting_ids(cites: &[Cite]) -> BTreeSet<AnyId> {
    cites.iter().filter(|cite| cite.how == CitationKind::RestsOn).map(|cite| cite.id).collect()
}
