//! What disputes, roles and the age of evidence add to a hypothesis's card.

use crate::hypothesis_standing::Standing;
use crate::item_title::name_items;
use ledger::id::{EvidenceId, FindingId, HypothesisId, QuestionId};
use ledger::model::event::Rating;
use ledger::model::state::{Hypothesis, Refuter, State};
use ledger::rules::steps::Step;
use ledger::rules::{self, CausalRole, FindingLink, TestResult};
use ledger::text::{Prose, one_line, skip_cited_lines};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub type HypothesisReviews = BTreeMap<HypothesisId, HypothesisReview>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisReview {
    /// `None` only in the default review.
    #[serde(default)]
    pub standing: Option<Standing>,
    pub role: Option<CausalRole>,
    /// How a contributing factor contributed.
    pub contribution: Option<Prose>,
    /// What contradicts a marked root cause, or else the count of tests if some of the support is
    /// not a passed test.
    pub caveat: Option<String>,
    pub tests: BTreeMap<QuestionId, TestReview>,
    /// Without those that are shown as steps.
    #[serde(default)]
    pub findings: Vec<LinkedFinding>,
    /// For a card that is shown without the evidence of its steps.
    #[serde(default)]
    pub steps: Vec<StepLine>,
    /// The hypothesis that this one was merged into.
    #[serde(default)]
    pub absorbed_by: Option<HypothesisId>,
    /// The hypotheses that were merged directly into this one.
    #[serde(default)]
    pub absorbed: Vec<HypothesisId>,
    pub ratings: Vec<RatedEvidence>,
}

/// How well people found a piece of evidence to fit the hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RatedEvidence {
    pub evidence: EvidenceId,
    /// Such as `2 very inconsistent, 1 neutral`.
    pub tally: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepLine {
    /// The role.
    pub label: String,
    pub text: Prose,
    pub finding: Option<FindingId>,
    /// Whether the finding was retracted.
    pub is_retracted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkedFinding {
    pub id: FindingId,
    pub text: Prose,
    pub rules_out: bool,
    /// Why it does not count.
    pub flaw: Option<String>,
    #[serde(default)]
    pub is_retracted: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    let contribution = state.contribution(hypothesis.id);
    let count = rules::count_tests(state, hypothesis);
    let steps = state.steps(hypothesis.id);
    let linked = rules::list_links(state, hypothesis.id).filter(|link| {
        link.rules_out || steps.iter().all(|step| step.finding != Some(link.finding.id))
    });
    let objections = rules::describe_objections(state, hypothesis);
    let has_caveat = count.consistent > 0 || count.passed == 0 && count.findings > 0;
    HypothesisReview {
        standing: Some(Standing::of(state, hypothesis.id)),
        findings: linked.map(|link| describe_link(state, link)).collect(),
        steps: steps.iter().map(|step| describe_step(state, step)).collect(),
        absorbed_by: state.absorbed_by(hypothesis.id),
        absorbed: state.list_absorbed(hypothesis.id),
        ratings: list_ratings(hypothesis),
        role,
        contribution: role.and(contribution).map(|text| Prose(text.to_owned())),
        caveat: objections.map(|text| name_items(state, &text)).or_else(|| {
            (has_caveat && rules::is_candidate(state, hypothesis)).then(|| count.describe())
        }),
        tests: hypothesis.refuters.iter().map(review_test).collect(),
    }
}

fn list_ratings(hypothesis: &Hypothesis) -> Vec<RatedEvidence> {
    let mut ratings = Vec::new();
    for (&evidence, given) in &hypothesis.rated {
        let mut counts = BTreeMap::<Rating, usize>::new();
        for &rating in given.values() {
            *counts.entry(rating).or_default() += 1;
        }
        let describe = |(rating, count)| format!("{count} {}", name_rating(rating));
        let tally = counts.into_iter().map(describe).collect::<Vec<_>>().join(", ");
        ratings.push(RatedEvidence { evidence, tally });
    }
    ratings
}

fn name_rating(rating: Rating) -> &'static str {
    match rating {
        Rating::VeryInconsistent => "very inconsistent",
        Rating::Inconsistent => "inconsistent",
        Rating::Neutral => "neutral",
        Rating::Consistent => "consistent",
        Rating::VeryConsistent => "very consistent",
        Rating::NotApplicable => "not applicable",
    }
}

fn describe_link(state: &State, link: FindingLink<'_>) -> LinkedFinding {
    let FindingLink { finding, rules_out, dispute, .. } = link;
    let dispute = dispute.map(|dispute| {
        format!("The hypothesis was reopened: {}", one_line(&dispute.text, usize::MAX))
    });
    LinkedFinding {
        id: finding.id,
        text: Prose(finding.text.clone()),
        rules_out,
        flaw: rules::find_flaw(state, finding).map(str::to_owned).or(dispute),
        is_retracted: state.is_retracted(finding.id),
    }
}

fn describe_step(state: &State, step: &Step) -> StepLine {
    let text = match step.finding.and_then(|id| state.findings.get(&id)) {
        Some(finding) if step.text.is_empty() => skip_cited_lines(&finding.text),
        _ => &step.text,
    };
    StepLine {
        label: step.role.label().to_owned(),
        text: Prose(text.to_owned()),
        finding: step.finding,
        is_retracted: step.finding.is_some_and(|id| state.is_retracted(id)),
    }
}
