//! Authorization.
//!
//! Each check compares the actor's `AccessLevel` with the `Rule` for the operation. Whether the
//! operation is valid in the current state is checked later, in [`decide`](crate::decide).

use crate::access::absence::{
    AWAY_MINUTES, is_coordinator_away, is_open_to_takeover, sets_status, was_taken_over_from,
};
use crate::access::solo::was_replaced;
use crate::id::{ActionId, ActorId, EvidenceId, QuestionId, StreamKey, TimelineEntryId};
use crate::model::actor::{Actor, ActorKind, AuthMethod};
use crate::model::command::{
    Command, EvidenceCommand, HypothesisCommand, IncidentCommand, NewStream, NewTimelineEntry,
    TeamCommand,
};
use crate::model::event::{Material, Role, TimelineEntryKind};
use crate::model::refusal::{Refusal, RefusalKind};
use crate::model::state::{EvidenceKind, State};
use crate::model::webhook::WEBHOOK_STREAM;
use evidence::time::Micros;
use seat::Seat;

mod audience;
mod describe;
mod seat;

pub use audience::Audience;
pub(crate) use describe::{EDITING_INCIDENT, describe_act, describe_edit};

/// An operation that requires authorization.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Act<'a> {
    ListIncidents,
    ReadIncident,
    OpenIncident,
    Write(&'a Command),
    /// Fetches metadata and query completions from a stream's source.
    GetHelp(&'a StreamKey),
    /// Creates, lists or revokes join links to this incident.
    MakeLink,
    MakeUploadToken(&'a StreamKey),
    Redact,
    /// Sets a level on a chart. It is no command, because its events need the chart's data.
    SetLevel,
    /// Administers users and sources.
    RunHouse,
}

/// Proof of authorization. Only [`may`] and [`may_write_at`] can create one.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Permit<'a> {
    actor: &'a Actor,
    act: Act<'a>,
    role: Role,
}

impl<'a> Permit<'a> {
    pub fn actor(&self) -> &'a Actor {
        self.actor
    }

    pub fn act(&self) -> Act<'a> {
        self.act
    }

    /// The actor's role in the incident, or the role they get with their first write.
    pub fn role(&self) -> Role {
        self.role
    }
}

/// An actor's effective access to one incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AccessLevel {
    System,
    /// An upload token.
    Upload,
    /// A guest or agent whom the coordinator removed.
    Removed,
    Reader,
    Responder {
        /// Signed in with an account rather than a join link.
        account: bool,
    },
    Investigator {
        /// Signed in with an account rather than a join link.
        account: bool,
    },
    Coordinator,
    /// An agent that directs the investigation while a person stays in command.
    CoordinatingAgent,
    /// A person's own agent, while nobody else investigates. See [`agents`](crate::access::agents).
    SoloAgent {
        /// Its owner coordinates, so it may also do what a coordinating agent may.
        directs: bool,
    },
    /// An administrator who is not this incident's coordinator.
    Admin,
}

impl AccessLevel {
    fn role(self) -> Role {
        match self {
            Self::Coordinator => Role::Coordinator,
            Self::Reader | Self::Removed => Role::Reader,
            Self::Responder { .. } | Self::CoordinatingAgent => Role::Responder,
            Self::System
            | Self::Upload
            | Self::Investigator { .. }
            | Self::SoloAgent { .. }
            | Self::Admin => Role::Investigator,
        }
    }
}

