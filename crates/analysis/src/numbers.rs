//! Checks the measurements in a text against evidence.
//!
//! Each piece of evidence becomes an [`Index`] of its values. [`Check::new`] extracts the
//! measurements from the text, searches the indexes for each at the precision written, and then
//! tries simple arithmetic within each sentence. A match confirms a number only if it is unlikely to
//! be chance. Otherwise the number is ambiguous, which is neither an assurance nor a warning.

mod chance;
mod citations;
mod derive;
mod index;
mod measurement;
mod pin;
mod place;
mod repeat;
mod search;
mod subject;
mod tokens;
mod unit;
mod wording;
mod words;

pub use citations::{Support, list_claims, list_claims_of};
pub use index::Index;

use api::numbers::{CheckedNumber, NumberStatus, Offer, Origin, Reason, TracedNumber};
use ledger::id::EvidenceId;
use measurement::Measurement;
use pin::Pin;
use search::Search;
use std::sync::Arc;

/// How many other pieces of evidence are suggested for a number.
const MAX_ELSEWHERE: usize = 3;
/// Each number is compared with every value. This many bytes of indexes take a few seconds, and
/// the numbers of a text beyond that stay unsearched.
const MAX_SEARCHED_BYTES: usize = 1 << 30;

/// What a text is checked against.
#[derive(Clone, Default)]
pub struct Cited {
    pub indexes: Vec<Arc<Index>>,
    /// Lines that are cited by number, and therefore preferred.
    pub lines: Vec<(EvidenceId, u32)>,
    /// The checks of cited findings. A text may repeat what they computed.
    pub findings: Vec<Check>,
    /// Evidence that has no index.
    pub unreadable: Vec<EvidenceId>,
}

/// The measurements of a text, in reading order, and what became of each.
#[derive(Clone)]
pub struct Check(Vec<Entry>);

#[derive(Clone)]
struct Entry {
    measurement: Measurement,
    verdict: Verdict,
    /// The cited evidence that was not searched completely for it.
    unsearched: Vec<EvidenceId>,
}

#[derive(Clone)]
enum Verdict {
    Confirmed {
        status: NumberStatus,
        /// The unrounded magnitude in the measurement's unit.
        exact: f64,
    },
    /// The evidence allows for it, but does not single it out.
    Ambiguous(Vec<Offer>),
    Missing {
        nearest: Option<Origin>,
        elsewhere: Vec<Origin>,
    },
}

impl Entry {
    fn is_confirmed(&self) -> bool {
        matches!(self.verdict, Verdict::Confirmed { .. })
    }

    fn is_missing(&self) -> bool {
        matches!(self.verdict, Verdict::Missing { .. })
    }

    fn is_reported(&self) -> bool {
        self.is_confirmed() || !self.measurement.is_optional
    }

    fn into_number(self) -> TracedNumber {
        let Self { measurement, verdict, unsearched } = self;
        let (offset, text) = (measurement.quantity.start, measurement.text);
        let to_number = |status: NumberStatus| CheckedNumber { text, offset, status };
        match verdict {
            Verdict::Confirmed { status, .. } => to_number(status).into(),
            Verdict::Ambiguous(offers) => {
                let nearest = offers.first().map(|offer| offer.origin.clone());
                let status = NumberStatus::NotFound { nearest, elsewhere: Vec::new(), unsearched };
                TracedNumber::new(to_number(status), Some(Reason::Ambiguous), offers)
            }
            Verdict::Missing { nearest, elsewhere } => {
                to_number(NumberStatus::NotFound { nearest, elsewhere, unsearched }).into()
            }
        }
    }
}

/// Whether a text has anything to check.
pub fn has_measurements(text: &str) -> bool {
    !measurement::extract(text, &Pin::list(text)).0.is_empty()
}

/// How many numbers can be searched for in these indexes.
fn count_affordable(indexes: &[Arc<Index>]) -> usize {
    MAX_SEARCHED_BYTES / indexes.iter().map(|index| index.size_bytes()).sum::<usize>().max(1)
}

impl Check {
    pub fn new(text: &str, cited: &Cited) -> Self {
        let pins = Pin::list(text);
        let (measurements, clocks) = measurement::extract(text, &pins);
        let affordable = count_affordable(&cited.indexes);
        let look_up = |(position, measurement): (usize, Measurement)| {
            let searched = if position < affordable { cited.indexes.as_slice() } else { &[] };
            let search = Search::new(&measurement, searched, &cited.lines, &pins);
            let verdict = match repeat::find(&measurement, &cited.findings) {
                Some(verdict @ Verdict::Confirmed { .. }) if !search.is_misattributed() => verdict,
                repeated => match search.judge() {
                    missing @ Verdict::Missing { .. } => repeated.unwrap_or(missing),
                    verdict => verdict,
                },
            };
            let partial = cited.indexes.iter().filter(|it| !it.is_complete || searched.is_empty());
            let unsearched = partial.map(|it| it.evidence).chain(cited.unreadable.iter().copied());
            Entry { measurement, verdict, unsearched: unsearched.collect() }
        };
        let mut entries: Vec<Entry> = measurements.into_iter().enumerate().map(look_up).collect();
        derive::derive_missing(&mut entries, &clocks, &cited.indexes);
        Self(entries)
    }

    /// The numbers that the cited evidence does not have, as written.
    pub fn unmatched(&self) -> impl Iterator<Item = &str> {
        let is_absent =
            |it: &&Entry| it.is_missing() && it.is_reported() && it.unsearched.is_empty();
        self.0.iter().filter(is_absent).map(|entry| entry.measurement.text.as_str())
    }

    /// Whether every number is confirmed.
    pub fn is_conclusive(&self) -> bool {
        self.0.iter().all(|entry| entry.is_confirmed() || !entry.is_reported())
    }

    /// Takes the results of a wider check of the same text, except where this one confirmed a
    /// number: more evidence makes any match likelier to be chance.
    #[must_use]
    pub fn extend(self, wider: Self) -> Self {
        let choose = |(own, wider): (Entry, Entry)| if own.is_confirmed() { own } else { wider };
        Self(self.0.into_iter().zip(wider.0).map(choose).collect())
    }

    /// Looks for the unmatched numbers in evidence that the text does not cite.
    pub fn search_elsewhere(&mut self, others: &[Arc<Index>]) {
        let missing = self.0.iter_mut().filter(|entry| entry.is_missing() && entry.is_reported());
        for Entry { measurement, verdict, .. } in missing.take(count_affordable(others)) {
            if let Verdict::Missing { elsewhere, .. } = verdict {
                *elsewhere = Search::new(measurement, others, &[], &[]).find_in_each(MAX_ELSEWHERE);
            }
        }
    }

    /// Like [`Self::into_traced`], without the reasons.
    pub fn into_numbers(self) -> Vec<CheckedNumber> {
        self.into_traced().into_iter().map(|traced| traced.number).collect()
    }

    pub fn into_traced(self) -> Vec<TracedNumber> {
        self.0.into_iter().filter(Entry::is_reported).map(Entry::into_number).collect()
    }
}
