//! Overlays for time charts: intervals without samples, and timeline annotations.
//!
//! These edit the serialized option, because charming cannot style mark areas individually.

use super::{MAX_SERIES, Micros, Series, Window};
use ledger::id::AnyId;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Per series.
const MAX_CROSSES: usize = 50;

/// The typical length of the time axis.
const AXIS_WIDTH_PX: i64 = 750;

const CHARACTER_WIDTH_PX: usize = 7;

/// A timeline item that cites the chart's evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Annotation {
    pub id: AnyId,
    pub at: Micros,
    /// The end, if the item is a time span.
    pub until: Option<Micros>,
    /// The display name of the annotated series; may be empty.
    pub series: String,
}

/// Hatches the intervals in which no series has a sample. A gap in only some series is not hatched.
pub(super) fn hatch_gaps(
    option: &mut Value,
    series: &[Series],
    window: Window,
    step_secs: Option<u32>,
) {
    let Some(step_us) = step_secs.map(|secs| i64::from(secs) * 1_000_000) else { return };
    // Sentinels, so that gaps at either end of the window are found too.
    let mut times = vec![window.start.0 - step_us, window.end.0 + step_us];
    times.extend(series.iter().flat_map(|one| &one.points).map(|point| point.at.0));
    times.sort_unstable();
    times.dedup();
    let is_gap = |pair: &&[i64]| matches!(pair, [from, to] if (to - from) * 2 > step_us * 5);
    let areas = times.windows(2).filter(is_gap).filter_map(|pair| {
        let (start, end) =
            (Micros(*pair.first()?).max(window.start), Micros(*pair.last()?).min(window.end));
        Some(("no sample", Window { start, end }))
    });
    hatch(option, areas.collect());
}

/// Hatches and labels each interval.
pub(super) fn hatch(option: &mut Value, intervals: Vec<(&str, Window)>) {
    let area = |(name, window): (&str, Window)| {
        let style = json!({ "color": "hatch" });
        let label =
            json!({ "show": true, "color": "var(--text-secondary)", "position": "insideTop" });
        json!([{ "name": name, "xAxis": window.start.millis(), "itemStyle": style, "label": label }, { "xAxis": window.end.millis() }])
    };
    push(option, "markArea", json!({ "silent": true }), intervals.into_iter().map(area).collect());
}

/// Draws a cross at the start of each run of NaN or infinite samples.
pub(super) fn mark_not_finite(option: &mut Value, series: &[Series]) {
    let is_finite = |one: &Series, position: usize| {
        one.points.get(position).is_some_and(|point| point.value.value().is_finite())
    };
    for (index, one) in series.iter().enumerate().take(MAX_SERIES) {
        let begins = |position: &usize| {
            !is_finite(one, *position) && (*position == 0 || is_finite(one, *position - 1))
        };
        let crosses =
            (0..one.points.len()).filter(begins).take(MAX_CROSSES).filter_map(|position| {
                let at = one.points.get(position)?.at;
                Some(json!({ "name": "NaN or infinite", "xAxis": at.millis(), "y": "78%" }))
            });
        let colour = option.pointer(&format!("/series/{index}/itemStyle/color")).cloned();
        let style = json!({
            "silent": true, "symbol": "path://M0,0L8,8M8,0L0,8", "symbolSize": 8, "label": { "show": false },
            "itemStyle": { "color": "none", "borderColor": colour, "borderWidth": 1.5 }
        });
        push_to_series(option, index, "markPoint", style, crosses.collect());
    }
}

/// Adds annotations to a time chart: a line for an instant, a band for a span and a ring around an
/// annotated sample. The caption mentions the `omitted` ones. Other charts are unchanged.
pub fn with_annotations(option: String, annotations: &[Annotation], omitted: usize) -> String {
    if annotations.is_empty() {
        return option;
    }
    let Ok(mut value) = serde_json::from_str::<Value>(&option) else { return option };
    if value.pointer("/xAxis/type").and_then(Value::as_str) != Some("time") {
        return option;
    }
    let end = |name: &str| value.pointer(name).and_then(Value::as_i64);
    let (Some(min), Some(max)) = (end("/xAxis/min"), end("/xAxis/max")) else { return option };
    let labels = labels(annotations, min, max);
    let label = |id: AnyId| json!({ "show": labels.contains_key(&id), "formatter": labels.get(&id), "color": "var(--text)" });
    let points = annotations.iter().filter(|annotation| annotation.until.is_none());
    let lines = points
        .map(|annotation| json!({ "name": annotation.id.to_string(), "xAxis": annotation.at.millis(), "label": label(annotation.id) }))
        .collect();
    let style = json!({ "silent": true, "symbol": ["none", "none"], "lineStyle": { "color": "var(--text-muted)", "type": "dashed", "width": 1 } });
    push(&mut value, "markLine", style, lines);
    let spans = annotations.iter().filter_map(|annotation| {
        let style = json!({ "color": "var(--accent)", "opacity": 0.12 });
        let from = json!({ "name": annotation.id.to_string(), "xAxis": annotation.at.millis(), "itemStyle": style, "label": label(annotation.id) });
        Some(json!([from, { "xAxis": annotation.until?.millis() }]))
    });
    let spans = spans.collect();
    push(&mut value, "markArea", json!({ "silent": true }), spans);
    for annotation in annotations {
        circle_sample(&mut value, annotation);
    }
    if omitted > 0
        && let Some(Value::String(caption)) = value.pointer_mut("/xAxis/name")
    {
        let before = if caption.contains("; not drawn: ") { ", " } else { "; not drawn: " };
        caption.push_str(&format!(
            "{before}{omitted} further {}",
            if omitted == 1 { "mark" } else { "marks" }
        ));
    }
    value.to_string()
}

