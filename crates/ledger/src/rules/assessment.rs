//! The verdict on an action, in more detail than an [`ActionStatus`] can hold.
//!
//! The server reaches it from the history of the action's metric, and records it in the same write as
//! the measurement. A measurement without one is judged by its medians, in `rules::effect`.

use crate::id::{ActionId, EvidenceId};
use crate::model::event::{ActionEvent, Event};
use crate::rules::action_status::ActionStatus;
use crate::rules::episodes::{Doubt, Quiet, RuleFindings};
use evidence::display::{format_duration, format_value};
use evidence::secrets::mask;
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A recovery is dated to within about one usual scrape interval.
pub(crate) const ESTIMATE_ERROR_SECS: i64 = 15;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Judgement {
    /// The metric is back at its healthy level, and the traffic goes on.
    Recovered,
    /// It was back, but failed again almost at once.
    RecoveredBriefly,
    /// It has clearly improved, but is not known to be healthy.
    Improved,
    /// It has clearly improved, and is still at a level that counts as failing.
    StillFailing,
    NoEffect,
    Worse,
    /// Some series improved, and others got worse.
    Mixed,
    /// The improvement began before the action.
    AlreadyRecovering,
    TooEarly,
    /// The series end before they show an effect.
    NoData,
    /// Most of the traffic has gone, so fewer failures prove nothing.
    LostTraffic,
    /// The alert cleared or its metric improved, but that proves nothing about the fault.
    Inconclusive,
    /// The fault returned after a pause that was no longer than its earlier ones.
    UsualPause,
    /// The metric crossed its normal level, and the rule goes on firing.
    PastNormal,
    /// The next action ended the window before it showed anything.
    CutShort,
}

impl Judgement {
    pub fn label(self) -> &'static str {
        match self {
            Self::Recovered => "Recovered",
            Self::RecoveredBriefly => "Recovered only briefly",
            Self::Improved => "Improved",
            Self::StillFailing => "Better, but still failing",
            Self::NoEffect => "No effect",
            Self::Worse => "Worse",
            Self::Mixed => "Mixed",
            Self::AlreadyRecovering => "Already recovering before the action",
            Self::TooEarly => "Too early to tell",
            Self::NoData => "No data to compare",
            Self::LostTraffic => "Traffic fell, so the effect is unknown",
            Self::Inconclusive => "Alert cleared",
            Self::UsualPause => "Only a usual pause",
            Self::PastNormal => "Moved past its normal value",
            Self::CutShort => "Cut short by the next action",
        }
    }

    /// The closest `ActionStatus`, which makes fewer distinctions.
    pub fn to_status(self) -> ActionStatus {
        match self {
            Self::Recovered | Self::Improved | Self::StillFailing => ActionStatus::Improved,
            Self::NoEffect => ActionStatus::NoEffect,
            Self::Worse => ActionStatus::Worse,
            Self::Mixed | Self::RecoveredBriefly => ActionStatus::Mixed,
            Self::AlreadyRecovering
            | Self::TooEarly
            | Self::NoData
            | Self::LostTraffic
            | Self::Inconclusive
            | Self::UsualPause
            | Self::PastNormal
            | Self::CutShort => ActionStatus::Inconclusive,
        }
    }
}

/// The mean of a metric over a stretch of time. A share is weighted by its traffic.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Level {
    pub value: f64,
    pub window: Window,
}

/// The time that each value of a metric covers, as with `rate(…[5m])`.
#[derive(Clone, Copy, Debug)]
pub struct AveragedRange {
    secs: i64,
}

impl AveragedRange {
    /// `None` for a metric without a range.
    pub fn new(secs: i64) -> Option<Self> {
        (secs > 0).then_some(Self { secs })
    }

    /// The words that follow a figure, with their comma.
    pub fn to_suffix(self) -> String {
        format!(", with each value covering {}", self.format())
    }

    fn to_remark(self) -> String {
        format!("each value covers {}", self.format())
    }

    fn format(self) -> String {
        format_duration(Micros::from_secs(self.secs).0)
    }
}

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assessment {
    pub judgement: Judgement,
    pub window_before: Window,
    /// The part of the window after the action that had passed.
    pub window_after: Window,
    /// The whole length of that window.
    pub planned_secs: i64,
    /// As [`format_value`] names it; may be empty.
    pub unit: String,
    /// Set if the levels are no counts that occurred, but a rate times this range of an `increase`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scaled_secs: Option<i64>,
    /// The labels of the series that decided the verdict. Empty if there is only one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub series: String,
    /// Just before the action.
    pub before: Option<Level>,
    /// Since the recovery, or else at the end of the data.
    pub after: Option<Level>,
    /// The level before the incident.
    pub normal: Option<f64>,
    /// The alert's threshold, if the action is measured by the alert's metric.
    pub threshold: Option<f64>,
    pub recovered_at: Option<Micros>,
    pub failed_again_at: Option<Micros>,
    /// Set if the data ends before the window does.
    pub data_ended_at: Option<Micros>,
    /// About how many requests `after` covers.
    pub requests: Option<f64>,
    /// The run that has the traffic, and the values without the metric's range.
    pub checks: Option<EvidenceId>,
    /// How many different verdicts the action has had, including this one.
    pub revision: u32,
    /// Whether it differs from the verdict before it.
    pub is_news: bool,
    /// Whether it is settled, and the verdict before it was not or was another.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_settled_news: bool,
    /// `None` for an action with its own metric, or in an incident without rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules: Option<RuleFindings>,
    /// For an action with its own metric: why the recovery of that metric does not count for now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) kafka_doubt: Option<Doubt>,
}

