//! What a sentence says about one of its numbers: what it belongs to, and whether it is a peak, a
//! mean or a bound.
//!
//! The rules look up English words in the number's own clause. For example, in `web-1 peaked at 95
//! ms, while the others stayed under 20 ms`, the first number has the words up to the comma, and
//! the role of the highest value. The second is an upper bound. `stayed` makes that a claim about
//! the highest value too, and `others` says that it is not about `web-1`.

mod bounds;
mod clauses;
mod intervals;
mod roles;

pub(crate) use clauses::{cut_last_clause, is_one_clause};

use super::words::{HIGHEST, LOWEST, MEAN, MEDIAN, Numerals, visit_words};
use bounds::{AT_LEAST, read_bound};
use clauses::{Clause, find_own_end, find_own_start, split};
use intervals::is_time_apart;
use roles::{has_superlative, read_role};

/// Stands for each of the sentence's measurements, so that they are not taken for names.
pub(crate) const PLACEHOLDER: char = '\u{1}';
/// Each word is one bit of a mask.
const MAX_WORDS: usize = 64;
/// These limit a claim to a part of the evidence, without saying which part.
const QUALIFIERS: [&str; 13] = [
    "after",
    "afterwards",
    "again",
    "baseline",
    "before",
    "during",
    "earlier",
    "first",
    "later",
    "normally",
    "since",
    "until",
    "when",
];
/// These may stand between a number and the word that describes it.
const FILLERS: [&str; 8] = ["a", "about", "an", "around", "its", "roughly", "the", "~"];
/// These name a value that someone chose, which is no measurement.
const GOAL_WORDS: [&str; 4] = ["budget", "sla", "slo", "target"];
/// A new noun phrase starts after one of these.
const PHRASE_BORDERS: [&str; 9] = ["a", "an", "at", "by", "its", "our", "the", "their", "with"];

/// With one of these, a number may belong to something else than its clause names.
const CONTRASTS: [&str; 22] = [
    "across",
    "all",
    "altogether",
    "another",
    "besides",
    "between",
    "both",
    "combined",
    "each",
    "elsewhere",
    "every",
    "except",
    "excluding",
    "not",
    "other",
    "others",
    "overall",
    "respectively",
    "rest",
    "together",
    "unlike",
    "without",
];

/// With one of these, a number is probably calculated from the values that its clause names.
const RELATIVE_WORDS: [&str; 16] = [
    "added",
    "another",
    "each",
    "every",
    "except",
    "excluding",
    "extra",
    "factor",
    "gained",
    "gap",
    "not",
    "other",
    "others",
    "remaining",
    "rest",
    "too",
];

/// The words for a rise, a sum and a fall, in the [normal form](super::words).
pub const RISES: [&str; 7] = ["climb", "grew", "increas", "jump", "ris", "ros", "up"];
pub const SUM_WORDS: [&str; 5] = ["altogeth", "combin", "sum", "togeth", "total"];
pub const FALLS: [&str; 7] = ["decreas", "down", "drop", "dropp", "fall", "fell", "shrank"];

/// What a number is said to be among several values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Mean,
    Median,
    Highest,
    Lowest,
}

impl Role {
    pub const ALL: [Self; 4] = [Self::Mean, Self::Median, Self::Highest, Self::Lowest];

    pub fn is_average(self) -> bool {
        matches!(self, Self::Mean | Self::Median)
    }

