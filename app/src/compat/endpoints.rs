//! Released endpoints that no page calls. Each calls its successor if that behaves the same.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use crate::api::codec::Text;
use api::error::ApiError;
use api::records::{ActiveLink, Frame, Incidents, Page, RedactionScope};
use evidence::time::Micros;
use ledger::id::{
    ActionId, AnyId, CommandId, ContradictionId, EvidenceId, FollowUpId, HypothesisId, Slug,
    StreamKey, TimelineEntryId,
};
use ledger::model::command::CommandResult;
use ledger::model::event::{Part, Precision, TimelineEntryKind};
use ledger::view::hypothesis_board::HypothesisBoard;
use ledger::view::investigation::InvestigationView;
use ledger::view::item::ItemPage;
use ledger::view::matrix::Matrix;
use ledger::view::stream::{PagedStream, StreamPage};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
use crate::api::actions::{parse_done, parse_effect};
#[cfg(feature = "ssr")]
use crate::api::people::create_incident;
#[cfg(feature = "ssr")]
use crate::api::redaction::{apply_redaction, preview_redaction};
#[cfg(feature = "ssr")]
use crate::api::request::{
    add_recorded_dates, execute, incident_times, invalid, non_blank, now, parse_due_time,
    parse_event_time, parse_evidence_ids, parse_id, parse_timeline_entry, request_context,
};
#[cfg(feature = "ssr")]
use crate::api::streams::explain_with_evidence;
#[cfg(feature = "ssr")]
use crate::api::write::{add_dated_paste, save_finding};
#[cfg(feature = "ssr")]
use api::batch::Batch;
#[cfg(feature = "ssr")]
use ledger::id::{ActorId, QuestionId};
#[cfg(feature = "ssr")]
use ledger::model::command::{
    ActionCommand, Command, DocumentCommand, FollowUpCommand, NewRefuter, NewTimelineEntry,
    TimelineEntryCommand,
};
#[cfg(feature = "ssr")]
use ledger::model::event::{Attribute, Observed};
#[cfg(feature = "ssr")]
use ledger::view::paging::PageRequest;
#[cfg(feature = "ssr")]
use ledger::view::stream::paginate_stream;

#[server(prefix = "/rpc", endpoint = "list-join-links")]
pub async fn list_join_links(slug: Slug) -> Result<Vec<ActiveLink>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.list_join_links(&session, &slug).await
}

#[server(prefix = "/rpc", endpoint = "expect-effect")]
pub async fn expect_effect(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    metric: String,
    stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let minutes = [before_mins, settle_mins, after_mins];
    let effect = parse_effect(&slug, &stream, metric, &direction, minutes).await?;
    execute(slug, command_id, Command::Action(ActionCommand::Expect { action, effect })).await
}

#[server(prefix = "/rpc", endpoint = "action-done")]
pub async fn action_done(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] action: String,
    #[server(default)] text: String,
    #[server(default)] by: String,
    #[server(default)] at: String,
    #[server(default)] how: String,
) -> Result<CommandResult, ApiError> {
    let (command, ..) = parse_done(&slug, &action, text, by, &at, how).await?;
    execute(slug, command_id, command).await
}

#[server(prefix = "/rpc", endpoint = "log-action")]
pub async fn log_action(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] action: String,
    #[server(default)] text: String,
    #[server(default)] by: String,
    #[server(default)] at: String,
    #[server(default)] how: String,
    #[server(default)] outcome: String,
) -> Result<CommandResult, ApiError> {
    let (command, existing, _) = parse_done(&slug, &action, text, by, &at, how).await?;
    let values = vec![(Attribute::Outcome, outcome)];
    execute(slug, command_id, Batch::with_attributes(command, existing, values)).await
}

#[server(prefix = "/rpc", endpoint = "measure-action")]
pub async fn measure_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.measure_action(&session, &slug, command_id, action).await
}

#[server(prefix = "/rpc", endpoint = "measure-effect")]
pub async fn measure_effect(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    before: EvidenceId,
    after: EvidenceId,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.measure_from_results(&session, &slug, command_id, action, (before, after)).await
}

#[server(prefix = "/rpc", endpoint = "write-part")]
pub async fn write_part(
    slug: Slug,
    command_id: CommandId,
    part: Part,
    #[server(default)] text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Document(DocumentCommand::Write { part, text })).await
}

#[server(prefix = "/rpc", endpoint = "assign-follow-up")]
pub async fn assign_follow_up(
    slug: Slug,
    command_id: CommandId,
    follow_up: FollowUpId,
    #[server(default)] owner: String,
    #[server(default)] due: String,
    #[server(default)] ticket: String,
) -> Result<CommandResult, ApiError> {
    let due = parse_due_time("due", &due, now()?)?;
    execute(
        slug,
        command_id,
        Command::FollowUp(FollowUpCommand::Assign { follow_up, owner, due, ticket }),
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "explain-contradiction")]
pub async fn explain_contradiction(
    slug: Slug,
    command_id: CommandId,
    contradiction: ContradictionId,
    text: String,
) -> Result<CommandResult, ApiError> {
    explain_with_evidence(slug, command_id, contradiction, text, String::new()).await
}

