//! Writes series of 0 and 1 as lanes.
//!
//! The first vertical axis names the lanes. Each series has a hidden one of its own, which is shifted
//! so that 0 and 1 fall into its lane. The data thus keeps its values, for tooltips and keys.

use super::{INK, merge, write_axis, write_lines};
use crate::binary::{KEY, arrange_lanes};
use crate::model::{Chart, Omissions, TimePlot};
use serde_json::{Value, json};

/// About 430 pixels.
const MAX_LANES: usize = 20;
/// In units of the values, so a bar of 1 fills two thirds of its lane.
const LANE_HEIGHT: f64 = 1.5;
const LANE_PADDING: f64 = 0.25;
/// In pixels. The reader's font may be wider than the one that the server measures names with.
const NAME_MARGIN: u8 = 32;

impl Chart {
    /// The axes, and the series.
    pub(super) fn write_lanes(&self, plot: &TimePlot) -> (Value, Vec<Value>) {
        let lanes = arrange_lanes(&plot.lines, MAX_LANES);
        let plot = TimePlot {
            caption: format!("{}; {KEY}", plot.caption),
            lines: lanes.lines,
            has_legend: false,
            ..plot.clone()
        };
        let series = self.omissions.series + lanes.omitted;
        let chart = Self { omissions: Omissions { series, ..self.omissions }, ..self.clone() };
        let mut axes = chart.write_time_axes(&plot);
        // On a zero, the time axis would look like the samples of the first lane.
        if let Some(line) = axes.pointer_mut("/xAxis/axisLine") {
            *line = merge([line.take(), json!({ "onZero": false })]);
        }
        if let Some(left) = axes.pointer_mut("/grid/0/left") {
            *left = json!(NAME_MARGIN);
        }

        let names: Vec<&String> = plot
            .lines
            .iter()
            .map(|line| line.display_name.as_ref().unwrap_or(&line.name))
            .collect();
        let rows = json!({ "type": "category", "inverse": true, "data": names });
        let mut vertical = vec![merge([write_axis(""), rows])];
        let height = LANE_HEIGHT * names.len() as f64;
        for lanes_below in (0..names.len()).rev() {
            let min = -(LANE_PADDING + LANE_HEIGHT * lanes_below as f64);
            vertical.push(json!({
                "type": "value", "show": false, "axisLabel": { "show": false },
                "min": min, "max": min + height,
            }));
        }
        let pointer = json!({ "axis": "x", "lineStyle": { "color": INK, "type": "solid" } });
        let tooltip = json!({ "trigger": "axis", "order": "seriesAsc", "axisPointer": pointer });
        let place = |(line, axis): (Value, usize)| {
            let area = json!({ "origin": 0, "opacity": 0.35 });
            merge([line, json!({ "yAxisIndex": axis, "areaStyle": area })])
        };
        (
            merge([axes, json!({ "yAxis": vertical, "tooltip": tooltip, "lanes": true })]),
            write_lines(&plot).into_iter().zip(1..).map(place).collect(),
        )
    }
}
