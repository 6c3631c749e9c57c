//! The trigger's mark on the overview's timeline and on the Timeline page.

use crate::fixture::{Fixture, START, names, person};
use crate::steps::investigated;
use evidence::time::Micros;
use ledger::id::{EvidenceId, FindingId, HypothesisId, Slug};
use ledger::model::command::{Command, NewTimelineEntry};
use ledger::model::event::{Attribute, Occurred, Precision};
use ledger::rules::steps::{Step, StepRole};
use ledger::timeline::{Axis, Lanes};
use ledger::view::timeline::{TimelineParams, WIDTH, draw_incident};
use ledger::view::timeline_list::{listed_items, timeline_strip, timeline_view};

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
    let slug = Slug("disk".to_owned());
    let (_, svg) = draw_incident(state, &items, (&slug, None), params, WIDTH).expect("a drawing");
    assert!(svg.contains(">Trigger: Release 4.2 went out</text>"), "{svg}");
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
    fixture.execute(&person("max"), Command::AddMoments { moments: vec![entry] });
    add_trigger(&mut fixture, "Release 4.2 went out (M-1)", None);
    assert_eq!(list_marks(&fixture), [(at, "Trigger: Release 4.2 went out".to_owned())]);
}

#[test]
fn the_mark_goes_with_a_retraction_or_a_ruling_out() {
    let at = Some(START.plus_secs(-49));
    let mut fixture = investigated();
    let retract = Command::RetractClaim {
        claim: add_trigger(&mut fixture, "Release 4.2 went out", at).into(),
        killed_by: vec![EvidenceId(2)],
        why: "It went to staging.".into(),
        believed: String::new(),
    };
    fixture.execute(&person("max"), retract);
    assert_eq!(list_marks(&fixture), []);

    let mut fixture = investigated();
    add_trigger(&mut fixture, "Release 4.2 went out", at);
    let against = fixture.record_finding("The disk is empty");
    let rule_out = Command::set_attribute(Some(H1.into()), Attribute::RuledOutBy, against);
    fixture.execute(&person("carla"), rule_out);
    assert_eq!(list_marks(&fixture), []);
}
