//! What an incident records about its post-mortem: the written sections, and the edition, appendices
//! and blob of each published version.

mod appendix;
mod current;
mod stored;

use crate::model::command::ReportField;
use crate::model::event::{Attribute, Part};
use crate::model::state::{AuthoredText, State};
use std::sync::Arc;

pub use appendix::{Appendix, encode_appendices};
pub(crate) use current::CurrentVersion;
pub use stored::StoredVersion;

/// The value of [`Attribute::ReportEdition`] that publishing sets.
pub(crate) const EDITION: &str = "2";
/// These two values are never stored. They mark a state from which an old version is rebuilt.
const FIRST_EDITION: &str = "1";
const EDITION_BEFORE_EDITOR: &str = "2, before the editor";

impl State {
    /// Whether this is the state of a version that was published in the first edition.
    pub(crate) fn is_first_edition(&self) -> bool {
        match self.attribute(None, Attribute::ReportEdition) {
            Some(edition) => edition == FIRST_EDITION,
            None => self.ends_with_publishing(),
        }
    }

    /// Whether this is the state of a version that must be rebuilt as it was before reports had an
    /// editor: without figures in its texts or reasoning in its steps.
    pub fn predates_editor(&self) -> bool {
        self.is_first_edition()
            || self.attribute(None, Attribute::ReportEdition) == Some(EDITION_BEFORE_EDITOR)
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
    let Some(incident) = &state.incident else { return };
    let edition = match state.attribute(None, Attribute::ReportEdition) {
        None => FIRST_EDITION,
        Some(EDITION) if !state.is_report_edited() => EDITION_BEFORE_EDITOR,
        Some(_) => return,
    };
    let (stamp, text) = (incident.opened.clone(), edition.to_owned());
    let edition = AuthoredText { stamp, text, cites: Vec::new() };
    state.attributes.retain(|(name, _)| *name != Attribute::ReportEdition);
    state.attributes.push((Attribute::ReportEdition, Arc::new(edition)));
}

/// The attribute that holds the root cause or the resolution. Text written for the part itself
/// stands in for it, except in the draft for customers.
pub(crate) fn attribute_for(part: Part) -> Option<Attribute> {
    ReportField::of_part(part).map(ReportField::attribute)
}

/// The text of a section, unless it is generated.
pub fn section_text(state: &State, part: Part) -> Option<&str> {
    let fallback = match part {
        Part::Summary => state.stand.last(),
        Part::Impact => state.impact.last(),
        _ => None,
    };
    let attribute = attribute_for(part).and_then(|attribute| state.attribute(None, attribute));
    attribute.or_else(|| Some(state.parts.get(&part).or(fallback)?.text.as_str()))
}
