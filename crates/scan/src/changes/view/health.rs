//! Gives the abnormal health signals of a scan to the analyses that know their system.

use crate::changes::fetch::departure::Departure;
use crate::changes::fetch::report::Report;
use evidence::query::promql::has_matcher_on;
use file_readers::input::text::join_names;
use ledger::id::EvidenceId;
use service_types::changes::{ChangesView, Scan, Signal, Target};

/// A departure, and where a scan has recorded it.
pub struct HealthLead {
    pub departure: Departure,
    pub evidence: EvidenceId,
    pub row: usize,
    /// The query of its figure.
    pub target: Option<Target>,
}

pub(super) fn list_leads(scan: &Scan, report: &Report) -> Vec<HealthLead> {
    let view = ChangesView { scans: vec![scan.clone()], ..ChangesView::default() };
    let first_row = report.list_leads().count() + report.events.len() + report.signals.len() + 1;
    let to_lead = |(row, departure): (usize, &Departure)| HealthLead {
        departure: departure.clone(),
        evidence: scan.evidence,
        row,
        target: Target::of_series(&view, scan.evidence, &departure.shift.query),
    };
    (first_row..).zip(&report.departures).map(to_lead).collect()
}

/// A scan keeps the strongest series of a metric. Its sentence must not single out that instance if
/// others are abnormal too. A metric with the label `name` holds unrelated measurements.
pub(super) fn name_peers(signal: &mut Signal, departures: &[Departure]) {
    let is_shared = has_matcher_on(&signal.shift.query, "name");
    let own = departures.iter().find(|departure| departure.shift.name == signal.shift.name);
    let Some(Departure { members, .. }) = own.filter(|_| !is_shared) else { return };
    let mut peers = members.clone();
    peers.retain(|member| !signal.text.ends_with(&format!(" on {member}")));
    if !peers.is_empty() && peers.len() < members.len() {
        signal.text += &format!(", and left its normal value on {} too", join_names(&peers));
        signal.have_peers_moved = true;
    }
}
