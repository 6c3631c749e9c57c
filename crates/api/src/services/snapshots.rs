//! Reads an incident, now or as it was earlier.

use crate::backend::IncidentSnapshot;
use crate::caller::Session;
use crate::error::ApiError;
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::replay::ratings::Ratings;

#[async_trait]
pub trait Snapshots {
    /// Loads an incident's current state, or its state as of `at`.
    async fn load_snapshot(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError>;
    /// Loads the state after the event numbered `seq`.
    async fn load_state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError>;
    /// Returns the ratings visible to the caller.
    async fn load_ratings(&self, session: &Session, slug: &Slug) -> Result<Ratings, ApiError>;
}
