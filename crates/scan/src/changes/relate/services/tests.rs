use super::*;
use crate::changes::relate::{Viewpoint, build};
use evidence::display::format_percent;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use service_types::changes::SignalKind::{
    Cpu, Errors, Gauge, Latency, Percentile, Saturation, Stopped, Traffic,
};
use service_types::changes::{ChangesView, EventKind, Messages, MetricShift, Windows};
use service_types::explore::{Change, PatternRow, Severity, Tally};
use std::collections::BTreeMap;

const ONSET: i64 = 100_000;
const ALERT_SECS: i64 = 120;

fn at(secs: i64) -> Micros {
    Micros::from_secs(ONSET + secs)
}

/// A total that went from 1 to 2, and whose sentence names its kind.
fn signal(service: &str, kind: SignalKind, score: f64) -> Signal {
    let shift = MetricShift {
        key: format!("{service} {kind:?}"),
        title: format!("{kind:?}"),
        before: Some(1.0),
        after: Some(2.0),
        after_text: "2/s".to_owned(),
        score,
        points: vec![(at(0), 2.0)],
        ..MetricShift::default()
    };
    let mut signal = Signal::new(service, kind, shift);
    signal.text = format!("{kind:?} moved");
    signal.is_total = true;
    signal.evidence = Some(EvidenceId(4));
    signal
}

fn call(caller: &str, callee: &str, kind: SignalKind, score: f64) -> Signal {
    let mut signal = signal(caller, kind, score);
    signal.callee = Some(callee.to_owned());
    signal.text = format!("{kind:?} of calls moved");
    signal
}

fn consumed(service: &str, kind: SignalKind, score: f64) -> Signal {
    let mut signal = signal(service, kind, score);
    signal.messages = Some(Messages::Consumed { topic: "orders".to_owned() });
    signal
}

fn since(secs: i64, mut signal: Signal) -> Signal {
    signal.shift.began = Some(at(secs));
    signal
}

fn deploy(service: &str, secs: i64) -> Event {
    Event {
        kind: EventKind::Deploy,
        at: at(secs),
        subject: service.to_owned(),
        title: format!("{service} deployed"),
        ..Event::default()
    }
}

fn instance(name: &str, version: &str) -> Instance {
    Instance {
        service: "mail".to_owned(),
        name: name.to_owned(),
        addresses: vec![format!("{name}.prod")],
        version: version.to_owned(),
        ..Instance::default()
    }
}

fn find(signals: Vec<Signal>) -> Findings {
    Findings {
        signals,
        events: Vec::new(),
        patterns: Vec::new(),
        instances: Vec::new(),
        has_series: false,
    }
}

fn view(findings: Findings) -> ServicesView {
    let baseline = Window { start: at(-420), end: at(-120) };
    let windows = Windows { baseline, incident: Window { start: at(0), end: at(300) } };
    let viewpoint = Viewpoint { labels: &BTreeMap::new(), is_dismissed: &|_| false, origin: None };
    build(findings, Times::new(windows, Some(at(0)), Some(at(ALERT_SECS))), viewpoint)
}

fn list_rows(findings: Findings) -> Vec<String> {
    let services = view(findings).services;
    services.iter().map(|service| format!("{} {:?}", service.name, service.state)).collect()
}

fn list_sentences(service: &Service) -> Vec<&str> {
    service.sentences.iter().map(|sentence| sentence.text.as_str()).collect()
}

#[test]
fn a_third_party_that_its_caller_sees_fail_precedes_that_caller() {
    let signals = vec![
        signal("web", Errors, 4.0),
        call("web", "bank", Errors, 2.0),
        signal("mail", Errors, 0.0),
    ];
    assert_eq!(
        list_rows(find(signals.clone())),
        ["bank StandsOut", "web StandsOut", "mail Unchanged"]
    );
    let bank = &view(find(signals)).services[0];
    assert_eq!(bank.headline, "bank stands out. Errors of calls moved, seen by web.");
}

