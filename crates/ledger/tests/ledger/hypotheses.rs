//! Proposing, testing and refuting hypotheses.

use crate::fixture::{Fixture, answer, names, person};
use evidence::reading::Outcome;
use ledger::id::{AnyId, EvidenceId, HypothesisId, QuestionId};
use ledger::model::command::{
    Command, CommandResult, FindingCommand, HypothesisCommand, NewRefuter, NoteCommand,
    QuestionCommand, RetractionCommand,
};
use ledger::model::event::{Observed, Relation};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::rules::{HypothesisState, leading_hypothesis, state_of};
use report::{Lint, lint};
use views::chip::{ItemStatus, chip};
use views::hypothesis::{NextQuestionReason, hypotheses_page};
use views::hypothesis_board::{HypothesisStatus, hypothesis_summaries};

const H1: HypothesisId = HypothesisId(1);
const H2: HypothesisId = HypothesisId(2);
const Q1: QuestionId = QuestionId(1);

fn refuter(observation: &str) -> NewRefuter {
    NewRefuter::Ask {
        observation: observation.into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    }
}

fn propose(text: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::Propose {
        hunch: None,
        text: text.into(),
        refuters: vec![refuter("A block on a broker with no CPU pressure.")],
    })
}

fn test_refuter(question: QuestionId, observed: Observed, evidence: Vec<EvidenceId>) -> Command {
    Command::Hypothesis(HypothesisCommand::LookFor {
        question,
        observed,
        evidence,
        text: String::new(),
    })
}

/// Carla proposes H-1, whose refuter is Q-1 to the metrics stream.
fn proposed() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), propose("A co-located workload's CPU bursts are the cause."));
    fixture
}

fn state(fixture: &Fixture, id: HypothesisId) -> HypothesisState {
    state_of(&fixture.state, &fixture.state.hypotheses[&id])
}

fn expect_refusal(fixture: &mut Fixture, command: &Command) -> Refusal {
    fixture.try_execute(&person("max"), command).expect_err("it is refused")
}

fn ids(result: &CommandResult) -> Vec<String> {
    result.ids.iter().map(ToString::to_string).collect()
}

#[test]
fn a_hypothesis_without_a_refuter_is_refused() {
    let mut fixture = Fixture::open();
    let refusal = expect_refusal(
        &mut fixture,
        &Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "It is the disk.".into(),
            refuters: Vec::new(),
        }),
    );
    assert_eq!((refusal.kind, refusal.why.as_str()), (RefusalKind::Invalid, "no test is given"));
}

#[test]
fn each_refuter_becomes_an_open_question_of_its_stream_at_once() {
    let mut fixture = Fixture::open();
    let refuters = vec![
        refuter("A block without CPU pressure."),
        refuter("A peer without the workload stalls too."),
    ];
    let result = fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: "It is the CPU.".into(),
            refuters,
        }),
    );
    assert_eq!(ids(&result), ["H-1", "Q-1", "Q-2"]);
    let asked: Vec<(&str, Option<HypothesisId>)> = fixture
        .state
        .questions
        .values()
        .map(|question| (question.stream.0.as_str(), question.refutes))
        .collect();
    assert_eq!(asked, [("metrics", Some(H1)), ("metrics", Some(H1))]);
}

#[test]
fn an_open_question_can_be_a_refuter_of_one_hypothesis() {
    let mut fixture = Fixture::open();
    let command = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "Is it full?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
    let propose = |text: &str| {
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: text.into(),
            refuters: vec![NewRefuter::Asked(Q1)],
        })
    };
    let result = fixture.execute(&person("carla"), propose("The queue starves it."));
    assert_eq!(
        (ids(&result), fixture.state.questions[&Q1].refutes),
        (vec!["H-1".to_owned()], Some(H1))
    );
    assert_eq!(
        expect_refusal(&mut fixture, &propose("The threads starve it.")).why,
        "Q-1 is already a test of H-1"
    );
}

#[test]
fn a_hunch_has_no_state_and_keeps_its_id_when_it_gets_a_refuter() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch {
            text: "Something with the CPU.".into(),
        }),
    );
    let hunch = state(&fixture, H1);
    let refuters = vec![refuter("A block without CPU pressure.")];
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Propose {
            hunch: Some(H1),
            text: "The CPU bursts are the cause.".into(),
            refuters,
        }),
    );
    assert_eq!((hunch, state(&fixture, H1)), (HypothesisState::Hunch, HypothesisState::Untested));
    assert_eq!(fixture.state.hypotheses[&H1].text, "The CPU bursts are the cause.");
}

