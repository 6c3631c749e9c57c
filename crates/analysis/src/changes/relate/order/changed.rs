//! Answers "What changed?" with a list of up to five changes, and counts the rest.
//!
//! The list has the changes that may have preceded the onset. If the fault recurs or creeps, three of its
//! places go to those before its origin. Where there are too many, the failing service's own and those
//! with a measured link are kept, and then the nearest.
//!
//! For example, `cart` has failed each evening since Monday. The list has its deploy of Monday morning,
//! the last two other changes before Monday evening, and the last two before this evening.

use super::Viewpoint;
use super::links::{CLOCK_SECS, Connection, Link, Scene, find_earliest};
use crate::changes::relate::services::Times;
use crate::changes::relate::services::row::Rows;
use api::changes::{Answer, Event, EventKind, Start, StartKind};
use evidence::telemetry::{LabelRole, normalize_service, workload_of_pod};
use evidence::time::Micros;
use std::collections::BTreeSet;

/// More would not fit on a laptop's screen with the other answers.
const MAX_LISTED: usize = 5;
/// What began a fault is more often before its first episode than before a later one.
const PLACES_OF_ORIGIN: usize = 3;
/// A change in a service with measured calls to the trouble counts as this many times nearer.
const RELATED_FACTOR: i64 = 4;
/// A change after an estimated start counts as this many times further away.
const LATE_FACTOR: i64 = 2;
/// The events of one step, such as the start of a job and its first log line, are within this time.
const SAME_STEP_SECS: i64 = 120;

pub(super) struct Changes {
    pub answers: Vec<Answer>,
    /// How many other changes are not dismissed.
    pub others: usize,
}

/// Which changes keep their place in a full list, the first foremost.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Preference {
    /// Something that it is related to moved soon after it.
    Linked,
    /// The failing service's nearest deliberate change of its kind.
    Own,
    /// A deliberate change, a job that still runs, or a routine change that something followed.
    Notable,
    Routine,
}

struct Candidate<'a> {
    event: &'a Event,
    start: Start,
    connection: Connection,
}

/// `scene` is `None` if nothing stands out.
pub(super) fn list(
    events: &[Event],
    rows: &Rows<'_>,
    times: Times,
    scene: Option<&Scene<'_, '_>>,
    viewpoint: Viewpoint<'_>,
) -> Changes {
    let earlier = viewpoint.origin.iter().flat_map(|origin| &origin.events);
    let mut shown: Vec<&Event> = events.iter().chain(earlier).collect();
    shown.retain(|event| {
        event.kind != EventKind::Alert
            && viewpoint.shows(&event.to_key())
            && rows.get(&event.subject).is_none_or(|row| viewpoint.shows_row(row))
    });
    let starts = Starts::new(times, scene, viewpoint.origin.map(|origin| origin.start));
    let candidates = shown.iter().copied().filter_map(|event| {
        let start = starts.find_next(event)?;
        let connection = scene.and_then(|scene| scene.connect(event)).unwrap_or_default();
        let is_repeat = shown.iter().any(|other| is_part_of(event, other));
        (event.kind != EventKind::TargetAppeared && !is_repeat).then_some(Candidate {
            event,
            start,
            connection,
        })
    });
    let (first, last) = candidates.partition(|candidate| candidate.start.kind.is_origin());
    let failing = name_failing(scene, viewpoint);
    let [mut first, mut last] = [first, last].map(|group| rank(group, &failing));
    first.truncate(PLACES_OF_ORIGIN.max(MAX_LISTED.saturating_sub(last.len())));
    last.truncate(MAX_LISTED - first.len());
    let answers: Vec<Answer> = first.into_iter().chain(last).map(Candidate::into_answer).collect();
    Changes { others: shown.len() - answers.len(), answers }
}

/// The times before which changes are listed.
struct Starts {
    /// Set if the fault began before the scanned window.
    origin: Option<Start>,
    scanned: Start,
    /// What happened after this time did not start the scanned trouble.
    latest: Micros,
}

impl Starts {
    fn new(times: Times, scene: Option<&Scene<'_, '_>>, origin: Option<Start>) -> Self {
        let onset = scene.map_or(times.start(), |scene| scene.focus.find_onset());
        if let Some(scanned) = origin.filter(|origin| origin.is_scanned_in(times.windows.incident))
        {
            return Self {
                origin: None,
                scanned,
                latest: scanned.at.plus_secs(scanned.error_secs()),
            };
        }
        let origin = origin.filter(|origin| origin.at < times.start());
        let recurs =
            times.is_relapse || origin.is_some_and(|origin| origin.kind == StartKind::FirstEpisode);
        let scanned = match scene.and_then(|scene| scene.focus.began) {
            _ if times.has_onset() && recurs => Start::new(StartKind::LaterEpisode, times.start()),
            _ if times.has_onset() => Start::new(StartKind::Impact, times.start()),
            Some(began) => Start::new(StartKind::Failure, began),
            None => Start::new(StartKind::Window, times.start()),
        };
        Self { origin, scanned, latest: onset.plus_secs(CLOCK_SECS) }
    }

