//! Combines the series of a service's instances, so that a rollout or a scale-up changes nothing.
//!
//! Each reading of a series goes to the track of its service, callee, topic and lasting labels. A
//! reading of requests or messages also goes to a total, which covers all routes. Health checks go
//! nowhere.
//!
//! For example, two pods of `mail` count requests to two routes with two statuses. Their eight series
//! give three tracks of traffic, one for each route and a total, and likewise three of errors.

use super::catalog::{Entry, Meaning, Metric, health};
use super::clusters::mark_members;
use super::directory::{Directory, PORT_LABELS, is_loopback};
use super::exporters::{assign_probes, assign_to_machines};
use super::identity::Identity;
use super::listing::Listing;
use super::member::{Measure, Member, Values};
use super::reading::{Reader, Reading};
use super::share::drop_labels;
use crate::changes::fetch::labels::{Labels, find_first};
use crate::changes::fetch::samples::{Grid, Samples};
use evidence::telemetry::LabelRole;
use service_types::changes::{Messages, SignalKind};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A series can only end if it was there for this part of the baseline. Others come and go.
const LASTING_PART: f64 = 0.8;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::changes) struct Key<'a> {
    pub service: String,
    pub callee: Option<String>,
    pub messages: Option<Messages>,
    pub kind: SignalKind,
    pub metric: &'a str,
    pub measure: Measure,
    /// The labels that its series share, such as the route. A total has only those of its place.
    pub scope: Labels,
    pub is_total: bool,
}

impl Key<'_> {
    /// Whether the track adds up requests of every status. A share would otherwise divide the
    /// failures by themselves.
    pub(crate) fn covers_all_statuses(&self) -> bool {
        self.kind == SignalKind::Traffic || matches!(self.measure, Measure::Mean | Measure::Share)
    }

    /// Whether both measure the same in the same service.
    pub(crate) fn is_sibling_of(&self, other: &Key<'_>) -> bool {
        self.metric == other.metric
            && self.measure == other.measure
            && self.is_total == other.is_total
            && self.service == other.service
    }

    /// Whether both measure the same thing at the same place, by any metric and in any scope.
    pub(crate) fn is_parallel_to(&self, other: &Key<'_>) -> bool {
        self.kind == other.kind
            && self.measure == other.measure
            && self.service == other.service
            && self.callee == other.callee
            && self.messages == other.messages
    }

    /// The track's topic; empty unless the track measures one known topic.
    pub(crate) fn find_topic(&self) -> &str {
        match &self.messages {
            Some(Messages::Consumed { topic } | Messages::Published { topic }) => topic,
            _ => "",
        }
    }

    /// A copy of the key with an empty topic, which stands for all topics.
    fn without_topic(&self) -> Self {
        let messages = match self.messages {
            Some(Messages::Consumed { .. }) => Some(Messages::Consumed { topic: String::new() }),
            Some(_) => Some(Messages::Published { topic: String::new() }),
            None => None,
        };
        Self { messages, ..self.clone() }
    }
}

/// What a query must know about the other series of a track's metric.
#[derive(Clone, Default)]
pub(in crate::changes) struct Surroundings<'a> {
    /// The labels that decide which entry, callee, caller or topic a series has.
    pub separating_labels: BTreeSet<&'a str>,
    /// The values that mark health checks, by label.
    pub health_checks: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

pub(in crate::changes) struct Track<'a> {
    pub key: Key<'a>,
    /// The catalog entry of the track's first member.
    pub entry: Arc<Entry>,
    pub surroundings: Surroundings<'a>,
    pub members: Vec<Member<'a>>,
    pub values: Values,
    /// Whether zeros stand for series that did not exist yet, or no longer did.
    pub is_new: bool,
    pub has_ended: bool,
    /// The time of the last sample of its service.
    pub service_end: i64,
}

