//! Where the lanes and the bars are in one width of the chart. All lengths are in pixels.

use super::LeadershipLayout;
use super::paint::Paint;
use super::scene::Scene;
use super::text::measure;
use crate::inline::axis::{LABEL_LINE_HEIGHT, count_label_lines};
use evidence::time::{Micros, Window};

/// Longer names are shortened, so that most of the width remains for the data.
const MAX_NAME_SHARE: f64 = 0.3;
/// What the bars get of the width that they share with the lanes.
const BARS_SHARE: f64 = 0.26;
/// A shorter exception would not be seen.
const MIN_AREA_WIDTH: f64 = 3.0;
/// The room beside lanes that line up with other figures. The names still fit the margin of those
/// figures when the drawing is enlarged by a quarter.
const ALIGNED_NAME_WIDTH: f64 = 90.0;
const ALIGNED_END_WIDTH: f64 = 14.0;
/// The size of ticks and states, relative to other text.
pub(super) const SMALL_TEXT: f64 = 0.9;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Panels {
    Lanes,
    Bars,
    SideBySide,
    Stacked,
}

/// One of the widths in which a layout is drawn. The style sheet chooses one, and scales it a little.
#[derive(Clone, Copy, Debug)]
pub(super) struct Size {
    pub class: &'static str,
    pub width: f64,
    pub font: f64,
    /// What it shows of a chart that has lanes.
    pub panels: Panels,
}

impl LeadershipLayout {
    /// The widest comes last.
    pub(super) fn list_sizes(self) -> Vec<Size> {
        let size = |class, width, font, panels| Size { class, width, font, panels };
        match self {
            Self::Page => vec![
                size("is-narrow", 330.0, 12.0, Panels::Stacked),
                size("is-medium", 680.0, 12.0, Panels::SideBySide),
                size("is-wide", 1040.0, 12.0, Panels::SideBySide),
            ],
            Self::Card => vec![
                size("is-narrow", 320.0, 12.0, Panels::Lanes),
                size("is-medium", 480.0, 12.0, Panels::Lanes),
                size("is-wide", 740.0, 12.0, Panels::Lanes),
            ],
            Self::Figure => vec![
                size("is-narrow", 340.0, 12.0, Panels::Lanes),
                size("is-medium", 680.0, 12.0, Panels::SideBySide),
            ],
        }
    }
}

