//! Who can see a private incident.

use crate::fixture::{Fixture, by_link, open_private_incident, person};
use ledger::access::authorization::{Act, may};
use ledger::model::actor::Actor;
use ledger::model::command::{Command, IncidentCommand, NewStream, TeamCommand};
use ledger::model::event::Role;

fn can_read(fixture: &Fixture, actor: &Actor) -> bool {
    may(&fixture.state, actor, Act::ReadIncident).is_ok()
}

fn stream_of(owner: &str) -> NewStream {
    NewStream { name: "Code".into(), source: None, owner: Some(owner.into()) }
}

#[test]
fn a_new_private_incident_is_visible_to_its_coordinator_and_stream_owners() {
    let mut fixture = Fixture::empty();
    let streams = vec![stream_of("max"), stream_of("carla")];
    fixture.execute(&person("carla"), open_private_incident(streams));
    let readers = ["carla", "max", "otto"].map(|name| can_read(&fixture, &person(name)));
    assert_eq!(readers, [true, true, false]);
    let for_outsider = Command::Team(TeamCommand::OpenStream(stream_of("otto")));
    assert!(fixture.try_execute(&person("carla"), &for_outsider).is_err());
}

#[test]
fn access_follows_membership_while_the_incident_is_private() {
    let (mut fixture, carla, max) = (Fixture::open(), person("carla"), person("max"));
    fixture.execute(&carla, Command::Incident(IncidentCommand::SetVisibility { private: true }));
    assert!(can_read(&fixture, &max));
    fixture.execute(
        &carla,
        Command::Team(TeamCommand::SetMember { member: max.id.clone(), role: None }),
    );
    assert!(!can_read(&fixture, &max));

    let guest = by_link("guest", Role::Reader);
    assert!(!can_read(&fixture, &guest));
    fixture.execute(&guest, Command::Team(TeamCommand::Join { role: Role::Reader }));
    assert!(can_read(&fixture, &guest));

    fixture.execute(&carla, Command::Incident(IncidentCommand::SetVisibility { private: false }));
    assert!(can_read(&fixture, &max));
}
