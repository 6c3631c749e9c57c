//! Chooses the few leads that a responder reads first, as a plain list in three groups.
//!
//! 1. `changed` gives the latest changes and commits up to the onset.
//! 2. `logged` gives each service's largest new log pattern.
//! 3. `moved` gives the first measurement of each service that stands out.
//!
//! The list reads no calls between services, and says nothing about what led to what. Where it must
//! choose, it prefers the earliest lead, because the largest is more often a victim's.
//!
//! The analyses of one kind of system add their lines between [`begin`] and [`finish`].

mod changed;
mod line;
mod logged;
mod moved;
#[cfg(test)]
mod tests;

use super::services::row::Rows;
use super::services::{Findings, Times};
use evidence::time::Window;
use service_types::changes::{
    Answer, Event, OrderOfEvents, PatternLead, Service, ServicesView, Start,
};
use std::collections::{BTreeMap, BTreeSet};

/// More would not fit on a laptop's screen beneath the alert. Commits and the changes before an origin
/// are extra.
const MAX_LINES: usize = 8;
/// No group may crowd out the other two.
const MAX_IN_GROUP: usize = 3;

/// What the responders bring to the findings.
#[derive(Clone, Copy)]
pub(in crate::changes) struct Viewpoint<'a> {
    /// The labels of the alert; empty without one.
    pub labels: &'a BTreeMap<String, String>,
    /// Whether the lead or row with this key is dismissed.
    pub is_dismissed: &'a dyn Fn(&str) -> bool,
    pub origin: Option<&'a Origin>,
}

/// Where a fault that recurs or creeps began.
pub(in crate::changes) struct Origin {
    pub start: Start,
    /// The changes around then that are not among the findings.
    pub events: Vec<Event>,
}

impl Viewpoint<'_> {
    fn shows(self, key: &str) -> bool {
        !(self.is_dismissed)(key)
    }
}

/// Lists the changes, and a measurement of every service that stands out.
pub(super) fn begin(
    findings: &Findings,
    rows: &Rows<'_>,
    services: &[Service],
    times: Times,
    viewpoint: Viewpoint<'_>,
) -> OrderOfEvents {
    let mut order = OrderOfEvents::default();
    let leading = || rows.iter().filter(|row| row.stands_out() && viewpoint.shows(&row.to_key()));
    if leading().next().is_none() && viewpoint.labels.is_empty() && viewpoint.origin.is_none() {
        // Nothing stands out and no alert has fired, so there is nothing that a change could precede.
        return order;
    }
    order.moved = moved::list(services, viewpoint);
    let logged = leading().flat_map(|row| &row.patterns).filter_map(|one| one.began);
    let first_lead = order.moved.iter().filter_map(|answer| answer.at).chain(logged).min();
    let changes = changed::list(&findings.events, rows, times, first_lead, viewpoint);
    order.changed = changes.answers;
    order.changed.sort_by_key(|answer| answer.at);
    order.other_changes = changes.others;
    order
}

/// Cuts the measurements to the places that other analyses have left, and gives the logs the rest.
/// A service's second measurement takes only a place that is still free.
pub(in crate::changes) fn finish(
    view: &mut ServicesView,
    patterns: &[PatternLead],
    scanned: Window,
    is_dismissed: &dyn Fn(&str) -> bool,
) {
    let ServicesView { order, services, .. } = view;
    let is_measured = |answer: &&Answer| answer.change.is_none() && !answer.is_playbook();
    let of_analyses = order.list_answers().filter(is_measured).filter(|one| one.page.is_some());
    let analysis_count = of_analyses.count();
    let mut listed = BTreeSet::new();
    let is_second = |one: &mut Answer| one.page.is_none() && !listed.insert(one.service.clone());
    let mut seconds: Vec<_> = order.moved.extract_if(.., is_second).collect();
    let mut places = 0..MAX_IN_GROUP.saturating_sub(analysis_count);
    order.moved.retain(|answer| answer.page.is_some() || places.next().is_some());
    line::remove_measured_outages(order);

    let is_extra = |answer: &Answer| {
        answer.precedes_origin() || answer.change.as_ref().is_some_and(changed::is_commit)
    };
    let changes = order.changed.iter().filter(|answer| !is_extra(answer)).count();
    let taken = changes + order.list_answers().filter(is_measured).count();
    let is_open = |lead: &&PatternLead| {
        let mut quoted = order.list_answers().flat_map(|answer| &answer.sentences);
        !is_dismissed(&lead.key) && quoted.all(|sentence| sentence.key != lead.key)
    };
    let mut logged = logged::list(patterns.iter().filter(is_open), scanned, !order.is_empty());
    logged.retain(|answer| {
        services.iter().all(|row| row.name != answer.service || !is_dismissed(&row.key))
    });
    logged.truncate(MAX_IN_GROUP.min(MAX_LINES.saturating_sub(taken)));
    // An analysis has already chosen what to say about its system.
    let free_places = places.len().min(MAX_LINES.saturating_sub(taken + logged.len()));
    seconds.truncate(if analysis_count == 0 { free_places } else { 0 });
    order.moved.extend(logged.into_iter().chain(seconds));
    // The first lines of the other analyses give the headline, so they keep their places.
    order
        .moved
        .sort_by_key(|answer| answer.page.is_none().then_some((answer.at.is_none(), answer.at)));
}
