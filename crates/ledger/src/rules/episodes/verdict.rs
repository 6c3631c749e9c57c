//! Says what the incident's rules did after an action.
//!
//! The action's metric gives its *movement*, such as "no effect". The rules then decide whether that
//! may be called a recovery. This needs no query, so it is repeated whenever an episode changes.
//!
//! | The episode of the measured rule | Verdict |
//! |---|---|
//! | Stopped before the action | Already recovering |
//! | Stopped after it, and all rules cleared | Recovered, or only quiet if the fault has paused as long before |
//! | Stopped after it, and another rule went on failing | Better, but still failing |
//! | Stopped after it, and a rule has not cleared yet | Improved |
//! | Stopped after it, and returned after no more than its earlier pauses | Only a usual pause |
//! | Goes on although its alert has cleared | No effect while the charted comparison holds, or else inconclusive |
//! | Went on after its alert, because Kafka had a new fault | Inconclusive |
//! | Has lost its data or its traffic | No data, or traffic fell |
//! | Went on | The movement |

use super::lanes::{MAX_NAMED_RULES, UNKNOWN_ALERTS};
use super::{Doubt, Episode, Lane, Lanes, Quiet, RuleStatus, Symptom};
use crate::id::TimelineEntryId;
use crate::model::event::Event;
use crate::model::state::State;
use crate::rules::action_status::{ActionStatus, find_current_assessment};
use crate::rules::assessment::{Assessment, Judgement, format_near};
use crate::rules::find_next_action;
use evidence::display::format_duration;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// People act first and fill in the form afterwards, so an action without its own time may be this
/// much older than its record.
const UNTIMED_SECS: i64 = 45;
/// Errors within this share of the way from normal to the threshold have stopped, and not only fallen.
const STOPPED_SHARE: f64 = 0.25;

/// The part of an [`Assessment`] that comes from the rules. It is stored, so its JSON must stay
/// readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RuleFindings {
    /// The rule whose metric was measured.
    pub rule: TimelineEntryId,
    /// Its name, if the incident has several rules.
    pub name: Option<String>,
    /// What that metric alone did.
    pub movement: Judgement,
    /// Whether the action's time defaulted to the time at which it was recorded.
    pub is_untimed: bool,
    /// A shorter recovery is only a brief one, such as a restart alone can give.
    pub brief_secs: i64,
    /// Whether the failure has stopped, and a rule is still to confirm that.
    pub awaits_rule: bool,
    /// Such as `DiskFull cleared at 14:07:00`.
    pub details: Vec<String>,
    /// Set while the recovery may be just another pause of a recurring fault.
    #[serde(default)]
    pub quiet: Option<Quiet>,
    /// Whether a reading has shown that the recovery outlasted those pauses. A later loss of data does
    /// not undo that.
    #[serde(default)]
    has_outlasted_pauses: bool,
    /// Set if the alert cleared after the action, and its metric does not show a recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// For how long after the window a fall that was still under way can explain the end of the
    /// episode. `None` in a verdict of an earlier release, which is judged as it was then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drain_secs: Option<i64>,
    /// The range that each of the metric's values covers, if it could not be read without one.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub averaged_secs: i64,
}

/// Whether the metric's figures show no change yet, whatever its newest samples do.
fn has_stayed(assessment: &Assessment) -> bool {
    let [before, after] = [assessment.before, assessment.after]
        .map(|level| level.map(|level| assessment.format_level(level.value)));
    before.is_some() && before == after
}

fn is_zero(secs: &i64) -> bool {
    *secs == 0
}

impl RuleFindings {
    pub fn new(
        rule: TimelineEntryId,
        movement: Judgement,
        is_untimed: bool,
        brief_secs: i64,
    ) -> Self {
        Self {
            rule,
            name: None,
            movement,
            is_untimed,
            brief_secs,
            awaits_rule: false,
            details: Vec::new(),
            quiet: None,
            has_outlasted_pauses: false,
            doubt: None,
            drain_secs: None,
            averaged_secs: 0,
        }
    }
}