#[test]
fn hunch_cannot_be_demoted() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch {
            text: "Something with the CPU.".into(),
        }),
    );
    let refusal = expect_refusal(
        &mut fixture,
        &Command::Hypothesis(HypothesisCommand::Demote { hypothesis: H1, why: "No.".into() }),
    );
    assert_eq!(refusal.why, "H-1 has no test or finding yet");
}

#[test]
fn observed_refuter_refutes_the_hypothesis() {
    let mut fixture = proposed();
    let evidence = fixture.run_query(Outcome::Value, "0.21");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::Yes, vec![evidence]));
    assert_eq!(state(&fixture, H1), HypothesisState::Refuted);
}

#[test]
fn failed_query_cannot_refute() {
    let mut fixture = proposed();
    let failed = fixture.run_query(Outcome::CouldNotAsk, "");
    let refusal = expect_refusal(&mut fixture, &test_refuter(Q1, Observed::Yes, vec![failed]));
    assert_eq!(refusal.why, "all of the cited queries failed");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::CantTell, vec![failed]));
    assert_eq!(state(&fixture, H1), HypothesisState::Inconclusive);
}

#[test]
fn refuter_rejects_a_plain_answer() {
    let mut fixture = proposed();
    let evidence = vec![fixture.run_query(Outcome::Value, "0.21")];
    let refusal = expect_refusal(
        &mut fixture,
        &Command::Question(QuestionCommand::Answer { question: Q1, evidence, text: String::new() }),
    );
    assert_eq!(
        refusal.why,
        "the question is a test of H-1, so the answer must give the test's result"
    );
}

#[test]
fn finding_can_record_a_refuter_result() {
    let mut fixture = proposed();
    let evidence = vec![fixture.run_query(Outcome::Value, "0.21")];
    let finding = |observed| {
        Command::Finding(FindingCommand::Record {
            stream: "metrics".into(),
            text: "No CPU pressure for 90 minutes.".into(),
            evidence: evidence.clone(),
            question: Some(Q1),
            severity: None,
            observed,
        })
    };
    let hint = fixture.execute(&person("max"), finding(None)).hint;
    assert_eq!(
        hint.as_deref(),
        Some("The test stays open until you say whether this rules out H-1.")
    );
    fixture.execute(&person("max"), finding(Some(Observed::Yes)));
    assert_eq!(state(&fixture, H1), HypothesisState::Refuted);
}

#[test]
fn negative_test_with_values_counts_as_survived() {
    let mut fixture = proposed();
    for attempts in 1..=2 {
        let evidence = fixture.run_query(Outcome::Value, "0.9");
        fixture.execute(&person("max"), test_refuter(Q1, Observed::No, vec![evidence]));
        assert_eq!(state(&fixture, H1), HypothesisState::Surviving(attempts));
    }
}

#[test]
fn negative_test_without_values_is_inconclusive() {
    for outcome in [Outcome::Zero, Outcome::NoData, Outcome::CouldNotAsk] {
        let mut fixture = proposed();
        let evidence = fixture.run_query(outcome, "0");
        let result =
            fixture.execute(&person("max"), test_refuter(Q1, Observed::No, vec![evidence]));
        assert_eq!(state(&fixture, H1), HypothesisState::Inconclusive, "{outcome:?}");
        assert!(
            result.hint.is_some_and(|hint| hint.contains("does not count as an attempt yet")),
            "{outcome:?}"
        );
    }
}

#[test]
fn inconclusive_test_needs_a_reason_or_evidence() {
    let mut fixture = proposed();
    let bare = test_refuter(Q1, Observed::CantTell, Vec::new());
    assert_eq!(expect_refusal(&mut fixture, &bare).why, "neither evidence nor a reason was given");
    let text = "Retention does not reach back.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::LookFor {
            question: Q1,
            observed: Observed::CantTell,
            evidence: Vec::new(),
            text,
        }),
    );
    assert_eq!(state(&fixture, H1), HypothesisState::Inconclusive);
}

#[test]
fn retracting_evidence_undoes_a_refutation() {
    let mut fixture = proposed();
    let evidence = fixture.run_query(Outcome::Value, "0.21");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::Yes, vec![evidence]));
    let refuting = fixture.run_query(Outcome::Value, "7");
    let why = "The metric counts twice.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: evidence.into(),
            reasons: vec![refuting.into()],
            why,
            believed: String::new(),
        }),
    );
    assert_eq!(state(&fixture, H1), HypothesisState::Untested);
}

