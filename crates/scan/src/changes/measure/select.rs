//! Chooses what a report keeps: the signals of each service, and the strongest single series.
//!
//! A service keeps its totals, whether or not they moved, the work that stopped, and the best of each
//! kind among the rest. For example, of three metrics that count the requests of `mail`, one gives its
//! traffic. Of twenty routes that slowed down, the worst is kept before a second one displaces its CPU.

use super::score::{MOVED, Scored, score_all, score_control};
use super::stopped::{Stop, find_stop};
use crate::changes::fetch::samples::Grid;
use crate::changes::interpret::catalog::{Meaning, guess};
use crate::changes::interpret::member::{Measure, Member};
use crate::changes::interpret::track::{Key, Track};
use service_types::changes::{STANDS_OUT, SignalKind};
use std::collections::{BTreeMap, BTreeSet};

// These limits keep a report below a few megabytes.
pub(in crate::changes) const MAX_SERVICES: usize = 60;
/// The traffic, errors and latency of a service, and of about fifteen callees and topics.
const MAX_TOTALS_PER_SERVICE: usize = 48;
const MAX_SIGNALS_PER_SERVICE: usize = 10;
/// The workings of a runtime or client move all the time, and would crowd out the rest.
const MAX_DETAILS_PER_SERVICE: usize = 1;
const MAX_STOPS_PER_SERVICE: usize = 4;
const MAX_NEW_OPERATIONS_PER_SERVICE: usize = 3;
/// Enough to be listed. Releases add operations all the time, so that alone is no lead.
const NEW_OPERATION_SCORE: f64 = 0.5;
const MAX_LEADS: usize = 12;
const MAX_LEADS_PER_SERVICE: usize = 4;
const MAX_WEAKER: usize = 3;
/// A single series must double.
const LEAD_DOUBLINGS: f64 = 1.0;

/// A track that becomes a signal.
pub(in crate::changes) struct Choice {
    /// Its position among the scored tracks.
    pub index: usize,
    pub stop: Option<Stop>,
}

pub(in crate::changes) struct Selection<'a> {
    /// The best first.
    pub scored: Vec<Scored<'a>>,
    pub signals: Vec<Choice>,
    /// Each followed by the other label sets of its metric that moved.
    pub leads: Vec<Vec<usize>>,
    pub weaker: Vec<usize>,
    pub services: usize,
    /// The shown services that have more totals than a report keeps.
    pub crowded: usize,
}

/// A scored track and its position.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    index: usize,
    scored: &'a Scored<'a>,
}

impl<'a> Candidate<'a> {
    fn key(self) -> &'a Key<'a> {
        &self.scored.track.key
    }
}

/// The choices for one service, and the highest score among them that can lead.
struct ServiceChoices {
    choices: Vec<Choice>,
    weight: f64,
    is_crowded: bool,
}

impl<'a> Selection<'a> {
    pub fn new(tracks: &'a [Track<'a>], grid: Grid) -> Self {
        let mut scored = score_all(tracks, grid, &grid.find_slots());
        drop_relabelled_traffic(&mut scored);
        scored.sort_by(|left, right| right.score().total_cmp(&left.score()));
        let candidates: Vec<Candidate<'_>> =
            scored.iter().enumerate().map(|(index, scored)| Candidate { index, scored }).collect();
        let mut by_service: BTreeMap<&str, Vec<Candidate<'_>>> = BTreeMap::new();
        for candidate in &candidates {
            by_service.entry(&candidate.key().service).or_default().push(*candidate);
        }
        let mut chosen: Vec<ServiceChoices> =
            by_service.values().map(|all| choose_signals(all, tracks, grid)).collect();
        chosen.sort_by(|left, right| right.weight.total_cmp(&left.weight));
        let services = chosen.len();
        let is_quiet = chosen.first().is_none_or(|service| service.weight < STANDS_OUT);
        let crowded = chosen.iter().take(MAX_SERVICES).filter(|service| service.is_crowded).count();
        let signals = chosen.into_iter().take(MAX_SERVICES).flat_map(|service| service.choices);
        let Leads { groups, weaker } = choose_leads(&candidates, is_quiet, grid);
        let list_indices = |all: Vec<Candidate<'_>>| all.iter().map(|one| one.index).collect();
        let leads = groups.into_iter().map(list_indices).collect();
        let weaker = list_indices(weaker);
        Self { signals: signals.collect(), leads, weaker, services, crowded, scored }
    }
}

/// A part of the traffic that begins or ends while its total stays has only changed its labels, as in a
/// rollout. A new operation is kept, with a low score.
fn drop_relabelled_traffic(scored: &mut Vec<Scored<'_>>) {
    let is_steady_total = |one: &&Scored<'_>| {
        let key = &one.track.key;
        key.is_total && key.kind == SignalKind::Traffic && one.doublings() < MOVED
    };
    let steady: Vec<&Key<'_>> =
        scored.iter().filter(is_steady_total).map(|one| &one.track.key).collect();
    scored.retain_mut(|one| {
        let Track { key, is_new, has_ended, .. } = one.track;
        let is_total_of =
            |total: &&Key<'_>| total.metric == key.metric && total.is_parallel_to(key);
        if key.is_total || !(*is_new || *has_ended) || !steady.iter().any(is_total_of) {
            return true;
        }
        one.max_score = Some(NEW_OPERATION_SCORE);
        one.new_operation.is_some()
    });
}

