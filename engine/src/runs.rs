//! The query path: a form becomes an absolute query, the query a record, the record a run in its source's lane.

use super::execute::Executed;
use super::feeds::TakeOver;
use super::{Engine, failed};
use api::error::ApiError;
use api::plan::{Step, plan};
use api::records::{Offer, RunForm, RunStarted, Waiting};
use evidence::query::{Ask, Query, SourceKind};
use evidence::time::Micros;
use ledger::actor::Actor;
use ledger::command::{Command, Expecting, SystemCommand};
use ledger::event::QueryEnd;
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId, QuestionId, Slug, StreamKey};
use ledger::may::{Act, may};
use ledger::refusal::{Refusal, RefusalKind};
use ledger::state::{Evidence, Progress, State, What};
use sources::{AskRequest, Asked, NotSent, SourceCard};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// How long after a failed attempt an answer is written again; doubled each time.
const FIRST_PAUSE: Duration = Duration::from_millis(250);
/// The longest such pause: short enough for another attempt while the server shuts down.
const LONGEST_PAUSE: Duration = Duration::from_secs(10);

/// The runs of this process, so that they can be stopped.
#[derive(Default)]
pub(super) struct Runs {
    /// Locked for moments only, never across an await.
    open: Mutex<HashMap<(LedgerId, EvidenceId), OpenRun>>,
    /// The runs themselves, so that the end can wait for them.
    tasks: TaskTracker,
}

/// A run whose end is not on record yet.
struct OpenRun {
    source: String,
    stream: StreamKey,
    cancel: CancellationToken,
    /// Since when it has been over and could not be written.
    unsaved: Option<Micros>,
}

impl Runs {
    fn open(&self) -> MutexGuard<'_, HashMap<(LedgerId, EvidenceId), OpenRun>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The runs of a source whose answers could not be written yet, as the line of that source shows them.
    pub fn unsaved(&self, ledger: &LedgerId, slug: &Slug, source: &str) -> Vec<Waiting> {
        let open = self.open();
        let own = open.iter().filter(|((of, _), run)| of == ledger && run.source == source);
        let shown = |((_, evidence), run): (&(LedgerId, EvidenceId), &OpenRun)| {
            Some(Waiting {
                slug: slug.clone(),
                evidence: *evidence,
                stream: run.stream.clone(),
                since: run.unsaved?,
                place: 0,
                unsaved: true,
            })
        };
        own.filter_map(shown).collect()
    }
}

/// A query that is about to be asked.
pub(super) struct Asking {
    pub stream: StreamKey,
    pub source: String,
    pub query: Query,
    pub question: Option<QuestionId>,
    pub rerun_of: Option<EvidenceId>,
    pub control_of: Option<EvidenceId>,
    pub expects: Option<Expecting>,
    /// What is done with the answer.
    pub then: Option<TakeOver>,
}

impl Engine {
    /// Puts a query in its source's line, or says why not and what would pass.
    pub async fn run(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        let source = source_of(state, &form.stream)?;
        let query = self.query_of(&form, &source)?;
        let RunForm { stream, question, rerun_of, control_of, expects, .. } = form;
        let asking = Asking { stream, source, query, question, rerun_of, control_of, expects, then: None };
        self.put_in_line(actor, (ledger, state), command_id, asking).await
    }

    /// The same for a query that is absolute already.
    pub(super) async fn put_in_line(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        asking: Asking,
    ) -> Result<RunStarted, ApiError> {
        let Asking { stream, source, query, question, rerun_of, control_of, expects, then } = asking;
        let policy = self.card(&source)?.policy.iter().map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(", ");
        let ask = Command::AskQuery {
            stream: stream.clone(),
            source: source.clone(),
            query: query.clone(),
            policy,
            question,
            rerun_of,
            control_of,
            expects,
        };
        // Rights come before advice: who may not ask learns nothing of the source's limits.
        may(state, actor, Act::Write(&ask))?;
        if let Some(not_sent) = self.find_refusal(&source, &query).await? {
            let reason = not_sent.reason.clone();
            self.execute(actor, ledger, command_id, &Command::KeepTry { stream, source, query, reason, question }).await?;
            let offers = not_sent.offers.into_iter().map(|offer| Offer { words: offer.words, query: offer.query }).collect();
            return Ok(RunStarted::NotSent { reason: not_sent.reason, offers });
        }
        let Executed { made, repeated } = self.execute(actor, ledger, command_id, &ask).await?;
        let minted = made.ids.iter().find_map(|id| if let AnyId::EvidenceId(evidence) = id { Some(*evidence) } else { None });
        let evidence = minted.ok_or_else(|| failed(std::io::Error::other("an accepted query made no evidence id")))?;
        if !repeated {
            let request = AskRequest {
                source,
                query: query.clone(),
                ledger: ledger.clone(),
                evidence: evidence.to_string(),
                stream,
                who: actor.id.clone(),
            };
            self.start(evidence, request, then);
        }
        Ok(RunStarted::InLine { evidence, query })
    }

