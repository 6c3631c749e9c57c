//! Selects and loads the two windows that the queue map compares.

use super::PAGE;
use super::runs::{AnalysisRun, list_runs};
use crate::clusters::find_other_clusters;
use analysis::framework::registry::{BlobContent, EvidenceStore};
use analysis::framework::selection::{invalid_parameter, parse_evidence_id, query_of, series_of};
use evidence::query::Query;
use evidence::reading::{Data, Outcome, Series};
use evidence::time::Window;
use kafka::{Conclusion, EpisodeSearch, RequestMetrics, RequestQueryKind, ScrapeTimes, queue_map};
use ledger::id::EvidenceId;
use ledger::model::event::Milestone;
use ledger::model::state::{Evidence, EvidenceKind, Progress, State};
use ledger::rules::milestone_times;
use service_types::error::ApiError;
use service_types::records::{NOTHING, QueueMapParams};
use std::cmp::Reverse;

pub(super) struct Loader<'a> {
    pub(super) store: &'a dyn EvidenceStore,
    pub(super) state: &'a State,
}

/// Evidence whose query selects request metrics.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    pub(super) id: EvidenceId,
    window: Window,
    is_complete: bool,
}

impl Candidate {
    pub(super) fn new(record: &Evidence) -> Option<Self> {
        let run = record.run()?;
        let answered = run.answer()?;
        let kind = RequestQueryKind::classify(&run.query)?;
        let is_complete = kind == RequestQueryKind::Complete;
        let is_usable =
            is_complete || kind == RequestQueryKind::Subset && answered.summary.series > 2;
        (is_usable && answered.summary.outcome != Outcome::CouldNotAsk).then_some(Self {
            id: record.id,
            window: run.query.window,
            is_complete,
        })
    }
}

pub(super) struct LoadedWindow {
    pub(super) id: EvidenceId,
    pub(super) window: Window,
    pub(super) metrics: RequestMetrics,
    /// The source marked its response as partial or truncated.
    pub(super) is_partial: bool,
    query: Query,
    series: Vec<Series>,
}

impl LoadedWindow {
    pub(super) fn compare_with<'a>(&'a self, healthy: &'a Self) -> EpisodeSearch<'a> {
        EpisodeSearch::new(&self.query, &self.series, &self.metrics, &healthy.metrics)
    }
}

pub(super) struct WindowPair {
    pub(super) incident: LoadedWindow,
    pub(super) healthy: Option<LoadedWindow>,
    /// The healthy window was neither chosen by the user nor recorded as outside the incident.
    pub(super) is_assumed: bool,
}

