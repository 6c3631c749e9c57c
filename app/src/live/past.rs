//! Computes earlier states from the event log in the browser.
//!
//! The displayed time changes only once its state is ready, so the two always match.

use super::subscription::{fetch_text, page_build};
use super::{Deferred, Live, LoadedIncident};
use crate::api::codec::from_json;
use crate::ui::reactive::spawn_local;
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::replay::apply::{Entry, Touched};
use ledger::replay::history::{ReplayLog, redaction_count};
use leptos::prelude::*;
use std::sync::Arc;
use views::changes::{Changes, changes};

/// The displayed time and the log behind it.
#[derive(Clone, Copy)]
pub struct Past {
    /// `None` means live.
    pub at: RwSignal<Option<Micros>>,
    pub log: RwSignal<Log>,
    /// `None` until the log has loaded; pages show the server's rendering meanwhile.
    pub(super) incident: RwSignal<Option<Arc<LoadedIncident>>>,
    /// `None` until the first event of the log has arrived.
    history: StoredValue<Option<Deferred<ReplayLog>>>,
    /// Whether the log has been requested and must be kept current.
    is_requested: StoredValue<bool>,
    /// A move requested before the log had loaded.
    pending_move: StoredValue<Option<Move>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Log {
    /// Not requested yet.
    Asleep,
    /// Loading: `have` of `of` events have arrived.
    Coming {
        have: u64,
        of: u64,
    },
    /// Loaded, and extended by live events.
    Here,
    Failed,
}

/// A change of the displayed time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    To(Micros),
    /// To the previous event.
    Back,
    /// To the next event, or to live after the last.
    On,
    /// By a number of seconds, in either direction.
    Secs(i64),
    First,
    Now,
}

impl Past {
    pub(super) fn new() -> Self {
        Self {
            at: RwSignal::new(None),
            log: RwSignal::new(Log::Asleep),
            incident: RwSignal::new(None),
            history: StoredValue::new(None),
            is_requested: StoredValue::new(false),
            pending_move: StoredValue::new(None),
        }
    }

    /// Whether an earlier time is displayed.
    pub fn is_on(self) -> bool {
        self.at.with(Option::is_some)
    }

    pub(super) fn reset(self, at: Option<Micros>) {
        // Setting it redraws every control that asks whether the page shows the past.
        if at.is_some() || self.at.get_untracked().is_some() {
            self.at.set(at);
        }
        self.incident.set(None);
        self.log.set(Log::Asleep);
        self.history.set_value(None);
        self.is_requested.set_value(false);
        self.pending_move.set_value(None);
    }

    /// Appends a live event. Returns false if earlier events are missing.
    pub(super) fn push(self, entry: Entry) -> bool {
        self.log.with_untracked(|log| *log != Log::Here) || self.append(entry)
    }

    fn append(self, entry: Entry) -> bool {
        let append = |history: &mut Option<Deferred<ReplayLog>>| {
            history.get_or_insert_with(|| Deferred::new(ReplayLog::default())).push(entry)
        };
        self.history.try_update_value(append) == Some(true)
    }

    /// `None` while the log is empty.
    fn with_history<T>(self, read: impl FnOnce(&ReplayLog) -> T) -> Option<T> {
        self.history.with_value(|history| history.as_deref().map(read))
    }

    fn last_seq(self) -> u64 {
        self.with_history(ReplayLog::seq).unwrap_or(0)
    }
}

impl Live {
    /// Changes the displayed time. Only the first move needs the server.
    pub fn travel(self, to: Move) {
        let past = self.past;
        if to == Move::Now {
            past.pending_move.set_value(None);
            if past.at.get_untracked().is_some() {
                past.at.set(None);
                past.incident.set(None);
                if let Some(replica) = self.replica() {
                    (replica.touch_all)(self);
                }
            }
            return;
        }
        match self.replica().filter(|_| past.log.with_untracked(|log| *log == Log::Here)) {
            Some(replica) => (replica.move_in_log)(self, to),
            None => {
                past.pending_move.set_value(Some(to));
                self.look_back();
            }
        }
    }

