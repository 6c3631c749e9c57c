//! When an episode may be a counter-example, and when one of a level ends. Times are in minutes from the start of the episode.

use super::{Sample, Signals, StoredTally, compare, find_crossings};
use evidence::time::{Micros, Window};
use ledger::rules::episodes::{LevelChoice, Side};
use service_types::tally::{Mark, NewTally};

/// The series is sampled until this long after the episode's start, and as long before it.
const MARGIN_MINUTES: i64 = 120;

fn to_time(minute: i64) -> Micros {
    Micros::from_secs(1_700_000_400 + 60 * minute)
}

/// A gauge that is always 0, at the minutes at which it has data.
fn sample_gauge(step_minutes: usize, has_data: impl Fn(i64) -> bool) -> Signals {
    let minutes = (-MARGIN_MINUTES..=MARGIN_MINUTES).step_by(step_minutes);
    let kept = minutes.filter(|minute| has_data(*minute));
    let samples: Vec<_> = kept.map(|minute| Sample { at: to_time(minute), value: 0.0 }).collect();
    Signals::new([("load".to_owned(), samples)], None)
}

fn compare_with_episode(signals: Signals, minutes: i64) -> StoredTally {
    let episode = Window { start: to_time(0), end: to_time(minutes) };
    compare(signals, &[episode], &NewTally::new("E-1".parse().unwrap())).unwrap()
}

#[track_caller]
fn assert_unknown(stored: &StoredTally, mark: Mark) {
    let row = &stored.tally.rows[0];
    assert_eq!((row.marks.as_slice(), row.counter_example), ([mark].as_slice(), None));
    assert_eq!(stored.reading.remarks.len(), 1, "an unknown mark has a warning");
}

#[test]
fn an_episode_that_was_seen_every_minute_is_a_counter_example() {
    let stored = compare_with_episode(sample_gauge(1, |_| true), 60);
    assert_eq!(stored.tally.rows[0].counter_example, Some(0));
    assert!(stored.reading.remarks.is_empty());
}

#[test]
fn a_gap_anywhere_in_the_episode_leaves_it_unknown() {
    for gap in [0..29, 0..31, 20..26, 54..60] {
        let signals = sample_gauge(1, |minute| !gap.contains(&minute));
        assert_unknown(&compare_with_episode(signals, 60), Mark::NoData);
    }
}

#[test]
fn many_short_gaps_leave_the_episode_unknown() {
    let signals = sample_gauge(1, |minute| minute % 4 != 1);
    assert_unknown(&compare_with_episode(signals, 60), Mark::NoData);
}

#[test]
fn one_failed_scrape_only_adds_a_warning() {
    let stored = compare_with_episode(sample_gauge(1, |minute| minute != 30), 60);
    assert_eq!(stored.tally.rows[0].counter_example, Some(0));
    assert_eq!(stored.reading.remarks.len(), 1);
}

#[test]
fn an_episode_that_outlasts_the_result_is_unknown() {
    assert_unknown(&compare_with_episode(sample_gauge(1, |minute| minute < 50), 60), Mark::Outside);
}

#[test]
fn points_between_which_a_task_of_four_minutes_fits_do_not_decide_forty_minutes() {
    for step_minutes in [5, 10] {
        let signals = sample_gauge(step_minutes, |_| true);
        assert_unknown(&compare_with_episode(signals, 40), Mark::TooCoarse);
    }
}

#[test]
fn counts_leave_nothing_unseen_between_their_points() {
    let buckets: Vec<_> = (-6..12).map(|bucket| (to_time(10 * bucket), 1)).collect();
    let stored = compare_with_episode(Signals::of_counts([("lines", buckets)], 600), 40);
    assert_eq!(stored.tally.rows[0].marks, [Mark::Within]);
    assert!(stored.reading.remarks.is_empty());
}

/// Takes a character for each minute: `#` is above the level, `.` below it, and a space has no data.
/// Returns the minutes at which the episodes begin and end.
fn list_crossings(minutes: &str) -> Vec<(i64, Option<i64>)> {
    let known = (0..).zip(minutes.chars()).filter(|(_, state)| *state != ' ');
    let samples =
        known.map(|(minute, state)| Sample { at: to_time(minute), value: f64::from(state == '#') });
    let signals = Signals::new([("load".to_owned(), samples.collect::<Vec<_>>())], Some(60));
    let choice = LevelChoice::new("E-1".parse().unwrap(), "Load", Side::Above, "0.5");
    let to_minute = |at: Micros| (at.secs() - to_time(0).secs()) / 60;
    let episodes = find_crossings(&signals, &choice, None).unwrap().episodes;
    episodes.iter().map(|one| (to_minute(one.began), one.cleared.map(to_minute))).collect()
}

#[test]
fn two_healthy_samples_end_the_episode_of_a_level() {
    assert_eq!(list_crossings(".##.##..#.."), [(1, Some(6)), (8, Some(9))]);
    assert_eq!(list_crossings(".##."), [(1, None)]);
}

#[test]
fn missing_samples_are_no_pause_of_a_level() {
    assert_eq!(list_crossings(".##   .   ##.."), [(1, Some(12))]);
}
