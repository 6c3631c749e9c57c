//! Joins the changes that one command made into one event, and writes its title.
//!
//! A command that sets the same values on several brokers is one event. So is a run of
//! `kafka-reassign-partitions`, which marks the replicas of each topic as throttled, sets the rate on
//! each broker, and only then alters the assignment.

use super::changes::{Change, Difference, SPREAD_SECS};
use super::{Fact, Notice, Subject, format_value};
use crate::settings::Origin;
use evidence::display::shorten;
use file_readers::input::text::join_names;
use service_types::changes::{ChangedSetting, Event, EventKind};
use std::collections::BTreeSet;

/// More would not fit on one line.
const MAX_NAMED_SETTINGS: usize = 2;
const MAX_TITLE_CHARS: usize = 200;
/// Kafka has each of these settings for the `leader` and for the `follower`.
const THROTTLED_RATE: &str = ".replication.throttled.rate";
const THROTTLED_REPLICAS: &str = ".replication.throttled.replicas";

pub(super) struct Command<'a> {
    first: Change<'a>,
    others: Vec<Change<'a>>,
}

/// What a change does for a reassignment.
#[derive(Clone, Copy, PartialEq)]
enum Step {
    Throttle,
    Reassign,
    Unthrottle,
}

/// `changes` are in the order of time.
pub(super) fn join_commands(changes: Vec<Change<'_>>) -> Vec<Command<'_>> {
    let mut commands: Vec<Command<'_>> = Vec::new();
    for change in changes {
        match commands.iter_mut().rfind(|command| command.includes(&change)) {
            Some(command) => command.others.push(change),
            None => commands.push(Command { first: change, others: Vec::new() }),
        }
    }
    commands
}

impl<'a> Change<'a> {
    fn subject(&self) -> &'a Subject {
        &self.cited.notice.subject
    }

    fn find_step(&self) -> Option<Step> {
        if matches!(self.subject(), Subject::Assignment(_)) {
            return Some(Step::Reassign);
        }
        let is_throttle =
            |name: &&str| name.ends_with(THROTTLED_RATE) || name.ends_with(THROTTLED_REPLICAS);
        let is_removal = self.differences.values().next()?.new.is_none();
        let is_uniform = self.differences.values().all(|other| other.new.is_none() == is_removal);
        (is_uniform && self.differences.keys().all(is_throttle)).then_some(if is_removal {
            Step::Unthrottle
        } else {
            Step::Throttle
        })
    }

    /// The throttled rates that it sets to a known value.
    fn list_rates(&self) -> Vec<Difference<'a>> {
        let rates = self.differences.iter().filter(|(name, _)| name.ends_with(THROTTLED_RATE));
        rates
            .map(|(_, rate)| *rate)
            .filter(|rate| rate.new.is_some() && !rate.is_hidden())
            .collect()
    }

    /// Whether both give a broker the same values.
    fn equals_on_broker(&self, other: &Self) -> bool {
        let list = |change: &Self| -> Vec<(&'a str, Option<&'a str>)> {
            change.differences.iter().map(|(name, difference)| (*name, difference.new)).collect()
        };
        let is_equal = match (&self.cited.notice.fact, &other.cited.notice.fact) {
            (Fact::Overrides(own), Fact::Overrides(others)) if self.differences.is_empty() => {
                own == others && other.differences.is_empty()
            }
            _ => list(self) == list(other),
        };
        is_equal
            && matches!((self.subject(), other.subject()), (Subject::Broker(_), Subject::Broker(_)))
    }
}

