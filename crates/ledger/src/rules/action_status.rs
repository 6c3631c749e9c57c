//! The status and outcome of each action.

use crate::model::event::StatedOutcome;
use crate::model::state::{Action, State};
use crate::rules::assessment::{Assessment, Judgement};
use crate::rules::retraction_impact::RetractionImpact;
use crate::rules::{
    MeasurementStage, Verdict, describe_change, describe_effect, early_verdict,
    find_competing_change, list_done_actions, measured_verdict, measurement_stage,
    stated_afterwards,
};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use crate::compat::view_action_list::*;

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
}

impl Action {
    /// Whether one write recorded both the proposal and its approval, so that nobody reviewed it.
    pub(crate) fn is_added_as_to_do(&self) -> bool {
        matches!(&self.decided, Some((stamp, true, _))
            if stamp.at == self.proposed.at && stamp.by == self.proposed.by)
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

/// The actions that are neither done, declined nor retracted, oldest first.
pub fn pending_actions(state: &State) -> impl Iterator<Item = &Action> {
    state.actions.values().map(AsRef::as_ref).filter(|action: &&Action| {
        action.done.is_none()
            && !matches!(action.decided, Some((_, false, _)))
            && !state.is_retracted(action.id)
    })
}

/// One sentence for each of the [`pending_actions`].
pub fn describe_pending_actions(state: &State) -> Option<String> {
    let impact = RetractionImpact::of(state);
    let describe = |action: &Action| {
        let status = match action.decided {
            None => "still awaits a decision",
            Some(_) => "is not done yet",
        };
        let warning =
            impact.for_item(action.id.into()).map(|_| ", and depends on a retracted claim");
        format!("{} {status}{}.", action.id, warning.unwrap_or_default())
    };
    let sentences: Vec<String> = pending_actions(state).map(describe).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// The action's assessment, unless another action or the onset has moved into its windows.
pub fn find_current_assessment(state: &State, action: &Action) -> Option<Assessment> {
    let assessment = state.find_assessment(action)?;
    let stage = measurement_stage(state, action)?;
    matches!(stage, MeasurementStage::Early | MeasurementStage::Final).then_some(assessment)
}

/// Whether the metric could have been picked for its result. The alert's metric is exempt, because
/// it was fixed beforehand. A measurement without an assessment is never exempt, because its caveat
/// may be in a published report.
pub(crate) fn is_picked_afterwards(state: &State, action: &Action) -> bool {
    let is_alerts =
        action.expects.as_ref().is_some_and(|(_, effect)| state.is_alert_metric(effect));
    let is_by_medians = action.measured.is_some() && state.find_assessment(action).is_none();
    stated_afterwards(action) && (!is_alerts || is_by_medians)
}

/// The values before and after a measured action, in note markup.
pub fn describe_measurement(state: &State, action: &Action) -> Option<String> {
    let (_, before, after) = action.measured.as_ref()?;
    Some(match state.find_assessment(action) {
        // The status of an early reading already says how much was measured.
        Some(found) if found.is_early() => found.describe_values(),
        Some(found) => format!("{} ({})", found.describe_values(), found.describe_extent()),
        None => describe_change(before, after),
    })
}

/// A measurement takes precedence over a reported outcome.
pub fn action_status(state: &State, action: &Action) -> (ActionStatus, Option<OutcomeCaveat>) {
    let late = is_picked_afterwards(state, action).then_some(OutcomeCaveat::MetricChosenAfterwards);
    if let Some(assessment) = find_current_assessment(state, action) {
        let status = assessment.judgement.to_status();
        return (status, late.filter(|_| status != ActionStatus::Inconclusive));
    }
    let reported = Some(OutcomeCaveat::Reported);
    if measurement_stage(state, action).is_some_and(|stage| stage != MeasurementStage::Final) {
        return (ActionStatus::Inconclusive, None);
    }
    match (measured_verdict(action), state.stated_outcome(action.id)) {
        (None, _) => match action.decided {
            None => (ActionStatus::Proposed, None),
            Some((_, true, _)) => (ActionStatus::Approved, None),
            Some((_, false, _)) => (ActionStatus::Declined, None),
        },
        (Some(Verdict::Improved), _) => (ActionStatus::Improved, late),
        (Some(Verdict::None), _) => (ActionStatus::NoEffect, late),
        (Some(Verdict::Worse), _) => (ActionStatus::Worse, late),
        (Some(Verdict::Mixed), _) => (ActionStatus::Mixed, late),
        _ if action.measured.is_some() => (ActionStatus::Inconclusive, None),
        (_, Some(StatedOutcome::Improved)) => (ActionStatus::Improved, reported),
        (_, Some(StatedOutcome::NoEffect)) => (ActionStatus::NoEffect, reported),
        (_, Some(StatedOutcome::Worse)) => (ActionStatus::Worse, reported),
        (_, None) => (ActionStatus::NotMeasured, None),
    }
}

/// The outcome without its caveats, such as `Better, but still failing`.
pub fn name_outcome(state: &State, action: &Action) -> String {
    match (find_current_assessment(state, action), action_status(state, action).0) {
        (_, ActionStatus::Improved) if has_helped_for_a_time(state, action) => {
            "Helped for a time".to_owned()
        }
        (Some(assessment), _) => assessment.name_verdict(),
        (None, ActionStatus::Inconclusive) => describe_inconclusive(state, action),
        (None, ActionStatus::NotMeasured) if action.expects.is_some() => {
            "Effect not measured yet".to_owned()
        }
        (None, status) => status.label().to_owned(),
    }
}

/// For example, `Improved (reported, not measured)`.
pub fn describe_status(state: &State, action: &Action) -> String {
    match list_outcome_notes(state, action).as_slice() {
        [] => name_outcome(state, action),
        notes => format!("{} ({})", name_outcome(state, action), notes.join("; ")),
    }
}

/// Whether its status is "improved" although the failure goes on, has come back, or may only have
/// paused.
pub fn is_better_but_failing(state: &State, action: &Action) -> bool {
    find_current_assessment(state, action).is_some_and(|found| {
        found.judgement == Judgement::StillFailing
            || found.judgement == Judgement::Recovered && found.failed_again_at.is_some()
            || found.find_quiet().is_some()
            || has_helped_for_a_time(state, action)
    })
}

/// Whether the measurement of a later action found the same metric nearer to its old level than to the
/// improved one. Without a rule, nothing else tells of a relapse after the measured window.
pub(crate) fn has_helped_for_a_time(state: &State, action: &Action) -> bool {
    let Some((_, metric)) = &action.expects else { return false };
    let improvement = find_current_assessment(state, action).filter(|own| {
        own.rules.is_none()
            && own.failed_again_at.is_none()
            && own.judgement.to_status() == ActionStatus::Improved
    });
    let Some(Assessment { before: Some(failing), after: Some(improved), series, .. }) = improvement
    else {
        return false;
    };
    let mut levels = list_done_actions(state).into_iter().filter_map(|other| {
        other.expects.as_ref().filter(|(_, effect)| {
            effect.source == metric.source && effect.ask.text() == metric.ask.text()
        })?;
        state.find_assessment(other).filter(|found| found.series == series)?.before
    });
    !state.is_first_edition()
        && levels.any(|later| {
            improved.window.end <= later.window.start
                && (later.value - failing.value).abs() < (later.value - improved.value).abs()
        })
}

/// What a reader of [`name_outcome`] must know too.
pub fn list_outcome_notes(state: &State, action: &Action) -> Vec<String> {
    let (status, caveat) = action_status(state, action);
    let mut notes = Vec::from_iter(caveat.map(|caveat| caveat.label().to_owned()));
    if let Some(assessment) = find_current_assessment(state, action) {
        notes.extend(assessment.is_early().then(|| assessment.describe_extent()));
        notes.extend(assessment.list_remarks());
    }
    notes.extend(list_doubts(state, action));
    if status == ActionStatus::Inconclusive {
        let reported = state.stated_outcome(action.id);
        notes.extend(reported.map(|outcome| format!("reported: {}", outcome.label())));
    }
    notes
}

/// What speaks against crediting a measured change to the action.
pub fn list_doubts(state: &State, action: &Action) -> Vec<String> {
    let measured = match action_status(state, action) {
        (_, Some(OutcomeCaveat::Reported)) => return Vec::new(),
        (ActionStatus::Improved, _) => StatedOutcome::Improved,
        (ActionStatus::Worse, _) => StatedOutcome::Worse,
        _ => return Vec::new(),
    };
    let done = action.done.as_ref().map(|done| done.at);
    let change = find_competing_change(state, action)
        .map(|at| format!("another change followed at {}", at.clock_on(done.unwrap_or(at))));
    let reported = state.stated_outcome(action.id).filter(|reported| *reported != measured);
    change.into_iter().chain(reported.map(|it| format!("reported: {}", it.label()))).collect()
}

fn describe_inconclusive(state: &State, action: &Action) -> String {
    let is_unchanged = early_verdict(action).is_none_or(|it| it == Verdict::None)
        && action.is_still_failing(state);
    match measurement_stage(state, action) {
        Some(MeasurementStage::Early) if is_unchanged => "Still failing so far".to_owned(),
        Some(MeasurementStage::Final) if is_unchanged => "Still failing".to_owned(),
        Some(MeasurementStage::Early) => {
            let reading = match early_verdict(action) {
                Some(Verdict::None) => "unchanged",
                Some(verdict) => verdict.label(),
                None => "too few samples",
            };
            format!("Early reading: {reading} so far")
        }
        Some(MeasurementStage::IncludesAction(other)) => {
            format!("Needs measuring again: the windows include {other}")
        }
        Some(MeasurementStage::IncludesHealthyTime) => {
            "Needs measuring again: the windows include time before the incident".to_owned()
        }
        Some(MeasurementStage::Final) | None => ActionStatus::Inconclusive.label().to_owned(),
    }
}

/// The outcome for a title: like [`describe_effect`], but never at odds with [`describe_status`].
pub fn describe_outcome(state: &State, action: &Action) -> String {
    match (measurement_stage(state, action), state.stated_outcome(action.id)) {
        _ if state.find_assessment(action).is_some() => describe_status(state, action),
        (Some(MeasurementStage::Final), _) | (None, None) => describe_effect(action),
        _ => describe_status(state, action),
    }
}
