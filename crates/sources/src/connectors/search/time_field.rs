//! Detects indices that lack a search's time field. A range on an unmapped field matches nothing
//! and raises no error.

use super::{esql, field_caps_path};
use crate::Source;
use crate::caches::{Cache, Caches, Cost, Slot};
use crate::fetch::Request;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Reading, Reason};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

const CACHE_TTL: Duration = Duration::from_secs(60);
/// Far more than the searches of one minute name.
const MAX_VERIFIED: u64 = 10_000;
const MAX_NAMED_INDICES: usize = 3;

/// The pairs of index expression and field that have recently passed a check of the mapping.
pub(super) struct VerifiedFields(Cache<(String, String), ()>);

impl Default for VerifiedFields {
    fn default() -> Self {
        Self(Cache::new(&Caches::default(), MAX_VERIFIED, |_, _| {
            Cost::ONE.expiring_after(CACHE_TTL)
        }))
    }
}

impl fmt::Debug for VerifiedFields {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("VerifiedFields")
    }
}

#[derive(Deserialize)]
pub(super) struct FieldCaps {
    pub indices: Vec<String>,
    /// By field name, then by type.
    pub fields: BTreeMap<String, BTreeMap<String, Capability>>,
}

#[derive(Deserialize)]
pub(super) struct Capability {
    /// Absent if the type applies to all indices.
    indices: Option<Vec<String>>,
}

impl FieldCaps {
    /// The type of a field in one index, as its mapping names it.
    pub fn find_type(&self, field: &str, index: &str) -> Option<&str> {
        let has_index = |indices: &Vec<String>| indices.iter().any(|name| name == index);
        let mut types = self.fields.get(field)?.iter();
        types
            .find(|(_, it)| it.indices.as_ref().is_none_or(has_index))
            .map(|(name, _)| name.as_str())
    }

    fn list_unmapped(&self, field: &str) -> &[String] {
        match self.fields.get(field).map(|types| types.get("unmapped")) {
            Some(None) => &[],
            Some(Some(Capability { indices: Some(indices) })) => indices,
            _ => &self.indices,
        }
    }
}

impl VerifiedFields {
    pub fn slot(&self, index: &str, field: &str) -> Slot<(String, String), ()> {
        self.0.slot((index.to_owned(), field.to_owned()))
    }

    /// Describes the indices that the window filtered out entirely. The caller must hold a permit.
    pub async fn describe_gap(&self, target: &Source, query: &Query) -> Option<String> {
        let (index, field) = match &query.ask {
            QuerySpec::QueryDsl { index, time_field, .. }
            | QuerySpec::QueryString { index, time_field, .. } => (index.clone(), time_field),
            QuerySpec::Esql { text, time_field, .. } => {
                (esql::list_indices(text).ok()?.into_iter().next()?, time_field)
            }
            _ => return None,
        };
        let caps = self.find_incomplete_mapping(target, &index, field).await?;
        let unmapped = caps.list_unmapped(field);
        let names = match unmapped.split_at_checked(MAX_NAMED_INDICES) {
            Some((named, more @ [_, ..])) => {
                format!("{} and {} more", named.join(", "), more.len())
            }
            _ => unmapped.join(", "),
        };
        (!unmapped.is_empty()).then(|| {
            format!("the time field {field} does not exist in {names}, so nothing there can match")
        })
    }

    /// Explains why no search with the source's default index and time field can match.
    pub(crate) async fn check_defaults(&self, target: &Source) -> Option<Reason> {
        let (index, field) = (&target.config.index, &target.config.time_field);
        let caps = self.find_incomplete_mapping(target, index, field).await?;
        let (code, what, key) = if caps.indices.is_empty() {
            ("no_such_index", format!("no readable index matches {index}"), "index")
        } else if caps.list_unmapped(field).len() == caps.indices.len() {
            (
                "no_time_field",
                format!("the time field {field} does not exist in {index}"),
                "time_field",
            )
        } else {
            return None;
        };
        Reading::failed(code, what, "", format!("Correct {key} in the source's configuration."))
            .reason
    }

    /// `None` if every index has the field, or if the source cannot be asked.
    async fn find_incomplete_mapping(
        &self,
        target: &Source,
        index: &str,
        field: &str,
    ) -> Option<FieldCaps> {
        let slot = self.slot(index, field);
        let is_verified = slot.get().await.is_some();
        if field.is_empty() || is_verified || !target.allows_background_requests().await {
            return None;
        }
        let params = [("fields", field), ("include_unmapped", "true")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        let request = Request::Get { path: field_caps_path(index).ok()?, params: params.into() };
        let fetched = target.send(&request).await;
        let caps: FieldCaps = serde_json::from_slice(&fetched.body).ok()?;
        if caps.fields.contains_key(field) && caps.list_unmapped(field).is_empty() {
            slot.insert(()).await;
            return None;
        }
        // Only the field and its parents were requested. Any other response proves nothing about it.
        caps.fields.keys().all(|name| field.starts_with(name.as_str())).then_some(caps)
    }
}
