//! Authorizes and executes commands, queries and analyses, independently of any transport.
//!
//! A command loads the current state, passes `may` and `decide`, is appended at the expected
//! sequence number, and notifies subscribers. A query starts as the command `AskQuery`, which
//! allocates its evidence ID. It is then queued, fetched, parsed and recorded as `QueryAnswered`.
//!
//! Methods that take a session or an actor authorize it. Methods that take only a ledger or a state
//! expect them to come from [`Engine::authorize_read`].
//!
//! Each module imports only those above it. The methods that they add to [`Engine`] can be called
//! from any of them.
//!
//! | Module | Contents |
//! |---|---|
//! | `tasks` | Background tasks, their timers and their shutdown |
//! | `requests` | A request's actor, IDs, time zone and errors |
//! | `audit` | The audit log and the system ledger |
//! | `access` | Signing in, tokens, members, and who may see an incident |
//! | `result_views` | The list of result views |
//! | `parsing` | Reading stored evidence within limits on memory |
//! | `incidents` | Cached states, lists, search and subscriptions |
//! | `files` | The analysis and previews of uploaded files |
//! | `traps` | Warnings about misleading queries |
//! | `commands` | The write path, uploads, timeline imports and deletion |
//! | `queries` | Running, watching and comparing queries, and their results |
//! | `following` | Reading an incident's rules and metrics live, and measuring its actions |
//! | `analyses` | Registered analyses, the log explorer, calculations, playbooks and checked numbers |
//! | `exports` | Charts, tables, proofs and documents |
//! | `alerts` | Routing an alert, its first look, and its scope |
//! | `redaction` | Removing content from everything above |
//! | `loops` | The list of the loops that every server runs |

pub mod access;
mod accounts;
pub mod alerts;
pub mod analyses;
mod analyzer;
pub mod audit;
mod caches;
mod commands;
pub mod exports;
mod files;
mod following;
pub mod handle;
mod incidents;
mod loops;
mod members;
mod parsing;
mod queries;
mod reading;
mod redaction;
pub mod renderer;
pub mod requests;
pub mod result_views;
pub(crate) mod results;
mod tasks;
mod traps;
pub(crate) mod watches;
mod wiring;

pub use access::command_line_session;
pub use access::limits::is_budget_exhausted;
pub use alerts::related::{AlertRoute, RoutedIncident};
pub use analyzer::registry::Registry;
pub use commands::execute::Executed;
pub use files::images::detect_image_type;
pub use files::upload::{DEFAULT_MAX_FILE_MIB, NewUpload, UploadError, UploadReceipt};
pub use incidents::alert_facts::SENDER_LABEL;
pub use incidents::incident_cache::{CachedIncident, Tail};
pub use members::alert_tokens::AlertSender;
pub use members::seats::{Bearer, CredentialHolder, Seat};
pub use members::stream_moves::StreamMove;
pub use members::tokens::TokenHolder;
pub use members::tokens::children::{ConnectedAgent, NewAgent, StreamOffer};
pub use parsing::{hold_memory, is_redacted, raw_of};
pub use queries::admission::is_queue_busy;
pub use queries::comparison::Comparison;
pub use reading::event_feed::{Change, ChangeFeed};
pub use reading::subscription::{LiveStatus, Subscription, SubscriptionEnd};
pub use requests::zones::zone as find_zone;
pub use results::align_series;
pub use results::effects::{compare_windows, series_of};
pub use tasks::{Loops, ManualTime, TaskCount};

pub use wiring::{Engine, Parts};

use api::error::ApiError;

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
