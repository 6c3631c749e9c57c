//! Who has a question, and answers in words. Carla coordinates, Max owns Metrics, and Lena helps.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::QuestionId;
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    Command, HypothesisCommand, NewRefuter, QuestionCommand, TeamCommand,
};
use ledger::model::event::{Observed, Role};
use ledger::model::refusal::RefusalKind;
use views::hypothesis_table::hypothesis_table;
use views::inbox::list_current;
use views::overview::describe_hypotheses;
use views::question::question_page;
use views::work::list_work;

const Q1: QuestionId = QuestionId(1);
const Q2: QuestionId = QuestionId(2);
const NOTHING: [&str; 0] = [];

fn open_incident() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.execute(&person("lena"), Command::Team(TeamCommand::Join { role: Role::Investigator }));
    fixture
}

/// Carla has put Q-1 to Metrics.
fn open_with_question() -> Fixture {
    let mut fixture = open_incident();
    let ask = QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "How many customers have written in?".into(),
        window: None,
        component: None,
        metric: None,
    };
    fixture.execute(&person("carla"), Command::Question(ask));
    fixture
}

/// test the only hypothesis.
fn open_with_tests() -> Fixture {
    let mut fixture = open_incident();
    let refuters = ["It began earlier.", "It goes on."].map(|observation| NewRefuter::Ask {
        observation: observation.into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    });
    let text = "The release.".to_owned();
    let propose = HypothesisCommand::Propose { hunch: None, text, refuters: refuters.into() };
    fixture.execute(&person("carla"), Command::Hypothesis(propose));
    fixture
}

fn assign(question: QuestionId, assignee: Option<&str>) -> Command {
    Command::Question(QuestionCommand::Assign { question, assignee: assignee.map(Into::into) })
}

fn take(question: QuestionId) -> Command {
    Command::Question(QuestionCommand::Take { question })
}

fn state_in_words(text: &str) -> Command {
    let (evidence, text) = (Vec::new(), text.to_owned());
    Command::Question(QuestionCommand::Answer { question: Q1, evidence, text })
}

fn record_result(fixture: &mut Fixture, observed: Observed, has_evidence: bool) {
    let evidence = Vec::from_iter(has_evidence.then(|| fixture.run_query(Outcome::Value, "9")));
    let text = "It began at noon.".to_owned();
    let result = HypothesisCommand::LookFor { question: Q1, observed, evidence, text };
    fixture.execute(&person("max"), Command::Hypothesis(result));
}

fn list_headings(fixture: &Fixture, viewer: &str) -> Vec<String> {
    let messages = list_current(&fixture.state, &names(), &viewer.into());
    messages.into_iter().map(|message| message.heading).collect()
}

/// Who has the first task, and whether they have taken it.
fn describe_holder(fixture: &Fixture) -> String {
    let work = list_work(&fixture.state, &names());
    format!("{} {}", work[0].name, if work[0].tasks[0].is_taken { "took it" } else { "was asked" })
}

fn refuse(fixture: &mut Fixture, actor: &Actor, command: &Command) -> RefusalKind {
    fixture.try_execute(actor, command).expect_err("it is refused").kind
}

#[test]
fn a_question_to_a_person_waits_for_them_instead_of_the_stream() {
    let mut fixture = open_with_question();
    fixture.execute(&person("carla"), assign(Q1, Some("lena")));
    assert_eq!(describe_holder(&fixture), "Lena was asked");
    assert_eq!(list_headings(&fixture, "lena"), ["Carla asks you"]);
    assert_eq!(list_headings(&fixture, "max"), NOTHING);
}

#[test]
fn only_the_assignee_can_take_a_question_that_names_them() {
    let mut fixture = open_with_question();
    fixture.execute(&person("carla"), assign(Q1, Some("lena")));
    assert_eq!(refuse(&mut fixture, &person("max"), &take(Q1)), RefusalKind::Forbidden);
    fixture.execute(&person("lena"), take(Q1));
    assert_eq!(describe_holder(&fixture), "Lena took it");
}

