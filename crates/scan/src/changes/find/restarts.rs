//! Tells a restart from a loss, gives an outage its end, and joins the turns of a rolling restart.
//!
//! A pod of a StatefulSet keeps its name when it is replaced, but gets another address. Prometheus
//! sees one target vanish and another appear.
//!
//! For example, `db-0` answers at a new address from 10:00:30, and `db-1` from 10:02:00. That is one
//! restart of `db`, which was over by 10:02:00, and no loss.

use super::events::Merged;
use super::scrapes::{AddressPeriod, Scrapes};
use super::search::Search;
use super::titles::{Untitled, Variant};
use crate::changes::fetch::client::Client;
use evidence::time::{Micros, Window};
use service_types::changes::EventKind;
use std::collections::BTreeSet;

/// A pod has 30 s to shut down by default, and its successor must be scheduled. After a longer
/// pause, the outage and the start are two changes.
const MAX_PAUSE_SECS: i64 = 90;
/// An operator waits for each member to catch up before it restarts the next.
const MAX_TURN_SECS: i64 = 300;

/// Corrects the events of targets by what their instances did next.
pub(super) fn follow_instances(
    client: &mut Client<'_>,
    search: &Search<'_>,
    found: &mut Vec<Merged>,
) {
    let instances: BTreeSet<_> = found.iter().filter_map(|merged| merged.target.clone()).collect();
    let Some(scrapes) = Scrapes::load(client, search, &instances) else { return };
    for instance in &instances {
        let address_periods = scrapes.list_address_periods(instance);
        let is_own = |merged: &mut Merged| merged.target.as_ref() == Some(instance);
        let mut own: Vec<_> = found.extract_if(.., is_own).collect();
        for (old, new) in address_periods.iter().zip(address_periods.iter().skip(1)) {
            Replacement { old, new, search }.rewrite(&mut own);
        }
        for Merged { change, .. } in &mut own {
            add_end(change, &address_periods);
        }
        found.append(&mut own);
    }
}

/// Two pods of the same name, one after the other.
struct Replacement<'a> {
    old: &'a AddressPeriod,
    new: &'a AddressPeriod,
    search: &'a Search<'a>,
}

impl Replacement<'_> {
    /// Puts a restart in the place of the loss and the gain. Until the new pod answers, the loss
    /// stands.
    fn rewrite(&self, events: &mut Vec<Merged>) {
        let Self { old, new, search } = self;
        let Some(&back) = new.answers.first() else {
            events.retain(|merged| merged.change.event.kind != EventKind::TargetAppeared);
            return;
        };
        let parts = events.extract_if(.., |merged| self.explains(&merged.change, back));
        let Some(part) = parts.min_by_key(|merged| merged.change.event.kind) else { return };
        let mut add = |kind, at| {
            let mut merged = Merged { last: at, ..part.clone() };
            merged.change.event.kind = kind;
            merged.change.event.at = at;
            merged.change.end_at(back);
            events.push(merged);
        };
        let mut restarted = new.first_scraped;
        if let Some(stopped) = old.answers.last().map(|last| last.plus_secs(search.scrape_secs)) {
            if restarted <= stopped.plus_secs(MAX_PAUSE_SECS) {
                restarted = restarted.min(stopped);
            } else {
                add(EventKind::TargetDown, stopped);
            }
        }
        add(EventKind::Restart, restarted);
    }

    fn explains(&self, Untitled { event, .. }: &Untitled, back: Micros) -> bool {
        let since = self.old.answers.last().unwrap_or(&self.old.first_scraped);
        // The old target is still reported for some steps after the new one has answered.
        let reported = back.plus_secs(2 * event.uncertainty_secs);
        let until = self.new.answers.last().map_or(back, |last| reported.min(*last));
        event.kind != EventKind::Restart && (*since..=until).contains(&event.at)
    }
}

/// An instance that answered again was not lost, but down until then.
fn add_end(change: &mut Untitled, address_periods: &[AddressPeriod]) {
    let began = change.event.at;
    let mut answers = address_periods.iter().flat_map(|address_period| &address_period.answers);
    if matches!(change.event.kind, EventKind::TargetDown | EventKind::TargetVanished)
        && let Some(&back) = answers.find(|at| **at >= began)
        && back > began
    {
        change.event.kind = EventKind::TargetDown;
        change.end_at(back);
    }
}

/// Joins the restarts of a service's instances that followed each other, with the scrapes that
/// failed meanwhile.
pub(super) fn join_turns(changes: &mut Vec<Untitled>) {
    let has_ended = |change: &mut Untitled| {
        change.event.kind == EventKind::Restart
            && change.variant == Variant::Plain
            && change.find_end().is_some()
    };
    let mut restarts: Vec<_> = changes.extract_if(.., has_ended).collect();
    restarts.sort_by_cached_key(|change| (change.event.subject.clone(), change.event.at));
    restarts.dedup_by(|next, kept| {
        let is_next_turn = next.event.subject == kept.event.subject
            && next.places.is_disjoint(&kept.places)
            && kept.find_end().is_some_and(|end| next.event.at <= end.plus_secs(MAX_TURN_SECS));
        if is_next_turn {
            kept.absorb(next);
        }
        is_next_turn
    });
    for restart in &mut restarts {
        let outages: Vec<_> =
            changes.extract_if(.., |change| is_turn_of(change, restart)).collect();
        for mut outage in outages {
            if outage.event.at < restart.event.at {
                restart.event.at = outage.event.at;
                restart.event.uncertainty_secs = outage.event.uncertainty_secs;
            }
            restart.absorb(&mut outage);
        }
    }
    changes.append(&mut restarts);
}

/// Whether the change is only a brief outage during a restart of several instances.
fn is_turn_of(change: &Untitled, restart: &Untitled) -> bool {
    let is_turn = |(place, outage): (&String, &Window)| {
        restart.outages.get(place).is_some_and(|turn| {
            turn.overlaps(*outage) && turn.start <= outage.start.plus_secs(MAX_PAUSE_SECS)
        })
    };
    change.event.kind == EventKind::TargetDown
        && change.event.subject == restart.event.subject
        && restart.places.len() > 1
        && change.find_end().is_some()
        && change.outages.iter().all(is_turn)
}
