//! Write endpoints. They accept plain HTML forms, so they work before hydration. The client's
//! `command_id` makes retries idempotent.
//!
//! Text is stored as typed. Relative times are converted to absolute times here.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use api::error::ApiError;
use api::records::{JoinLink, RunStarted};
use ledger::command::CommandResult;
use ledger::event::{
    Amendment, IncidentState, Milestone, MomentKind, Precision, QuestionEnd, Role,
};
use ledger::id::{
    AnyId, CommandId, EvidenceId, FindingId, ParagraphId, QuestionId, Slug, StreamKey,
};
use leptos::prelude::*;

#[cfg(feature = "ssr")]
use super::request::{
    execute, non_blank, now, parse_any_ids, parse_due_time, parse_event_time, parse_evidence_ids,
    parse_expectation, parse_id, parse_labels, parse_lines, parse_observed, parse_optional_window,
    parse_rank, parse_timeline_entry, request_context, stream_name,
};
#[cfg(feature = "ssr")]
use api::records::RunForm;
#[cfg(feature = "ssr")]
use ledger::command::{Command, NewIncident, NewMoment, NewStream};
#[cfg(feature = "ssr")]
use ledger::event::{Material, Provenance};
#[cfg(feature = "ssr")]
use ledger::id::ActorId;

/// Opens an incident with one stream per selected source and redirects to it.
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
    let (backend, session) = request_context().await?;
    let me = session.me.as_ref().ok_or(ApiError::SignIn)?;
    // In solo mode the creator owns the source streams; otherwise they start unowned.
    let owner = solo.is_some().then(|| me.actor.id.clone());
    let from_sources = sources.into_iter().map(|source| NewStream {
        name: stream_name(&source),
        source: Some(source),
        owner: owner.clone(),
    });
    let written =
        streams.lines().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty());
    let free =
        usual.into_iter().chain(written).map(|name| NewStream { name, source: None, owner: None });
    let streams = from_sources.chain(free).collect();
    let onset = parse_event_time(&onset, backend.now())?;
    let command = Command::OpenIncident(NewIncident {
        title,
        severity,
        onset,
        description,
        labels: parse_labels(&labels),
        streams,
        solo: solo.is_some(),
    });
    let slug = backend.open(&session, command_id, command).await?;
    leptos_axum::redirect(&format!("/i/{slug}"));
    Ok(slug)
}

/// Updates the title, onset or description. Empty fields are left unchanged.
#[server(prefix = "/rpc", endpoint = "describe-incident")]
pub async fn describe_incident(
    slug: Slug,
    command_id: CommandId,
    title: String,
    onset: String,
    description: String,
) -> Result<CommandResult, ApiError> {
    let onset = parse_event_time(&onset, now()?)?;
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

/// Makes another member the coordinator.
#[server(prefix = "/rpc", endpoint = "hand-over")]
pub async fn hand_over(
    slug: Slug,
    command_id: CommandId,
    to: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::HandOver { to: ActorId(to) }).await
}

/// Ends solo mode. An empty `streams_to` leaves the streams unowned.
#[server(prefix = "/rpc", endpoint = "end-solo")]
pub async fn end_solo(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] streams_to: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::EndSolo { streams_to: non_blank(streams_to).map(ActorId) })
        .await
}

#[server(prefix = "/rpc", endpoint = "change-state")]
pub async fn change_state(
    slug: Slug,
    command_id: CommandId,
    state: IncidentState,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ChangeState { state, why }).await
}

#[server(prefix = "/rpc", endpoint = "change-severity")]
pub async fn change_severity(
    slug: Slug,
    command_id: CommandId,
    severity: u8,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ChangeSeverity { severity, why }).await
}

#[server(prefix = "/rpc", endpoint = "close-incident")]
pub async fn close_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::CloseIncident { why }).await
}

#[server(prefix = "/rpc", endpoint = "reopen-incident")]
pub async fn reopen_incident(
    slug: Slug,
    command_id: CommandId,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ReopenIncident { why }).await
}

/// Opens a stream. With an empty `source` it holds only manually added evidence.
#[server(prefix = "/rpc", endpoint = "open-stream")]
pub async fn open_stream(
    slug: Slug,
    command_id: CommandId,
    name: String,
    source: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::OpenStream(NewStream { name, source: non_blank(source), owner: None }),
    )
    .await
}

/// Assigns a stream; an empty `owner` releases it.
#[server(prefix = "/rpc", endpoint = "own-stream")]
pub async fn own_stream(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    owner: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::OwnStream { stream, owner: non_blank(owner).map(ActorId) })
        .await
}

#[server(prefix = "/rpc", endpoint = "start-pass")]
pub async fn start_pass(
    slug: Slug,
    command_id: CommandId,
    title: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::StartPass { title }).await
}

