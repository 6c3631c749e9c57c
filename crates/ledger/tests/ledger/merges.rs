//! The table of hypotheses stays true: merges, the tests that still matter, and the counts.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::{AnyId, FindingId, HypothesisId, QuestionId};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{Command, HypothesisChange, HypothesisCommand, NewRefuter};
use ledger::model::event::{Event, HypothesisEvent, Observed, Profile, RetractionEvent, Role};
use ledger::model::refusal::RefusalKind;
use ledger::replay::apply::fold;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{backing_findings, count_tests, find_retraction_warning};
use report::{NumberPoints, build_report};
use serde_json::json;
use views::header::header;
use views::hypothesis_board::hypothesis_board;
use views::hypothesis_standing::{Standing, describe_standing, find_merge_loser};
use views::inbox::list_messages;
use views::overview::build_overview;
use views::question_status::find_status;
use views::work::list_work;

const H1: HypothesisId = HypothesisId(1);
const H2: HypothesisId = HypothesisId(2);
const H3: HypothesisId = HypothesisId(3);
const Q1: QuestionId = QuestionId(1);
const Q2: QuestionId = QuestionId(2);
const Q3: QuestionId = QuestionId(3);

fn propose(fixture: &mut Fixture, text: &str) {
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

/// H-1 to H-3, with the tests.
fn proposed() -> Fixture {
    let mut fixture = Fixture::open();
    for text in ["A transaction is open.", "The importer holds a transaction.", "Disks are slow."] {
        propose(&mut fixture, text);
    }
    fixture
}

fn answer(fixture: &mut Fixture, question: QuestionId, observed: Observed) {
    let evidence = vec![fixture.run_query(Outcome::Value, "1")];
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question,
        observed,
        evidence,
        text: "Checked.".into(),
    });
    fixture.execute(&person("max"), command);
}

fn change(fixture: &mut Fixture, id: HypothesisId, command: HypothesisChange) {
    fixture.execute(&person("carla"), Command::Hypothesis(HypothesisCommand::Change(id, command)));
}

fn merge(fixture: &mut Fixture, id: HypothesisId, survivor: Option<HypothesisId>) {
    change(fixture, id, HypothesisChange::Merge { survivor });
}

/// The refusal and its advice.
fn refuse(fixture: &mut Fixture, id: HypothesisId, command: HypothesisChange) -> String {
    let result = fixture.try_execute(
        &person("carla"),
        &Command::Hypothesis(HypothesisCommand::Change(id, command)),
    );
    let refusal = result.expect_err("refused");
    format!("{refusal} {}", refusal.todo)
}

fn link(
    fixture: &mut Fixture,
    id: HypothesisId,
    meaning: fn(FindingId) -> HypothesisChange,
) -> FindingId {
    let finding = fixture.record_finding("The offset stands still.");
    change(fixture, id, meaning(finding));
    finding
}

fn retract(fixture: &mut Fixture, claim: AnyId) {
    let retraction = Event::Retraction(RetractionEvent::Retracted {
        retraction: ledger::id::RetractionId(1),
        claim,
        why: "It was misread.".into(),
        believed: String::new(),
        killed_by: Vec::new(),
    });
    fixture.append(&"carla".into(), &[retraction]);
}

fn list_rows(fixture: &Fixture) -> Vec<HypothesisId> {
    let board = hypothesis_board(&fixture.state, &names(), &"carla".into());
    let mut ids: Vec<_> = board.cards.iter().map(|card| card.row.id).collect();
    ids.sort();
    ids
}

fn list_tests(fixture: &Fixture, id: HypothesisId) -> Vec<QuestionId> {
    fixture.state.hypotheses[&id].refuters.iter().map(|test| test.question).collect()
}

fn list_support(fixture: &Fixture, id: HypothesisId) -> Vec<FindingId> {
    backing_findings(&fixture.state, id).iter().map(|finding| finding.id).collect()
}

fn list_step_findings(fixture: &Fixture, id: HypothesisId) -> Vec<FindingId> {
    fixture.state.steps(id).iter().filter_map(|step| step.finding).collect()
}

