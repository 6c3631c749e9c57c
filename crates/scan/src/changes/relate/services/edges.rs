//! Lists the calls and topics between services, with what was measured on them.
//!
//! Any signal of calls gives an edge from the caller to the callee. A topic gives one from each of its
//! publishers to each of its consumers, with the consumer's figures.
//!
//! For example, `web` publishes to `orders`, which `mail` consumes at 2 messages a second without
//! falling behind. The edge from `web` to `mail` has the text "2/s, no lag". A figure that is over
//! says so, as in "27% of calls failed until 10:02:30".

use super::row::{find_callee, find_consumed_topic, find_published_topic, has_moved};
use crate::changes::measure::score::DETAIL_WEIGHT;
use service_types::changes::{Call, Edge, STANDS_OUT, ServicesView, Signal, SignalKind};
use std::collections::{BTreeMap, BTreeSet};

/// The rate of steady traffic varies by about a quarter from minute to minute.
const CLOSE_RATIO: f64 = 1.25;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Pair<'a> {
    caller: &'a str,
    callee: &'a str,
}

#[derive(Default)]
struct Topic<'a> {
    publishers: BTreeSet<&'a str>,
    /// The signals of each consumer.
    consumers: BTreeMap<&'a str, Vec<&'a Signal>>,
}

fn group_calls(signals: &[Signal]) -> BTreeMap<Pair<'_>, Vec<&Signal>> {
    let mut pairs: BTreeMap<Pair<'_>, Vec<&Signal>> = BTreeMap::new();
    for signal in signals {
        if let Some(callee) = find_callee(signal) {
            pairs.entry(Pair { caller: &signal.service, callee }).or_default().push(signal);
        }
    }
    pairs
}

/// Three times the calls can overload a callee.
fn has_changed(signal: &Signal) -> bool {
    let shift = &signal.shift;
    if signal.kind == SignalKind::Traffic {
        shift.score >= STANDS_OUT * DETAIL_WEIGHT && shift.after > shift.before
    } else {
        signal.stands_out()
    }
}

/// Whether its figure is true of the whole edge.
fn is_of_all_calls(signal: &Signal) -> bool {
    signal.is_total && signal.instance.is_none()
}

/// Finds a changed signal of this kind. Prefers a signal that has not ended, and then a signal that
/// covers all calls.
fn find_changed<'a>(signals: &[&'a Signal], kind: SignalKind) -> Option<&'a Signal> {
    let changed =
        signals.iter().copied().filter(|signal| signal.kind == kind && has_changed(signal));
    changed.min_by_key(|signal| (signal.ended.is_some(), !is_of_all_calls(signal)))
}

fn find_total<'a>(signals: &[&'a Signal], kind: SignalKind) -> Option<&'a Signal> {
    let mut measured = signals.iter().copied().filter(|signal| signal.shift.after.is_some());
    measured.find(|signal| signal.is_total && signal.kind == kind)
}

/// Fills the calls and the edges of the view.
pub(super) fn add_edges(view: &mut ServicesView, signals: &[Signal]) {
    for (Pair { caller, callee }, signals) in group_calls(signals) {
        let mut changed = SignalKind::OVERALL.to_vec();
        changed.retain(|kind| find_changed(&signals, *kind).is_some());
        view.calls.push(Call { caller: caller.to_owned(), callee: callee.to_owned(), changed });

        let mut edge = Edge::default();
        mark_edge(&mut edge, &signals, has_changed);
        // The topic shows where messages go, so their server is drawn only if it is in trouble.
        if edge.stands_out || signals.iter().any(|signal| signal.messages.is_none()) {
            caller.clone_into(&mut edge.from);
            callee.clone_into(&mut edge.to);
            edge.text = describe_calls(&signals);
            view.edges.push(edge);
        }
    }
    view.edges.extend(list_topic_edges(signals));
}

/// Sets whether any of its signals stands out, and whether all that do have ended.
fn mark_edge(edge: &mut Edge, signals: &[&Signal], stands_out: fn(&Signal) -> bool) {
    let changed = || signals.iter().copied().filter(|signal| stands_out(signal));
    edge.stands_out = changed().next().is_some();
    edge.has_ended = edge.stands_out && changed().all(|signal| signal.ended.is_some());
}

