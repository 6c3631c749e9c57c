//! Finds what was measured between a change and the incident, and says it in a short phrase.
//!
//! For example, `search` is deployed at 10:00:00, and the memory of `cache`, which it uses, rises from
//! 10:00:10. The phrase is "cache moved within 10 s".

use super::failing::Focus;
use super::graph::Graph;
use super::moved::Movement;
use crate::changes::fetch::samples::divide_up;
use crate::changes::relate::services::row::Row;
use api::changes::{Event, EventKind, Sentence, Signal};
use evidence::display::format_duration;
use evidence::time::Micros;

/// Two scrapes and the start of a process fit into this time.
const FOLLOW_SECS: i64 = 120;
/// Sources round their times, and their clocks differ a little.
pub(super) const CLOCK_SECS: i64 = 5;
/// Traces do not say when an operation appeared, so it is linked only to a deploy as recent as this.
const RECENT_SECS: i64 = 600;

/// How the subject of a change stands to the failing service.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Relation<'a> {
    Own,
    Moved,
    Used,
    /// It uses this service, which moved.
    Shares(&'a str),
    Calls,
    Unmeasured,
}

/// What was measured after a change, the most telling first.
#[derive(Clone, Copy)]
enum Link {
    /// Only the instance that got the release has the trouble.
    OnlyInstance,
    NewOperation,
    Movement,
}

#[derive(Clone, Copy)]
struct Sequel<'a> {
    link: Link,
    /// The service in which it was measured.
    place: &'a str,
    signal: &'a Signal,
}

/// What the other two questions have found.
pub(super) struct Scene<'a, 'b> {
    pub graph: &'b Graph<'a>,
    pub focus: &'b Focus<'a>,
    pub movements: &'b [Movement<'a>],
}

pub(super) fn find_earliest(event: &Event) -> Micros {
    event.at.plus_secs(-event.uncertainty_secs)
}

impl<'a> Scene<'a, '_> {
    /// `None` if nothing that was measured links the change to the incident.
    pub fn describe_link(&self, event: &Event) -> Option<Sentence> {
        let relation = self.relate(&event.subject)?;
        match self.find_sequel(event) {
            Some(sequel) => Some(describe_sequel(event, sequel)),
            None => self.describe_relation(event, relation),
        }
    }

    /// How `subject` is related to the failing service. `None` if its calls are measured and show
    /// no relation.
    fn relate(&self, subject: &str) -> Option<Relation<'a>> {
        let failing = self.focus.row.name.as_str();
        let moved = || self.movements.iter().map(|movement| movement.row.name.as_str());
        if subject == failing {
            Some(Relation::Own)
        } else if moved().any(|name| name == subject) {
            Some(Relation::Moved)
        } else if moved().chain([failing]).any(|name| self.graph.uses(name, subject)) {
            Some(Relation::Used)
        } else if let Some(shared) =
            moved().find(|name| *name != failing && self.graph.uses(subject, name))
        {
            Some(Relation::Shares(shared))
        } else if self.graph.uses(subject, failing) {
            Some(Relation::Calls)
        } else {
            let may_share = moved().any(|name| self.graph.is_unmapped(name));
            (may_share || self.graph.is_unmapped(subject)).then_some(Relation::Unmeasured)
        }
    }

    fn find_sequel(&self, event: &Event) -> Option<Sequel<'a>> {
        let soon = find_earliest(event).plus_secs(-CLOCK_SECS)..=event.at.plus_secs(FOLLOW_SECS);
        let follows = |began: Option<Micros>| began.is_some_and(|began| soon.contains(&began));
        let subject = event.subject.as_str();
        let failing = self.focus.row;
        let can_reach = |movement: &&Movement<'a>| {
            let name = movement.row.name.as_str();
            name == subject
                || self.graph.uses(subject, name)
                || self.graph.uses(name, subject)
                || self.graph.is_unmapped(name)
                || self.graph.is_unmapped(subject)
        };
        let reached = || self.movements.iter().filter(can_reach);

        let mut troubles =
            self.movements.iter().map(|movement| movement.signal).chain(self.focus.failure);
        if let Some(row) = self.graph.rows.get(subject)
            && let Some(signal) = troubles.find(|signal| is_only_on(event, row, signal))
        {
            return Some(Sequel { link: Link::OnlyInstance, place: &row.name, signal });
        }
        let called = reached().map(|movement| movement.row).chain([failing]);
        for row in called.filter(|row| row.name != subject) {
            // The metrics of a store do not say who sent a command, and traces do not say when.
            let is_traced =
                |signal: &Signal| signal.service == subject && signal.shift.began.is_none();
            let is_possible = |signal: &Signal| {
                signal.service == subject
                    || signal.callee.is_none() && self.graph.uses(subject, &row.name)
            };
            let is_recent = event.at >= self.focus.find_onset().plus_secs(-RECENT_SECS);
            let new = row.own.iter().chain(&row.seen).copied().filter(|signal| {
                let is_received = signal.callee.as_ref().is_none_or(|name| *name == row.name);
                let is_after = follows(signal.shift.began)
                    || is_traced(signal) && is_recent && event.kind == EventKind::Deploy;
                signal.new_operation.is_some() && is_received && is_possible(signal) && is_after
            });
            if let Some(signal) = new.min_by_key(|signal| signal.shift.began.is_none()) {
                return Some(Sequel { link: Link::NewOperation, place: &row.name, signal });
            }
        }
        let followers = reached().filter(|movement| follows(movement.signal.shift.began));
        let first = followers.min_by_key(|movement| movement.signal.shift.began)?;
        Some(Sequel { link: Link::Movement, place: &first.row.name, signal: first.signal })
    }

    fn describe_relation(&self, event: &Event, relation: Relation<'_>) -> Option<Sentence> {
        let failing = &self.focus.row.name;
        let mut phrase = Sentence::default();
        phrase.citation = event.cite();
        phrase.text = match relation {
            Relation::Used if self.graph.uses(failing, &event.subject) => {
                format!("Used by {failing}")
            }
            Relation::Own | Relation::Moved | Relation::Used | Relation::Unmeasured => return None,
            Relation::Shares(shared) if self.graph.uses(failing, shared) => {
                format!("Shares {shared} with {failing}")
            }
            Relation::Shares(shared) => format!("Uses {shared}"),
            Relation::Calls => format!("Calls {failing}"),
        };
        Some(phrase)
    }
}

