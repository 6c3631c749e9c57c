//! Carries the history of a rule through further steps. Times are in seconds.
//!
//! The rule begins an episode. It ends once the alert has ended and the metric agrees. The newest
//! samples date both more exactly, within the rule's range.
//!
//! [`join_episodes`](evidence::time::join_episodes) needs all the failing times at once, whereas a reading
//! has only the steps since the last one. This module therefore decides step by step whether the newest
//! episode is over. It takes the pause that ends an episode from [`find_min_pause_us`], as that
//! function's callers do.

use super::query::Member;
use super::steps::{Observation, Reading};
use evidence::time::{Micros, find_min_pause_us};
use ledger::rules::episodes::{AlertState, Doubt, Episode, History, Progress, RuleStatus};
use ledger::rules::recovery_proof::Proof;

/// Prometheus and Grafana evaluate a rule this often by default.
const EVALUATION_SECS: i64 = 60;
/// With less than this share of the usual traffic, a rule that clears proves nothing.
const MIN_TRAFFIC_SHARE: f64 = 0.5;
/// After an episode, traffic may follow the time of day, down to this share.
const MIN_LATER_TRAFFIC_SHARE: f64 = 0.02;
/// The usual traffic is a mean over about this long. It follows the time of day, but no sudden loss.
const TRAFFIC_MEMORY_SECS: f64 = 1_800.0;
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
    member: &'a Member,
    reading: &'a Reading,
    range_secs: i64,
    step_secs: i64,
    interval_secs: i64,
    /// How long a rule must be clear for its episode to end.
    confirming_secs: i64,
}

pub(super) fn advance(history: &mut History, member: &Member, reading: &Reading) {
    note_skipped_time(history, reading.window.start);
    if history.status == RuleStatus::NoData {
        let delay_secs = reading.measure_delay(&history.progress).unwrap_or(0);
        history.progress.delay_secs = history.progress.delay_secs.max(delay_secs);
    }
    history.needs_confirmation =
        member.proof == Proof::Confirmation || history.progress.is_comparison_usual;
    let interval_secs = reading.find_interval();
    let mut follower = Follower {
        history,
        member,
        reading,
        range_secs: member.rule.query.as_ref().map_or(0, |query| query.range_secs),
        step_secs: reading.step_secs,
        interval_secs,
        confirming_secs: Micros(find_min_pause_us(Micros::from_secs(interval_secs).0)).secs(),
    };
    // The last step is repeated, which gives a status even if no time has passed.
    let start = follower.history.through.map_or(i64::MIN, Micros::secs);
    // A recorded series that exists only during a fault may be late too, until its alert is resolved.
    let is_unresolved = member.notified.last().is_some_and(|last| last.cleared.is_none());
    for secs in reading.list_steps().filter(|secs| *secs >= start) {
        let progress = &follower.history.progress;
        let seen = reading.observe(secs, progress);
        let may_end = if is_unresolved { &[] } else { progress.transient_inputs.as_slice() };
        let awaits_recording = reading.awaits_recording(secs, may_end);
        if secs > start && (awaits_recording || reading.awaits_samples(secs, progress.delay_secs)) {
            // Otherwise a reading that waits this long would count as outdated.
            let waited_secs = if awaits_recording { reading.window.end.secs() - secs } else { 0 };
            follower.history.progress.delay_secs = progress.delay_secs.max(waited_secs);
            break;
        }
        follower.take_step(seen);
    }
    history.episodes.retain(|episode| episode.lasts_until(member.rule.first_fired));
    history.episodes.drain(..history.episodes.len().saturating_sub(MAX_EPISODES));
}

/// Nothing is known of a time that could not be read, so an alert ends only where the data resumes.
fn note_skipped_time(history: &mut History, resumed: Micros) {
    let Some(through) = history.through.filter(|through| *through < resumed) else { return };
    let progress = &mut history.progress;
    progress.unknown_from = Some(through.secs());
    progress.unknown_until = Some(resumed.secs());
    if progress.alerting_until == Some(through.secs()) {
        progress.alerting_until = Some(resumed.secs());
    }
}

