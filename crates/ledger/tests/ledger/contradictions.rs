//! A contradiction stays open until it is explained with evidence.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::{AnyId, ContradictionId, HypothesisId, QuestionId};
use ledger::model::command::{
    Command, HypothesisCommand, NewRefuter, QuestionCommand, RetractionCommand,
};
use ledger::rules::{HypothesisState, state_of};
use views::investigation::investigation_view;

const X1: ContradictionId = ContradictionId(1);

fn note(sides: Vec<AnyId>) -> Command {
    Command::Hypothesis(HypothesisCommand::NoteContradiction {
        text: "Clients wait minutes, the broker says 54 s.".into(),
        sides,
    })
}

fn explain(text: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::ExplainContradiction {
        contradiction: X1,
        text: text.into(),
    })
}

fn open_count(fixture: &Fixture) -> usize {
    investigation_view(&fixture.state, &names(), &"carla".into()).contradictions.len()
}

#[test]
fn contradiction_is_listed_until_explained() {
    let mut fixture = Fixture::open();
    let [client, broker] =
        [fixture.run_query(Outcome::Value, "9 min"), fixture.run_query(Outcome::Value, "54 s")];
    fixture.execute(&person("carla"), note(vec![client.into(), broker.into()]));
    assert_eq!(open_count(&fixture), 1);
    let refusal = fixture
        .try_execute(&person("carla"), &explain("They measure different things."))
        .expect_err("no evidence is cited");
    assert!(refusal.todo.contains("E-17"), "{}", refusal.todo);
    fixture.execute(
        &person("carla"),
        explain(&format!("The client counts all its retries: {client}.")),
    );
    assert_eq!(open_count(&fixture), 0);
}

#[test]
fn contradiction_needs_two_distinct_claims() {
    let mut fixture = Fixture::open();
    let reading = fixture.run_query(Outcome::Value, "9 min");
    let asked = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "How long do clients wait?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), asked);
    for sides in [
        vec![],
        vec![reading.into()],
        vec![reading.into(), reading.into()],
        vec![reading.into(), QuestionId(1).into()],
    ] {
        assert!(fixture.try_execute(&person("carla"), &note(sides.clone())).is_err(), "{sides:?}");
    }
}

#[test]
fn explanation_needs_no_citation_if_a_side_is_retracted() {
    let mut fixture = Fixture::open();
    let [client, broker] =
        [fixture.run_query(Outcome::Value, "9 min"), fixture.run_query(Outcome::Value, "54 s")];
    fixture.execute(&person("carla"), note(vec![client.into(), broker.into()]));
    let refuting = fixture.run_query(Outcome::Value, "1");
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: broker.into(),
        reasons: vec![refuting.into()],
        why: "Its clock had stopped.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    fixture.execute(&person("carla"), explain("The broker's reading was retracted."));
    assert_eq!(open_count(&fixture), 0);
}

#[test]
fn open_contradiction_marks_a_hypothesis_contradicted() {
    let mut fixture = Fixture::open();
    let refuter = NewRefuter::Ask {
        observation: "A peer without it stalls too.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "The disk is slow.".into(),
            refuters: vec![refuter],
        }),
    );
    let hypothesis = HypothesisId(1);
    let state = |fixture: &Fixture| {
        state_of(&fixture.state, fixture.state.hypotheses.get(&hypothesis).expect("H-1"))
    };
    let reading = fixture.run_query(Outcome::Value, "2 ms");
    fixture.execute(&person("carla"), note(vec![hypothesis.into(), reading.into()]));
    assert_eq!(state(&fixture), HypothesisState::Contradicted);
    fixture.execute(&person("carla"), explain(&format!("{reading} is the mean over a day.")));
    assert_eq!(state(&fixture), HypothesisState::Untested);
}

#[test]
fn retracting_its_evidence_flags_an_explanation() {
    let mut fixture = Fixture::open();
    let [client, broker] =
        [fixture.run_query(Outcome::Value, "9 min"), fixture.run_query(Outcome::Value, "54 s")];
    fixture.execute(&person("carla"), note(vec![client.into(), broker.into()]));
    let support = fixture.run_query(Outcome::Value, "10 retries");
    fixture
        .execute(&person("carla"), explain(&format!("The client counts its retries: {support}.")));
    let refuting = fixture.run_query(Outcome::Value, "1");
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: support.into(),
        reasons: vec![refuting.into()],
        why: "Another client.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    let page =
        views::contradiction::contradiction_page(&fixture.state, &names(), &"carla".into(), X1)
            .expect("X-1");
    assert!(page.row.marked.is_some());
}
