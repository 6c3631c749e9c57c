//! Closes an incident whose alerts have resolved before anybody worked on it.
//!
//! It closes after the configured time if its rules have cleared. If they show neither a failure nor a
//! recovery, as when the failing pod has gone, it waits at least a day, and closes as not confirmed.

use super::untouched::is_touched;
use crate::alerts::Alerts;
use core_services::caches::Derived;
use core_services::failed;
use core_services::incidents::listing::Summary;
use core_services::requests::ids;
use evidence::display::format_duration;
use evidence::time::Micros;
use ledger::decide::list_closing_events;
use ledger::id::LedgerId;
use ledger::model::state::State;
use ledger::rules::episodes::{Lanes, RuleStatus};
use service_types::error::ApiError;
use std::collections::HashMap;
use store::bundle::read_all;

/// A day covers an outage of the monitoring, and gives the next shift time to look.
const MIN_UNCONFIRMED_SECS: i64 = 86_400;
/// A reading of the rules is shared for this long, so an earlier attempt would learn nothing.
const MIN_RETRY_SECS: i64 = 15;
/// The follower reads the rules on its own schedule, and any change that it records brings an attempt.
/// The retries only cover a reading that was too slow, so they send no query until the record allows
/// the closing.
const MAX_RETRY_SECS: i64 = 3_600;

/// Closes the untouched incidents of one server, and remembers which it could not close.
pub(super) struct Closer {
    after_secs: i64,
    waiting: HashMap<LedgerId, Wait>,
}

enum Wait {
    /// A person or an agent has written to the incident, so it is theirs to close.
    Forever,
    /// The next attempt comes `until`, or with the first event after `seq`.
    Retry { first_attempt: Micros, seq: u64, until: Micros },
}

enum Outcome {
    Touched,
    /// It is closed now, or its summary was outdated.
    Settled,
    /// Its rules keep it open as of the event `seq`. Unless they change, it closes at `due`.
    Open {
        seq: u64,
        due: Option<Micros>,
    },
}

/// When and why an incident closes, unless something changes.
struct Closing {
    due: Micros,
    why: String,
}

impl Closer {
    pub fn new(after_secs: i64) -> Self {
        Self { after_secs, waiting: HashMap::new() }
    }

    pub(crate) async fn close_due(&mut self, service: &Alerts) {
        let now = service.clock.now();
        for ledger in service.summaries.list_matching(|summary| self.is_due(summary, now)) {
            // A failure is logged, and the next round tries again.
            let Ok(outcome) = self.attempt(service, &ledger).await else { continue };
            let first_attempt = match self.waiting.remove(&ledger) {
                Some(Wait::Retry { first_attempt, .. }) => first_attempt,
                Some(Wait::Forever) | None => now,
            };
            match outcome {
                Outcome::Settled => service.summaries.forget(&ledger),
                Outcome::Touched => drop(self.waiting.insert(ledger, Wait::Forever)),
                Outcome::Open { seq, due } => {
                    // Each wait is as long as all earlier ones together.
                    let waited_secs = now.secs() - first_attempt.secs();
                    let retry = now.plus_secs(waited_secs.clamp(MIN_RETRY_SECS, MAX_RETRY_SECS));
                    let until = due.map_or(retry, |due| due.min(retry));
                    self.waiting.insert(ledger, Wait::Retry { first_attempt, seq, until });
                }
            }
        }
    }

    async fn attempt(&self, service: &Alerts, ledger: &LedgerId) -> Result<Outcome, ApiError> {
        if self.waiting.contains_key(ledger) {
            let state = service.incidents.state(ledger).await?;
            if let Some(resolved) = state.find_all_resolved() {
                let closing = plan_closing(&state, &state.list_lanes(), resolved, self.after_secs);
                let due = closing.map(|closing| closing.due);
                if due.is_none_or(|due| service.clock.now() < due) {
                    return Ok(Outcome::Open { seq: state.seq, due });
                }
            }
        }
        service.close_untouched(ledger, self.after_secs).await
    }

    fn is_due(&self, summary: &Summary, now: Micros) -> bool {
        summary.alerts.unattended_since.is_some_and(|at| at.plus_secs(self.after_secs) <= now)
            && match self.waiting.get(&summary.ledger) {
                Some(Wait::Forever) => false,
                Some(Wait::Retry { seq, until, .. }) => *seq < summary.seq || *until <= now,
                None => true,
            }
    }
}

impl Alerts {
    async fn close_untouched(
        &self,
        ledger: &LedgerId,
        after_secs: i64,
    ) -> Result<Outcome, ApiError> {
        let groups = self.incidents.state(ledger).await?.list_alert_groups();
        // Only a person's merge gives an incident a second group.
        let [group] = groups.as_slice() else { return Ok(Outcome::Touched) };
        let lanes = self.follower.check_lanes(ledger).await?;
        // An alert that fires again must either arrive in time, or find the incident closed.
        let _lease = self.lock_alert_group(group).await?;
        let state = self.incidents.state(ledger).await?;
        let is_open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
        let resolved = (state.find_all_resolved())
            .filter(|at| is_open && at.plus_secs(after_secs) <= self.clock.now());
        let Some(resolved) = resolved else { return Ok(Outcome::Settled) };
        let records = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
        if is_touched(&state, &records) {
            return Ok(Outcome::Touched);
        }
        let checked_seq = state.seq;
        let why = match plan_closing(&state, &lanes, resolved, after_secs) {
            Some(Closing { due, why }) if due <= self.clock.now() => why,
            later => {
                return Ok(Outcome::Open { seq: checked_seq, due: later.map(|later| later.due) });
            }
        };
        drop(state);
        let derive = |state: &State| {
            let is_unchanged = state.seq == checked_seq;
            if is_unchanged { list_closing_events(state, why.clone()) } else { Vec::new() }
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        Ok(Outcome::Settled)
    }
}

/// `None` while a first look runs, or if a rule was last read as holding.
fn plan_closing(
    state: &State,
    lanes: &Lanes,
    resolved: Micros,
    after_secs: i64,
) -> Option<Closing> {
    if state.is_first_look_running() {
        return None;
    }
    let describe_wait = |secs| {
        format!(
            "All alerts resolved on {} UTC, and nobody had worked on the incident {} later.",
            resolved.day_time(),
            format_duration(Micros::from_secs(secs).0)
        )
    };
    let Some(doubt) = lanes.describe_open() else {
        let cleared = lanes.list_outages().last().and_then(|last| last.cleared);
        let due = cleared.map_or(resolved, |at| at.max(resolved)).plus_secs(after_secs);
        return Some(Closing { due, why: describe_wait(after_secs) });
    };
    let mut quiet_since = resolved;
    for lane in lanes.rules.iter().filter(|lane| lane.is_open()) {
        // A failed reading makes the status unknown, but keeps what the last step showed.
        let history = state.find_history(lane.rule).unwrap_or_default();
        let held = history.progress.held_until.max(history.progress.alerting_until);
        let held = held.map(Micros::from_secs);
        let was_holding = held.is_some() && held >= history.through;
        if was_holding || matches!(lane.status, RuleStatus::Firing | RuleStatus::Pending) {
            return None;
        }
        quiet_since = quiet_since.max(held.unwrap_or(resolved));
    }
    let wait_secs = after_secs.max(MIN_UNCONFIRMED_SECS);
    let why = format!("Recovery not confirmed: {doubt}. {}", describe_wait(wait_secs));
    Some(Closing { due: quiet_since.plus_secs(wait_secs), why })
}