impl Follower<'_> {
    fn take_step(&mut self, mut seen: Observation) {
        let blindness = self.find_blindness(seen);
        if blindness.is_some() {
            self.note_blindness(seen);
        }
        let begins_run = seen.holds() && self.note_hold(seen.secs);
        seen.is_pending &= !self.has_fired_in_run(seen);
        if self.is_usual_hold(seen) {
            seen = seen.without_hold();
        }
        // Once the comparison has stopped holding, a failing sample is noise that the rule tolerates.
        if seen.is_failing && (seen.is_beyond_limit || self.find_open_episode().is_none()) {
            self.note_failure(seen.secs);
        }
        if begins_run {
            self.date_onset(seen.secs);
        }
        if self.begins_episode(seen) {
            self.begin_episode(seen.secs);
        }
        let mut doubt = None;
        if let Some(open) = self.history.episodes.pop_if(|last| last.cleared.is_none()) {
            self.note_alert(seen, open);
            self.note_metric(seen, blindness.is_some());
            let objection = self.find_objection(seen);
            if objection.is_some() {
                self.history.progress.unmoved_until = Some(seen.secs);
            }
            let updated = self.update_episode(open, seen, objection.is_some());
            doubt = seen.is_beyond_limit.then_some(Doubt::StillFailing).or(objection);
            doubt = doubt.filter(|_| updated.awaits_metric());
            self.history.episodes.push(updated);
        }
        self.conclude_step(seen, blindness, doubt);
    }

    fn conclude_step(
        &mut self,
        seen: Observation,
        blindness: Option<RuleStatus>,
        doubt: Option<Doubt>,
    ) {
        let open = self.find_open_episode();
        let is_alerting = open.is_some_and(|open| open.alert_ended.is_none())
            && self.history.progress.alerting_until == Some(seen.secs);
        let is_pending = seen.is_pending || open.is_none() && seen.holds();
        let (alert_state, status) = if is_pending {
            (AlertState::Pending, RuleStatus::Pending)
        } else if is_alerting {
            (AlertState::Firing, RuleStatus::Firing)
        } else if let Some(status) = blindness {
            let is_known = seen.sampled.is_some();
            (if is_known { AlertState::Cleared } else { AlertState::Unknown }, status)
        } else if doubt.is_some() {
            (AlertState::Cleared, RuleStatus::Unconfirmed)
        } else {
            let status = if open.is_some() { RuleStatus::Clearing } else { RuleStatus::Clear };
            (AlertState::Cleared, status)
        };
        self.history.through = Some(Micros::from_secs(seen.secs));
        self.history.alert_state = alert_state;
        self.history.status = status;
        self.history.doubt = doubt.filter(|_| status == RuleStatus::Unconfirmed);
    }

    fn find_open_episode(&self) -> Option<Episode> {
        self.history.episodes.last().copied().filter(|last| last.cleared.is_none())
    }

    /// Why it would prove nothing if the rule did not hold.
    fn find_blindness(&self, seen: Observation) -> Option<RuleStatus> {
        if seen.sampled.is_none() {
            return Some(RuleStatus::NoData);
        }
        let has_episode = self.find_open_episode().is_some();
        let share = if has_episode { MIN_TRAFFIC_SHARE } else { MIN_LATER_TRAFFIC_SHARE };
        let traffic = self.reading.measure_traffic(seen.secs, self.confirming_secs);
        (traffic < share * self.history.progress.traffic).then_some(RuleStatus::LostTraffic)
    }

    fn note_blindness(&mut self, seen: Observation) {
        let (secs, has_episode) = (seen.secs, self.find_open_episode().is_some());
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

    /// Extends the unbroken run of steps at which the rule holds. Returns whether this one begins it.
    fn note_hold(&mut self, secs: i64) -> bool {
        let progress = &mut self.history.progress;
        let is_first = progress.held_until < Some(secs - self.step_secs);
        if is_first {
            progress.held_from = Some(secs);
        }
        progress.held_until = Some(secs);
        let first_fired = self.member.rule.first_fired.secs();
        if (secs..secs + self.step_secs).contains(&first_fired) {
            progress.first_hold_secs = secs - progress.held_from.unwrap_or(secs);
        }
        is_first
    }

    /// Dates the failure behind a run that begins at `secs`.
    fn date_onset(&mut self, secs: i64) {
        let progress = &mut self.history.progress;
        let earliest = secs - self.range_secs;
        let failing = progress.failing_from.filter(|_| progress.failing_until >= Some(earliest));
        let last_healthy = failing.unwrap_or(secs).max(earliest) - self.step_secs;
        let previous = self.history.episodes.last().and_then(|last| last.cleared);
        progress.onset = last_healthy.max(previous.map_or(i64::MIN, |end| end.secs() + 1));
    }

    /// The latest period of firing that the notifications begin by this step.
    fn find_notified(&self, secs: i64) -> Option<Episode> {
        let all = &self.member.notified;
        let count = all.partition_point(|firing| firing.began.secs() <= secs);
        all.get(count.checked_sub(1)?).copied()
    }

    /// That period, unless a notification has ended it by then.
    fn find_notified_firing(&self, secs: i64) -> Option<Episode> {
        self.find_notified(secs).filter(|firing| firing.cleared.is_none_or(|end| secs < end.secs()))
    }

    /// Whether an alert has begun to fire since the rule began to hold, which makes a record of it as
    /// pending outdated.
    fn has_fired_in_run(&self, seen: Observation) -> bool {
        let held_from = self.history.progress.held_from.unwrap_or(seen.secs);
        let firing = self.find_notified_firing(seen.secs);
        seen.is_held && firing.is_some_and(|firing| held_from <= firing.began.secs())
    }

    /// Whether the rule holds no longer than it often did before the fault. Such a rule relies on its
    /// `for`.
    fn is_usual_hold(&self, seen: Observation) -> bool {
        let Progress { held_from, usual_hold_secs, .. } = self.history.progress;
        let limit_secs = (PAUSE_FACTOR * usual_hold_secs).min(self.find_needed_hold(seen.secs));
        let is_short = held_from.is_some_and(|from| seen.secs - from < limit_secs);
        seen.holds() && !seen.is_firing && is_short
    }

    /// The rule's `for`. If its source lists no rules, the first alert shows it to within an evaluation,
    /// and one bad step is no relapse.
    fn find_needed_hold(&self, secs: i64) -> i64 {
        let rule = &self.member.rule;
        if rule.hold_secs > 0 || secs <= rule.first_fired.secs() + self.step_secs {
            return rule.hold_secs;
        }
        (self.history.progress.first_hold_secs - EVALUATION_SECS).max(EVALUATION_SECS)
    }

    /// An alert that fires again before its metric has recovered also begins an episode, because a
    /// person may confirm a recovery between the two.
    fn begins_episode(&self, seen: Observation) -> bool {
        let held_from = self.history.progress.held_from.unwrap_or(seen.secs);
        let has_waited = seen.is_held
            && !seen.is_pending
            && seen.secs - held_from >= self.find_needed_hold(seen.secs);
        match self.find_open_episode().map(|open| open.alert_ended) {
            None => seen.is_firing || has_waited,
            Some(Some(ended)) => {
                let is_notified = self.find_notified_firing(seen.secs).is_some();
                seen.is_firing || has_waited && (ended.secs() < held_from || is_notified)
            }
            Some(None) => false,
        }
    }

    fn begin_episode(&mut self, secs: i64) {
        let unconfirmed = self.find_open_episode();
        let progress = &mut self.history.progress;
        if unconfirmed.is_none() {
            progress.traffic = self.reading.find_usual_traffic(progress.onset, secs);
            progress.first_traffic = progress.traffic;
            progress.highest_reference = None;
        }
        progress.has_alerts = false;
        let earlier_end = unconfirmed.and_then(|earlier| earlier.alert_ended);
        let began = Micros::from_secs(progress.onset).max(earlier_end.unwrap_or_default());
        self.history.episodes.push(Episode::new(began, None));
    }

    /// A missing record proves nothing while the condition holds, because records can be late or minutes
    /// apart. It then takes a notification to end the alert, as after an edit of its rule.
    fn note_alert(&mut self, seen: Observation, open: Episode) {
        let notified_end = self.find_notified(seen.secs).and_then(|firing| firing.cleared);
        let progress = &mut self.history.progress;
        progress.has_alerts |= seen.is_firing;
        let is_own = |end: &Micros| open.began < *end && end.secs() <= seen.secs;
        let notified_end = notified_end.filter(is_own).filter(|_| progress.has_alerts);
        if seen.is_firing || seen.is_pending || seen.is_held && notified_end.is_none() {
            progress.alerting_until = Some(seen.secs);
        } else if let Some(end) =
            notified_end.filter(|_| seen.is_held && open.alert_ended.is_none())
        {
            // The notification can arrive minutes after the end, and those were read as firing.
            let last_shown = self.reading.find_last_record(seen.secs);
            let last_alerting = last_shown.max(Some(end.secs() - self.step_secs));
            progress.alerting_until = progress.alerting_until.min(last_alerting);
        }
    }

    fn note_metric(&mut self, seen: Observation, is_blind: bool) {
        let progress = &mut self.history.progress;
        if seen.is_beyond_limit {
            progress.beyond_until = Some(seen.secs);
            progress.highest_reference =
                progress.highest_reference.into_iter().chain(seen.reference).reduce(f64::max);
        }
        // Retries can raise the traffic of an outage, so the usual one never exceeds that at its start.
        if seen.is_failing && !is_blind {
            let current = self.reading.measure_traffic(seen.secs, self.step_secs);
            let weight = (self.step_secs as f64 / TRAFFIC_MEMORY_SECS).min(1.0);
            let highest = progress.first_traffic.max(progress.traffic);
            progress.traffic =
                (progress.traffic + weight * (current - progress.traffic)).min(highest);
        }
    }

    /// Why it is no recovery if the metric is within its limit at this step.
    fn find_objection(&self, seen: Observation) -> Option<Doubt> {
        let progress = &self.history.progress;
        if self.history.needs_confirmation {
            return Some(Doubt::Unproven);
        }
        // A lack of data has a status of its own, and keeps a stop that was already seen.
        seen.sampled?;
        if seen.is_in_other_state {
            return Some(Doubt::OtherState);
        }
        if self.member.has_presence && progress.is_level_usual && !seen.has_level {
            return Some(Doubt::DataMissing);
        }
        let reference = self.member.proof.find_reference()?;
        reference.may_have_eased(seen.reference, progress).then_some(Doubt::Unproven)
    }

    fn update_episode(&self, mut episode: Episode, seen: Observation, is_doubted: bool) -> Episode {
        let progress = &self.history.progress;
        let Progress { failing_until, unknown_from, unknown_until, .. } = *progress;
        // Only samples that were scraped after a time can show that nothing has failed since.
        let is_sampled_until =
            |end: i64| seen.secs >= end && seen.sampled >= Some(end - self.interval_secs);
        let is_quiet_since = |since: i64, length_secs: i64| {
            is_sampled_until(since.max(unknown_until.unwrap_or(since)) + length_secs)
        };
        let long_gap_end = unknown_until.filter(|end| Some(end - RESTART_SECS) > unknown_from);
        let date = |secs: i64| Micros::from_secs(secs.max(long_gap_end.unwrap_or(secs)));
        let is_own = |secs: &i64| *secs >= episode.began.secs();
        let last_alerting = progress.alerting_until.or(progress.held_until).unwrap_or(seen.secs);
        // An alert can outlast its comparison by minutes, as under `keep_firing_for`.
        let last_beyond = progress.beyond_until.filter(is_own).unwrap_or(last_alerting);
        let last_doubted = progress.unmoved_until.filter(|secs| *secs > last_beyond);
        // If the comparison outlasts its range, the newest samples have missed what it sees.
        let earliest = episode.began.secs().max(last_beyond - self.range_secs - RESTART_SECS);
        let last_failing = failing_until.filter(|secs| *secs >= earliest).max(last_doubted);
        let last_held = last_alerting.max(last_beyond);

        let has_bursts = progress.pause_count >= MIN_PAUSES;
        episode.pause_secs =
            if has_bursts { progress.longest_pause_secs + self.interval_secs } else { 0 };
        episode.step_secs = self.step_secs;
        if episode.alert_ended.is_none() && is_sampled_until(last_alerting + self.confirming_secs) {
            episode.alert_ended = Some(Micros::from_secs(last_alerting + self.step_secs));
        }
        if is_doubted {
            episode.stopped = None;
        } else if is_quiet_since(last_held, self.confirming_secs) {
            let stopped = last_failing.unwrap_or(last_beyond);
            episode.stopped = Some(date(stopped));
            episode.cleared = Some(date(last_held.max(stopped) + self.step_secs));
        } else if episode.stopped.is_none()
            || episode.stopped != last_failing.map(Micros::from_secs)
        {
            // A stop that samples have shown is kept when the data ends later.
            let needed_secs = self.confirming_secs.max(PAUSE_FACTOR * progress.longest_pause_secs);
            episode.stopped =
                last_failing.filter(|secs| is_quiet_since(*secs, needed_secs)).map(date);
        }
        episode
    }
}
