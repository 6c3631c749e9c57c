//! Reads responses from Elasticsearch 7 to 9 and OpenSearch.
//!
//! Pitfalls: a total may be a lower bound or absent; shards may fail under status 200; a pattern
//! that matches no index returns 200 with zero shards; and a timeout reports `_shards.failed: 0`
//! with an "exact" total.

mod aggregations;
mod completeness;
mod error;
pub mod fields;
pub mod histogram;
mod hits;
mod lists;
pub mod sample;
pub mod series;
mod table;
mod timestamp;
pub mod uncounted;

pub use aggregations::is_top_list;
pub use completeness::EXISTING_INDICES;
pub use hits::{drop_unrelated_warnings, read_documents};
pub use lists::is_numeric;

use crate::formats::json::{self, Json};
use crate::reading::{Data, Headline, Outcome, Reading, Table, Total};
use crate::responses::unexpected::{self, Api};
use completeness::Completeness;
pub(crate) use hits::read_hits;
pub(crate) use table::TableBuilder;

const API: Api =
    Api { name: "Elasticsearch or OpenSearch", code: "not_search", default_port: 9_200 };

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoint {
    /// `/<index>/_search`.
    Search,
    /// `/<index>/_count`.
    Count,
    /// `/<index>/_field_caps`.
    FieldCaps,
    /// `/<index>/_mapping`.
    Mapping,
    /// `/_cat/indices?format=json`.
    CatIndices,
    /// `/_query`: ES|QL.
    Esql,
    /// `/`: name and version.
    Root,
}

/// Reads any response. Invalid input yields a failed reading instead of an error.
pub fn read(endpoint: Endpoint, status: u16, content_type: Option<&str>, body: &[u8]) -> Reading {
    read_with_time_field(endpoint, status, content_type, body, "")
}

/// Like [`read`], but dates the hits by `time_field` unless that is empty.
pub fn read_with_time_field(
    endpoint: Endpoint,
    status: u16,
    content_type: Option<&str>,
    body: &[u8],
    time_field: &str,
) -> Reading {
    let response = match json::parse(body) {
        Ok(response @ (Json::Object(_) | Json::List(_))) => response,
        Ok(_) => return unexpected::classify_unexpected_json(&API, status, body),
        Err(error) => {
            return unexpected::classify_unparsable(&API, &error, status, content_type, body);
        }
    };
    if let Some(error) = response.get("error").filter(|error| **error != Json::Null) {
        return error::read(status, error);
    }
    if !(200..300).contains(&status) {
        return unexpected::classify_unexpected_json(&API, status, body);
    }
    let reading = match endpoint {
        Endpoint::Search => read_search(&response, time_field),
        Endpoint::Count => read_count(&response),
        Endpoint::FieldCaps => lists::read_field_caps(&response),
        Endpoint::Mapping => lists::read_mapping(&response),
        Endpoint::CatIndices => lists::read_cat_indices(&response),
        Endpoint::Esql => lists::read_esql(&response),
        Endpoint::Root => lists::read_root(&response),
    };
    reading.unwrap_or_else(|| unexpected::classify_unexpected_json(&API, status, body))
}

/// Reads JSON from elsewhere. `None` unless it has the shape of a response to a search or to ES|QL.
pub(crate) fn read_if_response(response: &Json) -> Option<Reading> {
    let has_hits = matches!(response.at(&["hits", "hits"]), Some(Json::List(_)));
    let has_total = response.at(&["hits", "total"]).is_some();
    let has_aggregations = matches!(response.get("aggregations"), Some(Json::Object(_)));
    let is_other_hits = response.get("hits").is_some() && !has_hits && !has_total;
    let are_documents = (response.at(&["hits", "hits"]).map_or(&[] as &[_], Json::items).iter())
        .all(|hit| hit.get("_source").or(hit.get("fields")).is_some());
    if is_other_hits || !are_documents {
        None
    } else if has_hits || has_total || has_aggregations {
        read_search(response, "")
    } else if response.get("columns").is_some() && response.get("values").is_some() {
        lists::read_esql(response)
    } else {
        None
    }
}

/// Reads the product and version, such as `Elasticsearch 8.19.0`, from the response to `/`.
pub fn read_version(body: &[u8]) -> Option<String> {
    lists::read_version(&json::parse(body).ok()?)
}

/// Infers the endpoint of a saved response from its structure. Defaults to `Search`.
pub(crate) fn guess_endpoint(body: &[u8]) -> Endpoint {
    let Ok(response) = json::parse(body) else { return Endpoint::Search };
    let has = |key: &str| response.get(key).is_some();
    let entries = response.entries();
    if let Json::List(_) = response {
        Endpoint::CatIndices
    } else if has("columns") && has("values") {
        Endpoint::Esql
    } else if has("count") && has("_shards") {
        Endpoint::Count
    } else if has("fields") && !has("hits") {
        Endpoint::FieldCaps
    } else if has("version") && has("tagline") {
        Endpoint::Root
    } else if !entries.is_empty()
        && entries.iter().all(|(_, index)| index.get("mappings").is_some())
    {
        Endpoint::Mapping
    } else {
        Endpoint::Search
    }
}

