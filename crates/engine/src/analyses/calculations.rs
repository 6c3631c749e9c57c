//! Runs SQL over an incident's stored evidence, and records the result as new evidence.

pub(crate) mod file_table;
mod inputs;
mod lane;
mod tally;

pub(crate) use lane::LanePermit;

use crate::parsing::{StoredEvidence, hold_memory, require_reads};
use crate::queries::runs::find_evidence;
use crate::queries::views::to_answer;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use analysis_base::framework::views::ResultView;
use api::calculations::{Catalog, Formula, NewCalculation};
use api::caller::{Caller, Session};
use api::error::ApiError;
use api::records::RunStarted;
use api::services::Calculations;
use api::tally::{NewTally, Tally};
use async_trait::async_trait;
use evidence::query::calculation::SOURCE;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reading;
use evidence::time::{Micros, Window};
use lane::Lane;
use ledger::access::authorization::{Act, may};
use ledger::decide::decide;
use ledger::id::{CommandId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::actor::Actor;
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::state::State;
use ledger::rules::evidence_title::title_evidence;
use numbers::calculation::{
    CalculationError, Database, InputTable, MAX_TABLES, TIME_LIMIT, build_catalog,
    build_comparison, has_workers,
};
use std::time::Duration;

const FAILED: &str = "could not calculate";
/// How long a description or a comparison waits for a query that is still running.
const MAX_QUERY_WAIT: Duration = Duration::from_secs(30);

/// A calculation that has run.
struct Calculated {
    query: Query,
    reading: Reading,
    /// JSON that can be read as `reading`.
    body: Vec<u8>,
    started: Micros,
}

#[async_trait]
impl Calculations for Engine {
    async fn calculate(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        NewCalculation { stream, formula }: NewCalculation,
    ) -> Result<EvidenceId, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let rerun_of = if let Formula::Rerun(id) = formula { Some(id) } else { None };
        let written = match &formula {
            Formula::Sql(sql) => sql.trim(),
            Formula::Rerun(id) => find_sql(&state, *id)?,
            // It is generated once the caller is authorized.
            Formula::Comparison { .. } => "SELECT",
        };
        // Check the role, the stream and the length of the SQL before doing any work.
        let now = self.clock.now();
        let draft = Query { ask: QuerySpec::calculation(written, &[]), window: instant(now) };
        let draft = build_command(&stream, draft, rerun_of);
        self.check_token_scope(caller, &draft)?;
        decide(&state, &may(&state, &caller.actor, Act::Write(&draft))?, &draft, now)?;

        let sql = match &formula {
            Formula::Comparison { inputs, label, statistic } => {
                let write = async {
                    let lane = self.choose_lane(&ledger, &state, inputs).await;
                    let permit = lane.wait(&ledger).await?;
                    let tables = self.read_tables((&ledger, &state), inputs, &permit).await?;
                    let titles = inputs.map(|id| {
                        state
                            .evidence
                            .get(&id)
                            .map(|input| title_evidence(&state, input))
                            .unwrap_or_default()
                    });
                    let (label, statistic) = (label.clone(), *statistic);
                    let write = move || {
                        let sides: Vec<_> =
                            tables.iter().zip(titles.iter().map(String::as_str)).collect();
                        let sides = sides.try_into().map_err(|_| ApiError::Missing)?;
                        build_comparison(sides, label.as_deref(), statistic)
                            .map_err(|error| explain(&error, ""))
                    };
                    permit.run_blocking(write).await?
                };
                hold_memory(write).await?
            }
            Formula::Sql(_) | Formula::Rerun(_) => written.to_owned(),
        };
        let mut lane = if has_workers() { Lane::Small } else { Lane::Large };
        let calculated = loop {
            match hold_memory(self.run_sql((&ledger, &state), &sql, lane)).await? {
                Some(calculated) => break calculated,
                None => lane = Lane::Large,
            }
        };
        self.record_detached(caller, ledger, command_id, (stream, rerun_of), calculated).await
    }

    async fn describe_tables(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: &[EvidenceId],
    ) -> Result<Catalog, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        let ids = evidence.get(..MAX_TABLES).unwrap_or(evidence);
        let is_ready = |state: &State| !ids.iter().any(|id| state.is_pending(*id));
        self.wait_until(&ledger, &is_ready, self.tasks().deadline(MAX_QUERY_WAIT)).await?;
        // Access may have changed meanwhile.
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        hold_memory(self.read_catalog(&ledger, &state, ids)).await
    }

    async fn fetch_all_lines(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<Option<RunStarted>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let Some(request) = self.plan_full_search(&state, caller, evidence).await? else {
            return Ok(None);
        };
        self.enqueue(caller, (&ledger, &state), command_id, request).await.map(Some)
    }

    async fn compare_with_episodes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: NewTally,
    ) -> Result<EvidenceId, ApiError> {
        self.record_tally(session, slug, command_id, request).await
    }

    async fn read_tally(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Tally, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        if !state.find_run(evidence).is_some_and(|run| run.query.ask.is_tally()) {
            return Err(refuse(
                "could not load the comparison",
                format!("{evidence} is not a comparison with the episodes"),
                "Choose other evidence.",
            ));
        }
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state: &state };
        require_reads(Tally::read(&stored, evidence)).await
    }
}

