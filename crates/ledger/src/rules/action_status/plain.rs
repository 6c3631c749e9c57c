//! The five verdicts that people see, and the reason that tells the finer stored ones apart.

use super::{ActionStatus, ActionVerdict};
use crate::rules::assessment::{Assessment, Judgement};
use crate::rules::{MeasurementStage, measurement_stage};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlainVerdict {
    /// The failure stopped, and has not returned.
    Recovered,
    Helped,
    NoEffect,
    Worse,
    CannotTell,
}

impl PlainVerdict {
    pub fn label(self) -> &'static str {
        match self {
            Self::Recovered => "Recovered",
            Self::Helped => "Helped",
            Self::NoEffect => "No effect",
            Self::Worse => "Worse",
            Self::CannotTell => "Cannot tell",
        }
    }
}

impl ActionStatus {
    /// The word on a screen. An action that is not done or not measured has no verdict.
    pub fn name_plainly(self) -> &'static str {
        match self {
            Self::Improved => PlainVerdict::Helped.label(),
            Self::Mixed | Self::Inconclusive => PlainVerdict::CannotTell.label(),
            _ => self.label(),
        }
    }
}

impl Assessment {
    pub fn to_plain(&self) -> PlainVerdict {
        match self.judgement {
            Judgement::Recovered if self.find_quiet().is_some() => PlainVerdict::CannotTell,
            Judgement::Recovered if self.failed_again_at.is_none() => PlainVerdict::Recovered,
            Judgement::Recovered
            | Judgement::RecoveredBriefly
            | Judgement::Improved
            | Judgement::StillFailing => PlainVerdict::Helped,
            Judgement::NoEffect => PlainVerdict::NoEffect,
            Judgement::Worse => PlainVerdict::Worse,
            _ => PlainVerdict::CannotTell,
        }
    }

    /// What the plain verdict leaves out, as a clause.
    pub fn find_reason(&self) -> Option<String> {
        let reason = match (self.judgement, self.find_doubt()) {
            (Judgement::Recovered, _) if self.find_quiet().is_some() => {
                "the fault has paused as long before"
            }
            (Judgement::Recovered, _) if self.failed_again_at.is_some() => "only for a time",
            (Judgement::Recovered | Judgement::Improved, _) => return None,
            (Judgement::NoEffect | Judgement::Worse, _) => return None,
            (Judgement::RecoveredBriefly, _) => "only briefly",
            (Judgement::StillFailing, _) => "still failing",
            (Judgement::Mixed, _) => MIXED,
            (Judgement::AlreadyRecovering, _) => "the recovery began before the action",
            (Judgement::TooEarly, _) => "too little has been measured",
            (Judgement::CutShort, _) => "the next action cut the measurement short",
            (Judgement::PastNormal, _) => "the metric moved past its normal value",
            (Judgement::NoData, _) => "there is no data to compare",
            (Judgement::LostTraffic, _) => "most of the traffic has gone",
            (Judgement::UsualPause, _) => "the fault returned after a usual pause",
            (Judgement::Inconclusive, None) => "this metric can improve while the fault goes on",
            (Judgement::Inconclusive, Some(doubt)) => {
                return Some(format!("the alert cleared, but {}", doubt.describe()));
            }
        };
        Some(reason.to_owned())
    }
}

const MIXED: &str = "some series improved, and others got worse";

impl ActionVerdict<'_> {
    pub(super) fn name_plainly(&self) -> String {
        let word = match &self.assessment {
            _ if self.has_helped_for_a_time() => PlainVerdict::Helped.label(),
            Some(assessment) => assessment.to_plain().label(),
            None if self.status == ActionStatus::NotMeasured => return self.choose_label(),
            None => self.status.name_plainly(),
        };
        self.qualify_name(word)
    }

    /// Says of a verdict's `word` that several steps share it, if they do.
    pub fn qualify_name(&self, word: &str) -> String {
        if self.is_together { format!("{word} together") } else { word.to_owned() }
    }

    pub(super) fn find_reason(&self) -> Option<String> {
        let reason = match (&self.assessment, self.status) {
            _ if self.has_helped_for_a_time() => "only for a time",
            _ if self.is_confirmed() => "by a person's word",
            (Some(assessment), _) => return assessment.find_reason(),
            (None, ActionStatus::Mixed) => MIXED,
            (None, ActionStatus::Inconclusive) => {
                match measurement_stage(self.state, self.action) {
                    Some(MeasurementStage::IncludesAction(_)) => {
                        "the measurement includes another action"
                    }
                    Some(MeasurementStage::IncludesHealthyTime) => {
                        "the measurement includes time before the incident"
                    }
                    _ if self.action.is_still_failing(self.state) => "still failing",
                    _ => "too little has been measured",
                }
            }
            (None, _) => return None,
        };
        Some(reason.to_owned())
    }
}
