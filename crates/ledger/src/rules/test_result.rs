//! Says what a test's result is worth, given disputes and the age of its evidence.

use super::{TestOutcome, backing_findings, could_detect, evaluate_test};
use crate::id::EvidenceId;
use crate::model::state::{Hypothesis, Question, Refuter, RefuterTest, State};
use evidence::display::format_count;
use serde::{Deserialize, Serialize};
use std::fmt;

/// A [`TestOutcome`] with the distinctions that readers need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TestResult {
    /// The refuting observation was made.
    Failed,
    Passed,
    /// The evidence is older than the hypothesis, which may have been written to fit it.
    Consistent,
    NeedsControl,
    Inconclusive,
    Disputed,
    EvidenceRetracted,
}

impl TestResult {
    pub fn label(self) -> &'static str {
        match self {
            Self::Failed => "Observed, so it is ruled out",
            Self::Passed => "Test passed",
            Self::Consistent => "Consistent with earlier evidence",
            Self::NeedsControl => "Inconclusive, no control query",
            Self::Inconclusive => "Inconclusive",
            Self::Disputed => "Disputed",
            Self::EvidenceRetracted => "Evidence retracted",
        }
    }
}

/// A hypothesis's tests. One that was repeated counts once, with its best result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TestCount {
    pub passed: usize,
    /// Consistent with earlier evidence.
    pub consistent: usize,
    pub failed: usize,
    /// With a result that decides nothing.
    pub inconclusive: usize,
    /// Without a result.
    pub untested: usize,
    pub total: usize,
    /// The supporting findings, which are not tests.
    pub findings: usize,
    /// Whether a supporting finding is disputed.
    has_dispute: bool,
}

impl TestCount {
    /// The words for a screen, where the status beside them already says that the evidence fits.
    pub fn describe(&self) -> String {
        if self.fits_untested() { "Has not passed a test".to_owned() } else { self.to_string() }
    }

    fn fits_untested(&self) -> bool {
        self.passed == 0 && !self.has_dispute && self.consistent + self.findings > 0
    }
}

impl fmt::Display for TestCount {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { passed, consistent, total, has_dispute, .. } = *self;
        if passed == 0 && has_dispute {
            return formatter.write_str("Has not passed a test, and its support is disputed");
        } else if self.fits_untested() {
            return formatter.write_str("Fits the evidence, but has not passed a test");
        } else if total == 0 {
            return formatter.write_str("No tests");
        }
        write!(formatter, "{passed} of {} passed", format_count(total, "test"))?;
        if consistent > 0 {
            write!(formatter, ", {consistent} consistent with earlier evidence")?;
        }
        Ok(())
    }
}

pub fn test_result(state: &State, hypothesis: &Hypothesis, test: &RefuterTest) -> TestResult {
    match evaluate_test(state, test) {
        TestOutcome::Seen => TestResult::Failed,
        TestOutcome::NotSeen if predates(state, &test.evidence, hypothesis) => {
            TestResult::Consistent
        }
        TestOutcome::NotSeen => TestResult::Passed,
        TestOutcome::Unproven => TestResult::NeedsControl,
        TestOutcome::Undecided if is_disputed(state, test) => TestResult::Disputed,
        TestOutcome::Undecided => TestResult::Inconclusive,
        TestOutcome::Fallen => TestResult::EvidenceRetracted,
    }
}

/// A repeated test counts with its best result, or else its latest.
pub fn choose_result<'a>(
    state: &State,
    hypothesis: &Hypothesis,
    test: &'a Refuter,
) -> Option<&'a RefuterTest> {
    let find =
        |wanted| test.looks.iter().rfind(|result| test_result(state, hypothesis, result) == wanted);
    find(TestResult::Passed).or_else(|| find(TestResult::Consistent)).or(test.looks.last())
}

/// Every count of a hypothesis's tests comes from here.
pub fn count_tests(state: &State, hypothesis: &Hypothesis) -> TestCount {
    let findings = backing_findings(state, hypothesis.id).len();
    let has_dispute = super::find_dispute(state, hypothesis.id.into()).is_some();
    let mut count = TestCount {
        total: hypothesis.refuters.len(),
        findings,
        has_dispute,
        ..TestCount::default()
    };
    for refuter in &hypothesis.refuters {
        let result = choose_result(state, hypothesis, refuter);
        match result.map(|result| test_result(state, hypothesis, result)) {
            Some(TestResult::Passed) => count.passed += 1,
            Some(TestResult::Consistent) => count.consistent += 1,
            Some(TestResult::Failed) => count.failed += 1,
            Some(_) => count.inconclusive += 1,
            None => count.untested += 1,
        }
    }
    count
}

/// Counts the tests whose new evidence could have refuted the hypothesis and did not.
pub fn passed_tests(state: &State, hypothesis: &Hypothesis) -> usize {
    count_tests(state, hypothesis).passed
}

/// Whether all the evidence that could have refuted the hypothesis was recorded before it.
pub(crate) fn predates(state: &State, evidence: &[EvidenceId], hypothesis: &Hypothesis) -> bool {
    let proposed = hypothesis.proposed.as_ref().unwrap_or(&hypothesis.noted).seq;
    let decisive = evidence.iter().filter(|id| could_detect(state, **id));
    decisive.flat_map(|id| state.list_origins(*id)).all(|found| found.recorded.seq < proposed)
}

/// A result does not name its question, so this searches the disputed ones.
pub(super) fn is_disputed(state: &State, test: &RefuterTest) -> bool {
    let covers = |question: &Question| {
        question.dispute.as_ref().filter(|dispute| test.stamp.seq < dispute.stamp.seq)?;
        let hypothesis = state.hypotheses.get(&question.refutes?)?;
        let refuter = hypothesis.refuters.iter().find(|refuter| refuter.question == question.id)?;
        Some(refuter.looks.contains(test))
    };
    state.questions.values().any(|question| covers(question) == Some(true))
}
