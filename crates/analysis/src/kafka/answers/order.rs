//! Puts the results of the Kafka analyses into the order of events.
//!
//! A scan sees a cluster as one service, whereas the analyses name a broker, a topic or a group. Their
//! lines therefore replace the scan's answers about the same thing, and take over its charts and log
//! patterns. What only the scan knows, such as a full disk or a burst of writes, stays.

use super::{Fault, Line};
use crate::changes::{describe_pattern, find_service, to_key};
use crate::input::text::contains_any;
use api::changes::{
    Answer, EventKind, OrderOfEvents, PatternLead, Sentence, ServiceState, ServicesView, Signal,
    SignalKind, Target,
};
use api::explore::{Change, Severity};
use evidence::telemetry::normalize_service;
use evidence::time::Window;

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

/// A message of Kafka's Java client or librdkafka, whose telling part a quotation would cut off.
struct Symptom {
    fault: Fault,
    markers: &'static [&'static str],
    name: &'static str,
}

const SYMPTOMS: [Symptom; 3] = [
    Symptom {
        fault: Fault::RefusedWrites,
        markers: &["NOT_ENOUGH_REPLICAS", "NotEnoughReplicas", "Not enough in-sync replicas"],
        name: "write errors",
    },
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

pub(crate) fn add_lines(
    view: &mut ServicesView,
    lines: &[Line],
    patterns: &[PatternLead],
    scanned: Window,
) {
    if lines.is_empty() {
        return;
    }
    remove_repeats(&mut view.order, lines);
    for line in lines {
        let mut answer = to_answer(line);
        answer.sentences.extend(describe_logs(line, patterns, scanned));
        let mut signals = view.services.iter().flat_map(|row| &row.signals);
        answer.chart = signals.find(|signal| illustrates(signal, line)).cloned();
        let order = &mut view.order;
        let answers = if is_early(line.fault) { &mut order.moved } else { &mut order.failing };
        answers.push(answer);
        answers.sort_by_key(|answer| (answer.at.is_none(), answer.at));
    }
    // The lines now give the headline, so no row adds to it or is offered for want of a lead.
    for row in &mut view.services {
        row.second_line.clear();
        if row.state == ServiceState::WithinNoise {
            row.state = ServiceState::Unchanged;
        }
    }
}

/// Whether it answers "What moved first?" rather than "Where does it fail?".
fn is_early(fault: Fault) -> bool {
    matches!(fault, Fault::LostBroker | Fault::BlockedBroker | Fault::Skew | Fault::StoppedGroup)
}

fn to_answer(line: &Line) -> Answer {
    let mut answer = Answer::default();
    answer.key = to_key(&format!("kafka {:?} {}", line.fault, line.subject));
    answer.service.clone_from(&line.subject);
    answer.title.clone_from(&line.title);
    answer.at = line.began;
    answer.is_sampled = true;
    answer.page = Some(line.page.clone());
    let mut sentence = Sentence::default();
    sentence.text.clone_from(&line.fact);
    sentence.citation = Some(line.evidence.to_string());
    sentence.target = Some(Target::Page(line.page.clone()));
    answer.sentences.push(sentence);
    answer
}

fn remove_repeats(order: &mut OrderOfEvents, lines: &[Line]) {
    let is_reported = |answer: &Answer| lines.iter().any(|line| replaces(line, answer));
    order.moved.retain(|answer| !is_reported(answer));
    order.failing.retain(|answer| !is_reported(answer));
    order.other_changes += order.changed.extract_if(.., |answer| is_reported(answer)).count();
    // A phrase such as "kafka moved within 20 s" must not point at a line that is gone.
    let charts =
        order.moved.iter().chain(&order.failing).filter_map(|answer| answer.chart.as_ref());
    let citations = Vec::from_iter(charts.map(Signal::cite));
    for answer in &mut order.changed {
        let own = answer.change.as_ref().and_then(|change| change.cite());
        answer
            .sentences
            .retain(|phrase| phrase.citation == own || citations.contains(&phrase.citation));
    }
}

/// Whether the line says the same as the scan's answer, or accounts for it.
fn replaces(line: &Line, answer: &Answer) -> bool {
    let fault = line.fault;
    if let Some(change) = &answer.change {
        return fault == Fault::LostBroker
            && matches!(change.kind, EventKind::TargetDown | EventKind::TargetVanished)
            && (change.subject.contains("kafka") || change.title.contains(&line.subject));
    }
    let is_own = answer.service == normalize_service(&line.subject);
    let Some(signal) = &answer.chart else { return is_own };
    let name = signal.shift.name.to_ascii_lowercase();
    // Once a broker is back, the list of changes tells of its outage, and the skew is what remains.
    let is_of_leaders =
        fault == Fault::LostBroker || fault == Fault::Skew && signal.ended.is_some();
    match signal.kind {
        _ if fault == Fault::Playbook => false,
        SignalKind::Down if name == "up" => {
            is_of_leaders && (answer.service.contains("kafka") || illustrates(signal, line))
        }
        _ if !name.contains("kafka") => false,
        _ if signal.is_guess || is_own => true,
        SignalKind::Errors if fault == Fault::RefusedWrites => true,
        SignalKind::Lag | SignalKind::Stopped => fault != Fault::Skew,
        SignalKind::Latency => fault.is_of_broker() || fault == Fault::SlowStage,
        SignalKind::Traffic => name.contains("requestmetrics") && fault == Fault::LaggingGroup,
        _ => is_of_leaders && contains_any(&name, &REPLICATION_WORDS),
    }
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
            Fault::RefusedWrites => shift.name.to_ascii_lowercase().contains("underminisr"),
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
            && (line.fault == Fault::RefusedWrites || is_own(lead))
    });
    let describe = |symptom: &Symptom| {
        let lead = related.clone().find(|lead| {
            let texts = [&lead.pattern.template, &lead.pattern.exception];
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
