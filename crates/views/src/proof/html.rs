//! Renders a proof as HTML, which `style/features/proof.css` lays out.

use super::text::UNREADABLE;
use super::{
    CodeLine, CodeLineKind, Interval, LogEntry, MAX_STEP_HEIGHT, Proof, ProofContent, SpanMark,
    SpanRow, TableProof, TableRow,
};
use safe_html::{Html, format_html};

/// The share of a span's track that one character of a label needs on paper, in percent.
const PERCENT_PER_LETTER: f64 = 2.4;
/// Deeper spans are indented no further, to leave room for their names.
const MAX_SPAN_DEPTH: usize = 6;
const PIXELS_PER_LEVEL: usize = 8;
/// A longer cell is text, even if it contains a number.
const MAX_NUMBER_CHARS: usize = 16;
/// The characters that fit in one row of a table on paper.
const MAX_ROW_CHARS: usize = 72;

/// What surrounds the content of a proof.
pub struct Frame<'a> {
    pub class: &'a str,
    /// Before the title.
    pub tags: &'a Html,
    /// After the title.
    pub detail: &'a str,
    /// At the end of the caption.
    pub citation: &'a Html,
    /// Set on a page of Inquest.
    pub incident_url: Option<&'a str>,
    pub image_url: Option<&'a str>,
}

impl Proof {
    /// A figure for a page of Inquest. `image_url` is that of a [`ProofContent::Picture`].
    pub fn to_html(&self, incident_url: &str, image_url: Option<&str>) -> String {
        let id = self.evidence;
        let link = self.link_to_evidence(incident_url);
        self.render_in(&Frame {
            class: "proof",
            tags: &Html::default(),
            detail: &self.detail,
            citation: &format_html!("<a class=\"chip\" {link}>{id}</a>"),
            incident_url: Some(incident_url),
            image_url,
        })
        .into_string()
    }

    /// The figures that a report would have beneath the claim, without links.
    pub fn to_preview_html(&self, incident_url: &str) -> String {
        let fitted = self.fit(MAX_STEP_HEIGHT);
        let render = |part: &Self| part.render_without_links(incident_url);
        let mut html: Html = fitted.shown.iter().map(render).collect();
        if self.content == ProofContent::NoMatchingLines {
            html += format_html!(
                "<p class=\"meta\">No line matches these words. Cite the lines that show them.</p>",
            );
        }
        if !fitted.continued.is_empty() {
            html += format_html!("<p class=\"meta\">It continues in the appendix.</p>");
        }
        html.into_string()
    }

    /// All parts of a figure at full length, without links.
    pub fn to_figure_html(&self, incident_url: &str) -> String {
        let parts = [self].into_iter().chain(&self.further);
        parts.map(|part| part.render_without_links(incident_url)).collect::<Html>().into_string()
    }

    fn render_without_links(&self, incident_url: &str) -> Html {
        self.render_in(&Frame {
            class: "proof",
            tags: &Html::default(),
            detail: &self.describe(),
            citation: &Html::default(),
            incident_url: None,
            image_url: Some(&format!("{incident_url}/{}/raw", self.evidence)),
        })
    }

    /// A figure of one line: the most telling line of the content, or else the title. The markup of
    /// a chart must be a sparkline.
    pub fn to_line_html(&self) -> String {
        let title = &self.title;
        let content = match (&self.content, self.find_key_line()) {
            (ProofContent::Chart(chart), _) => {
                format_html!(
                    "{}<figcaption>{}</figcaption>",
                    Html::trust(chart.html.clone()),
                    self.render_title(&self.detail)
                )
            }
            (_, Some(line)) => {
                format_html!("<code title=\"{title}\">{}</code>", line.trim())
            }
            (_, None) => {
                format_html!("<figcaption>{}</figcaption>", self.render_title(&self.detail))
            }
        };
        format_html!("<figure class=\"proof proof-line\">{content}</figure>").into_string()
    }

