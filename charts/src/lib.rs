//! Charts: pure functions from what a source said to an ECharts option, made with charming.
//!
//! A chart never shows what is not there: a gap stays a gap, NaN and infinities are left out and counted below the axis, and so is
//! whatever found no room. Colours are names of the style sheet, so one option serves both themes and the printer.

mod across;
mod bars;
mod compat;
mod effect;
mod leadership;
mod lines;
mod ranking;

pub use across::{Noted, on_clock, with_noted};
pub use compat::leadership_json;
pub use effect::{EffectChart, Side, as_small, effect_json};
pub use leadership::distribution_json;
pub use ranking::{BrokerChart, Mark, RankingRow, broker_json, ranking_json};

use charming::Chart;
use charming::component::{Axis, Grid};
use charming::datatype::CompositeValue;
use charming::element::{
    AxisLabel, AxisType, Label, LineStyle, MarkLine, MarkLineData, MarkLineVariant, NameLocation, SplitLine, Symbol, TextStyle, Tooltip,
    Trigger,
};
use evidence::promql;
use evidence::query::{Ask, Query};
use evidence::reading::{Data, Series};
use evidence::time::{Micros, Window};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The most series a chart draws.
pub const MAX_SERIES: usize = 200;

/// The most points of all series together: more would not be smooth.
const POINTS: usize = 40_000;

/// The most bars a chart draws.
pub const MAX_BARS: usize = 20;

/// The width a chart is reduced for, in pixels.
const WIDTH: usize = 900;

/// The colours of the style sheet. With the six dashes of lines they tell 30 series apart; the table has them all.
const COLOURS: [&str; 10] = [
    "var(--series-1)",
    "var(--series-2)",
    "var(--series-3)",
    "var(--series-4)",
    "var(--series-5)",
    "var(--series-6)",
    "var(--series-7)",
    "var(--series-8)",
    "var(--series-9)",
    "var(--series-10)",
];
/// Of different metrics at most so many are drawn in one chart: more have no scale in common.
const METRICS: usize = 3;

/// Whether drawing helps to read an answer.
pub fn has_chart(data: &Data) -> bool {
    match data {
        Data::Series { series } => (series.len() > 1 || series.iter().any(|one| one.points.len() > 1)) && !is_mixed(series),
        Data::Table(table) => bars::drawn_columns(table).is_some(),
        Data::Nothing | Data::Total(_) | Data::Lines { .. } | Data::Names { .. } | Data::Text { .. } => false,
    }
}

/// What a chart of an answer is drawn by, beside the data.
#[derive(Clone, Copy)]
pub struct Asked<'a> {
    /// What was asked.
    pub query: &'a Query,
    /// The step that was asked for: what lies further apart is a gap.
    pub step_secs: Option<u32>,
    /// The end of the window that was not answered.
    pub unanswered: Option<Window>,
    /// The part of the window that is looked at: it has as many points as the whole would have.
    pub near: Option<Window>,
    /// The unit of the numbers; may be empty.
    pub unit: &'a str,
    /// The sentence for people who can't see the chart.
    pub description: &'a str,
}

/// The ECharts option of an answer as JSON; none where drawing does not help. Its field `thinned` is there where a part of the window would
/// show more.
pub fn chart_json(data: &Data, asked: &Asked<'_>) -> Option<String> {
    let chart = match data {
        Data::Series { .. } if !has_chart(data) => None,
        Data::Series { series } if is_instant(series) => bars::instant_chart(series, asked),
        Data::Series { series } => Some(lines::series_chart(series, asked)),
        Data::Table(table) => bars::table_chart(table, asked),
        _ => None,
    }?;
    let mut option = completed(&chart, asked.description)?;
    if let Data::Series { series } = data
        && !is_instant(series)
    {
        lines::dash(&mut option);
        let window = asked.query.window;
        if !promql::leaves_out(asked.query.ask.text()) {
            let end = asked.unanswered.map_or(window.end, |left| left.start);
            across::hatch_silence(&mut option, series, Window { end, ..window }, asked.step_secs);
        }
        if let Some(left) = asked.unanswered {
            across::hatch(&mut option, vec![("not answered", left)]);
        }
        across::mark_not_finite(&mut option, series);
        if let Some(option) = option.as_object_mut().filter(|_| lines::thinned_secs(series, None).is_some()) {
            option.insert("thinned".to_owned(), json!(true));
        }
    }
    Some(option.to_string())
}

/// The option of a chart as JSON. charming has no field for the sentence, for the plain colour of an axis' line, and for labels that give way
/// to each other: these are put into it.
fn finished(chart: &Chart, description: &str) -> Option<String> {
    completed(chart, description).map(|option| option.to_string())
}

fn completed(chart: &Chart, description: &str) -> Option<Value> {
    let mut option = serde_json::to_value(chart).ok()?;
    if let Some(option) = option.as_object_mut() {
        option.insert("aria".to_owned(), json!({ "enabled": true, "label": { "description": description } }));
    }
    for side in ["xAxis", "yAxis"] {
        let axes = match option.get_mut(side) {
            Some(Value::Array(axes)) => axes.as_mut_slice(),
            Some(axis) => std::slice::from_mut(axis),
            None => &mut [],
        };
        for axis in axes.iter_mut().filter_map(Value::as_object_mut) {
            axis.insert("axisLine".to_owned(), json!({ "lineStyle": { "color": "var(--rule-2)" } }));
            // Times would run into each other on a narrow screen.
            if let Some(label) = axis.get_mut("axisLabel").and_then(Value::as_object_mut) {
                label.insert("hideOverlap".to_owned(), json!(true));
            }
        }
    }
    Some(option)
}

