//! What a person has declared unrelated to the incident.

use super::{Episode, Lanes};
use crate::id::TimelineEntryId;
use crate::model::state::State;
use evidence::time::{Micros, Window, parse_timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const WHOLE_RULE: &str = "rule";

/// What a person has declared unrelated to the incident, of one alert rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SetAside {
    Rule,
    /// The episodes that include these times. With no times, nothing is set aside.
    Episodes(Vec<Micros>),
}

impl SetAside {
    /// Reads the word `rule`, or RFC 3339 times that are separated by spaces. The word outweighs any
    /// times beside it.
    pub fn parse(value: &str) -> Option<Self> {
        if value.split_whitespace().any(|word| word == WHOLE_RULE) {
            return Some(Self::Rule);
        }
        let times = value.split_whitespace().map(|time| parse_timestamp(time, Micros(0)).ok());
        times.collect::<Option<_>>().map(Self::Episodes)
    }

    pub fn to_value(&self) -> String {
        match self {
            Self::Rule => WHOLE_RULE.to_owned(),
            Self::Episodes(times) => {
                times.iter().map(|at| at.rfc3339()).collect::<Vec<_>>().join(" ")
            }
        }
    }

    /// Whether all episodes count.
    pub fn is_empty(&self) -> bool {
        matches!(self, Self::Episodes(times) if times.is_empty())
    }

    /// A sentence for the activity log.
    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Rule => "The whole alert rule is unrelated.".to_owned(),
            Self::Episodes(times) if times.is_empty() => {
                "All episodes of the alert rule count again.".to_owned()
            }
            Self::Episodes(times) => {
                let times: Vec<_> = times.iter().map(|at| at.short()).collect();
                format!("Unrelated episodes: {} UTC.", times.join(", "))
            }
        }
    }

    pub(super) fn covers(&self, episode: &Episode) -> bool {
        match self {
            Self::Rule => true,
            Self::Episodes(times) => times.iter().any(|at| episode.includes(*at)),
        }
    }
}

impl Episode {
    /// The name by which a person chooses it, such as `10 Sep 2026 13:00:00 to 13:08:00 UTC`.
    pub fn describe(&self) -> String {
        match self.cleared {
            Some(end) => Window { start: self.began, end }.text(),
            None => format!("Since {} UTC", self.began.day_time()),
        }
    }
}

impl Lanes {
    /// Where a chart that would begin at `start` does instead, so as to leave out the episodes that were set
    /// aside before the first one that counts.
    pub fn skip_set_aside(&self, start: Micros) -> Micros {
        let first = self.list_outages().first().map(|outage| outage.began);
        let charted = self.list_counted().next();
        let ends =
            charted.iter().flat_map(|lane| &lane.unrelated).filter_map(|aside| aside.cleared);
        ends.filter(|end| Some(*end) < first).fold(start, Micros::max)
    }
}

impl State {
    /// The timeline entries of the alerts that fired in an episode which was set aside.
    pub fn list_set_aside_entries(&self) -> BTreeSet<TimelineEntryId> {
        let (groups, mut entries) = (self.group_current_spans(), BTreeSet::new());
        for lane in self.list_lanes().rules.iter().filter(|lane| !lane.unrelated.is_empty()) {
            let alerts =
                self.find_alert_rule(lane.rule).map_or(vec![lane.rule], |rule| rule.alerts);
            let own = alerts.iter().filter_map(|alert| groups.get(alert)).flatten();
            let is_aside = |at: Micros| lane.unrelated.iter().any(|episode| episode.includes(at));
            entries.extend(
                own.filter(|span| is_aside(span.entry.occurred.at)).map(|span| span.entry.id),
            );
        }
        entries
    }

    pub fn find_set_aside(&self, rule: TimelineEntryId) -> Option<SetAside> {
        self.alerts.entries.get(&rule)?.set_aside.clone()
    }
}
