//! A member's inbox: the tasks that wait for them, and the news of what others decided.
//!
//! Messages are derived from the present state and never stored, so one that is no longer true
//! disappears. When Carla approves A-1 for Max, he has a task and Lena has the news
//! `Approved, for Max to do`. When he reports it done, `Done by Max` replaces both.

mod decisions;
mod replies;
mod report;
mod tasks;
mod vacancy;

pub use vacancy::{Applicant, Vacancy};

use crate::chip::newest_head;
use crate::context::{ViewContext, claim_text};
use crate::item_title::name_items;
use evidence::time::Micros;
use ledger::access::absence::was_taken_over_from;
use ledger::id::{ActorId, AnyId, QuestionId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::IncidentState;
use ledger::model::state::{LifecycleChange, Stamp, State};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// About three lines. It applies to notes and comments, which can be pages long.
const MAX_EXCERPT_CHARS: usize = 300;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub kind: Kind,
    /// Identifies the message for read marks.
    pub key: String,
    /// The event that caused it.
    pub seq: u64,
    pub at: Micros,
    /// False if the viewer caused the event or has acted on it. Also false for events from before
    /// the viewer joined or last summed up the investigation, or before the incident was resolved.
    pub is_new: bool,
    pub item: Option<AnyId>,
    /// What is asked or was decided. Like the other texts, it is plain text.
    pub heading: String,
    pub text: String,
    pub details: Vec<String>,
    /// The stream in which the viewer can query for an answer.
    pub stream: Option<StreamKey>,
    /// Whether the item is a question that the viewer may take.
    #[serde(default)]
    pub can_take: bool,
    /// The test whose result the viewer may dispute.
    pub test: Option<QuestionId>,
    /// For the coordinator, if a member asks for a stream, or if the question's stream has no owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vacancy: Option<Vacancy>,
}

/// The investigation's tasks come first, the most urgent at the top.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    AssignedAction,
    Decision,
    /// The item is a disputed finding, an open contradiction, or a hypothesis that findings support
    /// although it was ruled out.
    Contradiction,
    DisputedAnswer,
    Question,
    RetractedBasis,
    EditConflict,
    UnscoredPrediction,
    OthersJoined,
    CauseMarked,
    CauseUnmarked,
    RuledOut,
    Reopened,
    Retraction,
    ActionApproved,
    /// Approved, and nobody has it.
    ActionUnassigned,
    ActionDeclined,
    ActionDone,
    IncidentStatus,
    Handover,
    Answer,
    Mention,
    /// The coordinator added the viewer, who has not contributed yet.
    Welcome,
    /// No message has this released kind. The People page shows solo mode.
    SoloStarted,
    /// A disputed finding was amended or upheld.
    DisputeEnded,
    /// A member set the status while the viewer, as coordinator, was away.
    StandIn,
    /// The viewer was asked to review the post-mortem.
    ReportReview,
    /// Suggestions for the post-mortem await a decision.
    ReportSuggestions,
    /// A member asks the coordinator for a stream.
    StreamRequest,
    /// Somebody else edited the viewer's note.
    NoteEdited,
    /// Somebody approved the post-mortem, or commented on it.
    ReportReviewed,
}

impl Kind {
    /// A task counts until it is done, and news until it is read.
    pub fn is_task(self) -> bool {
        self <= Self::OthersJoined
            || matches!(self, Self::ReportReview | Self::ReportSuggestions | Self::StreamRequest)
    }

    /// Whether readers act on the message, so that a page shows every caution on its item beside it.
    pub fn is_actionable(self) -> bool {
        matches!(
            self,
            Self::AssignedAction
                | Self::Decision
                | Self::ActionApproved
                | Self::ActionUnassigned
                | Self::CauseMarked
        )
    }

    /// Whether the investigation waits for this task.
    pub fn is_urgent(self) -> bool {
        self <= Self::Question || self == Self::StreamRequest
    }
}

