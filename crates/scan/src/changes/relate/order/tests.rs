use super::*;
use crate::changes::relate::build;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::changes::EventKind::{Deploy, Limit, Restart, Setting};
use service_types::changes::SignalKind::{Errors, Saturation};
use service_types::changes::{
    EventKind, Group, MetricShift, Signal, SignalKind, StartKind, Windows,
};
use service_types::explore::{Change, PatternRow, Severity, Tally};

fn at(secs: i64) -> Micros {
    Micros::from_secs(100_000 + secs)
}

/// A total that stands out from `secs` after the onset.
fn rise(service: &str, kind: SignalKind, secs: i64) -> Signal {
    let shift = MetricShift {
        key: format!("{service} {kind:?}"),
        title: format!("{kind:?}"),
        before: Some(0.5),
        after: Some(1.0),
        before_text: "50%".to_owned(),
        after_text: "100%".to_owned(),
        began: Some(at(secs)),
        score: 3.0,
        points: vec![(at(secs), 0.6), (at(secs + 40), 1.0)],
        ..MetricShift::default()
    };
    let mut signal = Signal::new(service, kind, shift);
    signal.text = format!("{kind:?} of {service} rose");
    signal.is_total = true;
    signal.is_share = kind == Saturation;
    signal
}

fn call(callee: &str, mut signal: Signal) -> Signal {
    signal.shift.key = format!("{} to {callee}", signal.shift.key);
    signal.callee = Some(callee.to_owned());
    signal
}

fn change(kind: EventKind, subject: &str, secs: i64) -> Event {
    let title = format!("{subject} {kind:?}");
    Event { kind, at: at(secs), subject: subject.to_owned(), title, ..Event::default() }
}

fn deploy_all(deploys: &[(&str, i64)]) -> Vec<Event> {
    deploys.iter().map(|(service, secs)| change(Deploy, service, *secs)).collect()
}

/// A notice that the baseline lacks, with lines from `secs` after the onset to the end of the window.
fn log(service: &str, count: u64, secs: i64) -> PatternLead {
    let pattern = PatternRow {
        template: format!("message {count}"),
        severity: Severity::Info,
        services: vec![service.to_owned()],
        current: Tally { count, is_estimate: false, first: Some(at(secs)), last: Some(at(299)) },
        change: Some(Change::New),
        ..PatternRow::default()
    };
    PatternLead { key: format!("{service} {count}"), evidence: EvidenceId(1), pattern }
}

/// What the scans found after an alert about `cart`.
#[derive(Default)]
struct Case {
    signals: Vec<Signal>,
    events: Vec<Event>,
    patterns: Vec<PatternLead>,
    origin: Option<Origin>,
    dismissed: Vec<String>,
    lacks_alert: bool,
}

impl Case {
    fn list(self) -> OrderOfEvents {
        let Self { signals, events, patterns, origin, dismissed, lacks_alert } = self;
        let incident = Window { start: at(0), end: at(300) };
        let windows = Windows { baseline: Window { start: at(-420), end: at(-120) }, incident };
        let mut times = Times::new(windows, Some(at(0)), Some(at(120)));
        times.is_estimated = !lacks_alert;
        let mut labels = BTreeMap::from([("service".to_owned(), "cart".to_owned())]);
        labels.retain(|_, _| !lacks_alert);
        let is_dismissed = |key: &str| dismissed.iter().any(|other| other == key);
        let viewpoint =
            Viewpoint { labels: &labels, is_dismissed: &is_dismissed, origin: origin.as_ref() };
        let findings = Findings {
            signals,
            events,
            patterns: patterns.clone(),
            instances: Vec::new(),
            has_series: false,
        };
        let mut view = build(findings, times, viewpoint);
        finish(&mut view, &patterns, incident, &is_dismissed);
        view.order
    }
}

fn name(order: &OrderOfEvents, group: Group) -> Vec<&str> {
    order.list_group(group).into_iter().map(|answer| answer.service.as_str()).collect()
}

