//! Renders a document or a report as Markdown (CommonMark with tables).

mod report;

use super::output::{ImageUrls, Numbering};
use super::{Block, Document, ExportOptions, OPEN_POINTS, drawing_file};
use ledger::id::{AnyId, EvidenceId};
use ledger::text::tokens::{Token, tokenize, tokenize_line};
use ledger::text::{Citation, Prose, Resolver, escape_markdown, markdown_table, write_markdown};

/// Renders a document. Charts are referenced as separate files; see [`chart_file`].
pub fn markdown(document: &Document, options: ExportOptions<'_>) -> String {
    let images = ImageUrls::new();
    let mut writer = Writer::new(&images, options.has_files);
    let facts: Vec<String> =
        document.facts.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    let mut blocks = vec![format!("# {}", escape_markdown(&document.title)), render_list(&facts)];
    let has_charts = !options.charts.is_empty();
    // Without charts, a section of nothing but their captions is left out.
    let is_shown = |block: &Block| has_charts || !matches!(block, Block::Chart { .. });
    for section in document.sections.iter().filter(|section| section.blocks.iter().any(is_shown)) {
        writer.retracted = document.retracted_in(section);
        blocks.push(format!("## {}", escape_markdown(&section.heading)));
        for block in &section.blocks {
            blocks.push(writer.render_block(block));
            if let Block::Chart { of, .. } = block
                && options.charts.contains_key(of)
            {
                blocks.push(format!("![Chart]({})", chart_file(*of)));
            }
        }
    }
    if !options.lint.is_empty() {
        blocks.extend([format!("## {OPEN_POINTS}"), render_list(options.lint)]);
    }
    let footer = format!("All times are UTC. {}", options.describe_provenance(document));
    blocks.push(format!("---\n\n{}\n", escape_markdown(footer.trim_end())));
    blocks.retain(|block| !block.is_empty());
    blocks.join("\n\n")
}

/// A chart's path relative to the Markdown file, such as `charts/E-7.svg`.
pub fn chart_file(of: AnyId) -> String {
    format!("charts/{of}.svg")
}

fn render_list(items: &[String]) -> String {
    items.iter().map(|item| format!("- {}", escape_markdown(item))).collect::<Vec<_>>().join("\n")
}

/// Renders the texts and blocks that documents and reports have in common.
struct Writer<'a> {
    images: &'a ImageUrls,
    /// Whether SVG files accompany the text.
    has_files: bool,
    /// Empty for a document, which cites evidence by ID.
    numbering: Numbering<'a>,
    retracted: &'a [AnyId],
    /// The number of timeline drawings written so far.
    drawings: usize,
}

impl<'a> Writer<'a> {
    fn new(images: &'a ImageUrls, has_files: bool) -> Self {
        Self { images, has_files, numbering: Numbering(&[]), retracted: &[], drawings: 0 }
    }

    /// A chart is added by the caller, and is only its caption here.
    fn render_block(&mut self, block: &Block) -> String {
        match block {
            Block::Heading(text) => format!("### {}", escape_markdown(text)),
            Block::Prose(text) | Block::Chart { caption: text, .. } => self.render_text(text),
            Block::Table { columns, rows } => {
                let render_row =
                    |row: &Vec<Prose>| row.iter().map(|cell| self.render_cell(cell)).collect();
                markdown_table(columns, rows.iter().map(render_row))
            }
            // The table that follows lists the entries.
            Block::Drawing { .. } if !self.has_files => String::new(),
            Block::Drawing { caption, .. } => {
                let file = drawing_file(self.drawings);
                self.drawings += 1;
                format!("![Timeline]({file})\n\n{}", self.render_text(caption))
            }
        }
    }

    fn render_text(&self, text: &Prose) -> String {
        self.render_tokens(tokenize(&text.0), None)
    }

    fn render_line(&self, text: &Prose) -> String {
        self.render_tokens(tokenize_line(&text.0), None)
    }

    fn render_cell(&self, cell: &Prose) -> String {
        let mut tokens = tokenize_line(&cell.0);
        for token in &mut tokens {
            // A pipe ends a cell even inside a code span.
            if let Token::Code(code) = token {
                *code = code.replace('|', "\\|");
            }
        }
        self.render_tokens(tokens, None)
    }

