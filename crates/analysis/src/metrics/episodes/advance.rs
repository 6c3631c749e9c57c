//! Carries the history of a rule through further steps. Times are in seconds.
//!
//! Only the rule begins and ends an episode. The newest samples merely date it more exactly, within
//! the rule's range.

use super::query::MAX_GAP_SECS;
use super::steps::{Observation, Reading};
use evidence::time::Micros;
use ledger::rules::episodes::{AlertRule, Episode, History, Progress, RuleQuery, RuleStatus};

/// A rule must be clear for this many scrapes, so that a restart's pause does not end an episode.
const CONFIRMING_SCRAPES: i64 = 4;
/// With slow scrapes it must be clear for this long instead, or for two scrapes.
const CONFIRMING_SECS: i64 = 60;
/// With less than this share of the usual traffic, a rule that clears proves nothing.
const MIN_TRAFFIC_SHARE: f64 = 0.5;
/// After an episode, traffic may follow the time of day, down to this share.
const MIN_LATER_TRAFFIC_SHARE: f64 = 0.02;
/// A restart loses data for up to this long. After a longer gap, the fault counts until the gap's end.
const RESTART_SECS: i64 = 120;
/// One pause may be a failed fix. With this many, the fault comes in bursts.
const MIN_PAUSES: u32 = 2;
/// A state must outlast the earlier pauses by this factor to be more than another burst or pause.
const PAUSE_FACTOR: i64 = 2;
/// The history must fit in one event. Older episodes remain as the notifications tell them.
const MAX_EPISODES: usize = 200;

struct Follower<'a> {
    history: &'a mut History,
    rule: &'a AlertRule,
    reading: &'a Reading,
    range_secs: i64,
    step_secs: i64,
    interval_secs: i64,
    confirming_secs: i64,
}

pub(super) fn advance(
    history: &mut History,
    rule: &AlertRule,
    query: &RuleQuery,
    reading: &Reading,
) {
    // A time that was skipped is unknown, and an open episode does not stretch over weeks of it.
    if let Some(through) = history.through.filter(|through| *through < reading.window.start) {
        history.progress.unknown_from = Some(through.secs());
        history.progress.unknown_until = Some(reading.window.start.secs());
        if through.plus_secs(MAX_GAP_SECS) < reading.window.end {
            history.episodes.retain(|episode| episode.cleared.is_some());
        }
    }
    let interval_secs = reading.find_interval();
    let mut follower = Follower {
        history,
        rule,
        reading,
        range_secs: query.range_secs,
        step_secs: reading.step_secs,
        interval_secs,
        confirming_secs: CONFIRMING_SECS
            .clamp(2 * interval_secs, CONFIRMING_SCRAPES * interval_secs),
    };
    // The last step is repeated, which gives a status even if no time has passed.
    let start = follower.history.through.map_or(i64::MIN, Micros::secs);
    for secs in reading.list_steps().filter(|secs| *secs >= start) {
        if secs > start && reading.awaits_samples(secs) {
            break;
        }
        follower.take_step(reading.observe(secs, &follower.history.progress.transient_inputs));
    }
    history.episodes.retain(|episode| episode.lasts_until(rule.first_fired));
    history.episodes.drain(..history.episodes.len().saturating_sub(MAX_EPISODES));
}

