//! The inverted index of one field in one shard, and its BM25 scores.

use std::borrow::Cow;
use std::collections::HashMap;

/// The defaults of BM25: how slowly repetitions stop counting, and how much a text's length counts.
const K1: f64 = 1.2;
const B: f64 = 0.75;

/// The score of each line of a shard, or `None` for a line that does not match.
pub type Scores = Vec<Option<f64>>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Occurrence {
    line: usize,
    position: usize,
}

#[derive(Default)]
pub struct Postings {
    /// The occurrences of each term, in order.
    terms: HashMap<Box<str>, Vec<Occurrence>>,
    /// The number of terms in each line.
    lengths: Vec<usize>,
}

impl Postings {
    pub fn add_line<'a>(&mut self, terms: impl IntoIterator<Item = Cow<'a, str>>) {
        let line = self.lengths.len();
        let mut length = 0;
        for term in terms {
            let occurrence = Occurrence { line, position: length };
            match self.terms.get_mut(term.as_ref()) {
                Some(occurrences) => occurrences.push(occurrence),
                None => drop(self.terms.insert(term.into(), vec![occurrence])),
            }
            length += 1;
        }
        self.lengths.push(length);
    }

    /// Gives the score 1 to each line with a term that `accepts` takes.
    pub fn select(&self, accepts: impl Fn(&str) -> bool) -> Scores {
        let mut scores = vec![None; self.lengths.len()];
        let accepted = self.terms.iter().filter(|(term, _)| accepts(term));
        for occurrence in accepted.flat_map(|(_, occurrences)| occurrences) {
            if let Some(score) = scores.get_mut(occurrence.line) {
                *score = Some(1.0);
            }
        }
        scores
    }

    /// Scores the lines in which the terms follow each other. A single term is a phrase too.
    pub(crate) fn score_phrase(&self, phrase: &[String]) -> Scores {
        let mut scores = vec![None; self.lengths.len()];
        let lists: Option<Vec<_>> =
            phrase.iter().map(|term| self.terms.get(term.as_str())).collect();
        let lists = lists.unwrap_or_default();
        let Some((first, later)) = lists.split_first() else { return scores };

        let lines = self.lengths.iter().filter(|length| **length > 0).count() as f64;
        let average_length = self.lengths.iter().sum::<usize>() as f64 / lines;
        let rarity: f64 = lists.iter().map(|list| weigh_rarity(list, lines)).sum();
        let starts_phrase = |start: &&Occurrence| {
            later.iter().zip(start.position + 1..).all(|(list, position)| {
                list.binary_search(&Occurrence { line: start.line, position }).is_ok()
            })
        };
        let matched: Vec<usize> =
            first.iter().filter(starts_phrase).map(|start| start.line).collect();
        for repeats in matched.chunk_by(|left, right| left == right) {
            let Some(&line) = repeats.first() else { continue };
            if let (Some(score), Some(length)) = (scores.get_mut(line), self.lengths.get(line)) {
                let frequency = repeats.len() as f64;
                let damping = K1 * (1.0 - B + B * round_length(*length) as f64 / average_length);
                *score = Some(rarity * (K1 + 1.0) * frequency / (frequency + damping));
            }
        }
        scores
    }
}

/// A term's inverse document frequency among the `lines` that have the field.
fn weigh_rarity(occurrences: &[Occurrence], lines: f64) -> f64 {
    let with_term = occurrences.chunk_by(|left, right| left.line == right.line).count() as f64;
    (1.0 + (lines - with_term + 0.5) / (with_term + 0.5)).ln()
}

/// Lucene stores a length in one byte, which keeps four significant bits of what exceeds 24.
fn round_length(length: usize) -> usize {
    let excess = length.saturating_sub(24);
    let dropped_bits = excess.checked_ilog2().unwrap_or(0).saturating_sub(3);
    length - excess % (1 << dropped_bits)
}
