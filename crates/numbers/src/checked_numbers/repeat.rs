//! Lets a text repeat, in its own words, the numbers of the findings that it cites.
//!
//! A number takes the verdict of the finding's number that rounds to it. Of several, a confirmed
//! one is preferred, and then the one whose clause shares the most words with its own.
//!
//! For example, a finding says `137 of 619 requests failed (22%)`. In
//! `22% of requests failed (F-4)`, the share is then confirmed with the finding's arithmetic,
//! although no evidence has it.

use super::chance::Rivals;
use super::{Check, Entry, NumberMatch};
use crate::checked_numbers::describe_value;
use claims::measurement::Measurement;
use service_types::numbers::NumberStatus;

/// A number of a finding that the text could be repeating.
struct Original<'a> {
    entry: &'a Entry,
    /// In the unit of the text's number.
    value: f64,
}

/// `None` unless a finding has the number, and it is not missing there.
pub(super) fn find(wanted: &Measurement, findings: &[Check]) -> Option<NumberMatch> {
    let entries = findings.iter().flat_map(|check| check.entries.iter());
    let originals: Vec<_> = entries.filter_map(|entry| Original::of(entry, wanted)).collect();
    // Reversed, so that the first of equal ones wins.
    let matches = originals.iter().rev().filter(|original| wanted.matches(original.value));
    let best = matches.max_by_key(|original| {
        (original.entry.is_confirmed(), original.count_shared_words(wanted))
    })?;
    let NumberMatch::Confirmed { status, .. } = &best.entry.verdict else {
        return Some(best.entry.verdict.clone());
    };
    let shared_words = best.count_shared_words(wanted);
    let mut rivals = Rivals::new(wanted, false);
    for other in &originals {
        if other.entry.is_confirmed() && other.count_shared_words(wanted) >= shared_words {
            rivals.add(other.value);
        }
    }
    if rivals.are_few() {
        return Some(NumberMatch::Confirmed { status: status.clone(), exact: best.value });
    }
    let origin = match status {
        NumberStatus::Computed { arithmetic, evidence } => {
            describe_value(wanted, *evidence.first()?, arithmetic.clone(), best.value)
        }
        NumberStatus::Found { origin } => origin.clone(),
        NumberStatus::NotFound { .. } => return None,
    };
    Some(NumberMatch::Ambiguous(vec![origin]))
}

impl<'a> Original<'a> {
    fn of(entry: &'a Entry, wanted: &Measurement) -> Option<Self> {
        let Measurement { quantity, wording, .. } = &entry.measurement;
        // A sample does not become a peak or a mean by being repeated as one.
        if wanted.wording.role.is_some() && wanted.wording.role != wording.role {
            return None;
        }
        let value = match entry.verdict {
            NumberMatch::Confirmed { exact, .. } => exact,
            NumberMatch::Ambiguous(_) | NumberMatch::Reported(_) => quantity.magnitude,
            NumberMatch::Missing { .. } => return None,
        };
        Some(Self { entry, value: value * quantity.unit.factor_to(wanted.quantity.unit)? })
    }

    fn count_shared_words(&self, wanted: &Measurement) -> usize {
        let own = self.entry.measurement.wording.list_own_words();
        wanted.wording.list_own_words().iter().filter(|word| own.contains(word)).count()
    }
}
