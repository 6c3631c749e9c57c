//! Writes a lead as one line: its subject, its quantity, and the figures before and after.
//!
//! For example, `cache: Memory in use 60% → 100% of the limit`. The line has no verb, so it claims
//! nothing beyond what was measured.

use crate::changes::find::logs::find_service;
use crate::changes::relate::services::sentences::describe_signal;
use crate::changes::word::log_sentence;
use evidence::time::Window;
use service_types::changes::{Answer, EventKind, OrderOfEvents, PatternLead, Signal, SignalKind};

/// Two metrics show one event within this time of each other.
const SAME_TIME_SECS: i64 = 60;

/// An answer that has the signal as its key, its time, its title, its sentence and its chart.
pub(super) fn quote_signal(signal: &Signal, service: &str) -> Answer {
    let mut answer = Answer::default();
    answer.key.clone_from(&signal.shift.key);
    service.clone_into(&mut answer.service);
    let peers = [&signal.service].into_iter().chain(&signal.instance).chain(&signal.callee);
    answer.objects =
        peers.chain(&signal.qualifiers).filter(|name| *name != service).cloned().collect();
    answer.at = signal.shift.began;
    answer.is_sampled = true;
    answer.sentences.push(describe_signal(signal, service));
    // A comparison of traces has no points.
    answer.chart = (!signal.shift.points.is_empty()).then(|| signal.clone());
    if signal.kind == SignalKind::Down && answer.chart.is_none() {
        // The figures of such an outage count restarted counters, so its sentence says more.
        answer.title = format!("{service}: Gap in its metrics");
    } else {
        answer.figures = write_figures(signal);
        answer.title = format!("{} {}", name_measurement(signal, service), answer.figures);
    }
    answer
}

/// Only the sentence quotes the log, because a title is also posted to the chat.
pub(super) fn quote_pattern(lead: &PatternLead, scanned: Window) -> Answer {
    let service = find_service(lead);
    let mut answer = Answer::default();
    answer.key.clone_from(&lead.key);
    answer.title = service.as_ref().map_or("Logs".to_owned(), |name| format!("{name}: Logs"));
    answer.service = service.unwrap_or_default();
    answer.is_from_logs = true;
    answer.sentences.push(log_sentence::describe(lead, scanned));
    answer
}

/// Such as `mail-2: Queued tasks (outbox)` or `mail: Failed calls (from web)`.
fn name_measurement(signal: &Signal, service: &str) -> String {
    let title = &signal.shift.title;
    let quantity = title.strip_suffix(&format!(" to {service}")).unwrap_or(title);
    let other_callee = signal.callee.as_deref().filter(|callee| *callee != service);
    let mut subject = service;
    let mut qualifiers = signal.qualifiers.clone();
    match signal.instance.as_deref() {
        Some(instance) if other_callee.is_none() && instance.contains(service) => {
            subject = instance
        }
        instance => qualifiers.extend(instance.map(str::to_owned)),
    }
    if let Some(callee) = other_callee.filter(|callee| !title.contains(callee)) {
        qualifiers.push(format!("to {callee}"));
    }
    if signal.service != service {
        let relation = if signal.callee.as_deref() == Some(service) { "from" } else { "seen by" };
        qualifiers.push(format!("{relation} {}", signal.service));
    }
    if qualifiers.is_empty() {
        return format!("{subject}: {quantity}");
    }
    format!("{subject}: {quantity} ({})", qualifiers.join(", "))
}

fn write_figures(signal: &Signal) -> String {
    let shift = &signal.shift;
    let before = if shift.before.is_some() { shift.before_text.as_str() } else { "no data" };
    signal.add_end(&match shift.after {
        Some(_) => format!("{before} → {}{}", shift.after_text, signal.suffix),
        None => format!("{before} → no data"),
    })
}

/// Failed scrapes are found both as a change and as a signal. The change is counted among the others.
pub(super) fn remove_measured_outages(order: &mut OrderOfEvents) {
    let OrderOfEvents { changed, moved, other_changes, .. } = order;
    let is_measured =
        |change: &mut Answer| moved.iter().any(|measured| is_same_outage(change, measured));
    *other_changes += changed.extract_if(.., is_measured).count();
}

fn is_same_outage(change: &Answer, measured: &Answer) -> bool {
    let apart = change.at.zip(measured.at).map(|(one, other)| (one.secs() - other.secs()).abs());
    change.service == measured.service
        && change.change.as_ref().is_some_and(|event| event.kind == EventKind::TargetDown)
        && measured.chart.as_ref().is_some_and(|signal| signal.kind == SignalKind::Down)
        && apart.is_some_and(|secs| secs <= SAME_TIME_SECS)
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;
    use service_types::changes::{Event, MetricShift};

    fn measure(kind: SignalKind, title: &str) -> Signal {
        let shift = MetricShift {
            key: title.to_owned(),
            title: title.to_owned(),
            before: Some(0.0),
            after: Some(1.0),
            before_text: "0".to_owned(),
            after_text: "1".to_owned(),
            began: Some(Micros(0)),
            points: vec![(Micros(0), 1.0)],
            ..MetricShift::default()
        };
        Signal::new("web", kind, shift)
    }

    #[test]
    fn a_line_names_each_service_once() {
        let mut calls = measure(SignalKind::Errors, "Failed calls to db");
        calls.callee = Some("db".to_owned());
        assert_eq!(quote_signal(&calls, "web").title, "web: Failed calls to db 0 → 1");
        calls.instance = Some("db-2".to_owned());
        assert_eq!(quote_signal(&calls, "db").title, "db-2: Failed calls (from web) 0 → 1");
    }

    #[test]
    fn an_outage_that_is_also_a_change_is_listed_once() {
        let outage = quote_signal(&measure(SignalKind::Down, "Failing scrapes"), "web");
        let mut change = outage.clone();
        change.change = Some(Event { kind: EventKind::TargetDown, ..Event::default() });
        let mut order = OrderOfEvents::default();
        order.changed.push(change);
        order.moved.push(outage.clone());
        remove_measured_outages(&mut order);
        assert_eq!(order.list_answers().collect::<Vec<_>>(), [&outage]);
        assert_eq!(order.other_changes, 1);
    }
}
