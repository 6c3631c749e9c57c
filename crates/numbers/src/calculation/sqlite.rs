//! A private in-memory SQLite database in which only `SELECT` is allowed.

use super::result::{self, Rows};
use super::table::InputTable;
use super::{CalculationError, functions, name_table, quote, times};
use file_readers::input::text::starts_with_any;
use ledger::id::EvidenceId;
use rusqlite::config::DbConfig;
use rusqlite::hooks::{AuthAction, AuthContext, Authorization};
use rusqlite::limits::Limit;
use rusqlite::{Connection, ErrorCode, ToSql};
use serde::{Deserialize, Serialize};
use service_types::calculations::ColumnType;
use std::sync::Arc;

pub(super) const MAX_VALUE_BYTES: i32 = 256 * 1024;
/// These bound the work of a single step, which cannot be interrupted.
const LIMITS: [(Limit, i32); 5] = [
    (Limit::SQLITE_LIMIT_ATTACHED, 0),
    (Limit::SQLITE_LIMIT_EXPR_DEPTH, 200),
    (Limit::SQLITE_LIMIT_LENGTH, MAX_VALUE_BYTES),
    (Limit::SQLITE_LIMIT_LIKE_PATTERN_LENGTH, 1_000),
    (Limit::SQLITE_LIMIT_VDBE_OP, 25_000),
];
/// These reach outside the database, differ between runs, or take quadratic time.
const DENIED_FUNCTIONS: [&str; 6] =
    ["fts3_tokenizer", "load_extension", "random", "randomblob", "sqlite_log", "unhex"];
/// Steps of SQLite's virtual machine. This many take microseconds, and hide the cost of a check.
const STEPS_PER_CHECK: i32 = 500;
/// SQLite plans nested queries recursively.
const STACK_BYTES: usize = 32 * 1024 * 1024;

/// Says whether to abandon the SQL. It is asked between steps, but never within one.
pub(super) type StopCheck = Arc<dyn Fn() -> bool + Send + Sync>;

/// A table without its values.
#[derive(Serialize, Deserialize)]
pub(super) struct Definition {
    name: String,
    columns: Vec<String>,
    rows: usize,
}

impl Definition {
    pub fn of(table: &InputTable) -> Self {
        let columns = table.columns.iter().map(|column| {
            let kind = match column.kind {
                ColumnType::Time => "text COLLATE time",
                kind => kind.as_str(),
            };
            format!("{} {kind}", quote(&column.name))
        });
        Self { name: name_table(table.evidence), columns: columns.collect(), rows: table.rows }
    }
}

pub(super) struct Sqlite(Connection);

impl Sqlite {
    /// `heap_bytes` limits all SQLite connections of this process together, for as long as it runs.
    pub fn open(heap_bytes: usize) -> Result<Self, CalculationError> {
        let connection = Connection::open_in_memory()?;
        // With the default page size, rows of a few kilobytes leave half of each page empty.
        connection.execute_batch(&format!(
            "PRAGMA page_size = 65536; PRAGMA temp_store = MEMORY; PRAGMA journal_mode = OFF; \
             PRAGMA hard_heap_limit = {heap_bytes}"
        ))?;
        // Otherwise a misspelled name in double quotes would be read as a string.
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_DQS_DML, false)?;
        connection.create_collation("time", times::compare)?;
        functions::register(&connection)?;
        Ok(Self(connection))
    }

    /// Takes the table's values from `cells`, row by row.
    pub fn insert(
        &mut self,
        Definition { name, columns, rows }: &Definition,
        mut cells: impl Iterator<Item = impl ToSql>,
    ) -> Result<(), CalculationError> {
        self.0.authorizer(None::<fn(AuthContext<'_>) -> Authorization>)?;
        self.0.progress_handler(0, None::<fn() -> bool>)?;
        self.0.set_limit(Limit::SQLITE_LIMIT_LENGTH, i32::MAX)?;
        let transaction = self.0.transaction()?;
        transaction.execute_batch(&format!("CREATE TABLE {name} ({})", columns.join(", ")))?;
        let slots = vec!["?"; columns.len()].join(", ");
        let mut statement = transaction.prepare(&format!("INSERT INTO {name} VALUES ({slots})"))?;
        for _ in 0..*rows {
            statement.execute(rusqlite::params_from_iter(cells.by_ref().take(columns.len())))?;
        }
        drop(statement);
        Ok(transaction.commit()?)
    }

    pub fn select(&mut self, sql: &str, stop: StopCheck) -> Result<Rows, CalculationError> {
        let connection = &mut self.0;
        std::thread::scope(|scope| {
            let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
            let running = thread.spawn_scoped(scope, move || select(connection, sql, stop));
            let running = running.map_err(|_| CalculationError::Memory)?;
            running.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })
    }
}

fn select(
    connection: &mut Connection,
    sql: &str,
    stop: StopCheck,
) -> Result<Rows, CalculationError> {
    // SQLite would ignore what follows it.
    if sql.contains('\0') {
        return Err(CalculationError::NotAllowed);
    }
    for (name, value) in LIMITS {
        connection.set_limit(name, value)?;
    }
    let stop_planning = stop.clone();
    connection.authorizer(Some(move |context: AuthContext<'_>| {
        let is_allowed = is_read(context.action) && !stop_planning();
        if is_allowed { Authorization::Allow } else { Authorization::Deny }
    }))?;
    connection.progress_handler(STEPS_PER_CHECK, Some(move || stop()))?;
    let mut statement = connection.prepare(sql)?;
    // `VACUUM` does not pass the authorizer.
    if !statement.readonly() || statement.column_count() == 0 || statement.is_explain() != 0 {
        return Err(CalculationError::NotAllowed);
    }
    result::collect(&mut statement)
}

fn is_read(action: AuthAction<'_>) -> bool {
    match action {
        AuthAction::Select | AuthAction::Recursive => true,
        AuthAction::Read { table_name, .. } => {
            !starts_with_any(&table_name.to_lowercase(), &["sqlite_", "pragma_", "dbstat"])
        }
        AuthAction::Function { function_name } => !DENIED_FUNCTIONS.contains(&function_name),
        _ => false,
    }
}

impl From<rusqlite::Error> for CalculationError {
    fn from(error: rusqlite::Error) -> Self {
        let (code, message) = match error {
            rusqlite::Error::Empty | rusqlite::Error::MultipleStatement => return Self::NotAllowed,
            rusqlite::Error::SqlInputError { error, msg, .. } => (Some(error.code), msg),
            error => (error.sqlite_error_code(), error.to_string()),
        };
        match (code, find_missing_table(&message)) {
            (_, Some(id)) => Self::MissingTable(id),
            (Some(ErrorCode::AuthorizationForStatementDenied), _) => Self::NotAllowed,
            (Some(ErrorCode::OutOfMemory), _) => Self::Memory,
            (Some(ErrorCode::TooBig), _) => Self::ValueSize,
            _ => Self::Sql(message),
        }
    }
}

fn find_missing_table(message: &str) -> Option<EvidenceId> {
    let name = message.strip_prefix("no such table: ")?;
    let name = name.strip_prefix("main.").unwrap_or(name).to_uppercase();
    name.replace('_', "-").parse().ok().filter(|id| name_table(*id) == name)
}
