//! The commands about query runs and other evidence, with the watch and the traps.

use super::{choices, pins, queries, trap, watch};
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::{Context, Decision};
use crate::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use crate::model::command::Expectation;
use crate::model::event::{BlobRef, Material, Pin};
use crate::model::linked_runs::AnalysisRequest;
use crate::model::proof_view::ProofView;
use crate::model::refusal::Refusal;
use crate::model::trap::TrapCommand;
use evidence::query::Query;
use evidence::query::calculation::SOURCE;
use evidence::reading::Reason;
use evidence::time::Micros;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EvidenceCommand {
    /// Allocates an evidence ID for a query, which the server then runs.
    AskQuery {
        stream: StreamKey,
        source: String,
        query: Query,
        /// Description of the source limits in effect.
        policy: String,
        question: Option<QuestionId>,
        rerun_of: Option<EvidenceId>,
        /// The zero or no-data result that this control query verifies.
        control_of: Option<EvidenceId>,
        /// A prediction to seal before the query runs.
        expects: Option<Expectation>,
    },
    /// Records a query that was rejected before it was sent.
    RecordUnsent {
        stream: StreamKey,
        source: String,
        query: Query,
        reason: Reason,
        question: Option<QuestionId>,
    },
    /// Cancels a queued or running query.
    CancelQuery {
        evidence: EvidenceId,
    },
    /// Adds evidence other than a query run.
    Add {
        stream: StreamKey,
        title: String,
        material: Material,
        /// The content, which must already be in the blob store.
        raw: Option<BlobRef>,
        question: Option<QuestionId>,
    },
    /// Waives the control for a zero or no-data result because no known event exists to test it on.
    ExcuseAbsence {
        evidence: EvidenceId,
        why: String,
    },
    Watch(WatchCommand),
    /// Names the analysis that a question asks for, or that drafted a finding.
    NameAnalysis {
        item: AnyId,
        request: AnalysisRequest,
    },
    /// Chooses the proof of a finding, or of the claims that have none and cite this evidence first.
    ChooseProof {
        owner: AnyId,
        view: Box<ProofView>,
    },
    /// Replaces the inferred unit in the charts of a result.
    SetUnit {
        evidence: EvidenceId,
        /// One of [`UNITS`](super::UNITS), or empty for the inferred one.
        unit: String,
    },
    /// Replaces what was detected about a file. An empty field restores that.
    CorrectFile {
        evidence: EvidenceId,
        /// The name of a reader.
        kind: String,
        taken_at: Option<Micros>,
        /// Applies to the timestamps that have no offset.
        zone: String,
    },
    Trap(TrapCommand),
    /// Adds a chart or image to the overview, or removes it.
    PinChart {
        pin: Pin,
        pinned: bool,
    },
}

/// Controls the watch, a periodically repeated query shown to all members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WatchCommand {
    /// Starts repeating the query of a run.
    Pin {
        evidence: EvidenceId,
        /// From 15 to 3600.
        every_secs: u32,
    },
    End {
        /// May be empty.
        why: String,
    },
}

impl EvidenceCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::ExcuseAbsence { .. } | Self::Trap(TrapCommand::Mute { .. }) => Rule::Judge,
            Self::Trap(TrapCommand::Save(_))
            | Self::PinChart { .. }
            | Self::NameAnalysis { .. }
            | Self::ChooseProof { .. }
            | Self::SetUnit { .. }
            | Self::CorrectFile { .. } => Rule::Contribute,
            Self::Trap(TrapCommand::Share { .. }) => Rule::PersonWithAccount,
            Self::AskQuery { source, query, .. }
                if source == SOURCE && query.ask.is_calculation() =>
            {
                Rule::Contribute
            }
            Self::AskQuery { stream, .. } | Self::RecordUnsent { stream, .. } => Rule::Ask(stream),
            Self::Watch(WatchCommand::Pin { evidence, .. }) => Rule::Watch(*evidence),
            Self::Watch(WatchCommand::End { .. }) => Rule::EndWatch,
            Self::CancelQuery { evidence } => Rule::Cancel(*evidence),
            Self::Add { stream, material, .. } => Rule::AddEvidence(stream, material),
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::NameAnalysis { item, .. } | Self::ChooseProof { owner: item, .. } => {
                describe_edit(*item)
            }
            Self::SetUnit { evidence, .. } | Self::CorrectFile { evidence, .. } => {
                describe_edit(*evidence)
            }
            Self::Trap(TrapCommand::Save(_)) => "saving a trap".to_owned(),
            Self::Trap(TrapCommand::Share { .. }) => "changing where a trap applies".to_owned(),
            Self::Trap(TrapCommand::Mute { .. }) => "muting or unmuting a trap".to_owned(),
            Self::PinChart { pin, pinned: true } => format!("pinning {}", pin.evidence),
            Self::PinChart { pin, pinned: false } => format!("unpinning {}", pin.evidence),
            Self::AskQuery { query, .. } if query.ask.is_calculation() => "calculating".to_owned(),
            Self::AskQuery { source, .. } => format!("querying source {source}"),
            Self::RecordUnsent { source, .. } => {
                format!("recording an unsent query for source {source}")
            }
            Self::CancelQuery { evidence } => format!("stopping {evidence}"),
            Self::Add { stream, .. } => format!("adding evidence to stream {stream}"),
            Self::ExcuseAbsence { evidence, .. } => format!("waiving the control for {evidence}"),
            Self::Watch(WatchCommand::Pin { evidence, .. }) => format!("watching {evidence}"),
            Self::Watch(WatchCommand::End { .. }) => "ending the watch".to_owned(),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        true
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &EvidenceCommand,
) -> Result<Decision, Refusal> {
    match command {
        EvidenceCommand::NameAnalysis { item, request } => {
            choices::name_analysis(context, *item, request)
        }
        EvidenceCommand::ChooseProof { owner, view } => {
            choices::choose_proof(context, *owner, view)
        }
        EvidenceCommand::SetUnit { evidence, unit } => choices::set_unit(context, *evidence, unit),
        EvidenceCommand::CorrectFile { evidence, kind, taken_at, zone } => {
            choices::correct_file(context, *evidence, kind, *taken_at, zone)
        }
        EvidenceCommand::PinChart { pin, pinned } => pins::pin_chart(context, pin, *pinned),
        EvidenceCommand::AskQuery {
            stream,
            source,
            query,
            policy,
            question,
            rerun_of,
            control_of,
            expects,
        } => {
            let purpose = queries::QueryPurpose {
                question: *question,
                rerun: *rerun_of,
                control: *control_of,
            };
            queries::request_query(
                context,
                &queries::QueryRequest {
                    stream,
                    source,
                    query,
                    policy,
                    purpose,
                    expects: expects.as_ref(),
                },
            )
        }
        EvidenceCommand::RecordUnsent { stream, source, query, reason, question } => {
            queries::record_unsent_query(context, stream, source, query, reason, *question)
        }
        EvidenceCommand::CancelQuery { evidence } => queries::cancel(context, *evidence),
        EvidenceCommand::Add { stream, title, material, raw, question } => {
            queries::add(context, stream, title, material, raw.as_ref(), *question)
        }
        EvidenceCommand::ExcuseAbsence { evidence, why } => {
            queries::waive_control(context, *evidence, why)
        }
        EvidenceCommand::Watch(command) => watch::decide(context, command),
        EvidenceCommand::Trap(command) => trap::decide(context, command),
    }
}
