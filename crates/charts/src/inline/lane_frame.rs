//! The markup around the lanes on a page: the markers above them, and the times below.

use super::axis::TimeAxis;
use safe_html::{Html, format_html};

pub(super) struct LaneFrame<'a> {
    pub axis: TimeAxis,
    pub class: &'a str,
    pub style: String,
    pub markers: Html,
    /// Stands above the column of current values. May be empty.
    pub heading: Html,
    pub lanes: Html,
    pub legend: Html,
}

impl LaneFrame<'_> {
    pub fn to_html(&self) -> Html {
        let Self { axis, class, style, markers, heading, lanes, legend } = self;
        format_html!(
            "<div class=\"{class}\" data-range=\"{} {}\" style=\"{style}\">\
             <div class=\"lane lane-head\"><div class=\"lane-markers\">{markers}</div>{heading}</div>\
             {lanes}<div class=\"lane lane-axis\" aria-hidden=\"true\"><div class=\"chart\">\
             <svg width=\"100%\" height=\"20\">{}</svg></div></div>{legend}</div>",
            axis.start,
            axis.end,
            axis.draw_ticks(-3.0),
        )
    }
}
