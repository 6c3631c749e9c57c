//! Renders the brief or a report as HTML. The preview and the exported file share this code.

pub(super) mod brief;
mod report;

pub(super) use report::Editing;

use super::format::{SEVERITY, STATUS, format_severity};
use super::output::{ImageUrls, Numbering, mark_doubts};
use super::{Block, DRAFT, OPEN_POINTS};
use crate::model::{Reference, TagTone, tones};
use evidence::display::shorten;
use ledger::id::{AnyId, EvidenceId};
use ledger::text::tokens::{Token, flatten, tokenize};
use ledger::text::{Citation, Prose, Resolver, is_ambiguous, printable, write_html};
use safe_html::{Html, format_html};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// Cells of up to this many characters, such as dates and names, do not wrap.
const MAX_NOWRAP_CHARS: usize = 22;
/// Each use of a `data:` URL is a copy of the image. Further uses show its description.
const MAX_IMAGE_COPIES: usize = 3;
/// As much of a title as fits on one line beside the page number.
const MAX_FOOTER_CHARS: usize = 95;

/// `kind` may be empty.
fn render_file(kind: &str, title: &str, style: &str, body: &Html) -> String {
    let page_style = format_page_style(kind, title);
    let style = Html::trust(style.to_owned());
    let title = if kind.is_empty() { title.to_owned() } else { format!("{kind}: {title}") };
    format_html!(
        "<!DOCTYPE html>\n<html lang=\"en\" style=\"{page_style}\">\n<head>\n\
         <meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta http-equiv=\"content-security-policy\" \
         content=\"default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>\n{style}</style>\n</head>\n<body>\n\
         {body}</body>\n</html>\n"
    )
    .into_string()
}

/// Declares the text that the style sheet prints at the foot of each page. All punctuation is
/// escaped, so that a title cannot end the CSS string.
fn format_page_style(kind: &str, title: &str) -> String {
    let mut text = String::new();
    for letter in printable(&shorten(title, MAX_FOOTER_CHARS)) {
        if letter.is_alphanumeric() {
            text.push(letter);
        } else if letter.is_whitespace() {
            text.push(' ');
        } else {
            text.push_str(&format!("\\{:x} ", u32::from(letter)));
        }
    }
    let separator = if kind.is_empty() { "" } else { " · " };
    format!("--page-title:'{kind}{separator}{text}'")
}

/// Returns `None` for a fact that is shown as text instead of a badge.
fn find_fact_tone(name: &str, value: &str) -> Option<TagTone> {
    match (name, value) {
        (SEVERITY, _) if value == format_severity(1) => Some(TagTone::Bad),
        (SEVERITY, _) if value == format_severity(2) => Some(TagTone::Doubtful),
        (SEVERITY, _) => Some(TagTone::Neutral),
        DRAFT => Some(TagTone::Doubtful),
        (STATUS, _) => Some(tones::of_incident_label(value)),
        _ => None,
    }
}

/// Renders the texts and blocks that documents and reports have in common.
struct Writer<'a> {
    /// Set on a page of Inquest.
    incident_url: Option<&'a str>,
    images: &'a ImageUrls,
    /// Set for a report, which cites evidence by number and tags doubtful numbers.
    numbering: Option<Numbering<'a>>,
    /// IDs that have a table row to link to.
    listed: BTreeSet<AnyId>,
    /// IDs whose first row has been written.
    anchored: BTreeSet<AnyId>,
    retracted: &'a [AnyId],
    image_uses: RefCell<BTreeMap<EvidenceId, usize>>,
}

impl<'a> Writer<'a> {
    fn new(incident_url: Option<&'a str>, images: &'a ImageUrls, listed: BTreeSet<AnyId>) -> Self {
        Self {
            incident_url,
            images,
            numbering: None,
            listed,
            anchored: BTreeSet::new(),
            retracted: &[],
            image_uses: RefCell::default(),
        }
    }

    fn render_heading(&self, depth: u8, class: &str, text: &str) -> Html {
        self.wrap_heading(depth, class, &Html::from(text))
    }