/// Lays out annotation labels. Overlapping labels are merged into the first one.
fn labels(annotations: &[Annotation], min: i64, max: i64) -> BTreeMap<AnyId, String> {
    // Pixels from the start of the axis. A span is labelled at its midpoint.
    let position = |annotation: &Annotation| {
        let [from, until] = [annotation.at, annotation.until.unwrap_or(annotation.at)]
            .map(|at| at.millis().max(min).min(max));
        usize::try_from(((from + until) / 2 - min) * AXIS_WIDTH_PX / (max - min).max(1))
            .unwrap_or(0)
    };
    let is_visible = |annotation: &&Annotation| {
        annotation.until.unwrap_or(annotation.at).millis() >= min && annotation.at.millis() <= max
    };
    let mut marks: Vec<(usize, AnyId)> = annotations
        .iter()
        .filter(is_visible)
        .map(|annotation| (position(annotation), annotation.id))
        .collect();
    marks.sort_unstable();
    let mut labels: Vec<(usize, AnyId, String)> = Vec::new();
    for (mut position, mut first) in marks {
        let mut ids = first.to_string();
        // Labels are centred on their marks and stay half a character apart.
        while let Some((before, id, others)) = labels.pop_if(|(before, _, others)| {
            position - *before < (others.len() + ids.len() + 1) * CHARACTER_WIDTH_PX / 2
        }) {
            (position, first, ids) = (before, id, format!("{others}, {ids}"));
        }
        labels.push((position, first, ids));
    }
    labels.into_iter().map(|(_, id, ids)| (id, ids)).collect()
}

/// Circles the annotated sample, if the chart includes it.
fn circle_sample(option: &mut Value, annotation: &Annotation) {
    let Some(all) = option.get("series").and_then(Value::as_array) else { return };
    let is_named =
        |one: &&Value| one.get("name").and_then(Value::as_str) == Some(annotation.series.as_str());
    let is_annotated = |sample: &&Value| {
        sample.get(0) == Some(&json!(annotation.at.millis()))
            && sample.get(1).is_some_and(Value::is_number)
    };
    let sample_of = |one: &Value| one.get("data")?.as_array()?.iter().find(is_annotated).cloned();
    let found = all
        .iter()
        .enumerate()
        .find(|(_, one)| is_named(one))
        .and_then(|(index, one)| Some((index, sample_of(one)?)));
    let Some((index, sample)) = found else { return };
    let style = json!({ "color": "none", "borderColor": "var(--accent)", "borderWidth": 1.5 });
    let mark = json!({
        "name": annotation.id.to_string(), "coord": sample, "symbol": "circle", "symbolSize": 10, "itemStyle": style, "label": { "show": false }
    });
    push_to_series(option, index, "markPoint", json!({ "silent": true }), vec![mark]);
}

/// Overrides the range of the time axis, so that several charts can be aligned.
pub fn with_time_range(option: String, range: Option<Window>) -> String {
    let Some(range) = range else { return option };
    let Ok(mut value) = serde_json::from_str::<Value>(&option) else { return option };
    let Some(axis) = value
        .pointer_mut("/xAxis")
        .and_then(Value::as_object_mut)
        .filter(|axis| axis.get("type") == Some(&json!("time")))
    else {
        return option;
    };
    axis.insert("min".to_owned(), json!(range.start.millis()));
    axis.insert("max".to_owned(), json!(range.end.millis()));
    value.to_string()
}

/// Appends marks to the first series.
pub(super) fn push(option: &mut Value, kind: &str, style: Value, marks: Vec<Value>) {
    push_to_series(option, 0, kind, style, marks);
}

fn push_to_series(
    option: &mut Value,
    index: usize,
    kind: &str,
    style: Value,
    mut marks: Vec<Value>,
) {
    let series =
        option.get_mut("series").and_then(|all| all.get_mut(index)).and_then(Value::as_object_mut);
    let Some(series) = series.filter(|_| !marks.is_empty()) else { return };
    let mark = series.entry(kind).or_insert(style);
    match mark.get_mut("data").and_then(Value::as_array_mut) {
        Some(data) => data.append(&mut marks),
        None => {
            if let Some(mark) = mark.as_object_mut() {
                mark.insert("data".to_owned(), Value::Array(marks));
            }
        }
    }
}
