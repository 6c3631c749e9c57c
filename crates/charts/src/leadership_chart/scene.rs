//! What a chart shows in a layout, whatever its width.

use super::levels::{Interval, Level};
use super::paint::Paint;
use super::rows::Row;
use super::{LeadershipChart, LeadershipLayout};
use crate::inline::axis::TimeAxis;
use crate::model::TimeMarker;
use evidence::time::{Micros, Window};
use std::collections::BTreeSet;

pub(super) struct Scene<'a> {
    pub chart: &'a LeadershipChart,
    pub layout: LeadershipLayout,
    /// `None` if there are no lanes.
    pub axis: Option<Window>,
    pub rows: Vec<Row>,
    pub markers: Vec<TimeMarker>,
    /// At the chosen time.
    pub even_share: Option<f64>,
}

impl LeadershipLayout {
    /// More rows would push the rest of the screen, or of a printed page, out of view.
    fn limit_rows(self, has_lanes: bool) -> usize {
        match self {
            Self::Page => 16,
            Self::Figure => 12,
            Self::Card if has_lanes => 6,
            Self::Card => 10,
        }
    }
}

impl<'a> Scene<'a> {
    /// `intervals` are those of each broker.
    pub fn new(
        chart: &'a LeadershipChart,
        intervals: &[Vec<Interval>],
        layout: LeadershipLayout,
    ) -> Self {
        let even_share = chart.even_share();
        let mut levels = chart.brokers.iter().map(|broker| Level::of(broker.led, even_share));
        let is_skewed = levels.any(|level| matches!(level, Level::Over | Level::Under));
        let extent = intervals.first().and_then(|lane| {
            Some(Window { start: lane.first()?.window.start, end: lane.last()?.window.end })
        });
        let axis = match layout {
            LeadershipLayout::Card if is_skewed => None,
            _ if chart.fills_window => extent.and(chart.window),
            _ => extent,
        };
        let markers = axis.map_or_else(Vec::new, |axis| {
            TimeAxis::of_window(axis).select(chart.markers.iter().map(TimeMarker::from))
        });
        let mut rows = chart.list_rows(intervals, axis, layout.limit_rows(axis.is_some()));
        if chart.fills_window && axis.is_some() {
            rows.iter_mut().for_each(|row| row.states.clear());
        }
        Self { chart, layout, axis, rows, markers, even_share }
    }

    /// Whether the lanes line up with other charts, which leaves no room to show the chosen time.
    pub fn is_aligned(&self) -> bool {
        self.chart.fills_window && self.axis.is_some()
    }

    /// The chosen time, if a line marks it. A card always shows the end of its lanes.
    pub(crate) fn find_cursor(&self) -> Option<Micros> {
        let (axis, at) = (self.axis.filter(|_| !self.is_aligned())?, self.chart.at);
        (self.layout != LeadershipLayout::Card && (axis.start..=axis.end).contains(&at))
            .then_some(at)
    }

    /// The count of a bar that has the full width.
    pub fn find_scale(&self) -> f64 {
        let counts = self.rows.iter().filter_map(|row| Some(row.counts?.most as f64));
        counts.chain(self.even_share).fold(1.0, f64::max)
    }

    /// A row's count at the chosen time, with its ratio if that is the exception. A bar says itself
    /// that it is missing.
    pub fn describe_value(&self, row: &Row, names_absence: bool) -> String {
        let Some(counts) = row.counts else {
            return if names_absence { self.chart.explain_absence() } else { String::new() };
        };
        let has_ratio = row.level == Level::Over && counts.least == counts.most;
        match self.chart.find_ratio(counts.most).filter(|_| has_ratio) {
            Some(ratio) => format!("{}\u{2002}{ratio:.2}×", counts.describe()),
            None => counts.describe(),
        }
    }

    /// The time of the values. The card has it in its heading, and repeats it beside lanes.
    pub fn describe_time(&self) -> Option<String> {
        match self.layout {
            _ if self.is_aligned() => None,
            LeadershipLayout::Card if self.axis.is_none() => None,
            _ if self.chart.is_live => Some("Now".to_owned()),
            _ => Some(format!("At {}", format_time(self.axis, self.chart.at))),
        }
    }

    /// What occurs in the lanes.
    pub(crate) fn list_paints(&self) -> BTreeSet<Paint> {
        let segments = self.rows.iter().flat_map(|row| &row.segments);
        let overlays = self.rows.iter().flat_map(Row::list_overlays).map(|overlay| overlay.paint);
        segments.map(|segment| Paint::of_level(segment.level)).chain(overlays).collect()
    }
}

/// As short as the axis allows, and without seconds if they are zero.
pub(super) fn format_time(axis: Option<Window>, at: Micros) -> String {
    let Some(axis) = axis else { return at.short() };
    let time = axis.format_time(at);
    time.strip_suffix(":00").unwrap_or(&time).to_owned()
}
