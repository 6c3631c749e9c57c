//! The alert that an incident began with, and what Inquest's first look made of it.

mod delegation;
mod firings;
mod first_look;
mod gaps;
mod leads;
mod metric;
mod starts;

pub use delegation::{DelegationEnds, record_delegation_ends};
pub use firings::{FiringChange, ReportedAlert, STEADY_SECS};
pub use first_look::{FirstLookStatus, MAX_FIRST_LOOK_SECS, PastedRule, ScanPeriod, ScanRequest};
pub use gaps::{Gaps, plan_gap_end, plan_gap_start};
pub use leads::RecordedLeads;
pub use metric::describe_alert_metric;
pub use starts::{KnownFirings, UNKNOWN_START, record_reported_start};

pub(crate) use firings::Span;

use crate::id::{EvidenceId, TimelineEntryId};
use crate::model::event::{
    Direction, Event, Milestone, Occurred, Precision, Provenance, TimelineEntryKind, TimelineEvent,
};
use crate::model::state::State;
use crate::rules::episodes::Lane;
use crate::subjects::alert::AlertEvent;
use crate::subjects::incident::is_web_url;
use crate::text::{escape_markdown, printable};
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// An alert comes from outside, so these bound what is recorded of it.
const MAX_NAME_CHARS: usize = 120;
const MAX_LABELS: usize = 40;
const MAX_LABEL_BYTES: usize = 300;
const MAX_URL_BYTES: usize = 2_000;
const MAX_EXPRESSION_BYTES: usize = 4_000;
/// How much a chart shows after the last thing that is known to have happened.
pub const AFTERMATH_SECS: i64 = 600;
/// A shorter window has too few samples, so the scan of a fresh outage starts before its onset.
pub const MIN_SCAN_SECS: i64 = 120;
/// What to tell people while [`State::has_unknown_alerts`] holds.
pub const UNKNOWN_ALERTS_WARNING: &str =
    "Some of Alertmanager's alerts are not on the timeline, and may still be firing.";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    pub name: String,
    pub started: Micros,
    /// Set if no alert fired, and the rule is the [level](crate::rules::episodes::ChartLevel) that has this
    /// timeline entry. `started` is then the latest crossing on its chart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<TimelineEntryId>,
    /// When the alert resolved. Set only if it had already resolved when the incident was started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended: Option<Micros>,
    /// For an alert that had already resolved, when its metric became healthy again, as estimated
    /// from its chart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovered: Option<Micros>,
    /// The latest return of its metric to the usual range.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metric_return: Option<MetricReturn>,
    /// As the alert gave it. Link only to [`Self::find_runbook`].
    pub runbook: String,
    /// The run of its expression without the threshold.
    pub chart: Option<EvidenceId>,
    /// Which way that chart must move for the alert to stop firing.
    pub recovery: Option<Direction>,
    /// The onset that was estimated from that chart.
    pub onset: Option<Micros>,
    /// When the rule's condition became true, if its `for` made the alert wait.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_since: Option<Micros>,
    /// When the errors that the scans found began, if that was shortly before the chart's onset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_errors: Option<Micros>,
    /// The start of the relapse that the latest scans are about. The timeline may not have it yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scanned_relapse: Option<Micros>,
    /// The number in the rule, if it fires above or below one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub threshold: Option<String>,
    /// The labels that select its series, and so its own state among those of its rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Vec<(String, String)>>,
    /// The labels with which it fired that the incident lacks, because other alerts of its group differ.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub further_labels: Vec<(String, String)>,
    /// The last event after which Inquest has brought the chart up to date.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub charted_through: Option<u64>,
    /// Whether somebody has had the scans repeated.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_rescanned: bool,
    /// Who asked for the latest first look, unless the alert started it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<ScanRequest>,
    /// Whether the latest first look repeats one whose server stopped.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_resumed: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pasted_rule: Option<PastedRule>,
    /// The restricted sources that somebody with access has had scanned for all readers.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub shared_sources: BTreeSet<String>,
    /// Until when the first look may run; `None` without one. [`State::first_look_status`] has its
    /// status.
    pub deadline: Option<Micros>,
    pub is_finished: bool,
    /// A sentence for each part that the first look left out.
    pub skipped: Vec<String>,
}

