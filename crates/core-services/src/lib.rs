//! The services that authorize callers, write and read incidents, and run queries.
//!
//! A command loads the current state, passes `may` and `decide`, is appended at the expected
//! sequence number, and notifies subscribers. A query starts as the command `AskQuery`, which
//! allocates its evidence ID. It is then queued, fetched, parsed and recorded as `QueryAnswered`.
//!
//! Methods that take a session or a caller authorize it. Methods that take only a ledger or a state
//! expect them to come from [`Access::authorize_read`](access::Access::authorize_read).
//!
//! A service's fields are all that it can reach, and its `memory` holds its caches. Its `service.rs`
//! implements its trait, if it has one. Each module imports only those above it.
//!
//! | Module | Service | Contents |
//! |---|---|---|
//! | `handle` | | The pointer through which one service holds another |
//! | `tasks` | | Background tasks, their timers and their shutdown |
//! | `caches` | | The type of cache, and the list of what a redaction clears |
//! | `requests` | `Times` | A request's actor, IDs, time zone and errors |
//! | `renderer` | `ChartRenderer` | Drawing charts as SVG |
//! | `result_views` | | The list of result views |
//! | `parsing` | | Reading stored evidence within limits on memory |
//! | `auth` | `Auth` | Passwords, sessions, links and tokens, as they are stored |
//! | `audit` | `AuditLog` | The audit log and the system ledger |
//! | `incidents` | `IncidentStore`, `Purger` | Cached states, appending events, and forgetting what was removed |
//! | `access` | `Access`, `SourceCatalog` | Who is calling, and which incidents and sources they may use |
//! | `reading` | `IncidentReader` | Lists, search, snapshots and subscriptions |
//! | `traps` | `Traps` | Warnings about misleading queries |
//! | `commands` | `Writer` | The path of a write |
//! | `files` | `Files` | Uploads, their analysis, and timeline imports |
//! | `results` | `Results` | The stored results of queries |
//! | `members` | `Members` | Invite links, the roster, tokens and credentials |
//! | `accounts` | `Accounts` | Signing in, and the administration of accounts |
//! | `analyzer` | `Analyzer` | The lists of analyses and playbooks, and their view of the evidence |
//! | `queries` | `Queries` | Running and comparing queries, and the log explorer's requests |

pub mod access;
pub mod accounts;
pub mod analyzer;
pub mod audit;
pub mod auth;
pub mod commands;
pub mod files;
pub mod handle;
pub mod incidents;
pub mod members;
pub mod parsing;
pub mod queries;
pub mod reading;
pub mod renderer;
pub mod requests;
pub mod result_views;
pub mod results;
pub mod tasks;
pub mod traps;

pub use sources::caches;

use service_types::error::ApiError;

/// Logs an internal error with its causes, and returns an error that shows the user only a
/// reference.
pub fn failed(error: impl std::error::Error) -> ApiError {
    let reference = crate::requests::ids::reference();
    let mut causes = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        causes = format!("{causes}: {cause}");
        source = cause.source();
    }
    tracing::error!(reference, causes, "request failed");
    if store::is_disk_full(&error) {
        ApiError::disk_full()
    } else if store::is_unavailable(&error) {
        ApiError::unavailable()
    } else {
        ApiError::Failed { reference }
    }
}
