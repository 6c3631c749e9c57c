//! Support for a hypothesis that was ruled out, superseded or retracted, and reopening it.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::{AnyId, ContradictionId, FindingId, HypothesisId, QuestionId};
use ledger::model::command::{
    Command, CommandResult, HypothesisChange, HypothesisCommand, NewRefuter, RetractionCommand,
};
use ledger::model::event::Observed;
use ledger::model::refusal::RefusalKind;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{
    HypothesisState, find_reopening, list_support_conflicts, ruled_out_at, state_of,
};
use views::claim_context::ClaimContext;
use views::finding_uses::list_uses;
use views::inbox::list_messages;
use views::work::list_work;

const H1: HypothesisId = HypothesisId(1);
const H2: HypothesisId = HypothesisId(2);
const Q1: QuestionId = QuestionId(1);

/// H-1 and H-2, with the tests.
fn proposed() -> Fixture {
    let mut fixture = Fixture::open();
    for text in ["The deploy broke it.", "The disks are slow."] {
        let test = NewRefuter::Ask {
            observation: "It happens without it.".into(),
            stream: "metrics".into(),
            component: None,
            window: None,
        };
        let command = Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: text.into(),
            refuters: vec![test],
        });
        fixture.execute(&person("carla"), command);
    }
    fixture
}

fn fail_test(fixture: &mut Fixture) {
    let evidence = vec![fixture.run_query(Outcome::Value, "1")];
    let text = "It still consumes.".to_owned();
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question: Q1,
        observed: Observed::Yes,
        evidence,
        text,
    });
    fixture.execute(&person("max"), command);
}

fn change(fixture: &mut Fixture, who: &str, command: HypothesisChange) -> CommandResult {
    fixture.execute(&person(who), Command::Hypothesis(HypothesisCommand::Change(H1, command)))
}

fn rule_out(fixture: &mut Fixture, who: &str) -> FindingId {
    let finding = fixture.record_finding("It began before the deploy.");
    change(fixture, who, HypothesisChange::RuleOut(finding));
    finding
}

fn add_step(fixture: &mut Fixture, who: &str, role: StepRole) -> CommandResult {
    let finding = fixture.record_finding("The new version throws.");
    fixture.execute(&person(who), Command::add_step(H1, Step::new(role, None, Some(finding), "")))
}

fn conflicts(fixture: &Fixture) -> Vec<String> {
    let mut described = Vec::new();
    for conflict in list_support_conflicts(&fixture.state) {
        described.push(conflict.describe());
    }
    described
}

fn status(fixture: &Fixture, id: HypothesisId) -> HypothesisState {
    state_of(&fixture.state, &fixture.state.hypotheses[&id])
}

#[test]
fn a_trigger_and_a_cause_contradict_a_failed_test_until_it_is_reopened() {
    let mut fixture = proposed();
    fail_test(&mut fixture);
    let stamp = ruled_out_at(&fixture.state, &fixture.state.hypotheses[&H1]).expect("ruled out");
    assert_eq!((stamp.seq, stamp.by.0.as_str()), (fixture.state.seq, "max"));

    let hint = add_step(&mut fixture, "lena", StepRole::Trigger).hint;
    assert!(hint.is_some_and(|hint| hint.contains("H-1 was ruled out")));
    add_step(&mut fixture, "lena", StepRole::Cause);
    add_step(&mut fixture, "lena", StepRole::Impact);
    assert_eq!(conflicts(&fixture), ["F-1 and F-2 support H-1, which was ruled out"]);
    assert_eq!(
        list_uses(&fixture.state, FindingId(2)),
        ["Cause in “The deploy broke it” (ruled out)"]
    );
    let context = ClaimContext::new(&fixture.state, &names());
    let sides = context.conflicts[0].sides.iter();
    assert_eq!(
        sides.map(|side| format!("{}: {}", side.label, side.text)).collect::<Vec<_>>(),
        [
            "Hypothesis: The deploy broke it.",
            "Finding by Max: The new version throws.",
            "Finding by Max: The new version throws.",
            "Why Max ruled it out: It still consumes. (E-1)",
        ]
    );

    change(&mut fixture, "carla", HypothesisChange::Reopen { why: "The test is weak.".into() });
    let state = &fixture.state;
    assert!(conflicts(&fixture).is_empty());
    assert_eq!(status(&fixture, H1), HypothesisState::Surviving(0));
    assert!(state.is_open(&state.questions[&Q1]));
    assert_eq!(state.dispute(Q1).expect("disputed").text, "The test is weak.");
    let reopening = find_reopening(state, &state.hypotheses[&H1]).expect("reopened");
    assert_eq!(reopening.stamp.by.0, "carla");

    // The same answer again must not hide Lena's cause a second time.
    fail_test(&mut fixture);
    assert_eq!(conflicts(&fixture), ["F-2 supports H-1, which was ruled out"]);
}

#[test]
fn reopening_sets_aside_only_the_earlier_findings_that_ruled_it_out() {
    let mut fixture = proposed();
    fail_test(&mut fixture);
    let finding = rule_out(&mut fixture, "max");
    change(&mut fixture, "carla", HypothesisChange::Reopen { why: "Both are weak.".into() });
    assert_eq!(status(&fixture, H1), HypothesisState::Inconclusive);
    assert_eq!(list_uses(&fixture.state, finding), ["Rules out “The deploy broke it” (disputed)"]);

    let again = Command::Hypothesis(HypothesisCommand::Change(
        H1,
        HypothesisChange::Reopen { why: "Once more.".into() },
    ));
    let refusal = fixture.try_execute(&person("carla"), &again).expect_err("it is open");
    assert_eq!(refusal.kind, RefusalKind::Conflict);
    rule_out(&mut fixture, "max");
    assert_eq!(status(&fixture, H1), HypothesisState::Refuted);
}

