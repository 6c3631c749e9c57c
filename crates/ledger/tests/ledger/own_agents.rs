//! The seat of a person's own agent.

use crate::fixture::{Fixture, names, open_incident, open_private_incident, person, query, record};
use ledger::access::agents::{SeatRole, find_seat, list_takeable};
use ledger::access::authorization::{Act, may};
use ledger::access::solo::{plan_taking, plan_undo};
use ledger::access::team::can_start_solo;
use ledger::id::{ActorId, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{
    Command, EvidenceCommand, HypothesisChange, HypothesisCommand, IncidentCommand, NewRefuter,
    NewStream, NoteCommand, QuestionCommand, ReportField, RetractionCommand, TeamCommand,
};
use ledger::model::event::Role;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::webhook::WEBHOOK_LABEL;
use ledger::rules::needs_second_review;
use ledger::subjects::team::joining::{Wanted, plan_joining};
use views::inbox::{Kind, list_messages};

/// Agents are named after their owners, as in `carla-1`.
fn owner_of(agent: &str) -> ActorId {
    agent.split_once('-').expect("an agent's name").0.into()
}

fn agent(id: &str) -> Actor {
    let via = AuthMethod::Link { role: Role::Investigator };
    Actor { id: id.into(), nature: ActorKind::Agent, via }
}

fn list_streams() -> Vec<NewStream> {
    let stream =
        |name: &str| NewStream { name: name.into(), source: Some(name.into()), owner: None };
    ["metrics", "logs", "traces"].map(stream).into()
}

fn open_with(command: Command) -> Fixture {
    let mut fixture = Fixture::empty();
    fixture.execute(&person("carla"), command);
    fixture
}

/// Carla coordinates, and nobody has a stream.
fn open_empty() -> Fixture {
    open_with(open_incident(list_streams(), false))
}

/// Max also investigates `metrics`.
fn open_team() -> Fixture {
    let mut fixture = open_empty();
    fixture.execute(&person("max"), assign("metrics", Some("max")));
    fixture
}

fn open_by_webhook() -> Fixture {
    let Command::Incident(IncidentCommand::Open(mut new)) = open_incident(list_streams(), false)
    else {
        panic!("the command opens an incident");
    };
    new.labels.insert(WEBHOOK_LABEL.into(), "group".into());
    open_with(Command::Incident(IncidentCommand::Open(new)))
}

fn assign(stream: &str, owner: Option<&str>) -> Command {
    Command::Team(TeamCommand::OwnStream { stream: stream.into(), owner: owner.map(ActorId::from) })
}

fn set_role(fixture: &mut Fixture, member: &str, role: Option<Role>) {
    fixture.execute(
        &person("carla"),
        Command::Team(TeamCommand::SetMember { member: member.into(), role }),
    );
}

fn try_join(fixture: &mut Fixture, id: &str, wanted: Option<Wanted<'_>>) -> Result<(), Refusal> {
    let events = plan_joining(&fixture.state, &id.into(), &owner_of(id), wanted)?;
    fixture.append(&id.into(), &events);
    Ok(())
}

fn join(fixture: &mut Fixture, id: &str) {
    try_join(fixture, id, None).expect("it may join");
}

fn take(fixture: &mut Fixture, id: &str, stream: &str) -> Result<(), Refusal> {
    try_join(fixture, id, Some(Wanted::Stream(&stream.into())))
}

/// Records a query as the engine does, after the events that it needs.
fn ask(fixture: &mut Fixture, actor: &Actor, stream: &str) -> Result<(), Refusal> {
    let taking = plan_taking(&fixture.state, actor, &stream.into());
    fixture.append(&actor.id, &taking);
    let command = Command::Evidence(EvidenceCommand::AskQuery {
        stream: stream.into(),
        source: stream.into(),
        query: query("up"),
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    });
    fixture.try_execute(actor, &command).map(drop)
}

fn seat(fixture: &Fixture, id: &str) -> Option<SeatRole> {
    find_seat(&fixture.state, &id.into(), &owner_of(id))
}

fn in_team(stream: Option<&str>) -> Option<SeatRole> {
    Some(SeatRole::Team { stream: stream.map(StreamKey::from) })
}

fn find_owner<'a>(fixture: &'a Fixture, stream: &str) -> Option<&'a str> {
    let owner = fixture.state.stream(&stream.into()).expect("a stream").owner.as_ref();
    owner.map(|owner| owner.0.as_str())
}

/// The coordinator, and whether solo mode is on.
fn describe_command(fixture: &Fixture) -> (&str, bool) {
    let incident = fixture.state.incident.as_ref().expect("it is open");
    (&incident.coordinator.0, incident.solo)
}

