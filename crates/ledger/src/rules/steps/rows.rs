//! The steps of a hypothesis with their evidence, as pages and reports list them.

use super::claims::{claim_of_text, list_evidence};
use super::{MAX_STEP_CHARS, MAX_STEPS, Step, StepRole};
use crate::claim::Claim;
use crate::id::{ActorId, AnyId, EvidenceId, FindingId, HypothesisId};
use crate::model::event::{CitationKind, Cite, Occurred, Precision, TimelineEntryKind};
use crate::model::state::{Hypothesis, State};
use crate::rules::retraction_impact::RetractionImpact;
use crate::rules::{
    RelatedEntry, explanations, findings_of, incident_start, is_candidate, is_change, passed_tests,
    related_entries, supporting_findings,
};
use crate::text::{Prose, citations, escape_markdown, headline, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepRow {
    /// The role. For a timeline entry it is only "Change" or "Event", which claims no cause.
    pub label: String,
    pub occurred: Option<Occurred>,
    pub text: Prose,
    pub finding: Option<FindingId>,
    /// The item whose evidence the numbers in the text are checked against.
    pub source: Option<AnyId>,
    /// Whether it depends on a retracted claim.
    pub is_flagged: bool,
    /// Whether its own finding was retracted. Such a step is also flagged.
    #[serde(default)]
    pub is_retracted: bool,
    /// Whether it was concluded rather than observed.
    #[serde(default)]
    pub is_inferred: bool,
    /// The unretracted evidence, most specific first, with the cited lines of each.
    #[serde(skip)]
    pub evidence: Vec<(EvidenceId, Vec<u32>)>,
    /// Markup that shows the evidence, with all user text escaped. The caller adds it.
    pub proof: String,
    /// The evidence that `proof` shows. The caller adds it.
    #[serde(default)]
    pub proof_evidence: Vec<EvidenceId>,
    /// Its text is the whole of what the step and its finding say, of which `text` may be only the start.
    #[serde(skip)]
    claim: Claim,
}

impl StepRow {
    /// What its proof must show. `None` without evidence, or if its finding was retracted.
    pub fn claim(&self) -> Option<Claim> {
        if self.evidence.is_empty() || self.is_retracted {
            return None;
        }
        Some(Claim { at: self.occurred.map(|occurred| occurred.at), ..self.claim.clone() })
    }
}

/// The first explanation that has written steps.
pub fn explanation_with_steps(state: &State) -> Option<HypothesisId> {
    Some(explanations(state).into_iter().find(|hypothesis| hypothesis.steps.is_some())?.id)
}

/// The hypothesis that the Hypotheses page features, normally the first explanation. If that
/// explanation is unmarked and has no steps or passed tests, the latest candidate with steps is
/// preferred.
pub fn main_hypothesis(state: &State) -> Option<HypothesisId> {
    let mut all = state.hypotheses.values().map(AsRef::as_ref);
    let has_steps =
        |found: &&Hypothesis| is_candidate(state, found) && !state.steps(found.id).is_empty();
    let best = explanations(state).first().copied();
    let firm = best.filter(|found| {
        found.cause.is_some() || has_steps(found) || passed_tests(state, found) > 0
    });
    firm.or_else(|| all.rfind(has_steps)).or(best).map(|found| found.id)
}

/// The hypothesis that a step by `author` joins unless they choose one: the `main` one if it is
/// theirs, or else their latest candidate with steps. It is never somebody else's.
pub fn find_own_hypothesis(
    state: &State,
    main: Option<HypothesisId>,
    author: &ActorId,
) -> Option<HypothesisId> {
    let own =
        || state.hypotheses.values().filter(|found| state.is_same_person(&found.noted.by, author));
    let latest =
        || own().rfind(|found| !state.steps(found.id).is_empty() && is_candidate(state, found));
    own().find(|found| Some(found.id) == main).or_else(latest).map(|found| found.id)
}

/// The written steps, or else a draft of them from the timeline.
pub fn draft_steps(state: &State, hypothesis: &Hypothesis) -> Vec<Step> {
    let written = state.steps(hypothesis.id);
    if !written.is_empty() {
        return written;
    }
    let to_step = |row: StepRow| {
        let is_trigger = matches!(row.source, Some(AnyId::MomentId(id))
            if state.moments.get(&id).is_some_and(|entry| is_change(state, entry)));
        let role = if is_trigger { StepRole::Trigger } else { StepRole::Effect };
        // Only a suggestion: the person who saves the steps links it.
        let suggested = row.evidence.iter().find_map(|(id, _)| findings_of(state, *id).next());
        let finding = row.finding.or(suggested.map(|finding| finding.id));
        Step::new(role, row.occurred.map(|occurred| occurred.at), finding, &row.text.0)
    };
    list_steps(state, hypothesis).into_iter().map(to_step).collect()
}

/// The written steps of a hypothesis. Those of the main one end with the incident's impact.
pub fn list_shown_steps(state: &State, id: HypothesisId) -> Vec<Step> {
    let mut steps = state.steps(id);
    let is_new = |impact: &Step| steps.iter().all(|step| step.finding != impact.finding);
    let impact: Vec<Step> = state.list_impact_steps().filter(is_new).collect();
    if !steps.is_empty() && !impact.is_empty() && main_hypothesis(state) == Some(id) {
        steps.extend(impact);
    }
    steps
}

/// The [shown steps](list_shown_steps), or else the related timeline entries from before the response.
pub fn list_steps(state: &State, hypothesis: &Hypothesis) -> Vec<StepRow> {
    let (written, impact) = (list_shown_steps(state, hypothesis.id), RetractionImpact::of(state));
    if !written.is_empty() {
        let mut cites =
            hypothesis.steps.as_ref().map(|steps| steps.cites.clone()).unwrap_or_default();
        cites.extend(state.list_impact_findings().map(|finding| Cite {
            id: finding.id.into(),
            line: None,
            how: CitationKind::RestsOn,
        }));
        return written
            .into_iter()
            .map(|step| {
                let mut row = describe_step(state, step, &cites);
                // A step is confirmed with its hypothesis, unless its finding has a flag of its own.
                if state.affirmed.contains_key(&hypothesis.id.into()) && !row.is_retracted {
                    let mut owners = row.source.into_iter().chain([hypothesis.id.into()]);
                    row.is_flagged &= owners.any(|id| impact.for_item(id).is_some());
                }
                row
            })
            .collect();
    }
    let linked = supporting_findings(state, hypothesis);
    let describe = |RelatedEntry { entry, .. }: RelatedEntry<'_>| {
        let evidence = list_evidence(state, &entry.text, &entry.cites);
        let mut findings = evidence.iter().flat_map(|(id, _)| findings_of(state, *id));
        let finding = findings.find(|finding| linked.iter().any(|other| other.id == finding.id));
        StepRow {
            label: if is_change(state, entry) { "Change" } else { "Event" }.to_owned(),
            occurred: Some(entry.occurred),
            text: Prose(entry.text.clone()),
            finding: finding.map(|finding| finding.id),
            is_flagged: impact.for_item(entry.id.into()).is_some(),
            is_retracted: false,
            is_inferred: false,
            evidence,
            source: Some(entry.id.into()),
            proof: String::new(),
            proof_evidence: Vec::new(),
            // The claim has no finding, because the entry only shares evidence with one.
            claim: claim_of_text(state, &entry.text, &entry.cites).with_stored_view(state),
        }
    };
    select_entries(state, hypothesis).into_iter().map(describe).collect()
}

