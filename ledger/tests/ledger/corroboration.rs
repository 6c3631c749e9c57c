//! Counting the independent sources for and against a claim.

use crate::desk::{Desk, person, record};
use evidence::reading::Outcome;
use ledger::command::{Command, NewStream};
use ledger::event::Material;
use ledger::id::{EvidenceId, FindingId, StreamKey};
use ledger::rules::corroboration_of;

fn said(desk: &mut Desk, stream: &str) -> EvidenceId {
    let material = Material::Statement { who: "operations".into(), said_at: desk.now, first_hand: true };
    let command = Command::AddEvidence { stream: stream.into(), title: "What they saw".into(), material, raw: None, question: None };
    desk.must(&person("max"), command);
    *desk.state.evidence.last_key_value().expect("added").0
}

fn last_finding(desk: &Desk) -> FindingId {
    *desk.state.findings.last_key_value().expect("recorded").0
}

#[test]
fn two_runs_on_one_source_are_one_source() {
    let mut desk = Desk::open();
    let runs = vec![desk.answered(Outcome::Value, "1"), desk.answered(Outcome::Value, "2")];
    desk.must(&person("max"), record("It stalls.", runs));
    let found = corroboration_of(&desk.state, last_finding(&desk).into());
    assert_eq!((found.sources, found.streams), (1, vec![StreamKey::from("metrics")]));
}

#[test]
fn another_stream_that_asks_the_same_source_is_no_second_one() {
    let mut desk = Desk::open();
    let stream = NewStream { name: "Metrics again".into(), source: Some("prometheus".into()), owner: Some("max".into()) };
    desk.must(&person("max"), Command::OpenStream(stream));
    let first = desk.answered(Outcome::Value, "1");
    let again = Command::AskQuery {
        stream: "metrics-again".into(),
        source: "prometheus".into(),
        query: crate::desk::query("up"),
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    };
    desk.must(&person("max"), again);
    let second = desk.answered_by("max");
    desk.must(&person("max"), record("It stalls.", vec![first, second]));
    let found = corroboration_of(&desk.state, last_finding(&desk).into());
    assert_eq!((found.sources, found.streams.len()), (1, 2));
}

#[test]
fn a_finding_that_cites_a_finding_is_carried_by_what_carries_that() {
    let mut desk = Desk::open();
    let run = desk.answered(Outcome::Value, "1");
    desk.must(&person("max"), record("It stalls.", vec![run]));
    let below = last_finding(&desk);
    let heard = said(&mut desk, "war-room");
    desk.must(&person("max"), record(&format!("It waits for the lock, see {below}."), vec![heard]));
    let found = corroboration_of(&desk.state, last_finding(&desk).into());
    assert_eq!((found.sources, found.streams), (2, vec![StreamKey::from("metrics"), StreamKey::from("war-room")]));
}

#[test]
fn the_other_side_of_an_open_contradiction_speaks_against_it() {
    let mut desk = Desk::open();
    let run = desk.answered(Outcome::Value, "54 s");
    desk.must(&person("max"), record("The broker waits 54 s.", vec![run]));
    let finding = last_finding(&desk);
    let client = said(&mut desk, "war-room");
    desk.must(&person("carla"), Command::NoteContradiction { text: "9 min or 54 s?".into(), sides: vec![finding.into(), client.into()] });
    assert_eq!(corroboration_of(&desk.state, finding.into()).against, vec![StreamKey::from("war-room")]);
    let explain = Command::ExplainContradiction {
        contradiction: ledger::id::ContradictionId(1),
        text: format!("The client counts its retries: {client}."),
    };
    desk.must(&person("carla"), explain);
    assert!(corroboration_of(&desk.state, finding.into()).against.is_empty());
}

#[test]
fn what_fell_carries_nothing() {
    let mut desk = Desk::open();
    let [run, killer] = [desk.answered(Outcome::Value, "1"), desk.answered(Outcome::Value, "2")];
    let heard = said(&mut desk, "war-room");
    desk.must(&person("max"), record("It stalls.", vec![run, heard]));
    let finding = last_finding(&desk);
    let retract = Command::RetractClaim { claim: run.into(), killed_by: vec![killer], why: "Other host.".into(), believed: String::new() };
    desk.must(&person("max"), retract);
    assert_eq!(corroboration_of(&desk.state, finding.into()).streams, vec![StreamKey::from("war-room")]);
}
