//! Warns about the fields that a search names and its index lacks.

use super::field_caps_path;
use super::time_field::{FieldCaps, VerifiedFields};
use crate::Source;
use crate::fetch::Request;
use evidence::query::{Query, dsl};
use evidence::responses::elasticsearch::fields::{accounts_for, describe_unknown, list_named};
use std::collections::BTreeSet;

/// The types of fields that hold only other fields.
const CONTAINERS: [&str; 2] = ["object", "nested"];

/// `None` if there is nothing to check, or the source cannot be asked. `known` remembers the fields
/// that exist. The caller must hold a permit.
pub(super) async fn warn(
    source: &Source,
    known: &VerifiedFields,
    query: &Query,
) -> Option<Vec<String>> {
    // The log explorer has checked its fields before it built the request.
    let index = query.ask.index().filter(|_| query.ask.exploration().is_none())?;
    let (_, body) = dsl::build_search(&query.ask, query.window).ok()?;
    let time_field = query.ask.time_field();
    let mut fields = Vec::new();
    for field in list_named(body.get("query")?) {
        let is_runtime = body.get("runtime_mappings").is_some_and(|all| all.get(&field).is_some());
        let is_known = known.slot(index, &field).get().await.is_some();
        if !is_runtime && !is_known && time_field != Some(field.as_str()) {
            fields.push(field);
        }
    }
    if fields.is_empty() || !source.allows_background_requests().await {
        return None;
    }
    let roots: BTreeSet<&str> = fields.iter().filter_map(|field| field.split('.').next()).collect();
    let patterns: Vec<String> = roots.iter().map(|root| format!("{root}*")).collect();
    let params = vec![("fields".to_owned(), patterns.join(","))];
    let request = Request::Get { path: field_caps_path(index).ok()?, params };
    let caps: FieldCaps = serde_json::from_slice(&source.send(&request).await.body).ok()?;
    // A response with other fields than those requested proves nothing.
    let is_requested = |name: &String| roots.iter().any(|root| name.starts_with(root));
    if caps.indices.is_empty() || !caps.fields.keys().all(is_requested) {
        return None;
    }
    let mut warnings = Vec::new();
    for field in &fields {
        let exists = caps.fields.iter().any(|(name, types)| {
            accounts_for(name, field) && !CONTAINERS.iter().any(|kind| types.contains_key(*kind))
        });
        if exists {
            known.slot(index, field).insert(()).await;
        } else {
            warnings.push(describe_unknown(field));
        }
    }
    Some(warnings)
}
