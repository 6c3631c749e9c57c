//! "How it happened", and the charts and excerpts that prove steps and findings.

use super::evidence_list::{attachment, describe_origin, title_of};
use super::figures::{is_quoted, plot_evidence};
use super::format::{DEPENDENCY_FLAG, cite, single_line};
use super::sections::{prose, table};
use super::{Block, Document, Section, charts_of};
use crate::id::{AnyId, EvidenceId};
use crate::rules::{evidence_behind, explanations, supporting_evidence, supporting_findings};
use crate::state::{Evidence, Finding, Hypothesis, State};
use crate::text::{Prose, cited_lines};
use crate::view::hypothesis_board::short_title;
use crate::view::steps::{StepRow, list_steps};
use evidence::time::Micros;
use std::collections::BTreeSet;

/// Each figure costs a parse or a drawing. Further evidence is only listed.
const MAX_FIGURES: usize = 60;
const MAX_FIGURES_PER_CLAIM: usize = 3;

/// A part of a piece of evidence that a document shows as text.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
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

fn name_evidence(state: &State, record: &Evidence) -> String {
    format!("**{}** ({})", title_of(state, record), record.id)
}

fn quote_lines(state: &State, finding: &Finding) -> Vec<Quote> {
    let quote = |id: EvidenceId| Quote::new(id, cited_lines(&finding.text, id.into()), None);
    let quotes = evidence_behind(state, &finding.cites).into_iter().map(quote);
    quotes.filter(|quote| !quote.lines.is_empty()).collect()
}

/// Shows each piece of evidence once in a document.
pub(super) struct Figures<'a> {
    state: &'a State,
    shown: BTreeSet<AnyId>,
    /// The lines that the blocks of findings have shown.
    lines: BTreeSet<(EvidenceId, u32)>,
}

impl<'a> Figures<'a> {
    /// Continues a document that begins with `earlier`.
    pub fn after(state: &'a State, earlier: &[Section]) -> Self {
        let shown = super::images_in(earlier).into_iter().map(AnyId::from).collect();
        let mut figures = Self { state, shown, lines: BTreeSet::new() };
        for block in earlier.iter().flat_map(|section| &section.blocks) {
            let Block::Chart { of, .. } = block else { continue };
            figures.shown.insert(*of);
            if let AnyId::FindingId(id) = of {
                let quotes = state.findings.get(id).map(|finding| quote_lines(state, finding));
                figures.add_lines(&quotes.unwrap_or_default());
            }
        }
        figures
    }

    /// Returns whether any of them is new.
    fn add_lines(&mut self, quotes: &[Quote]) -> bool {
        let count = self.lines.len();
        for quote in quotes {
            self.lines.extend(quote.lines.iter().map(|line| (quote.evidence, *line)));
        }
        self.lines.len() > count
    }

    /// Whether a block repeats a figure.
    pub fn repeats(&self, block: &Block) -> bool {
        matches!(block, Block::Chart { of, .. } if self.shown.contains(of))
    }

    /// The cited lines of a finding, and the evidence that it cites as a whole.
    pub fn for_finding(&mut self, finding: &Finding) -> Vec<Block> {
        let quotes = quote_lines(self.state, finding);
        let mut blocks = Vec::new();
        if self.add_lines(&quotes) && self.claim(finding.id.into()) {
            let records =
                quotes.iter().filter_map(|quote| self.state.evidence.get(&quote.evidence));
            let names = records.map(|record| name_evidence(self.state, record));
            let caption = Prose(names.collect::<Vec<_>>().join("; "));
            blocks.push(Block::Chart { of: finding.id.into(), caption });
        }
        let mut whole = evidence_behind(self.state, &finding.cites);
        whole.retain(|id| quotes.iter().all(|quote| quote.evidence != *id));
        let figures = whole.into_iter().filter_map(|id| self.for_evidence(id));
        blocks.extend(figures.take(MAX_FIGURES_PER_CLAIM));
        blocks
    }

    fn for_evidence(&mut self, id: EvidenceId) -> Option<Block> {
        let state = self.state;
        let has_lines = self.lines.range((id, 0)..=(id, u32::MAX)).next().is_some();
        let record = state.evidence.get(&id).filter(|_| !has_lines && self.claim(id.into()))?;
        if record.run().is_some() {
            return Some(plot_evidence(state, record));
        }
        let caption =
            format!("**{}**, {} ({id})", title_of(state, record), describe_origin(record));
        // Only a file's content tells whether it has a chart, so it is drawn only if it is pinned.
        let block = if is_quoted(state, id) {
            Block::Chart { of: id.into(), caption: Prose(caption) }
        } else {
            prose(caption)
        };
        attachment(state, record).or(Some(block))
    }

    fn claim(&mut self, id: AnyId) -> bool {
        self.shown.len() < MAX_FIGURES && self.shown.insert(id)
    }
}

