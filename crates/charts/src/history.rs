//! Partitions led by every broker over time, in one chart.

use super::lines::{dash_line, legend, point};
use super::overlays::{hatch, push};
use super::{Omissions, bottom_axis, colour, left_axis, single_grid_chart, to_option};
use charming::datatype::DataPoint;
use charming::element::{AxisType, ItemStyle, LineStyle, LineStyleType, Symbol};
use charming::series::Line;
use evidence::kafka::{Judgement, Stall};
use evidence::time::{Micros, Window};
use serde_json::{Value, json};

/// A stall is labelled if it lasts at least this share of the window.
const LABELLED_PERCENT: i64 = 15;

pub struct HistoryLine<'a> {
    pub name: &'a str,
    /// The leader count at each time, or `None` if the broker did not report.
    pub led: &'a [Option<u64>],
    pub stalls: &'a [Stall],
}

pub struct HistoryChart<'a> {
    pub window: Window,
    pub times: &'a [Micros],
    pub brokers: Vec<HistoryLine<'a>>,
    /// The even share at each time; NaN where the total is unknown.
    pub even_share: &'a [f64],
    /// Intervals in which no broker reported.
    pub gaps: &'a [Window],
    pub description: &'a str,
}

impl HistoryChart<'_> {
    /// Returns the ECharts option as JSON.
    pub fn to_json(&self) -> Option<String> {
        let time_axis = bottom_axis(&self.window.text(), &Omissions::default())
            .type_(AxisType::Time)
            .min(self.window.start.millis())
            .max(self.window.end.millis());
        let mut chart =
            single_grid_chart().x_axis(time_axis).y_axis(left_axis("")).legend(legend(0));
        for (index, broker) in self.brokers.iter().enumerate() {
            let values = broker.led.iter().map(|led| led.map(|led| led as f64));
            let stroke = LineStyle::new().width(if broker.stalls.is_empty() { 1.5 } else { 2.5 });
            chart = chart.series(self.line(broker.name, values, stroke, colour(index)));
        }
        if self.even_share.iter().any(|share| share.is_finite()) {
            let values = self.even_share.iter().map(|share| share.is_finite().then_some(*share));
            let stroke = LineStyle::new().width(1.0).type_(LineStyleType::Dashed);
            chart = chart.series(self.line("Even share", values, stroke, "var(--text-muted)"));
        }
        let mut option = to_option(&chart, self.description)?;
        let lines = option.get_mut("series")?.as_array_mut()?.iter_mut();
        lines.take(self.brokers.len()).enumerate().for_each(|(index, line)| dash_line(line, index));
        hatch(&mut option, self.gaps.iter().map(|gap| ("", *gap)).collect());
        push(&mut option, "markArea", json!({ "silent": true }), self.stall_bands());
        Some(option.to_string())
    }

    fn line(
        &self,
        name: &str,
        values: impl Iterator<Item = Option<f64>>,
        stroke: LineStyle,
        colour: &str,
    ) -> Line {
        let mut data: Vec<DataPoint> = Vec::new();
        let values: Vec<Option<f64>> = values.collect();
        let has_isolated_sample =
            !self.gaps.is_empty() || values.split(Option::is_none).any(|run| run.len() == 1);
        for (at, value) in self.times.iter().zip(values) {
            if self.gaps.iter().any(|gap| gap.end == *at) {
                data.push(point(Micros(at.0 - 1_000), None));
            }
            data.push(point(*at, value));
        }
        // Symbols no wider than the line show only where a sample is isolated.
        Line::new()
            .name(name)
            .symbol(Symbol::Circle)
            .symbol_size(2.0)
            .show_symbol(has_isolated_sample)
            .line_style(stroke.color(colour))
            .item_style(ItemStyle::new().color(colour))
            .data(data)
    }

    /// Overlapping stalls are all shaded, but only the first is labelled.
    fn stall_bands(&self) -> Vec<Value> {
        let mut stalls: Vec<(&str, &Stall)> = self
            .brokers
            .iter()
            .flat_map(|broker| broker.stalls.iter().map(|stall| (broker.name, stall)))
            .filter(|(_, stall)| stall.window.overlaps(self.window))
            .collect();
        stalls.sort_by_key(|(_, stall)| stall.window.start);
        let mut free_from = self.window.start;
        let band = |(name, stall): (&str, &Stall)| {
            let (tone, state) = match stall.judgement {
                Judgement::Blocked => ("var(--danger)", "blocked"),
                Judgement::Elevated | Judgement::Clean => ("var(--warning)", "elevated"),
            };
            let start = stall.window.start.max(self.window.start);
            // Padded, so that a single sample is visible.
            let end = stall.window.end.plus_secs(self.window.secs() / 300).min(self.window.end);
            let is_long =
                100 * (end.secs() - start.secs()) >= LABELLED_PERCENT * self.window.secs();
            let is_labelled = is_long && start >= free_from;
            if is_labelled {
                free_from = stall.window.end;
            }
            let from = json!({
                "name": format!("{name}\n{state}"),
                "xAxis": start.millis(),
                "itemStyle": { "color": tone, "opacity": 0.09 },
                "label": {
                    "show": is_labelled,
                    "color": tone,
                    "position": "insideBottom",
                    "lineHeight": 14,
                },
            });
            json!([from, { "xAxis": end.millis() }])
        };
        stalls.into_iter().map(band).collect()
    }
}