    /// Checks a query against its source's policy. This parses the query, so it runs on a blocking thread.
    pub(super) async fn find_refusal(&self, source: &str, query: &Query) -> Result<Option<NotSent>, ApiError> {
        let (sources, source, query) = (self.sources.clone(), source.to_owned(), query.clone());
        tokio::task::spawn_blocking(move || sources.check(&source, &query).err()).await.map_err(failed)
    }

    /// Stops a run. One that this process does not know has ended already, or is ended here.
    pub async fn cancel(&self, actor: &Actor, ledger: &LedgerId, command_id: &CommandId, evidence: EvidenceId) -> Result<(), ApiError> {
        // Recorded first: whatever the source still says is late, and said so.
        self.execute(actor, ledger, command_id, &Command::CancelQuery { evidence }).await?;
        if let Some(run) = self.0.runs.open().get(&(ledger.clone(), evidence)) {
            run.cancel.cancel();
        }
        Ok(())
    }

    fn start(&self, evidence: EvidenceId, request: AskRequest, then: Option<TakeOver>) {
        let key = (request.ledger.clone(), evidence);
        let cancel = CancellationToken::new();
        let run = OpenRun { source: request.source.clone(), stream: request.stream.clone(), cancel: cancel.clone(), unsaved: None };
        self.0.runs.open().insert(key.clone(), run);
        let engine = self.clone();
        self.0.runs.tasks.spawn(async move {
            let command = match engine.sources.ask(request, engine.bodies.as_ref(), cancel).await {
                Asked::Answered(answer) => SystemCommand::RecordAnswer {
                    evidence,
                    summary: Box::new(answer.summary),
                    raw: answer.raw,
                    executed_at: answer.executed_at,
                    took_us: answer.took_us,
                    status: answer.status,
                    source_build: answer.source_build,
                    replayed: answer.replayed,
                },
                Asked::Cancelled => {
                    SystemCommand::EndQuery { evidence, how: QueryEnd::Cancelled, why: "stopped before an answer came".to_owned() }
                }
                Asked::ServerStopped => SystemCommand::EndQuery {
                    evidence,
                    how: QueryEnd::ServerStopped,
                    why: "the server was stopped before an answer came".to_owned(),
                },
                Asked::Refused(reason) => {
                    let why = [reason.what, reason.detail, reason.todo].join(". ");
                    SystemCommand::EndQuery { evidence, how: QueryEnd::Refused, why }
                }
            };
            engine.record_end(&key, &command).await;
            engine.0.runs.open().remove(&key);
            if let Some(then) = then {
                then.carry_out(&engine, &key.0, evidence).await;
            }
        });
    }

    /// Writes how a run ended. A store that fails, on a full disk for example, must not cost the answer: it is tried until it is written,
    /// and the page says so meanwhile. Others can write between the attempts.
    async fn record_end(&self, key: &(LedgerId, EvidenceId), command: &SystemCommand) {
        let (ledger, evidence) = key;
        let mut pause = FIRST_PAUSE;
        while let Err(error) = self.record(ledger, command).await {
            tracing::error!(%ledger, %evidence, %error, ?pause, "the end of a run could not be written; trying again after a pause");
            if let Some(run) = self.0.runs.open().get_mut(key) {
                run.unsaved.get_or_insert(self.clock.now());
            }
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(LONGEST_PAUSE);
        }
    }

