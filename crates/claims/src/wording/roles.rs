//! Reads the words that make a number a peak, a low, a mean or a median.
//!
//! A verb or a noun states a role *strictly*: `Latency averaged 52 ms` is a claim about all
//! samples. An adjective does not, because in `Mean latency was 52 ms` it may be a part of the
//! series' name, and then any sample will do.

use super::bounds::AT_MOST;
use super::clauses::Clause;
use super::{Bound, FILLERS, Role, is_in};
use crate::words::{Numerals, visit_words};

/// How many words before a number may give it a role.
const MAX_ROLE_DISTANCE: usize = 7;
/// A role does not reach across these, as in `the peak fell to 12`.
const ROLE_BREAKS: [&str; 12] = [
    "after", "before", "by", "dropped", "fell", "from", "rose", "since", "than", "to", "until",
    "above",
];
/// With one of these, a bound holds for all values.
const UNIVERSALS: [&str; 9] =
    ["all", "always", "both", "each", "every", "kept", "remained", "stayed", "throughout"];

#[derive(Clone, Copy)]
pub(super) struct StatedRole {
    pub role: Role,
    pub is_strict: bool,
}

/// `own_lead` has all the number's own words before it, also those beyond its clause.
pub(super) fn read_role(
    own_lead: &str,
    clause: &Clause<'_>,
    bound: Option<Bound>,
) -> Option<StatedRole> {
    let strict = |role| StatedRole { role, is_strict: true };
    let loose = |role| StatedRole { role, is_strict: false };
    if let Some(bound) = bound {
        return read_role_of_bound(&clause.lead, bound).map(loose);
    }
    if own_lead.contains("on average") || clause.trail_text.contains("on average") {
        return Some(strict(Role::Mean));
    }
    if matches!(clause.trail.as_slice(), ["at", "peak", ..] | ["at", "its", "peak", ..]) {
        return Some(strict(Role::Highest));
    }
    read_leading_role(&clause.lead).or_else(|| match clause.trail.as_slice() {
        // As in `88% max`, but not in `88% max CPU`.
        [word] | ["at", "its", word] => find_role(word).map(loose),
        _ => None,
    })
}

/// Whether a word such as `highest` or `slowest` is among `words`.
pub(super) fn has_superlative(words: &[&str]) -> bool {
    words.iter().any(|word| word.ends_with("st") && find_role(word).is_some())
}

/// A bound that always holds is a claim about the extreme value, unless it is about a mean.
fn read_role_of_bound(lead: &[&str], bound: Bound) -> Option<Role> {
    if lead.iter().any(|word| find_role(word) == Some(Role::Mean)) {
        return Some(Role::Mean);
    }
    let is_universal =
        bound == AT_MOST || lead.iter().any(|word| UNIVERSALS.contains(word) || *word == "never");
    if !is_universal {
        return None;
    }
    Some(if bound.is_lower { Role::Lowest } else { Role::Highest })
}
/// The role that a single word names.
fn find_role(word: &str) -> Option<Role> {
    let mut role = None;
    visit_words(word, Numerals::Skip, &mut |word| {
        role = Role::ALL.into_iter().find(|role| role.word() == word);
    });
    // A percentile is the name of a series, and not a claim about its samples.
    if matches!(word, "p50" | "means" | "meaning") { None } else { role }
}

/// The role that the closest such word before the number gives it.
fn read_leading_role(lead: &[&str]) -> Option<StatedRole> {
    let reach = lead.iter().enumerate().rev().take(MAX_ROLE_DISTANCE);
    let mut reach = reach.take_while(|(_, word)| !is_in(&ROLE_BREAKS)(word));
    let (position, word, role) = reach.find_map(|(at, word)| match (*word, lead.get(at + 1)) {
        ("high", Some(&"of")) => Some((at, *word, Role::Highest)),
        ("low", Some(&"of")) => Some((at, *word, Role::Lowest)),
        _ => Some((at, *word, find_role(word)?)),
    })?;
    let mut earlier = lead.iter().take(position).rev().skip_while(|word| is_in(&FILLERS)(word));
    // In `after the peak it was 12`, the peak is only a point in time.
    let earlier = earlier.next().copied().unwrap_or_default();
    let is_event = word == "peak" && earlier == "at" && lead.get(position + 1) != Some(&"of");
    if is_event || matches!(earlier, "after" | "before" | "since" | "until") {
        return None;
    }
    let is_verb = word.ends_with("ed") || word.ends_with("ing");
    let is_noun = matches!(lead.get(position + 1..), Some(["of", ..] | ["was"]));
    Some(StatedRole { role, is_strict: is_verb || word == "peaks" || is_noun })
}
