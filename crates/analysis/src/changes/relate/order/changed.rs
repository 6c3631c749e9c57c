//! Answers "What changed?".
//!
//! A change qualifies if it may have preceded the onset, and is in the failing service, in what moved,
//! or in something that uses or is used by those. Changes are ordered by what was measured after them,
//! and then by how soon. A change in something whose calls nobody measures, such as a job, qualifies
//! only if something followed it. A second answer is given if it has as good a link as the first, or if
//! it is the failing service's own, which a responder would ask about anyway.
//!
//! For example, `search` is deployed at 10:00:00, and the memory of `cache`, which it uses, rises from
//! 10:00:10. The failing `cart` is deployed at 10:01. Both are answers, each with what followed it.

use super::failing::Focus;
use super::graph::Graph;
use super::moved::Movement;
use super::{Viewpoint, find_chart};
use crate::changes::fetch::samples::divide_up;
use crate::changes::relate::services::row::Row;
use api::changes::{Answer, Event, EventKind, Sentence, Signal};
use evidence::display::format_duration;
use evidence::time::Micros;

/// Two scrapes and the start of a process fit into this time.
const FOLLOW_SECS: i64 = 120;
/// Sources round their times, and their clocks differ a little.
const CLOCK_SECS: i64 = 5;
/// Most faulty releases and settings show within this time, so an older one needs a link.
const RECENT_SECS: i64 = 600;
/// A change without a measured relation counts as this much further from what followed it.
const UNRELATED_SECS: i64 = 30;

pub(super) struct Changes {
    pub answers: Vec<Answer>,
    /// How many other changes near the incident are not dismissed.
    pub others: usize,
}

/// How the subject of a change stands to the failing service, the closest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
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
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Link {
    /// Only the instance that got the release has the trouble.
    OnlyInstance,
    NewOperation,
    Movement,
    Failure,
    Nothing,
}

#[derive(Clone, Copy)]
struct Sequel<'a> {
    link: Link,
    /// The service in which it was measured.
    place: &'a str,
    signal: Option<&'a Signal>,
    began: Option<Micros>,
}

struct Candidate<'a> {
    event: &'a Event,
    relation: Relation<'a>,
    sequel: Sequel<'a>,
}

/// What the first two questions have found.
struct Scene<'a, 'b> {
    graph: &'b Graph<'a>,
    focus: &'b Focus<'a>,
    movements: &'b [Movement<'a>],
}

pub(super) fn choose<'a>(
    events: &'a [Event],
    graph: &Graph<'a>,
    focus: &Focus<'a>,
    movements: &[Movement<'a>],
    viewpoint: Viewpoint<'_>,
) -> Changes {
    let scene = Scene { graph, focus, movements };
    let onset = focus.find_onset();
    let mut shown: Vec<&Event> = events.iter().collect();
    shown.retain(|event| {
        event.kind != EventKind::Alert
            && viewpoint.shows(&event.to_key())
            && graph.rows.get(&event.subject).is_none_or(|row| viewpoint.shows_row(row))
    });
    let possible = shown.iter().copied().filter(|event| {
        find_earliest(event) <= onset.plus_secs(CLOCK_SECS)
            && event.kind != EventKind::TargetAppeared
            && !events.iter().any(|other| is_replaced_by(event, other, onset))
    });
    let mut candidates: Vec<Candidate<'a>> =
        possible.filter_map(|event| scene.assess(event)).collect();
    candidates.sort_by_key(|Candidate { event, relation, sequel }| {
        let secs = sequel.began.unwrap_or(onset).secs() - event.at.secs();
        let penalty = if *relation >= Relation::Calls { UNRELATED_SECS } else { 0 };
        (sequel.link, is_effect(event.kind), secs.max(0) + penalty, *relation)
    });
    let mut chosen = Vec::from_iter(candidates.first());
    if let Some(first) = candidates.first() {
        chosen.extend(candidates.iter().skip(1).find(|second| adds_to(second, first)));
    }
    let is_other = |event: &&Event| {
        focus.row.times.is_near(event) && chosen.iter().all(|answer| answer.event != *event)
    };
    let others = shown.into_iter().filter(is_other).count();
    Changes { answers: chosen.iter().map(|candidate| scene.describe(candidate)).collect(), others }
}

fn find_earliest(event: &Event) -> Micros {
    event.at.plus_secs(-event.uncertainty_secs)
}

/// Whether this kind of event merely happens to a service. A deliberate change at the same time,
/// such as a deploy, explains more.
fn is_effect(kind: EventKind) -> bool {
    use EventKind::{Cordon, Eviction, OomKill, Restart, TargetDown, TargetVanished};
    matches!(kind, Cordon | Eviction | OomKill | Restart | TargetDown | TargetVanished)
}

/// Whether `other` makes `event` irrelevant. A deploy is replaced by a later deploy that came well
/// before the onset. A job's first log line is replaced by the job's start.
fn is_replaced_by(event: &Event, other: &Event, onset: Micros) -> bool {
    event.subject == other.subject
        && match (event.kind, other.kind) {
            (EventKind::Deploy, EventKind::Deploy) => {
                event.at < other.at && other.at < onset.plus_secs(-FOLLOW_SECS)
            }
            (EventKind::FirstLog, EventKind::JobStart | EventKind::JobUnfinished) => {
                (event.at.secs() - other.at.secs()).abs() <= FOLLOW_SECS
            }
            _ => false,
        }
}