fn count_passed(fixture: &Fixture, id: HypothesisId) -> usize {
    count_tests(&fixture.state, &fixture.state.hypotheses[&id]).passed
}

fn print_report(fixture: &Fixture) -> String {
    let points = NumberPoints::default();
    format!("{:?}", build_report(&fixture.state, &names(), Profile::Internal, &[], &points))
}

#[test]
fn a_merge_moves_tests_findings_and_steps_and_undoing_it_returns_them() {
    let mut fixture = proposed();
    answer(&mut fixture, Q2, Observed::No);
    let shared = fixture.record_finding("The importer commits rarely.");
    let own = fixture.record_finding("Release 2.8 was deployed.");
    for (id, role, finding) in
        [(H1, StepRole::Cause, shared), (H2, StepRole::Cause, shared), (H2, StepRole::Trigger, own)]
    {
        let step = Step::new(role, None, Some(finding), "");
        fixture.execute(&person("carla"), Command::add_step(id, step));
    }
    let before = fixture.state.clone();

    merge(&mut fixture, H2, Some(H1));
    assert_eq!(list_rows(&fixture), [H1, H3]);
    assert_eq!((list_tests(&fixture, H1), count_passed(&fixture, H1)), (vec![Q1, Q2], 1));
    assert_eq!(list_support(&fixture, H1), [shared, own]);
    assert_eq!(list_step_findings(&fixture, H1), [own, shared]);
    assert_eq!(describe_standing(&fixture.state, H1), "Open, passed a test");
    assert_eq!(describe_standing(&fixture.state, H2), "Merged into H-1");
    let until_then = fixture.entries.iter().filter(|entry| entry.seq <= before.seq);
    assert_eq!(fold(until_then.cloned()), before);

    merge(&mut fixture, H2, None);
    assert_eq!(list_rows(&fixture), [H1, H2, H3]);
    for (id, earlier) in &before.hypotheses {
        // The survivor's steps are written again, so they have a later stamp.
        let [mut restored, mut earlier] = [json!(fixture.state.hypotheses[id]), json!(earlier)];
        restored["steps"].take();
        earlier["steps"].take();
        assert_eq!(restored, earlier);
        assert_eq!(fixture.state.steps(*id), before.steps(*id));
    }
    assert_eq!(fixture.state.questions, before.questions);
    assert_eq!(fixture.state.cited_by, before.cited_by);
    assert_eq!(list_support(&fixture, H1), [shared]);
    assert_eq!(list_support(&fixture, H2), [shared, own]);
    assert_eq!(list_step_findings(&fixture, H1), [shared]);
}

#[test]
fn a_moved_test_does_not_pass_on_evidence_that_is_older_than_its_new_hypothesis() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, "A transaction is open.");
    answer(&mut fixture, Q1, Observed::No);
    propose(&mut fixture, "The importer holds a transaction.");
    merge(&mut fixture, H1, Some(H2));
    let count = count_tests(&fixture.state, &fixture.state.hypotheses[&H2]);
    assert_eq!((count.passed, count.consistent, count.total), (0, 1, 2));
    merge(&mut fixture, H1, None);
    assert_eq!(count_passed(&fixture, H1), 1);
}

#[test]
fn a_chain_of_merges_is_undone_from_its_end_and_cannot_become_a_cycle() {
    let mut fixture = proposed();
    let finding = link(&mut fixture, H3, HypothesisChange::Support);
    merge(&mut fixture, H3, Some(H2));
    merge(&mut fixture, H2, Some(H1));
    assert_eq!(list_tests(&fixture, H1), [Q1, Q2, Q3]);
    assert_eq!(list_support(&fixture, H1), [finding]);
    for (id, survivor, advice) in [
        (H1, Some(H3), "H-3 was merged into H-1"),
        (H1, Some(H1), "into itself"),
        (H3, None, "Undo the merge of H-2 first."),
    ] {
        let refusal = refuse(&mut fixture, id, HypothesisChange::Merge { survivor });
        assert!(refusal.contains(advice), "{refusal}");
    }
    let cycle = Event::from(HypothesisEvent::Merged { hypothesis: H1, survivor: Some(H3) });
    fixture.append(&"carla".into(), &[cycle]);
    assert_eq!((fixture.state.problems.len(), list_rows(&fixture)), (1, vec![H1]));

    merge(&mut fixture, H2, None);
    assert_eq!((list_tests(&fixture, H1), list_tests(&fixture, H2)), (vec![Q1], vec![Q2, Q3]));
}

