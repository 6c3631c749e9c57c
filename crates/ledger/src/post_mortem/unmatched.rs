//! Open points that depend on stored evidence, and so are found by the server.

use super::Place;
use crate::id::AnyId;
use serde::{Deserialize, Serialize};

/// What the check of all texts leaves open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NumberPoints {
    pub unmatched: Vec<UnmatchedNumbers>,
    /// The texts that could not be checked this time. Their numbers may be right or wrong.
    pub unsearched: Vec<Place>,
    /// The numbers that only evidence from an agent has.
    #[serde(default)]
    pub reported: Vec<UnmatchedNumbers>,
    /// Each occurrence of a contradicted or reported number. Those of one text are adjacent.
    #[serde(default)]
    pub marks: Vec<NumberMark>,
}

/// A number that documents mark where it stands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberMark {
    pub(super) place: Place,
    /// The whole text, which tells apart the texts of one place.
    pub(super) text: String,
    /// Where the number starts in the text, in bytes.
    pub(super) offset: usize,
    /// As written, with its unit.
    pub(super) number: String,
    pub(super) doubt: Doubt,
}

impl NumberMark {
    pub fn new(place: Place, text: &str, offset: usize, number: &str, doubt: Doubt) -> Self {
        Self { place, text: text.to_owned(), offset, number: number.to_owned(), doubt }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Doubt {
    /// The cited evidence has another value instead of the number.
    Absent,
    /// Only text that an agent typed has it.
    Reported,
}

impl Doubt {
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Absent => "differs from the cited evidence",
            Self::Reported => "reported, not verified",
        }
    }
}

impl NumberPoints {
    /// The place and the message of each point, the unmatched ones first.
    pub fn list(&self) -> impl Iterator<Item = (Place, String)> {
        let unsearched = self.unsearched.iter().map(|place| {
            (*place, format!("{} has numbers that could not be searched in time", place.label()))
        });
        let unmatched = self.unmatched.iter().map(|point| (point.place, point.message()));
        let reported = self.reported.iter().map(|UnmatchedNumbers { place, numbers }| {
            let (label, numbers) = (place.label(), numbers.join("; "));
            (*place, format!("{label} has numbers that are reported, not verified: {numbers}"))
        });
        unmatched.chain(reported).chain(unsearched)
    }
}

impl From<Vec<UnmatchedNumbers>> for NumberPoints {
    fn from(unmatched: Vec<UnmatchedNumbers>) -> Self {
        Self { unmatched, ..Self::default() }
    }
}

/// The measurements of one text that are not in the evidence that it cites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnmatchedNumbers {
    pub place: Place,
    /// As written.
    pub numbers: Vec<String>,
}

impl UnmatchedNumbers {
    pub fn message(&self) -> String {
        let (place, numbers) = (self.place.label(), self.numbers.join("; "));
        format!("{place} has numbers that were not found in its evidence: {numbers}")
    }

    /// The item that contains the text, if it is not a section.
    pub fn target(&self) -> Option<AnyId> {
        if let Place::Thing(id) = self.place { Some(id) } else { None }
    }
}