/// Whether the signal sets apart the one instance that runs the release, and began after the deploy.
fn is_only_on(deploy: &Event, row: &Row<'_>, signal: &Signal) -> bool {
    let instances = row.list_instances(None);
    let is_alone = instances.iter().all(|instance| {
        let differs = signal.instance.as_ref() == Some(&instance.name);
        !instance.version.is_empty() && differs == (instance.version == deploy.after)
    });
    deploy.kind == EventKind::Deploy
        && signal.service == row.name
        && signal.shift.began >= Some(find_earliest(deploy))
        && instances.len() > 1
        && instances.iter().any(|instance| instance.version == deploy.after)
        && is_alone
}

fn describe_sequel(event: &Event, Sequel { link, place, signal }: Sequel<'_>) -> Sentence {
    let delay = signal.shift.began.map(|began| describe_delay(event, began)).unwrap_or_default();
    let mut phrase = Sentence::default();
    phrase.text = match link {
        Link::OnlyInstance => {
            signal.instance.as_deref().unwrap_or(place).clone_into(&mut phrase.emphasis);
            format!("Only {} differs", phrase.emphasis)
        }
        Link::NewOperation => {
            phrase.emphasis = signal.new_operation.clone().unwrap_or_default();
            format!("{} appeared on {place}{delay}", phrase.emphasis)
        }
        Link::Movement => format!("{place} moved{delay}"),
    };
    phrase.citation = signal.cite();
    phrase
}

/// Such as ` within 17 s`. Both the event and what followed it may be earlier than they were seen, so
/// only the longest possible delay is known.
fn describe_delay(event: &Event, began: Micros) -> String {
    if began.secs() <= event.at.secs() {
        return " at about the same time".to_owned();
    }
    let most_secs = began.secs() - find_earliest(event).secs();
    // A longer duration is written in whole minutes, which must not understate it.
    let bound_secs = if most_secs > 60 { divide_up(most_secs, 60) * 60 } else { most_secs };
    format!(" within {}", format_duration(Micros::from_secs(bound_secs).0))
}
