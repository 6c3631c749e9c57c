//! Checks the measurements in a text against evidence.
//!
//! Each piece of evidence becomes an [`Index`] of its values. [`Check::new`] extracts the
//! measurements from the text (the crate `claims`), and tries these in order until one
//! confirms a number:
//!
//! 1. A cited finding has it, in the same sentence (`quote`) or in other words (`repeat`).
//! 2. A value of the evidence rounds to it and fits its sentence (`search`).
//! 3. Inquest wrote it in a draft that the text repeats (`quote`).
//! 4. It stands with the same label or partner as in a draft or a cited finding (`reworded`).
//! 5. It follows from confirmed numbers of its sentence (`derive`).
//!
//! A match confirms a number only if it is unlikely to be chance (`chance`). Otherwise the number
//! is ambiguous, as is one that matches only at another time than its sentence states. Text that an
//! agent typed confirms nothing. A number without a match is absent. Ambiguous and absent numbers
//! are both shown as not traced, and only one that the evidence contradicts is called wrong
//! (`search::contradiction`).
//!
//! For example, a table has 137 failures, 619 requests and a latency of 95 ms. In `137 of 619
//! requests failed (22%). Latency was 950 ms.`, the first two numbers are found, 22% is computed
//! from them, and 950 ms is contradicted by 95 ms.

mod chance;
mod citations;
mod derive;
mod index;
mod quote;
mod repeat;
mod reworded;
mod search;
mod subject;
#[cfg(test)]
mod testing;

pub use analysis::framework::series_citations::{Pin, has_measurements};
pub use citations::{Support, list_claims, list_claims_of};
pub use index::{Index, Typed};

use analysis::framework::series_citations::extract;
use claims::measurement::{Extracted, Measurement};
use ledger::id::EvidenceId;
use quote::{Quotable, Quotes};
use search::Search;
use service_types::analyses::Draft;
use service_types::numbers::{CheckedNumber, NumberStatus, Origin, Reason, TracedNumber};
use std::collections::BTreeSet;
use std::sync::Arc;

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
    /// What Inquest writes about the effect of cited actions.
    pub verdicts: Vec<Draft>,
    /// Evidence that has no index.
    pub unreadable: Vec<EvidenceId>,
}

/// The measurements of a text, in reading order, and what became of each. Copies share their
/// content, because many texts cite the same finding.
#[derive(Clone)]
pub struct Check {
    text: Arc<Quotable>,
    entries: Arc<Vec<Entry>>,
}

/// One measurement, and what became of it.
#[derive(Clone)]
struct Entry {
    measurement: Measurement,
    verdict: NumberMatch,
    /// The cited evidence that was not searched completely for it.
    unsearched: Vec<EvidenceId>,
}

#[derive(Clone)]
enum NumberMatch {
    Confirmed {
        status: NumberStatus,
        /// The unrounded magnitude in the measurement's unit.
        exact: f64,
    },
    /// The evidence has these candidates, at least one, but does not single any out.
    Ambiguous(Vec<Origin>),
    /// Only text that an agent typed has it, in this place.
    Reported(Origin),
    /// The cited evidence does not have it.
    Missing {
        /// The value that the evidence gives for the same thing. Only this makes the number wrong.
        nearest: Option<Origin>,
    },
}

impl Entry {
    fn is_confirmed(&self) -> bool {
        matches!(self.verdict, NumberMatch::Confirmed { .. })
    }

    fn is_missing(&self) -> bool {
        matches!(self.verdict, NumberMatch::Missing { .. })
    }

    /// Whether it is reported at all. A number that may be a name or a setting is reported only if
    /// the evidence has it.
    fn is_listed(&self) -> bool {
        let is_in_evidence =
            self.is_confirmed() || matches!(self.verdict, NumberMatch::Reported(_));
        is_in_evidence || !self.measurement.is_optional
    }

