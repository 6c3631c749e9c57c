//! The write path that all commands share.

use super::Writer;
use super::draft::{Draft, Preparation, PreparedWrite};
use super::replacements::check_redactions;
use crate::audit::Author;
use crate::failed;
use crate::incidents::incident_cache::{CachedIncident, FoldedState};
use crate::requests::actors::system_actor;
use crate::requests::refusal::{forbid, refuse};
use crate::traps::Candidates;
use evidence::secrets::mask;
use futures::FutureExt;
use futures::future::BoxFuture;
use ledger::access::authorization::{Act, may};
use ledger::decide::{
    Decision, decide, decide_system, has_dormant_ruling, object_to_answer, summarize_events,
};
use ledger::id::{ActorId, AnyId, CommandId, LedgerId, Slug, slug_of};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    ActionCommand, Command, CommandResult, EvidenceCommand, IncidentCommand, QuestionCommand,
    SystemCommand, TeamCommand, WatchCommand,
};
use ledger::model::event::{Event, SourceMode};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::{LifecycleChange, State};
use ledger::model::trap::TrapCommand;
use ledger::replay::apply::Content;
use ledger::rules::supplier::{Delivery, record_supplies};
use ledger_format::decode;
use service_types::error::ApiError;
use services::batch::Batch;
use services::caller::Caller;
use store::LedgerKind;
use uuid::Uuid;

/// Limit on attempts when a concurrent writer causes a conflict. Busy servers take turns by
/// chance, so one can lose many times in a row.
pub const MAX_ATTEMPTS: u32 = 200;

/// The result of an accepted command.
#[derive(Clone, Debug)]
pub struct Executed {
    /// The created IDs and the new sequence number.
    pub made: CommandResult,
    /// Whether a command with the same ID had already been executed.
    pub repeated: bool,
}

/// What one write is to do.
#[derive(Clone, Copy)]
pub(crate) struct Write<'a> {
    pub(crate) caller: &'a Caller,
    pub(crate) commands: &'a [Command],
    /// Returns the commands that follow, given the IDs that `commands` created.
    pub(crate) dependent: &'a (dyn Fn(&[AnyId]) -> Vec<Command> + Sync),
    /// See [`Batch::based_on`].
    pub(crate) base: Option<u64>,
}

impl Writer {
    /// Authorizes, validates and executes a command. On success, its events are durable.
    pub async fn execute(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        command: &Command,
    ) -> Result<Executed, ApiError> {
        let incident = self.incidents.load_incident(ledger).await?;
        self.execute_all(caller, &incident, command_id, std::slice::from_ref(command), &|_| ())
            .await
    }

