//! Alerts that have moved between incidents: all of them by a merge, or one into an incident of its own.
//!
//! A move changes two ledgers. It is decided by one write to the incident that the alerts leave, which
//! records a [`Departure`]. The [`Arrival`] in the other one follows from that, so the server can finish
//! a move after a crash. Both name the other incident only by its ledger, because its title and address
//! may be redacted or become private.

use crate::id::{ActorId, CommandId, EvidenceId, LedgerId};
use crate::model::event::{Event, TimelineEntryKind};
use crate::model::state::{State, TimelineEntry};
use crate::model::webhook::WEBHOOK_LABEL;
use crate::subjects::alert::AlertEvent;
use serde::{Deserialize, Serialize};

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Transfers {
    pub departures: Vec<Departure>,
    pub arrivals: Vec<Arrival>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Departure {
    pub to: LedgerId,
    /// The fingerprint of the one alert that left. `None` for a merge.
    pub alert: Option<String>,
    /// The sequence number of the last event before the departure. An alert that is reported here
    /// after that has come back.
    pub after_seq: u64,
    pub by: ActorId,
    /// For one alert, the command that opens its incident.
    pub command: CommandId,
    /// Whether nothing is left to write to the other incident.
    pub is_complete: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    pub from: LedgerId,
    pub is_merge: bool,
    /// The alert groups whose notifications may now come here.
    pub groups: Vec<String>,
    /// Those of `groups` of which a merged incident had only single alerts that were moved to it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub partial_groups: Vec<String>,
}

/// The place in a stored notification that last told of an alert.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastReport {
    pub notification: EvidenceId,
    /// The first alert of a notification is 1.
    pub position: u32,
    /// Empty if the sender gave none.
    pub fingerprint: String,
}

impl Transfers {
    /// The incident that this one was merged into.
    pub fn find_merge(&self) -> Option<&LedgerId> {
        let merge = self.departures.iter().find(|departure| departure.alert.is_none());
        merge.map(|departure| &departure.to)
    }

    /// The incident that this one alert was last moved to.
    pub fn find_move(&self, fingerprint: &str) -> Option<&LedgerId> {
        let is_own = |departure: &&Departure| departure.alert.as_deref() == Some(fingerprint);
        self.departures.iter().rfind(is_own).map(|departure| &departure.to)
    }

    /// Whether a merge has brought the whole group here, and not only single alerts of it.
    pub fn has_inherited(&self, group: &str) -> bool {
        let is_among = |groups: &[String]| groups.iter().any(|own| own == group);
        let mut merges = self.arrivals.iter().filter(|arrival| arrival.is_merge);
        merges.any(|merge| is_among(&merge.groups) && !is_among(&merge.partial_groups))
    }

    pub fn find_incomplete(&self) -> Option<&Departure> {
        self.departures.iter().find(|departure| !departure.is_complete)
    }

    /// The move that took the alert of a timeline entry away.
    pub fn find_departure(&self, entry: &TimelineEntry) -> Option<&Departure> {
        self.departures.iter().find(|departure| {
            entry.kind == TimelineEntryKind::Alert
                && entry.recorded.seq <= departure.after_seq
                && departure.alert.as_ref().is_none_or(|alert| *alert == entry.told.id)
        })
    }

    pub(crate) fn to_event(&self) -> Event {
        AlertEvent::Transferred { transfers: self.clone() }.into()
    }
}

impl State {
    /// Copies the lists if any alerts have moved, so call it outside of loops.
    pub fn transfers(&self) -> Transfers {
        self.alerts.transfers.as_ref().map(|transfers| transfers.value.clone()).unwrap_or_default()
    }

    /// Whether [`Self::list_alert_groups`] has any.
    pub(crate) fn has_alert_groups(&self) -> bool {
        self.incident.as_ref().is_some_and(|incident| incident.labels.contains_key(WEBHOOK_LABEL))
            || self.transfers().arrivals.iter().any(|arrival| !arrival.groups.is_empty())
    }

    /// The alert groups whose notifications may come to this incident, in order. Empty unless
    /// Alertmanager's webhook opened it, or an incident whose alerts it has received.
    pub fn list_alert_groups(&self) -> Vec<String> {
        let own = self.incident.as_ref().and_then(|incident| incident.labels.get(WEBHOOK_LABEL));
        let received = self.transfers().arrivals.into_iter().flat_map(|arrival| arrival.groups);
        let mut groups: Vec<String> = own.cloned().into_iter().chain(received).collect();
        groups.sort();
        groups.dedup();
        groups
    }
}
