//! Explains and lifts the restrictions of stressed and paused sources.

use super::Queries;
use crate::failed;
use evidence::query::Query;
use evidence::reading::Outcome;
use ledger::access::authorization::Audience;
use ledger::id::ActorId;
use ledger::model::event::{Event, IncidentEvent, SourceMode};
use ledger::model::state::{EvidenceKind, Progress, State};
use service_types::error::ApiError;
use service_types::restrictions::{RestrictionReason, SourceRestriction};
use services::caller::Session;
use sources::Restrictions;
use sources::clock::is_recent;

/// How long a stressed source refuses a query that has failed.
const RETRY_BAN_SECS: i64 = 5 * 60;

impl Queries {
    /// Includes only the reasons of incidents that the session can see.
    pub(crate) async fn explain_restriction(
        &self,
        session: &Session,
        source: &str,
    ) -> Result<SourceRestriction, ApiError> {
        let restrictions = Restrictions::load(self.store.as_ref()).await.map_err(failed)?;
        let mut reasons = Vec::new();
        for restriction in restrictions.list(source) {
            let slug = self.incidents.find_slug(&restriction.ledger).await?;
            let state = self.incidents.state(&restriction.ledger).await?;
            if self.access.is_visible(session, &slug, &Audience::of(&state))
                && let Some(incident) = &state.incident
            {
                let (title, text) = (incident.title.clone(), restriction.reason.clone());
                reasons.push(RestrictionReason { slug, title, text });
            }
        }
        Ok(SourceRestriction { mode: restrictions.mode(source), reasons })
    }

    /// Records the change in every incident concerned, without making `admin` a member.
    pub(crate) async fn lift_all_restrictions(
        &self,
        admin: &ActorId,
        source: &str,
    ) -> Result<(), ApiError> {
        let lifted = Event::Incident(IncidentEvent::SourceModeSet {
            source: self.catalog.find_source(source)?.name,
            mode: SourceMode::Normal,
            why: "Lifted by an administrator.".to_owned(),
        });
        let restrictions = Restrictions::load(self.store.as_ref()).await.map_err(failed)?;
        for restriction in restrictions.list(source) {
            self.incidents
                .record_events(&restriction.ledger, admin, |_| vec![lifted.clone()])
                .await?;
        }
        Ok(())
    }

    /// Lists the queries that a stressed source must not retry. Considers one incident only,
    /// because a refusal would reveal another one's query.
    pub(crate) fn list_recent_failures(&self, state: &State, source: &str) -> Vec<Query> {
        if !self.sources.is_stressed(source) {
            return Vec::new();
        }
        let now = self.clock.now();
        let failures = state.evidence.values().filter_map(|evidence| {
            let EvidenceKind::Run(run) = &evidence.what else { return None };
            let Progress::Answered(answer) = &run.progress else { return None };
            let ban_secs = answer.took_us / 1_000_000 + RETRY_BAN_SECS;
            (is_recent(answer.executed_at, ban_secs, now)
                && answer.summary.outcome == Outcome::CouldNotAsk
                && run.source == source)
                .then(|| run.query.clone())
        });
        failures.collect()
    }
}
