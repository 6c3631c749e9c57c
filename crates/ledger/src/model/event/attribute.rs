//! Optional fields of an incident and its items.

use super::{Cite, Profile};
use crate::id::{AnyId, EvidenceId};
use crate::model::synopsis::Synopsis;
use serde::{Deserialize, Serialize};

/// An optional field. [`State`](crate::model::state::State) has typed getters for its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Attribute {
    NextStep,
    CallLink,
    /// `show` or `hide`. Overrides [`uses_kafka`](crate::rules::uses_kafka).
    KafkaViews,
    /// The post-mortem's headline numbers, one `value | label` per line.
    KeyFigures,
    RootCause,
    Resolution,
    PostMortemOwner,
    /// A short name for lists and chart headings.
    Title,
    /// Why a test's results are rejected. It covers those recorded so far, and reopens the test.
    Dispute,
    /// How a hypothesis made the incident worse or more likely without being its cause.
    ContributingFactor,
    /// The ID of the hypothesis that replaces this one.
    SupersededBy,
    /// The ID of the timeline entry that this one duplicates.
    MergedInto,
    /// The keys of the streams whose agents may stop, separated by spaces.
    DismissedStreams,
    /// An [`EntryType`].
    EntryType,
    Priority,
    /// A [`StatedOutcome`].
    Outcome,
    OutcomeNote,
    /// The reader to use instead of the detected one.
    FileKind,
    /// In RFC 3339 format.
    CaptureTime,
    /// Applies to a file's timestamps that have no offset.
    TimeZone,
    /// One of [`Attribute::UNITS`]. Replaces the inferred unit in charts.
    Unit,
    /// How a hypothesis explains the incident. See [`steps`](crate::rules::steps).
    Steps,
    /// The ID of a finding that supports a hypothesis. Each value adds to the earlier ones.
    SupportedBy,
    /// Like [`Self::SupportedBy`], for a finding that rules it out.
    RuledOutBy,
    /// Removes a finding from those two, and from the steps.
    UnlinkedFinding,
    /// No event has it, because an added step is stored as [`Self::Steps`].
    AddedStep,
    /// The key of a lead that "What changed" hides. Each value adds to the earlier ones.
    DismissedLead,
    /// Removes a key from [`Self::DismissedLead`].
    RestoredLead,
    /// An [`AnalysisRequest`](crate::model::linked_runs::AnalysisRequest).
    AnalysisRequest,
    /// An [`AnalysisRun`](crate::model::linked_runs::AnalysisRun).
    AnalysisRun,
    /// The [result](crate::model::linked_runs::record_original) whose query Inquest adapted and ran
    /// again to make this one.
    Original,
    /// The view whose rows a citation of a file refers to, instead of its lines.
    FileView,
    /// An [`Alert`](crate::rules::alert::Alert).
    Alert,
    /// The title that a person has accepted for the customers' post-mortem.
    CustomerTitle,
    /// Its text, in Markdown. Each second-level heading starts a section.
    CustomerText,
    /// Whether a person or an agent supplied a piece of evidence, and how. See
    /// [`supply`](crate::rules::supplier).
    Supply,
    /// A [`FirstLookStatus`](crate::rules::alert::FirstLookStatus).
    FirstPass,
    /// The services that the first look found, for the overview.
    FirstPassLeads,
    /// A [`PlaybookCheck`](crate::model::linked_runs::PlaybookCheck).
    PlaybookCheck,
    /// The actor ID of the person who is to perform an action.
    Assignee,
    /// Marks a closed question as no longer needed.
    Withdrawn,
    /// That a query started solo mode, and whom its author replaced. See [`solo`](crate::access::solo).
    SoloStart,
    /// The streams that invite links name. See [`invitations`](crate::access::invitations).
    Invitations,
    /// The appendices of the post-mortem that is published next. See
    /// [`published`](crate::post_mortem::published).
    Appendices,
    /// The actor ID of the person whose own agent its author is. Each author keeps their value. See
    /// [`agents`](crate::access::agents).
    AgentOwner,
    /// An [`Assessment`](crate::rules::assessment::Assessment) of an action's effect.
    Assessment,
    /// `true` if a timeline entry starts another [period of impact](crate::rules::ImpactPeriod).
    FurtherOnset,
    /// The edition of the rules by which the following versions of the post-mortem are built. See
    /// [`published`](crate::post_mortem::published).
    ReportEdition,
    /// The [`Transfers`](crate::model::transfers::Transfers) of alerts from and to other incidents.
    Transfers,
    /// Marks a hypothesis as a root cause that a person has put into words.
    Conclusion,
    /// The words that are offered to the person who writes the [`Self::Conclusion`].
    DraftConclusion,
    /// A [`StoredVersion`](crate::post_mortem::published::StoredVersion). Each value adds to the
    /// earlier ones.
    StoredVersion,
    /// The alert groups of which some alerts are unknown. See
    /// [`plan_gap_start`](crate::rules::alert::plan_gap_start).
    AlertGaps,
    /// The start that an alert's sender gave, if its timeline entry could not have it. See
    /// [`record_reported_start`](crate::rules::alert::record_reported_start).
    ReportedStart,
    /// `true` on a dispute, directly before an agent amends its finding. That amendment leaves the
    /// dispute open.
    AgentAmendment,
    /// The [`AlertRule`](crate::rules::episodes::AlertRule) whose first alert is this timeline entry.
    AlertRule,
    /// The [`History`](crate::rules::episodes::History) of that rule.
    Episodes,
    /// What a person has [set aside](crate::rules::episodes::SetAside) of that rule.
    SetAside,
    /// The [`Lookback`](crate::rules::episodes::Lookback) of the rule that the incident began with.
    Lookback,
    /// The [`ChartLevel`](crate::rules::episodes::ChartLevel) of an incident without an alert.
    Level,
    /// The [`ProofView`](crate::proof::ProofView) of a finding. On evidence, it is that of the claims
    /// that have no finding and cite this evidence first.
    ProofView,
    /// The IDs of the actions that a person has named as the fix, separated by spaces, or `none`.
    Fixes,
    /// The periods of impact that a person has chosen. See [`resolution`](crate::rules::resolution).
    ImpactPeriods,
    /// The title of the post-mortem, which all its root causes share.
    ReportTitle,
    /// `true` if a finding describes the incident's impact, whichever hypothesis is right.
    DescribesImpact,
    /// The actor ID of the coordinator for whom its author set the status. Each author keeps their
    /// value. See [`absence`](crate::access::absence).
    StandIn,
    /// `true` before a write of the coordinator whose author and time the state does not keep.
    CoordinatorActive,
    /// The [`Scope`](crate::rules::scope::Scope) of the incident's scans.
    Scope,
    /// The [scope for later alerts](crate::rules::scope::RuleChoice) of the incident's rule.
    RememberedScope,
    /// What has changed in [`Self::Episodes`]. The state has only that attribute, with the change merged in.
    EpisodeChange,
    /// `true` on a timeline entry, directly before an agent gives it the type Recovery. Such an entry
    /// confirms no recovery.
    AgentRecovery,
    /// No event has it, because an edit is stored as its result, in the following attributes.
    ReportEdit,
    /// The order, headings and audiences of the post-mortem's [sections](crate::model::authoring).
    ReportOutline,
    /// The [`SectionEdits`](crate::model::authoring::SectionEdits) of one section.
    ReportSection,
    /// A [`Suggestion`](crate::model::authoring::Suggestion).
    ReportSuggestion,
    /// That a member was asked to review the post-mortem, or has finished.
    ReviewRequest,
    /// A published version that nobody has changed since. No event has it, because the fold derives it.
    CurrentVersion,
    /// A verdict as a status or summary quoted it. The fold derives it too.
    QuotedVerdict,
    /// The [`MetricDescription`](evidence::query::MetricDescription) of a query, from the time when it
    /// was asked.
    MetricDescription,
    /// The [`DelegationEnds`](crate::rules::alert::DelegationEnds) of restricted sources.
    DelegationEnds,
    /// `true` on a query of a [simulated](crate::model::simulated) source.
    Simulated,
    /// The [`DrillRecord`](crate::model::drill::DrillRecord) of an incident that is an exercise.
    Drill,
    /// The ID of the hypothesis that this one was merged into, with its tests and findings.
    AbsorbedBy,
    /// The reverse of [`Self::AbsorbedBy`], once for each merge. No event has it, because the fold
    /// derives it.
    Absorbs,
    /// The ID of the hypothesis from which a merge took a test or prediction. The fold derives it too.
    WrittenFor,
    /// The positions of the steps that a merge copied from this hypothesis, as a JSON array.
    CopiedSteps,
    /// That its author [asks for a stream](crate::access::stream_requests).
    StreamRequest,
    /// The value of a [`Self::StreamRequest`] that the coordinator declined.
    DeclinedStreamRequest,
    /// Why the sender of an alert resolved it, if that was not for its condition. See
    /// [`record_end_reason`](crate::rules::episodes::record_end_reason).
    EndReason,
}