    pub(super) fn move_in_log(self, to: Move) {
        let past = self.past;
        let at = past.at.get_untracked();
        let target = past.with_history(|history| {
            let current = at.unwrap_or(Micros(i64::MAX));
            let (first, last) = history.span()?;
            Some(match to {
                Move::To(time) => Some(time.max(first)),
                Move::Back => Some(history.before(current).unwrap_or(first)),
                Move::On => history.after(current),
                Move::Secs(secs) => {
                    Some(current.min(last).plus_secs(secs).max(first)).filter(|moved| *moved < last)
                }
                Move::First => Some(first),
                Move::Now => None,
            })
        });
        match target.flatten() {
            Some(Some(time)) => self.show_as_of(time),
            Some(None) => self.travel(Move::Now),
            None => {}
        }
    }

    /// Fetches the log, unless it is loaded or loading.
    pub fn look_back(self) {
        let past = self.past;
        if !past.log.with_untracked(|log| matches!(log, Log::Asleep | Log::Failed)) {
            return;
        }
        if let Some(replica) = self.replica() {
            return (replica.fetch_log)(self);
        }
        // The log follows the state.
        past.is_requested.set_value(true);
        past.log.set(Log::Coming { have: 0, of: 0 });
        self.request_state();
    }

    /// Returns `None` until the log has loaded. Without `to`, compares with the present.
    pub fn changes(self, from: Micros, to: Option<Micros>, viewer: &ActorId) -> Option<Changes> {
        if self.past.log.with(|log| *log != Log::Here) {
            return None;
        }
        let names =
            self.room.with(|incident| incident.as_ref().map(|incident| incident.names.clone()))?;
        self.past.with_history(|history| {
            let first = history.seq_at(from);
            let last = to.map_or_else(|| history.seq(), |to| history.seq_at(to)).max(first);
            changes(
                &history.at_seq(first),
                history.between(first, last),
                &history.at_seq(last),
                &names,
                viewer,
            )
        })
    }

    pub(super) fn refresh_log(self) {
        if self.past.at.get_untracked().is_some() || self.past.is_requested.get_value() {
            self.fetch_log();
        }
    }

    /// Fetches the missing events in chunks, then applies any pending move.
    pub(super) fn fetch_log(self) {
        let past = self.past;
        if past.log.with_untracked(|log| matches!(log, Log::Coming { .. })) {
            return;
        }
        past.is_requested.set_value(true);
        past.log.set(Log::Coming { have: past.last_seq(), of: 0 });
        spawn_local(async move {
            loop {
                // The request needs the redaction count.
                let incident = self.room.with_untracked(|incident| {
                    incident.as_ref().map(|incident| {
                        (
                            incident.slug.clone(),
                            incident.state.seq,
                            redaction_count(&incident.state),
                        )
                    })
                });
                let Some((slug, of, epoch)) = incident else {
                    past.log.set(Log::Asleep);
                    return;
                };
                let have = past.last_seq();
                if have >= of {
                    break;
                }
                past.log.set(Log::Coming { have, of });
                let address =
                    format!("/i/{slug}/log?after={have}&epoch={epoch}&build={}", page_build());
                let response = (fetch_text(&address).await)
                    .and_then(|json| from_json::<Vec<Entry>>(&json).map_err(|_| None));
                if !self.subscription.follows(&slug) {
                    return; // The user has left the incident.
                }
                match response {
                    // Accepting any other chunk could loop forever.
                    Ok(entries) if entries.first().is_some_and(|first| first.seq == have + 1) => {
                        for entry in entries {
                            past.append(entry);
                        }
                    }
                    Err(Some(410)) => {
                        past.log.set(Log::Failed);
                        return self
                            .subscription
                            .reload(self, "text was redacted or the server was upgraded");
                    }
                    _ => return past.log.set(Log::Failed),
                }
            }
            past.log.set(Log::Here);
            let pending_move = past.pending_move.try_update_value(Option::take).flatten();
            match (pending_move, past.at.get_untracked()) {
                (Some(pending_move), _) => self.travel(pending_move),
                (None, Some(at)) => self.show_as_of(at),
                (None, None) => {}
            }
        });
    }

    fn show_as_of(self, at: Micros) {
        let state = self.past.with_history(|history| history.as_of(at)).unwrap_or_default();
        let Some(now) = self.room.get_untracked() else { return };
        let (slug, names) = (now.slug.clone(), now.names.clone());
        let changes = vec![(self.subscription.next_change(), Touched::ALL)];
        self.past.incident.set(Some(Arc::new(LoadedIncident {
            slug,
            state: Deferred::new(state),
            names,
            changes,
            ..*now
        })));
        self.past.at.set(Some(at));
    }
}
