//! Scores the check on true numbers, and on wrong ones that are made from them.

use numbers::checked_numbers::{Check, Cited};
use service_types::numbers::{NumberStatus, Reason};
use std::collections::BTreeMap;
use std::ops::Range;

pub const QUOTED: &str = "direct";
pub const DERIVED: &str = "derived";
pub const WRONG: &str = "wrong first digit";
pub const SLIP: &str = "wrong last digit";

/// How often each group of numbers had each outcome.
#[derive(Default)]
pub struct Rates(BTreeMap<String, BTreeMap<&'static str, u32>>);

/// `confirmed`, `accused`, `skipped`, or the reason why the number at `place` is not found.
pub fn find_outcome(text: &str, place: &Range<usize>, cited: &Cited) -> &'static str {
    let numbers = Check::new(text, cited).into_traced();
    for traced in numbers.iter().filter(|traced| traced.reason == Some(Reason::Ambiguous)) {
        assert!(!traced.candidates.is_empty(), "{} has no candidate: {text}", traced.number.text);
    }
    let at_place = numbers.iter().find(|it| {
        it.number.offset < place.end && place.start < it.number.offset + it.number.text.len()
    });
    at_place.map_or("skipped", |it| match (&it.number.status, it.reason) {
        _ if it.is_contradicted() => "accused",
        (NumberStatus::NotFound { .. }, reason) => reason.expect("a reason").name(),
        _ => "confirmed",
    })
}

impl Rates {
    pub fn count(&mut self, group: &str, outcome: &'static str) {
        *self.0.entry(group.to_owned()).or_default().entry(outcome).or_default() += 1;
    }

    pub fn add(&mut self, other: Self) {
        for (group, counts) in other.0 {
            for (outcome, count) in counts {
                *self.0.entry(group.clone()).or_default().entry(outcome).or_default() += count;
            }
        }
    }

    /// Replaces the first digit by each of the other eight, and changes the last by one. `is_true`
    /// tells whether a changed number is still true, and so must be left out.
    pub fn count_changes(
        &mut self,
        text: &str,
        place: &Range<usize>,
        cited: &Cited,
        is_true: impl Fn(&str) -> bool,
    ) {
        let digits = text[place.clone()].match_indices(|it: char| it.is_ascii_digit());
        let digits: Vec<usize> =
            digits.skip_while(|(_, it)| *it == "0").map(|it| place.start + it.0).collect();
        let Some((&first, rest)) = digits.split_first() else { return };
        let group = if rest.is_empty() { "wrong single digit" } else { WRONG };
        let firsts = (b'1'..=b'9').map(|digit| (group, first, digit));
        let slip = rest.last().map(|&last| (SLIP, last, text.as_bytes()[last] ^ 1));
        for (group, at, digit) in firsts.chain(slip).filter(|it| text.as_bytes()[it.1] != it.2) {
            let changed = format!("{}{}{}", &text[..at], char::from(digit), &text[at + 1..]);
            if !is_true(&changed[place.clone()]) {
                let outcome = find_outcome(&changed, place, cited);
                if outcome == "confirmed" && group == WRONG {
                    println!("wrongly confirmed: {} in {changed:.150}", &changed[place.clone()]);
                }
                self.count(group, outcome);
            }
        }
    }

    pub fn share(&self, groups: &[&str], outcome: &str) -> f64 {
        let counts = groups.iter().filter_map(|group| self.0.get(*group)).flatten();
        let sum = |only: bool| -> u32 {
            counts.clone().filter(|it| !only || *it.0 == outcome).map(|it| it.1).sum()
        };
        f64::from(sum(true)) / f64::from(sum(false))
    }

    /// Prints the figures of `docs/reference/limits.md`.
    pub fn print(&self) {
        for (group, counts) in &self.0 {
            let shares = counts
                .keys()
                .map(|mark| format!("{:.1}% {mark}", 100.0 * self.share(&[group], mark)));
            let total: u32 = counts.values().sum();
            println!("{group} ({total}): {}", shares.collect::<Vec<_>>().join(", "));
        }
    }

    pub fn assert_targets(&self) {
        self.print();
        assert!(self.share(&[WRONG], "confirmed") <= 0.03);
        assert!(self.share(&[QUOTED], "confirmed") >= 0.75);
        assert!(self.share(&[QUOTED, DERIVED], "accused") <= 0.01);
        assert!(self.share_unmatched(&[QUOTED, DERIVED]) <= 0.05);
    }

    /// The share without any match: accused, or merely absent.
    pub fn share_unmatched(&self, groups: &[&str]) -> f64 {
        self.share(groups, "accused") + self.share(groups, "absent")
    }
}
