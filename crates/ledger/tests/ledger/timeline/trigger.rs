//! The trigger's mark on the overview's timeline and on the Timeline page.

use crate::fixture::{Fixture, START, names, person};
use crate::steps::investigated;
use evidence::time::Micros;
use ledger::id::{ActionId, AnyId, EvidenceId, FindingId, HypothesisId, TimelineEntryId};
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, NewTimelineEntry,
    RetractionCommand, TimelineCommand,
};
use ledger::model::event::{EntryType, Milestone, Occurred, Precision, TimelineEntryKind};
use ledger::rules::steps::{Step, StepRole};
use views::time_axis::draw_file;
use views::timeline::{TimelineParams, choose_window};
use views::timeline_items::{Axis, Lanes};
use views::timeline_list::{EntryRow, listed_items, timeline_strip, timeline_view};

const H1: HypothesisId = HypothesisId(1);

fn add_trigger(fixture: &mut Fixture, text: &str, at: Option<Micros>) -> FindingId {
    let finding = fixture.record_finding(text);
    let step = Step::new(StepRole::Trigger, at, Some(finding), "");
    fixture.execute(&person("max"), Command::add_step(H1, step));
    finding
}

/// The labels of the overview's timeline that mention the release, with their times.
fn list_marks(fixture: &Fixture) -> Vec<(Micros, String)> {
    let strip = timeline_strip(&fixture.state).into_iter();
    let marks = strip.filter(|entry| entry.label.contains("4.2"));
    marks.map(|entry| (entry.occurred.at, entry.label)).collect()
}

#[test]
fn a_trigger_with_a_time_is_marked_and_listed_once() {
    let mut fixture = investigated();
    let at = START.plus_secs(-49);
    add_trigger(&mut fixture, "Release 4.2 went out", Some(at));
    assert_eq!(list_marks(&fixture), [(at, "Trigger: Release 4.2 went out".to_owned())]);

    let state = &fixture.state;
    let params = TimelineParams::default();
    let items = listed_items(state, &names(), Lanes::Kind, Axis::Occurred);
    let window = choose_window(state, &items, params, None).expect("a window");
    let svg = draw_file(state, &items, window, Axis::Occurred, 1_000.0);
    assert!(svg.contains(">Trigger: Release 4.2 went out</tspan>"), "{svg}");
    let view = timeline_view(state, &names(), &items, params, 40);
    assert_eq!(view.entries.iter().filter(|entry| entry.text.0.contains("4.2")).count(), 1);
    assert_eq!(view.total, view.entries.len());
}

#[test]
fn a_trigger_without_a_time_has_no_mark() {
    let mut fixture = investigated();
    add_trigger(&mut fixture, "Release 4.2 went out", None);
    assert_eq!(list_marks(&fixture), []);
}

#[test]
fn a_trigger_takes_the_time_and_the_place_of_the_entry_that_it_cites() {
    let mut fixture = investigated();
    let at = START.plus_secs(-300);
    let entry = NewTimelineEntry::at(Occurred::point(at, Precision::Second), "Deploy of 4.2");
    fixture
        .execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: vec![entry] }));
    add_trigger(&mut fixture, "Release 4.2 went out (M-1)", None);
    assert_eq!(list_marks(&fixture), [(at, "Trigger: Release 4.2 went out".to_owned())]);
}

#[test]
fn the_mark_goes_with_a_retraction_or_a_ruling_out() {
    let at = Some(START.plus_secs(-49));
    let mut fixture = investigated();
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: add_trigger(&mut fixture, "Release 4.2 went out", at).into(),
        reasons: vec![EvidenceId(2).into()],
        why: "It went to staging.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(list_marks(&fixture), []);

    let mut fixture = investigated();
    add_trigger(&mut fixture, "Release 4.2 went out", at);
    let against = fixture.record_finding("The disk is empty");
    let rule_out =
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::RuleOut(against)));
    fixture.execute(&person("carla"), rule_out);
    assert_eq!(list_marks(&fixture), []);
}

const M1: AnyId = AnyId::MomentId(TimelineEntryId(1));