    fn into_number(self) -> TracedNumber {
        let Self { measurement, verdict, unsearched } = self;
        let offset = measurement.quantity.start;
        let to_number =
            |status: NumberStatus| CheckedNumber { text: measurement.text, offset, status };
        let (reason, candidates) = match verdict {
            NumberMatch::Confirmed { status, .. } => return to_number(status).into(),
            NumberMatch::Missing { nearest } => {
                return to_number(NumberStatus::NotFound { nearest, unsearched }).into();
            }
            NumberMatch::Ambiguous(candidates) => (Reason::Ambiguous, candidates),
            NumberMatch::Reported(origin) => (Reason::Reported, vec![origin]),
        };
        let status = NumberStatus::NotFound { nearest: candidates.first().cloned(), unsearched };
        TracedNumber { number: to_number(status), reason: Some(reason), candidates }
    }
}

/// A value in the unit of `wanted` that is not stored as such. `how` says how it follows from the
/// evidence.
fn describe_value(wanted: &Measurement, evidence: EvidenceId, how: String, value: f64) -> Origin {
    let unit = wanted.quantity.unit.symbol.trim_start().to_owned();
    let as_written = wanted.format(value);
    Origin { evidence, series: how, line: None, at: None, value, unit, as_written }
}

/// How many numbers can be searched for in these indexes.
fn count_affordable(indexes: &[Arc<Index>]) -> usize {
    MAX_SEARCHED_BYTES / indexes.iter().map(|index| index.size_bytes()).sum::<usize>().max(1)
}

/// Where the numbers of one text are looked for.
struct Sources<'a> {
    cited: &'a Cited,
    /// The indexes that can confirm a number.
    trusted: Vec<Arc<Index>>,
    /// Those of text that an agent typed.
    typed: Vec<Arc<Index>>,
    pins: &'a [Pin],
    quotes: Quotes<'a>,
}

impl Sources<'_> {
    fn search<'s>(&'s self, wanted: &'s Measurement) -> Search<'s> {
        Search::new(wanted, &self.trusted, &self.cited.lines, self.pins)
    }

    /// Tries the first three steps of the [module](self), and then the text that agents typed.
    fn judge(&self, wanted: &Measurement) -> NumberMatch {
        let search = self.search(wanted);
        let is_misattributed = || search.is_misattributed();
        let copied = self.quotes.find_in_findings(wanted, is_misattributed);
        if let Some(verdict @ NumberMatch::Confirmed { .. }) = copied {
            return verdict;
        }
        let verdict = match repeat::find(wanted, &self.cited.findings) {
            Some(verdict @ NumberMatch::Confirmed { .. }) if !is_misattributed() => {
                // The finding may have the same number from another time.
                match wanted.stated_time.map(|_| self.judge_values(wanted, &search)) {
                    Some(found @ NumberMatch::Confirmed { .. }) => found,
                    _ => verdict,
                }
            }
            repeated => match (self.judge_values(wanted, &search), repeated) {
                // A finding's unconfirmed number is not called absent when it is repeated.
                (
                    NumberMatch::Missing { .. },
                    Some(verdict @ (NumberMatch::Ambiguous(_) | NumberMatch::Reported(_))),
                ) => verdict,
                (searched, _) => searched,
            },
        };
        if matches!(verdict, NumberMatch::Confirmed { .. } | NumberMatch::Reported(_)) {
            return verdict;
        }
        let drafted = self.quotes.find_in_drafts(wanted, is_misattributed);
        match (drafted.unwrap_or_else(|| self.consult_typed(wanted, verdict)), copied) {
            // A copy is marked like its finding, although it may cite more evidence.
            (NumberMatch::Missing { .. } | NumberMatch::Ambiguous(_), Some(copied)) => copied,
            (verdict, _) => verdict,
        }
    }

    /// A pinned sample is a rival of every other match, although it was cited for one number. So a
    /// number that is found without the pins stays found.
    fn judge_values(&self, wanted: &Measurement, search: &Search<'_>) -> NumberMatch {
        let verdict = search.judge();
        if self.pins.is_empty() || !matches!(verdict, NumberMatch::Ambiguous(_)) {
            return verdict;
        }
        match Search::new(wanted, &self.trusted, &self.cited.lines, &[]).judge() {
            found @ NumberMatch::Confirmed { .. } => found,
            _ => verdict,
        }
    }

    /// Marks a number as reported if an agent's text fits it better than the trusted evidence does.
    /// `verdict` is that of the trusted evidence, which has not confirmed the number.
    fn consult_typed(&self, wanted: &Measurement, verdict: NumberMatch) -> NumberMatch {
        let search = Search::new(wanted, &self.typed, &self.cited.lines, self.pins);
        let origin = match (search.judge(), &verdict) {
            (NumberMatch::Confirmed { .. } | NumberMatch::Reported(_), _) => search.locate(),
            (NumberMatch::Ambiguous(candidates), NumberMatch::Missing { .. }) => {
                candidates.into_iter().next()
            }
            _ => None,
        };
        origin.map_or(verdict, NumberMatch::Reported)
    }
}

