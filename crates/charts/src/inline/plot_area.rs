//! The value axis and the placement of samples, which a card's chart and a figure share.

use super::axis::{TimeAxis, measure};
use super::shapes::escape_text;
use crate::model::{Line, Sample};
use evidence::display::geometry::{Position, ValueRange};
use evidence::display::{format_rounded, format_tick};
use evidence::values::units::Unit;
use safe_html::{Html, format_html};

/// The space between the label of a value and the plot, in pixels.
const TICK_PADDING: f64 = 6.0;

/// The rectangle in which lines over time are drawn.
pub(super) struct PlotArea<'a> {
    axis: TimeAxis,
    unit: &'a str,
    ticks: Vec<f64>,
    /// In pixels from the top of the chart.
    top: f64,
    pub bottom: f64,
}

impl<'a> PlotArea<'a> {
    /// Widens `range` to round values.
    pub fn new(axis: TimeAxis, range: ValueRange, unit: &'a str, top: f64, bottom: f64) -> Self {
        Self { axis, unit, ticks: choose_ticks(range), top, bottom }
    }

    pub fn y(&self, value: f64) -> f64 {
        let (Some(&low), Some(&high)) = (self.ticks.first(), self.ticks.last()) else {
            return self.bottom;
        };
        self.bottom - ValueRange { low, high }.share(value) * (self.bottom - self.top)
    }

    pub fn locate(&self, (at, value): Sample) -> Position {
        Position { x: self.axis.x(at), y: self.y(value) }
    }

    /// The runs of a line between its gaps. The line is reduced to its extremes in about as many
    /// intervals as `buckets` says, and each run keeps its ends.
    pub(crate) fn locate_runs(&self, line: &Line, buckets: usize) -> Vec<Vec<Position>> {
        let bucket = line.points.len().div_ceil(buckets).max(1);
        let reduce_run = |run: Vec<Sample>| {
            let mut kept: Vec<_> = run.first().copied().into_iter().collect();
            kept.extend(run.chunks(bucket).flat_map(find_extremes));
            kept.extend(run.last());
            kept.dedup();
            kept.into_iter().map(|sample| self.locate(sample)).collect()
        };
        line.segments().map(reduce_run).collect()
    }

    /// Draws a labelled horizontal line for each tick.
    pub(crate) fn draw_grid(&self) -> Html {
        let draw = |(tick, label): (&f64, String)| {
            format_html!(
                "<line x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\" stroke=\"var(--border)\"/>\
                 <text x=\"-{TICK_PADDING}\" y=\"{y:.1}\" dy=\"4\" text-anchor=\"end\">{}</text>",
                escape_text(&label),
                y = self.y(*tick),
            )
        };
        self.ticks.iter().zip(self.label_ticks()).map(draw).collect()
    }

    /// The room that the labels need to the left of the plot, in pixels.
    pub(crate) fn measure_margin(&self) -> f64 {
        self.label_ticks().iter().map(|label| measure(label)).fold(0.0, f64::max) + TICK_PADDING
    }

    /// Formats the ticks. If `format_tick` omits the unit, the highest tick gets the unit's symbol.
    pub(crate) fn label_ticks(&self) -> Vec<String> {
        let mut labels: Vec<String> =
            self.ticks.iter().map(|tick| format_tick(*tick, self.unit)).collect();
        // Beside `10k`, a tick reads `5k` and not `5,000`.
        if labels.iter().any(|label| label.ends_with('k')) {
            for (tick, label) in self.ticks.iter().zip(&mut labels) {
                if label.contains(',') && *label == format_rounded(*tick) {
                    *label = format!("{}k", format_rounded(tick / 1_000.0));
                }
            }
        }
        if let (Some(tick), Some(label)) = (self.ticks.last(), labels.last_mut())
            && *label == format_tick(*tick, "")
            && let Some(unit) = Unit::parse(self.unit)
        {
            label.push_str(unit.suffix);
        }
        labels
    }
}

/// The lowest and the highest sample, in time order.
fn find_extremes(samples: &[Sample]) -> Vec<Sample> {
    let by_value = |one: &&Sample, other: &&Sample| one.1.total_cmp(&other.1);
    let extremes = [samples.iter().min_by(by_value), samples.iter().max_by(by_value)];
    let mut extremes: Vec<Sample> = extremes.into_iter().flatten().copied().collect();
    extremes.sort_by_key(|(at, _)| *at);
    extremes.dedup();
    extremes
}

/// A few round values that enclose the range.
fn choose_ticks(ValueRange { low, high }: ValueRange) -> Vec<f64> {
    let shortest = high / 3.0 - low / 3.0;
    let magnitude = 10_f64.powf(shortest.log10().floor());
    let factor = [1.0, 2.0, 5.0].into_iter().find(|factor| factor * magnitude >= shortest);
    let step = factor.unwrap_or(10.0) * magnitude;
    let (first, last) = ((low / step).floor(), (high / step).ceil());
    let counts = (0..6).map(|offset| first + f64::from(offset));
    counts.take_while(|count| *count <= last).map(|count| count * step).collect()
}