/// Sends a question to a stream.
#[server(prefix = "/rpc", endpoint = "ask-question")]
pub async fn ask_question(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    text: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] component: String,
    #[server(default)] metric: String,
) -> Result<CommandResult, ApiError> {
    let window = parse_optional_window(&from, &to, now()?)?;
    execute(
        slug,
        command_id,
        Command::AskQuestion {
            stream,
            text,
            window,
            component: non_blank(component),
            metric: non_blank(metric),
        },
    )
    .await
}

/// Records that the stream's owner has seen the question.
#[server(prefix = "/rpc", endpoint = "see-question")]
pub async fn see_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::SeeQuestion { question }).await
}

/// Marks a question as in progress.
#[server(prefix = "/rpc", endpoint = "take-question")]
pub async fn take_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::TakeQuestion { question }).await
}

/// Sends a question to another stream.
#[server(prefix = "/rpc", endpoint = "reassign-question")]
pub async fn reassign_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    stream: StreamKey,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::ReassignQuestion { question, stream }).await
}

/// Answers a question with evidence.
#[server(prefix = "/rpc", endpoint = "answer-question")]
pub async fn answer_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    evidence: String,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::AnswerQuestion { question, evidence: parse_evidence_ids(&evidence)?, text },
    )
    .await
}

#[server(prefix = "/rpc", endpoint = "close-question")]
pub async fn close_question(
    slug: Slug,
    command_id: CommandId,
    question: QuestionId,
    how: QuestionEnd,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::CloseQuestion { question, how, why }).await
}

/// Queues a query for the stream's source.
#[server(prefix = "/rpc", endpoint = "run-query")]
pub async fn run_query(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    language: String,
    text: String,
    from: String,
    to: String,
    #[server(default)] step: String,
    #[server(default)] index: String,
    #[server(default)] time_field: String,
    #[server(default)] size: String,
    #[server(default)] question: String,
    #[server(default)] rerun_of: String,
    #[server(default)] control_of: String,
    #[server(default)] expects: String,
    #[server(default)] follows_from: String,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = request_context().await?;
    let expects =
        non_blank(expects).map(|text| parse_expectation(&text, &follows_from)).transpose()?;
    let (question, rerun_of, control_of) =
        (parse_id(&question)?, parse_id(&rerun_of)?, parse_id(&control_of)?);
    let form = RunForm {
        stream,
        language,
        text,
        from,
        to,
        step,
        index,
        time_field,
        size,
        question,
        rerun_of,
        control_of,
        expects,
    };
    backend.run(&session, &slug, command_id, form).await
}

/// Cancels a queued or running query.
#[server(prefix = "/rpc", endpoint = "cancel-query")]
pub async fn cancel_query(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.cancel(&session, &slug, command_id, evidence).await
}

/// Records a finding, which also answers `question` if given.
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
    let observed = parse_observed(&observed)?;
    let (evidence, severity) = (parse_evidence_ids(&evidence)?, parse_rank(&severity)?);
    execute(
        slug,
        command_id,
        Command::RecordFinding {
            stream,
            text,
            evidence,
            question: parse_id(&question)?,
            severity,
            observed,
        },
    )
    .await
}

/// Adds details to a finding. Empty fields are left unchanged.
#[server(prefix = "/rpc", endpoint = "complete-finding")]
pub async fn complete_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    reasoning: String,
    ruled_out: String,
    could_not_check: String,
) -> Result<CommandResult, ApiError> {
    let command = Command::CompleteFinding {
        finding,
        reasoning: non_blank(reasoning),
        ruled_out: non_blank(ruled_out),
        could_not_check: non_blank(could_not_check),
    };
    execute(slug, command_id, command).await
}

/// Corrects a typo in a finding or makes it more precise.
#[server(prefix = "/rpc", endpoint = "amend-finding")]
pub async fn amend_finding(
    slug: Slug,
    command_id: CommandId,
    finding: FindingId,
    text: String,
    why: Amendment,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::AmendFinding { finding, text, why }).await
}

/// Retracts a finding, timeline entry or piece of evidence. `killed_by` lists the refuting
/// evidence.
#[server(prefix = "/rpc", endpoint = "retract-claim")]
pub async fn retract_claim(
    slug: Slug,
    command_id: CommandId,
    claim: AnyId,
    killed_by: String,
    why: String,
    #[server(default)] believed: String,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::RetractClaim { claim, killed_by: parse_evidence_ids(&killed_by)?, why, believed },
    )
    .await
}

/// Reaffirms claims that depend on retracted ones. IDs are separated by spaces or commas.
#[server(prefix = "/rpc", endpoint = "affirm-claims")]
pub async fn affirm_claims(
    slug: Slug,
    command_id: CommandId,
    claims: String,
    why: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::AffirmClaims { claims: parse_any_ids(&claims)?, why }).await
}