    /// Executes all commands in one write, or none. Each sees the changes of those before it.
    /// `amend` adds the server's own events to the write.
    pub fn execute_all<'a>(
        &'a self,
        caller: &'a Caller,
        incident: &'a CachedIncident,
        command_id: &'a CommandId,
        commands: &'a [Command],
        amend: &'a (dyn Fn(&mut Vec<Event>) + Sync),
    ) -> BoxFuture<'a, Result<Executed, ApiError>> {
        Box::pin(async move {
            let write = Write { caller, commands, dependent: &|_| Vec::new(), base: None };
            self.commit(incident, command_id, write, amend).await
        })
    }

    /// Decides commands without saving them, so that several writes are refused before the first.
    pub(crate) async fn validate_all(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        commands: &[Command],
    ) -> Result<(), ApiError> {
        let draft = Draft::new(state, state.at.max(self.clock.now()));
        let write = Write { caller, commands, dependent: &|_| Vec::new(), base: None };
        self.decide_write(ledger, draft, write).await.map(drop)
    }

    /// Decides and appends a write, and decides it again after a conflict.
    pub(crate) async fn commit(
        &self,
        incident: &CachedIncident,
        command_id: &CommandId,
        write: Write<'_>,
        amend: &(dyn Fn(&mut Vec<Event>) + Sync),
    ) -> Result<Executed, ApiError> {
        let Write { caller, commands, .. } = write;
        let mut folded = incident.lock().await;
        for attempt in 0..MAX_ATTEMPTS {
            let mut prepared =
                match self.prepare(&incident.ledger, &folded, command_id, write).await? {
                    Preparation::Repeated(made) => return Ok(Executed { made, repeated: true }),
                    Preparation::New(prepared) => prepared,
                };
            if prepared.find_publication().is_some() {
                let why = "a version is published together with its content";
                return Err(refuse(
                    "could not publish",
                    why,
                    "Publish it on the Post-mortem page.",
                ));
            }
            if attempt == 0 {
                for command in commands {
                    self.access.charge_budget(&caller.limits, command).await?;
                }
            }
            amend(&mut prepared.events);
            if let Some(made) =
                self.save(incident, &mut folded, caller, command_id, prepared).await?
            {
                return Ok(Executed { made, repeated: false });
            }
        }
        Err(write_conflict().into())
    }

    /// The first half of a write whose events need slow work, which other requests must not wait for.
    /// [`save_prepared`](Self::save_prepared) is the second half. The batch must neither query a
    /// source nor have dependent commands.
    pub async fn prepare_batch(
        &self,
        caller: &Caller,
        incident: &CachedIncident,
        command_id: &CommandId,
        batch: &Batch,
    ) -> Result<Preparation, ApiError> {
        let write = Write {
            caller,
            commands: batch.commands(),
            dependent: &|_| Vec::new(),
            base: batch.base(),
        };
        self.prepare(&incident.ledger, &*incident.lock().await, command_id, write).await
    }

    /// `None` if another write came first. Nothing is saved then.
    pub async fn save_prepared(
        &self,
        caller: &Caller,
        incident: &CachedIncident,
        command_id: &CommandId,
        prepared: PreparedWrite,
    ) -> Result<Option<CommandResult>, ApiError> {
        let mut folded = incident.lock().await;
        if folded.state.seq != prepared.seq {
            return Ok(None);
        }
        self.save(incident, &mut folded, caller, command_id, prepared).await
    }

    async fn prepare(
        &self,
        ledger: &LedgerId,
        folded: &FoldedState,
        command_id: &CommandId,
        write: Write<'_>,
    ) -> Result<Preparation, ApiError> {
        check_command_id(command_id)?;
        for command in write.commands {
            self.access.check_writer_can_see(write.caller, &folded.state, command)?;
        }
        if folded.commands.contains(command_id)
            && let Some(span) = self.store.find_command(ledger, command_id).await.map_err(failed)?
        {
            return self
                .load_previous_result(ledger, &folded.state, span)
                .await
                .map(Preparation::Repeated);
        }
        let (seq, at) = (folded.state.seq, folded.state.at.max(self.clock.now()));
        let Decision { events, hint } =
            self.decide_write(ledger, Draft::new(&folded.state, at), write).await?;
        if let Some(base) = write.base.filter(|base| *base < seq) {
            check_redactions(&folded.state, base)?;
            self.check_replacements(ledger, base, write.commands, &events).boxed().await?;
        }
        Ok(Preparation::New(PreparedWrite { seq, at, events, hint }))
    }

    /// `None` after a conflict, which also brings `folded` up to date.
    async fn save(
        &self,
        incident: &CachedIncident,
        folded: &mut FoldedState,
        caller: &Caller,
        command_id: &CommandId,
        PreparedWrite { at, mut events, hint, .. }: PreparedWrite,
    ) -> Result<Option<CommandResult>, ApiError> {
        record_supplies(&mut events, caller.actor.nature, Delivery::Typed);
        // A command that changes nothing produces no events.
        if events.is_empty()
            || self
                .incidents
                .append(incident, folded, Author::of(caller), command_id, at, &events)
                .await?
        {
            return Ok(Some(CommandResult { hint, ..summarize_events(&folded.state, &events) }));
        }
        self.incidents.catch_up(incident, folded).await?;
        Ok(None)
    }

    async fn decide_write(
        &self,
        ledger: &LedgerId,
        mut draft: Draft<'_>,
        write: Write<'_>,
    ) -> Result<Decision, ApiError> {
        for command in write.commands {
            self.add_decision(&mut draft, write.caller, command).await?;
        }
        let created = summarize_events(&draft.state, &draft.events).ids;
        for command in (write.dependent)(&created) {
            self.add_decision(&mut draft, write.caller, &command).await?;
        }
        self.access.check_new_owners(ledger, &draft.events).await?;
        draft.hints.dedup();
        let hint = (!draft.hints.is_empty()).then(|| draft.hints.join(" "));
        Ok(Decision { events: draft.events, hint })
    }

    /// Authorizes and validates the next command of a write.
    async fn add_decision(
        &self,
        draft: &mut Draft<'_>,
        caller: &Caller,
        command: &Command,
    ) -> Result<(), ApiError> {
        let at = draft.at;
        let taking = self.access.plan_taking_for(draft.advance(&caller.actor.id), caller, command);
        draft.events.extend(taking);
        let state = draft.advance(&caller.actor.id);
        let permit = self.permit_command(state, &caller.actor, command, at).await?;
        self.access.check_token_scope(caller, command)?;
        self.access.check_source_access(state, &caller.actor, command).await?;
        self.check_external_rules(state, &caller.actor, command).await?;
        let Decision { events, hint } = decide(state, &permit, command, at)?;
        let delegations = self.list_ended_delegations(state, &caller.actor, &events).await?;
        if !events.is_empty() {
            let attendance = self.plan_attendance_for(state, caller, command, at);
            draft.events.extend(attendance);
        }
        draft.events.extend(events);
        draft.hints.extend(hint);
        if !delegations.is_empty() {
            let Decision { events, hint } = delegations.settle(draft.advance(&caller.actor.id));
            draft.events.extend(events);
            draft.hints.extend(hint);
        }
        Ok(())
    }

    /// Checks the rules that depend on accounts or source settings, which `decide` cannot see.
    async fn check_external_rules(
        &self,
        state: &State,
        actor: &Actor,
        command: &Command,
    ) -> Result<(), ApiError> {
        match command {
            Command::Team(TeamCommand::HandOver { to, .. }) => self.check_can_coordinate(to).await,
            Command::Evidence(EvidenceCommand::Trap(TrapCommand::Save(trap))) => {
                crate::traps::check_trap(state, trap)
            }
            Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { evidence, .. })) => {
                self.check_watchable(state, *evidence)
            }
            Command::Action(ActionCommand::Assign { assignee: Some(person), .. }) => {
                self.check_assignee(person).await
            }
            Command::Question(QuestionCommand::Assign { assignee: Some(person), .. }) => {
                self.check_answerer(person).await
            }
            Command::Incident(IncidentCommand::SetSourceMode { source, mode, .. })
                if actor.nature == ActorKind::Agent =>
            {
                self.check_agent_may_set_mode(state, source, *mode).await
            }
            _ => Ok(()),
        }
    }

    /// An agent may not go below the last mode that a person set. Later modes of agents do not count,
    /// or an agent could first repeat a person's pause and then lift its own.
    async fn check_agent_may_set_mode(
        &self,
        state: &State,
        source: &str,
        wanted: SourceMode,
    ) -> Result<(), ApiError> {
        let names = self.auth.names().await.map_err(failed)?;
        let is_agent = |actor: &ActorId| names.0.get(actor).is_some_and(|name| name.agent);
        let by_people = state.lifecycle.iter().filter(|entry| !is_agent(&entry.stamp.by));
        let floor = by_people.rev().find_map(|entry| match &entry.change {
            LifecycleChange::SourceMode(name, mode) if name == source => Some(*mode),
            _ => None,
        });
        if floor.is_some_and(|floor| wanted < floor) {
            return Err(forbid(
                format!("could not change the mode of {source}"),
                "a person restricted this source, and only a person can lift that",
                "Ask the coordinator, or work with the existing evidence.",
            ));
        }
        Ok(())
    }

    async fn check_assignee(&self, person: &ActorId) -> Result<(), ApiError> {
        let names = self.auth.names().await.map_err(failed)?;
        if names.0.get(person).is_some_and(|name| name.agent) {
            return Err(refuse(
                "could not assign the action",
                "only people change production",
                "Assign it to a person.",
            ));
        }
        Ok(())
    }

    async fn check_answerer(&self, person: &ActorId) -> Result<(), ApiError> {
        let names = self.auth.names().await.map_err(failed)?;
        if names.0.get(person).is_some_and(|name| name.agent) {
            return Err(refuse(
                "could not assign the question",
                "an agent gets only the questions of its stream",
                "Send it to that stream.",
            ));
        }
        Ok(())
    }

    pub(crate) async fn check_can_coordinate(&self, actor: &ActorId) -> Result<(), ApiError> {
        let names = self.auth.names().await.map_err(failed)?;
        if names.0.get(actor).is_some_and(|name| name.agent) {
            return Err(refuse(
                "could not hand over command",
                "an agent does not coordinate",
                "Hand it over to a person.",
            ));
        }
        let link = self.auth.find_link_of(actor).await.map_err(failed)?;
        if link.is_some_and(|link| link.expires_at <= self.clock.now()) {
            return Err(refuse(
                "could not hand over command",
                "that guest's access has ended",
                "Send them a new invite link, or hand it over to somebody else.",
            ));
        }
        Ok(())
    }

    /// Creates a ledger and executes its first command. A slug that is taken gets a numeric suffix.
    pub async fn open_incident(
        &self,
        caller: &Caller,
        command_id: &CommandId,
        command: &Command,
    ) -> Result<Slug, ApiError> {
        self.open_amended(caller, command_id, command, &|_| ()).await
    }

    /// `amend` adds the server's own events to the first write.
    pub(super) async fn open_amended(
        &self,
        caller: &Caller,
        command_id: &CommandId,
        command: &Command,
        amend: &(dyn Fn(&mut Vec<Event>) + Sync),
    ) -> Result<Slug, ApiError> {
        check_command_id(command_id)?;
        let Some(base) = suggest_slug(command) else {
            return Err(refuse(
                "could not open an incident",
                "the command does not open one",
                "Submit the new incident form.",
            ));
        };
        // Validate against an empty state first, so that a refusal leaves no empty ledger behind.
        let permit = may(&State::default(), &caller.actor, Act::Write(command))?;
        decide(&State::default(), &permit, command, self.clock.now())?;
        let ledger = crate::requests::ids::ledger_of(&caller.actor.id, command_id);
        for number in 1..1000 {
            // The previous round or a repeat of this command, even a concurrent one, has created it.
            if let Some(slug) = self.store.find_slug(&ledger).await.map_err(failed)? {
                let (incident, commands) =
                    (self.incidents.load_incident(&ledger).await?, std::slice::from_ref(command));
                self.execute_all(caller, &incident, command_id, commands, amend).await?;
                return Ok(slug);
            }
            let slug = Slug(if number == 1 { base.clone() } else { format!("{base}-{number}") });
            self.create(&ledger, &slug).await?;
        }
        Err(write_conflict().into())
    }

    /// Creates an empty incident ledger. Returns `false` if the slug is taken.
    pub async fn create(&self, ledger: &LedgerId, slug: &Slug) -> Result<bool, ApiError> {
        let created = self
            .store
            .create_ledger(ledger, LedgerKind::Incident, slug, self.clock.now())
            .await
            .map_err(failed)?;
        Ok(created == store::Created::Yes)
    }

    /// Executes a server-issued command, such as recording a query result. It needs no
    /// authorization.
    pub async fn record(&self, ledger: &LedgerId, command: &SystemCommand) -> Result<(), ApiError> {
        self.record_with_traps(ledger, command, ActorKind::System, None).await
    }

    /// Like [`record`](Self::record), for a query of `asker` whose traps may have been matched already.
    pub(crate) async fn record_with_traps(
        &self,
        ledger: &LedgerId,
        command: &SystemCommand,
        asker: ActorKind,
        prepared: Option<Candidates>,
    ) -> Result<(), ApiError> {
        let warnings = self.traps.raise_traps(ledger, command, prepared).await?;
        let answers_agent =
            asker == ActorKind::Agent && matches!(command, SystemCommand::RecordAnswer { .. });
        let derive = |state: &State| {
            let mut events = decide_system(state, command);
            // The answer to an agent's query must not rule out a marked root cause.
            if let Some(answer) =
                events.first().filter(|_| answers_agent && has_dormant_ruling(state))
            {
                let objections = object_to_answer(state, answer);
                events.extend(objections);
            }
            if !events.is_empty() {
                events.extend_from_slice(&warnings);
            }
            events
        };
        self.incidents.record_events(ledger, &system_actor().id, derive).await
    }

    async fn load_previous_result(
        &self,
        ledger: &LedgerId,
        state: &State,
        (first, last): (u64, u64),
    ) -> Result<CommandResult, ApiError> {
        let count = u32::try_from(last.saturating_sub(first) + 1).unwrap_or(u32::MAX);
        let records =
            self.store.read_after(ledger, first.saturating_sub(1), count).await.map_err(failed)?;
        let events: Vec<Event> = records
            .iter()
            .filter_map(|record| match decode(record).event {
                Content::Event(event) => Some(event),
                Content::Redacted | Content::Unreadable { .. } => None,
            })
            .collect();
        Ok(summarize_events(state, &events))
    }
}

