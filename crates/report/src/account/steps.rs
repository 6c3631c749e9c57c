//! The steps of an explanation, each with one proof.
//!
//! Written steps keep their order, and retracted ones go to "Ruled out". The other findings that
//! somebody tied to the cause follow the trigger in order of time, without roles, unless page one or
//! "Ruled out" has their words. Without either, the account is the timeline entries that relate to it.
//! Without a cause, it is the findings that matter most.
//!
//! For example, a hypothesis without steps cites a diff, and the answer to its passed test cites the
//! finding F-6. Its account is F-6 with its proof, followed by the diff.

use super::retractions::Retractions;
use crate::figures::is_over_time;
use crate::findings::active_findings;
use crate::format::cite;
use crate::model::{Content, PlacedProof, ReportStep, Tag, TagTone};
use crate::references::place_proof;
use crate::sections::prose;
use crate::summary::quotes_as_impact;
use crate::timeline::TimeFormat;
use crate::wording::{cite_remaining, count_of, to_sentence};
use evidence::time::{Micros, TimeContext};
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::{AnyId, EvidenceId, FindingId};
use ledger::model::actor::Names;
use ledger::model::event::{Occurred, Profile};
use ledger::model::state::{Finding, Hypothesis, Question, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::steps::claims::{claim_of_finding, claim_of_text};
use ledger::rules::steps::rows::{StepRow, list_shown_steps, list_steps};
use ledger::rules::steps::trigger::find_step_time;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::titles::Statement;
use ledger::rules::{TestResult, evidence_behind, find_dispute, supporting_findings, test_result};
use ledger::text::{Prose, citations, escape_markdown, single_line};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use views::proof::{MAX_STEP_HEIGHT, ProofRequest};

/// Findings are added to the trigger until there are this many steps, whose proofs fill a page.
const MAX_FINDINGS: usize = 5;
/// A hypothesis typically cites a cause and its effect. Page one has the numbers of all it cites.
const MAX_OWN_PROOFS: usize = 2;
const LINKED: &str = "linked to it";

/// The whole text of a written step, with citations of all its evidence. If it has no text, its
/// finding's title or text stands in.
pub(crate) fn quote_step(state: &State, step: &Step, row: &StepRow) -> String {
    let text = match step.finding.and_then(|id| state.findings.get(&id)) {
        Some(finding) if step.text.is_empty() => {
            state.title(finding.id).map_or_else(|| to_sentence(&finding.text), escape_markdown)
        }
        _ => single_line(&step.text),
    };
    cite_remaining(state, &text, row.evidence.iter().map(|(id, _)| *id))
}

/// A step, and which findings come before it.
struct OrderedStep {
    step: ReportStep,
    /// A finding about an earlier time does. `None` if none does.
    at: Option<Micros>,
}

pub(super) struct StepWriter<'a> {
    state: &'a State,
    names: &'a Names,
    impact: RetractionImpact,
    retractions: Retractions<'a>,
    /// The findings that stand in for the steps of an earlier cause.
    used: BTreeSet<FindingId>,
    /// The findings whose whole text a step has.
    quoted: BTreeSet<FindingId>,
}

impl<'a> StepWriter<'a> {
    pub fn new(state: &'a State, names: &'a Names, retractions: Retractions<'a>) -> Self {
        let impact = RetractionImpact::of(state);
        Self { state, names, impact, retractions, used: BTreeSet::new(), quoted: BTreeSet::new() }
    }

    pub(crate) fn list_quoted(&self) -> &BTreeSet<FindingId> {
        &self.quoted
    }

    /// Leaves out `reasons`, which appear with the causes that they ruled out.
    pub fn explain(&mut self, cause: &Hypothesis, reasons: &BTreeSet<FindingId>) -> Vec<Content> {
        let state = self.state;
        let mut findings = list_support(state, cause);
        findings.retain(|finding| state.predates_editor() || !reasons.contains(&finding.id));
        if state.steps(cause.id).iter().any(|step| !step.is_retracted(state)) {
            findings.retain(|finding| adds_to_steps(state, cause, finding));
            findings.retain(|finding| self.used.insert(finding.id));
            return self.tell_story(cause, findings);
        }
        findings.retain(|finding| self.used.insert(finding.id));
        let own_proofs = self.prove_hypothesis(cause, &findings);
        let mut content = if findings.is_empty() && state.steps(cause.id).is_empty() {
            self.list_related_entries(cause)
        } else {
            self.list_findings(findings, LINKED)
        };
        content.extend(own_proofs);
        content
    }