#[test]
fn earlier_support_conflicts_only_as_a_cause_that_a_colleague_overruled() {
    for (role, supporter, dismisser, expected) in [
        (StepRole::Cause, "lena", "max", 1),
        (StepRole::Cause, "max", "max", 0),
        (StepRole::Cause, "lena", "carla", 0),
        (StepRole::Trigger, "lena", "max", 0),
    ] {
        let mut fixture = proposed();
        add_step(&mut fixture, supporter, role);
        rule_out(&mut fixture, dismisser);
        assert_eq!(conflicts(&fixture).len(), expected, "{role:?} {supporter} {dismisser}");
    }
}

#[test]
fn steps_that_are_written_as_a_whole_conflict_too() {
    let mut fixture = proposed();
    fail_test(&mut fixture);
    let finding = fixture.record_finding("The new version throws.");
    let steps = [Step::new(StepRole::Cause, None, Some(finding), "")];
    let result = fixture.execute(&person("max"), Command::write_steps(H1, &steps));
    assert!(result.hint.is_some_and(|hint| hint.contains("H-1 was ruled out")));
    assert_eq!(conflicts(&fixture), ["F-1 supports H-1, which was ruled out"]);
}

#[test]
fn an_explained_contradiction_settles_only_the_support_so_far() {
    let mut fixture = proposed();
    fail_test(&mut fixture);
    add_step(&mut fixture, "lena", StepRole::Cause);
    let sides = vec![H1.into(), FindingId(1).into()];
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::NoteContradiction { text: "Both.".into(), sides }),
    );
    assert_eq!(conflicts(&fixture).len(), 1);
    let text = "The test holds.".to_owned();
    let explain = Command::Hypothesis(HypothesisCommand::ExplainContradiction {
        contradiction: ContradictionId(1),
        text,
    });
    fixture.execute(&person("carla"), explain);
    assert!(conflicts(&fixture).is_empty());
    assert_eq!(status(&fixture, H1), HypothesisState::Refuted);

    add_step(&mut fixture, "lena", StepRole::Trigger);
    assert_eq!(conflicts(&fixture), ["F-2 supports H-1, which was ruled out"]);
}

#[test]
fn a_superseded_hypothesis_is_reopened() {
    let mut fixture = proposed();
    change(&mut fixture, "carla", HypothesisChange::Supersede { successor: Some(H2) });
    add_step(&mut fixture, "lena", StepRole::Cause);
    assert_eq!(conflicts(&fixture), ["F-1 supports H-1, which was superseded"]);
    change(&mut fixture, "carla", HypothesisChange::Reopen { why: "F-1 supports it.".into() });
    assert_eq!(fixture.state.superseded_by(H1), None);
    assert!(conflicts(&fixture).is_empty());
}

#[test]
fn a_retracted_hypothesis_takes_support_and_returns_under_a_new_id() {
    let mut fixture = proposed();
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: AnyId::from(H1),
        reasons: Vec::new(),
        why: "A guess.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("carla"), retract);
    add_step(&mut fixture, "lena", StepRole::Cause);
    assert_eq!(conflicts(&fixture), ["F-1 supports H-1, which was retracted"]);

    change(&mut fixture, "carla", HypothesisChange::Reopen { why: "F-1 supports it.".into() });
    assert!(conflicts(&fixture).is_empty());
    assert_eq!(status(&fixture, H1), HypothesisState::Retracted);
    assert_eq!(fixture.state.hypotheses[&HypothesisId(3)].text, "The deploy broke it.");
    assert_eq!(list_uses(&fixture.state, FindingId(1)), ["Cause in “The deploy broke it”"]);
    let news = list_messages(&fixture.state, &names(), &"max".into());
    let reopened = news.iter().find(|message| message.item == Some(HypothesisId(3).into()));
    assert_eq!(reopened.expect("announced").heading, "Reopened by Carla");
}

#[test]
fn nobody_is_shown_as_testing_a_hypothesis_that_is_ruled_out() {
    let mut fixture = proposed();
    rule_out(&mut fixture, "carla");
    let work = list_work(&fixture.state, &names());
    let tasks: Vec<AnyId> = work.iter().flat_map(|row| &row.tasks).map(|task| task.id).collect();
    assert_eq!(tasks, [AnyId::from(QuestionId(2))]);
}

#[test]
fn a_hypothesis_takes_any_number_of_steps() {
    let mut fixture = proposed();
    for _ in 0..20 {
        add_step(&mut fixture, "max", StepRole::Effect);
    }
    assert_eq!(fixture.state.steps(H1).len(), 20);
}

#[test]
fn an_inconclusive_result_keeps_its_reason() {
    let mut fixture = proposed();
    let text = "Retention does not reach back.".to_owned();
    let observed = Observed::CantTell;
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question: Q1,
        observed,
        evidence: Vec::new(),
        text,
    });
    fixture.execute(&person("max"), command);
    assert_eq!(fixture.state.questions[&Q1].answers[0].text, "Retention does not reach back.");
}

#[test]
fn a_hypothesis_that_only_repeats_a_finding_is_retracted_with_it() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch {
            text: "The new version throws.".into(),
        }),
    );
    add_step(&mut fixture, "max", StepRole::Cause);
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: FindingId(1).into(),
        reasons: vec![fixture.run_query(Outcome::Value, "0").into()],
        why: "The old version throws too.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(status(&fixture, H1), HypothesisState::Retracted);

    add_step(&mut fixture, "max", StepRole::Cause);
    assert_eq!(status(&fixture, H1), HypothesisState::Surviving(0));
}
