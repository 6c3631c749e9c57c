//! Notes whether all alerts of a group are on record.
//!
//! A gap begins before a truncated notification is recorded, and ends after a complete one is. So the
//! incident never looks resolved in between, even if the server stops there.

use super::routing::find_home;
use crate::alerts::Alerts;
use core_services::incidents::listing::Summary;
use core_services::parsing::alert_payload::{Identity, Payload};
use core_services::requests::ids;
use ledger::model::state::State;
use ledger::rules::alert::{plan_gap_end, plan_gap_start};
use service_types::error::ApiError;
use services::caller::Session;

impl Alerts {
    /// Compares a notification with what has been recorded of it, and notes whether its group has
    /// unknown alerts. The caller holds the group's lock.
    pub async fn reconcile_notification(
        &self,
        session: &Session,
        group: &str,
        payload: &str,
    ) -> Result<(), ApiError> {
        let Some(payload) = Payload::parse(payload) else { return Ok(()) };
        let visible = self.access.list_summaries(session).await?;
        let involved: Vec<_> = visible.iter().filter(|one| one.alerts.has_group(group)).collect();
        let is_missing = |alert: &Identity| {
            alert.is_firing() && !involved.iter().any(|one| one.alerts.has_firing(alert))
        };
        let missing = payload.list_alerts().filter(|(_, alert)| is_missing(alert)).count();
        if missing > 0 {
            tracing::warn!(missing, "could not put firing alerts on the timeline");
        }
        if missing > 0 || payload.omits_alerts() {
            return self.start_gap(find_home(&visible, group), group).await;
        }
        for summary in involved {
            if summary.row.closed.is_none() && summary.alerts.incomplete_groups.contains(group) {
                let derive = |state: &State| plan_gap_end(state, group);
                self.incidents.record_events(&summary.ledger, &ids::SYSTEM.into(), derive).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn start_gap(
        &self,
        home: Option<&Summary>,
        group: &str,
    ) -> Result<(), ApiError> {
        let Some(home) = home.filter(|home| home.row.closed.is_none()) else { return Ok(()) };
        let derive = |state: &State| plan_gap_start(state, group);
        self.incidents.record_events(&home.ledger, &ids::SYSTEM.into(), derive).await
    }
}
