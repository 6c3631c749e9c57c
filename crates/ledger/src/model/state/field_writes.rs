//! Who last wrote each optional field that is set, and when. The subjects hold the values.
//!
//! Caches use this index to notice a change. It also shows who is at work, and what a redaction erases.

use super::Stamp;
use crate::id::AnyId;
use crate::model::synopsis::{Field, Values};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldWrite {
    /// What people call the field, such as "next step".
    pub label: Cow<'static, str>,
    /// Tells the values apart if the field has several.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    pub stamp: Stamp,
    /// Whether it shows that its author was at work.
    pub is_manual: bool,
}

/// Each list is ordered from the oldest write.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldWrites {
    incident: Vec<Arc<FieldWrite>>,
    items: BTreeMap<AnyId, Vec<Arc<FieldWrite>>>,
}

impl FieldWrites {
    pub fn of_incident(&self) -> impl Iterator<Item = &FieldWrite> {
        self.incident.iter().map(Arc::as_ref)
    }

    pub fn of_item(&self, id: AnyId) -> impl Iterator<Item = &FieldWrite> {
        self.items.get(&id).into_iter().flatten().map(Arc::as_ref)
    }

    pub fn of_all_items(&self) -> impl Iterator<Item = &FieldWrite> {
        self.items.values().flatten().map(Arc::as_ref)
    }

    pub(crate) fn record(&mut self, item: Option<AnyId>, field: Field, stamp: &Stamp) {
        let Field { label, is_set, values, is_manual } = field;
        let key = match values {
            Values::One => None,
            Values::OnePerAuthor => Some(format!("{label} {}", stamp.by.0)),
            Values::OnePerKey(key) => Some(key),
        };
        let writes = item.map_or(&mut self.incident, |id| self.items.entry(id).or_default());
        writes.retain(|old| old.key != key || key.is_none() && old.label != label);
        if is_set {
            let (label, stamp) = (label.into(), stamp.clone());
            writes.push(Arc::new(FieldWrite { label, key, stamp, is_manual }));
        }
    }
}
