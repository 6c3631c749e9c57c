//! Exports a post-mortem as a self-contained, printable HTML file.

use super::{Block, Document, ExportOptions, OPEN_POINTS};
use crate::id::AnyId;
use crate::text::escape_html;
use crate::text::{self, Inline, Prose};
use std::collections::BTreeSet;

/// Renders a complete HTML file with the CSS in `style` embedded.
pub fn html(document: &Document, style: &str, options: ExportOptions<'_>) -> String {
    let ExportOptions { exporter, lint, head, charts, .. } = options;
    let title = escape_html(&document.title);
    let mut out = format!(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"content-security-policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <title>Post-mortem: {title}</title>\n<style>\n{style}</style>\n</head>\n<body>\n<main>\n<h1>{title}</h1>\n<dl>\n"
    );
    for (name, value) in &document.facts {
        out.push_str(&format!(
            "<div><dt>{}</dt><dd>{}</dd></div>\n",
            escape_html(name),
            escape_html(value)
        ));
    }
    out.push_str("</dl>\n");
    let anchors = collect_anchors(document);
    for section in &document.sections {
        out.push_str(&format!(
            "<section id=\"{}\">\n<h2>{}</h2>\n",
            escape_html(&section.anchor),
            escape_html(&section.heading)
        ));
        let ids = Ids { rows: &anchors, fallen: document.retracted_in(section) };
        let mut caption = &section.heading;
        for block in &section.blocks {
            match block {
                Block::Heading(heading) => {
                    out.push_str(&format!("<h3>{}</h3>\n", escape_html(heading)));
                    caption = heading;
                }
                Block::Prose(prose) => write_prose(prose, &ids, &mut out),
                Block::Table { columns, rows } => {
                    write_table(caption, (columns, rows), &ids, &mut out)
                }
                Block::Drawing { svg, caption } => {
                    let caption = render_inline(&caption.inline(), &ids);
                    out.push_str(&format!(
                        "<figure>\n{svg}\n<figcaption>{caption}</figcaption>\n</figure>\n"
                    ));
                }
                Block::Chart { of, caption } => {
                    let drawing = charts.get(of).map_or("", |drawing| &**drawing);
                    let caption = render_inline(&caption.inline(), &ids);
                    out.push_str(&format!(
                        "<figure>\n{drawing}\n<figcaption>{caption}</figcaption>\n</figure>\n"
                    ));
                }
            }
        }
        out.push_str("</section>\n");
    }
    if !lint.is_empty() {
        let points: String =
            lint.iter().map(|point| format!("<li>{}</li>\n", escape_html(point))).collect();
        let exporter = escape_html(exporter);
        out.push_str(&format!(
            "<section class=\"open\">\n<h2>{OPEN_POINTS}</h2>\n<ul>\n{points}</ul>\n<p>Exported by {exporter}.</p>\n</section>\n"
        ));
    }
    out.push_str(&format!(
        "<footer><p>Generated from {} events. Ledger head <code>{}</code>.</p></footer>\n</main>\n</body>\n</html>\n",
        document.seq,
        escape_html(head)
    ));
    out
}

/// Determines how IDs are rendered.
struct Ids<'a> {
    /// IDs that have a table row to link to.
    rows: &'a BTreeSet<AnyId>,
    fallen: &'a [AnyId],
}

/// Cells of up to this many characters, such as dates and names, do not wrap.
const MAX_NOWRAP_CHARS: usize = 22;

/// Collects the IDs that start a table row. Only these can be link targets.
fn collect_anchors(document: &Document) -> BTreeSet<AnyId> {
    let rows =
        document.sections.iter().flat_map(|section| &section.blocks).flat_map(
            |block| match block {
                Block::Table { rows, .. } => rows.as_slice(),
                Block::Heading(_)
                | Block::Prose(_)
                | Block::Drawing { .. }
                | Block::Chart { .. } => &[],
            },
        );
    rows.filter_map(|row| row.first()?.0.parse().ok()).collect()
}

fn write_prose(prose: &Prose, ids: &Ids<'_>, out: &mut String) {
    for block in prose.blocks() {
        match block {
            text::Block::Paragraph(inlines) => {
                out.push_str(&format!("<p>{}</p>\n", render_inline(&inlines, ids)))
            }
            text::Block::List(items) => {
                let items: String = items
                    .iter()
                    .map(|item| format!("<li>{}</li>\n", render_inline(item, ids)))
                    .collect();
                out.push_str(&format!("<ul>\n{items}</ul>\n"));
            }
        }
    }
}

