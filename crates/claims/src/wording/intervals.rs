//! Tells a time between two events from a measured duration.
//!
//! `Errors began 40 s after the deploy` and `Latency was 950 ms after the deploy` have the same
//! words after the number. The last word before it tells them apart: `began` places an event,
//! whereas `was`, `took` or `p99` give a level, which the evidence must have.

use super::FILLERS;
use crate::unit::Dimension;

/// A duration after one of these is how long something took, even if `after the deploy` follows.
const LEVEL_WORDS: [&str; 27] = [
    "at",
    "averaged",
    "averaging",
    "from",
    "had",
    "has",
    "hit",
    "hits",
    "in",
    "lasted",
    "measured",
    "needed",
    "of",
    "reached",
    "reaches",
    "reaching",
    "saw",
    "showed",
    "shows",
    "spent",
    "take",
    "takes",
    "taking",
    "to",
    "took",
    "wait",
    "waited",
];
const COPULAS: [&str; 4] = ["are", "is", "was", "were"];
/// With one of these, `was 40 s after` places an event in time:
/// `The first error was 40 s after it`.
const EVENT_WORDS: [&str; 12] = [
    "alert", "crash", "deploy", "first", "last", "next", "onset", "page", "restart", "that",
    "this", "which",
];
/// A subject with one of these as its noun is no event, whatever else it has:
/// `This service's latency was 40 s after it`. `pause` and `timeout` can be events, so they are
/// left out.
const MEASURE_NOUNS: [&str; 7] =
    ["average", "duration", "latencies", "latency", "mean", "median", "rtt"];
/// The noun of a subject precedes the first of these, as in `the first spike in latency`.
const PREPOSITIONS: [&str; 6] = ["about", "for", "in", "of", "on", "with"];

/// Whether a number says how far apart two events are. `lead` and `trail` are the words of its
/// clause before and after it.
pub(super) fn is_time_apart(lead: &[&str], trail: &[&str]) -> bool {
    let is_relative = match trail {
        ["ago" | "apart" | "earlier" | "later", ..] | ["after" | "before", _, ..] => true,
        _ => lead.last() == Some(&"by") && lead.iter().any(|word| is_succession(word)),
    };
    is_relative && !gives_level(lead)
}

/// Whether the words before a number announce a measured duration.
fn gives_level(lead: &[&str]) -> bool {
    let hedges = lead.iter().rev().take_while(|word| is_hedge(word)).count();
    match lead.get(..lead.len() - hedges).unwrap_or_default() {
        [subject @ .., verb] if COPULAS.contains(verb) => !is_event(subject),
        // `less than 2 min after` can be either, so it is a level only in a clause about a
        // duration.
        [earlier @ .., "than"] => earlier.iter().any(|word| names_duration(word)),
        // `delay` names a duration, but the verb `delayed` places an event.
        [.., word] => LEVEL_WORDS.contains(word) || (names_duration(word) && !word.ends_with("ed")),
        [] => false,
    }
}

fn is_hedge(word: &str) -> bool {
    FILLERS.contains(&word)
        || matches!(word, "just" | "nearly" | "only" | "over" | "still" | "under")
}

/// Whether the subject of `was` or `is` is something that happened.
fn is_event(subject: &[&str]) -> bool {
    // The first word is skipped, because a clause may open with a preposition: `On this pod`.
    let noun = subject.iter().skip(1).take_while(|word| !PREPOSITIONS.contains(word)).count();
    let is_measure = match subject.get(..=noun).unwrap_or_default() {
        [.., "response", "time" | "times"] => true,
        [.., word] => MEASURE_NOUNS.contains(word) || is_percentile(word),
        [] => false,
    };
    !is_measure && subject.iter().any(|word| EVENT_WORDS.contains(word))
}

/// Whether the word puts two events in order, as in `The errors followed the deploy by 40 s`. The
/// noun in `The lag grew by 40 s` also matches, which is harmless because that number is not a
/// level either.
fn is_succession(word: &str) -> bool {
    ["follow", "preced", "lag"].iter().any(|stem| word.starts_with(stem))
}

/// Whether the word names a duration, as `latency` and `p99` do.
fn names_duration(word: &str) -> bool {
    is_percentile(word) || Dimension::Time.is_suggested_by(word)
}

fn is_percentile(word: &str) -> bool {
    word.strip_prefix('p').is_some_and(|rank| rank.parse::<u16>().is_ok())
}
