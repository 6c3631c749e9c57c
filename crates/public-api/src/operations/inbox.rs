//! Waits for work: an investigator's open questions, or everything that is new for a coordinator.

use super::incidents::IncidentStatus;
use super::items::{Item, Preview, describe_item, preview_hypotheses};
use super::moves::{Move, Position, advise, describe_moves, load_moves};
use super::questions::list_open_questions;
use crate::context::{Context, Receipt, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::{ActorId, AnyId, StreamKey};
use ledger::model::command::{Command, StreamCommand, TeamCommand};
use ledger::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use utoipa::ToSchema;

const DEFAULT_WAIT_SECS: u64 = 25;
const MAX_HYPOTHESES: usize = 6;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "wait_for_questions",
            Route::Get("/inbox"),
            Access::Read,
            wait_for_questions,
        )
        .describe(
            "Wait for work: your stream's open questions, or else answers and news since `after`. \
             Stop if `dismissed`. If nothing came, call again.",
        )
        .sized(),
        Operation::new(
            "dismiss_agents",
            Route::Post("/dismissals"),
            Access::Coordinate,
            dismiss_agents,
        )
        .describe("Tell investigating agents that they can stop. A new question cancels this."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct WaitForQuestions {
    /// Wait for this stream's questions. Default: your stream.
    stream: Option<String>,
    /// The last `next_after`.
    #[serde(default)]
    after: u64,
    /// For answers: wait until no question is open.
    #[serde(default)]
    until_all_answered: bool,
    /// Default: 25.
    #[schema(minimum = 0, maximum = 50)]
    wait_secs: Option<u64>,
}

#[derive(Serialize, ToSchema)]
struct Inbox {
    /// What to do if your stream has changed, or if you have none.
    hint: Option<String>,
    /// The streams that others gave to you or took from you since `after`.
    moves: Option<Vec<Move>>,
    /// When waiting for answers, each has only the answers since `after`.
    questions: Vec<Item>,
    /// Other items that someone else added or changed since `after`.
    updates: Option<Vec<Item>>,
    /// The best hypotheses as they stand now.
    hypotheses: Option<Vec<Preview>>,
    /// The IDs of the questions that still await an answer.
    open_questions: Option<Vec<String>>,
    /// More is ready than fits in one result.
    has_more: bool,
    next_after: Option<u64>,
    /// The coordinator needs nothing more from this stream.
    dismissed: Option<bool>,
    incident_status: IncidentStatus,
}

impl Inbox {
    fn new(state: &State, questions: Vec<Item>, has_more: bool) -> Result<Self, Problem> {
        let incident = state.incident.as_ref().ok_or(ApiError::Missing)?;
        Ok(Self {
            hint: None,
            moves: None,
            questions,
            updates: None,
            hypotheses: None,
            open_questions: None,
            has_more,
            next_after: None,
            dismissed: None,
            incident_status: IncidentStatus::new(incident.state, incident.closed.is_some()),
        })
    }
}

async fn wait_for_questions(
    mut context: Context,
    input: WaitForQuestions,
) -> Result<Inbox, Problem> {
    let named = input.stream.map(|key| context.find_stream_key(Some(key))).transpose()?;
    let stream = named.clone().or_else(|| context.own_stream().cloned());
    let me = context.actor()?.id.clone();
    let has_work = |state: &State| match &stream {
        Some(key) => state.is_dismissed(key) || !list_open_questions(state, Some(key)).is_empty(),
        None if input.until_all_answered => list_open_questions(state, None).is_empty(),
        None => !list_news(state, input.after, &me).is_empty(),
    };
    // Without `after`, the agent may know of its earlier moves, so they must not end every wait.
    let has_missed_move = input.after > 0 && !load_moves(&context, input.after).await?.is_empty();
    let position = context.is_agent(&me).then(|| Position::find(&context.state, &me));
    let is_ready = |state: &State| {
        let has_moved = position.as_ref().is_some_and(|old| *old != Position::find(state, &me));
        has_missed_move || has_moved || has_work(state)
    };
    context.wait_until(input.wait_secs.unwrap_or(DEFAULT_WAIT_SECS), &is_ready).await?;
    context.refresh().await?;
    context.client.reauthenticate().await?;
    context.client = context.client.clone().enter(&context.slug).await?;

    let moved = load_moves(&context, input.after).await?;
    let (hint, moves) = (advise(&context, !moved.is_empty()), describe_moves(&context, &moved));
    context.pager = context.pager.reserve(&(&hint, &moves));
    let mut inbox = match named.as_ref().or(context.own_stream()) {
        Some(key) => collect_work(&context, key)?,
        None => collect_news(&context, input.after, &me)?,
    };
    if !inbox.has_more {
        inbox.next_after = inbox.next_after.max(moved.last().map(|last| last.stamp.seq));
    }
    Ok(Inbox { hint, moves, ..inbox })
}

fn collect_work(context: &Context, stream: &StreamKey) -> Result<Inbox, Problem> {
    let dismissed = context.state.is_dismissed(stream);
    let open =
        if dismissed { Vec::new() } else { list_open_questions(&context.state, Some(stream)) };
    let (questions, rest) =
        context.pager.page(open.into_iter().filter_map(|id| describe_item(context, id)));
    let inbox = Inbox::new(&context.state, questions, rest.is_some())?;
    let next_after = context.own_stream().map(|_| context.state.seq);
    Ok(Inbox { dismissed: Some(dismissed), next_after, ..inbox })
}

fn collect_news(context: &Context, after: u64, me: &ActorId) -> Result<Inbox, Problem> {
    let state = &context.state;
    let hypotheses = preview_hypotheses(context, MAX_HYPOTHESES);
    let open = to_strings(list_open_questions(state, None));
    let news = list_news(state, after, me);
    let items = news.iter().filter_map(|(seq, id)| {
        Some((*seq, describe_item(context, *id)?.without_answers_until(after)))
    });
    let (items, rest) = context.pager.reserve(&(&hypotheses, &open)).fill(items);
    let last_seen = news.iter().take(items.len()).next_back().map_or(after, |(seq, _)| *seq);
    let (questions, updates): (Vec<_>, Vec<_>) = items.into_iter().partition(Item::is_question);
    Ok(Inbox {
        updates: Some(updates),
        hypotheses: Some(hypotheses),
        open_questions: Some(open),
        next_after: Some(last_seen),
        ..Inbox::new(state, questions, rest.is_some())?
    })
}

/// Lists what changed after `after`, keyed and ordered by the sequence number of its last change.
fn list_news(state: &State, after: u64, me: &ActorId) -> Vec<(u64, AnyId)> {
    let mut news = Vec::new();
    let mut add = |id: AnyId, changes: &[Option<&Stamp>]| {
        let is_reply = matches!(id, AnyId::QuestionId(_));
        let changes = changes.iter().flatten().filter(|stamp| is_reply || stamp.by != *me);
        let latest = changes.map(|stamp| stamp.seq).max();
        news.extend(latest.filter(|seq| *seq > after).map(|seq| (seq, id)));
    };
    for question in state.questions.values() {
        let answered = question.answers.last().map(|answer| &answer.stamp);
        let closed = question.closed.as_ref().map(|(stamp, ..)| stamp);
        let disputed = state.dispute(question.id).map(|dispute| &dispute.stamp);
        let given = state.find_assignment(question).filter(|found| found.person == *me);
        let requests = [disputed, given.map(|assignment| &assignment.stamp)];
        let [disputed, given] = requests.map(|stamp| stamp.filter(|stamp| stamp.by != *me));
        add(question.id.into(), &[answered, closed, disputed, given]);
    }
    for finding in state.findings.values() {
        // A finding that answers a question arrives with that question.
        let recorded = finding.answers.is_empty().then_some(&finding.recorded);
        add(finding.id.into(), &[recorded, finding.amended.last().map(|(stamp, ..)| stamp)]);
    }
    for hypothesis in state.hypotheses.values() {
        let id = AnyId::from(hypothesis.id);
        let edited = state.edits.get(&id).and_then(|edits| edits.last()).map(|(stamp, _)| stamp);
        let marked = hypothesis.cause.as_ref().map(|(stamp, _)| stamp);
        let merged = hypothesis.merged.as_ref().map(|survivor| &survivor.stamp);
        add(id, &[Some(&hypothesis.noted), hypothesis.proposed.as_ref(), edited, marked, merged]);
    }
    for action in state.actions.values() {
        let decided = action.decided.as_ref().map(|(stamp, ..)| stamp);
        let done = action.done.as_ref().map(|done| &done.recorded);
        let measured = action.measured.as_ref().map(|(stamp, ..)| stamp);
        add(action.id.into(), &[Some(&action.proposed), decided, done, measured]);
    }
    for retraction in state.retractions.values() {
        add(retraction.id.into(), &[Some(&retraction.stamp)]);
    }
    for contradiction in state.contradictions.values() {
        add(contradiction.id.into(), &[Some(&contradiction.noted)]);
    }
    for entry in state.timeline_entries() {
        add(entry.id.into(), &[Some(&entry.recorded)]);
    }
    for paragraph in state.paragraphs.values() {
        add(paragraph.id.into(), &[paragraph.versions.last().map(|version| &version.stamp)]);
    }
    news.sort_unstable();
    news
}

#[derive(Deserialize, ToSchema)]
struct DismissAgents {
    /// Stream keys. Default: all streams.
    #[serde(default)]
    streams: Vec<String>,
}

async fn dismiss_agents(context: Context, input: DismissAgents) -> Result<Receipt, Problem> {
    let state = &context.state;
    let mut keys = Vec::new();
    for key in input.streams {
        keys.push(context.find_stream_key(Some(key))?);
    }
    if keys.is_empty() {
        keys.extend(state.streams.iter().map(|stream| stream.key.clone()));
    }
    let open = to_strings(keys.iter().flat_map(|key| list_open_questions(state, Some(key))));
    let command = Command::Team(TeamCommand::Stream(StreamCommand::Dismiss { streams: keys }));
    let mut receipt = Receipt::from(context.execute(command).await?);
    if !open.is_empty() {
        receipt.warnings.push(format!("Left unanswered: {}.", open.join(", ")));
    }
    Ok(receipt)
}
