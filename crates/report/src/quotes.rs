//! The evidence that a [`Document`] shows as text. A report has proofs instead.

use super::figures::is_quoted;
use super::{Document, charts_of};
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::{Finding, State};
use ledger::rules::steps::rows::{StepRow, list_steps};
use ledger::rules::{evidence_behind, explanations};
use ledger::text::cited_lines;

/// A part of a piece of evidence that a document shows as text.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Quote {
    pub evidence: EvidenceId,
    /// The cited lines. Without any, the quote is of the start, or of the lines around `at`.
    pub lines: Vec<u32>,
    pub at: Option<Micros>,
}

impl Quote {
    pub fn new(evidence: EvidenceId, lines: Vec<u32>, at: Option<Micros>) -> Self {
        Self { evidence, lines, at }
    }
}

impl Document {
    /// The quotes that take the place of charts, each with the item that its block refers to. The
    /// block of a finding can have several.
    pub fn list_quotes(&self, state: &State) -> Vec<(AnyId, Quote)> {
        let steps: Vec<StepRow> =
            explanations(state).into_iter().flat_map(|cause| list_steps(state, cause)).collect();
        let mut quotes = Vec::new();
        for of in charts_of(self) {
            match of {
                AnyId::FindingId(id) => {
                    let finding = state.findings.get(&id);
                    let cited = finding.into_iter().flat_map(|found| quote_lines(state, found));
                    quotes.extend(cited.map(|quote| (of, quote)));
                }
                AnyId::EvidenceId(id) if is_quoted(state, id) => {
                    quotes.push((of, quote_for_steps(id, &steps)));
                }
                _ => {}
            }
        }
        quotes
    }
}

fn quote_for_steps(id: EvidenceId, steps: &[StepRow]) -> Quote {
    let mut quote = Quote::new(id, Vec::new(), None);
    for step in steps {
        for (_, lines) in step.evidence.iter().filter(|(other, _)| *other == id) {
            quote.lines.extend(lines);
            quote.at = quote.at.or(step.occurred.map(|occurred| occurred.at));
        }
    }
    quote
}

pub(super) fn quote_lines(state: &State, finding: &Finding) -> Vec<Quote> {
    let quote = |id: EvidenceId| Quote::new(id, cited_lines(&finding.text, id.into()), None);
    let quotes = evidence_behind(state, &finding.cites).into_iter().map(quote);
    quotes.filter(|quote| !quote.lines.is_empty()).collect()
}
