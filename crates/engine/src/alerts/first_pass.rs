//! Charts an alert, estimates the onset and scans each source, under Inquest's own name.

use crate::analyses::StoredEvidence;
use crate::commands::execute::system_actor;
use crate::refusal::refuse;
use crate::{Engine, ids, series_of};
use analysis::changes::{Onset, estimate_onset, suggest_matchers};
use analysis::registry::{EvidenceStore, Source};
use api::analyses::{Params, QueryRequest};
use api::changes::NAME;
use api::error::ApiError;
use api::records::RunStarted;
use evidence::paste::FiringAlert;
use evidence::promql::remove_threshold;
use evidence::query::{Ask, Query};
use evidence::reading::Series;
use evidence::time::{Micros, Window, default_step};
use ledger::alert::Alert;
use ledger::event::{Attribute, Direction, Event, Pin};
use ledger::id::{ActorId, EvidenceId, LedgerId, StreamKey};
use ledger::state::{Progress, State};
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

pub(super) const MAX_SECS: i64 = 600;
const MAX_WORK: Duration = Duration::from_secs(540);
/// In an alert storm, a pass that gets no turn in this time is left out.
const MAX_WAIT: Duration = Duration::from_secs(60);
/// The chart spans an hour, which every source allows.
const SECS_BEFORE: i64 = 3_000;
const SECS_AFTER: i64 = 600;
const MIN_SECS_AFTER: i64 = 120;
const MAX_POINTS: u32 = 750;

pub(super) struct FirstPass {
    pub engine: Engine,
    pub ledger: LedgerId,
    /// The pass uses only the sources that this account may use.
    pub opener: ActorId,
    pub firing: FiringAlert,
    pub alert: Alert,
}

impl FirstPass {
    pub async fn run(mut self) {
        let engine = self.engine.clone();
        let problem = match timeout(MAX_WAIT, engine.0.first_passes.acquire()).await {
            Ok(_turn) => match timeout(MAX_WORK, self.work()).await {
                Ok(result) => result.err().map(|error| error.to_string()),
                Err(_) => Some("it took too long".to_owned()),
            },
            Err(_) => Some("too many alerts arrived at once".to_owned()),
        };
        self.alert.skipped.extend(problem.map(|why| format!("The first pass stopped: {why}.")));
        self.alert.is_finished = true;
        if let Err(error) = self.save(|_| Vec::new()).await {
            tracing::warn!(%error, "could not record the end of a first pass");
        }
    }

    async fn work(&mut self) -> Result<(), ApiError> {
        let estimate = self.chart().await;
        let problem = estimate.as_ref().err().map(|error| explain("No onset was estimated", error));
        self.alert.skipped.extend(problem);
        let (state, mut options) = (self.engine.state(&self.ledger).await?, Params::default());
        let estimate = estimate.ok().filter(|_| state.qualify_onset().is_some());
        // A past alert must not be mixed with the next incident.
        let earliest = self.alert.started.plus_secs(MIN_SECS_AFTER);
        let to = estimate.and_then(|it| it.ended).map(|at| at.max(earliest).rfc3339());
        if let Some(Window { start, end }) = estimate.and_then(|it| it.healthy) {
            options.0.insert("healthy_from".to_owned(), start.rfc3339());
            options.0.insert("healthy_to".to_owned(), end.rfc3339());
        }
        let (mut names, mut scans) = (Vec::new(), Vec::new());
        for stream in &state.streams {
            let source = stream.source.as_deref().and_then(|name| self.engine.sources.find(name));
            let Some(config) = source.map(sources::Source::config) else { continue };
            let kind = config.descriptor();
            let has_traces = kind.find_language(api::traces::NAME).is_some();
            if kind.has_metrics() || kind.has_documents() || has_traces {
                names.push(config.name.clone());
                let request = QueryRequest {
                    stream: stream.key.clone(),
                    from: String::new(),
                    to: to.clone().unwrap_or_default(),
                    matchers: suggest_matchers(&state).0,
                    options: options.clone(),
                };
                scans.push(self.scan(&state, &config.name, request));
            }
        }
        let results = futures::future::join_all(scans).await;
        for (name, result) in names.into_iter().zip(results) {
            let what = format!("{name} was not scanned");
            self.alert.skipped.extend(result.err().map(|error| explain(&what, &error)));
        }
        Ok(())
    }

