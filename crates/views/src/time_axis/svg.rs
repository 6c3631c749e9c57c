//! Rows of marks as SVG, which needs no style sheet and has no links.
//!
//! Horizontal places are in percent of the plot, and vertical ones in pixels.

use super::layout::{Extent, MarkRow, PlacedMark, Space};
use super::marks::Marks;
use super::{locate, measure};
use crate::timeline_items::{Axis, Item};
use evidence::display::list_ticks;
use evidence::time::Window;
use ledger::model::state::State;
use safe_html::{Html, format_html};

/// The height of one line of a row, in pixels like the other lengths.
pub const ROW_HEIGHT: f64 = 18.0;
/// From the top of a line to the baseline of its text.
const BASELINE: f64 = 12.0;
/// From a mark's time to its label.
const LABEL_INDENT: f64 = 9.0;
/// From a row's name to the plot.
const NAME_INDENT: f64 = 10.0;
/// The room that a file has for the names of its rows, and after its plot.
const FILE_NAME_WIDTH: f64 = 130.0;
const FILE_END_WIDTH: f64 = 20.0;
/// A file can be as high as its entries need, within reason.
const FILE_LINES: usize = 8;
/// It leaves room for a label with a date.
const TICK_SPACING: f64 = 96.0;

/// A picture of `items`, with a row for each of their lanes and a plot of `width` pixels.
pub fn draw_file(state: &State, items: &[Item], window: Window, order: Axis, width: f64) -> String {
    let mut marks =
        Marks::new(state, window, Space { width, overhang: 0.0, max_lines: FILE_LINES });
    marks.order = order;
    let mut shapes = Html::default();
    let mut top = 0.0;
    for row in marks.lay_out_lanes(items, &[]) {
        shapes += format_html!(
            "<g transform=\"translate(0 {})\">{}</g>",
            top + ROW_HEIGHT / 4.0,
            row.to_svg(width, FILE_NAME_WIDTH)
        );
        top += row.measure_height() + ROW_HEIGHT / 2.0;
        shapes += format_html!(
            "<line x1=\"-{FILE_NAME_WIDTH}\" x2=\"100%\" y1=\"{top}\" y2=\"{top}\" stroke=\"var(--border)\"/>"
        );
    }
    let ticks = list_ticks(window, width, TICK_SPACING, |tick| tick.at > window.start);
    let mut rules = Html::default();
    for (position, tick) in ticks.iter().enumerate() {
        let (x, y) = (locate(window, tick.at), top + ROW_HEIGHT);
        let label = if position == 0 { tick.at.short() } else { tick.label.clone() };
        rules += format_html!(
            "<line x1=\"{x:.2}%\" x2=\"{x:.2}%\" y2=\"{top}\" stroke=\"var(--border)\"/>\
             <text x=\"{x:.2}%\" y=\"{y}\" text-anchor=\"middle\">{label}</text>"
        );
    }
    let (total, height) = (FILE_NAME_WIDTH + width + FILE_END_WIDTH, top + 1.5 * ROW_HEIGHT);
    format_html!(
        "<svg class=\"tl\" viewBox=\"0 0 {total:.0} {height:.0}\" width=\"{total:.0}\" \
         height=\"{height:.0}\" role=\"group\" aria-label=\"Timeline from {} to {} UTC\" \
         font-size=\"11\" fill=\"var(--text-secondary)\"><svg x=\"{FILE_NAME_WIDTH}\" \
         width=\"{width:.0}\" height=\"{height:.0}\" overflow=\"visible\">{rules}{shapes}</svg></svg>",
        window.start.day_time(),
        window.end.day_time()
    )
    .into_string()
}

/// The name of a row, in the `margin` before the plot.
pub fn draw_row_name(name: &str, margin: f64) -> Html {
    format_html!(
        "<text x=\"-{NAME_INDENT}\" y=\"{BASELINE}\" text-anchor=\"end\" fill=\"var(--text)\">{}</text>",
        shorten(name, margin - NAME_INDENT)
    )
}

impl MarkRow {
    pub fn measure_height(&self) -> f64 {
        ROW_HEIGHT * self.count_lines() as f64
    }

    /// `width` is that of the plot, and `margin` the room for the row's name.
    pub fn to_svg(&self, width: f64, margin: f64) -> Html {
        let marks: Html = self.marks.iter().map(|placed| placed.to_svg(width)).collect();
        draw_row_name(&self.name, margin) + marks
    }
}

impl PlacedMark {
    fn to_svg(&self, width: f64) -> Html {
        let Self { mark, extent: Extent { from, to }, .. } = self;
        let (top, colour) = (ROW_HEIGHT * self.line as f64, mark.colour);
        let mut ending = String::new();
        ending.extend((!mark.remark.is_empty()).then(|| format!(" · {}", mark.remark)));
        ending.extend((!self.folded.is_empty()).then(|| format!(" +{}", self.folded.len())));
        let room = self.room / 100.0 * width - LABEL_INDENT - measure(&ending);
        let (indent, anchor) =
            if self.is_flipped { (-LABEL_INDENT, "end") } else { (LABEL_INDENT, "start") };
        let decoration = if mark.is_struck { "line-through" } else { "none" };
        format_html!(
            "<g role=\"img\"><title>{}: {}</title>\
             <rect x=\"{from:.2}%\" y=\"{}\" width=\"{:.2}%\" height=\"2\" fill=\"{colour}\"/>\
             <circle cx=\"{from:.2}%\" cy=\"{}\" r=\"4\" fill=\"{colour}\"/>\
             <text x=\"{from:.2}%\" y=\"{}\" dx=\"{indent}\" text-anchor=\"{anchor}\" fill=\"var(--text)\">\
             <tspan text-decoration=\"{decoration}\">{}</tspan><tspan font-weight=\"600\">{ending}</tspan>\
             </text></g>",
            mark.origin,
            mark.label,
            top + ROW_HEIGHT - 3.0,
            to - from,
            top + BASELINE - 4.0,
            top + BASELINE,
            shorten(&mark.label, room)
        )
    }
}

/// Cuts a text to a width in pixels, and marks the cut.
fn shorten(text: &str, width: f64) -> String {
    if measure(text) <= width {
        return text.to_owned();
    }
    let starts = text.char_indices().filter_map(|(end, _)| text.get(..end));
    let start = starts.take_while(|start| measure(start) + measure("…") <= width).last();
    format!("{}…", start.unwrap_or_default().trim_end())
}
