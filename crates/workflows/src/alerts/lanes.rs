//! Queues the requests of all first looks by source, and leaves a failing source alone.
//!
//! Each source has a lane each for rules, charts, scopes, scans, histories and analyses. A first look takes a
//! [`LanePermit`] in a lane, and the answers that it gets are counted for all servers. For example, 50
//! alerts arrive while Prometheus is down. Two first looks at a time ask for their charts. After
//! three failures in a row, the others send nothing, until a minute has passed.

use super::Alerts;
use super::first_look::{FirstLook, Skip};
use core_services::failed;
use core_services::queries::admission::is_queue_busy;
use evidence::reading::Reason;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use ledger::model::state::{Answered, Progress, State};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use sources::clock::is_recent;
use std::collections::HashMap;
use std::future::pending;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use store::coordination::{Retention, ServerId};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// How long a failing source is left alone. After that, one more failure starts the time again.
const REST_SECS: i64 = 60;
/// Older failures say nothing about the source.
const FAILURE_RETENTION: Retention = Retention::Expiring(Duration::from_secs(600));
/// How often a first look asks again whether a busy source admits its request.
///
/// There is no signal to wait for. Admission counts queries that are not in the source's queue yet,
/// and sends none when one ends; waiting in the queue itself would take a place that is reserved
/// for people. Only the few first looks that hold a permit poll, and the others wait in their lane.
pub(super) const BUSY_DELAY: Duration = Duration::from_millis(250);
/// The failures that the next query would meet too, unlike an error in one expression.
const SOURCE_FAILURES: [&str; 13] = [
    "closed",
    "forbidden",
    "not_found",
    "rate_limited",
    "redirected",
    "refused",
    "source_error",
    "timed_out",
    "tls",
    "unauthorized",
    "unavailable",
    "unknown_host",
    "unreachable",
];

/// Each kind of request has its own queue, so that no chart waits for a scan. It also counts its
/// own failures, because a source may fail only for heavy scans, or only for its rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Lane {
    Rules,
    Charts,
    Scopes,
    Scans,
    Lookbacks,
    Analyses,
}

impl Lane {
    /// How many first looks of a server use it at once. It is small, so that people's queries find
    /// a place in the source's queue too.
    fn width(self) -> usize {
        if self == Self::Charts { 2 } else { 1 }
    }

    /// After this many failures in a row, the lane rests. A scan has many requests, so it gets
    /// fewer tries.
    fn max_failures(self) -> u32 {
        if self == Self::Charts { 3 } else { 2 }
    }

    fn name_failures(self, source: &str) -> String {
        format!("first-pass-failures/{self:?}/{source}")
    }
}

#[derive(Default)]
pub(super) struct Lanes(Mutex<HashMap<(String, Lane), Arc<Semaphore>>>);

impl Lanes {
    fn find(&self, source: &str, lane: Lane) -> Arc<Semaphore> {
        let mut lanes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let create = || Arc::new(Semaphore::new(lane.width()));
        lanes.entry((source.to_owned(), lane)).or_insert_with(create).clone()
    }
}

/// The failures in a row of one lane, on all servers.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Failures {
    count: u32,
    last: Micros,
}

/// A first look's place at the front of a lane, until it is dropped.
pub(super) struct LanePermit {
    pub service: Alerts,
    pub source: String,
    lane: Lane,
    _permit: OwnedSemaphorePermit,
}

impl FirstLook {
    pub(super) async fn acquire_lane(&self, source: &str, lane: Lane) -> Result<LanePermit, Skip> {
        // The list of rules only identifies the alert's own, without which it cannot be followed.
        if lane != Lane::Rules
            && !self
                .service
                .access
                .may_store_unasked(&*self.service.incidents.state(&self.ledger).await?, source)
        {
            let why = format!("only somebody with access to {source} can share its results");
            return Err(Skip::Because(why));
        }
        self.service.access.authorize_source(&self.opener, source).await?;
        let queue = self.service.memory.lanes.find(source, lane);
        let permit = queue.acquire_owned().await.map_err(failed)?;
        Ok(LanePermit {
            service: self.service.clone(),
            source: source.to_owned(),
            lane,
            _permit: permit,
        })
    }

