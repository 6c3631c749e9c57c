//! Predictions are sealed first and scored only with later evidence.

use crate::fixture::{Fixture, START, answer, ask_query, names, person, query};
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, HypothesisId, PredictionId};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    Command, EvidenceCommand, Expectation, HypothesisCommand, NewPrediction, NewRefuter,
    RetractionCommand,
};
use ledger::model::event::{Event, HypothesisEvent, Observed, PredictedQuery, Score};
use ledger::model::refusal::RefusalKind;
use ledger::rules::{HypothesisState, state_of};
use views::hypothesis::hypotheses_page;

const P1: PredictionId = PredictionId(1);

fn expecting(text: &str, hypothesis: Option<HypothesisId>) -> Expectation {
    Expectation { text: text.into(), hypothesis }
}

fn seal(text: &str, hypothesis: Option<HypothesisId>) -> Command {
    let concerns = Some(PredictedQuery { source: "prometheus".into(), query: query("leaders") });
    Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
        stream: "metrics".into(),
        expects: expecting(text, hypothesis),
        concerns,
        about: String::new(),
    }))
}

fn score(score: Score, evidence: Vec<EvidenceId>) -> Command {
    Command::Hypothesis(HypothesisCommand::ScorePrediction {
        prediction: P1,
        score,
        evidence,
        why: String::new(),
    })
}

/// A hypothesis that survived one attempt.
fn surviving(fixture: &mut Fixture) -> HypothesisId {
    let refuter = NewRefuter::Ask {
        observation: "Leadership moves away and the stall stays.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "The stall follows leadership.".into(),
            refuters: vec![refuter],
        }),
    );
    let hypothesis = *fixture.state.hypotheses.last_key_value().expect("a hypothesis").0;
    let question = *fixture.state.questions.last_key_value().expect("its question").0;
    let seen = fixture.run_query(Outcome::Value, "8");
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::LookFor {
            question,
            observed: Observed::No,
            evidence: vec![seen],
            text: String::new(),
        }),
    );
    hypothesis
}

fn state(fixture: &Fixture, hypothesis: HypothesisId) -> HypothesisState {
    state_of(
        &fixture.state,
        fixture.state.hypotheses.get(&hypothesis).expect("the hypothesis exists"),
    )
}

#[test]
fn one_command_seals_and_runs() {
    let mut fixture = Fixture::open();
    let Command::Evidence(EvidenceCommand::AskQuery { stream, source, query, policy, .. }) =
        ask_query(None)
    else {
        panic!("expected a query command")
    };
    let expects = Some(expecting("864 ± 5", None));
    let both = Command::Evidence(EvidenceCommand::AskQuery {
        stream,
        source,
        query,
        policy,
        question: None,
        rerun_of: None,
        control_of: None,
        expects,
    });
    let result = fixture.execute(&person("max"), both);
    assert_eq!(result.ids, [P1.into(), EvidenceId(1).into()], "the seal comes before the run");
    fixture.advance_secs(1);
    fixture.execute_system(&answer(EvidenceId(1), Outcome::Value, "864", fixture.now));
    fixture.execute(&person("max"), score(Score::Hit, vec![EvidenceId(1)]));
    let page = hypotheses_page(&fixture.state, &names(), &"carla".into()).predictions;
    assert_eq!((page.all.hits, page.all.misses), (1, 0));
    assert_eq!(page.by_stream.len(), 1);
}

#[test]
fn evidence_that_is_older_than_the_seal_is_refused_with_both_times() {
    let mut fixture = Fixture::open();
    let old = fixture.run_query(Outcome::Value, "864");
    fixture.advance_secs(60);
    fixture.execute(&person("max"), seal("864", None));
    fixture.advance_secs(60);
    let refusal = fixture
        .try_execute(&person("max"), &score(Score::Hit, vec![old]))
        .expect_err("the evidence predates the seal");
    assert_eq!(refusal.kind, RefusalKind::Invalid);
    let (executed, sealed) = (START.plus_secs(1), START.plus_secs(61));
    assert!(
        refusal.why.contains(&executed.day_time()) && refusal.why.contains(&sealed.day_time()),
        "{refusal}"
    );
}

