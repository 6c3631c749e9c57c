//! The large chart above the leads.

use super::axis::Axis;
use super::shapes::{Plot, wrap_chart};
use crate::markup::html::{Html, tag};
use evidence::display::geometry::ValueRange;
use evidence::display::{format_tick, format_value};
use evidence::time::Micros;
use service_types::alerts::AlertChart;
use service_types::changes::{Event, EventKind, MetricShift};

/// In pixels: the room for the labels above the plot, and for the times below it.
const TOP: f64 = 18.0;
const BOTTOM: f64 = 22.0;
/// In pixels: one line of small text.
const LABEL_HEIGHT: f64 = 16.0;
/// The widths of labels in percent of the axis, in a chart of 500 px. A narrower one hides the word
/// Baseline.
#[cfg(feature = "ssr")]
const DRIFT_WIDTH: f64 = 36.0;
const IMPACT_WIDTH: f64 = 20.0;
const ALERT_WIDTH: f64 = 8.0;
const BASELINE_WIDTH: f64 = 12.0;
/// Leaves room for the label of the peak, in a chart without value ticks.
const HEADROOM: f64 = 1.2;

pub(crate) fn draw_alert_chart(
    axis: Axis,
    chart: &AlertChart,
    events: &[Event],
    height: f64,
) -> Html {
    let plot = fit_plot(axis, chart, height);
    let shapes = draw_values(plot, chart)
        + draw_times(plot, (!chart.is_level).then_some(chart.fired), events);
    wrap_chart(height, &format!("{}: {} {}", chart.title, chart.figure, chart.comparison), shapes)
}

/// The days before an alert, with the start of the metric's drift beside the start of impact.
#[cfg(feature = "ssr")]
pub(crate) fn draw_drift_chart(
    axis: Axis,
    chart: &AlertChart,
    drift: ledger::rules::episodes::Drift,
    height: f64,
) -> Html {
    let plot = fit_plot(axis, chart, height);
    let unmarked = Plot { axis: Axis { onset: None, ..axis }, ..plot };
    let mut shapes = draw_values(plot, chart) + draw_times(unmarked, None, &[]);
    shapes += plot.draw_time(Some(drift.began)) + plot.draw_time(axis.onset);
    let start = Label::place(axis.locate(drift.began), DRIFT_WIDTH, true, None);
    shapes.extend(start.map(|label| label.draw("label", drift.name_start())));
    let impact =
        axis.onset.and_then(|at| Label::place(axis.locate(at), BASELINE_WIDTH, true, start));
    shapes.extend(impact.map(|label| label.draw("label", "Impact")));
    wrap_chart(height, &format!("The metric of {}. {}", chart.name, drift.describe()), shapes)
}

fn fit_plot(axis: Axis, chart: &AlertChart, height: f64) -> Plot {
    let mut plot = Plot::new(axis, TOP, height - BOTTOM);
    plot.include_points(&chart.points);
    plot.include(chart.threshold.unwrap_or(0.0));
    ValueRange { low: plot.low, high: plot.high } =
        ValueRange { low: plot.low, high: plot.high }.round_outwards();
    if plot.high <= plot.low {
        plot.high = 1.0;
    }
    plot
}

/// The scale, the line and the threshold.
fn draw_values(plot: Plot, chart: &AlertChart) -> Html {
    let mut shapes = plot.draw_baseline();
    let middle = if plot.low < 0.0 && plot.high > 0.0 { 0.0 } else { plot.low.midpoint(plot.high) };
    // Zero can be very near one end of the scale, whose label would then cover it.
    let is_clear =
        |end: &f64| (plot.locate_value(*end) - plot.locate_value(middle)).abs() >= LABEL_HEIGHT;
    for value in [plot.low, plot.high].into_iter().filter(is_clear).chain([middle]) {
        shapes += plot.draw_level(value, "grid");
        let y = format!("{:.1}", plot.locate_value(value) + 4.0);
        let label = tag("text").set("x", "-7").set("y", y).set("text-anchor", "end");
        shapes += label.wrap(format_tick(value, &chart.unit));
    }
    shapes += plot.draw_line(&chart.points, "series-1");
    if let Some(threshold) = chart.threshold {
        let side = if chart.fires_below { "below" } else { "above" };
        let meaning = if chart.is_level { "Broken" } else { "Alerts" };
        let text = format!("{meaning} {side} {}", format_value(threshold, &chart.unit));
        shapes += draw_labelled_level(plot, threshold, "threshold", &text);
    }
    shapes
}

