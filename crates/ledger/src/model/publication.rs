//! What an incident records about its post-mortem: the written sections, and the edition, appendices
//! and blob of each published version.

mod appendix;
mod current;
mod stored;

pub use current::CurrentVersion;

use crate::id::AnyId;
use crate::model::command::ReportField;
use crate::model::event::Part;
use crate::model::state::State;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub use appendix::Appendix;
pub use stored::StoredVersion;

/// The edition of the rules that publishing sets.
pub(crate) const EDITION: u32 = 2;
/// No event has this edition. It marks a state from which a version without one is rebuilt.
const FIRST_EDITION: u32 = 1;

/// The appendices of a version for which none were chosen.
pub const DEFAULT_APPENDICES: [Appendix; 7] = [
    Appendix::Timeline,
    Appendix::Hypotheses,
    Appendix::Findings,
    Appendix::Actions,
    Appendix::Note,
    Appendix::Evidence,
    Appendix::OpenPoints,
];

impl State {
    /// Whether this is the state of a version that was published in the first edition.
    pub fn is_first_edition(&self) -> bool {
        match self.report.edition {
            Some(edition) => edition == FIRST_EDITION,
            None => self.ends_with_publishing(),
        }
    }

    /// Whether this is the state of a version that must be rebuilt as it was before reports had an
    /// editor: without figures in its texts or reasoning in its steps.
    pub fn predates_editor(&self) -> bool {
        self.is_first_edition() || self.report.predates_editor
    }

    /// Whether only signatures were recorded since the last version was published.
    fn ends_with_publishing(&self) -> bool {
        let last = self.published.last();
        last.is_some_and(|last| {
            last.stamp.seq.checked_add(last.signed.len() as u64) == Some(self.seq)
        })
    }
}

/// Prepares the state from which a version was published, so that the rules of its edition apply.
pub fn restore_edition(state: &mut State) {
    match state.report.edition {
        None => Arc::make_mut(&mut state.report).edition = Some(FIRST_EDITION),
        Some(EDITION) if !state.is_report_edited() => {
            Arc::make_mut(&mut state.report).predates_editor = true;
        }
        Some(_) => {}
    }
}

/// The text of a section, unless it is generated.
pub fn section_text(state: &State, part: Part) -> Option<&str> {
    let fallback = match part {
        Part::Summary => state.stand.last(),
        Part::Impact => state.impact.last(),
        _ => None,
    };
    let field = ReportField::of_part(part).and_then(|field| state.report_text(field));
    field.or_else(|| Some(state.parts.get(&part).or(fallback)?.text.as_str()))
}

/// The location of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Place {
    Impact,
    /// The latest status summary.
    Stand,
    /// A manually written post-mortem section.
    Part(Part),
    /// A note paragraph or a timeline entry.
    Thing(AnyId),
}
