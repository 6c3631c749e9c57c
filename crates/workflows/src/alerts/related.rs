//! Keeps one outage in one incident.
//!
//! This module lists the incidents that may be the same outage. `moving` merges them or moves an alert
//! out, `routing` sends later notifications after their alerts, `gaps` notes which groups have
//! unknown alerts, `closing` closes an incident that is `untouched`, `retention` deletes it later, and
//! `previous` finds an alert's last incident. `explained` labels the changes of a resolved one.
//! All of them start from the cached summaries, so that none loads every incident.

mod closing;
mod gaps;
pub(crate) mod moving;
mod previous;
mod retention;
pub mod routing;
pub(crate) mod scope;
mod untouched;

pub use routing::{AlertRoute, RoutedIncident};

use super::Alerts;
use crate::analyses::explained::is_elsewhere;
use core_services::caches::Derived;
use core_services::incidents::listing::Summary;
use core_services::tasks::Rounds;
use ledger::id::LedgerId;
use ledger::model::transfers::Transfers;
use service_types::related::{Link, LinkKind};
use std::sync::Arc;
use std::time::Duration;

/// The `for` durations of the rules that one fault trips commonly range from 0 to 15 minutes.
pub(crate) const NEARBY_SECS: i64 = 900;

impl Alerts {
    /// Finishes the moves that a crash has interrupted. With `close_after`, it also closes the incidents
    /// that nobody has touched, once their alerts have been resolved for that long. Runs forever.
    pub async fn tidy_alerts(self, rounds: Rounds, close_after: Option<Duration>) {
        let close_after_secs = close_after.and_then(|after| i64::try_from(after.as_secs()).ok());
        let mut closer = close_after_secs.map(closing::Closer::new);
        loop {
            rounds.wait().await;
            // A failure is logged, and the next round tries again.
            let is_moving =
                |summary: &Summary| summary.alerts.transfers.find_incomplete().is_some();
            for ledger in self.summaries.list_matching(is_moving) {
                let _ = self.complete_departures(&ledger).await;
                self.summaries.forget(&ledger);
            }
            if let Some(closer) = &mut closer {
                closer.close_due(&self).await;
            }
        }
    }
}

/// How long after `own` the other incident began, if that is near and both are in one environment.
/// Only the usual labels of places hide an incident. Any other puts it outside the `scope`, where it is counted.
pub(crate) fn measure_offset(own: &Summary, other: &Summary) -> Option<i64> {
    // At least one incident must have an alert. If people opened both, they meant them to be
    // separate.
    own.alerts.first_fired.or(other.alerts.first_fired)?;
    let began = |summary: &Summary| summary.alerts.first_fired.or(summary.row.onset);
    let offset_secs = began(other)?.secs() - began(own)?.secs();
    let is_near = offset_secs.abs() <= NEARBY_SECS && !is_elsewhere(&own.labels, &other.labels);
    (other.ended().is_none() && is_near).then_some(offset_secs)
}

pub(crate) fn list_links(transfers: &Transfers, visible: &[Arc<Summary>]) -> Vec<Link> {
    let to_link = |ledger: &LedgerId, kind: LinkKind| {
        let row = &visible.iter().find(|summary| summary.ledger == *ledger)?.row;
        Some(Link::new(row.slug.clone(), row.title.clone(), kind))
    };
    let departures = transfers.departures.iter().filter_map(|departure| match departure.alert {
        Some(_) => to_link(&departure.to, LinkKind::AlertMovedTo),
        None => to_link(&departure.to, LinkKind::MergedInto),
    });
    let arrivals = transfers.arrivals.iter().filter_map(|arrival| {
        let kind = if arrival.is_merge { LinkKind::MergedFrom } else { LinkKind::AlertMovedFrom };
        to_link(&arrival.from, kind)
    });
    departures.chain(arrivals).collect()
}
