//! Runs SQL over an incident's stored evidence, and records the result as new evidence.

pub(crate) mod file_table;
mod inputs;
mod lane;
mod service;
mod tally;

pub(crate) use lane::LanePermit;

use crate::analyses::numbers::IndexCache;
use crate::following::AlertFollower;
use core_services::access::Access;
use core_services::access::source_descriptions::SourceCatalog;
use core_services::analyzer::Analyzer;
use core_services::caches::Caches;
use core_services::commands::Writer;
use core_services::failed;
use core_services::files::Files;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::queries::Queries;
use core_services::queries::runs::find_evidence;
use core_services::queries::views::to_answer;
use core_services::requests::refusal::refuse;
use core_services::results::Results;
use core_services::tasks::Tasks;
use evidence::query::calculation::SOURCE;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reading;
use evidence::time::{Micros, Window};
use lane::Lane;
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::state::State;
use numbers::calculation::{
    CalculationError, Database, InputTable, MAX_TABLES, TIME_LIMIT, build_catalog,
};
use service_types::calculations::Catalog;
use service_types::error::ApiError;
use services::caller::Caller;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::BlobStore;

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

/// Calculates with evidence, and checks numbers against it.
#[derive(Clone)]
pub struct Calculations {
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub files: Handle<Files>,
    pub results: Handle<Results>,
    pub analyzer: Handle<Analyzer>,
    pub queries: Handle<Queries>,
    pub follower: Handle<AlertFollower>,
    pub memory: Handle<CalculationsMemory>,
}

pub struct CalculationsMemory {
    pub(crate) indexes: IndexCache,
}

impl CalculationsMemory {
    pub fn new(caches: &Caches) -> Self {
        Self { indexes: IndexCache::new(caches) }
    }
}

impl Calculations {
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
        let (service, caller, command_id) = (self.clone(), caller.clone(), command_id.clone());
        let recording = self.tasks.spawn("calculation", async move {
            let place = (&stream, rerun_of);
            service.record_calculation(&caller, &ledger, &command_id, place, calculated).await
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
        let incident = self.incidents.load_incident(ledger).await?;
        let raw =
            self.incidents.store_bytes(ledger, "application/json", &body).await.map_err(failed)?;
        let add_answer = |events: &mut Vec<Event>| {
            let Some(&Event::Evidence(EvidenceEvent::QueryAsked { evidence, .. })) = events.last()
            else {
                return;
            };
            events.push(to_answer(evidence, &reading, &raw, ran));
        };
        let command = [build_command(stream, query, rerun_of)];
        let executed =
            self.writer.execute_all(caller, &incident, command_id, &command, &add_answer).await;
        self.files.remove_if_unused(ledger, &raw, &executed).await;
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
