//! Recognizes the passages of a text that repeat, word for word, what Inquest drafted about the
//! cited evidence or what a cited finding says.
//!
//! A passage starts where a sentence of the original does, and ends with one of its clauses. So a
//! number keeps the words that give it its meaning, and one that was edited is not in a passage.
//!
//! For example, the draft is `Callers wait 2.1 s for pricing, against 4 ms in the baseline.` A text
//! that keeps the words up to `pricing` has 2.1 s confirmed. One that says
//! `Callers wait 2.1 s for the cart` repeats no whole clause, so its number is searched like any
//! other.

use super::index::Typed;
use super::{Check, Cited, NumberMatch};
use crate::checked_numbers::describe_value;
use claims::measurement::{Measurement, split_sentences};
use regex::Regex;
use service_types::analyses::Draft;
use service_types::numbers::{NumberStatus, Origin};
use std::ops::Range;
use std::sync::{LazyLock, OnceLock};

/// Further repetitions of one sentence are not recognized, which bounds the work for a long text.
const MAX_REPEATS: usize = 8;
/// Fewer letters and digits, as in `331 hits`, do not say what they are about.
const MIN_SELF_CONTAINED_BYTES: usize = 16;

static CITATION: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r"\b[A-Z]{1,2}-\d+(?::\d+(?:-\d+)?)?").ok());

/// The passages of one text that repeat something.
pub(super) struct Quotes<'a> {
    drafts: Vec<DraftQuote<'a>>,
    findings: Vec<FindingQuote<'a>>,
}

struct DraftQuote<'a> {
    passage: Passage,
    draft: &'a Draft,
    /// Of the evidence that the draft is about.
    typed: Typed,
}

struct FindingQuote<'a> {
    passage: Passage,
    finding: &'a Check,
}

struct Passage {
    /// Its place in the text.
    place: Range<usize>,
    /// Where its sentence starts in the original.
    source_start: usize,
    /// Whether no words before or after it can change its meaning.
    is_self_contained: bool,
}

impl<'a> Quotes<'a> {
    pub fn find(text: &str, cited: &'a Cited) -> Self {
        let text = Skeleton::of(text);
        let mut quotes = Self { drafts: Vec::new(), findings: Vec::new() };
        let of_results = (cited.indexes.iter())
            .flat_map(|index| index.drafts.iter().map(move |draft| (draft, index.typed)));
        let of_actions = cited.verdicts.iter().map(|draft| (draft, Typed::Nothing));
        for (draft, typed) in of_results.chain(of_actions) {
            let passages = text.list_passages(&Quotable::new(&draft.text)).into_iter();
            quotes.drafts.extend(passages.map(|passage| DraftQuote { passage, draft, typed }));
        }
        for finding in &cited.findings {
            let passages = text.list_passages(&finding.text).into_iter();
            quotes.findings.extend(passages.map(|passage| FindingQuote { passage, finding }));
        }
        quotes
    }

    /// Confirms a number that Inquest wrote itself.
    pub(crate) fn find_in_drafts(
        &self,
        wanted: &Measurement,
        is_misattributed: impl Fn() -> bool,
    ) -> Option<NumberMatch> {
        if wanted.is_optional {
            return None;
        }
        let DraftQuote { draft, typed, .. } = self
            .drafts
            .iter()
            .find(|quote| quote.passage.vouches_for(wanted, &is_misattributed))?;
        Some(match typed {
            Typed::All => NumberMatch::Reported(locate_in_draft(wanted, draft)),
            Typed::Nothing | Typed::Query => confirm_by_draft(wanted, draft),
        })
    }

    /// The verdict of a number that was copied from a finding in which it is confirmed or missing.
    pub(crate) fn find_in_findings(
        &self,
        wanted: &Measurement,
        is_misattributed: impl Fn() -> bool,
    ) -> Option<NumberMatch> {
        let FindingQuote { passage, finding } = self
            .findings
            .iter()
            .find(|quote| quote.passage.vouches_for(wanted, &is_misattributed))?;
        // The finding may have the same number again with another meaning, so all must agree.
        let mut originals = finding.entries.iter().filter(|entry| {
            entry.measurement.quantity.start >= passage.source_start
                && entry.measurement.text == wanted.text
        });
        let first = originals.next()?;
        let is_agreed = if first.is_confirmed() {
            originals.all(|entry| entry.is_confirmed())
        } else {
            first.is_missing() && originals.next().is_none()
        };
        is_agreed.then(|| first.verdict.clone())
    }
}

fn locate_in_draft(wanted: &Measurement, draft: &Draft) -> Origin {
    let how = "Inquest's summary".to_owned();
    let origin = describe_value(wanted, draft.evidence, how, wanted.quantity.magnitude);
    Origin { line: draft.row, ..origin }
}

pub(super) fn confirm_by_draft(wanted: &Measurement, draft: &Draft) -> NumberMatch {
    let status = NumberStatus::Found { origin: locate_in_draft(wanted, draft) };
    NumberMatch::Confirmed { status, exact: wanted.quantity.magnitude }
}

