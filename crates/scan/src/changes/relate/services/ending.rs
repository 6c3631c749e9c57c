//! Reads from the points of a signal what its two figures leave out: that it has ended, or that the
//! peers of its instance had the same trouble.
//!
//! For example, 35% of the calls to `db-02` fail from 10:01 to 10:02, and 37% of those to `db-01` did
//! just before. The typical share of `db-01` is still 0%, but "35% vs 0%" would single out `db-02`.
//! So the signal loses that comparison, and its sentence names `db-01` and ends with "until 10:02".

use super::row::has_moved;
use evidence::query::promql::{measure_lookback, parse};
use evidence::time::Micros;
use service_types::changes::{Event, EventKind, MetricShift, Signal, SignalKind};

/// What is left of a change once it is over, allowing for noise.
const RECOVERED_SHARE: f64 = 0.05;
/// The peers have the same trouble if they rose by at least this fraction of the instance's rise.
const PEER_SHARE: f64 = 0.5;

/// The metric that is 0 while an instance does not answer scrapes.
const SCRAPE_METRIC: &str = "up";
/// A query can go on counting a series for this long after its last sample.
const LOOKBACK_SECS: i64 = 300;

pub(super) fn add_endings(signals: &mut [Signal], events: &[Event], baseline_end: Micros) {
    let outages: Vec<Signal> = signals.iter().filter(|signal| is_outage(signal)).cloned().collect();
    for signal in signals {
        add_ending(signal, &outages, events, baseline_end);
    }
}

fn is_outage(signal: &Signal) -> bool {
    signal.kind == SignalKind::Down && signal.shift.name == SCRAPE_METRIC && has_moved(signal)
}

/// A service's figures look normal once its failing instance is no longer scraped. So an end counts
/// only from when the instances that measure the signal answer again.
fn find_end(signal: &Signal, outages: &[Signal], events: &[Event]) -> Option<Micros> {
    let mut end = allow_for_range(signal, find_recovery(signal, events)?);
    for outage in outages.iter().filter(|outage| outage.service == signal.service) {
        let is_of_other_instance = signal.callee.is_none()
            && signal.instance.is_some()
            && outage.instance.is_some()
            && signal.instance != outage.instance;
        let points = &outage.shift.points;
        let at_end = points.iter().find(|(at, _)| *at >= end).or(points.last());
        if !is_of_other_instance && at_end.is_some_and(|(_, down)| *down > 0.0) {
            end = end.max(find_recovery(outage, events)?);
        }
    }
    Some(end)
}

/// Failures and slow requests show in a rate until its range has passed them, so they ended earlier.
fn allow_for_range(signal: &Signal, normal_from: Micros) -> Micros {
    let is_of_requests = matches!(signal.kind, SignalKind::Errors | SignalKind::Latency);
    let query = parse(&signal.shift.query).ok().filter(|_| is_of_requests);
    let range_secs = query.and_then(|query| i64::try_from(measure_lookback(&query).as_secs()).ok());
    let times = signal.shift.points.iter().map(|(at, _)| *at);
    let step_secs =
        times.rev().find(|at| *at < normal_from).map_or(0, |at| normal_from.secs() - at.secs());
    // The end lies within a step, and the later time claims less.
    let end = normal_from.plus_secs((step_secs - range_secs.unwrap_or(0)).min(0));
    if signal.shift.began < Some(end) { end } else { normal_from }
}

fn add_ending(signal: &mut Signal, outages: &[Signal], events: &[Event], baseline_end: Micros) {
    if !has_moved(signal) {
        return;
    }
    signal.ended = find_end(signal, outages, events);
    if let Some(peers) = &signal.peers
        && have_peers_moved(signal, peers, baseline_end)
    {
        signal.text = format!("{} ({} too)", signal.text, peers.scope);
        signal.have_peers_moved = true;
        signal.peers = None;
    }
}

/// A series of errors often exists only from the first one on, so its absence counts as zero.
fn find_usual(kind: SignalKind, shift: &MetricShift) -> Option<f64> {
    if kind == SignalKind::Errors { shift.before.or(Some(0.0)) } else { shift.before }
}

/// The time from which it stays nearly at its usual level, or on the other side of it.
fn find_recovery(signal: &Signal, events: &[Event]) -> Option<Micros> {
    let usual = find_usual(signal.kind, &signal.shift)?;
    let change = signal.shift.after? - usual;
    if !change.is_normal() {
        return None;
    }
    let latest_first = signal.shift.points.iter().rev();
    let (at, _) =
        latest_first.take_while(|(_, value)| (value - usual) / change < RECOVERED_SHARE).last()?;
    if ends_with_lost_instance(signal, *at, events) { None } else { Some(*at) }
}

/// Whether an instance left service discovery just before `end`, and none replaced it. Its series
/// then drop out of the signal's query, which says nothing about a recovery.
fn ends_with_lost_instance(signal: &Signal, end: Micros, events: &[Event]) -> bool {
    if !matches!(signal.kind, SignalKind::Down | SignalKind::Errors | SignalKind::Latency) {
        return false;
    }
    let list = |kind: EventKind| {
        events.iter().filter(move |event| event.kind == kind && event.subject == signal.service)
    };
    let last_moved = signal.shift.points.iter().map(|(at, _)| *at).rfind(|at| *at < end);
    let from = last_moved.unwrap_or(end).plus_secs(-LOOKBACK_SECS);
    // An instance that left before the trouble began did not have it.
    let from = signal.shift.began.map_or(from, |began| began.max(from));
    let instance = signal.instance.as_deref().filter(|_| signal.callee.is_none());
    list(EventKind::TargetVanished).any(|loss| {
        let earliest = loss.at.plus_secs(-loss.uncertainty_secs);
        let is_own = instance.is_none_or(|name| loss.detail.split(", ").any(|lost| lost == name));
        let is_replaced = list(EventKind::TargetAppeared).any(|gain| gain.at >= from);
        (from..=end).contains(&earliest) && is_own && !is_replaced
    })
}

fn have_peers_moved(signal: &Signal, peers: &MetricShift, baseline_end: Micros) -> bool {
    // The work of many peers together varies by more than one instance does at all.
    if !signal.kind.is_symptom() || signal.kind == SignalKind::Stopped {
        return false;
    }
    let Some(worst) = signal.shift.after else { return false };
    let rise = worst - signal.shift.before.unwrap_or(0.0);
    let Some(usual) = find_usual(signal.kind, peers) else { return false };
    let mut recent = peers.points.iter().filter(|(at, _)| *at > baseline_end);
    rise > 0.0 && recent.any(|(_, value)| value - usual >= PEER_SHARE * rise)
}
