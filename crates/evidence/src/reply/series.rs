//! Reads time series, and passes them to the reader of Prometheus's responses.
//!
//! | Form | Example |
//! |---|---|
//! | Prometheus's own | `{"metric": {"app": "a"}, "values": [[1798506000, "3"]]}` |
//! | Named samples | `{"labels": {"app": "a"}, "values": [{"timestamp": "1798506000.000", "value": 3}]}` |
//! | One sample | `{"labels": {"app": "a"}, "timestamp": "1798506000.000", "value": 3}` |
//! | Two lists | `{"label": "CPU", "timestamps": [1798506000000], "values": [3]}` |

use super::{Reader, status};
use crate::json::Json;
use crate::number::Number;
use crate::prometheus::{self, Endpoint};
use crate::reading::{Data, Reading};
use std::fmt::Display;

struct Sample<'a> {
    time: &'a Json,
    value: &'a Json,
}

impl Reader {
    /// `None` unless each item is a series.
    pub(super) fn read_series(self, items: &[&Json]) -> Option<Reading> {
        // Single samples at different times are rows of a table.
        let instant = items.first()?.get("timestamp");
        let write = |item: &&Json| match item {
            _ if is_native(item) => Some(item.to_string()),
            _ if item.get("timestamp") != instant => None,
            _ => self.write_series(item),
        };
        let series: Vec<String> = items.iter().map(write).collect::<Option<_>>()?;
        let mut reading = read_result("\"matrix\"", format!("[{}]", series.join(",")))?;
        let members = items.iter().flat_map(|item| item.entries());
        status::mark_partial(&mut reading, members.filter(|(key, _)| key == "statusCode"));
        Some(reading)
    }

    /// Reads a scalar without its envelope, such as `[1798506000, "3"]`.
    pub(super) fn read_scalar(self, items: &[&Json]) -> Option<Reading> {
        let [time @ Json::Number(_), value @ Json::Text(_)] = items else { return None };
        self.parse_time(time)?;
        read_result("\"scalar\"", format!("[{time},{value}]"))
    }

    /// Writes a series as Prometheus does. The plain values beside its samples are labels too.
    fn write_series(self, item: &Json) -> Option<String> {
        let mut points = Vec::new();
        for Sample { time, value } in list_samples(item)? {
            // A sample without a value is a gap.
            if *value != Json::Null {
                let number = Number::parse(&value.plain())?;
                points.push((self.parse_time(time)?.at, number.text().to_owned()));
            }
        }
        points.sort_by_key(|(at, _)| *at);
        let points =
            points.iter().map(|(at, value)| format!("[{},\"{value}\"]", at.0 as f64 / 1e6));
        let points: Vec<String> = points.collect();
        let own = item.entries().iter().filter(|(key, value)| {
            matches!(value, Json::Text(_) | Json::Number(_) | Json::Bool(_))
                && !matches!(key.as_str(), "timestamp" | "value" | "statusCode")
        });
        let groups =
            ["labels", "metric", "dimensions", "tags"].into_iter().filter_map(|key| item.get(key));
        let labels = own.chain(groups.flat_map(Json::entries));
        let labels = Json::Object(
            labels.map(|(name, value)| (name.clone(), Json::Text(value.plain()))).collect(),
        );
        Some(format!(r#"{{"metric":{labels},"values":[{}]}}"#, points.join(",")))
    }
}

pub(super) fn is_series(item: &Json) -> bool {
    is_native(item) || list_samples(item).is_some()
}

pub(super) fn is_native(item: &Json) -> bool {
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

/// Both arguments write JSON.
pub(super) fn read_result(kind: impl Display, result: impl Display) -> Option<Reading> {
    let body =
        format!(r#"{{"status":"success","data":{{"resultType":{kind},"result":{result}}}}}"#);
    let reading = prometheus::read(Endpoint::QueryRange, 200, None, body.as_bytes());
    matches!(reading.data, Data::Series { .. }).then_some(reading)
}
