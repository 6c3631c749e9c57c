//! Makes one row per service from the signals, changes and log patterns of all scans.
//!
//! 1. `hosts` replaces the name of a host with that of its service, and `ending` notes what has ended.
//!    After a recovery, `relapse` notes when each signal moved again.
//! 2. `row` gathers what is known about each service, including what its callers saw.
//! 3. `rank` gives each row its state and its place, from the `calls` between the services.
//! 4. `sentences` and `headline` describe each row.
//!
//! For example, `web` sees its calls to `bank` fail, and fails itself. Both stand out. `bank` comes
//! first although it reports nothing itself, with the sentence "100% of calls to bank fail, up from
//! 0%, seen by web".

mod calls;
mod ending;
mod headline;
mod hosts;
mod rank;
mod relapse;
pub(crate) mod row;
pub(super) mod sentences;
#[cfg(test)]
mod tests;
mod times;

pub(in crate::changes) use hosts::Hosts;
pub(in crate::changes) use sentences::draft_clause;
pub(in crate::changes) use times::Times;

use crate::changes::measure::score::{DETAIL_WEIGHT, MOVED};
use crate::changes::word::wording::{Wording, write_sentence};
use row::{Row, Rows};
use sentences::Fact;
use service_types::changes::{
    Event, Instance, PatternLead, Service, ServiceState, ServicesView, Signal, SignalKind,
};

/// A signal that scores less is not listed.
const MIN_SCORE: f64 = MOVED * DETAIL_WEIGHT;

/// What all scans have found. Hosts have been resolved.
pub(in crate::changes) struct Findings {
    pub signals: Vec<Signal>,
    /// The most relevant first.
    pub events: Vec<Event>,
    /// Without the dismissed ones.
    pub patterns: Vec<PatternLead>,
    pub instances: Vec<Instance>,
    /// Whether a single series is a lead.
    pub has_series: bool,
}

/// Gives each signal its sentence and its end, before the rows are gathered.
pub(super) fn complete_signals(findings: &mut Findings, times: Times) {
    for signal in &mut findings.signals {
        signal.scanned = Some(times.windows.incident);
    }
    for signal in findings.signals.iter_mut().filter(|signal| signal.text.is_empty()) {
        // A stored signal without a sentence has its unit only as part of a figure.
        signal.is_share = signal.shift.after_text.ends_with('%');
        signal.text = word_stored_signal(signal);
    }
    if times.is_relapse {
        for Signal { shift, .. } in &mut findings.signals {
            shift.began = relapse::find_return(shift, times.start()).or(shift.began);
        }
    }
    ending::add_endings(&mut findings.signals, &findings.events, times.windows.baseline.end);
}

pub(super) fn describe_rows<'a>(findings: &Findings, rows: &'a Rows<'a>) -> ServicesView {
    let mut view =
        ServicesView { calls: calls::list(&findings.signals), ..ServicesView::default() };
    for place in rank::place_rows(rows, &view.calls, findings.has_series) {
        view.services.push(describe(place.row, place.state, rows));
    }
    let is_in_row =
        |event: &Event| view.services.iter().any(|service| service.events.contains(event));
    view.events = findings.events.iter().filter(|event| !is_in_row(event)).cloned().collect();
    view
}

/// A stored signal without a sentence has the route or instance only in its scope.
fn word_stored_signal(signal: &Signal) -> String {
    let place = signal.shift.scope.strip_prefix(&signal.service).unwrap_or_default();
    write_sentence(signal, &Wording::default()) + place
}

fn describe(row: &Row<'_>, state: ServiceState, rows: &Rows<'_>) -> Service {
    let facts = sentences::list_facts(row);
    let differing = sentences::find_differing_instance(&facts, row);
    let mut service = Service { key: row.to_key(), ..Service::default() };
    service.name.clone_from(&row.name);
    service.state = state;
    service.score = row.score();
    service.overall = SignalKind::OVERALL.map(|kind| row.find_request_total(kind).cloned());
    service.patterns = row.patterns.iter().map(|pattern| pattern.lead.key.clone()).collect();
    service.instances = row.list_instances(differing);
    service.remark = headline::write_remark(row, &service, rows);
    if state != ServiceState::Unchanged {
        service.events = row.events.iter().copied().cloned().collect();
        service.events.sort_by_key(|event| event.at);
        service.sentences = sentences::choose_sentences(&facts, row, state);
    }
    service.signals = list_signals(row, &facts, &service);
    if state == ServiceState::StandsOut {
        service.headline = headline::write_headline(row, &service);
        service.second_line = headline::write_second_line(row, rows);
    }
    service
}

/// Lists a row's signals: first those behind its sentences, then the strongest of each kind, then
/// the others that moved, and last the levels left over from before the window.
fn list_signals(row: &Row<'_>, facts: &[Fact<'_>], service: &Service) -> Vec<Signal> {
    let mut listed: Vec<&Signal> = Vec::new();
    for sentence in &service.sentences {
        let fact = facts.iter().find(|fact| fact.sentence.key == sentence.key);
        listed.extend(fact.and_then(|fact| fact.signal));
    }
    let moved = || row.own.iter().copied().filter(|signal| signal.shift.score >= MIN_SCORE);
    for signal in moved().filter(|signal| signal.kind.can_lead()) {
        if listed.iter().all(|other| other.kind != signal.kind && other.text != signal.text) {
            listed.push(signal);
        }
    }
    for signal in moved() {
        // Several metrics may count the same requests.
        if listed.iter().all(|other| other.text != signal.text) {
            listed.push(signal);
        }
    }
    listed.extend(row.own.iter().copied().filter(|signal| signal.is_left_over));
    listed.into_iter().cloned().collect()
}
