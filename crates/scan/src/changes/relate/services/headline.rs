//! Writes the headline of a row, the line beneath it, and the remark beside its name.
//!
//! The headline is the first template that fits:
//!
//! | Condition | Example |
//! |---|---|
//! | One instance differs | mail-02 stands out. It is the only instance of mail on 2.8.0. |
//! | Its input is steady, but an output stopped | mail still handles messages, but no longer calls smtp. |
//! | Otherwise | mail stands out. Calls to smtp take 4 s, up from 21 ms. |

use super::row::{
    Row, Rows, find_callee, find_consumed_topic, find_published_topic, has_recovered,
};
use super::sentences::find_own_instance;
use evidence::display::format_count;
use service_types::changes::{
    Event, EventKind, Instance, Service, ServiceState, Signal, SignalKind,
};
use std::cmp::Reverse;

/// Most faulty releases and settings show within this time.
pub(super) const JUST_BEFORE_SECS: i64 = 300;
/// An input that keeps this share of its usual rate still flows.
const STEADY_SHARE: f64 = 0.5;
/// Calls that score less than this share of the service's own trouble do not account for it.
const EXPLAINING_SHARE: f64 = 0.5;

/// A service that another one calls or gets messages from, and its change.
pub(super) struct ChangedDependency<'a> {
    pub name: &'a str,
    is_called: bool,
    change: &'a Event,
}

pub(super) fn write_headline(row: &Row<'_>, service: &Service) -> String {
    let name = &service.name;
    let first = service.sentences.first().map(|sentence| format!(" {}.", sentence.text));
    let first = first.unwrap_or_default();
    match find_differing(service) {
        Some(instance) if has_own_version(instance, service) => format!(
            "{} stands out. It is the only instance of {name} on {}.",
            instance.name, instance.version
        ),
        Some(instance) => format!(
            "{} stands out among the {} instances of {name}.{}",
            instance.name,
            service.instances.len(),
            describe_instance(instance, row, service)
        ),
        None => {
            describe_stopped_output(row).unwrap_or_else(|| format!("{name} stands out.{first}"))
        }
    }
}

/// The first sentence about that instance, after a space; empty if the row has none.
fn describe_instance(instance: &Instance, row: &Row<'_>, service: &Service) -> String {
    let is_about_instance = |key: &str| {
        service.signals.iter().any(|signal| {
            signal.shift.key == key && find_own_instance(signal, row) == Some(&instance.name)
        })
    };
    let sentence = service.sentences.iter().find(|sentence| is_about_instance(&sentence.key));
    sentence.map(|sentence| format!(" {}.", sentence.text)).unwrap_or_default()
}

fn find_differing(service: &Service) -> Option<&Instance> {
    if service.instances.len() < 2 {
        return None;
    }
    service.instances.iter().find(|instance| instance.differs)
}

/// An instance of unknown version may run the same one.
fn has_own_version(instance: &Instance, service: &Service) -> bool {
    let mut peers = service.instances.iter().filter(|peer| peer.name != instance.name);
    !instance.version.is_empty()
        && peers.all(|peer| !peer.version.is_empty() && peer.version != instance.version)
}

fn describe_stopped_output(row: &Row<'_>) -> Option<String> {
    let mut stopped = Vec::new();
    for signal in list_lasting_leads(row) {
        let is_output = signal.kind == SignalKind::Stopped && find_consumed_topic(signal).is_none();
        if is_output && !row.times.is_after_alert(signal.shift.began, 0) {
            stopped.push(signal);
        } else if !is_output && is_trouble_with_input(signal.kind) {
            return None;
        }
    }
    let output = stopped.into_iter().min_by_key(|signal| {
        (name_ended_output(signal, row).is_none(), signal.shift.points.is_empty(), signal.is_guess)
    })?;
    let requests = row.find_request_total(SignalKind::Traffic);
    let input = if row.find_message_total(SignalKind::Traffic).is_some_and(is_steady) {
        "handles messages"
    } else if requests.is_some_and(|total| total.service == row.name && is_steady(total)) {
        "serves requests"
    } else {
        return None;
    };
    let name = &row.name;
    Some(match name_ended_output(output, row) {
        Some(output) => format!("{name} still {input}, but no longer {output}."),
        None => format!("{name} still {input}. {}.", output.text),
    })
}

/// The strongest first.
fn list_lasting_leads<'a>(row: &Row<'a>) -> Vec<&'a Signal> {
    row.own.iter().copied().filter(|signal| signal.stands_out() && !has_recovered(signal)).collect()
}

/// A service that fails, stalls or falls behind does not simply go on with its input.
fn is_trouble_with_input(kind: SignalKind) -> bool {
    use SignalKind::{Down, Errors, Lag, Latency, Stopped};
    matches!(kind, Down | Errors | Lag | Latency | Stopped)
}

