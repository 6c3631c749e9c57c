//! Renders a report as HTML, which `style/features/report.css` lays out.

mod editing;

pub(crate) use editing::Editing;

use super::{MAX_NOWRAP_CHARS, Writer, find_fact_tone, format_page_style, render_file};
use crate::Block;
use crate::model::{
    CORRECTION, Content, PlacedProof, Placement, Reference, Report, ReportSection, ReportStep,
    RetractedClaim, Statement, SummaryRow, Tag, TagTone, TimelineRow, VerdictRow,
};
use crate::output::{
    CLOSING, CONTINUED_HEADING, Numbering, ProofSupply, ReportExport, ReportMedia, ShownProof,
};
use ledger::id::AnyId;
use ledger::model::authoring::SectionKey;
use ledger::model::publication::Appendix;
use ledger::text::Resolver;
use ledger::text::tokens::{Element, Token, tokenize};
use safe_html::{Html, format_html};
use views::proof::{Frame, ProofContent};

/// A part with fewer rows would leave most of a page of its own empty.
const MIN_ROWS_FOR_NEW_PAGE: usize = 8;
/// A step with its proof is about as tall as this many rows of a table.
const ROWS_PER_STEP: usize = 4;
/// With more text than this, the key chart and the follow-ups no longer fit on page one at full size.
const MAX_PAGE_ONE_CHARS: usize = 800;
/// With more text than this, six steps, the tests and the timeline no longer fit on two pages.
const MAX_ACCOUNT_CHARS: usize = 1600;

impl Report {
    /// The content of the preview, which belongs in an element with the classes `sheet report`.
    pub fn render_article(&self, media: ReportMedia<'_>, incident_url: &str) -> String {
        ReportWriter::new(self, media, Some(incident_url)).render().into_string()
    }

    /// A self-contained, printable file with the CSS in `style` embedded.
    pub fn to_html(&self, media: ReportMedia<'_>, export: ReportExport<'_>, style: &str) -> String {
        let mut writer = ReportWriter::new(self, media, None);
        let article = writer.render();
        let footer = writer.render_footer(export);
        let body = format_html!("<main class=\"sheet report\">\n{article}</main>\n{footer}");
        render_file(self.name_kind(), &self.title, style, &body)
    }

    /// The `style` attribute of the root element that puts the title on each printed page.
    pub(crate) fn to_page_style(&self) -> String {
        format_page_style(self.name_kind(), &self.title)
    }
}

fn render_correction(text: &str) -> Html {
    let label = render_label(CORRECTION, TagTone::Bad);
    format_html!("\n<p class=\"report-correction\">{label} {text}</p>")
}

struct ReportWriter<'a> {
    report: &'a Report,
    writer: Writer<'a>,
    proofs: ProofSupply<'a>,
    editing: Option<Editing<'a>>,
    /// That of the section which is being rendered.
    key: Option<&'a SectionKey>,
}

pub(crate) struct RenderedArticle {
    pub header: Html,
    pub parts: Vec<RenderedPart>,
}

pub(crate) struct RenderedPart {
    /// `None` for an appendix that is not in the outline.
    pub key: Option<SectionKey>,
    pub html: Html,
}

impl<'a> ReportWriter<'a> {
    fn new(report: &'a Report, media: ReportMedia<'a>, incident_url: Option<&'a str>) -> Self {
        let listed = report.sections.iter().flat_map(ReportSection::row_ids).collect();
        let mut writer = Writer::new(incident_url, media.images, listed);
        writer.numbering = Some(Numbering(&report.references));
        writer.anchored.extend(report.references.iter().map(|row| AnyId::from(row.evidence)));
        Self { report, writer, proofs: ProofSupply::new(media.proofs), editing: None, key: None }
    }

    fn render(&mut self) -> Html {
        let RenderedArticle { header, parts } = self.render_parts();
        parts.into_iter().fold(header, |html, part| html + part.html)
    }