#[test]
fn a_finding_for_an_absorbed_hypothesis_reaches_the_survivor_and_other_changes_name_it() {
    let mut fixture = proposed();
    let earlier = link(&mut fixture, H2, HypothesisChange::Support);
    merge(&mut fixture, H2, Some(H1));
    let later = link(&mut fixture, H2, HypothesisChange::Support);
    assert_eq!(list_support(&fixture, H1), [earlier, later]);
    change(&mut fixture, H1, HypothesisChange::Unlink(earlier));
    assert_eq!(list_support(&fixture, H1), [later]);
    for (id, command) in [
        (H2, HypothesisChange::Conclude { text: "It was that.".into() }),
        (H3, HypothesisChange::Supersede { successor: Some(H2) }),
    ] {
        assert!(refuse(&mut fixture, id, command).contains("Use H-1 instead."));
    }
}

#[test]
fn a_merge_never_removes_the_root_cause() {
    let mut fixture = proposed();
    answer(&mut fixture, Q1, Observed::No);
    answer(&mut fixture, Q3, Observed::Yes);
    change(
        &mut fixture,
        H1,
        HypothesisChange::Conclude { text: "A transaction blocked the consumer.".into() },
    );
    let refusal = refuse(&mut fixture, H1, HypothesisChange::Merge { survivor: Some(H2) });
    assert!(refusal.contains("Merge H-2 into H-1 instead."), "{refusal}");
    let refusal = refuse(&mut fixture, H3, HypothesisChange::Merge { survivor: Some(H1) });
    assert!(refusal.contains("Reopen H-3 first"), "{refusal}");
    assert_eq!(Standing::of(&fixture.state, H1), Standing::RootCause);
}

#[test]
fn a_ruling_comes_along_until_the_survivor_is_reopened() {
    let mut fixture = proposed();
    link(&mut fixture, H2, HypothesisChange::RuleOut);
    link(&mut fixture, H1, HypothesisChange::RuleOut);
    change(&mut fixture, H1, HypothesisChange::Reopen { why: "That was another topic.".into() });
    merge(&mut fixture, H2, Some(H1));
    assert_eq!(Standing::of(&fixture.state, H1), Standing::RuledOut);
    change(&mut fixture, H1, HypothesisChange::Reopen { why: "So was this.".into() });
    assert_eq!(Standing::of(&fixture.state, H1), Standing::Open);
}

#[test]
fn a_retraction_reaches_the_survivor_and_what_cites_the_absorbed_hypothesis() {
    let mut fixture = proposed();
    let finding = link(&mut fixture, H2, HypothesisChange::Support);
    merge(&mut fixture, H2, Some(H1));
    retract(&mut fixture, finding.into());
    for id in [H1, H2] {
        assert!(find_retraction_warning(&fixture.state, id.into()).is_some(), "{id}");
    }
    assert!(list_support(&fixture, H1).is_empty());
}

#[test]
fn only_a_person_merges() {
    let mut fixture = proposed();
    let via = AuthMethod::Link { role: Role::Responder };
    let agent = Actor { id: "agent".into(), nature: ActorKind::Agent, via };
    let result = fixture.try_execute(
        &agent,
        &Command::Hypothesis(HypothesisCommand::Change(
            H2,
            HypothesisChange::Merge { survivor: Some(H1) },
        )),
    );
    assert_eq!(result.expect_err("refused").kind, RefusalKind::Forbidden);
}