#[test]
fn a_caller_of_a_caller_follows_an_unrelated_lead() {
    let signals = vec![
        call("edge", "web", Latency, 5.0),
        call("web", "bank", Latency, 5.0),
        signal("cache", Saturation, 2.0),
    ];
    let services = view(find(signals)).services;
    let names: Vec<&str> = services.iter().map(|service| service.name.as_str()).collect();
    assert_eq!(names, ["bank", "web", "cache", "edge"]);
}

#[test]
fn several_kinds_of_evidence_outrank_one() {
    let signals =
        vec![signal("web", Latency, 4.0), signal("mail", Latency, 3.0), signal("mail", Cpu, 2.0)];
    assert_eq!(list_rows(find(signals)), ["mail StandsOut", "web StandsOut"]);
}

#[test]
fn without_a_lead_recent_changes_and_the_three_nearest_are_listed() {
    let signals = vec![
        signal("a", Latency, 0.1),
        signal("b", Latency, 0.2),
        signal("c", Latency, 1.0),
        signal("d", Percentile, 5.0),
    ];
    let events = vec![deploy("mail", -50), deploy("a", -9_000)];
    let findings = || Findings { events: events.clone(), ..find(signals.clone()) };
    assert_eq!(
        list_rows(findings()),
        ["mail Changed", "d WithinNoise", "c WithinNoise", "b WithinNoise", "a Unchanged"]
    );
    let headline = view(findings()).summarize(&ChangesView::default(), &|_| true);
    assert_eq!(headline, "Nothing stands out from the baseline.");
}

#[test]
fn without_a_lead_the_headline_names_the_highest_error_rate() {
    let failing = |service: &str, before: f64, after: f64| {
        let mut errors = signal(service, Errors, 0.0);
        errors.is_share = true;
        errors.shift.before = Some(before / 100.0);
        errors.shift.after = Some(after / 100.0);
        errors.shift.before_text = format_percent(before);
        errors.shift.after_text = format_percent(after);
        errors
    };
    let summarize = |signals| view(find(signals)).summarize(&ChangesView::default(), &|_| true);
    let quiet = "Nothing stands out from the baseline.";
    let in_baseline = "The baseline may include the incident: the error rate of b reached 35%.";
    for (worst, warning) in [
        (failing("b", 1.0, 35.0), "The error rate of b reached 35%."),
        (failing("b", 35.0, 1.0), in_baseline),
    ] {
        let signals = vec![failing("a", 8.0, 8.0), worst, failing("c", 6.0, 6.0)];
        assert_eq!(summarize(signals), format!("{quiet} {warning}"));
    }
    let per_second = signal("b", Errors, 0.0);
    assert_eq!(summarize(vec![failing("a", 4.0, 4.0), per_second]), quiet);
}

#[test]
fn what_moved_first_comes_first() {
    let signals = vec![
        since(60, signal("mail", Errors, 5.0)),
        since(30, signal("mail", Latency, 4.0)),
        since(-30, signal("mail", Cpu, 2.0)),
    ];
    let services = view(find(signals)).services;
    assert_eq!(list_sentences(&services[0]), ["Cpu moved", "Latency moved", "Errors moved"]);
}

#[test]
fn what_began_after_the_alert_leads_neither_its_row_nor_the_page() {
    let signals = vec![
        since(ALERT_SECS + 100, signal("web", Errors, 9.0)),
        since(ALERT_SECS + 1, signal("mail", Latency, 3.0)),
        since(10, signal("mail", Gauge, 1.0)),
    ];
    let services = view(find(signals)).services;
    assert_eq!(list_sentences(&services[0]), ["Gauge moved", "Latency moved"]);
    assert_eq!(services[1].sentences[0].detail, "began after the alert");
}

#[test]
fn a_change_that_shows_one_scrape_after_the_alert_is_not_called_later() {
    let services = view(find(vec![since(ALERT_SECS + 30, signal("mail", Latency, 3.0))])).services;
    assert_eq!(services[0].sentences[0].detail, "");
}

