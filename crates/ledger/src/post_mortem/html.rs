//! Renders a document as HTML. The preview and the exported file share this code.

use super::format::{MITIGATED, RESOLVED, SEVERITY, STATUS, format_severity};
use super::{
    APPENDIX, Attachments, Block, Charts, DRAFT, Document, ExportOptions, KEY_FIGURES, LEAD_CHART,
    OPEN_POINTS, Section, list_row_ids, render_excerpt,
};
use crate::id::{AnyId, EvidenceId};
use crate::text::{Citation, Prose, Resolver, escape_html, is_ambiguous, to_html, to_inline_html};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// Cells of up to this many characters, such as dates and names, do not wrap.
const MAX_NOWRAP_CHARS: usize = 22;
/// Each use of a `data:` URL is a copy of the image. Further uses show its description.
const MAX_IMAGE_COPIES: usize = 3;

/// Renders a self-contained, printable file with the CSS in `style` embedded.
pub fn html(document: &Document, style: &str, options: ExportOptions<'_>) -> String {
    html_with_attachments(document, style, options, &Attachments::default())
}

/// Like [`html`], with images, which must have `data:` URLs, and excerpts.
pub fn html_with_attachments(
    document: &Document,
    style: &str,
    options: ExportOptions<'_>,
    attachments: &Attachments,
) -> String {
    let ExportOptions { lint: open_points, charts, .. } = options;
    let article =
        Article { kind: "Post-mortem", open_points, charts, attachments, incident_url: None }
            .render(document);
    let title = escape_html(&document.title);
    let provenance = escape_html(&options.describe_provenance(document));
    format!(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"content-security-policy\" \
         content=\"default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n\
         <title>Post-mortem: {title}</title>\n<style>\n{style}</style>\n</head>\n<body>\n\
         <main class=\"sheet\">\n{article}</main>\n<footer>{provenance}</footer>\n\
         </body>\n</html>\n"
    )
}

/// Settings for rendering the content of a document.
pub struct Article<'a> {
    /// Shown above the title.
    pub kind: &'a str,
    pub open_points: &'a [String],
    /// The markup of each chart.
    pub charts: &'a Charts,
    pub attachments: &'a Attachments,
    /// Set on a page of Inquest, where IDs link to their items and the title is an `<h2>`.
    pub incident_url: Option<&'a str>,
}

impl Article<'_> {
    pub fn render(&self, document: &Document) -> String {
        let listed = list_row_ids(&document.sections);
        let mut writer = Writer {
            article: self,
            listed,
            anchored: BTreeSet::new(),
            retracted: &[],
            image_uses: RefCell::default(),
        };
        let mut out = self.render_header(document);
        for section in &document.sections {
            writer.retracted = document.retracted_in(section);
            out.push_str(&writer.render_section(section));
        }
        if !self.open_points.is_empty() {
            let points: Vec<String> =
                self.open_points.iter().map(|point| escape_html(point)).collect();
            out.push_str(&format!(
                "<section id=\"open-points\">{}<ul><li>{}</li></ul></section>\n",
                self.render_heading(1, "sheet-heading", OPEN_POINTS),
                points.join("</li>\n<li>")
            ));
        }
        out
    }

    fn render_heading(&self, depth: u8, class: &str, text: &str) -> String {
        let level = 1 + depth + u8::from(self.incident_url.is_some());
        format!("<h{level} class=\"{class}\">{}</h{level}>\n", escape_html(text))
    }

    fn render_header(&self, document: &Document) -> String {
        let facts: String =
            document.facts.iter().map(|(name, value)| render_fact(name, value)).collect();
        format!(
            "<header><p class=\"meta\">{} · All times are UTC</p>\n{}\
             <p class=\"sheet-facts\">{facts}</p></header>\n",
            escape_html(self.kind),
            self.render_heading(0, "sheet-title", &document.title)
        )
    }
}

fn render_fact(name: &str, value: &str) -> String {
    let (class, text) = match (name, value) {
        (SEVERITY, _) if value == format_severity(1) => ("badge solid danger", value.to_owned()),
        (SEVERITY, _) if value == format_severity(2) => ("badge solid warning", value.to_owned()),
        DRAFT => ("badge warning", value.to_owned()),
        (STATUS, MITIGATED | RESOLVED) => ("badge success", value.to_owned()),
        (SEVERITY | STATUS, _) => ("badge neutral", value.to_owned()),
        _ => ("meta", format!("{name}: {value}")),
    };
    format!("<span class=\"{class}\">{}</span>\n", escape_html(&text))
}

struct Writer<'a> {
    article: &'a Article<'a>,
    /// IDs that have a table row to link to.
    listed: BTreeSet<AnyId>,
    /// IDs whose first row has been written.
    anchored: BTreeSet<AnyId>,
    retracted: &'a [AnyId],
    image_uses: RefCell<BTreeMap<EvidenceId, usize>>,
}