/// Withdraws a contradiction if the text also states the contradicting value. The missing number is
/// then about something else, such as an earlier setting. Also withdraws it if some evidence was
/// not searched, since the number may be there.
fn withdraw_contradictions(entries: &mut [Entry]) {
    let locate = |origin: &Origin| (origin.evidence, origin.value.to_bits());
    let mut stated = BTreeSet::new();
    for entry in entries.iter() {
        match &entry.verdict {
            NumberMatch::Confirmed { status: NumberStatus::Found { origin }, .. } => {
                stated.insert(locate(origin));
            }
            NumberMatch::Ambiguous(candidates) => stated.extend(candidates.iter().map(locate)),
            _ => {}
        }
    }
    for Entry { verdict, unsearched, .. } in entries {
        if let NumberMatch::Missing { nearest } = verdict {
            nearest.take_if(|other| !unsearched.is_empty() || stated.contains(&locate(other)));
        }
    }
}

impl Check {
    pub fn new(text: &str, cited: &Cited) -> Self {
        let pins = Pin::list(text);
        let Extracted { measurements, times } = extract(text, &pins);
        let (typed, trusted) =
            cited.indexes.iter().cloned().partition(|index| index.typed == Typed::All);
        let quotes = Quotes::find(text, cited);
        let sources = Sources { cited, trusted, typed, pins: &pins, quotes };
        let affordable = count_affordable(&cited.indexes);
        let mut entries: Vec<Entry> = Vec::new();
        for measurement in measurements {
            let is_searched = entries.len() < affordable;
            let verdict = if is_searched {
                sources.judge(&measurement)
            } else {
                NumberMatch::Missing { nearest: None }
            };
            let partial = cited.indexes.iter().filter(|index| !index.is_complete || !is_searched);
            let mut unsearched: Vec<_> = partial.map(|index| index.evidence).collect();
            unsearched.extend(&cited.unreadable);
            entries.push(Entry { measurement, verdict, unsearched });
        }
        for position in 0..entries.len().min(affordable) {
            if let Some(verdict) = reworded::find(&entries, position, &sources)
                && let Some(entry) = entries.get_mut(position)
            {
                entry.verdict = verdict;
            }
        }
        derive::derive_missing(&mut entries, &times, &sources.trusted);
        derive::contradict_shares(text, &mut entries);
        withdraw_contradictions(&mut entries);
        Self { text: Arc::new(Quotable::new(text)), entries: Arc::new(entries) }
    }

    /// Whether every number is confirmed.
    pub fn is_conclusive(&self) -> bool {
        self.entries.iter().all(|entry| entry.is_confirmed() || !entry.is_listed())
    }

    /// Takes the results of a wider check of the same text, except where this one confirmed a
    /// number: more evidence makes any match likelier to be chance. If both miss a number, the
    /// cited evidence itself decides whether it is contradicted.
    #[must_use]
    pub fn extend(self, wider: Self) -> Self {
        let choose = |(own, wider): (Entry, Entry)| {
            let is_absent = own.is_missing() && wider.is_missing() && wider.unsearched.is_empty();
            if own.is_confirmed() || is_absent { own } else { wider }
        };
        let [own, wider] = [self.entries, wider.entries].map(Arc::unwrap_or_clone);
        let entries = own.into_iter().zip(wider).map(choose).collect();
        Self { text: self.text, entries: Arc::new(entries) }
    }

    /// Like [`Self::into_traced`], without the reasons.
    pub fn into_numbers(self) -> Vec<CheckedNumber> {
        self.into_traced().into_iter().map(|traced| traced.number).collect()
    }

    pub fn into_traced(self) -> Vec<TracedNumber> {
        let entries = Arc::unwrap_or_clone(self.entries);
        entries.into_iter().filter(Entry::is_listed).map(Entry::into_number).collect()
    }
}
