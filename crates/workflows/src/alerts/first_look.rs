//! The first look: charts an alert, estimates the onset and scans each source, under Inquest's own
//! name.
//!
//! A first look finds the alert's `rule` and draws its `chart`. The onset gives the `windows` of
//! the `scans`, whose results go through `ranking` and are recorded as `leads`. Every request waits
//! in one of the `lanes`, and `ending` records what was left out. First looks that need the same
//! scan copy it from each other, in `crates/core-services/src/queries/runs/shared.rs`.
//!
//! The scans read only the incident's `scope`, which is measured once the onset is known.
//!
//! After the scan of the rule's source, `lookback` reads the two weeks before the alert. For an
//! alert about Kafka, `kafka` and `playbooks` do not wait for any scan, and nor do `commits`.
//!
//! A source that is restricted to groups is left out unless the incident is private, or somebody with
//! access has asked for its scan.
//!
//! The ledger says whether a first look is running, and `may` limits how long it can query. Its
//! server holds a lease from before it records the start until it has recorded the end.

mod commits;
mod kafka;
mod playbooks;
mod scope;
mod traced_calls;

use super::Alerts;
use super::ending::Omissions;
use super::rule::Rule;
use core_services::failed;
use core_services::requests::ids;
use evidence::import::paste::FiringAlert;
use futures::FutureExt;
use futures::future::{join, join_all, join3, ready};
use ledger::id::{ActorId, LedgerId};
use ledger::model::event::Event;
use ledger::model::state::State;
use ledger::rules::alert::{Alert, FirstLookStatus, MAX_FIRST_LOOK_SECS};
use ledger::rules::episodes::Lookback;
use service_types::changes::Windows;
use service_types::error::ApiError;
use sources::Initiator;
use std::future::pending;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use store::coordination::Lease;
use tokio::sync::{Notify, OnceCell};

/// A minute less than a first look may query, so that it is never refused for its age.
const MAX_WORK: Duration = Duration::from_secs(MAX_FIRST_LOOK_SECS.unsigned_abs() - 60);
/// Scans that end within this time of each other have their leads ranked once. It is short, so that
/// the leads from metrics show while the slower logs and traces are still scanned.
const RANKING_DELAY: Duration = Duration::from_millis(500);
/// The delay before trying again to load the incident.
const RETRY_DELAY: Duration = Duration::from_secs(1);

pub(super) struct FirstLook {
    pub service: Alerts,
    pub ledger: LedgerId,
    /// The first look uses only the sources that this account may use.
    pub opener: ActorId,
    pub firing: FiringAlert,
    /// Whether it only repeats the scans of an earlier first look, up to now.
    pub is_rescan: bool,
    /// The windows of those scans, if a person asked for another time than now.
    pub given_windows: Option<Windows>,
    /// The alert's rule, once this first look has drawn its chart.
    pub charted_rule: OnceLock<Rule>,
    /// Wakes the task that publishes the leads.
    pub scan_ended: Notify,
    /// Set once the scope has been measured, or could not be.
    scope_settled: OnceCell<()>,
    /// Never held across an await.
    omissions: Mutex<Omissions>,
}

/// Why a part of a first look was left out.
pub(super) enum Skip {
    /// The named source has failed repeatedly, so it is not queried for a while.
    Failing(String),
    Because(String),
}

impl Skip {
    pub fn because(why: impl Into<String>) -> Self {
        Self::Because(why.into())
    }
}

impl From<ApiError> for Skip {
    fn from(error: ApiError) -> Self {
        match error {
            ApiError::Refused { refusal } => Self::Because(refusal.why),
            other => Self::Because(other.to_string()),
        }
    }
}

impl std::fmt::Display for Skip {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Failing(source) => write!(formatter, "{source} keeps failing, and is left alone"),
            Self::Because(why) => formatter.write_str(why),
        }
    }
}

impl Alerts {
    /// Returns `false` if the incident already has an alert. Of several servers, only one finds
    /// none.
    pub(super) async fn record_alert(
        &self,
        ledger: &LedgerId,
        alert: &Alert,
    ) -> Result<bool, ApiError> {
        let declared = Box::pin(self.analyses.find_declared_scope(ledger, alert)).await?;
        let is_first = AtomicBool::new(false);
        let derive = |state: &State| {
            let has_none = state.alert().is_none();
            is_first.store(has_none, Ordering::Relaxed);
            if !has_none {
                return Vec::new();
            }
            // The scope is part of the same write, so that no scan can start without it.
            let scope = declared.iter().filter(|_| state.find_recorded_scope().is_none());
            scope.map(|scope| scope.to_event()).chain(alert.list_first_events(state)).collect()
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        Ok(is_first.into_inner())
    }
}

pub(super) fn name_lease(ledger: &LedgerId) -> String {
    format!("first-pass/{ledger}")
}

impl FirstLook {
    pub fn new(service: Alerts, ledger: LedgerId, opener: ActorId, firing: FiringAlert) -> Self {
        Self {
            service,
            ledger,
            opener,
            firing,
            is_rescan: false,
            given_windows: None,
            charted_rule: OnceLock::new(),
            scan_ended: Notify::new(),
            scope_settled: OnceCell::new(),
            omissions: Mutex::default(),
        }
    }

