//! Records when the alert's metric is back in its usual range, which ends the impact.
//!
//! It sends no query. The live readings and the charts that are stored again both bring their samples here.

use super::AlertFollower;
use super::history::Request;
use ledger::id::LedgerId;
use ledger::model::state::State;
use ledger::rules::alert::{Alert, MetricReturn};
use recovery::assessment::MetricHistory;

/// The return after the last outage, as recorded or else as `history` shows it.
pub(super) fn find_return(
    state: &State,
    request: &Request,
    history: &MetricHistory,
) -> Option<MetricReturn> {
    let outages = state.list_lanes().list_outages();
    let stopped =
        outages.last()?.find_recovery().filter(|_| state.is_alert_metric(&request.effect))?;
    let recorded = state.find_return(stopped);
    let returned = recorded.or_else(|| history.find_return(request.reference, stopped))?;
    Some(MetricReturn { stopped, returned })
}

impl AlertFollower {
    /// A failure is only logged, because the next reading finds the same time.
    pub(super) async fn record_return(&self, ledger: &LedgerId, found: Option<MetricReturn>) {
        if found.is_none() {
            return;
        }
        let derive = |state: &State| {
            let outdated = state.alert().filter(|alert| alert.metric_return != found);
            Vec::from_iter(outdated.map(|alert| Alert { metric_return: found, ..alert }.to_event()))
        };
        if let Err(error) = self.record_if_any(ledger, &derive).await {
            tracing::warn!(%ledger, %error, "could not record the end of the impact");
        }
    }
}
