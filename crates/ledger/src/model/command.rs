//! The commands that clients can submit.

use crate::id::{
    ActorId, AnyId, ContradictionId, EvidenceId, FindingId, HypothesisId, ParagraphId,
    PredictionId, QuestionId, StreamKey,
};
use crate::model::event::{
    Amendment, BlobRef, IncidentState, Material, Observed, Pin, QuestionEnd, Rating, Relation,
    Role, Score, SourceMode,
};
use crate::model::linked_runs::AnalysisRequest;
use crate::model::proof_view::ProofView;
use crate::model::trap::TrapCommand;
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::time::{Micros, Window};

mod action;
mod document;
mod hypothesis;
mod parts;
mod question;
mod resolution;
mod stream;
mod system;
mod timeline_entry;

pub use action::ActionCommand;
pub use document::{DocumentCommand, FollowUpCommand, ReportField};
pub use hypothesis::HypothesisCommand;
pub use parts::{
    CommandResult, Expectation, FixCommand, MAX_TIMELINE_ENTRIES, NewIncident, NewPrediction,
    NewRefuter, NewStream, NewTimelineEntry, PassEnd, WatchCommand,
};
pub use question::QuestionCommand;
pub use resolution::ResolutionCommand;
pub use stream::StreamCommand;
pub use system::SystemCommand;
pub use timeline_entry::{Original, SetAside, TimelineEntryCommand};