impl Engine {
    async fn read_catalog(
        &self,
        ledger: &LedgerId,
        state: &State,
        ids: &[EvidenceId],
    ) -> Result<Catalog, ApiError> {
        let permit = self.choose_lane(ledger, state, ids).await.wait(ledger).await?;
        // The examples need the first two tables, so no more than two are in memory at once.
        let mut catalog = None::<Catalog>;
        for ids in ids.chunks(2) {
            let tables = self.read_tables((ledger, state), ids, &permit).await?;
            let part = permit.run_blocking(move || build_catalog(&tables)).await?;
            match &mut catalog {
                Some(catalog) => catalog.tables.extend(part.tables),
                None => catalog = Some(part),
            }
        }
        Ok(catalog.unwrap_or_default())
    }

    /// Returns `None` if the calculation turns out to need the large lane.
    ///
    /// SQLite names each table that it lacks, so exactly the evidence that the SQL reads is loaded.
    async fn run_sql(
        &self,
        (ledger, state): (&LedgerId, &State),
        sql: &str,
        lane: Lane,
    ) -> Result<Option<Calculated>, ApiError> {
        let permit = lane.wait(ledger).await?;
        let started = self.clock.now();
        let opened = permit.run_blocking(move || Database::with_memory_limit(lane.memory_bytes()));
        let mut database = opened.await?.map_err(|error| explain(&error, ""))?;
        // If the client leaves, this future is dropped, but a blocking thread is not.
        let _process = database.guard_process();
        let (mut next, mut windows) = (None::<InputTable>, Vec::new());
        let result = loop {
            let (statement, table) = (sql.to_owned(), next.take());
            let attempt = permit.run_blocking(move || {
                let span = table.as_ref().and_then(InputTable::span);
                let loaded = table.map_or(Ok(()), |table| database.load(table));
                let result = loaded.and_then(|()| database.run(&statement, TIME_LIMIT));
                (database, span, result)
            });
            let (returned, span, result) = attempt.await?;
            database = returned;
            windows.extend(span);
            let Err(CalculationError::MissingTable(id)) = result else { break result };
            if lane == Lane::Small && self.choose_lane(ledger, state, &[id]).await == Lane::Large {
                return Ok(None);
            }
            let windowed = state.find_run(id).filter(|run| !run.query.ask.is_tool_call());
            windows.extend(windowed.map(|run| run.query.window));
            next = Some(self.read_table((ledger, state), id, &permit).await?);
        };
        let inputs: Vec<String> = database.list_inputs().into_iter().map(String::from).collect();
        let columns = database.describe_tables();
        permit.run_blocking(move || drop(database)).await?;
        let reading = match result {
            Err(CalculationError::Memory) if lane == Lane::Small => return Ok(None),
            result => result.map_err(|error| explain(&error, &columns))?,
        };
        let join =
            |a: Window, b: Window| Window { start: a.start.min(b.start), end: a.end.max(b.end) };
        let window = windows.into_iter().reduce(join).unwrap_or(instant(started));
        let query = Query { ask: QuerySpec::calculation(sql, &inputs), window };
        let body = serde_json::to_vec(&reading).map_err(failed)?;
        Ok(Some(Calculated { query, reading, body, started }))
    }

