//! Converts a report to a [`Document`], for comparing versions and for callers that render one.
//!
//! Each row of page one becomes a section, tags become bold text, and proofs become charts.

use super::{
    CORRECTION, Content, PlacedProof, Report, ReportSection, ReportStep, RetractedClaim, Statement,
    Tag, TimelineRow, VerdictRow,
};
use crate::evidence_list::tabulate_references;
use crate::format::cite;
use crate::sections::{prose, section, table};
use crate::{Block, Document, KEY_FIGURES, LEAD_CHART, Section};
use ledger::claim::Claim;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::{Finding, State};
use ledger::rules::evidence_behind;
use ledger::rules::evidence_title::{title_evidence, title_without_query};
use ledger::text::{Prose, cited_lines, escape_markdown};
use std::collections::BTreeSet;
use views::proof::ProofRequest;

impl Report {
    /// `state` is the state that the report was built from.
    pub fn to_document(&self, state: &State) -> Document {
        let mut converter = Converter { report: self, state, shown: BTreeSet::new() };
        let sections = self.sections.iter().flat_map(|section| converter.convert(section));
        let correction = self.correction.iter().map(|text| prose(escape_markdown(text)));
        let correction = section("correction", CORRECTION, correction.collect());
        let sections = std::iter::once(correction).chain(sections).collect();
        let document = Document::new(state, self.title.clone(), self.facts.clone(), sections);
        Document { lint: self.lint.clone(), seq: self.seq, ..document }
    }
}

struct Converter<'a> {
    report: &'a Report,
    state: &'a State,
    /// The items that have a chart already.
    shown: BTreeSet<AnyId>,
}

