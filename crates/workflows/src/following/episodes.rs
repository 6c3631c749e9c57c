//! Reads the incident's rules, and records their episodes when those change.
//!
//! The servers share the newest reading, which the next one continues. Without it, as after a restart,
//! the reading continues from the record.

use super::kafka::{awaits_cluster, has_cluster_changed};
use super::kept_steps::Steps;
use super::subject::{INTERVAL_SECS, MAX_AGE_SECS};
use super::{AlertFollower, is_ongoing};
use core_services::failed;
use core_services::parsing::compute;
use core_services::queries::peek::Reader;
use core_services::queries::shared_reading::{ReadingLock, SharedReading};
use core_services::queries::targets::SourceFacts;
use core_services::requests::ids;
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, TimelineEntryId};
use ledger::model::event::{Event, Occurred, TimelineEvent};
use ledger::model::state::State;
use ledger::rules::episodes::{
    AlertRule, Episode, Histories, History, Lanes, RuleStatus, SetAside,
};
use recovery::episodes::{Batch, Limits};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use sources::clock::{is_ahead, is_recent};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const LIFETIME: Duration = Duration::from_secs(86_400);
/// Enough to catch up on two weeks. Once a reading has reached the present, it takes one query.
const MAX_CATCH_UP_QUERIES: usize = 16;
/// After this many failed queries in a row, the fault lies with the source and not with a rule.
const MAX_FAILURES_IN_A_ROW: usize = 3;
/// A storm can bring dozens of rules at once. The others are surveyed by the next readings.
const MAX_SURVEYS: usize = 10;
/// A rule's usual evaluation interval, by which a reading and a notification may differ.
const EVALUATION_SECS: i64 = 60;
/// Alertmanager reports a new alert of a group within five minutes by default.
const MAX_NOTIFICATION_DELAY_SECS: i64 = 600;
/// How often the rules are read to see whether a recovery outlasts the earlier pauses, which takes hours.
const QUIET_POLL_SECS: i64 = 300;
/// Samples that have not arrived after this long are missing. Prometheus looks back no further.
const MAX_LATENESS_SECS: i64 = 300;
/// A chat message or the closing of other incidents waits no longer for a slow source.
const MAX_WAIT: Duration = Duration::from_secs(10);
/// After two weeks without a new episode, nobody is waiting for the minute in which a rule clears.
const FORGOTTEN_SECS: i64 = 14 * 86_400;
const FORGOTTEN_POLL_SECS: i64 = 900;

type Rules = BTreeMap<TimelineEntryId, AlertRule>;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct RulesReading {
    read_at: Micros,
    ended_at: Micros,
    histories: Histories,
}

impl AlertFollower {
    /// Whether Inquest may read the incident's rules by itself. Asking for a first look allows that.
    pub(crate) fn reads_rules(&self, state: &State) -> bool {
        let is_open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
        let has_source = (self.sources.list_scan_targets(state).iter())
            .any(|target| target.has_metrics && self.sources.is_live_source(&target.source));
        // The chart shows which source the alerts are from.
        let awaits_chart = state.is_first_look_running() && state.find_alert_chart().is_none();
        let has_rule = state.first_look_status().is_some() && state.alert().is_some();
        is_open && has_source && has_rule && !awaits_chart
    }

