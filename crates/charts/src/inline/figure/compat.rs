//! The released figure of a [`LaneChart`], which Inquest itself no longer draws.

use super::drawing::Drawing;
use super::labelled_marks::LabelledMarks;
use super::lanes::{PADDING, add_marks_and_times, fit_names};
use super::plot::TOP;
use super::{Figure, FigureOptions, Omitted};
use crate::inline::Status;
use crate::inline::axis::{TimeAxis, measure};
use crate::inline::compat::lanes::{Lane, LaneChart, LaneKey, LanePart, draw_hatch_pattern};
use crate::inline::shapes::escape_text;
use evidence::time::Window;
use ledger::proof::ProofContent;
use safe_html::{Html, format_html};

/// In pixels.
const KEY_ROW_HEIGHT: f64 = 15.0;
const SAMPLE_WIDTH: f64 = 14.0;

impl LaneChart<'_> {
    /// Draws about `limit` lanes with their counts. `description` is that of the whole window. `None`
    /// if `options` leave nothing to show.
    pub fn to_figure(
        &self,
        limit: usize,
        description: &str,
        options: &FigureOptions,
    ) -> Option<Figure> {
        let drawn = options.crop(self.axis())?;
        let axis = options.find_shared_axis().unwrap_or(drawn);
        let shown: Vec<_> = self.lanes.iter().filter(|lane| !options.hides(lane.name)).collect();
        shown.first()?;
        let states: Vec<_> = shown.iter().map(|lane| crop_states(lane, drawn)).collect();
        let lanes = shown.iter().zip(&states).map(|(lane, states)| Lane { states, ..**lane });
        let parts = LaneChart { lanes: lanes.collect(), ..*self }.draw_parts(limit, drawn, axis);

        let mut drawing =
            Drawing { height: TOP, shapes: draw_hatch_pattern(), ..Drawing::default() };
        let names = fit_names(parts.lanes.iter().map(|lane| lane.name.as_str()).collect(), options);
        for (lane, name) in parts.lanes.into_iter().zip(names) {
            drawing.append(&name_lane(lane, &name));
        }
        add_marks_and_times(&mut drawing, axis, options);
        let marks = LabelledMarks::new(options, axis);
        drawing.append(&draw_keys("Ratio to even", &parts.shares));
        drawing.append(&draw_keys("Stall strip", &parts.stalls));
        drawing.append(&marks.draw_key());
        drawing.line_up(options);

        let is_cropped =
            self.window.start.millis() < drawn.start || drawn.end < self.window.end.millis();
        let mut sentences: Vec<_> = is_cropped
            .then(|| format!("Over all of {}:", self.window.text()))
            .into_iter()
            .collect();
        sentences.push(description.to_owned());
        sentences.extend(marks.describe());
        Some(Figure {
            content: ProofContent::Chart(drawing.into_chart(sentences.join(" ")).with_time_axis()),
            detail: Omitted { series: self.lanes.len() - shown.len(), ..Omitted::default() }
                .describe(),
            series: self.lanes.iter().map(|lane| lane.name.to_owned()).collect(),
        })
    }
}

fn crop_states(lane: &Lane<'_>, drawn: TimeAxis) -> Vec<(Window, Status)> {
    let cropped = lane.states.iter().filter_map(|(period, status)| {
        Some((TimeAxis::of_window(*period).intersect(drawn)?.to_window(), *status))
    });
    cropped.collect()
}

fn name_lane(lane: LanePart, name: &str) -> Drawing {
    let shapes = format_html!(
        "{}<text x=\"-{PADDING}\" y=\"14\" text-anchor=\"end\" fill=\"var(--text)\">{}</text>",
        lane.shapes,
        escape_text(name)
    );
    Drawing { height: lane.height, margin: measure(name) + PADDING, shapes, labels: lane.counts }
}

/// All layouts have one height, so a legend that is too wide for one is scaled down there.
fn draw_keys(title: &str, keys: &[LaneKey]) -> Drawing {
    if keys.is_empty() {
        return Drawing::default();
    }
    let mut entries = Html::default();
    let mut x = 0.0;
    for LaneKey { fill, height, label } in keys {
        entries += format_html!(
            "<rect x=\"{x:.0}\" y=\"{}\" width=\"{SAMPLE_WIDTH}\" height=\"{height}\" fill=\"{fill}\" \
             stroke=\"var(--border-strong)\" stroke-width=\"0.5\"/><text x=\"{:.0}\" y=\"11\">{}</text>",
            (KEY_ROW_HEIGHT - height) / 2.0,
            x + SAMPLE_WIDTH + PADDING / 2.0,
            escape_text(label)
        );
        x += SAMPLE_WIDTH + measure(label) + 2.0 * PADDING;
    }
    let shapes = format_html!(
        "<text x=\"-{PADDING}\" y=\"11\" text-anchor=\"end\">{title}</text>\
         <svg width=\"100%\" height=\"{KEY_ROW_HEIGHT}\" viewBox=\"0 0 {x:.0} {KEY_ROW_HEIGHT}\" \
         preserveAspectRatio=\"xMinYMid\">{entries}</svg>"
    );
    Drawing { height: KEY_ROW_HEIGHT, margin: measure(title), shapes, ..Drawing::default() }
}