/// When the metric of an alert was back in its usual range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetricReturn {
    /// When the failure stopped, which identifies the outage.
    pub stopped: Micros,
    pub returned: Micros,
}

impl Alert {
    pub fn new(name: &str, started: Micros, runbook: &str) -> Self {
        let name = printable(name).take(MAX_NAME_CHARS).collect();
        let runbook = if runbook.len() > MAX_URL_BYTES { "" } else { runbook }.trim().to_owned();
        Self { name, started, runbook, ..Self::default() }
    }

    /// Keeps those of its `labels` that are not among the incident's.
    pub fn set_further_labels(&mut self, state: &State, labels: &[(String, String)]) {
        let further = labels.iter().filter(|(name, value)| {
            let is_known = state.incident.iter().any(|incident| incident.labels.contains_key(name));
            !is_known && name != "alertname" && name.len() + value.len() <= MAX_LABEL_BYTES
        });
        self.further_labels = further.take(MAX_LABELS).cloned().collect();
    }

    /// Leaves out an expression that is too long, which its source may still list.
    pub fn set_pasted_rule(&mut self, expression: Option<String>, source: Option<String>) {
        let expression = expression.filter(|text| text.len() <= MAX_EXPRESSION_BYTES);
        self.pasted_rule = Some(PastedRule { expression, source });
    }

    pub fn find_runbook(&self) -> Option<&str> {
        Some(self.runbook.as_str()).filter(|url| is_web_url(url))
    }

    pub fn is_running(&self, now: Micros) -> bool {
        !self.is_finished && self.deadline.is_some_and(|deadline| now < deadline)
    }

    pub fn to_event(&self) -> Event {
        AlertEvent::Recorded { alert: Some(Box::new(self.clone())) }.into()
    }

    /// The events that record this alert. If the alert has a deadline, they also start the first
    /// look and mark the alert's timeline entry as the detection, adding that entry if needed.
    pub fn list_first_events(&self, state: &State) -> Vec<Event> {
        let mut events = vec![self.to_event()];
        if self.deadline.is_none() {
            return events;
        }
        events.push(FirstLookStatus::Running.to_event());
        let own = state
            .moments
            .values()
            .find(|entry| entry.kind == TimelineEntryKind::Alert && self.begins_with(state, entry));
        let timeline_entry = own.map_or(TimelineEntryId::next(&state.moments), |entry| entry.id);
        if own.is_none() {
            let start = Occurred::point(self.started, Precision::Second);
            events.push(Event::Timeline(TimelineEvent::Added {
                moment: timeline_entry,
                occurred: Occurred { until: self.ended, ..start },
                text: format!("{} fired", escape_markdown(&self.name)),
                cites: Vec::new(),
                stream: None,
                kind: TimelineEntryKind::Alert,
                told: Provenance::default(),
            }));
        }
        let milestone = Milestone::Detected;
        events.push(Event::Timeline(TimelineEvent::MilestoneNamed {
            milestone,
            moment: Some(timeline_entry),
            also: true,
        }));
        events
    }
}

impl State {
    pub fn alert(&self) -> Option<Alert> {
        Some(self.alerts.alert.as_ref()?.value.clone())
    }

    /// A warning that names the alerts whose timeline entries have no end, or else says that some
    /// alerts are unknown. `None` if neither is the case.
    pub fn describe_firing_alerts(&self) -> Option<String> {
        let transfers = self.transfers();
        let firing: Vec<String> = (self.timeline_entries())
            .filter(|entry| transfers.find_departure(entry).is_none())
            .filter(|entry| entry.kind == TimelineEntryKind::Alert && entry.occurred.open)
            .filter(|entry| !self.is_retracted(entry.id))
            .map(|entry| entry.id.to_string())
            .collect();
        let subject = match firing.len() {
            0 => return self.has_unknown_alerts().then(|| UNKNOWN_ALERTS_WARNING.to_owned()),
            1 => "An alert".to_owned(),
            count => format!("{count} alerts"),
        };
        let entries = firing.join(", ");
        Some(format!(
            "{subject} may still be firing: no end time is recorded for {entries} on the timeline."
        ))
    }

