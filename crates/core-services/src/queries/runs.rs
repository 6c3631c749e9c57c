//! Runs queries: resolves the form, records the query, queues it at its source and records the
//! result.

pub(super) mod intervals;
mod long_ranges;
mod shared;

use super::Queries;
use crate::access::source_descriptions::no_source;
use crate::commands::execute::Executed;
use crate::failed;
use crate::incidents::open_runs::OpenRun;
use crate::incidents::orphans::name_lease;
use crate::queries::feeds::PendingImport;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::results::redacted::reject_redacted;
use crate::traps::Candidates;
use backon::{BackoffBuilder, ExponentialBuilder};
use evidence::query::variables::fill_intervals;
use evidence::query::{Query, QuerySpec};
use futures::future::BoxFuture;
use intervals::{mentions_interval, refill_intervals};
use ledger::access::authorization::{Act, may};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId, QuestionId, StreamKey};
use ledger::model::actor::ActorKind;
use ledger::model::command::{Command, EvidenceCommand, Expectation, SystemCommand};
use ledger::model::event::{BlobRef, Event, EvidenceEvent, QueryEnd};
use ledger::model::linked_runs::RunLink;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use scan::changes::ScanRequest;
use service_types::error::ApiError;
use service_types::plan::{Step, plan_query};
use service_types::records::{Offer, RunForm, RunStarted};
use services::caller::Caller;
use shared::ScanKey;
use sources::connectors::QueryForm;
use sources::{Admission, Initiator, QueryOutcome, QueryRejection, QueryRequest};
use std::time::Duration;
use store::coordination::Lease;
use tokio_util::sync::CancellationToken;

const OPERATION: &str = "could not run the query";
const CORRECT_AND_RETRY: &str = "Correct it and run again; nothing was sent.";
/// The longest pause is short enough for another attempt during shutdown.
const WRITE_RETRIES: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(250))
    .with_max_delay(Duration::from_secs(10))
    .without_max_times();

/// Ends the command ID of the run that a comparison with episodes makes.
pub const WIDER_STEP: &str = "wider";

pub struct RunRequest {
    pub stream: StreamKey,
    pub source: String,
    pub query: Query,
    pub question: Option<QuestionId>,
    pub rerun_of: Option<EvidenceId>,
    pub control_of: Option<EvidenceId>,
    pub expects: Option<Expectation>,
    /// Runs once the outcome is recorded.
    pub then: Option<PendingImport>,
    pub link: Option<RunLink>,
    /// The result whose query Inquest has adapted to make this one. Redacting it erases this one too.
    pub original: Option<EvidenceId>,
    /// Adds an event about the query to its write.
    pub describe: Option<Describe>,
    /// The PromQL as it was typed. Grafana's intervals in it follow the step and the scrape interval.
    pub typed_promql: Option<String>,
    /// Whether the step may grow to keep the response within the source's size limit.
    pub may_widen: bool,
}

type Describe = Box<dyn Fn(EvidenceId) -> Event + Send + Sync>;

/// A re-run of a playbook's check is that check again, unless its query was edited. Forms change
/// line breaks, so white space does not count.
fn repeat_check(state: &State, earlier: EvidenceId, query: &Query) -> Option<Describe> {
    let (check, expression) = state.find_playbook_check(earlier)?;
    if !expression.split_whitespace().eq(query.ask.text().split_whitespace()) {
        return None;
    }
    Some(Box::new(move |query| check.to_event(query)))
}

impl RunRequest {
    pub fn new(stream: StreamKey, source: String, query: Query) -> Self {
        Self {
            stream,
            source,
            query,
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
            then: None,
            link: None,
            original: None,
            describe: None,
            typed_promql: None,
            may_widen: false,
        }
    }

    /// A query in the stream and on the source of an earlier run.
    pub fn beside(state: &State, earlier: EvidenceId, query: Query) -> Result<Self, ApiError> {
        let (record, run) =
            state.evidence.get(&earlier).zip(state.find_run(earlier)).ok_or(ApiError::Missing)?;
        Ok(Self::new(record.stream.clone(), run.source.clone(), query))
    }