fn is_steady(total: &Signal) -> bool {
    let rates = total.shift.before.zip(total.shift.after);
    rates.is_some_and(|(before, after)| after > 0.0 && after >= STEADY_SHARE * before)
}

/// Such as `calls smtp`. `None` unless all such work has stopped, and has not resumed.
fn name_ended_output(output: &Signal, row: &Row<'_>) -> Option<String> {
    let has_ended = |signal: &&Signal| {
        signal.shift.after.is_none_or(|after| after == 0.0)
            && signal.shift.points.last().is_some_and(|(_, last)| {
                // A series that vanished has no points at the end.
                *last == 0.0 || signal.shift.after.is_none()
            })
    };
    let is_total_of_output = |signal: &&Signal| {
        signal.is_total
            && matches!(signal.kind, SignalKind::Traffic | SignalKind::Stopped)
            && signal.callee == output.callee
            && signal.messages == output.messages
    };
    row.own.iter().copied().filter(is_total_of_output).find(has_ended)?;
    match find_published_topic(output) {
        Some("") => Some("publishes any".to_owned()),
        Some(topic) => Some(format!("publishes to {topic}")),
        None => output.callee.as_ref().map(|callee| format!("calls {callee}")),
    }
}

/// The service's callees and publishers that changed just before the impact, the latest first.
pub(super) fn list_changed_dependencies<'a>(
    row: &Row<'_>,
    rows: &'a Rows<'a>,
) -> Vec<ChangedDependency<'a>> {
    let consumed = row.list_topics(find_consumed_topic);
    let earliest = row.times.start().plus_secs(-JUST_BEFORE_SECS);
    let mut dependencies = Vec::new();
    for other in rows.iter().filter(|other| other.name != row.name) {
        let is_called = row.own.iter().any(|signal| find_callee(signal) == Some(&other.name));
        let is_publisher = !other.list_topics(find_published_topic).is_disjoint(&consumed);
        if let Some(change) = other.find_preceding_change()
            && change.at >= earliest
            && (is_called || is_publisher)
        {
            dependencies.push(ChangedDependency { name: &other.name, is_called, change });
        }
    }
    dependencies.sort_by_key(|dependency| Reverse(dependency.change.at));
    dependencies
}

pub(super) fn write_second_line<'a>(row: &Row<'_>, rows: &'a Rows<'a>) -> String {
    let dependencies = list_changed_dependencies(row, rows);
    let Some(ChangedDependency { name, is_called, change }) = dependencies.first() else {
        return String::new();
    };
    let relation = if *is_called {
        format!("which {} calls", row.name)
    } else {
        format!("whose messages {} consumes", row.name)
    };
    let changes = rows.get(name).into_iter().flat_map(|other| other.events.iter().copied());
    let is_rollback = change.is_rollback(changes);
    let verb = match change.kind {
        EventKind::Deploy if is_rollback => "was rolled back",
        EventKind::Deploy => "was deployed",
        EventKind::Rollout => "was rolled out",
        EventKind::Setting => "logged a new setting",
        EventKind::Announcement => "was changed",
        EventKind::ProcessExit => "lost a process",
        EventKind::Reload => "reloaded its configuration",
        EventKind::Scaling => "was scaled",
        EventKind::Restart => "restarted",
        EventKind::OomKill => "ran out of memory",
        EventKind::Drain | EventKind::NodeFailure | EventKind::Eviction => "lost pods",
        _ => "started a job",
    };
    format!("{name}, {relation}, {verb} {}.", row.times.describe(change))
}

pub(super) fn write_remark(row: &Row<'_>, service: &Service, rows: &Rows<'_>) -> String {
    if find_differing(service).is_some() {
        return format!("1 of {} instances differs", service.instances.len());
    }
    let leads = list_lasting_leads(row);
    let find_troubled_callee = |kind: SignalKind| {
        let of_kind = || leads.iter().copied().filter(|signal| signal.kind == kind);
        let least = EXPLAINING_SHARE * of_kind().next()?.shift.score;
        of_kind()
            .filter(|signal| signal.shift.score >= least)
            .find_map(|signal| signal.callee.as_deref())
    };
    if let Some(callee) = find_troubled_callee(SignalKind::Latency) {
        return format!("Waits on {callee}");
    }
    if let Some(callee) = find_troubled_callee(SignalKind::Errors) {
        return format!("Calls to {callee} fail");
    }
    let topics = row.list_topics(find_consumed_topic);
    if let Some(first) = topics.first() {
        return match topics.len() {
            1 => format!("Consumes {first}"),
            count => format!("Consumes {}", format_count(count, "topic")),
        };
    }
    let is_lead = |name: &&String| rows.get(name).is_some_and(Row::stands_out);
    match row.seen.iter().map(|signal| &signal.service).find(is_lead) {
        Some(caller) if matches!(service.state, ServiceState::Moved | ServiceState::Changed) => {
            format!("Called by {caller}")
        }
        _ => String::new(),
    }
}
