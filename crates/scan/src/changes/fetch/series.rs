//! The series of a response. Times are in whole seconds.

use super::labels::Labels;
use super::promql::{NAME_LABEL, WORKLOAD_LABEL};
use serde::Deserialize;

/// In time order. Gaps have no point, and values are finite.
pub(in crate::changes) type Points = Vec<(i64, f64)>;

#[derive(Debug, Default)]
pub(in crate::changes) struct Series {
    /// Empty if the query dropped it.
    pub name: String,
    pub labels: Labels,
    pub points: Points,
    /// Whether this is the sum or the count of a native histogram, under a classic one's name.
    pub is_native: bool,
}

/// The `data` of an instant or range query.
#[derive(Deserialize)]
pub(super) struct QueryData {
    result: Vec<Item>,
}

#[derive(Deserialize)]
struct Item {
    metric: Labels,
    value: Option<(f64, String)>,
    #[serde(default)]
    values: Vec<(f64, String)>,
    #[serde(default)]
    histograms: Vec<(f64, Histogram)>,
}

#[derive(Deserialize)]
struct Histogram {
    count: String,
    sum: String,
}

impl QueryData {
    pub(crate) fn into_series(self) -> Vec<Series> {
        let mut all = Vec::new();
        for Item { metric: mut labels, value, values, histograms } in self.result {
            let tagged = labels.remove(NAME_LABEL);
            let name = labels.remove("__name__").or(tagged).unwrap_or_default();
            if let Some(workload) = labels.remove(WORKLOAD_LABEL) {
                labels.insert("pod".to_owned(), workload);
            }
            if histograms.is_empty() {
                let samples = value.iter().chain(&values);
                let points = samples.filter_map(|(at, text)| read_point(*at, text)).collect();
                all.push(Series { name, labels, points, is_native: false });
                continue;
            }
            for suffix in ["_sum", "_count"] {
                let points = histograms.iter().filter_map(|(at, Histogram { count, sum })| {
                    read_point(*at, if suffix == "_sum" { sum } else { count })
                });
                let (name, labels) = (format!("{name}{suffix}"), labels.clone());
                all.push(Series { name, labels, points: points.collect(), is_native: true });
            }
        }
        all
    }
}

impl Series {
    pub(crate) fn max_value(&self) -> f64 {
        self.points.iter().map(|(_, value)| *value).fold(0.0, f64::max)
    }
}

fn read_point(at: f64, text: &str) -> Option<(i64, f64)> {
    let value = text.parse::<f64>().ok().filter(|value| value.is_finite())?;
    Some((round(at), value))
}

#[expect(clippy::cast_possible_truncation, reason = "the cast saturates")]
pub(in crate::changes) fn round(value: f64) -> i64 {
    value.round() as i64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_native_histogram_is_read_as_its_sum_and_count() {
        let body = r#"{"resultType":"matrix","result":[{"metric":{"__name__":"wait_seconds"},
            "histograms":[[10,{"count":"4","sum":"1.5","buckets":[[0,"0.25","0.5","4"]]}]]},
            {"metric":{"__name__":"ratio"},"values":[[10,"NaN"],[20,"0.5"]]}]}"#;
        let series = serde_json::from_str::<QueryData>(body).unwrap().into_series();
        let read: Vec<_> = series.iter().map(|one| (one.name.as_str(), one.points[0])).collect();
        let expected = [
            ("wait_seconds_sum", (10, 1.5)),
            ("wait_seconds_count", (10, 4.0)),
            ("ratio", (20, 0.5)),
        ];
        assert_eq!(read, expected);
    }
}
