//! Lanes for a page.

use super::plot::{STRIP_HEIGHT, draw_thin_lanes, style_state};
use super::{Lane, LaneChart, Row, list_keys};
use crate::inline::axis::{NAME_WIDTH, for_each_width, measure, strip_shared_words};
use crate::inline::lane_frame::LaneFrame;
use crate::inline::{Status, draw_svg, wrap_legend};
use evidence::display::format_grouped;
use safe_html::{Html, format_html};
use std::collections::BTreeMap;

/// More lanes than this are drawn lower.
const MAX_TALL_LANES: usize = 6;
/// In pixels; enough for the count of the folded lanes.
const MIN_NAME_WIDTH: f64 = 60.0;
const TALL: f64 = 28.0;
const LOW: f64 = 18.0;
/// A description lists this many counts.
const MAX_DESCRIBED: usize = 12;

impl LaneChart<'_> {
    /// Draws about `limit` lanes, and folds the rest.
    pub fn to_html(&self, limit: usize) -> String {
        self.draw_html(limit, true).into_string()
    }

    /// Draws about `limit` lanes, and the rest only as thin lines.
    pub fn to_compact(&self, limit: usize) -> String {
        let names =
            strip_shared_words(self.lanes.iter().map(|lane| lane.name).collect(), NAME_WIDTH);
        let lanes = self.lanes.iter().zip(names).map(|(lane, name)| Lane { name, ..*lane });
        LaneChart { lanes: lanes.collect(), ..*self }.draw_html(limit, false).into_string()
    }

    fn draw_html(&self, limit: usize, can_expand: bool) -> Html {
        let (axis, (rows, rest)) = (self.axis(), self.split_rows(limit));
        let is_tall = self.cursor.is_some() && self.lanes.len() <= MAX_TALL_LANES;
        let draw_all = |rows: &[Row<'_>]| -> Html {
            rows.iter().map(|row| self.draw_row(row, if is_tall { TALL } else { LOW })).collect()
        };
        let (shapes, height) = draw_thin_lanes(&rest);
        let others = format_html!(
            "<span class=\"lane-name\">{} others</span><span class=\"lane-plot\" \
             style=\"--height:{height}px\" aria-hidden=\"true\">{shapes}</span>",
            rest.len()
        );
        let folded = if rest.is_empty() {
            Html::default()
        } else if can_expand {
            let lanes = draw_all(&rest);
            format_html!(
                "<details><summary class=\"lane\">{others}</summary><ul>{lanes}</ul></details>"
            )
        } else {
            format_html!("<div class=\"lane\">{others}</div>")
        };
        let names = self.lanes.iter().map(|lane| measure(lane.name));
        let name_width = names.fold(MIN_NAME_WIDTH, f64::max) + 12.0;
        let (cursor, heading) = self.cursor.map_or_else(Default::default, |at| {
            let style = format!(";--cursor:{:.2}%", axis.x(at.millis()));
            (
                style,
                format_html!(
                    "<span class=\"lane-now meta\">At {}</span>",
                    self.window.format_time(at)
                ),
            )
        });
        let markers = self.list_markers();
        let ticks = markers
            .iter()
            .map(|marker| format_html!("<i style=\"left:{:.2}%\"></i>", axis.x(marker.at)));
        let frame = LaneFrame {
            axis,
            class: "lanes",
            style: format!("--name:min({name_width:.0}px,30cqw){cursor}"),
            markers: axis.draw_marker_labels(&markers) + ticks.collect::<Html>(),
            heading,
            lanes: format_html!("<ul>{}</ul>{folded}", draw_all(&rows)),
            legend: draw_legend(rows.iter().chain(&rest)),
        };
        frame.to_html()
    }

    fn draw_row(&self, row: &Row<'_>, height: f64) -> Html {
        let counts = for_each_width(|width| row.draw_counts(f64::from(width), height));
        let shapes = row.draw_shapes(self.axis(), height) + counts;
        let (steps, states) = self.list_steps(row);
        format_html!(
            "<li class=\"lane\" style=\"--height:{height}px\">\
             <span class=\"lane-name truncate\" title=\"{name}\">{name}</span>\
             <div class=\"lane-plot\" data-counts=\"{steps}\" data-states=\"{states}\">{}</div>{}</li>",
            draw_svg(&shapes, height + STRIP_HEIGHT, &describe(row)),
            self.draw_current(row.lane).unwrap_or_default(),
            name = row.lane.name,
        )
    }

    /// The counts and the states for `app/web/src/hover.js`, each as `from|to|text;…` in percent.
    fn list_steps(&self, row: &Row<'_>) -> (String, String) {
        let axis = self.axis();
        let counts = row.intervals.iter().map(|interval| {
            format!("{:.2}|{:.2}|{}", interval.from, interval.to, format_grouped(interval.count))
        });
        let states = row.lane.states.iter().map(|(period, status)| {
            let [from, to] = [period.start, period.end].map(|at| axis.x(at.millis()));
            format!("{from:.2}|{to:.2}|{}", status.label)
        });
        (counts.collect::<Vec<_>>().join(";"), states.collect::<Vec<_>>().join(";"))
    }

    /// The count, its ratio and the state at the cursor.
    fn draw_current(&self, lane: &Lane<'_>) -> Option<Html> {
        let cursor = self.cursor?;
        let index = self.times.partition_point(|at| *at <= cursor).checked_sub(1)?;
        let count = match lane.led.get(index)? {
            Some(count) => {
                let even_share = self.even_share.get(index).filter(|share| **share > 0.0);
                let ratio = even_share.map(|share| format!("{:.1}×", *count as f64 / share));
                format_html!(
                    "<b>{}</b> <span>{}</span>",
                    format_grouped(*count),
                    ratio.unwrap_or_default()
                )
            }
            None => {
                let last = lane.led.get(..index)?.iter().rev().find_map(|led| *led);
                let text =
                    last.map_or("No data".to_owned(), |led| format!("Was {}", format_grouped(led)));
                format_html!("<span class=\"last\">{text}</span>")
            }
        };
        let status = lane.status.map(Status::to_html).unwrap_or_default();
        Some(format_html!("<span class=\"lane-now\">{count} {status}</span>"))
    }
}