impl Loader<'_> {
    /// Unretracted candidates in order of preference: complete readings first, then the newest.
    pub(super) fn list_candidates(&self) -> Vec<Candidate> {
        let active = self
            .state
            .primary_evidence_except_checks()
            .filter(|record| !self.state.is_retracted(record.id));
        let mut candidates: Vec<Candidate> =
            active.filter_map(|record| Candidate::new(record)).collect();
        candidates.sort_by_key(|one| Reverse((one.is_complete, one.id)));
        candidates
    }

    /// The run that `params` names, or else the newest. A single window outside the incident was
    /// read as a baseline, so it is not a default.
    fn find_run(&self, params: &QueueMapParams) -> Option<AnalysisRun> {
        let is_wanted = |run: &AnalysisRun| match params.of.trim() {
            "" => {
                params.healthy.trim().parse().ok() != Some(run.incident)
                    && (run.healthy.is_some() || !self.is_outside_incident(run.window))
            }
            of => of.parse().ok() == Some(run.incident),
        };
        list_runs(self.state).into_iter().find(is_wanted)
    }

    /// A status message if a query that the page needs is still running or has failed. An older
    /// run never stands in for it.
    pub(super) fn describe_unavailable(&self, params: &QueueMapParams) -> Option<String> {
        let run = self.find_run(params);
        let fields = [
            (&params.of, run.map(|run| run.incident)),
            (&params.healthy, run.and_then(|run| run.healthy)),
        ];
        fields.into_iter().find_map(|(field, default)| {
            self.describe_status(if field.is_empty() { default } else { field.parse().ok() }?)
        })
    }

    fn describe_status(&self, id: EvidenceId) -> Option<String> {
        let EvidenceKind::Run(run) = &self.state.evidence.get(&id)?.what else { return None };
        match &run.progress {
            Progress::Pending => Some(format!("Waiting for {id}. The map will appear here.")),
            Progress::Answered(answered) => answered
                .summary
                .reason
                .as_ref()
                .map(|reason| format!("Query {id} failed: {}. {}", reason.what, reason.todo)),
            _ => Some(format!("Query {id} ended without a result.")),
        }
    }

    /// Whether a window ends before the recorded onset or starts after the recorded resolution.
    fn is_outside_incident(&self, window: Window) -> bool {
        let at = |wanted: Milestone| {
            milestone_times(self.state).into_iter().find(|entry| entry.milestone == wanted)?.at
        };
        at(Milestone::Onset).is_some_and(|onset| window.end <= onset)
            || at(Milestone::Resolved).is_some_and(|end| end <= window.start)
    }

    /// Loads the windows named in the URL, choosing any that it leaves out.
    pub(super) async fn load_pair(
        &self,
        params: &QueueMapParams,
        mut candidates: Vec<Candidate>,
    ) -> Result<Option<WindowPair>, ApiError> {
        let mut incident = self.load_named(&params.of, "the incident window").await?;
        let run = self.find_run(params);
        if let Some(run) = run.filter(|_| incident.is_none()) {
            incident = self.load(run.incident).await;
        }
        if incident.is_none() {
            candidates.sort_by_key(|one| (!one.is_complete, self.is_outside_incident(one.window)));
            incident = self.load_first(&candidates).await;
        }
        let Some(incident) = incident else { return Ok(None) };
        let wants_none = params.healthy == NOTHING;
        let chosen = match run.filter(|run| run.incident == incident.id).and_then(|run| run.healthy)
        {
            _ if wants_none => None,
            Some(id) if params.healthy.is_empty() => self.load(id).await,
            _ => self.load_named(&params.healthy, "the healthy window").await?,
        };
        if wants_none || chosen.is_some() {
            return Ok(Some(WindowPair { incident, healthy: chosen, is_assumed: false }));
        }
        let declared: Vec<EvidenceId> =
            list_runs(self.state).into_iter().filter_map(|run| run.healthy).collect();
        let mut baselines = self.list_baselines(&incident, candidates);
        baselines.sort_by_key(|one| !declared.contains(&one.id));
        let healthy = self.load_first(&baselines).await;
        let is_assumed = healthy.as_ref().is_some_and(|healthy| {
            !declared.contains(&healthy.id) && !self.is_outside_incident(healthy.window)
        });
        Ok(Some(match healthy {
            // The record does not tell the two apart, so the slower one is taken as the incident.
            Some(slower)
                if is_assumed
                    && params.of.is_empty()
                    && is_slower(&slower, &incident)
                    && !is_slower(&incident, &slower) =>
            {
                WindowPair { incident: slower, healthy: Some(incident), is_assumed }
            }
            healthy => WindowPair { incident, healthy, is_assumed },
        }))
    }

    fn list_baselines(
        &self,
        incident: &LoadedWindow,
        mut candidates: Vec<Candidate>,
    ) -> Vec<Candidate> {
        let other_clusters = find_other_clusters(self.state, incident.id);
        let must_be_outside = self.is_outside_incident(incident.window);
        candidates.retain(|Candidate { id, window, .. }| {
            let is_disjoint =
                window.end <= incident.window.start || incident.window.end <= window.start;
            is_disjoint
                && !other_clusters.contains(id)
                && (!must_be_outside || self.is_outside_incident(*window))
        });
        candidates.sort_by_key(|one| (!one.is_complete, !self.is_outside_incident(one.window)));
        candidates
    }

    async fn load_named(
        &self,
        field: &str,
        description: &str,
    ) -> Result<Option<LoadedWindow>, ApiError> {
        let Some(id) = parse_evidence_id(field, PAGE)? else { return Ok(None) };
        let error = || {
            invalid_parameter(
                description,
                PAGE,
                &format!("{id} has no request timers over a window"),
            )
        };
        self.load(id).await.map(Some).ok_or_else(error)
    }

    /// The first candidate with any samples.
    async fn load_first(&self, candidates: &[Candidate]) -> Option<LoadedWindow> {
        for candidate in candidates {
            if let Some(loaded) =
                self.load(candidate.id).await.filter(|loaded| !loaded.metrics.brokers().is_empty())
            {
                return Some(loaded);
            }
        }
        None
    }

    /// A complete reading loads even if it is empty, because that means every scrape failed.
    async fn load(&self, id: EvidenceId) -> Option<LoadedWindow> {
        let loaded = self.store.parse(id, move |body| {
            let (query, reading) = body.measurement()?;
            let series =
                if let Data::Series { series } = reading.data { series } else { Vec::new() };
            let metrics = RequestMetrics::read_response(query, &series);
            let is_usable = !metrics.brokers().is_empty()
                || RequestQueryKind::classify(query) == Some(RequestQueryKind::Complete);
            let is_partial = !reading.missing.is_empty() || reading.truncated.is_some();
            let (window, query) = (query.window, query.clone());
            is_usable.then_some(LoadedWindow { id, window, metrics, is_partial, query, series })
        });
        loaded.await.ok()
    }

    /// The first list of scrapes that was queried after the reading, in the same stream and
    /// cluster, and surrounds its window.
    pub(super) async fn load_nearby_scrapes(&self, incident: &LoadedWindow) -> Option<ScrapeTimes> {
        let (stream, other_clusters) = (
            &self.state.evidence.get(&incident.id)?.stream,
            find_other_clusters(self.state, incident.id),
        );
        let (id, step_secs) = self.state.primary_evidence_except_checks().find_map(|record| {
            let (query, _) = query_of(record)?;
            let step_secs = query.ask.step_secs()?;
            let is_related = record.id > incident.id
                && record.stream == *stream
                && !other_clusters.contains(&record.id);
            let surrounds = query.window.start <= incident.window.start
                && incident.window.end <= query.window.end;
            (is_related
                && surrounds
                && RequestQueryKind::classify(query) == Some(RequestQueryKind::Scrapes))
            .then_some((record.id, step_secs))
        })?;
        let parse =
            move |blob: BlobContent<'_>| Some(ScrapeTimes::read(&series_of(blob)?.1, step_secs));
        self.store.parse(id, parse).await.ok()
    }
}

fn is_slower(one: &LoadedWindow, baseline: &LoadedWindow) -> bool {
    queue_map(None, &one.metrics, Some(&baseline.metrics), None).is_some_and(|map| {
        map.first.is_some() || matches!(map.conclusion, Conclusion::SharedRise(_))
    }) || !one.compare_with(baseline).find().is_empty()
}