#[server(prefix = "/rpc", endpoint = "write-impact")]
pub async fn write_impact(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::WriteImpact { text }).await
}

/// Writes the status summary.
#[server(prefix = "/rpc", endpoint = "write-stand")]
pub async fn write_stand(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::WriteStand { text }).await
}

/// Sets when the next update is due: a time, `now+30m`, or empty to clear it.
#[server(prefix = "/rpc", endpoint = "set-update-due")]
pub async fn set_update_due(
    slug: Slug,
    command_id: CommandId,
    at: String,
) -> Result<CommandResult, ApiError> {
    let at = parse_due_time(&at, now()?)?;
    execute(slug, command_id, Command::SetUpdateDue { at }).await
}

/// Adds a paragraph to the current pass.
#[server(prefix = "/rpc", endpoint = "write-paragraph")]
pub async fn write_paragraph(
    slug: Slug,
    command_id: CommandId,
    text: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::WriteParagraph { text }).await
}

/// Revises a paragraph. `bases` lists the sequence numbers of the edited versions, comma-separated.
#[server(prefix = "/rpc", endpoint = "revise-paragraph")]
pub async fn revise_paragraph(
    slug: Slug,
    command_id: CommandId,
    paragraph: ParagraphId,
    bases: String,
    text: String,
) -> Result<CommandResult, ApiError> {
    let bases = bases.split(',').filter_map(|base| base.trim().parse().ok()).collect();
    execute(slug, command_id, Command::ReviseParagraph { paragraph, bases, text }).await
}

/// Adds a timeline entry.
#[server(prefix = "/rpc", endpoint = "add-moment")]
pub async fn add_moment(
    slug: Slug,
    command_id: CommandId,
    at: String,
    #[server(default)] until: String,
    precision: Precision,
    text: String,
    #[server(default)] stream: String,
    #[server(default)] evidence: String,
    #[server(default)] kind: MomentKind,
    #[server(default)] milestone: Option<Milestone>,
    #[server(default)] series: String,
) -> Result<CommandResult, ApiError> {
    let (moment, stream) = (
        parse_timeline_entry(&at, &until, precision, text, &evidence)?,
        non_blank(stream).map(StreamKey),
    );
    let moments = vec![NewMoment {
        stream,
        kind,
        milestone,
        told: Provenance { series, ..Provenance::default() },
        ..moment
    }];
    execute(slug, command_id, Command::AddMoments { moments }).await
}

/// Adds a link, code reference or statement as evidence. `is` selects the kind.
#[server(prefix = "/rpc", endpoint = "add-material")]
pub async fn add_material(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    is: String,
    #[server(default)] url: String,
    #[server(default)] repository: String,
    #[server(default)] commit: String,
    #[server(default)] path: String,
    #[server(default)] lines: String,
    #[server(default)] who: String,
    #[server(default)] said_at: String,
    #[server(default)] first_hand: Option<String>,
    #[server(default)] question: String,
) -> Result<CommandResult, ApiError> {
    let clock = now()?;
    let material = match is.as_str() {
        "code" => Material::Code { repository, commit, path, lines: parse_lines(&lines)? },
        "statement" => Material::Statement {
            who,
            said_at: parse_event_time(&said_at, clock)?.unwrap_or(clock),
            first_hand: first_hand.is_some(),
        },
        _ => Material::Link { url, why: "not asked here".to_owned() },
    };
    execute(
        slug,
        command_id,
        Command::AddEvidence { stream, title, material, raw: None, question: parse_id(&question)? },
    )
    .await
}

/// Adds pasted text as evidence.
#[server(prefix = "/rpc", endpoint = "add-paste")]
pub async fn add_paste(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    text: String,
    #[server(default)] question: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let command = Command::AddEvidence {
        stream,
        title,
        material: Material::Paste,
        raw: None,
        question: parse_id(&question)?,
    };
    backend.add_bytes(&session, &slug, command_id, command, "text/plain", text.as_bytes()).await
}

/// Adds pasted text with the time it was captured, which may be empty.
#[server(prefix = "/rpc", endpoint = "add-paste-dated")]
pub async fn add_dated_paste(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    title: String,
    text: String,
    #[server(default)] question: String,
    #[server(default)] taken_at: String,
) -> Result<CommandResult, ApiError> {
    let title = evidence::capture_time::append(title, parse_event_time(&taken_at, now()?)?);
    add_paste(slug, command_id, stream, title, text, question).await
}

/// Creates a join link for a role, valid for `hours`.
#[server(name = MakeJoinLink, prefix = "/rpc", endpoint = "join-link")]
pub async fn join_link(slug: Slug, role: Role, hours: u32) -> Result<JoinLink, ApiError> {
    let (backend, session) = request_context().await?;
    backend.join_link(&session, &slug, role, hours).await
}