    /// The findings that were added to the post-mortem, then the most severe and the most cited.
    /// Leaves out `reasons`, which appear with the causes that they ruled out.
    pub(crate) fn list_known_facts(&mut self, reasons: &BTreeSet<FindingId>) -> Vec<Content> {
        let state = self.state;
        let mut findings: Vec<&Finding> = active_findings(state).collect();
        findings.retain(|finding| !reasons.contains(&finding.id));
        findings.sort_by_key(|finding| {
            let id = AnyId::from(finding.id);
            let citing = state.cited_by.get(&id).map_or(0, BTreeSet::len);
            (!state.pinned.contains(&id), finding.severity.unwrap_or(u8::MAX), Reverse(citing))
        });
        self.list_findings(findings, "on record")
    }

    /// The proofs of those `findings` whose authors saw one as they recorded them.
    pub(crate) fn list_seen_proofs(&self, findings: &BTreeSet<FindingId>) -> Vec<Content> {
        let findings = findings.iter().filter_map(|id| self.state.findings.get(id));
        let claims = findings.map(|finding| claim_of_finding(self.state, finding));
        let seen = claims.filter(|claim| claim.view.is_some());
        seen.filter_map(|claim| self.place(claim)).map(Content::Proof).collect()
    }

    /// The written steps, with the first few `findings` among them. It counts the rest.
    fn tell_story(&mut self, cause: &Hypothesis, mut findings: Vec<&Finding>) -> Vec<Content> {
        let state = self.state;
        let mut written = state.steps(cause.id);
        written.retain(|step| !step.is_retracted(state));
        let taken = written.iter().filter(|step| step.role != StepRole::Trigger).count();
        let others = findings.split_off(findings.len().min(MAX_FINDINGS.saturating_sub(taken)));
        let times = written.iter().filter_map(|step| find_step_time(state, step));
        // An incident that was opened on a later day spans several, so its steps need their day.
        let opened = state.incident.iter().map(|incident| incident.opened.at);
        let occurrences = findings.iter().filter_map(|finding| find_occurrence(state, finding));
        let times = times.chain(opened).map(TimeFormat::to_occurred).chain(occurrences);
        let format = TimeFormat::choose(state, times);
        let mut story = self.list_written_steps(cause, &format);
        for finding in findings {
            let at = Some(find_time(state, finding));
            let mut step = self.describe_finding(finding, &format);
            // Two logs can quote different lines, whereas a second chart of a result repeats the first.
            let mut evidence = evidence_behind(state, &finding.cites).into_iter();
            let is_fallback = evidence.all(|id| is_over_time(state, id));
            step.proof = step.proof.map(|proof| PlacedProof { is_fallback, ..proof });
            let position = story.iter().position(|later| later.at > at).unwrap_or(story.len());
            story.insert(position, OrderedStep { step, at });
        }
        let steps: Vec<ReportStep> = story.into_iter().map(|ordered| ordered.step).collect();
        let steps = (!steps.is_empty()).then_some(Content::Steps(steps));
        steps.into_iter().chain(count_others(others.len(), LINKED)).collect()
    }

    fn list_written_steps(&mut self, cause: &Hypothesis, format: &TimeFormat) -> Vec<OrderedStep> {
        let state = self.state;
        let (own, shown) = (state.steps(cause.id), list_shown_steps(state, cause.id));
        let rows = list_steps(state, cause);
        let mut steps = Vec::new();
        for (step, row) in shown.iter().zip(&rows).filter(|(_, row)| !row.is_retracted) {
            if let Some(finding) = step.finding.and_then(|id| state.findings.get(&id))
                && !own.contains(step)
                && !state.predates_editor()
                && quotes_as_impact(state, finding)
            {
                self.quoted.insert(finding.id);
                continue;
            }
            let quoted =
                step.finding.filter(|id| step.text.is_empty() && state.title(*id).is_none());
            self.quoted.extend(quoted);
            let text = add_question(state, quoted, quote_step(state, step, row));
            let mut described = self.describe(text, row.claim(), list_doubts(state, row));
            described.role.clone_from(&row.label);
            let time = find_step_time(state, step);
            described.time =
                time.map(|at| format.format(TimeFormat::date_step(state, at))).unwrap_or_default();
            let at = match step.role {
                StepRole::Trigger => None,
                StepRole::Impact => time.or(Some(Micros(i64::MAX))),
                _ => time,
            };
            steps.push(OrderedStep { step: described, at });
        }
        steps
    }

