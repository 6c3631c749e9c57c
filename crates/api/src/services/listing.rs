//! Lists the incidents that the caller may see.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::{IncidentListing, IncidentSummary, Incidents};
use async_trait::async_trait;
use ledger::view::paging::PageRequest;

#[async_trait]
pub trait Listing {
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
}
