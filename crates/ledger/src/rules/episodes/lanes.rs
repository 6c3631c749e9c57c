//! Joins what was read of each rule with its notifications, and with what people have set aside.
//!
//! The source decides about every firing that it has shown, because a silenced alert is never reported
//! as resolved. Any other firing follows its notifications.

use super::{
    AlertRule, AlertState, ChartLevel, Doubt, Episode, Histories, History, KafkaHistory, Lookback,
    RuleQuery, RuleStatus, SetAside, Symptom,
};
use crate::id::TimelineEntryId;
use crate::model::state::State;
use crate::rules::alert::Span;
use crate::text::one_line;
use evidence::secrets::mask;
use evidence::telemetry::{
    LabelRole, describe_blind_alert, is_stateful_pod, name_subject, workload_of_pod,
};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(super) const UNKNOWN_ALERTS: &str = "some alerts are unknown";
const MAX_NAME_CHARS: usize = 120;
/// A sentence names this many rules, and counts the others.
pub(super) const MAX_NAMED_RULES: usize = 3;

/// One rule through the incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Lane {
    pub rule: TimelineEntryId,
    pub name: String,
    /// What it fired for, such as `pod kafka-*`. Empty if its alerts have no subject in common.
    pub subject: String,
    pub alert_count: usize,
    /// Whether the incident began with one of its alerts.
    pub is_opening: bool,
    /// Whether it is a [`ChartLevel`], for which no alert fires.
    #[serde(default)]
    pub is_level: bool,
    pub status: RuleStatus,
    #[serde(default)]
    pub alert_state: AlertState,
    /// Set if the alert has cleared, and its metric does not show a recovery.
    #[serde(default)]
    pub doubt: Option<Doubt>,
    /// Whether a person has confirmed the last recovery in the place of the metric.
    #[serde(default)]
    pub is_confirmed: bool,
    /// Whether the rule is of a kind whose clearing never proves a recovery.
    #[serde(default)]
    pub needs_confirmation: bool,
    /// The time that the status describes. `None` if only notifications give the status.
    pub as_of: Option<Micros>,
    /// The episodes that count, oldest first.
    pub episodes: Vec<Episode>,
    /// The episodes that had ended before those, by the [`Lookback`]. They are no outages of this incident.
    #[serde(default)]
    pub earlier: Vec<Episode>,
    /// The episodes that a person has set aside, oldest first.
    pub unrelated: Vec<Episode>,
    /// Whether a person has set the whole rule aside.
    pub is_set_aside: bool,
    /// Whether it follows its notifications, because a part of its query was redacted.
    #[serde(default)]
    pub is_redacted: bool,
    pub normal: Option<f64>,
    /// These three are those of its [`RuleQuery`](super::RuleQuery).
    pub range_secs: i64,
    pub lag_secs: i64,
    pub symptom: Symptom,
}

impl Lane {
    /// Whether the rule stands in the way of a recovery.
    pub fn is_open(&self) -> bool {
        let is_unrelated = self.unrelated.last().is_some_and(|last| last.cleared.is_none());
        self.status != RuleStatus::Clear && !self.episodes.is_empty() && !is_unrelated
    }

    /// The words that follow its name in a sentence.
    pub(super) fn describe_status(&self) -> String {
        match (self.status, self.doubt) {
            (RuleStatus::Firing, _) if self.is_level => "still holds".to_owned(),
            (RuleStatus::Unconfirmed, Some(doubt)) => {
                format!("has cleared, but {}", doubt.describe())
            }
            (status, _) => status.describe().to_owned(),
        }
    }

    /// Its episodes with the earlier ones. One that outlasts its only result is cut at that end.
    pub(super) fn list_known_episodes(&self) -> impl Iterator<Item = Episode> {
        let end = self.as_of.filter(|_| self.status == RuleStatus::ResultEnded);
        let all = self.earlier.iter().chain(&self.episodes);
        all.map(move |episode| Episode { stopped: episode.stopped.or(end), ..*episode })
    }

    /// Adds the earlier episodes, and takes the normal level from before the first of them.
    fn look_back(&mut self, lookback: Lookback, set_aside: Option<&SetAside>) {
        if lookback.decides_normal() || self.normal.is_none() {
            self.normal = lookback.normal;
        }
        let first = self.episodes.iter().chain(&self.unrelated).map(|own| own.began).min();
        for episode in lookback.episodes.into_iter().filter(|episode| episode.cleared < first) {
            let is_unrelated = set_aside.is_some_and(|aside| aside.covers(&episode));
            if is_unrelated { &mut self.unrelated } else { &mut self.earlier }.push(episode);
        }
        self.unrelated.sort_by_key(|episode| episode.began);
    }

