//! What people write and choose for the post-mortem, which is an ordered list of sections.
//!
//! A section follows the record until somebody types in it. Every change is a [`ReportEdit`], which
//! is applied to the current state, so that the changes of two people add up. The result is stored
//! whole, so that a redaction finds all of its text.

mod edit;
mod key;
mod outline;
mod review;
mod section;
mod suggestion;

pub use outline::OutlineEntry;

pub use key::Layout;

pub use edit::{FigureSlot, ReportEdit, SuggestedChange};
pub use key::SectionKey;
pub use outline::Outline;
pub use review::{LaterChange, Review};
pub(crate) use section::{FigureChoice, RowChoice};
pub use section::{PastBelief, SectionEdits};
pub use suggestion::Suggestion;

use crate::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};

/// A value, with the event that recorded it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamped<T> {
    pub stamp: Stamp,
    pub value: T,
}

impl<T: Clone> Stamped<T> {
    pub(crate) fn new(stamp: &Stamp, value: &T) -> Self {
        Self { stamp: stamp.clone(), value: value.clone() }
    }
}

impl State {
    /// Whether anybody has changed the outline or a section.
    pub fn is_report_edited(&self) -> bool {
        self.report.outline.is_some() || !self.report.sections.is_empty()
    }
}
