//! The names of attributes. The list is closed, because a new fact gets a kind of its own.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Name {
    AbsorbedBy,
    AgentAmendment,
    AgentOwner,
    AgentRecovery,
    Alert,
    AlertGaps,
    AlertRule,
    AnalysisRequest,
    AnalysisRun,
    Appendices,
    Assessment,
    Assignee,
    CallLink,
    CaptureTime,
    Conclusion,
    ContributingFactor,
    CoordinatorActive,
    CopiedSteps,
    CustomerText,
    CustomerTitle,
    DeclinedStreamRequest,
    DelegationEnds,
    DescribesImpact,
    DismissedLead,
    DismissedStreams,
    Dispute,
    DraftConclusion,
    Drill,
    EndReason,
    EntryType,
    EpisodeChange,
    Episodes,
    FileKind,
    FileView,
    FirstPass,
    FirstPassLeads,
    Fixes,
    FurtherOnset,
    ImpactPeriods,
    Invitations,
    KafkaViews,
    KeyFigures,
    Level,
    Lookback,
    MergedInto,
    MetricDescription,
    NextStep,
    Original,
    Outcome,
    OutcomeNote,
    PlaybookCheck,
    PostMortemOwner,
    Priority,
    ProofView,
    RememberedScope,
    ReportEdition,
    ReportOutline,
    ReportSection,
    ReportSuggestion,
    ReportTitle,
    ReportedStart,
    Resolution,
    RestoredLead,
    ReviewRequest,
    RootCause,
    RuledOutBy,
    Scope,
    SetAside,
    Simulated,
    SoloStart,
    StandIn,
    Steps,
    StoredVersion,
    StreamRequest,
    SupersededBy,
    Supply,
    SupportedBy,
    TimeZone,
    Title,
    Transfers,
    Unit,
    UnlinkedFinding,
    Withdrawn,
}

impl Name {
    /// Whether a value that is JSON is stored as such, in version 2. Version 1 has the text of that JSON.
    pub(crate) fn is_structured(self) -> bool {
        matches!(
            self,
            Self::AgentAmendment
                | Self::AgentOwner
                | Self::AgentRecovery
                | Self::Alert
                | Self::AlertGaps
                | Self::AlertRule
                | Self::AnalysisRequest
                | Self::AnalysisRun
                | Self::Appendices
                | Self::Assessment
                | Self::CoordinatorActive
                | Self::CopiedSteps
                | Self::DeclinedStreamRequest
                | Self::DelegationEnds
                | Self::Drill
                | Self::EndReason
                | Self::EpisodeChange
                | Self::Episodes
                | Self::FileView
                | Self::FirstPass
                | Self::FirstPassLeads
                | Self::Invitations
                | Self::Level
                | Self::Lookback
                | Self::MetricDescription
                | Self::Original
                | Self::PlaybookCheck
                | Self::ProofView
                | Self::RememberedScope
                | Self::ReportEdition
                | Self::ReportOutline
                | Self::ReportSection
                | Self::ReportSuggestion
                | Self::ReportedStart
                | Self::ReviewRequest
                | Self::Scope
                | Self::Simulated
                | Self::SoloStart
                | Self::StandIn
                | Self::StoredVersion
                | Self::StreamRequest
                | Self::Supply
                | Self::Transfers
        )
    }
}