    /// Pins the chart and moves the onset.
    async fn chart(&mut self) -> Result<Onset, ApiError> {
        let state = self.engine.state(&self.ledger).await?;
        let (stream, name, condition) = self.find_rule(&state).await?;
        let (actor, command_id, started) = (system_actor(), ids::command(), self.alert.started);
        let measure = |labels: &[(String, String)]| {
            remove_threshold(&condition, labels).ok_or_else(|| skip("its expression is not PromQL"))
        };
        // A rule adds labels of its own, so only a result shows which ones select series.
        let window = Window { start: started, end: started };
        let probe = Query { ask: Ask::PromqlInstant { text: measure(&[])? }, window };
        let found = self.engine.sources.find(&name).ok_or(ApiError::Missing)?.look_up(probe).await;
        let mut own = found.map(|reading| series_of(reading.data)).unwrap_or_default();
        own.retain(|series| self.is_alerting(series));
        let mut labels = self.firing.labels.clone();
        labels.retain(|label| own.iter().any(|series| series.labels.contains(label)));

        let incident = (&self.ledger, &*state);
        let source = self.engine.open_source(&actor, incident, &command_id, &stream).await?;
        let start = Micros::from_secs(started.secs() - SECS_BEFORE);
        let window =
            Window { start, end: start.plus_secs(SECS_BEFORE + SECS_AFTER).min(source.now()) };
        let step_secs = default_step(window, source.max_points()?.min(MAX_POINTS));
        let ask = Ask::PromqlRange { text: measure(&labels)?, step_secs, piece_secs: None };
        let (chart, state) = self.wait_for(source.submit("", Query { ask, window }).await?).await?;
        let bodies = self.engine.bodies.as_ref();
        let store: &dyn EvidenceStore =
            &StoredEvidence { bodies, ledger: &self.ledger, state: &state };
        let found = store.parse(chart, |body| Some(series_of(body.response()?.1.data))).await;
        let mut series = found.unwrap_or_default();
        if series.is_empty() {
            return Err(skip(format!("its expression returned no series ({chart})")));
        }
        series.retain(|series| self.is_alerting(series));
        let before = Window { start, end: started };
        let estimate =
            series.iter().filter_map(|it| estimate_onset(it, before)).min_by_key(|it| it.at);
        (self.alert.chart, self.alert.onset) = (Some(chart), estimate.map(|it| it.at));
        let has_risen = estimate.and_then(|it| it.has_risen);
        self.alert.recovery = has_risen.map(|it| if it { Direction::Down } else { Direction::Up });
        let onset = self.alert.onset;
        self.save(move |state| {
            let (item, value) = (Some(chart.into()), state.alert().unwrap_or_default().name);
            let mut events = vec![
                Event::AttributeSet { item, attribute: Attribute::Title, value, cites: Vec::new() },
                Event::ChartPinned {
                    pin: Pin { evidence: chart, view: String::new() },
                    pinned: true,
                },
            ];
            // An onset that a person has entered stays.
            let has_none = state.incident.as_ref().is_some_and(|it| it.onset.is_none());
            if onset.is_some() && (has_none || state.qualify_onset().is_some()) {
                events.push(Event::IncidentDescribed { title: None, onset, description: None });
            }
            events
        })
        .await?;
        estimate.ok_or_else(|| skip("the chart shows no clear change"))
    }

    /// The stream, source and expression of the alert's rule. No URL from the alert is fetched.
    async fn find_rule(&self, state: &State) -> Result<(StreamKey, String, String), ApiError> {
        let mut rules = Vec::new();
        for stream in &state.streams {
            let Some(name) = &stream.source else { continue };
            if self.firing.source.as_ref().is_some_and(|own| own != name)
                || self.engine.authorize_source(&self.opener, name).await.is_err()
            {
                continue;
            }
            if let (Some(_), Some(text)) = (&self.firing.source, &self.firing.expression) {
                return Ok((stream.key.clone(), name.clone(), text.clone()));
            }
            for rule in self.engine.sources.list_alert_rules(name).await {
                let found = (stream.key.clone(), name.clone(), rule.query.clone());
                rules.extend(rule.match_alert(&self.firing).map(|is_firing| (is_firing, found)));
            }
        }
        let is_only = rules.len() == 1;
        let found = rules.into_iter().find(|(is_firing, _)| *is_firing || is_only);
        found.map(|it| it.1).ok_or_else(|| skip("the alert's expression was not found on a source"))
    }

    /// Whether no label contradicts the alert's.
    fn is_alerting(&self, series: &Series) -> bool {
        series.labels.iter().all(|(name, value)| self.firing.allows(name, value))
    }

    async fn scan(&self, state: &State, name: &str, request: QueryRequest) -> Result<(), ApiError> {
        let (engine, actor, command_id) = (&self.engine, system_actor(), ids::command());
        engine.authorize_source(&self.opener, name).await?;
        let stream = &request.stream.clone();
        let source = engine.open_source(&actor, (&self.ledger, state), &command_id, stream).await?;
        let analysis = engine.registry().find(NAME).ok_or(ApiError::Missing)?;
        let source = source.for_analysis(NAME);
        for started in analysis.run_queries(&source, request).await? {
            let (scan, _) = self.wait_for(started).await?;
            // A scan of logs goes on after its first result.
            while engine.read_progress(&self.ledger, scan).await.is_some() {
                sleep(Duration::from_millis(100)).await;
            }
        }
        Ok(())
    }

    async fn wait_for(&self, started: RunStarted) -> Result<(EvidenceId, Arc<State>), ApiError> {
        let id = match started {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => return Err(skip(reason.what)),
        };
        let has_ended =
            |state: &State| state.find_run(id).is_some_and(|run| run.progress != Progress::Pending);
        let state = self.engine.wait_until(&self.ledger, &has_ended, pending()).await?;
        let failure = state.evidence.get(&id).and_then(|it| it.summary()?.reason.clone());
        failure.map_or(Ok((id, state)), |reason| Err(skip(format!("{} ({id})", reason.what))))
    }

    /// Writes the alert, after the events that `derive` returns.
    async fn save(
        &self,
        derive: impl Fn(&State) -> Vec<Event> + Send + Sync,
    ) -> Result<(), ApiError> {
        let all = |state: &State| {
            // Its name may have been redacted meanwhile.
            let (saved, mut alert) = (state.alert().unwrap_or_default(), self.alert.clone());
            (alert.name, alert.runbook) = (saved.name, saved.runbook);
            [derive(state), vec![alert.to_event()]].concat()
        };
        self.engine.record_events(&self.ledger, &ids::SYSTEM.into(), all).await
    }
}

fn skip(why: impl Into<String>) -> ApiError {
    refuse("could not run the first pass", why.into(), "")
}

fn explain(what: &str, error: &ApiError) -> String {
    match error {
        ApiError::Refused { refusal } => format!("{what}: {}.", refusal.why),
        other => format!("{what}: {other}."),
    }
}
