//! Confirms a number that a text takes from a draft or a cited finding into a sentence of its own.
//!
//! A short number alone could match by chance, so something else must match with it: its label, or
//! the other number of `9 of 12`. For example, a draft says `broker 2 leads 9 of the 12 partitions`.
//! That confirms both numbers of `The commit put 9 of its 12 leaders on broker 2`, and neither of
//! `broker 2 leads 8 of 12` or of `broker 1 leads 9 of 12`.

use super::quote::confirm_by_draft;
use super::{Entry, NumberMatch, Sources};
use claims::measurement::{Measurement, extract};
use claims::names::is_in_token;
use ledger::id::AnyId;
use service_types::analyses::Draft;
use std::collections::BTreeSet;

/// The verdict of the original that the unconfirmed number at `position` repeats.
pub(super) fn find(
    entries: &[Entry],
    position: usize,
    sources: &Sources<'_>,
) -> Option<NumberMatch> {
    let Entry { measurement: wanted, verdict, .. } = entries.get(position)?;
    if wanted.is_optional
        || matches!(verdict, NumberMatch::Confirmed { .. } | NumberMatch::Reported(_))
    {
        return None;
    }
    let fraction = Fraction::find(entries, position);
    let find_in = |originals: &[Entry]| {
        originals.iter().enumerate().find_map(|(place, original)| {
            let has_partner = |own: Fraction<'_>| {
                Fraction::find(originals, place).is_some_and(|other| own.repeats(other))
            };
            let is_repeated = original.is_confirmed()
                && claims_no_more(wanted, &original.measurement)
                && (has_label(wanted, &original.measurement) || fraction.is_some_and(has_partner));
            is_repeated.then(|| original.verdict.clone())
        })
    };
    let drafts = sources.trusted.iter().flat_map(|index| &index.drafts);
    let mut drafts = drafts.filter(|draft| draft.text.contains(&wanted.text));
    let verdict = (sources.cited.findings.iter())
        .find_map(|finding| find_in(&finding.entries))
        .or_else(|| drafts.find_map(|draft| find_in(&read_draft(draft))))?;
    (!sources.search(wanted).is_misattributed()).then_some(verdict)
}

fn read_draft(draft: &Draft) -> Vec<Entry> {
    let to_entry = |measurement: Measurement| Entry {
        verdict: confirm_by_draft(&measurement, draft),
        measurement,
        unsearched: Vec::new(),
    };
    extract(&draft.text, &[]).measurements.into_iter().map(to_entry).collect()
}

/// Whether it is the same number, and the text adds no role, bound or time to it.
fn claims_no_more(wanted: &Measurement, original: &Measurement) -> bool {
    let original_secs = original.clocks.first().map(|clock| clock.secs);
    wanted.text == original.text
        && wanted.wording.bound == original.wording.bound
        && wanted.wording.role.is_none_or(|role| original.wording.role == Some(role))
        && wanted.stated_time.is_none_or(|time| original_secs == Some(time.clock.secs))
}

/// Whether the original is the only number of a sentence such as `Even share 3`, and the clause of
/// the text has all the words of that sentence.
fn has_label(wanted: &Measurement, original: &Measurement) -> bool {
    let (wording, label) = (&wanted.wording, &original.wording.words);
    let is_in_clause =
        |word: &String| wording.select(wording.clause_words).any(|own| own == word.as_str());
    original.other_numbers == 0 && !label.is_empty() && label.iter().all(is_in_clause)
}

/// The two numbers of `9 of 12` or `9 out of its 12`.
#[derive(Clone, Copy)]
struct Fraction<'a> {
    part: &'a Measurement,
    whole: &'a Measurement,
}

impl<'a> Fraction<'a> {
    /// The fraction to which the number at `position` belongs.
    fn find(entries: &'a [Entry], position: usize) -> Option<Self> {
        [position.saturating_sub(1), position].into_iter().find_map(|start| {
            let [part, whole, ..] = entries.get(start..)? else { return None };
            let (part, whole) = (&part.measurement, &whole.measurement);
            let is_fraction = part.sentence == whole.sentence
                && matches!(part.wording.word_after.as_str(), "of" | "out");
            is_fraction.then_some(Self { part, whole })
        })
    }

    /// Whether it has the numbers of the original, and names no other broker or host.
    fn repeats(self, original: Fraction<'_>) -> bool {
        self.part.text == original.part.text
            && self.whole.text == original.whole.text
            && self.list_numbered_names().is_subset(&original.list_numbered_names())
    }

    /// The numbers of names such as `broker 2` and `web-2` in the words around it.
    fn list_numbered_names(self) -> BTreeSet<u64> {
        let clauses = self.part.wording.clauses.iter().chain(&self.whole.wording.clauses);
        let tokens = clauses.flat_map(|clause| clause.split(|letter| !is_in_token(letter)));
        tokens
            .map(|token| token.trim_end_matches('.'))
            .filter(|token| token.to_uppercase().parse::<AnyId>().is_err())
            .filter_map(|token| token.rsplit('-').next()?.parse().ok())
            .collect()
    }
}
