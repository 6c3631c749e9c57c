//! The tables of one calculation, and the place where its SQL runs.

use super::budget::{Budget, measure_resident_bytes};
use super::result::{self, Rows};
use super::sql::Sql;
use super::sqlite::{Definition, Sqlite};
use super::table::{InputTable, MAX_BYTES, Marks};
use super::usage::{self, Profile};
use super::worker::{ProcessGuard, Worker, has_workers};
use super::{CalculationError, MAX_TABLES};
use evidence::reading::Reading;
use ledger::id::EvidenceId;
use rusqlite::types::ToSqlOutput;
use service_types::calculations::{ColumnType, TableSchema};
use std::sync::Arc;
use std::time::Duration;

pub const TIME_LIMIT: Duration = Duration::from_secs(5);
/// The most memory that a calculation can have, in bytes.
pub const MEMORY_LIMIT: usize = 256 * 1024 * 1024;
/// Without a worker, only this stops SQL that explodes within one step. It applies to every
/// connection of the process, so it is far above what a store needs.
const SHARED_HEAP_BYTES: usize = 640 * 1024 * 1024;
/// More would bury the error that the list is meant to explain.
const MAX_LISTED_COLUMNS: usize = 60;

pub struct Database {
    runner: Runner,
    tables: Vec<LoadedTable>,
    columns: Vec<Profile>,
}

struct LoadedTable {
    schema: TableSchema,
    marks: Marks,
    size_bytes: usize,
}

enum Runner {
    Worker(Worker),
    InProcess(Sqlite),
}

impl Database {
    /// Like [`Self::with_memory_limit`], with [`MEMORY_LIMIT`].
    ///
    /// # Errors
    /// If the process cannot start, or SQLite is out of memory.
    pub fn open() -> Result<Self, CalculationError> {
        Self::with_memory_limit(MEMORY_LIMIT)
    }

    /// Starts a process that may use `bytes` for the tables and the SQL together.
    ///
    /// Without [`enable_workers`](super::enable_workers), the SQL runs in this process instead,
    /// which may grow by [`MEMORY_LIMIT`]. The limits are then checked only between its steps.
    ///
    /// # Errors
    /// If the process cannot start, or SQLite is out of memory.
    pub fn with_memory_limit(bytes: usize) -> Result<Self, CalculationError> {
        let runner = if has_workers() {
            let worker = Worker::start(bytes);
            Runner::Worker(worker.map_err(|error| CalculationError::Process(error.to_string()))?)
        } else {
            Runner::InProcess(Sqlite::open(SHARED_HEAP_BYTES)?)
        };
        Ok(Self { runner, tables: Vec::new(), columns: Vec::new() })
    }

    /// Lets another thread end the work. `None` if it runs in this process.
    pub fn guard_process(&self) -> Option<ProcessGuard> {
        match &self.runner {
            Runner::Worker(worker) => Some(worker.process.clone()),
            Runner::InProcess(_) => None,
        }
    }

    /// Adds the table of evidence that is not loaded yet.
    ///
    /// # Errors
    /// If the tables become too many or too large.
    pub fn load(&mut self, table: InputTable) -> Result<(), CalculationError> {
        let id = table.evidence;
        let size_bytes = table.size_bytes();
        let loaded_bytes: usize = self.tables.iter().map(|loaded| loaded.size_bytes).sum();
        if loaded_bytes + size_bytes > MAX_BYTES || self.tables.len() == MAX_TABLES {
            return Err(CalculationError::InputSize { id });
        }
        match &mut self.runner {
            Runner::Worker(worker) => worker.insert(&table)?,
            Runner::InProcess(sqlite) => sqlite
                .insert(&Definition::of(&table), table.list_cells().map(ToSqlOutput::Borrowed))?,
        }
        self.columns.extend(table.columns.iter().map(|column| Profile::of(id, column)));
        self.tables.push(LoadedTable { schema: table.describe(), marks: table.marks, size_bytes });
        Ok(())
    }

    /// The evidence that is loaded, in order of ID.
    pub fn list_inputs(&self) -> Vec<EvidenceId> {
        let mut inputs: Vec<_> = self.tables.iter().map(|table| table.schema.evidence).collect();
        inputs.sort_unstable();
        inputs
    }

    /// Names the columns of each loaded table, for the hint of an error.
    pub fn describe_tables(&self) -> String {
        let describe = |LoadedTable { schema, .. }: &LoadedTable| {
            let names =
                schema.columns.iter().take(MAX_LISTED_COLUMNS).map(|(name, _)| name.as_str());
            let more = if schema.columns.len() > MAX_LISTED_COLUMNS { " and more" } else { "" };
            format!("{} has {}{more}.", schema.name, names.collect::<Vec<_>>().join(", "))
        };
        self.tables.iter().map(describe).collect::<Vec<_>>().join(" ")
    }

    /// The result carries the marks of every loaded table.
    ///
    /// # Errors
    /// [`CalculationError::MissingTable`] names evidence that has to be loaded first.
    pub fn run(&mut self, sql: &str, time_limit: Duration) -> Result<Reading, CalculationError> {
        let sql = Sql::parse(sql);
        let times = self.columns.iter().filter(|column| column.kind == ColumnType::Time);
        let collated = sql.collate_times(&times.map(|column| column.name.to_lowercase()).collect());
        let mut rows = self.runner.select(&collated, time_limit)?;
        rows.names.iter_mut().for_each(|name| *name = Sql::restore_name(name));
        usage::add_units(&sql, &self.columns, &mut rows.names);

        let mut marks = Marks::default();
        for table in &self.tables {
            marks.inherit(table.schema.evidence, &table.marks);
        }
        usage::add_remarks(&sql, &self.columns, &rows, &mut marks);
        if self.tables.is_empty() {
            marks.warnings.push("The calculation reads no evidence.".to_owned());
        }
        Ok(result::to_reading(rows, marks))
    }
}

impl Runner {
    fn select(&mut self, sql: &str, time_limit: Duration) -> Result<Rows, CalculationError> {
        let sqlite = match self {
            Self::Worker(worker) => return worker.select(sql, time_limit),
            Self::InProcess(sqlite) => sqlite,
        };
        let budget = Arc::new(Budget::start(time_limit, measure_resident_bytes() + MEMORY_LIMIT));
        let checked = budget.clone();
        let rows = sqlite.select(sql, Arc::new(move || checked.check().is_some()));
        rows.map_err(|error| budget.exceeded().cloned().unwrap_or(error))
    }
}