    /// The last episode that began before `at`.
    pub(crate) fn find_episode_before(&self, at: Micros) -> Option<&Episode> {
        self.episodes.iter().rfind(|episode| episode.began < at)
    }

    pub fn find_episode_at(&self, at: Micros) -> Option<&Episode> {
        self.find_episode_before(at).filter(|episode| episode.lasts_until(at))
    }
}

/// All that says whether an incident is broken.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Lanes {
    /// The rule of the opening alert comes first.
    pub rules: Vec<Lane>,
    /// Whether a notification has left out alerts, whose rules may not be among these.
    pub has_unknown_alerts: bool,
}

impl Lanes {
    pub fn find(&self, rule: TimelineEntryId) -> Option<&Lane> {
        self.rules.iter().find(|lane| lane.rule == rule)
    }

    /// The lanes that have an episode which counts.
    pub fn list_counted(&self) -> impl Iterator<Item = &Lane> {
        self.rules.iter().filter(|lane| !lane.episodes.is_empty())
    }

    /// The periods in which any rule held, oldest first.
    pub fn list_outages(&self) -> Vec<Episode> {
        Episode::join(self.rules.iter().flat_map(|lane| &lane.episodes).copied().collect())
    }

    /// When the last outage ended, if every rule is known to be clear.
    pub fn find_recovery(&self) -> Option<Micros> {
        self.list_outages().last()?.find_recovery().filter(|_| self.are_clear())
    }

    pub fn are_clear(&self) -> bool {
        !self.has_unknown_alerts && !self.rules.iter().any(Lane::is_open)
    }

    /// What stands in the way of a recovery, such as `DiskFull still fires`.
    pub fn describe_open(&self) -> Option<String> {
        let open = self.rules.iter().filter(|lane| lane.is_open());
        let mut parts: Vec<_> =
            open.map(|lane| format!("{} {}", lane.name, lane.describe_status())).collect();
        if parts.len() > MAX_NAMED_RULES {
            let others = parts.split_off(MAX_NAMED_RULES - 1).len();
            parts.push(format!("{others} more rules have not cleared"));
        }
        parts.extend(self.has_unknown_alerts.then(|| UNKNOWN_ALERTS.to_owned()));
        (!parts.is_empty()).then(|| parts.join("; "))
    }
}

impl State {
    /// The lanes as of the last change of each rule.
    pub fn list_lanes(&self) -> Lanes {
        self.list_lanes_with(&Histories::new())
    }

    /// `readings` take the place of the recorded histories.
    pub fn list_lanes_with(&self, readings: &Histories) -> Lanes {
        let mut unassigned = self.group_current_spans();
        let opening = self.find_opening_entry();
        let mut lanes = Vec::new();
        let rules = self.list_alert_rules();
        let find_history = |id| readings.get(&id).cloned().or_else(|| self.find_history(id));
        let first = rules.keys().next().copied().and_then(find_history);
        let kafka = first.map(|history| history.kafka).unwrap_or_default();
        for (&id, rule) in &rules {
            let own = rule.alerts.iter().filter_map(|alert| unassigned.remove(alert));
            let spans: Vec<_> = own.flatten().collect();
            // A pasted alert has no span. Notified ones lose theirs when they move out.
            let is_pasted = rule.notifications.is_empty() && !self.is_retracted(id);
            if is_pasted || !spans.is_empty() {
                let mut lane = self.build_lane(id, rule, find_history(id), &spans, &kafka);
                lane.is_opening = opening.is_some_and(|entry| rule.alerts.contains(&entry));
                lane.name.extend(tell_apart(rule, &rules));
                lanes.push(lane);
            }
        }
        let reads_rules = !lanes.is_empty();
        for (id, spans) in unassigned {
            let Some(entry) = self.moments.get(&id) else { continue };
            let is_opening = opening == Some(id);
            let alert = is_opening.then(|| self.alert()).flatten();
            let name = alert.map_or_else(|| entry.text.clone(), |alert| alert.name);
            // Where Inquest reads rules, a notified alert has one that is still to be read.
            let is_surveyed = !reads_rules || self.find_notification(entry).is_none();
            let rule = AlertRule { name, alerts: vec![id], is_surveyed, ..AlertRule::default() };
            lanes.push(Lane { is_opening, ..self.build_lane(id, &rule, None, &spans, &kafka) });
        }
        lanes.retain(|lane| !lane.episodes.is_empty() || !lane.unrelated.is_empty());
        let level = self.find_level();
        if let Some(level) = &level {
            let read = lanes.extract_if(.., |lane| lane.rule == level.entry).next();
            lanes.push(self.build_level_lane(level, read));
        }
        lanes.sort_by_key(|lane| (!lane.is_opening, lane.rule));
        if let Some(opening) = lanes.first_mut().filter(|lane| lane.is_opening)
            && let Some(lookback) = match level.filter(|_| opening.is_level) {
                Some(level) => Some(level.extend_lookback(self.find_lookback())),
                None => self.find_lookback(),
            }
        {
            opening.look_back(lookback, self.find_set_aside(opening.rule).as_ref());
        }
        Lanes { rules: lanes, has_unknown_alerts: self.has_unknown_alerts() }
    }

