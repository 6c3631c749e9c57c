//! Turns Kafka's notices about topics, brokers, quotas and ACLs into changes.
//!
//! Each host's notices are compared with what that host logged before, so a setting is named only if
//! it differs. What a starting host logs serves only for that comparison. The hosts that log one
//! change then share one event.
//!
//! For example, a broker lists two overrides of the topic `mail`, and later lists them with another
//! retention. The change is `Topic mail: retention.ms 4 min → 7 d`. Without the first list or a
//! controller's record, it is `Topic mail reconfigured`.

use super::{Fact, Notice, format_value};
use crate::log_explorer::settings::Origin;
use api::changes::{Event, EventKind};
use evidence::display::shorten;
use std::collections::{BTreeMap, BTreeSet};

/// Even a busy broker applies a record within this time of its controller.
const SPREAD_SECS: i64 = 60;
/// One host logs the settings of one request within this time.
const REQUEST_SECS: i64 = 1;
/// More would not fit on one line.
const MAX_NAMED_SETTINGS: usize = 2;
const MAX_TITLE_CHARS: usize = 200;

pub(crate) struct LoggedNotice {
    pub notice: Notice,
    pub origin: Origin,
    /// Whether its host was starting.
    pub is_replayed: bool,
}

#[derive(Clone, Copy)]
struct Difference<'a> {
    /// `None` if it is unknown, or was not set.
    old: Option<&'a str>,
    /// `None` if the setting was removed.
    new: Option<&'a str>,
}

/// The settings that changed, by name. It is empty if the lines do not say which did.
type Differences<'a> = BTreeMap<&'a str, Difference<'a>>;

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
struct Change<'a> {
    /// The first line that says what changed, or else the first line.
    cited: &'a LoggedNotice,
    differences: Differences<'a>,
    origins: Vec<&'a Origin>,
}

impl<'a> Change<'a> {
    fn includes(&self, line: &LoggedNotice, differences: &Differences<'_>) -> bool {
        let delay_secs = line.origin.at.secs() - self.cited.origin.at.secs();
        let compare = |(name, other): (&&str, &Difference<'_>)| {
            self.differences.get(*name).map(|own| own.new == other.new)
        };
        let is_new_host = self.origins.iter().all(|origin| origin.host != line.origin.host);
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
            && self.origins.iter().any(|origin| origin.host == line.origin.host)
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
        self.origins.push(&line.origin);
    }

    fn write_title(&self) -> String {
        let Notice { subject, fact } = &self.cited.notice;
        if let Fact::Act(words) = fact {
            return format!("{subject} {words}");
        }
        if self.differences.is_empty() {
            return format!("{subject} reconfigured");
        }
        let named = self.differences.iter().take(MAX_NAMED_SETTINGS);
        let mut clauses = Vec::from_iter(named.map(|(name, difference)| difference.describe(name)));
        if self.differences.len() > MAX_NAMED_SETTINGS {
            clauses.push(format!("and {} more", self.differences.len() - MAX_NAMED_SETTINGS));
        }
        format!("{subject}: {}", clauses.join(", "))
    }

    fn to_event(&self, name_hosts: impl Fn(BTreeSet<&str>) -> String) -> Event {
        let hosts = BTreeSet::from_iter(self.origins.iter().map(|origin| origin.host.as_str()));
        // Brokers outnumber their controllers and log after them, and a setting acts on the brokers.
        let services = self.origins.iter().map(|origin| &origin.service);
        let service = services
            .clone()
            .max_by_key(|own| services.clone().filter(|other| other == own).count());
        let Origin { line, at, .. } = self.cited.origin;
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

impl Difference<'_> {
    fn describe(self, name: &str) -> String {
        match [self.old, self.new].map(|value| format_value(name, value?)) {
            [Some(old), Some(new)] => format!("{name} {old} → {new}"),
            [None, Some(new)] => format!("{name} set to {new}"),
            _ if self.new.is_none() => format!("{name} removed"),
            _ => format!("{name} changed"),
        }
    }
}

/// `lines` are in the order of time.
pub(crate) fn list_noticed_changes(
    lines: &[LoggedNotice],
    name_hosts: impl Fn(BTreeSet<&str>) -> String,
) -> Vec<Event> {
    let mut histories: BTreeMap<[&str; 3], History<'_>> = BTreeMap::new();
    let mut changes: Vec<Change<'_>> = Vec::new();
    for line in lines {
        let LoggedNotice { notice, origin, is_replayed } = line;
        let key = [&origin.service, &origin.host, &notice.subject].map(String::as_str);
        let differences = histories.entry(key).or_default().apply(&notice.fact);
        let Some(differences) = differences.filter(|_| !is_replayed) else { continue };
        // A value that is set, reverted and set again makes three changes.
        let latest = changes.iter().rposition(|change| change.precedes_on_host(line));
        let mut recent = changes.iter_mut().skip(latest.unwrap_or(0));
        match recent.rfind(|change| change.includes(line, &differences)) {
            Some(change) => change.add(line, differences),
            None => changes.push(Change { cited: line, differences, origins: vec![origin] }),
        }
    }
    changes.iter().map(|change| change.to_event(&name_hosts)).collect()
}