    /// The lanes by the newest reading. A rule that it does not cover, or covers too early, is unknown.
    pub(super) async fn load_lanes(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Lanes, ApiError> {
        if !self.reads_rules(state) {
            return Ok(Lanes::default());
        }
        let shared = self.share_rules(ledger).load().await?;
        let now = self.clock.now();
        let mut histories = complete(shared.histories, state, now);
        let is_current = is_recent(shared.read_at, MAX_AGE_SECS, now);
        for (id, history) in &mut histories {
            let max_age_secs = MAX_AGE_SECS + EVALUATION_SECS + history.progress.delay_secs;
            let is_old = !is_current || history.through < Some(now.plus_secs(-max_age_secs));
            let reaches_present = |rule: AlertRule| self.find_reading_end(state, &rule, now) == now;
            // An incident can go on after its delegation has ended, and the last reading is then outdated.
            if is_old
                && !state.is_about_past_alert()
                && (is_ongoing(state) || state.find_alert_rule(*id).is_none_or(reaches_present))
            {
                history.status = RuleStatus::NotRead;
            }
        }
        Ok(state.list_lanes_with(&histories))
    }

    /// Reads the rules unless that has just been done. Everybody shares the reading, so `sponsor` must be
    /// that of the rules, and never a viewer.
    pub(crate) async fn read_lanes(
        &self,
        ledger: &LedgerId,
        sponsor: &ActorId,
    ) -> Result<Lanes, ApiError> {
        if self.reads_rules(&*self.incidents.state(ledger).await?) {
            let shared = self.share_rules(ledger);
            let asked_at = self.clock.now();
            let _lock = shared.lock().await?;
            let has_new_rules = self.assign_alerts(ledger).await?;
            let known = shared.load().await?;
            let now = self.clock.now();
            // A reading that ended during the wait counts, however long it took.
            let is_fresh = is_recent(known.read_at, INTERVAL_SECS, now)
                || asked_at < known.ended_at && known.ended_at <= now;
            if has_new_rules || !is_fresh {
                let reading =
                    Box::pin(self.read_histories(ledger, sponsor, known.histories)).await?;
                shared.publish(&reading, LIFETIME).await?;
                self.record_changes(ledger, &reading.histories).await?;
            }
        }
        self.load_lanes(ledger, &*self.incidents.state(ledger).await?).await
    }

    /// Drops the shared reading, so that the next one continues from the record. None begins while the
    /// returned lock is held.
    pub(crate) async fn restart_readings(
        &self,
        ledger: &LedgerId,
    ) -> Result<ReadingLock, ApiError> {
        let shared = self.share_rules(ledger);
        let lock = shared.lock().await?;
        shared.clear().await?;
        Ok(lock)
    }

    fn share_rules(&self, ledger: &LedgerId) -> SharedReading<'_, RulesReading> {
        SharedReading::new(&self.coordination, format!("episodes/{ledger}"))
    }

