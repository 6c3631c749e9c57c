//! Since when the incident's fault has recurred or drifted.

use super::rules::{RuleEpisode, describe_latest};
use crate::context::non_empty;
use ledger::model::state::State;
use ledger::rules::episodes::Lanes;
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct FaultHistory {
    /// Such as `QueueFull: 9 episodes since 22 Dec`.
    summary: Option<String>,
    /// What the history cannot tell.
    caveats: Option<String>,
    /// When the first of several episodes began.
    first_began: Option<String>,
    /// The last 10 of several, oldest first, including those from before the incident.
    episodes: Option<Vec<RuleEpisode>>,
    /// How many there are, including those from before the incident.
    total_episode_count: Option<usize>,
    /// When the metric began to move towards the alert, if that was long before the onset.
    drift_began: Option<String>,
    cite: Vec<String>,
}

/// `None` if a complete history shows neither an earlier episode nor a drift.
pub(super) fn describe_history(state: &State, lanes: &Lanes) -> Option<FaultHistory> {
    let background = state.find_background(lanes)?;
    if !background.is_notable() && background.caveats.is_empty() {
        return None;
    }
    let recurrence = background.recurrence.as_ref();
    Some(FaultHistory {
        summary: background.summarize(),
        caveats: non_empty(&background.caveats.join(" ")),
        first_began: recurrence.map(|recurrence| recurrence.since.rfc3339()),
        episodes: recurrence.map(|recurrence| describe_latest(&recurrence.episodes)),
        total_episode_count: recurrence.map(|recurrence| recurrence.episodes.len()),
        drift_began: background.drift.map(|drift| drift.began.rfc3339()),
        cite: background.list_evidence().into_iter().map(String::from).collect(),
    })
}
