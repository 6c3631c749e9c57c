//! Makes lines of the health signals that have left the normal value in Kafka's documentation.
//!
//! The signals of one concern share a line, whose title comes from the first of them in the catalog.
//! A concern that follows from another gets no line, and is only named on that of the other.
//!
//! For example, a broker loses a log directory. That is one line, and the partition that went offline
//! is a second. The under-replicated partitions are named on the first, and the skew is left out.

use super::{Fault, Line, Look, join_names};
use analysis::framework::membership::NAMING_LABELS;
use evidence::telemetry::LabelRole;
use ledger::model::state::State;
use scan::changes::{Concern, Departure, HealthLead};
use service_types::changes::{Answer, Sentence};

/// With the partitions that fail and the scan's own leads, more would push the changes off the screen.
const MAX_FAULT_LINES: usize = 2;

/// Whether such a fault moves leaders, or keeps them from moving back.
fn causes_skew(concern: Concern) -> bool {
    use Concern::{Controller, Membership, Reassignment, Storage};
    matches!(concern, Storage | Controller | Membership | Reassignment)
}

/// Whether such a fault accounts for other signals, and for the trouble of clients.
pub(super) fn is_primary(concern: Concern) -> bool {
    causes_skew(concern) || concern == Concern::Throttling
}

/// Whether it names the partitions that fail, whatever the fault is.
pub(super) fn is_impact(concern: Concern) -> bool {
    matches!(concern, Concern::Availability | Concern::Durability)
}

/// A scan can cover several clusters. A client's alert has its own namespace, so that label counts
/// only for an alert that names a Kafka cluster.
fn is_of_incident(departure: &Departure, state: &State) -> bool {
    let Some(incident) = &state.incident else { return true };
    let names_cluster = NAMING_LABELS.iter().any(|label| incident.labels.contains_key(*label));
    let mut labels = departure
        .shift
        .labels
        .iter()
        .filter(|(label, _)| names_cluster || !LabelRole::Namespace.includes(label));
    labels.all(|(label, value)| incident.labels.get(label).is_none_or(|own| own == value))
}

/// Whether the incident's alert is about something else, which may not use Kafka at all.
fn has_other_alert(look: Look<'_>) -> bool {
    !look.alert.is_about_kafka && look.store.state().alert().is_some()
}

/// Puts the health lines before those of the analyses, and removes the ones that they account for.
pub(super) fn add_lines(lines: &mut Vec<Line>, leads: &[HealthLead], look: Look<'_>) {
    let leads = rank(leads, look);
    let mut heads: Vec<&HealthLead> = Vec::new();
    for lead in &leads {
        if needs_line(&lead.departure, &heads, lines) {
            heads.push(lead);
        }
    }
    lines.retain(|line| !heads.iter().any(|head| accounts_for(&head.departure, line, look)));
    let mut own: Vec<_> = heads.iter().map(|head| describe(head, look)).collect();
    if let Some(first) = own.first_mut() {
        let others = list_others(&leads, &heads);
        first.sentences.extend(name_others(&others));
        first.signals.extend(others.iter().map(|lead| lead.departure.shift.clone()));
    }
    lines.splice(..0, own);
}

/// What began with the incident comes first, and among that a primary fault, and then what continues.
fn rank<'a>(leads: &'a [HealthLead], look: Look<'_>) -> Vec<&'a HealthLead> {
    let around_onset = look.earliest_onset()..=look.latest_onset();
    let mut ranked: Vec<_> = leads
        .iter()
        .filter(|HealthLead { departure, .. }| {
            let is_timely = departure.shift.began.is_some_and(|at| around_onset.contains(&at));
            is_of_incident(departure, look.store.state()) && (is_timely || !has_other_alert(look))
        })
        .collect();
    ranked.sort_by_key(|HealthLead { departure, .. }| {
        let is_late = departure.shift.began > Some(look.latest_onset());
        (is_late, !is_primary(departure.concern), !departure.continues, departure.concern)
    });
    ranked
}

