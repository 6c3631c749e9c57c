//! The scope that a coordinator has chosen for the later alerts of a rule.
//!
//! The choice is an event of the incident in which it was made. It is therefore backed up, redacted and
//! deleted with that incident, and needs no table of its own.

use super::redacted::is_marked;
use super::{Contents, Link, Origin, Scope};
use crate::model::event::Event;
use crate::model::state::State;
use crate::rules::alert::Alert;
use crate::subjects::alert::AlertEvent;
use evidence::telemetry::{LabelRole, parse_ip, strip_port, workload_of_pod};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// These differ between the firings of one team. Every unknown label counts as naming a team or an
/// environment, because a scope that is not recalled costs less than another team's scope.
const INCIDENTAL_LABELS: [&str; 19] = [
    "alertmanager_group",
    "alertname",
    "alertstate",
    "code",
    "container_id",
    "device",
    "grpc_code",
    "id",
    "image",
    "method",
    "mountpoint",
    "partition",
    "priority",
    "prometheus_replica",
    "severity",
    "status",
    "status_code",
    "uid",
    "version",
];

/// Tells the firings of a rule for one team and environment from its other firings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleKey {
    rule: String,
    labels: BTreeMap<String, String>,
}

impl RuleKey {
    pub fn new(rule: &str, labels: &BTreeMap<String, String>) -> Self {
        let has_pod = labels.keys().any(|label| LabelRole::Pod.includes(label));
        let mut lasting = BTreeMap::new();
        for (label, value) in labels {
            let is_machine = LabelRole::Instance.includes(label) || label == "node";
            if LabelRole::Pod.includes(label) {
                lasting.insert(label.clone(), remove_numbers(workload_of_pod(value)));
            } else if is_machine && !has_pod {
                // Under a shared job such as `node`, only the machine's name shows the team.
                lasting.insert(label.clone(), remove_numbers(strip_port(value)));
            } else if !is_machine && !INCIDENTAL_LABELS.contains(&label.as_str()) {
                lasting.insert(label.clone(), value.clone());
            }
        }
        Self { rule: rule.to_owned(), labels: lasting }
    }

    /// Whether both keys are equal, apart from an `optional` label that only one of them has.
    pub fn matches(&self, other: &Self, optional: &str) -> bool {
        let agrees = |label: &String| match (self.labels.get(label), other.labels.get(label)) {
            (Some(own), Some(theirs)) => own == theirs,
            _ => label == optional,
        };
        self.rule == other.rule && self.labels.keys().chain(other.labels.keys()).all(agrees)
    }
}

/// Gives `web-01.example` and `web-02.example` the same name. An IP address stays whole.
fn remove_numbers(host: &str) -> String {
    if parse_ip(host).is_some() || host.starts_with("ip-") {
        return host.to_owned();
    }
    let (name, domain) = host.split_once('.').unwrap_or((host, ""));
    format!("{}.{domain}", name.trim_end_matches(|letter: char| letter.is_ascii_digit()))
}

/// The newest choice for a key counts, in whichever incident it was made.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RuleChoice {
    pub key: RuleKey,
    pub at: Micros,
    /// `None` if the rule has no remembered scope any more.
    pub scope: Option<Scope>,
}

impl RuleChoice {
    /// The event that remembers a scope for the rule of the incident's alert, or with `None` forgets it.
    pub fn build_event(scope: Option<&Scope>) -> Event {
        AlertEvent::ScopeRemembered { scope: scope.map(keep_lasting_parts).map(Box::new) }.into()
    }
}

/// Of the contents, only the names of the labels are still true for a later alert. Counts of
/// connections are not.
fn keep_lasting_parts(scope: &Scope) -> Scope {
    let mut members = scope.members.clone();
    for member in &mut members {
        if let Some(Link::AddsConnections { server, .. }) = &member.link {
            member.link = Some(Link::Shares(server.clone()));
        }
    }
    Scope {
        origin: Origin::Remembered,
        members,
        contents: scope.contents.as_ref().map(Contents::keep_label_names),
        changed_after: 0,
        before_everything: None,
        ..scope.clone()
    }
}

impl Contents {
    pub(super) fn keep_label_names(&self) -> Self {
        let Self { source, namespace_label, service_label, .. } = self.clone();
        Self { source, namespace_label, service_label, is_outdated: true, ..Self::default() }
    }
}

impl State {
    /// All labels with which the alert fired.
    pub fn list_firing_labels(&self, alert: &Alert) -> BTreeMap<String, String> {
        let shared = self.incident.iter().flat_map(|incident| incident.labels.clone());
        shared.chain(alert.further_labels.clone()).collect()
    }

    /// `None` unless an alert opened the incident.
    pub fn find_rule_key(&self) -> Option<RuleKey> {
        let alert = self.find_fired_alert()?;
        Some(RuleKey::new(&alert.name, &self.list_firing_labels(&alert)))
    }

    /// A choice counts as forgotten while its incident is private, and once a part of it is redacted.
    pub fn find_rule_choice(&self) -> Option<RuleChoice> {
        let choice = self.alerts.remembered_scope.as_ref()?;
        let scope = choice.value.clone().filter(|scope| !self.is_private() && !is_marked(scope));
        Some(RuleChoice { key: self.find_rule_key()?, at: choice.stamp.at, scope })
    }
}

#[cfg(test)]
mod tests {
    use super::{Link, RuleKey, Scope, keep_lasting_parts};
    use crate::rules::scope::Member;

    #[test]
    fn a_later_incident_gets_no_counts_of_this_one() {
        let link = Link::AddsConnections { server: "postgres".to_owned(), before: 3, after: 40 };
        let mut scope = Scope::default();
        scope.add_member(Member::new(Some("billing"), None).with_link(link));
        let remembered = keep_lasting_parts(&scope);
        assert_eq!(remembered.members[0].link, Some(Link::Shares("postgres".to_owned())));
    }

    fn are_alike(one: &str, other: &str) -> bool {
        let [one, other] = [one, other].map(|text| {
            let pairs = text.split(' ').filter_map(|pair| pair.split_once('='));
            RuleKey::new(
                "Down",
                &pairs.map(|(label, value)| (label.into(), value.into())).collect(),
            )
        });
        one.matches(&other, "sender")
    }

    #[test]
    fn replicas_share_a_key() {
        assert!(are_alike("instance=web-01:80 severity=page", "instance=web-12:80 sender=a"));
        assert!(are_alike(
            "pod=cart-7d9c6b5f4d-x2x9q instance=10.0.0.1",
            "pod=cart-5f4d7d9c6b-q9x2x instance=10.0.0.2"
        ));
    }

    #[test]
    fn teams_and_environments_do_not() {
        for (one, other) in [
            ("job=node instance=web-01", "job=node instance=mail-01"),
            ("instance=web-01.prod", "instance=web-01.staging"),
            ("instance=10.0.0.1", "instance=10.0.0.2"),
            ("job=api squad=red", "job=api squad=blue"),
            ("job=api", "job=api tier=staging"),
            ("job=api sender=a", "job=api sender=b"),
        ] {
            assert!(!are_alike(one, other), "{one} and {other}");
        }
    }
}