fn read_search(response: &Json, time_field: &str) -> Option<Reading> {
    let completeness = Completeness::of(response);
    if let Some(failure) = completeness.detect_total_failure() {
        return Some(failure);
    }
    let found = response.get("hits");
    let aggregations = (response.get("aggregations"))
        .filter(|all| all.entries().is_empty() || !all.entries().iter().all(has_own_reader));
    if found.is_none() && aggregations.is_none() {
        return None;
    }
    let total = completeness.adjust_total(match found.map_or(Total::Unknown, hits::total) {
        // A search stops counting hits at 10,000, but its histogram counts them all.
        bound @ Total::AtLeast(least) => {
            histogram::sum_buckets(response).filter(|sum| *sum >= least).map_or(bound, Total::Exact)
        }
        total => total,
    });
    let lines = found
        .and_then(|found| found.get("hits"))
        .map_or_else(Vec::new, |list| hits::lines(list.items(), time_field));
    let mut reading = match aggregations {
        Some(aggregations) => read_aggregations(aggregations, total, lines.len()),
        None if !lines.is_empty() => Reading::succeeded(
            Outcome::Value,
            Headline::of_total(total),
            Data::Lines { total, lines },
        ),
        None => read_total(total),
    };
    // A search that timed out might have found matches later, so it is not a zero.
    if completeness.timed_out && reading.outcome != Outcome::Value {
        return Some(Reading::failed(
            "timed_out",
            "the search timed out before it found anything",
            "timed_out: true, and nothing found",
            "Use a shorter window, or increase the search timeout.",
        ));
    }
    if let Some(found) = found {
        reading.remarks.extend(hits::ignored_fields(found));
    }
    completeness.annotate(&mut reading);
    reading
        .missing
        .extend(fields::describe_omitted(response).or_else(|| uncounted::describe(response)));
    Some(reading)
}

/// Whether Inquest added the aggregation, and does not show it as a table.
fn has_own_reader((name, _): &(String, Json)) -> bool {
    [histogram::AGGREGATION, series::AGGREGATION, sample::SELECTED, sample::OTHERS, fields::OMITTED]
        .contains(&name.as_str())
        || uncounted::is_added(name)
}

/// The aggregations determine the outcome. The total is used only if they contain no numbers.
fn read_aggregations(aggregations: &Json, total: Total, lines: usize) -> Reading {
    let mut found = aggregations::read(aggregations);
    let Table { columns, rows, .. } = &found.table;
    let outcome = match Outcome::of_cells(columns, rows) {
        Outcome::NoData if total == Total::Exact(0) => Outcome::Zero,
        outcome => outcome,
    };
    let headline = match (outcome, aggregations::single_value_headline(&found.table)) {
        (Outcome::NoData, _) => Headline::new("no values in the aggregations", ""),
        (_, Some(headline)) => headline,
        (_, None) if total != Total::Unknown => Headline::of_total(total),
        _ => Headline::new(rows.len().to_string(), "rows"),
    };
    found.table.total = Some(total).filter(|total| *total != Total::Unknown);
    let mut reading = Reading::succeeded(outcome, headline, Data::Table(found.table));
    reading.remarks = found.remarks;
    if lines > 0 {
        found.truncations.push(format!(
            "{lines} hits returned with the aggregations are only in the raw response"
        ));
    }
    reading.truncated = (!found.truncations.is_empty()).then(|| found.truncations.join("; "));
    reading
}

fn read_total(total: Total) -> Reading {
    let outcome = match total {
        Total::Exact(0) | Total::AtLeast(0) => Outcome::Zero,
        Total::Exact(_) | Total::AtLeast(_) => Outcome::Value,
        Total::Unknown => {
            return Reading::failed(
                "not_counted",
                "the response contains neither hits nor a total",
                "hits.total is absent",
                "Set \"track_total_hits\": true, or a size above 0.",
            );
        }
    };
    Reading::succeeded(outcome, Headline::of_total(total), Data::Total(total))
}

fn read_count(response: &Json) -> Option<Reading> {
    let completeness = Completeness::of(response);
    if let Some(failure) = completeness.detect_total_failure() {
        return Some(failure);
    }
    let mut reading =
        read_total(completeness.adjust_total(Total::Exact(response.get("count")?.count()?)));
    completeness.annotate(&mut reading);
    Some(reading)
}
