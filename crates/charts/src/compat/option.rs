//! Reads an ECharts option as far as the released functions need it.

use crate::echarts::NO_DATA;
use crate::model::{
    BarPlot, Chart, Line, LineKind, MarkerKind, Panel, Plot, Row, TimeMarker, TimePlot,
};
use evidence::time::{Micros, Window};
use serde::Deserialize;
use serde_json::Value;

pub(super) fn parse(option: &str) -> Option<Chart> {
    Some(read(&serde_json::from_str(option).ok()?))
}

/// Writes only what `change` changes, so that the parts that were not read stay.
pub(super) fn edit(option: String, change: impl FnOnce(Chart) -> Chart) -> String {
    let Ok(mut value) = serde_json::from_str::<Value>(&option) else { return option };
    let mut chart = read(&value);
    if let Plot::Time(plot) = &mut chart.plot {
        // These share a list with the bands, which are not read.
        plot.markers.retain(|marker| marker.until.is_none());
    }
    let (before, after) = (chart.to_option(), change(chart).to_option());
    patch(&mut value, &before, &after);
    if before == after { option } else { value.to_string() }
}

fn patch(target: &mut Value, before: &Value, after: &Value) {
    match (target, after) {
        _ if before == after => {}
        (Value::Object(target), Value::Object(after)) => {
            target.retain(|key, _| after.contains_key(key) || before.get(key).is_none());
            for (key, new) in after.iter().filter(|(key, new)| before.get(key) != Some(*new)) {
                let old = before.get(key).unwrap_or(&Value::Null);
                patch(target.entry(key).or_insert(Value::Null), old, new);
            }
        }
        (Value::Array(target), Value::Array(after)) => {
            let before = list(before, "");
            for (target, (old, new)) in target.iter_mut().zip(before.iter().zip(after)) {
                patch(target, old, new);
            }
            target.extend(after.iter().skip(before.len()).cloned());
        }
        (target, _) => *target = after.clone(),
    }
}

fn read(option: &Value) -> Chart {
    let plot = match text(option, "/xAxis/type") {
        "time" => Plot::Time(read_time_plot(option)),
        _ => Plot::Bars(read_bar_plot(option)),
    };
    let omissions = option.get("omitted").and_then(|counts| Deserialize::deserialize(counts).ok());
    let chart = Chart::new(plot, text(option, "/unit"), text(option, "/aria/label/description"));
    Chart { omissions: omissions.unwrap_or_default(), ..chart }
}

fn read_time_plot(option: &Value) -> TimePlot {
    let [start, end] = ["/xAxis/min", "/xAxis/max"].map(|end| {
        Micros(option.pointer(end).and_then(Value::as_i64).unwrap_or(0).saturating_mul(1_000))
    });
    let kind = match text(option, "/series/0/markLine/lineStyle/type") {
        "solid" => MarkerKind::Action,
        _ => MarkerKind::Entry,
    };
    let read_marker = |mark: &Value| {
        let start = mark.get(0).unwrap_or(mark);
        Some(TimeMarker {
            name: text(start, "/name").to_owned(),
            label: start.pointer("/label/formatter")?.as_str()?.to_owned(),
            at: start.get("xAxis")?.as_i64()?,
            until: mark.pointer("/1/xAxis").and_then(Value::as_i64),
            is_change: start.get("isChange") == Some(&Value::Bool(true)),
            kind,
        })
    };
    let marks = ["/series/0/markLine/data", "/series/0/markArea/data"].map(|at| list(option, at));
    let lines = list(option, "/series").iter().map(read_line).collect();
    let caption = option.get("caption").or(option.pointer("/xAxis/name"));
    let caption = caption.and_then(Value::as_str).unwrap_or_default().to_owned();
    TimePlot {
        markers: marks.into_iter().flatten().filter_map(read_marker).collect(),
        has_legend: option.get("legend").is_some(),
        ..TimePlot::new(Window { start, end }, caption, lines)
    }
}

fn read_line(series: &Value) -> Line {
    let read_point = |point: &Value| Some((point.get(0)?.as_i64()?, point.get(1)?.as_f64()));
    let points = list(series, "/data").iter().map(|point| read_point(point).unwrap_or_default());
    let marks = list(series, "/markPoint/data").iter();
    Line {
        display_name: series.get("displayName").and_then(Value::as_str).map(str::to_owned),
        colour: text(series, "/itemStyle/color").to_owned(),
        kind: match (text(series, "/type"), text(series, "/lineStyle/type")) {
            ("bar", _) => LineKind::Bars,
            (_, "dashed") => LineKind::Reference,
            _ => LineKind::Measured,
        },
        crosses: marks.filter_map(|mark| mark.get("xAxis")?.as_i64()).collect(),
        ..Line::new(text(series, "/name"), 0, points.collect())
    }
}

fn read_bar_plot(option: &Value) -> BarPlot {
    let names = ["/yAxis/data", "/yAxis/0/data"].into_iter().flat_map(|at| list(option, at));
    let rows = names.map(|name| text(name, "").trim_end_matches(NO_DATA).to_owned());
    let read_panel = |series: &Value| {
        let values = list(series, "/data").iter().map(|bar| bar.get("value").unwrap_or(bar));
        Panel::new(text(series, "/name"), values.map(Value::as_f64))
    };
    BarPlot {
        rows: rows.map(|name| Row { name, ..Row::default() }).collect(),
        panels: list(option, "/series").iter().map(read_panel).collect(),
        is_ranking: false,
    }
}

fn text<'a>(value: &'a Value, pointer: &str) -> &'a str {
    value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

fn list<'a>(value: &'a Value, pointer: &str) -> &'a [Value] {
    value.pointer(pointer).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}
