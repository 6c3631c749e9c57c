//! The brief that a successor or a newcomer reads.

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::Slug;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::records::Page;
use views::welcome::Welcome;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Brief {
    pub(crate) html: String,
    pub(crate) welcome: Welcome,
    /// The last event that it includes.
    pub(crate) seq: u64,
}

#[server(prefix = "/rpc", endpoint = "brief", input = GetUrl, output = Text)]
pub async fn read_brief(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<Brief>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (state, names, frame) = (&snapshot.state, &snapshot.names, snapshot.frame);
    let numbers = backend.calculations.list_number_points(&session, &slug, state).await?;
    let now = at.map_or(frame.now, |at| at.min(frame.now));
    let brief = report::brief_as_of(&numbers.mark(state), names, now).ok_or(ApiError::Missing)?;
    let view = Brief {
        html: report::render_brief(&brief, &slug),
        welcome: views::welcome::build_welcome(state, names, &frame.me.actor.id),
        seq: state.seq,
    };
    Ok(Page { frame, view })
}
