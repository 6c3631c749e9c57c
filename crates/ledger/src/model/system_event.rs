//! The system ledger, for events outside any incident. It uses the same record format and hash
//! chain.

use crate::id::ActorId;
use serde::{Deserialize, Serialize};

/// The serde name of each variant is its kind in storage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SystemEvent {
    #[serde(rename = "server.started")]
    ServerStarted {
        /// The version of Inquest.
        version: String,
        /// sha256 of the configuration without its secrets, in hex.
        config_digest: String,
        /// The names of the configured sources.
        sources: Vec<String>,
    },
    /// An account was created.
    #[serde(rename = "person.added")]
    PersonAdded {
        /// The display name is stored outside the hash chain.
        actor: ActorId,
    },
    /// A source was enabled or disabled.
    #[serde(rename = "source.switched")]
    SourceSwitched { source: String, on: bool, why: String },
}
