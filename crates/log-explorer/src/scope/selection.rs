//! Decides which lines are inside a scope.
//!
//! | Line | Is inside by |
//! |---|---|
//! | With a namespace | That namespace, and also its service where the member is a single service |
//! | A Kubernetes event | The namespace and name of its object, and not those of its exporter |
//! | An event of a node | The scope's nodes, or any node if they are unknown |
//! | Without a namespace | Its host or its service |
//! | From a client of the alerting broker or database | Its service |
//!
//! No line is inside that names another place, another stage or somebody else's host.

use super::LogScope;
use super::clause::Clause;
use super::fields::{Field, Role};
use crate::kubernetes::DEPLOY_PHRASES;
use analysis::framework::places::{
    Division, Expectation, find_own_stage, find_stage, is_named_after,
};
use evidence::query::MAX_QUERY_CHARS;
use evidence::telemetry::{PRODUCTION, normalize_service, shorten_instance};
use ledger::rules::scope::{Contents, Place, Scope};
use serde_json::json;
use std::collections::BTreeSet;

/// A recorded request holds the selection twice, as a clause and in its annotation. The rest is needed
/// for the task itself.
const MAX_CHARS: usize = MAX_QUERY_CHARS / 3;
/// Staging often runs in the same one of these as production.
const GEOGRAPHIC_LABELS: [&str; 3] = ["region", "datacenter", "site"];

pub(super) struct Selector<'a> {
    scope: &'a Scope,
    fields: &'a [Field],
    contents: Contents,
    /// Those of all members, including single services.
    namespaces: BTreeSet<String>,
}

impl<'a> Selector<'a> {
    pub fn new(scope: &'a Scope, fields: &'a [Field]) -> Self {
        let mut contents = scope.contents.clone().unwrap_or_default();
        contents.services = scope.list_services();
        for hosts in [&mut contents.hosts, &mut contents.other_hosts] {
            *hosts = hosts.iter().map(|host| normalize_host(host)).collect();
        }
        let namespaces = scope.members.iter().filter_map(|member| member.namespace.clone());
        let namespaces: BTreeSet<_> = namespaces.collect();
        // A person may have added a namespace of another stage.
        contents.other_stages.retain(|namespace| !namespaces.contains(namespace));
        Self { scope, fields, contents, namespaces }
    }

    pub fn select(&self, time_field: &str) -> LogScope {
        let mut selected = LogScope {
            environment: Clause::all(self.list_conditions(&[])),
            stage: find_own_stage(self.scope).map(str::to_owned),
            ..LogScope::default()
        };
        let is_by_members = self.scope.log_filter.is_empty();
        if !is_by_members {
            selected.members = Clause::Kql(self.scope.log_filter.clone());
        } else if self.scope.is_narrow() {
            selected.members = self.select_members();
        }
        selected.gap = match selected.to_dsl(time_field) {
            Err(why) => Some(format!("the scope's log filter cannot be read ({why})")),
            Ok(_) if selected.members.is_nothing() => {
                Some("no line names one of its namespaces, services or hosts. Give the scope a log search".to_owned())
            }
            Ok(clause) if clause.to_string().len() + self.count_name_chars() > MAX_CHARS => {
                Some("it has too many names for one search".to_owned())
            }
            Ok(_) => None,
        };
        if selected.gap.is_some() {
            selected.members = Clause::default();
        }
        if is_by_members || selected.gap.is_some() {
            selected.services.clone_from(&self.contents.services);
            selected.namespaces.clone_from(&self.namespaces);
        }
        if selected.gap.is_none() {
            selected.services.extend(self.list_residents());
            let may_mix_stages = is_by_members
                && self.list_conditions(&GEOGRAPHIC_LABELS).iter().all(Clause::is_everything);
            selected.gap = self.find_mixed_stages().filter(|_| may_mix_stages);
            selected.unnamed_place = self.find_unnamed_place().filter(|_| is_by_members);
        }
        selected
    }

    /// Selects the lines that are inside whichever service writes them.
    pub(crate) fn select_homes(&self) -> Clause {
        Clause::any([
            self.select_in_namespaces(Role::Namespace, &|_| Clause::NOTHING),
            self.match_names(Role::Host, &self.contents.hosts, normalize_host),
        ])
    }

    /// The services that log inside the scope. The metrics do not know those that nobody scrapes.
    fn list_residents(&self) -> BTreeSet<String> {
        // Every team's announcements would seem to name a tool that logs as `deploy`.
        let is_tool = |name: &str| DEPLOY_PHRASES.iter().any(|phrase| phrase.starts_with(name));
        let names = self.list(Role::Service).flat_map(|field| &field.inside);
        names.map(|name| normalize_service(name)).filter(|name| !is_tool(name)).collect()
    }

    /// Where each stage has its own Prometheus, an alert may name none although they share the index.
    fn find_mixed_stages(&self) -> Option<String> {
        if find_own_stage(self.scope).is_some() {
            return None;
        }
        self.list(Role::Place).find_map(|field| {
            let values = if field.inside.is_empty() { &field.values } else { &field.inside };
            let stages: BTreeSet<_> = values.iter().filter_map(|value| find_stage(value)).collect();
            (stages.len() > 1).then(|| {
                format!("it names no environment, and the field {} has several", field.name)
            })
        })
    }

