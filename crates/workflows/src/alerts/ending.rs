//! Records the end of a first look and what it left out, even if the server that ran it is gone.

use super::Alerts;
use super::chart::list_earlier_onset_events;
use super::first_look::{Skip, name_lease};
use super::ranking::Ranking;
use core_services::caches::Derived;
use core_services::failed;
use core_services::queries::targets::SourceFacts;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::tasks::Rounds;
use evidence::display::shorten;
use ledger::id::LedgerId;
use ledger::model::event::{Event, EvidenceEvent, QueryEnd};
use ledger::model::state::State;
use ledger::rules::alert::FirstLookStatus;
use ledger::rules::scope::Extent;
use service_types::changes::ScanStatus;
use service_types::error::ApiError;
use std::collections::BTreeMap;
use std::time::Duration;

/// The delay between attempts to record an end.
const RETRY_DELAY: Duration = Duration::from_secs(2);
/// Ranking waits behind other large work, and a first look that is over must not look alive
/// meanwhile.
const MAX_WAIT_FOR_LEADS: Duration = Duration::from_secs(60);
/// The sentences must fit in one event.
const MAX_SENTENCES: usize = 30;
const MAX_SENTENCE_CHARS: usize = 300;

/// What a running first look knows about the parts that it left out.
#[derive(Default)]
pub(super) struct Omissions {
    pub onset: Option<Skip>,
    pub scope: Option<Skip>,
    pub earlier_changes: Option<Skip>,
    pub kafka: Option<Skip>,
    /// By source.
    pub commits: BTreeMap<String, Skip>,
    /// By source.
    pub scans: BTreeMap<String, Skip>,
}

/// `None` for a first look that was not cut short.
pub(super) fn explain_stop(status: FirstLookStatus) -> Option<String> {
    let why = match status {
        FirstLookStatus::Redacted => "something was redacted",
        FirstLookStatus::Closed => "the incident was closed",
        FirstLookStatus::TimedOut => "it took too long",
        FirstLookStatus::ServerStopped => "its server stopped",
        FirstLookStatus::Unreadable => "its recorded status cannot be read",
        _ => return None,
    };
    Some(format!("The first look ended early: {why}."))
}

impl Alerts {
    /// Takes over the first looks that no live server is running, until this server begins to stop.
    pub async fn end_lost_first_looks(self, rounds: Rounds) {
        let search = async {
            loop {
                for ledger in self.summaries.list_running_first_looks() {
                    // A failure is logged, and the next round tries again.
                    let _ = self.take_over_if_lost(ledger).await;
                }
                rounds.wait().await;
            }
        };
        self.tasks.stopping().run_until_cancelled(search).await;
    }

    /// A running first look whose lease nobody holds has lost its server. It runs again or ends.
    async fn take_over_if_lost(&self, ledger: LedgerId) -> Result<(), ApiError> {
        let name = name_lease(&ledger);
        if self.coordination.is_held(&name).await.map_err(failed)? {
            return Ok(());
        }
        // Without this lock, one server could end the first look that another has just started again.
        let turn = self.coordination.try_lock(&format!("{name}/takeover")).await.map_err(failed)?;
        if turn.is_none() || self.coordination.is_held(&name).await.map_err(failed)? {
            return Ok(());
        }
        // A lease is released after the end is recorded, so the state must be read second.
        let state = self.incidents.state(&ledger).await?;
        if !state.is_first_look_running() {
            self.summaries.forget(&ledger);
            return Ok(());
        }
        let lease = self.coordination.hold(&name).await.map_err(failed)?;
        match Box::pin(self.resume_first_look(&ledger, &state)).await {
            Ok(Some(first_look)) => {
                self.tasks.spawn("first_look", first_look.run(lease));
                return Ok(());
            }
            Ok(None) => {}
            Err(error) => tracing::warn!(%ledger, %error, "could not run a first look again"),
        }
        let service = self.clone();
        self.tasks.spawn("first_look", async move {
            service
                .end_first_look(&ledger, FirstLookStatus::ServerStopped, &Omissions::default())
                .await;
            drop(lease);
        });
        Ok(())
    }

    /// Retries until the end is on record, so that a full disk loses nothing. Does nothing if the
    /// first look has ended, or its incident was deleted.
    pub(super) async fn end_first_look(
        &self,
        ledger: &LedgerId,
        status: FirstLookStatus,
        omissions: &Omissions,
    ) {
        while let Err(error) = self.try_end(ledger, status, omissions).await {
            tracing::warn!(%ledger, %error, "could not record the end of a first look yet");
            self.tasks.pause(RETRY_DELAY).await;
        }
    }

