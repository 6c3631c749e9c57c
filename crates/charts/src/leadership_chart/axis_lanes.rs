//! The lanes of leadership as rows of the time axis. One drawing holds all lanes, and stretches to any
//! width. The names and counts are text on top of it.

use super::LeadershipChart;
use super::frame::Area;
use super::levels::Level;
use super::option::add_lanes;
use super::paint::Paint;
use super::plan::{SizedOption, stretch_drawing};
use super::rows::{Concern, Overlay, Row};
use super::table::draw_table;
use crate::inline::axis::measure;
use evidence::time::Window;
use safe_html::{Html, format_html};
use views::time_axis::{ROW_HEIGHT, draw_row_name, locate};

/// The size for which the lanes are drawn, in pixels.
const WIDTH: u16 = 1_000;
const LANE_HEIGHT: u16 = 24;

#[derive(Clone, Debug)]
pub struct AxisLanes {
    window: Window,
    lanes: Vec<Lane>,
    /// At the chosen time.
    even_share: Option<f64>,
    /// What the engine has to draw. `None` if no lane has a period on the axis.
    pub option: Option<SizedOption>,
    /// The values of every broker, including those that share a lane.
    pub table: Html,
}

#[derive(Clone, Debug)]
struct Lane {
    row: Row,
    labels: Vec<Label>,
    /// What is unusual at the chosen time, unless the lane shows it.
    state: String,
}

#[derive(Clone, Debug)]
struct Label {
    period: Window,
    text: String,
    paint: Paint,
}

impl LeadershipChart {
    /// At most `max_rows` lanes over `window`. Four are enough for one of each kind.
    pub fn lay_out_on_axis(mut self, window: Window, max_rows: usize) -> AxisLanes {
        self.window = self.window.and(Some(window));
        let intervals = self.list_intervals();
        let rows = self.list_rows(&intervals, Some(window), max_rows);
        let height = u16::try_from(rows.len()).unwrap_or_default().saturating_mul(LANE_HEIGHT);
        let area = Area { left: 0.0, right: WIDTH.into(), top: 0.0, bottom: height.into() };
        let option = rows.iter().any(|row| !row.segments.is_empty()).then(|| {
            let chart =
                add_lanes(charming::Chart::new().animation(false), &rows, area, window, None);
            SizedOption::new(&chart, WIDTH, height)
        });
        AxisLanes {
            window,
            lanes: rows.into_iter().map(|row| self.label_lane(row)).collect(),
            even_share: self.even_share(),
            option,
            table: draw_table(&self, &intervals),
        }
    }

    fn label_lane(&self, row: Row) -> Lane {
        let counts = self.list_labelled(&row).map(|segment| Label {
            period: row.find_uncovered(segment),
            text: segment.describe(),
            paint: Paint::of_level(segment.level),
        });
        let blocked = Paint::Blocked.explain();
        let overlays = row.list_overlays().map(|Overlay { period, paint }| Label {
            period,
            text: paint.explain(),
            paint,
        });
        let labels = counts.chain(overlays).filter(|label| label.period.start < label.period.end);
        let shows_stall = row.blocked.last().is_some_and(|last| last.end >= self.at);
        let states = row.states.iter().filter(|state| !(shows_stall && **state == blocked));
        let state = states.map(String::as_str).collect::<Vec<_>>().join(", ");
        Lane { labels: labels.collect(), state, row }
    }
}

impl AxisLanes {
    /// Whether any broker was ever far from its share, missing, blocked or throttling.
    pub fn has_exception(&self) -> bool {
        self.lanes.iter().any(|lane| lane.row.concern != Concern::Unremarkable)
    }

    /// The rows for a page. `drawing` is the SVG element of the option, or else empty.
    pub fn to_html(&self, drawing: &str) -> Html {
        let counts = self.lanes.iter().filter_map(|lane| Some(lane.row.counts?.most as f64));
        let scale = counts.chain(self.even_share).fold(1.0, f64::max);
        let draw_lane = |lane: &Lane| {
            let name = &lane.row.name;
            let labels: Html = lane.labels.iter().map(|label| self.draw_label(label)).collect();
            let class = if lane.row.concern == Concern::Strained { " is-strained" } else { "" };
            format_html!(
                "<div class=\"axis-row\"><p class=\"axis-name{class}\" title=\"{name}\">{}</p>\
                 <div class=\"axis-plot\" aria-hidden=\"true\"><div class=\"axis-drawn\">{labels}</div></div>\
                 <p class=\"axis-now\">{}</p></div>",
                // The name is cut at its start, because brokers' names mostly differ at their end.
                format_html!("<bdi>{name}</bdi>"),
                self.draw_count(lane, scale)
            )
        };
        let picture = self.option.as_ref().map(|option| stretch_drawing(option, drawing));
        format_html!(
            "<div class=\"axis-lanes\"><div class=\"axis-row axis-backdrop\"><div class=\"axis-plot\">\
             <div class=\"axis-drawn\">{}</div></div></div>{}</div>",
            picture.unwrap_or_default(),
            self.lanes.iter().map(draw_lane).collect::<Html>()
        )
    }

