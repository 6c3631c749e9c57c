//! The watch, a periodically repeated query.

use crate::fixture::{Fixture, answer, names, person};
use evidence::reading::Outcome;
use ledger::id::EvidenceId;
use ledger::model::command::{Command, EvidenceCommand, SystemCommand, WatchCommand};
use ledger::model::event::Event;
use views::header::header;

fn pin(evidence: EvidenceId, every_secs: u32) -> Command {
    Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { evidence, every_secs }))
}

fn reading(fixture: &Fixture, evidence: EvidenceId, text: &str) -> SystemCommand {
    match answer(evidence, Outcome::Value, text, fixture.now) {
        SystemCommand::RecordAnswer { summary, executed_at, .. } => {
            SystemCommand::ReadWatch { evidence, executed_at, summary }
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn readings_allocate_no_evidence_id() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.execute(&person("max"), pin(run, 60));
    let before = fixture.state.evidence.len();
    for text in ["60", "61"] {
        fixture.advance_secs(60);
        assert_eq!(fixture.execute_system(&reading(&fixture, run, text)).len(), 1);
    }
    assert_eq!(fixture.state.evidence.len(), before);
    let watch =
        header(&fixture.state, &names(), &"carla".into()).expect("open").watch.expect("watched");
    let last = watch.last.expect("it was read");
    assert_eq!(
        (watch.evidence, last.headline.text.as_str(), last.executed_at),
        (run, "61", fixture.now)
    );
    assert!(watch.may_end, "the coordinator may end it");
}

#[test]
fn reading_after_the_watch_ended_is_ignored() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.execute(&person("max"), pin(run, 60));
    fixture.execute(
        &person("carla"),
        Command::Evidence(EvidenceCommand::Watch(WatchCommand::End { why: String::new() })),
    );
    assert_eq!(fixture.execute_system(&reading(&fixture, run, "60")), Vec::<Event>::new());
    assert!(fixture.state.watch.is_none());
}

#[test]
fn watch_requires_a_result_and_a_valid_interval() {
    let mut fixture = Fixture::open();
    let pending = fixture.submit_query();
    assert!(fixture.try_execute(&person("max"), &pin(pending, 60)).is_err());
    let run = fixture.run_query(Outcome::Value, "54 s");
    for every in [0, 14, 3_601] {
        assert!(fixture.try_execute(&person("max"), &pin(run, every)).is_err(), "{every} s");
    }
}
