//! What was believed at a time: the log as the browser holds it, and the time the screen is at.
//!
//! What is hard here: the screen must never show one time under the name of another. So a time chosen before the log has come is kept
//! until it can be folded, events that arrive meanwhile go into the log and the live state alone, and nothing can be sent.

use super::wire::{fetch_json, page_build};
use super::{Live, RoomState};
use evidence::time::Micros;
use ledger::apply::{Entry, Touched};
use ledger::history::{History, redaction_count};
use ledger::id::ActorId;
use ledger::view::changes::{Changes, changes};
use leptos::prelude::*;
use leptos::task::spawn_local;
use std::sync::Arc;

/// The time the screen is at, and the log it is folded from. Part of [`Live`].
#[derive(Clone, Copy)]
pub struct Past {
    /// The time, if it is not now.
    pub at: RwSignal<Option<Micros>>,
    /// How far the log has come.
    pub log: RwSignal<Log>,
    /// The state as of that time, once it could be folded; until then pages show what the server made of the same time.
    pub(super) room: RwSignal<Option<Arc<RoomState>>>,
    history: StoredValue<History>,
    /// Somebody has looked back: the log is kept up to date.
    asked: StoredValue<bool>,
    /// Where somebody wanted to go before the log had come.
    wanted: StoredValue<Option<Move>>,
}

/// How far the log has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Log {
    /// Nobody has looked back yet.
    Asleep,
    /// It is on its way.
    Coming {
        /// Events that are here.
        have: u64,
        /// Events there are.
        of: u64,
    },
    /// All of it is here, and grows with the live events.
    Here,
    /// It could not be read. Looking back again tries again.
    Failed,
}

/// A move on the axis of recorded time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// To a time.
    To(Micros),
    /// One event back.
    Back,
    /// One event on; after the last one it is now.
    On,
    /// So many seconds on, or back.
    Secs(i64),
    /// To the first event.
    First,
    /// To now.
    Now,
}

impl Past {
    pub(super) fn new() -> Self {
        Self {
            at: RwSignal::new(None),
            log: RwSignal::new(Log::Asleep),
            room: RwSignal::new(None),
            history: StoredValue::new(History::default()),
            asked: StoredValue::new(false),
            wanted: StoredValue::new(None),
        }
    }

    /// Whether the screen shows another time than now.
    pub fn is_on(self) -> bool {
        self.at.with(Option::is_some)
    }

    /// Begins with another incident, at the time its page was made for.
    pub(super) fn reset(self, at: Option<Micros>) {
        self.at.set(at);
        self.room.set(None);
        self.log.set(Log::Asleep);
        self.history.set_value(History::default());
        self.asked.set_value(false);
        self.wanted.set_value(None);
    }

    /// Takes a live event into the log; false if the log lacks what stands before it.
    pub(super) fn push(self, entry: &Entry) -> bool {
        self.log.with_untracked(|log| *log != Log::Here)
            || self.history.try_update_value(|history| history.push(entry.clone())) == Some(true)
    }
}

impl Live {
    /// Moves the screen in time. The first move fetches the log; later ones ask nobody.
    pub fn travel(self, to: Move) {
        let past = self.past;
        if to == Move::Now {
            past.wanted.set_value(None);
            if past.at.get_untracked().is_some() {
                past.at.set(None);
                past.room.set(None);
                // Views that followed the past look at the present again.
                self.wire.touch_all(self);
            }
            return;
        }
        if past.log.with_untracked(|log| *log != Log::Here) {
            past.wanted.set_value(Some(to));
            self.look_back();
            return;
        }
        let at = past.at.get_untracked();
        let target = past.history.with_value(|history| {
            let here = at.unwrap_or(Micros(i64::MAX));
            let (first, last) = history.span()?;
            Some(match to {
                Move::To(time) => Some(time.max(first)),
                Move::Back => Some(history.before(here).unwrap_or(first)),
                Move::On => history.after(here),
                Move::Secs(secs) => {
                    Some(here.min(last).plus_secs(secs).max(first)).filter(|moved| *moved < last)
                }
                Move::First => Some(first),
                Move::Now => None,
            })
        });
        match target {
            Some(Some(time)) => self.show_as_of(time),
            Some(None) => self.travel(Move::Now),
            None => {}
        }
    }

