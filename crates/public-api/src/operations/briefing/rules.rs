//! The incident's alert rules, and the episodes in which they held.

use crate::context::non_empty;
use evidence::time::Micros;
use ledger::rules::episodes::{AlertState, Doubt, Episode, Lane, Lanes, RuleStatus};
use serde::Serialize;
use utoipa::ToSchema;

/// These two keep a storm or a flapping rule from filling an agent's context.
const MAX_RULES: usize = 20;
const MAX_EPISODES: usize = 10;

#[derive(Serialize, ToSchema)]
pub(super) struct FollowedRule {
    /// The timeline entry of its first alert.
    id: String,
    name: String,
    /// What it fired for, such as `pod kafka-2`.
    subject: Option<String>,
    /// `firing`, `pending`, `clearing`, `clear`, `unconfirmed`, `no_data`, `lost_traffic`, `result_ended`
    /// or `not_read`. Only `clear` is a recovery.
    #[schema(value_type = String)]
    status: RuleStatus,
    /// What the alert itself did: `firing`, `pending`, `cleared` or `unknown`.
    #[schema(value_type = String)]
    alert_state: AlertState,
    /// Why a cleared alert is no recovery: `still_failing`, `unproven`, `other_state`, `data_missing` or
    /// `traffic_fell`. For Kafka: `partitions_offline`, `no_controller`, `broker_missing`, `directory_offline`,
    /// `broker_fenced` or `kafka_not_read`. A stored reading can also have `unchanged`.
    #[schema(value_type = Option<String>)]
    doubt: Option<Doubt>,
    /// The time that `status` describes. Without it, only notifications give the status.
    as_of: Option<String>,
    /// Whether a person has declared the whole rule unrelated.
    set_aside: bool,
    /// The last 10 that count, oldest first.
    episodes: Vec<RuleEpisode>,
    episode_count: usize,
    set_aside_episode_count: usize,
}

#[derive(Serialize, ToSchema)]
pub(super) struct RuleEpisode {
    began: String,
    /// When the metric stopped failing.
    stopped: Option<String>,
    /// When it was over, by both the alert and the metric.
    cleared: Option<String>,
    /// When the alert ended, even if the metric went on failing.
    alert_ended: Option<String>,
}

/// Of too many rules, those that prevent a recovery are kept.
pub(super) fn list_rules(lanes: &Lanes) -> Vec<FollowedRule> {
    let mut rules: Vec<_> = lanes.rules.iter().collect();
    if rules.len() > MAX_RULES {
        rules.sort_by_key(|lane| (!lane.is_opening, !lane.is_open()));
    }
    rules.into_iter().take(MAX_RULES).map(describe_rule).collect()
}

fn describe_rule(lane: &Lane) -> FollowedRule {
    FollowedRule {
        id: lane.rule.to_string(),
        name: lane.name.clone(),
        subject: non_empty(&lane.subject),
        status: lane.status,
        alert_state: lane.alert_state,
        doubt: lane.doubt,
        as_of: lane.as_of.map(Micros::rfc3339),
        set_aside: lane.is_set_aside,
        episodes: describe_latest(&lane.episodes),
        episode_count: lane.episodes.len(),
        set_aside_episode_count: lane.unrelated.len(),
    }
}

pub(super) fn describe_latest(episodes: &[Episode]) -> Vec<RuleEpisode> {
    let omitted = episodes.len().saturating_sub(MAX_EPISODES);
    episodes.iter().skip(omitted).map(describe_episode).collect()
}

fn describe_episode(episode: &Episode) -> RuleEpisode {
    RuleEpisode {
        began: episode.began.rfc3339(),
        stopped: episode.stopped.map(Micros::rfc3339),
        cleared: episode.cleared.map(Micros::rfc3339),
        alert_ended: episode.find_alert_end().map(Micros::rfc3339),
    }
}