    /// The word by which the name of a value can state this role.
    pub fn word(self) -> &'static str {
        match self {
            Self::Mean => MEAN,
            Self::Median => MEDIAN,
            Self::Highest => HIGHEST,
            Self::Lowest => LOWEST,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bound {
    /// Whether the true value is above the number.
    pub is_lower: bool,
    pub is_inclusive: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Wording {
    /// The distinct words of the sentence. Those of the number's own clause come first.
    pub words: Vec<String>,
    /// How many of `words` are in its own clause.
    pub own_words: usize,
    /// A bit for each of the `words` between the nearest clause breaks.
    pub clause_words: u64,
    /// A bit for each of the `words` that say what the number counts, as in `48 slow requests`.
    pub counted_words: u64,
    /// Where to look for its subject, in order and in lower case: the words around it, its own
    /// clause, and then the earlier ones.
    pub clauses: Vec<String>,
    pub role: Option<Role>,
    /// Whether the role describes values over time, as in `peaked at` and `averaged`.
    /// `mean latency` may instead be the name of a series.
    pub is_role_strict: bool,
    /// Whether a word such as `highest` or `slowest` gives the role.
    pub is_superlative: bool,
    pub bound: Option<Bound>,
    /// Whether the claim may be about only a part of the evidence.
    pub is_qualified: bool,
    /// Whether things are counted, as in `48 requests`.
    pub is_count: bool,
    /// Whether it says how far apart two events are, as in `errors began 40 s after the deploy`.
    pub is_time_apart: bool,
    /// Whether it is a value to aim for, as in `a target of 200 ms`.
    pub is_goal: bool,
    /// Whether its clause speaks of more than it names, as in `unlike web-1, the others had 12`.
    pub has_contrast: bool,
    /// The words next to it, in lower case.
    pub word_before: String,
    pub word_after: String,
}

impl Wording {
    /// `before` and `after` are the rest of the sentence, with a `PLACEHOLDER` for each number.
    pub fn read(before: &str, after: &str) -> Self {
        let (own_before, own_after) = (find_own_start(before), find_own_end(after));
        let mut words = Vec::new();
        add_words(&mut words, [own_before, own_after]);
        let own_words = words.len();
        add_words(&mut words, [before, after]);

        let (lead, trail) = (own_before.to_lowercase(), own_after.to_lowercase());
        let clause = Clause::cut(&lead, &trail);
        let mut clauses =
            vec![format!("{} {}", clause.lead_text, clause.trail_text), format!("{lead} {trail}")];
        clauses.extend(before.rsplit(PLACEHOLDER).map(str::to_lowercase));
        let word_before = clause.lead.last().copied().unwrap_or_default();
        let word_after = clause.trail.first().copied().unwrap_or_default();
        let bound = if after.starts_with('+') {
            Some(AT_LEAST)
        } else {
            read_bound(&clause.lead, &clause.trail)
        };
        let role = read_role(&lead, &clause, bound);
        // Up to two words may describe the noun, as in `48 slow GET requests`.
        let noun = clause.trail.iter().take(3).position(is_plural).filter(|_| word_after != "of");
        let counted = noun.and_then(|noun| clause.trail.get(..=noun)).unwrap_or_default();
        Self {
            clause_words: mask_words(&words, &[clause.lead_text, clause.trail_text]),
            counted_words: mask_words(&words, counted),
            words,
            own_words,
            clauses,
            role: role.map(|stated| stated.role),
            is_role_strict: role.is_some_and(|stated| stated.is_strict),
            is_superlative: bound.is_none() && has_superlative(&clause.lead),
            bound,
            is_qualified: has_qualifier(&lead) || has_qualifier(&trail),
            // An adjective may precede the noun, as in `48 slow requests`.
            is_count: word_after == "of" || clause.trail.iter().take(2).any(is_plural),
            is_time_apart: is_time_apart(&clause.lead, &clause.trail),
            is_goal: is_goal(&clause.lead),
            has_contrast: has_contrast(&lead) || has_contrast(&trail),
            word_before: word_before.to_owned(),
            word_after: word_after.to_owned(),
        }
    }

    /// The role, if the number is said to be that very value, and not a bound on it.
    pub fn exact_role(&self) -> Option<Role> {
        if self.bound.is_some() { None } else { self.role }
    }

    pub fn list_own_words(&self) -> &[String] {
        self.words.get(..self.own_words).unwrap_or_default()
    }

    /// Whether its own clause has one of `words`, which must be in the normal form.
    pub fn says(&self, words: &[&str]) -> bool {
        self.list_own_words().iter().any(|word| words.contains(&word.as_str()))
    }

    /// Whether it compares two values, as in `40 ms slower` and `a difference of 12`.
    pub fn is_comparison(&self) -> bool {
        let comparatives =
            ["faster", "fewer", "higher", "less", "longer", "lower", "more", "slower"];
        comparatives.contains(&&*self.word_after)
            || (self.word_before == "of" && (self.says(&RISES) || self.says(&FALLS)))
            || self.says(&["differenc"])
    }

    /// Whether it is the size of a change, as in `rose by 40 ms`.
    pub fn is_change(&self) -> bool {
        self.word_before == "by" && (self.says(&RISES) || self.says(&FALLS))
    }

    /// The words whose bits a mask has.
    pub fn select(&self, mask: u64) -> impl Iterator<Item = &str> {
        let chosen = self.words.iter().enumerate().filter(move |(bit, _)| (mask >> bit) & 1 == 1);
        chosen.map(|(_, word)| word.as_str())
    }

    /// Whether it may be relative to something else: a change, a rest, or an amount for each part.
    pub fn may_be_relative(&self) -> bool {
        let names_change = self.says(&RISES) || self.says(&FALLS);
        let words = self.clauses.first().map(|clause| split(clause)).unwrap_or_default();
        self.is_comparison()
            || self.is_time_apart
            || (names_change && !words.iter().any(is_in(&["at", "to"])))
            || self.word_before == "by"
            || (self.bound.is_none()
                && !self.is_role_strict
                && words.iter().any(is_in(&["above", "below", "than"])))
            || (words.contains(&"per") && !words.contains(&"second"))
            || words.iter().any(is_in(&RELATIVE_WORDS))
    }

    /// Whether a duration would be the length of an event, as in `for 4 min` and `a 4 min outage`.
    pub fn is_length(&self) -> bool {
        matches!(
            &*self.word_before,
            "after" | "by" | "for" | "in" | "last" | "lasted" | "over" | "past" | "within"
        ) || (self.word_before == "about" && self.mentions(&["last", "within"]))
            || matches!(&*self.word_after, "outage" | "window" | "gap")
    }

    /// Whether the whole sentence has one of `words`, which must be in the normal form.
    pub fn mentions(&self, words: &[&str]) -> bool {
        self.words.iter().any(|word| words.contains(&word.as_str()))
    }
}

/// Adds the normal forms that `words` lacks.
fn add_words(words: &mut Vec<String>, texts: [&str; 2]) {
    for text in texts {
        visit_words(text, Numerals::Keep, &mut |word| {
            if words.len() < MAX_WORDS && words.iter().all(|known| known != word) {
                words.push(word.to_owned());
            }
        });
    }
}

/// A bit for each of `words` that the texts have.
fn mask_words(words: &[String], texts: &[&str]) -> u64 {
    let mut mask = 0;
    visit_words(&texts.join(" "), Numerals::Keep, &mut |word| {
        mask |= words.iter().position(|known| known == word).map_or(0, |bit| 1 << bit);
    });
    mask
}

/// Whether the noun phrase before `of` names a goal. `a target latency of` does, and
/// `missed the SLO with a latency of` does not.
fn is_goal(lead: &[&str]) -> bool {
    let [earlier @ .., "of"] = lead else { return false };
    let phrase = earlier.iter().rev().copied().take_while(|word| !PHRASE_BORDERS.contains(word));
    let mut parts = phrase.flat_map(|word| word.split('-'));
    parts.any(|part| GOAL_WORDS.contains(&part.trim_end_matches('s')))
}

/// `text` must be in lower case.
pub(crate) fn has_qualifier(text: &str) -> bool {
    split(text).iter().any(is_in(&QUALIFIERS))
}

fn has_contrast(text: &str) -> bool {
    // `12% of all errors` is still about what its clause names.
    split(&text.replace("of all ", "of ")).iter().any(is_in(&CONTRASTS))
}

fn is_in(words: &'static [&'static str]) -> impl Fn(&&str) -> bool {
    move |word| words.contains(word)
}

fn is_plural(word: &&str) -> bool {
    word.len() > 3 && word.ends_with('s') && !word.ends_with("ss")
}