/// `None` unless the command opens an incident.
fn suggest_slug(command: &Command) -> Option<String> {
    match command {
        // A slug made from the title would show in proxy logs, and as a collision to outsiders.
        Command::Incident(IncidentCommand::Open(new)) if new.private => {
            Some(format!("p-{:.12}", Uuid::new_v4().simple().to_string()))
        }
        // Without its punctuation, a secret could not be recognized and masked later.
        Command::Incident(IncidentCommand::Open(new)) => match slug_of(&mask(&new.title)) {
            slug if slug.is_empty() => Some("incident".to_owned()),
            slug => Some(slug),
        },
        _ => None,
    }
}

pub fn check_command_id(command_id: &CommandId) -> Result<(), ApiError> {
    let is_valid = (8..=80).contains(&command_id.0.len())
        && command_id.0.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    if is_valid {
        return Ok(());
    }
    let why = "its command id is not 8 to 80 letters, digits and dashes";
    Err(refuse("could not accept the command", why, "Reload the page and send the form again."))
}

pub fn write_conflict() -> Refusal {
    Refusal {
        kind: RefusalKind::Conflict,
        what: "could not write".to_owned(),
        why: format!("others wrote at the same moment, {MAX_ATTEMPTS} times in a row"),
        todo: "Send it again; nothing was written.".to_owned(),
    }
}