#[derive(Default)]
struct Leads<'a> {
    groups: Vec<Vec<Candidate<'a>>>,
    weaker: Vec<Candidate<'a>>,
}

/// Among thousands of series a few always move. So a lead must stand out, or move more than tracks
/// of its kind do within the baseline. If the scan found no symptom (`is_quiet`), the change must
/// also last.
fn choose_leads<'a>(candidates: &[Candidate<'a>], is_quiet: bool, grid: Grid) -> Leads<'a> {
    let slots = grid.find_slots();
    let mut controls: BTreeMap<SignalKind, f64> = BTreeMap::new();
    for candidate in candidates {
        let control = controls.entry(candidate.key().kind).or_default();
        *control = control.max(score_control(candidate.scored.track, grid, &slots).unwrap_or(0.0));
    }
    let mut leads = Leads::default();
    for &candidate in candidates {
        let Candidate { scored, .. } = candidate;
        let key = candidate.key();
        let stands_out = scored.kind().can_lead() && scored.score() >= STANDS_OUT;
        let is_usual = controls.get(&key.kind).is_some_and(|usual| scored.doublings() <= *usual);
        let is_weak = scored.doublings() < LEAD_DOUBLINGS || scored.max_score.is_some();
        if key.is_total || is_weak || is_usual && !stands_out {
            continue;
        }
        if leads.groups.iter().flatten().any(|other| counts_same_requests(key, other.key())) {
            continue;
        }
        let is_own =
            |group: &[Candidate<'_>]| group.iter().all(|one| one.key().service == key.service);
        let is_same =
            |one: &Candidate<'_>| one.key().metric == key.metric && one.key().kind == key.kind;
        let own_count = leads.groups.iter().filter(|group| is_own(group)).count();
        let has_room = own_count < MAX_LEADS_PER_SERVICE && leads.groups.len() < MAX_LEADS;
        let mut groups = leads.groups.iter_mut();
        if let Some(group) = groups.find(|group| is_own(group) && group.iter().all(is_same)) {
            group.push(candidate);
        } else if is_quiet && !is_lasting(scored) {
            leads.weaker.push(candidate);
        } else if has_room {
            leads.groups.push(vec![candidate]);
        }
    }
    leads.weaker.truncate(MAX_WEAKER);
    leads
}

/// A counter of requests and the count of their histogram say the same.
fn counts_same_requests(key: &Key<'_>, other: &Key<'_>) -> bool {
    (key.kind == SignalKind::Traffic || key.measure == Measure::Share)
        && key.is_parallel_to(other)
        && key.is_total == other.is_total
        && key.scope == other.scope
}

/// Whether the change lasted. A percentile never counts, because one slow request keeps it high.
/// Nor does work that was idle in the baseline, which is usually periodic.
fn is_lasting(scored: &Scored<'_>) -> bool {
    let Track { key, members, .. } = scored.track;
    let is_work = key.kind == SignalKind::Other && key.measure == Measure::Rate;
    let has_lasted = scored.shift.is_some_and(|shift| {
        shift.lasting_doublings >= LEAD_DOUBLINGS && (!is_work || shift.before > 0.0)
    });
    has_lasted && !members.iter().any(Member::is_percentile)
}

/// `all` are of one service, the best first.
fn choose_signals(all: &[Candidate<'_>], tracks: &[Track<'_>], grid: Grid) -> ServiceChoices {
    let mut totals = choose_totals(all);
    let is_crowded = totals.len() > MAX_TOTALS_PER_SERVICE;
    if is_crowded {
        totals.sort_by_key(|total| (total.key().callee.is_some(), !total.scored.is_notable()));
        totals.truncate(MAX_TOTALS_PER_SERVICE);
    }
    let work = all.iter().filter(|one| one.scored.track.entry.meaning == Meaning::Work);
    let mut stops = Vec::new();
    for candidate in totals.iter().chain(work) {
        if let Some(stop) = find_stop(candidate.scored.track, tracks, grid) {
            stops.push(Choice { index: candidate.index, stop: Some(stop) });
        }
    }
    stops.truncate(MAX_STOPS_PER_SERVICE);
    let mut moved = choose_moved(all, &totals);
    let stopped = all.iter().filter(|one| stops.iter().any(|stop| stop.index == one.index));
    for stop in stopped {
        moved.retain(|one| !repeats_stop(one.key(), stop.key()));
    }

    // Several metrics may count the same operation.
    let mut names = BTreeSet::new();
    let new = all.iter().filter(|one| {
        let name = one.scored.new_operation.as_ref();
        name.is_some_and(|name| names.insert((&one.key().callee, name)))
    });
    for one in new.take(MAX_NEW_OPERATIONS_PER_SERVICE) {
        if moved.iter().all(|other| other.index != one.index) {
            moved.push(*one);
        }
    }

    let leading = all.iter().find(|one| one.scored.kind().can_lead());
    let stop_scores = stops.iter().filter_map(|choice| Some(choice.stop?.score));
    let weight = stop_scores.fold(leading.map_or(0.0, |one| one.scored.score()), f64::max);
    let others = totals.iter().chain(&moved).map(|one| Choice { index: one.index, stop: None });
    ServiceChoices { choices: others.chain(stops).collect(), weight, is_crowded }
}

