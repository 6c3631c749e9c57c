//! Open points that depend on stored evidence, and so are found by the server.

mod sections;

pub(super) use sections::CheckedSection;
pub use sections::SectionPoint;

use super::lint::keep_printed;
use crate::lint::name_place;
use ledger::id::AnyId;
use ledger::model::publication::Place;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};

/// Each mark holds a copy of its text. Further numbers of a text are still open points.
const MAX_MARKS: usize = 100;

/// What the check of all texts leaves open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NumberPoints {
    pub unmatched: Vec<UnmatchedNumbers>,
    /// The numbers that only evidence from an agent has.
    #[serde(default)]
    pub reported: Vec<UnmatchedNumbers>,
    /// Each occurrence of a contradicted or reported number. Those of one text are adjacent.
    #[serde(default)]
    pub marks: Vec<NumberMark>,
    /// The typed sections that have an open point.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) sections: Vec<CheckedSection>,
}

/// A number that the cited evidence contradicts, or that only an agent typed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DoubtfulNumber {
    /// As written, with its unit.
    pub text: String,
    /// Where it starts in its text, in bytes.
    pub offset: usize,
    pub doubt: Doubt,
}

impl DoubtfulNumber {
    pub fn new(text: &str, offset: usize, doubt: Doubt) -> Self {
        Self { text: text.to_owned(), offset, doubt }
    }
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
    /// Adds the marks and the points of a text.
    ///
    /// What an author has replaced in the report gives no point, but is marked for other documents.
    pub fn add_text(
        &mut self,
        state: &State,
        place: Place,
        text: &str,
        mut numbers: Vec<DoubtfulNumber>,
    ) {
        if numbers.is_empty() {
            return;
        }
        let printed = keep_printed(state, place, text);
        for number in numbers.iter().take(MAX_MARKS) {
            self.marks.push(NumberMark::new(
                place,
                text,
                number.offset,
                &number.text,
                number.doubt,
            ));
        }
        numbers.retain(|number| printed.as_bytes().get(number.offset) != Some(&b' '));
        for number in numbers {
            let list = match number.doubt {
                Doubt::Absent => &mut self.unmatched,
                Doubt::Reported => &mut self.reported,
            };
            match list.last_mut().filter(|point| point.place == place) {
                Some(point) if point.numbers.contains(&number.text) => {}
                Some(point) => point.numbers.push(number.text),
                None => list.push(UnmatchedNumbers { place, numbers: vec![number.text] }),
            }
        }
    }

    /// The place and the message of each point, the unmatched ones first.
    pub fn list(&self) -> impl Iterator<Item = (Place, String)> {
        let unmatched = self.unmatched.iter().map(|point| (point.place, point.message()));
        let reported = self.reported.iter().map(|UnmatchedNumbers { place, numbers }| {
            let (label, numbers) = (name_place(*place), numbers.join("; "));
            (*place, format!("{label} has numbers that are reported, not verified: {numbers}"))
        });
        unmatched.chain(reported)
    }
}

impl From<Vec<UnmatchedNumbers>> for NumberPoints {
    fn from(unmatched: Vec<UnmatchedNumbers>) -> Self {
        Self { unmatched, ..Self::default() }
    }
}

/// The measurements of one text that the cited evidence contradicts, or that only an agent typed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnmatchedNumbers {
    pub place: Place,
    /// As written.
    pub numbers: Vec<String>,
}

impl UnmatchedNumbers {
    pub fn message(&self) -> String {
        let (place, numbers) = (name_place(self.place), self.numbers.join("; "));
        format!("{place} has numbers that differ from its evidence: {numbers}")
    }

    /// The item that contains the text, if it is not a section.
    pub fn target(&self) -> Option<AnyId> {
        if let Place::Thing(id) = self.place { Some(id) } else { None }
    }
}
