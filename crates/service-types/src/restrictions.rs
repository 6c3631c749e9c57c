//! Stressed and paused sources.

use ledger::id::Slug;
use ledger::model::event::SourceMode;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceRestriction {
    /// The strictest mode that any incident has set.
    pub mode: SourceMode,
    /// Only those of incidents that the caller can see.
    pub reasons: Vec<RestrictionReason>,
}

/// Why one incident restricts the source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestrictionReason {
    pub slug: Slug,
    pub title: String,
    pub text: String,
}
