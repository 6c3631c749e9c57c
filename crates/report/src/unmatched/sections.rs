//! The open points of typed sections, which a [`Place`](super::Place) cannot name.

use super::{Doubt, DoubtfulNumber, NumberPoints};
use crate::lint::{WordingFault, check_typed_section};
use ledger::model::authoring::{SectionEdits, SectionKey};
use ledger::model::state::State;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionPoint {
    pub section: SectionKey,
    /// Plain text that names the section.
    pub message: String,
}

/// What the check of one section leaves open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CheckedSection {
    pub key: SectionKey,
    /// Names the section at the start of a sentence.
    pub label: String,
    /// Identifies the text that was checked.
    pub written_at: u64,
    pub numbers: Vec<DoubtfulNumber>,
    pub wording: Vec<WordingFault>,
}

impl CheckedSection {
    /// Each result continues a sentence that starts with the label.
    pub(crate) fn describe_numbers(&self) -> Vec<String> {
        let describe = |doubt: Doubt, fault: &str| {
            let mut texts: Vec<&str> = Vec::new();
            for number in self.numbers.iter().filter(|number| number.doubt == doubt) {
                if !texts.contains(&number.text.as_str()) {
                    texts.push(&number.text);
                }
            }
            (!texts.is_empty()).then(|| format!("has numbers that {fault}: {}", texts.join("; ")))
        };
        let absent = describe(Doubt::Absent, "differ from its evidence");
        absent.into_iter().chain(describe(Doubt::Reported, "are reported, not verified")).collect()
    }
}

impl NumberPoints {
    /// Adds the points of a typed section.
    pub fn add_section(
        &mut self,
        state: &State,
        section: &SectionEdits,
        mut numbers: Vec<DoubtfulNumber>,
    ) {
        let is_footnote = |number: &DoubtfulNumber| {
            let before = section.text.as_deref().and_then(|text| text.get(..number.offset));
            before.is_some_and(|before| before.ends_with("[^"))
        };
        numbers.retain(|number| !is_footnote(number));
        let wording = check_typed_section(section);
        if wording.is_empty() && numbers.is_empty() {
            return;
        }
        self.sections.push(CheckedSection {
            key: section.key.clone(),
            label: format!("The section \"{}\"", state.name_section(&section.key)),
            written_at: section.written_at,
            numbers,
            wording,
        });
    }

    /// The points of the typed sections, in the order of the report.
    pub fn list_for_sections(&self) -> impl Iterator<Item = SectionPoint> {
        self.sections.iter().flat_map(|checked| {
            let wording = checked.wording.iter().map(WordingFault::describe);
            checked.describe_numbers().into_iter().chain(wording).map(|fault| SectionPoint {
                section: checked.key.clone(),
                message: format!("{} {fault}", checked.label),
            })
        })
    }
}