impl<'a> Command<'a> {
    fn list_changes(&self) -> impl Iterator<Item = &Change<'a>> + Clone {
        std::iter::once(&self.first).chain(&self.others)
    }

    fn includes(&self, change: &Change<'a>) -> bool {
        let last = self.others.last().unwrap_or(&self.first);
        if change.cited.origin.at.secs() - last.cited.origin.at.secs() > SPREAD_SECS
            || self.list_changes().any(|own| own.subject() == change.subject())
        {
            return false;
        }
        let rates = self.list_changes().chain([change]).flat_map(Change::list_rates);
        let rates: BTreeSet<Option<&str>> = rates.map(|rate| rate.new).collect();
        let is_next_step = matches!(
            (last.find_step(), change.find_step()),
            (Some(Step::Throttle), Some(Step::Throttle | Step::Reassign))
                | (Some(Step::Unthrottle), Some(Step::Unthrottle))
        );
        is_next_step && rates.len() <= 1
            || self.list_changes().all(|own| own.equals_on_broker(change))
    }

    /// Whether every broker got the same values.
    fn is_uniform(&self) -> bool {
        self.others.iter().all(|other| self.first.equals_on_broker(other))
    }

    fn write_title(&self) -> String {
        if !self.is_uniform() {
            return self.describe_reassignment();
        }
        let Notice { subject, fact } = &self.first.cited.notice;
        let subject =
            if self.others.is_empty() { subject.to_string() } else { self.name_brokers() };
        match fact {
            Fact::Act(words) => format!("{subject} {words}"),
            _ if self.first.differences.is_empty() => format!("{subject} reconfigured"),
            _ => format!("{subject}: {}", self.describe_settings()),
        }
    }

    fn name_brokers(&self) -> String {
        let ids = self.list_changes().filter_map(|change| match change.subject() {
            Subject::Broker(id) => Some(id.clone()),
            _ => None,
        });
        let mut ids: Vec<String> = ids.collect();
        ids.sort_by_key(|id| id.parse::<u64>().ok());
        format!("Brokers {}", join_names(&ids))
    }

    /// An old value is given only if every subject had it.
    fn describe_settings(&self) -> String {
        let differences = &self.first.differences;
        let describe = |(name, difference): (&&'a str, &Difference<'a>)| {
            let is_shared = self.others.iter().all(|other| {
                other.differences.get(name).is_some_and(|other| other.old == difference.old)
            });
            let old = difference.old.filter(|_| is_shared);
            (*name, Difference { old, ..*difference }.describe(name))
        };
        let named: Vec<_> = differences.iter().take(MAX_NAMED_SETTINGS).map(describe).collect();
        let mut clauses: Vec<String> = match named.as_slice() {
            [(first, words), (second, same)] if words == same => {
                vec![format!("{first} and {second} {words}")]
            }
            _ => named.iter().map(|(name, words)| format!("{name} {words}")).collect(),
        };
        if differences.len() > MAX_NAMED_SETTINGS {
            clauses.push(format!("and {} more", differences.len() - MAX_NAMED_SETTINGS));
        }
        clauses.join(", ")
    }

    fn describe_reassignment(&self) -> String {
        let topics = self.list_changes().filter_map(|change| match change.subject() {
            Subject::Topic(name) => Some(name.clone()),
            _ => None,
        });
        let topics: Vec<String> = topics.collect();
        let of_topics =
            if topics.is_empty() { String::new() } else { format!(" of {}", join_names(&topics)) };
        let rates: Vec<Difference<'_>> = self.list_changes().flat_map(Change::list_rates).collect();
        let values = rates.first().map(|rate| {
            let old = rate.old.filter(|_| rates.iter().all(|other| other.old == rate.old));
            [old, rate.new].map(|value| format_value(THROTTLED_RATE, value?))
        });
        let rate = match values {
            Some([Some(old), Some(new)]) => format!(" to {new} bytes/s instead of {old}"),
            Some([None, Some(new)]) => format!(" to {new} bytes/s"),
            _ => String::new(),
        };
        let last = self.others.last().unwrap_or(&self.first);
        match last.find_step() {
            Some(Step::Reassign) => {
                format!(
                    "{} was altered, with replication{of_topics} throttled{rate}",
                    last.subject()
                )
            }
            Some(Step::Unthrottle) => format!("The replication throttle{of_topics} was removed"),
            _ => format!("Replication{of_topics} was throttled{rate}"),
        }
    }

    pub(crate) fn to_setting(&self) -> ChangedSetting {
        let mut setting = ChangedSetting::default();
        if self.others.is_empty() {
            self.first.subject().name().clone_into(&mut setting.object);
        }
        if self.is_uniform() && self.first.differences.len() == 1 {
            setting.name = self.first.differences.keys().copied().collect();
        }
        setting
    }

    pub fn to_event(&self, name_hosts: impl Fn(BTreeSet<&str>) -> String) -> Event {
        let origins = self.list_changes().flat_map(|change| &change.lines).map(|line| &line.origin);
        let origins: Vec<&Origin> = origins.collect();
        let hosts = origins.iter().map(|origin| origin.host.as_str()).collect();
        // Brokers outnumber their controllers and log after them, and a setting acts on the brokers.
        // A controller logs a line for each setting, so hosts count rather than lines.
        let count_hosts = |service: &&String| {
            let own = origins.iter().filter(|origin| origin.service == **service);
            own.map(|origin| &origin.host).collect::<BTreeSet<_>>().len()
        };
        let service = origins.iter().map(|origin| &origin.service).max_by_key(count_hosts);
        let with_value = self.list_changes().find(|change| !change.list_rates().is_empty());
        let Origin { line, at, .. } = with_value.unwrap_or(&self.first).cited.origin;
        Event {
            kind: EventKind::Setting,
            at,
            subject: service.cloned().unwrap_or_default(),
            title: shorten(&self.write_title(), MAX_TITLE_CHARS),
            detail: name_hosts(hosts),
            evidence: Some(line.evidence),
            row: usize::try_from(line.index).ok(),
            ..Event::default()
        }
    }
}
