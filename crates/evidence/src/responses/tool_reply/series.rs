//! Reads time series in these forms.
//!
//! | Form | Example |
//! |---|---|
//! | Prometheus's own | `{"metric": {"app": "a"}, "values": [[1798506000, "3"]]}` |
//! | Named samples | `{"labels": {"app": "a"}, "values": [{"timestamp": "1798506000.000", "value": 3}]}` |
//! | One sample | `{"labels": {"app": "a"}, "timestamp": "1798506000.000", "value": 3}` |
//! | Two lists | `{"label": "CPU", "timestamps": [1798506000000], "values": [3]}` |

use super::{Reader, status};
use crate::formats::json::Json;
use crate::reading::{Point, Reading, Series};
use crate::responses::prometheus::data::{self, build_reading, read_row};
use crate::values::number::Number;

struct Sample<'a> {
    time: &'a Json,
    value: &'a Json,
}

impl Reader {
    /// `None` unless each item is a series.
    pub(super) fn read_series(self, items: &[&Json]) -> Option<Reading> {
        // Single samples at different times are rows of a table.
        let instant = items.first()?.get("timestamp");
        let read = |item: &&Json| match item {
            _ if is_native(item) => read_row(*item),
            _ if item.get("timestamp") != instant => None,
            _ => self.build_series(item),
        };
        let mut reading = build_reading(items.iter().map(read).collect::<Option<_>>()?);
        let members = items.iter().flat_map(|item| item.entries());
        status::mark_partial(&mut reading, members.filter(|(key, _)| key == "statusCode"));
        Some(reading)
    }

    /// Reads a scalar without its envelope, such as `[1798506000, "3"]`.
    pub(super) fn read_scalar(self, items: &[&Json]) -> Option<Reading> {
        let [time @ Json::Number(_), value @ Json::Text(_)] = items else { return None };
        self.parse_time(time)?;
        data::read_result("scalar", &Json::List(vec![Json::clone(time), Json::clone(value)]))
    }

    /// The plain values beside the samples are labels too.
    fn build_series(self, item: &Json) -> Option<Series> {
        let mut points = Vec::new();
        for Sample { time, value } in list_samples(item)? {
            // A sample without a value is a gap.
            if *value != Json::Null {
                let value = Number::parse(&value.plain())?;
                points.push(Point { at: self.parse_time(time)?.at, value });
            }
        }
        let own = item.entries().iter().filter(|(key, value)| {
            matches!(value, Json::Text(_) | Json::Number(_) | Json::Bool(_))
                && !matches!(key.as_str(), "timestamp" | "value" | "statusCode")
        });
        let groups =
            ["labels", "metric", "dimensions", "tags"].into_iter().filter_map(|key| item.get(key));
        let labels = own.chain(groups.flat_map(Json::entries));
        let mut labels: Vec<_> =
            labels.map(|(name, value)| (name.clone(), value.plain())).collect();
        labels.sort_by_key(|(name, _)| name != "__name__");
        Some(Series::new(labels, points, 0))
    }
}

pub(super) fn is_series(item: &Json) -> bool {
    is_native(item) || list_samples(item).is_some()
}

fn is_native(item: &Json) -> bool {
    item.entries().len() == 2
        && item.get("metric").is_some()
        && item.get("values").or(item.get("value")).is_some()
}

fn list_samples(item: &Json) -> Option<Vec<Sample<'_>>> {
    if let Some(Json::List(times)) = item.get("timestamps") {
        let values = item.get("values")?.items();
        let samples = times.iter().zip(values).map(|(time, value)| Sample { time, value });
        return (times.len() == values.len()).then(|| samples.collect());
    }
    // An empty list called `values` could hold anything.
    let values = item.get("values").filter(|values| !values.items().is_empty());
    match values.or(item.get("datapoints")) {
        Some(Json::List(samples)) => samples.iter().map(|sample| to_sample(sample, 2)).collect(),
        _ => item.get("labels").and(to_sample(item, 3)).map(|sample| vec![sample]),
    }
}

/// `None` unless the object has a timestamp, a value and exactly `size` members. A sample would
/// lose any further members.
fn to_sample(object: &Json, size: usize) -> Option<Sample<'_>> {
    let sample = Sample { time: object.get("timestamp")?, value: object.get("value")? };
    (object.entries().len() == size).then_some(sample)
}

/// Reads the `resultType` and the `result` of a Prometheus response. An empty result needs no type.
pub(super) fn read_result(kind: &Json, result: &Json) -> Option<Reading> {
    match kind.text()? {
        "" if result.items().is_empty() => data::read_result("vector", result),
        kind => data::read_result(kind, result),
    }
}