    /// Records and sends the query that `submit` queues, and waits for its result.
    pub(super) async fn run_query<Submitting>(
        &self,
        permit: &LanePermit,
        submit: impl Fn() -> Submitting,
    ) -> Result<(EvidenceId, Arc<State>), Skip>
    where
        Submitting: Future<Output = Result<RunStarted, ApiError>>,
    {
        let began = self.service.clock.now();
        let id = permit.submit_when_admitted(submit).await?;
        let has_ended = |state: &State| !state.is_pending(id);
        let state = self.service.incidents.wait_until(&self.ledger, &has_ended, pending()).await?;
        let failure = match &state.find_run(id).ok_or(ApiError::Missing)?.progress {
            Progress::Answered(answer) => {
                // A copy of another first look's response says nothing about the source now, so it
                // is not counted.
                let is_copy = answer.summary.reason.is_none() && answer.executed_at < began;
                if !is_copy {
                    permit.count_answer(answer).await;
                }
                answer.summary.reason.as_ref().map(|reason| reason.what.as_str())
            }
            // Only the first sentence, because a refusal goes on with its details and a hint.
            Progress::Ended { why, .. } => why.split(". ").next(),
            Progress::Pending => None,
        };
        match failure {
            Some(why) => Err(Skip::because(format!("{why} ({id})"))),
            None => Ok((id, state)),
        }
    }
}

impl LanePermit {
    pub(crate) async fn submit_when_admitted<Submitting>(
        &self,
        submit: impl Fn() -> Submitting,
    ) -> Result<EvidenceId, Skip>
    where
        Submitting: Future<Output = Result<RunStarted, ApiError>>,
    {
        loop {
            self.check_source().await?;
            match submit().await {
                Ok(RunStarted::InLine { evidence, .. }) => return Ok(evidence),
                Ok(RunStarted::NotSent { reason, .. }) => return Err(Skip::because(reason.what)),
                Err(error) if !is_queue_busy(&error) => return Err(error.into()),
                Err(_) => {}
            }
            self.service.tasks.pause(BUSY_DELAY).await;
        }
    }

    /// Fails if the source is stressed, paused or left alone. Must precede every request.
    pub async fn check_source(&self) -> Result<(), Skip> {
        let sources = &self.service.sources;
        sources.refresh_modes().await;
        if sources.is_stressed(&self.source) {
            return Err(Skip::because(format!("{} is stressed or paused", self.source)));
        }
        // If even the chart queries fail, the other lanes send nothing to the source either.
        if self.is_resting(Lane::Charts).await || self.is_resting(self.lane).await {
            return Err(Skip::Failing(self.source.clone()));
        }
        Ok(())
    }

    async fn is_resting(&self, lane: Lane) -> bool {
        let key = lane.name_failures(&self.source);
        // An error counts as no failures: without the database, no query can be recorded either.
        let failures: Failures = self.service.coordination.get(&key).await.unwrap_or_default();
        failures.count >= lane.max_failures()
            && is_recent(failures.last, REST_SECS, self.service.clock.now())
    }

    /// A partial result and an error in the query show neither that the source works nor that it
    /// fails.
    pub(crate) async fn count_answer(&self, answer: &Answered) {
        let is_server_error = answer.status.is_some_and(|status| status >= 500 || status == 429);
        match &answer.summary.reason {
            None if answer.summary.missing.is_empty() => self.count_success().await,
            Some(reason) if is_server_error || is_source_failure(reason) => {
                self.count_failure().await;
            }
            _ => {}
        }
    }

    pub(crate) async fn count_success(&self) {
        self.update_failures(|failures| *failures = Failures::default()).await;
    }

    pub(crate) async fn count_failure(&self) {
        let last = self.service.clock.now();
        self.update_failures(|failures| {
            *failures = Failures { count: failures.count.saturating_add(1), last };
        })
        .await;
    }

    async fn update_failures(&self, change: impl Fn(&mut Failures) + Send + Sync) {
        let key = self.lane.name_failures(&self.source);
        let change = |failures: &mut Failures, _: &[ServerId]| change(failures);
        if let Err(error) = self.service.coordination.update(&key, FAILURE_RETENTION, change).await
        {
            tracing::warn!(source = self.source, %error, "could not count a source's failures");
        }
    }
}

fn is_source_failure(reason: &Reason) -> bool {
    SOURCE_FAILURES.contains(&reason.code.as_str())
}