    fn render_parts(&mut self) -> RenderedArticle {
        let report = self.report;
        let mut parts = Vec::new();
        let mut placement = Placement::PageOne;
        for section in &report.sections {
            let content = self.render_contents(section);
            // Its only content was a proof with nothing to show.
            if content.is_empty() {
                continue;
            }
            let may_break = !report.is_continuous || section.placement == Placement::Appendix;
            let starts_part = may_break && section.placement != placement;
            placement = section.placement;
            let html = self.render_section(section, starts_part, &content);
            parts.push(RenderedPart { key: section.key.clone(), html });
        }
        parts.push(RenderedPart { key: None, html: self.render_continued_proofs() });
        parts.push(RenderedPart {
            key: Some(SectionKey::of_appendix(Appendix::OpenPoints)),
            html: self.writer.render_open_points(&report.open_points, "sheet-heading"),
        });
        RenderedArticle { header: self.render_header(), parts }
    }

    fn render_contents(&mut self, section: &'a ReportSection) -> Html {
        self.key = section.key.as_ref();
        self.writer.retracted = self.report.list_flagged(section);
        section.content.iter().map(|content| self.render_content(section, content)).collect()
    }

    fn render_continued_proofs(&mut self) -> Html {
        let parts = self.proofs.take_continued().into_iter();
        let content: Html = parts.map(|part| self.render_proof(Some(part))).collect();
        if content.is_empty() {
            return content;
        }
        let section =
            ReportSection::new("long-proofs", CONTINUED_HEADING, Placement::Appendix, Vec::new());
        self.render_section(&section, false, &content)
    }

    /// A proof, followed by its controls in the editor.
    fn render_figure(&self, shown: Option<ShownProof<'_>>, placed: Option<&PlacedProof>) -> Html {
        let placed = placed.filter(|_| shown.is_some());
        let controls =
            self.editing.and_then(|editing| editing.render_for_figure(self.key?, placed?));
        self.render_proof(shown) + controls.unwrap_or_default()
    }

    fn render_header(&self) -> Html {
        let Report { title, date, facts, correction, .. } = self.report;
        let kind = match self.report.name_kind() {
            "" => Html::default(),
            kind => format_html!("<b>{kind}</b> · "),
        };
        let date = if date.is_empty() { Html::default() } else { format_html!("{date} · ") };
        let class = if is_wordy(self.report) {
            format_html!(" class=\"is-wordy\"")
        } else {
            Html::default()
        };
        let mut tags = Vec::new();
        let mut others = Vec::new();
        for (name, value) in facts {
            match find_fact_tone(name, value) {
                Some(tone) => tags.push(render_label(value, tone)),
                None if value.is_empty() => others.push(name.clone()),
                None => others.push(format!("{name}: {value}")),
            }
        }
        let correction = correction.as_deref().map(render_correction).unwrap_or_default();
        format_html!(
            "<header{class}><p class=\"kicker\">{kind}{date}Times are UTC</p>\n{}\
             <p class=\"sheet-facts\">{}{}</p>{correction}</header>\n",
            self.writer.wrap_heading(0, "sheet-title", &render_title(title)),
            Html::join(tags, "\n"),
            render_meta(&others.join(" · "))
        )
    }

    fn render_footer(&self, export: ReportExport<'_>) -> Html {
        let mut lines = Vec::new();
        if !export.head.is_empty() {
            lines.push(self.writer.render_inline(&CLOSING.into()));
            lines.push(format_html!("Hash of the record: <code>{}</code>", export.head));
        }
        if !self.report.open_points.is_empty() && !export.exporter.is_empty() {
            lines.push(format_html!("Exported by {}.", export.exporter));
        }
        format_html!("<footer>{}</footer>\n", Html::join(lines, format_html!("<br>\n")))
    }