impl Passage {
    /// Whether the number is in this passage, and means there what it does in the original.
    fn vouches_for(&self, wanted: &Measurement, is_misattributed: &impl Fn() -> bool) -> bool {
        let Measurement { quantity, text, wording, .. } = wanted;
        // A skeleton has no signs, so the number's own may lie just before the passage.
        let unsigned = text.trim_start_matches(['+', '-', '−']);
        if quantity.end - unsigned.len() < self.place.start || quantity.end > self.place.end {
            return false;
        }
        // The words around the passage may claim more than it does.
        let claims_more =
            wording.role.is_some() || wording.bound.is_some() || wanted.stated_time.is_some();
        self.is_self_contained || !(claims_more || is_misattributed())
    }
}

/// A text that others may repeat. It is divided into sentences once, when the first is compared.
pub(super) struct Quotable {
    text: String,
    sentences: OnceLock<Vec<Sentence>>,
}

struct Sentence {
    /// Its place in the whole text.
    start: usize,
    skeleton: Skeleton,
}

impl Quotable {
    pub fn new(text: &str) -> Self {
        Self { text: text.to_owned(), sentences: OnceLock::new() }
    }

    fn list_sentences(&self) -> &[Sentence] {
        self.sentences.get_or_init(|| {
            let (mut sentences, mut start) = (Vec::new(), 0);
            for sentence in split_sentences(&self.text) {
                sentences.push(Sentence { start, skeleton: Skeleton::of(sentence) });
                start += sentence.len();
            }
            sentences
        })
    }
}

/// The letters and digits of a text, without its spaces, markup and citations. It is the same for
/// Markdown and for the text that a browser shows.
#[derive(Default)]
struct Skeleton {
    letters: String,
    /// For each byte of `letters`, where its character is in the text.
    places: Vec<Range<usize>>,
    /// The positions in `letters` at which a clause ends, in order.
    clause_ends: Vec<usize>,
    /// Those of them that also end a statement: at a full stop, a colon or a semicolon.
    statement_ends: Vec<usize>,
}

impl Skeleton {
    fn of(text: &str) -> Self {
        let citations = CITATION.iter().flat_map(|pattern| pattern.find_iter(text));
        let mut citations = citations.map(|found| found.range()).peekable();
        let mut skeleton = Self { statement_ends: vec![0], ..Self::default() };
        let mut previous = ' ';
        for (at, letter) in text.char_indices() {
            while citations.next_if(|citation| citation.end <= at).is_some() {}
            if citations.peek().is_some_and(|citation| citation.contains(&at)) {
                continue;
            }
            let place = at..at + letter.len_utf8();
            let next = text.get(place.end..).and_then(|rest| rest.chars().next()).unwrap_or(' ');
            let is_between_digits = previous.is_ascii_digit() && next.is_ascii_digit();
            let length = skeleton.letters.len();
            if letter.is_alphanumeric() || "%×/<>".contains(letter) || is_between_digits {
                skeleton.letters.extend(letter.to_lowercase());
                skeleton.places.resize(skeleton.letters.len(), place);
            } else if letter == '\n' || (".!?:;".contains(letter) && next.is_whitespace()) {
                skeleton.clause_ends.push(length);
                skeleton.statement_ends.push(length);
            } else if letter == ',' || (letter == '(' && previous == ' ') {
                skeleton.clause_ends.push(length);
            }
            previous = letter;
        }
        skeleton.clause_ends.push(skeleton.letters.len());
        skeleton
    }

    /// The passages of this text that repeat the start of a sentence of `source`.
    fn list_passages(&self, source: &Quotable) -> Vec<Passage> {
        let mut passages = Vec::new();
        for Sentence { start: source_start, skeleton: original } in source.list_sentences() {
            let first_end = original.clause_ends.iter().find(|end| **end > 0);
            if let Some(first_clause) = first_end.and_then(|end| original.letters.get(..*end)) {
                for (start, _) in self.letters.match_indices(first_clause).take(MAX_REPEATS) {
                    passages.extend(self.follow(start, original, *source_start));
                }
            }
        }
        passages
    }

    /// The passage from `start`, with as many clauses of `original` as it repeats.
    fn follow(&self, start: usize, original: &Self, source_start: usize) -> Option<Passage> {
        let pairs = self.letters.get(start..)?.bytes().zip(original.letters.bytes());
        let shared = pairs.take_while(|(own, theirs)| own == theirs).count();
        let length = *original.clause_ends.iter().rfind(|end| **end <= shared)?;
        let first = self.places.get(start)?;
        let last = self.places.get(start + length - 1)?;
        let is_self_contained = length >= MIN_SELF_CONTAINED_BYTES
            && self.statement_ends.binary_search(&start).is_ok()
            && self.clause_ends.binary_search(&(start + length)).is_ok();
        Some(Passage { place: first.start..last.end, source_start, is_self_contained })
    }
}