fn adds_to(second: &Candidate<'_>, first: &Candidate<'_>) -> bool {
    let (one, other) = (first.event, second.event);
    // A deploy is also a rollout, and a drain is listed for each service that lost pods.
    let is_setting = |event: &Event| event.kind == EventKind::Setting;
    let is_same_step = one.subject == other.subject
        && is_setting(one) == is_setting(other)
        && !is_effect(one.kind)
        || one.cite().is_some() && one.row.is_some() && one.cite() == other.cite();
    let is_as_linked = second.sequel.link == first.sequel.link
        && second.sequel.link != Link::Nothing
        && second.relation < Relation::Calls;
    !is_same_step && !is_effect(other.kind) && (is_as_linked || second.relation == Relation::Own)
}

impl<'a> Scene<'a, '_> {
    fn assess(&self, event: &'a Event) -> Option<Candidate<'a>> {
        let relation = self.relate(&event.subject)?;
        let sequel = self.find_sequel(event, relation);
        let is_recent = event.at >= self.focus.find_onset().plus_secs(-RECENT_SECS)
            || event.kind == EventKind::JobUnfinished;
        let qualifies = match sequel.link {
            _ if relation >= Relation::Calls && is_effect(event.kind) => false,
            Link::Nothing => relation < Relation::Calls && is_recent && !is_effect(event.kind),
            _ => true,
        };
        qualifies.then_some(Candidate { event, relation, sequel })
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

    fn find_sequel(&self, event: &'a Event, relation: Relation<'a>) -> Sequel<'a> {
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
        let of_signal = |link: Link, row: &'a Row<'a>, signal: &'a Signal| Sequel {
            link,
            place: &row.name,
            signal: Some(signal),
            began: signal.shift.began,
        };

        let mut troubles =
            self.movements.iter().map(|movement| movement.signal).chain(self.focus.failure);
        if let Some(row) = self.graph.rows.get(subject)
            && let Some(signal) = troubles.find(|signal| is_only_on(event, row, signal))
        {
            return of_signal(Link::OnlyInstance, row, signal);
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
                return of_signal(Link::NewOperation, row, signal);
            }
        }
        let followers = reached().filter(|movement| follows(movement.signal.shift.began));
        if let Some(first) = followers.min_by_key(|movement| movement.signal.shift.began) {
            return of_signal(Link::Movement, first.row, first.signal);
        }
        let is_elsewhere = relation == Relation::Unmeasured && !self.graph.is_unmapped(subject);
        let began = self.focus.began.filter(|began| follows(Some(*began)) && !is_elsewhere);
        let link = if began.is_some() { Link::Failure } else { Link::Nothing };
        Sequel { link, place: &failing.name, signal: None, began }
    }

    fn describe(&self, Candidate { event, relation, sequel }: &Candidate<'_>) -> Answer {
        let failing = &self.focus.row.name;
        let mut answer = Answer::default();
        answer.key = event.to_key();
        answer.service.clone_from(&event.subject);
        answer.at = Some(event.at);
        answer.title.clone_from(&event.title);
        answer.change = Some((*event).clone());
        let mut standing = Sentence::default();
        standing.citation = event.cite();
        standing.text = match relation {
            Relation::Own => format!("A change in {failing} itself"),
            Relation::Moved => format!("A change in {}, which moved", event.subject),
            Relation::Used if self.graph.uses(failing, &event.subject) => {
                format!("{failing} uses {}", event.subject)
            }
            Relation::Used => format!("What moved uses {}", event.subject),
            Relation::Shares(shared) if self.graph.uses(failing, shared) => {
                format!("{} shares {shared} with {failing}", event.subject)
            }
            Relation::Shares(shared) => format!("{} uses {shared}", event.subject),
            Relation::Calls => format!("{} calls {failing}", event.subject),
            Relation::Unmeasured => format!("Only its time links it to {}", sequel.place),
        };
        answer.sentences = vec![standing, describe_sequel(event, sequel)];
        // Only a new operation gets a chart here. Other signals have theirs under "What moved
        // first?".
        answer.chart =
            sequel.signal.filter(|_| sequel.link == Link::NewOperation).and_then(find_chart);
        if let Some(chart) = &mut answer.chart
            && let Some(operation) = &chart.new_operation
        {
            chart.shift.title = format!("{} ({operation})", chart.shift.title);
        }
        answer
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

fn describe_sequel(event: &Event, Sequel { link, place, signal, began }: &Sequel<'_>) -> Sentence {
    let delay = began.map(|began| describe_delay(event, began)).unwrap_or_default();
    let mut sentence = Sentence::default();
    sentence.text = match (link, signal) {
        (Link::OnlyInstance, Some(signal)) => {
            let instance = signal.instance.as_deref().unwrap_or(*place);
            format!("Only {instance} runs it, and began to differ from its peers{delay}")
        }
        (Link::NewOperation, Some(signal)) => {
            sentence.emphasis = signal.new_operation.clone().unwrap_or_default();
            format!("A new operation, {}, appeared on {place}{delay}", sentence.emphasis)
        }
        (Link::Movement, Some(signal)) => {
            format!("“{}” of {place} began to move{delay}", signal.shift.title)
        }
        (Link::Failure, _) => format!("The trouble in {place} began{delay}"),
        _ => "No measured link to the incident was found".to_owned(),
    };
    sentence.citation = signal.and_then(Signal::cite);
    sentence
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