    fn wrap_heading(&self, depth: u8, class: &str, markup: &Html) -> Html {
        let level = 1 + depth + u8::from(self.incident_url.is_some());
        format_html!("<h{level} class=\"{class}\">{markup}</h{level}>\n")
    }

    fn render_open_points(&self, points: &[String], heading_class: &str) -> Html {
        if points.is_empty() {
            return Html::default();
        }
        let points = points.iter().map(|point| format_html!("<li>{point}</li>"));
        format_html!(
            "<section id=\"open-points\">{}<ul>{}</ul></section>\n",
            self.render_heading(1, heading_class, OPEN_POINTS),
            Html::join(points, "\n")
        )
    }

    /// A chart is drawn by the caller, and is only its caption here.
    fn render_block(&mut self, section_heading: &str, block: &Block) -> Html {
        match block {
            Block::Heading(text) => self.render_heading(2, "sheet-subheading", text),
            Block::Prose(text) => {
                let text = self.render_tokens(tokenize(&text.0), None);
                format_html!("<div class=\"markdown\">{text}</div>\n")
            }
            Block::Table { columns, rows } => self.render_table(section_heading, columns, rows),
            Block::Drawing { svg, caption } => {
                self.render_figure(&Html::trust(svg.clone()), caption)
            }
            Block::Chart { caption, .. } => self.render_figure(&Html::default(), caption),
        }
    }

    fn render_inline(&self, text: &Prose) -> Html {
        self.render_tokens(flatten(tokenize(&text.0)), None)
    }

    /// `shown` is the evidence of a proof beneath the text.
    fn render_tokens(&self, tokens: Vec<Token>, shown: Option<EvidenceId>) -> Html {
        let Some(numbering) = self.numbering else { return write_html(&tokens, self) };
        let cite = |ids: &[EvidenceId]| self.render_references(ids);
        write_html(&mark_doubts(numbering.replace_citations(tokens, shown, "\u{a0}", cite)), self)
    }

    /// Links such as `[4, 7]`. Empty if none of the evidence has a number.
    fn render_references(&self, ids: &[EvidenceId]) -> Html {
        let link = |number: usize, reference: &Reference| {
            let id = reference.evidence.into();
            let title = &reference.title;
            let warning = self.warn_if_retracted(id);
            format_html!("<a {} title=\"{title}\">{number}</a>{warning}", self.link_to(id))
        };
        match self.numbering.map(|numbering| numbering.join(ids, self.retracted, link)) {
            Some(links) if !links.is_empty() => {
                format_html!("<span class=\"ref\">[{links}]</span>")
            }
            _ => Html::default(),
        }
    }

    /// The attributes of a link to an item on a page of Inquest, or to its row in a file.
    fn link_to(&self, id: AnyId) -> Html {
        match self.incident_url {
            Some(url) => format_html!("data-item=\"{id}\" href=\"{url}/{id}\""),
            None => format_html!("href=\"#{id}\""),
        }
    }