/// The viewer's tasks, most urgent first.
pub fn list_tasks(state: &State, names: &Names, me: &ActorId) -> Vec<Message> {
    let inbox = Inbox::new(state, names, me);
    inbox.flag_retracted_bases(tasks::list(&inbox))
}

/// The viewer's tasks, and then all news, newest first.
pub fn list_messages(state: &State, names: &Names, me: &ActorId) -> Vec<Message> {
    let inbox = Inbox::new(state, names, me);
    let mut messages = tasks::list(&inbox);
    let mut news = decisions::list(&inbox);
    news.extend(replies::list(&inbox));
    news.extend(report::list_reviews(&inbox));
    let resolved = find_resolution_seq(state).unwrap_or(0);
    for message in &mut news {
        let outlasts_resolution = match message.kind {
            // A welcome has no event of its own, so its `seq` does not say when it came.
            Kind::Welcome => true,
            // An absent coordinator may come back only after the resolution.
            Kind::StandIn => true,
            Kind::Handover => was_taken_over_from(state, me),
            _ => false,
        };
        if message.seq < resolved && !outlasts_resolution {
            message.is_new = false;
        }
    }
    news.retain(|message| !messages.iter().any(|task| repeats(state, message, task)));
    news.sort_by_key(|message| (Reverse(message.seq), message.kind));
    messages.extend(news);
    inbox.flag_retracted_bases(messages)
}

/// Like [`list_messages`], but keeps only tasks and the news that is new to the viewer.
pub fn list_current(state: &State, names: &Names, me: &ActorId) -> Vec<Message> {
    let mut messages = list_messages(state, names, me);
    messages.retain(|message| message.kind.is_task() || message.is_new);
    messages
}

/// The event that last resolved the incident.
fn find_resolution_seq(state: &State) -> Option<u64> {
    let resolution = state
        .lifecycle
        .iter()
        .rfind(|entry| matches!(entry.change, LifecycleChange::Status(IncidentState::Resolved)))?;
    Some(resolution.stamp.seq)
}

/// Whether the task already says what the news would.
fn repeats(state: &State, news: &Message, task: &Message) -> bool {
    match (news.kind, task.kind, task.item) {
        (Kind::Mention | Kind::NoteEdited, ..) => news.item == task.item && news.seq == task.seq,
        (Kind::RuledOut, Kind::Contradiction, _) => news.item == task.item,
        (Kind::Reopened, Kind::DisputedAnswer, Some(AnyId::QuestionId(test))) => {
            let tested = state.questions.get(&test).and_then(|question| question.refutes);
            // Reopening disputes each failed test in an event of its own, with the same reason.
            let has_same_reason = news.details.iter().all(|line| task.details.contains(line));
            has_same_reason && news.item == tested.map(AnyId::from)
        }
        _ => false,
    }
}

/// Builds one viewer's messages.
struct Inbox<'a> {
    context: ViewContext<'a>,
    state: &'a State,
    me: &'a ActorId,
    /// The last event with which the viewer summed up the investigation.
    took_stock: u64,
}

impl<'a> Inbox<'a> {
    fn new(state: &'a State, names: &'a Names, me: &'a ActorId) -> Self {
        let pass_ends = state.passes.iter().filter_map(|pass| pass.ended.as_ref());
        let own_ends = pass_ends.map(|ended| &ended.stamp).filter(|stamp| stamp.by == *me);
        let took_stock = own_ends.map(|stamp| stamp.seq).max().unwrap_or(0);
        Self { context: ViewContext::new(state, names, me), state, me, took_stock }
    }

    fn coordinates(&self) -> bool {
        self.state.incident.as_ref().is_some_and(|incident| incident.coordinator == *self.me)
    }

    fn name(&self, person: &ActorId) -> String {
        self.context.person(person).name
    }

    /// A message that is addressed to the viewer, and so is new even if they joined later.
    fn address(&self, kind: Kind, item: Option<AnyId>, stamp: &Stamp, heading: String) -> Message {
        let id = item.map(|id| id.to_string()).unwrap_or_default();
        Message {
            kind,
            key: format!("{kind:?} {id} {}", stamp.seq),
            seq: stamp.seq,
            at: stamp.at,
            is_new: stamp.by != *self.me,
            item,
            heading,
            text: item.map(|id| self.describe_item(id)).unwrap_or_default(),
            details: Vec::new(),
            stream: None,
            can_take: false,
            test: None,
            vacancy: None,
        }
    }

