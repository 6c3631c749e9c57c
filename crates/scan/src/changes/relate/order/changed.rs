//! Lists the latest changes that may have preceded the onset, and counts the rest.
//!
//! Commits have places of their own, so that they neither hide a release nor hide behind one.
//!
//! If the fault recurs or creeps, the changes nearest to its origin are listed too. The alerted
//! service's own last release or setting is always among those, because it may do harm only hours later,
//! at the next peak of load.
//!
//! For example, `cart` has failed each evening since Monday. The list has its deploy of Monday morning,
//! the last two other changes before Monday evening, and the last three before this evening.

use super::{MAX_IN_GROUP, Viewpoint};
use crate::changes::relate::services::Times;
use crate::changes::relate::services::row::Rows;
use crate::changes::word::mentions::mentions;
use evidence::telemetry::{LabelRole, normalize_service, workload_of_pod};
use evidence::time::{Micros, Window};
use service_types::changes::{Answer, CLOCK_SECS, Event, EventKind, Sentence, Start, StartKind};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// What began a fault is more often before its first episode than before a later one.
const PLACES_OF_ORIGIN: usize = 3;
/// A laptop's screen has room for this many changes and commits above the other leads.
const MAX_CHANGES: usize = PLACES_OF_ORIGIN + MAX_IN_GROUP;

pub(super) struct Changes {
    pub answers: Vec<Answer>,
    /// How many other changes are not dismissed.
    pub others: usize,
}

struct Candidate<'a> {
    event: &'a Event,
    start: Start,
}

/// `first_lead` is when the earliest lead began, if that is known.
pub(super) fn list(
    events: &[Event],
    rows: &Rows<'_>,
    times: Times,
    first_lead: Option<Micros>,
    viewpoint: Viewpoint<'_>,
) -> Changes {
    let earlier = viewpoint.origin.iter().flat_map(|origin| &origin.events);
    let mut shown: Vec<&Event> = events.iter().chain(earlier).collect();
    shown.retain(|event| {
        event.kind != EventKind::Alert
            && viewpoint.shows(&event.to_key())
            && rows.get(&event.subject).is_none_or(|row| viewpoint.shows(&row.to_key()))
    });
    let starts = Starts::new(times, first_lead, viewpoint.origin.map(|origin| origin.start));
    let candidates = shown.iter().copied().filter_map(|event| {
        let start = starts.find_next(event)?;
        let is_repeat = shown.iter().any(|other| event.is_part_of(other));
        (event.kind != EventKind::TargetAppeared && !is_repeat)
            .then_some(Candidate { event, start })
    });
    let (commits, others): (Vec<_>, Vec<_>) =
        candidates.partition(|candidate| is_commit(candidate.event));
    let (first, last) = others.into_iter().partition(|candidate| candidate.start.kind.is_origin());
    let first = choose_nearest(first, &name_alerted(viewpoint), PLACES_OF_ORIGIN);
    let last = choose_nearest(last, &BTreeSet::new(), MAX_IN_GROUP);
    let free_places = MAX_CHANGES.saturating_sub(first.len() + last.len());
    let commits = choose_commits(commits, times, viewpoint, free_places.min(MAX_IN_GROUP));
    let describe = |listed: &Candidate<'_>| listed.to_answer(&shown, times.windows.incident);
    let answers: Vec<_> = first.iter().chain(&commits).chain(&last).map(describe).collect();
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
    fn new(times: Times, first_lead: Option<Micros>, origin: Option<Start>) -> Self {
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
        let scanned = match first_lead {
            _ if times.has_onset() && recurs => Start::new(StartKind::LaterEpisode, times.start()),
            _ if times.has_onset() => Start::new(StartKind::Impact, times.start()),
            Some(began) => Start::new(StartKind::Failure, began.max(times.start())),
            None => Start::new(StartKind::Window, times.start()),
        };
        // A time that a person chose may be well before anything happened.
        let observed = first_lead.filter(|_| !times.is_estimated);
        let onset = observed.map_or(times.start(), |began| began.max(times.start()));
        Self { origin, scanned, latest: onset.plus_secs(CLOCK_SECS) }
    }

    /// The first start that the change may have preceded.
    fn find_next(&self, event: &Event) -> Option<Start> {
        let may_precede = |origin: &Start| {
            let half_way_secs = (self.scanned.at.secs() - origin.at.secs()) / 2;
            event.at <= origin.at.plus_secs(origin.error_secs().min(half_way_secs))
        };
        let earliest = event.at.plus_secs(-event.uncertainty_secs);
        self.origin.filter(may_precede).or((earliest <= self.latest).then_some(self.scanned))
    }
}