    /// The spans of each alert, by its first entry. Alertmanager repeats resolved alerts for a while,
    /// so those that arrived resolved, from before the incident, are left out.
    pub(crate) fn group_current_spans(&self) -> BTreeMap<TimelineEntryId, Vec<Span<'_>>> {
        let began = self.alert().map(|alert| alert.started);
        let groups = self.group_spans().into_values().filter_map(|mut spans| {
            spans.retain(|span| {
                span.end.is_none() || span.end >= began || span.entry.corrected.is_some()
            });
            Some((spans.iter().map(|span| span.entry.id).min()?, spans))
        });
        groups.collect()
    }

    /// The timeline entries that are still open although their rule has cleared, as happens to a
    /// silenced alert, each with the time at which it did.
    pub fn list_unreported_ends(&self) -> BTreeMap<TimelineEntryId, Micros> {
        let groups = self.group_current_spans();
        let mut ends = BTreeMap::new();
        for (id, rule) in self.list_alert_rules() {
            let Some(mut history) = self.find_history(id).filter(|_| rule.is_surveyed) else {
                continue;
            };
            self.apply_confirmations(&mut history);
            let spans = rule.alerts.iter().filter_map(|alert| groups.get(alert)).flatten();
            for span in spans.filter(|span| span.entry.occurred.open) {
                let over = find_covering(&history, span).filter(|found| found.cleared.is_some());
                ends.extend(over.and_then(Episode::find_alert_end).map(|at| (span.entry.id, at)));
            }
        }
        ends
    }

    /// The level's own result gives the episodes, unless a reading of the source has `read` some.
    fn build_level_lane(&self, level: &ChartLevel, read: Option<Lane>) -> Lane {
        let is_followed = self.find_opening_entry() == Some(level.entry);
        let lane = read.unwrap_or_else(|| {
            let history = History {
                through: Some(level.crossings.known.end),
                status: if is_followed { RuleStatus::NotRead } else { RuleStatus::ResultEnded },
                episodes: level.crossings.episodes.clone(),
                ..History::default()
            };
            let query = Some(RuleQuery::default());
            let rule = AlertRule { is_surveyed: true, query, ..AlertRule::default() };
            self.build_lane(level.entry, &rule, Some(history), &[], &KafkaHistory::default())
        });
        let name = mask(&level.describe()).into_owned();
        Lane { name, alert_count: 0, is_opening: is_followed, is_level: true, ..lane }
    }

    fn build_lane(
        &self,
        id: TimelineEntryId,
        rule: &AlertRule,
        history: Option<History>,
        spans: &[Span<'_>],
        kafka: &KafkaHistory,
    ) -> Lane {
        let mut history = history.filter(|_| rule.query.is_some()).unwrap_or_default();
        let is_redacted = self.is_rule_redacted(rule);
        history.take_notified_ends(spans);
        let is_confirmed = self.apply_confirmations(&mut history);
        if is_confirmed && history.status.is_unknown() {
            history.status = RuleStatus::Clear;
        }
        if is_redacted {
            end_by_notifications(&mut history, spans);
        }
        let unseen = spans.iter().filter(|span| find_covering(&history, span).is_none());
        let reported = self.follow_notifications(&unseen.collect::<Vec<_>>());
        let mut episodes = reported.episodes;
        let is_read = rule.is_surveyed
            && history.status != RuleStatus::NotRead
            && episodes.iter().all(|reported| Some(reported.began) <= history.through);
        let (status, as_of) = if reported.doubt.is_some() && history.status != RuleStatus::Firing {
            (RuleStatus::Unconfirmed, None)
        } else if episodes.iter().any(|own| own.find_alert_end().is_none()) {
            let is_blind = describe_blind_alert(&rule.name).is_some();
            (if is_blind { RuleStatus::NoData } else { RuleStatus::Firing }, None)
        } else if is_redacted {
            (history.status, None)
        } else if rule.is_surveyed && rule.query.is_none() {
            (RuleStatus::Clear, None)
        } else if is_read {
            (history.status, history.through)
        } else {
            (RuleStatus::NotRead, history.through)
        };
        let alert_state = match status {
            RuleStatus::Firing if as_of.is_none() => AlertState::Firing,
            RuleStatus::Clear | RuleStatus::Unconfirmed if as_of.is_none() => AlertState::Cleared,
            _ => history.find_alert_state(),
        };
        let doubt = history.find_doubt().filter(|_| status == history.status);
        let doubt = doubt.or(reported.doubt.filter(|_| status == RuleStatus::Unconfirmed));
        episodes.extend(history.episodes);
        let set_aside = self.find_set_aside(id);
        let (unrelated, episodes) = (Episode::join(episodes).into_iter())
            .partition(|episode| set_aside.as_ref().is_some_and(|aside| aside.covers(episode)));
        let query = rule.query.clone().unwrap_or_default();
        let subject = describe_subject(rule).unwrap_or_default();
        let mut lane = Lane {
            rule: id,
            name: one_line(&mask(&rule.name), MAX_NAME_CHARS),
            subject: mask(&subject).into_owned(),
            alert_count: rule.alerts.len(),
            is_opening: false,
            is_level: false,
            status,
            alert_state,
            doubt,
            is_confirmed: is_confirmed || reported.is_confirmed,
            needs_confirmation: history.needs_confirmation,
            as_of,
            episodes,
            earlier: Vec::new(),
            unrelated,
            is_set_aside: set_aside == Some(SetAside::Rule),
            is_redacted,
            normal: history.normal,
            range_secs: query.range_secs,
            lag_secs: query.lag_secs,
            symptom: query.symptom,
        };
        let last_alerting = history.progress.alerting_until.map(Micros::from_secs);
        let clearing_since = last_alerting.filter(|_| status == RuleStatus::Clearing);
        self.apply_kafka_faults(&mut lane, kafka, clearing_since);
        lane
    }
}

