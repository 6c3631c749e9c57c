//! Who may set an alert rule aside, and how the activity log shows the records of a rule.

use crate::fixture::{Fixture, by_link, names, person};
use ledger::access::authorization::{Act, may};
use ledger::id::TimelineEntryId;
use ledger::model::actor::ActorKind;
use ledger::model::command::{AlertCommand, Command, NewTimelineEntry, TimelineCommand};
use ledger::model::event::{Event, Occurred, Precision, Role, TimelineEntryKind};
use ledger::model::refusal::RefusalKind;
use ledger::replay::apply::{Content, Entry};
use ledger::rules::episodes::{AlertRule, History, SetAside};
use ledger::subjects::alert::AlertEvent;
use views::changes::changes;

const RULE: TimelineEntryId = TimelineEntryId(1);

fn open_with_alert() -> Fixture {
    let mut fixture = Fixture::open();
    let occurred = Occurred { open: true, ..Occurred::point(fixture.now, Precision::Minute) };
    let alert = NewTimelineEntry {
        kind: TimelineEntryKind::Alert,
        ..NewTimelineEntry::at(occurred, "DiskFull")
    };
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![alert] }),
    );
    fixture
}

#[test]
fn only_a_person_sets_a_rule_aside_or_restores_it() {
    let mut fixture = open_with_alert();
    let mut agent = by_link("agent", Role::Coordinator);
    agent.nature = ActorKind::Agent;
    for (choice, is_clear) in [(SetAside::Rule, true), (SetAside::Episodes(Vec::new()), false)] {
        let command =
            || Command::Alert(AlertCommand::SetAside { rule: RULE, choice: choice.clone() });
        let refusal = fixture.try_execute(&agent, &command()).unwrap_err();
        assert_eq!(refusal.kind, RefusalKind::Forbidden);
        fixture.execute(&person("max"), command());
        assert_eq!(fixture.state.list_lanes().are_clear(), is_clear);
    }
}

#[test]
fn the_activity_log_shows_what_a_person_chose_but_not_what_was_read() {
    let Fixture { state, now, .. } = open_with_alert();
    let actor = person("max").id;
    let describe = |event: Event| {
        let entry = Entry {
            seq: 1,
            at: now,
            wall: now,
            actor: actor.clone(),
            kind: String::new(),
            event: Content::Event(event),
        };
        let row = changes(&state, &[entry], &state, &names(), &actor).rows.pop()?;
        Some(format!("{}: {}", row.did, row.text.0))
    };
    assert_eq!(describe(AlertRule::default().to_event(RULE)), None);
    assert_eq!(describe(History::default().to_event(RULE)), None);
    for (value, expected) in [
        ("rule", "set aside: The whole alert rule is unrelated."),
        ("2026-09-10T13:00:00Z", "set aside: Unrelated episodes: 10 Sep 13:00 UTC."),
        ("", "restored: All episodes of the alert rule count again."),
    ] {
        let event = AlertEvent::SetAside { entry: RULE, choice: SetAside::parse(value) }.into();
        assert_eq!(describe(event).as_deref(), Some(expected));
    }
}

#[test]
fn only_a_person_sets_a_level() {
    let fixture = Fixture::open();
    let mut agent = by_link("agent", Role::Coordinator);
    agent.nature = ActorKind::Agent;
    assert_eq!(
        may(&fixture.state, &agent, Act::SetLevel).unwrap_err().kind,
        RefusalKind::Forbidden
    );
    assert!(may(&fixture.state, &person("max"), Act::SetLevel).is_ok());
}
