//! Which streams an invite link gives while the coordinator works alone.

use crate::fixture::{Fixture, by_link, open_incident, person};
use ledger::access::invitations::{plan_arrival, record_link};
use ledger::model::command::{Command, NewStream, TeamCommand};
use ledger::model::event::Role;

const LINK: &str = "link";

/// Carla holds Metrics in solo mode, and has made a link for it.
fn invite() -> Fixture {
    let mut fixture = Fixture::empty();
    let (source, owner) = (Some("prometheus".to_owned()), Some("carla".into()));
    let stream = NewStream { name: "Metrics".into(), source, owner };
    fixture.execute(&person("carla"), open_incident(vec![stream], true));
    let link = record_link(&fixture.state, LINK, &["metrics".into()], &[]);
    fixture.append(&"carla".into(), &[link]);
    fixture
}

fn arrive(fixture: &mut Fixture, guest: &str) {
    let role = Role::Investigator;
    fixture.execute(&by_link(guest, role), Command::Team(TeamCommand::Join { role }));
    let events = plan_arrival(&fixture.state, LINK, &guest.into(), &[]);
    fixture.append(&guest.into(), &events);
}

fn give_metrics(fixture: &mut Fixture, owner: &str) {
    let command = TeamCommand::OwnStream { stream: "metrics".into(), owner: Some(owner.into()) };
    fixture.execute(&person("carla"), Command::Team(command));
}

fn hand_over(fixture: &mut Fixture, to: &str) {
    let command = TeamCommand::HandOver { to: to.into(), streams_to: None };
    fixture.execute(&person("carla"), Command::Team(command));
}

fn find_owner(fixture: &Fixture) -> Option<&str> {
    fixture.state.streams[0].owner.as_ref().map(|owner| owner.0.as_str())
}

#[test]
fn the_first_guest_keeps_the_stream_after_becoming_coordinator() {
    let mut fixture = invite();
    arrive(&mut fixture, "first");
    hand_over(&mut fixture, "first");
    arrive(&mut fixture, "second");
    assert_eq!(find_owner(&fixture), Some("first"));
}

#[test]
fn a_coordinator_who_took_the_stream_back_keeps_it() {
    let mut fixture = invite();
    arrive(&mut fixture, "first");
    give_metrics(&mut fixture, "carla");
    arrive(&mut fixture, "second");
    assert_eq!(find_owner(&fixture), Some("carla"));
}

#[test]
fn an_unused_link_takes_nothing_from_a_later_coordinator() {
    let mut fixture = invite();
    fixture.execute(&person("max"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    give_metrics(&mut fixture, "max");
    hand_over(&mut fixture, "max");
    arrive(&mut fixture, "first");
    assert_eq!(find_owner(&fixture), Some("max"));
}
