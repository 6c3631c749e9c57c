//! Which queries feed the timeline, and where they resume.

use crate::desk::{Desk, THIRTEEN, answer, ask_query, person};
use evidence::query::{Ask, Query};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::command::{Command, NewMoment, SystemCommand};
use ledger::event::{Occurred, Precision, Told};
use ledger::id::{EvidenceId, MomentId};
use ledger::rules::feeds;

/// Minutes after noon.
fn at(mins: i64) -> Micros {
    THIRTEEN.plus_secs(60 * (mins - 60))
}

/// An entry imported from a result line. `whole` is false for a hand-picked line.
fn taken(evidence: EvidenceId, line: u32, mins: i64, whole: bool) -> NewMoment {
    let told = Told { whole, ..Told::default() };
    let occurred = Occurred::point(at(mins), Precision::Second);
    NewMoment { evidence: vec![(evidence, Some(line))], told, ..NewMoment::at(occurred, format!("Line {line}")) }
}

fn add(desk: &mut Desk, moments: Vec<NewMoment>) {
    desk.must(&person("max"), Command::AddMoments { moments });
}

fn retract(desk: &mut Desk, moment: u32, by: EvidenceId) {
    let (claim, why) = (MomentId(moment).into(), "It was a test.".to_owned());
    desk.must(&person("max"), Command::RetractClaim { claim, killed_by: vec![by], why, believed: String::new() });
}

#[test]
fn a_query_of_which_somebody_chose_entries_adds_none_by_itself() {
    let mut desk = Desk::open();
    let evidence = desk.answered(Outcome::Value, "50");
    add(&mut desk, vec![taken(evidence, 4, 10, false), taken(evidence, 9, 20, false)]);
    assert_eq!(feeds(&desk.state), []);
}

#[test]
fn what_could_not_be_asked_is_still_to_be_asked() {
    let mut desk = Desk::open();
    let evidence = desk.answered(Outcome::Value, "1");
    add(&mut desk, vec![taken(evidence, 1, 10, true)]);
    desk.must(&person("max"), ask_query(Some(evidence)));
    let again = *desk.state.evidence.last_key_value().expect("a query was asked").0;
    desk.wait_secs(1);
    desk.system(&answer(again, Outcome::CouldNotAsk, "", desk.now));
    assert_eq!(feeds(&desk.state)[0].evidence, evidence);
}

#[test]
fn a_series_of_which_a_part_is_missing_is_asked_again_from_where_it_began() {
    let mut desk = Desk::open();
    let series = desk.asked();
    let mut partial = answer(series, Outcome::Value, "1", desk.now);
    if let SystemCommand::RecordAnswer { summary, .. } = &mut partial {
        summary.missing = vec!["not answered from 10 Sep 2026 12:30:00 to 13:00:00 UTC, 1 of 2 pieces".into()];
    }
    desk.system(&partial);
    add(&mut desk, vec![taken(series, 1, 10, true)]);
    assert_eq!(feeds(&desk.state)[0].from, at(0));
}

#[test]
fn a_series_is_asked_again_from_before_its_newest_answer_ended_and_a_search_from_its_newest_entry() {
    let mut desk = Desk::open();
    let series = desk.answered(Outcome::Value, "1");
    let ask = Ask::QueryString { index: "kafka-*".into(), text: "deployed".into(), time_field: "@timestamp".into(), size: 20 };
    let query = Query { ask, window: Window { start: at(0), end: at(60) } };
    let command = Command::AskQuery {
        stream: "metrics".into(),
        source: "prometheus".into(),
        query,
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    };
    desk.must(&person("max"), command);
    let search = desk.answered_by("max");
    add(&mut desk, vec![taken(series, 1, 10, true), taken(search, 1, 20, true), taken(search, 2, 30, true)]);
    let from = |desk: &Desk| feeds(&desk.state).into_iter().map(|feed| (feed.first, feed.from)).collect::<Vec<_>>();
    // Five minutes before 13:00, aligned to a sample.
    assert_eq!(from(&desk), [(series, at(55)), (search, at(30))]);
    retract(&mut desk, 3, series);
    assert_eq!(from(&desk), [(series, at(55)), (search, at(30))], "what was retracted was brought all the same");
}

#[test]
fn a_query_feeds_nothing_once_all_that_it_brought_was_retracted() {
    let mut desk = Desk::open();
    let evidence = desk.answered(Outcome::Value, "1");
    add(&mut desk, vec![taken(evidence, 1, 10, true)]);
    retract(&mut desk, 1, evidence);
    assert_eq!(feeds(&desk.state), []);
}