/// The services that the alert names.
fn name_alerted(viewpoint: Viewpoint<'_>) -> BTreeSet<String> {
    let read =
        |role: LabelRole| role.names().iter().filter_map(move |label| viewpoint.labels.get(*label));
    let of_pods = read(LabelRole::Pod).map(|pod| workload_of_pod(pod));
    read(LabelRole::Workload).map(String::as_str).chain(of_pods).map(normalize_service).collect()
}

/// Fills the places with the changes nearest to their start, and leaves out those that repeat another.
/// The last deliberate change of each kind to a `preferred` service comes first.
fn choose_nearest<'a>(
    mut group: Vec<Candidate<'a>>,
    preferred: &BTreeSet<String>,
    places: usize,
) -> Vec<Candidate<'a>> {
    group.sort_by_key(|Candidate { event, start }| start.at.0.abs_diff(event.at.0));
    let mut seen = BTreeSet::new();
    let (mut first, mut others) = (Vec::new(), Vec::new());
    for candidate in group {
        let event = candidate.event;
        let is_nearest = seen.insert((&event.subject, event.kind));
        if is_nearest && is_deliberate(event) && preferred.contains(&event.subject) {
            first.push(candidate);
        } else if is_nearest || is_deliberate(event) {
            others.push(candidate);
        }
    }
    let mut chosen: Vec<Candidate<'a>> = Vec::new();
    for candidate in first.into_iter().chain(others) {
        let is_new = chosen.iter().all(|other| !is_same_node_event(candidate.event, other.event));
        if is_new && chosen.len() < places {
            chosen.push(candidate);
        }
    }
    chosen
}

/// Fills the places with the commits of the minutes before the start. Those that name a value of the
/// alert's labels come first, and then the latest.
fn choose_commits<'a>(
    mut commits: Vec<Candidate<'a>>,
    times: Times,
    viewpoint: Viewpoint<'_>,
    places: usize,
) -> Vec<Candidate<'a>> {
    let names_alert = |commit: &Event| {
        // A number, such as a partition's, is in many commits by chance.
        let mut values =
            viewpoint.labels.values().filter(|value| value.contains(char::is_alphabetic));
        // The title begins with the name of the repository.
        let subject = commit.title.split_once(": ").map_or("", |(_, subject)| subject);
        values.any(|value| mentions(subject, value) || mentions(&commit.detail, value))
    };
    commits.retain(|commit| times.is_near(commit.event));
    commits.sort_by_cached_key(|commit| (!names_alert(commit.event), Reverse(commit.event.at)));
    commits.truncate(places);
    commits
}

pub(super) fn is_commit(event: &Event) -> bool {
    event.kind == EventKind::Commit
}

/// What happens to a node is found once for each service that had pods there.
fn is_same_node_event(one: &Event, other: &Event) -> bool {
    matches!(one.kind, EventKind::Drain | EventKind::NodeFailure)
        && one.row.is_some()
        && one.cite() == other.cite()
}

/// Whether somebody decided on it, unlike a crash, automatic scaling or a job's run.
fn is_deliberate(event: &Event) -> bool {
    use EventKind::{Drain, Limit, Reload, Setting, Timeline};
    event.is_release() || matches!(event.kind, Drain | Limit | Reload | Setting | Timeline)
}

impl Candidate<'_> {
    fn to_answer(&self, changes: &[&Event], scanned: Window) -> Answer {
        let Event { subject, title, at, .. } = self.event;
        let mut answer = Answer { key: self.event.to_key(), ..Answer::default() };
        answer.service.clone_from(subject);
        answer.at = Some(*at);
        answer.title =
            if title.contains(subject) { title.clone() } else { format!("{subject}: {title}") };
        let rollbacks = changes.iter().filter(|other| other.is_rollback([self.event]));
        let rollback = rollbacks.min_by_key(|rollback| rollback.at);
        answer.sentences.extend(rollback.map(|rollback| describe_rollback(rollback, scanned)));
        answer.change = Some(self.event.clone());
        answer.precedes = Some(self.start);
        answer
    }
}

fn describe_rollback(rollback: &Event, scanned: Window) -> Sentence {
    let preposition = if rollback.uncertainty_secs > 0 { "by" } else { "at" };
    Sentence {
        text: format!("Rolled back {preposition} {}", scanned.format_time(rollback.at)),
        citation: rollback.cite(),
        ..Sentence::default()
    }
}
