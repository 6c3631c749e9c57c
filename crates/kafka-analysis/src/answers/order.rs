//! Puts the results of the Kafka analyses into the list of leads.
//!
//! A scan sees a cluster as one service, whereas the analyses name a broker, a topic or a group. Their
//! lines therefore replace the scan's answers about the same thing, and take over its charts and log
//! patterns. What only the scan knows, such as a full disk or a burst of writes, stays.

use super::health::{is_impact, is_primary};
use super::{Fault, Line};
use evidence::query::promql;
use evidence::telemetry::normalize_service;
use evidence::time::{Micros, Window};
use file_readers::input::text::contains_any;
use scan::changes::{Concern, describe_pattern, find_service, to_key};
use service_types::changes::{
    Answer, EventKind, MetricShift, OrderOfEvents, PatternLead, Sentence, ServiceState,
    ServicesView, Signal, SignalKind,
};
use service_types::explore::{Change, Severity};

/// A log and a metric show one event within this time of each other.
const SAME_TIME_SECS: i64 = 60;

/// The metrics that move whenever a broker is lost have one of these in their names.
const REPLICATION_WORDS: [&str; 8] = [
    "isr",
    "replicated",
    "in_sync",
    "leader",
    "preferred",
    "brokercount",
    "brokers",
    "offlinepartitions",
];

/// A message of a broker, of the Java client or of librdkafka, whose telling part a quotation would cut off.
struct Symptom {
    fault: Fault,
    markers: &'static [&'static str],
    name: &'static str,
}

const REFUSED_WRITE_MARKERS: &[&str] =
    &["NOT_ENOUGH_REPLICAS", "NotEnoughReplicas", "Not enough in-sync replicas"];

const SYMPTOMS: &[Symptom] = &[
    Symptom {
        fault: Fault::Health(Concern::Storage),
        markers: &["No space left on device"],
        name: "“No space left on device”",
    },
    Symptom {
        fault: Fault::Health(Concern::Controller),
        markers: &["ToControllerChannelManager", "[RaftManager"],
        name: "warnings about the controller",
    },
    Symptom {
        fault: Fault::Health(Concern::Throttling),
        markers: &["record(s) for", "Message timed out"],
        name: "expired records",
    },
    Symptom {
        fault: Fault::Health(Concern::Durability),
        markers: REFUSED_WRITE_MARKERS,
        name: "write errors",
    },
    Symptom { fault: Fault::RefusedWrites, markers: REFUSED_WRITE_MARKERS, name: "write errors" },
    Symptom {
        fault: Fault::LaggingGroup,
        markers: &["poll timeout has expired", "maximum poll interval"],
        name: "poll timeouts",
    },
    Symptom {
        fault: Fault::LaggingGroup,
        markers: &["CommitFailed", "Offset commit failed", "COMMITFAIL"],
        name: "failed commits",
    },
];

pub(super) fn add_lines(
    view: &mut ServicesView,
    lines: &[Line],
    patterns: &[PatternLead],
    scanned: Window,
) {
    if lines.is_empty() {
        return;
    }
    remove_repeats(&mut view.order, lines);
    let first_movement = view.order.moved.iter().filter_map(|answer| answer.at).min();
    for line in lines {
        let mut answer = to_answer(line);
        answer.sentences.extend(describe_logs(line, patterns, scanned));
        let mut signals = view.services.iter().flat_map(|row| &row.signals);
        answer.chart = signals.find(|signal| illustrates(signal, line)).cloned();
        let order = &mut view.order;
        let answers =
            if is_early(line, first_movement) { &mut order.moved } else { &mut order.failing };
        answers.push(answer);
    }
    // What Kafka itself reports comes before what was inferred.
    let quoted = lines.iter().filter(|line| matches!(line.fault, Fault::Health(_)));
    let quoted: Vec<_> = quoted.map(write_key).collect();
    for answers in [&mut view.order.moved, &mut view.order.failing] {
        answers
            .sort_by_key(|answer| (!quoted.contains(&answer.key), answer.at.is_none(), answer.at));
    }
    // The lines now give the headline, so no row adds to it or is offered for want of a lead.
    for row in &mut view.services {
        row.second_line.clear();
        if row.state == ServiceState::WithinNoise {
            row.state = ServiceState::Unchanged;
        }
    }
}