impl Assessment {
    /// It has no figures yet.
    pub fn new(window_before: Window, window_after: Window, planned_secs: i64) -> Self {
        Self {
            judgement: Judgement::TooEarly,
            window_before,
            window_after,
            planned_secs,
            unit: String::new(),
            scaled_secs: None,
            series: String::new(),
            before: None,
            after: None,
            normal: None,
            threshold: None,
            recovered_at: None,
            failed_again_at: None,
            data_ended_at: None,
            requests: None,
            checks: None,
            revision: 0,
            is_news: false,
            is_settled_news: false,
            rules: None,
            kafka_doubt: None,
        }
    }

    pub fn to_event(&self, action: ActionId) -> Event {
        ActionEvent::Assessed { action, verdict: Some(Arc::new(self.clone())) }.into()
    }

    /// Whether both assessments have the same judgement, and agree on whether the metric failed
    /// again or is only quiet. Their figures may differ.
    pub fn agrees_with(&self, other: &Self) -> bool {
        self.judgement == other.judgement
            && self.failed_again_at.is_some() == other.failed_again_at.is_some()
            && self.find_quiet().is_some() == other.find_quiet().is_some()
    }

    /// The recovery, while it may be just another pause of a recurring fault.
    pub fn find_quiet(&self) -> Option<Quiet> {
        self.rules.as_ref()?.quiet
    }

    /// Why the end of the alert is no recovery.
    pub fn find_doubt(&self) -> Option<Doubt> {
        self.rules.as_ref().map_or(self.kafka_doubt, |rules| rules.doubt)
    }

    pub fn is_early(&self) -> bool {
        self.window_after.secs() < self.planned_secs
    }

    /// Whether more data is unlikely to change the verdict, except by a relapse.
    pub fn is_settled(&self) -> bool {
        let awaits_rule = self.rules.as_ref().is_some_and(|rules| rules.awaits_rule);
        self.recovered_at.is_some()
            || !self.is_early() && !awaits_rule && self.judgement != Judgement::TooEarly
    }

    /// Notes how it differs from the verdict that it replaces.
    pub fn count_revision(&mut self, earlier: Option<&Self>) {
        self.is_news = earlier.is_none_or(|earlier| !earlier.agrees_with(self));
        self.is_settled_news =
            self.is_settled() && (self.is_news || !earlier.is_some_and(Self::is_settled));
        self.revision = earlier.map_or(0, |earlier| earlier.revision) + u32::from(self.is_news);
    }

    /// The detailed name that the API gives. It has "so far" if the rest of the window may well change it, and "for a time" if a
    /// recovery has not lasted.
    pub fn name_verdict(&self) -> String {
        use Judgement::{Improved, NoEffect, Recovered, StillFailing, Worse};
        let has_cleared = self.rules.as_ref().is_none_or(|rules| rules.doubt.is_some());
        let ending = match self.judgement {
            Judgement::Inconclusive if !has_cleared => return "Cannot tell".to_owned(),
            Recovered if self.find_quiet().is_some() => return "Quiet, not yet proven".to_owned(),
            Recovered if self.failed_again_at.is_some() => " for a time",
            Improved | NoEffect | StillFailing | Worse if !self.is_settled() => " so far",
            _ => "",
        };
        format!("{}{ending}", self.judgement.label())
    }

    /// Such as `3 min of 10 min measured, as of 19:01:00`.
    pub fn describe_extent(&self) -> String {
        let Window { start, end } = self.window_after;
        let measured = format_duration(self.data_ended_at.unwrap_or(end).0 - start.0);
        if !self.is_early() {
            return format!("{measured} measured");
        }
        let planned = format_duration(Micros::from_secs(self.planned_secs).0);
        format!("{measured} of {planned} measured, as of {}", self.format_time(end))
    }

    fn format_time(&self, at: Micros) -> String {
        format_near(at, self.window_before.end)
    }

    /// One of its levels, with the unit.
    pub fn format_level(&self, value: f64) -> String {
        match self.scaled_secs {
            Some(secs) => format_value(value / secs as f64, "/s"),
            None => format_value(value, &self.unit),
        }
    }

    /// The level just before the action. `None` if the stored one is that of a failure which had stopped
    /// by then, since the change from it did not follow the action.
    pub(crate) fn find_level_before(&self) -> Option<Level> {
        let stopped = self.find_earlier_recovery();
        self.before.filter(|level| {
            stopped.is_none_or(|at| at <= level.window.start.plus_secs(ESTIMATE_ERROR_SECS))
        })
    }

