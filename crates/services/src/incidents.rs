//! Reads incidents: their list, a search of them, and one of them now or as it was earlier.

use crate::backend::IncidentSnapshot;
use crate::caller::Session;
use async_trait::async_trait;
use evidence::time::{Micros, Zone};
use ledger::id::Slug;
use ledger::model::authoring::SectionKey;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::presence::OpenSection;
use service_types::records::{Hits, IncidentListing, IncidentSummary, Incidents};
use std::collections::BTreeSet;
use views::paging::PageRequest;

#[async_trait]
pub trait IncidentService: Send + Sync {
    fn now(&self) -> Micros;

    /// Looks up a time zone, including its offset transitions near `around`.
    fn find_zone(&self, name: &str, around: Micros) -> Option<Zone>;

    /// Lists the incidents visible to the caller, newest first.
    async fn summarize_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<IncidentSummary>, ApiError>;

    /// The user, the sources and the clock, for a page outside any incident.
    async fn load_site_frame(&self, session: &Session) -> Result<Incidents, ApiError>;

    /// One page of the incidents visible to the caller: open ones first, then the newest.
    async fn load_incident_listing(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentListing, ApiError>;

    /// Finds the items that contain every word of `text`.
    async fn search_incidents(&self, session: &Session, text: &str) -> Result<Hits, ApiError>;

    /// Loads an incident's current state, or its state as of `at`.
    async fn load_snapshot(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<IncidentSnapshot, ApiError>;

    /// Notes for a few seconds that the caller's browser tab has these sections of the post-mortem
    /// open, and returns those of other people.
    async fn share_open_sections(
        &self,
        session: &Session,
        slug: &Slug,
        tab: i64,
        sections: &[SectionKey],
    ) -> Result<BTreeSet<OpenSection>, ApiError>;

    /// Loads the state after the event numbered `seq`.
    async fn load_state_after(
        &self,
        session: &Session,
        slug: &Slug,
        seq: u64,
    ) -> Result<State, ApiError>;
}