/// For an incident without an alert. A lead's values come without their unit, so only its figure is
/// labelled.
pub(crate) fn draw_lead_chart(
    axis: Axis,
    shift: &MetricShift,
    events: &[Event],
    height: f64,
) -> Html {
    let mut plot = Plot::new(axis, TOP, height - BOTTOM);
    plot.include_points(&shift.points);
    plot.include(shift.after.unwrap_or(0.0));
    plot.high *= HEADROOM;
    let mut shapes = plot.draw_baseline() + plot.draw_level(0.0, "grid");
    if let Some(after) = shift.after {
        shapes += draw_labelled_level(plot, after, "grid", &shift.after_text);
    }
    shapes += plot.draw_line(&shift.points, "series-1");
    shapes += draw_times(plot, None, events);
    wrap_chart(height, &format!("{} over time", shift.title), shapes)
}

fn draw_labelled_level(plot: Plot, value: f64, class: &str, text: &str) -> Html {
    let y = plot.locate_value(value);
    // At the top, a label above the line would run into those of the times.
    let y = if y < TOP + LABEL_HEIGHT { y + 13.0 } else { y - 5.0 };
    let label = tag("text").class("halo").set("x", "6").set("y", format!("{y:.1}"));
    plot.draw_level(value, class) + label.wrap(text)
}

/// The start of impact, the alert, the ticks, and a mark for each change.
fn draw_times(plot: Plot, fired: Option<Micros>, events: &[Event]) -> Html {
    let axis = plot.axis;
    let mut shapes = plot.draw_time(axis.onset) + plot.draw_time(fired);
    shapes += draw_time_labels(axis, fired);
    for tick in axis.list_ticks() {
        let x = axis.locate(tick.at);
        let label = tag("text").set_percent("x", x).set("y", plot.bottom + 17.0);
        shapes += label.set("text-anchor", "middle").wrap(tick.label);
    }
    for event in events.iter().filter(|event| event.kind != EventKind::Alert) {
        if axis.shows_change(event.at) {
            let x = axis.locate(event.at);
            let mark = tag("path").class("mark unknown").set("d", "M0-2 4 5h-8z").close();
            shapes += tag("svg").set_percent("x", x).set("y", plot.bottom).wrap(mark);
        }
    }
    shapes
}

/// A label above the plot, beside the line at `x`.
#[derive(Clone, Copy)]
struct Label {
    x: f64,
    /// In percent of the axis.
    left: f64,
    right: f64,
}

impl Label {
    /// The first side on which it stays on the axis and clear of the labels in `taken`.
    fn place(x: f64, width: f64, prefers_left: bool, taken: Option<Self>) -> Option<Self> {
        let mut sides =
            [Self { x, left: x, right: x + width }, Self { x, left: x - width, right: x }];
        if prefers_left {
            sides.reverse();
        }
        let fits = |side: &Self| side.left >= 0.0 && side.right <= 100.0;
        sides.into_iter().find(|side| fits(side) && !side.overlaps(taken))
    }

    fn overlaps(self, other: Option<Self>) -> bool {
        other.is_some_and(|other| self.left < other.right && other.left < self.right)
    }

    fn draw(self, class: &str, content: impl Into<Html>) -> Html {
        let is_left = self.left < self.x;
        tag("text")
            .class(format!("halo {class}"))
            .set_percent("x", self.x)
            .set("y", "12")
            .set("dx", if is_left { "-5" } else { "5" })
            .set_optional("text-anchor", is_left.then_some("end"))
            .wrap(content)
    }
}

/// A label that has no room is left out, the least important first.
fn draw_time_labels(axis: Axis, fired: Option<Micros>) -> Html {
    let mut shapes = Html::default();
    let mut impact = None;
    if let Some(onset) = axis.onset.filter(|at| axis.shows(*at)) {
        let is_first = fired.is_none_or(|fired| onset <= fired);
        impact = Label::place(axis.locate(onset), IMPACT_WIDTH, is_first, None);
        shapes.extend(impact.map(|label| label.draw("label", "Impact began")));
    }
    let fired = fired.filter(|at| axis.shows(*at));
    let alert = fired.and_then(|at| Label::place(axis.locate(at), ALERT_WIDTH, false, impact));
    shapes.extend(alert.map(|label| label.draw("label", "Alert")));

    let window = axis.windows.baseline;
    let x = axis.locate(window.start);
    let baseline = Label { x, left: x, right: x + BASELINE_WIDTH };
    if window.start < window.end && !baseline.overlaps(impact) && !baseline.overlaps(alert) {
        shapes += baseline.draw("minor", "Baseline");
    }
    shapes
}
