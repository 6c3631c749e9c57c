//! Chooses the leads and changes that a responder sees first, on the overview or in an agent's briefing.

use super::{Event, EventKind, MetricShift, Sentence, Service, ServiceState, ServicesView};
use evidence::time::Micros;

/// More would not fit on a laptop's screen beneath the alert's chart.
pub const FIRST_ROWS: usize = 3;
/// The points of a first look's scan are closer than this, unless data is missing.
const MAX_GAP_SECS: i64 = 60;
/// A rollout, or a backlog that builds up, takes up to about this long to be felt.
const MAX_LEAD_SECS: i64 = 900;
/// A change may seem to follow the fault that it caused by a scrape or two.
const MAX_LAG_SECS: i64 = 120;

impl ServicesView {
    /// The first few rows, without unchanged services. If no service stands out, the services that
    /// came nearest are preferred to those that only had a change, since changes are listed anyway.
    pub fn choose_first_rows(&self) -> Vec<&Service> {
        let mut rows: Vec<&Service> = self.services.iter().collect();
        rows.retain(|service| service.state != ServiceState::Unchanged);
        if rows.iter().any(|service| service.state == ServiceState::WithinNoise) {
            rows.retain(|service| service.state == ServiceState::WithinNoise);
        }
        rows.truncate(FIRST_ROWS);
        rows
    }

    /// Lists all changes, the most relevant first. The list of leads gives the first: those of a service
    /// that has another line there, or before the origin of the fault. Next come possible triggers, and
    /// the last deploy of each leading service, which may be a rollback. Ties keep the order of the
    /// services' rows. A commit counts only if the list of leads has it.
    pub fn rank_changes(&self, onset: Option<Micros>) -> Vec<&Event> {
        // Within a row, the latest change is the nearest to the incident.
        let of_services = self.services.iter().flat_map(|service| service.events.iter().rev());
        let mut changes: Vec<&Event> = of_services.chain(&self.events).collect();
        changes.retain(|change| change.kind != EventKind::Commit || self.order.has_change(change));
        let first_rows = self.services.iter().take(FIRST_ROWS);
        let last_deploys: Vec<&Event> = first_rows
            .filter(|row| row.state == ServiceState::StandsOut)
            .filter_map(|row| row.events.iter().rfind(|change| change.kind == EventKind::Deploy))
            .collect();
        let mut preferred = self.order.clone();
        preferred.changed.retain(|answer| {
            let mut measured = self.order.moved.iter().chain(&self.order.failing);
            measured.any(|other| other.service == answer.service) || answer.precedes_origin()
        });
        changes.sort_by_key(|change| {
            let earliest = change.at.plus_secs(-change.uncertainty_secs);
            let is_late = onset.is_some_and(|onset| earliest > onset);
            let is_answer = preferred.has_change(change);
            (!is_answer, is_symptom(change.kind), is_late && !last_deploys.contains(change))
        });
        changes
    }
}

impl Event {
    /// Whether somebody made this change just before `time`, or as good as at that time.
    pub fn was_made_around(&self, time: Micros) -> bool {
        !is_symptom(self.kind)
            && self.at >= time.plus_secs(-MAX_LEAD_SECS)
            && self.at.plus_secs(-self.uncertainty_secs) <= time.plus_secs(MAX_LAG_SECS)
    }
}

impl Service {
    /// When the measurement of a sentence began to move, if that is known.
    pub fn find_start(&self, sentence: &Sentence) -> Option<Micros> {
        let signals = self.signals.iter().chain(self.overall.iter().flatten());
        let mut own = signals.filter(|signal| signal.shift.key == sentence.key);
        own.find_map(|signal| find_observed_start(&signal.shift))
    }
}

/// A measurement that had already moved after a gap in its data may have begun at any time in it.
fn find_observed_start(shift: &MetricShift) -> Option<Micros> {
    let began = shift.began?;
    let just_before = began.plus_secs(-MAX_GAP_SECS)..began;
    shift.points.iter().any(|(at, _)| just_before.contains(at)).then_some(began)
}

/// Whether this kind of event happens to a service, as a restart does. Deploys and settings are not
/// symptoms, because somebody decides on them.
fn is_symptom(kind: EventKind) -> bool {
    matches!(
        kind,
        EventKind::Alert
            | EventKind::Restart
            | EventKind::OomKill
            | EventKind::ProcessExit
            | EventKind::TargetAppeared
            | EventKind::TargetVanished
            | EventKind::TargetDown
    )
}
