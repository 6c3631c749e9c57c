//! The events of an incident ledger.
//!
//! Invariant: stored kind names and fields never change meaning. A new shape needs a new version,
//! which is upcast on read. Events store observations and decisions, never derived data.

use crate::id::{
    ActionId, ActorId, AnyId, BlobId, ContradictionId, EvidenceId, FindingId, FollowUpId,
    HypothesisId, ParagraphId, PredictionId, QuestionId, RetractionId, StreamKey, TimelineEntryId,
};
use crate::model::linked_runs::{Diagnosis, RunLink};
use crate::model::trap::{RaisedTrap, SavedTrap};
use evidence::query::Query;
use evidence::reading::{Headline, Outcome, Reason, Summary};
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

mod attribute;
mod document;
mod kinds;
mod occurred;
mod parts;
mod source_mode;

pub use attribute::{Attribute, EntryType, Pin, StatedOutcome};
pub use document::{Part, Profile, RewrittenEvent};
pub use occurred::{
    Milestone, Occurred, Precision, Provenance, TimelineEntryKind, format_time_range,
};
pub use parts::{
    AffirmedClaim, Amendment, BlobRef, CitationKind, Cite, Direction, Effect, IncidentState,
    Material, Measurement, Observed, PredictedQuery, QueryEnd, QuestionEnd, Rating, Relation,
    Replayed, Role, Score,
};
pub use source_mode::SourceMode;

