//! Renders a document as Markdown (CommonMark with tables).

use super::{Attachments, Block, Document, ExportOptions, OPEN_POINTS, drawing_file};
use crate::id::{AnyId, EvidenceId};
use crate::text::tokens::{Token, tokenize_line};
use crate::text::{
    Citation, Prose, Resolver, code_block, escape_markdown, to_markdown, write_markdown,
};

/// Renders a document. Charts are referenced as separate files; see [`chart_file`].
pub fn markdown(document: &Document, options: ExportOptions<'_>) -> String {
    markdown_with_attachments(document, options, &Attachments::default())
}

/// Like [`markdown`], with images and excerpts.
pub fn markdown_with_attachments(
    document: &Document,
    options: ExportOptions<'_>,
    attachments: &Attachments,
) -> String {
    let mut writer = Writer { options, attachments, retracted: &[], drawings: 0 };
    let facts: Vec<String> =
        document.facts.iter().map(|(name, value)| format!("{name}: {value}")).collect();
    let mut blocks = vec![format!("# {}", escape_markdown(&document.title)), render_list(&facts)];
    let has_charts = !options.charts.is_empty();
    // Without charts, a section of nothing but their captions is left out.
    let is_shown = |block: &Block| match block {
        Block::Chart { of, .. } => has_charts || attachments.excerpts.contains_key(of),
        _ => true,
    };
    for section in document.sections.iter().filter(|section| section.blocks.iter().any(is_shown)) {
        writer.retracted = document.retracted_in(section);
        blocks.push(format!("## {}", escape_markdown(&section.heading)));
        blocks.extend(section.blocks.iter().map(|block| writer.render_block(block)));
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

struct Writer<'a> {
    options: ExportOptions<'a>,
    attachments: &'a Attachments,
    retracted: &'a [AnyId],
    /// The number of timeline drawings written so far.
    drawings: usize,
}

impl Writer<'_> {
    fn render_block(&mut self, block: &Block) -> String {
        match block {
            Block::Heading(text) => format!("### {}", escape_markdown(text)),
            Block::Prose(text) => to_markdown(&text.0, self),
            Block::Table { columns, rows } => self.render_table(columns, rows),
            // The table that follows lists the entries.
            Block::Drawing { .. } if !self.options.has_files => String::new(),
            Block::Drawing { caption, .. } => {
                let file = drawing_file(self.drawings);
                self.drawings += 1;
                format!("![Timeline]({file})\n\n{}", to_markdown(&caption.0, self))
            }
            Block::Chart { of, caption } => {
                let caption = to_markdown(&caption.0, self);
                match self.attachments.excerpts.get(of) {
                    Some(text) => format!("{caption}\n\n{}", code_block("", text)),
                    None if self.options.charts.contains_key(of) => {
                        format!("{caption}\n\n![Chart]({})", chart_file(*of))
                    }
                    None => caption,
                }
            }
        }
    }

    fn render_table(&self, columns: &[String], rows: &[Vec<Prose>]) -> String {
        let line = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
        let mut lines = vec![
            line(columns.iter().map(|name| escape_markdown(name)).collect()),
            line(vec!["---".to_owned(); columns.len()]),
        ];
        lines.extend(
            rows.iter().map(|row| line(row.iter().map(|cell| self.render_cell(cell)).collect())),
        );
        lines.join("\n")
    }

    fn render_cell(&self, cell: &Prose) -> String {
        let mut tokens = tokenize_line(&cell.0);
        for token in &mut tokens {
            // A pipe ends a cell even inside a code span.
            if let Token::Code(code) = token {
                *code = code.replace('|', "\\|");
            }
        }
        write_markdown(&tokens, self)
    }
}

impl Resolver for Writer<'_> {
    fn render_citation(&self, citation: Citation) -> String {
        let warning = if self.retracted.contains(&citation.id) { " (retracted)" } else { "" };
        format!("{citation}{warning}")
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        self.attachments.images.get(&id).filter(|_| !self.retracted.contains(&id.into())).cloned()
    }

    fn render_image_source(&self, id: EvidenceId) -> String {
        let reason = if self.retracted.contains(&id.into()) { "retracted" } else { "not included" };
        format!("(image {reason})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::post_mortem::Charts;
    use crate::post_mortem::Section;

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
        let files: Vec<String> =
            crate::post_mortem::drawings_of(&document).into_iter().map(|(file, _)| file).collect();
        assert_eq!(files, ["charts/timeline-1.svg", "charts/timeline-2.svg"]);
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
