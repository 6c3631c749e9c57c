//! The texts of an incident whose numbers are checked, and the evidence that they cite.

use ledger::id::{ActionId, AnyId, EvidenceId};
use ledger::model::command::ReportField;
use ledger::model::event::{Cite, Part};
use ledger::model::linked_runs::AnalysisRequest;
use ledger::model::publication::Place;
use ledger::model::state::{Answer, AuthoredText, State};
use ledger::rules::drafts::describe_values;
use ledger::rules::{backing_findings, explanations};
use ledger::text::{citations, cited_lines};
use service_types::analyses::Draft;
use service_types::numbers::Claim;
use std::collections::{BTreeSet, VecDeque};

/// How many cited findings are checked for computed numbers that a claim may repeat.
const MAX_FINDINGS: usize = 30;

/// What a claim cites, directly or through other items. Closest first.
#[derive(Debug, Default)]
pub struct Support {
    pub evidence: Vec<EvidenceId>,
    pub lines: Vec<(EvidenceId, u32)>,
    /// At most `MAX_FINDINGS`.
    pub findings: Vec<Claim>,
    /// The pages that drafted the claim or those findings, if they had settings of their own.
    pub pages: Vec<AnalysisRequest>,
    /// The sentence with the measured values of each action, which a drafted status quotes.
    pub verdicts: Vec<Draft>,
}

impl Support {
    /// Follows the citations breadth first, and visits each item once.
    pub fn of(state: &State, claim: &Claim) -> Self {
        let mut queue = VecDeque::from(citations(&claim.text));
        queue.extend(claim.cites.iter().map(|id| (*id, None)));
        let mut support = Self { pages: claim.page.iter().cloned().collect(), ..Self::default() };
        let mut seen = BTreeSet::new();
        while let Some((id, line)) = queue.pop_front() {
            if let (AnyId::EvidenceId(id), Some(line)) = (id, line) {
                support.lines.push((id, line));
            }
            if !state.has(id) || !seen.insert(id) {
                continue;
            }
            match id {
                AnyId::EvidenceId(evidence) => {
                    support.evidence.push(evidence);
                    // The queue has only the first line of a range.
                    if claim.text.contains(&format!("{id}:")) {
                        let lines = cited_lines(&claim.text, id).into_iter().skip(1);
                        support.lines.extend(lines.map(|line| (evidence, line)));
                    }
                }
                AnyId::FindingId(finding) => {
                    if support.findings.len() < MAX_FINDINGS {
                        let cited = list_claims_of(state, id).into_iter().next();
                        support.findings.extend(cited.filter(|cited| cited.text != claim.text));
                    }
                    support.pages.extend(state.find_drafting_analysis(finding).cloned());
                }
                AnyId::ActionId(action) => support.verdicts.extend(draft_verdict(state, action)),
                _ => {}
            }
            queue.extend(list_cited(state, id));
        }
        support
    }
}

fn draft_verdict(state: &State, id: ActionId) -> Option<Draft> {
    let action = state.actions.get(&id)?;
    let (_, _, after) = action.measured.as_ref()?;
    Some(Draft::new(describe_values(state, action)?, after.evidence, None))
}

/// The items that one item rests on, each with the line that is cited.
fn list_cited(state: &State, id: AnyId) -> Vec<(AnyId, Option<u32>)> {
    let convert =
        |cites: &[Cite]| cites.iter().map(|cite| (cite.id, cite.line)).collect::<Vec<_>>();
    let cited = match id {
        AnyId::FindingId(id) => state.findings.get(&id).map(|finding| convert(&finding.cites)),
        AnyId::MomentId(id) => state.moments.get(&id).map(|entry| convert(&entry.cites)),
        AnyId::ActionId(id) => state.actions.get(&id).map(|action| convert(&action.cites)),
        AnyId::HypothesisId(id) => state.hypotheses.get(&id).map(|hypothesis| {
            let tests = hypothesis.refuters.iter().map(|test| (test.question.into(), None));
            let backing = backing_findings(state, id).into_iter().map(|finding| finding.id);
            let steps = state.steps(id).into_iter().filter_map(|step| step.finding);
            let backing = steps.chain(backing).map(|finding| (finding.into(), None));
            convert(&hypothesis.cites).into_iter().chain(backing).chain(tests).collect()
        }),
        AnyId::QuestionId(id) => state.questions.get(&id).map(|question| {
            question.answers.iter().rev().flat_map(list_answer_cites).map(|id| (id, None)).collect()
        }),
        AnyId::ParagraphId(_) => Some(
            list_claims_of(state, id).iter().flat_map(|claim| citations(&claim.text)).collect(),
        ),
        _ => None,
    };
    cited.unwrap_or_default()
}