#[test]
fn a_colleague_takes_a_question_of_a_stream_and_can_return_it() {
    let mut fixture = open_with_question();
    fixture.execute(&person("lena"), take(Q1));
    assert_eq!(describe_holder(&fixture), "Lena took it");
    assert_eq!(list_headings(&fixture, "lena"), ["For you to answer"]);
    fixture.execute(&person("lena"), assign(Q1, None));
    assert_eq!(describe_holder(&fixture), "Max was asked");
}

#[test]
fn a_colleague_cannot_take_what_the_owner_has_taken() {
    let mut fixture = open_with_question();
    fixture.execute(&person("max"), take(Q1));
    for command in [take(Q1), assign(Q1, Some("lena"))] {
        assert_eq!(refuse(&mut fixture, &person("lena"), &command), RefusalKind::Forbidden);
    }
}

#[test]
fn a_question_returns_to_its_stream_when_its_assignee_is_removed() {
    let mut fixture = open_with_question();
    fixture.execute(&person("lena"), take(Q1));
    let removal = TeamCommand::SetMember { member: "lena".into(), role: None };
    fixture.execute(&person("carla"), Command::Team(removal));
    assert_eq!(describe_holder(&fixture), "Max was asked");
}

#[test]
fn a_stranger_cannot_be_asked() {
    let mut fixture = open_with_question();
    let command = assign(Q1, Some("nobody"));
    assert_eq!(refuse(&mut fixture, &person("carla"), &command), RefusalKind::Invalid);
}

#[test]
fn a_question_to_a_person_is_filed_in_their_stream_or_in_one_without_a_source() {
    let state = open_incident().state;
    let choose = |person: &str| state.choose_stream_for(&person.into()).map(|key| key.0.as_str());
    assert_eq!([choose("max"), choose("lena")], [Some("metrics"), Some("war-room")]);
}

#[test]
fn a_hypothesis_says_who_has_its_next_test() {
    let mut fixture = open_with_tests();
    let read = |fixture: &Fixture| describe_hypotheses(&fixture.state, &names()).remove(0).1.tests;
    record_result(&mut fixture, Observed::No, true);
    assert_eq!(read(&fixture), "1 of 2 tests passed");
    fixture.execute(&person("carla"), assign(Q2, Some("lena")));
    assert_eq!(read(&fixture), "1 of 2 tests passed. Waiting for Lena.");
    fixture.execute(&person("lena"), take(Q2));
    assert_eq!(read(&fixture), "1 of 2 tests passed. Lena is checking the next.");
}

#[test]
fn an_answer_in_words_is_shown_as_a_statement() {
    let mut fixture = open_with_question();
    fixture.execute(&person("lena"), state_in_words("Fourteen."));
    let page = question_page(&fixture.state, &names(), &"carla".into(), Q1).expect("it exists");
    assert!(page.answers[0].is_statement);
    assert_eq!(list_headings(&fixture, "carla"), ["Lena answered, without evidence"]);
    assert!(fixture.state.evidence.is_empty() && fixture.state.findings.is_empty());
}

#[test]
fn a_statement_needs_words_and_a_person() {
    let mut fixture = open_with_question();
    let agent = Actor { nature: ActorKind::Agent, ..person("robot") };
    assert_eq!(refuse(&mut fixture, &person("lena"), &state_in_words(" ")), RefusalKind::Invalid);
    assert_eq!(refuse(&mut fixture, &agent, &state_in_words("Fourteen.")), RefusalKind::Invalid);
}

#[test]
fn a_statement_leaves_a_test_undecided_and_names_its_author() {
    let mut fixture = open_with_tests();
    record_result(&mut fixture, Observed::CantTell, false);
    let table = hypothesis_table(&fixture.state, &names(), &"carla".into());
    assert_eq!(
        table.rows[0].open_tests[0].remark.as_deref(),
        Some("Inconclusive: It began at noon. (stated by Max, without evidence)")
    );
}
