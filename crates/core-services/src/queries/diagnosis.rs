//! Runs the probes that explain an empty result, and records the verdict.

use super::Queries;
use crate::failed;
use crate::parsing::{parse_evidence, parse_response};
use crate::queries::runs::RunRequest;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::tasks::spawn_blocking;
use analysis::query_diagnosis::{Case, FoundCause, ProbeResult, Response, Step, plan};
use evidence::query::Query;
use evidence::reading::Summary;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, LedgerId, Slug};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::linked_runs::{Diagnosis, RunLink};
use ledger::model::state::{Progress, Run, State};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use service_types::results::can_diagnose;
use services::caller::{Caller, Session};
use std::sync::Arc;
use std::time::Duration;

const OPERATION: &str = "could not diagnose the result";
const MAX_EXPLANATION_CHARS: usize = 1_500;
const MAX_PROBE_WAIT: Duration = Duration::from_secs(600);
/// A source that is configured as stressed accepts any window, but is spared long probes.
const MAX_STRESSED_SECS: i64 = 3_600;

struct DiagnosisTask {
    service: Queries,
    caller: Caller,
    ledger: LedgerId,
    /// As of the request.
    state: Arc<State>,
    command_id: CommandId,
    evidence: EvidenceId,
    run: Run,
    summary: Summary,
}

impl Queries {
    /// Finds out why a result is empty. The work continues if the caller stops waiting.
    pub async fn diagnose(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<Diagnosis, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = session.caller()?;
        let run = self.authorize_repeat(&state, &caller, evidence, OPERATION).await?.clone();
        let summary = match &run.progress {
            Progress::Answered(answered) if can_diagnose(&run.query, &answered.summary) => {
                answered.summary.clone()
            }
            _ => {
                let why = format!("{evidence} is not an empty result that can be diagnosed");
                let hint =
                    "Choose a PromQL, KQL, query string or Query DSL query that found nothing.";
                return Err(refuse(OPERATION, why, hint));
            }
        };
        let (service, command_id) = (self.clone(), command_id.clone());
        let task =
            DiagnosisTask { service, caller, ledger, state, command_id, evidence, run, summary };
        self.tasks.spawn("diagnosis", Arc::new(task).complete()).await.map_err(failed)?
    }

    /// Returns a run whose source the actor may query again.
    pub async fn authorize_repeat<'a>(
        &self,
        state: &'a State,
        caller: &Caller,
        evidence: EvidenceId,
        operation: &str,
    ) -> Result<&'a Run, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?;
        self.access.authorize_lookup(state, caller, &record.stream).await?;
        let not_a_query =
            || refuse(operation, format!("{evidence} is not a query"), "Choose a query result.");
        state.find_run(evidence).ok_or_else(not_a_query)
    }
}

impl DiagnosisTask {
    async fn complete(self: Arc<Self>) -> Result<Diagnosis, ApiError> {
        let (mut probes, mut results) = (Vec::new(), Vec::new());
        let mut now = self.service.clock.now();
        loop {
            self.service.sources.refresh_modes().await;
            let (task, known) = (self.clone(), results.clone());
            let step = spawn_blocking(move || task.plan(now, &known));
            let query = match step.await.map_err(failed)?? {
                Step::Probe(query) => query,
                Step::Verdict(verdict) => return self.record(verdict, probes).await,
            };
            let probe = self.enqueue(query.clone(), probes.len()).await?;
            let state = self.wait_for(probe).await?;
            self.check_unredacted(&state)?;
            // A repeated command then plans the same probes, and finds them already recorded.
            if let Some(first) = state.evidence.get(&probe).filter(|_| probes.is_empty()) {
                now = first.recorded.at;
            }
            let response = self.load_response(&state, probe, &query).await;
            probes.push(probe);
            results.push(ProbeResult { query, response });
        }
    }

