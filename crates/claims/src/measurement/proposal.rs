//! Recognizes a sentence that proposes a setting instead of reporting a measurement.
//!
//! In `Raise the pool to 20, because 48 requests waited`, the proposal ends before `because`. So 20
//! need not be in the evidence, whereas 48 must.

/// A sentence that starts with one of these proposes a setting instead of reporting one.
const IMPERATIVES: [&str; 16] = [
    "add", "allow", "cap", "cut", "decrease", "increase", "limit", "lower", "raise", "reduce",
    "restart", "roll", "scale", "set", "take", "wait",
];
/// With one of these, or any word that ends in "ed", it is a report after all: `Restart took 40 s`.
const REPORTING_VERBS: [&str; 9] =
    ["are", "fell", "grew", "is", "rose", "took", "was", "went", "were"];
/// What follows these in a proposal is its reason.
const REASON_MARKS: [&str; 6] = [" because ", " since ", " as ", ": ", "; ", " ("];

/// The length in bytes of the proposal that a sentence starts with, or 0.
pub(super) fn measure_proposal(sentence: &str) -> usize {
    let reason = REASON_MARKS.iter().filter_map(|mark| sentence.find(mark)).min();
    let proposal = sentence.get(..reason.unwrap_or(sentence.len())).unwrap_or_default();
    let mut words =
        proposal.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let is_imperative =
        |verb: &str| IMPERATIVES.iter().any(|known| known.eq_ignore_ascii_case(verb));
    let is_proposal = words.next().is_some_and(is_imperative)
        && !words.any(|word| word.ends_with("ed") || REPORTING_VERBS.contains(&word));
    if is_proposal { proposal.len() } else { 0 }
}
