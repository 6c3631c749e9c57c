//! Writes a scope as a label filter.
//!
//! A selector cannot join two labels with "or". The namespace `shop` and the service `postgres` outside
//! Kubernetes therefore become `namespace=~"shop|", job=~"cart|kubelet|postgres"`, which lists the jobs
//! that have series in `shop` too.

use super::{Extent, Place, Scope};
use evidence::query::pattern::escape_pattern;
use serde_json::Value;
use std::collections::BTreeSet;

impl Scope {
    /// PromQL matchers without braces, for the source on which the scope was measured. They may be empty.
    pub fn write_matchers(&self) -> String {
        let mut matchers = vec![self.write_environment()];
        if self.extent == Extent::Members {
            matchers.extend(self.match_namespaces(None));
            matchers.extend(self.match_services());
        }
        matchers.extend(self.exclude_other_stages());
        matchers.extend(self.contents.iter().map(|contents| contents.backend_filter.clone()));
        matchers.push(self.label_filter.clone());
        join(matchers)
    }

    /// The matchers for any source. One on which the scope was not measured may lack its labels, so
    /// only the series that name another place or namespace are left out there.
    pub fn write_matchers_for(&self, source: &str) -> String {
        if self.contents.as_ref().is_none_or(|contents| contents.source == source) {
            return self.write_matchers();
        }
        let match_if_present =
            |place: &Place| match_values(&place.label, place.list_values().chain([""]));
        let mut matchers: Vec<_> = self.places.iter().map(match_if_present).collect();
        matchers.extend(self.match_namespaces(Some("")).or_else(|| self.match_services()));
        matchers.extend(self.exclude_other_stages());
        matchers.push(self.label_filter.clone());
        join(matchers)
    }

    /// The matchers of the places alone.
    pub fn write_environment(&self) -> String {
        let write = |place: &Place| {
            let absent = (!place.is_required).then_some("");
            match_values(&place.label, place.list_values().chain(absent))
        };
        join(self.places.iter().filter(|place| !place.is_external).map(write).collect())
    }

    fn match_namespaces(&self, also: Option<&str>) -> Option<String> {
        self.members.iter().find(|member| member.namespace.is_some())?;
        let names = self.members.iter().map(|member| member.namespace.as_deref().unwrap_or(""));
        Some(match_values(self.namespace_label(), names.chain(also)))
    }

    /// `None` if every member is a whole namespace, or if the services in those are unknown.
    fn match_services(&self) -> Option<String> {
        let single: Vec<_> = self.members.iter().filter_map(|one| one.service.as_deref()).collect();
        let measured = self.contents.iter().flat_map(|contents| &contents.service_values);
        let in_namespaces: Vec<_> = measured.map(String::as_str).collect();
        let are_known = single.len() == self.members.len() || !in_namespaces.is_empty();
        (!single.is_empty() && are_known)
            .then(|| match_values(self.service_label(), single.into_iter().chain(in_namespaces)))
    }

    fn exclude_other_stages(&self) -> Option<String> {
        let others = &self.contents.as_ref()?.other_stages;
        let pattern = write_pattern(&others.iter().map(String::as_str).collect());
        (self.extent == Extent::Whole && !others.is_empty())
            .then(|| format!("{}!~{pattern}", self.namespace_label()))
    }
}

/// A PromQL matcher for any of the values. An empty value matches the series without the label.
pub fn match_values<'a>(label: &str, values: impl IntoIterator<Item = &'a str>) -> String {
    let values: BTreeSet<_> = values.into_iter().collect();
    match values.first() {
        // A JSON string is also a valid PromQL string.
        Some(only) if values.len() == 1 => format!("{label}={}", Value::from(*only)),
        _ => format!("{label}=~{}", write_pattern(&values)),
    }
}

pub(super) fn write_pattern(values: &BTreeSet<&str>) -> Value {
    let present = values.iter().filter(|value| !value.is_empty());
    let alternatives: Vec<_> =
        present.chain(values.get("")).map(|value| escape_pattern(value)).collect();
    alternatives.join("|").into()
}

pub(super) fn join(mut matchers: Vec<String>) -> String {
    matchers.retain(|matcher| !matcher.is_empty());
    matchers.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rules::scope::{Contents, Member};

    #[test]
    fn the_value_of_a_label_stays_text() {
        assert_eq!(match_values("env", [r#"eu-1.a"}"#, ""]), r#"env=~"eu-1\\.a\"\\}|""#);
        assert_eq!(match_values("env", [r#"a.b"#]), r#"env="a.b""#);
    }

    #[test]
    fn a_namespace_and_a_service_outside_it_share_one_selector() {
        let mut scope = Scope { places: vec![Place::new("env", "prod")], ..Scope::default() };
        scope.add_member(Member::new(Some("shop"), None));
        assert_eq!(scope.write_matchers(), r#"env=~"prod|", namespace="shop""#);

        scope.add_member(Member::new(None, Some("postgres")));
        scope.contents = Some(Contents {
            source: "metrics".to_owned(),
            namespace_label: "namespace".to_owned(),
            service_label: "job".to_owned(),
            service_values: ["cart".to_owned()].into(),
            ..Contents::default()
        });
        assert_eq!(
            scope.write_matchers_for("metrics"),
            r#"env=~"prod|", namespace=~"shop|", job=~"cart|postgres""#
        );
        assert_eq!(scope.write_matchers_for("other"), r#"env=~"prod|", namespace=~"shop|""#);
    }
}