    /// When the failure stopped, if that was before the action, which gets no credit for it.
    pub(crate) fn find_earlier_recovery(&self) -> Option<Micros> {
        let is_uncredited = self.judgement == Judgement::AlreadyRecovering;
        self.recovered_at.filter(|at| is_uncredited && *at < self.window_before.end)
    }

    /// Such as `0% since about 18:58:04, from 54%, over about 809 requests`.
    pub fn describe_values(&self) -> String {
        let format = |value: f64| self.format_level(value);
        // The last rule can clear after the time that the level covers.
        let recovered = self.recovered_at.filter(|at| {
            self.rules.is_none()
                || self
                    .after
                    .is_some_and(|after| *at <= after.window.start.plus_secs(ESTIMATE_ERROR_SECS))
        });
        let recovered = recovered.filter(|_| self.find_earlier_recovery().is_none());
        let mut text = match (self.find_level_before(), self.after, recovered) {
            (Some(before), Some(after), Some(recovered)) => {
                // "Since" suits only an early reading, which is shown with an "as of" time.
                let period = if self.is_early() && self.failed_again_at.is_none() {
                    format!("since about {}", self.format_time(recovered))
                } else {
                    let [start, end] = [recovered, after.window.end].map(|at| self.format_time(at));
                    format!("between about {start} and {end}")
                };
                format!("{} {period}, from {}", format(after.value), format(before.value))
            }
            (Some(before), Some(after), None) if self.recovered_at > Some(after.window.end) => {
                let end = self.format_time(after.window.end);
                format!("{} by {end}, from {}", format(after.value), format(before.value))
            }
            (Some(before), Some(after), None) => {
                format!("{} after the action, from {}", format(after.value), format(before.value))
            }
            (Some(before), None, _) => format!("{} before the action", format(before.value)),
            (None, Some(after), _) if self.find_earlier_recovery().is_some() => {
                format!("{} after the action", format(after.value))
            }
            (None, ..) if self.find_earlier_recovery().is_some() => {
                return "no value after the action".to_owned();
            }
            (None, ..) => return "no data before the action".to_owned(),
        };
        let range = self.find_range().filter(|range| self.includes_before(*range));
        text.extend(range.map(AveragedRange::to_suffix));
        if let Some(requests) = self.requests {
            text += &format!(", over about {} requests", format_value(requests, ""));
        }
        if !self.series.is_empty() {
            // In backticks, so that a label is not read as a citation.
            text += &format!(", for `{}`", mask(&self.series).replace('`', "'"));
        }
        let rule = self.rules.as_ref().and_then(|rules| rules.name.as_ref());
        text.extend(rule.map(|name| format!(", for `{}`", name.replace('`', "'"))));
        if self.recovered_at.is_none() {
            text.extend(self.normal.map(|normal| format!("; normally {}", format(normal))));
            let threshold = self.threshold.map(format);
            text.extend(threshold.map(|value| format!("; the threshold is {value}")));
        }
        text
    }

    fn find_range(&self) -> Option<AveragedRange> {
        AveragedRange::new(self.rules.as_ref()?.averaged_secs)
    }

    /// Whether the level after the action is an average that still includes the time before it.
    fn includes_before(&self, range: AveragedRange) -> bool {
        let unmixed_from = self.window_before.end.plus_secs(range.secs);
        self.after.is_some_and(|after| after.window.start < unmixed_from)
    }

    /// The caveats to show with the verdict, such as a relapse or an early end of the data.
    pub(crate) fn list_remarks(&self) -> Vec<String> {
        let relapse = self
            .failed_again_at
            .map(|at| format!("failed again at about {}", self.format_time(at)));
        let details = self.rules.iter().flat_map(|rules| rules.details.clone());
        let details = details.chain(self.kafka_doubt.map(|doubt| doubt.describe().to_owned()));
        details.chain(self.describe_lead()).chain(relapse).chain(self.describe_data_end()).collect()
    }

    /// What limits the trust in the verdict's sentence, such as an early end of the data.
    pub fn list_limits(&self) -> Vec<String> {
        let range = self.find_range().map(AveragedRange::to_remark);
        [self.describe_lead(), self.describe_data_end(), range].into_iter().flatten().collect()
    }

    fn describe_lead(&self) -> Option<String> {
        let has_lead = self.judgement == Judgement::Recovered && self.find_lead_secs().is_some();
        has_lead.then(|| "the recovery began before the action was recorded".to_owned())
    }

    fn describe_data_end(&self) -> Option<String> {
        self.data_ended_at.map(|at| format!("the data ends at {}", self.format_time(at)))
    }

    /// How long before the action's time the metric recovered, if that is more than the estimate's error.
    pub fn find_lead_secs(&self) -> Option<i64> {
        let lead_secs = self.window_before.end.secs() - self.recovered_at?.secs();
        (lead_secs > ESTIMATE_ERROR_SECS).then_some(lead_secs)
    }
}

/// The time of day, with the date unless it is that of the action.
pub(crate) fn format_near(at: Micros, done: Micros) -> String {
    if at.day() == done.day() { at.clock() } else { at.short() }
}
