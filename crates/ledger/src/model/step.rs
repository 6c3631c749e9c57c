//! One step of the way in which a hypothesis explains the incident.

use crate::id::FindingId;
use evidence::time::Micros;
use serde::{Deserialize, Deserializer, Serialize};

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
    #[serde(deserialize_with = "read_role")]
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

    #[must_use]
    pub fn inferred(self, is_inferred: bool) -> Self {
        Self { is_inferred, ..self }
    }

    /// One line of `role | time | finding | text` for each step, as the history and the search show them.
    pub fn write_all(steps: &[Self]) -> String {
        let to_line = |step: &Self| {
            if step.role == StepRole::Unknown {
                return step.text.clone();
            }
            let at = step.at.map(Micros::rfc3339).unwrap_or_default();
            let finding = step.finding.map(String::from).unwrap_or_default();
            let mark = if step.is_inferred { "inferred " } else { "" };
            format!("{mark}{} | {at} | {finding} | {}", step.role.as_str(), step.text)
        };
        steps.iter().map(to_line).collect::<Vec<_>>().join("\n").trim_end().to_owned()
    }
}

/// Unlike a person's input, the state can have [`StepRole::Unknown`].
fn read_role<'de, D: Deserializer<'de>>(deserializer: D) -> Result<StepRole, D::Error> {
    Ok(StepRole::parse(&String::deserialize(deserializer)?).unwrap_or(StepRole::Unknown))
}
