//! Makes one row per service from the signals, changes and log patterns of all scans.

use super::score::{DETAIL_WEIGHT, MOVED};
use super::view::to_key;
use api::changes::{
    Call, Event, EventKind, PatternLead, STANDS_OUT, Service, ServiceState, ServicesView, Signal,
    SignalKind, Windows,
};
use api::explore::{Change, PatternRow, Severity};
use evidence::telemetry::normalize_service;
use std::collections::BTreeMap;

/// A change this long before the window is near its onset.
const NEAR_SECS: i64 = 900;
/// If anything stands out, so many services are listed if they moved at all.
const FIRST_SERVICES: usize = 3;
/// A signal that scores less is not listed.
const MIN_SCORE: f64 = MOVED * DETAIL_WEIGHT;
const FLOOR_LINES_PER_MINUTE: f64 = 3.0;
/// How far along a chain of calls a callee precedes its callers.
const MAX_CALL_DEPTH: usize = 4;

/// The row of each service, by name.
#[derive(Default)]
struct Rows(BTreeMap<String, Service>);

impl Rows {
    fn get(&mut self, name: &str) -> &mut Service {
        self.0.entry(name.to_owned()).or_insert_with(|| {
            let mut service = Service::default();
            (service.key, service.name) = (to_key(&format!("service {name}")), name.to_owned());
            service
        })
    }

    fn raise(&mut self, name: &str, score: f64) {
        let service = self.get(name);
        service.score = service.score.max(score);
    }

    /// The first signal for a column keeps it, unless only a caller sees trouble: a service that is
    /// down counts no errors.
    fn add_total(&mut self, name: &str, signal: &Signal) {
        let columns = SignalKind::OVERALL.into_iter().zip(&mut self.get(name).overall);
        for (_, slot) in columns.filter(|(kind, _)| *kind == signal.kind) {
            let is_seen = signal.service != name && signal.kind.is_symptom() && signal.stands_out();
            if slot.as_ref().is_none_or(|kept| is_seen && !kept.stands_out()) {
                *slot = Some(signal.clone());
            }
        }
    }
}

/// `events` has the most relevant first. `has_series` says whether a single series is a lead.
pub(super) fn build(
    mut signals: Vec<Signal>,
    events: Vec<Event>,
    patterns: &[PatternLead],
    has_series: bool,
    windows: Windows,
) -> ServicesView {
    let mut rows = Rows::default();
    for signal in &signals {
        rows.raise(&signal.service, signal.weigh());
        if signal.is_total && signal.callee.is_none() {
            rows.add_total(&signal.service, signal);
        }
    }
    signals.sort_by(|left, right| {
        right.weigh().total_cmp(&left.weigh()).then(right.shift.score.total_cmp(&left.shift.score))
    });
    let calls = add_calls(&signals, &mut rows);
    for signal in signals.into_iter().filter(|it| it.shift.score >= MIN_SCORE) {
        // Several metrics may count the same requests.
        let repeats = |other: &Signal| {
            (other.kind, &other.callee, &other.shift.scope, other.shift.before, other.shift.after)
                == (
                    signal.kind,
                    &signal.callee,
                    &signal.shift.scope,
                    signal.shift.before,
                    signal.shift.after,
                )
        };
        let listed = &mut rows.get(&signal.service).signals;
        if !listed.iter().any(repeats) {
            listed.push(signal);
        }
    }
    for lead in patterns {
        let Some(score) = score_pattern(&lead.pattern, windows) else { continue };
        // A pattern counts for its most frequent service.
        if let Some(name) = lead.pattern.services.first().map(|name| normalize_service(name)) {
            rows.raise(&name, score);
            rows.get(&name).patterns.push(lead.key.clone());
        }
    }
    let is_own = |event: &Event| !matches!(event.kind, EventKind::Alert | EventKind::Timeline);
    let near = windows.incident.start.plus_secs(-NEAR_SECS);
    for event in events.iter().filter(|it| is_own(it)) {
        if event.at >= near || event.kind == EventKind::JobUnfinished {
            rows.get(&event.subject).state = ServiceState::Changed;
        }
    }
    let mut view = ServicesView::default();
    view.services = order(rows, &calls, has_series);
    for event in events {
        let is_listed =
            |it: &&mut Service| it.name == event.subject && it.state != ServiceState::Unchanged;
        match view.services.iter_mut().find(is_listed).filter(|_| is_own(&event)) {
            Some(service) => service.events.push(event),
            None => view.events.push(event),
        }
    }
    for service in &mut view.services {
        service.events.sort_by_key(|event| event.at);
        let mut kinds = Vec::new();
        let (mut first, mut rest): (Vec<Signal>, Vec<Signal>) =
            std::mem::take(&mut service.signals).into_iter().partition(|it| {
                let is_first = it.kind != SignalKind::Other && !kinds.contains(&it.kind);
                kinds.push(it.kind);
                is_first
            });
        first.append(&mut rest);
        service.signals = first;
    }
    view.calls = calls;
    view
}

