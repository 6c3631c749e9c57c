//! Renders a report as Markdown, with the same content as its HTML.

use super::{Writer, render_list};
use crate::model::{
    CORRECTION, Content, KeyFigure, Reference, Report, ReportSection, ReportStep, RetractedClaim,
    SummaryRow, Tag, TimelineRow, VerdictRow,
};
use crate::output::{
    CLOSING, CONTINUED_HEADING, Numbering, ProofSupply, ReportExport, ReportMedia, ShownProof,
};
use crate::{KEY_FIGURES, LEAD_CHART, OPEN_POINTS};
use ledger::text::tokens::{Element, Token, tokenize, tokenize_line};
use ledger::text::{Resolver, code_span, escape_markdown, markdown_table};
use views::proof::ProofContent;

impl Report {
    /// With [`ReportExport::has_files`], it links to [`Self::list_chart_files`] and
    /// [`Self::list_drawing_files`].
    pub fn to_markdown(&self, media: ReportMedia<'_>, export: ReportExport<'_>) -> String {
        let mut writer = Writer::new(media.images, export.has_files);
        writer.numbering = Numbering(&self.references);
        let mut writer = ReportWriter {
            report: self,
            writer,
            proofs: ProofSupply::new(media.proofs),
            chart_files: if export.has_files {
                self.list_chart_files(media.proofs)
            } else {
                Vec::new()
            },
        };
        let mut blocks = vec![render_header(self)];
        blocks.extend(self.sections.iter().map(|section| writer.render_section(section)));
        let continued = writer.proofs.take_continued();
        if !continued.is_empty() {
            blocks.push(format!("## {CONTINUED_HEADING}"));
            blocks.extend(continued.into_iter().map(|part| writer.render_proof(Some(part))));
        }
        if !self.open_points.is_empty() {
            blocks.extend([format!("## {OPEN_POINTS}"), render_list(&self.open_points)]);
        }
        blocks.push(render_footer(self, export));
        join_blocks(blocks) + "\n"
    }
}

fn render_header(report: &Report) -> String {
    let kicker = join_words(&[report.name_kind(), &report.date, "Times are UTC"], " · ");
    let facts: Vec<String> =
        report.facts.iter().map(|(name, value)| join_words(&[name, value], ": ")).collect();
    let title = format!("# {}", escape_markdown(&report.title));
    let correction = report.correction.as_deref().map(escape_markdown);
    let correction = correction.map(|text| format!("> **{CORRECTION}:** {text}"));
    let blocks = [title, escape_markdown(&kicker), render_list(&facts)];
    join_blocks(blocks.into_iter().chain(correction))
}

fn render_footer(report: &Report, export: ReportExport<'_>) -> String {
    let mut lines = Vec::new();
    if !export.head.is_empty() {
        lines.push(CLOSING.to_owned());
        lines.push(format!("Hash of the record: {}", code_span(export.head)));
    }
    if !report.open_points.is_empty() && !export.exporter.is_empty() {
        lines.push(format!("Exported by {}.", escape_markdown(export.exporter)));
    }
    if lines.is_empty() { String::new() } else { format!("---\n\n{}", lines.join("  \n")) }
}

struct ReportWriter<'a> {
    report: &'a Report,
    writer: Writer<'a>,
    proofs: ProofSupply<'a>,
    /// The path and the SVG of each chart that accompanies the text.
    chart_files: Vec<(String, &'a str)>,
}

impl<'a> ReportWriter<'a> {
    fn render_section(&mut self, section: &'a ReportSection) -> String {
        self.writer.retracted = self.report.list_flagged(section);
        let content =
            join_blocks(section.content.iter().map(|content| self.render_content(content)));
        // These sections have no heading in HTML, but need one in Markdown.
        let heading = match (section.heading.as_str(), section.content.first()) {
            ("", _) if section.anchor == KEY_FIGURES => "Key figures",
            ("", _) if section.anchor == LEAD_CHART => "Key chart",
            ("", Some(Content::Block(_) | Content::Proof(_))) => "Summary",
            (heading, _) => heading,
        };
        if content.is_empty() || heading.is_empty() {
            return content;
        }
        format!("## {}\n\n{content}", escape_markdown(heading))
    }