    pub fn render_in(&self, frame: &Frame<'_>) -> Html {
        let Frame { class, tags, citation, .. } = *frame;
        let is_reported = matches!(self.content, ProofContent::Reported(_));
        // The copy as rich text makes a link of this, because some editors drop its pictures.
        let address = match (&self.content, frame.incident_url) {
            (
                ProofContent::Chart(_) | ProofContent::Trace(_) | ProofContent::Picture,
                Some(url),
            ) => {
                format_html!("<span hidden data-evidence=\"{url}/{}\"></span>", self.evidence)
            }
            _ => Html::default(),
        };
        let sentence = match self.sentence.as_str() {
            "" => Html::default(),
            sentence => format_html!("<p class=\"proof-note\">{sentence}</p>"),
        };
        format_html!(
            "<figure class=\"{class}{}\"><figcaption><span>{tags}{}</span>{citation}</figcaption>\
             {sentence}{}{address}</figure>\n",
            if is_reported { " proof-reported" } else { "" },
            self.render_title(frame.detail),
            self.render_content(frame)
        )
    }

    fn render_title(&self, detail: &str) -> Html {
        let title = format_html!("<b>{}</b>", self.title);
        if detail.is_empty() {
            return title;
        }
        format_html!("{title} <span class=\"meta\">{detail}</span>")
    }

    fn link_to_evidence(&self, incident_url: &str) -> Html {
        let id = self.evidence;
        format_html!("data-item=\"{id}\" href=\"{incident_url}/{id}\"")
    }

    fn render_content(&self, frame: &Frame<'_>) -> Html {
        match &self.content {
            ProofContent::Chart(chart) => Html::trust(chart.html.clone()),
            ProofContent::Code(lines) => render_code(lines),
            ProofContent::Log(entries) => entries.iter().map(render_log_entry).collect(),
            ProofContent::Trace(spans) => render_trace(spans),
            ProofContent::Table(table) => render_table(table),
            ProofContent::Reported(lines) => {
                format_html!("<blockquote>“{}”</blockquote>", lines.join("\n").trim())
            }
            ProofContent::Picture => frame.image_url.map_or_else(Html::default, |url| {
                format_html!("<img src=\"{url}\" alt=\"{}\">", self.title)
            }),
            ProofContent::Outcome => Html::default(),
            ProofContent::NoMatchingLines => frame.incident_url.map_or_else(Html::default, |url| {
                format_html!(
                    "<p class=\"proof-note screen-only\">No line matches this statement. \
                     <a {}>Pick the lines that show it</a></p>",
                    self.link_to_evidence(url)
                )
            }),
            ProofContent::Unavailable(_) => {
                format_html!("<p class=\"proof-note is-unavailable\">{}</p>", self.to_text())
            }
            ProofContent::Unreadable => format_html!("<p class=\"proof-note\">{UNREADABLE}</p>"),
        }
    }

    fn find_key_line(&self) -> Option<String> {
        match &self.content {
            ProofContent::Code(lines) => {
                let changed = || lines.iter().find(|line| !line.sign().is_empty());
                let line = lines.iter().find(|line| line.is_cited).or_else(changed)?;
                let line = find_replacement(lines, line).unwrap_or(line);
                Some(format!("{} {}", line.sign(), line.text.trim()))
            }
            ProofContent::Log(entries) => entries.first().map(|entry| match &entry.exception {
                Some(exception) => format!("{}{}", exception.name, exception.format_message()),
                None => entry.message.clone(),
            }),
            ProofContent::Table(table) => {
                table.rows.iter().find(|row| row.is_cited).map(|row| row.cells.join(" · "))
            }
            ProofContent::Reported(lines) => lines.first().cloned(),
            ProofContent::Unreadable => Some(self.to_text()),
            _ => None,
        }
    }
}

/// The added line that sets what a `removed` line set. The old value alone would read as the cause.
fn find_replacement<'a>(lines: &'a [CodeLine], removed: &CodeLine) -> Option<&'a CodeLine> {
    let (name, _) =
        removed.text.split_once([':', '=']).filter(|_| removed.kind == CodeLineKind::Removed)?;
    let following = lines.iter().skip_while(|line| *line != removed);
    following.take_while(|line| !line.sign().is_empty()).find(|line| {
        line.kind == CodeLineKind::Added
            && line.text.split_once([':', '=']).is_some_and(|(own, _)| own == name)
    })
}

