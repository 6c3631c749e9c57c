//! The facts by which alerts and incidents are matched without loading any state.

use crate::parsing::alert_payload::Identity;
use crate::requests::ids;
use evidence::telemetry::{LabelRole, is_place_label};
use evidence::time::Micros;
use ledger::access::solo::is_unattended;
use ledger::model::state::State;
use ledger::model::transfers::Transfers;
use ledger::rules::alert::KnownFirings;
use ledger::rules::scope::Scope;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The incident label that names the Alertmanager cluster.
pub const SENDER_LABEL: &str = "alertmanager_sender";

/// What the summary of an incident keeps about its alerts. A saved summary that lacks a field is
/// computed again.
#[derive(Default, Serialize, Deserialize)]
pub struct AlertFacts {
    /// When its first alert began to fire.
    pub first_fired: Option<Micros>,
    pub opening: Option<OpeningAlert>,
    pub groups: Vec<String>,
    pub incomplete_groups: BTreeSet<String>,
    pub firings: KnownFirings,
    /// The fingerprints of the alerts whose end it has not received.
    unresolved: BTreeSet<String>,
    pub transfers: Transfers,
    /// When its last alert resolved, if none is firing and nobody has taken charge.
    pub unattended_since: Option<Micros>,
    pub is_closed_by_inquest: bool,
    /// When the newest of its firing alerts began, if it has had a first look.
    pub firing_since: Option<Micros>,
    /// This is empty once the incident is closed, which keeps the many old summaries small.
    pub whereabouts: IncidentLocation,
}

/// Where an incident lies.
#[derive(Default, Serialize, Deserialize)]
pub struct IncidentLocation {
    /// The labels of the incident and of its first alert's series.
    pub labels: BTreeMap<String, String>,
    pub scope: Scope,
}

impl IncidentLocation {
    fn of(state: &State) -> Self {
        let shared = state.incident.iter().flat_map(|incident| incident.labels.clone());
        let own = state.alert().and_then(|alert| alert.labels).unwrap_or_default();
        Self { labels: shared.chain(own).collect(), scope: state.scope() }
    }
}

/// Whether the label names the environment of an incident that has this scope.
pub fn is_environment_label(name: &str, scope: &Scope) -> bool {
    name == SENDER_LABEL
        || is_place_label(name)
        || scope.places.iter().any(|place| place.label == name)
}

impl AlertFacts {
    pub fn of(state: &State) -> Self {
        let closed = state.incident.as_ref().and_then(|incident| incident.closed.as_ref());
        let mut firing = state.list_reported_alerts();
        firing.retain(|alert| alert.is_firing);
        Self {
            first_fired: state.find_first_firing(),
            opening: OpeningAlert::of(state),
            groups: state.list_alert_groups(),
            incomplete_groups: state.list_incomplete_groups(),
            firings: KnownFirings::of(state),
            unresolved: firing.iter().map(|alert| alert.fingerprint.clone()).collect(),
            transfers: state.transfers(),
            unattended_since: (firing.is_empty() && is_unattended(state))
                .then(|| state.find_all_resolved())
                .flatten(),
            firing_since: state
                .first_look_status()
                .and_then(|_| firing.iter().map(|alert| alert.since).max()),
            whereabouts: if closed.is_some() {
                IncidentLocation::default()
            } else {
                IncidentLocation::of(state)
            },
            is_closed_by_inquest: closed.is_some_and(|(stamp, _)| stamp.by.0 == ids::SYSTEM),
        }
    }

    pub fn has_group(&self, group: &str) -> bool {
        self.groups.iter().any(|own| own == group)
    }

    pub fn has_firing(&self, alert: &Identity) -> bool {
        self.firings.contains(&alert.fingerprint, alert.reported_start())
    }

    /// Whether the incident has both this firing and its end on record.
    pub fn has_resolution(&self, alert: &Identity) -> bool {
        self.has_firing(alert) && !self.unresolved.contains(&alert.fingerprint)
    }
}

/// The alert that an incident began with.
#[derive(Serialize, Deserialize)]
pub struct OpeningAlert {
    name: String,
    pub fired: Micros,
    /// The labels that name its environment and its service, since one rule may watch many.
    scope: BTreeMap<String, String>,
}

impl OpeningAlert {
    fn of(state: &State) -> Option<Self> {
        let alert = state.find_fired_alert()?;
        let IncidentLocation { mut labels, scope } = IncidentLocation::of(state);
        let roles = [LabelRole::Namespace, LabelRole::Workload];
        labels.retain(|name, _| {
            is_environment_label(name, &scope) || roles.iter().any(|role| role.includes(name))
        });
        Some(Self { name: alert.name, fired: alert.started, scope: labels })
    }

    pub fn repeats(&self, earlier: &Self) -> bool {
        let agrees = |(name, value): (&String, &String)| {
            earlier.scope.get(name).is_none_or(|theirs| theirs == value)
        };
        self.name == earlier.name && earlier.fired < self.fired && self.scope.iter().all(agrees)
    }
}