    /// News for the whole room. `None` for the viewer's own act.
    fn announce(
        &self,
        kind: Kind,
        item: Option<AnyId>,
        stamp: &Stamp,
        heading: String,
    ) -> Option<Message> {
        if stamp.by == *self.me {
            return None;
        }
        let member = self.state.members.get(self.me);
        let was_member = member.is_some_and(|member| member.since <= stamp.at);
        let is_new = was_member && stamp.seq > self.took_stock && !self.has_acted_on(kind, stamp);
        Some(Message { is_new, ..self.address(kind, item, stamp, heading) })
    }

    /// Whether the viewer has since drawn the conclusion that such news leads to: a root cause from
    /// answers and tests, or a better status from a completed action.
    fn has_acted_on(&self, kind: Kind, news: &Stamp) -> bool {
        let is_own_and_later = |act: &Stamp| act.by == *self.me && act.seq > news.seq;
        match kind {
            Kind::Answer | Kind::RuledOut | Kind::Reopened | Kind::CauseUnmarked => {
                let hypotheses = self.state.hypotheses.values();
                let mut marks = hypotheses.filter_map(|hypothesis| hypothesis.cause.as_ref());
                marks.any(|(stamp, _)| is_own_and_later(stamp))
            }
            Kind::ActionDone => self.state.lifecycle.iter().any(|entry| {
                let is_recovery = matches!(
                    entry.change,
                    LifecycleChange::Status(IncidentState::Mitigated | IncidentState::Resolved)
                );
                is_recovery && is_own_and_later(&entry.stamp)
            }),
            _ => false,
        }
    }

    /// Adds a line to each message whose item depends on a retracted claim, unless it says so anyway.
    fn flag_retracted_bases(&self, mut messages: Vec<Message>) -> Vec<Message> {
        for message in &mut messages {
            let says_so = message.kind.is_actionable() || message.kind == Kind::RetractedBasis;
            let item = message.item.filter(|_| !says_so);
            let warning = item.and_then(|id| self.context.impact.for_item(id));
            message.details.extend(warning.map(|found| name_items(self.state, &found.describe())));
        }
        messages
    }

    /// The whole text of an item, or the start of a note.
    fn describe_item(&self, item: AnyId) -> String {
        let state = self.state;
        let source = match item {
            AnyId::ParagraphId(id) => {
                let head = state.paragraphs.get(&id).and_then(|paragraph| newest_head(paragraph));
                return one_line(head.map_or("", |head| &head.text), MAX_EXCERPT_CHARS);
            }
            AnyId::QuestionId(id) => state.questions.get(&id).map(|question| {
                // A test may be worded as a statement, which must not be mistaken for a fact.
                if question.refutes.is_some() && !question.text.ends_with('?') {
                    format!("Check whether: {}", question.text)
                } else {
                    question.text.clone()
                }
            }),
            AnyId::ActionId(id) => state.actions.get(&id).map(|action| action.text.clone()),
            AnyId::PredictionId(id) => {
                state.predictions.get(&id).map(|prediction| state.describe_prediction(prediction))
            }
            AnyId::ContradictionId(id) => state.contradictions.get(&id).map(|one| one.text.clone()),
            _ => claim_text(state, item).map(|(text, _)| text),
        };
        plain(&source.unwrap_or_default())
    }
}

impl Message {
    /// Adds a line such as `Reason: …`, unless the Markdown `source` is empty.
    fn with_detail(mut self, label: &str, source: &str) -> Self {
        if !source.is_empty() {
            self.details.push(format!("{label}: {}", plain(source)));
        }
        self
    }
}

/// The whole of a Markdown text, on one line.
fn plain(source: &str) -> String {
    one_line(source, usize::MAX)
}