    /// Reads the rules with the access of their sponsor, and waits only briefly for that.
    pub(crate) async fn check_lanes(&self, ledger: &LedgerId) -> Result<Lanes, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let Some(sponsor) = state.find_rule_sponsor().cloned() else {
            return self.load_lanes(ledger, &state).await;
        };
        let (follower, own) = (self.clone(), ledger.clone());
        // Spawn a task, so that a slow reading is there for the next caller.
        let reading = self
            .tasks
            .spawn("live_reading", async move { follower.read_lanes(&own, &sponsor).await });
        match self.tasks.timeout(MAX_WAIT, reading).await {
            Ok(lanes) => lanes.map_err(failed)?,
            Err(_) => self.load_lanes(ledger, &*self.incidents.state(ledger).await?).await,
        }
    }

    /// What speaks against notifications by which all alerts had resolved at `resolved`. Alertmanager
    /// also resolves the alerts of a Prometheus or an exporter that has stopped.
    pub async fn doubt_resolution(
        &self,
        ledger: &LedgerId,
        resolved: Micros,
    ) -> Result<Option<String>, ApiError> {
        let mut lanes = self.check_lanes(ledger).await?;
        lanes.rules.retain(|lane| {
            let is_later = lane.as_of > Some(resolved.plus_secs(EVALUATION_SECS));
            // The fault may have moved to a sibling, whose alert is still pending.
            let goes_on = lane.episodes.last().is_some_and(|last| last.cleared.is_none());
            let holds = matches!(lane.status, RuleStatus::Firing | RuleStatus::Pending);
            lane.status.is_unknown() || holds && goes_on && is_later
        });
        Ok(lanes.describe_open())
    }

    /// Whether a rule must be read although nobody looks, because its end may never be notified, or
    /// because its recovery is still to outlast the earlier pauses.
    pub(super) fn awaits_rules(&self, state: &State) -> bool {
        if !is_ongoing(state) || !self.reads_rules(state) {
            return false;
        }
        let lanes = state.list_lanes();
        let is_quiet = lanes.is_quiet();
        awaits_cluster(state)
            || lanes.rules.iter().any(|lane| {
                let rule = state.find_alert_rule(lane.rule);
                (lane.is_open() || is_quiet)
                    && !lane.is_redacted
                    && !lane.episodes.is_empty()
                    && rule.is_none_or(|rule| !rule.is_surveyed || rule.query.is_some())
            })
    }

    async fn read_histories(
        &self,
        ledger: &LedgerId,
        sponsor: &ActorId,
        known: Histories,
    ) -> Result<RulesReading, ApiError> {
        let (state, read_at) = (self.incidents.state(ledger).await?, self.clock.now());
        let mut histories = complete(known, &state, read_at);
        let mut rules = state.list_alert_rules();
        rules.retain(|id, rule| {
            state.find_set_aside(*id) != Some(SetAside::Rule) && !state.is_rule_redacted(rule)
        });

        let mut surveyed = Rules::new();
        for (id, rule) in rules.iter().filter(|(_, rule)| !rule.is_surveyed).take(MAX_SURVEYS) {
            let who = self.choose_delegator(&state, sponsor, rule).await;
            match self.survey_rule(ledger, &state, who, rule.clone()).await {
                // A rule that could be read is unknown until it can be again.
                Ok(widened) if widened.query.is_none() && rule.query.is_some() => {}
                Ok(rule) => drop(surveyed.insert(*id, rule)),
                Err(why) => tracing::debug!(%ledger, why, "could not survey an alert rule"),
            }
            // The history lacks the time for which a further alert fired before it was delivered.
            let history = histories.entry(*id).or_default();
            let is_incomplete = history.through
                > Some(rule.last_added.plus_secs(MAX_NOTIFICATION_DELAY_SECS))
                || history.episodes.last().is_some_and(|last| last.stopped.is_some());
            if is_incomplete && surveyed.contains_key(id) {
                *history = History::default();
            }
        }
        if !surveyed.is_empty() {
            self.record_rules(ledger, &state, &surveyed).await?;
        }
        rules.extend(surveyed);
        rules.retain(|id, rule| {
            // A backdated resolution can end the delegation before what has been read.
            let end = self.find_reading_end(&state, rule, read_at);
            let is_finished = end < read_at
                && histories.get(id).is_some_and(|history| history.through > Some(end));
            rule.query.is_some() && !is_finished
        });
        let notified = state.list_notified_firings(&rules);
        let round = Round { ledger, sponsor, state: &state, read_at, notified };
        let mut unread = Unread { rules, ..Unread::default() };
        for _ in 0..MAX_CATCH_UP_QUERIES {
            self.read_batch(&round, &mut unread, &mut histories).await?;
        }
        Box::pin(self.read_kafka_faults(ledger, sponsor, &mut histories)).await?;
        Ok(RulesReading { read_at, ended_at: self.clock.now(), histories })
    }

    /// Reads the rule that is furthest behind, and as many others as fit in its query. A rule that the
    /// source keeps refusing must not blind the others, so rules share a query only with those that have
    /// failed equally often, and the healthy ones come first.
    async fn read_batch(
        &self,
        round: &Round<'_>,
        unread: &mut Unread,
        histories: &mut Histories,
    ) -> Result<(), ApiError> {
        let Round { ledger, sponsor, state, read_at, .. } = *round;
        let (rules, blank) = (&unread.rules, History::default());
        let history_of = |id: &TimelineEntryId| histories.get(id).unwrap_or(&blank);
        let count_failures = |id: &TimelineEntryId| history_of(id).progress.failure_count;
        let mut waiting: Vec<_> = rules.iter().collect();
        waiting.sort_by_key(|(id, rule)| {
            (count_failures(id), Batch::find_start(rule, history_of(id)))
        });
        let Some(&(&first_id, first)) = waiting.first() else { return Ok(()) };
        let failure_count = count_failures(&first_id);
        let source = first.source.clone().unwrap_or_default();
        let target =
            self.sources.list_scan_targets(state).into_iter().find(|found| found.source == source);
        let end = self.find_reading_end(state, first, read_at);
        let mut batch =
            Batch::open(first, history_of(&first_id), self.find_limits(&source, rules), end);
        let can_share = |id: &TimelineEntryId| !unread.suspects.contains(id);
        waiting.retain(|(id, rule)| {
            let is_alike = rule.source == first.source && count_failures(id) == failure_count;
            **id == first_id || is_alike && can_share(&first_id) && can_share(id)
        });
        let notified_of =
            |id: &TimelineEntryId| round.notified.get(id).cloned().unwrap_or_default();
        let candidates: Vec<_> = waiting
            .into_iter()
            .map(|(id, rule)| (*id, rule.clone(), history_of(id).clone(), notified_of(id)))
            .collect();
        // Adding a rule parses PromQL several times, which must not hold up the delivery of writes.
        let fill = move || {
            for (id, rule, history, notified) in candidates {
                batch.add(id, &rule, &history, notified);
            }
            batch
        };
        let batch = compute(ledger, fill).await?;
        let members = batch.list_rules();
        let who = self.choose_delegator(state, sponsor, first).await;
        let is_allowed = self.check_unasked_reading(who, &source).await.is_ok();
        let fits = members.contains(&first_id);
        let Some(target) = target.filter(|_| is_allowed && fits) else {
            // A rule that is too large for any query fails alone.
            for id in if fits { members } else { vec![first_id] } {
                unread.rules.remove(&id);
                histories.entry(id).or_default().status = RuleStatus::NotRead;
            }
            return Ok(());
        };
        let reader = Reader { ledger, who, stream: &target.stream, source: &source };
        let Some((batch, Steps { series, renewal })) = self.send_batch(reader, batch).await else {
            unread.note_failure(&source, &members, histories);
            return Ok(());
        };
        unread.failures_in_a_row.remove(&source);
        let (is_behind, is_partial) = (!batch.reaches_present(), renewal.is_partial);
        let onset = ledger::rules::onset(state);
        let read = move || {
            let advanced = batch.read(&series, onset);
            let settled = advanced.values().map(find_settled_end).min().flatten();
            if let Some(settled) = settled.filter(|_| !is_behind) {
                renewal.keep(&series, settled);
            }
            advanced
        };
        for (id, advanced) in compute(ledger, read).await? {
            let history = histories.entry(id).or_default();
            if !is_partial || shows_only_failure(history, &advanced) {
                *history = advanced;
            } else {
                // These steps are read again once the source answers in full.
                history.status = RuleStatus::NotRead;
                unread.rules.remove(&id);
            }
            unread.suspects.remove(&id);
        }
        if !is_behind {
            // The healthy rules that did not fit have their turn in the next reading.
            let has_failed = |id: &TimelineEntryId| {
                histories.get(id).is_some_and(|history| history.progress.failure_count > 0)
            };
            unread.rules.retain(|id, _| !members.contains(id) && has_failed(id));
        }
        Ok(())
    }

    /// The batch that was answered, with its result. That is a later one if the source keeps failing on
    /// the data of the first.
    async fn send_batch(&self, reader: Reader<'_>, batch: Batch) -> Option<(Batch, Steps)> {
        if let Ok(steps) = self.peek_steps(reader, batch.to_query()?).await {
            return Some((batch, steps));
        }
        let later = batch.skip_unreadable()?;
        let later_steps = self.peek_steps(reader, later.to_query()?).await.ok()?;
        // The source may just have returned, and then nothing need be skipped.
        match self.peek_steps(reader, batch.to_query()?).await {
            Ok(steps) => Some((batch, steps)),
            Err(_) => Some((later, later_steps)),
        }
    }

    pub(crate) fn find_limits(&self, source: &str, rules: &Rules) -> Limits {
        let ranges = rules.values().filter_map(|rule| Some(rule.query.as_ref()?.range_secs));
        let shortest_secs = ranges.filter(|secs| *secs > 0).min().unwrap_or(0);
        let policy = self.sources.find(source).map(|found| found.config().policy.clone());
        let policy = policy.unwrap_or_default();
        Limits::new(
            self.choose_finest_step(source, shortest_secs),
            i64::from(policy.max_points) - 1,
            policy.max_window_hours.map_or(i64::MAX, |hours| i64::from(hours) * 3_600),
        )
    }

    /// Records the histories that have changed, and then what follows from them.
    async fn record_changes(
        &self,
        ledger: &LedgerId,
        histories: &Histories,
    ) -> Result<(), ApiError> {
        let list_changes = |state: &State| {
            let ends_quiet =
                state.list_lanes().is_quiet() && !state.list_lanes_with(histories).is_quiet();
            let resolved = state.find_all_resolved();
            let cluster_keeper =
                histories.keys().next().filter(|_| has_cluster_changed(state, histories));
            let to_event = |(id, history): (&TimelineEntryId, &History)| {
                let recorded = state.find_history(*id).unwrap_or_default();
                let is_disputed = resolved.is_some_and(|at| outlasts(&recorded, history, at));
                (ends_quiet
                    || is_disputed
                    || cluster_keeper == Some(id)
                    || has_changed(&recorded, history))
                .then(|| history.to_change_event(*id, &recorded))
            };
            histories.iter().filter_map(to_event).collect::<Vec<_>>()
        };
        self.record_if_any(ledger, &list_changes).await?;
        self.record_consequences(ledger).await
    }

    /// Reads the rules while nobody looks, and returns how soon to do so again.
    pub(super) async fn poll_rules(&self, ledger: &LedgerId) -> Result<Duration, ApiError> {
        let (state, now) = (self.incidents.state(ledger).await?, self.clock.now());
        let is_forgotten = |lanes: &Lanes| {
            let mut latest = lanes.rules.iter().filter_map(|lane| lane.episodes.last());
            latest.all(|episode| episode.began.plus_secs(FORGOTTEN_SECS) < now)
        };
        // An incident that is opened for such an old alert waits for its first reading too.
        let is_new = (state.incident.as_ref())
            .is_some_and(|incident| is_recent(incident.opened.at, FORGOTTEN_POLL_SECS, now));
        if is_new && is_forgotten(&state.list_lanes()) {
            return Ok(Duration::from_secs(FORGOTTEN_POLL_SECS.unsigned_abs()));
        }
        drop(state);
        let lanes = self.check_lanes(ledger).await?;
        let is_ending = lanes.rules.iter().any(|lane| lane.status == RuleStatus::Clearing);
        let secs = if is_ending {
            INTERVAL_SECS
        } else if is_forgotten(&lanes) {
            FORGOTTEN_POLL_SECS
        } else if lanes.is_quiet() {
            QUIET_POLL_SECS
        } else {
            EVALUATION_SECS
        };
        Ok(Duration::from_secs(secs.unsigned_abs()))
    }

    pub(super) async fn record_consequences(&self, ledger: &LedgerId) -> Result<(), ApiError> {
        self.record_if_any(ledger, &list_consequences).await
    }

    /// Most readings change nothing, and then need not wait for the store.
    pub(super) async fn record_if_any(
        &self,
        ledger: &LedgerId,
        derive: &(dyn Fn(&State) -> Vec<Event> + Sync),
    ) -> Result<(), ApiError> {
        let if_open =
            |state: &State| if self.reads_rules(state) { derive(state) } else { Vec::new() };
        if if_open(&*self.incidents.state(ledger).await?).is_empty() {
            return Ok(());
        }
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), &if_open).await
    }
}

