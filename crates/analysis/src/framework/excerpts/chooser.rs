//! Chooses the rows of a result that a claim is about, in one pass and in bounded memory.
//!
//! A row is *relevant* if the terms that it holds weigh enough not to be chance. Relevant rows are
//! ranked by those weights, each reduced by how many rows hold the term. The best is taken, then the
//! one that adds most to it, and so on while a row adds enough.
//!
//! For example, the claim is `homeware had 262 errors and outdoor 178`, and each row of a table has a
//! tenant and a count. `homeware 262` weighs 3, and `outdoor 178` adds 3. A row `toybox 2` holds
//! nothing, and would never be chosen.

use crate::framework::excerpts::terms::{ClaimTerms, MAX_TERMS, TermSet};
use std::collections::BTreeMap;

/// Rows that hold the same terms are one candidate. Beyond this many, the lighter half is dropped.
const MAX_CANDIDATES: usize = 2_000;
/// For a claim of up to this many words, one shared word makes a row relevant.
const SHORT_CLAIM_WORDS: usize = 2;
/// A claim with more words than this shares two with almost any line, so a row needs a higher
/// weight.
const LONG_CLAIM_WORDS: usize = 15;
/// Among more rows, some row has any given number by chance, so it also needs a word.
const MAX_ROWS_FOR_BARE_NUMBERS: u32 = 50;
/// A long word counts twice if at most one row in this many has it.
const ROWS_PER_RARE_WORD: u32 = 20;
/// What is left of the weight of a term that every row holds.
const COMMON_TERM_SHARE: f64 = 0.2;
/// A further row must add two words or a number of three digits.
const MIN_ADDED_WEIGHT: f64 = 2.0;
/// It must also add this share of the best row, beside which it would otherwise be noise.
const MIN_ADDED_SHARE: f64 = 0.3;

/// How many rows of a result hold each term.
struct Rarity<'a> {
    terms: &'a ClaimTerms,
    rows: u32,
    holders: [u32; MAX_TERMS],
    min_weight: f64,
}

impl<'a> Rarity<'a> {
    pub fn new(terms: &'a ClaimTerms) -> Self {
        let min_weight = match terms.count_words() {
            ..=SHORT_CLAIM_WORDS => 1.0,
            words if words <= LONG_CLAIM_WORDS => 2.0,
            _ => 3.0,
        };
        Self { terms, rows: 0, holders: [0; MAX_TERMS], min_weight }
    }

    pub fn add(&mut self, held: TermSet) {
        self.rows = self.rows.saturating_add(1);
        for position in held.positions() {
            if let Some(count) = self.holders.get_mut(position) {
                *count = count.saturating_add(1);
            }
        }
    }

    fn count_holders(&self, position: usize) -> u32 {
        self.holders.get(position).map_or(1, |count| (*count).max(1))
    }

    pub fn weigh(&self, held: TermSet) -> f64 {
        let rows = f64::from(self.rows.max(1)) + 1.0;
        let weigh_term = |position: usize| {
            let rarity = (rows / f64::from(self.count_holders(position))).ln() / rows.ln();
            let share = COMMON_TERM_SHARE + (1.0 - COMMON_TERM_SHARE) * rarity;
            self.terms.weight_at(position) * share
        };
        held.positions().map(weigh_term).sum()
    }

    pub fn is_relevant(&self, held: TermSet) -> bool {
        let is_rare_word = |position: usize| {
            self.terms.is_long_word(position)
                && self.count_holders(position) <= self.rows / ROWS_PER_RARE_WORD
        };
        let bonus = if held.positions().any(is_rare_word) { 1.0 } else { 0.0 };
        self.terms.weigh(held) + bonus >= self.min_weight
            && (self.rows <= MAX_ROWS_FOR_BARE_NUMBERS || self.terms.has_text(held))
    }
}

struct Candidate<T> {
    row: T,
    /// The lowest wins a tie.
    order: i64,
}

pub(super) struct Chooser<'a, T> {
    rarity: Rarity<'a>,
    candidates: BTreeMap<TermSet, Candidate<T>>,
}

impl<'a, T> Chooser<'a, T> {
    pub fn new(terms: &'a ClaimTerms) -> Self {
        Self { rarity: Rarity::new(terms), candidates: BTreeMap::new() }
    }

    /// Of rows that hold the same terms, the first with the lowest `order` is kept.
    pub fn add(&mut self, held: TermSet, order: i64, row: T) {
        self.rarity.add(held);
        if held.is_empty() || self.candidates.get(&held).is_some_and(|known| known.order <= order) {
            return;
        }
        self.candidates.insert(held, Candidate { row, order });
        if self.candidates.len() > MAX_CANDIDATES {
            self.drop_lighter_half();
        }
    }

    fn drop_lighter_half(&mut self) {
        let weigh = |held: &TermSet| (self.rarity.weigh(*held), *held);
        let mut weights: Vec<(f64, TermSet)> = self.candidates.keys().map(weigh).collect();
        weights.sort_by(|left, right| left.0.total_cmp(&right.0));
        for (_, held) in weights.iter().take(MAX_CANDIDATES / 2) {
            self.candidates.remove(held);
        }
    }

    /// The best comes first.
    pub fn choose(self, limit: usize) -> Vec<T> {
        let Self { rarity, mut candidates } = self;
        candidates.retain(|held, _| rarity.is_relevant(*held));
        let mut chosen = Vec::new();
        let mut covered = TermSet::default();
        let mut best_gain = 0.0_f64;
        while chosen.len() < limit {
            let gains = candidates.iter().map(|(held, candidate)| {
                (rarity.weigh(held.without(covered)), candidate.order, *held)
            });
            let best = gains.max_by(|a, b| a.0.total_cmp(&b.0).then(b.1.cmp(&a.1)));
            let Some((gain, _, held)) = best else { break };
            let adds_enough = rarity.terms.weigh(held.without(covered)) >= MIN_ADDED_WEIGHT
                && gain >= best_gain * MIN_ADDED_SHARE;
            if !chosen.is_empty() && !adds_enough {
                break;
            }
            best_gain = best_gain.max(gain);
            covered |= held;
            chosen.extend(candidates.remove(&held).map(|candidate| candidate.row));
        }
        chosen
    }
}

impl ClaimTerms {
    /// The positions of the rows that the claim is about, the best first. Each adds something to
    /// those before it.
    pub fn choose_rows(&self, rows: &[String], limit: usize) -> Vec<usize> {
        choose_positions(self, rows.iter().map(|row| self.find(row)), limit)
    }
}

pub(super) fn choose_positions(
    terms: &ClaimTerms,
    rows: impl Iterator<Item = TermSet>,
    limit: usize,
) -> Vec<usize> {
    let mut chooser = Chooser::new(terms);
    for (order, (position, held)) in (0..).zip(rows.enumerate()) {
        chooser.add(held, order, position);
    }
    chooser.choose(limit)
}
