//! What the mapping of an index says about its fields.

use super::scope::LogScope;
use evidence::responses::elasticsearch::fields;
use evidence::telemetry::{FieldRole, Roles};
use serde_json::Value;
use std::collections::BTreeMap;

/// The types of an index's fields. Empty if the source could not be asked.
#[derive(Clone, Debug, Default)]
pub struct Schema {
    /// A field has several types if its indices disagree.
    types: BTreeMap<String, Vec<String>>,
    /// The names that the source's configuration gives to roles.
    pub(super) roles: Roles,
    /// The part of the index to which every search is limited, as by a filtered alias.
    pub(super) scope: Option<LogScope>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FieldType {
    /// Split into words.
    Text,
    /// Matched as a whole.
    Keyword,
    Number,
    /// Such as a date or an address.
    Other,
    /// Text in some indices only.
    Mixed,
}

impl FieldType {
    fn parse(written: &str) -> Self {
        match written {
            "text" | "match_only_text" => Self::Text,
            "keyword" | "constant_keyword" | "wildcard" => Self::Keyword,
            "long" | "integer" | "short" | "byte" | "unsigned_long" | "double" | "float"
            | "half_float" | "scaled_float" => Self::Number,
            _ => Self::Other,
        }
    }
}

impl Schema {
    /// Takes names and types as the field capabilities API lists them. A name may repeat.
    pub fn new(fields: impl IntoIterator<Item = (String, String)>) -> Self {
        let mut types: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (name, written) in fields {
            if !matches!(written.as_str(), "object" | "nested" | "unmapped") {
                types.entry(name).or_default().push(written);
            }
        }
        // The source lists them in no fixed order.
        types.values_mut().for_each(|written| written.sort());
        Self { types, ..Self::default() }
    }

    /// Adds the names that the source's configuration gives to roles.
    #[must_use]
    pub fn with_roles(self, roles: Roles) -> Self {
        Self { roles, ..self }
    }

    /// Limits the searches that are built with this schema to an incident's scope.
    #[must_use]
    pub fn with_scope(self, scope: Option<LogScope>) -> Self {
        Self { scope, ..self }
    }

    /// The scope, unless it selects all lines.
    pub(super) fn find_selection(&self) -> Option<&LogScope> {
        self.scope.as_ref().filter(|scope| scope.is_selective())
    }

    pub(super) fn list_names(&self) -> impl Iterator<Item = &str> {
        self.types.keys().map(String::as_str)
    }

    /// The types as the mappings name them.
    pub(super) fn list_types(&self, field: &str) -> &[String] {
        self.types.get(field).map(Vec::as_slice).unwrap_or_default()
    }

    /// `None` if the index lacks the field. Of several types that are not text, the first by name counts.
    pub(super) fn find_type(&self, field: &str) -> Option<FieldType> {
        let types = self.list_types(field).iter().map(|written| FieldType::parse(written));
        types.reduce(|known, new| {
            let only_one_is_text = (known == FieldType::Text) != (new == FieldType::Text);
            if only_one_is_text { FieldType::Mixed } else { known }
        })
    }

    /// The fields that a Query DSL clause names and the index lacks. Empty without a mapping.
    pub(super) fn list_unknown_fields(&self, clause: &Value) -> Vec<String> {
        if self.types.is_empty() {
            return Vec::new();
        }
        let mut named = fields::list_named(clause);
        named.retain(|field| !self.types.keys().any(|known| fields::accounts_for(known, field)));
        named
    }

    /// The form of a field that holds whole values, and so can be sorted and aggregated.
    pub(super) fn find_exact(&self, field: &str) -> Result<String, String> {
        if !matches!(self.find_type(field), Some(FieldType::Text | FieldType::Mixed)) {
            return Ok(field.to_owned());
        }
        let mut forms = ["keyword", "raw"].map(|suffix| format!("{field}.{suffix}")).into_iter();
        forms.find(|form| self.find_type(form) == Some(FieldType::Keyword)).ok_or_else(|| {
            format!("{field} is a text field without a keyword form, so it has no whole values")
        })
    }

    /// The fields with a role, best first.
    pub fn list(&self, role: FieldRole) -> Vec<&str> {
        let mut names: Vec<_> = self
            .types
            .keys()
            .filter_map(|name| Some((self.roles.rank(role, name)?, name.as_str())))
            .collect();
        // Among equals, `message` and `log.level` beat the shorter names of single libraries.
        names.sort_by_key(|(rank, name)| (*rank, !matches!(*name, "message" | "log.level")));
        names.into_iter().map(|(_, name)| name).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_field_is_found_inside_an_or() {
        let fields = [("log.level", "keyword"), ("labels", "flattened")];
        let schema = Schema::new(fields.map(|(name, kind)| (name.to_owned(), kind.to_owned())));
        let kql = "log.level:error or (log.levle:warn and labels.team:a and log:*)";
        let clause = evidence::import::paste::translate_kql(kql, "@timestamp").unwrap();
        assert_eq!(schema.list_unknown_fields(&clause), ["log.levle"]);
        assert!(Schema::default().list_unknown_fields(&clause).is_empty());
    }
}