    /// Cancels the open queries and ranks the leads. Then it records those with the status and what
    /// was left out, in one write.
    async fn try_end(
        &self,
        ledger: &LedgerId,
        status: FirstLookStatus,
        omissions: &Omissions,
    ) -> Result<(), ApiError> {
        let author = ids::SYSTEM.into();
        self.incidents.record_events(ledger, &author, list_cancellations).await?;
        let mut state = self.incidents.state(ledger).await?;
        if !state.is_first_look_running() {
            return Ok(());
        }
        let mut ranking = self.rank_in_time(ledger, &state).await;
        if let Ok(Ranking { error_starts, .. }) = &ranking
            && !list_earlier_onset_events(&state, error_starts).is_empty()
        {
            let derive = |latest: &State| list_earlier_onset_events(latest, error_starts);
            self.incidents.record_events(ledger, &author, derive).await?;
            // Rank again, because the leads say how long before the onset each change came.
            state = self.incidents.state(ledger).await?;
            ranking = self.rank_in_time(ledger, &state).await;
        }
        let derive = |latest: &State| {
            if !latest.is_first_look_running() {
                return Vec::new();
            }
            let status = settle_status(latest, status, omissions);
            let mut events = list_cancellations(latest);
            let mut skipped = Vec::new();
            // Text from before a redaction must not be recorded after it. So drop the ranking if a
            // redaction came while it ran, and drop the collected omissions after any redaction.
            if latest.redactions.len() == state.redactions.len() {
                let none = Omissions::default();
                let omissions = if status == FirstLookStatus::Redacted { &none } else { omissions };
                skipped = self.list_omissions(latest, omissions, ranking.as_ref());
                events.extend(ranking.iter().map(|ranking| ranking.leads.to_event()));
            }
            events.push(status.to_event());
            if let Some(mut alert) = latest.alert() {
                alert.is_finished = true;
                alert.skipped = skipped;
                events.push(alert.to_event());
            }
            events
        };
        self.incidents.record_events(ledger, &author, derive).await
    }

    async fn rank_in_time(&self, ledger: &LedgerId, state: &State) -> Result<Ranking, ApiError> {
        let ranking = self.tasks.timeout(MAX_WAIT_FOR_LEADS, self.rank_leads(ledger, state)).await;
        ranking.unwrap_or_else(|_| {
            Err(refuse("could not rank the leads", "the server was busy", "Open What changed."))
        })
    }

    /// A sentence for the chart and for each source that has no complete result.
    fn list_omissions(
        &self,
        state: &State,
        omissions: &Omissions,
        ranking: Result<&Ranking, &ApiError>,
    ) -> Vec<String> {
        let mut sentences = Vec::new();
        if let Some(skip) = &omissions.onset {
            sentences.push(format!("No onset was estimated: {skip}."));
        } else if state.alert().is_some_and(|alert| alert.chart.is_none()) {
            sentences.push("The alert was not charted.".to_owned());
        }
        let mut targets = self.sources.list_scan_targets(state);
        // A source of metrics that could not be scanned either gets one sentence for both, below.
        let lacks_metrics = (targets.iter())
            .any(|target| target.has_metrics && omissions.scans.contains_key(&target.source));
        if let Some(skip) = omissions.scope.as_ref().filter(|_| !lacks_metrics) {
            sentences.push(format!("The scope could not be measured: {skip}."));
        }
        if let Some(skip) = &omissions.earlier_changes {
            sentences.push(format!("Changes before the fault began may be missing: {skip}."));
        }
        if let Some(skip) = &omissions.kafka {
            sentences.push(format!("The Kafka analyses are incomplete: {skip}."));
        }
        for (source, skip) in &omissions.commits {
            sentences.push(format!("The commits of {source} were not read: {skip}."));
        }
        if let Err(error) = ranking {
            sentences.push(format!("The scans could not be read: {}.", Skip::from(error.clone())));
        }
        if state.scope().extent == Extent::Undecided {
            sentences.push("The scans wait until somebody chooses where to look.".to_owned());
            targets.clear();
        }
        for target in targets {
            let source = &target.source;
            let status = ranking.map(|ranking| ranking.statuses.get(source));
            sentences.push(match (omissions.scans.get(source), status) {
                (Some(skip), Ok(Some(ScanStatus::Complete))) => {
                    format!("{source} was not scanned for the estimated onset: {skip}.")
                }
                (Some(skip), _) => format!("{source} was not scanned: {skip}."),
                (None, Ok(Some(ScanStatus::Complete)) | Err(_)) => {
                    match ranking.ok().and_then(|ranking| ranking.gaps.get(source)) {
                        Some(gap) => format!("The scan of {source} is incomplete. {gap}"),
                        None => continue,
                    }
                }
                (None, Ok(Some(ScanStatus::Stopped(why)))) => {
                    format!("The scan of {source} stopped: {why}.")
                }
                (None, Ok(Some(_))) => format!("The scan of {source} did not finish."),
                (None, Ok(None)) => format!("{source} was not scanned."),
            });
        }
        let kept = sentences.iter().take(MAX_SENTENCES);
        kept.map(|sentence| shorten(sentence, MAX_SENTENCE_CHARS)).collect()
    }
}

/// The status to record, given what has happened to the incident since the work ended.
fn settle_status(state: &State, status: FirstLookStatus, omissions: &Omissions) -> FirstLookStatus {
    let has_queried = state.evidence.keys().any(|id| state.is_from_first_look(*id));
    match (state.find_first_look_interruption(), status, &omissions.onset) {
        (Some(interruption), ..) => interruption,
        (None, FirstLookStatus::Finished, Some(Skip::Failing(_))) if !has_queried => {
            FirstLookStatus::LeftOut
        }
        _ => status,
    }
}

/// Ends the first look's open queries, which makes the servers that run them abort them.
pub(super) fn list_cancellations(state: &State) -> Vec<Event> {
    let open = state.evidence.keys().filter(|id| state.is_pending(**id));
    let cancel = |evidence| {
        Event::Evidence(EvidenceEvent::QueryEnded {
            evidence,
            how: QueryEnd::Cancelled,
            why: "the first look ended before its result".to_owned(),
        })
    };
    open.copied().filter(|id| state.is_from_first_look(*id)).map(cancel).collect()
}
