//! Says what became of an action. Every page, message and export asks [`judge_action`].
//!
//! The record can hold three kinds of outcome. The first one that an action has decides:
//!
//! | Outcome | Where it comes from | Its type |
//! |---|---|---|
//! | An assessment | The server followed the action's metric and the alert rules | [`Judgement`] |
//! | A comparison of medians | A person chose two results, or an earlier release measured the action | [`Verdict`] |
//! | A report | A person stated the outcome without measuring it | [`StatedOutcome`] |
//!
//! All three types are stored or part of the API, so they cannot be merged. [`ActionStatus`] is what they have
//! in common. `plain` has the five verdicts that people see, and `wording` puts one into a sentence. The
//! steps of one fix are judged `together`, and `pending` lists the actions that are not done.

mod pending;
mod plain;
mod together;
mod wording;

pub use together::group_close_actions;

use crate::id::ActionId;
use crate::model::event::StatedOutcome;
use crate::model::state::{Action, State};
use crate::rules::assessment::{Assessment, Judgement};
use crate::rules::episodes::Lanes;
use crate::rules::{
    MeasurementStage, Verdict, find_next_action, measured_verdict, measurement_stage,
    stated_afterwards,
};
use serde::{Deserialize, Serialize};

pub use pending::{describe_pending_actions, pending_actions};
pub use plain::PlainVerdict;

/// What became of one action.
#[derive(Clone)]
pub struct ActionVerdict<'a> {
    state: &'a State,
    action: &'a Action,
    pub status: ActionStatus,
    pub caveat: Option<OutcomeCaveat>,
    /// Set if an assessment decided the status.
    pub assessment: Option<Assessment>,
    /// Whether the steps of one fix share it. `action` is then the step that was measured.
    is_together: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ActionStatus {
    Proposed,
    Approved,
    Declined,
    /// Done, with no known outcome.
    NotMeasured,
    Improved,
    NoEffect,
    Worse,
    Mixed,
    /// Measured without a verdict: too little data, an early reading, or outdated windows.
    Inconclusive,
}

impl ActionStatus {
    pub fn label(self) -> &'static str {
        match self {
            Self::Proposed => "Awaiting approval",
            // An action that its author added as a to-do has this status without any approval.
            Self::Approved => "To do",
            Self::Declined => "Declined",
            Self::NotMeasured => "Effect not measured",
            Self::Improved => "Improved",
            Self::NoEffect => "No effect",
            Self::Worse => "Worse",
            Self::Mixed => "Mixed",
            Self::Inconclusive => "Not enough data",
        }
    }

    pub fn is_done(self) -> bool {
        !matches!(self, Self::Proposed | Self::Approved | Self::Declined)
    }

    /// Whether it says what the action did.
    fn names_effect(self) -> bool {
        matches!(self, Self::Improved | Self::NoEffect | Self::Worse | Self::Mixed)
    }
}

/// Why an outcome is weaker evidence than a measurement planned before the action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OutcomeCaveat {
    MetricChosenAfterwards,
    Reported,
}

impl OutcomeCaveat {
    pub fn label(self) -> &'static str {
        match self {
            Self::MetricChosenAfterwards => "metric chosen afterwards",
            Self::Reported => "reported, not measured",
        }
    }
}

pub fn judge_action<'a>(state: &'a State, action: &'a Action) -> ActionVerdict<'a> {
    together::judge_together(state, action).unwrap_or_else(|| judge_alone(state, action))
}

pub(crate) fn judge_alone<'a>(state: &'a State, action: &'a Action) -> ActionVerdict<'a> {
    let assessment = find_current_assessment(state, action);
    let status = match (&assessment, &action.decided) {
        (Some(assessment), _) => assessment.judgement.to_status(),
        _ if action.done.is_some() && action.measured.is_some() => judge_medians(state, action),
        _ if action.done.is_some() => judge_report(state.stated_outcome(action.id)),
        (None, None) => ActionStatus::Proposed,
        (None, Some((_, true, _))) => ActionStatus::Approved,
        (None, Some((_, false, _))) => ActionStatus::Declined,
    };
    let caveat = if !status.names_effect() {
        None
    } else if action.measured.is_none() {
        Some(OutcomeCaveat::Reported)
    } else {
        is_picked_afterwards(state, action).then_some(OutcomeCaveat::MetricChosenAfterwards)
    };
    ActionVerdict { state, action, status, caveat, assessment, is_together: false }
}

/// The action's assessment, unless another action or the onset has moved into its windows.
pub fn find_current_assessment(state: &State, action: &Action) -> Option<Assessment> {
    let assessment = state.find_assessment(action)?;
    let stage = measurement_stage(state, action)?;
    matches!(stage, MeasurementStage::Early | MeasurementStage::Final).then_some(assessment)
}

/// Medians give a verdict only if their windows are complete, and include no other action.
fn judge_medians(state: &State, action: &Action) -> ActionStatus {
    if measurement_stage(state, action).is_some_and(|stage| stage != MeasurementStage::Final) {
        return ActionStatus::Inconclusive;
    }
    match measured_verdict(action) {
        Some(Verdict::Improved) => ActionStatus::Improved,
        Some(Verdict::None) => ActionStatus::NoEffect,
        Some(Verdict::Worse) => ActionStatus::Worse,
        Some(Verdict::Mixed) => ActionStatus::Mixed,
        _ => ActionStatus::Inconclusive,
    }
}

