//! The time axis that the overview, the wall, the Timeline page and the post-mortem share.
//!
//! This module has what comes from the record: the marks of changes, actions and hypotheses, and the
//! times beneath them. `charts` draws the metric and the lanes of leadership above those marks.
//!
//! Places are in percent of the axis, so a page can show one layout at any width.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `marks`, `hypotheses` | What each row shows |
//! | `layout` | Where its labels stand, and which marks fold into a count |
//! | `html`, `ticks`, `page` | The markup of a page |
//! | `svg` | The same rows as a picture, for a document or a file |

mod html;
mod hypotheses;
mod layout;
mod marks;
mod page;
mod svg;
mod ticks;

pub use html::{Links, RECORD_FORM};
pub use layout::{MarkRow, PlacedMark, Space};
pub use marks::{FoundChange, Mark, Marks, Target, is_change};
pub use page::RecordedRows;
pub use svg::{ROW_HEIGHT, draw_file, draw_row_name};
pub use ticks::draw_ticks;

use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// A generous average for text of 12 pixels, which cannot be measured here.
const CHAR_WIDTH: f64 = 6.5;

/// A time and a value.
pub type Sample = (Micros, f64);

/// The lines of the axis's first row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Metric {
    /// As [`evidence::display::format_value`] names it; may be empty.
    pub unit: String,
    /// The most important first.
    pub lines: Vec<MetricLine>,
    /// How many series have no line.
    pub omitted: usize,
    pub threshold: Option<Threshold>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MetricLine {
    pub name: String,
    /// A CSS colour. A line without one is grey, and has no place in the legend.
    pub colour: Option<String>,
    /// The samples in time order, split where data is missing.
    pub runs: Vec<Vec<Sample>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Threshold {
    pub value: f64,
    /// Such as `Alerts above 1 s`.
    pub label: String,
}

impl Metric {
    /// From the first sample to the last.
    pub fn find_extent(&self) -> Option<Window> {
        let runs = self.lines.iter().flat_map(|line| &line.runs);
        let extents = runs.filter_map(|run| {
            let ((start, _), (end, _)) = run.first().zip(run.last())?;
            Some(Window { start: *start, end: *end })
        });
        extents.reduce(join_windows)
    }
}

/// The shortest window that covers both.
pub fn join_windows(one: Window, other: Window) -> Window {
    Window { start: one.start.min(other.start), end: one.end.max(other.end) }
}

/// Where a time is, in percent of the axis. A time outside `window` is below 0 or above 100.
pub fn locate(window: Window, at: Micros) -> f64 {
    let offset = |at: Micros| at.0.saturating_sub(window.start.0) as f64;
    100.0 * offset(at) / offset(window.end).max(1.0)
}

/// Estimates the width of a text in pixels. East Asian characters and emoji count double.
fn measure(text: &str) -> f64 {
    text.chars()
        .map(|letter| if letter >= '\u{2e80}' { 2.0 * CHAR_WIDTH } else { CHAR_WIDTH })
        .sum()
}
