//! Roles, handover and solo mode.

use crate::fixture::{Fixture, by_link, open_incident, person, record};
use evidence::reading::Outcome;
use ledger::model::command::{Command, NewStream, QuestionCommand, RetractionCommand, TeamCommand};
use ledger::model::event::Role;
use ledger::model::refusal::RefusalKind;
use ledger::rules::needs_second_review;

fn hand_over(to: &str) -> Command {
    Command::Team(TeamCommand::HandOver { to: to.into(), streams_to: Some("carla".into()) })
}

/// Opens a solo incident with one metrics stream.
fn solo_incident() -> Fixture {
    let mut fixture = Fixture::empty();
    let streams =
        vec![NewStream { name: "Metrics".into(), source: Some("prometheus".into()), owner: None }];
    fixture.execute(&person("max"), open_incident(streams, true));
    fixture
}

fn needs_review(fixture: &Fixture) -> bool {
    needs_second_review(&fixture.state, fixture.state.findings.values().next().expect("a finding"))
}

#[test]
fn handover_swaps_roles_and_streams() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    fixture.execute(&person("carla"), hand_over("max"));
    assert_eq!(fixture.state.incident.as_ref().expect("open").coordinator, "max".into());
    assert_eq!(fixture.state.members[&"carla".into()].role, Role::Investigator);
    let refusal = fixture
        .try_execute(&person("max"), &crate::fixture::ask_query(None))
        .expect_err("the coordinator cannot query");
    assert_eq!(refusal.kind, RefusalKind::Forbidden);
    // The handover also gave Max's stream to Carla.
    fixture.execute(&person("carla"), crate::fixture::ask_query(None));
}

#[test]
fn handover_requires_a_member_with_write_access() {
    let mut fixture = Fixture::open();
    assert_eq!(
        fixture.try_execute(&person("carla"), &hand_over("nobody")).expect_err("not a member").kind,
        RefusalKind::Missing
    );
    fixture.execute(&person("rita"), Command::Team(TeamCommand::Join { role: Role::Reader }));
    assert_eq!(
        fixture
            .try_execute(&person("carla"), &hand_over("rita"))
            .expect_err("read-only member")
            .kind,
        RefusalKind::Invalid
    );
    assert_eq!(
        fixture
            .try_execute(&person("max"), &hand_over("max"))
            .expect_err("not the coordinator")
            .kind,
        RefusalKind::Forbidden
    );
}

#[test]
fn responder_can_write_but_not_query() {
    let mut fixture = Fixture::open();
    let guest = by_link("guest", Role::Responder);
    fixture.execute(
        &guest,
        Command::Question(QuestionCommand::Ask {
            stream: "metrics".into(),
            text: "Did the rate change at 17:41?".into(),
            window: None,
            component: None,
            metric: None,
        }),
    );
    assert_eq!(fixture.state.members[&"guest".into()].role, Role::Responder);
    fixture.execute(
        &person("max"),
        Command::Team(TeamCommand::OwnStream {
            stream: "metrics".into(),
            owner: Some("guest".into()),
        }),
    );
    let refusal = fixture
        .try_execute(&guest, &crate::fixture::ask_query(None))
        .expect_err("a responder cannot query");
    assert!(refusal.why.contains("respond"), "{refusal}");
}

#[test]
fn solo_finding_needs_review_until_someone_else_reaffirms_it() {
    let mut fixture = solo_incident();
    let evidence = fixture.run_query(Outcome::Value, "8");
    fixture.execute(&person("max"), record("Eight consumers fetch everything.", vec![evidence]));
    assert!(needs_review(&fixture));
    let affirm = |fixture: &Fixture| {
        Command::Retraction(RetractionCommand::Affirm {
            claims: vec![(*fixture.state.findings.keys().next().expect("a finding")).into()],
            why: "Read the same in the group's description.".into(),
        })
    };
    let own = affirm(&fixture);
    assert_eq!(
        fixture.execute(&person("max"), own).seq,
        fixture.state.seq,
        "self-review has no effect"
    );
    assert!(needs_review(&fixture));
    let other = affirm(&fixture);
    fixture.execute(&person("lena"), other);
    assert!(!needs_review(&fixture));
}

#[test]
fn ending_solo_mode_reassigns_streams() {
    let mut fixture = solo_incident();
    let evidence = fixture.run_query(Outcome::Value, "8");
    fixture.execute(&person("max"), record("Eight consumers fetch everything.", vec![evidence]));
    fixture.execute(&person("lena"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    fixture.execute(
        &person("max"),
        Command::Team(TeamCommand::EndSolo { streams_to: Some("lena".into()) }),
    );
    assert_eq!(
        fixture.state.stream(&"metrics".into()).expect("a stream").owner,
        Some("lena".into())
    );
    assert_eq!(
        fixture
            .try_execute(&person("max"), &crate::fixture::ask_query(None))
            .expect_err("he coordinates")
            .kind,
        RefusalKind::Forbidden
    );
    assert!(needs_review(&fixture), "earlier solo findings still need review");
    fixture.execute(&person("lena"), crate::fixture::ask_query(None));
    let later = fixture.answer_latest_query("lena");
    fixture.execute(&person("lena"), record("Seven of them are idle.", vec![later]));
    let second = fixture.state.findings.values().nth(1).expect("a second finding").clone();
    assert!(!needs_second_review(&fixture.state, &second));
}