    /// `shown` is the evidence of a proof beneath the text.
    fn render_tokens(&self, tokens: Vec<Token>, shown: Option<EvidenceId>) -> String {
        let cite = |ids: &[EvidenceId]| self.render_references(ids);
        let mut tokens = self.numbering.replace_citations(tokens, shown, " ", cite);
        for index in 1..tokens.len() {
            // `[4](…)` would be a link, and `[4]: …` the definition of one.
            if let Some([Token::Markdown(numbers), Token::Text(next)]) =
                tokens.get_mut(index - 1..=index)
                && next.starts_with(['(', ':'])
            {
                *numbers = numbers.replace('[', "\\[");
            }
        }
        write_markdown(&tokens, self)
    }

    /// Numbers such as `[4, 7]`. Empty if none of the evidence has one.
    fn render_references(&self, ids: &[EvidenceId]) -> String {
        let numbers = self.numbering.join(ids, self.retracted, |number, reference| {
            format!("{number}{}", self.warn_if_retracted(reference.evidence.into()))
        });
        if numbers.is_empty() { numbers } else { format!("[{numbers}]") }
    }

    fn warn_if_retracted(&self, id: AnyId) -> &'static str {
        if self.retracted.contains(&id) { " (retracted)" } else { "" }
    }
}

impl Resolver for Writer<'_> {
    fn render_citation(&self, citation: Citation) -> String {
        format!("{citation}{}", self.warn_if_retracted(citation.id))
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        self.images.get(&id).filter(|_| !self.retracted.contains(&id.into())).cloned()
    }

    fn render_image_source(&self, id: EvidenceId) -> String {
        let reason = if self.retracted.contains(&id.into()) { "retracted" } else { "not included" };
        format!("(image {reason})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Charts;
    use crate::Section;

    #[test]
    fn markup_and_pipes_are_escaped_and_retractions_flagged() {
        let rows = vec![vec![Prose("**A** <b> F-1".to_owned()), Prose("`a|b` E-2:4".to_owned())]];
        let block = Block::Table { columns: vec!["What".to_owned(), "Shown".to_owned()], rows };
        let section =
            Section { anchor: "x".to_owned(), heading: "H # 1".to_owned(), blocks: vec![block] };
        let document = Document {
            title: "T".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: vec![section],
            fallen: vec!["F-1".parse().unwrap()],
            seq: 7,
        };
        let expected = "# T\n\n## H \\# 1\n\n| What | Shown |\n| --- | --- |\n| **A** \\<b\\> F-1 (retracted) | `a\\|b` E-2:4 |\n\n---\n\nAll times are UTC. Generated from 7 events. Ledger head 00ff.\n";
        assert_eq!(
            markdown(
                &document,
                ExportOptions {
                    exporter: "",
                    lint: &[],
                    head: "00ff",
                    charts: &Charts::new(),
                    has_files: false
                }
            ),
            expected
        );
    }

    #[test]
    fn timeline_images_are_linked_only_in_exports_with_files() {
        let block = Block::Drawing {
            svg: "<svg/>".to_owned(),
            caption: Prose("What happened.".to_owned()),
        };
        let section = Section {
            anchor: "x".to_owned(),
            heading: "H".to_owned(),
            blocks: vec![block.clone(), block],
        };
        let document = Document {
            title: "T".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: vec![section],
            fallen: Vec::new(),
            seq: 1,
        };
        let text = |has_files| {
            markdown(
                &document,
                ExportOptions {
                    exporter: "",
                    lint: &[],
                    head: "00",
                    charts: &Charts::new(),
                    has_files,
                },
            )
        };
        assert!(
            text(true).contains("![Timeline](charts/timeline-2.svg)\n\nWhat happened.\n"),
            "{}",
            text(true)
        );
        assert!(!text(false).contains("timeline"), "{}", text(false));
    }

    #[test]
    fn open_points_are_an_appendix_that_names_the_exporter() {
        let document = Document {
            title: "T".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: Vec::new(),
            fallen: Vec::new(),
            seq: 1,
        };
        let text = markdown(
            &document,
            ExportOptions {
                exporter: "Carla",
                lint: &["Q-4 is open".to_owned()],
                head: "00",
                charts: &Charts::new(),
                has_files: false,
            },
        );
        assert!(
            text.contains("## Appendix: open points\n\n- Q-4 is open\n\n---\n\nAll times are UTC. Exported by Carla."),
            "{text}"
        );
    }
}
