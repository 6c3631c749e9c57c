//! What disputes, roles and the age of evidence add to a hypothesis's card.

use crate::event::Attribute;
use crate::id::{FindingId, HypothesisId, QuestionId};
use crate::rules::{self, CausalRole, TestResult};
use crate::state::{Finding, Hypothesis, Refuter, State};
use crate::text::Prose;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub type HypothesisReviews = BTreeMap<HypothesisId, HypothesisReview>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HypothesisReview {
    pub role: Option<CausalRole>,
    /// How a contributing factor contributed.
    pub contribution: Option<Prose>,
    /// The count of tests, if some of the support is not a passed test.
    pub caveat: Option<String>,
    pub tests: BTreeMap<QuestionId, TestReview>,
    /// Without those that are shown as steps.
    #[serde(default)]
    pub findings: Vec<LinkedFinding>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LinkedFinding {
    pub id: FindingId,
    pub text: Prose,
    pub rules_out: bool,
    /// Why it does not count.
    pub flaw: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TestReview {
    /// Oldest first.
    pub results: Vec<TestResult>,
    pub dispute: Option<Prose>,
}

pub fn review_hypotheses(state: &State) -> HypothesisReviews {
    state.hypotheses.iter().map(|(id, found)| (*id, review_hypothesis(state, found))).collect()
}

pub fn review_hypothesis(state: &State, hypothesis: &Hypothesis) -> HypothesisReview {
    let review_test = |test: &Refuter| {
        let results = test.looks.iter().map(|look| rules::test_result(state, hypothesis, look));
        let dispute = state.dispute(test.question).map(|dispute| Prose(dispute.text.clone()));
        (test.question, TestReview { results: results.collect(), dispute })
    };
    let role = rules::causal_role(state, hypothesis.id);
    let contribution = state.attribute(Some(hypothesis.id.into()), Attribute::ContributingFactor);
    let count = rules::count_tests(state, hypothesis);
    let steps = state.steps(hypothesis.id);
    let linked = rules::linked_findings(state, hypothesis.id).filter(|(finding, rules_out)| {
        *rules_out || steps.iter().all(|step| step.finding != Some(finding.id))
    });
    let describe = |(finding, rules_out): (&Finding, bool)| LinkedFinding {
        id: finding.id,
        text: Prose(finding.text.clone()),
        rules_out,
        flaw: rules::find_flaw(state, finding).map(str::to_owned),
    };
    let has_caveat = count.consistent > 0 || count.passed == 0 && count.findings > 0;
    HypothesisReview {
        findings: linked.map(describe).collect(),
        role,
        contribution: role.and(contribution).map(|text| Prose(text.to_owned())),
        caveat: (has_caveat && rules::is_candidate(state, hypothesis)).then(|| count.to_string()),
        tests: hypothesis.refuters.iter().map(review_test).collect(),
    }
}
