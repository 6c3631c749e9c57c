//! What each member is asked and told. Carla coordinates, Max owns Metrics, and Lena helps.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::{ActionId, AnyId, FindingId, HypothesisId, QuestionId};
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, IncidentCommand, NewRefuter,
    QuestionCommand, RetractionCommand, TeamCommand,
};
use ledger::model::event::{IncidentState, Observed, Role};
use views::inbox::{Kind, list_current, list_messages, list_tasks};
use views::question_status::{find_status, list_verdicts};

const A1: ActionId = ActionId(1);
const H1: HypothesisId = HypothesisId(1);
const Q1: QuestionId = QuestionId(1);
const ROLLBACK: &str = "Roll back the mailer, and then replay the events that it dropped.";
const NOTHING: [&str; 0] = [];

fn open_incident() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.execute(&person("lena"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    fixture
}

/// Each message as the viewer reads it.
fn read(fixture: &Fixture, viewer: &str) -> Vec<String> {
    let messages = list_current(&fixture.state, &names(), &viewer.into()).into_iter();
    messages
        .map(|message| [vec![message.heading, message.text], message.details].concat().join(" | "))
        .collect()
}

fn list_kinds(fixture: &Fixture, viewer: &str) -> Vec<Kind> {
    let messages = list_current(&fixture.state, &names(), &viewer.into());
    messages.iter().map(|message| message.kind).collect()
}

fn propose(fixture: &mut Fixture, text: &str) {
    let test = NewRefuter::Ask {
        observation: "Errors began before it.".into(),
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

fn answer(fixture: &mut Fixture, question: QuestionId, observed: Observed) {
    let evidence = vec![fixture.run_query(Outcome::Value, "9")];
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question,
        observed,
        evidence,
        text: "Two errors.".into(),
    });
    fixture.execute(&person("max"), command);
}

fn propose_rollback(fixture: &mut Fixture) {
    let command =
        ActionCommand::Propose { text: ROLLBACK.into(), how: String::new(), effect: None };
    fixture.execute(&person("lena"), Command::Action(command));
}

fn decide_rollback(fixture: &mut Fixture, approve: bool, why: &str) {
    let command = ActionCommand::Decide { action: A1, approve, why: why.into() };
    fixture.execute(&person("carla"), Command::Action(command));
}

fn retract(fixture: &mut Fixture, claim: AnyId) {
    let reasons = vec![fixture.run_query(Outcome::Value, "2").into()];
    let why = "Wrong service.".to_owned();
    let command = Command::Retraction(RetractionCommand::Retract {
        claim,
        reasons,
        why,
        believed: String::new(),
    });
    fixture.execute(&person("max"), command);
}

#[test]
fn a_test_waits_for_the_stream_owner_even_after_it_was_seen() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    fixture.execute(&person("max"), Command::Question(QuestionCommand::See { question: Q1 }));
    let task = "Carla asks you to test a hypothesis | Check whether: Errors began before it. | \
                If so, it rules out: The release.";
    assert_eq!(read(&fixture, "max"), [task]);
    assert_eq!(read(&fixture, "lena"), NOTHING);
    assert_eq!(read(&fixture, "carla"), NOTHING);
}

#[test]
fn an_answer_starts_with_its_verdict() {
    for (observed, verdict) in [
        (Observed::CantTell, "Inconclusive for “The release”"),
        (Observed::No, "“The release” passed this test"),
    ] {
        let mut fixture = open_incident();
        propose(&mut fixture, "The release.");
        answer(&mut fixture, Q1, observed);
        let news =
            format!("{verdict} | Max: Two errors. | Asked: Check whether: Errors began before it.");
        assert_eq!(read(&fixture, "carla"), [news]);
        assert_eq!(read(&fixture, "max"), NOTHING);
    }
}

#[test]
fn everyone_else_hears_once_that_a_hypothesis_is_ruled_out() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    answer(&mut fixture, Q1, Observed::Yes);
    let news = "Ruled out by Max | The release. | Reason: Two errors. (E-1)";
    assert_eq!(read(&fixture, "carla"), [news]);
    assert_eq!(read(&fixture, "lena"), [news]);
    assert_eq!(read(&fixture, "max"), NOTHING);
}