/// `heads` are the signals that already have a line, and `lines` are those of the analyses.
fn needs_line(departure: &Departure, heads: &[&HealthLead], lines: &[Line]) -> bool {
    let concerns = || heads.iter().map(|head| head.departure.concern);
    if departure.statement.is_empty() || concerns().any(|concern| concern == departure.concern) {
        return false;
    }
    let has = |fault: Fault| lines.iter().any(|line| line.fault == fault);
    let faults = concerns().filter(|concern| !is_impact(*concern)).count();
    match departure.concern {
        Concern::Availability => !has(Fault::OfflinePartitions) || !departure.objects.is_empty(),
        Concern::Durability => !has(Fault::RefusedWrites) || departure.objects.len() == 1,
        Concern::Membership if has(Fault::LostBroker) => false,
        concern if is_primary(concern) => faults < MAX_FAULT_LINES,
        // A fault that is over does not account for what the brokers still refuse.
        Concern::Rejection if faults == 1 && departure.continues => {
            heads.iter().all(|head| !head.departure.continues)
        }
        _ => faults == 0 && !lines.iter().any(|line| line.fault.is_of_broker()),
    }
}

fn accounts_for(departure: &Departure, line: &Line, look: Look<'_>) -> bool {
    match line.fault {
        Fault::OfflinePartitions => departure.concern == Concern::Availability,
        Fault::RefusedWrites => departure.concern == Concern::Durability,
        // Once the fault is over, the skew that it left is what an alert about leaders means.
        Fault::Skew => {
            causes_skew(departure.concern) && (departure.continues || !look.alert.is_about_leaders)
        }
        _ => false,
    }
}

fn describe(lead: &HealthLead, look: Look<'_>) -> Line {
    let HealthLead { departure, evidence, row, target } = lead;
    let mut figure = Sentence { text: departure.quote(), ..Sentence::default() };
    if let Some(at) = departure.spread {
        figure.text += &format!(", some only since {}", look.window.format_time(at));
    }
    if !departure.continues {
        figure.text += &format!(", last seen at {}", look.window.format_time(departure.seen));
    }
    figure.citation = Some(format!("{evidence}:{row}"));
    figure.target.clone_from(target);
    let mut sentences = vec![figure];
    if has_other_alert(look) {
        let mut doubt = Sentence::default();
        Answer::TIMING_ONLY.clone_into(&mut doubt.text);
        sentences.push(doubt);
    }
    let mut names =
        [&departure.members, &departure.objects].map(|names| join_names(names)).into_iter();
    let named = names.find(|name| !name.is_empty() && departure.statement.contains(name));
    Line {
        fault: Fault::Health(departure.concern),
        subject: named.unwrap_or_else(|| departure.service.clone()),
        objects: [departure.members.as_slice(), &departure.objects].concat(),
        signals: vec![departure.shift.clone()],
        title: departure.statement.clone(),
        sentences,
        began: departure.shift.began,
        page: format!("{evidence}#line-{row}"),
    }
}

/// One signal of each concern that has no line.
fn list_others<'a>(leads: &[&'a HealthLead], heads: &[&HealthLead]) -> Vec<&'a HealthLead> {
    let mut others = leads.to_vec();
    others.retain(|HealthLead { departure, .. }| {
        let has_line = heads.iter().any(|head| head.departure.concern == departure.concern);
        departure.continues && !has_line && !is_impact(departure.concern)
    });
    others.sort_by_key(|lead| lead.departure.concern);
    others.dedup_by_key(|lead| lead.departure.concern);
    others
}

fn name_others(others: &[&HealthLead]) -> Option<Sentence> {
    let HealthLead { evidence, row, .. } = others.first()?;
    let titles: Vec<_> = others.iter().map(|lead| lead.departure.shift.title.as_str()).collect();
    let text = format!("Also abnormal: {}", titles.join("; "));
    Some(super::cite(text, *evidence, &format!("{evidence}#line-{row}")))
}
