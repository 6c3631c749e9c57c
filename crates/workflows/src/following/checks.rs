//! Finds the incidents with open jobs, and does those jobs while nobody looks.

use super::schedule::{CHECK_INTERVAL, CHECK_TASK, FIRST_RETRY_DELAY, Job};
use super::{AlertFollower, MAX_DELAY_SECS, episodes, name_lease};
use core_services::failed;
use core_services::tasks::Rounds;
use evidence::time::Micros;
use ledger::id::{ActionId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;
use std::time::Duration;

/// The longest windows of an action end two days after it.
const MAX_ACTION_AGE_SECS: i64 = 2 * 86_400 + MAX_DELAY_SECS;
/// After its start, a server looks only for actions of this age, which covers the usual windows.
const RECENT_ACTION_SECS: i64 = 3_600;

impl AlertFollower {
    pub async fn discover_incidents(self, rounds: Rounds) {
        let mut max_age_secs = MAX_ACTION_AGE_SECS;
        loop {
            // A failure is logged, and the next round tries again.
            if self.load_incidents_with_actions(max_age_secs).await.is_ok() {
                max_age_secs = RECENT_ACTION_SECS;
            }
            rounds.wait().await;
            for ledger in self.list_firing() {
                // Loading an incident schedules its check.
                let _ = self.incidents.state(&ledger).await;
            }
        }
    }

    pub async fn run_due_checks(self, rounds: Rounds) {
        loop {
            for ledger in self.schedule.take_due() {
                let follower = self.clone();
                self.tasks.spawn(CHECK_TASK, async move {
                    // A failure of the store is logged.
                    let delay = follower.follow(&ledger).await.unwrap_or(Some(FIRST_RETRY_DELAY));
                    follower.schedule.finish(&ledger, delay);
                });
            }
            rounds.wait().await;
        }
    }

    /// Loading an incident schedules its check.
    async fn load_incidents_with_actions(&self, max_age_secs: i64) -> Result<(), ApiError> {
        let oldest = self.clock.now().plus_secs(-max_age_secs);
        for ledger in self.list_acted_on_since(oldest).await? {
            // One damaged incident must not hold up the others.
            let _ = self.incidents.state(&ledger).await;
        }
        Ok(())
    }

    /// Returns when to check again, or `None` if no work is left.
    async fn follow(&self, ledger: &LedgerId) -> Result<Option<Duration>, ApiError> {
        let mut jobs = match self.incidents.state(ledger).await {
            Err(ApiError::Missing) => Vec::new(),
            state => self.list_jobs(&*state?),
        };
        let measure_rest = |job: &Job| self.schedule.measure_rest(ledger, *job);
        // The alerts of an imported incident fired elsewhere, and nobody here has asked about them.
        let is_unasked = |job: &Job| matches!(job, Job::Rules | Job::Leadership { .. });
        if jobs.iter().any(|job| is_unasked(job) && measure_rest(job).is_zero())
            && self.is_untouched_import(ledger).await?
        {
            jobs.retain(|job| !is_unasked(job));
        }
        if jobs.is_empty() {
            return Ok(None);
        }
        let rest = jobs.iter().map(measure_rest).min().unwrap_or_default();
        jobs.retain(|job| measure_rest(job).is_zero());
        if !jobs.is_empty()
            && let Some(_lease) =
                self.coordination.try_lock(&name_lease(ledger)).await.map_err(failed)?
        {
            for job in jobs {
                let result = match job {
                    Job::Rules => {
                        let delay = self.poll_rules(ledger).await;
                        delay.map(|delay| self.schedule.repeat_after(ledger, job, delay))
                    }
                    Job::Consequences => self.record_consequences(ledger).await,
                    Job::Chart { .. } => self.update_alert_chart(ledger).await,
                    Job::Leadership { .. } => self.store_final_leadership(ledger).await,
                    Job::Measurement { action, .. } => {
                        self.continue_measuring(ledger, action).await
                    }
                };
                if let Err(error) = result {
                    tracing::warn!(%ledger, %error, "could not follow the incident");
                    self.schedule.postpone(ledger, job);
                }
            }
        }
        Ok(Some(rest.max(CHECK_INTERVAL)))
    }

    /// Empty while a first look runs. Its end changes the incident, and so brings the next check.
    fn list_jobs(&self, state: &State) -> Vec<Job> {
        if state.is_first_look_running() {
            return Vec::new();
        }
        let to_job = |id: ActionId| {
            let action = state.actions.get(&id)?;
            let chosen = action.expects.as_ref().map_or(0, |(stamp, _)| stamp.seq);
            Some(Job::Measurement {
                action: id,
                seq: chosen.max(action.done.as_ref()?.latest_stamp().seq),
            })
        };
        let chart = self.find_chart_work(state).map(|work| Job::Chart { seq: work.seq });
        let leadership = self
            .find_leadership_work(state)
            .map(|work| Job::Leadership { seq: work.resolution.seq });
        let has_consequences =
            self.reads_rules(state) && !episodes::list_consequences(state).is_empty();
        let of_rules = [
            self.awaits_rules(state).then_some(Job::Rules),
            has_consequences.then_some(Job::Consequences),
        ];
        let measurements = self.list_open_measurements(state).into_iter().filter_map(to_job);
        of_rules.into_iter().flatten().chain(measurements).chain(chart).chain(leadership).collect()
    }
}

impl AlertFollower {
    /// The incidents that go on, have had a first look, and have a firing alert.
    fn list_firing(&self) -> Vec<LedgerId> {
        self.summaries.list_matching(|summary| {
            summary.ended().is_none() && summary.alerts.firing_since.is_some()
        })
    }

    /// Whether the incident was imported, and nothing has been recorded in it since.
    async fn is_untouched_import(&self, ledger: &LedgerId) -> Result<bool, ApiError> {
        let last_event_at = self.incidents.state(ledger).await?.at;
        let rows = self.store.find_ledgers(std::slice::from_ref(ledger)).await.map_err(failed)?;
        Ok(rows.iter().any(|row| last_event_at < row.created_at))
    }

    /// The incident of each action that was recorded as done after `oldest`.
    async fn list_acted_on_since(&self, oldest: Micros) -> Result<Vec<LedgerId>, ApiError> {
        let done = self.store.read_kind("action.done").await.map_err(failed)?;
        Ok(done
            .into_iter()
            .filter(|record| record.at > oldest)
            .map(|record| record.ledger)
            .collect())
    }
}