/// The rules around one action.
struct Case<'a> {
    lanes: &'a Lanes,
    measured: &'a Lane,
    done: Micros,
    /// A failure that stops after this time is not said to have followed the action.
    reach: Micros,
    /// A failure that stopped before this time had stopped without the action.
    earliest: Micros,
    movement: Judgement,
}

impl Lanes {
    /// The rules by which an action can be measured, the best first: one that held at the action and
    /// stopped in the window after it, then any that held, and then the others.
    pub fn rank_for_action(&self, done: Micros, after: Window) -> Vec<&Lane> {
        let mut lanes: Vec<_> = self.list_counted().collect();
        let soon_after = done.plus_secs(-UNTIMED_SECS)..=after.end;
        lanes.sort_by_key(|lane| {
            let episode = lane.find_episode_at(done);
            let stopped = episode.and_then(|episode| episode.stopped);
            let was_over = stopped.is_some_and(|at| at < *soon_after.start());
            (episode.is_none(), was_over, !stopped.is_some_and(|at| soon_after.contains(&at)))
        });
        lanes
    }

    /// Brings the verdict into line with the episodes, and with the next action.
    pub fn judge(&self, assessment: &mut Assessment, next_action: Option<Micros>) {
        self.follow_episodes(assessment, next_action);
        self.follow_cluster(assessment);
        if assessment.judgement == Judgement::TooEarly
            && !assessment.is_early()
            && next_action == Some(assessment.window_after.end)
        {
            assessment.judgement = Judgement::CutShort;
        }
    }

    /// An action with its own metric has not recovered either while Kafka has a new fault.
    fn follow_cluster(&self, assessment: &mut Assessment) {
        let has_recovered =
            assessment.judgement == Judgement::Recovered && assessment.failed_again_at.is_none();
        if assessment.rules.is_none() && (has_recovered || assessment.kafka_doubt.is_some()) {
            let doubt = self
                .rules
                .iter()
                .filter_map(|lane| lane.doubt)
                .find(|doubt| doubt.is_about_kafka());
            assessment.judgement = doubt.map_or(Judgement::Recovered, |_| Judgement::Inconclusive);
            assessment.kafka_doubt = doubt;
        }
    }

