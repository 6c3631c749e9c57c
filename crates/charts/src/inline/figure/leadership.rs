//! The chart of leadership as a figure: with its headline, and with the range and the marks of any other
//! figure. The engine draws the chart itself, so a figure is made in two steps.

use super::drawing::{Drawing, FILE_PADDING, stack_files};
use super::labelled_marks::LabelledMarks;
use super::marks::{TRIGGER, TimeMark, list_marks};
use super::{Figure, FigureOptions, Omitted};
use crate::inline::axis::{TimeAxis, measure};
use crate::inline::shapes::escape_text;
use crate::{
    Annotation, DrawnLeadership, LeadershipBroker, LeadershipChart, LeadershipHeadline, LedSpan,
    Marker,
};
use evidence::display::{format_count, format_grouped, format_value};
use evidence::time::Window;
use ledger::id::EvidenceId;
use safe_html::{Html, format_html};
use std::cmp::Reverse;
use std::time::Duration;
use views::proof::{ChartProof, ProofContent};

/// A description gives the counts of this many brokers, and the range of the rest.
const MAX_DESCRIBED: usize = 12;
/// The room for the headline of a file, and the height of each of its lines, in pixels.
const HEADLINE_WIDTH: f64 = 620.0;
const LINE_HEIGHT: f64 = 17.0;

pub struct LeadershipFigure {
    chart: LeadershipChart,
    headline: Option<LeadershipHeadline>,
    /// The names of numbered marks, which stand beneath the chart.
    notes: Drawing,
    /// The marks in words.
    mark_sentences: Vec<String>,
    /// The bars of a signal beside the counts.
    signal: Option<ChartProof>,
}

impl LeadershipFigure {
    /// `evidence` has the counts. `None` if `options` or the hidden brokers leave nothing to show.
    pub fn new(
        mut chart: LeadershipChart,
        evidence: EvidenceId,
        options: &FigureOptions,
    ) -> Option<Self> {
        chart.brokers.iter().find(|broker| !broker.is_hidden)?;
        if let Some(window) = chart.window {
            crop(&mut chart, options.crop_window(window)?);
        }
        chart.omits_headline = options.has_own_sentence();
        let headline = chart.find_shown_headline().or_else(|| name_population(&chart));
        let mut figure = Self {
            chart,
            headline,
            notes: Drawing::default(),
            mark_sentences: Vec::new(),
            signal: None,
        };
        if let Some(window) = figure.chart.window {
            let shared = options.find_shared_axis();
            let axis = shared.unwrap_or(TimeAxis::of_window(window));
            figure.chart.window = Some(axis.to_window());
            figure.chart.fills_window = shared.is_some();
            let marks = list_marks(options, axis);
            figure.chart.markers.extend(marks.iter().map(|mark| to_marker(mark, axis, evidence)));
            let labelled = LabelledMarks::new(options, axis);
            figure.notes = labelled.draw_key();
            figure.mark_sentences = labelled.describe();
        }
        Some(figure)
    }

    #[must_use]
    pub fn with_signal(self, signal: Option<ChartProof>) -> Self {
        Self { signal, ..self }
    }

    /// What the engine has to draw.
    pub fn chart(&self) -> &LeadershipChart {
        &self.chart
    }

    pub fn finish(self, drawn: &DrawnLeadership) -> Figure {
        let (html, file) = (self.to_html(drawn), self.to_file(drawn));
        let mut chart = ChartProof::new(html.into_string(), file.into_string(), self.describe());
        chart.is_over_time = self.chart.window.is_some();
        let brokers = &self.chart.brokers;
        let hidden = brokers.iter().filter(|broker| broker.is_hidden).count();
        Figure {
            content: ProofContent::Chart(chart),
            detail: Omitted { series: hidden, ..Omitted::default() }.describe(),
            series: brokers.iter().map(|broker| broker.name.clone()).collect(),
        }
    }

    fn has_notes(&self) -> bool {
        self.notes.height > 0.0
    }

    fn to_html(&self, drawn: &DrawnLeadership) -> Html {
        let headline = self.headline.as_ref().map(|LeadershipHeadline { lead, rest, .. }| {
            format_html!("<p><strong>{lead}</strong> {rest}</p>")
        });
        let notes = self.has_notes().then(|| self.notes.to_html(&self.mark_sentences.join(" ")));
        let signal = self.signal.as_ref().map(|signal| Html::trust(signal.html.clone()));
        let shape = match self.chart.window {
            None => "has-bars-only",
            Some(_) if self.chart.fills_window => "is-aligned",
            Some(_) => "has-lanes",
        };
        format_html!(
            "<div class=\"figure-leadership {shape}\">{}{}{}{}</div>",
            headline.unwrap_or_default(),
            drawn.html,
            notes.unwrap_or_default(),
            signal.unwrap_or_default(),
        )
    }

    fn to_file(&self, drawn: &DrawnLeadership) -> Html {
        let parts = [
            self.headline.as_ref().map(draw_headline),
            Some(drawn.svg.clone()),
            self.has_notes().then(|| self.notes.to_file()),
            self.signal.as_ref().map(|signal| Html::trust(signal.svg.clone())),
        ];
        stack_files(parts.iter().flatten())
    }

    fn describe(&self) -> String {
        let headline = self.headline.iter().flat_map(|one| [one.lead.clone(), one.rest.clone()]);
        let sentences: Vec<String> = headline
            .chain([describe_counts(&self.chart)])
            .chain(self.mark_sentences.iter().cloned())
            .chain(self.signal.iter().map(|signal| signal.description.clone()))
            .filter(|sentence| !sentence.is_empty())
            .collect();
        sentences.join(" ")
    }
}

