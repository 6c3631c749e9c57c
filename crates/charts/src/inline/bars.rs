//! Bars with direct labels.

use super::axis::{NAME_WIDTH, NameFitter, measure};
use super::shapes::draw_horizontal_line;
use super::{wrap_legend, wrap_svg};
use crate::model::{BarPlot, Chart, Panel, Plot, Row};
use evidence::display::format_value;
use evidence::display::geometry::ValueRange;
use safe_html::{Html, format_html};
use std::collections::BTreeSet;

const MAX_COLUMNS: usize = 12;
/// The width inside the narrowest card, and the least space between labels, in pixels.
const CARD_WIDTH: f64 = 232.0;
const LABEL_GAP: f64 = 2.0;
const MAX_COMPACT_ROWS: usize = 10;
const BASELINE: f64 = 160.0;
const COLUMN_HEIGHT: f64 = 138.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    Danger,
    Warning,
    Info,
    Success,
    Neutral,
}

impl Tone {
    /// The CSS class, and a shape so that colour is not the only cue.
    fn style(self) -> (&'static str, char) {
        match self {
            Self::Danger => ("danger", '■'),
            Self::Warning => ("warning", '▲'),
            Self::Info => ("info", '◆'),
            Self::Success => ("success", '●'),
            Self::Neutral => ("neutral", '○'),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Status {
    pub tone: Tone,
    pub label: &'static str,
}

impl Status {
    fn to_html(self) -> Html {
        let (class, shape) = self.tone.style();
        format_html!("<span class=\"status {class}\" data-shape=\"{shape}\">{}</span>", self.label)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    pub name: String,
    /// `None` is labelled as missing, never drawn as zero.
    pub value: Option<f64>,
    pub status: Option<Status>,
}

impl Bar {
    fn class(&self) -> &'static str {
        self.status.map_or("info", |status| status.tone.style().0)
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct BarChart {
    pub title: String,
    pub bars: Vec<Bar>,
    pub unit: String,
}

impl BarChart {
    /// The same bars as an ordinary chart, which has no states.
    pub fn to_chart(&self, description: &str) -> Chart {
        let rows = self.bars.iter().map(|bar| Row {
            name: bar.name.clone(),
            is_missing: bar.value.is_none(),
            ..Row::default()
        });
        let values = self.bars.iter().map(|bar| bar.value);
        let panel = Panel::new(&self.title, values);
        let plot = BarPlot { rows: rows.collect(), panels: vec![panel] };
        Chart::new(Plot::Bars(plot), &self.unit, description)
    }

    /// Draws the first `limit` bars as rows, and counts the rest.
    pub fn to_rows(&self, limit: usize) -> String {
        self.draw_rows(limit).into_string()
    }

    pub(super) fn draw_rows(&self, limit: usize) -> Html {
        let range = self.range();
        let percent = |value: f64| range.share(value) * 100.0;
        let row = |bar: &Bar| {
            let value = bar.value.unwrap_or(0.0);
            let (start, end) = (percent(value.min(0.0)), percent(value.max(0.0)));
            format_html!(
                "<li><span class=\"truncate\" title=\"{name}\">{name}</span> <span>{}</span> \
                 <span class=\"bar-track {}\" style=\"--start:{start:.1}%;--end:{end:.1}%\">\
                 {}<span>{}</span></span></li>",
                bar.status.map(Status::to_html).unwrap_or_default(),
                bar.class(),
                if value == 0.0 { Html::default() } else { format_html!("<i></i>") },
                self.format(bar),
                name = bar.name,
            )
        };
        let rows: Html = self.bars.iter().take(limit).map(row).collect();
        let omitted = self.bars.len().saturating_sub(limit);
        let omitted = (omitted > 0).then(|| format_html!("{omitted} more not shown"));
        format_html!(
            "<ul class=\"bar-rows\" aria-label=\"{}\">{rows}</ul>{}",
            self.title,
            wrap_legend(omitted.into_iter())
        )
    }

    /// Draws columns if their labels fit a card, and otherwise as many rows as do.
    pub(super) fn to_compact(&self, fit_names: NameFitter) -> Html {
        let names = || self.bars.iter().map(|bar| bar.name.as_str()).collect();
        let width = CARD_WIDTH / self.bars.len() as f64 - LABEL_GAP;
        let name_width = width - measure("■ ");
        let labels = fit_names(names(), name_width);
        let value_fits = |bar: &Bar| bar.value.is_none() || measure(&self.format(bar)) <= width;
        let fit = labels.iter().all(|label| measure(label) <= name_width)
            && self.bars.iter().all(value_fits);
        if fit && labels.len() <= MAX_COLUMNS && self.range().low >= 0.0 {
            return self.to_columns(&labels);
        }
        let rename = |(bar, name): (&Bar, &str)| Bar { name: name.to_owned(), ..*bar };
        let mut bars: Vec<Bar> =
            self.bars.iter().zip(fit_names(names(), NAME_WIDTH)).map(rename).collect();
        if bars.len() > MAX_COMPACT_ROWS {
            // A stalled broker must be shown, however little it leads.
            bars.sort_by(|one, other| {
                other.value.unwrap_or(0.0).total_cmp(&one.value.unwrap_or(0.0))
            });
            bars.sort_by_key(|bar| bar.status.is_none_or(|status| status.tone > Tone::Warning));
        }
        // The style sheet shows only the shapes in the rows of a card.
        Self { bars, ..self.clone() }.draw_rows(MAX_COMPACT_ROWS)
            + wrap_legend(self.list_statuses())
    }

    fn to_columns(&self, names: &[&str]) -> Html {
        let range = self.range();
        let top = |value: f64| BASELINE - range.share(value) * COLUMN_HEIGHT;
        let mut shapes = draw_horizontal_line("grid", BASELINE);
        let slot = 100.0 / names.len() as f64;
        let width = (slot * 0.62).min(14.0);
        for (index, (bar, name)) in self.bars.iter().zip(names).enumerate() {
            let (x, y) = ((index as f64 + 0.5) * slot, top(bar.value.unwrap_or(0.0)));
            let shape = bar.status.map(|status| status.tone.style().1.to_string());
            shapes += format_html!(
                "<g text-anchor=\"middle\">\
                 <rect class=\"bar {class}\" x=\"{:.2}%\" y=\"{y:.1}\" width=\"{width:.2}%\" \
                 height=\"{:.1}\" rx=\"2\"/>\
                 <text class=\"label halo\" x=\"{x:.2}%\" y=\"{y:.1}\" dy=\"-5\">{}</text>\
                 <text class=\"label\" x=\"{x:.2}%\" y=\"{BASELINE}\" dy=\"17\">\
                 <tspan class=\"shape {class}\">{}</tspan><tspan dx=\"2\">{name}</tspan></text></g>",
                x - width / 2.0,
                BASELINE - y,
                bar.value.map_or_else(|| "n/a".to_owned(), |_| self.format(bar)),
                shape.unwrap_or_default(),
                class = bar.class()
            );
        }
        wrap_svg(&shapes, BASELINE + 22.0, 0, &self.describe()) + wrap_legend(self.list_statuses())
    }

    fn list_statuses(&self) -> impl Iterator<Item = Html> {
        let statuses: BTreeSet<Status> = self.bars.iter().filter_map(|bar| bar.status).collect();
        statuses.into_iter().map(Status::to_html)
    }

    fn describe(&self) -> String {
        let describe = |bar: &Bar| {
            let status = bar.status.map(|status| format!(" ({})", status.label));
            format!("{} {}{}", bar.name, self.format(bar), status.unwrap_or_default())
        };
        format!("{}: {}", self.title, self.bars.iter().map(describe).collect::<Vec<_>>().join(", "))
    }

    fn format(&self, bar: &Bar) -> String {
        bar.value.map_or_else(|| "No data".to_owned(), |value| format_value(value, &self.unit))
    }

    fn range(&self) -> ValueRange {
        ValueRange::with_zero(self.bars.iter().filter_map(|bar| bar.value))
    }
}
