//! Who has which section of the post-mortem open.

use ledger::model::authoring::SectionKey;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// How often each editor says which sections it has open, and learns those of the others.
pub const PRESENCE_INTERVAL: Duration = Duration::from_secs(3);

/// A section whose form a colleague has open.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct OpenSection {
    /// `None` stands for a section that the report does not have yet.
    pub section: Option<SectionKey>,
    pub colleague: String,
}
