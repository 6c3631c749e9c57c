//! A metric before and after an action, on one clock.

use super::across::{hatch_silence, mark_not_finite, push};
use super::lines::{dash_line, legend, line};
use super::{LeftOut, WIDTH, asked_for, base, bottom_axis, colour, completed, left_axis, mark_line, telling_names};
use charming::element::{AxisType, LineStyle, LineStyleType};
use evidence::reading::Series;
use evidence::reduce::is_one;
use evidence::time::{Micros, Window};
use ledger::event::Direction;
use serde_json::{Value, json};

/// One window of the metric.
pub struct Side<'a> {
    /// What was asked for.
    pub window: Window,
    /// What came.
    pub series: &'a [Series],
}

/// What the chart of an effect shows.
pub struct EffectChart<'a> {
    /// Until the action.
    pub before: Side<'a>,
    /// From when it has settled.
    pub after: Side<'a>,
    /// When the action was done.
    pub done: Micros,
    /// The least and the greatest value before: what moves between them is noise. None with several series, each of which has its own.
    pub noise: Option<(f64, f64)>,
    /// Where it was predicted to move.
    pub expected: Option<Direction>,
    /// The unit of the metric; may be empty.
    pub unit: &'a str,
    /// The step that was asked for.
    pub step_secs: Option<u32>,
    /// The query leaves out what does not match: silence is no gap then.
    pub leaves_out: bool,
    /// The sentence for people who can't see it.
    pub description: &'a str,
}

/// Draws both windows over the time between them, the range of the values before as a band, and the action as a line.
///
/// The ECharts option as JSON; none where neither window has a number.
pub fn effect_json(effect: &EffectChart<'_>) -> Option<String> {
    let (before, after) = (&effect.before, &effect.after);
    let all = || before.series.iter().chain(after.series);
    let values = || all().flat_map(|one| &one.points).map(|point| point.value.value());
    if !values().any(f64::is_finite) {
        return None;
    }
    let left_out = LeftOut { not_finite: values().filter(|value| !value.is_finite()).count(), ..LeftOut::default() };
    let (start, end) = (before.window.start.min(effect.done), after.window.end);
    let below = format!("{} against {}", before.window.text(), asked_for(after.window, effect.step_secs));
    let bottom = bottom_axis(&below, &left_out).type_(AxisType::Time).min(start.millis()).max(end.millis());
    let done = match effect.expected {
        Some(Direction::Up) => "done; expected to rise",
        Some(Direction::Down) => "done; expected to fall",
        None => "done",
    };
    let done = mark_line(done, effect.done.millis(), LineStyle::new().color("var(--accent)").type_(LineStyleType::Solid));
    let is_one = is_one(before.series, after.series);
    let mut chart = base().x_axis(bottom).y_axis(left_axis(effect.unit));
    if !is_one {
        chart = chart.legend(legend(60));
    }
    let names = telling_names(all());
    // The name of each line, and whose colour and dash it has: of several series each keeps its own from one window to the other.
    let looks = names.iter().enumerate().map(|(place, name)| match (is_one, place < before.series.len()) {
        (false, _) => (name.as_str(), names.iter().position(|other| other == name).unwrap_or(place)),
        (true, true) => ("before", 2),
        (true, false) => ("after", 0),
    });
    let looks: Vec<(&str, usize)> = looks.collect();
    for (place, (series, (name, look))) in all().zip(&looks).enumerate() {
        let stroke = LineStyle::new().color(colour(*look)).width(1.5);
        let line = line(name, series, (WIDTH, effect.step_secs), stroke, colour(*look));
        chart = chart.series(if place == 0 { line.mark_line(done.clone()) } else { line });
    }
    let mut option = completed(&chart, effect.description)?;
    if let Some(lines) = option.get_mut("series").and_then(Value::as_array_mut) {
        lines.iter_mut().zip(&looks).for_each(|(line, (_, look))| dash_line(line, *look));
    }
    let greatest = values().filter(|value| value.is_finite()).fold(f64::MIN, f64::max);
    push(&mut option, "markArea", json!({ "silent": true }), areas(effect, greatest));
    for side in [before, after].into_iter().filter(|_| !effect.leaves_out) {
        hatch_silence(&mut option, side.series, side.window, effect.step_secs);
    }
    mark_not_finite(&mut option, &[before.series, after.series].concat());
    Some(option.to_string())
}

/// With more lines than this a small chart has no bands: they would cover each other.
const BANDED: usize = 3;

/// Makes a chart of time one of several small ones: its legend and the words below it have no room there. The range of each line in the
/// window before an action becomes a band in its colour.
pub fn as_small(option: String, before: Option<Window>) -> String {
    let Ok(mut value) = serde_json::from_str::<Value>(&option) else { return option };
    let lines = value.get("series").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    let bands = match before {
        Some(before) if lines.len() <= BANDED => lines.iter().filter_map(|line| band(line, before)).collect(),
        _ => Vec::new(),
    };
    push(&mut value, "markArea", json!({ "silent": true }), bands);
    if let Some(value) = value.as_object_mut() {
        value.remove("legend");
        value.insert("grid".to_owned(), json!({ "left": 4, "right": 10, "top": 26, "bottom": 4, "containLabel": true }));
    }
    for (axis, parts) in [("xAxis", 3), ("yAxis", 2)] {
        if let Some(axis) = value.get_mut(axis).and_then(Value::as_object_mut) {
            axis.insert("splitNumber".to_owned(), json!(parts));
        }
    }
    if let Some(below) = value.get_mut("xAxis").and_then(Value::as_object_mut) {
        below.remove("name");
    }
    value.to_string()
}

/// The range of a line within a window; none where it has no number there.
fn band(line: &Value, window: Window) -> Option<Value> {
    let inside = |at: i64| window.start.millis() <= at && at <= window.end.millis();
    let samples = line.get("data")?.as_array()?.iter().filter(|sample| sample.get(0).and_then(Value::as_i64).is_some_and(inside));
    let values = samples.filter_map(|sample| sample.get(1)?.as_f64());
    let (low, high) = values.fold((f64::MAX, f64::MIN), |(low, high), value| (low.min(value), high.max(value)));
    let look = json!({ "color": line.pointer("/itemStyle/color"), "opacity": 0.15 });
    (low <= high).then(|| json!([{ "yAxis": low, "itemStyle": look }, { "yAxis": high }]))
}

/// The range before, and the time that the action was given to settle.
fn areas(effect: &EffectChart<'_>, greatest: f64) -> Vec<Value> {
    let area = |axis: &str, [from, to]: [Value; 2], (name, position): (&str, Value), opacity: f64| {
        let label = json!({ "show": true, "color": "var(--ink-2)", "position": position });
        let look = json!({ "color": "var(--hatch)", "opacity": opacity });
        json!([{ "name": name, axis: from, "itemStyle": look, "label": label }, { axis: to }])
    };
    let noise = effect.noise.map(|(low, high)| {
        // Outside the band at its left end, where no line can run, on the side with more room.
        let position = if greatest - high >= low { json!([4, -16]) } else { json!([4, "100%"]) };
        area("yAxis", [json!(low), json!(high)], ("range before", position), 0.25)
    });
    let settled = effect.after.window.start;
    let span = [json!(effect.done.millis()), json!(settled.millis())];
    let settling = (effect.done < settled).then(|| area("xAxis", span, ("settling", json!("insideTop")), 0.12));
    noise.into_iter().chain(settling).collect()
}
