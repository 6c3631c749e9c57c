//! The commands about findings and their fixes.

use super::recording;
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::{Context, Decision};
use crate::id::{EvidenceId, FindingId, QuestionId, StreamKey};
use crate::model::event::{Amendment, FindingEvent, Observed};
use crate::model::refusal::Refusal;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FindingCommand {
    /// Records a finding and answers `question`, if given. Citations in the text are added to
    /// `evidence`.
    Record {
        stream: StreamKey,
        text: String,
        evidence: Vec<EvidenceId>,
        question: Option<QuestionId>,
        /// From 1 (most severe) to 5.
        severity: Option<u8>,
        /// Whether the refuting observation was made, if `question` is a refuter.
        observed: Option<Observed>,
    },
    /// Adds optional details to a finding.
    Complete {
        finding: FindingId,
        reasoning: Option<String>,
        ruled_out: Option<String>,
        could_not_check: Option<String>,
    },
    Amend {
        finding: FindingId,
        text: String,
        why: Amendment,
    },
    /// Records or verifies a fix for a finding.
    Fix(FixCommand),
    /// Says whether a finding describes the incident's impact, whichever hypothesis is right.
    MarkImpact {
        finding: FindingId,
        describes_impact: bool,
    },
}

/// Tracks the fix for the problem that a finding describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FixCommand {
    /// Records a fix.
    Mend {
        finding: FindingId,
        /// The fix, such as a commit, setting or release.
        by: String,
    },
    /// Records whether the fix works.
    Check {
        finding: FindingId,
        holds: bool,
        /// Required if the fix does not work.
        why: String,
    },
}

impl FindingCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Fix(FixCommand::Check { .. }) => Rule::Judge,
            Self::Record { .. }
            | Self::Complete { .. }
            | Self::Amend { .. }
            | Self::Fix(FixCommand::Mend { .. })
            | Self::MarkImpact { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::MarkImpact { finding, .. } => describe_edit(*finding),
            Self::Record { stream, .. } => format!("recording a finding of stream {stream}"),
            Self::Complete { finding, .. } => format!("completing {finding}"),
            Self::Amend { finding, .. } => format!("amending {finding}"),
            Self::Fix(FixCommand::Mend { finding, .. }) => format!("recording a fix for {finding}"),
            Self::Fix(FixCommand::Check { finding, .. }) => {
                format!("checking the fix for {finding}")
            }
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::Complete { .. }
            | Self::Amend { .. }
            | Self::Fix(..)
            | Self::MarkImpact { .. } => true,
            Self::Record { .. } => false,
        }
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &FindingCommand) -> Result<Decision, Refusal> {
    match command {
        &FindingCommand::MarkImpact { finding, describes_impact } => {
            if context.finding(finding)?.describes_impact == describes_impact {
                return Ok(Decision::default());
            }
            Ok(FindingEvent::ImpactMarked { finding, describes_impact }.into())
        }
        FindingCommand::Record { stream, text, evidence, question, severity, observed } => {
            recording::record(
                context,
                &recording::NewFinding {
                    stream,
                    text,
                    evidence,
                    question: *question,
                    severity: *severity,
                    observed: *observed,
                },
            )
        }
        FindingCommand::Complete { finding, reasoning, ruled_out, could_not_check } => {
            recording::complete(
                context,
                *finding,
                [reasoning.as_deref(), ruled_out.as_deref(), could_not_check.as_deref()],
            )
        }
        FindingCommand::Amend { finding, text, why } => {
            recording::amend(context, *finding, text, *why)
        }
        FindingCommand::Fix(command) => recording::decide_fix(context, command),
    }
}