fn render_code(lines: &[CodeLine]) -> Html {
    let is_code = |line: &&CodeLine| {
        !matches!(line.kind, CodeLineKind::Gap | CodeLineKind::FileName)
            && !line.text.trim().is_empty()
    };
    let measure_indent =
        |line: &CodeLine| line.text.len() - line.text.trim_start_matches([' ', '\t']).len();
    let indent = lines.iter().filter(is_code).map(measure_indent).min().unwrap_or(0);
    let rows: Html = lines.iter().map(|line| render_code_line(line, indent)).collect();
    format_html!("<div class=\"proof-code\">{rows}</div>")
}

/// `indent` is the number of bytes of indentation that all lines share.
fn render_code_line(line: &CodeLine, indent: usize) -> Html {
    let class = match line.kind {
        CodeLineKind::Gap => return format_html!("<div class=\"is-gap\"><i>⋮</i></div>"),
        CodeLineKind::FileName => return format_html!("<p>{}</p>", line.text),
        CodeLineKind::Unchanged => "is-unchanged",
        CodeLineKind::Added => "is-added",
        CodeLineKind::Removed => "is-removed",
    };
    format_html!(
        "<div class=\"{class}{}\"><i>{}</i><i>{}</i><code>{}</code></div>",
        if line.is_cited { " is-cited" } else { "" },
        line.number.map(|number| number.to_string()).unwrap_or_default(),
        line.sign(),
        line.text.get(indent..).unwrap_or_default()
    )
}

fn render_log_entry(entry: &LogEntry) -> Html {
    let head = entry.format_head();
    let Some(exception) = &entry.exception else {
        return format_html!("<p class=\"proof-log\"><code>{head}</code></p>");
    };
    let render_minor = |text: &str| format_html!("<code class=\"is-minor\">{text}</code>");
    format_html!(
        "<p class=\"proof-log\">{}<code><b>{}</b>{}</code>{}</p>",
        render_minor(&head),
        exception.name,
        exception.format_message(),
        exception.format_frame().map(|frame| render_minor(&frame)).unwrap_or_default()
    )
}

/// Where a bar is on its track, in percent.
struct Bar {
    left: f64,
    width: f64,
}

impl Bar {
    fn new(interval: Interval, whole: Interval) -> Self {
        let length = whole.end.saturating_sub(whole.start).max(1) as f64;
        let place =
            |at: i64| (100.0 * at.saturating_sub(whole.start) as f64 / length).clamp(0.0, 100.0);
        let left = place(interval.start);
        Self { left, width: (place(interval.end) - left).max(0.0) }
    }

    fn render(&self, class: &str, label: &Html) -> Html {
        let Self { left, width } = self;
        format_html!("<i class=\"{class}\" style=\"left:{left:.1}%;width:{width:.1}%\">{label}</i>")
    }
}

