//! The names of series, rows and fields, each stored once with its words.
//!
//! A sentence is compared with all names at once, which gives a [`WordMask`] for each. For example,
//! with the words `heap`, `web2` and `web`, the name `heap{pod="web-2"}` has all three bits, and
//! `heap{pod="web-1"}` lacks the second. Rating a value then takes only operations on bits.

use crate::checked_numbers::subject::Subject;
use claims::words::{MAX_DIGITS_IN_LINE_WORD, MEDIAN, Numerals, visit_words};
use memchr::memmem::Finder;
use std::collections::HashMap;

/// These six bound the memory for a log in which every line is different.
const MAX_NAMES: usize = 50_000;
const MAX_WORDS: usize = 30_000;
const MAX_WORDS_PER_NAME: usize = 64;
const MAX_NAME_BYTES: usize = 300;
const MAX_SUBJECTS: usize = 5_000;
const MAX_SUBJECTS_PER_NAME: usize = 16;
/// Enough for the fixed text of a log's messages. Further pieces are read each time.
const MAX_CACHED_PIECES: usize = 10_000;
/// Metric names often join words, as in `requestqueuetimems`, so a word this long is searched for
/// parts.
const MIN_COMPOUND_BYTES: usize = 10;
/// A shorter word is too often inside a compound by chance.
const MIN_PART_BYTES: usize = 4;

/// Has a bit for each word of a sentence, in the order of `Wording::words`.
pub(in crate::checked_numbers) type WordMask = u64;

/// How a name compares with the numbered words of a sentence. Each mask has a bit for each of their
/// stems, such as `db` in `db3` or `p` in `p99`.
#[derive(Clone, Copy, Default)]
pub(in crate::checked_numbers) struct Stems {
    /// The stems that the name has with a number of the sentence.
    same: u64,
    /// Those that it has with any number.
    any: u64,
}

impl Stems {
    pub fn merge(self, other: Self) -> Self {
        Self { same: self.same | other.same, any: self.any | other.any }
    }

    /// Whether it has a stem only with another number than the sentence gives it.
    pub(crate) fn is_renumbered(self) -> bool {
        self.any & !self.same != 0
    }

    /// Leaves out the stems that `other` has.
    pub fn without(self, other: Self) -> Self {
        Self { same: self.same & !other.any, any: self.any & !other.any }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::checked_numbers) struct NameId(u32);

impl NameId {
    pub(crate) const EMPTY: Self = Self(0);

    pub fn position(self) -> usize {
        self.0 as usize
    }
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Name {
    /// Empty for the words of a line.
    text: Box<str>,
    /// IDs from the vocabulary.
    words: Box<[u32]>,
    /// Positions in [`Names::subjects`].
    subjects: Box<[usize]>,
}

pub(in crate::checked_numbers) struct Names {
    names: Vec<Name>,
    /// The ID of each word. They count from 0.
    vocabulary: HashMap<Box<str>, u32>,
    pub subjects: Vec<Subject>,
}

impl Names {
    pub fn text(&self, id: NameId) -> &str {
        self.names.get(id.position()).map_or("", |name| &name.text)
    }

    pub fn list_ids(&self) -> impl Iterator<Item = NameId> + use<> {
        (0..).map(NameId).take(self.names.len())
    }

    /// For each name, which of `words` it has, whole or as a part of a compound.
    pub fn match_words(&self, words: &[String]) -> Vec<WordMask> {
        let mut word_masks: Vec<WordMask> = vec![0; self.vocabulary.len()];
        let mut mark = |id: u32, bit: usize| {
            if let Some(mask) = word_masks.get_mut(id as usize) {
                *mask |= 1 << bit;
            }
        };
        let compounds: Vec<_> =
            self.vocabulary.iter().filter(|(word, _)| word.len() >= MIN_COMPOUND_BYTES).collect();
        for (bit, word) in words.iter().enumerate() {
            if let Some(id) = self.vocabulary.get(word.as_str()) {
                mark(*id, bit);
            }
            if word.len() >= MIN_PART_BYTES && word.chars().all(char::is_alphabetic) {
                let part = Finder::new(word);
                for (compound, id) in &compounds {
                    if part.find(compound.as_bytes()).is_some() {
                        mark(**id, bit);
                    }
                }
            }
        }
        let combine = |name: &Name| {
            let masks = name.words.iter().filter_map(|id| word_masks.get(*id as usize));
            masks.fold(0, |all, mask| all | mask)
        };
        self.names.iter().map(combine).collect()
    }