/// What most of its callers see counts for a callee, even if it reports nothing itself.
fn add_calls(signals: &[Signal], rows: &mut Rows) -> Vec<Call> {
    let mut pairs: BTreeMap<(&str, &str), Vec<&Signal>> = BTreeMap::new();
    for signal in signals.iter().filter(|it| SignalKind::OVERALL.contains(&it.kind)) {
        let Some(callee) = &signal.callee else { continue };
        pairs.entry((&signal.service, callee)).or_default().push(signal);
        if signal.is_total {
            rows.add_total(callee, signal);
        }
    }
    let (mut calls, mut seen) = (Vec::new(), BTreeMap::<&str, Vec<f64>>::new());
    for ((caller, callee), signals) in pairs {
        let stands_out = |kind: &SignalKind| {
            signals.iter().any(|it| match it.kind {
                // Three times the calls can overload a callee.
                SignalKind::Traffic => {
                    it.kind == *kind
                        && it.shift.score >= STANDS_OUT * DETAIL_WEIGHT
                        && it.shift.after > it.shift.before
                }
                _ => it.kind == *kind && it.stands_out(),
            })
        };
        let changed: Vec<SignalKind> = SignalKind::OVERALL.into_iter().filter(stands_out).collect();
        let worst = signals.iter().find(|it| it.kind.is_symptom());
        seen.entry(callee).or_default().extend(worst.map(|it| it.weigh()));
        calls.push(Call { caller: caller.to_owned(), callee: callee.to_owned(), changed });
    }
    for (callee, mut scores) in seen {
        scores.sort_by(f64::total_cmp);
        rows.raise(callee, scores.get(scores.len().saturating_sub(1) / 2).copied().unwrap_or(0.0));
    }
    calls
}

/// `None` unless it is a new or grown error or warning.
fn score_pattern(pattern: &PatternRow, windows: Windows) -> Option<f64> {
    let weight = match pattern.severity {
        Severity::Error => 1.0,
        Severity::Warn => DETAIL_WEIGHT,
        _ => return None,
    };
    pattern.change.filter(|it| {
        matches!(it, Change::New | Change::PossiblyNew | Change::Grown | Change::Rare)
    })?;
    let per_minute = |count: u64, secs: i64| 60.0 * count as f64 / secs.max(60) as f64;
    let span = pattern
        .current
        .first
        .zip(pattern.current.last)
        .map(|(first, last)| last.secs() - first.secs());
    let now = per_minute(pattern.current.count, span.unwrap_or(windows.incident.secs()));
    let usual = per_minute(pattern.baseline.count, windows.baseline.secs());
    let slack = FLOOR_LINES_PER_MINUTE + usual;
    Some(weight * ((now + slack) / (usual + slack)).log2().max(0.0))
}

