//! Validates a command against the state and returns events or a refusal.
//!
//! Deciding is pure: the same state, permit, command and time give the same events. Authorization
//! happens earlier, in [`may`](crate::access::authorization::may).
//!
//! A closed incident accepts no new claims or questions. It still accepts data that must not be
//! lost, such as evidence and late query results, and corrections, such as retractions and
//! amendments.

use crate::access::agents::gives_too_many_streams;
use crate::access::authorization::{Act, Permit, describe_act};
use crate::id::{AnyId, EvidenceId};
use crate::model::actor::{ActorKind, AuthMethod};
use crate::model::command::{ActionCommand, Command, CommandResult, StreamCommand, SystemCommand};
use crate::model::event::{Attribute, Cite, Event};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{Progress, State};
use evidence::time::Micros;
use std::collections::BTreeSet;

mod action;
mod assignee;
mod broad_question;
mod check;
mod conclusion;
mod contradiction;
mod document;
mod duplicates;
mod edit;
mod field;
mod finding;
mod finding_links;
mod hypothesis;
mod incident;
pub mod joining;
mod marked_cause;
mod member;
mod merge;
mod note;
mod onset;
mod prediction;
mod question;
mod reopening;
mod report;
mod resolution;
mod retraction;
mod revision;
mod set_aside;
mod source;
mod source_mode;
mod steps;
mod stream_request;
mod timeline_entry;
pub mod transfers;
mod trap;
mod visibility;
mod watch;

pub(crate) use action::is_metric;
pub use marked_cause::{has_dormant_ruling, object_to_answer};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Decision {
    /// Empty if the command would change nothing.
    pub events: Vec<Event>,
    /// Non-blocking advice, such as how to narrow a broad question.
    pub hint: Option<String>,
}

impl From<Event> for Decision {
    fn from(event: Event) -> Self {
        Self { events: vec![event], hint: None }
    }
}

impl From<Vec<Event>> for Decision {
    fn from(events: Vec<Event>) -> Self {
        Self { events, hint: None }
    }
}

/// The inputs shared by all checks of one command.
struct Context<'a> {
    state: &'a State,
    permit: &'a Permit<'a>,
    now: Micros,
    /// The attempted operation, with which every refusal starts.
    operation: String,
}

impl Context<'_> {
    fn refuse(
        &self,
        kind: RefusalKind,
        why: impl Into<String>,
        next_step: impl Into<String>,
    ) -> Refusal {
        Refusal::new(kind, self.operation.clone(), why, next_step)
    }
}

/// Decides `command` at time `now`. `permit` must have been issued for the same command.
pub fn decide(
    state: &State,
    permit: &Permit<'_>,
    command: &Command,
    now: Micros,
) -> Result<Decision, Refusal> {
    let context = Context { state, permit, now, operation: describe_act(Act::Write(command)) };
    let opens = matches!(command, Command::OpenIncident(_));
    let permitted = match permit.act() {
        Act::Write(allowed) => allowed == command,
        Act::OpenIncident => opens,
        _ => false,
    };
    if !permitted {
        return Err(context.refuse(
            RefusalKind::Forbidden,
            "the permit is for a different operation",
            "Ask for a permit for this command.",
        ));
    }
    if state.unreadable > 0 {
        let why = format!(
            "this server cannot read {} of the events of this incident, so it must not add to them",
            state.unreadable
        );
        return Err(context.refuse(
            RefusalKind::ReadOnly,
            why,
            "Use a server of the version that wrote them, or a newer one.",
        ));
    }
    match (&state.incident, opens) {
        (None, false) => {
            return Err(context.missing("the incident is not open yet", "Open it first."));
        }
        (Some(incident), false)
            if incident.closed.is_some() && !is_allowed_while_closed(command) =>
        {
            let next_step = "Reopen the incident first; what you wrote is not lost.";
            return Err(context.conflict("the incident is closed", next_step));
        }
        _ => {}
    }
    let mut decision = marked_cause::protect(&context, decide_command(&context, command)?)?;
    if gives_too_many_streams(state, &decision.events) {
        let why = "a person's own agent has at most one stream, and none unless it may query";
        return Err(context.conflict(why, "Free its stream first, or choose another owner."));
    }
    source_mode::lift_when_incident_ends(state, &mut decision.events);
    let actor = permit.actor();
    let needs_joining = !opens
        && actor.nature != ActorKind::System
        && !matches!(command, Command::Join { .. })
        && !matches!(actor.via, AuthMethod::Upload { .. });
    if needs_joining && !decision.events.is_empty() && !state.members.contains_key(&actor.id) {
        let joined = Event::MemberJoined {
            member: actor.id.clone(),
            role: permit.role(),
            by_link: matches!(actor.via, AuthMethod::Link { .. }),
        };
        decision.events.insert(0, joined);
    }
    Ok(decision)
}