#[test]
fn known_result_is_excluded_from_the_hit_rate() {
    let mut fixture = Fixture::open();
    let Command::Evidence(EvidenceCommand::AskQuery { stream, source, policy, .. }) =
        ask_query(None)
    else {
        panic!("expected a query command")
    };
    let asked = |expects| {
        Command::Evidence(EvidenceCommand::AskQuery {
            stream: stream.clone(),
            source: source.clone(),
            query: query("leaders"),
            policy: policy.clone(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects,
        })
    };
    fixture.execute(&person("max"), asked(None));
    fixture.advance_secs(1);
    fixture.execute_system(&answer(EvidenceId(1), Outcome::Value, "864", fixture.now));
    fixture.advance_secs(1);
    let result = fixture.execute(&person("max"), seal("864", None));
    assert!(result.hint.is_some_and(|hint| hint.contains("E-1")), "the hint names the earlier run");
    fixture.execute(&person("max"), asked(None));
    fixture.advance_secs(1);
    fixture.execute_system(&answer(EvidenceId(2), Outcome::Value, "864", fixture.now));
    fixture.execute(&person("max"), score(Score::Hit, vec![EvidenceId(2)]));
    let page = hypotheses_page(&fixture.state, &names(), &"carla".into()).predictions;
    assert_eq!((page.all.hits, page.all.misses), (0, 0));
    assert_eq!(page.rows[0].already_seen, Some((EvidenceId(1), Some(START.plus_secs(1)))));
}

#[test]
fn run_over_a_disjoint_window_does_not_reveal_the_result() {
    let mut fixture = Fixture::open();
    fixture.run_past_query("leaders", 9, None, Outcome::Value);
    let result = fixture.execute(&person("max"), seal("864", None));
    assert_eq!(result.hint, None);
}

#[test]
fn only_a_person_scores() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), seal("864", None));
    let shown = fixture.run_query(Outcome::Value, "864");
    let agent = Actor { nature: ActorKind::Agent, ..person("bot") };
    assert_eq!(
        fixture
            .try_execute(&agent, &score(Score::Hit, vec![shown]))
            .expect_err("agents do not judge")
            .kind,
        RefusalKind::Forbidden
    );
}

#[test]
fn undecidable_score_needs_a_reason() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), seal("864", None));
    assert!(fixture.try_execute(&person("max"), &score(Score::NotDecidable, Vec::new())).is_err());
    let why = "The exporter was down.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::ScorePrediction {
            prediction: P1,
            score: Score::NotDecidable,
            evidence: Vec::new(),
            why,
        }),
    );
    assert!(
        fixture.try_execute(&person("max"), &score(Score::Hit, Vec::new())).is_err(),
        "a hit requires evidence"
    );
}

#[test]
fn prediction_needs_a_subject() {
    let mut fixture = Fixture::open();
    let nothing = Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
        stream: "metrics".into(),
        expects: expecting("doWork on top", None),
        concerns: None,
        about: " ".into(),
    }));
    let refusal =
        fixture.try_execute(&person("max"), &nothing).expect_err("the subject is missing");
    assert!(refusal.todo.contains("dump"), "{}", refusal.todo);
}

#[test]
fn miss_contradicts_the_hypothesis_until_its_evidence_is_retracted() {
    let mut fixture = Fixture::open();
    let hypothesis = surviving(&mut fixture);
    assert_eq!(state(&fixture, hypothesis), HypothesisState::Surviving(1));
    fixture.execute(&person("max"), seal("864", Some(hypothesis)));
    let shown = fixture.run_query(Outcome::Value, "258");
    fixture.execute(&person("max"), score(Score::Miss, vec![shown]));
    assert_eq!(state(&fixture, hypothesis), HypothesisState::Contradicted);
    let refuting = fixture.run_query(Outcome::Value, "1");
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: shown.into(),
        reasons: vec![refuting.into()],
        why: "Another cluster.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(state(&fixture, hypothesis), HypothesisState::Surviving(1));
}

/// A seal can be compared with an external copy to verify the prediction.
#[test]
fn seal_depends_on_text_and_time() {
    let seal_after = |text: &str, secs: i64| {
        let mut fixture = Fixture::open();
        fixture.advance_secs(secs);
        fixture.execute(&person("max"), seal(text, None));
        match &fixture.entries.last().expect("an event").event {
            ledger::replay::apply::Content::Event(Event::Hypothesis(
                HypothesisEvent::PredictionSealed { seal, .. },
            )) => seal.clone(),
            other => panic!("{other:?}"),
        }
    };
    let first = seal_after("864", 0);
    assert_eq!(first.len(), 64);
    assert_eq!(first, seal_after("864", 0));
    assert_ne!(first, seal_after("865", 0));
    assert_ne!(first, seal_after("864", 1));
}
