//! The operations that clients call, as one trait per subject, so that clients depend on no I/O.
//!
//! Each method authorizes against the session it is given.

mod authentication;
mod calculations;
mod commands;
mod effects;
mod exports;
mod join_links;
mod kafka;
mod listing;
mod playbooks;
mod queries;
mod redactions;
mod results;
mod search;
mod snapshots;
mod timeline_imports;
mod traps;
mod uploads;

pub use authentication::Authentication;
pub use calculations::Calculations;
pub use commands::Commands;
pub use effects::Effects;
pub use exports::Exports;
pub use join_links::JoinLinks;
pub use kafka::Kafka;
pub use listing::Listing;
pub use playbooks::Playbooks;
pub use queries::Queries;
pub use redactions::Redactions;
pub use results::Results;
pub use search::Search;
pub use snapshots::Snapshots;
pub use timeline_imports::TimelineImports;
pub use traps::Traps;
pub use uploads::Uploads;

use crate::administration::Administration;
use crate::alerts::Alerts;
use crate::analyses::Analyses;
use crate::credentials::Credentials;
use crate::explore::Explorer;
use crate::files::Files;
use crate::numbers::Numbers;
use crate::related::Related;
use crate::scope::Scopes;
use evidence::time::{Micros, Zone};

/// Everything that the pages need from a server.
pub trait Services:
    Authentication
    + Calculations
    + Commands
    + Effects
    + Exports
    + JoinLinks
    + Kafka
    + Listing
    + Playbooks
    + Queries
    + Redactions
    + Results
    + Search
    + Snapshots
    + TimelineImports
    + Traps
    + Uploads
    + Send
    + Sync
{
    fn now(&self) -> Micros;
    /// Looks up a time zone, including its offset transitions near `around`.
    fn find_zone(&self, name: &str, around: Micros) -> Option<Zone>;
    /// Whether browsers reach this server over HTTPS, so that cookies can be marked `Secure`.
    fn uses_https(&self) -> bool;
    fn alerts(&self) -> &dyn Alerts;
    fn analyses(&self) -> &dyn Analyses;
    fn credentials(&self) -> &dyn Credentials;
    fn explorer(&self) -> &dyn Explorer;
    fn files(&self) -> &dyn Files;
    fn numbers(&self) -> &dyn Numbers;
    fn related(&self) -> &dyn Related;
    fn scopes(&self) -> &dyn Scopes;
    fn administration(&self) -> &dyn Administration;
}
