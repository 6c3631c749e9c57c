//! Gives each row its state and its place. This is an order of checking, and says nothing about causes.
//!
//! The services that stand out come first, by weight. A callee whose calls fail or slow down also
//! carries the weight of its caller, and so precedes it. If those calls multiplied, the caller carries
//! the callee instead. The callers of such a caller only repeat it, so they follow unrelated leads.
//!
//! Then come the services that the first one depends on and that changed just before, those that moved
//! less, and those that only changed. If nothing stands out, the three heaviest are offered as within
//! noise. A release just before the impact precedes the services in which only details moved.
//!
//! A service that only gets more or less work from a listed one is an *echo*. It never stands out, and
//! comes last. If it measures nothing itself, it has no row.
//!
//! For example, `web` weighs 9, and its calls to `bank` fail, which weighs 2. `bank` gets 11.

use super::headline::{JUST_BEFORE_SECS, list_changed_dependencies};
use super::row::{Row, Rows, has_moved};
use crate::changes::measure::score::DETAIL_WEIGHT;
use service_types::changes::{Call, STANDS_OUT, ServiceState, Signal, SignalKind};
use std::collections::BTreeMap;

/// As many as the first screen shows.
const FIRST_SERVICES: usize = 3;
/// How far along a chain of calls a callee precedes its callers.
const MAX_CALL_DEPTH: usize = 4;
/// Traffic or a gauge that tripled is a clear change, although it is no lead.
const CLEAR_CHANGE: f64 = STANDS_OUT * DETAIL_WEIGHT;

pub(super) struct Place<'a> {
    pub row: &'a Row<'a>,
    pub state: ServiceState,
}

/// Two services that stand out, in the order in which to check them.
struct Precedence<'a> {
    first: &'a str,
    second: &'a str,
}

/// `has_series` says whether a single series is a lead.
pub(super) fn place_rows<'a>(
    rows: &'a Rows<'a>,
    calls: &[Call],
    has_series: bool,
) -> Vec<Place<'a>> {
    let sorted = sort_by_weight(rows, calls);
    let first_lead = sorted.first().copied().filter(|row| row.stands_out());
    let is_quiet = first_lead.is_none() && !has_series;
    let mut places = Vec::new();
    let mut echoes = Vec::new();
    let mut nearest = 0;
    for (position, row) in sorted.into_iter().enumerate() {
        let is_echo = first_lead.is_some_and(|lead| is_echo(row, lead, rows));
        let has_changed = row.events.iter().any(|event| row.times.is_near(event));
        if is_echo && row.own.is_empty() && !has_changed && !is_dropped_by(row, first_lead) {
            continue;
        }
        if is_echo {
            echoes.push(&row.name);
        }
        let state = if is_echo {
            ServiceState::Moved
        } else if row.stands_out() {
            ServiceState::StandsOut
        } else if row.patterns.iter().any(|pattern| pattern.needs_row)
            || !is_quiet && is_worth_listing(row, position)
        {
            ServiceState::Moved
        } else if has_changed {
            ServiceState::Changed
        } else if first_lead.is_some() && has_gone_idle(row) {
            echoes.push(&row.name);
            ServiceState::Moved
        } else if first_lead.is_none() && nearest < FIRST_SERVICES && row.weigh() > 0.0 {
            ServiceState::WithinNoise
        } else {
            ServiceState::Unchanged
        };
        if matches!(state, ServiceState::Moved | ServiceState::WithinNoise) {
            nearest += 1;
        }
        places.push(Place { row, state });
    }
    let suspects = first_lead.map(|row| list_changed_dependencies(row, rows)).unwrap_or_default();
    places.sort_by_key(|Place { row, state }| match state {
        ServiceState::StandsOut => 0,
        _ if suspects.iter().any(|suspect| suspect.name == row.name) => 1,
        ServiceState::Moved if !echoes.contains(&&row.name) && !has_only_details(row) => 2,
        ServiceState::Moved | ServiceState::Changed if was_just_released(row) => 3,
        ServiceState::Moved if !echoes.contains(&&row.name) => 4,
        ServiceState::Moved | ServiceState::Changed if row.find_preceding_change().is_some() => 5,
        ServiceState::Moved => 6,
        ServiceState::Changed => 7,
        ServiceState::WithinNoise => 8,
        _ => 9,
    });
    places
}

/// Whether all that moved are percentiles, unfamiliar gauges and the like.
fn has_only_details(row: &Row<'_>) -> bool {
    let mut moved = row.own.iter().chain(&row.seen).filter(|signal| signal.weigh() >= CLEAR_CHANGE);
    row.patterns.is_empty()
        && row.score() < CLEAR_CHANGE
        && moved.all(|signal| signal.is_guess || signal.kind != SignalKind::Traffic)
}

fn was_just_released(row: &Row<'_>) -> bool {
    let earliest = row.times.start().plus_secs(-JUST_BEFORE_SECS);
    row.find_preceding_change().is_some_and(|change| change.is_release() && change.at >= earliest)
}

fn is_amount_of_work(signal: &Signal) -> bool {
    matches!(signal.kind, SignalKind::Traffic | SignalKind::Stopped)
}