#[test]
fn an_instance_is_the_only_one_on_its_version_if_all_others_are_known() {
    let write_headline = |peer_version: &str| {
        let mut heap = signal("mail", Saturation, 3.0);
        heap.instance = Some("mail-02".to_owned());
        let instances = vec![instance("mail-01", peer_version), instance("mail-02", "2.8")];
        let signals = vec![heap, since(-60, signal("mail", Errors, 2.0))];
        view(Findings { instances, ..find(signals) }).services[0].headline.clone()
    };
    assert_eq!(
        write_headline("2.7"),
        "mail-02 stands out. It is the only instance of mail on 2.8."
    );
    for version in ["2.8", ""] {
        let expected = "mail-02 stands out among the 2 instances of mail. Saturation moved.";
        assert_eq!(write_headline(version), expected);
    }
}

/// `mail` consumes messages, and its calls to `smtp` fell to zero and end at `last`.
fn stop_calls(last: f64) -> Vec<Signal> {
    let mut stopped = call("mail", "smtp", Stopped, 3.5);
    stopped.shift.after = Some(0.0);
    stopped.shift.points = vec![(at(60), 0.0), (at(300), last)];
    vec![stopped, consumed("mail", Traffic, 0.0), call("mail", "users", Traffic, 0.0)]
}

#[test]
fn a_stopped_output_is_the_headline_only_while_it_lasts_and_the_input_is_handled() {
    let write_headline = |signals| view(find(signals)).services[0].headline.clone();
    assert_eq!(
        write_headline(stop_calls(0.0)),
        "mail still handles messages, but no longer calls smtp."
    );
    assert_eq!(
        write_headline(stop_calls(1.0)),
        "mail stands out. Stopped of calls moved, until 03:51:40."
    );
    assert_eq!(
        write_headline(stop_calls(0.1)),
        "mail still handles messages. Stopped of calls moved."
    );
    let mut rollout = since(-60, call("mail", "users", Errors, 5.0));
    rollout.shift.points.push((at(300), 1.0));
    let services = view(find([stop_calls(0.0), vec![rollout]].concat())).services;
    let mail = services.iter().find(|service| service.name == "mail").unwrap();
    assert_eq!(mail.headline, "mail still handles messages, but no longer calls smtp.");
    assert_eq!(
        list_sentences(mail),
        ["Stopped of calls moved", "Errors of calls moved, until 03:51:40"]
    );
    let failing = [stop_calls(0.0), vec![consumed("mail", Errors, 5.0)]].concat();
    assert!(write_headline(failing).starts_with("mail stands out."));
}

#[test]
fn a_callee_that_changed_just_before_the_impact_follows_its_caller() {
    let write = |change: Event| view(Findings { events: vec![change], ..find(stop_calls(0.0)) });
    let services = write(deploy("users", -17)).services;
    let names: Vec<&str> = services.iter().map(|service| service.name.as_str()).collect();
    assert_eq!(names, ["mail", "users", "smtp"]);
    assert_eq!(
        services[0].second_line,
        "users, which mail calls, was deployed 17 s before impact."
    );
    assert_eq!(services[2].state, ServiceState::Moved);

    let uncertain = write(Event { uncertainty_secs: 30, ..deploy("users", -17) });
    assert_eq!(
        list_sentences(&uncertain.services[1]),
        ["users deployed at least 17 s before impact"]
    );
    assert_eq!(write(deploy("users", 17)).services[0].second_line, "");
}

#[test]
fn work_that_its_caller_no_longer_asks_for_is_no_lead() {
    let signals = [stop_calls(0.0), vec![signal("smtp", Stopped, 2.0)]].concat();
    assert_eq!(list_rows(find(signals)), ["mail StandsOut", "smtp Moved", "users Unchanged"]);
}

