//! Reads `query` and `query_range` results: matrix, vector, scalar and string.

use crate::reading::{Data, Headline, Outcome, Point, Reading, Series};
use crate::time::Micros;
use crate::values::number::Number;
use serde::de::{Deserialize, Deserializer, Error, IgnoredAny, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::fmt;

/// Maximum headline length for a string result, in characters.
const MAX_HEADLINE: usize = 120;

/// Reads `{"resultType": …, "result": …}`. Returns `None` for any other structure.
pub(super) fn read(data: &RawValue) -> Option<Reading> {
    #[derive(serde::Deserialize)]
    struct Result<'a> {
        #[serde(rename = "resultType", borrow)]
        kind: Cow<'a, str>,
        #[serde(borrow)]
        result: &'a RawValue,
    }
    let Result { kind, result } = serde_json::from_str(data.get()).ok()?;
    match kind.as_ref() {
        // Old versions of Cortex omit the type of an empty result.
        "" if matches!(result.get(), "null" | "[]") => Some(build_reading(Vec::new())),
        "string" => {
            let (_, text): (f64, String) = serde_json::from_str(result.get()).ok()?;
            let headline = Headline::new(text.chars().take(MAX_HEADLINE).collect::<String>(), "");
            Some(Reading::succeeded(Outcome::Value, headline, Data::Text { text }))
        }
        kind => read_result(kind, &mut serde_json::Deserializer::from_str(result.get())),
    }
}

/// Reads the `result` of a matrix, a vector or a scalar.
pub(crate) fn read_result<'de>(kind: &str, result: impl Deserializer<'de>) -> Option<Reading> {
    match kind {
        "matrix" | "vector" => {
            // Some proxies send `null` for an empty list.
            let rows = Option::<Vec<ParsedRow>>::deserialize(result).ok()?;
            Some(build_reading(rows.unwrap_or_default().into_iter().map(|row| row.0).collect()))
        }
        "scalar" => {
            let Sample(point) = Sample::deserialize(result).ok()?;
            Some(build_reading(vec![Series::new(Vec::new(), vec![point], 0)]))
        }
        _ => None,
    }
}

/// Reads one series of a matrix or a vector.
pub(crate) fn read_row<'de>(row: impl Deserializer<'de>) -> Option<Series> {
    Some(ParsedRow::deserialize(row).ok()?.0)
}

pub(crate) fn build_reading(series: Vec<Series>) -> Reading {
    Reading::succeeded(
        Outcome::of_series(&series),
        Headline::of_series(&series),
        Data::Series { series },
    )
}

/// The `data` of a response whose result is a list of series.
#[derive(serde::Deserialize)]
pub(super) struct SeriesData {
    #[serde(rename = "resultType")]
    kind: String,
    result: Vec<ParsedRow>,
}

impl SeriesData {
    pub(super) fn into_reading(self) -> Option<Reading> {
        matches!(self.kind.as_str(), "matrix" | "vector")
            .then(|| build_reading(self.result.into_iter().map(|row| row.0).collect()))
    }
}

/// One row of a vector or matrix.
#[derive(serde::Deserialize)]
struct Row {
    #[serde(default)]
    metric: Labels,
    #[serde(default)]
    value: Option<Sample>,
    #[serde(default)]
    values: Vec<Sample>,
    #[serde(default)]
    histogram: Option<IgnoredAny>,
    #[serde(default)]
    histograms: Vec<IgnoredAny>,
}

/// Converts each row as it is read, while its samples are still in the CPU cache.
#[derive(serde::Deserialize)]
#[serde(from = "Row")]
struct ParsedRow(Series);

impl From<Row> for ParsedRow {
    fn from(row: Row) -> Self {
        let points = row.value.into_iter().chain(row.values).map(|Sample(point)| point).collect();
        let histograms = row.histograms.len() + usize::from(row.histogram.is_some());
        Self(Series::new(row.metric.0, points, u64::try_from(histograms).unwrap_or(u64::MAX)))
    }
}

/// `[<seconds>, "<value>"]`.
struct Sample(Point);

impl<'de> Deserialize<'de> for Sample {
    #[inline]
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(serde::Deserialize)]
        struct Pair<'a>(serde_json::Number, #[serde(borrow)] Cow<'a, str>);
        let Pair(secs, text) = Pair::deserialize(deserializer)?;
        // Most times are whole seconds, which need no rounding.
        let at = match secs.as_u64().map(u32::try_from) {
            Some(Ok(secs)) => Some(Micros::from_secs(secs.into())),
            _ => secs.as_f64().and_then(Micros::from_secs_f64),
        };
        let at = at.ok_or_else(|| D::Error::custom("time out of range"))?;
        let value =
            Number::parse(&text).ok_or_else(|| D::Error::custom("value is not a number"))?;
        Ok(Self(Point { at, value }))
    }
}

/// Labels in the source's order, the metric's name first.
#[derive(Default)]
struct Labels(Vec<(String, String)>);

impl<'de> Deserialize<'de> for Labels {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct LabelsVisitor;
        impl<'de> Visitor<'de> for LabelsVisitor {
            type Value = Labels;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("labels")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut labels = Vec::new();
                while let Some(label) = map.next_entry::<String, String>()? {
                    let index = if label.0 == "__name__" { 0 } else { labels.len() };
                    labels.insert(index, label);
                }
                Ok(Labels(labels))
            }
        }
        deserializer.deserialize_map(LabelsVisitor)
    }
}