/// What the queries of one reading share.
struct Round<'a> {
    ledger: &'a LedgerId,
    sponsor: &'a ActorId,
    state: &'a State,
    read_at: Micros,
    notified: BTreeMap<TimelineEntryId, Vec<Episode>>,
}

/// The rules that a reading has yet to bring to the present.
#[derive(Default)]
struct Unread {
    rules: Rules,
    /// Those whose shared query has just failed. Each is asked for alone.
    suspects: BTreeSet<TimelineEntryId>,
    /// For each source.
    failures_in_a_row: BTreeMap<String, usize>,
}

impl Unread {
    fn note_failure(
        &mut self,
        source: &str,
        members: &[TimelineEntryId],
        histories: &mut Histories,
    ) {
        for id in members {
            histories.entry(*id).or_default().note_failed_reading();
        }
        match members {
            [only] => drop(self.rules.remove(only)),
            several => self.suspects.extend(several),
        }
        let failures = self.failures_in_a_row.entry(source.to_owned()).or_default();
        *failures += 1;
        if *failures == MAX_FAILURES_IN_A_ROW {
            self.rules.retain(|_, rule| rule.source.as_deref() != Some(source));
        }
    }
}

/// The events that end silenced alerts on the timeline, and bring verdicts into line with the episodes.
pub(super) fn list_consequences(state: &State) -> Vec<Event> {
    let end_entry = |(timeline_entry, cleared): (TimelineEntryId, Micros)| {
        let entry = state.moments.get(&timeline_entry)?;
        let until = Some(cleared.max(entry.occurred.at.plus_secs(1)));
        Some(Event::Timeline(TimelineEvent::Corrected {
            moment: timeline_entry,
            occurred: Occurred { until, open: false, ..entry.occurred },
            text: entry.text.clone(),
            cites: entry.cites.clone(),
            kind: None,
            stream: None,
        }))
    };
    let ends = state.list_unreported_ends().into_iter().filter_map(end_entry);
    ends.chain(state.list_verdict_revisions()).collect()
}

