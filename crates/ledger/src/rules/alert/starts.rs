//! Recognizes one firing of an alert by its fingerprint and the start that its sender gave.
//!
//! The timeline has no times in the future, so an alert from a sender whose clock is ahead begins when
//! its notification arrived. Later notifications repeat the sender's start, so the entry keeps that too.

use super::Alert;
use crate::id::TimelineEntryId;
use crate::model::event::{Event, TimelineEntryKind};
use crate::model::state::{State, TimelineEntry};
use crate::subjects::alert::AlertEvent;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Stands for a start that the sender left unset, or that is no time.
pub const UNKNOWN_START: Micros = Micros(0);

/// The firings that an incident has on record, including the retracted ones, and without those that
/// have moved to another incident. Small enough to keep without the incident's state.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct KnownFirings(BTreeMap<String, BTreeSet<Micros>>);

impl KnownFirings {
    pub fn of(state: &State) -> Self {
        let (mut known, transfers) = (Self::default(), state.transfers());
        for entry in state.moments.values() {
            let is_alert = entry.kind == TimelineEntryKind::Alert || !entry.told.id.is_empty();
            if is_alert && transfers.find_departure(entry).is_none() {
                // A person may have corrected the entry since.
                let first = entry.earlier.first().map_or(entry.occurred, |(_, first, _)| *first);
                let start = state.find_reported_start(entry.id).unwrap_or(first.at);
                known.0.entry(entry.told.id.clone()).or_default().insert(start);
            }
        }
        known
    }

    pub fn contains(&self, fingerprint: &str, start: Micros) -> bool {
        self.0.get(fingerprint).is_some_and(|starts| starts.contains(&start))
    }

    pub fn has_alert(&self, fingerprint: &str) -> bool {
        self.0.contains_key(fingerprint)
    }

    pub fn list_fingerprints(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str).filter(|fingerprint| !fingerprint.is_empty())
    }
}

/// The event that keeps the sender's `start` for a timeline entry that begins at another time.
pub fn record_reported_start(entry: TimelineEntryId, start: Micros) -> Event {
    AlertEvent::StartReported { entry, start: Some(start) }.into()
}

impl State {
    /// `None` if the entry was recorded with the start that its sender gave.
    pub fn find_reported_start(&self, entry: TimelineEntryId) -> Option<Micros> {
        self.alerts.entries.get(&entry)?.reported_start
    }
}

impl Alert {
    /// Whether a timeline entry has this alert's start.
    pub(super) fn begins_with(&self, state: &State, entry: &TimelineEntry) -> bool {
        // Both replace a start in the future with the present, but the alert is recorded a little later.
        let is_replaced = state.find_reported_start(entry.id).is_some_and(|reported| {
            entry.occurred.at <= self.started
                && (self.started <= reported || reported == UNKNOWN_START)
        });
        is_replaced || entry.occurred.at.secs() == self.started.secs()
    }
}
