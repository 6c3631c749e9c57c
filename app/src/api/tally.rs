//! Endpoints that compare a result with the episodes.

use super::codec::Text;
use ledger::id::{CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::request::{redirect_locally, request_context};
#[cfg(feature = "ssr")]
use super::streams::choose_title;
#[cfg(feature = "ssr")]
use crate::markup;
#[cfg(feature = "ssr")]
use ledger::model::refusal::{Refusal, RefusalKind};
#[cfg(feature = "ssr")]
use service_types::tally::NewTally;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LevelField {
    series: String,
    /// If it is empty, Inquest chooses the level.
    #[serde(default)]
    level: String,
}

/// Records a comparison, and opens it. With `levels`, it edits the comparison `evidence` and sends
/// no query.
#[server(prefix = "/rpc", endpoint = "compare-with-episodes")]
pub async fn compare_with_episodes(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] lowered: bool,
    #[server(default)] count_no_data: bool,
    #[server(default)] levels: Vec<LevelField>,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let mut request = NewTally::new(evidence);
    request.criteria.is_lowered = lowered;
    request.criteria.counts_no_data = count_no_data;
    request.may_query = levels.is_empty();
    for LevelField { series, level } in
        levels.into_iter().filter(|field| !field.level.trim().is_empty())
    {
        let level = level.trim().parse().map_err(|_| {
            let why = format!("\"{level}\" is not a number");
            let hint = "Enter a number such as 0.5, without a unit.";
            Refusal::new(RefusalKind::Invalid, "could not set the level", why, hint)
        })?;
        request.levels.insert(series, level);
    }
    let id =
        backend.calculations.compare_with_episodes(&session, &slug, &command_id, request).await?;
    redirect_locally(&format!("/i/{slug}/{id}"));
    Ok(())
}

/// The comparison as escaped markup. If it is `editable`, it has the fields of [`compare_with_episodes`].
#[server(prefix = "/rpc", endpoint = "episode-comparison", input = GetUrl, output = Text)]
pub async fn draw_tally(
    slug: Slug,
    evidence: EvidenceId,
    #[server(default)] editable: bool,
) -> Result<String, ApiError> {
    let (backend, session) = request_context().await?;
    let tally = backend.calculations.read_tally(&session, &slug, evidence).await?;
    // The title is not stored with the comparison, because it can be edited or redacted.
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let input = state.evidence.get(&evidence).and_then(|record| record.inputs().pop());
    let input_title = choose_title(&state, input.ok_or(ApiError::Missing)?.into());
    Ok(markup::tally::draw(&tally, &input_title, editable).into_string())
}