    /// The first start that the change may have preceded.
    fn find_next(&self, event: &Event) -> Option<Start> {
        let may_precede = |origin: &Start| {
            let half_way_secs = (self.scanned.at.secs() - origin.at.secs()) / 2;
            event.at <= origin.at.plus_secs(origin.error_secs().min(half_way_secs))
        };
        self.origin
            .filter(may_precede)
            .or((find_earliest(event) <= self.latest).then_some(self.scanned))
    }
}

/// The service that fails, and those that the alert names.
fn name_failing(scene: Option<&Scene<'_, '_>>, viewpoint: Viewpoint<'_>) -> BTreeSet<String> {
    let read =
        |role: LabelRole| role.names().iter().filter_map(move |label| viewpoint.labels.get(*label));
    let of_pods = read(LabelRole::Pod).map(|pod| workload_of_pod(pod));
    let named = read(LabelRole::Workload).map(String::as_str).chain(of_pods).map(normalize_service);
    named.chain(scene.map(|scene| scene.focus.row.name.clone())).collect()
}

/// Puts first the changes that a full list keeps, and leaves out those that repeat another.
fn rank<'a>(mut group: Vec<Candidate<'a>>, failing: &BTreeSet<String>) -> Vec<Candidate<'a>> {
    group.sort_by_key(Candidate::weigh_distance);
    let mut seen = BTreeSet::new();
    let mut ranked = Vec::new();
    for candidate in group {
        let Event { kind, subject, .. } = candidate.event;
        let Connection { is_related, link, .. } = candidate.connection;
        let is_nearest = seen.insert((subject, *kind));
        let preference = match candidate.is_deliberate() {
            false if !is_nearest => continue,
            _ if is_related && link < Link::Failure => Preference::Linked,
            true if is_nearest && failing.contains(subject) => Preference::Own,
            false if link == Link::Nothing && *kind != EventKind::JobUnfinished => {
                Preference::Routine
            }
            _ => Preference::Notable,
        };
        ranked.push((preference, candidate));
    }
    ranked.sort_by_key(|(preference, candidate)| (*preference, candidate.connection.link));
    let mut kept: Vec<Candidate<'a>> = Vec::new();
    for (_, candidate) in ranked {
        if !kept.iter().any(|other| is_same_node_event(candidate.event, other.event)) {
            kept.push(candidate);
        }
    }
    kept
}

/// Whether `other` describes the same step better.
fn is_part_of(event: &Event, other: &Event) -> bool {
    use EventKind::{
        Deploy, Drain, FirstLog, JobStart, JobUnfinished, Limit, Rollout, TargetVanished,
    };
    matches!(
        (event.kind, other.kind),
        (FirstLog, JobStart | JobUnfinished) | (Rollout, Deploy | Limit) | (TargetVanished, Drain)
    ) && event.subject == other.subject
        && (event.at.secs() - other.at.secs()).abs() <= SAME_STEP_SECS + event.uncertainty_secs
}

/// What happens to a node is found once for each service that had pods there.
fn is_same_node_event(one: &Event, other: &Event) -> bool {
    matches!(one.kind, EventKind::Drain | EventKind::NodeFailure)
        && one.row.is_some()
        && one.cite() == other.cite()
}

impl Candidate<'_> {
    /// Whether somebody decided on it, unlike a crash, automatic scaling or a job's regular run.
    fn is_deliberate(&self) -> bool {
        use EventKind::{Drain, JobStart, Limit, Reload, Setting, Timeline};
        match self.event.kind {
            // The search before an origin finds only the first run of a job.
            JobStart => self.start.kind.is_origin(),
            Drain | Limit | Reload | Setting | Timeline => true,
            _ => self.event.is_release(),
        }
    }

    fn weigh_distance(&self) -> i64 {
        let lead_secs = self.start.at.secs() - self.event.at.secs();
        let secs = if lead_secs < 0 { -lead_secs * LATE_FACTOR } else { lead_secs };
        if self.connection.is_related { secs / RELATED_FACTOR } else { secs }
    }

    fn into_answer(self) -> Answer {
        let mut answer = Answer::default();
        answer.key = self.event.to_key();
        answer.service.clone_from(&self.event.subject);
        answer.at = Some(self.event.at);
        answer.title.clone_from(&self.event.title);
        answer.sentences.extend(self.connection.phrase);
        answer.change = Some(self.event.clone());
        answer.precedes = Some(self.start);
        answer
    }
}
