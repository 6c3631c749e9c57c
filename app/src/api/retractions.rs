//! What a retraction would affect. The server works it out, because only it compiles the report.

use super::codec::Text;
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use report::retraction_preview::RestingItem;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[server(prefix = "/rpc", endpoint = "retraction-preview", input = GetUrl, output = Text)]
pub(crate) async fn load_retraction_preview(
    slug: Slug,
    claim: AnyId,
) -> Result<Vec<RestingItem>, ApiError> {
    use report::retraction_preview::preview_retraction;

    let snapshot = super::load_snapshot(&slug, None).await?;
    let viewer = &snapshot.frame.me.actor.id;
    Ok(preview_retraction(&snapshot.state, &snapshot.names, viewer, claim))
}
