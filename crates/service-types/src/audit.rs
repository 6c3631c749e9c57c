//! The audit log, as shown to administrators.

use evidence::time::Micros;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};

/// An empty field matches every entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AuditFilter {
    pub action: String,
    /// The ID of the account that acted or was affected.
    pub user: String,
    /// An incident's slug.
    pub incident: String,
    /// The last UTC day to include, as `2026-09-10`.
    pub until: String,
    /// The [`AuditPage::older`] of the previous page.
    pub before: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditPage {
    /// Newest first.
    pub entries: Vec<AuditEntry>,
    /// The position of the next page, if there is one.
    pub older: Option<String>,
    /// The value and label of each choice for [`AuditFilter::action`].
    pub actions: Vec<(String, String)>,
    /// The value and label of each choice for [`AuditFilter::user`].
    pub users: Vec<(String, String)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// The latest occurrence.
    pub at: Micros,
    pub action: String,
    pub actor: String,
    /// The ID of the API token that the actor used.
    pub token: Option<String>,
    /// The name of the affected account, guest or agent.
    pub target: Option<String>,
    pub incident: Option<Slug>,
    pub detail: String,
    pub occurrences: i64,
}