    /// Fetches the log, unless it is here or on its way.
    pub fn look_back(self) {
        if self.past.log.with_untracked(|log| matches!(log, Log::Asleep | Log::Failed)) {
            self.fetch_log();
        }
    }

    /// What changed from one time to another, by the log; none until that is here. Without an end: to now.
    pub fn changes(self, from: Micros, to: Option<Micros>, who: &ActorId) -> Option<Changes> {
        if self.past.log.with(|log| *log != Log::Here) {
            return None;
        }
        let names = self.room.with(|room| room.as_ref().map(|room| room.names.clone()))?;
        Some(self.past.history.with_value(|history| {
            let first = history.seq_at(from);
            let last = to.map_or_else(|| history.seq(), |to| history.seq_at(to)).max(first);
            changes(
                &history.at_seq(first),
                history.between(first, last),
                &history.at_seq(last),
                &names,
                who,
            )
        }))
    }

    /// After the live state was fetched anew, or the page began in the past.
    pub(super) fn log_after_state(self) {
        if self.past.at.get_untracked().is_some() || self.past.asked.get_value() {
            self.fetch_log();
        }
    }

    /// Fetches what the log lacks, in chunks, until it is where the live state is; then does what was asked for meanwhile.
    pub(super) fn fetch_log(self) {
        let past = self.past;
        if past.log.with_untracked(|log| matches!(log, Log::Coming { .. })) {
            return;
        }
        past.asked.set_value(true);
        past.log.set(Log::Coming { have: past.history.with_value(History::seq), of: 0 });
        spawn_local(async move {
            loop {
                // Without a state the log's redactions are not known: the state comes first and calls again.
                let room = self.room.with_untracked(|room| {
                    room.as_ref().map(|room| {
                        (room.slug.clone(), room.state.seq, redaction_count(&room.state))
                    })
                });
                let Some((slug, of, epoch)) = room else {
                    past.log.set(Log::Asleep);
                    return;
                };
                let have = past.history.with_value(History::seq);
                if have >= of {
                    break;
                }
                past.log.set(Log::Coming { have, of });
                let address =
                    format!("/i/{slug}/log?after={have}&epoch={epoch}&build={}", page_build());
                let answer = fetch_json::<Vec<Entry>>(&address).await;
                if !self.wire.follows(&slug) {
                    return; // The reader has gone elsewhere meanwhile, and everything was reset.
                }
                match answer {
                    // A chunk always brings what follows; one that does not would be asked for again for ever.
                    Ok(entries) if entries.first().is_some_and(|first| first.seq == have + 1) => {
                        past.history.update_value(|history| {
                            for entry in entries {
                                history.push(entry);
                            }
                        })
                    }
                    Err(Some(410)) => {
                        past.log.set(Log::Failed);
                        return self.wire.reload(self, "something was taken out of this incident, or the server has a newer version");
                    }
                    _ => return past.log.set(Log::Failed),
                }
            }
            past.log.set(Log::Here);
            let wanted = past.wanted.try_update_value(Option::take).flatten();
            match (wanted, past.at.get_untracked()) {
                (Some(wanted), _) => self.travel(wanted),
                (None, Some(at)) => self.show_as_of(at),
                (None, None) => {}
            }
        });
    }

    fn show_as_of(self, at: Micros) {
        let state = self.past.history.with_value(|history| history.as_of(at));
        let known = self.room.with_untracked(|room| {
            room.as_ref().map(|room| (room.slug.clone(), room.names.clone()))
        });
        let Some((slug, names)) = known else { return };
        let changes = vec![(self.wire.next_change(), Touched::ALL)];
        self.past.room.set(Some(Arc::new(RoomState { slug, state, names, changes })));
        self.past.at.set(Some(at));
    }
}