/// Whether only its amount of work changed clearly, and another service accounts for that.
fn is_echo(row: &Row<'_>, first_lead: &Row<'_>, rows: &Rows<'_>) -> bool {
    let signals = row.own.iter().chain(&row.seen).copied();
    let clear: Vec<&Signal> = signals.filter(|signal| signal.weigh() >= CLEAR_CHANGE).collect();
    if row.name == first_lead.name
        || !row.patterns.is_empty()
        || clear.is_empty()
        || !clear.iter().copied().all(is_amount_of_work)
    {
        return false;
    }
    let has_fallen = |signal: &&Signal| {
        signal.kind == SignalKind::Stopped || signal.shift.after < signal.shift.before
    };
    // More calls do not account for less work, nor fewer for more.
    if clear.iter().any(has_fallen) && !clear.iter().all(has_fallen) {
        return false;
    }
    let is_from_caller = |signal: &&Signal| signal.service != row.name;
    if clear.iter().any(is_from_caller) {
        // Its own calls may have multiplied or stopped for a reason of its own.
        return !clear.iter().any(|signal| {
            signal.service == row.name && signal.callee.is_some() && row.stands_out()
        });
    }
    // A store that counts no requests does only what its clients ask, also where no call is measured.
    let has_input = row.own.iter().any(|signal| {
        signal.kind == SignalKind::Traffic || signal.callee.is_some() || signal.messages.is_some()
    });
    let has_stopped = |other: &Row<'_>| {
        other.own.iter().any(|signal| signal.kind == SignalKind::Stopped && signal.stands_out())
    };
    let mut callers = row.seen.iter().filter_map(|signal| rows.get(&signal.service));
    !has_input && (has_stopped(first_lead) || callers.any(has_stopped))
}

/// Whether the first lead has stopped calling it, so that the headline may name it.
fn is_dropped_by(row: &Row<'_>, first_lead: Option<&Row<'_>>) -> bool {
    row.seen.iter().any(|signal| {
        signal.kind == SignalKind::Stopped
            && first_lead.is_some_and(|lead| lead.name == signal.service)
    })
}

/// Whether the service's request rate fell to zero. That scores nothing if the baseline had an idle
/// minute, but the service is not unchanged.
fn has_gone_idle(row: &Row<'_>) -> bool {
    row.find_request_total(SignalKind::Traffic).is_some_and(|total| {
        total.shift.after == Some(0.0) && total.shift.before.is_some_and(|rate| rate > 0.0)
    })
}

/// Whether it changed clearly, or moved at all and would be on the first screen.
fn is_worth_listing(row: &Row<'_>, position: usize) -> bool {
    let mut signals = row.own.iter().chain(&row.seen);
    let is_first = position < FIRST_SERVICES;
    row.score() >= CLEAR_CHANGE
        || is_first && !row.patterns.is_empty()
        || signals.any(|signal| {
            signal.weigh() >= CLEAR_CHANGE
                || is_first && signal.kind != SignalKind::Other && has_moved(signal)
        })
}

/// Services that stand out come first, and among them those that did so before the alert.
fn sort_by_weight<'a>(rows: &'a Rows<'a>, calls: &[Call]) -> Vec<&'a Row<'a>> {
    let precedences = list_precedences(rows, calls);
    let own: BTreeMap<&str, f64> =
        rows.iter().map(|row| (row.name.as_str(), row.weigh())).collect();
    let mut weights = own.clone();
    for _ in 0..MAX_CALL_DEPTH {
        let mut next = BTreeMap::new();
        for (name, weight) in &own {
            let followers = precedences.iter().filter(|precedence| precedence.first == *name);
            let carried = followers.filter_map(|precedence| weights.get(precedence.second));
            next.insert(*name, weight + carried.copied().fold(0.0, f64::max));
        }
        weights = next;
    }
    let weigh = |row: &Row<'_>| weights.get(row.name.as_str()).copied().unwrap_or(0.0);
    let mut sorted: Vec<&Row<'_>> = rows.iter().collect();
    sorted.sort_by(|left, right| weigh(right).total_cmp(&weigh(left)));
    let follows = |name: &str| precedences.iter().any(|precedence| precedence.second == name);
    let heaviest = sorted.first().map(|row| row.name.as_str());
    let is_remote = |name: &str| {
        // The heaviest service is exempt, because in a cycle of calls every service would count as
        // remote.
        Some(name) != heaviest
            && precedences.iter().any(|pair| pair.second == name && follows(pair.first))
    };
    sorted.sort_by_key(|row| (!row.stands_out(), !row.stood_out_in_time(), is_remote(&row.name)));
    sorted
}

fn list_precedences<'a>(rows: &Rows<'_>, calls: &'a [Call]) -> Vec<Precedence<'a>> {
    let stands_out = |name: &str| rows.get(name).is_some_and(Row::stands_out);
    let mut precedences = Vec::new();
    for Call { caller, callee, changed } in calls {
        if changed.is_empty() || !stands_out(caller) || !stands_out(callee) {
            continue;
        }
        precedences.push(if changed.contains(&SignalKind::Traffic) {
            Precedence { first: caller, second: callee }
        } else {
            Precedence { first: callee, second: caller }
        });
    }
    precedences
}