/// The events that close an open incident. This skips the check that the actor is the coordinator,
/// so the caller must authorize the closing.
pub fn list_closing_events(state: &State, why: String) -> Vec<Event> {
    let mut events = vec![Event::IncidentClosed { why }];
    source_mode::lift_when_incident_ends(state, &mut events);
    events
}

fn is_allowed_while_closed(command: &Command) -> bool {
    matches!(
        command,
        Command::ReopenIncident { .. }
            | Command::CloseIncident { .. }
            | Command::Join { .. }
            | Command::OwnStream { .. }
            | Command::TransferCommand { .. }
            | Command::SetMember { .. }
            | Command::SetVisibility { .. }
            | Command::SetSourceMode { .. }
            | Command::Hypothesis(..)
            | Command::Question(..)
            | Command::Stream(_)
            | Command::Resolution(_)
            | Command::SetTitle { .. }
            | Command::SetNextStep { .. }
            | Command::ShowKafkaViews { .. }
            | Command::DismissLead { .. }
            | Command::MarkImpact { .. }
            | Command::NameAnalysis { .. }
            | Command::ChooseProof { .. }
            | Command::SetUnit { .. }
            | Command::CorrectFile { .. }
            | Command::EditText { .. }
            | Command::EditIncident { .. }
            | Command::PinChart { .. }
            | Command::SeeQuestion { .. }
            | Command::CloseQuestion { .. }
            | Command::AskQuery { .. }
            | Command::KeepTry { .. }
            | Command::CancelQuery { .. }
            | Command::AddEvidence { .. }
            | Command::CompleteFinding { .. }
            | Command::AmendFinding { .. }
            | Command::RetractClaim { .. }
            | Command::AffirmClaims { .. }
            | Command::ScorePrediction { .. }
            | Command::ExcuseAbsence { .. }
            | Command::ExplainContradiction { .. }
            | Command::Action(
                ActionCommand::Done { .. }
                    | ActionCommand::Correct { .. }
                    | ActionCommand::Confirm { .. }
                    | ActionCommand::ChooseMetric { .. }
                    | ActionCommand::Measure { .. }
                    | ActionCommand::Assign { .. }
                    | ActionCommand::ReportOutcome { .. }
            )
            | Command::ReviseParagraph { .. }
            | Command::EndPass(_)
            | Command::Mend(_)
            | Command::Watch(_)
            | Command::Document(_)
            | Command::FollowUp(_)
            | Command::Trap(_)
            | Command::Moment(_)
    )
}