/// A row whose first cell is a bare ID becomes the link target for that ID.
fn write_table(
    caption: &str,
    (columns, rows): (&[String], &[Vec<Prose>]),
    ids: &Ids<'_>,
    out: &mut String,
) {
    let head: String = columns
        .iter()
        .map(|column| format!("<th scope=\"col\">{}</th>", escape_html(column)))
        .collect();
    out.push_str(&format!(
        "<table>\n<caption>{}</caption>\n<thead><tr>{head}</tr></thead>\n<tbody>\n",
        escape_html(caption)
    ));
    for row in rows {
        let anchor = row.first().and_then(|cell| cell.0.parse::<AnyId>().ok());
        let id = anchor.map(|id| format!(" id=\"{id}\"")).unwrap_or_default();
        let cells: String = row
            .iter()
            .enumerate()
            .map(|(index, cell)| match (index, anchor) {
                (0, Some(id)) => format!("<th scope=\"row\">{id}</th>"),
                _ if cell.0.chars().count() <= MAX_NOWRAP_CHARS => {
                    format!("<td class=\"short\">{}</td>", render_inline(&cell.inline(), ids))
                }
                _ => format!("<td>{}</td>", render_inline(&cell.inline(), ids)),
            })
            .collect();
        out.push_str(&format!("<tr{id}>{cells}</tr>\n"));
    }
    out.push_str("</tbody>\n</table>\n");
}

fn render_inline(inlines: &[Inline], ids: &Ids<'_>) -> String {
    let piece = |piece: &Inline| match piece {
        Inline::Text(text) => escape_html(text),
        Inline::Bold(inner) => format!("<b>{}</b>", render_inline(inner, ids)),
        Inline::Code(code) => format!("<code>{}</code>", escape_html(code)),
        Inline::Link { text, url } => format!(
            "<a href=\"{}\" rel=\"noopener noreferrer\">{}</a>",
            escape_html(url),
            escape_html(text)
        ),
        Inline::Id { id, line } => {
            let line = line.map(|line| format!(":{line}")).unwrap_or_default();
            let suffix = if ids.fallen.contains(id) { " (retracted)" } else { "" };
            if ids.rows.contains(id) {
                format!("<a class=\"id\" href=\"#{id}\">{id}{line}</a>{suffix}")
            } else {
                format!("<span class=\"id\">{id}{line}</span>{suffix}")
            }
        }
    };
    inlines.iter().map(piece).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::post_mortem::Charts;

    static NO_CHARTS: Charts = Charts::new();

    fn options(lint: &[String]) -> ExportOptions<'_> {
        ExportOptions { exporter: "", lint, head: "00", charts: &NO_CHARTS, has_files: false }
    }
    use crate::post_mortem::{RETRACTIONS, Section};

    fn document(blocks: Vec<Block>) -> Document {
        let section = Section { anchor: "x".to_owned(), heading: "H".to_owned(), blocks };
        Document {
            title: "T <1>".to_owned(),
            facts: Vec::new(),
            lint: Vec::new(),
            sections: vec![section],
            fallen: Vec::new(),
            seq: 7,
        }
    }

    #[test]
    fn user_text_is_escaped() {
        let written = Block::Prose(Prose(
            "<script>alert(1)</script> & `<b>` [x](https://a.example/?q=\"y)".to_owned(),
        ));
        let out = html(&document(vec![written]), "", options(&["<i>".to_owned()]));
        assert!(
            !out.contains("<script") && !out.contains("<i>") && out.contains("T &lt;1&gt;"),
            "{out}"
        );
        assert!(out.contains("<code>&lt;b&gt;</code>"), "{out}");
    }

    #[test]
    fn an_id_without_a_row_is_not_a_link() {
        let out =
            html(&document(vec![Block::Prose(Prose("see Q-4".to_owned()))]), "", options(&[]));
        assert!(out.contains("see <span class=\"id\">Q-4</span>"), "{out}");
    }

    #[test]
    fn retracted_ids_are_flagged_outside_the_retractions_section() {
        let prose = || vec![Block::Prose(Prose("see F-7".to_owned()))];
        let mut named = document(prose());
        named.fallen = vec!["F-7".parse().unwrap()];
        named.sections.push(Section {
            anchor: RETRACTIONS.to_owned(),
            heading: "R".to_owned(),
            blocks: prose(),
        });
        let out = html(&named, "", options(&[]));
        assert_eq!(out.matches("F-7</span> (retracted)</p>").count(), 1, "{out}");
        assert_eq!(out.matches("F-7</span></p>").count(), 1, "{out}");
    }

    #[test]
    fn an_id_links_to_its_row() {
        let rows = vec![vec![Prose("E-17".to_owned()), Prose("see E-17".to_owned())]];
        let out = html(
            &document(vec![Block::Table {
                columns: vec!["Id".to_owned(), "What".to_owned()],
                rows,
            }]),
            "",
            options(&[]),
        );
        assert!(
            out.contains(
                "<tr id=\"E-17\"><th scope=\"row\">E-17</th><td class=\"short\">see <a class=\"id\" href=\"#E-17\">E-17</a></td></tr>"
            ),
            "{out}"
        );
    }
}
