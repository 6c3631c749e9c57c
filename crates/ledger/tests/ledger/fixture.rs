//! An in-memory incident with a manual clock. Commands go through `may`, `decide` and `apply`, as
//! on the server.

use evidence::query::{Query, QuerySpec};
use evidence::reading::{Headline, Outcome, READER_VERSION, Reason, Summary};
use evidence::time::{Micros, Window};
use ledger::access::authorization::{Act, may};
use ledger::decide::{decide, decide_system, summarize_events};
use ledger::id::{ActionId, ActorId, EvidenceId, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::model::command::{
    ActionCommand, Command, CommandResult, EvidenceCommand, FindingCommand, IncidentCommand,
    NewIncident, NewStream, SystemCommand, TeamCommand,
};
use ledger::model::event::{Event, Role, StatedOutcome};
use ledger::model::refusal::Refusal;
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, apply};
use std::collections::BTreeMap;

/// 10 Sep 2026 13:00:00 UTC.
pub const START: Micros = Micros(1_789_045_200_000_000);

pub struct Fixture {
    pub state: State,
    pub now: Micros,
    pub entries: Vec<Entry>,
}

impl Fixture {
    pub fn empty() -> Self {
        Self { state: State::default(), now: START, entries: Vec::new() }
    }

    /// Carla coordinates; Max owns `metrics` on `prometheus`; `war-room` has no source and no
    /// owner.
    pub fn open() -> Self {
        let mut fixture = Self::empty();
        let streams = vec![
            NewStream { name: "Metrics".into(), source: Some("prometheus".into()), owner: None },
            NewStream { name: "War room".into(), source: None, owner: None },
        ];
        fixture.execute(&person("carla"), open_incident(streams, false));
        fixture.execute(
            &person("max"),
            Command::Team(TeamCommand::OwnStream {
                stream: "metrics".into(),
                owner: Some("max".into()),
            }),
        );
        fixture
    }

    pub fn try_execute(
        &mut self,
        actor: &Actor,
        command: &Command,
    ) -> Result<CommandResult, Refusal> {
        let permit = may(&self.state, actor, Act::Write(command))?;
        let decision = decide(&self.state, &permit, command, self.now)?;
        self.append(&actor.id, &decision.events);
        Ok(CommandResult { hint: decision.hint, ..summarize_events(&self.state, &decision.events) })
    }

    pub fn execute(&mut self, actor: &Actor, command: Command) -> CommandResult {
        self.try_execute(actor, &command)
            .unwrap_or_else(|refusal| panic!("{command:?}: {refusal}; {}", refusal.todo))
    }

    pub fn execute_system(&mut self, command: &SystemCommand) -> Vec<Event> {
        let events = decide_system(&self.state, command);
        self.append(&ActorId::from("server"), &events);
        events
    }

    pub fn advance_secs(&mut self, secs: i64) {
        self.now = self.now.plus_secs(secs);
    }

    pub fn append(&mut self, actor: &ActorId, events: &[Event]) {
        for event in events {
            let entry = Entry {
                seq: self.state.seq + 1,
                at: self.now,
                wall: self.now,
                actor: actor.clone(),
                kind: String::new(),
                event: Content::Event(event.clone()),
            };
            apply(&mut self.state, &entry);
            self.entries.push(entry);
        }
    }

    /// Submits a query as Max and records its result one second later.
    pub fn run_query(&mut self, outcome: Outcome, text: &str) -> EvidenceId {
        let id = self.submit_query();
        self.advance_secs(1);
        self.execute_system(&answer(id, outcome, text, self.now));
        id
    }

    /// Submits a query as Max and leaves it pending.
    pub fn submit_query(&mut self) -> EvidenceId {
        self.execute(&person("max"), ask_query(None));
        *self.state.evidence.last_key_value().expect("a query was submitted").0
    }

    /// Runs a query as Max over the hour starting `hours_before` hours before [`START`].
    pub fn run_past_query(
        &mut self,
        text: &str,
        hours_before: i64,
        control_of: Option<EvidenceId>,
        outcome: Outcome,
    ) -> EvidenceId {
        let id = self
            .try_submit_past_query(text, hours_before, control_of)
            .unwrap_or_else(|refusal| panic!("{refusal}; {}", refusal.todo));
        self.advance_secs(1);
        self.execute_system(&answer(id, outcome, "1", self.now));
        id
    }