fn decide_command(context: &Context<'_>, command: &Command) -> Result<Decision, Refusal> {
    match command {
        Command::OpenIncident(new) => incident::open(context, new),
        Command::DescribeIncident { title, onset, description } => {
            incident::describe(context, title.as_deref(), *onset, description.as_deref())
        }
        Command::ChangeState { state, why } => incident::change_state(context, *state, why),
        Command::ChangeSeverity { severity, why } => {
            incident::change_severity(context, *severity, why)
        }
        Command::CloseIncident { why } => incident::close(context, why),
        Command::ReopenIncident { why } => incident::reopen(context, why),
        Command::Join { role } => incident::join(context, *role),
        Command::TransferCommand { to, streams_to } => {
            member::transfer_command(context, to, streams_to.as_ref())
        }
        Command::SetMember { member, role } => member::set_member(context, member, *role),
        Command::StartSolo => member::start_solo(context),
        Command::SetVisibility { private } => Ok(visibility::set(context, *private)),
        Command::SetSourceMode { source, mode, why } => {
            source_mode::set(context, source, *mode, why)
        }
        Command::Resolve { summary, at } => incident::resolve(context, summary, *at),
        Command::EditIncident { title, onset, description, call_link } => {
            incident::edit_details(context, title, *onset, description, call_link)
        }
        Command::Hypothesis(id, command) => revision::decide(context, *id, command),
        Command::Question(id, command) => question::decide(context, *id, command),
        Command::Stream(StreamCommand::Request { stream }) => {
            stream_request::request(context, stream)
        }
        Command::Stream(StreamCommand::DeclineRequest { stream, member }) => {
            stream_request::decline(context, stream, member)
        }
        Command::Stream(StreamCommand::Dismiss { streams }) => incident::dismiss(context, streams),
        Command::Resolution(command) => resolution::decide(context, command),
        Command::SetTitle { item, title } => field::set_title(context, *item, title),
        Command::SetNextStep { text } => field::set(context, None, Attribute::NextStep, text),
        Command::ShowKafkaViews { is_shown } => field::show_kafka_views(context, *is_shown),
        Command::DismissLead { key, is_dismissed } => {
            field::dismiss_lead(context, key, *is_dismissed)
        }
        Command::MarkImpact { finding, describes_impact } => field::set_flag(
            context,
            (*finding).into(),
            Attribute::DescribesImpact,
            *describes_impact,
        ),
        Command::NameAnalysis { item, request } => {
            field::set_json(context, *item, Attribute::AnalysisRequest, request)
        }
        Command::ChooseProof { owner, view } => {
            field::set_json(context, *owner, Attribute::ProofView, view)
        }
        Command::SetUnit { evidence, unit } => {
            field::set(context, Some((*evidence).into()), Attribute::Unit, unit)
        }
        Command::CorrectFile { evidence, kind, taken_at, zone } => {
            field::correct_file(context, *evidence, kind, *taken_at, zone)
        }
        Command::EditText { item, text } => edit::edit_text(context, *item, text),
        Command::PinChart { pin, pinned } => edit::pin_chart(context, pin, *pinned),
        Command::EndSolo { streams_to } => incident::end_solo(context, streams_to.as_ref()),
        Command::OpenStream(stream) => incident::open_stream(context, stream),
        Command::OwnStream { stream, owner } => {
            incident::own_stream(context, stream, owner.as_ref())
        }
        Command::SetUpdateDue { at } => incident::set_update_due(context, *at),
        Command::AskQuestion { stream, text, window, component, metric } => {
            question::ask(context, stream, text, *window, (component.as_deref(), metric.as_deref()))
        }
        Command::SeeQuestion { question } => question::mark_seen(context, *question),
        Command::TakeQuestion { question } => question::take(context, *question),
        Command::ReassignQuestion { question, stream } => {
            question::reassign(context, *question, stream)
        }
        Command::AnswerQuestion { question, evidence, text } => {
            question::answer(context, *question, evidence, text)
        }
        Command::CloseQuestion { question, how, why } => {
            question::close(context, *question, *how, why)
        }
        Command::AskQuery {
            stream,
            source,
            query,
            policy,
            question,
            rerun_of,
            control_of,
            expects,
        } => {
            let purpose = source::QueryPurpose {
                question: *question,
                rerun: *rerun_of,
                control: *control_of,
            };
            source::request_query(
                context,
                &source::QueryRequest {
                    stream,
                    source,
                    query,
                    policy,
                    purpose,
                    expects: expects.as_ref(),
                },
            )
        }
        Command::KeepTry { stream, source, query, reason, question } => {
            source::record_unsent_query(context, stream, source, query, reason, *question)
        }
        Command::CancelQuery { evidence } => source::cancel(context, *evidence),
        Command::AddEvidence { stream, title, material, raw, question } => {
            source::add(context, stream, title, material, raw.as_ref(), *question)
        }
        Command::RecordFinding { stream, text, evidence, question, severity, observed } => {
            finding::record(
                context,
                &finding::NewFinding {
                    stream,
                    text,
                    evidence,
                    question: *question,
                    severity: *severity,
                    observed: *observed,
                },
            )
        }
        Command::CompleteFinding { finding, reasoning, ruled_out, could_not_check } => {
            finding::complete(
                context,
                *finding,
                [reasoning.as_deref(), ruled_out.as_deref(), could_not_check.as_deref()],
            )
        }
        Command::AmendFinding { finding, text, why } => {
            finding::amend(context, *finding, text, *why)
        }
        Command::Mend(command) => finding::decide_fix(context, command),
        Command::RetractClaim { claim, reasons, why, believed } => {
            retraction::retract(context, *claim, reasons, why, believed)
        }
        Command::AffirmClaims { claims, why } => retraction::affirm(context, claims, why),
        Command::NoteHunch { text } => hypothesis::note(context, text),
        Command::ProposeHypothesis { hunch, text, refuters } => {
            hypothesis::propose(context, *hunch, text, refuters)
        }
        Command::AddRefuters { hypothesis, refuters } => {
            hypothesis::add_refuters(context, *hypothesis, refuters)
        }
        Command::LookFor { question, observed, evidence, text } => {
            hypothesis::record_test(context, *question, *observed, evidence, text)
        }
        Command::RelateHypothesis { hypothesis, relation, other } => {
            hypothesis::relate(context, *hypothesis, *relation, *other)
        }
        Command::DemoteHypothesis { hypothesis, why } => {
            hypothesis::demote(context, *hypothesis, why)
        }
        Command::ProposeCause { hypothesis, rival, text } => {
            hypothesis::propose_cause(context, *hypothesis, *rival, text)
        }
        Command::RateEvidence { hypothesis, evidence, rating } => {
            hypothesis::rate(context, *hypothesis, *evidence, *rating)
        }
        Command::ExpectAnswer { question, hypothesis, answer } => {
            hypothesis::expect(context, *question, *hypothesis, answer)
        }
        Command::ExcuseAbsence { evidence, why } => source::waive_control(context, *evidence, why),
        Command::SealPrediction(new) => prediction::seal(context, new),
        Command::ScorePrediction { prediction, score, evidence, why } => {
            prediction::score(context, *prediction, *score, evidence, why)
        }
        Command::NoteContradiction { text, sides } => contradiction::note(context, text, sides),
        Command::ExplainContradiction { contradiction, text } => {
            contradiction::explain(context, *contradiction, text)
        }
        Command::Action(command) => action::decide(context, command),
        Command::Watch(command) => watch::decide(context, command),
        Command::Document(command) => document::decide(context, command),
        Command::Trap(command) => trap::decide(context, command),
        Command::FollowUp(command) => document::decide_follow_up(context, command),
        Command::WriteImpact { text } => note::write_impact(context, text),
        Command::WriteStand { text } => note::write_status_summary(context, text),
        Command::StartPass { title } => note::start_pass(context, title),
        Command::EndPass(end) => note::end_pass(context, end),
        Command::WriteParagraph { text } => note::write_paragraph(context, text),
        Command::ReviseParagraph { paragraph, bases, text } => {
            note::revise_paragraph(context, *paragraph, bases, text)
        }
        Command::AddMoments { moments: entries } => timeline_entry::add_entries(context, entries),
        Command::Moment(command) => timeline_entry::decide(context, command),
    }
}