impl Follower<'_> {
    fn take_step(&mut self, seen: Observation) {
        let doubt = self.find_doubt(seen);
        if doubt.is_some() {
            self.note_doubt(seen);
        }
        // Once the rule has stopped holding, a failing sample is noise that it tolerates.
        if seen.is_failing && (seen.holds || !self.has_open_episode()) {
            self.note_failure(seen.secs);
        }
        if seen.holds {
            self.note_hold(seen);
        }
        if let Some(open) = self.history.episodes.pop_if(|last| last.cleared.is_none()) {
            let updated = self.update_episode(open, seen);
            self.history.episodes.push(updated);
        }
        self.history.through = Some(Micros::from_secs(seen.secs));
        self.history.status = match (seen.holds, self.has_open_episode()) {
            (true, true) => RuleStatus::Firing,
            (true, false) => RuleStatus::Pending,
            (false, true) => doubt.unwrap_or(RuleStatus::Clearing),
            (false, false) => doubt.unwrap_or(RuleStatus::Clear),
        };
    }

    fn has_open_episode(&self) -> bool {
        self.history.episodes.last().is_some_and(|last| last.cleared.is_none())
    }

    /// Why it would prove nothing if the rule did not hold.
    fn find_doubt(&self, seen: Observation) -> Option<RuleStatus> {
        if seen.sampled.is_none() {
            return Some(RuleStatus::NoData);
        }
        let share =
            if self.has_open_episode() { MIN_TRAFFIC_SHARE } else { MIN_LATER_TRAFFIC_SHARE };
        let traffic = self.reading.measure_traffic(seen.secs, self.confirming_secs);
        (traffic < share * self.history.progress.traffic).then_some(RuleStatus::LostTraffic)
    }

    fn note_doubt(&mut self, seen: Observation) {
        let (secs, has_episode) = (seen.secs, self.has_open_episode());
        let progress = &mut self.history.progress;
        // A failure that ends together with its data or traffic has not been seen to stop.
        let is_blind = seen.sampled.is_none()
            || self.reading.measure_traffic(secs, self.step_secs)
                < MIN_TRAFFIC_SHARE * progress.traffic;
        if has_episode && is_blind && progress.failing_until >= Some(secs - self.confirming_secs) {
            progress.failing_until = Some(secs);
        }
        if progress.unknown_until < Some(secs - self.step_secs) {
            progress.unknown_from = Some(secs);
        }
        progress.unknown_until = Some(secs);
    }

    fn note_failure(&mut self, secs: i64) {
        let max_pause_secs = self.range_secs + self.confirming_secs;
        let progress = &mut self.history.progress;
        let pause_secs =
            progress.failing_until.map_or(i64::MAX, |last| secs - last - self.step_secs);
        if pause_secs > 0 {
            progress.failing_from = Some(secs);
            progress.pause_count += 1;
            progress.longest_pause_secs = progress.longest_pause_secs.max(pause_secs);
        }
        let run_secs = secs - progress.failing_from.unwrap_or(secs);
        if pause_secs > max_pause_secs || run_secs > PAUSE_FACTOR * progress.longest_pause_secs {
            (progress.pause_count, progress.longest_pause_secs) = (0, 0);
        }
        progress.failing_until = Some(secs);
    }

    /// Begins an episode once the rule has held for as long as its alert needs.
    fn note_hold(&mut self, seen: Observation) {
        let (secs, has_episode) = (seen.secs, self.has_open_episode());
        let progress = &mut self.history.progress;
        if progress.held_until < Some(secs - self.step_secs) {
            let earliest = secs - self.range_secs;
            let failing =
                progress.failing_from.filter(|_| progress.failing_until >= Some(earliest));
            let last_healthy = failing.unwrap_or(secs).max(earliest) - self.step_secs;
            let previous = self.history.episodes.last().and_then(|last| last.cleared);
            progress.onset = last_healthy.max(previous.map_or(i64::MIN, |end| end.secs() + 1));
            progress.held_from = Some(secs);
        }
        progress.held_until = Some(secs);
        let held_secs = secs - progress.held_from.unwrap_or(secs);
        // A source that lists no rules leaves the `for` unknown, so one bad step is no relapse.
        let has_unknown_hold =
            self.rule.hold_secs == 0 && secs > self.rule.first_fired.secs() + self.step_secs;
        let needed_secs = if has_unknown_hold { CONFIRMING_SECS } else { self.rule.hold_secs };
        if !has_episode && (seen.is_firing || !seen.is_pending && held_secs >= needed_secs) {
            progress.traffic = self.reading.find_usual_traffic(progress.onset, secs);
            self.history.episodes.push(Episode::new(Micros::from_secs(progress.onset), None));
        }
    }

    fn update_episode(&self, mut episode: Episode, seen: Observation) -> Episode {
        let Progress { held_until, failing_until, unknown_from, unknown_until, .. } =
            self.history.progress;
        let Progress { pause_count, longest_pause_secs, .. } = self.history.progress;
        // Only samples that were scraped after a time can show that nothing has failed since.
        let is_quiet_since = |since: i64, length_secs: i64| {
            let end = since.max(unknown_until.unwrap_or(since)) + length_secs;
            seen.secs >= end && seen.sampled >= Some(end - self.interval_secs)
        };
        let long_gap_end = unknown_until.filter(|end| Some(end - RESTART_SECS) > unknown_from);
        let date = |secs: i64| Micros::from_secs(secs.max(long_gap_end.unwrap_or(secs)));
        let last_held = held_until.unwrap_or(seen.secs);
        // If the rule outlasts its range, the newest samples have missed what it sees.
        let earliest = episode.began.secs().max(last_held - self.range_secs - RESTART_SECS);
        let last_failing = failing_until.filter(|secs| *secs >= earliest);

        episode.pause_secs =
            if pause_count >= MIN_PAUSES { longest_pause_secs + self.interval_secs } else { 0 };
        episode.step_secs = self.step_secs;
        if is_quiet_since(last_held, self.confirming_secs) {
            let stopped = last_failing.unwrap_or(last_held);
            episode.stopped = Some(date(stopped));
            episode.cleared = Some(date(last_held.max(stopped) + self.step_secs));
        } else if episode.stopped.is_none()
            || episode.stopped != last_failing.map(Micros::from_secs)
        {
            // A stop that samples have shown is kept when the data ends later.
            let needed_secs = self.confirming_secs.max(PAUSE_FACTOR * longest_pause_secs);
            episode.stopped =
                last_failing.filter(|secs| is_quiet_since(*secs, needed_secs)).map(date);
        }
        episode
    }
}