fn may_write(fixture: &Fixture, id: &str, command: &Command) -> bool {
    may(&fixture.state, &agent(id), Act::Write(command)).is_ok()
}

fn write_summary() -> Command {
    Command::Note(NoteCommand::WriteStatus { text: "Errors are falling.".into() })
}

fn note_idea() -> Command {
    Command::Hypothesis(HypothesisCommand::NoteHunch { text: "The deploy did it.".into() })
}

#[test]
fn alone_it_queries_every_stream_in_solo_mode_beside_its_owner() {
    let mut fixture = open_empty();
    join(&mut fixture, "carla-1");
    assert!(can_start_solo(&fixture.state));
    assert_eq!(describe_command(&fixture), ("carla", false));
    for stream in ["metrics", "logs"] {
        ask(&mut fixture, &agent("carla-1"), stream).expect("it is alone");
        assert_eq!(find_owner(&fixture, stream), Some("carla"));
        ask(&mut fixture, &person("carla"), stream).expect("the stream is hers");
    }
    assert_eq!(describe_command(&fixture), ("carla", true));
    assert_eq!(find_owner(&fixture, "traces"), None);
    assert!(may_write(&fixture, "carla-1", &write_summary()));
}

#[test]
fn a_stream_that_its_owner_already_has_starts_solo_mode_too() {
    let mut fixture = open_empty();
    fixture.execute(&person("carla"), assign("logs", Some("carla")));
    join(&mut fixture, "carla-1");
    ask(&mut fixture, &agent("carla-1"), "logs").expect("it is alone");
    assert_eq!(describe_command(&fixture), ("carla", true));
}

#[test]
fn it_never_has_the_rights_of_the_coordinator_or_of_a_person() {
    let mut fixture = open_with(open_incident(list_streams(), true));
    join(&mut fixture, "carla-1");
    for command in [
        Command::Incident(IncidentCommand::Close { why: "Done".into() }),
        Command::Team(TeamCommand::EndSolo { streams_to: None }),
        Command::Incident(IncidentCommand::SetVisibility { private: true }),
        Command::Team(TeamCommand::SetMember {
            member: "max".into(),
            role: Some(Role::Investigator),
        }),
        Command::Team(TeamCommand::Join { role: Role::Coordinator }),
        ReportField::RootCause.to_command("The deploy"),
        Command::Hypothesis(HypothesisCommand::Change(
            ledger::id::HypothesisId(1),
            HypothesisChange::Conclude { text: "The deploy".into() },
        )),
        Command::Retraction(RetractionCommand::Affirm {
            claims: Vec::new(),
            why: "Checked".into(),
        }),
        assign("logs", None),
        open_incident(Vec::new(), false),
    ] {
        assert!(!may_write(&fixture, "carla-1", &command), "{command:?}");
    }
    for act in [Act::MakeLink, Act::Redact, Act::RunHouse] {
        assert!(may(&fixture.state, &agent("carla-1"), act).is_err(), "{act:?}");
    }
}

#[test]
fn after_a_webhook_its_query_makes_its_owner_the_coordinator_until_they_undo_it() {
    let mut fixture = open_by_webhook();
    join(&mut fixture, "max-1");
    assert_eq!(seat(&fixture, "max-1"), Some(SeatRole::Alone));
    assert!(!may_write(&fixture, "max-1", &write_summary()), "Max could not write it yet");

    ask(&mut fixture, &agent("max-1"), "logs").expect("it is alone");
    assert_eq!(describe_command(&fixture), ("max", true));
    assert_eq!(seat(&fixture, "max-1"), Some(SeatRole::Alone));
    assert!(may_write(&fixture, "max-1", &write_summary()));
    let messages = list_messages(&fixture.state, &names(), &"max".into());
    assert!(messages.iter().all(|message| message.kind != Kind::SoloStarted));

    for command in plan_undo(&fixture.state).expect("his own agent is no team") {
        fixture.execute(&person("max"), command);
    }
    assert_eq!(describe_command(&fixture), ("carla", false));
    assert_eq!(seat(&fixture, "max-1"), in_team(None));
}

#[test]
fn after_a_webhook_it_stands_in_the_way_of_everyone_but_its_owner() {
    for (joined, expected) in
        [("max-1", ("max", true)), ("carla-1", ("carla", false)), ("rita-1", ("carla", false))]
    {
        let mut fixture = open_by_webhook();
        join(&mut fixture, joined);
        ask(&mut fixture, &person("max"), "logs").expect("the stream is free");
        assert_eq!(describe_command(&fixture), expected, "{joined}");
    }
}