#[test]
fn a_superseded_duplicate_keeps_its_pass_and_a_merge_then_gives_it_to_the_root_cause() {
    let mut fixture = proposed();
    answer(&mut fixture, Q1, Observed::No);
    answer(&mut fixture, Q2, Observed::No);
    answer(&mut fixture, Q3, Observed::Yes);
    change(
        &mut fixture,
        H1,
        HypothesisChange::Conclude { text: "A transaction blocked the consumer.".into() },
    );
    change(&mut fixture, H2, HypothesisChange::Supersede { successor: Some(H1) });
    let verdict = |fixture: &Fixture| {
        find_status(&fixture.state, &names(), &fixture.state.questions[&Q2]).expect("tested").label
    };
    assert_eq!(
        verdict(&fixture),
        "Does not count, because “The importer holds a transaction” was superseded"
    );
    let report = print_report(&fixture);
    let counts = "Passed 1 test. 2 other hypotheses were ruled out or superseded.";
    assert!(report.contains(counts), "{report}");

    merge(&mut fixture, H2, Some(H1));
    assert_eq!(verdict(&fixture), "“A transaction blocked the consumer” passed this test");
    let report = print_report(&fixture);
    assert!(report.contains("Passed 2 tests. 1 other hypothesis was ruled out."), "{report}");
    assert!(!report.contains("The importer holds"), "{report}");
}

#[test]
fn the_report_counts_a_trigger_as_kept_and_a_hunch_as_open() {
    let mut fixture = proposed();
    answer(&mut fixture, Q1, Observed::No);
    answer(&mut fixture, Q3, Observed::Yes);
    let why = "It only set it off.".to_owned();
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Demote { hypothesis: H2, why }),
    );
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "DNS is slow.".into() }),
    );
    let report = print_report(&fixture);
    for part in [
        "2 other hypotheses were ruled out or kept as a trigger; 1 hypothesis is still open.",
        "**Kept as a trigger:** It only set it off.",
        "**Untested:** DNS is slow.",
    ] {
        assert!(report.contains(part), "{part} is not in {report}");
    }
}

/// Whether Q-1 is in Max's inbox, among his unread questions, in the work list and on the overview.
fn find_waiting(fixture: &Fixture) -> [bool; 4] {
    let (state, max) = (&fixture.state, "max".into());
    let messages = list_messages(state, &names(), &max);
    let work = list_work(state, &names());
    [
        messages.iter().any(|message| message.kind.is_task() && message.item == Some(Q1.into())),
        header(state, &names(), &max).expect("a header").needs_you.questions.contains(&Q1),
        work.iter().flat_map(|row| &row.tasks).any(|task| task.id == Q1.into()),
        build_overview(state, &names(), &max, 0).questions.iter().any(|row| row.id == Q1),
    ]
}

#[test]
fn a_test_waits_for_nobody_while_its_hypothesis_is_ruled_out() {
    let mut fixture = proposed();
    assert_eq!(find_waiting(&fixture), [true; 4]);
    link(&mut fixture, H1, HypothesisChange::RuleOut);
    assert_eq!(find_waiting(&fixture), [false; 4]);
    let status = find_status(&fixture.state, &names(), &fixture.state.questions[&Q1]);
    assert_eq!(status.expect("a status").label, "Needs no answer");

    change(&mut fixture, H1, HypothesisChange::Reopen { why: "That was another topic.".into() });
    assert_eq!(find_waiting(&fixture), [true; 4]);
    let why = "It only set it off.".to_owned();
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Demote { hypothesis: H1, why }),
    );
    assert_eq!(find_waiting(&fixture), [false; 4]);
}

#[test]
fn the_hypothesis_that_a_merge_would_rule_out_is_known_beforehand() {
    let hunch = HypothesisId(4);
    for (absorbed, survivor, loser) in
        [(H1, H2, Some(H2)), (H2, H1, Some(H2)), (H1, hunch, Some(hunch)), (H2, H3, None)]
    {
        let mut fixture = proposed();
        let note = HypothesisCommand::NoteHunch { text: "It is DNS.".into() };
        fixture.execute(&person("carla"), Command::Hypothesis(note));
        answer(&mut fixture, Q1, Observed::Yes);
        let all = &fixture.state.hypotheses;
        assert_eq!(find_merge_loser(&fixture.state, &all[&absorbed], &all[&survivor]), loser);
        merge(&mut fixture, absorbed, Some(survivor));
        assert_eq!(Standing::of(&fixture.state, survivor) == Standing::RuledOut, loser.is_some());
    }
}