    /// Like [`beside`](Self::beside), for a `query` that Inquest has adapted from that of `original`.
    pub fn repeat(state: &State, original: EvidenceId, query: Query) -> Result<Self, ApiError> {
        Ok(Self { original: Some(original), ..Self::beside(state, original, query)? })
    }
}

/// The queries that Inquest records under its own name are automatic work.
pub(crate) fn find_initiator(request: &QueryRequest) -> Initiator {
    if request.who.0 == ids::SYSTEM { Initiator::Inquest } else { Initiator::User }
}

impl Queries {
    /// Queues a query. If it violates the source's policy, returns the reason and permitted
    /// alternatives.
    pub async fn run(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        self.enqueue(caller, (ledger, state), command_id, self.resolve_request(state, form)?).await
    }

    fn resolve_request(&self, state: &State, form: RunForm) -> Result<RunRequest, ApiError> {
        let source = source_of(state, &form.stream)?;
        let query = self.resolve_query(state, &form, &source)?;
        let RunForm { stream, text, question, rerun_of, control_of, expects, .. } = form;
        let typed_promql = query.ask.is_promql().then_some(text);
        let plain = RunRequest::new(stream, source, query);
        Ok(RunRequest { question, rerun_of, control_of, expects, typed_promql, ..plain })
    }