    /// It does nothing to an assessment that was made without rules.
    fn follow_episodes(&self, assessment: &mut Assessment, next_action: Option<Micros>) {
        let Some(mut findings) = assessment.rules.clone() else { return };
        let Some(measured) = self.find(findings.rule) else { return };
        let case = Case::new(self, measured, assessment, &findings, next_action);
        let stopped = case.find_stop();
        let outages = self.list_outages();
        let outage = outages.iter().rfind(|outage| outage.began < case.done);
        let recovery = outage.and_then(Episode::find_recovery).filter(|at| *at <= case.reach);
        let relapse = outages.iter().map(|next| next.began).find(|began| *began >= case.done);
        let pending = self.list_counted().find(|lane| lane.status == RuleStatus::Pending);
        // A notification alone does not show that its rule has cleared. Data that is lost after the
        // window, or after the measured rule has cleared, does not undo a recovery.
        let is_in_doubt = |lane: &Lane| {
            let is_in_window =
                assessment.is_early() || lane.as_of <= Some(assessment.window_after.end);
            lane.status.is_unknown()
                && (lane.as_of.is_none() || is_in_window && lane.rule != measured.rule)
        };
        let is_unconfirmed = self.has_unknown_alerts
            || assessment.is_early() && pending.is_some()
            || self.list_counted().any(is_in_doubt);
        let recovery = stopped.and(recovery).filter(|_| relapse.is_some() || !is_unconfirmed);

        let is_earlier_relapse = findings.drain_secs.is_none()
            && assessment.judgement == Judgement::Recovered
            && assessment.failed_again_at.is_some();
        let usual_pause = (recovery.zip(relapse).filter(|_| !is_earlier_relapse))
            .and_then(|(recovery, relapse)| measured.find_usual_pause(recovery, relapse));
        findings.doubt = case.find_doubt().filter(|_| stopped.is_none());

        assessment.judgement = match (stopped, recovery) {
            (None, _) => case.judge_lasting_failure(assessment.window_after.end),
            (Some(at), _) if case.was_recovering(at) => Judgement::AlreadyRecovering,
            (_, Some(at))
                if relapse.is_some_and(|next| next < at.plus_secs(findings.brief_secs)) =>
            {
                Judgement::RecoveredBriefly
            }
            (_, Some(_)) if usual_pause.is_some() => Judgement::UsualPause,
            (_, Some(_)) => Judgement::Recovered,
            _ if has_stayed(assessment) => Judgement::TooEarly,
            _ if case.has_failing_rule() => Judgement::StillFailing,
            _ => Judgement::Improved,
        };
        assessment.recovered_at = recovery.map(|at| case.date(at, findings.is_untimed));
        assessment.failed_again_at = recovery.and(relapse);
        if stopped.is_some() {
            // The rule's inputs go on, so the metric's series ended with the fault.
            assessment.data_ended_at = None;
        }
        findings.name = self.rules.get(1).map(|_| measured.name.clone());
        findings.awaits_rule = stopped.is_some() && assessment.judgement == Judgement::Improved;
        let unconfirmed = stopped.filter(|_| recovery.is_none());
        let stop = unconfirmed.and_then(|at| case.describe_stop(case.date(at, false), assessment));
        findings.details = stop.into_iter().chain(case.describe_rules()).collect();
        let pending = pending.filter(|_| stopped.is_some() && relapse.is_none());
        findings.details.extend(pending.map(|lane| format!("{} is pending again", lane.name)));
        if stopped.is_none() && measured.symptom == Symptom::Percentile {
            findings.details.push("this percentile can lag by minutes".to_owned());
        }
        if assessment.judgement == Judgement::UsualPause {
            findings.details.extend(usual_pause.map(Quiet::describe_pauses));
        }
        if recovery.is_some() && outage.is_some_and(|outage| outage.is_confirmed) {
            findings.details.push("a person confirmed the recovery".to_owned());
        }
        let is_lasting = assessment.judgement == Judgement::Recovered && relapse.is_none();
        self.qualify_recovery(recovery.filter(|_| is_lasting), &mut findings);
        assessment.rules = Some(findings);
    }

    fn qualify_recovery(&self, recovery: Option<Micros>, findings: &mut RuleFindings) {
        let quiet = recovery.and_then(|at| self.compare_with_pauses(at));
        let is_past = quiet.is_some_and(|quiet| self.find_known_end() > Some(quiet.find_end()));
        findings.has_outlasted_pauses =
            is_past && (self.are_clear() || findings.has_outlasted_pauses);
        findings.quiet = quiet.filter(|_| !findings.has_outlasted_pauses);
        findings.details.extend(findings.quiet.map(Quiet::describe_pauses));
    }
}

impl State {
    /// The events that bring the recorded verdicts into line with the recorded episodes.
    pub fn list_verdict_revisions(&self) -> Vec<Event> {
        let (mut events, mut lanes) = (Vec::new(), None);
        for action in self.actions.values().filter(|action| !self.is_retracted(action.id)) {
            let Some(recorded) = find_current_assessment(self, action) else { continue };
            let mut revised = recorded.clone();
            let next_action = find_next_action(self, recorded.window_before.end);
            lanes.get_or_insert_with(|| self.list_lanes()).judge(&mut revised, next_action);
            // An open window is measured again instead, which also gives the figures of a new verdict.
            let needs_figures = recorded.is_early() && !revised.agrees_with(&recorded);
            if revised != recorded && (!needs_figures || recorded.recovered_at.is_some()) {
                revised.count_revision(Some(&recorded));
                events.push(revised.to_event(action.id));
            }
        }
        events
    }
}