#[test]
fn a_full_list_has_the_latest_changes_and_the_earliest_leads_and_the_logs_yield() {
    let starts = [("web", 30), ("cache", -60), ("cart", 0), ("db", -20)];
    let order = Case {
        signals: starts.map(|(service, secs)| rise(service, Saturation, secs)).to_vec(),
        events: deploy_all(&[("cart", -900), ("a", -50), ("b", -40), ("c", -30), ("late", 60)]),
        patterns: vec![log("web", 900, 30), log("db", 5, 2), log("cart", 70, 10)],
        ..Case::default()
    }
    .list();
    assert_eq!(name(&order, Group::Changes), ["a", "b", "c"]);
    assert_eq!(order.other_changes, 2);
    assert_eq!(name(&order, Group::Logs), ["db", "cart"]);
    assert_eq!(name(&order, Group::Metrics), ["cache", "db", "cart"]);
    assert!(order.failing.is_empty() && order.passing_on.is_empty());
}

#[test]
fn three_recent_commits_have_their_own_places_and_those_that_name_the_alert_come_first() {
    let commit = |subject: &str, files: &str, secs| Event {
        title: format!("Commit to code: {subject}"),
        detail: files.to_owned(),
        ..change(EventKind::Commit, "", secs)
    };
    let mut events = deploy_all(&[("a", -50), ("b", -40), ("c", -30)]);
    events.extend([
        commit("Tune cart", "", -3_000),
        commit("Drain cart", "", -600),
        commit("Lower a limit", "apps/cart.yaml", -500),
        commit("Rename carton", "", -20),
        commit("Fix a typo", "", -10),
    ]);
    let patterns = vec![log("web", 900, 30), log("db", 5, 2), log("cart", 70, 10)];
    let order = Case { events, patterns, ..Case::default() }.list();
    let times: Vec<_> = order.changed.iter().filter_map(|answer| answer.at).collect();
    assert_eq!(times, [-600, -500, -50, -40, -30, -10].map(at));
    assert_eq!(order.other_changes, 2);
    assert_eq!(name(&order, Group::Logs).len(), 3);
}

#[test]
fn a_second_measurement_of_a_service_takes_only_a_free_place() {
    let list = |others: &[&str]| {
        let mut signals = vec![rise("cart", Errors, 0), rise("cart", Saturation, 5)];
        signals.extend(others.iter().map(|service| rise(service, Errors, 60)));
        name(&Case { signals, ..Case::default() }.list(), Group::Metrics).join(" ")
    };
    assert_eq!(list(&["web"]), "cart cart web");
    assert_eq!(list(&["db", "web"]), "cart db web");
}

#[test]
fn a_call_is_listed_for_only_one_of_its_ends() {
    let signals = vec![call("cart", rise("web", Errors, 0))];
    assert_eq!(Case { signals, ..Case::default() }.list().moved.len(), 1);
}

#[test]
fn a_service_has_its_largest_pattern_that_the_baseline_lacks() {
    let mut grown = log("db", 800, 0);
    grown.pattern.baseline.count = 1;
    let patterns = vec![log("db", 6, 0), log("db", 40, 20), grown, log("web", 4, 0)];
    let order = Case { patterns, ..Case::default() }.list();
    assert_eq!(order.moved.iter().map(|answer| &answer.key).collect::<Vec<_>>(), ["db 40"]);
}

#[test]
fn a_stray_line_does_not_date_the_burst() {
    let mut burst = log("db", 57, -780);
    burst.pattern.trend = vec![0, 0, 30, 27, 0, 0, 0, 0, 0, 0];
    let order = Case { patterns: vec![burst, log("web", 9, -10)], ..Case::default() }.list();
    let times: Vec<_> = order.moved.iter().map(|one| (one.at, one.may_be_earlier())).collect();
    assert_eq!(times, [(Some(at(-10)), false), (Some(at(90)), true)]);
}

