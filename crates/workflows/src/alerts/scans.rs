//! Runs "What changed" on each source in a first look, the automatic investigation of a new alert.
//!
//! The first look charts the alert's rule to estimate the onset, which is when the fault began. A
//! scan compares the windows before and after it. So that one slow source does not hold up the
//! others, a source that has waited ten seconds for the chart is scanned without it: around the
//! incident's onset if it has one, or else the alert's start. It is scanned again only if the chart
//! then gives clearly different windows, or the measured scope selects something else.

use super::chart::Timing;
use super::first_look::{FirstLook, Skip};
use super::lanes::{Lane, LanePermit};
use super::windows::are_alike;
use core_services::queries::targets::{SourceFacts, Target};
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use core_services::tasks::TimedOut;
use futures::future::{BoxFuture, Shared};
use service_types::analyses::{Params, QueryRequest};
use service_types::changes::{INCIDENT_SCOPE, NAME, SCOPE_OPTION, Windows};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use std::time::Duration;

/// How long other sources wait for the chart's onset before they are scanned without it.
const MAX_WAIT_FOR_CHART: Duration = Duration::from_secs(10);
/// How often to check whether a log scan has ended. After `SHORT_WAIT`, a delay is less noticeable,
/// and `PROGRESS_INTERVAL` applies.
///
/// There is no signal to wait for. No event marks that end, and a scan's progress is an expiring
/// shared value, which signals nothing; a durable one would cost a disk sync for each step of every
/// scan. Each server polls for at most one scan per source.
const FIRST_PROGRESS_INTERVAL: Duration = Duration::from_millis(20);
const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);
const SHORT_WAIT: Duration = Duration::from_secs(2);

/// The windows that follow from the chart.
type ChartWindows<'a> = Shared<BoxFuture<'a, Windows>>;

impl FirstLook {
    /// Empty if the incident cannot be read. The end of the first look then names the unscanned
    /// sources.
    pub(super) async fn list_targets(&self) -> Vec<Target> {
        let state = self.service.incidents.state(&self.ledger).await;
        state.map(|state| self.service.sources.list_scan_targets(&state)).unwrap_or_default()
    }

    /// Scans a source, or notes why it could not.
    pub(super) async fn scan(&self, target: &Target, from_chart: ChartWindows<'_>) {
        let outcome = self.run_until_superseded(Box::pin(self.try_scan(target, from_chart))).await;
        if let Err(skip) = outcome.unwrap_or_else(|| Err(Skip::because("the scope was changed"))) {
            self.omissions().scans.insert(target.source.clone(), skip);
        }
    }

    async fn try_scan(&self, target: &Target, from_chart: ChartWindows<'_>) -> Result<(), Skip> {
        if self.wait_for_chart(target, from_chart.clone()).await.is_err() {
            let permit = self.acquire_lane(&target.source, Lane::Scans).await?;
            // The chart may have arrived while the first look waited for its permit.
            let early_windows = match from_chart.peek() {
                Some(windows) => *windows,
                // The default timing has no estimate from a chart.
                None => self.choose_windows(Timing::default()).await,
            };
            let early_scope = self.read_scope().await;
            let result = self.scan_windows(permit, target, early_windows).await;
            if are_alike(early_windows, from_chart.clone().await)
                && early_scope.selects_same_as(&self.read_scope().await)
            {
                return result;
            }
            // The early scan compared other windows or series, so only the outcome of the next one counts.
        }
        let windows = from_chart.await;
        let permit = self.acquire_lane(&target.source, Lane::Scans).await?;
        self.scan_windows(permit, target, windows).await
    }

    /// Fails if the source has waited long enough, and should be scanned without the chart.
    async fn wait_for_chart(
        &self,
        target: &Target,
        from_chart: ChartWindows<'_>,
    ) -> Result<Windows, TimedOut> {
        if self.must_wait_for_chart(target).await {
            return Ok(from_chart.await);
        }
        self.service.tasks.timeout(MAX_WAIT_FOR_CHART, from_chart).await
    }

    /// A recording has only the scan for the chart's onset. And if the chart can only come from
    /// this source, it is the slow one, which an early scan would slow further.
    async fn must_wait_for_chart(&self, target: &Target) -> bool {
        let targets = self.list_targets().await;
        // The chart is drawn from the source that has the alert's rule.
        let chart_sources = targets.iter().filter(|other| self.may_have_rule(other)).count();
        target.is_recording || (self.may_have_rule(target) && chart_sources == 1)
    }

    /// Keeps the permit until the scan has ended, so that the next first look can reuse its
    /// responses.
    async fn scan_windows(
        &self,
        permit: LanePermit,
        target: &Target,
        windows: Windows,
    ) -> Result<(), Skip> {
        let (scan, _) = self.run_query(&permit, || self.submit_scan(target, windows)).await?;
        // A scan of logs goes on after its first result. Its progress expires unless it is renewed,
        // so this also ends if the scan dies.
        let mut waited = Duration::ZERO;
        while self.service.analyzer.read_progress(&self.ledger, scan).await.is_some() {
            let interval =
                if waited < SHORT_WAIT { FIRST_PROGRESS_INTERVAL } else { PROGRESS_INTERVAL };
            self.service.tasks.pause(interval).await;
            waited += interval;
        }
        self.scan_ended.notify_one();
        Ok(())
    }

    async fn submit_scan(&self, target: &Target, windows: Windows) -> Result<RunStarted, ApiError> {
        let Self { service, ledger, .. } = self;
        let state = service.incidents.state(ledger).await?;
        let options = [
            (SCOPE_OPTION.to_owned(), INCIDENT_SCOPE.to_owned()),
            ("healthy_from".to_owned(), windows.baseline.start.rfc3339()),
            ("healthy_to".to_owned(), windows.baseline.end.rfc3339()),
        ];
        let request = QueryRequest {
            stream: target.stream.clone(),
            from: windows.incident.start.rfc3339(),
            to: windows.incident.end.rfc3339(),
            matchers: String::new(),
            options: Params(options.into()),
        };
        let caller = system_caller();
        let command_id = ids::command();
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), &command_id, &target.stream)
            .await?;
        let analysis = service.analyzer.registry().find(NAME).ok_or(ApiError::Missing)?;
        let started = analysis.run_queries(&source.for_analysis(NAME), request).await?;
        started.into_iter().next().ok_or(ApiError::Missing)
    }
}
