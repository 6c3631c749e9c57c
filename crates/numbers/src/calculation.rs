//! Runs read-only SQL over stored evidence.
//!
//! Each piece of evidence is read into an [`InputTable`] and loaded into a private in-memory
//! [`Database`], which runs in a process of its own and can reach nothing else.
//!
//! The engine records a calculation as a query that is asked and answered in one write, with the IDs
//! of its inputs.

mod budget;
mod catalog;
mod column;
mod comparison;
mod database;
mod delimited;
mod files;
mod functions;
mod provenance;
mod quantity;
mod responses;
mod result;
mod sheet;
mod signals;
mod sql;
mod sqlite;
mod table;
mod times;
mod usage;
mod worker;

pub use catalog::build_catalog;
pub use comparison::build_comparison;
pub use database::{Database, MEMORY_LIMIT, TIME_LIMIT};
pub use files::read_file;
pub(crate) use provenance::{Lineage, Provenance};
pub use responses::read_response;
pub(crate) use sheet::Sheet;
pub use table::InputTable;
pub use worker::{ProcessGuard, enable_workers, has_workers};

use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// The most evidence that one calculation can read.
pub const MAX_TABLES: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum CalculationError {
    /// Load it and run the SQL again.
    #[error("{0} is not loaded")]
    MissingTable(EvidenceId),
    #[error("{0} has no data that SQL can read")]
    NoTable(EvidenceId),
    #[error("{0}")]
    Sql(String),
    #[error("only one SELECT statement that reads evidence is allowed")]
    NotAllowed,
    #[error("it exceeded the time limit of {} seconds", TIME_LIMIT.as_secs())]
    Time,
    #[error("it exceeded the memory limit of {} MiB", MEMORY_LIMIT >> 20)]
    Memory,
    #[error("a value or row exceeds the size limit of {} KiB", sqlite::MAX_VALUE_BYTES >> 10)]
    ValueSize,
    #[error(
        "the result exceeds the limit of {} rows or {} MiB",
        result::MAX_ROWS,
        result::MAX_BYTES >> 20
    )]
    ResultSize,
    #[error(
        "{id} exceeds the input limit of {} rows per table, or {} MiB in {MAX_TABLES} tables",
        table::MAX_ROWS,
        table::MAX_BYTES >> 20
    )]
    InputSize { id: EvidenceId },
    #[error("{first} and {second} have no label with a value in common")]
    NoSharedLabel { first: EvidenceId, second: EvidenceId },
    #[error("{id} has no label \"{label}\"")]
    UnknownLabel { id: EvidenceId, label: String },
    #[error("its process failed: {0}")]
    Process(String),
    #[error("its process was killed by signal {signal}")]
    Killed { signal: i32 },
}

impl CalculationError {
    /// The next step.
    pub fn hint(&self) -> &'static str {
        match self {
            Self::MissingTable(_) | Self::Sql(_) | Self::NotAllowed => {
                "Write one SQLite SELECT. Evidence E-7 is the table E_7."
            }
            Self::NoTable(_) => "Choose a query result, a text file or pasted text.",
            Self::Time | Self::Memory => "Filter before joining, and join on equal values.",
            Self::ValueSize => "Select fewer columns, or shorten text with substr().",
            Self::ResultSize => "Aggregate with GROUP BY, or add a LIMIT.",
            Self::InputSize { .. } => "Query a shorter window, or upload part of the file.",
            Self::NoSharedLabel { .. } | Self::UnknownLabel { .. } => {
                "Query both with the same label, or join them in SQL."
            }
            Self::Process(_) => {
                "Try again. If it fails again, ask the server's administrator to check its limits \
                 on memory and processes."
            }
            Self::Killed { .. } => {
                "Try again. If it is killed again, ask the server's administrator what sent the \
                 signal."
            }
        }
    }
}

fn name_table(id: EvidenceId) -> String {
    format!("E_{}", id.0)
}

fn quote(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

/// Quotes a name only if SQL needs that.
fn format_name(name: &str) -> String {
    /// The keywords that SQLite does not accept as names.
    const RESERVED: &str = "add all alter and as autoincrement between case cast check collate \
        commit constraint create cross current_date current_time current_timestamp default \
        deferrable delete distinct drop else escape except exists foreign from full group having in \
        index inner insert intersect into is isnull join left limit natural not nothing notnull \
        null on or order outer primary raise references returning right select set table then to \
        transaction union unique update using values when where";
    let is_plain = name.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_')
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && !RESERVED.split(' ').any(|keyword| keyword.eq_ignore_ascii_case(name));
    if is_plain { name.to_owned() } else { quote(name) }
}

/// Starts SQL with the comment that becomes its title.
fn add_title(title: &str, sql: &str) -> String {
    format!("-- {}\n{sql}", title.split_whitespace().collect::<Vec<_>>().join(" "))
}
