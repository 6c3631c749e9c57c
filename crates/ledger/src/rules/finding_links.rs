//! The findings that support a hypothesis or rule it out without a test.

use super::{TestOutcome, absence_of_finding, evaluate_test, underlying_evidence};
use crate::id::HypothesisId;
use crate::model::state::{AuthoredText, Finding, Hypothesis, Stamp, State};
use crate::subjects::hypothesis::Bearing;
use crate::text::skip_cited_lines;

/// A finding that someone tied to a hypothesis.
#[derive(Clone, Copy)]
pub struct FindingLink<'a> {
    pub finding: &'a Finding,
    pub rules_out: bool,
    pub stamp: &'a Stamp,
    /// Set if it ruled out the hypothesis, which was reopened since.
    pub dispute: Option<&'a AuthoredText>,
}

/// Oldest first. A merge takes the links of the absorbed hypothesis to its survivor.
pub fn list_links(state: &State, id: HypothesisId) -> impl Iterator<Item = FindingLink<'_>> {
    let links = if state.absorbed_by(id).is_some() { Vec::new() } else { collect_links(state, id) };
    links.into_iter()
}

fn collect_links(state: &State, id: HypothesisId) -> Vec<FindingLink<'_>> {
    let Some(hypothesis) = state.hypotheses.get(&id) else { return Vec::new() };
    let reopening = hypothesis.reopening.as_deref();
    // A reopening covers only the rulings that the hypothesis had at that time.
    let find_dispute = |rules_out: bool, since: &Stamp| {
        reopening.filter(|dispute| rules_out && since.seq < dispute.stamp.seq)
    };
    let own = hypothesis.links.iter().filter_map(|link| {
        let finding = state.findings.get(&link.finding)?;
        let rules_out = link.bearing == Bearing::RulesOut;
        let dispute = find_dispute(rules_out, &link.stamp);
        Some(FindingLink { finding, rules_out, stamp: &link.stamp, dispute })
    });
    let mut links: Vec<FindingLink<'_>> = own.collect();
    for merge in state.list_merges_into(id) {
        for link in collect_links(state, merge.absorbed) {
            let is_same = |other: &FindingLink<'_>| {
                other.finding.id == link.finding.id && other.rules_out == link.rules_out
            };
            if !links.iter().any(is_same) {
                let dispute = link.dispute.or(find_dispute(link.rules_out, merge.stamp));
                links.push(FindingLink { dispute, ..link });
            }
        }
    }
    links.sort_by_key(|link| link.stamp.seq);
    links
}

/// Every finding that was linked to the hypothesis, oldest link first, with whether it rules it out.
pub(crate) fn linked_findings(
    state: &State,
    id: HypothesisId,
) -> impl Iterator<Item = (&Finding, bool)> {
    list_links(state, id).map(|link| (link.finding, link.rules_out))
}

/// Why a linked finding does not count, if it does not.
pub fn find_flaw(state: &State, finding: &Finding) -> Option<&'static str> {
    let mut cited = finding.cites.iter().filter(|cite| cite.is_evidential());
    if state.is_retracted(finding.id) {
        Some("The finding was retracted.")
    } else if cited.any(|cite| state.is_retracted(cite.id))
        || underlying_evidence(state, finding.id, None).is_empty()
    {
        Some("Its evidence was retracted.")
    } else if absence_of_finding(state, finding).is_some_and(|absence| !absence.holds()) {
        Some("Its empty result needs a control query.")
    } else {
        None
    }
}

pub fn ruling_findings(state: &State, id: HypothesisId) -> Vec<&Finding> {
    list_rulings(state, id).map(|link| link.finding).collect()
}

/// The links that rule the hypothesis out, and still count.
pub(super) fn list_rulings(
    state: &State,
    id: HypothesisId,
) -> impl Iterator<Item = FindingLink<'_>> {
    list_links(state, id).filter(move |link| {
        link.rules_out && link.dispute.is_none() && find_flaw(state, link.finding).is_none()
    })
}

/// They are never a passed test, because nobody said beforehand what would refute the hypothesis.
pub fn backing_findings(state: &State, id: HypothesisId) -> Vec<&Finding> {
    let support = list_links(state, id).filter(|link| !link.rules_out).map(|link| link.finding);
    support.filter(|finding| find_flaw(state, finding).is_none()).collect()
}

/// Whether the hypothesis has the words of a retracted finding, and nothing of its own: no other
/// step, no test and no mark as the root cause.
pub(super) fn repeats_retracted_finding(state: &State, hypothesis: &Hypothesis) -> bool {
    if !hypothesis.refuters.is_empty() || hypothesis.cause.is_some() {
        return false;
    }
    let mut is_repeated = false;
    for step in state.steps(hypothesis.id) {
        match step.finding.and_then(|id| state.findings.get(&id)) {
            Some(finding) if state.is_retracted(finding.id) => {
                is_repeated |= skip_cited_lines(&finding.text) == hypothesis.text;
            }
            _ => return false,
        }
    }
    is_repeated
}

/// Why the hypothesis is ruled out, as Markdown that ends with a citation.
pub fn explain_ruling_out(state: &State, hypothesis: &Hypothesis) -> Option<String> {
    let quote = |finding: &Finding| format!("{} ({})", finding.text, finding.id);
    if let Some(finding) = ruling_findings(state, hypothesis.id).first() {
        return Some(quote(finding));
    }
    hypothesis.refuters.iter().find_map(|test| {
        let result =
            test.looks.iter().rfind(|result| evaluate_test(state, result) == TestOutcome::Seen)?;
        let question = state.questions.get(&test.question)?;
        let answer = question.answers.iter().rfind(|answer| answer.stamp.seq < result.stamp.seq)?;
        let finding = answer.finding.filter(|id| !state.is_retracted(*id));
        Some(match finding.and_then(|id| state.findings.get(&id)) {
            Some(finding) => quote(finding),
            None if answer.text.is_empty() => {
                format!("{} ({})", question.text, result.evidence.first()?)
            }
            None => format!("{} ({})", answer.text, result.evidence.first()?),
        })
    })
}
