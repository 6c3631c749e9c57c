//! Aggregates documents into series, so that they can be charted and watched like metrics.
//!
//! The request nests aggregations of the same name: one for each field, then the time, then the
//! percentiles.

use super::histogram;
use crate::formats::json::{self, Json};
use crate::query::Query;
use crate::query::dsl::bucket_secs;
use crate::reading::{Data, Headline, Outcome, Point, Reading, Remark, Series};
use crate::time::{Micros, Window};
use crate::values::number::Number;
use serde_json::{Value, json};

pub(crate) const AGGREGATION: &str = "inquest_series";
/// The percentiles that are requested.
pub const PERCENTILES: [u8; 3] = [50, 95, 99];
/// A watch keeps the length of its window, so only an edited query could have more.
const MAX_FILLED_POINTS: usize = 1_000;

/// A field to group by.
#[derive(Clone, Copy, Debug)]
pub struct Grouping<'a> {
    /// The label of the series.
    pub label: &'a str,
    /// The form of the field that can be aggregated.
    pub field: &'a str,
    /// How many of the most frequent values to keep.
    pub size: u32,
}

/// The `aggs` of a request; empty if it only counts. Without a time field, each series has one
/// point.
pub fn build_aggregations(
    groupings: &[Grouping<'_>],
    over_time: Option<(&str, Window)>,
    percentiles_of: Option<&str>,
) -> Value {
    let by_field = groupings.iter().map(|Grouping { label, field, size }| {
        json!({ "terms": { "field": field, "size": size }, "meta": { "label": label } })
    });
    let by_time = over_time
        .map(|(field, window)| histogram::count_per(field, histogram::choose_interval(window)));
    let percentiles = percentiles_of
        .map(|field| json!({ "percentiles": { "field": field, "percents": PERCENTILES } }));
    by_field.chain(by_time).chain(percentiles).rev().fold(json!({}), |inner, mut outer| {
        if let Some(outer) = outer.as_object_mut().filter(|_| inner != json!({})) {
            outer.insert("aggs".to_owned(), inner);
        }
        json!({ AGGREGATION: outer })
    })
}

/// Replaces the total of a search by its series, if it asked for any and found documents.
pub fn add_to_reading(reading: &mut Reading, query: &Query, body: &[u8]) {
    if reading.outcome != Outcome::Value || !query.ask.text().contains(AGGREGATION) {
        return;
    }
    let Ok(response) = json::parse(body) else { return };
    let Some(root) = response.get("aggregations").filter(|it| it.get(AGGREGATION).is_some()) else {
        return;
    };
    let mut reader = Reader::default();
    reader.read_bucket(root, &[], query.window.end);
    // In an incomplete response, a missing bucket is unknown.
    let is_complete = reading.missing.is_empty() && reading.truncated.is_none();
    let step_secs = bucket_secs(query.ask.text()).filter(|_| is_complete && reader.has_counts);
    let series: Vec<_> = (reader.series.into_iter())
        .map(|(labels, mut points)| {
            if let Some(step_secs) = step_secs {
                fill_with_zeros(&mut points, query.window, step_secs);
            }
            Series::new(labels, points, 0)
        })
        .collect();
    if let Some(label) = reader.truncated_label {
        reading.truncated.get_or_insert(format!("only the most frequent values of {label}"));
    }
    if reader.is_approximate {
        reading.remarks.push(Remark::info("The source estimates these values."));
    }
    (reading.outcome, reading.headline) =
        (Outcome::of_series(&series), Headline::of_series(&series));
    if let Some(field) = find_measured_field(query).filter(|_| !series.is_empty()) {
        query.ask.roles().unit_of_field(&field).clone_into(&mut reading.headline.unit);
    }
    reading.data = Data::Series { series };
}

/// The field whose percentiles are requested.
fn find_measured_field(query: &Query) -> Option<String> {
    let request = json::parse(query.ask.text().as_bytes()).ok()?;
    let nested = std::iter::successors(Some(&request), |outer| outer.at(&["aggs", AGGREGATION]));
    nested.last()?.at(&["percentiles", "field"])?.text().map(str::to_owned)
}

type Labels = Vec<(String, String)>;

#[derive(Default)]
struct Reader {
    series: Vec<(Labels, Vec<Point>)>,
    has_counts: bool,
    truncated_label: Option<String>,
    is_approximate: bool,
}

impl Reader {
    fn read_bucket(&mut self, bucket: &Json, labels: &[(String, String)], at: Micros) {
        let with = |name: &str, value: String| [labels, &[(name.to_owned(), value)]].concat();
        let Some(aggregation) = bucket.get(AGGREGATION) else {
            self.has_counts = true;
            return self.add(labels.to_vec(), at, bucket.get("doc_count"));
        };
        for (percent, value) in aggregation.get("values").map_or(&[] as &[_], Json::entries) {
            if let Some(percent) = percent.strip_suffix(".0") {
                self.is_approximate = true;
                self.add(with("percentile", format!("p{percent}")), at, Some(value));
            }
        }
        let label = aggregation.at(&["meta", "label"]).and_then(Json::text);
        let is_positive = |key: &str| aggregation.get(key).and_then(Json::count) > Some(0);
        if is_positive("sum_other_doc_count") {
            self.truncated_label = label.map(str::to_owned);
        }
        self.is_approximate |= is_positive("doc_count_error_upper_bound");
        for child in aggregation.get("buckets").map_or(&[] as &[_], Json::items) {
            let key = child.get("key");
            if let Some(label) = label {
                let value = child.get("key_as_string").or(key).map(Json::plain);
                self.read_bucket(child, &with(label, value.unwrap_or_default()), at);
            } else if let Some(start) = key.and_then(super::timestamp::read) {
                self.read_bucket(child, labels, start);
            }
        }
    }

    fn add(&mut self, labels: Labels, at: Micros, value: Option<&Json>) {
        let Some(value) = value.and_then(Json::number).cloned() else { return };
        let point = Point { at, value };
        match self.series.iter_mut().rfind(|(known, _)| *known == labels) {
            Some((_, points)) => points.push(point),
            None => self.series.push((labels, vec![point])),
        }
    }
}

fn fill_with_zeros(points: &mut Vec<Point>, window: Window, step_secs: u32) {
    let step = i64::from(step_secs.max(1));
    let starts = (window.start.secs().div_euclid(step)..).map(|n| Micros::from_secs(n * step));
    for at in starts.take_while(|at| *at < window.end).take(MAX_FILLED_POINTS) {
        if points.iter().all(|point| point.at != at) {
            points.push(Point { at, value: Number::count(0) });
        }
    }
}
