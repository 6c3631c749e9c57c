//! API tokens of agents and scripts.

use evidence::time::Micros;
use ledger::id::{ActorId, Slug, StreamKey};
use ledger::model::event::Role;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AgentRole {
    /// Owns one stream and queries only its source.
    Investigator {
        stream: StreamKey,
    },
    /// Asks questions, manages passes and writes the note. A person stays in command.
    Coordinator,
    Reader,
}

impl From<&AgentRole> for Role {
    fn from(role: &AgentRole) -> Self {
        match role {
            AgentRole::Investigator { .. } => Self::Investigator,
            AgentRole::Coordinator => Self::Coordinator,
            AgentRole::Reader => Self::Reader,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TokenScope {
    /// Acts as an account, in all incidents.
    Personal,
    /// Acts under the token's name, in one incident.
    Agent { incident: Slug, role: AgentRole },
}

impl TokenScope {
    pub fn incident(&self) -> Option<&Slug> {
        match self {
            Self::Personal => None,
            Self::Agent { incident, .. } => Some(incident),
        }
    }

    /// The stream of an investigating agent.
    pub fn stream(&self) -> Option<&StreamKey> {
        match self {
            Self::Agent { role: AgentRole::Investigator { stream }, .. } => Some(stream),
            Self::Agent { .. } | Self::Personal => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewToken {
    pub name: String,
    pub scope: TokenScope,
    /// The token's lifetime.
    pub hours: u32,
    /// The number of queries allowed over that lifetime.
    pub query_budget: u32,
}

impl NewToken {
    pub const DEFAULT_QUERY_BUDGET: u32 = 1000;

    /// Applies the default budget and lifetime: a day for an agent, 30 days for a personal token.
    pub fn new(name: &str, scope: TokenScope) -> Self {
        let hours = if scope == TokenScope::Personal { 30 * 24 } else { 24 };
        Self { name: name.to_owned(), scope, hours, query_budget: Self::DEFAULT_QUERY_BUDGET }
    }
}

/// An active token, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenInfo {
    pub id: String,
    pub name: String,
    /// The author of everything written with the token.
    pub actor: ActorId,
    pub scope: TokenScope,
    pub created_by: ActorId,
    pub expires: Micros,
    pub query_budget: u32,
    pub queries_used: u32,
}

impl TokenInfo {
    pub fn queries_left(&self) -> u32 {
        self.query_budget.saturating_sub(self.queries_used)
    }
}

/// A new token. Its secret cannot be retrieved later.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IssuedToken {
    pub secret: String,
    pub info: TokenInfo,
    /// The base URL for clients, without a trailing slash.
    pub server_url: String,
}