#[test]
fn a_disputed_answer_returns_with_the_reason_and_the_earlier_answer() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    answer(&mut fixture, Q1, Observed::Yes);
    fixture.execute(
        &person("carla"),
        Command::Question(QuestionCommand::Dispute { question: Q1, why: "Two is normal.".into() }),
    );
    let task = "Carla disputed your answer | Check whether: Errors began before it. | \
                If so, it rules out: The release. | \
                Reason: Two is normal. | Earlier answer (ruled the hypothesis out): Two errors.";
    assert_eq!(read(&fixture, "max"), [task]);
    let news = "Reopened by Carla | The release. | Reason: Two is normal.";
    assert_eq!(read(&fixture, "lena"), [news]);
    assert_eq!(read(&fixture, "carla"), NOTHING);

    answer(&mut fixture, Q1, Observed::No);
    let verdicts = [
        "Disputed, so it does not count for or against “The release”",
        "“The release” passed this test",
    ];
    assert_eq!(list_verdicts(&fixture.state, Q1), verdicts);
    assert_eq!(list_tasks(&fixture.state, &names(), &"max".into()), []);
}

#[test]
fn whoever_gets_a_test_back_is_not_also_told_of_the_reopening() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    answer(&mut fixture, Q1, Observed::Yes);
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Change(
            H1,
            HypothesisChange::Reopen { why: "Two is normal.".into() },
        )),
    );
    assert_eq!(list_kinds(&fixture, "max"), [Kind::DisputedAnswer]);
    assert_eq!(list_kinds(&fixture, "lena"), [Kind::Reopened]);
    answer(&mut fixture, Q1, Observed::No);
    assert_eq!(list_kinds(&fixture, "max"), []);
}

#[test]
fn support_for_a_ruled_out_hypothesis_is_a_task_of_the_coordinator() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    answer(&mut fixture, Q1, Observed::Yes);
    fixture.record_finding("It dropped the retry.");
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::Support(FindingId(1)))),
    );
    assert_eq!(list_kinds(&fixture, "carla"), [Kind::Contradiction]);
    assert_eq!(list_kinds(&fixture, "lena"), [Kind::RuledOut]);
}

#[test]
fn a_retracted_cause_no_longer_stands_as_the_cause() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    propose(&mut fixture, "The network.");
    answer(&mut fixture, Q1, Observed::No);
    answer(&mut fixture, QuestionId(2), Observed::Yes);
    let text = "It is H-1.".to_owned();
    let mark = Command::Hypothesis(HypothesisCommand::ProposeCause {
        hypothesis: H1,
        rival: HypothesisId(2),
        text,
    });
    fixture.execute(&person("carla"), mark);
    assert_eq!(read(&fixture, "max"), ["Root cause, marked by Carla | The release."]);
    assert_eq!(read(&fixture, "carla"), NOTHING, "she has acted on both answers");
    retract(&mut fixture, H1.into());
    assert_eq!(list_kinds(&fixture, "lena"), [Kind::CauseUnmarked, Kind::RuledOut]);
    assert_eq!(read(&fixture, "max"), NOTHING);
}

#[test]
fn an_action_is_announced_whole_and_only_in_its_present_state() {
    let mut fixture = open_incident();
    let about_it = |heading: &str| [format!("{heading} | {ROLLBACK}")];
    propose_rollback(&mut fixture);
    assert_eq!(read(&fixture, "carla"), about_it("Needs your decision"));
    assert_eq!(read(&fixture, "max"), NOTHING);

    decide_rollback(&mut fixture, true, "");
    assert_eq!(read(&fixture, "max"), about_it("Approved, and needs someone to do it"));
    fixture.execute(
        &person("carla"),
        Command::Action(ActionCommand::Assign { action: A1, assignee: Some("max".into()) }),
    );
    assert_eq!(read(&fixture, "max"), about_it("Approved, for you to do"));
    assert_eq!(read(&fixture, "lena"), about_it("Approved, for Max to do"));
    assert_eq!(read(&fixture, "carla"), NOTHING);

    let done = ActionCommand::Done {
        action: Some(A1),
        text: String::new(),
        by: String::new(),
        at: fixture.now,
        how: String::new(),
    };
    fixture.execute(&person("max"), Command::Action(done));
    assert_eq!(read(&fixture, "max"), NOTHING);
    assert_eq!(read(&fixture, "lena"), about_it("Done by Max"));
    assert_eq!(read(&fixture, "carla"), about_it("Done by Max"));
}

