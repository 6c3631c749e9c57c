//! Decides whether a value measures what a sentence speaks of.
//!
//! The same service and unit are not enough. For example, the error share of `cart` says nothing
//! about `The flag of cart is at 100%`, and its number of threads nothing about `cart has 7 replicas`.

use crate::checked_numbers::search::candidate::Candidate;
use crate::checked_numbers::search::context::SearchContext;
use claims::unit::Unit;

/// Each list holds the words for one topic, in the normal form. A clause that mentions a topic can
/// only be about a value whose names mention that topic too. `5` is what remains of the pattern
/// `5..`.
const TOPICS: [&[&str]; 10] = [
    &["error", "fail", "failur", "5xx", "5", "500", "502", "503", "504"],
    &["availability", "succes", "succeed", "successful"],
    &["cpu", "cor"],
    &["memory", "mem", "heap", "rss"],
    &["disk", "filesystem", "fs"],
    &["gc", "garbag"],
    &["flag"],
    &["timeout", "deadlin"],
    &["limit", "quota", "capacity", "cap", "capp"],
    &["threshold", "slo", "target", "budget"],
];
/// These also mean the same, but are too common to rule a value out.
const SYNONYMS: [&[&str]; 4] = [
    &["warn", "warning"],
    &["latency", "duration", "took", "tak", "answer", "ms"],
    &["request", "call", "respons", "traffic"],
    &["lag", "messag", "behind", "backlog"],
];
/// A number after one of these is the level of something.
const LEVEL_WORDS: [&str; 4] = ["at", "hit", "near", "reached"];
/// What any search counts.
const MATCH_WORDS: [&str; 6] = ["entri", "hit", "lin", "log", "logg", "match"];
/// Most queries have these, so they name nothing.
const SYNTAX_WORDS: [&str; 7] = ["by", "count", "max", "over", "rat", "servic", "sum"];

/// `is_placed` says that the sentence also gives the value's time or role.
pub(super) fn is_same(context: &SearchContext<'_>, value: &Candidate<'_>, is_placed: bool) -> bool {
    let (wording, index) = (&context.wanted.wording, value.index);
    let names = [index.query, value.column.name, value.value.row];
    let has_any = |words: &[&str]| {
        words.iter().any(|word| names.iter().any(|name| index.names.has_word(*name, word)))
    };
    let shared: Vec<&str> =
        wording.select(value.own_words | context.own_mask(index.query)).collect();
    let is_known = |word: &str| {
        shared.contains(&word)
            || TOPICS.iter().chain(&SYNONYMS).any(|words| words.contains(&word) && has_any(words))
            || (value.column.unit == Unit::COUNT && MATCH_WORDS.contains(&word))
    };
    let is_topic = |word: &str| TOPICS.iter().any(|words| words.contains(&word));
    if wording.select(wording.clause_words).any(|word| is_topic(word) && !is_known(word)) {
        return false;
    }
    let unit = context.wanted.quantity.unit;
    if unit == Unit::PLAIN && wording.counted_words != 0 {
        return wording.select(wording.counted_words).all(is_known);
    }
    let mut known = wording
        .select(context.own_words)
        .filter(|word| is_known(word) && !SYNTAX_WORDS.contains(word));
    if is_placed {
        return known.next().is_some();
    }
    if unit == Unit::PLAIN {
        // Without a noun, only `16 of them` is clearly a number of matches.
        let is_of_matches = wording.word_after == "of" && wording.says(&["them"]);
        return is_of_matches && value.column.unit == Unit::COUNT && value.own_words != 0;
    }
    // In `web-a stayed at 27 MiB`, the subject stands for its series.
    let is_level = unit != Unit::PERCENT && LEVEL_WORDS.contains(&wording.word_before.as_str());
    // `80% of the errors` is a part of them, and not their level.
    wording.word_after != "of" && known.any(|word| is_level || !context.is_subject(word))
}
