//! The ordered steps of a hypothesis.

pub mod claims;
pub mod rows;
pub mod trigger;

use crate::id::{FindingId, HypothesisId};
use crate::model::command::{Command, HypothesisChange, HypothesisCommand};
use crate::model::state::{Finding, State};
use trigger::find_step_time;

pub use crate::model::step::{Step, StepRole};

/// The most steps that are drafted from the timeline. People may write any number.
pub const MAX_STEPS: usize = 7;
pub(crate) const MAX_STEP_CHARS: usize = 300;

impl Step {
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
}

impl Command {
    /// Replaces the steps of a hypothesis. An empty list removes them.
    pub fn write_steps(hypothesis: HypothesisId, steps: &[Step]) -> Self {
        Command::Hypothesis(HypothesisCommand::Change(
            hypothesis,
            HypothesisChange::WriteSteps(steps.to_vec()),
        ))
    }

    /// Adds a step that has a finding, in the order of the roles.
    pub fn add_step(hypothesis: HypothesisId, step: Step) -> Self {
        Command::Hypothesis(HypothesisCommand::Change(hypothesis, HypothesisChange::AddStep(step)))
    }
}

impl State {
    /// Whether the finding was recorded as the impact of the incident.
    pub fn describes_impact(&self, id: FindingId) -> bool {
        self.findings.get(&id).is_some_and(|finding| finding.describes_impact)
    }

    /// The unretracted findings about the incident's impact, oldest first.
    pub fn list_impact_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings
            .values()
            .map(AsRef::as_ref)
            .filter(|finding: &&Finding| finding.describes_impact && !self.is_retracted(finding.id))
    }

    /// Those findings as steps, which belong to no hypothesis.
    pub(crate) fn list_impact_steps(&self) -> impl Iterator<Item = Step> {
        self.list_impact_findings()
            .map(|finding| Step::new(StepRole::Impact, None, Some(finding.id), ""))
    }
}