    fn draw_label(&self, Label { period, text, paint }: &Label) -> Html {
        let [from, to] = [period.start, period.end].map(|at| locate(self.window, at));
        let class = match paint {
            Paint::Over => "is-over",
            Paint::Blocked => "is-blocked",
            Paint::Throttling => "is-blocked is-throttling",
            Paint::Under => "is-under",
            Paint::Absent | Paint::Unknown | Paint::NoData => "is-absent",
            Paint::Even | Paint::Unrated => "is-even",
        };
        format_html!(
            "<span class=\"axis-period {class}\" style=\"left:{from:.2}%;width:{:.2}%\" \
             title=\"{}\"><b>{text}</b></span>",
            to - from,
            paint.explain()
        )
    }

    /// The count at the chosen time, beside a bar that crosses the even share. `scale` is the count of
    /// a full bar.
    fn draw_count(&self, Lane { row, state, .. }: &Lane, scale: f64) -> Html {
        let state = (!state.is_empty())
            .then(|| format_html!("<span class=\"axis-state\" title=\"{state}\">{state}</span> "));
        let Some(counts) = row.counts else {
            return state.unwrap_or_else(|| Html::from(Paint::of_level(row.level).explain()));
        };
        let class = if row.level == Level::Over { "is-over" } else { "" };
        let bar = state.unwrap_or_else(|| {
            let share = self
                .even_share
                .map(|share| format_html!("<u style=\"left:{:.0}%\"></u>", 100.0 * share / scale));
            format_html!(
                "<span class=\"axis-bar {class}\"><i style=\"width:{:.0}%\"></i>{}</span> ",
                100.0 * counts.most as f64 / scale,
                share.unwrap_or_default()
            )
        });
        format_html!("{bar}<b class=\"{class}\">{}</b>", counts.describe())
    }

    pub(crate) fn overlaps(&self, axis: Window) -> bool {
        self.window.overlaps(axis)
    }

    pub(crate) fn measure_height(&self) -> f64 {
        ROW_HEIGHT * self.lanes.len() as f64
    }

    /// The part of `drawing` that lies on `axis`, for a document.
    pub(crate) fn crop(&self, drawing: &str, axis: Window) -> Html {
        let Some(option) = &self.option else { return Html::default() };
        let [from, to] = [self.window.start, self.window.end].map(|at| locate(axis, at));
        format_html!(
            "<svg class=\"cropped\" width=\"100%\" height=\"{height}\" overflow=\"hidden\">\
             <svg x=\"{from:.2}%\" width=\"{:.2}%\" height=\"{height}\">{}</svg></svg>",
            to - from,
            stretch_drawing(option, drawing),
            height = self.measure_height()
        )
    }

    /// The names in the `margin`, and the labels that fit a plot of `width` pixels.
    pub(crate) fn write_labels(&self, axis: Window, width: f64, margin: f64) -> Html {
        let write = |Label { period, text, paint }: &Label| {
            let [from, to] =
                [period.start, period.end].map(|at| locate(axis, at).clamp(0.0, 100.0));
            let (colour, size) = match paint {
                Paint::Over => ("var(--on-solid)", 11),
                Paint::Blocked | Paint::Throttling => ("var(--surface)", 9),
                _ => ("var(--text)", 11),
            };
            (measure(text) <= (to - from) / 100.0 * width).then(|| {
                format_html!(
                    "<text x=\"{from:.2}%\" dx=\"3\" y=\"12.5\" font-size=\"{size}\" fill=\"{colour}\">\
                     {text}</text>"
                )
            })
        };
        let write_lane = |(position, lane): (usize, &Lane)| {
            format_html!(
                "<g transform=\"translate(0 {})\">{}{}</g>",
                ROW_HEIGHT * position as f64,
                draw_row_name(&lane.row.name, margin),
                lane.labels.iter().filter_map(write).collect::<Html>()
            )
        };
        self.lanes.iter().enumerate().map(write_lane).collect()
    }
}
