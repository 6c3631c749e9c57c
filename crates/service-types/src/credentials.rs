//! Agent credentials: an account's lasting secret for its own agent, valid in every incident.

use evidence::time::Micros;
use ledger::access::agents::SeatRole;
use ledger::id::ActorId;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCredential {
    /// The author of its work. `None` names it after its owner, as in "Ada's agent".
    pub name: Option<String>,
    /// The credential's lifetime.
    pub hours: u32,
    /// The number of queries allowed on each UTC day, in all incidents together.
    pub daily_queries: u32,
}

impl NewCredential {
    /// A quarter of a year: set up once for many incidents, yet a forgotten one ends.
    pub const DEFAULT_HOURS: u32 = 90 * 24;
    /// As for a token.
    pub const MAX_HOURS: u32 = 365 * 24;
    /// What an agent's token gets for its one day.
    pub(crate) const DEFAULT_DAILY_QUERIES: u32 = 1000;
}

impl Default for NewCredential {
    fn default() -> Self {
        Self { name: None, hours: Self::DEFAULT_HOURS, daily_queries: Self::DEFAULT_DAILY_QUERIES }
    }
}

/// An active credential, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CredentialInfo {
    pub id: String,
    pub name: String,
    /// The author of everything written with the credential.
    pub agent: ActorId,
    pub owner: ActorId,
    pub expires: Micros,
    pub daily_queries: u32,
    pub queries_today: u32,
}

impl CredentialInfo {
    /// Until midnight UTC.
    pub fn queries_left(&self) -> u32 {
        self.daily_queries.saturating_sub(self.queries_today)
    }
}

/// A new credential. Its secret cannot be retrieved later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IssuedCredential {
    pub secret: String,
    pub info: CredentialInfo,
    /// The base URL for clients, without a trailing slash.
    pub server_url: String,
}

/// A member of an incident that joined with a credential.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberAgent {
    pub agent: ActorId,
    pub owner: ActorId,
    pub owner_name: String,
    /// `None` once the credential or its owner's access has ended.
    pub role: Option<SeatRole>,
}
