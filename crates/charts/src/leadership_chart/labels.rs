//! The words and numbers on top of the series.
//!
//! charming can neither style one label of an axis nor keep labels apart, and ECharts would read braces
//! in a formatted name as placeholders. So no text goes into the option.

use super::frame::{Area, Frame, SMALL_TEXT};
use super::levels::Level;
use super::paint::Paint;
use super::rows::{Concern, Overlay, Row};
use super::scene::{Scene, format_time};
use super::segments::Segment;
use super::text::{Pen, add_title, shorten_name};
use crate::inline::axis::{LABEL_LINE_HEIGHT, MarkerLabel, TimeAxis};
use evidence::display::{Tick, format_rounded, list_ticks};
use evidence::time::{Micros, Window};
use safe_html::{Html, format_html};

const TEXT: &str = "var(--text)";
const SECONDARY: &str = "var(--text-secondary)";
const MUTED: &str = "var(--text-muted)";
const ACCENT: &str = "var(--accent)";
/// The space between a text and the edge or line beside it, in pixels.
const PADDING: f64 = 4.0;

pub(super) fn draw_labels(scene: &Scene<'_>, frame: &Frame) -> Html {
    let labels = Labels { scene, frame, font: frame.font };
    let mut svg = Html::default();
    if let Some((lanes, axis)) = frame.lanes.zip(scene.axis) {
        svg += labels.label_lanes(lanes, axis);
    }
    if let Some(bars) = frame.bars {
        svg += labels.label_bars(bars);
    }
    svg
}

struct Labels<'a> {
    scene: &'a Scene<'a>,
    frame: &'a Frame,
    font: f64,
}

