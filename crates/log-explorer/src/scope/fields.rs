//! The fields of an index that say whose a line is, and what is known about their values.

use super::clause::Clause;
use crate::kubernetes::list_object_fields;
use crate::schema::{FieldType, Schema};
use analysis::framework::places::{DATA_STREAM_FIELD, Expectation, is_named_after};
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
const PLAIN_NAMESPACE_ENDINGS: [&str; 3] = [".namespace", ".namespace.name", ".ns"];
/// The last words of the names that teams give to a service's field, if they use none of the usual ones.
const SERVICE_ENDINGS: [&str; 9] = [
    ".svc",
    ".app",
    ".appname",
    ".app.name",
    ".workload",
    ".component",
    ".program",
    ".identifier",
    ".container.name",
];
/// Each field costs the source an aggregation. This allows for several shippers in one index. Places have
/// no such limit, because a predefined mapping lists many unused fields that look like one.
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
    /// The places or the typical services of the lines from the scope's whole namespaces and its hosts.
    pub inside: BTreeSet<String>,
}

impl Field {
    /// A field with an unusual name holds namespaces only if it has one that the scope knows.
    pub fn is_confirmed(&self, scope: &Scope) -> bool {
        let own = scope.members.iter().filter_map(|member| member.namespace.as_ref());
        let others = scope.contents.iter().flat_map(|contents| &contents.other_stages);
        self.role != Role::Namespace
            || is_namespace(&self.name)
            || self.name == scope.namespace_label() && !self.is_complete
            || own.chain(others).any(|namespace| self.values.contains(namespace))
    }

    pub fn match_values(&self, values: BTreeSet<String>) -> Clause {
        match &self.exact {
            _ if values.is_empty() => Clause::NOTHING,
            Some(field) => Clause::Exact { field: field.clone(), values },
            None => Clause::Phrase { fields: vec![self.name.clone()], values },
        }
    }

    /// Selects the values that `normalize` turns into one of the names, or nothing if the field has none.
    /// The other names are kept too, because their owners may log at another time.
    pub(crate) fn match_names(
        &self,
        names: &BTreeSet<String>,
        normalize: fn(&str) -> String,
    ) -> Clause {
        let seen = self.values.iter().filter(|value| names.contains(&normalize(value)));
        let seen: BTreeSet<_> = seen.cloned().collect();
        if seen.is_empty() && self.is_complete {
            return Clause::NOTHING;
        }
        self.match_values(&seen | names)
    }

    /// Selects a workload, and the pods and other objects that are named after it.
    pub(crate) fn match_workload(&self, name: &str) -> Clause {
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
        let limit = if role == Role::Place { usize::MAX } else { MAX_FIELDS_OF_ROLE };
        fields.extend(described.take(limit));
    };
    let guess = |label: &str, endings: &[&str]| {
        let is_likely = |name: &&str| is_named_after(name, label) || has_ending(name, endings);
        schema.list_names().filter(is_likely).collect::<Vec<_>>()
    };
    let is_place = |name: &&str| Expectation::find(scope, name).is_some();
    let mut places: Vec<_> = schema.list_names().filter(is_place).collect();
    // The survey leaves out the last ones if its request becomes too long.
    places.sort_by_key(|name| Expectation::find(scope, name).is_some_and(|one| one.is_guess));
    add(Role::Place, places);
    let objects = list_object_fields(schema);
    if scope.is_narrow() || scope.contents.iter().any(|contents| !contents.other_stages.is_empty())
    {
        let mut namespaces: Vec<_> =
            schema.list_names().filter(|name| is_namespace(name)).collect();
        if namespaces.is_empty() {
            namespaces.extend(guess(scope.namespace_label(), &PLAIN_NAMESPACE_ENDINGS));
        }
        let of_objects: Vec<_> =
            objects.iter().filter_map(|object| object.namespace.as_deref()).collect();
        namespaces.retain(|name| !of_objects.contains(name) && *name != DATA_STREAM_FIELD);
        add(Role::Namespace, namespaces);
        add(Role::ObjectNamespace, of_objects);
    }
    if scope.is_narrow() && scope.log_filter.is_empty() {
        let mut hosts = schema.list(FieldRole::Origin);
        hosts.retain(|name| {
            find_subject_noun(name) == Some("host") || schema.roles.pod.as_deref() == Some(*name)
        });
        add(Role::Host, hosts);
        let mut services = schema.list(FieldRole::Service);
        if services.is_empty() {
            services = guess(scope.service_label(), &SERVICE_ENDINGS);
            // The survey could not confirm a guess about a field that does not list its values.
            services.retain(|name| schema.find_exact(name).is_ok());
        }
        add(Role::Service, services);
        add(Role::Pod, schema.list(FieldRole::Pod));
        add(Role::ObjectKind, objects.iter().map(|object| object.kind.as_str()).collect());
        add(Role::ObjectName, objects.iter().map(|object| object.name.as_str()).collect());
    }
    fields
}

pub(super) fn is_namespace(field: &str) -> bool {
    has_ending(field, &NAMESPACE_ENDINGS)
}

fn has_ending(field: &str, endings: &[&str]) -> bool {
    let dotted = format!(".{field}").to_lowercase().replace(['_', '@'], ".");
    endings.iter().any(|ending| dotted.ends_with(ending))
}

/// `None` for a field that holds no names.
fn describe(schema: &Schema, role: Role, name: &str) -> Option<Field> {
    let exact = match schema.find_type(name) {
        Some(FieldType::Keyword | FieldType::Text) => schema.find_exact(name).ok(),
        // The mapping does not list the members of a flattened field.
        Some(FieldType::Mixed) | None => None,
        Some(FieldType::Number | FieldType::Other) => return None,
    };
    Some(Field {
        role,
        name: name.to_owned(),
        exact,
        values: BTreeSet::new(),
        is_complete: false,
        inside: BTreeSet::new(),
    })
}