impl<'a> Track<'a> {
    /// The name of its metric at the source, where a native histogram has no `_sum` or `_count`.
    pub(crate) fn find_source_name(&self) -> &'a str {
        let is_native = self.members.iter().any(|member| member.raw.is_native);
        match self.key.metric.rsplit_once('_') {
            Some((stem, _)) if is_native => stem,
            _ => self.key.metric,
        }
    }

    /// A counter of failures that did not exist yet had counted none.
    pub(crate) fn counts_absent_as_zero(&self) -> bool {
        self.is_new && self.key.measure == Measure::Rate && self.key.kind.is_symptom()
    }

    /// The factor that converts the track's values to displayed figures: restarts are per minute,
    /// and busy time is a share.
    pub(crate) fn find_factor(&self) -> f64 {
        if self.key.kind == SignalKind::Restarts {
            60.0
        } else if self.entry.is_busy_time(self.key.metric) {
            1.0 / self.entry.units_in_one_second()
        } else {
            1.0
        }
    }
}

pub(in crate::changes) fn combine<'a>(
    measure: Measure,
    parts: impl Iterator<Item = &'a Values>,
) -> Values {
    let is_highest = matches!(measure, Measure::Level | Measure::Shortfall(_) | Measure::Usage);
    let merge = |into: &mut Vec<f64>, part: &[f64]| {
        into.resize(part.len(), f64::NAN);
        for (total, value) in into.iter_mut().zip(part).filter(|(_, value)| !value.is_nan()) {
            *total = if is_highest || total.is_nan() { total.max(*value) } else { *total + value };
        }
    };
    let mut all = Values::default();
    for part in parts {
        merge(&mut all.sums, &part.sums);
        merge(&mut all.counts, &part.counts);
    }
    all
}

/// Shares of the time do not add up across instances, so the busiest counts.
fn combine_busiest(members: &[Member<'_>]) -> Values {
    let mut instances: BTreeMap<&str, Vec<&Values>> = BTreeMap::new();
    for member in members {
        instances.entry(member.identity.instance.value).or_default().push(&member.values);
    }
    let add_up = |parts: Vec<&Values>| combine(Measure::Rate, parts.into_iter());
    combine(Measure::Level, instances.into_values().map(add_up).collect::<Vec<_>>().iter())
}

/// Several instances report on one cluster. It has their highest alarm, and is down only if all say so.
fn combine_reports(members: &[Member<'_>], meaning: Meaning) -> Values {
    let choose = if meaning == Meaning::Alarm { f64::max } else { f64::min };
    let mut sums = Vec::new();
    for Member { values, .. } in members {
        sums.resize(values.sums.len(), f64::NAN);
        for (kept, value) in sums.iter_mut().zip(&values.sums) {
            *kept = choose(*kept, *value);
        }
    }
    Values { sums, counts: Vec::new() }
}

/// What all series of a service say about it.
#[derive(Clone, Copy, Default)]
struct Presence {
    has_baseline: bool,
    last: i64,
    is_job: bool,
}

/// The series of one metric.
struct MetricSeries<'a> {
    metric: Metric,
    members: Vec<Member<'a>>,
}

pub(in crate::changes) fn build_tracks<'a>(
    samples: &'a Samples,
    listing: &Listing,
    grid: Grid,
) -> (Vec<Track<'a>>, Directory) {
    let mut metrics = list_members(samples, listing);
    let mut all: Vec<&mut Member<'a>> =
        metrics.values_mut().flat_map(|series| &mut series.members).collect();
    assign_to_machines(&mut all, &listing.roles);
    assign_probes(&mut all);
    let mut directory = Directory::new(&mut all, grid.start);
    mark_members(&mut directory, samples, listing);
    let mut builder = Builder {
        listing,
        grid,
        directory: &directory,
        services: BTreeMap::new(),
        pods: BTreeSet::new(),
        finished: BTreeSet::new(),
        groups: BTreeMap::new(),
        surroundings: BTreeMap::new(),
    };
    for member in all {
        builder.note_presence(member);
    }
    for (name, MetricSeries { metric, members }) in metrics {
        let reader = Reader::new(name, &metric, listing, &members, samples, grid);
        for member in members {
            for deciding in metric.list_deciding_labels() {
                if let Some((label, _)) = find_first(member.labels, [deciding]) {
                    builder.separate(name, label);
                }
            }
            let presence = builder.services.get(&member.identity.service);
            let is_job = presence.is_some_and(|presence| presence.is_job)
                || builder.finished.contains(member.identity.instance.value);
            let readings = reader.read(&member, is_job);
            builder.add(name, member, readings);
        }
    }
    builder.add_totals_of_all_topics();
    let groups = std::mem::take(&mut builder.groups);
    let tracks = groups.into_iter().filter_map(|(key, members)| builder.finish(key, members));
    (tracks.collect(), directory)
}

