//! Consumer group rebalances, as the group coordinator logs them.

use crate::files::histogram::Histogram;
use crate::input::text::{after, before, copy_field, word_after};
use crate::input::{LineResult, OVER_LIMIT};
use evidence::time::Micros;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) const PREPARING: &str = "Preparing to rebalance group ";
const RESTABILIZING: &str = "Preparing to restabilize group ";
const NEW_EPOCH: &str = "Bumped group epoch";
/// Each line that starts a rebalance has one of these.
pub const START_PHRASES: [&str; 3] = [PREPARING, RESTABILIZING, NEW_EPOCH];
const MAX_GROUPS: usize = 10_000;
/// Later rebalances are counted but not listed.
pub(super) const MAX_EVENTS: u64 = 20_000;

/// Phrases of the coordinator with their category. The first match wins.
const REASONS: &[(&str, &str)] = &[
    ("Adding new member", "member joined"),
    ("joins the consumer group", "member joined"),
    ("LeaveGroup", "member left"),
    ("left the consumer group", "member left"),
    ("heartbeat expiration", "heartbeat expired"),
    ("session expired", "heartbeat expired"),
    ("pending sync", "sync timed out"),
    ("fenced", "member fenced"),
    ("Updating metadata", "metadata changed"),
    ("updated its subscribed", "metadata changed"),
    ("re-joining group", "leader rejoined"),
    ("storing group assignment", "assignment not stored"),
];

#[derive(Clone, Debug, Default, Serialize)]
pub struct GroupRebalances {
    pub group: String,
    /// Rebalances begun; with the consumer protocol, new group epochs.
    pub rebalances: u64,
    /// Rebalances completed; with the consumer protocol, new target assignments.
    pub stabilized: u64,
    /// Members that left because they exceeded `max.poll.interval.ms`.
    pub poll_timeouts: u64,
    /// The size of the group when it last stabilized.
    pub members: Option<u64>,
    pub reasons: BTreeMap<&'static str, u64>,
    pub over_time: Histogram,
    pub events: Vec<Rebalance>,
    /// The consumer protocol logs the cause on the line before the new epoch.
    #[serde(skip)]
    pending_cause: String,
}

#[derive(Clone, Debug, Serialize)]
pub struct Rebalance {
    #[serde(serialize_with = "crate::input::time::serialize")]
    pub at: Option<Micros>,
    pub line: u32,
    pub reason: &'static str,
    /// The member that caused it.
    pub member: Option<String>,
    /// The reason as logged.
    pub detail: String,
}

#[derive(Default)]
pub(super) struct Tracker {
    groups: BTreeMap<String, GroupRebalances>,
    pub total: u64,
}

impl Tracker {
    /// Returns `None` if the line is not about a rebalance.
    pub fn read_line(&mut self, text: &str, line: u32, at: Option<Micros>) -> Option<LineResult> {
        let (name, message) = Message::parse(text)?;
        if self.groups.len() >= MAX_GROUPS && !self.groups.contains_key(name) {
            return Some(Err(OVER_LIMIT));
        }
        let group = self.groups.entry(copy_field(name)).or_default();
        match message {
            Message::Started(cause) => {
                let detail =
                    cause.map_or_else(|| std::mem::take(&mut group.pending_cause), copy_field);
                let (reason, member) = (classify(&detail), find_member(&detail));
                self.total += 1;
                group.add(Rebalance { at, line, reason, member, detail }, self.total <= MAX_EVENTS);
            }
            Message::Stabilized(members) => {
                (group.stabilized, group.members) = (group.stabilized + 1, members)
            }
            Message::PollTimeout => group.poll_timeouts += 1,
            Message::Cause(cause) if group.pending_cause.is_empty() => {
                group.pending_cause = copy_field(cause)
            }
            Message::Cause(_) => {}
        }
        Some(Ok(()))
    }

    pub fn finish(self) -> Vec<GroupRebalances> {
        let named =
            self.groups.into_iter().map(|(group, counts)| GroupRebalances { group, ..counts });
        let mut groups: Vec<_> = named.collect();
        groups.sort_by_key(|group| Reverse(group.rebalances));
        groups
    }
}

impl GroupRebalances {
    fn add(&mut self, rebalance: Rebalance, is_listed: bool) {
        self.rebalances += 1;
        *self.reasons.entry(rebalance.reason).or_default() += 1;
        if let Some(at) = rebalance.at {
            self.over_time.add(at, 1.0);
        }
        self.events.extend(is_listed.then_some(rebalance));
    }
}

/// The group whose rebalance starts with this line.
pub fn find_rebalancing_group(line: &str) -> Option<&str> {
    let (group, message) = Message::parse(line)?;
    matches!(message, Message::Started(_)).then_some(group)
}

enum Message<'a> {
    Started(Option<&'a str>),
    Stabilized(Option<u64>),
    PollTimeout,
    Cause(&'a str),
}

impl<'a> Message<'a> {
    /// Returns the group and what happened to it.
    fn parse(line: &'a str) -> Option<(&'a str, Self)> {
        if !line.contains("roup") {
            return None;
        }
        if let Some(rest) = after(line, PREPARING).or_else(|| after(line, RESTABILIZING)) {
            let cause = after(rest, "(reason: ")
                .map(strip_logger)
                .map(|cause| cause.rsplit_once(')').map_or(cause, |it| it.0));
            Some((before(before(rest, " in state "), " with old generation"), Self::Started(cause)))
        } else if let Some(rest) = after(line, "Stabilized group ") {
            let members = word_after(rest, " with ").and_then(|count| count.parse().ok());
            Some((before(rest, " generation "), Self::Stabilized(members)))
        } else if let Some(rest) = after(line, "[GroupId ") {
            let (group, text) = rest.split_once("] ")?;
            Some((group, Self::parse_consumer_protocol(text)?))
        } else if line.contains("poll timeout has expired") {
            let rest = after(line, "has left group ")?;
            let group =
                after(line, "[Group ").map_or(before(rest, " through "), |rest| before(rest, "]"));
            Some((group, Self::PollTimeout))
        } else {
            None
        }
    }

    fn parse_consumer_protocol(text: &'a str) -> Option<Self> {
        if text.starts_with(NEW_EPOCH) {
            Some(Self::Started(None))
        } else if text.starts_with("Computed a new target assignment") {
            Some(Self::Stabilized(None))
        } else {
            REASONS
                .iter()
                .any(|(phrase, _)| text.contains(phrase))
                .then(|| Self::Cause(strip_logger(text)))
        }
    }
}

fn strip_logger(text: &str) -> &str {
    before(before(text, " (kafka."), " (org.apache.")
}

fn classify(cause: &str) -> &'static str {
    let own = before(cause, "; client reason");
    let fallback = if cause.is_empty() { "not logged" } else { "other" };
    REASONS.iter().find(|(phrase, _)| own.contains(phrase)).map_or(fallback, |(_, reason)| reason)
}

fn find_member(cause: &str) -> Option<String> {
    let markers = ["Member ", "member ", "Leader ", "leader ", "for (", "Set(", "Removing ["];
    let word = markers.iter().find_map(|marker| word_after(cause, marker))?;
    Some(word.trim_end_matches([')', ']', ',', ';']).to_owned())
}