impl Labels<'_> {
    fn label_lanes(&self, lanes: Area, axis: Window) -> Html {
        let (rows, is_alone) = (&self.scene.rows, self.frame.bars.is_none());
        let mut svg = self.draw_markers(lanes, axis);
        for (row, lane) in rows.iter().zip(lanes.split_rows(rows.len())) {
            svg += self.draw_name(row, lane, is_alone);
            let labelled = self.scene.chart.list_labelled(row);
            svg.extend(labelled.map(|one| self.label_segment(row, one, lane, axis)));
            for Overlay { period, paint } in row.list_overlays() {
                svg += self.label_overlay(lane.cover(axis, period, paint), paint);
            }
            if is_alone && !self.scene.is_aligned() {
                svg += self.draw_value(row, lane, true);
            }
        }
        svg + self.draw_ticks(lanes, axis)
    }

    fn label_bars(&self, bars: Area) -> Html {
        let rows = &self.scene.rows;
        let is_beside_lanes = self.frame.lanes.is_some_and(|lanes| lanes.right < bars.left);
        let mut svg = self.draw_heading(bars, is_beside_lanes);
        for (row, bar) in rows.iter().zip(bars.split_rows(rows.len())) {
            if !is_beside_lanes {
                svg += self.draw_name(row, bar, false);
            }
            svg += self.draw_state(row, bar);
            svg += self.draw_value(row, bar, false);
        }
        svg
    }

    /// The brokers with the most serious concern in the chart are bold.
    fn draw_name(&self, row: &Row, area: Area, has_state: bool) -> Html {
        let most_serious = self.scene.rows.iter().map(|row| row.concern).min();
        let is_bold = row.concern != Concern::Unremarkable && Some(row.concern) == most_serious;
        let (pen, width) = (Pen::new(self.font, TEXT).bold(is_bold), area.left - self.font / 2.0);
        let name = shorten_name(&row.name, self.font, width);
        let state = if has_state { row.states.join(", ") } else { String::new() };
        let svg = if state.is_empty() {
            pen.write(&name, 0.0, area.middle())
        } else {
            let small = (SMALL_TEXT * self.font).min(area.height() - 1.1 * self.font);
            let colour = if row.has_fault { "var(--danger)" } else { SECONDARY };
            let state_pen = Pen::new(small, colour).fit(&state, width);
            pen.write(&name, 0.0, area.middle() - small / 2.0)
                + state_pen.write(&state, 0.0, area.middle() + self.font / 2.0)
        };
        if name == row.name { svg } else { add_title(&svg, &row.name) }
    }

    fn draw_value(&self, row: &Row, area: Area, names_absence: bool) -> Html {
        let (text, left) = (self.scene.describe_value(row, names_absence), self.indent(area));
        let is_over = row.level == Level::Over;
        let colour = if is_over { "var(--share-over-text)" } else { SECONDARY };
        let pen = Pen::new(self.font, colour).bold(is_over).fit(&text, self.frame.width - left);
        pen.write(&text, left, area.middle())
    }

    /// Where the column of values begins.
    fn indent(&self, area: Area) -> f64 {
        area.right + 0.65 * self.font
    }

    /// A label ends where an overlay begins, and is left out unless it fits. It avoids the line of the
    /// chosen time if there is room after that.
    fn label_segment(&self, row: &Row, segment: &Segment, lane: Area, axis: Window) -> Html {
        let text = segment.describe();
        let pen = match segment.level {
            Level::Over => Pen::new(self.font, "var(--on-solid)").bold(true),
            Level::Even | Level::Unrated => Pen::new(self.font, SECONDARY),
            Level::Under | Level::Unknown | Level::Absent | Level::NoData => {
                Pen::new(self.font, TEXT)
            }
        };
        let Window { start, end: free_until } = row.find_uncovered(segment);
        let (first, last) = (lane.locate(axis, start) + PADDING, lane.locate(axis, free_until));
        let after_cursor = self.scene.find_cursor().map(|at| lane.locate(axis, at) + PADDING);
        let width = pen.measure(&text);
        let is_better = |x: &f64| (first..first + width + PADDING).contains(x) && x + width <= last;
        let left = after_cursor.filter(is_better).unwrap_or(first);
        let room = last - left;
        if width * SMALL_TEXT > room {
            return Html::default();
        }
        pen.fit(&text, room).write(&text, left, lane.middle())
    }

    fn label_overlay(&self, area: Area, paint: Paint) -> Html {
        let text = paint.explain();
        let font = (SMALL_TEXT * self.font).min(0.85 * area.height());
        let pen = Pen::new(font, "var(--surface)").bold(true);
        if pen.measure(&text) + PADDING > area.width() {
            return Html::default();
        }
        pen.write_centred(&text, area.left.midpoint(area.right), area.middle())
    }

    /// A fault looks like a stall in a lane. A stall is not repeated if the lanes show it.
    fn draw_state(&self, row: &Row, bar: Area) -> Html {
        let is_in_lane = |state: &String| {
            let is_under_cursor =
                |at: Micros| row.blocked.iter().any(|one| (one.start..=one.end).contains(&at));
            *state == Paint::Blocked.explain()
                && self.scene.find_cursor().is_some_and(is_under_cursor)
        };
        let mut states: Vec<String> = row.states.clone();
        states.retain(|state| !is_in_lane(state));
        let has_fault = row.has_fault && !states.is_empty();
        if row.counts.is_none() && (has_fault || states.is_empty()) {
            states.push(self.scene.chart.explain_absence());
        }
        let text = states.join(", ");
        let pen = |colour| {
            Pen::new(SMALL_TEXT * self.font, colour).fit(&text, bar.width() - 3.0 * PADDING)
        };
        if has_fault {
            let pen = pen("var(--surface)").bold(true);
            let (left, width) = (bar.left + PADDING, pen.measure(&text) + 2.0 * PADDING);
            let height = (1.2 * pen.font).min(0.6 * bar.height());
            let plate = format_html!(
                "<rect x=\"{left}\" y=\"{:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" rx=\"2\" \
                 fill=\"{}\"/>",
                bar.middle() - height / 2.0,
                Paint::Blocked.fill()
            );
            return plate + pen.write_centred(&text, left + width / 2.0, bar.middle());
        }
        let colour = if row.level == Level::Over { "var(--on-solid)" } else { TEXT };
        let left = if row.counts.is_some() { bar.left + PADDING } else { bar.left };
        pen(colour).write(&text, left, bar.middle())
    }

    /// The even share is as close to its line as the chosen time allows.
    fn draw_heading(&self, bars: Area, is_beside_lanes: bool) -> Html {
        let middle = bars.top - 0.85 * self.font;
        let time = self.scene.describe_time().unwrap_or_default();
        let time_pen = Pen::new(self.font, ACCENT).bold(true);
        let (mut least, mut most) = (0.0, self.frame.width);
        let mut svg = Html::default();
        if is_beside_lanes {
            svg += time_pen.write_up_to(&time, most, middle);
            (least, most) =
                (bars.left - self.font, most - time_pen.measure(&time) - self.font / 2.0);
        } else {
            svg += time_pen.write(&time, least, middle);
            least += time_pen.measure(&time) + self.font / 2.0;
        }
        if let Some(share) = self.scene.even_share {
            let text = format!("Even share {}", format_rounded(share));
            let pen = Pen::new(self.font, SECONDARY).fit(&text, most - least);
            let line = bars.left + bars.width() * share / self.scene.find_scale();
            let half = pen.measure(&text) / 2.0;
            svg += pen.write_centred(&text, line.min(most - half).max(least + half), middle);
        }
        svg
    }

    /// The chosen time takes the place of the ticks around it.
    fn draw_ticks(&self, lanes: Area, axis: Window) -> Html {
        let (pen, middle) = (Pen::new(SMALL_TEXT * self.font, MUTED), lanes.bottom + self.font);
        let mut svg = Html::default();
        let mut end = self.frame.width;
        if self.frame.bars.is_none() {
            let time = self.scene.describe_time().unwrap_or_default();
            end = self.indent(lanes) - PADDING;
            svg += Pen::new(self.font, SECONDARY).write(&time, self.indent(lanes), middle);
        }
        let mut taken = 0.0..0.0;
        if let Some(at) = self.scene.find_cursor() {
            let time = format_time(Some(axis), at);
            let half = pen.measure(&time) / 2.0;
            let centre = lanes.locate(axis, at).min(end - half).max(half);
            taken = centre - half - PADDING..centre + half + PADDING;
            svg += Pen::new(pen.font, ACCENT).bold(true).write_centred(&time, centre, middle);
        }
        let fits = |tick: &Tick| {
            let (centre, half) = (lanes.left + tick.x, pen.measure(&tick.label) / 2.0);
            centre >= half && centre + half <= end
        };
        for tick in list_ticks(axis, lanes.width(), 5.0 * self.font, fits) {
            let (centre, half) = (lanes.left + tick.x, pen.measure(&tick.label) / 2.0);
            if centre + half <= taken.start || centre - half >= taken.end {
                svg += pen.write_centred(&tick.label, centre, middle);
            }
        }
        svg
    }

    /// Every marker has a short line. The one that names a cluster has a long one, beside its label.
    fn draw_markers(&self, lanes: Area, axis: Window) -> Html {
        let (axis, markers) = (TimeAxis::of_window(axis), &self.scene.markers);
        let draw_line = |offset: f64, top: f64| {
            let x = (lanes.left + offset).round().min(lanes.right - 1.0) + 0.5;
            format_html!("<path d=\"M{x} {top}V{}\" stroke=\"{MUTED}\"/>", lanes.top + 2.0)
        };
        let pen = Pen::new(self.font, SECONDARY);
        let mut svg: Html = markers
            .iter()
            .map(|marker| draw_line(axis.x(marker.at) / 100.0 * lanes.width(), lanes.top - PADDING))
            .collect();
        for MarkerLabel { x, left, right, lines, title } in axis.lay_out(markers, lanes.width()) {
            let width = lines.iter().map(|line| pen.measure(line)).fold(0.0, f64::max);
            let top = lanes.top - PADDING - LABEL_LINE_HEIGHT * lines.len() as f64;
            let is_after = x + width <= right;
            let is_before = !is_after && x - width >= left;
            let mut label = if is_after || is_before { draw_line(x, top) } else { Html::default() };
            for (number, line) in lines.iter().enumerate() {
                let middle = top + LABEL_LINE_HEIGHT * (number as f64 + 0.5);
                label += if is_after {
                    pen.write(line, lanes.left + x + PADDING, middle)
                } else if is_before {
                    pen.write_up_to(line, lanes.left + x - PADDING, middle)
                } else {
                    let centre = x.min(right - width / 2.0).max(left + width / 2.0);
                    pen.write_centred(line, lanes.left + centre, middle)
                };
            }
            svg += add_title(&label, &title);
        }
        svg
    }
}
