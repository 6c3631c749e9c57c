//! Lets people see and choose the scope of an incident.
//!
//! A new incident starts with the scope that its team has `declared`, if there is one. People learn what
//! lies `elsewhere`, and `change` the scope. Without a first look, it is measured `on_demand`.

mod change;
mod declared;
mod elsewhere;
mod on_demand;

pub(super) use elsewhere::Listings;

use crate::access::source_access::authorize_contributor;
use crate::queries::scope::ScopeLookup;
use crate::queries::targets::SourceFacts;
use crate::requests::actors::signed_in;
use crate::{Engine, failed};
use api::caller::Session;
use api::error::ApiError;
use api::scope::{Elsewhere, NextScan, ScopeChoices, ScopeReport, Scopes};
use async_trait::async_trait;
use ledger::id::{LedgerId, Slug};
use ledger::model::actor::Actor;
use ledger::model::state::State;
use ledger::rules::scope::{Extent, RuleChoice, ScopeChange};
use scan::changes::{choose_scope_windows, measure_coverage};

#[async_trait]
impl Scopes for Engine {
    async fn report_scope(
        &self,
        session: &Session,
        slug: &Slug,
        earlier: Option<&State>,
    ) -> Result<Option<ScopeReport>, ApiError> {
        let (ledger, current) = self.authorize_incident(session, slug).await?;
        let state = earlier.unwrap_or(&current);
        if !self.has_live_scan_target(state) {
            return Ok(None);
        }
        let report = ScopeReport {
            scope: state.scope(),
            coverage: measure_coverage(state),
            is_redacted: state.is_scope_redacted(),
            may_change: earlier.is_none()
                && self
                    .authorize_scope(&signed_in(session)?.actor, &ledger, &current)
                    .await
                    .is_ok(),
        };
        Ok(Some(report))
    }

    async fn count_elsewhere(&self, session: &Session, slug: &Slug) -> Result<Elsewhere, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let (actor, scope) = (&signed_in(session)?.actor, state.scope());
        // The counts wait for the first look, so that they do not delay its leads.
        let is_wanted = scope.extent == Extent::Members
            && scope.is_measured()
            && !state.is_first_look_running()
            && state.redactions.is_empty();
        if is_wanted
            && let Ok(Some(lookup)) = self.authorize_scope(actor, &ledger, &state).await
            && self.may_list_neighbours(&lookup).await
        {
            let listings = &self.0.first_looks.listings;
            return Ok(listings.poll(self.tasks(), ledger, &state, lookup, &actor.id).await);
        }
        Ok(Elsewhere::Omitted)
    }

    async fn list_scope_choices(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<ScopeChoices, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        let mut choices = ScopeChoices { scope: state.scope(), ..ScopeChoices::default() };
        match self.authorize_scope(actor, &ledger, &state).await? {
            _ if !state.redactions.is_empty() => {
                choices.problem = Some("their names could contain redacted text".to_owned());
            }
            Some(lookup) if self.may_list_neighbours(&lookup).await => {
                match self.0.first_looks.listings.load(ledger, &state, lookup, &actor.id).await {
                    Ok(candidates) => choices.candidates = candidates,
                    Err(problem) => choices.problem = Some(problem),
                }
            }
            Some(lookup) => {
                choices.problem = Some(format!("{} is stressed or paused", lookup.search.source))
            }
            None => choices.problem = Some("the incident has no live source of metrics".to_owned()),
        }
        if let Ok(key) = self.authorize_remembering(session, &state) {
            choices.may_remember = true;
            choices.remembered = self.recall_scope(&key).await?;
        }
        Ok(choices)
    }

    async fn change_scope(
        &self,
        session: &Session,
        slug: &Slug,
        change: ScopeChange,
    ) -> Result<NextScan, ApiError> {
        let (engine, session, slug) = (self.clone(), session.clone(), slug.clone());
        // Spawn a task, so that a recorded scope is scanned even if the client disconnects.
        let record =
            async move { Box::pin(engine.record_scope_change(&session, &slug, change)).await };
        self.tasks().spawn("scope_change", record).await.map_err(failed)?
    }

    async fn forget_scope(&self, session: &Session, slug: &Slug) -> Result<(), ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let decide = |state: &State| {
            self.authorize_remembering(session, state)?;
            Ok(vec![RuleChoice::build_event(None)])
        };
        self.record_unless_refused(&ledger, &signed_in(session)?.actor.id, decide).await
    }
}

impl Engine {
    /// Drops the names of all scopes' neighbours from this server's memory.
    pub(crate) fn forget_neighbours(&self) {
        self.0.first_looks.listings.clear();
    }

    /// A recording has only the responses for its own scope.
    fn has_live_scan_target(&self, state: &State) -> bool {
        self.sources
            .list_scan_targets(state)
            .iter()
            .any(|target| self.sources.is_live_source(&target.source))
    }

    /// Fails unless the actor may change the scope. That includes access to the source that measures it,
    /// whose lookup is returned.
    async fn authorize_scope(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<ScopeLookup>, ApiError> {
        authorize_contributor(state, actor)?;
        change::require_open(state)?;
        let windows = choose_scope_windows(state, self.query_now(state));
        let lookup = self.prepare_scope_lookup(ledger, state, windows);
        if let Some(lookup) = &lookup {
            self.authorize_source(&actor.id, &lookup.search.source).await?;
        }
        Ok(lookup)
    }

    async fn may_list_neighbours(&self, lookup: &ScopeLookup) -> bool {
        self.sources.refresh_modes().await;
        !self.sources.is_stressed(&lookup.search.source)
    }
}
