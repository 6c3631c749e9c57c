//! The list of incidents as its page shows it.

use super::IncidentPage;
use evidence::time::Micros;
use ledger::id::Slug;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IncidentListing {
    pub page: IncidentPage,
    /// For the incidents of that page.
    pub remarks: BTreeMap<Slug, IncidentRemarks>,
    /// In all incidents that the reader may see, since old ones are on later pages.
    pub overdue_follow_ups: usize,
}

/// What in an incident may need attention.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IncidentRemarks {
    /// When its status was written.
    pub status_at: Option<Micros>,
    pub overdue_follow_ups: usize,
    /// Such as `about 6 min`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub impact_length: Option<String>,
}
