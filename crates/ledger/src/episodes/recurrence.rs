//! Counts the episodes of a fault that recurs, and says when a pause is too short to prove anything.

use super::{Episode, Lanes};
use evidence::display::format_duration;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// One pause may be a fix that failed. Two show that the fault also stops by itself.
const MIN_EPISODES_FOR_QUIET: usize = 3;

/// A rule that has had several episodes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recurrence {
    /// Oldest first, including those from before the incident.
    pub episodes: Vec<Episode>,
    pub since: Micros,
}

/// A recovery of a fault that has paused before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Quiet {
    pub since: Micros,
    pub longest_pause_secs: i64,
}

impl Recurrence {
    /// Such as `9th time since 22 Dec`.
    pub fn describe(&self) -> String {
        let count = self.episodes.len();
        let ending = match (count % 100, count % 10) {
            (11..=13, _) => "th",
            (_, 1) => "st",
            (_, 2) => "nd",
            (_, 3) => "rd",
            _ => "th",
        };
        let time = self.since.short();
        let day = time.rsplit_once(' ').map_or(time.as_str(), |(day, _)| day);
        format!("{count}{ending} time since {day}")
    }
}

impl Quiet {
    /// When the recovery outlasts the earlier pauses.
    pub fn find_end(self) -> Micros {
        self.since.plus_secs(self.longest_pause_secs)
    }

    /// Such as `Quiet for 6 h; earlier pauses lasted up to 1 d 11 h`.
    pub fn describe(self, now: Micros) -> String {
        let longest = format_duration(Micros::from_secs(self.longest_pause_secs).0);
        let length = format_duration(now.0 - self.since.0);
        format!("Quiet for {length}; earlier pauses lasted up to {longest}")
    }
}

impl Lanes {
    /// The periods in which any rule held, including those before the incident, oldest first.
    pub fn list_episodes(&self) -> Vec<Episode> {
        let all = self.rules.iter().flat_map(|lane| lane.earlier.iter().chain(&lane.episodes));
        Episode::join(all.copied().collect())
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
        let episodes = self.list_episodes();
        let pairs = episodes.iter().zip(episodes.iter().skip(1));
        let pauses = pairs.filter_map(|(one, next)| Some(next.began.secs() - one.stopped?.secs()));
        let quiet = Quiet { since: self.find_recovery()?, longest_pause_secs: pauses.max()? };
        (episodes.len() >= MIN_EPISODES_FOR_QUIET && now <= quiet.find_end()).then_some(quiet)
    }
}
