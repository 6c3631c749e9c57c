//! The requests of a scan, which are many, belong to one result, and give way to other queries.

use crate::execute::fetch_query;
use crate::fetch::{Request, Response, wait_out_rate_limits};
use crate::health::HealthState;
use crate::policy::max_window_secs;
use crate::queue::{Entry, Ticket};
use crate::{QueryRejection, QueryRequest, Source, Sources};
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::responses::transport::Failure;
use evidence::time::Window;
use futures::future::{join, join_all};
use ledger::model::event::SourceMode;
use std::time::{Duration, Instant};
use tokio::sync::MutexGuard;

/// After giving way for this long, a request queues like any other, so that a scan still ends.
const MAX_YIELD: Duration = Duration::from_secs(5);
const YIELD_INTERVAL: Duration = Duration::from_millis(50);

/// One request of a scan.
#[derive(Clone, Copy, Debug)]
pub enum ScanStep<'a> {
    Query(&'a Query),
    /// A `GET` of a path with these parameters.
    List(&'static str, &'a [(String, String)]),
}

impl Source {
    pub(crate) fn check_scan_mode(&self) -> Result<(), QueryRejection> {
        match self.mode() {
            SourceMode::Paused => Err(self.reject_paused()),
            SourceMode::Normal if !self.config.policy.stressed => Ok(()),
            _ => {
                let what = format!("{} is stressed, and a scan would add load", self.config.name);
                Err(QueryRejection::new("stressed", what, "", "Run single queries instead."))
            }
        }
    }

    /// Takes extra permits for work that already holds one. Empty if the source is busy, stressed
    /// or failing.
    pub(crate) async fn take_spare_permits(&self, wanted: usize) -> Vec<Ticket> {
        let is_failing = matches!(self.health().state, HealthState::Fails { .. });
        if is_failing || self.check_scan_mode().is_err() {
            return Vec::new();
        }
        self.queue.take_spare(wanted).await
    }

    /// Releases the permit as soon as the response has arrived.
    async fn fetch_scan_step(
        &self,
        step: ScanStep<'_>,
        _permit: Ticket,
    ) -> Result<Response, Reason> {
        if let ScanStep::Query(query) = step
            && let Err(refused) = self.check_configured(query)
        {
            return Ok(Response::failed(Failure::Other(refused.reason.what)));
        }
        if let Some(replay) = self.replay() {
            return replay.find_scan_step(step).await;
        }
        Ok(match step {
            ScanStep::Query(query) => fetch_query(self, query).await,
            ScanStep::List(path, params) => {
                let (path, params) = (self.append_params(path), params.to_vec());
                self.send(&Request::Get { path, params }).await
            }
        })
    }

    async fn yield_to_queries(&self) {
        let started = Instant::now();
        while started.elapsed() < MAX_YIELD && self.queue.is_user_waiting() {
            tokio::time::sleep(YIELD_INTERVAL).await;
        }
    }
}

impl Sources {
    /// Checks whether a source accepts a scan of these windows.
    ///
    /// # Errors
    /// [`QueryRejection`] for a stressed or paused source, too long a window, or windows that a
    /// recording does not contain.
    pub fn check_scan(&self, source: &str, windows: [Window; 2]) -> Result<(), QueryRejection> {
        let target = self.target(source)?;
        if let Some(replay) = target.replay() {
            replay.check_scan(windows)?;
        }
        target.check_scan_mode()?;
        let max_secs = max_window_secs(&target.config);
        if windows.iter().any(|window| window.secs() > max_secs) {
            let what = format!("{source} allows windows of at most {} h", max_secs / 3_600);
            return Err(QueryRejection::new(
                "window_too_long",
                what,
                "",
                "Choose shorter windows.",
            ));
        }
        Ok(())
    }

    /// Waits until this server runs no other scan of the source. `None` for an unknown source.
    pub async fn wait_to_scan(&self, source: &str) -> Option<MutexGuard<'_, ()>> {
        Some(self.find(source)?.scanning.lock().await)
    }

    /// Sends one request of `scan` within the source's policy.
    ///
    /// # Errors
    /// Why the scan must stop.
    pub async fn send_scan_step(
        &self,
        scan: &QueryRequest,
        step: ScanStep<'_>,
    ) -> Result<Response, Reason> {
        Ok(self.send_scan_steps(scan, step, &[]).await?.0)
    }

    /// Sends `step` together with as many of the `later` steps as the source has spare permits for.
    /// Returns the response to `step`, and the other responses in order.
    ///
    /// # Errors
    /// Why the scan must stop.
    pub async fn send_scan_steps(
        &self,
        scan: &QueryRequest,
        step: ScanStep<'_>,
        later: &[ScanStep<'_>],
    ) -> Result<(Response, Vec<Response>), Reason> {
        let target = self.target(&scan.source).map_err(|refused| refused.reason)?;
        let entry = Entry {
            ledger: scan.ledger.clone(),
            evidence: scan.evidence.clone(),
            stream: scan.stream.clone(),
            since: self.0.clock.now(),
        };
        let unavailable = || {
            let what = format!("{} is not accepting more queries", scan.source);
            QueryRejection::new("busy", what, "", "Scan again later.").reason
        };
        let send = async {
            target.yield_to_queries().await;
            let permit = target.acquire_permit(entry).await.map_err(|_| unavailable())?;
            target.check_scan_mode().map_err(|refused| refused.reason)?;
            let spare_permits = target.take_spare_permits(later.len()).await;
            let mut others = Vec::new();
            for (other, spare_permit) in later.iter().zip(spare_permits) {
                others.push(target.fetch_scan_step(*other, spare_permit));
            }
            let (first, others) =
                join(target.fetch_scan_step(step, permit), join_all(others)).await;
            Ok((first?, others.into_iter().map_while(Result::ok).collect()))
        };
        self.0
            .stopping
            .run_until_cancelled(wait_out_rate_limits(send))
            .await
            .ok_or_else(unavailable)?
    }
}
