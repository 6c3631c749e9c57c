//! Describes the server, its indices and their fields.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::glob::Glob;
use super::indices::Index;
use super::mapping::{Kind, Mapping};
use super::options::merge;
use crate::store::IndexFamily;

pub(crate) fn describe_server() -> Value {
    json!({
        "name": "simulator",
        "cluster_name": "simulated",
        "version": { "number": "8.19.0", "build_flavor": "default", "lucene_version": "9.12.2" },
        "tagline": "You Know, for Search",
    })
}

pub(crate) fn describe_mappings(indices: &[Index<'_>]) -> Value {
    indices
        .iter()
        .map(|index| (&index.name, json!({ "mappings": index.family.mappings })))
        .collect()
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Capability {
    kind: &'static str,
    is_searchable: bool,
    is_aggregatable: bool,
}

impl Capability {
    const OBJECT: Self = Self::new("object", false, false);
    const UNMAPPED: Self = Self::new("unmapped", false, false);

    const fn new(kind: &'static str, is_searchable: bool, is_aggregatable: bool) -> Self {
        Self { kind, is_searchable, is_aggregatable }
    }
}

/// The metadata fields that a query can use here.
const METADATA_FIELDS: [Capability; 3] = [
    Capability::new("_id", true, false),
    Capability::new("_ignored", true, true),
    Capability::new("_index", true, true),
];

/// The response of `_field_caps`.
pub fn describe_fields(indices: &[Index<'_>], patterns: &[Glob], includes_unmapped: bool) -> Value {
    let mut of_families = BTreeMap::new();
    for Index { family, .. } in indices {
        of_families.entry(family.name).or_insert_with(|| list_capabilities(family, patterns));
    }
    let mut fields = Map::new();
    for name in of_families.values().flat_map(BTreeMap::keys) {
        let mut holders: BTreeMap<Capability, Vec<&str>> = BTreeMap::new();
        for index in indices {
            let mapped = of_families.get(index.family.name).and_then(|fields| fields.get(name));
            if let Some(capability) = mapped.or(includes_unmapped.then_some(&Capability::UNMAPPED))
            {
                holders.entry(*capability).or_default().push(&index.name);
            }
        }
        let types = holders.iter().map(|(capability, names)| {
            let description = json!({
                "type": capability.kind, "metadata_field": name.starts_with('_'),
                "searchable": capability.is_searchable, "aggregatable": capability.is_aggregatable,
            });
            // The indices are named only if they disagree.
            let names = if holders.len() > 1 { json!({ "indices": names }) } else { json!({}) };
            (capability.kind, merge(description, names))
        });
        fields.insert(name.clone(), types.collect());
    }
    let names: Vec<_> = indices.iter().map(|index| &index.name).collect();
    json!({ "indices": names, "fields": fields })
}

/// The fields that match a pattern, and the objects that they are in.
fn list_capabilities(family: &IndexFamily, patterns: &[Glob]) -> BTreeMap<String, Capability> {
    let is_wanted = |name: &str| patterns.iter().any(|pattern| pattern.matches(name));
    let mapping = Mapping::of([family]);
    let mut capabilities = BTreeMap::new();
    for field in mapping.fields().filter(|field| is_wanted(&field.name)) {
        let capability = Capability::new(field.kind.name(), true, field.kind != Kind::Text);
        capabilities.insert(field.name.clone(), capability);
        let mut path = field.name.as_str();
        while let Some((parent, _)) = path.rsplit_once('.') {
            if mapping.fields().all(|other| other.name != parent) {
                capabilities.insert(parent.to_owned(), Capability::OBJECT);
            }
            path = parent;
        }
    }
    let metadata = METADATA_FIELDS.into_iter().filter(|field| is_wanted(field.kind));
    capabilities.extend(metadata.map(|field| (field.kind.to_owned(), field)));
    capabilities
}
