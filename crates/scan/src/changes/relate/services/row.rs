//! Gathers what is known about each service, and weighs it.
//!
//! A row's *score* is that of its strongest evidence, and decides whether it stands out. Its *weight*
//! adds up the strongest evidence of each kind, and decides its place. What most of its callers see
//! counts as evidence too, since a service that is down reports nothing.
//!
//! For example, errors score 3, two latencies 2 and 1, and a percentile gauge 4. The score is 3, since
//! a percentile cannot lead, and the weight is 3 + 2 + 4.

use super::{Findings, Times};
use crate::changes::find::key::to_key;
use crate::changes::find::{logs, trend};
use crate::changes::measure::score::{DETAIL_WEIGHT, MOVED, weigh_kind};
use evidence::time::Micros;
use service_types::changes::{
    Event, EventKind, Instance, Messages, PatternLead, STANDS_OUT, Signal, SignalKind, Windows,
};
use service_types::explore::{Change, Severity};
use std::collections::{BTreeMap, BTreeSet};

/// Fewer lines can be chance.
const FLOOR_LINES_PER_MINUTE: f64 = 3.0;
/// The score of a stop that only supports other evidence. It applies to a log line that stopped,
/// which a release may have reworded, and to work that a caller no longer asks for.
const SUPPORTING_SCORE: f64 = 1.0;
/// A metric shows a change up to this much later than logs and traces do, so a change that shows
/// this long after the alert may still have come before it.
pub(super) const METRIC_DELAY_SECS: i64 = 60;
/// Onsets that are less than two common scrape intervals apart cannot be put in order.
pub(super) const SAME_TIME_SECS: i64 = 30;
/// What began after the alert is mostly an effect, or a response such as a restart.
const LATE_WEIGHT: f64 = 0.5;

pub(in crate::changes::relate) struct Row<'a> {
    pub name: String,
    pub times: Times,
    /// What it measured, also of its calls. The strongest first, like the other lists.
    pub own: Vec<&'a Signal>,
    /// What others measured of their calls to it.
    pub seen: Vec<&'a Signal>,
    pub patterns: Vec<Pattern<'a>>,
    pub events: Vec<&'a Event>,
    instances: Vec<&'a Instance>,
    evidence: Vec<Evidence>,
}

pub(in crate::changes::relate) struct Pattern<'a> {
    pub lead: &'a PatternLead,
    pub score: f64,
    /// `None` if it is unknown, or if the pattern only became more frequent.
    pub began: Option<Micros>,
    /// Whether it is a new error or a steady line that stopped, which get a row whatever they score.
    pub needs_row: bool,
}

struct Evidence {
    /// `None` for logs.
    kind: Option<SignalKind>,
    score: f64,
    is_late: bool,
}

/// By name.
pub(in crate::changes::relate) struct Rows<'a>(BTreeMap<String, Row<'a>>);

impl<'a> Rows<'a> {
    pub fn gather(findings: &'a Findings, times: Times) -> Self {
        let mut rows = Self(BTreeMap::new());
        let mut signals: Vec<&Signal> = findings.signals.iter().collect();
        signals.sort_by(|left, right| {
            let by_score = right.shift.score.total_cmp(&left.shift.score);
            right.weigh().total_cmp(&left.weigh()).then(by_score)
        });
        for signal in signals {
            rows.add(&signal.service, times).own.push(signal);
            if let Some(callee) = find_callee(signal) {
                rows.add(callee, times).seen.push(signal);
            }
        }
        for lead in &findings.patterns {
            if let Some(pattern) = Pattern::score(lead, times.windows)
                && let Some(name) = logs::find_service(lead)
            {
                rows.add(&name, times).patterns.push(pattern);
            }
        }
        let is_of_service = |event: &&Event| {
            !event.subject.is_empty()
                && !matches!(event.kind, EventKind::Alert | EventKind::Timeline)
        };
        let events: Vec<&Event> = findings.events.iter().filter(is_of_service).collect();
        for event in events.iter().filter(|event| times.is_near(event)) {
            rows.add(&event.subject, times);
        }
        for row in rows.0.values_mut() {
            row.events = events.iter().copied().filter(|event| event.subject == row.name).collect();
            let instances = findings.instances.iter();
            row.instances = instances.filter(|instance| instance.service == row.name).collect();
            row.patterns.sort_by(|left, right| right.score.total_cmp(&left.score));
            logs::prefer_exceptions(&mut row.patterns, |pattern| &pattern.lead.pattern);
            row.evidence = row.list_evidence();
        }
        rows
    }

    fn add(&mut self, name: &str, times: Times) -> &mut Row<'a> {
        self.0.entry(name.to_owned()).or_insert_with(|| Row {
            name: name.to_owned(),
            times,
            own: Vec::new(),
            seen: Vec::new(),
            patterns: Vec::new(),
            events: Vec::new(),
            instances: Vec::new(),
            evidence: Vec::new(),
        })
    }

    pub fn iter(&self) -> impl Iterator<Item = &Row<'a>> {
        self.0.values()
    }

    pub fn get(&self, name: &str) -> Option<&Row<'a>> {
        self.0.get(name)
    }
}

