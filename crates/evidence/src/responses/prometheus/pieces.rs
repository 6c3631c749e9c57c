//! Merges the responses to a range query that was split into several requests.

use super::{Endpoint, data, read};
use crate::query::Query;
use crate::reading::{Data, Reading, Series};
use crate::time::Window;
use serde_json::value::RawValue;
use std::collections::HashMap;

/// Reads the concatenated responses to the [pieces](Query::pieces) of a range query.
///
/// Querying stops at the first failed piece. If that is the first piece, `body` is its response.
/// Otherwise `body` contains the preceding responses, and the remaining window is reported as
/// missing.
pub fn read_pieces(
    pieces: &[Query],
    status: u16,
    content_type: Option<&str>,
    body: &[u8],
) -> Reading {
    let responses: Vec<&RawValue> =
        serde_json::Deserializer::from_slice(body).into_iter().map_while(Result::ok).collect();
    if responses.is_empty() {
        return read(Endpoint::QueryRange, status, content_type, body);
    }
    let (mut missing, mut truncated, mut remarks) = (Vec::new(), None, Vec::new());
    let mut merged: Vec<Series> = Vec::new();
    let mut index_by_labels: HashMap<Vec<(String, String)>, usize> = HashMap::new();
    for response in &responses {
        let piece = read(Endpoint::QueryRange, status, content_type, response.get().as_bytes());
        let Data::Series { series } = piece.data else { return piece };
        for item in series {
            match index_by_labels.get(&item.labels).and_then(|index| merged.get_mut(*index)) {
                Some(existing) => append(existing, item),
                None => {
                    index_by_labels.insert(item.labels.clone(), merged.len());
                    merged.push(item);
                }
            }
        }
        extend_unique(&mut missing, piece.missing);
        extend_unique(&mut remarks, piece.remarks);
        truncated = truncated.or(piece.truncated);
    }
    let remaining = pieces.get(responses.len()..).unwrap_or_default();
    let unanswered = remaining
        .first()
        .zip(remaining.last())
        .map(|(first, last)| Window { start: first.window.start, end: last.window.end });
    missing.extend(unanswered.map(|window| {
        format!("no response for {}, {} of {} pieces", window.text(), remaining.len(), pieces.len())
    }));
    Reading { missing, unanswered, truncated, remarks, ..data::build_reading(merged) }
}

/// Adds the points of the same series from a later response.
fn append(existing: &mut Series, later: Series) {
    let mut points = std::mem::take(&mut existing.points);
    points.extend(later.points);
    *existing = Series::new(
        std::mem::take(&mut existing.labels),
        points,
        existing.histograms.saturating_add(later.histograms),
    );
}

/// Skips duplicates, because every piece repeats the warnings for the whole query.
fn extend_unique<T: PartialEq>(existing: &mut Vec<T>, more: Vec<T>) {
    for item in more {
        if !existing.contains(&item) {
            existing.push(item);
        }
    }
}