/// By metric.
fn list_members<'a>(
    samples: &'a Samples,
    listing: &Listing,
) -> BTreeMap<&'a str, MetricSeries<'a>> {
    let mut metrics: BTreeMap<&str, MetricSeries<'a>> = BTreeMap::new();
    for ((name, labels), raw) in &samples.0 {
        let series = metrics.entry(name).or_insert_with(|| MetricSeries {
            metric: listing.describe(name),
            members: Vec::new(),
        });
        let entry = Arc::clone(series.metric.find_entry(labels));
        series.members.push(Member {
            labels,
            identity: Identity::of(&entry, labels, &listing.roles),
            entry,
            instance: String::new(),
            is_callee_instance: false,
            is_shared_machine: false,
            raw,
            values: Values::default(),
            limit: None,
        });
    }
    metrics
}

/// Whether the reading is part of all requests that a service serves or sends to a callee, of all
/// its messages, or of all work that an untitled counter counts.
fn is_part_of_total(entry: &Entry, key: &Key<'_>) -> bool {
    // A count of failures alone must not take the place of their share.
    let is_count_of_failures = key.kind == SignalKind::Errors && key.measure == Measure::Rate;
    let is_overall = SignalKind::OVERALL.contains(&key.kind) && !is_count_of_failures;
    match entry.meaning {
        Meaning::Requests | Meaning::Messages | Meaning::Success => is_overall,
        Meaning::Calls => is_overall && (key.callee.is_some() || key.messages.is_some()),
        // Some sources have only a gauge for the latency of requests. A client's needs its callee.
        Meaning::Latency => {
            is_overall
                && entry.title.is_empty()
                && (entry.needs_known_callee || key.callee.is_some())
        }
        Meaning::Lag => key.messages.is_some(),
        Meaning::Work => entry.title.is_empty() && key.measure == Measure::Rate,
        _ => false,
    }
}

struct Builder<'a, 'b> {
    listing: &'b Listing,
    grid: Grid,
    directory: &'b Directory,
    services: BTreeMap<String, Presence>,
    pods: BTreeSet<&'a str>,
    /// The instances that have completed their work.
    finished: BTreeSet<&'a str>,
    groups: BTreeMap<Key<'a>, Vec<Member<'a>>>,
    /// By metric.
    surroundings: BTreeMap<&'a str, Surroundings<'a>>,
}

