//! Finds when leadership moved between brokers.

use evidence::time::{Micros, Window};
use std::cmp::Reverse;

/// Only the largest shifts are listed.
const MAX_SHIFTS: usize = 6;
/// One election reaches the brokers' metrics one scrape after another.
const SAME_ELECTION_SECS: i64 = 30;

/// One broker's leader count at each time; `None` where it did not report.
type Counts<'a> = &'a [Option<u64>];

struct Change {
    window: Window,
    gained: u64,
    lost: u64,
    /// The last counts of the brokers that did not report afterwards.
    departed: u64,
    /// The next counts of the brokers that did not report before.
    arrived: u64,
    total: u64,
}

impl Change {
    fn between(window: Window, [before, after]: [usize; 2], brokers: &[Counts<'_>]) -> Self {
        let mut change = Self { window, gained: 0, lost: 0, departed: 0, arrived: 0, total: 0 };
        for counts in brokers {
            let [old, new] = [before, after].map(|index| counts.get(index).copied().flatten());
            if let Some((old, new)) = old.zip(new) {
                change.gained = change.gained.saturating_add(new.saturating_sub(old));
                change.lost = change.lost.saturating_add(old.saturating_sub(new));
                change.total = change.total.saturating_add(new);
            }
            let last = || counts.iter().take(after).rev().find_map(|count| *count).unwrap_or(0);
            let next = || counts.iter().skip(after).find_map(|count| *count).unwrap_or(0);
            change.departed = change.departed.saturating_add(new.map_or_else(last, |_| 0));
            change.arrived = change.arrived.saturating_add(old.map_or_else(next, |_| 0));
        }
        change
    }

    /// A partition that moves leaves one broker and reaches another. Creating or deleting a topic
    /// does only one of the two.
    fn moved(&self) -> u64 {
        let taken_over = self.gained.min(self.lost.saturating_add(self.departed));
        taken_over.max(self.lost.min(self.gained.saturating_add(self.arrived)))
    }
}

/// The intervals in which at least 1% of the partitions moved, in time order. Each runs from the
/// last sample before the shift to the first sample after it.
pub(super) fn find_shifts(times: &[Micros], brokers: &[Counts<'_>]) -> Vec<Window> {
    let sampled = times.iter().enumerate().filter(|(index, _)| {
        brokers.iter().any(|counts| counts.get(*index).is_some_and(Option::is_some))
    });
    let mut changes: Vec<Change> = Vec::new();
    for ((before, &start), (after, &end)) in sampled.clone().zip(sampled.skip(1)) {
        let change = Change::between(Window { start, end }, [before, after], brokers);
        match changes.last_mut() {
            _ if change.gained == 0 && change.lost == 0 => {}
            Some(last) if start <= last.window.end.plus_secs(SAME_ELECTION_SECS) => {
                last.window.end = end;
                last.gained = last.gained.saturating_add(change.gained);
                last.lost = last.lost.saturating_add(change.lost);
                last.departed = last.departed.max(change.departed);
            }
            _ => changes.push(change),
        }
    }
    changes.retain(|change| change.moved() >= change.total.div_ceil(100).max(1));
    changes.sort_by_key(|change| Reverse(change.moved()));
    changes.truncate(MAX_SHIFTS);
    changes.sort_by_key(|change| change.window.start);
    changes.into_iter().map(|change| change.window).collect()
}

/// Gives an interval for each shift that is not known to the minute.
pub(super) fn describe_shifts(shifts: &[Window]) -> String {
    let describe = |shift: &Window| match shift.secs() {
        ..=60 => format!("at {}", shift.end.short()),
        _ => format!("between {} and {}", shift.start.short(), shift.end.short()),
    };
    match shifts.iter().map(describe).collect::<Vec<_>>().as_slice() {
        [] => "No large shift of leadership.".to_owned(),
        times => format!("Leadership shifted {} UTC.", times.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes one count a minute, with `-` for a missing one. Returns minutes.
    fn find(brokers: [&str; 2]) -> Vec<(i64, i64)> {
        let [one, other]: [Vec<Option<u64>>; 2] =
            brokers.map(|counts| counts.split(' ').map(|count| count.parse().ok()).collect());
        let times: Vec<Micros> = (0..4).map(|minute| Micros::from_secs(60 * minute)).collect();
        let shifts = find_shifts(&times, &[&one, &other]);
        shifts.iter().map(|shift| (shift.start.secs() / 60, shift.end.secs() / 60)).collect()
    }

    #[test]
    fn creating_or_deleting_a_topic_is_not_a_shift() {
        assert_eq!(find(["10 30 30 10", "10 30 30 10"]), []);
    }

    #[test]
    fn an_election_seen_in_two_samples_is_one_shift() {
        assert_eq!(find(["30 20 20 20", "10 10 20 20"]), [(0, 2)]);
    }

    #[test]
    fn a_shift_inside_a_gap_spans_the_gap() {
        assert_eq!(find(["30 - - 20", "10 - - 20"]), [(0, 3)]);
    }

    #[test]
    fn a_failover_and_the_return_are_shifts() {
        assert_eq!(find(["20 40 40 20", "20 - - 20"]), [(0, 1), (2, 3)]);
    }
}