/// Keeps the released signature. Its successor serves the released route, with one more field.
#[server(prefix = "/rpc", endpoint = "look-for-text-scope")]
pub async fn look_for_text(
    slug: Slug,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
) -> Result<RedactionScope, ApiError> {
    Ok(preview_redaction(slug, text, evidence).await?.scope)
}

/// Keeps the released signature, as [`look_for_text`] does.
#[server(prefix = "/rpc", endpoint = "redact-scope")]
pub async fn redact(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] text: String,
    #[server(default)] evidence: String,
    why: String,
) -> Result<RedactionScope, ApiError> {
    Ok(apply_redaction(slug, command_id, text, evidence, why).await?.scope)
}

#[server(name = ListIncidents, prefix = "/rpc", endpoint = "incidents", input = GetUrl, output = Text)]
pub async fn incidents() -> Result<Incidents, ApiError> {
    let (backend, session) = request_context().await?;
    backend.list_incidents(&session).await
}

#[server(name = ReadWarRoom, prefix = "/rpc", endpoint = "war-room", input = GetUrl, output = Text)]
pub async fn war_room(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<InvestigationView>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let view = ledger::view::investigation::war_room(
        &snapshot.state,
        &snapshot.names,
        &snapshot.frame.me.actor.id,
    );
    Ok(Page { frame: snapshot.frame, view })
}

#[server(name = ReadStream, prefix = "/rpc", endpoint = "stream", input = GetUrl, output = Text)]
pub async fn stream(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<StreamPage>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let page_of = |state: &ledger::model::state::State| {
        ledger::view::stream::stream_page(
            state,
            &snapshot.names,
            &snapshot.frame.me.actor.id,
            &stream,
        )
    };
    // A stream created after `at` falls back to the current state; the page hides it behind a
    // notice.
    let view =
        page_of(&snapshot.state).or_else(|| page_of(&snapshot.now)).ok_or(ApiError::Missing)?;
    Ok(Page { frame: snapshot.frame, view })
}

#[server(name = ReadStreamPage, prefix = "/rpc", endpoint = "stream-page", input = GetUrl, output = Text)]
pub async fn stream_page(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] findings: usize,
    #[server(default)] runs: usize,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<PagedStream>, ApiError> {
    const FINDINGS_PER_PAGE: usize = 25;
    const RUNS_PER_PAGE: usize = 50;
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let state =
        if snapshot.state.stream(&stream).is_some() { &snapshot.state } else { &snapshot.now };
    let (findings, runs) =
        (PageRequest::new(findings, FINDINGS_PER_PAGE), PageRequest::new(runs, RUNS_PER_PAGE));
    let view = paginate_stream(
        state,
        &snapshot.names,
        &snapshot.frame.me.actor.id,
        &stream,
        findings,
        runs,
    )
    .ok_or(ApiError::Missing)?;
    Ok(Page { frame: snapshot.frame, view })
}

#[server(name = ReadThing, prefix = "/rpc", endpoint = "thing", input = GetUrl, output = Text)]
pub async fn thing(
    slug: Slug,
    id: AnyId,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<ItemPage>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let page_of = |state: &ledger::model::state::State| {
        ledger::view::item::item_page(state, &snapshot.names, &snapshot.frame.me.actor.id, id)
    };
    let view =
        page_of(&snapshot.state).or_else(|| page_of(&snapshot.now)).ok_or(ApiError::Missing)?;
    Ok(Page { frame: snapshot.frame, view })
}

#[server(name = ReadFrame, prefix = "/rpc", endpoint = "frame", input = GetUrl, output = Text)]
pub async fn frame(slug: Slug) -> Result<Frame, ApiError> {
    let (backend, session) = request_context().await?;
    Ok(backend.load_snapshot(&session, &slug, None).await?.frame)
}

#[server(prefix = "/rpc", endpoint = "correct-moment")]
pub async fn correct_moment(
    slug: Slug,
    command_id: CommandId,
    moment: TimelineEntryId,
    text: String,
    at: String,
    #[server(default)] until: String,
    precision: Precision,
    #[server(default)] evidence: String,
    #[server(default)] kind: Option<TimelineEntryKind>,
    #[server(default)] stream: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, None).await?;
    let existing = snapshot.state.moments.get(&moment);
    let (at, until) = match existing {
        Some(existing) => add_recorded_dates(existing.occurred, &at, &until),
        None => (at, until),
    };
    let kind = kind.or(existing.map(|existing| existing.kind)).unwrap_or_default();
    let corrected = NewTimelineEntry {
        kind,
        stream: non_blank(stream).map(StreamKey),
        ..parse_timeline_entry(
            &at,
            &until,
            precision,
            text,
            &evidence,
            &incident_times(&slug).await?,
        )?
    };
    backend
        .execute_command(
            &session,
            &slug,
            command_id,
            Command::Moment(TimelineEntryCommand::Correct { moment, anew: Box::new(corrected) }),
        )
        .await
}