    fn warn_if_retracted(&self, id: AnyId) -> &'static str {
        if self.retracted.contains(&id) { " (retracted)" } else { "" }
    }

    fn render_figure(&self, content: &Html, caption: &Prose) -> Html {
        let caption = self.render_inline(caption);
        format_html!("<figure>\n{content}\n<figcaption>{caption}</figcaption>\n</figure>\n")
    }

    /// Takes the label and the value of each figure.
    fn render_key_figures<'b>(
        &self,
        figures: impl Iterator<Item = (&'b Prose, &'b Prose)>,
    ) -> Html {
        let figures = figures.map(|(label, value)| {
            let [label, value] = [label, value].map(|text| self.render_inline(text));
            format_html!("<div><dt>{label}</dt><dd>{value}</dd></div>\n")
        });
        format_html!("<dl class=\"key-figures\">{}</dl>\n", figures.collect::<Html>())
    }

    fn render_table(&mut self, label: &str, columns: &[String], rows: &[Vec<Prose>]) -> Html {
        // On a page, an ID opens its item. In a file, it is the key by which a reader finds the row.
        let has_marks = self.opens_items()
            && columns.len() > 1
            && rows.iter().all(|row| find_row_id(row).is_some());
        let head: Html = columns
            .iter()
            .skip(usize::from(has_marks))
            .map(|name| format_html!("<th scope=\"col\">{name}</th>"))
            .collect();
        let body: Html = rows.iter().map(|row| self.render_row(columns, row, has_marks)).collect();
        format_html!(
            "<div class=\"sheet-table\" tabindex=\"0\" role=\"group\" aria-label=\"{label}\">\
             <table><thead><tr>{head}</tr></thead>\n<tbody>\n{body}</tbody></table></div>\n"
        )
    }

    /// The first row that starts with an ID is the link target for that ID. With `has_mark`, the ID
    /// follows the row's longest text instead of having a column.
    fn render_row(&mut self, columns: &[String], row: &[Prose], has_mark: bool) -> Html {
        let id = find_row_id(row);
        let mut out = match id {
            Some(id) if self.anchored.insert(id) => format_html!("<tr id=\"{id}\">"),
            _ => format_html!("<tr>"),
        };
        let citation = id.map(|id| self.draw_citation(Citation { id, line: None }));
        let (header, mark) = if has_mark { (None, citation) } else { (citation, None) };
        out.extend(header.map(|header| format_html!("<th scope=\"row\">{header}</th>")));
        let cells = || row.iter().enumerate().skip(usize::from(id.is_some()));
        let longest = cells().max_by_key(|(_, cell)| cell.0.len()).map(|(index, _)| index);
        for (index, cell) in cells() {
            let class = if cell.0.chars().count() <= MAX_NOWRAP_CHARS { " short" } else { "" };
            let mut text = self.render_inline(cell);
            if let Some(mark) = mark.as_ref().filter(|_| Some(index) == longest) {
                text = format_html!("{text} {mark}");
            }
            // A narrow page stacks the cells of a row, and names each but the longest.
            let column =
                columns.get(index).filter(|_| self.opens_items() && Some(index) != longest);
            let label =
                column.map(|name| format_html!(" data-label=\"{name}\"")).unwrap_or_default();
            out += format_html!("<td class=\"markdown{class}\"{label}>{text}</td>");
        }
        out + format_html!("</tr>\n")
    }

    fn draw_citation(&self, citation: Citation) -> Html {
        let id = citation.id;
        let warning = self.warn_if_retracted(id);
        if self.listed.contains(&id) || (self.opens_items() && !is_ambiguous(id)) {
            format_html!("<a class=\"chip\" {}>{citation}</a>{warning}", self.link_to(id))
        } else {
            format_html!("{citation}{warning}")
        }
    }

    /// In a report, an ID without a row is one that the audience cannot open.
    fn opens_items(&self) -> bool {
        self.incident_url.is_some() && self.numbering.is_none()
    }
}

fn find_row_id(row: &[Prose]) -> Option<AnyId> {
    row.first()?.0.parse().ok()
}

impl Resolver for Writer<'_> {
    fn render_citation(&self, citation: Citation) -> String {
        self.draw_citation(citation).into_string()
    }

    fn image_url(&self, id: EvidenceId) -> Option<String> {
        let url = self.images.get(&id)?;
        let mut uses = self.image_uses.borrow_mut();
        let count = uses.entry(id).or_default();
        *count += 1;
        (*count <= MAX_IMAGE_COPIES || !url.starts_with("data:")).then(|| url.clone())
    }

    fn render_image_source(&self, id: EvidenceId) -> String {
        let reference = self.render_references(&[id]);
        match AnyId::from(id) {
            _ if !reference.is_empty() => reference.into_string(),
            id if self.listed.contains(&id) => self.render_citation(Citation { id, line: None }),
            id if self.retracted.contains(&id) => "(retracted)".to_owned(),
            _ => String::new(),
        }
    }
}