#[test]
fn when_someone_joins_it_must_choose_one_stream() {
    let mut fixture = open_empty();
    join(&mut fixture, "carla-1");
    for stream in ["metrics", "logs"] {
        ask(&mut fixture, &agent("carla-1"), stream).expect("it is alone");
    }
    fixture.execute(&person("max"), assign("traces", Some("max")));
    assert!(ask(&mut fixture, &agent("carla-1"), "logs").is_err());
    assert!(!may_write(&fixture, "carla-1", &write_summary()));
    let takeable = list_takeable(&fixture.state, &"carla-1".into(), &"carla".into());
    assert_eq!(takeable, ["metrics".into(), "logs".into()]);

    take(&mut fixture, "carla-1", "logs").expect("the stream is its owner's");
    ask(&mut fixture, &agent("carla-1"), "logs").expect("the stream is its own");
    assert!(ask(&mut fixture, &agent("carla-1"), "metrics").is_err());
}

#[test]
fn in_a_team_it_cannot_move_itself_between_streams() {
    for id in ["carla-1", "rita-1"] {
        let mut fixture = open_team();
        assert!(take(&mut fixture, id, "metrics").is_err(), "Max owns it");
        take(&mut fixture, id, "logs").expect("the stream is free");
        take(&mut fixture, id, "logs").expect("joining again changes nothing");
        assert_eq!(seat(&fixture, id), in_team(Some("logs")));

        assert!(take(&mut fixture, id, "traces").is_err());
        assert!(try_join(&mut fixture, id, Some(Wanted::Source("git"))).is_err());
        assert!(ask(&mut fixture, &agent(id), "traces").is_err());
        for command in [assign("logs", None), assign("traces", Some(id)), record("Up", Vec::new())]
        {
            assert!(!may_write(&fixture, id, &command), "{command:?}");
        }
        assert_eq!(describe_command(&fixture), ("carla", false));
    }
}

#[test]
fn a_second_stream_replaces_its_first_if_the_giver_may_take_that() {
    let mut fixture = open_team();
    take(&mut fixture, "rita-1", "logs").expect("the stream is free");
    let by_colleague = fixture.try_execute(&person("max"), &assign("metrics", Some("rita-1")));
    assert_eq!(by_colleague.expect_err("Max cannot free its stream").kind, RefusalKind::Forbidden);

    fixture.execute(&person("carla"), assign("traces", Some("rita-1")));
    let owners = ["metrics", "logs", "traces"].map(|stream| find_owner(&fixture, stream));
    assert_eq!(owners, [Some("max"), None, Some("rita-1")]);
    assert!(ask(&mut fixture, &agent("rita-1"), "logs").is_err());
}