/// The other service whose calls the signal counts or times.
pub(in crate::changes::relate) fn find_callee(signal: &Signal) -> Option<&str> {
    let is_of_calls =
        SignalKind::OVERALL.contains(&signal.kind) || signal.kind == SignalKind::Stopped;
    if is_of_calls { signal.callee.as_deref() } else { None }
}

/// Whether it is described by the window's worst level, rather than as unchanged.
pub(in crate::changes::relate) fn has_moved(signal: &Signal) -> bool {
    signal.shift.score >= MOVED * weigh_kind(signal.kind)
}

pub(in crate::changes::relate) fn has_recovered(signal: &Signal) -> bool {
    signal.ended.is_some()
}

/// The topic is empty if it is unknown, or if the signal covers several.
pub(in crate::changes::relate) fn find_consumed_topic(signal: &Signal) -> Option<&str> {
    match &signal.messages {
        Some(Messages::Consumed { topic }) => Some(topic),
        _ => None,
    }
}

pub(in crate::changes::relate) fn find_published_topic(signal: &Signal) -> Option<&str> {
    match &signal.messages {
        Some(Messages::Published { topic }) => Some(topic),
        _ => None,
    }
}

impl<'a> Row<'a> {
    /// The key that dismisses it.
    pub fn to_key(&self) -> String {
        to_key(&format!("service {}", self.name))
    }

    fn list_evidence(&self) -> Vec<Evidence> {
        let is_late = |began| self.times.is_after_alert(began, METRIC_DELAY_SECS);
        let have_calls_stopped = self.seen.iter().any(|signal| signal.kind == SignalKind::Stopped);
        let mut evidence = Vec::new();
        for Signal { kind, shift, .. } in self.own.iter().copied().chain(self.list_seen_by_most()) {
            let score = match kind {
                SignalKind::Other => continue,
                SignalKind::Stopped if have_calls_stopped => shift.score.min(SUPPORTING_SCORE),
                _ => shift.score,
            };
            evidence.push(Evidence { kind: Some(*kind), score, is_late: is_late(shift.began) });
        }
        for Pattern { score, began, .. } in &self.patterns {
            evidence.push(Evidence { kind: None, score: *score, is_late: is_late(*began) });
        }
        evidence
    }