impl<'a> Builder<'a, '_> {
    fn note_presence(&mut self, Member { entry, identity, raw, .. }: &Member<'a>) {
        if entry.meaning == Meaning::Finished && raw.values().any(|value| value > 0.0) {
            self.finished.insert(identity.instance.value);
        }
        let presence = self.services.entry(identity.service.clone()).or_default();
        presence.has_baseline |= raw.baseline.len() >= 2;
        presence.last = presence.last.max(raw.recent.last().map_or(0, |(at, _)| *at));
        presence.is_job |= identity.origin.name == "job_name";
        if identity.is_from_pod {
            self.pods.insert(identity.instance.value);
        }
    }

    fn separate(&mut self, metric: &'a str, label: &'a str) {
        self.surroundings.entry(metric).or_default().separating_labels.insert(label);
    }

    fn add(&mut self, metric: &'a str, mut member: Member<'a>, readings: Vec<Reading>) {
        if readings.is_empty() {
            return;
        }
        if let Some(label) = health::find_label(&member.entry, member.labels) {
            let checks = &mut self.surroundings.entry(metric).or_default().health_checks;
            checks.entry(label).or_default().extend(member.labels.get(label).map(String::as_str));
            return;
        }
        let Some(key) = self.place(metric, &mut member) else { return };
        for Reading { kind, measure, values, limit } in readings {
            let mut key = Key { kind, measure, ..key.clone() };
            let member = Member { values, limit, ..member.clone() };
            if member.raw.is_picked {
                key.scope.clone_from(member.labels);
            } else if measure == Measure::Usage {
                key.scope = drop_labels(&key.scope, &member.entry.add_up);
            } else if measure == Measure::Down && member.entry.cluster_wide {
                key.scope.retain(|label, value| {
                    LabelRole::AlertPlace.includes(label) || member.entry.when.fixes(label, value)
                });
            } else if key.covers_all_statuses() {
                key.scope.retain(|label, _| !member.entry.is_status(label));
            }
            if is_part_of_total(&member.entry, &key) && !member.raw.is_picked {
                self.add_to_totals(&key, &member);
            }
            self.groups.entry(key).or_default().push(member);
        }
    }

    fn add_to_totals(&mut self, key: &Key<'a>, member: &Member<'a>) {
        let mut total = Key { is_total: true, ..key.clone() };
        total.scope.retain(|label, _| LabelRole::AlertPlace.includes(label));
        // A proxy serves the requests that it passes on.
        if member.entry.meaning == Meaning::Requests && total.callee.is_some() {
            let own = Key { callee: None, ..total.clone() };
            self.groups.entry(own).or_default().push(member.clone());
        }
        self.groups.entry(total).or_default().push(member.clone());
    }

    fn add_totals_of_all_topics(&mut self) {
        let mut topics: BTreeMap<Key<'a>, Vec<&Vec<Member<'a>>>> = BTreeMap::new();
        for (key, members) in &self.groups {
            if key.is_total && key.messages.is_some() {
                topics.entry(key.without_topic()).or_default().push(members);
            }
        }
        let several = topics.into_iter().filter(|(_, parts)| parts.len() > 1);
        let totals: Vec<(Key<'a>, Vec<Member<'a>>)> = several
            .map(|(key, parts)| (key, parts.into_iter().flatten().cloned().collect()))
            .collect();
        self.groups.extend(totals);
    }

    /// Finds whose series it is, whom it calls, and its topic. `None` for calls to an unknown port of
    /// the same host, which are mostly the exports of telemetry.
    fn place(&mut self, metric: &'a str, member: &mut Member<'a>) -> Option<Key<'a>> {
        let directory = self.directory;
        let entry = Arc::clone(&member.entry);
        let labels = member.labels;
        let mut key = Key {
            service: member.identity.service.clone(),
            callee: None,
            messages: None,
            kind: SignalKind::Other,
            metric,
            measure: Measure::Level,
            scope: member.identity.keep_lasting(&entry, labels, &self.listing.roles),
            is_total: false,
        };
        // Drops labels that name a pod, as a proxy's do for its backends. A value that is also the
        // name of a service stays.
        key.scope
            .retain(|_, value| !self.pods.contains(value.as_str()) || directory.has_service(value));

        let callers = entry.list_peers(&entry.caller, labels);
        let caller = (callers.iter())
            .find_map(|peer| Some((peer.label, directory.find_caller(&peer.service)?)))
            .or_else(|| {
                // A client without metrics of its own gets a row, which its logs can join.
                let peer = callers.first().filter(|_| entry.cluster_wide)?;
                Some((peer.label, peer.service.as_str()))
            });
        if let Some((label, service)) = caller {
            self.separate(metric, label);
            service.clone_into(&mut key.service);
        }
        // An exporter consumes nothing, so an unknown group's topic is just a label.
        if caller.is_some() || callers.is_empty() {
            self.place_messages(&entry, labels, &mut key);
        }

        for peer in entry.list_peers(&entry.callee, labels) {
            let callee = directory.find_callee(&peer, &entry, labels);
            let is_known = directory.has_service(&callee.service);
            if callee.service == member.identity.service || entry.needs_known_callee && !is_known {
                continue;
            }
            self.separate(metric, peer.label);
            if !is_known && (is_loopback(&peer.service) || is_loopback(peer.value)) {
                return None;
            }
            key.scope.remove(peer.label);
            if let Some(instance) = callee.instance {
                member.instance = instance;
                member.is_callee_instance = true;
                if let Some((label, _)) = find_first(labels, PORT_LABELS) {
                    self.separate(metric, label);
                    key.scope.remove(label);
                }
            }
            key.callee = Some(callee.service).filter(|name| *name != key.service);
            break;
        }
        Some(key)
    }

    fn place_messages(&mut self, entry: &Entry, labels: &'a Labels, key: &mut Key<'a>) {
        let mut topic = String::new();
        if let Some(label) = entry.find_topic(labels) {
            self.separate(key.metric, label.name);
            key.scope.remove(label.name);
            topic = self.directory.spell_topic(label.value);
        }
        if entry.meaning == Meaning::Messages || !entry.consumes.is_empty() {
            key.messages = Some(Messages::Consumed { topic });
        } else if !entry.publishes.is_empty() {
            key.messages = Some(Messages::Published { topic });
        }
    }

    /// Many series exist only while they have something to count. They are zero while the rest of
    /// their service is reported.
    fn finish(&self, key: Key<'a>, members: Vec<Member<'a>>) -> Option<Track<'a>> {
        let entry = Arc::clone(&members.first()?.entry);
        let mut values = if entry.is_busy_time(key.metric) {
            combine_busiest(&members)
        } else if key.measure == Measure::Down && entry.cluster_wide {
            combine_reports(&members, entry.meaning)
        } else {
            combine(key.measure, members.iter().map(|member| &member.values))
        };
        let slots = self.grid.find_slots();
        let baseline = values.sums.iter().take(slots.baseline.end);
        let present = baseline.filter(|sum| !sum.is_nan()).count();
        let reporter = members.iter().map(|member| &member.identity.service).min()?;
        let Presence { has_baseline, last, .. } = *self.services.get(reporter)?;
        let is_count = match key.measure {
            // An exporter that cannot reach its cluster omits the series.
            _ if entry.cluster_wide => false,
            Measure::Rate | Measure::Share => true,
            Measure::Down => entry.meaning == Meaning::Alarm,
            Measure::Level => matches!(key.kind, SignalKind::Gauge | SignalKind::Saturation),
            _ => false,
        };
        let is_failure = matches!(key.kind, SignalKind::Errors | SignalKind::Restarts);
        let is_new = is_count && present == 0 && (has_baseline || is_failure);
        let ends = members.iter().filter_map(|member| Some(member.raw.recent.last()?.0));
        let own_last = ends.max().unwrap_or(0);
        // A series that misses less than a third of the window may only be late.
        let has_ended = is_count
            && present as f64 >= LASTING_PART * slots.baseline.len() as f64
            && members.iter().all(|member| !member.raw.is_picked)
            && own_last + self.grid.rate_secs().max((last - self.grid.start) / 3) < last;
        for list in [&mut values.sums, &mut values.counts] {
            for ((slot, at), value) in self.grid.times().enumerate().zip(list) {
                let is_recent = slot >= slots.baseline.end;
                let is_absent = is_new && (!is_recent || at <= own_last)
                    || has_ended && is_recent && (own_last..=last).contains(&at);
                if value.is_nan() && is_absent {
                    *value = 0.0;
                }
            }
        }
        let surroundings = self.surroundings.get(key.metric).cloned().unwrap_or_default();
        let service_end = last;
        Some(Track { key, entry, surroundings, members, values, is_new, has_ended, service_end })
    }
}