    /// An index without a field for a place may hold another's lines. That is worth a warning if the
    /// metrics show another place, or if the incident is not in production.
    fn find_unnamed_place(&self) -> Option<String> {
        let has_hosts =
            !self.match_names(Role::Host, &self.contents.hosts, normalize_host).is_nothing();
        let place = self.scope.places.iter().find(|place| {
            let stage = find_stage(&place.value);
            let has_own_namespaces = stage.is_some()
                && self.list(Role::Namespace).next().is_some()
                && self.namespaces.iter().any(|name| find_stage(name) == stage);
            (place.has_siblings || stage.is_some_and(|stage| stage != PRODUCTION))
                && !(has_hosts || has_own_namespaces)
                && !self.list(Role::Place).any(|field| self.tells_apart(field, place))
        })?;
        Some(place.value.clone())
    }

    /// Whether the field's values show which lines are of the place, or at least of its stage.
    fn tells_apart(&self, field: &Field, place: &Place) -> bool {
        let Some(expected) = Expectation::find(self.scope, &field.name) else { return false };
        let Division { own, foreign } = expected.divide(&field.values);
        let has_stage = find_stage(&place.value).is_some_and(|stage| {
            field.values.iter().any(|value| find_stage(value) == Some(stage))
                || foreign.iter().any(|value| find_stage(value).is_some())
        });
        has_stage || is_named_after(&field.name, &place.label) && !own.is_empty()
    }

    /// The search for deploys adds the names of the services to the selection.
    fn count_name_chars(&self) -> usize {
        json!(&self.contents.services | &self.list_residents()).to_string().len()
    }

    /// The conditions of the environment, without those on the fields of the `ignored` labels.
    fn list_conditions(&self, ignored: &[&str]) -> Vec<Clause> {
        let Contents { other_stages, other_hosts, clients, .. } = &self.contents;
        let places = (self.list(Role::Place))
            .filter(|field| !ignored.iter().any(|label| is_named_after(&field.name, label)));
        let mut conditions: Vec<_> = places.map(|field| self.match_place(field)).collect();
        // A company has many other stages, which need no mention if whole names select the members.
        let is_by_namespace =
            !self.namespaces.is_empty() && clients.is_empty() && self.scope.log_filter.is_empty();
        for field in self.list(Role::Namespace).chain(self.list(Role::ObjectNamespace)) {
            if !is_by_namespace || field.exact.is_none() {
                conditions.push(exclude(field, other_stages, &self.namespaces, str::to_owned));
            }
        }
        for field in self.list(Role::Host) {
            conditions.push(exclude(field, other_hosts, &self.contents.hosts, normalize_host));
        }
        conditions
    }

    fn match_place(&self, field: &Field) -> Clause {
        let Some(expected) = Expectation::find(self.scope, &field.name) else {
            return Clause::default();
        };
        let Division { mut own, foreign } = expected.divide(&field.values);
        if own.is_empty() || field.is_complete && foreign.len() <= own.len() {
            return field.match_values(foreign).negate();
        }
        own.extend(field.values.get("").cloned());
        Clause::any([field.match_values(own), Clause::Exists(field.name.clone()).negate()])
    }

    fn select_members(&self) -> Clause {
        let by_namespace =
            self.select_in_namespaces(Role::Namespace, &|name| self.match_member(name));
        let lines = Clause::any([by_namespace, self.select_by_name()]);
        // Events alone would pass for a complete scan of services whose own lines were never found.
        if lines.is_nothing() {
            return lines;
        }
        let lines = Clause::all([lines, self.has(Role::ObjectNamespace).negate()]);
        Clause::any([lines, self.select_events()])
    }

    /// `match_service` selects the lines of a single service within its namespace.
    fn select_in_namespaces(&self, role: Role, match_service: &dyn Fn(&str) -> Clause) -> Clause {
        let (mut whole, mut alternatives) = (BTreeSet::new(), Vec::new());
        for namespace in &self.namespaces {
            let members = self.scope.members.iter();
            let own = members.filter(|member| member.namespace.as_ref() == Some(namespace));
            let services: Option<Vec<&str>> = own.map(|member| member.service.as_deref()).collect();
            let Some(services) = services else {
                whole.insert(namespace.clone());
                continue;
            };
            let services = services.into_iter().map(|name| match_service(&normalize_service(name)));
            let within = self.match_names(role, &[namespace.clone()].into(), str::to_owned);
            alternatives.push(Clause::all([within, Clause::any(services)]));
        }
        alternatives.push(self.match_names(role, &whole, str::to_owned));
        Clause::any(alternatives)
    }

    /// A member has the name of its job. If no line has that, its pods or its other names stand in.
    fn match_member(&self, name: &str) -> Clause {
        let named = self.match_names(Role::Service, &[name.to_owned()].into(), normalize_service);
        if !named.is_nothing() {
            return named;
        }
        let aliases = self.match_names(Role::Service, &self.contents.services, normalize_service);
        Clause::any([self.match_workload(Role::Pod, name), aliases])
    }