    fn render_content(&mut self, content: &'a Content) -> String {
        match content {
            Content::Block(block) => self.writer.render_block(block),
            Content::Summary(rows) => {
                join_blocks(rows.iter().map(|row| self.render_summary_row(row)))
            }
            Content::KeyFigures(figures) => {
                let render = |KeyFigure { label, value }: &KeyFigure| {
                    vec![self.writer.render_cell(label), self.writer.render_cell(value)]
                };
                markdown_table(&["Figure", "Value"], figures.iter().map(render))
            }
            Content::Proof(placed) => {
                let shown = self.proofs.take(Some(placed));
                self.render_proof(shown)
            }
            Content::Steps(steps) => {
                join_blocks((1..).zip(steps).map(|(number, step)| self.render_step(number, step)))
            }
            Content::Verdicts { columns, rows } => {
                markdown_table(columns, rows.iter().map(|row| self.render_verdict(row)))
            }
            Content::Retracted(claim) => self.render_retracted(claim),
            Content::Timeline(rows) => {
                let rows: Vec<String> =
                    rows.iter().map(|row| self.render_timeline_row(row)).collect();
                rows.join("\n").trim_end().to_owned()
            }
            Content::References => render_reference_table(&self.report.references),
        }
    }

    fn render_summary_row(&self, row: &SummaryRow) -> String {
        let mut blocks = vec![format!("## {}", escape_markdown(&row.label))];
        for statement in &row.statements {
            let mut tokens = tokenize(&statement.text.0);
            append_tags(&mut tokens, statement.tag.as_slice());
            blocks.push(self.writer.render_tokens(tokens, None));
            blocks.push(escape_markdown(&statement.remark));
        }
        join_blocks(blocks)
    }

    fn render_step(&mut self, number: usize, step: &'a ReportStep) -> String {
        let shown = self.proofs.take(step.proof.as_ref());
        let name = match step.role.as_str() {
            "" => format!("Step {number}"),
            role => format!("{number}. {}", escape_markdown(role)),
        };
        let heading = join_words(&[&name, &escape_markdown(&step.time)], ", ");
        let mut tokens = tokenize(&step.text.0);
        append_tags(&mut tokens, &step.tags);
        let mut blocks = vec![
            format!("### {heading}"),
            self.writer.render_tokens(tokens, shown.as_ref().map(|shown| shown.proof.evidence)),
        ];
        let reasoning = step.reasoning.iter();
        blocks.extend(reasoning.map(|text| self.writer.render_tokens(tokenize(&text.0), None)));
        blocks.push(self.render_proof(shown));
        blocks.extend(step.retracted.iter().map(|claim| self.render_retracted(claim)));
        join_blocks(blocks)
    }

    fn render_proof(&self, shown: Option<ShownProof<'_>>) -> String {
        let Some(shown) = shown else { return String::new() };
        let proof = &shown.proof;
        let caption = proof.render_markdown_caption(&shown.describe());
        let tags = render_tags(shown.cautions.iter().map(|caution| &caution.tag));
        let citation = self.writer.render_references(&[proof.evidence]);
        let file = match &proof.content {
            ProofContent::Chart(chart) => {
                let file = self.chart_files.iter().find(|(_, svg)| *svg == chart.svg);
                file.map(|(path, _)| path.clone())
            }
            ProofContent::Picture => self.writer.image_url(proof.evidence),
            _ => None,
        };
        let image = match file {
            Some(path) => format!("![{}]({path})", escape_markdown(&proof.title)),
            None if proof.content == ProofContent::Picture => {
                self.writer.render_image_source(proof.evidence)
            }
            None => String::new(),
        };
        let caption = join_words(&[&caption, &tags, &citation], " ");
        let further = shown.further.into_iter().map(|part| self.render_proof(Some(part)));
        join_blocks([caption, image, proof.render_markdown_content()].into_iter().chain(further))
    }

