//! Decides whether Inquest may read a source by itself, with whose access, and for which times.

use super::AlertFollower;
use core_services::queries::targets::SourceFacts;
use evidence::time::{Micros, Window};
use ledger::id::ActorId;
use ledger::model::state::State;
use ledger::rules::episodes::AlertRule;

impl AlertFollower {
    /// Whether Inquest may query the source without being asked: it is live and not under stress.
    pub(super) async fn may_query_unasked(&self, source: &str) -> bool {
        self.sources.refresh_modes().await;
        self.sources.is_live_source(source) && !self.sources.is_stressed(source)
    }

    /// The error says why Inquest may not read the source for `who` now.
    pub(super) async fn check_unasked_reading(
        &self,
        who: &ActorId,
        source: &str,
    ) -> Result<(), String> {
        self.access.authorize_source(who, source).await.map_err(|error| error.to_string())?;
        let is_allowed = self.may_query_unasked(source).await;
        is_allowed.then_some(()).ok_or_else(|| format!("{source} is stressed or paused"))
    }

    /// Whether Inquest may store results of the source in this incident without being asked.
    pub(super) fn may_store_unasked(&self, state: &State, source: &str) -> bool {
        self.catalog.find_source_groups(source).is_none() || state.takes_restricted_results(source)
    }

    /// The times for which access to the source is delegated. `None` if everybody has access.
    pub(super) fn find_delegation(&self, state: &State, source: &str) -> Option<Window> {
        self.catalog.find_source_groups(source).and_then(|_| state.find_delegation(source))
    }

    /// Up to when the rule is read.
    pub(super) fn find_reading_end(&self, state: &State, rule: &AlertRule, now: Micros) -> Micros {
        let delegation =
            rule.source.as_ref().and_then(|source| self.find_delegation(state, source));
        // The incident of a past alert says nothing about the time since, whatever its source.
        let period = delegation
            .or_else(|| state.find_delegation_period().filter(|_| state.is_about_past_alert()));
        period.map_or(now, |period| period.end.min(now))
    }

    /// The sponsor, or the rule's sender if the sponsor has no access to the rule's source.
    pub(super) async fn choose_delegator<'a>(
        &self,
        state: &'a State,
        sponsor: &'a ActorId,
        rule: &AlertRule,
    ) -> &'a ActorId {
        if let Some(source) = &rule.source
            && self.access.authorize_source(sponsor, source).await.is_err()
            && let Some(sent) = rule.notifications.last().and_then(|id| state.evidence.get(id))
        {
            return &sent.recorded.by;
        }
        sponsor
    }
}
