//! Which series or rows a sentence names in full, as `web-2` names `{instance="web-2.example:80"}`.
//!
//! Shared words only make a value likelier to be meant. A name that is spelled out also rules out
//! the values of its siblings. For example, `web-2 had 41` rules out a 41 of `web-1`, if the
//! evidence has a series of `web-2` too.

use super::context::has_more;
use crate::checked_numbers::index::{Index, NameId};
use analysis::framework::series_citations::split_name;
use claims::names::{find_name, read_value};
use claims::wording::Wording;
use std::collections::{BTreeSet, HashMap};

/// A mask has a bit for each value of a label or key that the sentence spells out.
#[derive(Default)]
pub(super) struct Spelling {
    /// Only the names that have such a value.
    masks: HashMap<NameId, u64>,
    /// The values that stand in the same clause as the number.
    nearest: u64,
}

impl Spelling {
    /// `names` are those that share a word with the sentence.
    pub fn read(wording: &Wording, index: &Index, names: impl Iterator<Item = NameId>) -> Self {
        let mut spelling = Self::default();
        let [nearest, own, ..] = wording.clauses.as_slice() else { return spelling };
        if wording.has_contrast {
            return spelling;
        }
        let mut spelled: Vec<String> = Vec::new();
        for name in names {
            let subjects = index.names.list_subjects(name).map(|subject| &*subject.name);
            for value in split_name(index.names.text(name)).map(read_value).chain(subjects) {
                let value = value.to_lowercase();
                if find_name(own, &value).is_none() {
                    continue;
                }
                let position = spelled.iter().position(|known| *known == value);
                let position = position.unwrap_or(spelled.len());
                let Some(bit) = u32::try_from(position).ok().and_then(|at| 1_u64.checked_shl(at))
                else {
                    continue;
                };
                if find_name(nearest, &value).is_some() {
                    spelling.nearest |= bit;
                }
                if position == spelled.len() {
                    spelled.push(value);
                }
                *spelling.masks.entry(name).or_default() |= bit;
            }
        }
        spelling
    }

    /// The distinct masks of those `names` that the sentence spells out a part of.
    pub(crate) fn list_masks(&self, names: impl Iterator<Item = NameId>) -> BTreeSet<u64> {
        names.filter_map(|name| self.masks.get(&name).copied()).collect()
    }

    /// Whether the number's clause names one of the `siblings` instead of `name`.
    pub(crate) fn rules_out(&self, name: NameId, siblings: &BTreeSet<u64>) -> bool {
        let own = self.masks.get(&name).copied().unwrap_or(0);
        siblings.iter().any(|sibling| {
            let only_of_sibling = sibling & !own;
            has_more(*sibling, own) && only_of_sibling & self.nearest != 0
        })
    }
}