impl Writer<'_> {
    fn render_section(&mut self, section: &Section) -> String {
        let class = match section.anchor.as_str() {
            KEY_FIGURES | LEAD_CHART => "sr-only",
            APPENDIX => "sheet-title",
            _ => "sheet-heading",
        };
        let heading = self.article.render_heading(1, class, &section.heading);
        let blocks: String =
            section.blocks.iter().map(|block| self.render_block(section, block)).collect();
        format!("<section id=\"{}\">\n{heading}{blocks}</section>\n", escape_html(&section.anchor))
    }

    fn render_block(&mut self, section: &Section, block: &Block) -> String {
        match block {
            Block::Heading(text) => self.article.render_heading(2, "sheet-subheading", text),
            Block::Prose(text) => {
                format!("<div class=\"markdown\">{}</div>\n", to_html(&text.0, self))
            }
            Block::Table { rows, .. } if section.anchor == KEY_FIGURES => {
                self.render_key_figures(rows)
            }
            Block::Table { columns, rows } => self.render_table(&section.heading, columns, rows),
            Block::Drawing { svg, caption } => self.render_figure(svg, caption),
            Block::Chart { of, caption } => match self.article.attachments.excerpts.get(of) {
                Some(text) => self.render_figure(&render_excerpt(text), caption),
                None => {
                    self.render_figure(self.article.charts.get(of).map_or("", |svg| svg), caption)
                }
            },
        }
    }

    fn render_figure(&self, content: &str, caption: &Prose) -> String {
        let caption = to_inline_html(&caption.0, self);
        format!("<figure>\n{content}\n<figcaption>{caption}</figcaption>\n</figure>\n")
    }

    fn render_key_figures(&self, rows: &[Vec<Prose>]) -> String {
        let figures = rows.iter().filter_map(|row| {
            let [label, value] =
                [row.first()?, row.last()?].map(|cell| to_inline_html(&cell.0, self));
            Some(format!("<div><dt>{label}</dt><dd>{value}</dd></div>\n"))
        });
        format!("<dl class=\"key-figures\">{}</dl>\n", figures.collect::<String>())
    }

    fn render_table(&mut self, label: &str, columns: &[String], rows: &[Vec<Prose>]) -> String {
        let head: Vec<String> = columns
            .iter()
            .map(|name| format!("<th scope=\"col\">{}</th>", escape_html(name)))
            .collect();
        let body: String = rows.iter().map(|row| self.render_row(row)).collect();
        format!(
            "<div class=\"sheet-table\" tabindex=\"0\" role=\"group\" aria-label=\"{}\">\
             <table><thead><tr>{}</tr></thead>\n<tbody>\n{body}</tbody></table></div>\n",
            escape_html(label),
            head.concat()
        )
    }

    /// The first row that starts with an ID is the link target for that ID.
    fn render_row(&mut self, row: &[Prose]) -> String {
        let id = row.first().and_then(|cell| cell.0.parse::<AnyId>().ok());
        let mut out = match id {
            Some(id) if self.anchored.insert(id) => format!("<tr id=\"{id}\">"),
            _ => "<tr>".to_owned(),
        };
        out.extend(id.map(|id| {
            format!("<th scope=\"row\">{}</th>", self.render_citation(Citation { id, line: None }))
        }));
        for Prose(cell) in row.iter().skip(usize::from(id.is_some())) {
            let class = if cell.chars().count() <= MAX_NOWRAP_CHARS { " short" } else { "" };
            out.push_str(&format!(
                "<td class=\"markdown{class}\">{}</td>",
                to_inline_html(cell, self)
            ));
        }
        out + "</tr>\n"
    }
}

impl Resolver for Writer<'_> {
    fn render_citation(&self, citation: Citation) -> String {
        let id = citation.id;
        let warning = if self.retracted.contains(&id) { " (retracted)" } else { "" };
        let is_listed = self.listed.contains(&id);
        let target = match self.article.incident_url {
            Some(url) if is_listed || !is_ambiguous(id) => {
                format!("data-item=\"{id}\" href=\"{}/{id}\"", escape_html(url))
            }
            None if is_listed => format!("href=\"#{id}\""),
            _ => return format!("{citation}{warning}"),
        };
        format!("<a class=\"chip\" {target}>{citation}</a>{warning}")
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        let url = self.article.attachments.images.get(&id)?;
        let mut uses = self.image_uses.borrow_mut();
        let count = uses.entry(id).or_default();
        *count += 1;
        (*count <= MAX_IMAGE_COPIES || !url.starts_with("data:")).then(|| url.clone())
    }

    fn render_image_source(&self, id: EvidenceId) -> String {
        match AnyId::from(id) {
            id if self.listed.contains(&id) => self.render_citation(Citation { id, line: None }),
            id if self.retracted.contains(&id) => "(retracted)".to_owned(),
            _ => String::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::post_mortem::RETRACTIONS;

    static NO_CHARTS: Charts = Charts::new();

    fn options(lint: &[String]) -> ExportOptions<'_> {
        ExportOptions { exporter: "", lint, head: "00", charts: &NO_CHARTS, has_files: false }
    }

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
        assert!(out.contains("<p>see Q-4</p>"), "{out}");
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
        assert_eq!(out.matches("F-7 (retracted)</p>").count(), 1, "{out}");
        assert_eq!(out.matches("F-7</p>").count(), 1, "{out}");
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
            out.contains("<tr id=\"E-17\">")
                && out.contains("see <a class=\"chip\" href=\"#E-17\">E-17</a>"),
            "{out}"
        );
    }
}