/// Who may perform an operation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Rule<'a> {
    /// Any authenticated caller except an upload token or a removed guest.
    Anybody,
    Account,
    PersonWithAccount,
    Admin,
    /// The coordinator or an administrator.
    Coordinate,
    /// Like [`Rule::Coordinate`], or a coordinating agent.
    Direct,
    /// Any member except readers.
    Contribute,
    /// Like [`Rule::Contribute`], but excludes agents because it needs human judgement. An agent
    /// may still score its own prediction.
    Judge,
    /// Like [`Rule::Contribute`]. An upload token may also add files and images to its stream.
    AddEvidence(&'a StreamKey, &'a Material),
    /// Like [`Rule::Contribute`]. An upload token may also add entries to its stream.
    AddMoments(&'a [NewTimelineEntry]),
    /// Like [`Rule::Contribute`]. An upload token may also correct its stream's ongoing entries,
    /// for example to resolve an alert. In the webhook's stream, an alert that has ended can resume.
    CorrectMoment(TimelineEntryId),
    /// The stream's owner, if their role may run queries.
    Ask(&'a StreamKey),
    /// Like [`Rule::Ask`] for the run's stream, or the actor who started the run.
    Cancel(EvidenceId),
    /// Like [`Rule::Ask`] for the run's stream.
    Watch(EvidenceId),
    /// The actor who started the watch, or the coordinator.
    EndWatch,
    /// Whoever is to answer the question, or any contributor if nobody is.
    SeeQuestion(QuestionId),
    /// Any contributor, unless somebody else has taken the question or was asked by name.
    TakeQuestion(QuestionId),
    /// Like [`Rule::Direct`], or whoever is to answer the question, or its author until it is taken.
    /// Naming oneself is also allowed by [`Rule::TakeQuestion`].
    AssignQuestion(QuestionId, Option<&'a ActorId>),
    /// Whoever is to answer, the stream's owner, the question's author or the coordinator.
    CloseQuestion(QuestionId),
    /// An account may open an unowned stream or its own. Other owners need [`Rule::Coordinate`].
    /// A guest is limited to the sources that the incident already uses.
    OpenStream(&'a NewStream),
    /// The current owner, the person whose agent that is, or [`Rule::Coordinate`]. Any contributor
    /// may claim an unowned stream.
    OwnStream(&'a StreamKey, Option<&'a ActorId>),
    /// The coordinator, the action's assignee, or its proposer until it is decided. Any person who
    /// contributes may take an unassigned action.
    Assign(ActionId, Option<&'a ActorId>),
    /// Anyone whose account or link allows the role.
    Join(Role),
}

fn rule_for(act: Act<'_>) -> Rule<'_> {
    match act {
        Act::ListIncidents => Rule::Account,
        Act::ReadIncident => Rule::Anybody,
        Act::OpenIncident => Rule::PersonWithAccount,
        Act::RunHouse => Rule::Admin,
        Act::MakeLink | Act::Redact => Rule::Coordinate,
        Act::MakeUploadToken(_) => Rule::Contribute,
        Act::SetLevel => Rule::Judge,
        Act::GetHelp(stream) => Rule::Ask(stream),
        Act::Write(command) => command.rule(),
    }
}

/// Agents never get coordinator or administrator access.
fn access_level(state: &State, actor: &Actor) -> AccessLevel {
    let person = actor.nature == ActorKind::Person;
    let recorded = state.members.get(&actor.id).map(|member| member.role);
    let coordinates = recorded == Some(Role::Coordinator)
        || state.incident.as_ref().is_some_and(|incident| incident.coordinator == actor.id);
    let assigned = state.assigned_roles.get(&actor.id).copied();
    let removed = assigned == Some(None);
    match (&actor.via, actor.nature) {
        (_, ActorKind::System) => AccessLevel::System,
        (AuthMethod::Upload { .. }, _) => AccessLevel::Upload,
        (AuthMethod::Link { .. }, _) if removed => AccessLevel::Removed,
        // A role assignment can restrict an agent's token but cannot extend it.
        (AuthMethod::Link { role: Role::Reader }, ActorKind::Agent) => AccessLevel::Reader,
        (AuthMethod::Link { role: Role::Responder }, ActorKind::Agent)
            if assigned != Some(Some(Role::Reader)) =>
        {
            AccessLevel::Responder { account: false }
        }
        (AuthMethod::Link { role: Role::Coordinator }, ActorKind::Agent)
            if recorded != Some(Role::Reader) =>
        {
            AccessLevel::CoordinatingAgent
        }
        (AuthMethod::Link { role }, _) => match assigned.flatten().unwrap_or(*role) {
            Role::Reader => AccessLevel::Reader,
            Role::Coordinator if person => AccessLevel::Coordinator,
            Role::Investigator | Role::Responder | Role::Coordinator if person && coordinates => {
                AccessLevel::Coordinator
            }
            Role::Responder => AccessLevel::Responder { account: false },
            Role::Investigator | Role::Coordinator => AccessLevel::Investigator { account: false },
        },
        (AuthMethod::Account { .. } | AuthMethod::CommandLine, _) if person && coordinates => {
            AccessLevel::Coordinator
        }
        (AuthMethod::Account { admin: true } | AuthMethod::CommandLine, _) if person => {
            AccessLevel::Admin
        }
        (AuthMethod::Account { .. } | AuthMethod::CommandLine, _)
            if removed || recorded == Some(Role::Reader) =>
        {
            AccessLevel::Reader
        }
        (AuthMethod::Account { .. } | AuthMethod::CommandLine, _)
            if recorded == Some(Role::Responder) =>
        {
            AccessLevel::Responder { account: true }
        }
        (AuthMethod::Account { .. } | AuthMethod::CommandLine, _) => {
            AccessLevel::Investigator { account: true }
        }
    }
}

/// Authorizes `act`, or returns a refusal with the reason and a next step.
pub fn may<'a>(state: &State, actor: &'a Actor, act: Act<'a>) -> Result<Permit<'a>, Refusal> {
    let is_invited = matches!(
        (&actor.via, act),
        (AuthMethod::Link { .. }, Act::Write(Command::Team(TeamCommand::Join { .. })))
    );
    if !is_invited && !Audience::of(state).includes(actor) {
        return Err(missing("the incident", "it does not exist", "Check the URL."));
    }
    let seat = Seat::of(state, actor);
    let access = match &seat {
        Some(seat) => seat.access_level(state, actor),
        None => access_level(state, actor),
    };
    if let Some(seat) = &seat {
        seat.check(state, act)?;
    }
    let is_solo_agent = matches!(access, AccessLevel::SoloAgent { .. });
    let coordinates = matches!(access, AccessLevel::Coordinator | AccessLevel::Admin);
    let directs = coordinates
        || matches!(
            access,
            AccessLevel::CoordinatingAgent | AccessLevel::SoloAgent { directs: true }
        );
    let contributes = directs
        || is_solo_agent
        || matches!(access, AccessLevel::Investigator { .. } | AccessLevel::Responder { .. });
    let account = coordinates && !matches!(actor.via, AuthMethod::Link { .. })
        || matches!(
            access,
            AccessLevel::Investigator { account: true } | AccessLevel::Responder { account: true }
        );
    let owner = |stream: &StreamKey| state.stream(stream).map(|stream| stream.owner.as_ref());
    // An agent that works alone uses its owner's streams.
    let is_me = |owner: Option<&ActorId>| {
        owner.is_some_and(|owner| {
            *owner == actor.id || is_solo_agent && state.is_same_person(owner, &actor.id)
        })
    };
    let is_free_for_me = |holder: Option<&ActorId>| holder.is_none() || is_me(holder);
    let find_question = |id: QuestionId| state.questions.get(&id).ok_or_else(|| no_question(id));
    let solo = state.incident.as_ref().is_some_and(|incident| incident.solo);

    let allowed = match rule_for(act) {
        Rule::Anybody => !matches!(access, AccessLevel::Upload | AccessLevel::Removed),
        Rule::Account => {
            account
                || access == AccessLevel::Reader && !matches!(actor.via, AuthMethod::Link { .. })
        }
        Rule::PersonWithAccount => account && actor.nature == ActorKind::Person,
        Rule::Admin => {
            actor.nature == ActorKind::Person
                && matches!(
                    actor.via,
                    AuthMethod::Account { admin: true } | AuthMethod::CommandLine
                )
        }
        Rule::Coordinate => {
            coordinates
                || contributes && is_escalation(state, actor, act)
                || may_fill_in(access, actor) && is_takeover(state, actor, act)
        }
        Rule::Direct => directs,
        Rule::Contribute => contributes,
        Rule::Judge => {
            contributes
                && (actor.nature == ActorKind::Person || scores_own_prediction(state, actor, act))
        }
        Rule::AddEvidence(stream, material) => match &actor.via {
            AuthMethod::Upload { stream: own } if access == AccessLevel::Upload => {
                own == stream
                    && matches!(material, Material::File { .. } | Material::Picture { .. })
            }
            _ => contributes,
        },
        Rule::AddMoments(entries) => match &actor.via {
            AuthMethod::Upload { stream } if access == AccessLevel::Upload => entries
                .iter()
                .all(|entry| entry.stream.as_ref() == Some(stream) && entry.milestone.is_none()),
            _ => contributes,
        },
        Rule::CorrectMoment(entry) => match &actor.via {
            AuthMethod::Upload { stream } if access == AccessLevel::Upload => {
                state.moments.get(&entry).is_some_and(|entry| {
                    let is_notified =
                        stream.0 == WEBHOOK_STREAM && entry.kind == TimelineEntryKind::Alert;
                    (entry.occurred.open || is_notified) && entry.stream.as_ref() == Some(stream)
                })
            }
            _ => contributes,
        },
        Rule::Ask(stream) if access == AccessLevel::System => {
            state.permits_first_look() || state.permits_following(stream)
        }
        Rule::Ask(stream) => {
            may_query(access, solo) && is_me(owner(stream).ok_or_else(|| no_stream(stream))?)
        }
        Rule::Cancel(evidence) => {
            let run = state
                .evidence
                .get(&evidence)
                .filter(|found| matches!(found.what, EvidenceKind::Run(_)));
            let run = run.ok_or_else(|| {
                missing(&evidence.to_string(), "no query run has this id", "Check the ID.")
            })?;
            contributes && run.recorded.by == actor.id
                || may_query(access, solo) && is_me(owner(&run.stream).flatten())
        }
        Rule::Watch(evidence) => {
            let run = state.evidence.get(&evidence);
            let run = run.ok_or_else(|| {
                missing(&evidence.to_string(), "no evidence has this id", "Check the ID.")
            })?;
            may_query(access, solo) && is_me(owner(&run.stream).flatten())
        }
        Rule::EndWatch => {
            coordinates
                || contributes
                    && state.watch.as_ref().is_some_and(|watch| watch.pinned.by == actor.id)
        }
        Rule::SeeQuestion(question) => {
            is_free_for_me(state.find_answerer(find_question(question)?)) && contributes
        }
        Rule::TakeQuestion(question) => {
            is_free_for_me(state.find_personal_answerer(find_question(question)?)) && contributes
        }
        Rule::AssignQuestion(question, person) => {
            let asked = find_question(question)?;
            let may_choose = is_me(state.find_answerer(asked))
                || asked.asked.by == actor.id && state.find_taking(asked).is_none();
            let may_take = is_me(person) && is_free_for_me(state.find_personal_answerer(asked));
            directs || contributes && (may_choose || may_take)
        }
        Rule::CloseQuestion(question) => {
            let asked = find_question(question)?;
            let answers =
                is_me(state.find_answerer(asked)) || is_me(owner(&asked.stream).flatten());
            directs || contributes && (asked.asked.by == actor.id || answers)
        }
        Rule::OpenStream(new) if account => {
            coordinates || contributes && (new.owner.is_none() || is_me(new.owner.as_ref()))
        }
        Rule::OpenStream(new) => {
            coordinates
                && (new.source.is_none()
                    || state.streams.iter().any(|stream| stream.source == new.source))
        }
        Rule::OwnStream(stream, new_owner) => {
            match owner(stream).ok_or_else(|| no_stream(stream))? {
                Some(owner) => coordinates || contributes && state.is_same_person(owner, &actor.id),
                None => coordinates || contributes && (new_owner.is_none() || is_me(new_owner)),
            }
        }
        Rule::Assign(action, person) => {
            coordinates || contributes && may_assign(state, actor, action, person)
        }
        Rule::Join(role) => match (&actor.via, access) {
            (
                _,
                AccessLevel::System
                | AccessLevel::Upload
                | AccessLevel::Removed
                | AccessLevel::SoloAgent { .. },
            ) => false,
            (_, AccessLevel::CoordinatingAgent) => {
                matches!(role, Role::Coordinator | Role::Responder)
            }
            (_, AccessLevel::Coordinator) => role == Role::Coordinator,
            (_, AccessLevel::Admin) => true,
            _ if state.assigned_roles.contains_key(&actor.id) => {
                state.assigned_roles.get(&actor.id) == Some(&Some(role))
            }
            (AuthMethod::Link { role: given }, _) => {
                role == *given && (role != Role::Coordinator || actor.nature == ActorKind::Person)
            }
            (
                _,
                AccessLevel::Reader
                | AccessLevel::Responder { .. }
                | AccessLevel::Investigator { .. },
            ) => role != Role::Coordinator,
        },
    };
    if !allowed {
        return Err(explain_denial(act, access, actor));
    }
    Ok(Permit { actor, act, role: access.role() })
}

/// Like [`may`], but also lets a member [stand in](crate::access::absence) for a coordinator who is
/// away at the time `now`.
pub fn may_write_at<'a>(
    state: &State,
    actor: &'a Actor,
    command: &'a Command,
    now: Micros,
) -> Result<Permit<'a>, Refusal> {
    let act = Act::Write(command);
    let refusal = match may(state, actor, act) {
        Err(refusal) if refusal.kind == RefusalKind::Forbidden && sets_status(command) => refusal,
        decided => return decided,
    };
    let access = access_level(state, actor);
    if !may_fill_in(access, actor) {
        return Err(refusal);
    }
    if is_coordinator_away(state, now) {
        return Ok(Permit { actor, act, role: access.role() });
    }
    let todo = if is_open_to_takeover(state) {
        "Take over as coordinator first.".to_owned()
    } else {
        format!(
            "You can stand in on an open incident once its coordinator has recorded nothing for {AWAY_MINUTES} minutes."
        )
    };
    Err(Refusal { todo, ..refusal })
}

/// Whether the actor may take over from an absent coordinator, or stand in for one.
fn may_fill_in(access: AccessLevel, actor: &Actor) -> bool {
    actor.nature == ActorKind::Person
        && matches!(
            access,
            AccessLevel::Investigator { account: true } | AccessLevel::Responder { account: true }
        )
}

fn is_takeover(state: &State, actor: &Actor, act: Act<'_>) -> bool {
    is_self_appointment(actor, act) && is_open_to_takeover(state)
}

fn is_self_appointment(actor: &Actor, act: Act<'_>) -> bool {
    matches!(act, Act::Write(Command::Team(TeamCommand::HandOver { to, .. })) if *to == actor.id)
}

/// A webhook goes on raising the severity after a member has replaced its account as coordinator.
fn is_escalation(state: &State, actor: &Actor, act: Act<'_>) -> bool {
    let Act::Write(Command::Incident(IncidentCommand::ChangeSeverity { severity, .. })) = act
    else {
        return false;
    };
    state.incident.as_ref().is_some_and(|incident| *severity < incident.severity)
        && (was_replaced(state, &actor.id) || was_taken_over_from(state, &actor.id))
}

/// Whether the actor scores a prediction that they made, and that nobody else has scored.
fn scores_own_prediction(state: &State, actor: &Actor, act: Act<'_>) -> bool {
    let Act::Write(Command::Hypothesis(HypothesisCommand::ScorePrediction { prediction, .. })) =
        act
    else {
        return false;
    };
    state.predictions.get(prediction).is_some_and(|found| {
        found.sealed.by == actor.id && found.scores.iter().all(|score| score.stamp.by == actor.id)
    })
}

/// For a contributor who does not coordinate.
fn may_assign(state: &State, actor: &Actor, id: ActionId, person: Option<&ActorId>) -> bool {
    // `decide` reports a missing action.
    let Some(action) = state.actions.get(&id) else { return true };
    if action.decided.is_none() && action.proposed.by == actor.id {
        return true;
    }
    let is_own_or_free = match state.assignee(id) {
        Some(current) => current.person == actor.id,
        None => person == Some(&actor.id),
    };
    is_own_or_free && actor.nature == ActorKind::Person
}

/// To limit confirmation bias, the coordinator evaluates evidence but does not select it, except in
/// solo mode.
fn may_query(access: AccessLevel, solo: bool) -> bool {
    match access {
        AccessLevel::Investigator { .. } | AccessLevel::Admin => true,
        AccessLevel::Coordinator | AccessLevel::SoloAgent { .. } => solo,
        AccessLevel::System
        | AccessLevel::Upload
        | AccessLevel::Reader
        | AccessLevel::Removed
        | AccessLevel::CoordinatingAgent
        | AccessLevel::Responder { .. } => false,
    }
}

fn missing(what: &str, why: &str, next_step: &str) -> Refusal {
    Refusal::new(RefusalKind::Missing, what, why, next_step)
}

fn no_stream(stream: &StreamKey) -> Refusal {
    missing(
        &format!("stream {stream}"),
        "this incident has no such stream",
        "Pick a stream of this incident, or open it.",
    )
}

fn no_question(question: QuestionId) -> Refusal {
    missing(&question.to_string(), "this incident has no such question", "Check the ID.")
}

fn explain_denial(act: Act<'_>, access: AccessLevel, actor: &Actor) -> Refusal {
    let what = describe_act(act);
    let (why, next_step) = match (rule_for(act), access) {
        (_, AccessLevel::System) => {
            ("the server itself only records query results", "Act as a person or an agent.")
        }
        (_, AccessLevel::Upload) => (
            "this token can only add files and timeline entries to its own stream",
            "Sign in, or make a token for the other stream on its page.",
        ),
        (_, AccessLevel::Removed) => {
            ("you were removed from this incident", "Ask the coordinator for a new invitation.")
        }
        (Rule::Direct, AccessLevel::SoloAgent { .. }) => (
            "your owner does not coordinate this incident yet",
            "Run a query first, which makes them its coordinator.",
        ),
        (Rule::Coordinate, AccessLevel::CoordinatingAgent | AccessLevel::SoloAgent { .. }) => {
            ("only the person in command may do this", "Propose it in the running note.")
        }
        (Rule::Join(_), AccessLevel::Coordinator) => (
            "the coordinator cannot switch to another role",
            "Hand over the coordinator role first.",
        ),
        (Rule::Join(_), _) => (
            "your account or link does not allow this role",
            "Join with the role you were given, or ask the coordinator for a link with that role.",
        ),
        (
            Rule::Ask(_) | Rule::Watch(_) | Rule::Cancel(_),
            AccessLevel::Coordinator | AccessLevel::CoordinatingAgent,
        ) => (
            "the coordinator evaluates evidence and cannot run queries",
            "Ask the stream a question; its owner runs the query.",
        ),
        (_, AccessLevel::Reader) => (
            "you have read-only access to this incident",
            "Ask the coordinator to change your role.",
        ),
        (Rule::Ask(_) | Rule::Watch(_), AccessLevel::Responder { .. }) => (
            "responders record actions and cannot run queries",
            "Join as an investigator, or ask the stream a question.",
        ),
        (Rule::Ask(_) | Rule::Watch(_), _) => (
            "only the owner of the stream can query its source",
            "Take the stream if nobody owns it, or ask it a question.",
        ),
        (Rule::Cancel(_), _) => (
            "only the owner of the stream or the query's author can stop it",
            "Ask the owner of the stream to stop it.",
        ),
        (Rule::EndWatch, _) => (
            "only the person who started the watch or the coordinator can end it",
            "Ask one of them to end it.",
        ),
        (Rule::SeeQuestion(_) | Rule::TakeQuestion(_) | Rule::AssignQuestion(..), _) => (
            "somebody else has that question",
            "Ask them or the coordinator to reassign it, or answer it yourself.",
        ),
        (Rule::CloseQuestion(_), _) => (
            "only the owner of the stream, the question's assignee or author, or the coordinator can close it",
            "Answer it instead, or ask one of them to close it.",
        ),
        (Rule::Assign(..), _) if actor.nature == ActorKind::Agent => (
            "an agent can name an assignee only for its own proposal, until that is decided",
            "Ask the coordinator to assign it.",
        ),
        (Rule::Assign(..), _) => (
            "only the coordinator or the assignee can reassign an action",
            "Ask one of them. You can take an action that nobody has.",
        ),
        (Rule::OwnStream(..), _) => (
            "only the owner or the coordinator can reassign a stream",
            "Ask the owner or the coordinator. You can take an unowned stream yourself.",
        ),
        (Rule::OpenStream(_), AccessLevel::Coordinator) => (
            "a guest cannot add a source to the incident",
            "Ask someone with an account to open this stream.",
        ),
        (Rule::OpenStream(_), _) => (
            "opening a stream requires an account, and only the coordinator can open one for someone else",
            "Open it without an owner or with yourself as owner, or ask the coordinator.",
        ),
        (Rule::PersonWithAccount, _)
            if matches!(act, Act::Write(Command::Evidence(EvidenceCommand::Trap(_)))) =>
        {
            (
                "only a person with an account can change the traps of other incidents",
                "Ask one to review it on the Traps page.",
            )
        }
        (Rule::PersonWithAccount, _) if actor.nature == ActorKind::Agent => (
            "the creator of an incident becomes its coordinator, which an agent cannot be",
            "Let a person open it.",
        ),
        (Rule::Account | Rule::PersonWithAccount, _) => {
            ("this needs an account", "Sign in with an account.")
        }
        (Rule::Coordinate, _) if is_self_appointment(actor, act) => (
            "a member with an account can take over only from an alert token's owner who has not worked on the incident, and only if it is not private",
            "Ask the coordinator or an administrator to hand over.",
        ),
        (Rule::Judge, _)
            if matches!(
                act,
                Act::Write(Command::Hypothesis(HypothesisCommand::ScorePrediction { .. }))
            ) =>
        {
            (
                "an agent can score only its own prediction, and only until a person has scored it",
                "Record what you measured as a finding, and ask a person to decide.",
            )
        }
        (Rule::Judge, _) => (
            "this requires human judgement, so an agent cannot do it",
            "Record the supporting evidence as a finding and ask a person to decide.",
        ),
        (Rule::Admin, _) => {
            ("only an administrator may do this", "Ask an administrator of this server.")
        }
        (
            Rule::Anybody
            | Rule::Coordinate
            | Rule::Direct
            | Rule::Contribute
            | Rule::AddEvidence(..)
            | Rule::AddMoments(_)
            | Rule::CorrectMoment(_),
            _,
        ) => ("only the coordinator may do this", "Ask the incident's coordinator."),
    };
    Refusal::new(RefusalKind::Forbidden, what, why, next_step)
}