    fn render_section(&self, section: &ReportSection, starts_part: bool, content: &Html) -> Html {
        let part = match section.placement {
            Placement::PageOne => "page-one",
            Placement::Account => "account",
            Placement::Appendix => "appendix",
        };
        let is_long = || count_rows(self.report, section.placement) >= MIN_ROWS_FOR_NEW_PAGE;
        let class =
            if starts_part && is_long() { "sheet-heading new-page" } else { "sheet-heading" };
        let heading = match section.heading.as_str() {
            "" => Html::default(),
            text => self.writer.render_heading(1, class, text),
        };
        let anchor = &section.anchor;
        format_html!("<section id=\"{anchor}\" class=\"{part}\">\n{heading}{content}</section>\n")
    }

    fn render_content(&mut self, section: &ReportSection, content: &'a Content) -> Html {
        match content {
            Content::Block(block) => self.writer.render_block(&section.heading, block),
            Content::Summary(rows) => {
                let rows: Html = rows.iter().map(|row| self.render_summary_row(row)).collect();
                format_html!("<dl class=\"summary-rows\">\n{rows}</dl>\n")
            }
            Content::KeyFigures(figures) => self
                .writer
                .render_key_figures(figures.iter().map(|figure| (&figure.label, &figure.value))),
            Content::Proof(placed) => {
                let shown = self.proofs.take(Some(placed));
                self.render_figure(shown, Some(placed))
            }
            Content::Steps(steps) => {
                let steps: Html = steps.iter().map(|step| self.render_step(step)).collect();
                format_html!("<ol class=\"report-steps\">\n{steps}</ol>\n")
            }
            Content::Verdicts { columns, rows } => {
                let rows: Html = rows.iter().map(|row| self.render_verdict(row)).collect();
                render_table("verdicts", &columns.each_ref().map(String::as_str), &rows)
            }
            Content::Retracted(claim) => self.render_retracted(claim),
            Content::Timeline(rows) => {
                let rows: Html = rows.iter().map(|row| self.render_timeline_row(row)).collect();
                format_html!(
                    "<table class=\"report-table report-timeline\"><tbody>\n{rows}</tbody></table>\n"
                )
            }
            Content::References => {
                let rows = (1..).zip(&self.report.references);
                let rows: Html =
                    rows.map(|(number, row)| self.render_reference(number, row)).collect();
                render_table("references", &["No.", "Title, source and query", "ID"], &rows)
            }
        }
    }

    fn render_summary_row(&self, row: &SummaryRow) -> Html {
        let has_steps = |section: &&ReportSection| {
            section.content.iter().any(|content| matches!(content, Content::Steps(_)))
        };
        let steps = match row.anchor.as_str() {
            SectionKey::ROOT_CAUSE => self.report.sections.iter().find(has_steps),
            _ => None,
        };
        let statements: Html = row
            .statements
            .iter()
            .map(|statement| self.render_statement(statement, steps))
            .collect();
        let SummaryRow { anchor, label, .. } = row;
        format_html!("<div id=\"{anchor}\"><dt>{label}</dt>{statements}</div>\n")
    }

    /// The remark links to `explanation`.
    fn render_statement(&self, statement: &Statement, explanation: Option<&ReportSection>) -> Html {
        let mut tokens = tokenize(&statement.text.0);
        append_markup(&mut tokens, statement.tag.iter().map(render_verdict_tag));
        let text = self.writer.render_tokens(tokens, None);
        let remark = match (Html::from(&statement.remark), explanation) {
            (remark, _) if remark.is_empty() => remark,
            (remark, None) => format_html!("<p class=\"meta\">{remark}</p>"),
            (remark, Some(section)) => {
                let anchor = &section.anchor;
                format_html!("<p class=\"meta\"><a href=\"#{anchor}\">{remark}</a></p>")
            }
        };
        format_html!("<dd class=\"markdown\">{text}{remark}</dd>")
    }

