//! A post-mortem as Markdown (CommonMark with tables).

use super::{Block, Document, ExportOptions, OPEN_POINTS, drawing_file};
use crate::id::AnyId;
use crate::text::{self, Inline, Prose};

/// Renders a document. Charts are referenced as separate files; see [`chart_file`].
pub fn markdown(document: &Document, options: ExportOptions<'_>) -> String {
    let ExportOptions { exporter, lint, head, charts, has_files } = options;
    let mut drawings = 0;
    let mut out = format!("# {}\n\n", escape(&document.title));
    for (name, value) in &document.facts {
        out.push_str(&format!("- {}: {}\n", escape(name), escape(value)));
    }
    out.push('\n');
    for section in &document.sections {
        out.push_str(&format!("## {}\n\n", escape(&section.heading)));
        let retracted = document.retracted_in(section);
        for block in &section.blocks {
            match block {
                Block::Heading(heading) => out.push_str(&format!("### {}\n\n", escape(heading))),
                Block::Prose(prose) => write_prose(prose, retracted, &mut out),
                Block::Table { columns, rows } => write_table(columns, rows, retracted, &mut out),
                // The table that follows lists the entries.
                Block::Drawing { .. } if !has_files => {}
                Block::Drawing { caption, .. } => {
                    out.push_str(&format!(
                        "![Timeline]({})\n\n{}\n\n",
                        drawing_file(drawings),
                        render_inline(&caption.inline(), retracted)
                    ));
                    drawings += 1;
                }
                Block::Chart { of, caption } => {
                    if charts.contains_key(of) {
                        out.push_str(&format!("![{of}]({})\n\n", chart_file(*of)));
                    }
                    out.push_str(&format!("{}\n\n", render_inline(&caption.inline(), retracted)));
                }
            }
        }
    }
    if !lint.is_empty() {
        let points: String = lint.iter().map(|point| format!("- {}\n", escape(point))).collect();
        out.push_str(&format!(
            "## {OPEN_POINTS}\n\n{points}\nExported by {}.\n\n",
            escape(exporter)
        ));
    }
    out.push_str(&format!("---\n\nGenerated from {} events. Ledger head {head}.\n", document.seq));
    out
}

/// A chart's path relative to the Markdown file, such as `charts/E-7.svg`.
pub fn chart_file(of: AnyId) -> String {
    format!("charts/{of}.svg")
}

fn write_prose(prose: &Prose, retracted: &[AnyId], out: &mut String) {
    for block in prose.blocks() {
        match block {
            text::Block::Paragraph(inlines) => {
                out.push_str(&format!("{}\n\n", render_inline(&inlines, retracted)))
            }
            text::Block::List(items) => {
                for item in items {
                    out.push_str(&format!("- {}\n", render_inline(&item, retracted)));
                }
                out.push('\n');
            }
        }
    }
}

fn write_table(columns: &[String], rows: &[Vec<Prose>], retracted: &[AnyId], out: &mut String) {
    let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
    out.push_str(&line(columns.iter().map(|column| escape(column)).collect()));
    out.push_str(&line(columns.iter().map(|_| "---".to_owned()).collect()));
    for row in rows {
        out.push_str(&line(
            row.iter()
                .map(|cell| {
                    render_inline(&cell.inline(), retracted).replace("\\|", "|").replace('|', "\\|")
                })
                .collect(),
        ));
    }
    out.push('\n');
}

fn render_inline(inlines: &[Inline], retracted: &[AnyId]) -> String {
    let mut out = String::new();
    for piece in inlines {
        match piece {
            Inline::Text(text) => out.push_str(&escape(text)),
            Inline::Bold(inner) => {
                out.push_str(&format!("**{}**", render_inline(inner, retracted)))
            }
            Inline::Code(code) => {
                // CommonMark needs a longer fence around code that contains a backtick.
                let fence = if code.contains('`') { "``" } else { "`" };
                // A line break could start an HTML block, which takes precedence over the code
                // span.
                out.push_str(&format!("{fence}{}{fence}", code.replace(['\n', '\r'], " ")));
            }
            Inline::Link { text, url } => {
                let target = url.replace('<', "%3C").replace('>', "%3E").replace('\\', "%5C");
                out.push_str(&format!("[{}](<{target}>)", escape(text)));
            }
            Inline::Id { id, line } => {
                out.push_str(&id.to_string());
                if let Some(line) = line {
                    out.push_str(&format!(":{line}"));
                }
                if retracted.contains(id) {
                    out.push_str(" (retracted)");
                }
            }
        }
    }
    out
}

/// Escapes Markdown syntax and replaces line breaks with spaces.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for character in text.chars() {
        if matches!(
            character,
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '#' | '|' | '~' | '!' | '&'
        ) {
            out.push('\\');
        }
        out.push(if matches!(character, '\n' | '\r') { ' ' } else { character });
    }
    out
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
        let expected = "# T\n\n\n## H \\# 1\n\n| What | Shown |\n| --- | --- |\n| **A** \\<b\\> F-1 (retracted) | `a\\|b` E-2:4 |\n\n---\n\nGenerated from 7 events. Ledger head 00ff.\n";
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
            text.contains("## Appendix: open points\n\n- Q-4 is open\n\nExported by Carla.\n\n---"),
            "{text}"
        );
    }
}