    /// The errors and latencies that its median caller saw.
    fn list_seen_by_most(&self) -> Vec<&'a Signal> {
        let mut symptoms = self.seen.clone();
        symptoms.retain(|signal| matches!(signal.kind, SignalKind::Errors | SignalKind::Latency));
        let mut callers: Vec<&str> = Vec::new();
        for signal in symptoms.iter().copied() {
            if !callers.contains(&signal.service.as_str()) {
                callers.push(&signal.service);
            }
        }
        let median = callers.get(callers.len() / 2).copied();
        symptoms.retain(|signal| Some(signal.service.as_str()) == median);
        symptoms
    }

    fn list_leading_evidence(&self) -> impl Iterator<Item = &Evidence> {
        self.evidence.iter().filter(|evidence| evidence.kind.is_none_or(SignalKind::can_lead))
    }

    pub fn score(&self) -> f64 {
        self.list_leading_evidence().map(|evidence| evidence.score).fold(0.0, f64::max)
    }

    pub fn stands_out(&self) -> bool {
        self.score() >= STANDS_OUT
    }

    /// Whether it would stand out without what began after the alert.
    pub(crate) fn stood_out_in_time(&self) -> bool {
        self.list_leading_evidence()
            .any(|evidence| evidence.score >= STANDS_OUT && !evidence.is_late)
    }

    pub fn weigh(&self) -> f64 {
        let mut strongest: BTreeMap<Option<SignalKind>, f64> = BTreeMap::new();
        for Evidence { kind, score, is_late } in &self.evidence {
            let weight = if *is_late { LATE_WEIGHT * score } else { *score };
            let kept = strongest.entry(*kind).or_default();
            *kept = kept.max(weight);
        }
        strongest.values().sum()
    }

    /// The service's own measurement of all requests. A caller's measurement takes its place if
    /// there is none, or if only the caller sees trouble: a service that is down counts no errors.
    pub(crate) fn find_request_total(&self, kind: SignalKind) -> Option<&'a Signal> {
        let is_total =
            |signal: &&Signal| signal.is_total && signal.kind == kind && signal.messages.is_none();
        let own = self.own.iter().copied().filter(is_total).find(|signal| signal.callee.is_none());
        let seen = self.seen.iter().copied().find(is_total);
        let is_trouble = kind.is_symptom() && seen.is_some_and(Signal::stands_out);
        if is_trouble && !own.is_some_and(Signal::stands_out) { seen } else { own.or(seen) }
    }

    /// Its measurement of the messages of all topics, or else of the topic that moved most.
    pub(crate) fn find_message_total(&self, kind: SignalKind) -> Option<&'a Signal> {
        let totals = self.own.iter().copied().filter(|signal| {
            signal.is_total && signal.kind == kind && find_consumed_topic(signal).is_some()
        });
        totals.min_by_key(|signal| find_consumed_topic(signal) != Some(""))
    }

    /// The one instance that went down no later than the service's other symptoms began, and stayed
    /// down. Its peers then fail or fall behind for lack of it.
    pub(crate) fn find_lost_instance(&self) -> Option<&'a str> {
        let symptoms = self.own.iter().copied().filter(|signal| signal.kind.is_symptom());
        let leads = symptoms.filter(|signal| signal.stands_out());
        let first = leads.clone().filter_map(|signal| signal.shift.began).min()?;
        let latest = first.plus_secs(SAME_TIME_SECS);
        let mut lost = leads.filter(|signal| signal.kind == SignalKind::Down).map(|signal| {
            let is_first = signal.shift.began.is_some_and(|began| began <= latest);
            let is_own = signal.callee.is_none() && !signal.have_peers_moved;
            signal.instance.as_deref().filter(|_| is_first && is_own && !has_recovered(signal))
        });
        let instance = lost.next()??;
        lost.all(|other| other == Some(instance)).then_some(instance)
    }

    /// The named topics that `find_topic` gives for its signals.
    pub(crate) fn list_topics(&self, find_topic: fn(&Signal) -> Option<&str>) -> BTreeSet<&'a str> {
        let topics = self.own.iter().copied().filter_map(find_topic);
        topics.filter(|topic| !topic.is_empty()).collect()
    }

    /// The last change that may have preceded the impact. One that somebody made says more than a
    /// restart, which may be an effect.
    pub(crate) fn find_preceding_change(&self) -> Option<&'a Event> {
        use EventKind::{
            Announcement, Drain, Eviction, NodeFailure, ProcessExit, Scaling, Setting,
        };
        use EventKind::{Deploy, JobStart, JobUnfinished, OomKill, Reload, Restart, Rollout};
        let preceding =
            || self.events.iter().copied().filter(|event| self.times.may_precede(event));
        let find_last = |kinds: &[EventKind]| {
            preceding().filter(|event| kinds.contains(&event.kind)).max_by_key(|event| event.at)
        };
        find_last(&[Deploy, Rollout, Announcement, Setting, Reload, Drain, NodeFailure]).or_else(
            || {
                find_last(&[
                    Scaling,
                    JobStart,
                    JobUnfinished,
                    OomKill,
                    ProcessExit,
                    Restart,
                    Eviction,
                ])
            },
        )
    }

    /// Each instance once, although metrics and traces may both know it.
    pub(crate) fn list_instances(&self, differing: Option<&str>) -> Vec<Instance> {
        let mut merged: BTreeMap<&str, Instance> = BTreeMap::new();
        for instance in self.instances.iter().copied() {
            let kept = merged.entry(&instance.name).or_insert_with(|| instance.clone());
            if kept.version.is_empty() {
                kept.version.clone_from(&instance.version);
            }
            kept.differs = differing == Some(instance.name.as_str());
        }
        merged.into_values().collect()
    }
}

impl<'a> Pattern<'a> {
    /// `None` unless it is a new or grown error or warning, or a steady line that stopped.
    fn score(lead: &'a PatternLead, windows: Windows) -> Option<Self> {
        let pattern = &lead.pattern;
        if trend::has_stopped(lead, windows) {
            let began = pattern.current.last;
            return Some(Self { lead, score: SUPPORTING_SCORE, began, needs_row: true });
        }
        let weight = match pattern.severity {
            Severity::Error => 1.0,
            Severity::Warn => DETAIL_WEIGHT,
            _ => return None,
        };
        let change = pattern.change?;
        if !matches!(change, Change::New | Change::PossiblyNew | Change::Grown | Change::Rare) {
            return None;
        }
        let is_new = pattern.baseline.count == 0;
        let is_new_error = is_new && pattern.severity == Severity::Error;
        let mut score = weight * count_doublings(lead, windows);
        // The explorer has found it too frequent to be chance, and absent from the whole baseline.
        if is_new_error && change == Change::New {
            score = score.max(STANDS_OUT);
        }
        let began = if is_new { pattern.current.first } else { None };
        Some(Self { lead, score, began, needs_row: is_new_error })
    }
}

/// A new pattern's rate is that of the time in which it occurred. Any other is averaged over the window
/// as it is over the baseline, so that the same bursts in both are no change.
fn count_doublings(lead: &PatternLead, Windows { baseline, incident }: Windows) -> f64 {
    let pattern = &lead.pattern;
    let per_minute = |count: u64, secs: i64| 60.0 * count as f64 / secs.max(60) as f64;
    let secs = match pattern.current.first.zip(pattern.current.last) {
        // The first line may be long before the time that is counted.
        Some((first, last)) if pattern.baseline.count == 0 => {
            last.secs() - first.max(lead.find_start(incident)).secs()
        }
        _ => incident.secs(),
    };
    let now = per_minute(pattern.current.count, secs);
    let usual = per_minute(pattern.baseline.count, baseline.secs());
    let slack = FLOOR_LINES_PER_MINUTE + usual;
    ((now + slack) / (usual + slack)).log2().max(0.0)
}
