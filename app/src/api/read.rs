//! Read-only endpoints. An `at` argument selects the state at that time instead of the current
//! state.

use super::codec::Text;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use report::Difference;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::{
    DemoPerson, Hits, IncidentListing, Incidents, ParsedPaste, ResultView,
};

#[cfg(feature = "ssr")]
use report::published::{list_appendices, restore_customer_text};
#[cfg(feature = "ssr")]
use report::{build, diff};
#[cfg(feature = "ssr")]
use views::paging::PageRequest;

/// One page of the list of incidents: open ones first, then the newest.
#[server(name = ReadIncidentListing, prefix = "/rpc", endpoint = "incident-listing", input = GetUrl, output = Text)]
pub async fn incident_listing(
    #[server(default)] only_open: bool,
    #[server(default)] page: usize,
) -> Result<IncidentListing, ApiError> {
    const PAGE_SIZE: usize = 20;
    let (backend, session) = super::request::request_context().await?;
    backend
        .incidents
        .load_incident_listing(&session, only_open, PageRequest::new(page, PAGE_SIZE))
        .await
}

/// Loads the user, sources and clock for pages that list no incidents.
pub(crate) async fn load_site_frame() -> Result<Incidents, ApiError> {
    #[cfg(feature = "ssr")]
    {
        let (backend, session) = super::request::request_context().await?;
        backend.incidents.load_site_frame(&session).await
    }
    #[cfg(not(feature = "ssr"))]
    Ok(incident_listing(true, 1).await?.page.list)
}

/// Lists the changes to the post-mortem since a published version.
#[server(name = ReadSince, prefix = "/rpc", endpoint = "since", input = GetUrl, output = Text)]
pub async fn changed_since(slug: Slug, version: u32) -> Result<Vec<Difference>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, None).await?;
    let published = snapshot
        .state
        .published
        .iter()
        .find(|one| one.version == version)
        .ok_or(ApiError::Missing)?;
    let mut then = backend.incidents.load_state_after(&session, &slug, published.upto).await?;
    restore_customer_text(&mut then);
    // Both sides get the version's appendices, so that only changes to the incident show.
    let appendices = list_appendices(&then);
    let document = |state| {
        let mut document = build(state, published.profile, &appendices)?;
        // A report has its date in the header, which a document lacks.
        document.facts.push(("Date".to_owned(), ledger::rules::incident_start(state).day()));
        // Publishing adds a row there, which would make every version differ from the draft.
        document.sections.retain(|section| section.anchor != "versions");
        Some(document)
    };
    Ok(diff(
        &document(&then).ok_or(ApiError::Missing)?,
        &document(&snapshot.state).ok_or(ApiError::Missing)?,
    ))
}

/// Searches all incidents.
#[server(name = Search, prefix = "/rpc", endpoint = "search", input = GetUrl, output = Text)]
pub async fn search(#[server(default)] text: String) -> Result<Hits, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.incidents.search_incidents(&session, &text).await
}

/// The parsed content of a piece of evidence.
#[server(name = ReadResult, prefix = "/rpc", endpoint = "result", input = GetUrl, output = Text)]
pub async fn result(slug: Slug, evidence: EvidenceId) -> Result<ResultView, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.queries.load_result(&session, &slug, evidence).await
}

/// Lists the demo users; empty outside the demo.
#[server(prefix = "/rpc", endpoint = "demo-people", input = GetUrl, output = Text)]
pub async fn demo_people() -> Result<Vec<DemoPerson>, ApiError> {
    let (backend, _) = super::request::request_context().await?;
    Ok(backend.accounts.list_demo_users().await)
}

/// Parses pasted text without side effects. Uses POST because the text can be long.
#[server(prefix = "/rpc", endpoint = "read-paste", output = Text)]
pub async fn read_paste(slug: Option<Slug>, text: String) -> Result<ParsedPaste, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.queries.parse_paste(&session, slug.as_ref(), &text).await
}
