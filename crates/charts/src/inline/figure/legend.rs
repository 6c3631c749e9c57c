//! Names the lines of a plot beneath it, each after a sample of its stroke.

use super::drawing::Drawing;
use super::selection::ShownLine;
use crate::inline::axis::{LAYOUT_WIDTHS, measure, shorten_series_name, strip_series_names};
use crate::inline::shapes::escape_text;
use safe_html::{Html, format_html};

/// In pixels.
const ROW_HEIGHT: f64 = 14.0;
const SAMPLE_WIDTH: f64 = 22.0;
const PADDING: f64 = 5.0;
/// All layouts have one height, so the columns are chosen for the width of a printed plot.
const PRINTED_WIDTH: f64 = 480.0;
/// More would leave no room for a name on a phone.
const MAX_COLUMNS: usize = 3;

pub(super) fn draw_legend(lines: &[ShownLine]) -> Drawing {
    let lines: Vec<&ShownLine> = lines.iter().filter(|shown| !shown.line.name.is_empty()).collect();
    let names: Vec<&str> = lines.iter().map(|shown| shown.line.label()).collect();
    let longest = names.iter().map(|name| measure(name)).fold(0.0, f64::max);
    let measure_room =
        |width: f64, columns: usize| width / columns as f64 - SAMPLE_WIDTH - 2.0 * PADDING;
    let fits = |columns: &usize| longest <= measure_room(PRINTED_WIDTH, *columns);
    let columns = (1..=MAX_COLUMNS.min(lines.len())).rfind(fits).unwrap_or(1);
    let labels = LAYOUT_WIDTHS.map(|width| {
        let room = measure_room(width.into(), columns);
        let entries = lines.iter().zip(strip_series_names(names.clone(), room));
        let mut markup = Html::default();
        for (position, (shown, name)) in entries.enumerate() {
            let x = f64::from(width) * (position % columns) as f64 / columns as f64;
            let y = ROW_HEIGHT * ((position / columns) as f64 + 0.5);
            markup += shown.draw_stroke(&format!("M{x:.0} {y}h{SAMPLE_WIDTH}"));
            markup += format_html!(
                "<text x=\"{:.0}\" y=\"{y}\" dy=\"4\" fill=\"var(--text)\">{}</text>",
                x + SAMPLE_WIDTH + PADDING,
                escape_text(&shorten_series_name(name, room))
            );
        }
        markup
    });
    let height = ROW_HEIGHT * lines.len().div_ceil(columns) as f64;
    Drawing { height, labels, ..Drawing::default() }
}