impl<'a> Case<'a> {
    fn new(
        lanes: &'a Lanes,
        measured: &'a Lane,
        assessment: &Assessment,
        findings: &RuleFindings,
        next_action: Option<Micros>,
    ) -> Self {
        let (done, movement) = (assessment.window_before.end, findings.movement);
        let episode = measured.find_episode_before(done);
        let window_end = assessment.window_after.start.plus_secs(assessment.planned_secs);
        // A backlog that began to drain in the window may take much longer to empty.
        let is_draining = matches!(movement, Judgement::Improved | Judgement::StillFailing);
        let reach = window_end.plus_secs(measured.lag_secs);
        let drained = episode.and_then(|episode| episode.stopped).filter(|stopped| {
            is_draining && findings.drain_secs.is_none_or(|secs| *stopped <= reach.plus_secs(secs))
        });
        let reach = reach.max(drained.unwrap_or_default());
        let episode = episode.copied().unwrap_or_default();
        let untimed_secs = if findings.is_untimed { UNTIMED_SECS } else { 0 };
        Self {
            lanes,
            measured,
            done,
            reach: next_action.map_or(reach, |next| episode.find_reach(done, next).min(reach)),
            earliest: done.plus_secs(-episode.measure_uncertainty().max(untimed_secs)),
            movement,
        }
    }

    /// When the measured rule's failure stopped, if that says something about the action.
    fn find_stop(&self) -> Option<Micros> {
        let stopped = self.measured.find_episode_before(self.done)?.stopped?;
        // An action in a healthy time is judged by the failure that follows it, if one does.
        let mut starts = self.measured.episodes.iter().map(|episode| episode.began);
        let precedes_failure =
            stopped < self.earliest && starts.any(|at| (self.done..self.reach).contains(&at));
        (stopped <= self.reach && !precedes_failure).then_some(stopped)
    }

    fn is_intermittent(&self) -> bool {
        self.measured.find_episode_before(self.done).is_some_and(Episode::is_intermittent)
    }

    fn was_recovering(&self, stopped: Micros) -> bool {
        let was_falling = self.movement == Judgement::AlreadyRecovering && !self.is_intermittent();
        stopped < self.earliest || stopped > self.done && was_falling
    }

    /// A stop that cannot be told from the action's own time is not dated before the action.
    fn date(&self, stopped: Micros, is_untimed: bool) -> Micros {
        let is_earlier = stopped < self.earliest || is_untimed && !self.is_intermittent();
        if is_earlier { stopped } else { stopped.max(self.done) }
    }

    /// The doubt of an alert that cleared so soon after the action that the action may have cleared it.
    fn find_doubt(&self) -> Option<Doubt> {
        let episode = self.measured.find_episode_at(self.done)?;
        let ended = episode.alert_ended?;
        let is_decisive =
            |doubt: &Doubt| doubt.is_about_kafka() || self.lanes.find_unconfirmed().is_some();
        let doubt = self.measured.doubt.filter(is_decisive);
        let doubt = doubt.or(episode.is_prolonged.then_some(Doubt::KafkaFailedLonger));
        doubt.filter(|_| (self.earliest..=self.reach).contains(&ended))
    }

    fn judge_lasting_failure(&self, window_end: Micros) -> Judgement {
        let episode = self.measured.find_episode_at(self.done);
        let is_open = episode.is_some_and(|episode| episode.cleared.is_none());
        let doubt = self.find_doubt();
        match (self.movement, self.measured.status) {
            (Judgement::Worse, _) => Judgement::Worse,
            _ if doubt == Some(Doubt::StillFailing) => Judgement::NoEffect,
            (Judgement::NoEffect, _) if doubt == Some(Doubt::Unproven) => Judgement::NoEffect,
            (_, RuleStatus::Unconfirmed) if doubt.is_some() => Judgement::Inconclusive,
            _ if doubt.is_some_and(Doubt::is_about_kafka) => Judgement::Inconclusive,
            // Such a rule's metric also improves while the fault goes on.
            (movement, _)
                if self.measured.needs_confirmation
                    && movement.to_status() == ActionStatus::Improved =>
            {
                Judgement::Inconclusive
            }
            // What the metric showed of the failure stays true when its data ends later.
            (Judgement::NoEffect | Judgement::StillFailing, _) => self.movement,
            (_, RuleStatus::NoData) if is_open => Judgement::NoData,
            (_, RuleStatus::LostTraffic) if is_open => Judgement::LostTraffic,
            (Judgement::NoData, RuleStatus::Clearing) if is_open => Judgement::TooEarly,
            (Judgement::Recovered | Judgement::RecoveredBriefly, _) => {
                let went_on = episode.is_some_and(|episode| episode.lasts_until(window_end));
                if went_on { Judgement::StillFailing } else { Judgement::Improved }
            }
            (movement, _) => movement,
        }
    }

