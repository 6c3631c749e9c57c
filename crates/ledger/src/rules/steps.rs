//! The ordered steps of a hypothesis.

pub mod claims;
pub mod rows;
pub mod trigger;

use crate::id::{FindingId, HypothesisId};
use crate::model::command::Command;
use crate::model::event::Attribute;
use crate::model::state::{Finding, State};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use trigger::find_step_time;

/// The most steps that are drafted from the timeline. People may write any number.
pub const MAX_STEPS: usize = 7;
pub(crate) const MAX_STEP_CHARS: usize = 300;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepRole {
    Trigger,
    Cause,
    ContributingFactor,
    Effect,
    Impact,
    /// The role of a stored step that cannot be read. A new step cannot have this role.
    #[serde(skip_deserializing)]
    Unknown,
}

impl StepRole {
    pub const ALL: [Self; 5] =
        [Self::Trigger, Self::Cause, Self::ContributingFactor, Self::Effect, Self::Impact];

    /// The stored name.
    pub fn as_str(self) -> &'static str {
        self.names().0
    }

    pub fn label(self) -> &'static str {
        self.names().1
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.as_str() == name)
    }

    /// Whether such a step speaks for its hypothesis. A symptom fits any explanation, so it does not.
    pub fn is_support(self) -> bool {
        matches!(self, Self::Trigger | Self::Cause | Self::ContributingFactor)
    }

    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Trigger => ("trigger", "Trigger"),
            Self::Cause => ("cause", "Cause"),
            Self::ContributingFactor => ("contributing_factor", "Contributing factor"),
            Self::Effect => ("effect", "Effect"),
            Self::Impact => ("impact", "Impact"),
            Self::Unknown => ("unknown", "Step"),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    pub role: StepRole,
    pub at: Option<Micros>,
    pub finding: Option<FindingId>,
    /// One line of Markdown. If it is empty, the finding stands in.
    pub text: String,
    /// Whether it was concluded rather than observed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_inferred: bool,
}

impl Step {
    pub fn new(role: StepRole, at: Option<Micros>, finding: Option<FindingId>, text: &str) -> Self {
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        Self { role, at, finding, text, is_inferred: false }
    }

    pub fn is_retracted(&self, state: &State) -> bool {
        self.finding.is_some_and(|id| state.is_retracted(id))
    }

    /// Whether the step is an unretracted trigger that has no time, either of its own or from a
    /// cited timeline entry.
    pub fn is_undated_trigger(&self, state: &State) -> bool {
        self.role == StepRole::Trigger
            && !self.is_retracted(state)
            && find_step_time(state, self).is_none()
    }

    /// Whether the step is an unretracted cause that has no time.
    pub fn is_undated_cause(&self, state: &State) -> bool {
        self.role == StepRole::Cause && !self.is_retracted(state) && self.at.is_none()
    }

    #[must_use]
    pub fn inferred(self, is_inferred: bool) -> Self {
        Self { is_inferred, ..self }
    }
}

impl Command {
    /// Replaces the steps of a hypothesis. An empty list removes them.
    pub fn write_steps(hypothesis: HypothesisId, steps: &[Step]) -> Self {
        Self::set_attribute(Some(hypothesis.into()), Attribute::Steps, Step::write_all(steps))
    }

    /// Adds a step that has a finding, in the order of the roles.
    pub fn add_step(hypothesis: HypothesisId, step: Step) -> Self {
        Self::set_attribute(Some(hypothesis.into()), Attribute::AddedStep, Step::write_all(&[step]))
    }
}

impl State {
    /// Whether the finding was recorded as the impact of the incident.
    pub fn describes_impact(&self, id: FindingId) -> bool {
        self.attribute(Some(id.into()), Attribute::DescribesImpact).is_some()
    }

    /// The unretracted findings about the incident's impact, oldest first.
    pub(crate) fn list_impact_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.values().map(AsRef::as_ref).filter(|finding: &&Finding| {
            self.describes_impact(finding.id) && !self.is_retracted(finding.id)
        })
    }

    /// Those findings as steps, which belong to no hypothesis.
    pub(crate) fn list_impact_steps(&self) -> impl Iterator<Item = Step> {
        self.list_impact_findings()
            .map(|finding| Step::new(StepRole::Impact, None, Some(finding.id), ""))
    }

    /// The written steps of a hypothesis, in order.
    pub fn steps(&self, id: HypothesisId) -> Vec<Step> {
        let text = self.attribute(Some(id.into()), Attribute::Steps).unwrap_or_default();
        Step::read_all(text).collect()
    }
}
