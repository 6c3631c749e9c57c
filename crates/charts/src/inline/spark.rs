//! A chart without axes, as high as a line of text.

use super::axis::TimeAxis;
use crate::model::{Chart, Line, Plot};
use evidence::display::geometry::ValueRange;
use safe_html::{Html, format_html};

const MAX_LINES: usize = 8;
const MAX_POINTS: usize = 200;

impl Chart {
    /// `None` if the chart has no lines over time. The caller describes the values in text.
    pub fn draw_sparkline(&self) -> Option<String> {
        let Plot::Time(plot) = &self.plot else { return None };
        let axis = TimeAxis { start: plot.range.start.millis(), end: plot.range.end.millis() };
        let lines = plot.lines.iter().take(MAX_LINES);
        let values = lines.clone().flat_map(Line::samples).map(|(_, value)| value);
        let range = ValueRange::with_zero(values);
        let mut paths = Html::default();
        for line in lines {
            let (mut path, bucket) = (String::new(), line.points.len().div_ceil(MAX_POINTS).max(1));
            for segment in line.segments() {
                path.push('M');
                for chunk in segment.chunks(bucket) {
                    let peak = chunk.iter().max_by(|one, other| one.1.total_cmp(&other.1));
                    path.extend(peak.map(|(at, value)| {
                        format!("{:.1} {:.0} ", axis.x(*at), range.depth(*value))
                    }));
                }
                path.push_str("h0");
            }
            let colour = &line.colour;
            paths += format_html!("<path style=\"stroke:{colour}\" d=\"{path}\"/>");
        }
        (!paths.is_empty()).then(|| {
            format_html!(
                "<svg class=\"spark\" viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\" \
                 aria-hidden=\"true\">{paths}</svg>"
            )
            .into_string()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::TimePlot;
    use evidence::time::{Micros, Window};

    #[test]
    fn a_gap_stays_a_gap() {
        let points = vec![(0, Some(0.0)), (10, Some(8.0)), (20, None), (40, Some(4.0))];
        let range = Window { start: Micros(0), end: Micros(40_000) };
        let plot = TimePlot::new(range, String::new(), vec![Line::new("", 0, points)]);
        let svg = Chart::new(Plot::Time(plot), "", "").draw_sparkline().unwrap();
        assert!(svg.contains("d=\"M0.0 100 25.0 0 h0M100.0 50 h0\""), "{svg}");
    }
}