/// Lets the notifications end the last episode of a rule that can no longer be read. The rule is
/// unknown if they do not tell of that episode.
fn end_by_notifications(history: &mut History, spans: &[Span<'_>]) {
    history.status = if spans.is_empty() { RuleStatus::NotRead } else { RuleStatus::Clear };
    let Some(open) = history.episodes.last_mut().filter(|last| last.cleared.is_none()) else {
        return;
    };
    let reported = spans.iter().map(|span| Episode::new(span.entry.occurred.at, span.end));
    match Episode::join(reported.collect()).iter().find(|found| found.lasts_until(open.began)) {
        Some(Episode { cleared: None, .. }) => {
            (history.status, open.stopped) = (RuleStatus::Firing, None);
        }
        Some(ended) => (open.stopped, open.cleared) = (ended.stopped, ended.cleared),
        None => history.status = RuleStatus::NotRead,
    }
}

/// Names the workload if several of its pods fired, or if the rule is read for a pod whose successor
/// will have another name.
fn describe_subject(rule: &AlertRule) -> Option<String> {
    let mut labels = rule.list_common_labels();
    for (name, pods) in rule.labels.iter().filter(|(name, _)| LabelRole::Pod.includes(name)) {
        let Some(first) = pods.first() else { continue };
        let workload = workload_of_pod(first);
        if (pods.len() > 1 || rule.query.is_some() && !is_stateful_pod(first))
            && pods.iter().all(|pod| pod != workload && workload_of_pod(pod) == workload)
        {
            labels.retain(|(other, _)| other != name);
            labels.push((name.clone(), format!("{workload}-*")));
        }
    }
    name_subject(&labels)
}

/// An ending such as ` (critical)` for the name of a rule that shares it with another.
fn tell_apart(rule: &AlertRule, all: &BTreeMap<TimelineEntryId, AlertRule>) -> Option<String> {
    let differs = |(name, _): &(String, String)| {
        let mut namesakes = all.values().filter(|other| other.name == rule.name);
        namesakes.any(|other| other.labels.get(name) != rule.labels.get(name))
    };
    let differing = rule.list_common_labels().into_iter().filter(differs);
    let (_, value) = differing.min_by_key(|(name, _)| name != "severity")?;
    Some(format!(" ({})", one_line(&mask(&value), MAX_NAME_CHARS)))
}

/// The episode in which the source shows a notified firing.
fn find_covering<'a>(history: &'a History, span: &Span<'_>) -> Option<&'a Episode> {
    // An entry that was ended and then reported as firing again outweighs the reading that ended it.
    let reopened = span.entry.corrected.as_ref().filter(|_| span.end.is_none());
    history.episodes.iter().find(|episode| {
        episode.lasts_until(span.entry.occurred.at)
            && span.end.is_none_or(|end| episode.began <= end)
            && reopened.is_none_or(|stamp| episode.lasts_until(stamp.at))
    })
}