    fn render_step(&mut self, step: &'a ReportStep) -> Html {
        let shown = self.proofs.take(step.proof.as_ref());
        let mut tokens = tokenize(&step.text.0);
        append_markup(&mut tokens, step.tags.iter().map(render_tag));
        let evidence = shown.as_ref().map(|shown| shown.proof.evidence);
        let mut text = self.writer.render_tokens(tokens, evidence);
        if let Some(reasoning) = &step.reasoning {
            text += self.writer.render_tokens(tokenize(&reasoning.0), None);
        }
        let proof = self.render_figure(shown, step.proof.as_ref());
        let retracted: Html =
            step.retracted.iter().map(|claim| self.render_retracted(claim)).collect();
        format_html!(
            "<li><p class=\"step-role\">{}{}</p>\n\
             <div><div class=\"markdown\">{text}</div>\n{proof}{retracted}</div></li>\n",
            step.role,
            render_meta(&step.time)
        )
    }

    fn render_proof(&self, shown: Option<ShownProof<'_>>) -> Html {
        let Some(shown) = shown else { return Html::default() };
        let evidence = shown.proof.evidence;
        let image_url = match shown.proof.content {
            ProofContent::Picture => self.writer.image_url(evidence),
            _ => None,
        };
        let tags = shown.cautions.iter().map(|caution| render_tag(&caution.tag) + " ");
        let mut html = shown.proof.render_in(&Frame {
            class: if shown.is_key_chart() { "key-chart" } else { "proof" },
            tags: &tags.collect::<Html>(),
            detail: &shown.describe(),
            citation: &self.writer.render_references(&[evidence]),
            incident_url: self.writer.incident_url,
            image_url: image_url.as_deref(),
        });
        html.extend(shown.further.into_iter().map(|part| self.render_proof(Some(part))));
        html
    }

    fn render_retracted(&self, claim: &RetractedClaim) -> Html {
        let text = self.writer.render_inline(&claim.text);
        let reason = match self.writer.render_inline(&claim.reason) {
            reason if reason.is_empty() => reason,
            reason => format_html!("<br>\n<b>Why:</b> {reason}"),
        };
        format_html!(
            "<p class=\"retracted-claim markdown\">{} <s>{text}</s>{}{reason}</p>\n",
            render_label("Retracted", TagTone::Bad),
            render_meta(&claim.origin)
        )
    }

    fn render_verdict(&self, row: &VerdictRow) -> Html {
        let tag: Html = row.tag.iter().map(|tag| render_verdict_tag(tag) + " ").collect();
        format_html!(
            "<tr><th scope=\"row\" class=\"markdown\">{}</th>\
             <td class=\"markdown\">{tag}{}</td></tr>\n",
            self.writer.render_inline(&row.subject),
            self.writer.render_inline(&row.reason)
        )
    }

    fn render_timeline_row(&mut self, row: &'a TimelineRow) -> Html {
        let shown = self.proofs.take(row.proof.as_ref());
        let tags: Html = row.tags.iter().map(|tag| format_html!(" {}", render_tag(tag))).collect();
        let controls =
            self.editing.and_then(|editing| editing.render_for_row(row)).unwrap_or_default();
        format_html!(
            "<tr{}><th scope=\"row\"><p>{}</p></th>\
             <td><p class=\"markdown\">{}{tags}{controls}</p>{}</td></tr>\n",
            if row.is_minor { format_html!(" class=\"is-minor\"") } else { Html::default() },
            row.time,
            self.writer.render_inline(&row.text),
            self.render_figure(shown, row.proof.as_ref())
        )
    }

    fn render_reference(&self, number: usize, reference: &Reference) -> Html {
        let id = reference.evidence;
        let is_repeated = reference.is_query_in_title || reference.query == reference.title;
        let tags: Html =
            reference.tags.iter().map(|tag| format_html!(" {}", render_tag(tag))).collect();
        let item = match self.writer.incident_url {
            Some(_) => format_html!("<a {}>{id}</a>", self.writer.link_to(id.into())),
            None => format_html!("{id}"),
        };
        let result = match reference.result.as_str() {
            "" => Html::default(),
            result => format_html!("<div>Result: {result}{}</div>", render_meta(&reference.hash)),
        };
        format_html!(
            "<tr id=\"{id}\"><td>[{number}]</td><td><b>{}</b>{}{tags}{}{result}</td><td>{item}</td></tr>\n",
            reference.title,
            render_meta(&reference.origin),
            render_code(if is_repeated { "" } else { &reference.query })
        )
    }
}

