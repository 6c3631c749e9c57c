//! Who has been asked to review the post-mortem, and what they answered.

use super::Stamped;
use crate::id::ActorId;
use crate::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};

/// A person's latest answer. No report prints it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Review {
    pub stamp: Stamp,
    pub is_approved: bool,
    /// Plain text. It is empty for an approval.
    pub comment: String,
    pub changed: Option<LaterChange>,
}

/// What somebody has changed since a review. The greater value is the more certain to matter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LaterChange {
    /// The record, which the generated sections follow.
    Record,
    Report,
}

impl State {
    /// The people who were asked to review the report, and have neither answered nor signed it since.
    pub fn list_reviewers(&self) -> Vec<&Stamped<ActorId>> {
        let has_signed = |asked: &Stamped<ActorId>| {
            let mut signatures = self.published.iter().flat_map(|version| &version.signed);
            signatures.any(|signed| signed.by == asked.value && signed.seq > asked.stamp.seq)
        };
        self.report.reviewers.iter().filter(|asked| !has_signed(asked)).collect()
    }

    /// The oldest first.
    pub fn list_report_reviews(&self) -> &[Review] {
        &self.report.reviews
    }
}
