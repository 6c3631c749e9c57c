//! Loads an incident for a reader.

use crate::Engine;
use crate::requests::actors::signed_in;
use crate::requests::zones::zone;
use api::backend::IncidentSnapshot;
use api::caller::Session;
use api::error::ApiError;
use api::records::{AsOf, Frame, LogEnd};
use api::services::{Authentication, Snapshots};
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::replay::ratings::Ratings;
use std::sync::Arc;

#[async_trait]
impl Snapshots for Engine {
    async fn load_snapshot(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError> {
        let (ledger, now, names) = self.authorize_read(session, slug).await?;
        let me = signed_in(session)?.clone();
        let state = match at {
            Some(at) if at < now.at => Arc::new(self.state_as_of(&ledger, at).await?),
            _ => now.clone(),
        };
        let frame = Frame {
            slug: slug.clone(),
            header: ledger::view::header::header(&state, &names, &me.actor.id)
                .ok_or(ApiError::Missing)?,
            me,
            streams: state
                .streams
                .iter()
                .map(|stream| (stream.key.clone(), stream.name.clone()))
                .collect(),
            seq: state.seq,
            as_of: at.map(|at| AsOf::new(at, &state, &now)),
            log: LogEnd { seq: now.seq, at: now.at },
            command_seed: crate::requests::ids::command().0,
            now: self.clock.now(),
            zone: session.zone.as_deref().and_then(|name| zone(name, self.clock.now())),
            sources: self.list_incident_sources(&ledger, slug, &now),
            build: self.build.clone(),
            demo: self.list_demo_users().await,
        };
        Ok(IncidentSnapshot { frame, state, now, names: Arc::new(names) })
    }

    async fn load_state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.state_after(&ledger, seq).await
    }

    async fn load_ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings, ApiError> {
        let (ledger, _, _) = self.authorize_read(session, slug).await?;
        self.ratings_for(&ledger, &signed_in(session)?.actor.id).await
    }
}
