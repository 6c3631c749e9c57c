//! Reads: GET, so that they can be looked at and cached by nobody but the reader.

use super::codec::Text;
use api::error::ApiError;
use api::records::{DemoPerson, Frame, Hits, Hypotheses, IncidentPage, Incidents, Page, ParsedPaste, ResultView};
use evidence::time::Micros;
use ledger::event::Profile;
use ledger::id::{AnyId, EvidenceId, Slug, StreamKey};
use ledger::post_mortem::Difference;
use ledger::ratings::Ratings;
use ledger::view::item::ItemPage;
use ledger::view::post_mortem::{BriefPage, PostMortemPage};
use ledger::view::room::WarRoom;
use ledger::view::stream::{PagedStream, StreamPage};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
use ledger::post_mortem::{diff, for_profile};
#[cfg(feature = "ssr")]
use ledger::view::{paging::PageRequest, stream::paginate_stream};

/// The list of incidents.
#[server(name = ListIncidents, prefix = "/rpc", endpoint = "incidents", input = GetUrl, output = Text)]
pub async fn incidents() -> Result<Incidents, ApiError> {
    let (backend, session) = super::door::door().await?;
    backend.incidents(&session).await
}

/// One page of the list of incidents: open ones first, then the newest.
#[server(name = ReadIncidentPage, prefix = "/rpc", endpoint = "incident-page", input = GetUrl, output = Text)]
pub async fn incident_page(#[server(default)] only_open: bool, #[server(default)] page: usize) -> Result<IncidentPage, ApiError> {
    const PAGE_SIZE: usize = 20;
    let mut list = incidents().await?;
    list.rows.sort_by_key(|(_, row)| row.closed.is_some());
    let (all, open) = (list.rows.len(), list.rows.partition_point(|(_, row)| row.closed.is_none()));
    let paging = PageRequest::new(page, PAGE_SIZE).locate(if only_open { open } else { all });
    list.rows = paging.select(list.rows).collect();
    Ok(IncidentPage { list, paging, all, open })
}

/// The reader, sources and clock, for pages that list no incidents.
pub(crate) async fn load_site_frame() -> Result<Incidents, ApiError> {
    Ok(Incidents { rows: Vec::new(), ..incident_page(true, 1).await?.list })
}

/// The war room. Of this and the pages below: as it is, or as it was believed at a time.
#[server(name = ReadWarRoom, prefix = "/rpc", endpoint = "war-room", input = GetUrl, output = Text)]
pub async fn war_room(slug: Slug, #[server(default)] at: Option<Micros>) -> Result<Page<WarRoom>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = ledger::view::room::war_room(&room.state, &room.names, &room.frame.me.actor.id);
    Ok(Page { frame: room.frame, view })
}

/// A stream's page; `Missing` if there is no such stream.
#[server(name = ReadStream, prefix = "/rpc", endpoint = "stream", input = GetUrl, output = Text)]
pub async fn stream(slug: Slug, stream: StreamKey, #[server(default)] at: Option<Micros>) -> Result<Page<StreamPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let page_of = |state: &ledger::state::State| ledger::view::stream::stream_page(state, &room.names, &room.frame.me.actor.id, &stream);
    // What was not there yet is read as it is now; the page says so, and hides it.
    let view = page_of(&room.state).or_else(|| page_of(&room.now)).ok_or(ApiError::Missing)?;
    Ok(Page { frame: room.frame, view })
}

/// Like [`stream`], with only the given pages of findings and runs.
#[server(name = ReadStreamPage, prefix = "/rpc", endpoint = "stream-page", input = GetUrl, output = Text)]
pub async fn stream_page(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] findings: usize,
    #[server(default)] runs: usize,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PagedStream>, ApiError> {
    const FINDINGS_PER_PAGE: usize = 25;
    const RUNS_PER_PAGE: usize = 50;
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let state = if room.state.stream(&stream).is_some() { &room.state } else { &room.now };
    let (findings, runs) = (PageRequest::new(findings, FINDINGS_PER_PAGE), PageRequest::new(runs, RUNS_PER_PAGE));
    let view = paginate_stream(state, &room.names, &room.frame.me.actor.id, &stream, findings, runs).ok_or(ApiError::Missing)?;
    Ok(Page { frame: room.frame, view })
}

/// The page of all hypotheses, with the ratings that this reader may see.
#[server(name = ReadHypotheses, prefix = "/rpc", endpoint = "hypotheses", input = GetUrl, output = Text)]
pub async fn hypotheses(slug: Slug, #[server(default)] at: Option<Micros>) -> Result<Page<Hypotheses>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let ratings = backend.ratings(&session, &slug).await?.given_by(&room.state);
    let who = &room.frame.me.actor.id;
    let page = ledger::view::hypothesis::hypotheses_page(&room.state, &room.names, who);
    let matrix = ledger::view::matrix::matrix(&room.state, &ratings, who);
    Ok(Page { frame: room.frame, view: Hypotheses { page, matrix } })
}