#[test]
fn refuter_test_requires_executed_evidence() {
    let mut fixture = proposed();
    let pending = fixture.submit_query();
    let later = fixture.now.plus_secs(60);
    fixture.execute_system(&answer(pending, Outcome::Value, "500", later));
    let refusal = expect_refusal(&mut fixture, &test_refuter(Q1, Observed::Yes, vec![pending]));
    assert!(refusal.why.contains("in the future"), "{}", refusal.why);
}

#[test]
fn ordinary_question_cannot_be_tested_as_a_refuter() {
    let mut fixture = Fixture::open();
    let command = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "Is it full?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
    let evidence = fixture.run_query(Outcome::Value, "1");
    assert_eq!(
        expect_refusal(&mut fixture, &test_refuter(Q1, Observed::Yes, vec![evidence])).why,
        "Q-1 is not a test of any hypothesis"
    );
}

#[test]
fn a_demoted_hypothesis_is_kept_as_a_trigger() {
    let mut fixture = proposed();
    let evidence = fixture.run_query(Outcome::Value, "0.21");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::Yes, vec![evidence]));
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Demote {
            hypothesis: H1,
            why: "It times the episodes.".into(),
        }),
    );
    assert_eq!(state(&fixture, H1), HypothesisState::Demoted);
}

fn cause(text: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::ProposeCause {
        hypothesis: H1,
        rival: H2,
        text: text.into(),
    })
}

#[test]
fn a_cause_needs_an_attempt_on_itself_and_on_its_rival() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("The reassignment alone blocks the broker."));
    assert_eq!(
        expect_refusal(&mut fixture, &cause("H-1.")).why,
        "no failed attempt to refute H-1 is on record"
    );
    let evidence = fixture.run_query(Outcome::Value, "0.9");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::No, vec![evidence]));
    assert_eq!(
        expect_refusal(&mut fixture, &cause("H-1.")).why,
        "no attempt to refute the rival H-2 is on record"
    );
    fixture.execute(&person("max"), test_refuter(QuestionId(2), Observed::Yes, vec![evidence]));
    assert_eq!(
        expect_refusal(&mut fixture, &cause("It is the CPU.")).why,
        "the paragraph does not cite H-1"
    );
    let result = fixture.execute(&person("carla"), cause("What stalls the broker is H-1."));
    assert_eq!(ids(&result), ["N-1"]);
}

#[test]
fn refuted_cause_is_reported_by_lint() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("The reassignment alone blocks the broker."));
    let evidence = fixture.run_query(Outcome::Value, "0.9");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::No, vec![evidence]));
    fixture.execute(&person("max"), test_refuter(QuestionId(2), Observed::Yes, vec![evidence]));
    fixture.execute(&person("carla"), cause("What stalls the broker is H-1."));
    assert!(!lint(&fixture.state).contains(&Lint::CauseRefuted(H1)));
    let later = fixture.run_query(Outcome::Value, "0.1");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::Yes, vec![later]));
    assert_eq!(state(&fixture, H1), HypothesisState::Refuted);
    assert!(lint(&fixture.state).contains(&Lint::CauseRefuted(H1)));
}

#[test]
fn retracting_its_evidence_flags_a_demotion() {
    let mut fixture = proposed();
    let reason = fixture.run_query(Outcome::Value, "2 episodes");
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Demote {
            hypothesis: H1,
            why: format!("It times the episodes ({reason})."),
        }),
    );
    let refuting = fixture.run_query(Outcome::Value, "0");
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: reason.into(),
        reasons: vec![refuting.into()],
        why: "Other broker.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(chip(&fixture.state, H1.into()).expect("H-1").standing, ItemStatus::CitesFallen);
}

#[test]
fn retracting_a_hypothesis_flags_citing_paragraphs() {
    let mut fixture = proposed();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph {
            text: "What stalls the broker is H-1.".into(),
        }),
    );
    let refuting = fixture.run_query(Outcome::Value, "7");
    let why = "The block has no CPU pressure.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: H1.into(),
            reasons: vec![refuting.into()],
            why,
            believed: String::new(),
        }),
    );
    let page = views::note::paragraph_page(
        &fixture.state,
        &names(),
        &"carla".into(),
        ledger::id::ParagraphId(1),
    )
    .expect("a page");
    assert_eq!(page.entry.marked.map(|marked| marked.falls[0].claim), Some(AnyId::from(H1)));
}