/// Keeps a name such as `rating-service` from breaking at its hyphen.
fn render_title(title: &str) -> Html {
    let render_word = |word: &str| {
        if word.contains('-') && word.chars().count() <= MAX_NOWRAP_CHARS {
            format_html!("<span>{word}</span>")
        } else {
            Html::from(word)
        }
    };
    Html::join(title.split(' ').map(render_word), " ")
}

/// Whether the report is printed in slightly smaller type.
fn is_wordy(report: &Report) -> bool {
    let count_chars = |placement: Placement| -> usize {
        let sections = report.sections.iter().filter(|section| section.placement == placement);
        sections.flat_map(ReportSection::texts).map(|text| text.0.chars().count()).sum()
    };
    count_chars(Placement::PageOne) > MAX_PAGE_ONE_CHARS
        || count_chars(Placement::Account) > MAX_ACCOUNT_CHARS
}

/// The rough length of a part, in rows of a table.
fn count_rows(report: &Report, placement: Placement) -> usize {
    let sections = report.sections.iter().filter(|section| section.placement == placement);
    let count = |content: &Content| match content {
        Content::Steps(steps) => steps.len() * ROWS_PER_STEP,
        Content::Proof(_) => ROWS_PER_STEP,
        Content::Verdicts { rows, .. } => rows.len(),
        Content::Timeline(rows) => rows.len(),
        Content::Block(Block::Table { rows, .. }) => rows.len(),
        Content::References => report.references.len(),
        _ => 1,
    };
    sections.flat_map(|section| &section.content).map(count).sum()
}

/// Puts `pieces` at the end of the last paragraph, or after a text that ends with another block.
fn append_markup(tokens: &mut Vec<Token>, pieces: impl Iterator<Item = Html>) {
    let ends_paragraph = tokens.last() == Some(&Token::End(Element::Paragraph));
    let markup = pieces.map(|piece| format_html!(" {piece}")).collect();
    tokens.insert(tokens.len() - usize::from(ends_paragraph), Token::Html(markup));
}

fn render_table(class: &str, columns: &[&str], rows: &Html) -> Html {
    let head: Html =
        columns.iter().map(|name| format_html!("<th scope=\"col\">{name}</th>")).collect();
    format_html!(
        "<table class=\"report-table {class}\"><thead><tr>{head}</tr></thead>\n\
         <tbody>\n{rows}</tbody></table>\n"
    )
}

fn render_tag(tag: &Tag) -> Html {
    render_label(&tag.text, tag.tone)
}

/// A good verdict has a tick, so that it stands out on paper without colour.
fn render_verdict_tag(tag: &Tag) -> Html {
    match tag.tone {
        TagTone::Good => render_label(&format!("✓ {}", tag.text), tag.tone),
        _ => render_tag(tag),
    }
}

fn render_label(text: &str, tone: TagTone) -> Html {
    let class = match tone {
        TagTone::Neutral => "tag",
        TagTone::Good => "tag tag-good",
        TagTone::Doubtful => "tag tag-doubt",
        TagTone::Bad => "tag tag-bad",
    };
    format_html!("<span class=\"{class}\">{text}</span>")
}

/// Grey text after a space; nothing if `text` is empty.
fn render_meta(text: &str) -> Html {
    if text.is_empty() {
        return Html::default();
    }
    format_html!(" <span class=\"meta\">{text}</span>")
}

fn render_code(text: &str) -> Html {
    if text.is_empty() { Html::default() } else { format_html!("<code>{text}</code>") }
}