/// Whether the line belongs in the field `moved` rather than in `failing`.
///
/// `first_movement` is the time of the scan's earliest answer. A broker that is only under strain,
/// and only since well after that time, did not move first.
fn is_early(line: &Line, first_movement: Option<Micros>) -> bool {
    let is_preceded = first_movement
        .zip(line.began)
        .is_some_and(|(moved, began)| began > moved.plus_secs(SAME_TIME_SECS));
    match line.fault {
        Fault::Health(concern) => is_primary(concern) || !(is_impact(concern) || is_preceded),
        Fault::LostBroker | Fault::BlockedBroker | Fault::Skew | Fault::StoppedGroup => true,
        _ => false,
    }
}

fn write_key(line: &Line) -> String {
    to_key(&format!("kafka {:?} {}", line.fault, line.subject))
}

fn to_answer(line: &Line) -> Answer {
    let mut answer = Answer { key: write_key(line), ..Answer::default() };
    answer.service.clone_from(&line.subject);
    answer.objects.clone_from(&line.objects);
    answer.title.clone_from(&line.title);
    answer.at = line.began;
    answer.is_sampled = true;
    answer.page = Some(line.page.clone());
    answer.sentences.clone_from(&line.sentences);
    answer
}

fn remove_repeats(order: &mut OrderOfEvents, lines: &[Line]) {
    let is_reported = |answer: &Answer| lines.iter().any(|line| replaces(line, answer));
    order.moved.retain(|answer| !is_reported(answer));
    order.other_changes += order.changed.extract_if(.., |answer| is_reported(answer)).count();
}

/// Whether the line says the same as the scan's answer, or accounts for it.
fn replaces(line: &Line, answer: &Answer) -> bool {
    let fault = line.fault;
    if let Some(change) = &answer.change {
        // The detail of such a change lists its instances.
        let mut names = change.detail.split(", ").chain([change.subject.as_str()]);
        return fault == Fault::LostBroker
            && matches!(change.kind, EventKind::TargetDown | EventKind::TargetVanished)
            && (change.subject.contains("kafka")
                || names.any(|name| name.contains(&line.subject)));
    }
    if answer.chart.as_ref().is_some_and(|signal| illustrates(signal, line)) {
        return true;
    }
    if matches!(fault, Fault::Health(_)) {
        return follows_from(answer, line);
    }
    let is_own = answer.service == normalize_service(&line.subject);
    let Some(signal) = &answer.chart else { return is_own };
    let name = signal.shift.name.to_ascii_lowercase();
    // Once a broker is back, the list of changes tells of its outage, and the skew is what remains.
    let is_of_leaders =
        fault == Fault::LostBroker || fault == Fault::Skew && signal.ended.is_some();
    match signal.kind {
        _ if fault == Fault::Playbook => false,
        SignalKind::Down if name == "up" => is_of_leaders && answer.service.contains("kafka"),
        _ if !name.contains("kafka") => false,
        _ if signal.is_guess || is_own => true,
        SignalKind::Errors if fault == Fault::RefusedWrites => true,
        SignalKind::Lag | SignalKind::Stopped => fault != Fault::Skew,
        SignalKind::Latency => fault.is_of_broker() || fault == Fault::SlowStage,
        SignalKind::Traffic => name.contains("requestmetrics") && fault == Fault::LaggingGroup,
        _ => is_of_leaders && contains_any(&name, &REPLICATION_WORDS),
    }
}

/// Whether the scan's answer repeats a health line, or is a side effect within the cluster.
fn follows_from(answer: &Answer, line: &Line) -> bool {
    let Some(signal) = &answer.chart else { return false };
    let name = signal.shift.name.to_ascii_lowercase();
    let is_repeat = line.signals.iter().any(|quoted| covers(quoted, &signal.shift));
    let is_effect = signal.is_guess
        || matches!(signal.kind, SignalKind::Errors | SignalKind::Down | SignalKind::Stopped)
        || contains_any(&name, &REPLICATION_WORDS);
    let is_of_client = contains_any(&name, &["kafka_producer", "kafka_consumer"]);
    name.contains("kafka") && !is_of_client && (is_repeat || line.fault.is_of_broker() && is_effect)
}

/// Whether a health signal reads the series of the scan's signal. Several can share one metric.
fn covers(health: &MetricShift, scanned: &MetricShift) -> bool {
    let is_selected = |(label, value): &(String, String)| {
        let selected = promql::exactly(&health.query, label);
        selected.is_empty() || selected.contains(value)
    };
    health.name == scanned.name && scanned.labels.iter().all(is_selected)
}