/// Series of many metrics, as an expression over names finds them.
fn is_mixed(series: &[Series]) -> bool {
    let mut names: Vec<&str> = Vec::new();
    series.iter().filter_map(|one| one.label("__name__")).any(|name| {
        if !names.contains(&name) {
            names.push(name);
        }
        names.len() > METRICS
    })
}

/// Several series of one point each: an instant answer.
fn is_instant(series: &[Series]) -> bool {
    series.len() > 1 && series.iter().all(|one| one.points.len() <= 1)
}

/// What every chart shares: its paper, no motion, a tooltip.
fn paper() -> Chart {
    Chart::new().animation(false).tooltip(Tooltip::new().trigger(Trigger::Axis))
}

/// The paper of a chart with one field.
fn base() -> Chart {
    paper().grid(Grid::new().left(8).right(24).top(32).bottom(28).contain_label(true))
}

/// An axis in the colours of the page.
fn axis(name: &str) -> Axis {
    Axis::new()
        .name(name)
        .name_text_style(TextStyle::new().color("var(--ink-2)"))
        .axis_label(AxisLabel::new().color("var(--ink-2)"))
        .split_line(SplitLine::new().line_style(LineStyle::new().color("var(--rule)")))
}

/// The axis of values on the left: its name begins there, or a long one would be cut.
fn left_axis(name: &str) -> Axis {
    axis(name).name_text_style(TextStyle::new().color("var(--ink-2)").align("left")).type_(AxisType::Value)
}

/// What was asked for: the window, and the step where there is one.
fn asked_for(window: Window, step_secs: Option<u32>) -> String {
    let step = step_secs.map_or_else(String::new, |secs| format!(", a point every {secs} s"));
    format!("{}{step}", window.text())
}

/// When the numbers of an answer are of; empty where the query says so itself.
fn when(query: &Query) -> String {
    match &query.ask {
        Ask::PromqlInstant { .. } => format!("{} UTC", query.window.end.day_time()),
        Ask::QueryDsl { time_field, .. } | Ask::Esql { time_field, .. } if time_field.is_empty() => String::new(),
        _ => query.window.text(),
    }
}

/// The axis below a chart: its name says what was left out.
fn bottom_axis(name: &str, left_out: &LeftOut) -> Axis {
    axis(&left_out.below(name)).name_location(NameLocation::Middle).name_gap(28)
}

/// What a chart does not show.
#[derive(Default)]
struct LeftOut {
    /// Samples that are NaN or infinite.
    not_finite: usize,
    /// These have no mark in the chart.
    unmarked: bool,
    /// Series, rows or bars beyond the limit.
    further: usize,
    /// What those are called.
    of: &'static str,
}

impl LeftOut {
    /// The name of the axis, with what is not drawn after it.
    fn below(&self, name: &str) -> String {
        let mut parts = Vec::new();
        match (self.not_finite, self.unmarked) {
            (0, _) => {}
            (1, true) => parts.push("1 value that is NaN or infinite".to_owned()),
            (1, false) => parts.push("1 sample that is NaN or infinite, at \u{d7}".to_owned()),
            (count, true) => parts.push(format!("{count} values that are NaN or infinite")),
            (count, false) => parts.push(format!("{count} samples that are NaN or infinite, from \u{d7} on")),
        }
        if self.further > 0 {
            parts.push(format!("{} further {}", self.further, self.of));
        }
        match (name.is_empty(), parts.is_empty()) {
            (_, true) => name.to_owned(),
            (true, false) => format!("not drawn: {}", parts.join(", ")),
            (false, false) => format!("{name}; not drawn: {}", parts.join(", ")),
        }
    }
}

/// A line across a chart at a place of its lower axis, with its name at the end.
fn mark_line(name: &str, at: impl Into<CompositeValue>, stroke: LineStyle) -> MarkLine {
    let label = Label::new().show(true).formatter(name).color("var(--ink-2)");
    let data = MarkLineData::new().name(name).x_axis(at).label(label);
    MarkLine::new().silent(true).symbol(vec![Symbol::None]).line_style(stroke.width(1.5)).data(vec![MarkLineVariant::Simple(data)])
}

/// The colour of the n-th series.
fn colour(index: usize) -> &'static str {
    COLOURS.get(index % COLOURS.len()).copied().unwrap_or("var(--series-1)")
}

/// What tells the series apart, one name each: the labels that are not the same everywhere.
pub fn telling_names<'a>(series: impl IntoIterator<Item = &'a Series> + Clone) -> Vec<String> {
    let differs = |key: &str| {
        let mut values = series.clone().into_iter().map(|one| one.label(key));
        let first = values.next().flatten();
        values.any(|value| value != first)
    };
    let keys: BTreeSet<&str> = series.clone().into_iter().flat_map(|one| &one.labels).map(|(key, _)| key.as_str()).collect();
    let differing: BTreeSet<&str> = keys.into_iter().filter(|key| differs(key)).collect();
    let name = |one: &Series| {
        let telling = one.labels.iter().filter(|(key, _)| differing.contains(key.as_str()));
        let telling: Vec<&str> = telling.map(|(_, value)| value.as_str()).collect();
        if telling.is_empty() { one.name() } else { telling.join(", ") }
    };
    series.clone().into_iter().map(name).collect()
}

#[cfg(test)]
mod tests;
