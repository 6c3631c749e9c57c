//! What an incident records about its post-mortem: the written sections, and the edition, appendices
//! and blob of each published version.

mod appendix;
mod stored;

use crate::model::event::{Attribute, Part};
use crate::model::state::{AuthoredText, Published, State};
use std::sync::Arc;

pub use appendix::{Appendix, encode_appendices};
pub use stored::StoredVersion;

/// The value of [`Attribute::ReportEdition`] that publishing sets.
pub(crate) const EDITION: &str = "2";
/// This value is never stored.
const FIRST_EDITION: &str = "1";

impl State {
    /// Whether this is the state of a version that was published in the first edition.
    pub(crate) fn is_first_edition(&self) -> bool {
        match self.attribute(None, Attribute::ReportEdition) {
            Some(edition) => edition == FIRST_EDITION,
            None => self.find_current_version().is_some(),
        }
    }

    /// The last published version, if only its signatures were recorded since. `None` if another
    /// release of Inquest stored that version.
    pub(crate) fn find_current_version(&self) -> Option<&Published> {
        let last: &Published = self.published.last()?;
        let is_latest = last.stamp.seq + last.signed.len() as u64 == self.seq;
        let stored = self.find_stored_version(last.version);
        (is_latest && stored.is_none_or(|stored| stored.is_from_this_release())).then_some(last)
    }
}

/// Prepares the state from which a version was published, so that the rules of its edition apply.
pub fn restore_edition(state: &mut State) {
    let Some(incident) = &state.incident else { return };
    if state.attribute(None, Attribute::ReportEdition).is_none() {
        let (stamp, text) = (incident.opened.clone(), FIRST_EDITION.to_owned());
        let edition = AuthoredText { stamp, text, cites: Vec::new() };
        state.attributes.push((Attribute::ReportEdition, Arc::new(edition)));
    }
}

/// The attribute that holds the root cause or the resolution. Text written for the part itself
/// stands in for it, except in the draft for customers.
pub fn attribute_for(part: Part) -> Option<Attribute> {
    match part {
        Part::Hypotheses => Some(Attribute::RootCause),
        Part::Actions => Some(Attribute::Resolution),
        _ => None,
    }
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
