//! Reads names and groups from verified claims.

use openidconnect::core::{
    CoreGenderClaim, CoreJweContentEncryptionAlgorithm, CoreJwsSigningAlgorithm,
};
use openidconnect::{AdditionalClaims, IdToken};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use service_types::sign_in::SsoFailure;

/// Keeps the claims that the standard does not define.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct CustomClaims(Map<String, Value>);

impl AdditionalClaims for CustomClaims {}

pub(super) type CustomIdToken = IdToken<
    CustomClaims,
    CoreGenderClaim,
    CoreJweContentEncryptionAlgorithm,
    CoreJwsSigningAlgorithm,
>;

/// The ID token and the userinfo response, in order of precedence.
#[derive(Default)]
pub(super) struct Claims(Vec<Value>);

impl Claims {
    pub(super) fn add(&mut self, claims: &impl Serialize) -> serde_json::Result<()> {
        self.0.push(serde_json::to_value(claims)?);
        Ok(())
    }

    pub(super) fn contains(&self, path: &str) -> bool {
        self.find(path).is_some()
    }

    pub(super) fn list_names(&self) -> Vec<String> {
        let read = |path| Some(self.find(path)?.as_str()?.to_owned());
        ["name", "preferred_username", "email"].into_iter().filter_map(read).collect()
    }

    /// Providers leave the claim out for a user who has no groups.
    pub(super) fn read_groups(&self, path: &str) -> Result<Vec<String>, SsoFailure> {
        match self.find(path) {
            Some(Value::String(group)) => Ok(vec![group.clone()]),
            Some(groups) => Vec::<String>::deserialize(groups).map_err(|error| {
                tracing::warn!(%error, claim = path, "groups_claim is not a list of strings");
                SsoFailure::INCOMPLETE
            }),
            // Entra ID replaces more than 200 groups with a reference to its own API.
            None if self.contains(&format!("_claim_names.{path}")) => {
                Err(SsoFailure::GROUPS_OMITTED)
            }
            None => Ok(Vec::new()),
        }
    }

    fn find(&self, path: &str) -> Option<&Value> {
        self.0.iter().find_map(|claims| find_nested(claims, path))
    }
}

/// A dot either separates two keys or is part of one, as in `https://example.com/groups`.
fn find_nested<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    value.get(path).filter(|found| !found.is_null()).or_else(|| {
        value.as_object()?.iter().find_map(|(key, child)| {
            find_nested(child, path.strip_prefix(key.as_str())?.strip_prefix('.')?)
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn groups_are_found_in_each_providers_layout() {
        for (path, claims) in [
            ("groups", json!({"groups": ["sre"]})),
            ("hd", json!({"hd": "sre"})),
            ("realm_access.roles", json!({"realm_access": {"roles": ["sre"]}})),
            ("resource_access.a.b.roles", json!({"resource_access": {"a.b": {"roles": ["sre"]}}})),
            ("https://example.com/groups", json!({"https://example.com/groups": ["sre"]})),
        ] {
            let claims = Claims(vec![json!({"groups": null}), claims]);
            assert_eq!(claims.read_groups(path), Ok(vec!["sre".to_owned()]), "{path}");
        }
    }

    #[test]
    fn unreadable_groups_are_not_mistaken_for_none() {
        let read = |claims| Claims(vec![claims]).read_groups("groups");
        assert_eq!(read(json!({})), Ok(Vec::new()));
        assert_eq!(read(json!({"groups": [{"id": 7}]})), Err(SsoFailure::INCOMPLETE));
        let overage = json!({"_claim_names": {"groups": "src1"}});
        assert_eq!(read(overage), Err(SsoFailure::GROUPS_OMITTED));
    }
}