    /// Ends what an earlier process left open: its runs died with it.
    pub(super) fn end_orphans(&self, ledger: &LedgerId, state: &State) {
        let open = self.0.runs.open();
        let pending = |evidence: &&Arc<Evidence>| matches!(&evidence.what, What::Run(run) if run.progress == Progress::Pending);
        let keys = state.evidence.values().filter(pending).map(|evidence| (ledger.clone(), evidence.id));
        for key in keys.filter(|key| !open.contains_key(key)) {
            let why = "the server stopped while it waited or ran; run it again".to_owned();
            let command = SystemCommand::EndQuery { evidence: key.1, how: QueryEnd::ServerStopped, why };
            let engine = self.clone();
            self.0.runs.tasks.spawn(async move { engine.record_end(&key, &command).await });
        }
    }

    /// Runs that wait or are under way in this process.
    pub fn open_runs(&self) -> usize {
        self.0.runs.open().len()
    }

    /// Waits until every run has been recorded, or the time is over.
    pub async fn wait_for_runs(&self, limit: Duration) {
        self.0.runs.tasks.close();
        if tokio::time::timeout(limit, self.0.runs.tasks.wait()).await.is_err() {
            tracing::warn!(open = self.open_runs(), "runs were left open; the next start ends them");
        }
    }

    pub(super) fn card(&self, source: &str) -> Result<SourceCard, ApiError> {
        self.sources.cards().into_iter().find(|card| card.name == source).ok_or_else(|| no_source(source))
    }

    /// Makes a form absolute. Nothing is changed silently: what comes out is what is shown and recorded.
    pub(super) fn query_of(&self, form: &RunForm, source: &str) -> Result<Query, ApiError> {
        let now = self.clock.now();
        let card = self.card(source)?;
        // The very code that made the sentence in the form.
        let plan = plan(&form.language, &form.from, &form.to, &form.step, now, card.max_points)
            .map_err(|error| invalid("read the window and the step", &error.to_string()))?;
        let text = form.text.clone();
        if text.trim().is_empty() {
            return Err(invalid("run the query", "it is empty"));
        }
        let index = if form.index.trim().is_empty() { card.index.clone() } else { form.index.trim().to_owned() };
        let time_field = match form.time_field.trim() {
            "" => card.time_field.clone(),
            // As pasted: the body speaks for itself.
            "-" => String::new(),
            own => own.to_owned(),
        };
        let ask = match (card.kind, form.language.as_str()) {
            (SourceKind::Prometheus, "promql") => match plan.step {
                Step::Every { secs, piece_secs, .. } => Ask::PromqlRange { text, step_secs: secs, piece_secs },
                Step::Instant | Step::None => Ask::PromqlInstant { text },
            },
            (SourceKind::Search, "dsl") => Ask::QueryDsl { index, text, time_field },
            (SourceKind::Search, "lucene") => {
                let size = match form.size.trim() {
                    "" => 20,
                    size => size.parse().map_err(|_| invalid("read the number of lines", &format!("\"{size}\" is not a number")))?,
                };
                Ask::QueryString { index, text, time_field, size }
            }
            (SourceKind::Search, "esql") => Ask::Esql { text, time_field },
            (_, language) => return Err(invalid("run the query", &format!("{source} does not take the language \"{language}\""))),
        };
        Ok(Query { ask, window: plan.window })
    }
}

pub(super) fn source_of(state: &State, stream: &StreamKey) -> Result<String, ApiError> {
    let stream = state.stream(stream).ok_or_else(|| {
        let todo = "Choose one of the incident's streams.".to_owned();
        Refusal { kind: RefusalKind::Missing, what: "run the query".to_owned(), why: format!("there is no stream {stream}"), todo }
    })?;
    stream.source.clone().ok_or_else(|| invalid("run the query", &format!("the stream {} has no source to ask", stream.name)))
}

fn no_source(source: &str) -> ApiError {
    let refusal = Refusal {
        kind: RefusalKind::Missing,
        what: "run the query".to_owned(),
        why: format!("the source {source} is not configured on this server"),
        todo: "Ask whoever runs this server to add it to the configuration file.".to_owned(),
    };
    refusal.into()
}

fn invalid(what: &str, why: &str) -> ApiError {
    let todo = "Correct it and run again; nothing was sent.".to_owned();
    Refusal { kind: RefusalKind::Invalid, what: what.to_owned(), why: why.to_owned(), todo }.into()
}