/// The post-mortem as it reads now.
#[server(name = ReadPostMortem, prefix = "/rpc", endpoint = "post-mortem", input = GetUrl, output = Text)]
pub async fn post_mortem(
    slug: Slug,
    #[server(default)] profile: Profile,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PostMortemPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = ledger::view::post_mortem::post_mortem_page(&room.state, &room.names, &room.frame.me.actor.id, profile);
    Ok(Page { frame: room.frame, view: view.ok_or(ApiError::Missing)? })
}

/// What the post-mortem reads otherwise than a version that went out.
#[server(name = ReadSince, prefix = "/rpc", endpoint = "since", input = GetUrl, output = Text)]
pub async fn changed_since(slug: Slug, version: u32) -> Result<Vec<Difference>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, None).await?;
    let published = room.state.published.iter().find(|one| one.version == version).ok_or(ApiError::Missing)?;
    let then = backend.state_after(&session, &slug, published.upto).await?;
    let document = |state| Some(for_profile(ledger::post_mortem::post_mortem(state)?, published.profile, &room.state));
    Ok(diff(&document(&then).ok_or(ApiError::Missing)?, &document(&room.state).ok_or(ApiError::Missing)?))
}

/// The brief for whoever coordinates next.
#[server(name = ReadBrief, prefix = "/rpc", endpoint = "brief", input = GetUrl, output = Text)]
pub async fn brief(slug: Slug, #[server(default)] at: Option<Micros>) -> Result<Page<BriefPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let view = ledger::view::post_mortem::brief_page(&room.state, &room.names, &room.frame.me.actor.id).ok_or(ApiError::Missing)?;
    Ok(Page { frame: room.frame, view })
}

/// Searches all incidents.
#[server(name = Search, prefix = "/rpc", endpoint = "search", input = GetUrl, output = Text)]
pub async fn search(#[server(default)] text: String) -> Result<Hits, ApiError> {
    let (backend, session) = super::door::door().await?;
    backend.search(&session, &text).await
}

/// The ratings that this reader may see: those of the cells they have rated.
#[server(name = ReadRatings, prefix = "/rpc", endpoint = "ratings", input = GetUrl, output = Text)]
pub async fn ratings(slug: Slug) -> Result<Ratings, ApiError> {
    let (backend, session) = super::door::door().await?;
    backend.ratings(&session, &slug).await
}

/// The permanent page of an id; `Missing` if there is no such thing.
#[server(name = ReadThing, prefix = "/rpc", endpoint = "thing", input = GetUrl, output = Text)]
pub async fn thing(slug: Slug, id: AnyId, #[server(default)] at: Option<Micros>) -> Result<Page<ItemPage>, ApiError> {
    let (backend, session) = super::door::door().await?;
    let room = backend.enter(&session, &slug, at).await?;
    let page_of = |state: &ledger::state::State| ledger::view::item::item_page(state, &room.names, &room.frame.me.actor.id, id);
    let view = page_of(&room.state).or_else(|| page_of(&room.now)).ok_or(ApiError::Missing)?;
    Ok(Page { frame: room.frame, view })
}

/// The frame alone: for pages whose own part failed.
#[server(name = ReadFrame, prefix = "/rpc", endpoint = "frame", input = GetUrl, output = Text)]
pub async fn frame(slug: Slug) -> Result<Frame, ApiError> {
    let (backend, session) = super::door::door().await?;
    Ok(backend.enter(&session, &slug, None).await?.frame)
}

/// What an evidence's answer holds.
#[server(name = ReadResult, prefix = "/rpc", endpoint = "result", input = GetUrl, output = Text)]
pub async fn result(slug: Slug, evidence: EvidenceId) -> Result<ResultView, ApiError> {
    let (backend, session) = super::door::door().await?;
    backend.result(&session, &slug, evidence).await
}

/// Only in the demo: who one may be.
#[server(prefix = "/rpc", endpoint = "demo-people", input = GetUrl, output = Text)]
pub async fn demo_people() -> Result<Vec<DemoPerson>, ApiError> {
    let (backend, _) = super::door::door().await?;
    Ok(backend.demo_people().await)
}

/// Reads a pasted text. POST, since it can be long; it writes nothing and asks nothing.
#[server(prefix = "/rpc", endpoint = "read-paste", output = Text)]
pub async fn read_paste(slug: Option<Slug>, text: String) -> Result<ParsedPaste, ApiError> {
    let (backend, session) = super::door::door().await?;
    backend.read_paste(&session, slug.as_ref(), &text).await
}