/// The steps of each explanation as a table. With `may_derive`, timeline entries stand in for
/// unwritten steps.
pub(super) fn list_all_steps(state: &State, may_derive: bool) -> Vec<Block> {
    let (causes, mut blocks) = (explanations(state), Vec::new());
    for cause in &causes {
        let is_written = !state.steps(cause.id).is_empty();
        let steps = list_steps(state, cause);
        if steps.is_empty() || !(is_written || may_derive) {
            continue;
        }
        blocks.push(Block::Heading(name_cause(state, "How it happened", cause, causes.len())));
        if !is_written {
            blocks.push(prose("These are the timeline entries that relate to the hypothesis."));
        }
        let rows = steps.iter().zip(1..).map(|(step, number): (_, usize)| {
            let time = step.occurred.map(|occurred| occurred.short()).unwrap_or_default();
            [format!("**{number}\\. {}**", step.label), time, describe_step(step)]
        });
        blocks.extend(table(["Step", "Time", "What happened"], rows.collect()));
    }
    blocks
}

fn name_cause(state: &State, heading: &str, cause: &Hypothesis, causes: usize) -> String {
    match causes {
        1 => heading.to_owned(),
        _ => format!("{heading}: {}", short_title(state, cause.id.into(), &cause.text)),
    }
}

fn describe_step(step: &StepRow) -> String {
    let remark = match (step.is_flagged, step.evidence.is_empty()) {
        _ if step.is_retracted => "**Retracted.**",
        (true, _) => DEPENDENCY_FLAG,
        _ if step.is_inferred => "*Inferred.*",
        (false, true) => "*No evidence yet.*",
        (false, false) => "",
    };
    let source = step.finding.map(AnyId::from);
    let source = source.or(step.evidence.first().map(|(id, _)| (*id).into()));
    format!("{}{} {remark}", single_line(&step.text.0), cite(source)).trim_end().to_owned()
}

/// The evidence of each written step, followed by the rest of what was linked to the cause. A
/// sentence that the `earlier` sections have is not repeated.
pub(super) fn prove_explanations(state: &State, earlier: &[Section]) -> Vec<Block> {
    let (mut figures, mut blocks) = (Figures::after(state, earlier), Vec::new());
    let is_new =
        |text: &str| !earlier.iter().flat_map(Section::texts).any(|it| it.0.contains(text));
    let (causes, mut used) = (explanations(state), BTreeSet::new());
    for cause in &causes {
        // The timeline entries that stand in for unwritten steps were chosen by nobody.
        let steps =
            if state.steps(cause.id).is_empty() { Vec::new() } else { list_steps(state, cause) };
        for (step, number) in steps.iter().zip(1_usize..) {
            let mut proof =
                Vec::from_iter(Some(describe_step(step)).filter(|it| is_new(it)).map(prose));
            proof.extend(prove_step(&mut figures, step));
            let heading = format!("Step {number}: {}", step.label);
            blocks.extend((!proof.is_empty()).then_some(Block::Heading(heading)));
            blocks.extend(proof);
            used.extend(step.source);
        }
        let mut rest = Vec::new();
        let findings = supporting_findings(state, cause).into_iter();
        let findings = findings.filter(|finding| is_new(&single_line(&finding.text)));
        for finding in findings.filter(|finding| used.insert(finding.id.into())) {
            rest.push(prose(format!("{} ({})", single_line(&finding.text), finding.id)));
            rest.extend(figures.for_finding(finding));
        }
        let evidence = supporting_evidence(state, cause);
        rest.extend(evidence.into_iter().filter_map(|id| figures.for_evidence(id)));
        let heading = name_cause(state, "Further support", cause, causes.len());
        blocks.extend((!rest.is_empty()).then_some(Block::Heading(heading)));
        blocks.extend(rest);
    }
    blocks
}

fn prove_step(figures: &mut Figures<'_>, step: &StepRow) -> Vec<Block> {
    let state = figures.state;
    let own = step.finding.filter(|id| step.source == Some((*id).into()));
    let finding = own.filter(|id| state.retraction_of(*id).is_none());
    let finding = finding.and_then(|id| state.findings.get(&id));
    let mut blocks = finding.map(|finding| figures.for_finding(finding)).unwrap_or_default();
    let others = step.evidence.iter().filter_map(|(id, _)| figures.for_evidence(*id));
    let remaining = MAX_FIGURES_PER_CLAIM.saturating_sub(blocks.len());
    blocks.extend(others.take(remaining));
    let first = step.evidence.first().and_then(|(id, _)| state.evidence.get(id));
    let first = first.filter(|_| blocks.is_empty());
    blocks.extend(
        first.map(|record| prose(format!("Shown above: {}", name_evidence(state, record)))),
    );
    blocks
}