impl Attribute {
    /// The values of [`Attribute::Unit`], with their labels.
    pub const UNITS: [(&'static str, &'static str); 8] = [
        ("none", "No unit"),
        ("ratio", "Percent (0 to 1)"),
        ("%", "Percent (0 to 100)"),
        ("s", "Seconds"),
        ("ms", "Milliseconds"),
        ("bytes", "Bytes"),
        ("bytes/s", "Bytes per second"),
        ("/s", "Per second"),
    ];

    pub fn label(self) -> &'static str {
        match self {
            Self::NextStep => "next step",
            Self::CallLink => "call link",
            Self::KafkaViews => "Kafka views setting",
            Self::KeyFigures => "list of key figures",
            Self::RootCause => "root cause",
            Self::Resolution => "resolution",
            Self::CustomerTitle => "title for customers",
            Self::CustomerText => "text for customers",
            Self::PostMortemOwner => "post-mortem owner",
            Self::Title => "title",
            Self::Dispute => "dispute",
            Self::ContributingFactor => "contribution",
            Self::SupersededBy => "replacement",
            Self::AbsorbedBy => "merge",
            Self::Absorbs => "merged hypothesis",
            Self::WrittenFor => "original hypothesis",
            Self::CopiedSteps => "list of copied steps",
            Self::MergedInto => "original entry",
            Self::DismissedStreams => "list of dismissed streams",
            Self::EntryType => "entry type",
            Self::Priority => "priority",
            Self::Outcome => "outcome",
            Self::OutcomeNote => "outcome note",
            Self::FileKind => "file kind",
            Self::CaptureTime => "capture time",
            Self::TimeZone => "time zone",
            Self::Unit => "unit",
            Self::Steps => "list of steps",
            Self::SupportedBy => "supporting finding",
            Self::RuledOutBy => "refuting finding",
            Self::UnlinkedFinding => "unlinked finding",
            Self::AddedStep => "step",
            Self::DismissedLead => "dismissed lead",
            Self::RestoredLead => "restored lead",
            Self::AnalysisRequest => "request for an analysis",
            Self::AnalysisRun => "run of an analysis",
            Self::Original => "original result",
            Self::FileView => "view of a file",
            Self::Alert => "alert",
            Self::Supply => "supplier",
            Self::FirstPass => "status of the first look",
            Self::FirstPassLeads => "leads of the first look",
            Self::PlaybookCheck => "check",
            Self::Assignee => "assignee",
            Self::Withdrawn => "withdrawal",
            Self::SoloStart => "start of solo mode",
            Self::StandIn => "stand-in",
            Self::StreamRequest => "request for a stream",
            Self::DeclinedStreamRequest => "declined request for a stream",
            Self::DelegationEnds => "end of delegated access",
            Self::Drill => "record of a drill",
            Self::CoordinatorActive => "activity of the coordinator",
            Self::Invitations => "list of invitations",
            Self::Appendices => "list of appendices",
            Self::AgentOwner => "owner of an agent",
            Self::Assessment => "verdict",
            Self::FurtherOnset => "further onset",
            Self::ReportEdition => "edition of the report",
            Self::StoredVersion => "content of a version",
            Self::Transfers => "list of moved alerts",
            Self::AgentAmendment => "amendment by an agent",
            Self::AgentRecovery => "recovery by an agent's word",
            Self::AlertGaps => "list of incomplete alert groups",
            Self::AlertRule => "alert rule",
            Self::Episodes => "list of episodes",
            Self::EpisodeChange => "change of the episodes",
            Self::Level => "level",
            Self::ProofView => "view of a proof",
            Self::Fixes => "list of fixes",
            Self::ImpactPeriods => "list of periods of impact",
            Self::ReportTitle => "title of the report",
            Self::DescribesImpact => "impact mark",
            Self::Lookback => "history of the alert",
            Self::Scope => "scope",
            Self::RememberedScope => "scope of the alert rule",
            Self::SetAside => "choice of unrelated episodes",
            Self::ReportedStart => "reported start",
            Self::EndReason => "reported reason for the end",
            Self::ReportEdit => "edit of the report",
            Self::ReportOutline => "outline of the report",
            Self::ReportSection => "section of the report",
            Self::ReportSuggestion => "suggestion",
            Self::ReviewRequest => "request for a review",
            Self::CurrentVersion => "current version",
            Self::QuotedVerdict => "quoted verdict",
            Self::MetricDescription => "description of a metric",
            Self::Simulated => "mark of simulated data",
            Self::Conclusion => "conclusion",
            Self::DraftConclusion => "draft of the conclusion",
        }
    }

    /// `None` stands for the incident itself.
    pub(crate) fn applies_to(self, item: Option<AnyId>) -> bool {
        match self {
            Self::NextStep
            | Self::DismissedStreams
            | Self::Alert
            | Self::FirstPass
            | Self::FirstPassLeads
            | Self::SoloStart
            | Self::StandIn
            | Self::StreamRequest
            | Self::DeclinedStreamRequest
            | Self::CoordinatorActive
            | Self::DelegationEnds
            | Self::Drill
            | Self::Invitations
            | Self::AgentOwner
            | Self::CallLink
            | Self::KafkaViews
            | Self::KeyFigures
            | Self::RootCause
            | Self::Resolution
            | Self::DismissedLead
            | Self::RestoredLead
            | Self::CustomerTitle
            | Self::CustomerText
            | Self::Appendices
            | Self::ReportEdition
            | Self::Transfers
            | Self::AlertGaps
            | Self::Lookback
            | Self::Scope
            | Self::RememberedScope
            | Self::Level
            | Self::Fixes
            | Self::ImpactPeriods
            | Self::ReportTitle
            | Self::ReportEdit
            | Self::ReportOutline
            | Self::ReportSection
            | Self::ReportSuggestion
            | Self::ReviewRequest
            | Self::CurrentVersion
            | Self::QuotedVerdict
            | Self::StoredVersion
            | Self::PostMortemOwner => item.is_none(),
            Self::Title => item.is_some(),
            Self::ProofView => matches!(item, Some(AnyId::FindingId(_) | AnyId::EvidenceId(_))),
            Self::DescribesImpact => matches!(item, Some(AnyId::FindingId(_))),
            Self::Dispute | Self::Withdrawn => matches!(item, Some(AnyId::QuestionId(_))),
            Self::AnalysisRequest => {
                matches!(item, Some(AnyId::QuestionId(_) | AnyId::FindingId(_)))
            }
            Self::ContributingFactor
            | Self::SupersededBy
            | Self::AbsorbedBy
            | Self::Absorbs
            | Self::CopiedSteps
            | Self::Steps
            | Self::AddedStep
            | Self::Conclusion
            | Self::DraftConclusion
            | Self::SupportedBy
            | Self::RuledOutBy
            | Self::UnlinkedFinding => {
                matches!(item, Some(AnyId::HypothesisId(_)))
            }
            Self::EntryType
            | Self::AgentRecovery
            | Self::MergedInto
            | Self::FurtherOnset
            | Self::ReportedStart
            | Self::EndReason
            | Self::AlertRule
            | Self::Episodes
            | Self::EpisodeChange
            | Self::SetAside => {
                matches!(item, Some(AnyId::MomentId(_)))
            }
            Self::WrittenFor => matches!(item, Some(AnyId::QuestionId(_) | AnyId::PredictionId(_))),
            Self::AgentAmendment => matches!(item, Some(AnyId::ContradictionId(_))),
            Self::Priority => matches!(item, Some(AnyId::FollowUpId(_))),
            Self::Outcome | Self::OutcomeNote | Self::Assignee | Self::Assessment => {
                matches!(item, Some(AnyId::ActionId(_)))
            }
            Self::FileKind
            | Self::CaptureTime
            | Self::TimeZone
            | Self::Unit
            | Self::FileView
            | Self::Supply
            | Self::PlaybookCheck
            | Self::Original
            | Self::MetricDescription
            | Self::Simulated
            | Self::AnalysisRun => matches!(item, Some(AnyId::EvidenceId(_))),
        }
    }

    /// Whether it sets what one finding means for a hypothesis.
    pub(crate) fn links_finding(self) -> bool {
        matches!(self, Self::SupportedBy | Self::RuledOutBy | Self::UnlinkedFinding)
    }

    /// Whether the value is for programs, and people never see it. Most are JSON objects.
    pub fn is_structured(self) -> bool {
        self.is_internal()
            || matches!(self, Self::AnalysisRequest | Self::Appendices | Self::ProofView)
    }

    /// Whether only the server sets it. Such a value is structured.
    pub(crate) fn is_internal(self) -> bool {
        matches!(self, Self::AnalysisRun | Self::FileView | Self::Alert | Self::Supply)
            || matches!(self, Self::FirstPass | Self::FirstPassLeads | Self::PlaybookCheck)
            || matches!(self, Self::SoloStart | Self::Invitations | Self::AgentOwner)
            || matches!(self, Self::StandIn | Self::CoordinatorActive | Self::DelegationEnds)
            || matches!(self, Self::StoredVersion | Self::AgentAmendment | Self::AgentRecovery)
            || matches!(self, Self::Assessment | Self::ReportEdition | Self::Transfers)
            || matches!(self, Self::AlertGaps | Self::ReportedStart | Self::MetricDescription)
            || matches!(self, Self::Scope | Self::RememberedScope | Self::EpisodeChange)
            || matches!(self, Self::AlertRule | Self::Episodes | Self::Lookback | Self::Level)
            || matches!(self, Self::ReportEdit | Self::ReportOutline)
            || matches!(self, Self::Simulated | Self::Drill | Self::EndReason)
            || matches!(self, Self::Absorbs | Self::WrittenFor | Self::CopiedSteps)
            || matches!(self, Self::CurrentVersion | Self::QuotedVerdict | Self::Original)
            || self.is_about_stream_request()
            || self.is_keyed()
    }

    pub(crate) fn is_about_stream_request(self) -> bool {
        matches!(self, Self::StreamRequest | Self::DeclinedStreamRequest)
    }

    /// Whether it has one value [for each key](crate::model::authoring).
    pub(crate) fn is_keyed(self) -> bool {
        matches!(self, Self::ReportSection | Self::ReportSuggestion | Self::ReviewRequest)
    }

    /// Whether a person's new value takes the place of the previous one. The other attributes add up,
    /// accompany another event, or are the server's own.
    pub fn is_edited_whole(self) -> bool {
        let adds_up =
            self.links_finding() || matches!(self, Self::DismissedLead | Self::RestoredLead);
        let accompanies =
            matches!(self, Self::Appendices | Self::Conclusion | Self::DraftConclusion);
        !(adds_up || accompanies || self.is_internal())
    }

    /// Whether a message can show the value as it is stored.
    pub fn is_quotable(self) -> bool {
        !self.is_structured() && !matches!(self, Self::Steps | Self::Assignee | Self::ImpactPeriods)
    }

    /// Whether the value is Markdown that can cite items.
    pub(crate) fn is_prose(self) -> bool {
        matches!(
            self,
            Self::NextStep
                | Self::Dispute
                | Self::ContributingFactor
                | Self::RootCause
                | Self::Resolution
                | Self::OutcomeNote
                | Self::Steps
        )
    }

    pub(crate) fn is_searchable(self) -> bool {
        self.is_prose() || matches!(self, Self::Title | Self::ReportTitle | Self::KeyFigures)
    }
}