    /// Each rule that held after the action, with its last episode of the same outage within reach.
    fn list_involved(&self) -> Vec<(&'a Lane, &'a Episode)> {
        let outage = self.lanes.list_outages().into_iter().find(|found| found.includes(self.done));
        let end = outage.and_then(|outage| outage.cleared).unwrap_or(self.reach).min(self.reach);
        let latest =
            self.lanes.rules.iter().filter_map(|lane| Some((lane, lane.find_episode_before(end)?)));
        latest.filter(|(_, episode)| episode.lasts_until(self.done)).collect()
    }

    fn has_failing_rule(&self) -> bool {
        self.list_involved().into_iter().any(|(lane, episode)| match episode.stopped {
            Some(stopped) => stopped > self.reach,
            None => matches!(lane.status, RuleStatus::Firing | RuleStatus::Pending),
        })
    }

    /// `None` once the measured rule has cleared, which says more.
    fn describe_stop(&self, stopped: Micros, assessment: &Assessment) -> Option<String> {
        self.measured.find_episode_at(self.done).filter(|episode| episode.cleared.is_none())?;
        let normal = assessment.normal.unwrap_or_default();
        let margin = STOPPED_SHARE * (assessment.threshold.unwrap_or(normal) - normal);
        let is_normal = assessment.after.is_some_and(|after| after.value <= normal + margin);
        let what = match self.measured.symptom {
            Symptom::Errors if is_normal => "errors stopped",
            Symptom::Forecast => "the trend changed",
            _ => "the newest samples stopped failing",
        };
        Some(format!("{what} at about {}", format_near(stopped, self.done)))
    }

    /// One phrase for each rule, those that cleared first.
    fn describe_rules(&self) -> Vec<String> {
        let (mut cleared, mut others) = (Vec::new(), Vec::new());
        for (lane, episode) in self.list_involved() {
            let Lane { name, status, range_secs, .. } = lane;
            let has_stopped = episode.stopped.is_some_and(|at| at <= self.reach);
            let ended = episode.cleared.and(episode.find_alert_end());
            match ended.map(|at| format_near(at, self.done)) {
                Some(time) if has_stopped => cleared.push(format!("{name} cleared at {time}")),
                Some(time) if ended <= Some(self.reach) => {
                    others.push(format!("{name} cleared at {time}, before its metric recovered"));
                }
                Some(time) => others.push(format!("{name} did not clear until {time}")),
                None if has_stopped && *status == RuleStatus::Firing && *range_secs > 0 => {
                    let range = format_duration(Micros::from_secs(*range_secs).0);
                    others.push(format!(
                        "{name} {}, as it looks back {range}",
                        lane.describe_status()
                    ));
                }
                None => others.push(format!("{name} {}", lane.describe_status())),
            }
        }
        for (phrases, verb) in [(&mut cleared, "cleared"), (&mut others, "did not clear")] {
            if phrases.len() > MAX_NAMED_RULES {
                let count = phrases.split_off(MAX_NAMED_RULES - 1).len();
                phrases.push(format!("{count} more rules {verb}"));
            }
        }
        others.extend(self.lanes.has_unknown_alerts.then(|| UNKNOWN_ALERTS.to_owned()));
        [cleared, others].concat()
    }
}