fn select_entries<'a>(state: &'a State, hypothesis: &Hypothesis) -> Vec<RelatedEntry<'a>> {
    let mut entries = related_entries(state, hypothesis);
    entries.retain(|related| related.entry.kind != TimelineEntryKind::Alert);
    // The onset is often a guess, and may precede the change that caused it.
    let first = entries.iter().map(|related| related.entry.occurred.at).min();
    let began = first.max(Some(incident_start(state)));
    let changes = state.timeline_entries().filter(|entry| is_change(state, entry));
    let actions = state.actions.values().filter_map(|action| Some(action.done.as_ref()?.at));
    let times = changes.map(|entry| entry.occurred.at).chain(actions);
    let response = times.filter(|at| Some(*at) > began).min();
    entries.retain(|related| response.is_none_or(|response| related.entry.occurred.at < response));
    entries.sort_by_key(|related| Reverse((is_change(state, related.entry), related.score)));
    entries.truncate(MAX_STEPS);
    entries.sort_by_key(|related| (related.entry.occurred.at, related.entry.id));
    entries
}

/// What proves the timeline entries among the `cites` of a trigger. Other steps cite an entry only as
/// context.
fn list_entry_cites(state: &State, step: &Step, cites: &[Cite]) -> Vec<Cite> {
    if step.role != StepRole::Trigger || state.predates_editor() {
        return Vec::new();
    }
    let entries = cites.iter().filter_map(|cite| match cite.id {
        AnyId::MomentId(id) if !state.is_retracted(id) => state.moments.get(&id),
        _ => None,
    });
    entries.flat_map(|entry| entry.cites.iter().copied()).collect()
}

/// `all_cites` are the citations of all the steps.
fn describe_step(state: &State, step: Step, all_cites: &[Cite]) -> StepRow {
    let finding = step.finding.and_then(|id| state.findings.get(&id));
    let mut cited = citations(&step.text);
    cited.extend(step.finding.map(|id| (id.into(), None)));
    let find = |(id, line): (AnyId, Option<u32>)| {
        all_cites.iter().find(|cite| (cite.id, cite.line) == (id, line))
    };
    let cites: Vec<Cite> = cited.into_iter().filter_map(find).copied().collect();
    let proving = [cites.clone(), list_entry_cites(state, &step, &cites)].concat();
    let evidence = list_evidence(state, &step.text, &proving);
    let finding_text = finding.map_or("", |finding| finding.text.as_str());
    let statement = format!("{}\n{finding_text}", step.text).trim().to_owned();
    let claim = Claim {
        text: statement,
        finding: step.finding,
        ..claim_of_text(state, &step.text, &proving)
    };
    let text = match finding.filter(|_| step.text.is_empty()) {
        Some(finding) => escape_markdown(&headline(
            state.title(finding.id).unwrap_or(skip_cited_lines(&finding.text)),
            MAX_STEP_CHARS,
        )),
        None => step.text,
    };
    let is_retracted = step.finding.is_some_and(|id| state.is_retracted(id));
    StepRow {
        label: step.role.label().to_owned(),
        occurred: step.at.map(|at| Occurred::point(at, Precision::Minute)),
        text: Prose(text),
        finding: step.finding,
        is_flagged: is_retracted
            || RetractionImpact::of(state).for_citations(state, &cites).is_some(),
        is_retracted,
        is_inferred: step.is_inferred,
        evidence,
        source: step.finding.map(AnyId::from),
        proof: String::new(),
        proof_evidence: Vec::new(),
        claim: claim.with_stored_view(state),
    }
}
