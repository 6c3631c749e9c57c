//! Follows an incident after its first pass: its present, its actions and its chart.
//!
//! `course` reads a metric. `present` shares one such reading among everybody who looks. `measure`
//! stores the verdict on an action, and `chart` the alert's chart once the incident has moved on.
//!
//! What is left to do follows from the ledger alone, so a restart or another server carries on. Every
//! server checks the incidents that it has loaded, and the first to take an incident's lease does its
//! work.

mod chart;
mod course;
mod measure;
mod present;

use crate::{Engine, failed};
use api::error::ApiError;
use ledger::id::LedgerId;
use ledger::state::State;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// How often an incident with open work is checked. The first check waits as long, so that the request
/// which recorded an action can still choose its metric.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How often to look for actions that were recorded before a restart, or on a server that has gone.
const DISCOVERY_INTERVAL: Duration = Duration::from_secs(60);
/// Work that is this much overdue is left to a person, so that an old or imported incident stays as it
/// is.
const MAX_DELAY_SECS: i64 = 6 * 3_600;
/// An incident that began longer ago is being written up, so its charts and scans do not run to now.
pub(crate) const MAX_ONGOING_SECS: i64 = 86_400;
/// The longest windows of an action end two days after it.
const MAX_ACTION_AGE_SECS: i64 = 2 * 86_400 + MAX_DELAY_SECS;
/// After its start, a server looks only for actions of this age, which covers the usual windows.
const RECENT_ACTION_SECS: i64 = 3_600;
/// A failure is on record as evidence, so each further attempt waits four times as long.
const FIRST_RETRY_DELAY: Duration = Duration::from_secs(30);
const RETRY_FACTOR: u32 = 4;

/// The incidents that may have open work.
#[derive(Default)]
pub(crate) struct Followed(Mutex<HashMap<LedgerId, Turn>>);

struct Turn {
    due: Instant,
    is_running: bool,
    /// The incident's last event, and the one at which its check began.
    seq: u64,
    checked_seq: u64,
    /// In a row.
    failures: u32,
    /// How many actions it had. A new one is not held up by the failures of the others.
    actions: usize,
}

/// How a check ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Work {
    Done,
    Open,
    Failed,
}

impl Followed {
    /// Call it whenever an incident is loaded or changes.
    pub(crate) fn note(&self, ledger: &LedgerId, state: &State) {
        let actions = state.actions.values().filter(|action| action.done.is_some()).count();
        if actions == 0 && state.first_pass().is_none() {
            return;
        }
        let due = Instant::now() + CHECK_INTERVAL;
        let fresh = Turn { due, is_running: false, seq: 0, checked_seq: 0, failures: 0, actions };
        let mut turns = self.lock();
        let turn = turns.entry(ledger.clone()).or_insert(fresh);
        turn.seq = state.seq;
        if std::mem::replace(&mut turn.actions, actions) != actions {
            (turn.due, turn.failures) = (due, 0);
        }
    }

    fn take_due(&self) -> Vec<LedgerId> {
        let (now, mut due) = (Instant::now(), Vec::new());
        for (ledger, turn) in self.lock().iter_mut() {
            if !turn.is_running && turn.due <= now {
                (turn.is_running, turn.checked_seq) = (true, turn.seq);
                due.push(ledger.clone());
            }
        }
        due
    }

    fn finish(&self, ledger: &LedgerId, work: Work) {
        let mut turns = self.lock();
        let Some(turn) = turns.get_mut(ledger) else { return };
        if work == Work::Done && turn.seq == turn.checked_seq {
            turns.remove(ledger);
            return;
        }
        turn.failures = if work == Work::Failed { turn.failures + 1 } else { 0 };
        let delay = match turn.failures {
            0 => CHECK_INTERVAL,
            count => FIRST_RETRY_DELAY.saturating_mul(RETRY_FACTOR.saturating_pow(count - 1)),
        };
        (turn.is_running, turn.due) = (false, Instant::now() + delay);
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, Turn>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Engine {
    /// Runs forever.
    pub(crate) async fn keep_following(&self) {
        let discover = async {
            let mut max_age_secs = MAX_ACTION_AGE_SECS;
            loop {
                // A failure is logged, and the next round tries again.
                if self.load_incidents_with_actions(max_age_secs).await.is_ok() {
                    max_age_secs = RECENT_ACTION_SECS;
                }
                sleep(DISCOVERY_INTERVAL).await;
            }
        };
        let check = async {
            loop {
                for ledger in self.0.followed.take_due() {
                    let engine = self.clone();
                    tokio::spawn(async move {
                        let work = engine.follow(&ledger).await.unwrap_or_else(|error| {
                            tracing::warn!(%ledger, %error, "could not follow the incident");
                            Work::Failed
                        });
                        engine.0.followed.finish(&ledger, work);
                    });
                }
                sleep(POLL_INTERVAL).await;
            }
        };
        tokio::join!(discover, check);
    }

    /// Loading an incident schedules its check.
    async fn load_incidents_with_actions(&self, max_age_secs: i64) -> Result<(), ApiError> {
        let oldest = self.clock.now().plus_secs(-max_age_secs);
        let done = self.store.read_kind("action.done").await.map_err(failed)?;
        for record in done.iter().filter(|record| record.at > oldest) {
            // One damaged incident must not hold up the others.
            let _ = self.state(&record.ledger).await;
        }
        Ok(())
    }

    async fn follow(&self, ledger: &LedgerId) -> Result<Work, ApiError> {
        let state = match self.state(ledger).await {
            Err(ApiError::Missing) => return Ok(Work::Done),
            state => state?,
        };
        let actions = self.list_open_measurements(&state);
        let needs_chart = self.find_chart_work(&state).is_some();
        // The end of a pass changes the incident, and so brings the next check.
        if actions.is_empty() && !needs_chart || state.has_running_pass() {
            return Ok(Work::Done);
        }
        drop(state);
        let lease = self.coordination().try_lock(&name_lease(ledger)).await.map_err(failed)?;
        let Some(_lease) = lease else { return Ok(Work::Open) };
        let mut result = self.update_alert_chart(ledger).await;
        for action in actions {
            result = self.continue_measuring(ledger, action).await.and(result);
        }
        result.map(|()| Work::Open)
    }
}

/// Whoever holds it may measure the incident's actions.
fn name_lease(ledger: &LedgerId) -> String {
    format!("following/{ledger}")
}
