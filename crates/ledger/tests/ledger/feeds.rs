//! Which queries feed the timeline, and where they resume.

use crate::fixture::{Fixture, START, answer, ask_query, person};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, TimelineEntryId};
use ledger::model::command::{
    Command, EvidenceCommand, NewTimelineEntry, RetractionCommand, SystemCommand, TimelineCommand,
};
use ledger::model::event::{Occurred, Precision, Provenance};
use views::timeline_feeds::feeds;

/// Minutes after noon.
fn at(mins: i64) -> Micros {
    START.plus_secs(60 * (mins - 60))
}

/// An entry imported from a result line. `whole` is false for a hand-picked line.
fn imported(evidence: EvidenceId, line: u32, mins: i64, whole: bool) -> NewTimelineEntry {
    let provenance = Provenance { whole, ..Provenance::default() };
    let occurred = Occurred::point(at(mins), Precision::Second);
    NewTimelineEntry {
        evidence: vec![(evidence, Some(line))],
        told: provenance,
        ..NewTimelineEntry::at(occurred, format!("Line {line}"))
    }
}

fn add(fixture: &mut Fixture, entries: Vec<NewTimelineEntry>) {
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
}

fn retract(fixture: &mut Fixture, entry: u32, by: EvidenceId) {
    let (claim, why) = (TimelineEntryId(entry).into(), "It was a test.".to_owned());
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim,
            reasons: vec![by.into()],
            why,
            believed: String::new(),
        }),
    );
}

#[test]
fn selective_import_creates_no_feed() {
    let mut fixture = Fixture::open();
    let evidence = fixture.run_query(Outcome::Value, "50");
    add(&mut fixture, vec![imported(evidence, 4, 10, false), imported(evidence, 9, 20, false)]);
    assert_eq!(feeds(&fixture.state), []);
}

#[test]
fn failed_query_does_not_advance_the_feed() {
    let mut fixture = Fixture::open();
    let evidence = fixture.run_query(Outcome::Value, "1");
    add(&mut fixture, vec![imported(evidence, 1, 10, true)]);
    fixture.execute(&person("max"), ask_query(Some(evidence)));
    let again = *fixture.state.evidence.last_key_value().expect("a query was submitted").0;
    fixture.advance_secs(1);
    fixture.execute_system(&answer(again, Outcome::CouldNotAsk, "", fixture.now));
    assert_eq!(feeds(&fixture.state)[0].evidence, evidence);
}

#[test]
fn partial_result_resumes_at_its_start() {
    let mut fixture = Fixture::open();
    let series = fixture.submit_query();
    let mut partial = answer(series, Outcome::Value, "1", fixture.now);
    if let SystemCommand::RecordAnswer { summary, .. } = &mut partial {
        summary.missing =
            vec!["not answered from 10 Sep 2026 12:30:00 to 13:00:00 UTC, 1 of 2 pieces".into()];
    }
    fixture.execute_system(&partial);
    add(&mut fixture, vec![imported(series, 1, 10, true)]);
    assert_eq!(feeds(&fixture.state)[0].from, at(0));
}

#[test]
fn metric_resumes_with_overlap_and_search_at_its_newest_entry() {
    let mut fixture = Fixture::open();
    let series = fixture.run_query(Outcome::Value, "1");
    let spec = QuerySpec::QueryString {
        index: "kafka-*".into(),
        text: "deployed".into(),
        time_field: "@timestamp".into(),
        size: 20,
    };
    let query = Query { ask: spec, window: Window { start: at(0), end: at(60) } };
    let command = Command::Evidence(EvidenceCommand::AskQuery {
        stream: "metrics".into(),
        source: "prometheus".into(),
        query,
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    });
    fixture.execute(&person("max"), command);
    let search = fixture.answer_latest_query("max");
    add(
        &mut fixture,
        vec![
            imported(series, 1, 10, true),
            imported(search, 1, 20, true),
            imported(search, 2, 30, true),
        ],
    );
    let from = |fixture: &Fixture| {
        feeds(&fixture.state).into_iter().map(|feed| (feed.first, feed.from)).collect::<Vec<_>>()
    };
    // Five minutes before 13:00, aligned to a sample.
    assert_eq!(from(&fixture), [(series, at(55)), (search, at(30))]);
    retract(&mut fixture, 3, series);
    assert_eq!(
        from(&fixture),
        [(series, at(55)), (search, at(30))],
        "retracted entries still count as imported"
    );
}

#[test]
fn feed_ends_when_all_its_entries_are_retracted() {
    let mut fixture = Fixture::open();
    let evidence = fixture.run_query(Outcome::Value, "1");
    add(&mut fixture, vec![imported(evidence, 1, 10, true)]);
    retract(&mut fixture, 1, evidence);
    assert_eq!(feeds(&fixture.state), []);
}
