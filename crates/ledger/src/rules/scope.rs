//! The part of a shared source that an incident is about.
//!
//! One scope selects the incident's metrics, log lines, traces and changes. It has an environment, such
//! as `cluster="eu-1"`, and on a large source also members within it, such as the namespace `shop` and
//! the service `postgres`. The first look measures it, unless a team has declared it or a person has
//! chosen it. It never applies to a query that somebody typed.

mod change;
mod kafka;
mod matchers;
mod redacted;
mod remembered;
mod wording;

pub use change::{FilterEdit, MAX_CHOSEN_MEMBERS, ScopeChange, ScopeEdit};
pub use kafka::KafkaCluster;
pub use matchers::match_values;
pub use remembered::{RuleChoice, RuleKey};

use crate::model::event::Event;
use crate::model::state::State;
use crate::subjects::alert::AlertEvent;
use evidence::telemetry::{is_usual_place_label, normalize_service, parse_stage};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A scope is stored, so its JSON must stay readable. The default selects everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Scope {
    pub origin: Origin,
    pub extent: Extent,
    /// The cluster, the environment and the like.
    pub places: Vec<Place>,
    /// The list is empty unless the extent is [`Extent::Members`].
    pub members: Vec<Member>,
    /// Valid PromQL matchers without braces, which a team or a person added.
    pub label_filter: String,
    /// A search that a team gave for its log lines. It replaces the selection by members.
    pub log_filter: String,
    /// `None` until a source of metrics has been asked what the scope contains.
    pub contents: Option<Contents>,
    /// The sequence number of the last event before a person's latest change, or 0 without a change.
    pub changed_after: u64,
    /// The scope to return to, while a person has Inquest search everything.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub before_everything: Option<Box<Scope>>,
}

/// Who decided on the members. Inquest adds members only to a scope that comes from the alert.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    #[default]
    Alert,
    Configuration,
    /// A coordinator chose it for the alert's rule, in an earlier incident.
    Remembered,
    Person,
}

/// How much of its environment a scope selects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Extent {
    #[default]
    Whole,
    Members,
    /// The source is large, and no label says where to look. Scans wait until a person chooses.
    Undecided,
}

/// One label of the environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    pub label: String,
    pub value: String,
    /// Whether a series without the label is outside. It usually is not, because an alert also has
    /// external labels, which the series at its source lack.
    pub is_required: bool,
    /// Whether only alerts have the label, and neither the source's targets nor the rule's series. It then
    /// selects no series, because one that has such a label means something else by it, such as the name
    /// of a database's cluster.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_external: bool,
    /// The other spellings of its stage that targets have, such as `production` for `prod`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub spellings: BTreeSet<String>,
    /// Whether the source also has targets in another place of this label.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_siblings: bool,
}

/// A whole namespace, one service of a namespace, or a service that has no namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Member {
    pub namespace: Option<String>,
    /// A value of the scope's [service label](Scope::service_label).
    pub service: Option<String>,
    pub link: Option<Link>,
}

/// What ties a member to the incident. The text names a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    HasAlert,
    CalledBy(String),
    /// Its failures rose by about as many as those of the ingress that has the alert.
    FailsWithIngress,
    /// It is another client of a database or a broker in the scope.
    Shares(String),
    /// It is such a client, and has more connections at the end of the window than in the baseline.
    AddsConnections {
        server: String,
        before: i64,
        after: i64,
    },
}

/// What a source of metrics has said about a scope.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Contents {
    pub source: String,
    pub namespace_label: String,
    pub service_label: String,
    /// The values of the service label in the whole namespaces, if other members are single services.
    pub service_values: BTreeSet<String>,
    /// Matchers that leave out the other teams' backends of a shared ingress, and their workloads in a
    /// shared namespace.
    pub backend_filter: String,
    /// The namespaces of other stages that a whole environment leaves out, such as `shop-staging`.
    pub other_stages: BTreeSet<String>,
    /// The services inside, and the clients of an alerting broker or database, in normalized form. This
    /// and the following lists select logs and traces. They are empty if the source is read whole.
    pub services: BTreeSet<String>,
    /// Those of the services that are only clients, and so may run in any namespace.
    pub clients: BTreeSet<String>,
    /// The short names of the machines that run those services outside Kubernetes.
    pub hosts: BTreeSet<String>,
    /// The machines that run a service of the same name for somebody else.
    pub other_hosts: BTreeSet<String>,
    /// The Kubernetes nodes that run the members' pods. The list is empty if they are unknown.
    pub nodes: BTreeSet<String>,
    /// `None` if the environment shows no Kafka under a known naming scheme.
    pub kafka: Option<KafkaCluster>,
    /// Whether a failed query or a limit may have hidden something that belongs inside.
    pub is_incomplete: bool,
    /// Whether the members were chosen after this measurement, so that only its label names still hold.
    pub is_outdated: bool,
}

impl Place {
    pub fn new(label: &str, value: &str) -> Self {
        Self {
            label: label.to_owned(),
            value: value.to_owned(),
            is_required: false,
            is_external: false,
            spellings: BTreeSet::new(),
            has_siblings: false,
        }
    }