    /// Records it in a task, so that the write runs to its end even if the client leaves now.
    async fn record_detached(
        &self,
        caller: &Caller,
        ledger: LedgerId,
        command_id: &CommandId,
        (stream, rerun_of): (StreamKey, Option<EvidenceId>),
        calculated: Calculated,
    ) -> Result<EvidenceId, ApiError> {
        let (engine, caller, command_id) = (self.clone(), caller.clone(), command_id.clone());
        let recording = self.tasks().spawn("calculation", async move {
            let place = (&stream, rerun_of);
            engine.record_calculation(&caller, &ledger, &command_id, place, calculated).await
        });
        recording.await.map_err(failed)?
    }

    /// The question and the answer are one write, so a redaction cannot come between them.
    async fn record_calculation(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        (stream, rerun_of): (&StreamKey, Option<EvidenceId>),
        Calculated { query, reading, body, started }: Calculated,
    ) -> Result<EvidenceId, ApiError> {
        let ran = Window { start: started, end: self.clock.now() };
        let incident = self.load_incident(ledger).await?;
        let raw = self.store_bytes(ledger, "application/json", &body).await.map_err(failed)?;
        let add_answer = |events: &mut Vec<Event>| {
            let Some(&Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })) = events.last()
            else {
                return;
            };
            events.push(to_answer(evidence, &reading, &raw, ran));
        };
        let command = [build_command(stream, query, rerun_of)];
        let executed = self.execute_all(caller, &incident, command_id, &command, &add_answer).await;
        self.remove_if_unused(ledger, &raw, &executed).await;
        find_evidence(&executed?.made.ids)
    }
}

fn build_command(stream: &StreamKey, query: Query, rerun_of: Option<EvidenceId>) -> Command {
    Command::Evidence(EvidenceCommand::AskQuery {
        stream: stream.clone(),
        source: SOURCE.to_owned(),
        query,
        policy: String::new(),
        question: None,
        rerun_of,
        control_of: None,
        expects: None,
    })
}

fn instant(at: Micros) -> Window {
    Window { start: at, end: at }
}

fn find_sql(state: &State, id: EvidenceId) -> Result<&str, ApiError> {
    let sql = state.find_run(id).and_then(|run| run.query.ask.find_sql());
    let why = || format!("{id} is not a calculation in SQL");
    sql.ok_or_else(|| refuse(FAILED, why(), "Choose a calculation to run again."))
}

/// `columns` describes the tables that were loaded, which helps to correct the SQL.
fn explain(error: &CalculationError, columns: &str) -> ApiError {
    if matches!(error, CalculationError::Process(_) | CalculationError::Killed { .. }) {
        tracing::error!(cause = %error, "the process of a calculation failed");
    }
    let hint = match error {
        // SQLite says this of any unknown name in double quotes, so the columns still follow.
        CalculationError::Sql(message) if message.contains("string literal in single-quotes") => {
            format!("Put text in single quotes: double quotes name a column. {columns}")
        }
        CalculationError::Sql(_) if !columns.is_empty() => columns.to_owned(),
        _ => error.hint().to_owned(),
    };
    refuse(FAILED, error.to_string(), hint.trim_end())
}