    /// The evidence that the hypothesis cites itself, unless one of its `findings` cites that too.
    fn prove_hypothesis(&self, cause: &Hypothesis, findings: &[&Finding]) -> Vec<Content> {
        let shown = findings.iter().take(MAX_FINDINGS);
        let covered: Vec<EvidenceId> =
            shown.flat_map(|finding| evidence_behind(self.state, &finding.cites)).collect();
        let mut claim = claim_of_text(self.state, &cause.text, &cause.cites);
        claim.evidence.retain(|cited| !covered.contains(&cited.id));
        claim.evidence.sort_by_key(|cited| cited.lines.is_empty());
        let prove = |cited: &CitedEvidence| {
            let alone = Claim { evidence: vec![cited.clone()], ..claim.clone() };
            let placed = self.place(alone.with_stored_view(self.state))?;
            Some(PlacedProof { is_of_hypothesis: true, ..placed })
        };
        claim.evidence.iter().take(MAX_OWN_PROOFS).filter_map(prove).map(Content::Proof).collect()
    }

    /// Shows the first few `findings` in order of time, and counts the rest.
    fn list_findings(&mut self, mut findings: Vec<&Finding>, described: &str) -> Vec<Content> {
        let state = self.state;
        let others = findings.split_off(findings.len().min(MAX_FINDINGS));
        if findings.is_empty() {
            return Vec::new();
        }
        findings.sort_by_cached_key(|finding| find_time(state, finding));
        let times = findings.iter().filter_map(|finding| find_occurrence(state, finding));
        let format = TimeFormat::choose(state, times);
        let steps = findings.into_iter().map(|finding| self.describe_finding(finding, &format));
        let steps = Content::Steps(steps.collect());
        std::iter::once(steps).chain(count_others(others.len(), described)).collect()
    }

    fn describe_finding(&mut self, finding: &Finding, format: &TimeFormat) -> ReportStep {
        let state = self.state;
        self.quoted.insert(finding.id);
        let occurred = find_occurrence(state, finding);
        let at = occurred.map(|occurred| occurred.at);
        let claim = Claim { at, ..claim_of_finding(state, finding) };
        let evidence = claim.evidence.iter().map(|cited| cited.id);
        let text = cite_remaining(state, &to_sentence(&finding.text), evidence);
        let text = add_question(state, Some(finding.id), text);
        let doubt = self.impact.for_item(finding.id.into()).map(|_| tag_dependency());
        let time = occurred.map(|occurred| format.format(occurred)).unwrap_or_default();
        let tags = doubt.into_iter().chain(tag_dispute(state, Some(finding.id))).collect();
        ReportStep { time, ..self.describe(text, Some(claim), tags) }
    }

    /// Shows related timeline entries in place of steps. Nobody chose these entries, so their
    /// introduction says only that they relate to the hypothesis.
    fn list_related_entries(&self, cause: &Hypothesis) -> Vec<Content> {
        let rows = list_steps(self.state, cause);
        let format = TimeFormat::choose(self.state, rows.iter().filter_map(|row| row.occurred));
        let describe = |row: StepRow| ReportStep {
            role: String::new(),
            time: row
                .occurred
                .map(|time| format.format(Occurred { open: false, ..time }))
                .unwrap_or_default(),
            text: Prose(single_line(&row.text.0) + &cite(row.source)),
            tags: Vec::new(),
            reasoning: None,
            proof: row.claim().and_then(|claim| self.place(claim)),
            retracted: Vec::new(),
        };
        let steps: Vec<_> = rows.into_iter().map(describe).collect();
        if steps.is_empty() {
            return Vec::new();
        }
        let introduction = prose("These timeline entries relate to the hypothesis.");
        vec![Content::Block(introduction), Content::Steps(steps)]
    }

    /// A step without a role or time.
    fn describe(&mut self, text: String, claim: Option<Claim>, tags: Vec<Tag>) -> ReportStep {
        let retracted = claim.as_ref().map(|claim| {
            let evidence: Vec<EvidenceId> = claim.evidence.iter().map(|cited| cited.id).collect();
            self.retractions.take_refuted_by(self.state, claim.finding, &evidence)
        });
        let finding = claim.as_ref().and_then(|claim| self.state.findings.get(&claim.finding?));
        let reasoning = finding.and_then(|finding| finding.reasoning.as_deref());
        let reasoning = reasoning.filter(|text| !text.is_empty() && !self.state.predates_editor());
        ReportStep {
            role: String::new(),
            time: String::new(),
            text: Prose(text),
            tags,
            reasoning: reasoning.map(Prose::from),
            proof: claim.and_then(|claim| self.place(claim)),
            retracted: retracted.unwrap_or_default(),
        }
    }

    fn place(&self, claim: Claim) -> Option<PlacedProof> {
        if claim.evidence.is_empty() {
            return None;
        }
        let max_height = (!claim.has_legacy_proof).then_some(MAX_STEP_HEIGHT);
        let placed =
            place_proof(self.state, self.names, Profile::Internal, ProofRequest::Claim(claim));
        Some(PlacedProof { max_height, ..placed })
    }
}

