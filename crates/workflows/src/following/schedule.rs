//! Remembers when each incident is next checked, and how long its failed jobs must wait.

use super::kafka::find_resolution;
use core_services::incidents::incident_cache::Scheduler;
use core_services::tasks::{Tasks, Ticket};
use ledger::id::{ActionId, LedgerId};
use ledger::model::state::State;
use ledger::rules::shows_kafka_views;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

pub(super) const CHECK_TASK: &str = "following";
/// How often an incident with open work is checked. The first check waits as long, so that the request
/// which recorded an action can still choose its metric.
pub(super) const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// A failure is on record as evidence, so each further attempt waits four times as long.
pub(super) const FIRST_RETRY_DELAY: Duration = Duration::from_secs(30);
const RETRY_FACTOR: u32 = 4;
const FIRST_POLL_DELAY: Duration = Duration::from_secs(15);

/// The incidents that may have open work.
pub struct Schedule {
    tasks: Tasks,
    /// Never held across an await.
    checks: Mutex<HashMap<LedgerId, Check>>,
}

struct Check {
    due: Instant,
    is_running: bool,
    /// The incident's last event, and the one at which its check began.
    seq: u64,
    checked_seq: u64,
    /// Shows the check as due from a change of the incident until the check begins.
    announcement: Option<Ticket>,
    /// The jobs that have failed, or that repeat.
    retries: HashMap<Job, Retry>,
}

/// A piece of work, with the event that called for it. A later event makes it a new job, which does
/// not wait for the failures of the old one.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Job {
    /// Reading the rules.
    Rules,
    /// Recording what follows from the episodes.
    Consequences,
    Chart {
        seq: u64,
    },
    /// Storing Kafka's leadership after the resolution.
    Leadership {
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

impl Schedule {
    pub fn new(tasks: Tasks) -> Self {
        Self { tasks, checks: Mutex::default() }
    }

    pub(super) fn take_due(&self) -> Vec<LedgerId> {
        let (now, mut due) = (self.tasks.now(), Vec::new());
        for (ledger, check) in self.lock().iter_mut() {
            if !check.is_running && check.due <= now {
                (check.is_running, check.checked_seq) = (true, check.seq);
                check.announcement = None;
                due.push(ledger.clone());
            }
        }
        due
    }

    /// Without a `delay`, the incident is checked again only if it has changed meanwhile.
    pub(super) fn finish(&self, ledger: &LedgerId, delay: Option<Duration>) {
        let mut checks = self.lock();
        let Some(check) = checks.get_mut(ledger) else { return };
        match (check.seq != check.checked_seq).then_some(CHECK_INTERVAL).or(delay) {
            Some(delay) => (check.is_running, check.due) = (false, self.tasks.now() + delay),
            None => drop(checks.remove(ledger)),
        }
    }

    /// How long the job must still wait.
    pub(super) fn measure_rest(&self, ledger: &LedgerId, job: Job) -> Duration {
        let checks = self.lock();
        let retry = checks.get(ledger).and_then(|check| check.retries.get(&job));
        retry.map(|retry| retry.due.saturating_duration_since(self.tasks.now())).unwrap_or_default()
    }

    pub(super) fn repeat_after(&self, ledger: &LedgerId, job: Job, delay: Duration) {
        if let Some(check) = self.lock().get_mut(ledger) {
            check.retries.insert(job, Retry { delay, due: self.tasks.now() + delay });
        }
    }

    pub(super) fn postpone(&self, ledger: &LedgerId, job: Job) {
        let mut checks = self.lock();
        let Some(check) = checks.get_mut(ledger) else { return };
        let delay =
            check.retries.get(&job).map_or(FIRST_RETRY_DELAY, |last| last.delay * RETRY_FACTOR);
        check.retries.insert(job, Retry { delay, due: self.tasks.now() + delay });
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, Check>> {
        self.checks.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Scheduler for Schedule {
    /// Call it whenever an incident is loaded or changes.
    fn note(&self, ledger: &LedgerId, state: &State) {
        if state.first_look_status().is_none()
            && state.actions.values().all(|action| action.done.is_none())
            && !(find_resolution(state).is_some() && shows_kafka_views(state))
        {
            return;
        }
        let due = self.tasks.now() + CHECK_INTERVAL;
        // The first look has the source to itself at first.
        let first_poll =
            Retry { delay: FIRST_POLL_DELAY, due: self.tasks.now() + FIRST_POLL_DELAY };
        let retries = HashMap::from([(Job::Rules, first_poll)]);
        let fresh =
            Check { due, is_running: false, seq: 0, checked_seq: 0, announcement: None, retries };
        let mut checks = self.lock();
        let check = checks.entry(ledger.clone()).or_insert(fresh);
        if check.seq != state.seq {
            (check.seq, check.due) = (state.seq, check.due.min(due));
            check.announcement.get_or_insert_with(|| self.tasks.announce(CHECK_TASK));
        }
    }
}
