//! The tokens with which an Alertmanager delivers alerts, and can do nothing else.

use evidence::time::Micros;
use ledger::id::ActorId;

/// An alert token, without its secret. It does not expire.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertTokenInfo {
    pub id: String,
    pub name: String,
    /// The account in whose name its alerts open incidents.
    pub owner: ActorId,
    /// Whether its alerts start a first look, even if the configuration does not ask for one.
    pub runs_first_pass: bool,
    pub last_used: Option<Micros>,
    /// The HTTP status of the last notification, if that was not accepted.
    pub failed_with: Option<u16>,
    /// Set while single sign-on does not admit its owner, to the time of their last sign-in.
    pub pauses: Option<Micros>,
}

impl AlertTokenInfo {
    pub fn new(id: String, name: String, owner: ActorId, runs_first_pass: bool) -> Self {
        Self { id, name, owner, runs_first_pass, last_used: None, failed_with: None, pauses: None }
    }
}

/// A new alert token. Its secret cannot be retrieved later.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuedAlertToken {
    pub secret: String,
    pub info: AlertTokenInfo,
    /// The base URL for clients, without a trailing slash.
    pub server_url: String,
}

impl IssuedAlertToken {
    pub fn new(secret: String, info: AlertTokenInfo, server_url: String) -> Self {
        Self { secret, info, server_url }
    }
}
