//! The pieces of SVG that several kinds of plot share. Horizontal positions run from 0 to 100.

use evidence::display::geometry::Position;
use safe_html::{Html, format_html, printable};

/// Escapes text, and keeps it from being taken for a colour when a file's variables are replaced.
pub(super) fn escape_text(text: &str) -> Html {
    let text: String = printable(text).collect();
    Html::join(text.split("var(").map(Html::from), format_html!("var&#40;"))
}

/// Stretches paths over the width of the plot.
pub(super) fn stretch_paths(paths: &Html, height: f64) -> Html {
    format_html!(
        "<svg width=\"100%\" height=\"{height}\" viewBox=\"0 0 100 {height}\" \
         preserveAspectRatio=\"none\" overflow=\"visible\">{paths}</svg>"
    )
}

pub(super) fn trace_rectangle(from: f64, to: f64, top: f64, bottom: f64) -> String {
    format!("M{from:.2} {top}H{to:.2}V{bottom}H{from:.2}Z")
}

/// The path of a bar from the height `zero` to each position. A bar fills most of its interval, but
/// it is never too thin to be seen, nor wider than `max_width`.
pub(super) fn trace_bars(runs: &[Vec<Position>], zero: f64, max_width: f64) -> String {
    const FILLED_SHARE: f64 = 0.8;
    const MIN_WIDTH: f64 = 0.3;
    let bars = || runs.iter().flatten();
    let distances = bars().zip(bars().skip(1)).map(|(one, next)| next.x - one.x);
    let interval = distances.fold(f64::MAX, f64::min);
    let half = (FILLED_SHARE * interval).clamp(MIN_WIDTH, max_width) / 2.0;
    let trace = |Position { x, y }: &Position| {
        format!("M{:.2} {zero:.1}V{y:.1}H{:.2}V{zero:.1}Z", x - half, x + half)
    };
    bars().map(trace).collect()
}

/// A line across the plot, which the style sheet colours by its class.
pub(super) fn draw_horizontal_line(class: &str, y: f64) -> Html {
    format_html!("<line class=\"{class}\" x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\"/>")
}
