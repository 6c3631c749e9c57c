//! Whose Recovery entry confirms the recovery of an alert that cleared without its metric.

use crate::fixture::{Fixture, by_link, person};
use ledger::id::TimelineEntryId;
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{Command, NewTimelineEntry, TimelineCommand};
use ledger::model::event::{EntryType, Occurred, Precision, Role, TimelineEntryKind};
use ledger::rules::episodes::{AlertRule, Doubt, Episode, History, RuleQuery, RuleStatus};

const RULE: TimelineEntryId = TimelineEntryId(1);
const RECOVERY: TimelineEntryId = TimelineEntryId(2);

/// The alert fired for ten minutes, and its metric is unchanged.
pub fn open_unconfirmed() -> Fixture {
    let mut fixture = Fixture::open();
    let began = fixture.now;
    fixture.advance_secs(600);
    let fired = Occurred { until: Some(fixture.now), ..Occurred::point(began, Precision::Second) };
    let alert = NewTimelineEntry {
        kind: TimelineEntryKind::Alert,
        ..NewTimelineEntry::at(fired, "DiskFull")
    };
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![alert] }),
    );

    let (mut rule, mut history) = (AlertRule::default(), History::default());
    (rule.alerts, rule.is_surveyed, rule.query) = (vec![RULE], true, Some(RuleQuery::default()));
    let mut episode = Episode::new(began, None);
    episode.alert_ended = Some(fixture.now);
    (history.episodes, history.through) = (vec![episode], Some(fixture.now));
    (history.status, history.doubt) = (RuleStatus::Unconfirmed, Some(Doubt::Unchanged));
    fixture.append(&"carla".into(), &[rule.to_event(RULE), history.to_event(RULE)]);
    fixture.advance_secs(60);
    fixture
}

fn add_entry(fixture: &mut Fixture, author: &Actor) {
    let entry = NewTimelineEntry::at(Occurred::point(fixture.now, Precision::Second), "It works");
    fixture.execute(author, Command::Timeline(TimelineCommand::Add { moments: vec![entry] }));
}

fn set_type(fixture: &mut Fixture, actor: &Actor, entry_type: EntryType) {
    let command = TimelineCommand::SetType { moment: RECOVERY, entry_type: Some(entry_type) };
    fixture.execute(actor, Command::Timeline(command));
    assert_eq!(fixture.state.entry_type(RECOVERY), Some(entry_type));
}

fn find_status(fixture: &Fixture) -> RuleStatus {
    fixture.state.list_lanes().rules[0].status
}

fn as_agent(actor: Actor) -> Actor {
    Actor { nature: ActorKind::Agent, ..actor }
}

#[test]
fn anyone_may_record_a_recovery_but_only_a_person_confirms_one() {
    for (author, expected) in [
        (person("max"), RuleStatus::Clear),
        (by_link("guest", Role::Investigator), RuleStatus::Clear),
        (as_agent(by_link("agent", Role::Coordinator)), RuleStatus::Unconfirmed),
        (as_agent(person("robot")), RuleStatus::Unconfirmed),
    ] {
        let mut fixture = open_unconfirmed();
        add_entry(&mut fixture, &author);
        set_type(&mut fixture, &author, EntryType::Recovery);
        assert_eq!(find_status(&fixture), expected, "{:?}", author.id);
    }
}

#[test]
fn the_word_is_that_of_whoever_last_chose_the_type() {
    let mut fixture = open_unconfirmed();
    add_entry(&mut fixture, &person("carla"));
    set_type(&mut fixture, &as_agent(by_link("agent", Role::Coordinator)), EntryType::Recovery);
    assert_eq!(find_status(&fixture), RuleStatus::Unconfirmed);

    set_type(&mut fixture, &person("carla"), EntryType::Mitigation);
    set_type(&mut fixture, &person("carla"), EntryType::Recovery);
    assert_eq!(find_status(&fixture), RuleStatus::Clear);
}