    /// Whether a rule that counts has not cleared, or some alerts are unknown.
    ///
    /// Ignores an alert that is neither notified nor read, such as an imported one, because nothing
    /// would ever end it.
    pub fn may_alerts_fire(&self) -> bool {
        let (lanes, is_notified) = (self.list_lanes(), self.has_alert_groups());
        let is_followed = |lane: &Lane| is_notified || self.find_alert_rule(lane.rule).is_some();
        lanes.has_unknown_alerts
            || lanes.rules.iter().any(|lane| lane.is_open() && is_followed(lane))
    }

    /// Whether all of the incident's alerts had resolved well before the incident was opened. The
    /// metric's current value then says nothing about the incident.
    pub fn is_about_past_alert(&self) -> bool {
        let (Some(incident), Some(ended)) =
            (&self.incident, self.alert().and_then(|alert| alert.ended))
        else {
            return false;
        };
        let is_long_over = |end: Micros| end.plus_secs(AFTERMATH_SECS) < incident.opened.at;
        let alerts = self.list_reported_alerts();
        is_long_over(ended)
            && alerts.iter().all(|alert| !alert.is_firing && is_long_over(alert.since))
    }

    /// When the metric of a past alert recovered. `None` if that is unknown, or its chart is retracted.
    pub fn find_past_recovery(&self) -> Option<Micros> {
        self.find_alert_chart()?;
        self.alert()?.recovered.filter(|_| self.is_about_past_alert())
    }

    /// When the alert's metric returned to its usual range after the failure that `stopped`.
    pub fn find_return(&self, stopped: Micros) -> Option<Micros> {
        let found = self.alerts.alert.as_ref()?.value.metric_return?;
        (found.stopped == stopped).then_some(found.returned)
    }

    /// A warning for the leads of an incident with an alert, if their baseline may not be healthy.
    pub fn doubt_baseline(&self, baseline_end: Micros) -> Option<&'static str> {
        let alert = self.alert()?;
        if let Some(lookback) = self.find_lookback().filter(|_| baseline_end <= alert.started) {
            let start = baseline_end.plus_secs(-MIN_SCAN_SECS);
            if lookback.has_fault_in(Window { start, end: baseline_end }) {
                return Some(match lookback.healthy {
                    Some(_) => "The fault is older than the baseline, which may therefore hold it.",
                    None => "No healthy period was found, so the baseline may hold the fault.",
                });
            }
            if lookback.find_start().is_some_and(|began| baseline_end <= began) {
                return None;
            }
        }
        let is_from_person = super::onset(self).is_some() && self.qualify_onset().is_none();
        if alert.onset.or(alert.first_errors).is_none() && !is_from_person {
            return Some("The onset is unknown, so the baseline may hold the fault.");
        }
        (super::onset(self)? < baseline_end)
            .then_some("The baseline ends after the onset, so it may hold the fault.")
    }

    /// The chart of the alert's expression, unless it is retracted, or the level behind it is gone.
    pub fn find_alert_chart(&self) -> Option<EvidenceId> {
        let alert =
            self.alert().filter(|alert| alert.level.is_none() || self.find_level().is_some())?;
        alert.chart.filter(|chart| !self.is_retracted(*chart))
    }

    /// Whether the onset is only a time of the alert, by which the impact had begun.
    pub fn is_onset_bound(&self) -> bool {
        let is_of_alert = |alert: Alert| {
            let estimates = [alert.onset, alert.first_errors];
            alert.level.is_none() && !estimates.contains(&crate::rules::onset(self))
        };
        self.qualify_onset().is_some() && self.alert().is_some_and(is_of_alert)
    }

    /// Where the incident's onset comes from, until a person has corrected it.
    pub fn qualify_onset(&self) -> Option<&'static str> {
        // An onset that is a timeline entry does not come from the alert.
        if super::milestone::find_assigned_entry(self, Milestone::Onset).is_some() {
            return None;
        }
        let onset = super::onset(self)?;
        let alert = self.alert()?;
        if alert.first_errors == Some(onset) {
            return Some("estimated from the first errors");
        }
        if alert.onset == Some(onset) {
            return Some("estimated from the chart");
        }
        if alert.held_since == Some(onset) {
            return Some("when the alert's condition began");
        }
        let origin =
            if alert.level.is_some() { "when the level was crossed" } else { "the alert's start" };
        (alert.started.secs() == onset.secs()).then_some(origin)
    }
}