fn list_answer_cites(answer: &Answer) -> Vec<AnyId> {
    let evidence = answer.evidence.iter().copied().map(AnyId::from);
    evidence.chain(answer.finding.map(AnyId::from)).collect()
}

/// The text and title of a finding, the latest answer to a question, the current texts of a note
/// paragraph, or the text of an action. Empty for other items.
pub fn list_claims_of(state: &State, id: AnyId) -> Vec<Claim> {
    let claims = match id {
        AnyId::FindingId(finding) => state.findings.get(&finding).map(|finding| {
            let texts = [finding.text.as_str()].into_iter().chain(state.title(id));
            texts.map(|text| Claim::new(text.to_owned(), vec![id])).collect()
        }),
        AnyId::QuestionId(id) => {
            let latest = state.questions.get(&id).and_then(|question| question.answers.last());
            latest.map(|answer| vec![Claim::new(answer.text.clone(), list_answer_cites(answer))])
        }
        AnyId::ParagraphId(id) => state.paragraphs.get(&id).map(|paragraph| {
            let heads = paragraph
                .versions
                .iter()
                .filter(|version| paragraph.heads.contains(&version.stamp.seq));
            heads.map(|version| Claim::new(version.text.clone(), Vec::new())).collect()
        }),
        AnyId::ActionId(action) => (state.actions.get(&action))
            .map(|action| vec![Claim::new(action.text.clone(), vec![id])]),
        _ => None,
    };
    claims.unwrap_or_default()
}

/// The checked texts that the post-mortem presents as true.
pub fn list_claims(state: &State) -> Vec<(Place, Claim)> {
    let mut claims = list_section_claims(state);
    for hypothesis in explanations(state) {
        if state.find_conclusion(hypothesis.id).is_some() {
            let id = AnyId::from(hypothesis.id);
            claims.push((Place::Thing(id), Claim::new(hypothesis.text.clone(), vec![id])));
        }
        for step in state.steps(hypothesis.id) {
            let cites: Vec<_> = step.finding.map(AnyId::from).into_iter().collect();
            claims.push((Place::Thing(hypothesis.id.into()), Claim::new(step.text, cites)));
        }
    }
    let items = (state.findings.keys().copied().map(AnyId::from))
        .chain(state.questions.keys().copied().map(AnyId::from))
        .chain(state.paragraphs.keys().copied().map(AnyId::from))
        .chain(state.actions.keys().copied().map(AnyId::from));
    let is_retracted = |id: &AnyId| state.is_retracted(*id);
    for id in items.filter(|id| !is_retracted(id)) {
        claims.extend(list_claims_of(state, id).into_iter().map(|claim| (Place::Thing(id), claim)));
        claims.extend(find_reasoning(state, id).map(|claim| (Place::Thing(id), claim)));
    }
    claims
}

/// The reasoning of a finding, which its step prints.
fn find_reasoning(state: &State, id: AnyId) -> Option<Claim> {
    let AnyId::FindingId(finding) = id else { return None };
    let text = state.findings.get(&finding)?.reasoning.clone()?;
    (!state.predates_editor()).then(|| Claim::new(text, vec![id]))
}

/// The summaries and the written sections. They cite only what their text names.
fn list_section_claims(state: &State) -> Vec<(Place, Claim)> {
    let conclusion = |part, field| (Place::Part(part), state.report_field(field));
    let summaries = [
        (Place::Impact, state.impact.last().map(|latest| &**latest)),
        (Place::Stand, state.stand.last().map(|latest| &**latest)),
        conclusion(Part::Hypotheses, ReportField::RootCause),
        conclusion(Part::Actions, ReportField::Resolution),
    ];
    let parts = state.parts.iter().map(|(part, text)| (Place::Part(*part), Some(&**text)));
    let to_claim = |(place, section): (Place, Option<&AuthoredText>)| {
        Some((place, Claim::new(section?.text.clone(), Vec::new())))
    };
    summaries.into_iter().chain(parts).filter_map(to_claim).collect()
}
