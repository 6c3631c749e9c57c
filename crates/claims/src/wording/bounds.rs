//! Reads the words that make a number a bound.
//!
//! A negation turns a bound around and makes it inclusive. For example, `exceeded 70%` says that
//! the value was over 70%, and `never exceeded 70%` that it was at most 70%.

use super::{Bound, FILLERS, QUALIFIERS, is_in};

/// `t` is what splitting leaves of the ending in `didn't`.
const NEGATIONS: [&str; 6] = ["never", "no", "none", "not", "t", "without"];
/// How many words before the bound a negation may stand, as in `did not ever go above`.
const MAX_NEGATION_DISTANCE: usize = 3;
const OVER: Bound = Bound { is_lower: true, is_inclusive: false };
const UNDER: Bound = Bound { is_lower: false, is_inclusive: false };
pub(super) const AT_LEAST: Bound = Bound { is_lower: true, is_inclusive: true };
pub(super) const AT_MOST: Bound = Bound { is_lower: false, is_inclusive: true };
/// `lead` and `trail` are the words of the number's clause before and after it.
pub(super) fn read_bound(lead: &[&str], trail: &[&str]) -> Option<Bound> {
    let fillers = lead.iter().rev().take_while(|word| is_in(&FILLERS)(word)).count();
    let (bound, rest) = match (lead.get(..lead.len() - fillers)?, trail) {
        (
            [rest @ .., "more" | "greater" | "higher" | "longer" | "larger" | "slower", "than"],
            _,
        )
        | ([rest @ .., "over" | "above" | "beyond" | "past" | ">"], _)
        | ([rest @ .., "exceed" | "exceeded" | "exceeding" | "exceeds" | "topped"], _)
        | ([rest @ .., "breached" | "crossed" | "surpassed"], _)
        | ([rest @ .., "excess" | "north" | "upwards", "of"], _) => (OVER, rest),
        ([rest @ .., "less" | "fewer" | "lower" | "shorter" | "smaller" | "faster", "than"], _)
        | ([rest @ .., "under" | "below" | "<"], _) => (UNDER, rest),
        ([.., "never" | "not" | "t", "reach" | "reached"], _) => return Some(UNDER),
        // `went up to 70%` gives a level, unlike `took up to 70 s`.
        ([.., "back" | "climbed" | "jumped" | "rose" | "shot" | "went", "up", "to"], _) => {
            return None;
        }
        ([.., "at", "least"] | [.., ">=" | "≥"], _) | (_, ["or", "more" | "higher", ..]) => {
            return Some(AT_LEAST);
        }
        ([.., "at", "most"] | [.., "up", "to"] | [.., "within" | "<=" | "≤"], _)
        | (_, ["or", "less" | "fewer" | "lower", ..]) => return Some(AT_MOST),
        _ => return None,
    };
    let is_negated =
        rest.iter().rev().take(MAX_NEGATION_DISTANCE).any(|word| NEGATIONS.contains(word))
            || has_negative_subject(rest);
    Some(if is_negated { Bound { is_lower: !bound.is_lower, is_inclusive: true } } else { bound })
}

/// Whether the clause's subject negates the bound, as in `No broker reported a latency above`, but
/// not in `No alert fired when latency was above`.
fn has_negative_subject(lead: &[&str]) -> bool {
    let starts_clause = |word: &&str| {
        is_in(&QUALIFIERS)(word)
            || matches!(*word, "although" | "as" | "because" | "despite" | "though" | "with")
    };
    matches!(lead, ["neither" | "no" | "none" | "nothing", ..]) && !lead.iter().any(starts_clause)
}