/// Decides a system command. An obsolete command yields no events instead of a refusal.
pub fn decide_system(state: &State, command: &SystemCommand) -> Vec<Event> {
    let progress = |evidence: &EvidenceId| state.find_run(*evidence).map(|run| &run.progress);
    match command {
        SystemCommand::RecordAnswer {
            evidence,
            summary,
            raw,
            executed_at,
            took_us,
            status,
            source_build,
            replayed,
        } => {
            // A result that arrives after the run ended is kept and marked late.
            if !matches!(progress(evidence), Some(Progress::Pending | Progress::Ended { .. })) {
                return Vec::new();
            }
            // Nobody asked for this result, and it may hold what was redacted while it was fetched.
            let asked = state.evidence.get(evidence).map_or(0, |record| record.recorded.seq);
            let has_redaction = state.redactions.iter().any(|done| done.stamp.seq > asked);
            if has_redaction && state.is_from_first_look(*evidence) {
                return Vec::new();
            }
            vec![Event::QueryAnswered {
                evidence: *evidence,
                summary: summary.clone(),
                raw: raw.clone(),
                executed_at: *executed_at,
                took_us: *took_us,
                status: *status,
                source_build: source_build.clone(),
                replayed: replayed.clone(),
            }]
        }
        SystemCommand::ReadWatch { evidence, executed_at, summary } => match &state.watch {
            Some(watch) if watch.evidence == *evidence => vec![Event::WatchRead {
                evidence: *evidence,
                executed_at: *executed_at,
                outcome: summary.outcome,
                headline: summary.headline.clone(),
                reason: summary.reason.clone(),
            }],
            _ => Vec::new(),
        },
        SystemCommand::EndQuery { evidence, how, why } => match progress(evidence) {
            Some(Progress::Pending) => {
                vec![Event::QueryEnded { evidence: *evidence, how: *how, why: why.clone() }]
            }
            _ => Vec::new(),
        },
    }
}