    /// For each name, how it compares with the numbered ones among `words`. Empty if there are
    /// none.
    pub(crate) fn match_stems(&self, words: &[String]) -> Vec<Stems> {
        let stems: Vec<&str> = words.iter().filter_map(|word| find_stem(word)).collect();
        if stems.is_empty() {
            return Vec::new();
        }
        let mut word_stems = vec![Stems::default(); self.vocabulary.len()];
        for (word, id) in &self.vocabulary {
            if let Some(stem) = find_stem(word)
                && let Some(bit) = stems.iter().position(|wanted| *wanted == stem)
                && let Some(slot) = word_stems.get_mut(*id as usize)
            {
                let is_same = words.iter().any(|wanted| **wanted == **word);
                *slot = Stems { same: u64::from(is_same) << bit, any: 1 << bit };
            }
        }
        let combine = |name: &Name| {
            let stems = name.words.iter().filter_map(|id| word_stems.get(*id as usize));
            stems.copied().fold(Stems::default(), Stems::merge)
        };
        self.names.iter().map(combine).collect()
    }

    pub fn has_word(&self, id: NameId, word: &str) -> bool {
        let found = self.names.get(id.position()).zip(self.vocabulary.get(word));
        found.is_some_and(|(name, word)| name.words.contains(word))
    }

    /// Whether `id` is a log line with all the words of `name`, as a caller's line names the
    /// service that it called.
    pub(crate) fn is_in_line(&self, id: NameId, name: &str) -> bool {
        let is_line = self.text(id).is_empty();
        // A line keeps no word with many digits, so it cannot tell such names apart.
        if !is_line || name.bytes().filter(u8::is_ascii_digit).count() > MAX_DIGITS_IN_LINE_WORD {
            return false;
        }
        let mut has_any = false;
        let mut has_all = true;
        visit_words(name, Numerals::Skip, &mut |word| {
            has_any = true;
            has_all &= self.has_word(id, word);
        });
        has_any && has_all
    }

    pub(crate) fn list_subjects(&self, id: NameId) -> impl Iterator<Item = &Subject> {
        let ids = self.names.get(id.position()).into_iter().flat_map(|name| name.subjects.iter());
        ids.filter_map(|id| self.subjects.get(*id))
    }

    pub fn size_bytes(&self) -> usize {
        let measure = |name: &Name| {
            size_of::<Name>()
                + name.text.len()
                + size_of_val(&*name.words)
                + size_of_val(&*name.subjects)
        };
        let words = self.vocabulary.keys().map(|word| size_of::<(Box<str>, u32)>() + word.len());
        let subjects =
            self.subjects.iter().map(|subject| size_of::<Subject>() + subject.name.len());
        self.names.iter().map(measure).chain(words).chain(subjects).sum()
    }
}

/// `db` for `db3`, and `None` for a word without a number. The median is the percentile `p50`.
fn find_stem(word: &str) -> Option<&str> {
    if word == MEDIAN {
        return Some("p");
    }
    let stem = word.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    if stem.is_empty() || stem == word { None } else { Some(stem) }
}

fn include_word(words: &mut Vec<u32>, id: u32) {
    if words.len() < MAX_WORDS_PER_NAME && !words.contains(&id) {
        words.push(id);
    }
}

/// Past its limits, new names are empty and new words are dropped. That only makes values harder to
/// tell apart.
pub(super) struct NamesBuilder {
    ids: HashMap<Name, NameId>,
    subjects: HashMap<Subject, usize>,
    vocabulary: HashMap<Box<str>, u32>,
    /// The words of the pieces of lines between spaces, because most pieces recur in many lines.
    pieces: HashMap<Box<[u8]>, Vec<u32>>,
}

impl NamesBuilder {
    pub fn new() -> Self {
        Self {
            ids: HashMap::from([(Name::default(), NameId::EMPTY)]),
            subjects: HashMap::new(),
            vocabulary: HashMap::new(),
            pieces: HashMap::new(),
        }
    }