/// Up to when the samples of a rule have arrived. Those of a gap that has just begun may only be late,
/// which the next reading can tell only if it fetches them again.
fn find_settled_end(history: &History) -> Option<Micros> {
    let through = history.through?;
    let gap_start = history.progress.unknown_from.map(Micros::from_secs);
    let may_be_late = |start: &Micros| {
        history.status == RuleStatus::NoData && through < start.plus_secs(MAX_LATENESS_SECS)
    };
    Some(gap_start.filter(may_be_late).unwrap_or(through))
}

/// Whether `advanced` would be true even if data was missing: the rule fires, and nothing more has ended.
fn shows_only_failure(known: &History, advanced: &History) -> bool {
    let list_ends = |history: &History| {
        let episodes = history.episodes.iter();
        let ends = episodes.flat_map(|one| [one.stopped, one.cleared, one.alert_ended]);
        ends.flatten().collect::<BTreeSet<_>>()
    };
    advanced.status == RuleStatus::Firing && list_ends(advanced).is_subset(&list_ends(known))
}

/// Whether `read` is the first to show that the rule still fires after its alerts have `resolved`, as it
/// does for a silenced sibling. The chat corrects itself only by what is on record.
fn outlasts(recorded: &History, read: &History, resolved: Micros) -> bool {
    let is_later = |history: &History| history.through > Some(resolved.plus_secs(EVALUATION_SECS));
    read.status == RuleStatus::Firing && is_later(read) && !is_later(recorded)
}

