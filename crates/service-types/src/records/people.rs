//! Members of an incident, accounts, and the administrator's view of sources.

use super::{ActiveLink, SourceDescription, TokenInfo};
use evidence::time::Micros;
use ledger::id::{ActorId, StreamKey};
use ledger::model::event::Role;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    pub private: bool,
    /// The coordinator first, then people and agents in order of joining.
    pub members: Vec<RosterMember>,
    /// Whether the viewer may change the roster. If not, the lists below are empty.
    pub can_manage: bool,
    /// The enabled accounts that are not members.
    pub candidates: Vec<Colleague>,
    pub links: Vec<ActiveLink>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterMember {
    pub id: ActorId,
    pub name: String,
    pub kind: MemberKind,
    pub role: Role,
    /// The key and name of each stream they own.
    pub streams: Vec<(StreamKey, String)>,
    /// The time of their last write.
    pub last_active: Option<Micros>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberKind {
    Person,
    Guest,
    /// A program that signs in with a password.
    AgentAccount,
    /// An agent with its token, or `None` once that has expired or been revoked.
    Agent(Option<TokenInfo>),
}

impl MemberKind {
    pub fn is_agent(&self) -> bool {
        matches!(self, Self::AgentAccount | Self::Agent(_))
    }
}

/// An account that can be added to an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Colleague {
    pub id: ActorId,
    pub name: String,
}

/// Shown to the holder of an invite link before they join.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvitationPreview {
    pub title: String,
    pub role: Role,
    pub invited_by: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub id: ActorId,
    pub name: String,
    pub admin: bool,
    pub agent: bool,
    pub disabled: bool,
    /// Whether it is linked to a user of the identity provider.
    pub linked: bool,
    pub created: Micros,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AccountChange {
    /// Also revokes the account's sessions, tokens and invite links.
    Disable,
    Enable,
    /// Grants administrator rights.
    Promote,
    Demote,
    /// Detaches the account from the identity provider and revokes its secrets.
    Unlink,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SourceStatus {
    pub source: SourceDescription,
    /// Without credentials. Empty for a recording.
    pub url: String,
    /// The number of running and queued queries of all incidents.
    pub pending_queries: usize,
    pub restriction: crate::restrictions::SourceRestriction,
}

/// How long a guest can use an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GuestAccess {
    /// `None` if their link has expired or was revoked.
    pub ends: Option<Micros>,
    /// The later ends that the viewer can grant, earliest first.
    pub extensions: Vec<Micros>,
    /// The names of the other guests of their link, whose access an extension also prolongs.
    pub companions: Vec<String>,
}