    fn plan(&self, now: Micros, results: &[ProbeResult]) -> Result<Step, ApiError> {
        let (sources, Run { source, query, .. }) = (&self.service.sources, &self.run);
        let card = self.service.catalog.find_source(source)?;
        let is_permitted = |probe: &Query| {
            (!sources.is_stressed(source) || probe.window.secs() <= MAX_STRESSED_SECS)
                && sources.check(source, probe).is_ok()
        };
        let case = Case {
            query,
            summary: &self.summary,
            now,
            default_index: &card.index,
            default_time_field: &card.time_field,
            is_permitted: &is_permitted,
        };
        match plan(case, results) {
            // Only the first probe applies the rules for writing, so nothing is recorded without it.
            Step::Verdict(verdict) if results.is_empty() => {
                Err(match sources.check(source, query) {
                    Err(rejection) => {
                        refuse(OPERATION, rejection.reason.what, &rejection.reason.todo)
                    }
                    Ok(()) => refuse(OPERATION, "no check can be run", &verdict.explanation),
                })
            }
            step => Ok(step),
        }
    }

    async fn enqueue(&self, query: Query, position: usize) -> Result<EvidenceId, ApiError> {
        let request = RunRequest {
            link: Some(RunLink::ProbeOf(self.evidence)),
            ..RunRequest::beside(&self.state, self.evidence, query)?
        };
        let command_id = ids::derive_command(&self.command_id, &format!("probe-{position}"));
        let incident = (&self.ledger, self.state.as_ref());
        match self.service.enqueue(&self.caller, incident, &command_id, request).await? {
            RunStarted::InLine { evidence, .. } => Ok(evidence),
            RunStarted::NotSent { reason, .. } => Err(refuse(OPERATION, reason.what, &reason.todo)),
        }
    }

    async fn wait_for(&self, probe: EvidenceId) -> Result<Arc<State>, ApiError> {
        let has_ended = |state: &State| {
            state.find_run(probe).is_some_and(|run| run.progress != Progress::Pending)
        };
        self.service
            .incidents
            .wait_until(&self.ledger, &has_ended, self.service.tasks.deadline(MAX_PROBE_WAIT))
            .await
    }

    async fn load_response(
        &self,
        state: &State,
        probe: EvidenceId,
        query: &Query,
    ) -> Result<Response, String> {
        let run = state.find_run(probe).filter(|run| run.query == *query);
        let Some(Progress::Answered(answered)) = run.map(|run| &run.progress) else {
            return Err(format!("{probe} has no result"));
        };
        if let Some(reason) = &answered.summary.reason {
            return Err(reason.what.clone());
        }
        let blobs = self.service.bodies.as_ref();
        let response = parse_evidence(blobs, &self.ledger, state, probe, |record, body| {
            Some(Response { reading: parse_response(record, body)?.1, body: body.to_vec() })
        });
        response.await.map_err(|_| format!("{probe} cannot be read"))
    }

    async fn record(
        &self,
        verdict: FoundCause,
        probes: Vec<EvidenceId>,
    ) -> Result<Diagnosis, ApiError> {
        let diagnosis = Diagnosis {
            evidence: self.evidence,
            cause: verdict.cause.code().to_owned(),
            title: verdict.cause.title().to_owned(),
            explanation: verdict.explanation.chars().take(MAX_EXPLANATION_CHARS).collect(),
            correction: verdict.correction,
            probes,
        };
        let derive = |state: &State| {
            let is_new = state.find_diagnosis(self.evidence) != Some(&diagnosis);
            let event =
                Event::Evidence(EvidenceEvent::ResultDiagnosed(Box::new(diagnosis.clone())));
            (is_new && self.check_unredacted(state).is_ok())
                .then_some(event)
                .into_iter()
                .collect::<Vec<_>>()
        };
        self.service.incidents.record_events(&self.ledger, &self.caller.actor.id, derive).await?;
        let state = self.service.incidents.state(&self.ledger).await?;
        self.check_unredacted(&state).map(|()| diagnosis)
    }

    /// Probes and verdicts quote the query, and must not bring redacted text back.
    fn check_unredacted(&self, state: &State) -> Result<(), ApiError> {
        if state.redactions.len() == self.state.redactions.len() {
            return Ok(());
        }
        Err(refuse(OPERATION, "the incident was redacted in the meantime", "Try again."))
    }
}
