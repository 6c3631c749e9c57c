//! Horizontal bars with their values. Two measures stand side by side, each on its own scale.

use super::claim::ClaimText;
use super::drawing::Drawing;
use super::rows::{ChosenRow, Entry, keep_first_and_named, rank_entries};
use super::{Figure, FigureOptions, Omitted};
use crate::inline::axis::{LAYOUT_WIDTHS, measure, shorten, strip_shared_words};
use crate::inline::shapes::escape_text;
use crate::model::{BarPlot, Chart, Panel, Row};
use evidence::display::geometry::ValueRange;
use evidence::display::{capitalize, format_value};
use safe_html::{Html, format_html};
use views::proof::ProofContent;

const MAX_KEY_BARS: usize = 12;
const MAX_BARS: usize = 6;
/// In pixels.
const ROW_HEIGHT: f64 = 17.0;
const BAR_HEIGHT: f64 = 12.0;
const MAX_NAME_WIDTH: f64 = 170.0;
const PADDING: f64 = 6.0;
/// The longest bar takes this share of its panel, and leaves the rest to its value.
const BAR_SHARE: f64 = 0.72;

/// `None` without values.
pub(super) fn draw_bars(
    chart: &Chart,
    plot: &BarPlot,
    claim: &ClaimText,
    options: &FigureOptions,
) -> Option<Figure> {
    let mut plot = plot.clone();
    plot.panels.retain(|panel| panel.values.iter().any(Option::is_some));
    let plot = &plot;
    plot.panels.first()?;
    let unit = if plot.panels.len() == 1 { chart.unit.as_str() } else { "" };
    let entries = plot.rows.iter().enumerate().map(|(position, row)| Entry {
        name: &row.name,
        unit,
        values: plot.panels.iter().map(|panel| find_value(panel, position)).collect(),
    });
    let mut rows = rank_entries(&entries.collect::<Vec<_>>(), claim);
    rows.retain(|row| plot.rows.get(row.position).is_some_and(|row| !options.hides(&row.name)));
    rows.first()?;
    keep_first_and_named(&mut rows, if options.is_key_chart { MAX_KEY_BARS } else { MAX_BARS });
    rows.sort_by_key(|row| row.position);

    let bars = Bars { plot, rows: &rows, unit };
    let omitted = chart.omissions.rows + plot.rows.len() - rows.len();
    Some(Figure {
        content: ProofContent::Chart(bars.draw().into_chart(bars.describe(), options)),
        detail: Omitted { rows: omitted, ..Omitted::default() }.describe(),
        series: plot.rows.iter().map(|row| row.name.clone()).collect(),
    })
}

fn find_value(panel: &Panel, position: usize) -> Option<f64> {
    panel.values.get(position).copied().flatten()
}

struct Bars<'a> {
    plot: &'a BarPlot,
    rows: &'a [ChosenRow],
    unit: &'a str,
}

impl Bars<'_> {
    fn list_names(&self) -> Vec<&str> {
        let rows = self.rows.iter().filter_map(|row| self.plot.rows.get(row.position));
        rows.map(Row::label).collect()
    }

    fn format(&self, panel: &Panel, row: &ChosenRow) -> String {
        let value = find_value(panel, row.position);
        value.map_or_else(|| "no data".to_owned(), |value| format_value(value, self.unit))
    }

    /// The first row has the names of the panels.
    fn draw(&self) -> Drawing {
        let panels = &self.plot.panels;
        let height = ROW_HEIGHT * (self.rows.len() + 1) as f64;
        let mut drawing = Drawing { height, ..Drawing::default() };
        for (name, row) in
            strip_shared_words(self.list_names(), MAX_NAME_WIDTH).into_iter().zip(1..)
        {
            let name = shorten(name, MAX_NAME_WIDTH);
            drawing.margin = drawing.margin.max(measure(&name) + PADDING);
            drawing.shapes += format_html!(
                "<text x=\"-{PADDING}\" y=\"{}\" text-anchor=\"end\" fill=\"var(--text)\">{}</text>",
                find_baseline(row),
                escape_text(&name)
            );
        }
        let share = 100.0 / panels.len() as f64;
        for (column, panel) in panels.iter().enumerate() {
            let left = share * column as f64;
            drawing.shapes += self.draw_panel(panel, left, share * BAR_SHARE);
            for (labels, width) in drawing.labels.iter_mut().zip(LAYOUT_WIDTHS) {
                let name = escape_text(&shorten(&panel.caption, share / 100.0 * f64::from(width)));
                *labels +=
                    format_html!("<text x=\"{left:.2}%\" y=\"{}\">{name}</text>", find_baseline(0));
            }
        }
        drawing
    }

    /// `left` and `width` are in percent.
    fn draw_panel(&self, panel: &Panel, left: f64, width: f64) -> Html {
        let values = self.rows.iter().filter_map(|row| find_value(panel, row.position));
        let range = ValueRange::with_zero(values);
        let locate = |value: f64| left + range.share(value) * width;
        let mut shapes = Html::default();
        let has_cited = self.rows.iter().any(|row| row.is_cited);
        for (row, number) in self.rows.iter().zip(1..) {
            let value = find_value(panel, row.position).unwrap_or(0.0);
            let [start, end] = [value.min(0.0), value.max(0.0)].map(locate);
            let fill =
                if row.is_cited || !has_cited { "var(--series-1)" } else { "var(--neutral-fill)" };
            let y = find_baseline(number);
            shapes += format_html!(
                "<rect x=\"{start:.2}%\" width=\"{:.2}%\" y=\"{}\" height=\"{BAR_HEIGHT}\" rx=\"2\" \
                 fill=\"{fill}\"/><text x=\"{end:.2}%\" y=\"{y}\" dx=\"4\" fill=\"var(--text)\" \
                 font-weight=\"{}\">{}</text>",
                end - start,
                y + 2.0 - BAR_HEIGHT,
                if row.is_cited { 600 } else { 400 },
                escape_text(&self.format(panel, row))
            );
        }
        shapes
    }

    fn describe(&self) -> String {
        let describe_panel = |panel: &Panel| {
            let rows = self.rows.iter().zip(self.list_names());
            let parts: Vec<String> =
                rows.map(|(row, name)| format!("{name}: {}", self.format(panel, row))).collect();
            match panel.caption.as_str() {
                "" => format!("{}.", parts.join("; ")),
                caption => format!("{}. {}.", capitalize(caption), parts.join("; ")),
            }
        };
        self.plot.panels.iter().map(describe_panel).collect::<Vec<_>>().join(" ")
    }
}

fn find_baseline(row: u8) -> f64 {
    ROW_HEIGHT * f64::from(row) + BAR_HEIGHT
}
