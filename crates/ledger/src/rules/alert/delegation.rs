//! The times for which Inquest reads a source with one account's access at another's request.
//!
//! The delegation ends with the incident. Somebody without access to a source can still reopen the incident or
//! move its resolution, so the engine then records in [`DelegationEnds`] when it had ended.

use crate::model::event::{Event, IncidentState};
use crate::model::state::{LifecycleChange, State};
use crate::subjects::alert::AlertEvent;
use evidence::time::{Micros, Window};
use std::collections::BTreeMap;

/// People act before an alert fires and after it has resolved, and an action's windows reach further.
const DELEGATION_MARGIN_SECS: i64 = 3_600;

/// When the incident ended for each source whose delegation nobody with access has renewed.
pub type DelegationEnds = BTreeMap<String, Micros>;

/// The event that replaces the recorded ends.
pub fn record_delegation_ends(ends: &DelegationEnds) -> Event {
    AlertEvent::DelegationsEnded { ends: Some(ends.clone()) }.into()
}

impl State {
    /// Whether Inquest may store results of a restricted source that nobody has asked for. Otherwise
    /// every account could read them, although nobody with access has decided so.
    pub fn takes_restricted_results(&self, source: &str) -> bool {
        self.is_private() || self.alert().is_some_and(|alert| alert.shared_sources.contains(source))
    }

    /// The longest period for which access to any source is delegated. The onset has no part in it, because
    /// every contributor can move that.
    pub fn find_delegation_period(&self) -> Option<Window> {
        self.delegate_until(self.find_end())
    }

    /// The period for which access to this source is delegated.
    pub fn find_delegation(&self, source: &str) -> Option<Window> {
        self.delegate_until(self.find_delegation_end(source))
    }

    /// When the incident ended as far as this source is concerned. `None` while its delegation goes on.
    pub fn find_delegation_end(&self, source: &str) -> Option<Micros> {
        self.list_delegation_ends().remove(source).into_iter().chain(self.find_end()).min()
    }

    /// If a redaction has made the record unreadable, every delegation ends at the incident's opening.
    pub fn list_delegation_ends(&self) -> DelegationEnds {
        let lost = self.incident.as_ref().filter(|_| self.alerts.are_delegation_ends_lost);
        let Some(incident) = lost else { return self.alerts.delegation_ends.clone() };
        let sources = self.streams.iter().filter_map(|stream| stream.source.clone());
        sources.map(|source| (source, incident.opened.at)).collect()
    }

    fn delegate_until(&self, ended: Option<Micros>) -> Option<Window> {
        let opened = self.incident.as_ref()?.opened.at;
        let began = self.alert().map_or(opened, |alert| alert.onset.unwrap_or(alert.started));
        let end = ended.unwrap_or(Micros(i64::MAX)).plus_secs(DELEGATION_MARGIN_SECS);
        Some(Window { start: began.plus_secs(-DELEGATION_MARGIN_SECS).min(end), end })
    }

    /// When the incident was resolved or closed, or the past alert that it is about ended.
    fn find_end(&self) -> Option<Micros> {
        let past =
            self.alert().and_then(|alert| alert.ended).filter(|_| self.is_about_past_alert());
        let closed = self.incident.as_ref()?.closed.as_ref().map(|(stamp, _)| stamp.at);
        [past, self.find_resolution_time(), closed].into_iter().flatten().min()
    }

    /// Since when the status has been "resolved". Closing and reopening the incident do not move it.
    fn find_resolution_time(&self) -> Option<Micros> {
        let statuses = self
            .lifecycle
            .iter()
            .rev()
            .filter(|entry| matches!(entry.change, LifecycleChange::Status(_)));
        let resolved = LifecycleChange::Status(IncidentState::Resolved);
        statuses.take_while(|entry| entry.change == resolved).map(|entry| entry.at).min()
    }
}