    fn render_retracted(&self, claim: &RetractedClaim) -> String {
        let mut tokens = tokenize_line(&claim.text.0);
        // The whole claim is struck through, and a `~~` inside it would end that early.
        tokens.retain(|token| {
            !matches!(
                token,
                Token::Start(Element::Strikethrough) | Token::End(Element::Strikethrough)
            )
        });
        let text = self.writer.render_tokens(tokens, None);
        let mut out = format!("**Retracted:** ~~{}~~", text.trim());
        if !claim.origin.is_empty() {
            out.push_str(&format!(" ({})", escape_markdown(&claim.origin)));
        }
        if !claim.reason.0.is_empty() {
            out.push_str(&format!("  \n**Why:** {}", self.writer.render_line(&claim.reason)));
        }
        out
    }

    fn render_verdict(&self, row: &VerdictRow) -> Vec<String> {
        let reason = self.writer.render_cell(&row.reason);
        let verdict = match &row.tag {
            Some(tag) => format!("**{}.**", escape_markdown(&tag.text)),
            None => String::new(),
        };
        vec![self.writer.render_cell(&row.subject), join_words(&[&verdict, &reason], " ")]
    }

    /// An item of a list, which unlike a row of a table can hold a proof.
    fn render_timeline_row(&mut self, row: &'a TimelineRow) -> String {
        let text = join_words(&[&self.writer.render_line(&row.text), &render_tags(&row.tags)], " ");
        let item = format!("- {}", join_words(&[&escape_markdown(&row.time), &text], " · "));
        let shown = self.proofs.take(row.proof.as_ref());
        match self.render_proof(shown).as_str() {
            "" => item,
            proof => {
                let indent = |line: &str| format!("  {line}").trim_end().to_owned() + "\n";
                format!("{item}\n\n{}", proof.lines().map(indent).collect::<String>())
            }
        }
    }
}

fn render_reference_table(references: &[Reference]) -> String {
    let has_results = references.iter().any(|reference| !reference.result.is_empty());
    let mut columns = vec!["No.", "Title", "Source", "Query", "ID"];
    if has_results {
        columns.extend(["SHA-256", "Result"]);
    }
    let rows = (1..).zip(references).map(|(number, reference)| {
        let mut cells = render_reference(number, reference);
        if has_results {
            cells.extend([render_code_cell(&reference.hash), render_code_cell(&reference.result)]);
        }
        cells
    });
    markdown_table(&columns, rows)
}

/// Escapes pipes, which end a cell even inside a code span.
fn render_code_cell(text: &str) -> String {
    code_span(text).replace('|', "\\|")
}

fn render_reference(number: usize, reference: &Reference) -> Vec<String> {
    let title = escape_markdown(&reference.title);
    vec![
        format!("[{number}]"),
        join_words(&[&title, &render_tags(&reference.tags)], " "),
        escape_markdown(&reference.origin),
        render_code_cell(&reference.query),
        reference.evidence.to_string(),
    ]
}

fn render_tags<'a>(tags: impl IntoIterator<Item = &'a Tag>) -> String {
    let tags = tags.into_iter().map(|tag| format!("**({})**", escape_markdown(&tag.text)));
    tags.collect::<Vec<_>>().join(" ")
}

/// Puts `tags` at the end of the last paragraph, or after a text that ends with another block.
fn append_tags(tokens: &mut Vec<Token>, tags: &[Tag]) {
    if tags.is_empty() {
        return;
    }
    let paragraph_end = Token::End(Element::Paragraph);
    if tokens.last() == Some(&paragraph_end) {
        tokens.pop();
        tokens.push(Token::Text(" ".to_owned()));
    } else {
        tokens.push(Token::Start(Element::Paragraph));
    }
    tokens.extend([Token::Markdown(render_tags(tags)), paragraph_end]);
}

fn join_words(parts: &[&str], separator: &str) -> String {
    parts.iter().filter(|part| !part.is_empty()).copied().collect::<Vec<_>>().join(separator)
}

fn join_blocks(blocks: impl IntoIterator<Item = String>) -> String {
    blocks.into_iter().filter(|block| !block.is_empty()).collect::<Vec<_>>().join("\n\n")
}