    /// Records the alert, and runs in the background unless the incident already had one.
    pub async fn start(self, mut alert: Alert) -> Result<(), ApiError> {
        alert.ended = self.firing.ended;
        let lease = self.service.coordination.hold(&name_lease(&self.ledger)).await;
        let lease = lease.map_err(failed)?;
        if self.service.record_alert(&self.ledger, &alert).await? {
            self.service.tasks.clone().spawn("first_look", self.run(lease));
        }
        Ok(())
    }

    pub async fn run(self, _lease: Lease) {
        // A stopping server does not record the end. The server that takes over runs the first look
        // again or ends it, and can still post to the chat.
        let status = tokio::select! {
            biased;
            () = self.service.tasks.stopping().cancelled() => return,
            interruption = self.wait_for_interruption() => match interruption {
                Some(status) => status,
                None => return,
            },
            () = self.service.tasks.deadline(MAX_WORK) => FirstLookStatus::TimedOut,
            () = Initiator::Inquest.scope(Box::pin(self.work())) => FirstLookStatus::Finished,
        };
        let omissions = std::mem::take(&mut *self.omissions());
        self.service.end_first_look(&self.ledger, status, &omissions).await;
    }

    /// `None` if the incident was deleted, or another server has ended the first look.
    async fn wait_for_interruption(&self) -> Option<FirstLookStatus> {
        let is_over = |state: &State| {
            !state.is_first_look_running() || state.find_first_look_interruption().is_some()
        };
        loop {
            if let Ok(state) =
                self.service.incidents.wait_until(&self.ledger, &is_over, pending()).await
            {
                return state.find_first_look_interruption();
            }
            self.service.tasks.pause(RETRY_DELAY).await;
        }
    }

    /// Draws the chart and runs all scans at once. Each scan waits for the chart's windows if it
    /// must.
    async fn work(&self) {
        let windows = async {
            let windows = if self.is_rescan {
                self.choose_latest_windows().await
            } else {
                self.choose_windows(self.chart().await).await
            };
            self.settle_scope(windows).await;
            windows
        };
        let windows = windows.boxed().shared();
        let targets = self.list_targets().await;
        let mut scans = Vec::new();
        for target in &targets {
            scans.push(self.scan(target, windows.clone()).boxed().shared());
        }
        let history = async {
            windows.clone().await;
            // The history waits for the scan of its source, so that it does not delay the leads.
            let source = &self.charted_rule.get()?.target.source;
            let position = targets.iter().position(|target| target.source == *source)?;
            scans.get(position)?.clone().await;
            self.look_back().await
        };
        let history = history.boxed().shared();
        let kafka = async { self.analyze_kafka(windows.clone().await).await };
        let commits = async { self.list_commits(windows.clone().await).await };
        let all_scans = async {
            join_all(scans.clone()).await;
            self.follow_traced_calls(windows.clone().await).await;
        };
        tokio::select! {
            _ = join3(kafka.boxed(), commits.boxed(), all_scans.boxed()) => {}
            _ = join(history.clone(), self.keep_publishing_leads()) => {}
        }
        let rest = async {
            if let Some(lookback) = history.await {
                self.apply_lookback(&lookback, windows.clone().await).boxed().await;
            }
        };
        // The leads are complete, and are shown at once if the history keeps the end waiting.
        tokio::select! {
            biased;
            () = rest => {}
            _ = join(self.publish_leads(), pending::<()>()) => {}
        }
    }

    /// Scans again if the baseline turns out to hold the fault, and reads the changes before its start.
    async fn apply_lookback(&self, lookback: &Lookback, scanned: Windows) {
        if let Some(moved) = self.move_baseline(lookback, scanned) {
            let windows = ready(moved).boxed().shared();
            let targets = self.list_targets().await;
            join_all(targets.iter().map(|target| self.scan(target, windows.clone()))).await;
            if let Err(skip) = self.compare_requests_again(moved).await {
                self.omissions().kafka = Some(skip);
            }
        }
        // If a drift is as old as the data, the changes of that time say nothing about it.
        let is_known = lookback.healthy.is_some() || lookback.drift_began.is_none();
        if let Some(start) = lookback.find_start().filter(|_| is_known) {
            self.read_earlier_changes(start).await;
        }
    }

    /// Shows what the quick sources have found while a slow one is still scanned.
    async fn keep_publishing_leads(&self) {
        loop {
            self.scan_ended.notified().await;
            self.service.tasks.pause(RANKING_DELAY).await;
            self.publish_leads().await;
        }
    }

    async fn publish_leads(&self) {
        let publish = async {
            let state = self.service.incidents.state(&self.ledger).await?;
            let ranking = self.service.rank_leads(&self.ledger, &state).await?;
            self.record(|_| vec![ranking.leads.to_event()]).await
        };
        // The end of the first look ranks them again, and reports a failure.
        let _ = publish.await;
    }

    /// Records nothing once the first look must end.
    pub async fn record(
        &self,
        derive: impl Fn(&State) -> Vec<Event> + Send + Sync,
    ) -> Result<(), ApiError> {
        let if_permitted =
            |state: &State| if state.permits_first_look() { derive(state) } else { Vec::new() };
        self.service.incidents.record_events(&self.ledger, &ids::SYSTEM.into(), if_permitted).await
    }

    pub(crate) fn omissions(&self) -> MutexGuard<'_, Omissions> {
        self.omissions.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