/// One size for each width of plot that other figures have labels for. Each is in the middle of the
/// widths at which it is shown.
pub(super) fn list_aligned_sizes() -> Vec<Size> {
    let size = |class, lanes: f64| Size {
        class,
        width: ALIGNED_NAME_WIDTH + lanes + ALIGNED_END_WIDTH,
        font: 12.0,
        panels: Panels::Lanes,
    };
    vec![
        size("from-200", 250.0),
        size("from-310", 390.0),
        size("from-480", 600.0),
        size("from-760", 900.0),
    ]
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Area {
    pub left: f64,
    pub right: f64,
    pub top: f64,
    pub bottom: f64,
}

impl Area {
    pub fn width(self) -> f64 {
        self.right - self.left
    }

    pub fn height(self) -> f64 {
        self.bottom - self.top
    }

    pub fn middle(self) -> f64 {
        self.top.midpoint(self.bottom)
    }

    /// Divides it from top to bottom.
    pub(crate) fn split_rows(self, count: usize) -> impl Iterator<Item = Self> {
        let height = self.height() / count as f64;
        (0..count).map(move |row| {
            let top = self.top + row as f64 * height;
            Self { top, bottom: top + height, ..self }
        })
    }

    /// Takes this share of its height off the top and off the bottom.
    pub(crate) fn inset(self, share: f64) -> Self {
        let margin = (share * self.height()).round();
        Self { top: self.top + margin, bottom: self.bottom - margin, ..self }
    }

    /// Where a time is, if the area stands for `axis`.
    pub fn locate(self, axis: Window, at: Micros) -> f64 {
        let offset = |at: Micros| at.0.saturating_sub(axis.start.0) as f64;
        (self.left + self.width() * offset(at) / offset(axis.end).max(1.0)).round()
    }

    /// The part of a lane that a period covers.
    pub fn cover(self, axis: Window, period: Window, paint: Paint) -> Self {
        let left = self.locate(axis, period.start).min(self.right - MIN_AREA_WIDTH);
        let right = self.locate(axis, period.end).max(left + MIN_AREA_WIDTH);
        Self { left, right, ..self }.inset(if paint.is_overlay() { 0.24 } else { 0.07 })
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub width: f64,
    pub height: f64,
    pub font: f64,
    pub lanes: Option<Area>,
    pub bars: Option<Area>,
}

impl Frame {
    pub fn new(scene: &Scene<'_>, size: Size) -> Self {
        let Size { width, font, .. } = size;
        let panels = if scene.axis.is_some() { size.panels } else { Panels::Bars };
        let (left, right) = if scene.is_aligned() {
            (ALIGNED_NAME_WIDTH, width - ALIGNED_END_WIDTH)
        } else {
            let names = measure_names(scene, font, panels).min(MAX_NAME_SHARE * width);
            ((names + font).round(), (width - measure_values(scene, font, panels) - font).round())
        };
        let rows = |left: f64, right: f64, top: f64, row_height: f64| {
            let bottom = top + scene.rows.len() as f64 * (row_height * font).round();
            Area { left, right, top, bottom }
        };
        // Few rows may be higher. A lane has room for a state below its name.
        let is_few = scene.rows.len() <= 4;
        let lane_height = if is_few { 2.8 } else { 2.25 };
        let bar_height = if is_few { 2.0 } else { 1.55 };
        let line = (1.75 * font).round();
        let markers = match scene.markers.as_slice() {
            [] => 0.0,
            markers => line + LABEL_LINE_HEIGHT * f64::from(count_label_lines(markers) - 1),
        };
        let (lanes, bars) = match panels {
            Panels::Lanes => (Some(rows(left, right, markers, lane_height)), None),
            Panels::Bars => (None, Some(rows(left, right, line, bar_height))),
            Panels::SideBySide => {
                let border = (right - BARS_SHARE * (right - left)).round();
                let lanes = rows(left, border - 2.0 * font, markers.max(line), lane_height);
                (Some(lanes), Some(Area { left: border, right, ..lanes }))
            }
            Panels::Stacked => {
                let lanes = rows(left, width - 1.0, markers, 2.0);
                (Some(lanes), Some(rows(left, right, lanes.bottom + 2.5 * line, bar_height)))
            }
        };
        let bottoms = [lanes.map(|lanes| lanes.bottom + line), bars.map(|bars| bars.bottom)];
        let height = bottoms.into_iter().flatten().fold(0.0, f64::max).round();
        Self { width, height, font, lanes, bars }
    }
}

/// Without bars, a row's state is below its name.
fn measure_names(scene: &Scene<'_>, font: f64, panels: Panels) -> f64 {
    let names = scene.rows.iter().map(|row| measure(&row.name, font));
    let states = scene.rows.iter().filter(|_| panels == Panels::Lanes);
    let states = states.map(|row| measure(&row.states.join(", "), SMALL_TEXT * font));
    names.chain(states).fold(0.0, f64::max)
}

/// The column also holds the chosen time. On the page, the lanes must not move when that changes, so
/// it always has room for a count with its ratio.
fn measure_values(scene: &Scene<'_>, font: f64, panels: Panels) -> f64 {
    let least = if scene.layout == LeadershipLayout::Page { "0,000 0.00×" } else { "" };
    let values = scene.rows.iter().map(|row| scene.describe_value(row, panels == Panels::Lanes));
    let time = scene.describe_time().filter(|_| panels == Panels::Lanes);
    let widths = values.chain(time).map(|text| measure(&text, font));
    widths.fold(measure(least, font), f64::max)
}