#[server(prefix = "/rpc", endpoint = "add-paste")]
pub async fn add_paste(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    text: String,
    #[server(default)] question: String,
) -> Result<CommandResult, ApiError> {
    add_dated_paste(slug, command_id, stream, title, text, question, String::new()).await
}

#[server(prefix = "/rpc", endpoint = "open-incident")]
pub async fn open_incident(
    command_id: CommandId,
    title: String,
    severity: u8,
    onset: String,
    description: String,
    labels: String,
    #[server(default)] sources: Vec<String>,
    #[server(default)] usual: Vec<String>,
    #[server(default)] streams: String,
    #[server(default)] solo: Option<String>,
) -> Result<Slug, ApiError> {
    create_incident(
        command_id,
        title,
        severity,
        onset,
        description,
        labels,
        sources,
        usual,
        streams,
        solo,
        Vec::new(),
        false,
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "describe-incident")]
pub async fn describe_incident(
    slug: Slug,
    command_id: CommandId,
    title: String,
    onset: String,
    description: String,
) -> Result<CommandResult, ApiError> {
    let onset = parse_event_time("onset", &onset, &incident_times(&slug).await?)?;
    execute(
        slug,
        command_id,
        Command::DescribeIncident {
            title: non_blank(title),
            onset,
            description: non_blank(description),
        },
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "hand-over")]
pub async fn hand_over(
    slug: Slug,
    command_id: CommandId,
    to: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::HandOver { to: ActorId(to) }).await
}

/// Superseded by `hypothesis-reviews`.
#[server(prefix = "/rpc", endpoint = "hypothesis-board", input = GetUrl, output = Text)]
pub async fn read_board(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<(HypothesisBoard, Matrix)>, ApiError> {
    let Page { frame, view } = crate::api::hypotheses::read_reviewed_board(slug, at).await?;
    Ok(Page { frame, view: (view.0, view.1) })
}

#[server(prefix = "/rpc", endpoint = "record-finding")]
pub async fn record_finding(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] evidence: String,
    #[server(default)] question: String,
    #[server(default)] severity: String,
    #[server(default)] observed: String,
) -> Result<CommandResult, ApiError> {
    let meaning = Default::default();
    save_finding(slug, command_id, stream, text, evidence, question, severity, observed, meaning)
        .await
}

/// Records that a hypothesis failed the test `question`. Without one, `text` becomes a new test for
/// the stream that collected the evidence.
#[server(prefix = "/rpc", endpoint = "rule-out")]
pub async fn rule_out(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    #[server(default)] question: String,
    #[server(default)] evidence: String,
    text: String,
) -> Result<CommandResult, ApiError> {
    let refuse = |why: &str| invalid(&format!("rule out {hypothesis}"), why);
    let (backend, session) = request_context().await?;
    let state = backend.load_snapshot(&session, &slug, None).await?.state;
    let evidence = parse_evidence_ids(&evidence)?;
    let first = evidence.first().and_then(|id| state.evidence.get(id));
    let stream = first.ok_or_else(|| refuse("no existing evidence was chosen"))?.stream.clone();
    let tests: Vec<_> =
        state.questions.values().filter(|test| test.refutes == Some(hypothesis)).collect();
    let existing = match parse_id::<QuestionId>(&question)? {
        Some(id) if tests.iter().any(|test| test.id == id) => Some(id),
        Some(id) => return Err(refuse(&format!("{id} is not one of its tests"))),
        None => {
            let same = tests.iter().find(|test| test.text == text.trim() && test.closed.is_none());
            same.map(|test| test.id)
        }
    };
    let test = NewRefuter::Ask { observation: text.clone(), stream, component: None, window: None };
    let fail = move |question| Command::LookFor {
        question,
        observed: Observed::Yes,
        evidence: evidence.clone(),
        text: text.clone(),
    };
    let add_test = Command::AddRefuters { hypothesis, refuters: vec![test] };
    let batch = match existing {
        Some(question) => fail(question).into(),
        None => Batch::creating(add_test, move |created| match created {
            AnyId::QuestionId(question) => vec![fail(question)],
            _ => Vec::new(),
        }),
    };
    let mut saved = execute(slug, command_id, batch).await?;
    // The form confirms the result, not the test.
    saved.ids.retain(|id| !matches!(id, AnyId::QuestionId(_)));
    Ok(saved)
}
