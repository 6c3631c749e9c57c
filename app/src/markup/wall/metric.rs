//! The metric of the opening alert: a lane for each of its worst series, on one scale.

use super::axis::TimeAxis;
use super::curve::{Plot, Point, Run};
use super::parts::{describe_age, draw_counter, draw_warning, shorten};
use crate::markup::changes::facts::draw_meta;
use crate::markup::html::{Html, html};
use crate::markup::overview::first_screen::Scene;
use evidence::display::format_value;
use evidence::display::geometry::find_usual_step;
use evidence::time::{Micros, Window};
use service_types::alerts::{AlertChart, Present};

/// Two lines beside a lane.
const MAX_NAME_CHARS: usize = 44;
/// A title may be a whole query.
pub(super) const MAX_TITLE_CHARS: usize = 120;
/// One missing sample does not break a line.
const MAX_JOINED_STEPS: i64 = 2;

#[derive(Clone, Copy)]
pub(super) struct Metric<'a> {
    chart: &'a AlertChart,
    present: Option<&'a Present>,
}

struct MetricLane<'a> {
    name: &'a str,
    points: &'a [Point],
    /// `None` without a current value.
    figure: Option<String>,
}

impl<'a> Metric<'a> {
    pub fn of(scene: &'a Scene<'_>) -> Option<Self> {
        Some(Self { chart: scene.chart.as_ref()?, present: scene.present.as_ref() })
    }

    /// The worst series at each time, by the reading or else by the stored chart.
    fn list_points(self) -> &'a [Point] {
        let live = self.present.map(|present| &present.points).filter(|points| !points.is_empty());
        live.unwrap_or(&self.chart.points)
    }

    pub fn find_extent(self) -> Option<Window> {
        let points = self.list_points();
        Some(Window { start: points.first()?.0, end: points.last()?.0 })
    }

    fn list_lanes(self) -> Vec<MetricLane<'a>> {
        let Some(present) = self.present.filter(|present| !present.worst_series.is_empty()) else {
            let figure = self.present.and_then(Present::format_figure);
            return vec![MetricLane { name: "", points: self.list_points(), figure }];
        };
        let lanes = present.worst_series.iter().map(|series| {
            let value = series.value.filter(|_| present.problem.is_none());
            let figure = value.map(|value| format_value(value, &present.unit));
            MetricLane { name: &series.name, points: &series.points, figure }
        });
        lanes.collect()
    }

    pub fn draw(self, axis: TimeAxis, now: Micros) -> Html {
        let lanes = self.list_lanes();
        let points = lanes.iter().flat_map(|lane| lane.points).filter(|(at, _)| axis.shows(*at));
        let plot = Plot::new(axis, points.map(|(_, value)| *value).chain(self.chart.threshold));
        let series_count = self.present.map_or(0, |present| present.series_count);
        let withheld = self.present.and_then(Present::explain_withheld_names);
        html! {
            section class="wall-curves wall-metric" aria-label="Key chart" {
                header {
                    h2 title=(self.chart.title) { (shorten(&self.chart.name, MAX_TITLE_CHARS)) } " "
                    (draw_meta(&self.describe_threshold().unwrap_or_default())) " "
                    (draw_counter(series_count.saturating_sub(lanes.len())))
                }
                (self.draw_reading(now))
                @if let Some(why) = withheld { (draw_warning(why)) }
                ul { @for lane in &lanes { (self.draw_lane(lane, plot)) } }
            }
        }
    }

    fn describe_threshold(self) -> Option<String> {
        let side = if self.chart.fires_below { "below" } else { "above" };
        let meaning = if self.chart.is_level { "Broken" } else { "Alerts" };
        Some(format!("{meaning} {side} {}", format_value(self.chart.threshold?, &self.chart.unit)))
    }

    fn draw_reading(self, now: Micros) -> Html {
        let text = match self.present {
            Some(present) if present.problem.is_some() => return draw_warning(&present.describe()),
            Some(present) => present.describe(),
            None => {
                let mut text = format!("{} {}", self.chart.figure, self.chart.qualify_figure());
                let age = self.find_extent().and_then(|extent| describe_age(extent.end, now));
                text.extend(age.map(|age| format!(", {age}")));
                text
            }
        };
        html! { p class="wall-reading" { (text) } }
    }

    fn draw_lane(self, lane: &MetricLane<'_>, plot: Plot) -> Html {
        let points: Vec<_> =
            lane.points.iter().copied().filter(|(at, _)| plot.axis.shows(*at)).collect();
        let runs = self.split_at_gaps(&points);
        let mut curve = Html::default();
        let first = self.list_points().iter().find(|(at, _)| plot.axis.shows(*at));
        if let Some(((start, _), extent)) = first.zip(self.find_extent()) {
            curve += plot.draw_gaps(&runs, Window { start: *start, ..extent });
        }
        curve += plot.draw_runs(&runs);
        if let Some(top) = self.chart.threshold.map(|value| plot.locate_value(value)) {
            curve += html! { i class="wall-threshold" style=(format!("top:{top:.1}%")) {} };
        }
        let worse = if self.chart.fires_below { f64::min } else { f64::max };
        let worst = points.iter().map(|(_, value)| *value).reduce(worse);
        let worst =
            worst.map(|value| format!("{} at worst", format_value(value, &self.chart.unit)));
        let value = match (&lane.figure, self.present) {
            (Some(figure), _) => html! { b { (figure) } },
            (None, Some(_)) => draw_meta("No data"),
            (None, None) => Html::default(),
        };
        html! {
            li class="wall-lane series-1" {
                p class="wall-name" {
                    (shorten(lane.name, MAX_NAME_CHARS)) " " (draw_meta(&worst.unwrap_or_default()))
                }
                div class="wall-curve" { (curve) }
                p class="wall-value" { (value) }
            }
        }
    }

    fn split_at_gaps(self, points: &[Point]) -> Vec<Run> {
        let distance = |(at, _): &Point, (next, _): &Point| next.0 - at.0;
        let longest = MAX_JOINED_STEPS * find_usual_step(self.list_points());
        points
            .chunk_by(|point, next| distance(point, next) <= longest)
            .map(<[Point]>::to_vec)
            .collect()
    }
}
