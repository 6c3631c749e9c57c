//! Decodes the state and its events, and applies them. This code loads with the state.

use super::subscription::mark_connected;
use super::{Deferred, Live, LoadedIncident, Log, Move};
use crate::api::codec::from_json;
use crate::ui::markdown;
use crate::views::VIEWS;
use ledger::id::Slug;
use ledger::model::actor::Names;
use ledger::model::event::{Event, IncidentEvent};
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, Touched, apply};
use leptos::prelude::*;
use serde::Deserialize;
use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// What can be done with a loaded state.
pub(super) struct Replica {
    pub(super) receive_entry: fn(Live, &str),
    pub(super) receive_names: fn(Live, &str),
    /// Makes every live view recompute.
    pub(super) touch_all: fn(Live),
    pub(super) fetch_log: fn(Live),
    pub(super) move_in_log: fn(Live, Move),
}

static REPLICA: Replica = Replica {
    receive_entry,
    receive_names,
    touch_all: |live| change(live, |_| Touched::ALL),
    fetch_log: Live::fetch_log,
    move_in_log: Live::move_in_log,
};

/// Replaces the state with a response of `/i/<slug>/state`. Returns false if it is unreadable.
type ReceiveState = fn(Live, Slug, &str) -> bool;

pub(super) async fn load() -> Option<ReceiveState> {
    load_replica().await.ok()
}

#[wasm_split(state, fallible)]
fn load_replica() -> Result<ReceiveState, SplitLoaderError> {
    markdown::install();
    Ok(receive_state)
}

#[derive(Deserialize)]
struct StateResponse {
    state: State,
    names: Names,
}

fn receive_state(live: Live, slug: Slug, json: &str) -> bool {
    let Ok(StateResponse { state, names }) = from_json(json) else { return false };
    let subscription = live.subscription;
    let known = subscription.last_seq(live);
    if state.redactions.iter().any(|redaction| redaction.stamp.seq > known) {
        subscription.reload_after_redaction();
        return true;
    }
    if live.replica().is_none() {
        // A request for the log has been waiting for the state.
        live.past.log.set(Log::Asleep);
    }
    let changes = vec![(subscription.next_change(), Touched::ALL)];
    let state = Deferred::new(state);
    let incident = LoadedIncident { slug, state, names, views: &VIEWS, replica: &REPLICA, changes };
    live.room.set(Some(Arc::new(incident)));
    live.waiting.update_value(Vec::clear);
    subscription.listen(live);
    live.refresh_log();
    true
}

fn receive_entry(live: Live, json: &str) {
    let subscription = live.subscription;
    let Ok(entry) = from_json::<Entry>(json) else {
        return subscription.reload(live, "the server sent an unknown event");
    };
    let current = subscription.last_seq(live);
    if entry.seq <= current {
        return;
    }
    if matches!(entry.event, Content::Event(Event::Incident(IncidentEvent::TextRedacted { .. }))) {
        return subscription.reload_after_redaction();
    }
    if entry.seq != current + 1 {
        return subscription.restart(live);
    }
    change_quietly(live, |incident| apply(&mut incident.state, &entry));
    announce_entry(live);
    if !live.past.push(entry) {
        live.fetch_log();
    }
    mark_connected(live);
}

fn receive_names(live: Live, json: &str) {
    if let Ok(names) = from_json(json) {
        change(live, |incident| {
            incident.names = names;
            Touched::ALL
        });
    }
}

/// Updates the views at the first and after the last of the entries that arrive together. One write
/// can have hundreds, and each update takes time in proportion to the incident.
fn announce_entry(live: Live) {
    thread_local! {
        static ARRIVED: Cell<usize> = const { Cell::new(0) };
    }
    if ARRIVED.replace(ARRIVED.get() + 1) > 0 {
        return;
    }
    live.room.notify();
    let announce_rest = move || {
        if ARRIVED.take() > 1 {
            live.room.notify();
        }
    };
    set_timeout(announce_rest, Duration::ZERO);
}

fn change(live: Live, change: impl FnOnce(&mut LoadedIncident) -> Touched) {
    change_quietly(live, change);
    live.room.notify();
}

fn change_quietly(live: Live, change: impl FnOnce(&mut LoadedIncident) -> Touched) {
    live.room.try_update_untracked(|incident| {
        if let Some(incident) = incident {
            let incident = Arc::make_mut(incident);
            let touched = change(incident);
            incident.changes.push((live.subscription.next_change(), touched));
        }
    });
}