#[test]
fn a_relation_is_recorded_once_and_not_to_itself() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("The reassignment alone blocks the broker."));
    let relate = |other| {
        Command::Hypothesis(HypothesisCommand::Relate {
            hypothesis: H1,
            relation: Relation::RivalOf,
            other,
        })
    };
    fixture.execute(&person("max"), relate(H2));
    let seq = fixture.state.seq;
    fixture.execute(&person("max"), relate(H2));
    assert_eq!(
        (fixture.state.seq, expect_refusal(&mut fixture, &relate(H1)).why.as_str()),
        (seq, "a hypothesis cannot be related to itself")
    );
}

#[test]
fn next_question_defaults_to_the_oldest_untested_refuter() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("The reassignment alone blocks the broker."));
    let evidence = fixture.run_query(Outcome::Value, "0.9");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::No, vec![evidence]));
    let next =
        hypotheses_page(&fixture.state, &names(), &"carla".into()).next.expect("one is left");
    assert_eq!(
        (next.question, next.why),
        (QuestionId(2), NextQuestionReason::OldestRefuter { hypothesis: H2 })
    );
}

#[test]
fn next_question_separates_the_most_hypothesis_pairs() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("The reassignment alone blocks the broker."));
    fixture.execute(&person("carla"), propose("A wide fetch holds one lock."));
    let command = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "Does it last?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
    for (hypothesis, answer) in [(1, "no"), (2, "No "), (3, "yes")] {
        let hypothesis = HypothesisId(hypothesis);
        fixture.execute(
            &person("carla"),
            Command::Hypothesis(HypothesisCommand::ExpectAnswer {
                question: QuestionId(4),
                hypothesis,
                answer: answer.into(),
            }),
        );
    }
    let next = hypotheses_page(&fixture.state, &names(), &"carla".into()).next.expect("one splits");
    // Of the three pairs, 1-3 and 2-3 differ.
    assert_eq!(
        (next.question, next.why),
        (QuestionId(4), NextQuestionReason::Splits { pairs: 2, of: 3 })
    );
}

#[test]
fn the_unrefuted_hypothesis_with_the_most_passed_tests_leads() {
    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("A lock convoy."));
    let refuters = vec![refuter("Idle handlers."), refuter("No waiting threads.")];
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::AddRefuters { hypothesis: H2, refuters }),
    );
    assert_eq!(leading_hypothesis(&fixture.state), None);
    let evidence = fixture.run_query(Outcome::Value, "1");
    for (question, observed, leader) in [
        (2, Observed::No, H2),
        (1, Observed::No, H1),
        (3, Observed::No, H2),
        (4, Observed::Yes, H1),
    ] {
        fixture
            .execute(&person("max"), test_refuter(QuestionId(question), observed, vec![evidence]));
        assert_eq!(leading_hypothesis(&fixture.state).map(|found| found.id), Some(leader));
    }
}

#[test]
fn a_finding_without_a_verdict_leaves_the_test_open() {
    let mut fixture = proposed();
    let finding = Command::Finding(FindingCommand::Record {
        stream: "metrics".into(),
        text: "CPU is idle.".into(),
        evidence: vec![fixture.run_query(Outcome::Value, "1")],
        question: Some(Q1),
        severity: None,
        observed: None,
    });
    let result = fixture.execute(&person("max"), finding);
    assert_eq!(ids(&result), ["F-1"]);
    assert!(result.hint.expect("a hint").starts_with("The test stays open"));
    assert_eq!(fixture.state.questions[&Q1].answers, []);
}

#[test]
fn the_board_ranks_tested_hypotheses_above_untested_and_ruled_out_ones() {
    use HypothesisStatus::{Leading, RootCause, RuledOut, Untested};

    let mut fixture = proposed();
    fixture.execute(&person("carla"), propose("A lock convoy."));
    fixture.execute(&person("carla"), propose("Slow disks."));
    let evidence = fixture.run_query(Outcome::Value, "1");
    fixture.execute(&person("max"), test_refuter(Q1, Observed::Yes, vec![evidence]));
    fixture.execute(&person("max"), test_refuter(QuestionId(2), Observed::No, vec![evidence]));
    let ranking = |fixture: &Fixture| -> Vec<_> {
        hypothesis_summaries(&fixture.state)
            .iter()
            .map(|row| (row.id.0, row.status, row.passed))
            .collect()
    };
    assert_eq!(ranking(&fixture), [(2, Leading, 1), (3, Untested, 0), (1, RuledOut, 0)]);

    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::ProposeCause {
            hypothesis: H2,
            rival: H1,
            text: "It is H-2.".into(),
        }),
    );
    assert_eq!(ranking(&fixture)[0], (2, RootCause, 1));
}
