//! Quotes the open disputes of findings and of test results.
//!
//! Elsewhere a disputed claim is only marked. An author can take over any other section and show it
//! to management, so the objection itself stays in an appendix, which only the internal version has.

use crate::Block;
use crate::appendix::to_appendix;
use crate::model::ReportSection;
use crate::sections::{prose, section};
use crate::wording::{cite_remaining, to_sentence};
use ledger::model::state::State;
use ledger::rules::{
    TestResult, choose_result, evidence_behind, explanations, list_disputes, test_result,
};
use ledger::text::single_line;

/// It is empty in a version that is rebuilt as an earlier release published it.
pub(crate) fn build_dispute_appendix(state: &State) -> ReportSection {
    let mut blocks = Vec::new();
    if !state.predates_editor() {
        blocks.extend(quote_finding_disputes(state));
        blocks.extend(quote_test_disputes(state));
    }
    to_appendix(section("disputes", "open disputes", blocks))
}

fn quote_finding_disputes(state: &State) -> impl Iterator<Item = Block> {
    list_disputes(state).filter_map(|dispute| {
        let finding = state.findings.get(&dispute.finding)?;
        let evidence = evidence_behind(state, &finding.cites);
        let claim = cite_remaining(state, &to_sentence(&finding.text), evidence);
        Some(quote("Disputed finding", &claim, &dispute.contradiction.text))
    })
}

fn quote_test_disputes(state: &State) -> impl Iterator<Item = Block> {
    explanations(state).into_iter().flat_map(move |cause| {
        cause.refuters.iter().filter_map(move |test| {
            let result = test_result(state, cause, choose_result(state, cause, test)?);
            let dispute =
                state.dispute(test.question).filter(|_| result == TestResult::Disputed)?;
            let question = single_line(&state.questions.get(&test.question)?.text);
            let claim = format!("The cause would be wrong if: {question}");
            Some(quote("Disputed test", &claim, &dispute.text))
        })
    })
}

fn quote(label: &str, claim: &str, objection: &str) -> Block {
    prose(format!("**{label}:** {claim}\n**Disputed because:** {}", single_line(objection)))
}