fn describe(row: &Row<'_>) -> String {
    let mut counts: Vec<u64> = row.intervals.iter().map(|interval| interval.count).collect();
    counts.dedup();
    let listed: Vec<String> =
        counts.iter().take(MAX_DESCRIBED).map(|led| format_grouped(*led)).collect();
    let more = if counts.len() > MAX_DESCRIBED { ", and so on" } else { "" };
    let missing = row.lane.led.iter().filter(|led| led.is_none()).count();
    match (listed.join(", then "), missing) {
        (listed, _) if listed.is_empty() => "No samples".to_owned(),
        (listed, 0) => format!("Leads {listed}{more}"),
        (listed, _) => {
            format!("Leads {listed}{more}; {missing} of {} samples missing", row.lane.led.len())
        }
    }
}

fn draw_legend<'a>(rows: impl Iterator<Item = &'a Row<'a>>) -> Html {
    let (shares, states) = list_keys(rows);
    let key = |style: String, label: &str| {
        format_html!("<i class=\"lane-key\" style=\"{style}\"></i>{label}")
    };
    let shares =
        shares.into_iter().map(|share| key(format!("background:{}", share.fill()), share.label()));
    let states = states.into_iter().map(|(tone, label)| {
        let (colour, height) = style_state(tone);
        key(format!("background:{colour};height:{height}px;border:0"), &label)
    });
    let shares: Vec<Html> = shares.chain([key(String::new(), "No data")]).collect();
    let groups =
        BTreeMap::from([("Ratio to even share", shares), ("Stall strip", states.collect())]);
    let draw = |(title, keys): (&str, Vec<Html>)| {
        let heading =
            (!keys.is_empty()).then(|| format_html!("<span class=\"meta\">{title}</span>"));
        wrap_legend(heading.into_iter().chain(keys))
    };
    format_html!(
        "<div class=\"lane-legend\">{}</div>",
        groups.into_iter().map(draw).collect::<Html>()
    )
}