/// A request to change one incident. It is never stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// Valid only on an empty ledger. The actor becomes the coordinator.
    OpenIncident(NewIncident),
    /// Updates the fields that are `Some`. Use [`Self::EditIncident`] to save a whole form.
    DescribeIncident {
        title: Option<String>,
        onset: Option<Micros>,
        description: Option<String>,
    },
    /// Changes only the status. Use [`Self::Resolve`] to resolve with a summary.
    ChangeState {
        state: IncidentState,
        why: String,
    },
    ChangeSeverity {
        /// From 1 (most severe) to 5.
        severity: u8,
        why: String,
    },
    CloseIncident {
        why: String,
    },
    ReopenIncident {
        why: String,
    },
    /// Adds the actor as a member, with a role that their account or link allows.
    Join {
        role: Role,
    },
    /// Leaves solo mode. The coordinator's streams go to `streams_to` or become unowned.
    EndSolo {
        streams_to: Option<ActorId>,
    },
    OpenStream(NewStream),
    /// Sets or clears the owner of a stream.
    OwnStream {
        stream: StreamKey,
        owner: Option<ActorId>,
    },
    StartPass {
        title: String,
    },
    EndPass(PassEnd),
    AskQuestion {
        stream: StreamKey,
        text: String,
        /// Defaults to the incident's window.
        window: Option<Window>,
        /// If omitted, derived from the evidence of the answer.
        component: Option<String>,
        /// If omitted, derived from the evidence of the answer.
        metric: Option<String>,
    },
    /// Marks a question as seen by the stream's owner.
    SeeQuestion {
        question: QuestionId,
    },
    /// Assigns a question to the actor.
    TakeQuestion {
        question: QuestionId,
    },
    ReassignQuestion {
        question: QuestionId,
        stream: StreamKey,
    },
    /// Answers with evidence, without recording a finding.
    AnswerQuestion {
        question: QuestionId,
        /// Must not be empty.
        evidence: Vec<EvidenceId>,
        text: String,
    },
    CloseQuestion {
        question: QuestionId,
        how: QuestionEnd,
        /// Required unless the question was answered.
        why: String,
    },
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
    KeepTry {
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
    AddEvidence {
        stream: StreamKey,
        title: String,
        material: Material,
        /// The content, which must already be in the blob store.
        raw: Option<BlobRef>,
        question: Option<QuestionId>,
    },
    /// Records a finding and answers `question`, if given. Citations in the text are added to
    /// `evidence`.
    RecordFinding {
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
    CompleteFinding {
        finding: FindingId,
        reasoning: Option<String>,
        ruled_out: Option<String>,
        could_not_check: Option<String>,
    },
    AmendFinding {
        finding: FindingId,
        text: String,
        why: Amendment,
    },
    /// Records or verifies a fix for a finding.
    Mend(FixCommand),
    /// Retracts a finding, hypothesis, timeline entry or piece of evidence.
    RetractClaim {
        claim: AnyId,
        /// Evidence, or findings, which are replaced by their evidence. An overstatement needs none.
        reasons: Vec<AnyId>,
        why: String,
        /// Why the claim was believed. May be empty.
        believed: String,
    },
    /// Reaffirms claims that depend on retracted claims.
    AffirmClaims {
        claims: Vec<AnyId>,
        why: String,
    },
    NoteHunch {
        text: String,
    },
    /// Proposes a hypothesis with at least one refuter; each becomes a question at once.
    ProposeHypothesis {
        /// The hunch to promote, if any.
        hunch: Option<HypothesisId>,
        text: String,
        refuters: Vec<NewRefuter>,
    },
    /// Adds refuters to a hypothesis.
    AddRefuters {
        hypothesis: HypothesisId,
        /// Must not be empty.
        refuters: Vec<NewRefuter>,
    },
    /// Records the result of testing a refuter and answers its question.
    LookFor {
        question: QuestionId,
        observed: Observed,
        /// May be empty only with [`Observed::CantTell`].
        evidence: Vec<EvidenceId>,
        text: String,
    },
    /// Relates a hypothesis to another.
    RelateHypothesis {
        hypothesis: HypothesisId,
        relation: Relation,
        other: HypothesisId,
    },
    /// Demotes a hypothesis to a trigger.
    DemoteHypothesis {
        hypothesis: HypothesisId,
        why: String,
    },
    /// Proposes a hypothesis as the cause, in the note.
    ProposeCause {
        hypothesis: HypothesisId,
        /// The strongest competing hypothesis.
        rival: HypothesisId,
        text: String,
    },
    RateEvidence {
        hypothesis: HypothesisId,
        evidence: EvidenceId,
        rating: Rating,
    },
    /// Records the answer that a hypothesis predicts for a question.
    ExpectAnswer {
        question: QuestionId,
        hypothesis: HypothesisId,
        /// An empty string clears the expectation.
        answer: String,
    },
    /// Waives the control for a zero or no-data result because no known event exists to test it on.
    ExcuseAbsence {
        evidence: EvidenceId,
        why: String,
    },
    /// Records a prediction before its result is known.
    SealPrediction(NewPrediction),
    ScorePrediction {
        prediction: PredictionId,
        score: Score,
        /// Must have been executed after sealing. May be empty only with [`Score::NotDecidable`].
        evidence: Vec<EvidenceId>,
        /// Required with [`Score::NotDecidable`].
        why: String,
    },
    /// Records that several claims cannot all be true.
    NoteContradiction {
        text: String,
        /// At least two conflicting claims, or one finding to dispute it.
        sides: Vec<AnyId>,
    },
    ExplainContradiction {
        contradiction: ContradictionId,
        text: String,
    },
    Action(ActionCommand),
    Watch(WatchCommand),
    /// Edits or publishes the post-mortem.
    Document(DocumentCommand),
    FollowUp(FollowUpCommand),
    WriteImpact {
        text: String,
    },
    /// Writes the status summary.
    WriteStand {
        text: String,
    },
    /// Sets or clears the time of the next status update.
    SetUpdateDue {
        at: Option<Micros>,
    },
    /// Adds a paragraph to the current pass.
    WriteParagraph {
        text: String,
    },
    /// Saves a new version. An outdated base creates a conflict in which both texts are kept.
    ReviseParagraph {
        paragraph: ParagraphId,
        /// Sequence numbers of the versions that were edited.
        bases: Vec<u64>,
        text: String,
    },
    Moment(TimelineEntryCommand),
    /// Adds timeline entries atomically, allocating IDs in order.
    AddMoments {
        /// The timeline entries to add.
        moments: Vec<NewTimelineEntry>,
    },
    Hypothesis(HypothesisId, HypothesisCommand),
    Question(QuestionId, QuestionCommand),
    Stream(StreamCommand),
    Resolution(ResolutionCommand),
    /// Gives an item a short name for lists and chart headings. An empty title removes it.
    SetTitle {
        item: AnyId,
        title: String,
    },
    /// An empty text clears the next step.
    SetNextStep {
        text: String,
    },
    /// Overrides whether the evidence suggests the Kafka pages.
    ShowKafkaViews {
        is_shown: bool,
    },
    /// Hides a lead of "What changed" from everyone, or shows it again.
    DismissLead {
        key: String,
        is_dismissed: bool,
    },
    /// Says whether a finding describes the incident's impact, whichever hypothesis is right.
    MarkImpact {
        finding: FindingId,
        describes_impact: bool,
    },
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
        /// One of [`UNITS`](crate::model::event::Attribute::UNITS), or empty for the inferred one.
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
    /// Rewords a hypothesis, hunch or action.
    EditText {
        item: AnyId,
        text: String,
    },
    /// Adds a chart or image to the overview, or removes it.
    PinChart {
        pin: Pin,
        pinned: bool,
    },
    /// Adds a member or changes their role. `None` removes them.
    SetMember {
        member: ActorId,
        role: Option<Role>,
    },
    /// Makes `to` the coordinator. Their source streams go to `streams_to` or become unowned.
    TransferCommand {
        to: ActorId,
        streams_to: Option<ActorId>,
    },
    /// Lets a coordinator without investigators run queries.
    StartSolo,
    SetVisibility {
        private: bool,
    },
    /// Restricts one of the incident's sources, or lifts the incident's restriction.
    SetSourceMode {
        source: String,
        mode: SourceMode,
        why: String,
    },
    /// Resolves the incident as of `at`, which defaults to now. Unlike [`Self::ChangeState`], it
    /// also writes the summary and clears the next step and the next update.
    Resolve {
        summary: String,
        at: Option<Micros>,
    },
    /// Replaces the incident's details, and records only those that differ. The onset is kept if
    /// omitted. Use [`Self::DescribeIncident`] to change single fields.
    EditIncident {
        title: String,
        onset: Option<Micros>,
        description: String,
        call_link: String,
    },
}
