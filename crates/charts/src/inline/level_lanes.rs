//! A lane for each series, with its own scale and its level, across the numbered episodes.

use super::axis::{TimeAxis, for_each_width, measure, shorten, strip_shared_words};
use super::shapes::{draw_horizontal_line, stretch_paths};
use super::wrap_svg;
use crate::colour;
use evidence::display::geometry::{Position, ValueRange, trace_line};
use evidence::display::{format_tick, format_value};
use evidence::time::{Micros, Window};
use safe_html::{Html, format_html};

const TOP: f64 = 18.0;
const LANE_HEIGHT: f64 = 52.0;
const CURVE_HEIGHT: f64 = 38.0;
const NAME_WIDTH: usize = 112;
/// The room that an episode's number needs, in pixels.
const NUMBER_WIDTH: f64 = 16.0;

pub struct LevelLane<'a> {
    pub name: &'a str,
    pub level: f64,
    /// The intervals without a gap.
    pub curve: &'a [Vec<(Micros, f64)>],
}

/// The lanes get the series colours in their order.
pub fn draw_level_lanes(
    lanes: &[LevelLane<'_>],
    episodes: &[Window],
    window: Window,
    unit: &str,
) -> String {
    let axis = TimeAxis { start: window.start.millis(), end: window.end.millis() };
    let bottom = TOP + LANE_HEIGHT * lanes.len() as f64;
    let mut shapes = draw_episodes(episodes, window, axis, bottom) + axis.draw_ticks(bottom);
    let name_width = NAME_WIDTH as f64 - 8.0;
    let names = strip_shared_words(lanes.iter().map(|lane| lane.name).collect(), name_width);
    for (index, (lane, name)) in lanes.iter().zip(names).enumerate() {
        shapes += format_html!(
            "<g style=\"--fill:{}\" transform=\"translate(0 {})\">\
             <text class=\"label strong\" x=\"-{NAME_WIDTH}\" y=\"28\">{}</text>{}</g>",
            colour(index),
            TOP + LANE_HEIGHT * index as f64,
            shorten_name(name, name_width),
            lane.draw(axis, unit)
        );
    }
    let description = "The first series of the table below, with their levels and the episodes";
    wrap_svg(&shapes, bottom + 22.0, NAME_WIDTH, description).into_string()
}

/// A long name such as `pod=web-0` loses its label before its value. The table has the whole name.
fn shorten_name(name: &str, width: f64) -> String {
    match name.split_once('=') {
        Some((_, value)) if measure(name) > width && !name.contains(['{', ' ', ',']) => {
            shorten(value, width)
        }
        _ => shorten(name, width),
    }
}

fn draw_episodes(episodes: &[Window], window: Window, axis: TimeAxis, bottom: f64) -> Html {
    let visible = episodes.iter().zip(1..).filter(|(episode, _)| episode.overlaps(window));
    let place = |at: Micros| axis.x(at.millis()).clamp(0.0, 100.0);
    let shades = visible.clone().map(|(episode, _)| {
        let (left, height) = (place(episode.start), bottom - TOP);
        let width = (place(episode.end) - left).max(0.01);
        format_html!("<rect class=\"tally-shade\" x=\"{left:.2}%\" y=\"{TOP}\" width=\"{width:.2}%\" height=\"{height}\"/>")
    });
    let numbers = for_each_width(|width| {
        let mut labels = Html::default();
        let mut free_from = 0.0;
        for (episode, number) in visible.clone() {
            let x = place(episode.start).midpoint(place(episode.end));
            if x >= free_from {
                free_from = x + 100.0 * NUMBER_WIDTH / f64::from(width);
                labels += format_html!(
                    "<text x=\"{x:.2}%\" y=\"10\" text-anchor=\"middle\">{number}</text>"
                );
            }
        }
        labels
    });
    let heading = format_html!("<text x=\"-{NAME_WIDTH}\" y=\"10\">Episode</text>");
    format_html!("<g class=\"danger\">{}{heading}{numbers}</g>", shades.collect::<Html>())
}

/// A unit that does not fit is left to the table.
fn describe_peak(peak: f64, unit: &str) -> String {
    let describe = |unit| format!("peak {}", format_value(peak, unit));
    describe(if measure(&describe(unit)) < NAME_WIDTH as f64 { unit } else { "" })
}

impl LevelLane<'_> {
    fn draw(&self, axis: TimeAxis, unit: &str) -> Html {
        let values = self.curve.iter().flatten().map(|(_, value)| *value);
        let peak = values.clone().fold(f64::NEG_INFINITY, f64::max);
        let range = ValueRange::with_zero(values.chain([self.level]));
        let y = |value: f64| LANE_HEIGHT - range.share(value) * CURVE_HEIGHT;
        let locate =
            |(at, value): &(Micros, f64)| Position { x: axis.x(at.millis()), y: y(*value) };
        let runs: Vec<Vec<Position>> =
            self.curve.iter().map(|run| run.iter().map(locate).collect()).collect();
        let path = format_html!("<path class=\"line\" d=\"{}\"/>", trace_line(&runs));
        let level = y(self.level);
        format_html!(
            "<text x=\"-{NAME_WIDTH}\" y=\"43\">{}</text>{}{}\
             <text x=\"100%\" dx=\"8\" y=\"{level:.1}\" dy=\"4\">{}</text>{}",
            describe_peak(peak, unit),
            draw_horizontal_line("grid", LANE_HEIGHT),
            draw_horizontal_line("reference", level),
            format_tick(self.level, unit),
            stretch_paths(&path, LANE_HEIGHT),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_loses_its_label_only_if_it_is_too_long() {
        let width = measure("pod=web-0");
        assert_eq!(shorten_name("pod=web-0", width), "pod=web-0");
        assert_eq!(shorten_name("pod=mailer-0", width), "mailer-0");
    }
}