    /// Adds a name with the subjects that its own labels state.
    pub fn add(&mut self, text: &str) -> NameId {
        self.add_about(text, Subject::find_labels(text))
    }

    pub(crate) fn add_about(
        &mut self,
        text: &str,
        subjects: impl Iterator<Item = Subject>,
    ) -> NameId {
        let mut words = Vec::new();
        self.add_words(text, Numerals::Keep, &mut words);
        let subjects = self.add_subjects(subjects);
        let (kept, _) = text.split_at(text.floor_char_boundary(MAX_NAME_BYTES));
        self.insert(Name { text: kept.into(), words: words.into(), subjects })
    }

    /// Lines with the same words and subjects share a name.
    pub fn add_line(&mut self, text: &str, subjects: impl Iterator<Item = Subject>) -> NameId {
        let mut words = Vec::with_capacity(MAX_WORDS_PER_NAME);
        // A piece without letters, such as a time, has no words.
        let may_be_letter = |byte: &u8| byte.is_ascii_alphabetic() || !byte.is_ascii();
        let pieces = text.as_bytes().split_inclusive(|byte| *byte == b' ');
        for piece in pieces.filter(|piece| piece.iter().any(may_be_letter)) {
            if let Some(known) = self.pieces.get(piece) {
                known.iter().for_each(|id| include_word(&mut words, *id));
                continue;
            }
            let piece = str::from_utf8(piece).unwrap_or_default();
            let found = self.add_words(piece, Numerals::Skip, &mut words);
            if words.len() == MAX_WORDS_PER_NAME {
                break;
            }
            let may_recur = piece.len() <= MAX_NAME_BYTES && !piece.starts_with(char::is_numeric);
            if may_recur && self.pieces.len() < MAX_CACHED_PIECES {
                self.pieces.insert(piece.as_bytes().into(), found);
            }
        }
        let subjects = self.add_subjects(subjects);
        self.insert(Name { text: Box::default(), words: words.into(), subjects })
    }

    fn add_subjects(&mut self, subjects: impl Iterator<Item = Subject>) -> Box<[usize]> {
        let add = |subject: Subject| match self.subjects.len() {
            next @ ..MAX_SUBJECTS => Some(*self.subjects.entry(subject).or_insert(next)),
            _ => self.subjects.get(&subject).copied(),
        };
        subjects.take(MAX_SUBJECTS_PER_NAME).filter_map(add).collect()
    }

    /// Adds to the `words` of a name until it is full. Returns the words of the text up to there.
    fn add_words(&mut self, text: &str, numerals: Numerals, words: &mut Vec<u32>) -> Vec<u32> {
        let mut found = Vec::new();
        visit_words(text, numerals, &mut |word| {
            if words.len() < MAX_WORDS_PER_NAME
                && let Some(id) = self.add_word(word)
            {
                include_word(words, id);
                include_word(&mut found, id);
            }
        });
        found
    }

    /// `None` for a new word if the vocabulary is full.
    fn add_word(&mut self, word: &str) -> Option<u32> {
        if let Some(id) = self.vocabulary.get(word) {
            return Some(*id);
        }
        if self.vocabulary.len() >= MAX_WORDS {
            return None;
        }
        let id = u32::try_from(self.vocabulary.len()).ok()?;
        self.vocabulary.insert(word.into(), id);
        Some(id)
    }

    fn insert(&mut self, name: Name) -> NameId {
        match u32::try_from(self.ids.len()) {
            Ok(next) if self.ids.len() < MAX_NAMES => *self.ids.entry(name).or_insert(NameId(next)),
            _ => self.ids.get(&name).copied().unwrap_or_default(),
        }
    }

    pub fn finish(self) -> Names {
        let mut names: Vec<_> = self.ids.into_iter().collect();
        names.sort_unstable_by_key(|(_, id)| *id);
        let names = names.into_iter().map(|(name, _)| name).collect();
        let mut subjects: Vec<_> = self.subjects.into_iter().collect();
        subjects.sort_unstable_by_key(|(_, id)| *id);
        let subjects = subjects.into_iter().map(|(subject, _)| subject).collect();
        Names { names, vocabulary: self.vocabulary, subjects }
    }
}
