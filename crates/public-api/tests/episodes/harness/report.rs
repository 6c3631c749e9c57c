//! The fields of the REST API that the tables check. A failing row prints them all.

use super::time::{ORIGIN, to_micros};
use evidence::time::parse_timestamp;
use ledger::rules::assessment::Judgement;
use ledger::rules::episodes::{AlertState, Doubt, RuleStatus};
use serde::Deserialize;
use std::fmt;

#[derive(Debug)]
pub struct Report {
    pub incident: Incident,
    pub alert: Alert,
    /// One for each action, oldest first.
    pub effects: Vec<Effect>,
}

#[derive(Debug, Deserialize)]
pub struct Incident {
    pub title: String,
    pub onset: Option<Time>,
}

#[derive(Debug, Deserialize)]
pub struct Alert {
    pub measures: Option<String>,
    pub worst: Option<String>,
    pub now: Option<String>,
    pub threshold: Option<String>,
    pub recovered_at: Option<Time>,
    pub rules: Vec<FollowedRule>,
}

#[derive(Debug, Deserialize)]
pub struct FollowedRule {
    pub name: String,
    pub subject: Option<String>,
    pub status: RuleStatus,
    pub alert_state: AlertState,
    pub doubt: Option<Doubt>,
    #[serde(default)]
    pub episodes: Vec<RuleEpisode>,
}

#[derive(Debug, Deserialize)]
pub struct RuleEpisode {
    pub stopped: Option<Time>,
    pub cleared: Option<Time>,
    pub alert_ended: Option<Time>,
}

#[derive(Debug, Deserialize)]
pub struct Effect {
    pub outcome: String,
    pub basis: Option<String>,
    pub summary: String,
    pub change: Option<String>,
    pub verdict: Option<DetailedVerdict>,
}

#[derive(Debug, Deserialize)]
pub struct DetailedVerdict {
    pub kind: Judgement,
    pub after: Option<f64>,
    pub recovered_at: Option<Time>,
    pub failed_again_at: Option<Time>,
    pub unproven_until: Option<Time>,
}

/// Seconds from the row's origin.
#[derive(Clone, Copy, Deserialize)]
#[serde(from = "String")]
pub struct Time(pub i64);

impl fmt::Debug for Time {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} s", self.0)
    }
}

impl From<String> for Time {
    fn from(text: String) -> Self {
        Self(parse_timestamp(&text, to_micros(0)).unwrap().secs() - ORIGIN)
    }
}