/// Puts the question that the finding answers before its `text`, which may start with a bare "Yes".
fn add_question(state: &State, finding: Option<FindingId>, text: String) -> String {
    let finding = finding.and_then(|id| state.findings.get(&id));
    let answered = finding.into_iter().flat_map(|finding| &finding.answers);
    let mut questions = answered.filter_map(|id| state.questions.get(id));
    match questions.find(|question| !is_observation(state, question)) {
        Some(question) if !state.predates_editor() => {
            format!("**Question:** {} **Answer:** {text}", single_line(&question.text))
        }
        _ => text,
    }
}

/// Whether it is a test that is worded as what would refute a hypothesis, and so would read as a fact.
fn is_observation(state: &State, question: &Question) -> bool {
    let mut tests = state.hypotheses.values().flat_map(|hypothesis| &hypothesis.refuters);
    !question.text.ends_with('?') && tests.any(|test| test.question == question.id)
}

/// `described` ends the sentence, as "on record" does in "2 more findings are on record".
fn count_others(count: usize, described: &str) -> Option<Content> {
    let others = count_of(count, "more finding is", "more findings are");
    (count > 0).then(|| Content::Block(prose(format!("{others} {described}."))))
}

/// Whether no written step cites the finding, and page one does not have its words.
fn adds_to_steps(state: &State, cause: &Hypothesis, finding: &Finding) -> bool {
    let mut cites = cause.steps.iter().flat_map(|steps| &steps.cites);
    !state.predates_editor()
        && !finding.describes_impact
        && cites.all(|cite| cite.id != AnyId::from(finding.id))
        && Statement::of(state, cause).finding != Some(finding.id)
}

fn tag_dependency() -> Tag {
    Tag::new("Depends on a retracted claim", TagTone::Bad)
}

pub(crate) fn tag_dispute(state: &State, finding: Option<FindingId>) -> Option<Tag> {
    find_dispute(state, finding?.into()).map(|_| Tag::new("Disputed", TagTone::Bad))
}

fn list_doubts(state: &State, row: &StepRow) -> Vec<Tag> {
    let mut tags: Vec<_> = tag_dispute(state, row.finding).into_iter().collect();
    if row.is_flagged {
        tags.push(tag_dependency());
    }
    if row.is_inferred {
        tags.push(Tag::new("Inferred", TagTone::Doubtful));
    } else if row.evidence.is_empty() && !row.is_flagged {
        tags.push(Tag::new("No evidence", TagTone::Doubtful));
    }
    tags
}

/// The findings that are tied to the cause, then those that the answers to its survived tests cite.
fn list_support<'a>(state: &'a State, cause: &Hypothesis) -> Vec<&'a Finding> {
    let mut findings = supporting_findings(state, cause);
    for test in &cause.refuters {
        let is_survived = test.looks.last().is_some_and(|result| {
            matches!(test_result(state, cause, result), TestResult::Passed | TestResult::Consistent)
        });
        let answer = state.questions.get(&test.question).and_then(|asked| asked.answers.last());
        let Some(answer) = answer.filter(|_| is_survived) else { continue };
        for (id, _) in citations(&answer.text) {
            if let AnyId::FindingId(id) = id
                && !state.is_retracted(id)
                && findings.iter().all(|other| other.id != id)
            {
                findings.extend(state.findings.get(&id).map(AsRef::as_ref));
            }
        }
    }
    findings
}

/// What orders a finding: the time of its timeline entry, or else the one time that its text gives, or
/// else when it was recorded.
fn find_time(state: &State, finding: &Finding) -> Micros {
    let recorded = finding.recorded.at;
    let find_mentioned = || {
        let times = state.anchor_times(TimeContext::new(recorded)).near_onset();
        let mentioned = times.find_mentioned_time(&finding.text);
        mentioned.filter(|at| *at <= recorded && !state.predates_editor())
    };
    let occurred = find_occurrence(state, finding).map(|occurred| occurred.at);
    occurred.or_else(find_mentioned).unwrap_or(recorded)
}

/// The time of the one timeline entry that cites the finding, or the same line of evidence. When a
/// finding was recorded says nothing about when it happened.
fn find_occurrence(state: &State, finding: &Finding) -> Option<Occurred> {
    let mut entries = state.timeline_entries().filter(|entry| {
        let is_about_finding = entry.cites.iter().any(|cite| {
            cite.id == AnyId::from(finding.id)
                || (cite.line.is_some() && finding.cites.contains(cite))
        });
        is_about_finding && !state.is_retracted(entry.id)
    });
    let first = entries.next()?;
    if entries.next().is_some() { None } else { Some(Occurred { open: false, ..first.occurred }) }
}