fn render_trace(spans: &[SpanRow]) -> Html {
    let whole = Interval {
        start: spans.iter().map(|span| span.interval.start).min().unwrap_or(0),
        end: spans.iter().map(|span| span.interval.end).max().unwrap_or(0),
    };
    let render = |span: &SpanRow| {
        format_html!(
            "<div><span style=\"padding-left:{}px\"><b>{}</b> {}</span>\
             <span class=\"proof-track\">{}{}</span><span>{}</span></div>{}",
            span.depth.min(MAX_SPAN_DEPTH) * PIXELS_PER_LEVEL,
            span.service,
            span.operation,
            Bar::new(span.interval, whole).render("is-span", &Html::default()),
            span.marks.iter().map(|mark| render_mark(mark, whole)).collect::<Html>(),
            span.format_duration(),
            render_labels_below(span, whole)
        )
    };
    format_html!("<div class=\"proof-trace\">{}</div>", spans.iter().map(render).collect::<Html>())
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LabelPlace {
    Inside,
    Before,
    After,
    Below,
}

/// A label goes in its bar, or else on the side that has more room, or else on a line of its own.
fn place_label(mark: &SpanMark, whole: Interval) -> LabelPlace {
    let Bar { left, width } = Bar::new(mark.interval, whole);
    let right = 100.0 - left - width;
    let needed = mark.label.chars().count() as f64 * PERCENT_PER_LETTER;
    if needed <= width {
        LabelPlace::Inside
    } else if needed > left.max(right) {
        LabelPlace::Below
    } else if left > right {
        LabelPlace::Before
    } else {
        LabelPlace::After
    }
}

fn render_labels_below(span: &SpanRow, whole: Interval) -> Html {
    let below = span.marks.iter().filter(|mark| place_label(mark, whole) == LabelPlace::Below);
    let render = |mark: &SpanMark| format_html!("<small>{}</small>", mark.label);
    below.map(render).collect()
}

fn render_mark(mark: &SpanMark, whole: Interval) -> Html {
    let bar = Bar::new(mark.interval, whole);
    let label = Html::from(&mark.label);
    let label = match place_label(mark, whole) {
        LabelPlace::Inside => label,
        LabelPlace::Before => format_html!("<span class=\"is-before\">{label}</span>"),
        LabelPlace::After => format_html!("<span class=\"is-after\">{label}</span>"),
        LabelPlace::Below => Html::default(),
    };
    bar.render(if mark.is_failure { "is-mark is-failure" } else { "is-mark" }, &label)
}

fn render_table(table: &TableProof) -> Html {
    let render_cells = |cells: &[String], tag: &str| -> Html {
        let render = |(column, cell): (usize, &String)| {
            let class = if holds_numbers(table, column) {
                format_html!(" class=\"is-number\"")
            } else {
                Html::default()
            };
            format_html!("<{tag}{class}>{cell}</{tag}>")
        };
        cells.iter().enumerate().map(render).collect()
    };
    let render_row = |row: &TableRow| {
        let class =
            if table.stresses(row) { format_html!(" class=\"is-cited\"") } else { Html::default() };
        format_html!("<tr{class}>{}</tr>", render_cells(&row.cells, "td"))
    };
    format_html!(
        "<table class=\"proof-table{}\"><thead><tr>{}</tr></thead><tbody>{}</tbody></table>",
        if words_fit(table) { " keeps-words" } else { "" },
        render_cells(&table.columns, "th"),
        table.rows.iter().map(render_row).collect::<Html>()
    )
}

/// Whether the longest words of all columns fit side by side, so that none has to be broken.
fn words_fit(table: &TableProof) -> bool {
    let measure = |(column, name): (usize, &String)| {
        let cells = table.rows.iter().filter_map(|row| row.cells.get(column)).chain([name]);
        cells.flat_map(|cell| cell.split(' ')).map(|word| word.chars().count()).max().unwrap_or(0)
    };
    table.columns.iter().enumerate().map(measure).sum::<usize>() <= MAX_ROW_CHARS
}

/// The first column names the rows, even if it does so with numbers.
fn holds_numbers(table: &TableProof, column: usize) -> bool {
    let mut cells = table.rows.iter().filter_map(|row| row.cells.get(column));
    column > 0
        && cells.clone().all(|cell| cell.chars().count() <= MAX_NUMBER_CHARS)
        && cells.any(|cell| cell.bytes().any(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_without_room_on_its_track_gets_a_line_of_its_own() {
        let render = |label: &str| {
            let mark = SpanMark::new(Interval { start: 0, end: 20 }, label.to_owned(), true);
            let whole = Interval { start: 0, end: 100 };
            render_trace(&[SpanRow::new(0, "web".into(), "call".into(), whole, true, vec![mark])])
                .into_string()
        };
        assert!(render("Failed here").contains("\"is-after\">Failed here<"));
        let long = "Failed here. Ended 4.9 s before the callee started";
        assert!(render(long).contains(&format!("</div><small>{long}</small>")));
        assert_eq!(render(long).matches(long).count(), 1);
    }
}
