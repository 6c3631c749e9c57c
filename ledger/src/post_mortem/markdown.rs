//! A post-mortem as Markdown (CommonMark with tables).

use super::{Block, Document, Imprint, OPEN_POINTS, drawing_file};
use crate::id::AnyId;
use crate::text::{self, Inline, Prose};

/// Renders a document. Charts are referenced as separate files; see [`chart_file`].
pub fn markdown(document: &Document, imprint: Imprint<'_>) -> String {
    let Imprint { exporter, lint, head, charts, has_files } = imprint;
    let mut drawings = 0;
    let mut out = format!("# {}\n\n", escaped(&document.title));
    for (name, value) in &document.facts {
        out.push_str(&format!("- {}: {}\n", escaped(name), escaped(value)));
    }
    out.push('\n');
    for section in &document.sections {
        out.push_str(&format!("## {}\n\n", escaped(&section.heading)));
        let fallen = document.fallen_in(section);
        for block in &section.blocks {
            match block {
                Block::Heading(heading) => out.push_str(&format!("### {}\n\n", escaped(heading))),
                Block::Prose(prose) => write_prose(prose, fallen, &mut out),
                Block::Table { columns, rows } => write_table(columns, rows, fallen, &mut out),
                // The table that follows lists the entries.
                Block::Drawing { .. } if !has_files => {}
                Block::Drawing { caption, .. } => {
                    out.push_str(&format!("![Timeline]({})\n\n{}\n\n", drawing_file(drawings), inline(&caption.inline(), fallen)));
                    drawings += 1;
                }
                Block::Chart { of, caption } => {
                    if charts.contains_key(of) {
                        out.push_str(&format!("![{of}]({})\n\n", chart_file(*of)));
                    }
                    out.push_str(&format!("{}\n\n", inline(&caption.inline(), fallen)));
                }
            }
        }
    }
    if !lint.is_empty() {
        let points: String = lint.iter().map(|point| format!("- {}\n", escaped(point))).collect();
        out.push_str(&format!("## {OPEN_POINTS}\n\n{points}\nExported by {}.\n\n", escaped(exporter)));
    }
    out.push_str(&format!("---\n\nMade of {} events. Ledger head {head}.\n", document.seq));
    out
}

/// A chart's path relative to the Markdown file, such as `charts/E-7.svg`.
pub fn chart_file(of: AnyId) -> String {
    format!("charts/{of}.svg")
}

fn write_prose(prose: &Prose, fallen: &[AnyId], out: &mut String) {
    for block in prose.blocks() {
        match block {
            text::Block::Paragraph(inlines) => out.push_str(&format!("{}\n\n", inline(&inlines, fallen))),
            text::Block::List(items) => {
                for item in items {
                    out.push_str(&format!("- {}\n", inline(&item, fallen)));
                }
                out.push('\n');
            }
        }
    }
}

fn write_table(columns: &[String], rows: &[Vec<Prose>], fallen: &[AnyId], out: &mut String) {
    let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
    out.push_str(&line(columns.iter().map(|column| escaped(column)).collect()));
    out.push_str(&line(columns.iter().map(|_| "---".to_owned()).collect()));
    for row in rows {
        out.push_str(&line(row.iter().map(|cell| inline(&cell.inline(), fallen).replace("\\|", "|").replace('|', "\\|")).collect()));
    }
    out.push('\n');
}

fn inline(inlines: &[Inline], fallen: &[AnyId]) -> String {
    let mut out = String::new();
    for piece in inlines {
        match piece {
            Inline::Text(text) => out.push_str(&escaped(text)),
            Inline::Bold(inner) => out.push_str(&format!("**{}**", inline(inner, fallen))),
            Inline::Code(code) => {
                // CommonMark needs a longer fence around code that contains a backtick.
                let fence = if code.contains('`') { "``" } else { "`" };
                // A line break could start an HTML block, which takes precedence over the code
                // span.
                out.push_str(&format!("{fence}{}{fence}", code.replace(['\n', '\r'], " ")));
            }
            Inline::Link { text, url } => {
                let target = url.replace('<', "%3C").replace('>', "%3E").replace('\\', "%5C");
                out.push_str(&format!("[{}](<{target}>)", escaped(text)));
            }
            Inline::Id { id, line } => {
                out.push_str(&id.to_string());
                if let Some(line) = line {
                    out.push_str(&format!(":{line}"));
                }
                if fallen.contains(id) {
                    out.push_str(" (retracted)");
                }
            }
        }
    }
    out
}

/// Escapes Markdown syntax and replaces line breaks with spaces.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in text.chars() {
        if matches!(letter, '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '#' | '|' | '~' | '!' | '&') {
            out.push('\\');
        }
        out.push(if matches!(letter, '\n' | '\r') { ' ' } else { letter });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::post_mortem::Charts;
    use crate::post_mortem::Section;

    #[test]
    fn what_looks_like_markup_is_text_a_bar_ends_no_cell_and_what_fell_says_so() {
        let rows = vec![vec![Prose("**A** <b> F-1".to_owned()), Prose("`a|b` E-2:4".to_owned())]];
        let block = Block::Table { columns: vec!["What".to_owned(), "Shown".to_owned()], rows };
        let section = Section { anchor: "x".to_owned(), heading: "H # 1".to_owned(), blocks: vec![block] };
        let document = Document {
            title: "T".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: vec![section],
            fallen: vec!["F-1".parse().unwrap()],
            seq: 7,
        };
        let expected = "# T\n\n\n## H \\# 1\n\n| What | Shown |\n| --- | --- |\n| **A** \\<b\\> F-1 (retracted) | `a\\|b` E-2:4 |\n\n---\n\nMade of 7 events. Ledger head 00ff.\n";
        assert_eq!(
            markdown(&document, Imprint { exporter: "", lint: &[], head: "00ff", charts: &Charts::new(), has_files: false }),
            expected
        );
    }

    #[test]
    fn a_timeline_is_a_file_beside_the_text_where_there_are_files() {
        let block = Block::Drawing { svg: "<svg/>".to_owned(), caption: Prose("What happened.".to_owned()) };
        let section = Section { anchor: "x".to_owned(), heading: "H".to_owned(), blocks: vec![block.clone(), block] };
        let document =
            Document { title: "T".to_owned(), facts: Vec::new(), lint: Vec::new(), sections: vec![section], fallen: Vec::new(), seq: 1 };
        let text = |has_files| markdown(&document, Imprint { exporter: "", lint: &[], head: "00", charts: &Charts::new(), has_files });
        assert!(text(true).contains("![Timeline](charts/timeline-2.svg)\n\nWhat happened.\n"), "{}", text(true));
        assert!(!text(false).contains("timeline"), "{}", text(false));
        let files: Vec<String> = crate::post_mortem::drawings_of(&document).into_iter().map(|(file, _)| file).collect();
        assert_eq!(files, ["charts/timeline-1.svg", "charts/timeline-2.svg"]);
    }

    #[test]
    fn open_points_are_an_appendix_that_names_the_exporter() {
        let document =
            Document { title: "T".to_owned(), facts: Vec::new(), lint: Vec::new(), sections: Vec::new(), fallen: Vec::new(), seq: 1 };
        let text = markdown(
            &document,
            Imprint { exporter: "Carla", lint: &["Q-4 is open".to_owned()], head: "00", charts: &Charts::new(), has_files: false },
        );
        assert!(text.contains("## Appendix: open points\n\n- Q-4 is open\n\nExported by Carla.\n\n---"), "{text}");
    }
}