#[test]
fn its_question_to_a_free_stream_offers_the_coordinator_to_move_it_while_it_may_query() {
    let mut fixture = open_team();
    take(&mut fixture, "rita-1", "logs").expect("the stream is free");
    let question = Command::Question(QuestionCommand::Ask {
        stream: "traces".into(),
        text: "Which span is slow?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&agent("rita-1"), question);
    let list_offers = |fixture: &Fixture, viewer: &str| -> Vec<Option<String>> {
        let messages = list_messages(&fixture.state, &names(), &viewer.into()).into_iter();
        let vacancies = messages.filter_map(|message| message.vacancy);
        vacancies.map(|vacancy| vacancy.applicant.map(|applicant| applicant.offer)).collect()
    };
    assert_eq!(list_offers(&fixture, "carla"), [Some("Give traces to rita-1".to_owned())]);
    assert!(list_offers(&fixture, "max").is_empty());

    set_role(&mut fixture, "rita-1", Some(Role::Responder));
    assert_eq!(list_offers(&fixture, "carla"), [None]);
    fixture.execute(&person("carla"), assign("traces", Some("max")));
    assert!(list_offers(&fixture, "carla").is_empty());
}

#[test]
fn only_its_owner_and_the_coordinator_take_its_stream_back() {
    let mut fixture = open_team();
    take(&mut fixture, "rita-1", "logs").expect("the stream is free");
    assert!(fixture.try_execute(&person("max"), &assign("logs", Some("max"))).is_err());
    fixture.execute(&person("rita"), assign("logs", Some("rita")));
    assert!(ask(&mut fixture, &agent("rita-1"), "logs").is_err());
}

#[test]
fn it_opens_a_stream_for_a_source_without_making_its_owner_a_member() {
    let mut fixture = open_team();
    try_join(&mut fixture, "rita-1", Some(Wanted::Source("git"))).expect("Rita could open it");
    assert_eq!(find_owner(&fixture, "git"), Some("rita-1"));
    assert!(!fixture.state.members.contains_key(&"rita".into()));
}

#[test]
fn a_restriction_of_its_owner_or_of_another_of_their_agents_binds_it() {
    for restricted in ["max", "max-1", "max-2"] {
        for role in [Role::Responder, Role::Reader] {
            let mut fixture = open_team();
            take(&mut fixture, "max-1", "logs").expect("the stream is free");
            join(&mut fixture, "max-2");
            set_role(&mut fixture, restricted, Some(role));

            assert_eq!(find_owner(&fixture, "logs"), None, "{restricted} as {role:?}");
            assert!(take(&mut fixture, "max-1", "logs").is_err());
            assert!(take(&mut fixture, "max-3", "logs").is_err());
            assert_eq!(may_write(&fixture, "max-1", &note_idea()), role == Role::Responder);
            assert_eq!(find_owner(&fixture, "metrics") == Some("max"), restricted != "max");
        }
    }
}

#[test]
fn the_coordinator_cannot_give_it_more_than_its_owner_has() {
    let mut fixture = open_team();
    join(&mut fixture, "max-1");
    set_role(&mut fixture, "max-1", Some(Role::Reader));
    set_role(&mut fixture, "max-1", Some(Role::Investigator));
    set_role(&mut fixture, "max", None);
    assert_eq!(seat(&fixture, "max-1"), Some(SeatRole::Reader));
    assert!(fixture.try_execute(&person("carla"), &assign("logs", Some("max-1"))).is_err());
    assert!(can_start_solo(&fixture.state), "an agent that only reads is no team");
}

#[test]
fn a_removal_bars_its_owners_next_agent_until_it_is_added_again() {
    let mut fixture = open_team();
    join(&mut fixture, "max-1");
    set_role(&mut fixture, "max-1", None);
    assert!(may(&fixture.state, &agent("max-1"), Act::ReadIncident).is_err());
    assert_eq!(seat(&fixture, "max-2"), None);
    assert!(try_join(&mut fixture, "max-2", None).is_err());
    assert_eq!(seat(&fixture, "rita-1"), in_team(None));

    set_role(&mut fixture, "max-1", Some(Role::Investigator));
    take(&mut fixture, "max-2", "logs").expect("the removal is undone");
}

#[test]
fn it_loses_a_private_incident_with_its_owner() {
    let mut fixture = open_with(open_private_incident(list_streams()));
    assert!(try_join(&mut fixture, "max-1", None).is_err());
    set_role(&mut fixture, "max", Some(Role::Investigator));
    take(&mut fixture, "max-1", "logs").expect("Max is a member");
    set_role(&mut fixture, "max", None);
    assert!(may(&fixture.state, &agent("max-1"), Act::ReadIncident).is_err());
    assert_eq!(find_owner(&fixture, "logs"), None);
}

#[test]
fn a_handover_ends_its_work_alone() {
    let mut fixture = open_with(open_incident(list_streams(), true));
    join(&mut fixture, "carla-1");
    set_role(&mut fixture, "max", Some(Role::Responder));
    assert_eq!(seat(&fixture, "carla-1"), Some(SeatRole::Alone));
    fixture.execute(
        &person("carla"),
        Command::Team(TeamCommand::HandOver { to: "max".into(), streams_to: Some("carla".into()) }),
    );
    assert_eq!(seat(&fixture, "carla-1"), in_team(None));
}

#[test]
fn its_evidence_is_no_second_opinion_on_its_owners_finding() {
    let mut fixture = open_empty();
    join(&mut fixture, "carla-1");
    ask(&mut fixture, &agent("carla-1"), "metrics").expect("it is alone");
    let evidence = fixture.answer_latest_query("carla-1");
    fixture.execute(&person("carla"), record("The rate is 7.", vec![evidence]));
    let finding = fixture.state.findings.values().next().expect("a finding");
    assert!(needs_second_review(&fixture.state, finding));
}

#[test]
fn its_test_is_a_task_for_people_only_if_it_cannot_query_the_stream() {
    let mut fixture = open_empty();
    join(&mut fixture, "carla-1");
    let refuters = vec![NewRefuter::Ask {
        observation: "The disk has room.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    }];
    let text = "The disk is full.".into();
    fixture.execute(
        &agent("carla-1"),
        Command::Hypothesis(HypothesisCommand::Propose { hunch: None, text, refuters }),
    );
    let has_question = |fixture: &Fixture, viewer: &str| {
        let messages = list_messages(&fixture.state, &names(), &viewer.into());
        messages.iter().any(|message| message.kind == Kind::Question)
    };
    assert!(!has_question(&fixture, "carla"));

    fixture.execute(&person("max"), assign("metrics", Some("max")));
    assert!(has_question(&fixture, "max"));
}