/// Several metrics may measure the same requests. Those that a server times say the most.
fn choose_totals<'a>(all: &[Candidate<'a>]) -> Vec<Candidate<'a>> {
    let mut totals = all.to_vec();
    totals.retain(|one| one.key().is_total && one.key().kind != SignalKind::Other);
    totals.sort_by_key(|total| {
        let Track { key, entry, .. } = total.scored.track;
        let is_idle = key.kind == SignalKind::Traffic
            && total.scored.shift.is_some_and(|shift| shift.before.max(shift.after) == 0.0);
        // A consumer that is stuck no longer measures its own lag.
        let is_own_lag = key.kind == SignalKind::Lag && entry.caller.is_empty();
        (
            key.callee.is_some(),
            is_idle,
            is_own_lag,
            !entry.is_traffic_histogram(),
            guess::rank_name(key.metric),
            entry.is_guess,
            key.metric,
        )
    });
    // For publishing to a topic, prefer a metric that names a callee, because it also gives
    // failures and latency.
    let timed: BTreeSet<_> = (totals.iter().map(|one| one.key()))
        .filter(|key| key.callee.is_some())
        .filter_map(|key| key.messages.as_ref())
        .collect();
    let mut filled = BTreeSet::new();
    totals.retain(|one| {
        let Key { callee, messages, kind, .. } = one.key();
        let is_repeat =
            callee.is_none() && messages.as_ref().is_some_and(|own| timed.contains(own));
        !is_repeat && filled.insert((callee, messages, kind))
    });
    totals
}

/// Chooses the tracks that moved, apart from totals. The best track of each kind and of each metric
/// that stands out comes first, and then the best of each other metric.
fn choose_moved<'a>(all: &[Candidate<'a>], totals: &[Candidate<'_>]) -> Vec<Candidate<'a>> {
    let mut kinds = BTreeSet::new();
    let mut metrics = BTreeSet::new();
    let mut moved = all.to_vec();
    moved.retain(|one| {
        !one.key().is_total
            && one.scored.is_notable()
            && !totals.iter().any(|total| repeats_total(one.scored, total.scored.track))
            && !all.iter().any(|other| is_shown_as_usage(one.scored, other.scored))
    });
    let mut ranked = Vec::new();
    let mut details = 0;
    for one in moved {
        let Track { key, entry, .. } = one.scored.track;
        let is_detail = matches!(entry.meaning, Meaning::Detail | Meaning::Percentile)
            && one.scored.kind() == SignalKind::Other;
        let has_fallen = one.scored.shift.is_some_and(|shift| shift.is_fall);
        if is_detail && has_fallen && key.measure == Measure::Level {
            continue;
        }
        details += usize::from(is_detail);
        if is_detail && details > MAX_DETAILS_PER_SERVICE {
            continue;
        }
        let repeats_metric = !metrics.insert((one.key().metric, one.scored.kind()));
        let repeats_kind = !kinds.insert(one.scored.kind());
        let stands_out = one.scored.kind().can_lead() && one.scored.score() >= STANDS_OUT;
        ranked.push(([repeats_metric, repeats_kind && !stands_out], one));
    }
    ranked.sort_by_key(|(repeats, _)| *repeats);
    ranked.into_iter().take(MAX_SIGNALS_PER_SERVICE).map(|(_, one)| one).collect()
}

/// Whether `key` measures the same work as the stopped track `stop`, or a part of that work.
fn repeats_stop(key: &Key<'_>, stop: &Key<'_>) -> bool {
    key.is_parallel_to(stop)
        && key.metric == stop.metric
        && (stop.is_total || key.scope == stop.scope)
}

fn repeats_total(scored: &Scored<'_>, total: &Track<'_>) -> bool {
    let Track { key, members, .. } = scored.track;
    key.metric == total.key.metric
        && key.kind == total.key.kind
        && key.callee == total.key.callee
        && key.messages == total.key.messages
        && members.len() == total.members.len()
        && scored.outliers.is_empty()
}

/// Whether `other` shows the same gauge as `level`, as a share of its limit, and scores enough to
/// replace `level`.
fn is_shown_as_usage(level: &Scored<'_>, other: &Scored<'_>) -> bool {
    let own = &level.track.key;
    let usage = &other.track.key;
    own.measure == Measure::Level
        && usage.measure == Measure::Usage
        && own.metric == usage.metric
        && own.scope == usage.scope
        && other.is_notable()
        && other.score() >= level.score().min(STANDS_OUT)
}
