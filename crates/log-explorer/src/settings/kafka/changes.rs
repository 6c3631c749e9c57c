//! Turns Kafka's notices about topics, brokers, quotas and ACLs into changes.
//!
//! Each host's notices are compared with what that host logged before, so a setting is named only if
//! it differs. What a starting host logs serves only for that comparison. The hosts that log one
//! change then share it, and `commands` joins the changes that one command made.
//!
//! For example, a broker lists two overrides of the topic `mail`, and later lists them with another
//! retention. The change is `Topic mail: retention.ms 4 min → 7 d`. Without the first list or a
//! controller's record, it is `Topic mail reconfigured`.

use super::commands::join_commands;
use super::{Fact, Notice, Subject, format_value};
use crate::settings::Origin;
use service_types::changes::{ChangedSetting, Event};
use std::collections::{BTreeMap, BTreeSet};

/// Even a busy broker applies a record within this time of its controller.
pub(super) const SPREAD_SECS: i64 = 60;
/// One host logs the settings of one request within this time.
const REQUEST_SECS: i64 = 1;
/// A controller logs this for the value, or the removal, of a setting that it does not know to be public.
const HIDDEN: &str = "[hidden]";

pub struct LoggedNotice {
    pub notice: Notice,
    pub origin: Origin,
    /// Whether its host was starting.
    pub is_replayed: bool,
}

#[derive(Clone)]
pub struct NoticedChange {
    pub event: Event,
    pub setting: ChangedSetting,
}

#[derive(Clone, Copy)]
pub(super) struct Difference<'a> {
    /// `None` if it is unknown, or was not set.
    pub old: Option<&'a str>,
    /// `None` if the setting was removed.
    pub new: Option<&'a str>,
}

/// The settings that changed, by name. It is empty if the lines do not say which did.
pub(super) type Differences<'a> = BTreeMap<&'a str, Difference<'a>>;

/// What one host has logged about one subject.
#[derive(Default)]
struct History<'a> {
    values: BTreeMap<&'a str, &'a str>,
    /// Whether the subject has no other overrides.
    is_complete: bool,
}

impl<'a> History<'a> {
    /// Returns `None` if the fact changes nothing.
    fn apply(&mut self, fact: &'a Fact) -> Option<Differences<'a>> {
        match fact {
            Fact::Setting { name, value } => {
                let new = value.as_deref();
                let old = match new {
                    Some(value) => self.values.insert(name, value),
                    None => self.values.remove(name.as_str()),
                };
                let old = old.filter(|old| *old != HIDDEN);
                (new.is_none() || old != new)
                    .then(|| [(name.as_str(), Difference { old, new })].into())
            }
            Fact::AppliedQuota { name, value } => {
                Some([(name.as_str(), Difference { old: None, new: Some(value) })].into())
            }
            Fact::Overrides(overrides) => self.replace(overrides),
            Fact::Act(_) => {
                *self = Self::default();
                Some(Differences::new())
            }
        }
    }

    fn replace(&mut self, overrides: &'a BTreeMap<String, String>) -> Option<Differences<'a>> {
        let values =
            overrides.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let earlier = std::mem::replace(self, Self { values, is_complete: true });
        let mut differences = Differences::new();
        if !earlier.is_complete {
            return Some(differences);
        }
        for &name in earlier.values.keys().chain(self.values.keys()) {
            let [old, new] =
                [&earlier.values, &self.values].map(|values| values.get(name).copied());
            if old != new {
                differences.insert(name, Difference { old, new });
            }
        }
        (!differences.is_empty()).then_some(differences)
    }
}

/// One request of an administrator, as any number of hosts logged it.
pub(super) struct Change<'a> {
    /// The line that says most about what changed.
    pub cited: &'a LoggedNotice,
    pub differences: Differences<'a>,
    pub lines: Vec<&'a LoggedNotice>,
}

impl<'a> Change<'a> {
    fn includes(&self, line: &LoggedNotice, differences: &Differences<'_>) -> bool {
        let delay_secs = line.origin.at.secs() - self.cited.origin.at.secs();
        let is_new_host = self.lines.iter().all(|own| own.origin.host != line.origin.host);
        let compare = |(name, other): (&&str, &Difference<'_>)| {
            let own = self.differences.get(*name)?;
            Some(if other.is_hidden() {
                is_new_host || delay_secs <= REQUEST_SECS
            } else {
                own.is_hidden() || own.new == other.new
            })
        };
        let may_add = delay_secs <= REQUEST_SECS || self.differences.is_empty() && is_new_host;
        let agrees = differences.iter().map(compare).all(|is_same| is_same.unwrap_or(may_add));
        let (own, other) = (&self.cited.notice, &line.notice);
        let is_same = match (&own.fact, &other.fact) {
            // A broker words and escapes the owner of a quota differently from a controller.
            (Fact::Setting { .. }, Fact::AppliedQuota { .. }) => {
                differences.iter().map(compare).all(|is_same| is_same == Some(true))
            }
            _ if own.subject != other.subject => false,
            (Fact::Act(own), Fact::Act(other)) => own == other,
            // A deleted topic loses its overrides.
            (Fact::Act(_), Fact::Overrides(overrides)) => overrides.is_empty(),
            (Fact::Act(_), _) | (_, Fact::Act(_)) => false,
            _ => agrees,
        };
        is_same && delay_secs <= SPREAD_SECS
    }

