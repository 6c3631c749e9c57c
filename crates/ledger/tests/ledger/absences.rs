//! A zero counts as verified only after the same query has found a known event.

use crate::fixture::{Fixture, names, person, record};
use evidence::reading::Outcome;
use ledger::id::EvidenceId;
use ledger::model::command::{Command, EvidenceCommand, HypothesisCommand, RetractionCommand};
use ledger::model::refusal::RefusalKind;
use ledger::rules::{Absence, HypothesisState, absence_of, absence_of_finding, state_of};
use report::{findings_file, lint};
use views::evidence::evidence_page;
use views::parts::ResultKind;

const ERRORS: &str = r#"increase(broker_errors_total{broker="A"}[5m])"#;

fn sign(fixture: &Fixture, id: EvidenceId) -> ResultKind {
    evidence_page(&fixture.state, &names(), &"max".into(), id)
        .expect("the evidence exists")
        .shown
        .sign
}

fn retract(fixture: &mut Fixture, claim: EvidenceId, refuting: EvidenceId) {
    let command = Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: vec![refuting.into()],
        why: "Another cluster's numbers.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), command);
}

#[test]
fn zero_without_a_control_is_unproven() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Unproven));
    assert_eq!(sign(&fixture, zero), ResultKind::UnprovenZero);
}

#[test]
fn successful_control_verifies_a_zero() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let control = fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Value);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Proven { control }));
    assert_eq!(sign(&fixture, zero), ResultKind::TrueZero);
}

#[test]
fn a_control_that_finds_nothing_fails() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let control = fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Zero);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::ControlFailed { control }));
    assert_eq!(sign(&fixture, zero), ResultKind::UnprovenZero);
}

#[test]
fn latest_control_overrides_an_earlier_one() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Value);
    let control = fixture.run_past_query(ERRORS, 10, Some(zero), Outcome::Zero);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::ControlFailed { control }));
}

#[test]
fn control_whose_query_failed_is_ignored() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::CouldNotAsk);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Unproven));
}

#[test]
fn retracted_control_is_ignored() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let control = fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Value);
    let refuting = fixture.run_past_query("up", 1, None, Outcome::Value);
    retract(&mut fixture, control, refuting);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Unproven));
}

#[test]
fn same_query_with_a_value_in_another_window_is_a_control() {
    let mut fixture = Fixture::open();
    let control = fixture.run_past_query(ERRORS, 9, None, Outcome::Value);
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Proven { control }));
    let nothing = fixture.run_past_query(ERRORS, 2, None, Outcome::NoData);
    assert_eq!(absence_of(&fixture.state, nothing), Some(Absence::Proven { control }));
}

#[test]
fn control_must_query_the_same_component() {
    let mut fixture = Fixture::open();
    let other = ERRORS.replace("\"A\"", "\"B\"");
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    fixture.run_past_query(&other, 9, None, Outcome::Value);
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::Unproven));
    let refusal =
        fixture.try_submit_past_query(&other, 9, Some(zero)).expect_err("the component differs");
    assert_eq!(refusal.kind, RefusalKind::Invalid);
    assert!(refusal.why.contains("component"), "{refusal}");
}

#[test]
fn control_must_use_another_window() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let refusal =
        fixture.try_submit_past_query(ERRORS, 1, Some(zero)).expect_err("it is the same window");
    assert!(refusal.todo.contains("known event"), "{}", refusal.todo);
}

#[test]
fn result_with_a_value_needs_no_control() {
    let mut fixture = Fixture::open();
    let value = fixture.run_past_query(ERRORS, 1, None, Outcome::Value);
    assert_eq!(absence_of(&fixture.state, value), None);
    assert!(fixture.try_submit_past_query(ERRORS, 9, Some(value)).is_err());
}

#[test]
fn waiver_needs_a_reason_and_is_overridden_by_a_control() {
    let mut fixture = Fixture::open();
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let excuse = |why: &str| {
        Command::Evidence(EvidenceCommand::ExcuseAbsence { evidence: zero, why: why.into() })
    };
    assert!(fixture.try_execute(&person("max"), &excuse(" ")).is_err(), "a reason is needed");
    fixture.execute(&person("max"), excuse("The counter was added yesterday and has never moved."));
    assert_eq!(absence_of(&fixture.state, zero), Some(Absence::NoKnownEvent));
    let control = fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Zero);
    assert_eq!(
        absence_of(&fixture.state, zero),
        Some(Absence::ControlFailed { control }),
        "a control overrides a waiver"
    );
    let refusal = fixture
        .try_execute(&person("max"), &excuse("Still none."))
        .expect_err("there is a known event");
    assert!(refusal.why.contains(&control.to_string()), "{refusal}");
}

#[test]
fn finding_reports_the_worst_absence_of_its_evidence() {
    let mut fixture = Fixture::open();
    let value = fixture.run_past_query("up", 1, None, Outcome::Value);
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    fixture.execute(
        &person("max"),
        record("Broker A has no errors while it is up.", vec![value, zero]),
    );
    let finding = fixture.state.findings.values().next().expect("a finding").clone();
    assert_eq!(absence_of_finding(&fixture.state, &finding), Some(Absence::Unproven));
    let control = fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Value);
    assert_eq!(absence_of_finding(&fixture.state, &finding), Some(Absence::Proven { control }));
}

#[test]
fn an_attempt_to_refute_counts_once_a_control_has_passed() {
    let mut fixture = Fixture::open();
    let refuter = ledger::model::command::NewRefuter::Ask {
        observation: "Broker A reports errors before the stall.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    let propose = Command::Hypothesis(HypothesisCommand::Propose {
        hunch: None,
        text: "Broker A fails without an error.".into(),
        refuters: vec![refuter],
    });
    fixture.execute(&person("max"), propose);
    let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
    let question = *fixture.state.questions.last_key_value().expect("the refuter's question").0;
    let looked = Command::Hypothesis(HypothesisCommand::LookFor {
        question,
        observed: ledger::model::event::Observed::No,
        evidence: vec![zero],
        text: String::new(),
    });
    let hint = fixture.execute(&person("max"), looked).hint;
    assert!(hint.is_some_and(|hint| hint.contains("does not count as an attempt yet")));
    let state = |fixture: &Fixture| {
        state_of(&fixture.state, fixture.state.hypotheses.values().next().expect("a hypothesis"))
    };
    assert_eq!(state(&fixture), HypothesisState::Inconclusive);
    fixture.run_past_query(ERRORS, 9, Some(zero), Outcome::Value);
    assert_eq!(state(&fixture), HypothesisState::Surviving(1));
}

#[test]
fn documents_say_what_the_other_query_found() {
    let cite_zero = |is_control: bool, outcome| {
        let mut fixture = Fixture::open();
        let zero = fixture.run_past_query(ERRORS, 1, None, Outcome::Zero);
        fixture.run_past_query(ERRORS, 9, is_control.then_some(zero), outcome);
        fixture.execute(&person("max"), record("There were no errors.", vec![zero]));
        let file = findings_file(&fixture.state, &"metrics".into()).expect("the stream exists");
        let points: Vec<String> = lint(&fixture.state).iter().map(report::Lint::message).collect();
        format!("{file:?} {points:?}")
    };
    let unplanned = cite_zero(false, Outcome::Value);
    assert!(unplanned.contains("the same query found data in another window (E-2)"), "{unplanned}");
    let empty = cite_zero(true, Outcome::Zero);
    assert_eq!(empty.matches("control query also found nothing (E-2)").count(), 2, "{empty}");
}
