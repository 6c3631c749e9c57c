//! Follows an incident after its first look: the metric's current value, the actions and the
//! alert's chart.
//!
//! `rules` records the rules behind the alerts, and `episodes` reads them. `course` reads a metric, and
//! `present` describes its current value. `kafka` reads leadership and consumer groups, and `shared`
//! shares one such reading among everybody who looks. `measure` stores the verdict on an action, and
//! `chart` the alert's chart once the incident has moved on. `lending` says whose access all this uses.
//!
//! What is left to do follows from the ledger alone, so a restart or another server carries on. Every
//! server checks the incidents that it has loaded, and the first to take an incident's lease does its
//! work.

mod chart;
mod course;
mod episodes;
mod kafka;
mod lending;
mod measure;
mod pace;
mod peek;
mod present;
mod rules;
mod shared;

pub(crate) use episodes::MAX_UNATTENDED_SECS;
pub(crate) use pace::ReadingPaces;
pub(crate) use peek::Reader;
pub(crate) use rules::{describe_rule, fit_event, write_survey};

use crate::tasks::{Rounds, Tasks, Ticket};
use crate::{Engine, failed};
use api::error::ApiError;
use ledger::id::{ActionId, LedgerId};
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

const CHECK_TASK: &str = "following";
/// How often an incident with open work is checked. The first check waits as long, so that the request
/// which recorded an action can still choose its metric.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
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
const FIRST_POLL_DELAY: Duration = Duration::from_secs(15);

/// The incidents that may have open work.
pub(crate) struct Followed {
    tasks: Tasks,
    /// Never held across an await.
    turns: Mutex<HashMap<LedgerId, Turn>>,
}

struct Turn {
    due: Instant,
    is_running: bool,
    /// The incident's last event, and the one at which its check began.
    seq: u64,
    checked_seq: u64,
    /// Shows the check as due from a change of the incident until the check begins.
    announcement: Option<Ticket>,
    /// The tasks that have failed, or that repeat.
    retries: HashMap<Task, Retry>,
}

/// A piece of work, with the event that called for it. A later event makes it a new task, which does
/// not wait for the failures of the old one.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Task {
    /// Reading the rules.
    Rules,
    /// Recording what follows from the episodes.
    Consequences,
    Chart {
        seq: u64,
    },
    Measurement {
        action: ActionId,
        seq: u64,
    },
}

struct Retry {
    delay: Duration,
    due: Instant,
}

impl Followed {
    pub(crate) fn new(tasks: Tasks) -> Self {
        Self { tasks, turns: Mutex::default() }
    }

    /// Call it whenever an incident is loaded or changes.
    pub(crate) fn note(&self, ledger: &LedgerId, state: &State) {
        if state.first_look_status().is_none()
            && state.actions.values().all(|action| action.done.is_none())
        {
            return;
        }
        let due = self.tasks.now() + CHECK_INTERVAL;
        // The first look has the source to itself at first.
        let first_poll =
            Retry { delay: FIRST_POLL_DELAY, due: self.tasks.now() + FIRST_POLL_DELAY };
        let retries = HashMap::from([(Task::Rules, first_poll)]);
        let fresh =
            Turn { due, is_running: false, seq: 0, checked_seq: 0, announcement: None, retries };
        let mut turns = self.lock();
        let turn = turns.entry(ledger.clone()).or_insert(fresh);
        if turn.seq != state.seq {
            (turn.seq, turn.due) = (state.seq, turn.due.min(due));
            turn.announcement.get_or_insert_with(|| self.tasks.announce(CHECK_TASK));
        }
    }

    fn take_due(&self) -> Vec<LedgerId> {
        let (now, mut due) = (self.tasks.now(), Vec::new());
        for (ledger, turn) in self.lock().iter_mut() {
            if !turn.is_running && turn.due <= now {
                (turn.is_running, turn.checked_seq) = (true, turn.seq);
                turn.announcement = None;
                due.push(ledger.clone());
            }
        }
        due
    }

    /// Without a `delay`, the incident is checked again only if it has changed meanwhile.
    fn finish(&self, ledger: &LedgerId, delay: Option<Duration>) {
        let mut turns = self.lock();
        let Some(turn) = turns.get_mut(ledger) else { return };
        match (turn.seq != turn.checked_seq).then_some(CHECK_INTERVAL).or(delay) {
            Some(delay) => (turn.is_running, turn.due) = (false, self.tasks.now() + delay),
            None => drop(turns.remove(ledger)),
        }
    }

    /// How long the task must still wait.
    fn measure_rest(&self, ledger: &LedgerId, task: Task) -> Duration {
        let turns = self.lock();
        let retry = turns.get(ledger).and_then(|turn| turn.retries.get(&task));
        retry.map(|retry| retry.due.saturating_duration_since(self.tasks.now())).unwrap_or_default()
    }