    /// Whether the value is its own, or another spelling of the same stage.
    pub fn has_value(&self, value: &str) -> bool {
        let stage = |name: &str| parse_stage(&name.to_lowercase());
        value == self.value || stage(value).is_some() && stage(value) == stage(&self.value)
    }

    /// Its value and its other spellings.
    pub fn list_values(&self) -> impl Iterator<Item = &str> {
        self.spellings.iter().chain([&self.value]).map(String::as_str)
    }

    /// Forgets how the source of metrics uses the label, which changes no selection of logs or traces.
    pub fn forget_usage(&mut self) {
        *self = Self { is_required: self.is_required, ..Self::new(&self.label, &self.value) };
    }
}

impl Member {
    pub fn new(namespace: Option<&str>, service: Option<&str>) -> Self {
        Self {
            namespace: namespace.map(str::to_owned),
            service: service.map(str::to_owned),
            link: None,
        }
    }

    pub fn with_link(self, link: Link) -> Self {
        Self { link: Some(link), ..self }
    }

    /// The name of its service, or else of its namespace.
    pub fn name(&self) -> &str {
        self.service.as_deref().or(self.namespace.as_deref()).unwrap_or_default()
    }

    /// Whether `other` is this member or a part of it.
    pub fn contains(&self, other: &Self) -> bool {
        self.namespace == other.namespace
            && (self.service.is_none() || self.service == other.service)
    }
}

impl Scope {
    /// The whole environment that these labels name under the usual label names.
    pub fn of_labels<'a>(labels: impl IntoIterator<Item = (&'a String, &'a String)>) -> Self {
        let places = labels
            .into_iter()
            .filter(|(label, value)| is_usual_place_label(label) && !value.is_empty());
        let places = places.map(|(label, value)| Place::new(label, value)).collect();
        Self { places, ..Self::default() }
    }

    pub fn namespace_label(&self) -> &str {
        self.contents.as_ref().map_or("namespace", |contents| &contents.namespace_label)
    }

    /// The label that tells the source's services apart.
    pub fn service_label(&self) -> &str {
        self.contents.as_ref().map_or("job", |contents| &contents.service_label)
    }

    /// Whether the scope selects this part of its environment, apart from its label filter.
    pub fn contains(&self, part: &Member) -> bool {
        match self.extent {
            Extent::Whole => (self.contents.as_ref().zip(part.namespace.as_ref()))
                .is_none_or(|(contents, namespace)| !contents.other_stages.contains(namespace)),
            Extent::Members => self.members.iter().any(|member| member.contains(part)),
            Extent::Undecided => false,
        }
    }

    /// Whether it leaves out more than the series that name another environment or stage.
    pub fn is_narrow(&self) -> bool {
        self.extent == Extent::Members
            || !self.label_filter.is_empty()
            || self.places.iter().any(|place| place.is_required)
    }

    /// Whether it may leave out any log line or trace.
    pub fn is_selective(&self) -> bool {
        self.is_narrow()
            || !self.places.is_empty()
            || !self.log_filter.is_empty()
            || self.contents.iter().any(|contents| !contents.other_stages.is_empty())
    }

    /// The normalized names of the services that are known to be inside. Empty unless it is narrow.
    pub fn list_services(&self) -> BTreeSet<String> {
        let named = self.members.iter().filter_map(|member| member.service.as_deref());
        let measured = self.contents.iter().flat_map(|contents| &contents.services);
        named.map(normalize_service).chain(measured.filter(|_| self.is_narrow()).cloned()).collect()
    }

    /// Whether both select the same series, log lines and traces.
    pub fn selects_same_as(&self, other: &Self) -> bool {
        self.write_matchers() == other.write_matchers()
            && self.log_filter == other.log_filter
            && self.list_services() == other.list_services()
    }

    /// Adds a member in place of its parts. Returns `false` if another member already contains it.
    pub fn add_member(&mut self, member: Member) -> bool {
        if self.members.iter().any(|known| known.contains(&member)) {
            return false;
        }
        self.members.retain(|known| !member.contains(known));
        self.members.push(member);
        self.extent = Extent::Members;
        true
    }

    pub fn to_event(&self) -> Event {
        AlertEvent::ScopeSet { scope: Some(Box::new(self.clone())) }.into()
    }
}

impl State {
    /// The recorded scope, or else the whole environment that the incident's labels name.
    pub fn scope(&self) -> Scope {
        self.find_recorded_scope().unwrap_or_else(|| {
            Scope::of_labels(self.incident.iter().flat_map(|incident| &incident.labels))
        })
    }

    pub fn find_recorded_scope(&self) -> Option<Scope> {
        Some(self.alerts.scope.as_ref()?.value.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measuring_a_declared_scope_changes_which_lines_it_selects() {
        let declared = Scope { label_filter: r#"team="books""#.to_owned(), ..Scope::default() };
        let contents = Contents { services: ["cart".to_owned()].into(), ..Contents::default() };
        let measured = Scope { contents: Some(contents), ..declared.clone() };
        assert_eq!(declared.write_matchers(), measured.write_matchers());
        assert!(!declared.selects_same_as(&measured));
        assert!(measured.selects_same_as(&Scope { changed_after: 7, ..measured.clone() }));
    }
}
