//! Lists the incidents that the caller may see.

use crate::backend::Session;
use crate::error::ApiError;
use crate::records::{IncidentListing, IncidentPage, IncidentSummary, Incidents};
use async_trait::async_trait;
use ledger::view::paging::PageRequest;

#[async_trait]
pub trait Listing {
    async fn list_incidents(&self, session: &Session) -> Result<Incidents, ApiError>;
    /// Lists the incidents visible to the caller, newest first.
    async fn summarize_incidents(
        &self,
        session: &Session,
    ) -> Result<Vec<IncidentSummary>, ApiError>;
    /// Like [`list_incidents`](Self::list_incidents), without the rows.
    async fn load_site_frame(&self, session: &Session) -> Result<Incidents, ApiError>;
    /// One page of the incidents visible to the caller: open ones first, then the newest.
    async fn load_incident_page(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentPage, ApiError>;
    /// Like [`load_incident_page`](Self::load_incident_page), with what may need attention.
    async fn load_incident_listing(
        &self,
        session: &Session,
        only_open: bool,
        page: PageRequest,
    ) -> Result<IncidentListing, ApiError>;
}