    fn select_by_name(&self) -> Clause {
        let Contents { services, hosts, clients, .. } = &self.contents;
        let on_hosts = self.match_names(Role::Host, hosts, normalize_host);
        // The metrics do not say where the services run, so they may be in any namespace.
        if self.namespaces.is_empty() && on_hosts.is_nothing() {
            return self.match_names(Role::Service, services, normalize_service);
        }
        let has_namespace = self.has(Role::Namespace);
        let is_of_pods = |field: &Field| field.name.starts_with("kubernetes.");
        let fields = self
            .list(Role::Service)
            .filter(|field| has_namespace.is_nothing() || !is_of_pods(field));
        let named = fields.map(|field| field.match_names(services, normalize_service));
        let named = Clause::any(named.chain([on_hosts]));
        let of_clients = self.match_names(Role::Service, clients, normalize_service);
        Clause::any([Clause::all([named, has_namespace.negate()]), of_clients])
    }

    fn select_events(&self) -> Clause {
        let Contents { nodes, services, clients, .. } = &self.contents;
        let match_objects = |names: &BTreeSet<String>| {
            Clause::any(self.list(Role::ObjectName).map(|field| field.match_values(names.clone())))
        };
        if self.namespaces.is_empty() {
            return match_objects(services);
        }
        let is_node =
            self.match_names(Role::ObjectKind, &["Node".to_owned()].into(), str::to_owned);
        let is_own = if nodes.is_empty() { Clause::default() } else { match_objects(nodes) };
        let match_service = |name: &str| self.match_workload(Role::ObjectName, name);
        Clause::any([
            self.select_in_namespaces(Role::ObjectNamespace, &match_service),
            Clause::all([is_node, is_own]),
            match_objects(clients),
        ])
    }

    fn list(&self, role: Role) -> impl Iterator<Item = &Field> {
        self.fields.iter().filter(move |field| field.role == role)
    }

    fn has(&self, role: Role) -> Clause {
        Clause::any(self.list(role).map(|field| Clause::Exists(field.name.clone())))
    }

    fn match_names(
        &self,
        role: Role,
        names: &BTreeSet<String>,
        normalize: fn(&str) -> String,
    ) -> Clause {
        Clause::any(self.list(role).map(|field| field.match_names(names, normalize)))
    }

    fn match_workload(&self, role: Role, name: &str) -> Clause {
        Clause::any(self.list(role).map(|field| field.match_workload(name)))
    }
}

/// Leaves out the `others`. In a text field, `db-1` would take the scope's `own` host `eu-db-1` with it.
fn exclude(
    field: &Field,
    others: &BTreeSet<String>,
    own: &BTreeSet<String>,
    normalize: fn(&str) -> String,
) -> Clause {
    let seen = field.values.iter().filter(|value| others.contains(&normalize(value)));
    let unseen = others.iter().filter(|_| !field.is_complete);
    let is_distinct = |value: &&String| {
        field.exact.is_some() || own.iter().all(|name| !name.contains(value.as_str()))
    };
    field.match_values(seen.chain(unseen).filter(is_distinct).cloned().collect()).negate()
}

fn normalize_host(host: &str) -> String {
    shorten_instance(host).to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build_place_field(name: &str, values: [&str; 2]) -> Field {
        Field {
            role: Role::Place,
            name: name.to_owned(),
            exact: Some(name.to_owned()),
            values: values.map(str::to_owned).into(),
            is_complete: true,
            inside: BTreeSet::new(),
        }
    }

    #[test]
    fn lines_without_a_field_for_the_place_are_noted_where_another_place_is_likely() {
        for (value, has_siblings, field, is_noted) in [
            ("prod", false, None, false),
            ("prod", true, None, true),
            ("staging", false, None, true),
            ("staging", true, Some(("env", ["prod", "staging"])), false),
            ("eu", true, Some(("k8s.cluster.name", ["eu", "us"])), false),
            ("eu", true, Some(("cluster.name", ["search-1", "search-2"])), true),
        ] {
            let mut place = Place::new("cluster", value);
            place.has_siblings = has_siblings;
            let mut scope = Scope::default();
            scope.places.push(place);
            let fields: Vec<_> =
                field.map(|(name, values)| build_place_field(name, values)).into_iter().collect();
            let selected = Selector::new(&scope, &fields).select("@timestamp");
            assert_eq!(selected.unnamed_place.is_some(), is_noted, "{value} with {field:?}");
        }
    }

    #[test]
    fn a_cluster_may_keep_staging_out_and_a_region_does_not() {
        for (label, field, has_gap) in
            [("cluster", "k8s.cluster.name", false), ("region", "cloud.region", true)]
        {
            let mut scope = Scope::default();
            scope.places.push(Place::new(label, "eu"));
            let fields = [
                build_place_field(field, ["eu", "us"]),
                build_place_field("env", ["prod", "staging"]),
            ];
            let selected = Selector::new(&scope, &fields).select("@timestamp");
            assert!(selected.is_selective(), "{label}");
            assert_eq!(selected.gap.is_some(), has_gap, "{label}");
        }
    }
}