impl Converter<'_> {
    fn convert(&mut self, source: &ReportSection) -> Vec<Section> {
        let heading = match (source.heading.as_str(), source.anchor.as_str()) {
            ("", KEY_FIGURES) => "Key figures",
            ("", LEAD_CHART) => "Key chart",
            ("", _) => "Summary",
            (heading, _) => heading,
        };
        let blocks = source.content.iter().flat_map(|content| self.convert_content(content));
        let mut sections = vec![section(&source.anchor, heading, blocks.collect())];
        for content in &source.content {
            let Content::Summary(rows) = content else { continue };
            for row in rows {
                let blocks = row.statements.iter().flat_map(convert_statement).collect();
                sections.push(section(&row.anchor, &row.label, blocks));
            }
        }
        sections
    }

    fn convert_content(&mut self, content: &Content) -> Vec<Block> {
        match content {
            Content::Block(block) => vec![block.clone()],
            Content::Summary(_) => Vec::new(),
            Content::KeyFigures(figures) => {
                let rows = figures.iter().map(|figure| [&figure.label.0, &figure.value.0]);
                table(["Measure", "Value"], rows.map(|row| row.map(String::clone)).collect())
            }
            Content::Proof(proof) => self.convert_proof(proof).into_iter().collect::<Vec<_>>(),
            Content::Steps(steps) => {
                let numbered = steps.iter().zip(1..);
                numbered.flat_map(|(step, number)| self.convert_step(step, number)).collect()
            }
            Content::Verdicts { columns: [subject, result], rows } => table(
                [subject.as_str(), result.as_str()],
                rows.iter().map(convert_verdict).collect(),
            ),
            Content::Retracted(claim) => vec![convert_retracted(claim)],
            Content::Timeline(rows) => self.convert_timeline(rows),
            Content::References => tabulate_references(&self.report.references),
        }
    }

    fn convert_step(&mut self, step: &ReportStep, number: usize) -> Vec<Block> {
        let details = [step.role.as_str(), step.time.as_str()];
        let details: Vec<&str> = details.into_iter().filter(|text| !text.is_empty()).collect();
        let heading = if details.is_empty() {
            format!("Step {number}")
        } else {
            format!("Step {number}: {}", details.join(", "))
        };
        let mut blocks = vec![Block::Heading(heading), prose(append_tags(&step.text, &step.tags))];
        blocks.extend(step.reasoning.clone().map(Block::Prose));
        blocks.extend(step.proof.as_ref().and_then(|proof| self.convert_proof(proof)));
        blocks.extend(step.retracted.iter().map(convert_retracted));
        blocks
    }

    fn convert_timeline(&mut self, rows: &[TimelineRow]) -> Vec<Block> {
        let cells =
            rows.iter().map(|row| [escape_markdown(&row.time), append_tags(&row.text, &row.tags)]);
        let mut blocks = table(["Time", "Event"], cells.collect());
        blocks.extend(rows.iter().filter_map(|row| self.convert_proof(row.proof.as_ref()?)));
        blocks
    }

    /// `None` if it has been shown.
    fn convert_proof(&mut self, proof: &PlacedProof) -> Option<Block> {
        let (of, evidence) = match &proof.request {
            ProofRequest::Claim(claim) if claim.is_hidden() => return None,
            ProofRequest::Claim(claim) => self.choose_item(&claim.apply_view())?,
            ProofRequest::Figure(request) => {
                // The caption has the figure's settings too, so that a comparison shows their change.
                let caption = Prose(escape_markdown(&request.figure.to_markdown()));
                let of = request.list_evidence().first().copied().map(AnyId::from);
                return Some(Block::Chart { of: of.unwrap_or(request.figure.subject), caption });
            }
            ProofRequest::KeyChart(id) => (AnyId::from(*id), *id),
            ProofRequest::Effect(id) => {
                let (.., after) = self.state.actions.get(id)?.measured.as_ref()?;
                (AnyId::from(*id), after.evidence)
            }
        };
        if !self.shown.insert(of) {
            return None;
        }
        let record = self.state.evidence.get(&evidence)?;
        let title = if self.report.hides_queries() {
            title_without_query(self.state, record)
        } else {
            title_evidence(self.state, record)
        };
        let listed = self.report.references.iter().find(|listed| listed.evidence == evidence);
        let citation = cite(listed.map(|listed| listed.evidence));
        let mut caption = format!("**{}**{citation}", escape_markdown(&title));
        if proof.is_of_hypothesis {
            caption.push_str(&format!(" {}.", proof.explain_place()));
        }
        for caution in proof.cautions.iter().filter(|caution| caution.evidence == evidence) {
            let text = format!("{}. {}", caution.tag.text, caution.detail);
            caption.push_str(&format!(" {}", escape_markdown(text.trim_end())));
        }
        Some(Block::Chart { of, caption: Prose(caption) })
    }

    /// The item of a claim's block, and its first evidence. A finding stands for its cited lines.
    fn choose_item(&self, claim: &Claim) -> Option<(AnyId, EvidenceId)> {
        let evidence = claim.evidence.first()?.id;
        let finding = claim.finding.and_then(|id| self.state.findings.get(&id));
        let quoting = finding.filter(|finding| cites_lines(self.state, finding));
        Some((quoting.map_or(evidence.into(), |finding| finding.id.into()), evidence))
    }
}

fn format_tag(tag: &Tag) -> String {
    format!("**{}.**", escape_markdown(&tag.text))
}

pub(crate) fn append_tags<'a>(text: &Prose, tags: impl IntoIterator<Item = &'a Tag>) -> String {
    tags.into_iter().fold(text.0.clone(), |text, tag| format!("{text} {}", format_tag(tag)))
}

fn convert_statement(statement: &Statement) -> Vec<Block> {
    let mut blocks = vec![prose(append_tags(&statement.text, &statement.tag))];
    if !statement.remark.is_empty() {
        blocks.push(prose(escape_markdown(&statement.remark)));
    }
    blocks
}

pub(crate) fn convert_verdict(row: &VerdictRow) -> [String; 2] {
    let tag = row.tag.as_ref().map(format_tag).unwrap_or_default();
    [row.subject.0.clone(), format!("{tag} {}", row.reason.0).trim().to_owned()]
}

fn convert_retracted(claim: &RetractedClaim) -> Block {
    let RetractedClaim { text, origin, reason } = claim;
    let origin = escape_markdown(origin);
    prose(format!("**Retracted:** ~~{}~~ ({origin})\n**Why:** {}", text.0, reason.0))
}

fn cites_lines(state: &State, finding: &Finding) -> bool {
    let evidence = evidence_behind(state, &finding.cites);
    evidence.into_iter().any(|id| !cited_lines(&finding.text, id.into()).is_empty())
}