    fn repeat_after(&self, ledger: &LedgerId, task: Task, delay: Duration) {
        if let Some(turn) = self.lock().get_mut(ledger) {
            turn.retries.insert(task, Retry { delay, due: self.tasks.now() + delay });
        }
    }

    fn postpone(&self, ledger: &LedgerId, task: Task) {
        let mut turns = self.lock();
        let Some(turn) = turns.get_mut(ledger) else { return };
        let delay =
            turn.retries.get(&task).map_or(FIRST_RETRY_DELAY, |last| last.delay * RETRY_FACTOR);
        turn.retries.insert(task, Retry { delay, due: self.tasks.now() + delay });
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, Turn>> {
        self.turns.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Engine {
    pub(crate) async fn discover_incidents(self, rounds: Rounds) {
        let mut max_age_secs = MAX_ACTION_AGE_SECS;
        loop {
            // A failure is logged, and the next round tries again.
            if self.load_incidents_with_actions(max_age_secs).await.is_ok() {
                max_age_secs = RECENT_ACTION_SECS;
            }
            rounds.wait().await;
            let oldest = self.clock.now().plus_secs(-MAX_UNATTENDED_SECS);
            for ledger in self.0.summaries.list_matching(|summary| summary.fires_since(oldest)) {
                // Loading an incident schedules its check.
                let _ = self.state(&ledger).await;
            }
        }
    }

    pub(crate) async fn run_due_checks(self, rounds: Rounds) {
        loop {
            for ledger in self.0.followed.take_due() {
                let engine = self.clone();
                self.tasks().spawn(CHECK_TASK, async move {
                    // A failure of the store is logged.
                    let delay = engine.follow(&ledger).await.unwrap_or(Some(FIRST_RETRY_DELAY));
                    engine.0.followed.finish(&ledger, delay);
                });
            }
            rounds.wait().await;
        }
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

    /// Returns when to check again, or `None` if no work is left.
    async fn follow(&self, ledger: &LedgerId) -> Result<Option<Duration>, ApiError> {
        let mut tasks = match self.state(ledger).await {
            Err(ApiError::Missing) => Vec::new(),
            state => self.list_tasks(&*state?),
        };
        if tasks.is_empty() {
            return Ok(None);
        }
        let measure_rest = |task: &Task| self.0.followed.measure_rest(ledger, *task);
        let rest = tasks.iter().map(measure_rest).min().unwrap_or_default();
        tasks.retain(|task| measure_rest(task).is_zero());
        if !tasks.is_empty()
            && let Some(_lease) =
                self.coordination().try_lock(&name_lease(ledger)).await.map_err(failed)?
        {
            for task in tasks {
                let result = match task {
                    Task::Rules => {
                        let delay = self.poll_rules(ledger).await;
                        delay.map(|delay| self.0.followed.repeat_after(ledger, task, delay))
                    }
                    Task::Consequences => self.record_consequences(ledger).await,
                    Task::Chart { .. } => self.update_alert_chart(ledger).await,
                    Task::Measurement { action, .. } => {
                        self.continue_measuring(ledger, action).await
                    }
                };
                if let Err(error) = result {
                    tracing::warn!(%ledger, %error, "could not follow the incident");
                    self.0.followed.postpone(ledger, task);
                }
            }
        }
        Ok(Some(rest.max(CHECK_INTERVAL)))
    }

    /// Empty while a first look runs. Its end changes the incident, and so brings the next check.
    fn list_tasks(&self, state: &State) -> Vec<Task> {
        if state.is_first_look_running() {
            return Vec::new();
        }
        let to_task = |id: ActionId| {
            let action = state.actions.get(&id)?;
            let chosen = action.expects.as_ref().map_or(0, |(stamp, _)| stamp.seq);
            Some(Task::Measurement {
                action: id,
                seq: chosen.max(action.done.as_ref()?.latest_stamp().seq),
            })
        };
        let chart = self.find_chart_work(state).map(|work| Task::Chart { seq: work.seq });
        let has_consequences =
            self.reads_rules(state) && !episodes::list_consequences(state).is_empty();
        let of_rules = [
            self.awaits_rules(state).then_some(Task::Rules),
            has_consequences.then_some(Task::Consequences),
        ];
        let measurements = self.list_open_measurements(state).into_iter().filter_map(to_task);
        of_rules.into_iter().flatten().chain(measurements).chain(chart).collect()
    }
}

/// Whether the present says anything about the incident.
fn is_ongoing(state: &State) -> bool {
    let is_open = (state.incident.as_ref())
        .is_some_and(|found| found.closed.is_none() && found.state != IncidentState::Resolved);
    is_open && !state.is_about_past_alert()
}

/// The name of the lease that a server must hold to measure the incident's actions.
fn name_lease(ledger: &LedgerId) -> String {
    format!("following/{ledger}")
}