    /// Whether the line's host has already logged this change of the line's subject.
    fn precedes_on_host(&self, line: &LoggedNotice) -> bool {
        self.cited.notice.subject == line.notice.subject
            && self.lines.iter().any(|own| own.origin.host == line.origin.host)
    }

    fn add(&mut self, line: &'a LoggedNotice, differences: Differences<'a>) {
        let is_vague =
            self.differences.is_empty() && matches!(self.cited.notice.fact, Fact::Overrides(_));
        if is_vague && !differences.is_empty() {
            self.cited = line;
        }
        for (name, difference) in differences {
            let own = self.differences.entry(name).or_insert(difference);
            own.old = own.old.or(difference.old);
        }
        self.lines.push(line);
    }

    /// Takes the values that a controller hid from a broker's list of overrides, and cites that list.
    fn reveal_values(&mut self) {
        let listed = self.lines.iter().rev().find_map(|line| match &line.notice.fact {
            Fact::Overrides(overrides) => Some((*line, overrides)),
            _ => None,
        });
        let Some((line, overrides)) = listed else { return };
        for (name, difference) in &mut self.differences {
            if difference.is_hidden() {
                difference.new = overrides.get(*name).map(String::as_str);
                self.cited = line;
            }
        }
    }
}

impl Difference<'_> {
    pub fn is_hidden(self) -> bool {
        self.new == Some(HIDDEN)
    }

    /// The words that follow the setting's name, such as `set to 2`.
    pub fn describe(self, name: &str) -> String {
        match [self.old, self.new].map(|value| format_value(name, value?)) {
            [Some(old), Some(new)] => format!("{old} → {new}"),
            [None, Some(new)] => format!("set to {new}"),
            _ if self.new.is_none() => "removed".to_owned(),
            _ => "changed".to_owned(),
        }
    }
}

/// `lines` are in the order of time.
pub fn list_noticed_changes(
    lines: &[LoggedNotice],
    name_hosts: impl Fn(BTreeSet<&str>) -> String,
) -> Vec<NoticedChange> {
    let mut histories: BTreeMap<(&str, &str, &Subject), History<'_>> = BTreeMap::new();
    let mut changes: Vec<Change<'_>> = Vec::new();
    for line in lines {
        let LoggedNotice { notice, origin, is_replayed } = line;
        let key = (origin.service.as_str(), origin.host.as_str(), &notice.subject);
        let differences = histories.entry(key).or_default().apply(&notice.fact);
        let Some(differences) = differences.filter(|_| !is_replayed) else { continue };
        // A value that is set, reverted and set again makes three changes.
        let latest = changes.iter().rposition(|change| change.precedes_on_host(line));
        let mut recent = changes.iter_mut().skip(latest.unwrap_or(0));
        match recent.rfind(|change| change.includes(line, &differences)) {
            Some(change) => change.add(line, differences),
            None => changes.push(Change { cited: line, differences, lines: vec![line] }),
        }
    }
    changes.iter_mut().for_each(Change::reveal_values);
    let commands = join_commands(changes).into_iter();
    commands
        .map(|command| NoticedChange {
            event: command.to_event(&name_hosts),
            setting: command.to_setting(),
        })
        .collect()
}
