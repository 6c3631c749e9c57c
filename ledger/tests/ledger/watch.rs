//! The watch, a periodically repeated query.

use crate::desk::{Desk, answer, names, person};
use evidence::reading::Outcome;
use ledger::command::{Command, SystemCommand, WatchCommand};
use ledger::event::Event;
use ledger::id::EvidenceId;
use ledger::view::header::header;

fn pin(evidence: EvidenceId, every_secs: u32) -> Command {
    Command::Watch(WatchCommand::Pin { evidence, every_secs })
}

fn reading(desk: &Desk, evidence: EvidenceId, text: &str) -> SystemCommand {
    match answer(evidence, Outcome::Value, text, desk.now) {
        SystemCommand::RecordAnswer { summary, executed_at, .. } => SystemCommand::ReadWatch { evidence, executed_at, summary },
        other => panic!("{other:?}"),
    }
}

#[test]
fn readings_belong_to_the_record_they_repeat_and_mint_no_id() {
    let mut desk = Desk::open();
    let run = desk.answered(Outcome::Value, "54 s");
    desk.must(&person("max"), pin(run, 60));
    let before = desk.state.evidence.len();
    for text in ["60", "61"] {
        desk.wait_secs(60);
        assert_eq!(desk.system(&reading(&desk, run, text)).len(), 1);
    }
    assert_eq!(desk.state.evidence.len(), before);
    let watch = header(&desk.state, &names(), &"carla".into()).expect("open").watch.expect("watched");
    let last = watch.last.expect("it was read");
    assert_eq!((watch.evidence, last.headline.text.as_str(), last.executed_at), (run, "61", desk.now));
    assert!(watch.may_end, "whoever coordinates may end it");
}

#[test]
fn a_reading_of_what_is_not_watched_any_more_comes_to_nothing() {
    let mut desk = Desk::open();
    let run = desk.answered(Outcome::Value, "54 s");
    desk.must(&person("max"), pin(run, 60));
    desk.must(&person("carla"), Command::Watch(WatchCommand::End { why: String::new() }));
    assert_eq!(desk.system(&reading(&desk, run, "60")), Vec::<Event>::new());
    assert!(desk.state.watch.is_none());
}

#[test]
fn only_an_answered_run_is_watched_and_not_more_often_than_a_source_bears() {
    let mut desk = Desk::open();
    let waits = desk.asked();
    assert!(desk.act(&person("max"), &pin(waits, 60)).is_err());
    let run = desk.answered(Outcome::Value, "54 s");
    for every in [0, 14, 3_601] {
        assert!(desk.act(&person("max"), &pin(run, every)).is_err(), "{every} s");
    }
}
