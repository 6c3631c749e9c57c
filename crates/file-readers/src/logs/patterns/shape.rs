//! The entries that have the same level, constant words, code and stack trace.

use super::stack_trace::{self, Signature};
use super::stats::Stats;
use super::words::Words;
use crate::logs::level::Level;
use evidence::logs::stack_trace::RootCause;

/// Keys are polynomials in this base, so that leaving out any one word takes constant time.
const BASE: u64 = 0x9e37_79b9_7f4a_7c15;

#[derive(Clone, Debug, Default)]
pub(super) struct Shape {
    /// See [`seed`].
    pub seed: u64,
    pub level: Option<Level>,
    /// The first entry, with its header.
    pub example: String,
    pub header_length: usize,
    /// The words of [`Self::message`].
    pub words: Words,
    pub trace: Signature,
    /// The code of the exception or of a field. It may be empty.
    pub code: String,
    pub stats: Stats,
}

impl Shape {
    pub fn message(&self) -> &str {
        self.example.get(self.header_length..).unwrap_or_default()
    }

    pub fn key(&self) -> u64 {
        key(self.seed, &self.words)
    }

    pub(crate) fn key_without_code(&self) -> u64 {
        self.key().wrapping_sub(hash_code(&self.code))
    }
}

/// The part of a key that does not depend on the words.
pub(super) fn seed(level: Option<Level>, cause: &RootCause<'_>) -> u64 {
    crate::logs::bytes::mix(level.map_or(1, |level| level as u64 + 2)) ^ stack_trace::hash(cause)
}

/// What a code adds to the seed.
pub(super) fn hash_code(code: &str) -> u64 {
    // Mixing again keeps it apart from the same code as the first word.
    if code.is_empty() {
        0
    } else {
        crate::logs::bytes::mix(crate::logs::bytes::hash(code.as_bytes()))
    }
}

pub(super) fn key(seed: u64, words: &Words) -> u64 {
    seed.wrapping_add(sum(words, 0))
}

/// Shapes that differ only in the word at one position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Family {
    /// The key of a member without that word.
    pub key: u64,
    pub position: usize,
}

/// The family for each word.
pub(super) fn list_families(seed: u64, words: &Words) -> impl Iterator<Item = Family> {
    let (mut key, mut power) = (seed.wrapping_add(sum(words, 1)), 1_u64);
    words.list.iter().enumerate().map(move |(position, word)| {
        let family = Family { key, position };
        let next = words.list.get(position + 1).map_or(0, |next| next.hash);
        key = key.wrapping_add(word.hash.wrapping_sub(next).wrapping_mul(power));
        power = power.wrapping_mul(BASE);
        family
    })
}

fn sum(words: &Words, skipped: usize) -> u64 {
    let words = words.list.iter().skip(skipped).rev();
    words.fold(0, |sum: u64, word| sum.wrapping_mul(BASE).wrapping_add(word.hash))
}