/// Leaves out what changes with every reading, such as the pauses of a noisy fault.
fn has_changed(recorded: &History, read: &History) -> bool {
    let is_same = |(old, new): (&Episode, &Episode)| {
        (old.began, old.stopped, old.cleared) == (new.began, new.stopped, new.cleared)
            && old.alert_ended == new.alert_ended
            && old.is_intermittent() == new.is_intermittent()
    };
    recorded.status != read.status
        || recorded.alert_state != read.alert_state
        || recorded.doubt != read.doubt
        || recorded.episodes.len() != read.episodes.len()
        || !recorded.episodes.iter().zip(&read.episodes).all(is_same)
}

/// Gives each rule its newest history. One from before the clock was set back starts again.
fn complete(mut shared: Histories, state: &State, now: Micros) -> Histories {
    let choose = |id: TimelineEntryId| {
        let known = shared.remove(&id).or_else(|| state.find_history(id));
        let usable = known.filter(|history| !history.through.is_some_and(|at| is_ahead(at, now)));
        (id, usable.unwrap_or_default())
    };
    state.list_alert_rules().into_keys().map(choose).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_that_fires_after_its_alerts_have_resolved_is_recorded_once() {
        let read_at = |secs, status| {
            let mut history = History::default();
            (history.through, history.status) = (Some(Micros::from_secs(secs)), status);
            history
        };
        let is_recorded = |recorded_secs, read| {
            outlasts(&read_at(recorded_secs, RuleStatus::Firing), &read, Micros::from_secs(1_000))
        };
        assert!(is_recorded(0, read_at(1_120, RuleStatus::Firing)));
        assert!(!is_recorded(0, read_at(1_030, RuleStatus::Firing)));
        assert!(!is_recorded(0, read_at(1_120, RuleStatus::Clearing)));
        assert!(!is_recorded(1_120, read_at(1_180, RuleStatus::Firing)));
    }
}
