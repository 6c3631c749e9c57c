//! Writes generated content as the Markdown that its author starts from.
//!
//! A generated sentence quotes a finding and cites only its evidence, because it leaves the report
//! when the finding is retracted. A typed sentence stays, so here it also cites the finding.

use crate::Block;
use crate::findings::active_findings;
use crate::format::cite;
use crate::model::{Content, PlacedProof, ReportStep, Statement, append_tags, convert_verdict};
use crate::placed_figures::describe_as_figure;
use crate::wording::to_sentence;
use ledger::id::{AnyId, FindingId};
use ledger::model::authoring::SectionKey;
use ledger::model::state::State;
use ledger::rules::{evidence_behind, explanations};
use ledger::text::{Prose, citations, escape_markdown, markdown_table, single_line};
use pulldown_cmark::{Event, Parser, Tag};
use std::collections::BTreeSet;

pub(crate) struct SourceWriter<'a> {
    state: &'a State,
    wordings: Vec<Wording>,
}

/// Words by which the report can state a finding: its text, its title, or a step that rests on it.
struct Wording {
    finding: FindingId,
    words: String,
}

impl<'a> SourceWriter<'a> {
    pub fn new(state: &'a State) -> Self {
        let mut wordings = Vec::new();
        let mut add = |finding, words: String| {
            wordings.push(Wording { finding, words: words.trim_end_matches('.').to_owned() });
        };
        for finding in active_findings(state) {
            add(finding.id, to_sentence(&finding.text));
            add(finding.id, state.title(finding.id).map(escape_markdown).unwrap_or_default());
        }
        for step in explanations(state).into_iter().flat_map(|cause| state.steps(cause.id)) {
            if let Some(finding) = step.finding.filter(|id| !state.is_retracted(*id)) {
                add(finding, single_line(&step.text));
            }
        }
        wordings.retain(|wording| !wording.words.is_empty());
        Self { state, wordings }
    }

    pub fn write(&self, key: &SectionKey, generated: &[Content]) -> String {
        let blocks = generated.iter().flat_map(|content| self.write_content(key, content));
        let blocks = blocks.map(|block| block.trim().to_owned()).filter(|block| !block.is_empty());
        blocks.collect::<Vec<_>>().join("\n\n")
    }

    fn write_content(&self, key: &SectionKey, content: &Content) -> Vec<String> {
        match content {
            Content::Block(Block::Heading(text)) => vec![format!("### {}", escape_markdown(text))],
            Content::Block(Block::Prose(text)) => vec![text.0.clone()],
            Content::Summary(_) => (content.statements())
                .filter(|statement| !statement.is_command)
                .flat_map(|statement| self.write_statement(key, statement))
                .collect(),
            Content::KeyFigures(figures) => {
                let lines =
                    figures.iter().map(|figure| format!("{} | {}", figure.value.0, figure.label.0));
                vec![lines.collect::<Vec<_>>().join("\n")]
            }
            Content::Proof(placed) => vec![self.write_figure(Some(placed))],
            Content::Steps(steps) => steps.iter().flat_map(|step| self.write_step(step)).collect(),
            Content::Verdicts { columns, rows } => {
                let rows = rows.iter().map(convert_verdict);
                let rows = rows.map(|cells| cells.map(|cell| self.write_cell(&cell)).into());
                vec![markdown_table(columns, rows)]
            }
            // The other tables and the retracted claims always follow the record.
            _ => Vec::new(),
        }
    }

    /// The doubt about a root cause is not the author's to remove, so its tag follows the record.
    fn write_statement(&self, key: &SectionKey, statement: &Statement) -> [String; 2] {
        let tag = statement.tag.as_ref().filter(|_| key.as_str() != SectionKey::ROOT_CAUSE);
        let text = self.cite_findings(&statement.text.0);
        [append_tags(&text, tag), escape_markdown(&statement.remark)]
    }

    fn write_step(&self, step: &ReportStep) -> [String; 3] {
        let mut details = vec![step.role.as_str(), step.time.as_str()];
        details.retain(|detail| !detail.is_empty());
        let mut text = append_tags(&self.cite_findings(&step.text.0), &step.tags);
        if !details.is_empty() {
            text = format!("**{}.** {text}", escape_markdown(&details.join(", ")));
        }
        let reasoning = step.reasoning.as_ref().map(|reasoning| {
            cite_in_paragraphs(&reasoning.0, &cite(self.list_quoted_findings(&step.text.0)))
        });
        [text, reasoning.unwrap_or_default(), self.write_figure(step.proof.as_ref())]
    }

    fn write_figure(&self, placed: Option<&PlacedProof>) -> String {
        let figure = placed.and_then(|placed| describe_as_figure(self.state, &placed.request));
        figure.map(|figure| figure.to_markdown()).unwrap_or_default()
    }

    /// A pipe ends a cell even within code, and some of a text's pipes are already escaped.
    fn write_cell(&self, text: &str) -> String {
        single_line(&self.cite_findings(text).0).replace("\\|", "|").replace('|', "\\|")
    }

    fn cite_findings(&self, text: &str) -> Prose {
        Prose(format!("{text}{}", cite(self.list_quoted_findings(text))))
    }

    /// The findings whose words and evidence `text` has, without citing them.
    fn list_quoted_findings(&self, text: &str) -> BTreeSet<FindingId> {
        let cited: BTreeSet<_> = citations(text).into_iter().map(|(id, _)| id).collect();
        let has_evidence_of = |id: &FindingId| {
            let finding = self.state.findings.get(id).into_iter();
            let mut evidence =
                finding.flat_map(|finding| evidence_behind(self.state, &finding.cites));
            evidence.any(|evidence| cited.contains(&evidence.into()))
        };
        (self.wordings.iter())
            .filter(|wording| text.contains(&wording.words))
            .map(|wording| wording.finding)
            .filter(|id| !cited.contains(&AnyId::from(*id)) && has_evidence_of(id))
            .collect()
    }
}

/// Ends each paragraph with `aside`, so that a retraction flags them all. After a list or code, it
/// stands alone.
fn cite_in_paragraphs(text: &str, aside: &str) -> String {
    let mut cited = String::new();
    let mut start = 0;
    for (event, range) in Parser::new(text).into_offset_iter() {
        if matches!(event, Event::Start(Tag::Paragraph))
            && let Some(passage) = text.get(start..range.end).map(str::trim_end)
        {
            cited.extend([passage, aside]);
            start += passage.len();
        }
    }
    if let Some(rest) = text.get(start..).filter(|rest| !rest.trim().is_empty()) {
        cited.extend([rest, "\n\n", aside.trim_start()]);
    }
    cited
}