impl LeadershipChart {
    /// `None` if an author replaced the headline, or if it would name a broker that is left out.
    pub(crate) fn find_shown_headline(&self) -> Option<LeadershipHeadline> {
        let headline = self.headline();
        let text = format!("{} {}", headline.lead, headline.rest);
        let mut hidden = self.brokers.iter().filter(|broker| broker.is_hidden);
        let names_hidden = hidden.any(|broker| has_name(&text, &broker.name));
        (!self.omits_headline && !names_hidden).then_some(headline)
    }
}

/// What remains of a headline that cannot be shown. `None` for the whole cluster.
fn name_population(chart: &LeadershipChart) -> Option<LeadershipHeadline> {
    let lead = format!("Partitions of {} led by each broker.", chart.population.as_ref()?);
    Some(LeadershipHeadline { lead, ..LeadershipHeadline::default() })
}

/// Forgets what happened outside `window`, so that the headline tells only of what is shown.
fn crop(chart: &mut LeadershipChart, window: Window) {
    chart.window = Some(window);
    for broker in &mut chart.brokers {
        broker.spans.retain_mut(|LedSpan { start, end, .. }| {
            (*start, *end) = (window.start.max(*start), window.end.min(*end));
            start < end
        });
        for periods in [&mut broker.blocked, &mut broker.throttled] {
            periods.retain_mut(|Window { start, end }| {
                (*start, *end) = (window.start.max(*start), window.end.min(*end));
                start < end
            });
        }
    }
}

/// Whether `text` has the whole name: `kafka-12` does not name `kafka-1`.
fn has_name(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(start, _)| {
        let after = text.get(start + name.len()..).unwrap_or_default();
        !after.starts_with(char::is_alphanumeric)
    })
}

fn to_marker(mark: &TimeMark<'_>, axis: TimeAxis, evidence: EvidenceId) -> Marker {
    let length = Duration::from_millis(axis.end.abs_diff(axis.start));
    let offset = length.mul_f64((mark.x / 100.0).clamp(0.0, 1.0));
    let mut at = axis.to_window().start;
    at.0 = at.0.saturating_add(i64::try_from(offset.as_micros()).unwrap_or(i64::MAX));
    Marker {
        place: Annotation { id: evidence.into(), at, until: None, series: String::new() },
        label: mark.name.to_owned(),
        is_change: true,
        is_trigger: mark.name == TRIGGER,
    }
}

/// A file has no automatic line breaks.
fn draw_headline(headline: &LeadershipHeadline) -> Html {
    let mut texts = Html::default();
    let mut y = 0.0;
    for (sentences, weight) in [(&headline.lead, 600), (&headline.rest, 400)] {
        for line in break_lines(sentences) {
            y += LINE_HEIGHT;
            texts += format_html!(
                "<text x=\"{FILE_PADDING}\" y=\"{y}\" font-weight=\"{weight}\">{}</text>",
                escape_text(&line)
            );
        }
    }
    let height = y + FILE_PADDING;
    format_html!(
        "<svg width=\"{HEADLINE_WIDTH}\" height=\"{height}\" \
         viewBox=\"0 0 {HEADLINE_WIDTH} {height}\" overflow=\"visible\" font-size=\"12\" \
         fill=\"var(--text)\">{texts}</svg>"
    )
}

fn break_lines(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if measure(line) + measure(word) < HEADLINE_WIDTH => {
                line.extend([" ", word]);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Such as `Partitions led at 10 Sep 13:30. kafka-1: 22; kafka-2: not reporting; Even share 21.`
fn describe_counts(chart: &LeadershipChart) -> String {
    let mut shown: Vec<&LeadershipBroker> =
        chart.brokers.iter().filter(|broker| !broker.is_hidden).collect();
    shown.sort_by_key(|broker| Reverse((broker.is_blocked, broker.led.is_none(), broker.led)));
    // One remaining broker takes no more words than a range does.
    let listed = if shown.len() > MAX_DESCRIBED + 1 { MAX_DESCRIBED } else { shown.len() };
    let rest = shown.split_off(listed);
    shown.sort_by_key(|broker| Reverse(broker.led));
    let absence = chart.explain_absence().to_lowercase();
    let mut parts: Vec<String> =
        shown.into_iter().map(|broker| describe_broker(broker, &absence)).collect();
    let counts = || rest.iter().filter_map(|broker| broker.led);
    if let Some((least, most)) = counts().min().zip(counts().max()) {
        let others = format_count(counts().count(), "other broker");
        let [least, most] = [least, most].map(format_grouped);
        parts.push(if least == most {
            format!("{others}: {most} each")
        } else {
            format!("{others}: {least} to {most}")
        });
    }
    let silent = rest.len() - counts().count();
    if silent > 0 {
        parts.push(format!("{}: {absence}", format_count(silent, "other broker")));
    }
    parts.extend(chart.even_share().map(|share| format!("Even share {}", format_value(share, ""))));
    format!(
        "Partitions{} led at {}. {}.",
        chart.qualify_partitions(),
        chart.at.short(),
        parts.join("; ")
    )
}

fn describe_broker(broker: &LeadershipBroker, absence: &str) -> String {
    let count = broker.led.map_or_else(|| absence.to_owned(), format_grouped);
    let blocked = if broker.is_blocked { ", blocked" } else { "" };
    let state = broker.state.map(|state| format!(" ({})", state.label)).unwrap_or_default();
    format!("{}: {count}{blocked}{state}", broker.name)
}
