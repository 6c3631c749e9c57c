//! Results that follow from the whole state, and that lists ask for once for each of their items.

use crate::id::HypothesisId;
use crate::rules::retraction_impact::RetractionImpact;
use std::sync::OnceLock;

/// Each result is computed on first use. `apply` starts afresh, and so does a copy, which may be edited.
#[derive(Debug, Default)]
pub struct Derived {
    /// Nothing is kept while an event is half applied.
    pub(crate) is_changing: bool,
    pub(crate) retraction_impact: OnceLock<RetractionImpact>,
    pub(crate) leader: OnceLock<Option<HypothesisId>>,
}

impl Derived {
    pub(crate) fn get<T: Clone>(&self, slot: &OnceLock<T>, compute: impl FnOnce() -> T) -> T {
        if self.is_changing { compute() } else { slot.get_or_init(compute).clone() }
    }
}

impl Clone for Derived {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for Derived {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