fn add_change(fixture: &mut Fixture, secs: i64, text: &str, milestone: Option<Milestone>) {
    let occurred = Occurred::point(START.plus_secs(secs), Precision::Second);
    let entry = NewTimelineEntry::at(occurred, text);
    let entry = NewTimelineEntry { kind: TimelineEntryKind::Change, milestone, ..entry };
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![entry] }),
    );
}

/// The rows of the Timeline page that mention the release.
fn list_rows(fixture: &Fixture, axis: Axis) -> Vec<EntryRow> {
    let items = listed_items(&fixture.state, &names(), Lanes::Kind, axis);
    let params = TimelineParams { axis, ..TimelineParams::default() };
    let mut rows = timeline_view(&fixture.state, &names(), &items, params, 40).entries;
    rows.retain(|row| row.text.0.contains("4.2"));
    rows
}

/// The lanes of the marks on the Timeline page that mention the release.
fn list_lanes(fixture: &Fixture) -> Vec<String> {
    let items = listed_items(&fixture.state, &names(), Lanes::Kind, Axis::Occurred).into_iter();
    items.filter(|item| item.text.contains("4.2")).map(|item| item.lane).collect()
}

#[test]
fn a_trigger_and_its_entry_share_one_row_and_one_mark() {
    // The entry is in the same second, or has the seconds that the step leaves out.
    for (secs, text) in [(-300, "We shipped 4.2"), (-287, "Deploy of checkout 4.2")] {
        let mut fixture = investigated();
        add_change(&mut fixture, secs, text, Some(Milestone::Onset));
        let finding =
            add_trigger(&mut fixture, "checkout 4.2 went out", Some(START.plus_secs(-300)));
        assert_eq!(list_lanes(&fixture), ["Trigger"]);
        assert_eq!(list_marks(&fixture).len(), 1);
        let rows = list_rows(&fixture, Axis::Occurred);
        let [row] = rows.as_slice() else { panic!("{rows:?}") };
        assert_eq!(row.text.0, format!("Trigger: {text}"));
        assert_eq!((row.id, &row.evidence), (Some(M1), &vec![finding.into()]));
    }
}

#[test]
fn another_change_near_the_trigger_keeps_its_row() {
    for (secs, text, entry_type) in [
        (-287, "Deploy of search 4.2", "change"),
        (-240, "Deploy of checkout 4.2", "change"),
        (-260, "Rolled back checkout 4.2", "mitigation"),
        (-287, "Errors in checkout 4.2", "impact"),
    ] {
        let mut fixture = investigated();
        add_change(&mut fixture, secs, text, None);
        let set_type = Command::Timeline(TimelineCommand::SetType {
            moment: TimelineEntryId(1),
            entry_type: EntryType::parse(entry_type),
        });
        fixture.execute(&person("carla"), set_type);
        add_trigger(&mut fixture, "checkout 4.2 went out", Some(START.plus_secs(-300)));
        let rows = list_rows(&fixture, Axis::Occurred);
        let texts: Vec<&str> = rows.iter().map(|row| row.text.0.as_str()).collect();
        assert_eq!(texts, [text, "Trigger: checkout 4.2 went out"]);
    }
}

#[test]
fn an_action_names_the_entry_that_repeats_it_and_takes_its_milestone() {
    let mut fixture = investigated();
    add_change(&mut fixture, -60, "We rolled back checkout 4.2", Some(Milestone::Mitigated));
    let done = ActionCommand::Done {
        action: None,
        text: "Roll back checkout 4.2".to_owned(),
        by: String::new(),
        at: START.plus_secs(-60),
        how: String::new(),
    };
    fixture.execute(&person("carla"), Command::Action(done));
    assert_eq!(list_lanes(&fixture), ["Mitigation"]);
    let rows = list_rows(&fixture, Axis::Occurred);
    let [row] = rows.as_slice() else { panic!("{rows:?}") };
    assert_eq!((row.id, &row.evidence), (Some(ActionId(1).into()), &vec![M1]));
    assert_eq!(row.milestones, [Milestone::Mitigated]);
    assert_eq!(list_rows(&fixture, Axis::Recorded).len(), 2);
}
