//! Joins the times at which something failed into episodes.
//!
//! An episode ends only with a pause that is long enough, and that was seen to be healthy. For example,
//! with a sample each minute, a rule fails from 10:00 to 10:10 and from 10:11 to 10:20. It is one
//! episode, and so it is if the rule fails again at 10:40 after 20 minutes without data.

use super::{Micros, Window};

/// A minute without a failure is more than the pause of a restart.
const MIN_PAUSE_SECS: i64 = 60;
/// One healthy sample may be luck, however far apart the samples are.
const MIN_PAUSE_SAMPLES: i64 = 2;
/// With quick samples, this many are enough, so that a recovery shows sooner.
const MAX_PAUSE_SAMPLES: i64 = 4;

/// The shortest pause that ends an episode whose samples are `interval_us` apart: a minute, but at least
/// two samples and at most four.
pub fn find_min_pause_us(interval_us: i64) -> i64 {
    let measure = |samples: i64| interval_us.saturating_mul(samples);
    Micros::from_secs(MIN_PAUSE_SECS)
        .0
        .min(measure(MAX_PAUSE_SAMPLES))
        .max(measure(MIN_PAUSE_SAMPLES))
}

/// The episodes, oldest first. The `failing` times may overlap, and come in any order.
///
/// A pause ends an episode if it lasts for `min_pause_us`, unless `is_unknown` says that the data does
/// not show it to be healthy. Unknown time before the first failure or after the last is in no episode.
pub fn join_episodes(
    mut failing: Vec<Window>,
    min_pause_us: i64,
    is_unknown: impl Fn(Window) -> bool,
) -> Vec<Window> {
    failing.sort_by_key(|time| time.start);
    failing.dedup_by(|next, episode| {
        let pause = Window { start: episode.end, end: next.start };
        let goes_on =
            pause.end.0.saturating_sub(pause.start.0) < min_pause_us.max(1) || is_unknown(pause);
        if goes_on {
            episode.end = episode.end.max(next.end);
        }
        goes_on
    });
    failing
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE_US: i64 = 60_000_000;

    fn span(start_minute: i64, end_minute: i64) -> Window {
        Window { start: Micros(start_minute * MINUTE_US), end: Micros(end_minute * MINUTE_US) }
    }

    #[test]
    fn a_pause_must_last_a_minute_within_two_to_four_samples() {
        let find_secs = |secs| Micros(find_min_pause_us(Micros::from_secs(secs).0)).secs();
        assert_eq!([5, 15, 20, 30, 60, 300].map(find_secs), [20, 60, 60, 60, 120, 600]);
    }

    #[test]
    fn only_a_long_pause_ends_an_episode() {
        let failing = vec![span(22, 30), span(0, 10), span(11, 20), span(12, 13)];
        assert_eq!(join_episodes(failing, 2 * MINUTE_US, |_| false), [span(0, 20), span(22, 30)]);
    }

    #[test]
    fn unknown_time_ends_no_episode() {
        let failing = vec![span(0, 10), span(40, 50), span(80, 90)];
        let episodes = join_episodes(failing, MINUTE_US, |pause| pause == span(10, 40));
        assert_eq!(episodes, [span(0, 50), span(80, 90)]);
    }
}
