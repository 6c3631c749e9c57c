//! Pure functions that turn query results into a [`Chart`], and draw it.
//!
//! Charts never invent data: gaps are not interpolated, and the caption counts non-finite values
//! and omitted series. Colours are CSS variables, so one chart works in both themes and in print.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `model` | What a chart shows, whichever renderer draws it |
//! | `names`, `palette`, `outliers`, `gaps` | The names, colours, outliers and missing samples of series |
//! | `lines`, `bars`, `binary`, `effect` | Charts of series, tables, on/off states and actions |
//! | `leadership_chart` | The chart of partition leadership, in all its layouts |
//! | `axis_metric` | The metric on the [time axis](views::time_axis) |
//! | `crop`, `markers`, `shading` | A chart's time range, markers and episodes |
//! | `echarts` | Rendering as an ECharts option |
//! | `inline` | Rendering as static HTML |

mod axis_metric;
mod bars;
mod binary;
mod crop;
mod echarts;
mod effect;
mod gaps;
pub mod inline;
mod leadership_chart;
mod lines;
mod markers;
mod model;
mod names;
mod outliers;
mod palette;
mod shading;

pub use axis_metric::MetricPlot;
pub use effect::{EffectChart, Side};
pub use leadership_chart::{
    AxisLanes, DrawnLeadership, LeadershipBroker, LeadershipChart, LeadershipHeadline,
    LeadershipLayout, LeadershipPlan, LedSpan, SizedOption,
};
pub use markers::{Annotation, Marker};
pub use model::Chart;
pub use names::{distinguishing_names, list_display_names, name_only_series};
pub use palette::Palette;

use evidence::display::format_duration;
use evidence::query::Query;
use evidence::reading::{Data, Series};
use evidence::time::Window;
use model::{Omissions, Plot};
use std::collections::BTreeSet;

pub const MAX_SERIES: usize = 200;

/// Across all series. More points make interaction sluggish.
const MAX_POINTS: usize = 40_000;

pub const MAX_BARS: usize = 20;

/// The chart width assumed for downsampling, in pixels.
const WIDTH: usize = 900;

/// Combined with dash patterns, these distinguish 30 series.
const COLOURS: [&str; 10] = [
    "var(--series-1)",
    "var(--series-2)",
    "var(--series-3)",
    "var(--series-4)",
    "var(--series-5)",
    "var(--series-6)",
    "var(--series-7)",
    "var(--series-8)",
    "var(--series-9)",
    "var(--series-10)",
];
/// More distinct metrics than this are unlikely to share a scale.
const MAX_METRICS: usize = 3;

/// The name of a single series without labels.
const UNNAMED: &str = "Value";

/// Whether the result is worth plotting.
pub fn has_chart(data: &Data) -> bool {
    match data {
        Data::Series { series } => {
            (series.len() > 1 || series.iter().any(|one| one.points.len() > 1)) && !is_mixed(series)
        }
        Data::Table(table) => {
            bars::drawn_columns(table).is_some() || bars::paired_columns(table).is_some()
        }
        _ => false,
    }
}

#[derive(Clone, Copy)]
pub struct ChartParams<'a> {
    pub query: &'a Query,
    /// Samples further apart than this are separated by a gap.
    pub step_secs: Option<u32>,
    /// The trailing part of the window for which the source did not respond.
    pub unanswered: Option<Window>,
    /// The zoomed range, which gets the full point budget.
    pub near: Option<Window>,
    /// May be empty.
    pub unit: &'a str,
    /// The text alternative for screen readers.
    pub description: &'a str,
}

impl ChartParams<'_> {
    fn to_chart(self, plot: Plot, omissions: Omissions) -> Chart {
        Chart { omissions, ..Chart::new(plot, self.unit, self.description) }
    }
}

impl Chart {
    /// `None` if the result is not worth plotting.
    pub fn of_result(data: &Data, params: &ChartParams<'_>) -> Option<Self> {
        match data {
            Data::Series { .. } if !has_chart(data) => None,
            Data::Series { series } if is_instant(series) => bars::instant_chart(series, params),
            Data::Series { series } => Some(lines::series_chart(series, params)),
            Data::Table(table) => {
                bars::table_chart(table, params).or_else(|| bars::paired_chart(table, params))
            }
            _ => None,
        }
    }
}

/// Whether the series belong to too many different metrics.
fn is_mixed(series: &[Series]) -> bool {
    let names: BTreeSet<&str> = series.iter().filter_map(|one| one.label("__name__")).collect();
    names.len() > MAX_METRICS
}

fn is_instant(series: &[Series]) -> bool {
    series.len() > 1 && series.iter().all(|one| one.points.len() <= 1)
}

fn describe_window(window: Window, step_secs: Option<u32>) -> String {
    let step = match step_secs {
        None => String::new(),
        Some(secs @ 61..) if secs % 60 == 0 => {
            format!(", a point every {}", format_duration(i64::from(secs) * 1_000_000))
        }
        Some(secs) => format!(", a point every {secs} s"),
    };
    format!("{}{step}", window.text())
}

fn colour(index: usize) -> &'static str {
    COLOURS.get(index % COLOURS.len()).copied().unwrap_or("var(--series-1)")
}

#[cfg(test)]
mod tests;