/// Of two services that stand out, a callee whose calls fail or slow down precedes its caller,
/// unless those calls multiplied. This is an order of checking, and says nothing about causes.
fn order(Rows(rows): Rows, calls: &[Call], has_series: bool) -> Vec<Service> {
    let own: BTreeMap<String, f64> =
        rows.iter().map(|(name, it)| (name.clone(), it.score)).collect();
    let stands_out = |name: &String| own.get(name).is_some_and(|score| *score >= STANDS_OUT);
    let linked = calls
        .iter()
        .filter(|it| stands_out(&it.caller) && stands_out(&it.callee) && !it.changed.is_empty());
    let pairs: Vec<(&String, &String)> = linked
        .map(|it| {
            if it.changed.contains(&SignalKind::Traffic) {
                (&it.caller, &it.callee)
            } else {
                (&it.callee, &it.caller)
            }
        })
        .collect();
    let mut weights = own.clone();
    for _ in 0..MAX_CALL_DEPTH {
        let weigh = |(name, score): (&String, &f64)| {
            let followers = pairs.iter().filter(|(first, _)| *first == name);
            let carried = followers
                .filter_map(|(_, second)| weights.get(*second))
                .fold(0.0, |most: f64, it| most.max(*it));
            (name.clone(), score + carried)
        };
        weights = own.iter().map(weigh).collect();
    }
    let weigh = |service: &Service| weights.get(&service.name).copied().unwrap_or(0.0);
    let mut services: Vec<Service> = rows.into_values().collect();
    services.sort_by(|left, right| weigh(right).total_cmp(&weigh(left)));
    let is_quiet = !has_series && services.iter().all(|it| it.score < STANDS_OUT);
    for (position, service) in services.iter_mut().enumerate() {
        if service.score >= STANDS_OUT {
            service.state = ServiceState::StandsOut;
        } else if !is_quiet && position < FIRST_SERVICES && service.score >= MIN_SCORE {
            service.state = ServiceState::Moved;
        }
    }
    services.sort_by_key(|service| service.state);
    services
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::changes::MetricShift;
    use evidence::time::{Micros, Window};

    fn signal(service: &str, callee: Option<&str>, score: f64) -> Signal {
        let mut signal = Signal::new(
            service,
            SignalKind::Errors,
            MetricShift { score, ..MetricShift::default() },
        );
        (signal.callee, signal.is_total) = (callee.map(str::to_owned), true);
        signal
    }

    fn list(signals: Vec<Signal>, deploys: &[(&str, i64)]) -> Vec<(String, ServiceState)> {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 300) };
        let deploy = |&(name, at): &(&str, i64)| Event {
            kind: EventKind::Deploy,
            at: Micros::from_secs(at),
            subject: name.to_owned(),
            ..Event::default()
        };
        let windows = Windows { baseline: window(9_000), incident: window(10_000) };
        let view = build(signals, deploys.iter().map(deploy).collect(), &[], false, windows);
        view.services.into_iter().map(|it| (it.name, it.state)).collect()
    }

    #[test]
    fn a_third_party_that_its_caller_sees_fail_precedes_that_caller() {
        let signals = vec![
            signal("web", None, 4.0),
            signal("web", Some("bank"), 2.0),
            signal("mail", None, 0.0),
        ];
        let expected = [
            ("bank", ServiceState::StandsOut),
            ("web", ServiceState::StandsOut),
            ("mail", ServiceState::Unchanged),
        ];
        assert_eq!(list(signals, &[]), expected.map(|(name, state)| (name.to_owned(), state)));
    }

    #[test]
    fn without_a_symptom_only_a_recent_change_lists_a_service() {
        let signals = vec![signal("web", None, 1.0), signal("mail", None, 0.0)];
        let expected = [("mail", ServiceState::Changed), ("web", ServiceState::Unchanged)];
        assert_eq!(
            list(signals, &[("mail", 9_950), ("web", 100)]),
            expected.map(|(name, state)| (name.to_owned(), state))
        );
    }
}