impl Attribute {
    pub(crate) fn synopsis<'a>(
        self,
        item: Option<AnyId>,
        value: &'a str,
        cites: &'a [Cite],
    ) -> Synopsis<'a> {
        let (label, is_set) = (self.label(), !value.is_empty());
        let mut synopsis = item.map_or_else(Synopsis::default, Synopsis::of).citing(cites);
        if self.is_searchable() {
            synopsis = synopsis.searching(value);
        }
        synopsis = match self {
            Self::RestoredLead | Self::UnlinkedFinding => {
                synopsis.setting(label, false).keyed(value)
            }
            Self::DismissedLead | Self::StoredVersion => {
                synopsis.setting(label, is_set).keyed(value)
            }
            _ if self.links_finding() || self.is_about_stream_request() || self.is_keyed() => {
                synopsis.setting(label, is_set).keyed(value)
            }
            Self::AgentOwner | Self::StandIn => synopsis.setting(label, is_set).per_author(),
            Self::EpisodeChange => synopsis.setting(Self::Episodes.label(), true),
            Self::Alert | Self::AlertGaps | Self::FirstPass | Self::FirstPassLeads => {
                synopsis.setting(label, is_set).unattended()
            }
            _ if !self.is_edited_whole() => synopsis.setting(label, is_set),
            _ if self.is_quotable() => synopsis.editing(label, value),
            _ => synopsis.editing_unquoted(label, is_set),
        };
        match self {
            Self::ReportSuggestion
            | Self::ReviewRequest
            | Self::Appendices
            | Self::ReportEdition
            | Self::StoredVersion
            | Self::AgentOwner
            | Self::Invitations
            | Self::SoloStart
            | Self::StandIn
            | Self::StreamRequest
            | Self::DeclinedStreamRequest
            | Self::DelegationEnds
            | Self::Drill
            | Self::CoordinatorActive => synopsis.unprinted(),
            Self::CustomerTitle | Self::CustomerText => synopsis.printed_in(&[Profile::Customer]),
            Self::ReportOutline | Self::ReportSection => {
                synopsis.printed_in(&[Profile::Internal, Profile::Management])
            }
            Self::Assessment
            | Self::AnalysisRun
            | Self::Original
            | Self::PlaybookCheck
            | Self::MetricDescription
            | Self::Simulated
            | Self::Alert
            | Self::AlertGaps
            | Self::ReportedStart
            | Self::EndReason => synopsis.automatic(),
            Self::Supply | Self::FileView => synopsis.automatic_for_notification(),
            _ => synopsis,
        }
    }
}