    /// Like [`run`](Self::run), for a query that is already resolved.
    pub fn enqueue<'a>(
        &'a self,
        caller: &'a Caller,
        (ledger, state): (&'a LedgerId, &'a State),
        command_id: &'a CommandId,
        request: RunRequest,
    ) -> BoxFuture<'a, Result<RunStarted, ApiError>> {
        Box::pin(async move {
            let RunRequest { stream, source, mut query, question, then, link, describe, .. } =
                request;
            let (rerun_of, original) = (request.rerun_of, request.original);
            let describe = describe.or_else(|| repeat_check(state, rerun_of?, &query));
            self.sources.refresh_modes().await;
            let policy = self
                .catalog
                .find_source(&source)?
                .limits
                .iter()
                .map(|(name, value)| format!("{name} {value}"))
                .collect::<Vec<_>>()
                .join(", ");
            let mut command = Command::Evidence(EvidenceCommand::AskQuery {
                stream: stream.clone(),
                source: source.clone(),
                query: query.clone(),
                policy,
                question,
                rerun_of,
                control_of: request.control_of,
                expects: request.expects,
            });
            // Authorize first, because a policy refusal reveals the source's limits.
            let takes_stream = !self.access.plan_taking_for(state, caller, &command).is_empty();
            if takes_stream {
                self.access.authorize_source(&caller.actor.id, &source).await?;
            } else {
                may(state, &caller.actor, Act::Write(&command))?;
            }
            if matches!(query.ask, QuerySpec::Esql { .. })
                && !self.sources.list_unsupported_languages(&source).await.is_empty()
            {
                let cause = format!("{source} does not support ES|QL");
                return Err(refuse(OPERATION, cause, "Use KQL, Lucene or Query DSL."));
            }
            let mut scrape_secs = None;
            if let Some(typed) = &request.typed_promql {
                if mentions_interval(typed) {
                    scrape_secs =
                        Box::pin(self.find_scrape_interval(&caller.actor.id, &source, &query))
                            .await;
                }
                query = refill_intervals(typed, query, scrape_secs);
            }
            if let Some(not_sent) = self.find_refusal(state, &source, &query).await? {
                // A query that is not sent takes no stream, and only an owner's attempts are recorded.
                if !takes_stream {
                    let reason = not_sent.reason.clone();
                    let attempt = Command::Evidence(EvidenceCommand::RecordUnsent {
                        stream,
                        source,
                        query,
                        reason,
                        question,
                    });
                    self.writer.execute(caller, ledger, command_id, &attempt).await?;
                }
                let offers = not_sent
                    .offers
                    .into_iter()
                    .map(|offer| Offer { words: offer.words, query: offer.query })
                    .collect();
                return Ok(RunStarted::NotSent { reason: not_sent.reason, offers });
            }
            let admission = self.admit_query(&caller.actor, &source)?;
            if let Some(typed) = request.typed_promql.as_ref().filter(|_| request.may_widen) {
                query = Box::pin(self.fit_step(&caller.actor, &source, query)).await;
                query = refill_intervals(typed, query, scrape_secs);
            }
            if let Command::Evidence(EvidenceCommand::AskQuery { query: recorded, .. }) =
                &mut command
            {
                recorded.clone_from(&query);
            }
            // No list shows a probe.
            let is_probe = matches!(link, Some(RunLink::ProbeOf(_)));
            let description =
                (!is_probe).then(|| self.describe_query(&source, &query.ask)).flatten();
            let is_simulated =
                self.sources.find(&source).is_some_and(sources::Source::is_simulated);
            let incident = self.incidents.load_incident_through(ledger, state.seq).await?;
            let (service, caller, command_id) = (self.clone(), caller.clone(), command_id.clone());
            // Spawn a task, so that a recorded query starts even if the client disconnects.
            let task = self.tasks.spawn_drained("query", async move {
                let claim = service.claim_run(&incident.ledger, &command_id).await?;
                let add_links = move |events: &mut Vec<Event>| {
                    let Some(&Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })) =
                        events.last()
                    else {
                        return;
                    };
                    if let Some(link) = link {
                        events.insert(
                            0,
                            Event::Evidence(EvidenceEvent::QueryLinked { evidence, link }),
                        );
                    }
                    if original.is_some() {
                        events.push(EvidenceEvent::QueryAdapted { evidence, original }.into());
                    }
                    events.extend(describe.as_ref().map(|describe| describe(evidence)));
                    if description.is_some() {
                        let description = description.clone();
                        events
                            .push(EvidenceEvent::MetricDescribed { evidence, description }.into());
                    }
                    if is_simulated {
                        events
                            .push(EvidenceEvent::MarkedSimulated { evidence, is_simulated }.into());
                    }
                };
                let Executed { made: result, repeated } = service
                    .writer
                    .execute_all(&caller, &incident, &command_id, &[command], &add_links)
                    .await?;
                let evidence = find_evidence(&result.ids)?;
                if !repeated {
                    let request = QueryRequest {
                        source,
                        query: query.clone(),
                        ledger: incident.ledger.clone(),
                        evidence: evidence.to_string(),
                        stream,
                        who: caller.actor.id,
                    };
                    service.start(evidence, request, caller.actor.nature, admission, claim, then);
                }
                Ok(RunStarted::InLine { evidence, query })
            });
            task.await.map_err(failed)?
        })
    }

    /// Checks a query against the incident's redactions and its source's policy.
    pub(crate) async fn find_refusal(
        &self,
        state: &State,
        source: &str,
        query: &Query,
    ) -> Result<Option<QueryRejection>, ApiError> {
        if let Some(rejection) = reject_redacted(state, query) {
            return Ok(Some(rejection));
        }
        if let Some(ScanRequest { windows, .. }) = ScanRequest::try_from_query(query)? {
            return Ok(self.sources.check_scan(source, [windows.baseline, windows.incident]).err());
        }
        let failures = self.list_recent_failures(state, source);
        let (sources, source, query) = (self.sources.clone(), source.to_owned(), query.clone());
        sources::offload_if_large(query.ask.text().len() as u64, move || {
            sources.check_with_failures(&source, &query, &failures).err()
        })
        .await
        .map_err(failed)
    }

    /// Records a cancellation. The server that runs the query aborts it on seeing the event.
    pub async fn cancel(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        self.writer
            .execute(
                caller,
                ledger,
                command_id,
                &Command::Evidence(EvidenceCommand::CancelQuery { evidence }),
            )
            .await
            .map(drop)
    }

    fn start(
        &self,
        evidence: EvidenceId,
        request: QueryRequest,
        asker: ActorKind,
        admission: Admission,
        claim: Lease,
        then: Option<PendingImport>,
    ) {
        let key = (request.ledger.clone(), evidence);
        let cancel = CancellationToken::new();
        let run = OpenRun {
            source: request.source.clone(),
            stream: request.stream.clone(),
            cancel: cancel.clone(),
            unsaved: None,
        };
        self.runs.open().insert(key.clone(), run);
        let service = self.clone();
        self.tasks.spawn_drained("query", async move {
            let is_scan = ScanRequest::from_query(&request.query).is_some();
            let is_from_first_look = request.who.0 == ids::SYSTEM;
            // The log explorer stores its rows itself, after the last of its requests.
            let may_have_rows = request.query.ask.statement().is_some();
            let fetching = Box::pin(service.fetch_or_reuse(evidence, request, cancel));
            // The traps are matched while the source works, so that the result need not wait.
            let matching = Box::pin(service.traps.prepare_traps(&key.0, evidence));
            let (outcome, candidates) = futures::future::join(fetching, matching).await;
            let command = match outcome {
                QueryOutcome::Answered(answer) => SystemCommand::RecordAnswer {
                    evidence,
                    summary: Box::new(answer.summary),
                    raw: answer.raw,
                    executed_at: answer.executed_at,
                    took_us: answer.took_us,
                    status: answer.status,
                    source_build: answer.source_build,
                    replayed: answer.replayed,
                },
                QueryOutcome::Cancelled => SystemCommand::EndQuery {
                    evidence,
                    how: QueryEnd::Cancelled,
                    why: "stopped before the source responded".to_owned(),
                },
                QueryOutcome::ServerStopped => SystemCommand::EndQuery {
                    evidence,
                    how: QueryEnd::ServerStopped,
                    why: "the server stopped before the source responded".to_owned(),
                },
                QueryOutcome::Refused(reason) => {
                    let why = [reason.what, reason.detail, reason.todo].join(". ");
                    SystemCommand::EndQuery { evidence, how: QueryEnd::Refused, why }
                }
            };
            drop(admission);
            if may_have_rows {
                service.store_view(&key.0, evidence, Some(&command)).await;
            }
            service.record_end(&key, &command, asker, candidates).await;
            if is_from_first_look
                && let SystemCommand::RecordAnswer { raw: Some(raw), .. } = &command
            {
                service.remove_if_withheld(&key.0, evidence, raw).await;
            }
            if is_scan {
                service.analyzer.set_progress(&key.0, evidence, None).await;
            }
            drop(claim);
            service.runs.open().remove(&key);
            if let Some(then) = then {
                then.run(&service, &key.0, evidence).await;
            }
        });
    }

    async fn fetch_or_reuse(
        &self,
        evidence: EvidenceId,
        request: QueryRequest,
        cancel: CancellationToken,
    ) -> QueryOutcome {
        let (ledger, source) = (request.ledger.clone(), request.source.clone());
        let shared = ScanKey::of(&request);
        if let Some(key) = &shared
            && let Some(answer) = self.reuse_answer(key, &ledger).await
        {
            return QueryOutcome::Answered(Box::new(answer));
        }
        let outcome = match ScanRequest::from_query(&request.query) {
            Some(scan) => Box::pin(self.run_scan(evidence, scan, request, cancel.clone())).await,
            None => {
                let initiator = find_initiator(&request);
                let run = self.sources.run_query(request, self.bodies.as_ref(), cancel.clone());
                let run = Box::pin(initiator.scope(run));
                match initiator {
                    // Nobody is there to send an automatic query again.
                    Initiator::Inquest => sources::wait_out_rate_limits(run).await,
                    _ => run.await,
                }
            }
        };
        if let (Some(key), QueryOutcome::Answered(answer)) = (&shared, &outcome)
            && answer.summary.reason.is_none()
            && !cancel.is_cancelled()
            // Do not share a scan that a pause may have cut short: it would be reused after the
            // pause.
            && !self.sources.is_stressed(&source)
        {
            self.share_answer(key, &ledger, evidence).await;
        }
        outcome
    }

    /// After a redaction or deletion, the result of a first look is not recorded. After a failure
    /// here, the next sweep removes its response.
    async fn remove_if_withheld(&self, ledger: &LedgerId, evidence: EvidenceId, raw: &BlobRef) {
        let Ok(state) = self.incidents.state(ledger).await else { return };
        if state.evidence.get(&evidence).and_then(|record| record.blob()).is_none()
            && let Err(error) = self.bodies.remove(ledger, &raw.body).await
        {
            tracing::warn!(%ledger, %evidence, %error, "could not remove an unrecorded response");
        }
    }

    /// Records a run's outcome, retrying until it succeeds so that a full disk loses no result.
    /// Meanwhile the run is shown as unsaved and other writes proceed.
    async fn record_end(
        &self,
        key: &(LedgerId, EvidenceId),
        command: &SystemCommand,
        asker: ActorKind,
        mut candidates: Option<Candidates>,
    ) {
        let (ledger, evidence) = key;
        for delay in WRITE_RETRIES.build() {
            let written =
                self.writer.record_with_traps(ledger, command, asker, candidates.take()).await;
            let Err(error) = written else { return };
            tracing::error!(%ledger, %evidence, %error, ?delay, "the end of a run could not be written; trying again after a pause");
            if let Some(run) = self.runs.open().get_mut(key) {
                run.unsaved.get_or_insert(self.clock.now());
            }
            self.tasks.pause(delay).await;
        }
    }

    /// The number of queued and running queries in this process.
    pub fn open_runs(&self) -> usize {
        self.runs.open().len()
    }

    /// Waits until every run is recorded, for at most `limit`.
    pub async fn wait_for_runs(&self, limit: Duration) {
        if self.tasks.drain(limit).await.is_err() {
            tracing::warn!(
                open = self.open_runs(),
                "runs were left open; another server or the next start ends them"
            );
        }
    }

    /// Resolves relative times and defaults. Grafana's intervals can still change before the query is
    /// recorded.
    pub(crate) fn resolve_query(
        &self,
        state: &State,
        form: &RunForm,
        source: &str,
    ) -> Result<Query, ApiError> {
        let times = self.times.utc_query_times(state);
        let target = self.sources.find(source).ok_or_else(|| no_source(source))?;
        let config = target.config();
        let descriptor = target.descriptor();
        let default = descriptor.languages.first().filter(|_| form.language.is_empty());
        let key = default.map_or(&form.language, |language| &language.key);
        // The form's preview uses the same function.
        let plan =
            plan_query(key, &form.from, &form.to, &form.step, &times, config.policy.max_points)
                .map_err(|error| refuse(OPERATION, error.to_string(), CORRECT_AND_RETRY))?;
        if form.text.trim().is_empty() {
            return Err(refuse(OPERATION, "there is no query text", "Type a query first."));
        }
        let language = descriptor.find_language(key).ok_or_else(|| {
            let cause = format!("{source} does not support the language \"{key}\"");
            refuse(OPERATION, cause, CORRECT_AND_RETRY)
        })?;
        let (step_secs, piece_secs) = match plan.step {
            Step::Every { secs, piece_secs, .. } => (Some(secs), piece_secs),
            Step::Instant | Step::None => (None, None),
        };
        let fields = [&form.index, &form.time_field, &form.size].map(String::as_str);
        let text = if key == "promql" {
            fill_intervals(
                &form.text,
                plan.window,
                step_secs,
                self.find_configured_interval(source),
            )
        } else {
            form.text.clone()
        };
        let form = QueryForm { language, text: &text, fields, step_secs, piece_secs };
        let spec = target.connector().build_query(config, &form).map_err(|error| {
            refuse(error.operation, error.cause, error.hint.unwrap_or(CORRECT_AND_RETRY))
        })?;
        Ok(Query { ask: spec, window: plan.window })
    }

    pub(super) async fn claim_run(
        &self,
        ledger: &LedgerId,
        command_id: &CommandId,
    ) -> Result<Lease, ApiError> {
        crate::commands::execute::check_command_id(command_id)?;
        self.coordination.hold(&name_lease(ledger, command_id)).await.map_err(failed)
    }
}

pub fn find_evidence(created: &[AnyId]) -> Result<EvidenceId, ApiError> {
    let found = created.iter().find_map(|id| match id {
        AnyId::EvidenceId(evidence) => Some(*evidence),
        _ => None,
    });
    found.ok_or_else(|| failed(std::io::Error::other("an accepted query created no evidence")))
}

pub fn source_of(state: &State, stream: &StreamKey) -> Result<String, ApiError> {
    let stream = state.stream(stream).ok_or_else(|| {
        let (why, hint) =
            (format!("there is no stream {stream}"), "Choose one of the incident's streams.");
        Refusal::new(RefusalKind::Missing, OPERATION, why, hint)
    })?;
    stream.source.clone().ok_or_else(|| {
        refuse(
            OPERATION,
            format!("the stream {} has no source to query", stream.name),
            CORRECT_AND_RETRY,
        )
    })
}