#[test]
fn news_is_newest_first_and_gives_the_reason() {
    let mut fixture = open_incident();
    propose_rollback(&mut fixture);
    decide_rollback(&mut fixture, false, "Too slow.");
    let finding = fixture.record_finding("Traffic doubled.");
    retract(&mut fixture, finding.into());
    let mitigate = Command::Incident(IncidentCommand::ChangeState {
        state: IncidentState::Mitigated,
        why: String::new(),
    });
    fixture.execute(&person("carla"), mitigate);
    let news = [
        "Carla marked the incident as mitigated | ".to_owned(),
        "Retracted by Max | Traffic doubled. | Reason: Wrong service.".to_owned(),
        format!("Declined by Carla | {ROLLBACK} | Carla: Too slow."),
    ];
    assert_eq!(read(&fixture, "lena"), news);
}

#[test]
fn what_happened_before_someone_joined_is_listed_but_not_new() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, "The release.");
    answer(&mut fixture, Q1, Observed::Yes);
    fixture.advance_secs(60);
    fixture.execute(&person("lena"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    assert_eq!(read(&fixture, "lena"), NOTHING);
    assert_eq!(list_messages(&fixture.state, &names(), &"lena".into()).len(), 1);
}

#[test]
fn a_handover_says_who_has_the_streams_now() {
    let mut fixture = open_incident();
    let hand_over =
        Command::Team(TeamCommand::HandOver { to: "max".into(), streams_to: Some("lena".into()) });
    fixture.execute(&person("carla"), hand_over);
    let news = "Carla handed coordination to you | Metrics: Lena. | \
                As coordinator you ask questions, and run no queries.";
    assert_eq!(read(&fixture, "max"), [news]);
    assert_eq!(read(&fixture, "lena"), ["Max now coordinates | Metrics: you."]);
}

#[test]
fn only_someone_who_may_close_a_question_withdraws_it_and_its_owner_hears() {
    let mut fixture = open_incident();
    propose(&mut fixture, "The release.");
    let withdraw =
        Command::Question(QuestionCommand::Withdraw { question: Q1, why: "A weak test.".into() });
    assert!(fixture.try_execute(&person("lena"), &withdraw).is_err());
    fixture.execute(&person("carla"), withdraw);
    let status = find_status(&fixture.state, &names(), &fixture.state.questions[&Q1]).unwrap();
    assert_eq!(status.label, "Withdrawn");
    let news = "Withdrawn by Carla | Check whether: Errors began before it. | Reason: A weak test.";
    assert_eq!(read(&fixture, "max"), [news]);
}

#[test]
fn a_question_to_a_stream_without_an_owner_goes_to_everyone_who_may_take_it() {
    let mut fixture = open_incident();
    fixture.execute(
        &person("carla"),
        Command::Team(TeamCommand::OwnStream { stream: "metrics".into(), owner: None }),
    );
    propose(&mut fixture, "The release.");
    for investigator in ["max", "lena"] {
        let tasks = list_tasks(&fixture.state, &names(), &investigator.into());
        assert_eq!(tasks.len(), 1, "{investigator}");
        assert_eq!(tasks[0].heading, "Carla asks, and nobody has Metrics");
        assert_eq!(tasks[0].stream, Some("metrics".into()));
    }
    assert_eq!(read(&fixture, "carla"), NOTHING);
}

#[test]
fn the_resolution_replaces_earlier_news_in_the_inbox_and_on_the_wall() {
    let mut fixture = open_incident();
    propose_rollback(&mut fixture);
    decide_rollback(&mut fixture, false, "Too risky.");
    assert_eq!(list_kinds(&fixture, "lena"), [Kind::ActionDeclined]);
    let resolve = Command::Incident(IncidentCommand::ChangeState {
        state: IncidentState::Resolved,
        why: String::new(),
    });
    fixture.execute(&person("carla"), resolve);
    assert_eq!(list_kinds(&fixture, "lena"), [Kind::IncidentStatus]);
}