/// The category of a timeline entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryType {
    Impact,
    Change,
    Alert,
    Investigation,
    Mitigation,
    Recovery,
}

impl EntryType {
    pub const ALL: [Self; 6] = [
        Self::Impact,
        Self::Change,
        Self::Alert,
        Self::Investigation,
        Self::Mitigation,
        Self::Recovery,
    ];

    /// The stored name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Impact => "impact",
            Self::Change => "change",
            Self::Alert => "alert",
            Self::Investigation => "investigation",
            Self::Mitigation => "mitigation",
            Self::Recovery => "recovery",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Impact => "Impact",
            Self::Change => "Change",
            Self::Alert => "Alert",
            Self::Investigation => "Investigation",
            Self::Mitigation => "Mitigation",
            Self::Recovery => "Recovery",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|entry_type| entry_type.as_str() == name)
    }
}

/// The effect of an action according to a person, without a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatedOutcome {
    Improved,
    NoEffect,
    Worse,
}

impl StatedOutcome {
    pub const ALL: [Self; 3] = [Self::Improved, Self::NoEffect, Self::Worse];

    /// The stored name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Improved => "improved",
            Self::NoEffect => "no_effect",
            Self::Worse => "worse",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Improved => "Improved",
            Self::NoEffect => "No effect",
            Self::Worse => "Worse",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|outcome| outcome.as_str() == name)
    }
}

/// A chart or image on the overview.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pin {
    pub evidence: EvidenceId,
    /// Names a derived chart, such as leadership. Empty for the evidence's own chart or image.
    pub view: String,
}