    pub fn try_submit_past_query(
        &mut self,
        text: &str,
        hours_before: i64,
        control_of: Option<EvidenceId>,
    ) -> Result<EvidenceId, Refusal> {
        let start = START.plus_secs(-3_600 * hours_before);
        let window = Window::new(start, start.plus_secs(3_600)).expect("an hour");
        let query = Query {
            ask: QuerySpec::PromqlRange { text: text.into(), step_secs: 60, piece_secs: None },
            window,
        };
        let command = Command::Evidence(EvidenceCommand::AskQuery {
            stream: "metrics".into(),
            source: "prometheus".into(),
            query,
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of,
            expects: None,
        });
        self.try_execute(&person("max"), &command)?;
        Ok(*self.state.evidence.last_key_value().expect("a query was submitted").0)
    }

    /// Records a result for the latest query, which `who` must have submitted.
    pub fn answer_latest_query(&mut self, who: &str) -> EvidenceId {
        let id = *self.state.evidence.last_key_value().expect("a query was submitted").0;
        assert_eq!(self.state.evidence[&id].recorded.by, who.into());
        self.advance_secs(1);
        self.execute_system(&answer(id, Outcome::Value, "7", self.now));
        id
    }

    /// Records a finding as Max, supported by a new query result.
    pub fn record_finding(&mut self, text: &str) -> ledger::id::FindingId {
        let evidence = vec![self.run_query(Outcome::Value, "1")];
        self.execute(&person("max"), record(text, evidence));
        *self.state.findings.last_key_value().expect("a finding was recorded").0
    }
}

pub fn person(id: &str) -> Actor {
    Actor { id: id.into(), nature: ActorKind::Person, via: AuthMethod::Account { admin: false } }
}

pub fn by_link(id: &str, role: Role) -> Actor {
    Actor { id: id.into(), nature: ActorKind::Person, via: AuthMethod::Link { role } }
}

pub fn names() -> Names {
    let name = |name: &str| Name { name: name.into(), by_link: false, agent: false };
    Names::new(BTreeMap::from([
        ("carla".into(), name("Carla")),
        ("max".into(), name("Max")),
        ("lena".into(), name("Lena")),
    ]))
}

pub fn open_incident(streams: Vec<NewStream>, solo: bool) -> Command {
    Command::Incident(IncidentCommand::Open(NewIncident {
        title: "Publisher batches fail at their time budget".into(),
        severity: 1,
        onset: None,
        description: String::new(),
        labels: BTreeMap::new(),
        streams,
        solo,
        private: false,
    }))
}

pub fn open_private_incident(streams: Vec<NewStream>) -> Command {
    match open_incident(streams, false) {
        Command::Incident(IncidentCommand::Open(new)) => {
            Command::Incident(IncidentCommand::Open(NewIncident { private: true, ..new }))
        }
        other => panic!("{other:?}"),
    }
}

pub fn report_outcome(action: ActionId, outcome: Option<StatedOutcome>) -> Command {
    Command::Action(ActionCommand::ReportOutcome { action, outcome, note: None })
}

pub fn query(text: &str) -> Query {
    let window = Window::new(START.plus_secs(-3_600), START).expect("an hour");
    Query {
        ask: QuerySpec::PromqlRange { text: text.into(), step_secs: 60, piece_secs: None },
        window,
    }
}

pub fn ask_query(rerun_of: Option<EvidenceId>) -> Command {
    Command::Evidence(EvidenceCommand::AskQuery {
        stream: StreamKey::from("metrics"),
        source: "prometheus".into(),
        query: query("up"),
        policy: String::new(),
        question: None,
        rerun_of,
        control_of: None,
        expects: None,
    })
}

pub fn record(text: &str, evidence: Vec<EvidenceId>) -> Command {
    Command::Finding(FindingCommand::Record {
        stream: "metrics".into(),
        text: text.into(),
        evidence,
        question: None,
        severity: None,
        observed: None,
    })
}

pub fn summary(outcome: Outcome, text: &str) -> Summary {
    let reason = (outcome == Outcome::CouldNotAsk).then(|| Reason {
        code: "unreachable".into(),
        what: "nobody answered".into(),
        detail: String::new(),
        todo: "Check the source.".into(),
    });
    Summary {
        outcome,
        reason,
        headline: Headline { text: text.into(), unit: String::new() },
        missing: Vec::new(),
        truncated: None,
        remarks: Vec::new(),
        sentence: String::new(),
        series: 1,
        items: 1,
        reader: READER_VERSION,
    }
}

pub fn answer(
    evidence: EvidenceId,
    outcome: Outcome,
    text: &str,
    executed_at: Micros,
) -> SystemCommand {
    SystemCommand::RecordAnswer {
        evidence,
        summary: Box::new(summary(outcome, text)),
        raw: None,
        executed_at,
        took_us: 388_000,
        status: Some(200),
        source_build: None,
        replayed: None,
    }
}
