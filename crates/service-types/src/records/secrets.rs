//! Join links and upload tokens. Their secrets are shown only once.

use evidence::time::Micros;
use ledger::model::event::Role;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinLink {
    /// The URL, including the secret.
    pub address: String,
    pub role: Role,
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

/// Ready-to-use snippets containing a token that can upload to one stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadToken {
    /// A curl command that uploads a file.
    pub curl: String,
    /// The equivalent `inquest` command.
    pub command: String,
    /// A curl command for deploy scripts that adds a change to the timeline.
    pub change: String,
    /// An Alertmanager receiver that adds alerts to the timeline.
    pub alerts: String,
    pub expires: Micros,
}
