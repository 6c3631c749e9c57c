//! Lines and bars over time, for a card. Unlike a figure, it shows its values under the pointer.

use super::axis::{LABEL_LINE_HEIGHT, NAME_WIDTH, TimeAxis, count_label_lines, strip_series_names};
use super::plot_area::PlotArea;
use super::shapes::{stretch_paths, trace_bars};
use super::values::list_values;
use super::{draw_svg, wrap_legend};
use crate::model::{Line, LineKind, TimeMarker};
use evidence::display::geometry::{ValueRange, trace_area, trace_line};
use ledger::rules::episodes::Episode;
use safe_html::{Html, format_html};

/// The top of the plot leaves room for one line of marker labels.
const TOP: f64 = 24.0;
const BOTTOM: f64 = 148.0;
const MAX_LEGEND_ITEMS: usize = 10;
/// Each line is reduced to its extremes in this many intervals.
const BUCKETS: usize = 150;
/// In percent of the plot.
const MAX_BAR_WIDTH: f64 = 8.0;
/// The interval of a lone bar is unknown, and a wide bar would suggest a long one.
const LONE_BAR_WIDTH: f64 = 0.4;

pub(super) struct TimeChart<'a> {
    pub axis: TimeAxis,
    pub unit: &'a str,
    pub lines: Vec<&'a Line>,
    /// Within the axis, in time order.
    pub markers: Vec<TimeMarker>,
    pub episodes: &'a [Episode],
    pub has_legend: bool,
    pub description: &'a str,
}

impl TimeChart<'_> {
    pub fn to_html(&self) -> Html {
        let values = self.lines.iter().copied().flat_map(Line::samples).map(|(_, value)| value);
        let top = TOP + LABEL_LINE_HEIGHT * f64::from(count_label_lines(&self.markers) - 1);
        let area = PlotArea::new(self.axis, ValueRange::with_zero(values), self.unit, top, BOTTOM);
        let lines: Html = self.lines.iter().map(|line| self.draw_line(line, &area)).collect();
        let shapes = self.axis.draw_episodes(self.episodes, top - 1.0)
            + self.axis.draw_ticks(BOTTOM)
            + area.draw_grid()
            + stretch_paths(&lines, BOTTOM)
            + self.draw_markers(top - 6.0);
        format_html!(
            "<div class=\"chart\" style=\"--axis:{:.0}px\" data-range=\"{} {}\" data-values=\"{}\">{}{}</div>{}",
            area.measure_margin(),
            self.axis.start,
            self.axis.end,
            list_values(self),
            self.axis.draw_marker_labels(&self.markers),
            draw_svg(&shapes, BOTTOM + 20.0, self.description),
            if self.has_legend { self.legend() } else { Html::default() }
        )
    }

    fn draw_line(&self, line: &Line, area: &PlotArea<'_>) -> Html {
        let (runs, zero) = (area.locate_runs(line, BUCKETS), area.y(0.0));
        let bar_width = if line.samples().count() > 1 { MAX_BAR_WIDTH } else { LONE_BAR_WIDTH };
        let (stroke, fill) = match line.kind {
            LineKind::Bars => (String::new(), trace_bars(&runs, zero, bar_width)),
            _ if self.lines.len() == 1 => (trace_line(&runs), trace_area(&runs, zero)),
            _ => (trace_line(&runs), String::new()),
        };
        format_html!(
            "<g style=\"--fill:{}\" data-name=\"{}\"><path class=\"{}\" d=\"{fill}\"/>\
             <path class=\"line{}\" d=\"{stroke}\"/></g>",
            line.colour,
            line.label(),
            if line.kind == LineKind::Bars { "mark" } else { "area" },
            if line.kind == LineKind::Reference { " dashed neutral" } else { "" },
        )
    }

    fn draw_markers(&self, top: f64) -> Html {
        self.markers.iter().map(|marker| marker.draw_rule(self.axis, top, BOTTOM)).collect()
    }

    fn legend(&self) -> Html {
        let mut items: Vec<Html> = Vec::new();
        let lines = self.lines.iter().filter(|line| line.name != crate::UNNAMED);
        let names = lines.clone().map(|line| line.label()).collect();
        for (line, name) in lines.zip(strip_series_names(names, NAME_WIDTH)) {
            let item = format_html!(
                "<span class=\"swatch{}\" style=\"--fill:{}\"></span><span class=\"truncate\">{name}</span>",
                if line.kind == LineKind::Reference { " dashed" } else { "" },
                line.colour
            );
            if !items.contains(&item) {
                items.push(item);
            }
        }
        if items.len() > MAX_LEGEND_ITEMS + 1 {
            items = vec![format_html!("{} series", items.len())];
        }
        wrap_legend(items.into_iter())
    }
}
