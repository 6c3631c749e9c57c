//! What each finding means for the hypotheses, and the findings that none of them lists.

use crate::item_title::quote_title;
use ledger::id::{FindingId, HypothesisId};
use ledger::model::state::{Hypothesis, State};
use ledger::rules::steps::rows::list_shown_steps;
use ledger::rules::{self, HypothesisState, list_links};
use ledger::text::{headline, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// About two lines of a row. The finding's chip opens the whole text.
const MAX_TEXT_CHARS: usize = 160;

/// A finding that is neither a step of a hypothesis nor linked to one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherFinding {
    pub id: FindingId,
    /// Plain text.
    pub text: String,
    pub is_retracted: bool,
    /// Its impact mark and the results that it gave to tests, as in [`list_uses`].
    pub uses: Vec<String>,
}

impl OtherFinding {
    /// Whether it stands and has no meaning yet.
    pub(crate) fn is_unused(&self) -> bool {
        !self.is_retracted && self.uses.is_empty()
    }
}

/// For example, `Cause in “Lock convoy”`, `Rules out “Slow disk”` and `Supports “GC” (ruled out)`.
pub fn list_uses(state: &State, id: FindingId) -> Vec<String> {
    let LinkedUses { mut uses, supported } = list_linked_uses(state, id);
    for result in list_test_results(state, id, &supported) {
        if !uses.contains(&result) {
            uses.push(result);
        }
    }
    uses
}

/// What somebody used a finding for, apart from answering tests.
pub(super) struct LinkedUses {
    pub(super) uses: Vec<String>,
    supported: BTreeSet<HypothesisId>,
}

pub(super) fn list_linked_uses(state: &State, id: FindingId) -> LinkedUses {
    let mut uses: Vec<_> =
        state.describes_impact(id).then(|| "Impact".to_owned()).into_iter().collect();
    let mut supported = BTreeSet::new();
    let own_title = quote_title(state, id);
    for hypothesis in state.list_hypotheses() {
        let hypothesis_id = hypothesis.id;
        let step = state.steps(hypothesis_id).into_iter().find(|step| step.finding == Some(id));
        let link = list_links(state, hypothesis_id).find(|link| link.finding.id == id);
        let title = || quote_title(state, hypothesis_id);
        let support = match (step, link) {
            (_, Some(link)) if link.rules_out => {
                let remark = if link.dispute.is_some() { " (disputed)" } else { "" };
                uses.push(format!("Rules out {}{remark}", title()));
                continue;
            }
            // A hypothesis that was made from this finding would only repeat its words.
            (Some(step), _) if title() == own_title => step.role.label().to_owned(),
            (Some(step), _) => format!("{} in {}", step.role.label(), title()),
            (None, Some(_)) => format!("Supports {}", title()),
            (None, None) => continue,
        };
        supported.insert(hypothesis_id);
        uses.push(match rules::find_dismissal(state, hypothesis) {
            Some(dismissal) => format!("{support} ({})", dismissal.kind.label()),
            None => support,
        });
    }
    LinkedUses { uses, supported }
}

/// What the finding said as the answer to tests, such as `Agrees with “Lock convoy”`. That it agrees
/// with one of the hypotheses in `supported` goes without saying.
fn list_test_results(
    state: &State,
    id: FindingId,
    supported: &BTreeSet<HypothesisId>,
) -> Vec<String> {
    use rules::TestResult::{Consistent, Disputed, Failed, Passed};

    let describe = |question_id| {
        let question = state.questions.get(question_id)?;
        let hypothesis = state.hypotheses.get(&question.refutes?)?;
        let answer = question.answers.iter().rfind(|answer| answer.finding == Some(id))?;
        let test = hypothesis.refuters.iter().find(|test| test.question == question.id)?;
        let result = test.looks.iter().find(|result| result.stamp.seq > answer.stamp.seq)?;
        let relation = match rules::test_result(state, hypothesis, result) {
            Failed => "Rules out",
            Passed | Consistent if supported.contains(&hypothesis.id) => return None,
            Passed | Consistent => "Agrees with",
            Disputed => "Disputed test of",
            _ => "Inconclusive for",
        };
        Some(format!("{relation} {}", quote_title(state, hypothesis.id)))
    };
    let answered = state.findings.get(&id).into_iter().flat_map(|finding| &finding.answers);
    answered.filter_map(describe).collect()
}

/// Newest first. Together with the steps and linked findings of the hypotheses, these are all the
/// incident's findings.
pub fn list_other_findings(state: &State) -> Vec<OtherFinding> {
    let mut listed = BTreeSet::new();
    for id in state.list_hypotheses().map(|hypothesis| hypothesis.id) {
        listed.extend(list_shown_steps(state, id).into_iter().filter_map(|step| step.finding));
        listed.extend(list_links(state, id).map(|link| link.finding.id));
    }
    let others = state.findings.values().rev().filter(|finding| !listed.contains(&finding.id));
    others
        .map(|finding| OtherFinding {
            id: finding.id,
            text: headline(skip_cited_lines(&finding.text), MAX_TEXT_CHARS),
            is_retracted: state.is_retracted(finding.id),
            uses: list_uses(state, finding.id),
        })
        .collect()
}

/// The findings that stand and have no meaning yet, oldest first.
pub fn list_unused_findings(state: &State) -> Vec<OtherFinding> {
    list_other_findings(state).into_iter().rev().filter(OtherFinding::is_unused).collect()
}

/// Whether the hypothesis is open, and only the lack of support keeps it from being marked as a root cause.
pub fn lacks_support(state: &State, hypothesis: &Hypothesis) -> bool {
    match rules::state_of(state, hypothesis) {
        HypothesisState::Surviving(_) | HypothesisState::Contradicted => false,
        HypothesisState::Hunch => {
            rules::find_dismissal(state, hypothesis).is_none() && hypothesis.contribution.is_none()
        }
        _ => {
            rules::is_candidate(state, hypothesis)
                && rules::root_causes(state).iter().all(|cause| cause.id != hypothesis.id)
        }
    }
}