#[test]
fn a_new_error_gives_a_row_however_long_ago_it_first_occurred() {
    let list = |change: Change, count: u64| {
        let pattern = PatternRow {
            severity: Severity::Error,
            services: vec!["mail".to_owned()],
            change: Some(change),
            current: Tally {
                count,
                is_estimate: false,
                first: Some(at(-80_000)),
                last: Some(at(88)),
            },
            ..PatternRow::default()
        };
        let lead = PatternLead { key: "error".to_owned(), evidence: EvidenceId(5), pattern };
        list_rows(Findings { patterns: vec![lead], ..find(Vec::new()) })
    };
    assert_eq!(list(Change::New, 52), ["mail StandsOut"]);
    assert_eq!(list(Change::Rare, 3), ["mail Moved"]);
}

#[test]
fn a_host_stands_for_its_service_unless_it_has_several() {
    let mut shared = instance("mail-01", "");
    shared.service = "web".to_owned();
    let hosts = Hosts::new(&[instance("mail-01", ""), instance("mail-02", ""), shared], &[]);
    for (host, callee) in [("mail-02.prod", "mail"), ("mail-01.prod", "mail-01.prod")] {
        let mut signal = call("web", host, Latency, 0.0);
        hosts.resolve_signal(&mut signal);
        assert_eq!(signal.callee.as_deref(), Some(callee));
    }
}

#[test]
fn a_stored_signal_gets_a_sentence_with_its_place() {
    let mut stored = signal("mail", Gauge, 2.0);
    stored.text.clear();
    stored.shift.before_text = "1/s".to_owned();
    stored.shift.scope = "mail, queue slow".to_owned();
    let services = view(find(vec![stored])).services;
    assert_eq!(list_sentences(&services[0]), ["Gauge rose to 2/s, from 1/s, queue slow"]);
}

#[test]
fn a_service_that_went_idle_beside_a_lead_is_not_unchanged() {
    let mut idle = signal("mail", Traffic, 0.0);
    idle.shift.after = Some(0.0);
    let signals = vec![signal("web", Errors, 3.0), idle];
    assert_eq!(list_rows(find(signals)), ["web StandsOut", "mail Moved"]);
}

#[test]
fn a_guessed_gauge_and_stopped_work_follow_a_symptom() {
    let mut gauge = since(-60, signal("web", Gauge, 7.0));
    gauge.is_guess = true;
    let signals = vec![gauge, signal("web", Stopped, 3.5), signal("web", Errors, 2.0)];
    let services = view(find(signals)).services;
    assert_eq!(list_sentences(&services[0]), ["Errors moved", "Gauge moved", "Stopped moved"]);
}

#[test]
fn a_full_memory_and_its_kills_displace_what_callers_saw() {
    let mut memory = since(10, signal("mail", Saturation, 1.1));
    memory.shift.after = Some(0.96);
    memory.shift.after_text = "96%".to_owned();
    memory.is_share = true;
    memory.shift.points = vec![(at(0), 0.96)];
    let signals = vec![
        since(-30, call("web", "mail", Latency, 4.0)),
        memory,
        since(60, signal("mail", Cpu, 3.0)),
        since(ALERT_SECS + 5, signal("mail", SignalKind::Restarts, 3.0)),
    ];
    let kill = Event { kind: EventKind::OomKill, ..deploy("mail", 100) };
    let events = vec![deploy("mail", -106), kill];
    let services = view(Findings { events, ..find(signals) }).services;
    assert_eq!(
        list_sentences(&services[0]),
        [
            "Saturation moved",
            "Restarts moved, with out-of-memory kills",
            "mail deployed 1 min 46 s before impact"
        ]
    );
}

#[test]
fn an_echo_follows_a_changed_service_or_has_no_row() {
    let echoes = vec![signal("db", Stopped, 2.0), call("mail", "bank", Traffic, 1.0)];
    let signals = [stop_calls(0.0), echoes].concat();
    let findings = Findings { events: vec![deploy("users", -33)], ..find(signals) };
    assert_eq!(list_rows(findings), ["mail StandsOut", "users Changed", "db Moved", "smtp Moved"]);
}