fn list_topic_edges(signals: &[Signal]) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (name, mut topic) in group_topics(signals) {
        if topic.publishers.is_empty() {
            topic.publishers.insert("");
        }
        if topic.consumers.is_empty() {
            topic.consumers.insert("", Vec::new());
        }
        for publisher in &topic.publishers {
            for (consumer, signals) in &topic.consumers {
                let mut edge = Edge {
                    from: (*publisher).to_owned(),
                    to: (*consumer).to_owned(),
                    topic: Some(name.to_owned()),
                    text: describe_topic(signals),
                    ..Edge::default()
                };
                mark_edge(&mut edge, signals, Signal::stands_out);
                edges.push(edge);
            }
        }
    }
    edges
}

/// By name, without the signals whose topic is unknown.
fn group_topics(signals: &[Signal]) -> BTreeMap<&str, Topic<'_>> {
    let mut topics: BTreeMap<&str, Topic<'_>> = BTreeMap::new();
    for signal in signals {
        if let Some(name) = find_published_topic(signal) {
            topics.entry(name).or_default().publishers.insert(&signal.service);
        } else if let Some(name) = find_consumed_topic(signal) {
            let consumers = &mut topics.entry(name).or_default().consumers;
            consumers.entry(&signal.service).or_default().push(signal);
        }
    }
    topics.remove("");
    topics
}

/// Such as ` until 10:02:30`; empty if it goes on.
fn write_end(signal: &Signal) -> String {
    signal.ended.map(|at| format!(" until {}", signal.format_time(at))).unwrap_or_default()
}

fn describe_calls(signals: &[&Signal]) -> String {
    let errors = find_changed(signals, SignalKind::Errors);
    let Some(latency) = find_changed(signals, SignalKind::Latency) else {
        return match errors {
            Some(errors) => match find_failed_share(errors) {
                Some(share) => format!("{share} of calls {}", write_failing(errors)),
                None => format!("Some calls {}", write_failing(errors)),
            },
            None => describe_traffic(signals),
        };
    };
    let subject = if is_of_all_calls(latency) { "Calls" } else { "Some calls" };
    let verb = if latency.ended.is_some() { "took" } else { "take" };
    let time = format!("{subject} {verb} {}{}", latency.shift.after_text, write_end(latency));
    let Some(errors) = errors else { return time };
    match find_failed_share(errors) {
        Some(share) if is_of_all_calls(latency) => {
            format!("{time}, {share} {}", write_failing(errors))
        }
        _ => format!("{time}, some {}", write_failing(errors)),
    }
}

/// `None` if the errors are a rate, or a share of some calls only.
fn find_failed_share(errors: &Signal) -> Option<&str> {
    if is_of_all_calls(errors) && errors.is_share { Some(&errors.shift.after_text) } else { None }
}

fn write_failing(errors: &Signal) -> String {
    if errors.ended.is_some() { format!("failed{}", write_end(errors)) } else { "fail".to_owned() }
}

fn describe_traffic(signals: &[&Signal]) -> String {
    let Some(total) = find_total(signals, SignalKind::Traffic) else {
        let stopped = find_changed(signals, SignalKind::Stopped);
        return stopped.map(|stop| format!("Fewer calls{}", write_end(stop))).unwrap_or_default();
    };
    let rate = &total.shift.after_text;
    let after = total.shift.after.unwrap_or(0.0);
    let Some(before) = total.shift.before else {
        return if after > 0.0 { format!("New calls, {rate}") } else { String::new() };
    };
    if after.max(before) <= CLOSE_RATIO * after.min(before) {
        format!("{rate}, as before")
    } else if !has_moved(total) {
        // The baseline varied as much, so neither a change nor its absence is certain.
        format!("{rate}, was {}", total.shift.before_text)
    } else if after > before {
        format!("Calls rose to {rate}{}", write_end(total))
    } else {
        format!("Calls fell to {rate}{}", write_end(total))
    }
}

fn describe_topic(signals: &[&Signal]) -> String {
    let mut parts = Vec::new();
    if let Some(rate) = find_total(signals, SignalKind::Traffic) {
        parts.push(format!("{}{}", rate.shift.after_text, write_end(rate)));
    }
    if let Some(lag) = find_total(signals, SignalKind::Lag) {
        parts.push(if lag.shift.after == Some(0.0) {
            "no lag".to_owned()
        } else {
            format!("lag {}{}", lag.shift.after_text, write_end(lag))
        });
    }
    parts.join(", ")
}
