//! Counts the episodes of a fault that recurs, and says when a pause is too short to prove anything.

use super::{Episode, Lane, Lanes};
use evidence::display::{format_count, format_duration};
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// One pause may be a fix that failed. Two show that the fault also stops by itself.
const MIN_EPISODES_FOR_QUIET: usize = 3;
/// The pauses of a nightly fault differ by minutes, and its rule fires some minutes late. So a recovery
/// must outlast the longest pause by this margin.
const MARGIN_PERCENT: i64 = 10;

/// A rule that has had several episodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recurrence {
    /// Oldest first, including those from before the incident.
    pub episodes: Vec<Episode>,
    pub since: Micros,
}

/// A recovery of a fault that has paused before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quiet {
    pub since: Micros,
    pub longest_pause_secs: i64,
}

impl Recurrence {
    /// Such as `9 episodes since 22 Dec`, or `3 episodes in 28 min` if all began on one day.
    pub fn describe(&self) -> String {
        let count = format_count(self.episodes.len(), "episode");
        if let Some(last) = self.episodes.last().filter(|last| last.began.day() == self.since.day())
        {
            let span = format_duration(last.began.0 - self.since.0);
            return format!("{count} in {span}");
        }
        let time = self.since.short();
        let day = time.rsplit_once(' ').map_or(time.as_str(), |(day, _)| day);
        format!("{count} since {day}")
    }
}

impl Quiet {
    /// When the recovery outlasts the earlier pauses.
    pub fn find_end(self) -> Micros {
        self.since.plus_secs(self.longest_pause_secs * (100 + MARGIN_PERCENT) / 100)
    }

    /// Such as `Quiet for 6 h; earlier pauses lasted up to 1 d 11 h`.
    pub fn describe(self, now: Micros) -> String {
        format!("Quiet for {}; {}", format_duration(now.0 - self.since.0), self.describe_pauses())
    }

    pub fn describe_pauses(self) -> String {
        let longest = format_duration(Micros::from_secs(self.longest_pause_secs).0);
        format!("earlier pauses lasted up to {longest}")
    }
}

impl Lane {
    /// Whether a reading or a person vouches for the end of its last episode, and that end has outlasted
    /// the rule's earlier pauses.
    pub fn has_recovered(&self) -> bool {
        let Some(since) = self.episodes.last().and_then(Episode::find_recovery) else {
            return false;
        };
        let quiet = self
            .measure_longest_pause()
            .map(|longest_pause_secs| Quiet { since, longest_pause_secs });
        (self.is_confirmed || self.as_of.is_some())
            && quiet.is_none_or(|quiet| self.as_of > Some(quiet.find_end()))
    }

    /// In seconds. `None` if it has had too few episodes to show that the fault pauses by itself.
    fn measure_longest_pause(&self) -> Option<i64> {
        let has_enough = self.earlier.len() + self.episodes.len() >= MIN_EPISODES_FOR_QUIET;
        self.list_pauses().map(|pause| pause.secs()).max().filter(|_| has_enough)
    }

    /// The pause from `recovery` to `relapse`, if the fault had already paused for as long.
    pub(super) fn find_usual_pause(&self, recovery: Micros, relapse: Micros) -> Option<Quiet> {
        let earlier = self.list_pauses().filter(|pause| pause.end < recovery);
        let longest_pause_secs = earlier.map(|pause| pause.secs()).max()?;
        let quiet = Quiet { since: recovery, longest_pause_secs };
        (relapse <= quiet.find_end()).then_some(quiet)
    }

    fn list_pauses(&self) -> impl Iterator<Item = Window> {
        let episodes = || self.earlier.iter().chain(&self.episodes);
        let pairs = episodes().zip(episodes().skip(1));
        pairs.filter_map(|(one, next)| Some(Window { start: one.stopped?, end: next.began }))
    }
}

impl Lanes {
    /// The periods in which any rule held, including those before the incident, oldest first.
    pub fn list_episodes(&self) -> Vec<Episode> {
        Episode::join(self.rules.iter().flat_map(Lane::list_known_episodes).collect())
    }

    /// The episodes of the first rule that counts, if it has had more than one.
    pub fn find_recurrence(&self) -> Option<Recurrence> {
        let lane = self.list_counted().next()?;
        let episodes = [lane.earlier.as_slice(), &lane.episodes].concat();
        let [first, _] = episodes.first_chunk()?;
        Some(Recurrence { since: first.began, episodes })
    }

    /// The last recovery, if at `now` it has not yet outlasted the earlier pauses.
    pub fn find_quiet(&self, now: Micros) -> Option<Quiet> {
        self.compare_with_pauses(self.find_recovery()?).filter(|quiet| now <= quiet.find_end())
    }

    /// Whether the last recovery had not outlasted the earlier pauses when the rules were last read.
    pub fn is_quiet(&self) -> bool {
        self.find_known_end().is_some_and(|end| self.find_quiet(end).is_some())
    }

    /// The time up to which all rules that can be read have been read.
    pub fn find_known_end(&self) -> Option<Micros> {
        self.list_counted().filter_map(|lane| lane.as_of).min()
    }

    pub(super) fn compare_with_pauses(&self, recovery: Micros) -> Option<Quiet> {
        let longest_pause_secs =
            self.list_counted().filter_map(Lane::measure_longest_pause).max()?;
        Some(Quiet { since: recovery, longest_pause_secs })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn episodes_of_one_day_have_a_span_and_others_a_date() {
        for (secs, text) in [(28 * 60, "3 episodes in 28 min"), (86_400, "3 episodes since 1 Jan")]
        {
            let episode = Episode { began: Micros::from_secs(secs), ..Episode::default() };
            let recurrence = Recurrence { episodes: vec![episode; 3], since: Micros(0) };
            assert_eq!(recurrence.describe(), text);
        }
    }
}
