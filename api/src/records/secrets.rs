//! Secrets that are shown once: whoever has them comes in, or adds a file.

use evidence::time::Micros;
use ledger::event::Role;
use serde::{Deserialize, Serialize};

/// A link that lets somebody in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinLink {
    /// The address, secret included; shown once.
    pub address: String,
    /// As what.
    pub role: Role,
    /// Until when.
    pub expires: Micros,
}

/// A join link that has neither expired nor been revoked, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActiveLink {
    /// Identifies the link when revoking it. Cannot be used to join.
    pub id: String,
    /// The role its guests get.
    pub role: Role,
    /// The display name of its creator.
    pub created_by: String,
    /// When the link and its guests' sessions end.
    pub expires: Micros,
    /// The names of those who joined through it.
    pub guests: Vec<String>,
}

/// A token with which a machine can add a file to one stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadToken {
    /// A curl line that works as it is.
    pub curl: String,
    /// The same with the command line.
    pub command: String,
    /// A curl line that puts a change on the timeline: for a script that deploys.
    pub change: String,
    /// A receiver for the configuration of Alertmanager: what fires goes on the timeline.
    pub alerts: String,
    /// Until when.
    pub expires: Micros,
}
