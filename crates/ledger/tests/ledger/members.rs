//! Assigned roles, explicit handover and the coordinating agent.

use crate::fixture::{Fixture, ask_query, by_link, person};
use ledger::access::authorization::{Act, may};
use ledger::id::{ActionId, HypothesisId};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{
    ActionCommand, Command, HypothesisCommand, IncidentCommand, NoteCommand, ReportCommand,
    TeamCommand,
};
use ledger::model::event::{Profile, Role};

fn assign(fixture: &mut Fixture, member: &str, role: Option<Role>) -> Option<String> {
    fixture
        .execute(
            &person("carla"),
            Command::Team(TeamCommand::SetMember { member: member.into(), role }),
        )
        .hint
}

fn transfer(to: &str, streams_to: Option<&str>) -> Command {
    Command::Team(TeamCommand::HandOver { to: to.into(), streams_to: streams_to.map(Into::into) })
}

fn note() -> Command {
    Command::Note(NoteCommand::WriteParagraph { text: "Looking.".into() })
}

fn allows(fixture: &Fixture, actor: &Actor, command: &Command) -> bool {
    may(&fixture.state, actor, Act::Write(command)).is_ok()
}

fn coordinator(fixture: &Fixture) -> &str {
    &fixture.state.incident.as_ref().expect("an incident").coordinator.0
}

#[test]
fn a_removed_account_loses_its_streams_and_cannot_rejoin_by_itself() {
    let (mut fixture, max) = (Fixture::open(), person("max"));
    assert_eq!(assign(&mut fixture, "max", None).as_deref(), Some("Now unassigned: Metrics."));
    assert_eq!(fixture.state.streams[0].owner, None);
    assert!(!allows(&fixture, &max, &note()));
    assert!(!allows(
        &fixture,
        &max,
        &Command::Team(TeamCommand::Join { role: Role::Investigator })
    ));
    assign(&mut fixture, "max", Some(Role::Responder));
    assert!(allows(&fixture, &max, &note()));
}

#[test]
fn an_assigned_role_overrides_a_join_link() {
    let (mut fixture, guest) = (Fixture::open(), by_link("guest", Role::Investigator));
    fixture.execute(&guest, note());
    assign(&mut fixture, "guest", Some(Role::Reader));
    assert!(!allows(&fixture, &guest, &note()));
    assert!(may(&fixture.state, &guest, Act::ReadIncident).is_ok());
    assign(&mut fixture, "guest", None);
    assert!(may(&fixture.state, &guest, Act::ReadIncident).is_err());
}

#[test]
fn the_coordinator_changes_only_by_handover() {
    for (member, role) in [("carla", None), ("max", Some(Role::Coordinator))] {
        let command = Command::Team(TeamCommand::SetMember { member: member.into(), role });
        assert!(Fixture::open().try_execute(&person("carla"), &command).is_err());
    }
}

#[test]
fn a_handover_gives_streams_only_to_the_chosen_owner() {
    for owner in [None, Some("lena"), Some("carla")] {
        let mut fixture = Fixture::open();
        assign(&mut fixture, "lena", Some(Role::Investigator));
        assert!(fixture.try_execute(&person("carla"), &transfer("max", Some("max"))).is_err());
        fixture.execute(&person("carla"), transfer("max", owner));
        assert_eq!(coordinator(&fixture), "max");
        assert_eq!(fixture.state.streams[0].owner, owner.map(Into::into));
    }
}

#[test]
fn an_administrator_takes_command_without_being_a_member() {
    let mut fixture = Fixture::open();
    let admin = Actor { via: AuthMethod::Account { admin: true }, ..person("ada") };
    fixture.execute(&admin, transfer("ada", None));
    assert_eq!(coordinator(&fixture), "ada");
    assert_eq!(fixture.state.members[&"carla".into()].role, Role::Investigator);
}

#[test]
fn only_a_coordinator_without_investigators_can_start_querying() {
    let (mut fixture, carla) = (Fixture::open(), person("carla"));
    assert!(fixture.try_execute(&carla, &Command::Team(TeamCommand::StartSolo)).is_err());
    assign(&mut fixture, "max", None);
    fixture.execute(&carla, Command::Team(TeamCommand::StartSolo));
    assert!(allows(&fixture, &carla, &ask_query(None)));
}

#[test]
fn a_coordinating_agent_directs_while_a_person_stays_in_command() {
    let mut fixture = Fixture::open();
    let agent = Actor { nature: ActorKind::Agent, ..by_link("robot", Role::Coordinator) };
    for command in [
        Command::Team(TeamCommand::Join { role: Role::Coordinator }),
        Command::Note(NoteCommand::StartPass { title: "Triage".into() }),
        Command::Incident(IncidentCommand::SetNextStep { text: "Check the pool.".into() }),
        note(),
    ] {
        fixture.execute(&agent, command);
    }
    assert_eq!(coordinator(&fixture), "carla");
    fixture.execute(
        &person("carla"),
        Command::Team(TeamCommand::OwnStream {
            stream: "metrics".into(),
            owner: Some(agent.id.clone()),
        }),
    );
    let (action, text) = (ActionId(1), String::new);
    for command in [
        ask_query(None),
        transfer("robot", None),
        Command::Incident(IncidentCommand::Resolve { summary: text(), at: None }),
        Command::Action(ActionCommand::Decide { action, approve: true, why: text() }),
        Command::Action(ActionCommand::Done {
            action: Some(action),
            text: text(),
            by: text(),
            at: fixture.now,
            how: text(),
        }),
        Command::Hypothesis(HypothesisCommand::ProposeCause {
            hypothesis: HypothesisId(1),
            rival: HypothesisId(2),
            text: text(),
        }),
        Command::Report(ReportCommand::Publish { profile: Profile::Internal, why: text() }),
    ] {
        assert!(!allows(&fixture, &agent, &command), "{command:?}");
    }
    assert!(may(&fixture.state, &agent, Act::Redact).is_err());
}