fn judge_report(reported: Option<StatedOutcome>) -> ActionStatus {
    match reported {
        Some(StatedOutcome::Improved) => ActionStatus::Improved,
        Some(StatedOutcome::NoEffect) => ActionStatus::NoEffect,
        Some(StatedOutcome::Worse) => ActionStatus::Worse,
        None => ActionStatus::NotMeasured,
    }
}

/// Whether somebody could have picked the action's metric for its result.
pub fn is_picked_afterwards(state: &State, action: &Action) -> bool {
    // The alert's metric was fixed before the action, whenever it was attached to the action.
    let is_alert_metric =
        || action.expects.as_ref().is_some_and(|(_, effect)| state.is_alert_metric(effect));
    // The releases that compared medians made no such exception, and their published reports are
    // rebuilt from the record.
    let is_by_medians = action.measured.is_some() && state.find_assessment(action).is_none();
    stated_afterwards(action) && (is_by_medians || !is_alert_metric())
}

impl Assessment {
    /// Whether its recovery is a person's word, which the metric did not show.
    pub fn rests_on_confirmation(&self, state: &State) -> bool {
        if self.judgement != Judgement::Recovered || self.rules.is_none() {
            return false;
        }
        let outages = state.list_lanes().list_outages();
        let own = outages.iter().rfind(|outage| outage.began < self.window_before.end);
        own.is_some_and(|outage| outage.is_confirmed)
    }
}

impl ActionVerdict<'_> {
    /// The verdict by a reading that is newer than the record. `live` is that reading's assessment of any
    /// action, and counts only for its own.
    #[must_use]
    pub fn follow_reading(self, live: Option<(ActionId, &Assessment)>, lanes: &Lanes) -> Self {
        let Some(done) = self.action.done.as_ref().map(|done| done.at) else { return self };
        let own =
            live.filter(|(id, found)| *id == self.action.id && found.window_before.end == done);
        let newest = own.map(|(_, found)| found).or(self.assessment.as_ref());
        let Some(mut assessment) = newest.cloned() else { return self };
        lanes.judge(&mut assessment, find_next_action(self.state, done));
        let status = assessment.judgement.to_status();
        let is_picked = status.names_effect() && is_picked_afterwards(self.state, self.action);
        let caveat = is_picked.then_some(OutcomeCaveat::MetricChosenAfterwards);
        Self { status, caveat, assessment: Some(assessment), ..self }
    }

    /// Whether its figures are those of the action, and not of another step of the same fix.
    pub fn is_measured_on(&self, action: &Action) -> bool {
        self.action.id == action.id
    }

    /// Whether a person has confirmed the recovery in the place of the metric.
    pub fn is_confirmed(&self) -> bool {
        self.assessment.as_ref().is_some_and(|found| found.rests_on_confirmation(self.state))
    }

    /// Whether the status is "improved" although the failure goes on, has come back, or may only have
    /// paused.
    pub fn is_better_but_failing(&self) -> bool {
        self.assessment.as_ref().is_some_and(|assessment| {
            assessment.judgement == Judgement::StillFailing
                || assessment.judgement == Judgement::Recovered
                    && assessment.failed_again_at.is_some()
                || assessment.find_quiet().is_some()
                || self.has_helped_for_a_time()
        })
    }

    /// The status that chooses its colour and icon. Only a lasting improvement of the metric is green.
    pub fn choose_shown_status(&self) -> ActionStatus {
        if self.is_better_but_failing() || self.is_confirmed() {
            ActionStatus::Mixed
        } else {
            self.status
        }
    }

    /// Whether the measurement of a later action found the same metric nearer to its old level than to
    /// the improved one. Without a rule, nothing else tells of a relapse after the measured window.
    pub(crate) fn has_helped_for_a_time(&self) -> bool {
        let (Some(own), Some((_, metric))) = (&self.assessment, &self.action.expects) else {
            return false;
        };
        let (Some(failing), Some(improved)) = (own.before, own.after) else { return false };
        let has_unwatched_improvement = self.status == ActionStatus::Improved
            && own.rules.is_none()
            && own.failed_again_at.is_none();
        if !has_unwatched_improvement || self.state.is_first_edition() {
            return false;
        }
        let mut levels = self.state.actions.values().filter_map(|other| {
            let found = other.measured.as_ref().and(other.assessment.as_ref())?;
            let before = found.before.filter(|level| improved.window.end <= level.window.start)?;
            let (_, effect) = other.done.as_ref().and(other.expects.as_ref())?;
            let is_same = effect.source == metric.source && effect.ask.text() == metric.ask.text();
            (is_same && found.series == own.series && !self.state.is_retracted(other.id))
                .then_some(before.value)
        });
        levels.any(|later| (later - failing.value).abs() < (later - improved.value).abs())
    }
}
