//! Static charts as HTML for a page. They need no script, and their horizontal positions are
//! percentages, so text keeps its size at any width.

pub(crate) mod axis;
mod bars;
mod binary;
mod figure;
mod level_lanes;
mod over_time;
mod plot_area;
mod shapes;
mod spark;
mod summary;
#[cfg(test)]
mod tests;
mod time;
mod values;

pub use bars::{Bar, BarChart, Status, Tone};
pub(crate) use figure::wrap_aligned_plot;
pub use figure::{
    AxisRows, DrawnLanes, EffectFigure, EffectRow, Figure, FigureOptions, LeadershipFigure,
    name_unit,
};
pub use level_lanes::{LevelLane, draw_level_lanes};
pub use over_time::{Overlay, draw_histogram};

use safe_html::{Html, format_html};

/// A compact chart with its key figure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChartSummary {
    pub figure: String,
    /// Says what the figure is.
    pub detail: String,
    pub html: String,
}

fn wrap_svg(shapes: &Html, height: f64, axis_width: usize, description: &str) -> Html {
    let svg = draw_svg(shapes, height, description);
    format_html!("<div class=\"chart\" style=\"--axis:{axis_width}px\">{svg}</div>")
}

fn draw_svg(shapes: &Html, height: f64, description: &str) -> Html {
    format_html!(
        "<svg width=\"100%\" height=\"{height}\" role=\"img\" aria-label=\"{description}\">{shapes}</svg>"
    )
}

fn wrap_legend(items: impl Iterator<Item = Html>) -> Html {
    let items: Html = items.map(|item| format_html!("<li>{item}</li>")).collect();
    if items.is_empty() { items } else { format_html!("<ul class=\"legend\">{items}</ul>") }
}