#[test]
fn a_slightly_uncertain_time_is_approximate_and_set_apart_from_a_version() {
    let title = "mail went back to 1.2".to_owned();
    let events = vec![Event { title, uncertainty_secs: 30, ..deploy("mail", -112) }];
    let services = view(Findings { events, ..find(Vec::new()) }).services;
    assert_eq!(list_sentences(&services[0]), ["mail went back to 1.2, about 2 min before impact"]);
}

#[test]
fn work_that_stops_although_calls_rose_is_no_echo() {
    let signals = vec![
        signal("web", Errors, 9.0),
        call("web", "mail", Traffic, 1.0),
        signal("mail", Stopped, 2.0),
    ];
    assert_eq!(list_rows(find(signals)), ["web StandsOut", "mail StandsOut"]);
}

/// It is back at its usual level from 03:51:40 on.
fn ended(mut signal: Signal) -> Signal {
    signal.shift.points.push((at(300), 1.0));
    signal
}

#[test]
fn nothing_ends_while_an_instance_that_measures_it_is_not_scraped() {
    let has_ended = |service: &str, points: [(i64, f64); 2]| {
        let mut outage = signal(service, SignalKind::Down, 3.0);
        outage.shift.name = "up".to_owned();
        outage.shift.before = Some(0.0);
        outage.shift.points = points.map(|(secs, down)| (at(secs), down)).to_vec();
        let mut signals = [ended(call("web", "db", Errors, 3.0)), outage];
        ending::add_endings(&mut signals, &[], at(-120));
        signals[0].ended.is_some()
    };
    assert!(!has_ended("web", [(240, 1.0), (300, 1.0)]));
    assert!(has_ended("web", [(240, 1.0), (300, 0.0)]));
    assert!(has_ended("mail", [(240, 1.0), (300, 1.0)]));
}

#[test]
fn an_instance_that_leaves_discovery_is_no_recovery() {
    use EventKind::{TargetAppeared, TargetVanished};
    let event = |kind: EventKind, service: &str, secs: i64| Event {
        kind,
        detail: "web-02".to_owned(),
        ..deploy(service, secs)
    };
    let has_ended = |signal: &Signal, events: &[Event]| {
        let mut signals = [since(0, ended(signal.clone()))];
        ending::add_endings(&mut signals, events, at(-120));
        signals[0].ended.is_some()
    };
    let lost = [event(TargetVanished, "web", 280)];
    let replaced = [event(TargetVanished, "web", 280), event(TargetAppeared, "web", 270)];
    for kind in [SignalKind::Down, Errors] {
        let mut failing = signal("web", kind, 3.0);
        assert!(!has_ended(&failing, &lost));
        assert!(has_ended(&failing, &replaced));
        for (service, secs) in [("mail", 280), ("web", -30), ("web", 330)] {
            assert!(has_ended(&failing, &[event(TargetVanished, service, secs)]));
        }
        failing.instance = Some("web-02".to_owned());
        assert!(!has_ended(&failing, &lost));
        failing.instance = Some("web-01".to_owned());
        assert!(has_ended(&failing, &lost));
    }
}

#[test]
fn instances_that_took_turns_are_not_compared() {
    let describe = |worst_of_peers: f64| {
        let mut errors = signal("mail", Errors, 3.0);
        errors.instance = Some("mail-02".to_owned());
        errors.peers = Some(MetricShift {
            scope: "mail-01".to_owned(),
            before: Some(1.0),
            after: Some(1.0),
            points: vec![(at(-30), worst_of_peers), (at(0), 1.0), (at(30), 1.0)],
            ..MetricShift::default()
        });
        let instances = vec![instance("mail-01", "1"), instance("mail-02", "1")];
        view(Findings { instances, ..find(vec![errors]) }).services.remove(0)
    };
    let alone = describe(1.1);
    assert_eq!(alone.remark, "1 of 2 instances differs");
    assert!(alone.signals[0].peers.is_some());
    let in_turn = describe(2.0);
    assert_eq!(in_turn.headline, "mail stands out. Errors moved (mail-01 too).");
    assert_eq!(in_turn.remark, "");
    assert!(in_turn.signals[0].peers.is_none());
}