#[test]
fn a_rare_error_takes_only_a_free_line_and_only_beside_other_trouble() {
    let list = |frequent: &[&str]| {
        let mut error = log("disk", 1, -5);
        error.pattern.severity = Severity::Error;
        error.pattern.change = Some(Change::Rare);
        let patterns = frequent.iter().map(|name| log(name, 50, 0)).chain([error]).collect();
        Case { patterns, ..Case::default() }.list()
    };
    assert_eq!(name(&list(&["a", "b"]), Group::Logs), ["disk", "a", "b"]);
    assert_eq!(name(&list(&["a", "b", "c"]), Group::Logs), ["a", "b", "c"]);
    assert!(list(&[]).is_empty());
}

#[test]
fn a_release_that_was_rolled_back_says_so() {
    let release = |before: &str, after: &str, secs| Event {
        before: before.to_owned(),
        after: after.to_owned(),
        ..change(Deploy, "cart", secs)
    };
    let events = vec![release("1", "2", -60), release("2", "1", 200)];
    let order = Case { events, ..Case::default() }.list();
    assert_eq!(order.changed[0].sentences[0].text, "Rolled back at 03:50:00");
}

#[test]
fn a_setting_names_its_service_and_is_no_change_as_that_restarts() {
    let list = |secs| {
        let setting = Event { title: "Pool set to 9".to_owned(), ..change(Setting, "db", secs) };
        let events = vec![setting, change(Restart, "db", -30)];
        let order = Case { events, ..Case::default() }.list();
        order.changed.into_iter().map(|answer| answer.title).collect::<Vec<_>>()
    };
    assert_eq!(list(-60), ["db: Pool set to 9", "db Restart"]);
    assert_eq!(list(-29), ["db Restart"]);
}

#[test]
fn three_more_places_go_to_the_changes_around_the_start_of_a_climb() {
    let mut earlier = deploy_all(&[("a", -70_000), ("b", -52_000), ("c", -47_000)]);
    earlier.push(change(Limit, "cart", -90_000));
    let origin = Origin { start: Start::new(StartKind::Climb, at(-50_000)), events: earlier };
    let events = deploy_all(&[("search", -70), ("mail", -65), ("web", -20)]);
    let order = Case { events, origin: Some(origin), ..Case::default() }.list();
    assert_eq!(name(&order, Group::Changes), ["cart", "b", "c", "search", "mail", "web"]);
    let timings = [0, 2, 4].map(|index| order.describe_timing(&order.changed[index]).unwrap());
    assert_eq!(
        timings,
        ["11 h before the trend", "near the start of the trend", "1 min before impact"]
    );
}

#[test]
fn a_change_after_a_chosen_onset_is_listed_if_it_precedes_every_lead() {
    let events = deploy_all(&[("cart", 50), ("mail", 90)]);
    let signals = vec![rise("cart", Errors, 60)];
    let order = Case { signals, events, lacks_alert: true, ..Case::default() }.list();
    assert_eq!(name(&order, Group::Changes), ["cart"]);
}

#[test]
fn a_dismissed_lead_gives_its_place_to_the_next() {
    let events = deploy_all(&[("a", -50), ("b", -40), ("c", -30), ("d", -20)]);
    let dismissed = vec![events[3].to_key(), "db 40".to_owned()];
    let patterns = vec![log("db", 6, 0), log("db", 40, 20)];
    let order = Case { events, patterns, dismissed, ..Case::default() }.list();
    assert_eq!(name(&order, Group::Changes), ["a", "b", "c"]);
    assert_eq!(order.moved[0].key, "db 6");
}

#[test]
fn a_quiet_window_lists_changes_only_after_an_alert() {
    let list = |lacks_alert| {
        Case { events: deploy_all(&[("cart", -20)]), lacks_alert, ..Case::default() }.list()
    };
    assert!(list(true).is_empty());
    assert!(list(false).has_only_changes());
}
