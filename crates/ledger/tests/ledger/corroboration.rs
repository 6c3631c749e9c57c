//! Counting the independent sources for and against a claim.

use crate::fixture::{Fixture, names, person, record};
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, FindingId, StreamKey};
use ledger::model::command::{
    Command, EvidenceCommand, HypothesisCommand, NewStream, RetractionCommand, TeamCommand,
};
use ledger::model::event::{Material, Profile};
use ledger::model::publication::Appendix;
use ledger::rules::corroboration_of;
use report::{NumberPoints, build_report, findings_file};

fn add_statement(fixture: &mut Fixture, stream: &str) -> EvidenceId {
    let material =
        Material::Statement { who: "operations".into(), said_at: fixture.now, first_hand: true };
    let command = Command::Evidence(EvidenceCommand::Add {
        stream: stream.into(),
        title: "What they saw".into(),
        material,
        raw: None,
        question: None,
    });
    fixture.execute(&person("max"), command);
    *fixture.state.evidence.last_key_value().expect("added").0
}

fn last_finding(fixture: &Fixture) -> FindingId {
    *fixture.state.findings.last_key_value().expect("recorded").0
}

#[test]
fn two_runs_on_one_source_are_one_source() {
    let mut fixture = Fixture::open();
    let runs = vec![fixture.run_query(Outcome::Value, "1"), fixture.run_query(Outcome::Value, "2")];
    fixture.execute(&person("max"), record("It stalls.", runs));
    let found = corroboration_of(&fixture.state, last_finding(&fixture).into());
    assert_eq!((found.sources, found.streams), (1, vec![StreamKey::from("metrics")]));
}

#[test]
fn streams_on_the_same_source_count_once() {
    let mut fixture = Fixture::open();
    let stream = NewStream {
        name: "Metrics again".into(),
        source: Some("prometheus".into()),
        owner: Some("max".into()),
    };
    fixture.execute(&person("max"), Command::Team(TeamCommand::OpenStream(stream)));
    let first = fixture.run_query(Outcome::Value, "1");
    let again = Command::Evidence(EvidenceCommand::AskQuery {
        stream: "metrics-again".into(),
        source: "prometheus".into(),
        query: crate::fixture::query("up"),
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    });
    fixture.execute(&person("max"), again);
    let second = fixture.answer_latest_query("max");
    fixture.execute(&person("max"), record("It stalls.", vec![first, second]));
    let found = corroboration_of(&fixture.state, last_finding(&fixture).into());
    assert_eq!((found.sources, found.streams.len()), (1, 2));
}

#[test]
fn support_is_transitive() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "1");
    fixture.execute(&person("max"), record("It stalls.", vec![run]));
    let cited = last_finding(&fixture);
    let statement = add_statement(&mut fixture, "war-room");
    fixture.execute(
        &person("max"),
        record(&format!("It waits for the lock, see {cited}."), vec![statement]),
    );
    let found = corroboration_of(&fixture.state, last_finding(&fixture).into());
    assert_eq!(
        (found.sources, found.streams),
        (2, vec![StreamKey::from("metrics"), StreamKey::from("war-room")])
    );
}

#[test]
fn open_contradiction_counts_against_a_claim() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.execute(&person("max"), record("The broker waits 54 s.", vec![run]));
    let finding = last_finding(&fixture);
    let client = add_statement(&mut fixture, "war-room");
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::NoteContradiction {
            text: "9 min or 54 s?".into(),
            sides: vec![finding.into(), client.into()],
        }),
    );
    assert_eq!(
        corroboration_of(&fixture.state, finding.into()).against,
        vec![StreamKey::from("war-room")]
    );
    let explain = Command::Hypothesis(HypothesisCommand::ExplainContradiction {
        contradiction: ledger::id::ContradictionId(1),
        text: format!("The client counts its retries: {client}."),
    });
    fixture.execute(&person("carla"), explain);
    assert!(corroboration_of(&fixture.state, finding.into()).against.is_empty());
}

#[test]
fn retracted_evidence_gives_no_support() {
    let mut fixture = Fixture::open();
    let [run, refuting] =
        [fixture.run_query(Outcome::Value, "1"), fixture.run_query(Outcome::Value, "2")];
    let statement = add_statement(&mut fixture, "war-room");
    fixture.execute(&person("max"), record("It stalls.", vec![run, statement]));
    let finding = last_finding(&fixture);
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: run.into(),
        reasons: vec![refuting.into()],
        why: "Other host.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(
        corroboration_of(&fixture.state, finding.into()).streams,
        vec![StreamKey::from("war-room")]
    );
}

#[test]
fn the_report_does_not_count_sources_that_may_disagree() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "1");
    let statement = add_statement(&mut fixture, "war-room");
    fixture.execute(&person("max"), record("The readings disagree.", vec![run, statement]));
    let file = findings_file(&fixture.state, &"metrics".into()).expect("the stream exists");
    assert!(format!("{file:?}").contains("Draws on 2 sources."));

    let numbers = NumberPoints::default();
    let report =
        build_report(&fixture.state, &names(), Profile::Internal, &[Appendix::Findings], &numbers)
            .expect("the incident is open");
    let texts: String = report.texts().map(|text| text.0.as_str()).collect();
    assert!(texts.contains("The readings disagree") && !texts.contains("2 sources"), "{texts}");
}