/// Summarizes accepted events for the client. `state` must already include them.
pub fn summarize_events(state: &State, events: &[Event]) -> CommandResult {
    let mut result = CommandResult { seq: state.seq, ..CommandResult::default() };
    let mut seen = BTreeSet::new();
    for event in events {
        result.ids.extend(allocated_id(event));
        result.cites.extend(cites(event).iter().filter(|cite| seen.insert(**cite)));
    }
    result
}

fn allocated_id(event: &Event) -> Option<AnyId> {
    match event {
        Event::QuestionAsked { question, .. } => Some((*question).into()),
        Event::QueryAsked { evidence, .. } | Event::EvidenceAdded { evidence, .. } => {
            Some((*evidence).into())
        }
        Event::FindingRecorded { finding, .. } => Some((*finding).into()),
        Event::HunchNoted { hypothesis, .. } | Event::HypothesisProposed { hypothesis, .. } => {
            Some((*hypothesis).into())
        }
        Event::ActionProposed { action, .. } => Some((*action).into()),
        Event::PredictionSealed { prediction, .. } => Some((*prediction).into()),
        Event::ContradictionNoted { contradiction, .. } => Some((*contradiction).into()),
        Event::ClaimRetracted { retraction, .. } => Some((*retraction).into()),
        Event::ParagraphWritten { paragraph, .. } => Some((*paragraph).into()),
        Event::MomentAdded { moment: entry, .. } => Some((*entry).into()),
        Event::FollowUpRecorded { follow_up, .. } => Some((*follow_up).into()),
        _ => None,
    }
}

fn cites(event: &Event) -> &[Cite] {
    match event {
        Event::FindingRecorded { cites, .. }
        | Event::FindingCompleted { cites, .. }
        | Event::FindingAmended { cites, .. }
        | Event::HunchNoted { cites, .. }
        | Event::HypothesisProposed { cites, .. }
        | Event::HypothesisDemoted { cites, .. }
        | Event::ActionProposed { cites, .. }
        | Event::ContradictionExplained { cites, .. }
        | Event::ImpactWritten { cites, .. }
        | Event::StandWritten { cites, .. }
        | Event::ParagraphWritten { cites, .. }
        | Event::ParagraphRevised { cites, .. }
        | Event::MomentAdded { cites, .. }
        | Event::MomentCorrected { cites, .. }
        | Event::PassEnded { cites, .. }
        | Event::FindingMended { cites, .. }
        | Event::MendChecked { cites, .. }
        | Event::PartWritten { cites, .. }
        | Event::AttributeSet { cites, .. }
        | Event::TextEdited { cites, .. }
        | Event::FollowUpRecorded { cites, .. } => cites,
        _ => &[],
    }
}