/// Lag gets no chart, because the scan samples it at other times and so has other figures.
fn illustrates(signal: &Signal, line: &Line) -> bool {
    let shift = &signal.shift;
    let is_subject = |value: &str| {
        value.split(['.', ':']).next() == Some(&line.subject) || value == line.subject
    };
    let names_subject = shift.labels.iter().any(|(_, value)| is_subject(value))
        || signal.instance.as_deref().is_some_and(is_subject)
        || signal.service == line.subject;
    !shift.points.is_empty()
        && match line.fault {
            Fault::LostBroker => names_subject && signal.kind == SignalKind::Down,
            Fault::RefusedWrites | Fault::Health(Concern::Durability) => {
                shift.name.to_ascii_lowercase().contains("underminisr")
            }
            _ => false,
        }
}

/// The known symptoms of the line's fault, or else the first error of its group.
fn describe_logs(line: &Line, patterns: &[PatternLead], scanned: Window) -> Vec<Sentence> {
    let is_own = |lead: &PatternLead| {
        find_service(lead) == Some(normalize_service(&line.subject))
            || lead.pattern.template.contains(&format!("groupId={}]", line.subject))
    };
    let related = patterns.iter().filter(|lead| {
        use Change::{Grown, New, PossiblyNew, Rare};
        matches!(lead.pattern.change, Some(New | PossiblyNew | Grown | Rare))
            && (matches!(line.fault, Fault::RefusedWrites | Fault::Health(_)) || is_own(lead))
    });
    let describe = |symptom: &Symptom| {
        let lead = related.clone().find(|lead| {
            let texts = [&lead.pattern.template, &lead.pattern.exception, &lead.pattern.example];
            texts.iter().any(|text| contains_any(text, symptom.markers))
        })?;
        let mut sentence = describe_pattern(lead, scanned);
        sentence.text = format!("{} logged {}", find_service(lead)?, symptom.name);
        sentence.emphasis.clear();
        Some(sentence)
    };
    let symptoms = SYMPTOMS.iter().filter(|symptom| symptom.fault == line.fault);
    let mut sentences: Vec<Sentence> = symptoms.filter_map(describe).collect();
    if sentences.is_empty() {
        let error =
            related.clone().find(|lead| is_own(lead) && lead.pattern.severity == Severity::Error);
        sentences.extend(error.map(|lead| describe_pattern(lead, scanned)));
    }
    sentences
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIRROR_MOVED: Micros = Micros(1_700_000_000_000_000);

    /// Adds a broker's health line, which began `delay_secs` after the scan's only answer.
    fn add_health_line(concern: Concern, delay_secs: i64) -> OrderOfEvents {
        let mirror =
            Answer { service: "mirror".to_owned(), at: Some(MIRROR_MOVED), ..Answer::default() };
        let mut view = ServicesView::default();
        view.order.moved.push(mirror);
        let line = Line {
            fault: Fault::Health(concern),
            subject: "kafka-2".to_owned(),
            objects: Vec::new(),
            signals: Vec::new(),
            title: String::new(),
            sentences: Vec::new(),
            began: Some(MIRROR_MOVED.plus_secs(delay_secs)),
            page: String::new(),
        };
        let scanned = Window { start: MIRROR_MOVED, end: MIRROR_MOVED.plus_secs(600) };
        add_lines(&mut view, &[line], &[], scanned);
        view.order
    }

    #[test]
    fn a_health_signal_covers_only_its_own_series_of_a_shared_metric() {
        let name = "kafka_server_replicamanager_value".to_owned();
        let query = format!("sum({name}{{name=\"OfflineReplicaCount\"}})");
        let health = MetricShift { name: name.clone(), query, ..MetricShift::default() };
        let scan = |bean: &str| {
            let labels = vec![("job".into(), "kafka".into()), ("name".into(), bean.into())];
            MetricShift { name: name.clone(), labels, ..MetricShift::default() }
        };
        assert!(covers(&health, &scan("OfflineReplicaCount")));
        assert!(!covers(&health, &scan("PartitionCount")));
    }

    fn list_services(answers: &[Answer]) -> Vec<&str> {
        answers.iter().map(|answer| answer.service.as_str()).collect()
    }

    #[test]
    fn load_that_follows_another_lead_is_among_the_failures() {
        let order = add_health_line(Concern::Load, 120);
        assert_eq!(list_services(&order.moved), ["mirror"]);
        assert_eq!(list_services(&order.failing), ["kafka-2"]);
    }

    #[test]
    fn load_that_began_with_another_lead_comes_first() {
        let order = add_health_line(Concern::Load, 30);
        assert_eq!(list_services(&order.moved), ["kafka-2", "mirror"]);
    }

    #[test]
    fn a_fault_of_the_cluster_comes_before_an_earlier_lead() {
        let order = add_health_line(Concern::Storage, 120);
        assert_eq!(list_services(&order.moved), ["kafka-2", "mirror"]);
    }
}
