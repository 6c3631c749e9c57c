//! The fields of an index that say whose a line is, and what is known about their values.

use super::clause::Clause;
use crate::framework::places::Expectation;
use crate::log_explorer::kubernetes::list_object_fields;
use crate::log_explorer::schema::{FieldType, Schema};
use evidence::telemetry::{FieldRole, find_subject_noun};
use ledger::rules::scope::Scope;
use std::collections::BTreeSet;

/// The ends of the names that ECS, Vector, Fluent Bit and OpenTelemetry give to a pod's namespace.
const NAMESPACE_ENDINGS: [&str; 6] = [
    "kubernetes.namespace",
    "pod.namespace",
    "kubernetes.namespace.name",
    "k8s.namespace.name",
    "k8s.namespace",
    "kube.namespace",
];
/// Programs also use these for their own purposes, so they count only in an index without the others.
const PLAIN_NAMESPACES: [&str; 4] =
    ["namespace", "namespace_name", "fields.namespace", "labels.namespace"];
/// Each field costs the source an aggregation. This allows for several shippers in one index.
const MAX_FIELDS_OF_ROLE: usize = 8;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Place,
    Namespace,
    Service,
    Host,
    Pod,
    /// These describe the object of a Kubernetes event.
    ObjectKind,
    ObjectName,
    ObjectNamespace,
}

pub(super) struct Field {
    pub role: Role,
    pub name: String,
    /// The form that holds whole values, if every index has one.
    pub exact: Option<String>,
    /// The values that the survey has seen.
    pub values: BTreeSet<String>,
    /// Whether it has seen them all.
    pub is_complete: bool,
}

impl Field {
    pub fn match_values(&self, values: BTreeSet<String>) -> Clause {
        match &self.exact {
            _ if values.is_empty() => Clause::NOTHING,
            Some(field) => Clause::Exact { field: field.clone(), values },
            None => Clause::Phrase { fields: vec![self.name.clone()], values },
        }
    }

    /// Selects the values that `normalize` turns into one of the names, or nothing if the field has none.
    /// The other names are kept too, because their owners may log at another time.
    pub fn match_names(&self, names: &BTreeSet<String>, normalize: fn(&str) -> String) -> Clause {
        let seen = self.values.iter().filter(|value| names.contains(&normalize(value)));
        let seen = BTreeSet::from_iter(seen.cloned());
        if seen.is_empty() && self.is_complete {
            return Clause::NOTHING;
        }
        self.match_values(&seen | names)
    }

    /// Selects a workload, and the pods and other objects that are named after it.
    pub fn match_workload(&self, name: &str) -> Clause {
        let of_parts =
            self.exact.clone().map(|field| Clause::Prefix { field, value: format!("{name}-") });
        Clause::any(of_parts.into_iter().chain([self.match_values([name.to_owned()].into())]))
    }
}

/// The fields that matter for this scope.
pub(super) fn list_fields(schema: &Schema, scope: &Scope) -> Vec<Field> {
    let mut fields = Vec::new();
    let mut add = |role: Role, names: Vec<&str>| {
        let described = names.into_iter().filter_map(|name| describe(schema, role, name));
        fields.extend(described.take(MAX_FIELDS_OF_ROLE));
    };
    let is_place = |name: &&str| Expectation::find(scope, name).is_some();
    add(Role::Place, schema.list_names().filter(is_place).collect());
    let objects = list_object_fields(schema);
    if scope.is_narrow() || scope.contents.iter().any(|contents| !contents.other_stages.is_empty())
    {
        let mut namespaces = Vec::from_iter(schema.list_names().filter(|name| is_namespace(name)));
        if namespaces.is_empty() {
            namespaces.extend(schema.list_names().filter(|name| PLAIN_NAMESPACES.contains(name)));
        }
        add(Role::Namespace, namespaces);
        let of_objects = objects.iter().filter_map(|object| object.namespace.as_deref());
        add(Role::ObjectNamespace, of_objects.collect());
    }
    if scope.is_narrow() && scope.log_filter.is_empty() {
        let mut hosts = schema.list(FieldRole::Origin);
        hosts.retain(|name| {
            find_subject_noun(name) == Some("host") || schema.roles.pod.as_deref() == Some(*name)
        });
        add(Role::Host, hosts);
        add(Role::Service, schema.list(FieldRole::Service));
        add(Role::Pod, schema.list(FieldRole::Pod));
        add(Role::ObjectKind, objects.iter().map(|object| object.kind.as_str()).collect());
        add(Role::ObjectName, objects.iter().map(|object| object.name.as_str()).collect());
    }
    fields
}

pub(super) fn is_namespace(field: &str) -> bool {
    let dotted = field.to_lowercase().replace(['_', '@'], ".");
    NAMESPACE_ENDINGS.iter().any(|ending| dotted.ends_with(ending))
}

/// `None` for a field that holds no names.
fn describe(schema: &Schema, role: Role, name: &str) -> Option<Field> {
    let exact = match schema.find_type(name) {
        Some(FieldType::Keyword | FieldType::Text) => schema.find_exact(name).ok(),
        // The mapping does not list the members of a flattened field.
        Some(FieldType::Mixed) | None => None,
        Some(FieldType::Number | FieldType::Other) => return None,
    };
    Some(Field { role, name: name.to_owned(), exact, values: BTreeSet::new(), is_complete: false })
}