/// The serde name of each variant is its kind in storage and on the wire. The enum is externally
/// tagged because an internal tag would double the deserialization code in the browser.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// The first event of every incident.
    #[serde(rename = "incident.opened")]
    IncidentOpened {
        /// The observed symptom, not the suspected cause.
        title: String,
        /// From 1 (most severe) to 5.
        severity: u8,
        /// When the problem began, if known.
        onset: Option<Micros>,
        /// May be empty.
        description: String,
        /// Labels of the originating alert, if any.
        labels: BTreeMap<String, String>,
        /// Solo mode: the coordinator may also run queries.
        solo: bool,
    },
    /// Updates the fields that are `Some`.
    #[serde(rename = "incident.described")]
    IncidentDescribed { title: Option<String>, onset: Option<Micros>, description: Option<String> },
    #[serde(rename = "incident.state_changed")]
    StateChanged {
        state: IncidentState,
        /// May be empty.
        why: String,
    },
    #[serde(rename = "incident.severity_changed")]
    SeverityChanged {
        /// From 1 (most severe) to 5.
        severity: u8,
        /// May be empty.
        why: String,
    },
    /// Open questions stay open and visible.
    #[serde(rename = "incident.closed")]
    IncidentClosed { why: String },
    #[serde(rename = "incident.reopened")]
    IncidentReopened { why: String },
    #[serde(rename = "member.joined")]
    MemberJoined {
        member: ActorId,
        role: Role,
        /// Joined through a link, so the display name is unverified.
        by_link: bool,
    },
    /// The coordinator changed. The previous coordinator becomes an investigator.
    #[serde(rename = "command.handed_over")]
    CommandHandedOver { from: ActorId, to: ActorId },
    /// Solo mode ended, so the coordinator can no longer run queries.
    #[serde(rename = "solo.ended")]
    SoloEnded {},
    /// A stream: one evidence source with one owner.
    #[serde(rename = "stream.opened")]
    StreamOpened {
        stream: StreamKey,
        name: String,
        /// Name of a configured source. `None` for manual evidence such as statements, code or
        /// dumps.
        source: Option<String>,
        owner: Option<ActorId>,
    },
    /// The owner of a stream was set or cleared.
    #[serde(rename = "stream.owned")]
    StreamOwned { stream: StreamKey, owner: Option<ActorId> },
    /// A new round of questions began.
    #[serde(rename = "pass.started")]
    PassStarted {
        /// Consecutive, starting at 1.
        pass: u32,
        title: String,
    },
    #[serde(rename = "question.asked")]
    QuestionAsked {
        question: QuestionId,
        stream: StreamKey,
        text: String,
        /// Defaults to the incident's window.
        window: Option<Window>,
        component: Option<String>,
        metric: Option<String>,
        /// The current pass, or 0 before the first.
        pass: u32,
    },
    /// The stream's owner viewed the question.
    #[serde(rename = "question.seen")]
    QuestionSeen { question: QuestionId },
    /// The actor started working on the question.
    #[serde(rename = "question.taken")]
    QuestionTaken { question: QuestionId },
    #[serde(rename = "question.reassigned")]
    QuestionReassigned { question: QuestionId, stream: StreamKey },
    /// The query, window, timing and value of the answer come from its evidence.
    #[serde(rename = "question.answered")]
    QuestionAnswered {
        question: QuestionId,
        finding: Option<FindingId>,
        evidence: Vec<EvidenceId>,
        /// The answer as free text, if there is no finding.
        text: String,
    },
    #[serde(rename = "question.closed")]
    QuestionClosed {
        question: QuestionId,
        how: QuestionEnd,
        /// Required unless the question was answered.
        why: String,
    },
    /// A query was queued. Allocates the evidence ID.
    #[serde(rename = "query.asked")]
    QueryAsked {
        evidence: EvidenceId,
        stream: StreamKey,
        source: String,
        query: Query,
        /// Description of the source limits in effect.
        policy: String,
        /// The question it was run for, if any.
        question: Option<QuestionId>,
        rerun_of: Option<EvidenceId>,
        /// The zero or no-data result that this control verifies by running the same query over a
        /// window with a known event.
        control_of: Option<EvidenceId>,
    },
    /// A query returned a result or failed. Recorded even if it arrives late.
    #[serde(rename = "query.answered")]
    QueryAnswered {
        evidence: EvidenceId,
        summary: Box<Summary>,
        /// The raw response.
        raw: Option<BlobRef>,
        /// When the request was sent.
        executed_at: Micros,
        /// Time from sending the request to the last byte of the response.
        took_us: i64,
        /// HTTP status code.
        status: Option<u16>,
        /// Product and version of the source, if known.
        source_build: Option<String>,
        /// Set if the response came from a recording.
        replayed: Option<Replayed>,
    },
    /// A query ended without a result.
    #[serde(rename = "query.ended")]
    QueryEnded { evidence: EvidenceId, how: QueryEnd, why: String },
    /// A query was rejected for its syntax or by policy. It is kept but is not evidence.
    #[serde(rename = "query.not_sent")]
    QueryNotSent {
        stream: StreamKey,
        source: String,
        query: Query,
        reason: Reason,
        question: Option<QuestionId>,
    },
    /// Evidence other than a query run was added.
    #[serde(rename = "evidence.added")]
    EvidenceAdded {
        evidence: EvidenceId,
        stream: StreamKey,
        title: String,
        material: Material,
        /// The stored content, if any.
        raw: Option<BlobRef>,
        question: Option<QuestionId>,
    },
    #[serde(rename = "finding.recorded")]
    FindingRecorded {
        finding: FindingId,
        stream: StreamKey,
        text: String,
        cites: Vec<Cite>,
        /// From 1 (most severe) to 5.
        severity: Option<u8>,
        /// The current pass, or 0 before the first.
        pass: u32,
    },
    /// Optional details were added to a finding.
    #[serde(rename = "finding.completed")]
    FindingCompleted {
        finding: FindingId,
        reasoning: Option<String>,
        ruled_out: Option<String>,
        could_not_check: Option<String>,
        cites: Vec<Cite>,
    },
    /// A typo was corrected or the wording refined. Unlike a retraction, this does not invalidate
    /// dependent claims.
    #[serde(rename = "finding.amended")]
    FindingAmended {
        finding: FindingId,
        old: String,
        new: String,
        /// Replaces all citations: the attached evidence plus those in the new text.
        cites: Vec<Cite>,
        why: Amendment,
    },
    /// A finding, hypothesis, timeline entry or piece of evidence was retracted. It stays visible.
    #[serde(rename = "claim.retracted")]
    ClaimRetracted {
        retraction: RetractionId,
        claim: AnyId,
        /// The refuting evidence, executed before this event.
        killed_by: Vec<EvidenceId>,
        why: String,
        /// Why the claim was believed. May be empty.
        believed: String,
    },
    /// Claims were reaffirmed despite retracted dependencies.
    #[serde(rename = "claims.affirmed")]
    ClaimsAffirmed { claims: Vec<AffirmedClaim>, why: String },
    /// A hunch is an idea without a refuter. It cannot be rated or proposed as the cause.
    #[serde(rename = "hunch.noted")]
    HunchNoted {
        /// Kept when the hunch becomes a hypothesis.
        hypothesis: HypothesisId,
        text: String,
        cites: Vec<Cite>,
    },
    /// A hypothesis was created or promoted from a hunch. The same command adds a refuter.
    #[serde(rename = "hypothesis.proposed")]
    HypothesisProposed { hypothesis: HypothesisId, text: String, cites: Vec<Cite> },
    #[serde(rename = "refuter.added")]
    RefuterAdded {
        hypothesis: HypothesisId,
        /// An existing question whose text is the observation that would refute the hypothesis.
        question: QuestionId,
    },
    /// A refuter was tested.
    #[serde(rename = "refuter.looked_for")]
    RefuterLookedFor {
        question: QuestionId,
        observed: Observed,
        /// Executed before this event. May be empty only with [`Observed::CantTell`].
        evidence: Vec<EvidenceId>,
    },
    #[serde(rename = "hypothesis.related")]
    HypothesisRelated { hypothesis: HypothesisId, relation: Relation, other: HypothesisId },
    /// A hypothesis was reclassified as a trigger rather than the cause.
    #[serde(rename = "hypothesis.demoted")]
    HypothesisDemoted { hypothesis: HypothesisId, why: String, cites: Vec<Cite> },
    /// A hypothesis is proposed as the cause, in the note.
    #[serde(rename = "cause.proposed")]
    CauseProposed {
        hypothesis: HypothesisId,
        /// The strongest competing hypothesis, according to the proposer.
        rival: HypothesisId,
        paragraph: ParagraphId,
    },
    /// Other members see who rated, but see the rating only after giving their own.
    #[serde(rename = "evidence.rated")]
    EvidenceRated {
        hypothesis: HypothesisId,
        evidence: EvidenceId,
        /// `None` when withheld from the reader.
        rating: Option<Rating>,
    },
    /// Records the answer that a hypothesis predicts for a question.
    #[serde(rename = "answer.expected")]
    AnswerExpected {
        question: QuestionId,
        hypothesis: HypothesisId,
        /// Compared as text. An empty string clears the expectation.
        answer: String,
    },
    /// The control for a zero or no-data result was waived because no known event exists to test it
    /// on.
    #[serde(rename = "absence.excused")]
    AbsenceExcused { evidence: EvidenceId, why: String },
    /// A prediction was recorded before its result was known.
    #[serde(rename = "prediction.sealed")]
    PredictionSealed {
        prediction: PredictionId,
        stream: StreamKey,
        /// The expected result, such as a value, ranking, stack frame or direction.
        text: String,
        /// The hypothesis that implies this result.
        hypothesis: Option<HypothesisId>,
        /// The query whose result is predicted, unless `run` is set.
        concerns: Option<Box<PredictedQuery>>,
        /// The subject as free text, such as "the next thread dump". May be empty.
        about: String,
        /// The run started by the same command.
        run: Option<EvidenceId>,
        /// Hex SHA-256 of the content and time, for comparison with an external copy.
        seal: String,
    },
    #[serde(rename = "prediction.scored")]
    PredictionScored {
        prediction: PredictionId,
        score: Score,
        /// Executed after sealing. May be empty only with [`Score::NotDecidable`].
        evidence: Vec<EvidenceId>,
        /// May be empty.
        why: String,
    },
    #[serde(rename = "contradiction.noted")]
    ContradictionNoted {
        contradiction: ContradictionId,
        text: String,
        /// The conflicting evidence, findings, hypotheses or timeline entries, or one disputed claim.
        sides: Vec<AnyId>,
    },
    #[serde(rename = "contradiction.explained")]
    ContradictionExplained { contradiction: ContradictionId, text: String, cites: Vec<Cite> },
    /// Also precedes `ActionDone` for an action that was performed without a proposal.
    #[serde(rename = "action.proposed")]
    ActionProposed {
        action: ActionId,
        text: String,
        /// The exact command or change; may be empty.
        command: String,
        cites: Vec<Cite>,
    },
    /// The expected effect was set, before the action was done.
    #[serde(rename = "action.expects")]
    ActionExpects { action: ActionId, effect: Box<Effect> },
    /// An action was approved or declined.
    #[serde(rename = "action.decided")]
    ActionDecided {
        action: ActionId,
        approved: bool,
        /// May be empty if approved.
        why: String,
    },
    #[serde(rename = "action.done")]
    ActionDone {
        action: ActionId,
        at: Micros,
        /// Who performed it, as free text. Empty means the actor.
        by: String,
        /// The exact command or change. Empty means as proposed.
        command: String,
    },
    /// The time of an action was corrected. The previous time stays visible and the effect must be
    /// measured again.
    #[serde(rename = "action.corrected")]
    ActionCorrected { action: ActionId, at: Micros },
    /// A second person confirmed that the action was performed as recorded.
    #[serde(rename = "action.confirmed")]
    ActionConfirmed { action: ActionId },
    #[serde(rename = "effect.measured")]
    EffectMeasured { action: ActionId, before: Measurement, after: Measurement },
    /// The impact statement was updated.
    #[serde(rename = "impact.written")]
    ImpactWritten { text: String, cites: Vec<Cite> },
    /// The status summary was updated.
    #[serde(rename = "stand.written")]
    StandWritten { text: String, cites: Vec<Cite> },
    /// The time of the next status update was set or cleared.
    #[serde(rename = "update.due")]
    UpdateDue { at: Option<Micros> },
    #[serde(rename = "paragraph.written")]
    ParagraphWritten {
        paragraph: ParagraphId,
        /// The current pass, or 0 before the first.
        pass: u32,
        /// Uses the markup of [`crate::text`].
        text: String,
        cites: Vec<Cite>,
    },
    /// An outdated base creates a second head. The conflict lasts until a version lists both heads
    /// as bases.
    #[serde(rename = "paragraph.revised")]
    ParagraphRevised {
        paragraph: ParagraphId,
        /// Sequence numbers of the versions that were edited.
        bases: Vec<u64>,
        text: String,
        cites: Vec<Cite>,
    },
    /// A timeline entry was added.
    #[serde(rename = "moment.added")]
    MomentAdded {
        moment: TimelineEntryId,
        occurred: Occurred,
        text: String,
        cites: Vec<Cite>,
        stream: Option<StreamKey>,
        #[serde(
            default,
            alias = "change",
            deserialize_with = "TimelineEntryKind::deserialize_kind_or_flag",
            skip_serializing_if = "TimelineEntryKind::is_default"
        )]
        kind: TimelineEntryKind,
        /// Origin of an imported entry.
        #[serde(default, skip_serializing_if = "Provenance::is_empty")]
        told: Provenance,
    },
    /// A timeline entry was corrected. The previous version is kept.
    #[serde(rename = "moment.corrected")]
    MomentCorrected {
        moment: TimelineEntryId,
        occurred: Occurred,
        text: String,
        cites: Vec<Cite>,
        /// `None` if unchanged.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        kind: Option<TimelineEntryKind>,
        /// `None` if unchanged.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        stream: Option<StreamKey>,
    },
    /// A milestone was assigned to a timeline entry, replacing any previous assignment.
    #[serde(rename = "milestone.named")]
    MilestoneNamed {
        milestone: Milestone,
        /// `None` clears the milestone.
        moment: Option<TimelineEntryId>,
        /// Keep the entry's other milestones. `false` in older records, which allowed one per
        /// entry.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        also: bool,
    },
    #[serde(rename = "pass.ended")]
    PassEnded {
        pass: u32,
        /// The current understanding.
        believed: String,
        /// The claims retracted during the pass. May be empty.
        fell: String,
        /// Next steps. May be empty.
        next: String,
        cites: Vec<Cite>,
    },
    /// A fix was recorded for a finding. It is verified separately.
    #[serde(rename = "finding.mended")]
    FindingMended {
        finding: FindingId,
        /// The fix, such as a commit, setting or release.
        by: String,
        cites: Vec<Cite>,
    },
    /// A fix was verified.
    #[serde(rename = "mend.checked")]
    MendChecked {
        finding: FindingId,
        /// Whether the fix resolves the finding.
        holds: bool,
        why: String,
        cites: Vec<Cite>,
    },
    /// The query of a run became the watch, which repeats periodically.
    #[serde(rename = "watch.pinned")]
    WatchPinned { evidence: EvidenceId, every_secs: u32 },
    /// The watch produced a reading. No evidence ID is allocated.
    #[serde(rename = "watch.read")]
    WatchRead {
        evidence: EvidenceId,
        /// When the request was sent.
        executed_at: Micros,
        outcome: Outcome,
        headline: Headline,
        /// Why the query gave no result, if it did not.
        reason: Option<Reason>,
    },
    #[serde(rename = "watch.ended")]
    WatchEnded {
        /// May be empty.
        why: String,
    },
    /// An item was included in the post-mortem or removed from it.
    #[serde(rename = "thing.pinned")]
    ThingPinned { id: AnyId, pinned: bool },
    /// The text of a post-mortem section was written.
    #[serde(rename = "part.written")]
    PartWritten {
        part: Part,
        /// An empty string removes the text.
        text: String,
        cites: Vec<Cite>,
    },
    #[serde(rename = "comment.made")]
    CommentMade { on: AnyId, text: String },
    #[serde(rename = "follow_up.recorded")]
    FollowUpRecorded {
        follow_up: FollowUpId,
        text: String,
        cites: Vec<Cite>,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
    },
    #[serde(rename = "follow_up.assigned")]
    FollowUpAssigned {
        follow_up: FollowUpId,
        /// A team or role, as free text. May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    #[serde(rename = "follow_up.closed")]
    FollowUpClosed {
        follow_up: FollowUpId,
        /// `false` means abandoned.
        done: bool,
        /// May be empty if done.
        why: String,
    },
    /// Sets the replacement for a name in external documents.
    #[serde(rename = "alias.set")]
    AliasSet {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    #[serde(rename = "post_mortem.published")]
    PostMortemPublished {
        /// Consecutive, starting at 1.
        version: u32,
        profile: Profile,
        /// Sequence number of the last event included.
        upto: u64,
        /// The changes since the previous version. May be empty.
        why: String,
    },
    #[serde(rename = "post_mortem.signed")]
    PostMortemSigned { version: u32 },
    /// A secret or personal data was removed from earlier events and blobs. The hash chain covers
    /// digests, so it still verifies.
    #[serde(rename = "text.redacted")]
    TextRedacted {
        rewritten: Vec<RewrittenEvent>,
        /// The deleted blobs.
        bodies: Vec<BlobId>,
        /// Does not repeat the redacted text.
        why: String,
    },
    #[serde(rename = "attribute.set")]
    AttributeSet {
        /// `None` for the incident itself.
        item: Option<AnyId>,
        attribute: Attribute,
        /// An empty string clears the field.
        value: String,
        cites: Vec<Cite>,
    },
    /// Written just before the run's `query.asked`, so that no state has the run without its link.
    #[serde(rename = "query.linked")]
    QueryLinked { evidence: EvidenceId, link: RunLink },
    #[serde(rename = "result.diagnosed")]
    ResultDiagnosed(Box<Diagnosis>),
    /// A hypothesis or action was reworded. The previous text is kept.
    #[serde(rename = "text.edited")]
    TextEdited { item: AnyId, text: String, cites: Vec<Cite> },
    /// A chart or image was added to the overview or removed from it.
    #[serde(rename = "chart.pinned")]
    ChartPinned { pin: Pin, pinned: bool },
    /// Written together with the query's result.
    #[serde(rename = "trap.raised")]
    TrapRaised(RaisedTrap),
    #[serde(rename = "trap.saved")]
    TrapSaved(SavedTrap),
    /// A person confirmed a saved trap for every incident, or withdrew it.
    #[serde(rename = "trap.shared")]
    TrapShared { retraction: RetractionId, shared: bool },
    #[serde(rename = "trap.muted")]
    TrapMuted { trap: String, muted: bool },
    /// The coordinator set a member's role, or removed the member if `role` is `None`.
    #[serde(rename = "role.assigned")]
    RoleAssigned { member: ActorId, role: Option<Role> },
    #[serde(rename = "solo.started")]
    SoloStarted {},
    #[serde(rename = "incident.visibility_set")]
    VisibilitySet { private: bool },
    /// The incident restricted a source for all incidents, or lifted its restriction.
    #[serde(rename = "source.mode_set")]
    SourceModeSet { source: String, mode: SourceMode, why: String },
    /// The latest status change took effect before it was recorded.
    #[serde(rename = "status.backdated")]
    StatusBackdated { at: Micros },
    /// The metric for an action was chosen after the action was done.
    #[serde(rename = "action.metric_chosen")]
    MetricChosen { action: ActionId, effect: Box<Effect> },
}
