//! Tests with earlier evidence, disputes, the roles of hypotheses, and merged timeline entries.

use crate::fixture::{Fixture, START, by_link, names, person};
use evidence::query::calculation::SOURCE;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::Window;
use ledger::id::{EvidenceId, HypothesisId, QuestionId, TimelineEntryId};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    Command, CommandResult, EvidenceCommand, HypothesisChange, HypothesisCommand, ItemCommand,
    NewRefuter, NewTimelineEntry, Original, QuestionCommand, StreamCommand, TeamCommand,
    TimelineCommand,
};
use ledger::model::event::{
    Milestone, Observed, Occurred, Precision, QuestionEnd, Role, TimelineEntryKind,
};
use ledger::model::refusal::RefusalKind;
use ledger::rules::{
    HypothesisState, count_tests, leading_hypothesis, likely_duplicate, root_causes, state_of,
};
use views::hypothesis_board::hypothesis_summaries;
use views::timeline_items::{Axis, Lanes, items};

const H1: HypothesisId = HypothesisId(1);
const H2: HypothesisId = HypothesisId(2);
const Q1: QuestionId = QuestionId(1);

/// Proposes `count` hypotheses. Each has one test, with the same number.
fn propose(fixture: &mut Fixture, count: u32) {
    for _ in 0..count {
        let test = NewRefuter::Ask {
            observation: "It happens without it.".into(),
            stream: "metrics".into(),
            component: None,
            window: None,
        };
        let text = "A cause.".into();
        let command = Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text,
            refuters: vec![test],
        });
        fixture.execute(&person("carla"), command);
    }
}

fn answer(
    fixture: &mut Fixture,
    test: u32,
    observed: Observed,
    evidence: &[EvidenceId],
) -> CommandResult {
    let (question, evidence) = (QuestionId(test), evidence.to_vec());
    let command = Command::Hypothesis(HypothesisCommand::LookFor {
        question,
        observed,
        evidence,
        text: String::new(),
    });
    fixture.execute(&person("max"), command)
}

/// Three hypotheses that each passed their test.
fn three_passed() -> Fixture {
    let mut fixture = Fixture::open();
    propose(&mut fixture, 3);
    let evidence = fixture.run_query(Outcome::Value, "1");
    for test in 1..=3 {
        answer(&mut fixture, test, Observed::No, &[evidence]);
    }
    fixture
}

fn dispute_test(test: QuestionId, why: &str) -> Command {
    Command::Question(QuestionCommand::Dispute { question: test, why: why.into() })
}

fn supersede(id: HypothesisId, successor: Option<HypothesisId>) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(id, HypothesisChange::Supersede { successor }))
}

fn mark_contributing(id: HypothesisId, how: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(
        id,
        HypothesisChange::MarkContributing { how: how.into() },
    ))
}

fn merge(moment: TimelineEntryId, original: Option<TimelineEntryId>) -> Command {
    Command::Timeline(TimelineCommand::Merge { moment, original: original.map(Original::Entry) })
}

fn mark_cause(fixture: &mut Fixture, hypothesis: HypothesisId) -> CommandResult {
    let (rival, text) = (HypothesisId(3), format!("It is {hypothesis}."));
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::ProposeCause { hypothesis, rival, text }),
    )
}

fn labels(fixture: &Fixture) -> Vec<(u32, &'static str)> {
    let summaries = hypothesis_summaries(&fixture.state);
    summaries.iter().map(|summary| (summary.id.0, summary.label(&fixture.state))).collect()
}

fn tests_of(fixture: &Fixture, id: HypothesisId) -> String {
    count_tests(&fixture.state, &fixture.state.hypotheses[&id]).to_string()
}

fn refusal(fixture: &mut Fixture, command: &Command) -> RefusalKind {
    fixture.try_execute(&person("carla"), command).expect_err("it is refused").kind
}

fn agent(role: Role) -> Actor {
    Actor { nature: ActorKind::Agent, ..by_link("agent", role) }
}

#[test]
fn earlier_evidence_is_counted_separately_and_ranks_below_a_pass() {
    let mut fixture = Fixture::open();
    let earlier = fixture.run_query(Outcome::Value, "1");
    propose(&mut fixture, 2);
    let hint = answer(&mut fixture, 1, Observed::No, &[earlier]).hint;
    assert!(hint.is_some_and(|hint| hint.contains("not as a passed test")));
    assert_eq!(tests_of(&fixture, H1), "Fits the evidence, but has not passed a test");
    assert_eq!(leading_hypothesis(&fixture.state).map(|found| found.id), Some(H1));

    let later = fixture.run_query(Outcome::Value, "1");
    assert_eq!(answer(&mut fixture, 2, Observed::No, &[earlier, later]).hint, None);
    assert_eq!(labels(&fixture), [(2, "Leading"), (1, "Plausible")]);
}

#[test]
fn new_evidence_that_could_not_have_refuted_does_not_make_a_pass() {
    let mut fixture = Fixture::open();
    let earlier = fixture.run_query(Outcome::Value, "1");
    propose(&mut fixture, 1);
    let empty = fixture.run_query(Outcome::NoData, "");
    answer(&mut fixture, 1, Observed::No, &[earlier, empty]);
    assert_eq!(tests_of(&fixture, H1), "Fits the evidence, but has not passed a test");
}

#[test]
fn a_root_cause_tested_with_earlier_evidence_stays_marked() {
    let mut fixture = Fixture::open();
    let earlier = fixture.run_query(Outcome::Value, "1");
    propose(&mut fixture, 3);
    answer(&mut fixture, 1, Observed::No, &[earlier]);
    answer(&mut fixture, 3, Observed::Yes, &[earlier]);
    assert!(mark_cause(&mut fixture, H1).hint.is_some());
    assert_eq!(labels(&fixture), [(1, "Root cause"), (2, "Untested"), (3, "Ruled out")]);
}

#[test]
fn a_dispute_reopens_a_closed_test_until_it_is_answered_again() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, 1);
    let dispute = dispute_test(Q1, "The window is wrong.");
    assert_eq!(refusal(&mut fixture, &dispute), RefusalKind::Conflict);
    let evidence = fixture.run_query(Outcome::Value, "1");
    let status = |fixture: &Fixture| {
        let state = &fixture.state;
        (state_of(state, &state.hypotheses[&H1]), state.is_open(&state.questions[&Q1]))
    };
    // The same reason can be given twice.
    for observed in [Observed::Yes, Observed::No] {
        answer(&mut fixture, 1, observed, &[evidence]);
        let (how, why) = (QuestionEnd::Answered, String::new());
        fixture.execute(
            &person("max"),
            Command::Question(QuestionCommand::Close { question: Q1, how, why }),
        );
        assert_eq!(refusal(&mut fixture, &dispute_test(Q1, "")), RefusalKind::Invalid);
        fixture.execute(&agent(Role::Coordinator), dispute.clone());
        assert_eq!(status(&fixture), (HypothesisState::Inconclusive, true));
    }
    answer(&mut fixture, 1, Observed::No, &[evidence]);
    assert_eq!(status(&fixture), (HypothesisState::Surviving(1), false));
}

#[test]
fn a_dispute_leaves_other_tests_alone() {
    let mut fixture = three_passed();
    fixture.execute(&person("carla"), dispute_test(QuestionId(2), "Too short."));
    assert_eq!(labels(&fixture), [(1, "Leading"), (3, "Plausible"), (2, "Inconclusive")]);
}

#[test]
fn an_incident_can_have_several_causes() {
    let mut fixture = three_passed();
    mark_cause(&mut fixture, H2);
    mark_cause(&mut fixture, H1);
    let causes: Vec<_> = root_causes(&fixture.state).iter().map(|cause| cause.id).collect();
    assert_eq!(causes, [H2, H1]);
    assert_eq!(labels(&fixture), [(2, "Root cause"), (1, "Root cause"), (3, "Plausible")]);
}

#[test]
fn roles_take_hypotheses_out_of_the_ranking_and_can_be_undone() {
    let mut fixture = three_passed();
    fixture.execute(&person("carla"), supersede(H1, Some(HypothesisId(3))));
    fixture.execute(&person("carla"), mark_contributing(H2, "It slowed us."));
    assert_eq!(labels(&fixture), [(3, "Leading"), (2, "Contributing factor"), (1, "Superseded")]);
    for successor in [H1, HypothesisId(3)] {
        let command = supersede(HypothesisId(3), Some(successor));
        assert_eq!(refusal(&mut fixture, &command), RefusalKind::Invalid, "{successor}");
    }
    fixture.execute(&person("carla"), supersede(H1, None));
    mark_cause(&mut fixture, H2);
    assert_eq!(labels(&fixture), [(2, "Root cause"), (3, "Plausible"), (1, "Plausible")]);
}

#[test]
fn an_agent_cannot_change_a_root_cause() {
    let mut fixture = three_passed();
    mark_cause(&mut fixture, H1);
    for command in [
        supersede(H1, Some(H2)),
        mark_contributing(H1, "Only in part."),
        Command::Item(ItemCommand::EditText { item: H1.into(), text: "Something else.".into() }),
    ] {
        let refused = fixture.try_execute(&agent(Role::Coordinator), &command);
        assert_eq!(refused.expect_err("it is refused").kind, RefusalKind::Forbidden);
    }
}

#[test]
fn a_new_question_ends_a_dismissal() {
    let mut fixture = Fixture::open();
    let dismiss = |key: &str| {
        Command::Team(TeamCommand::Stream(StreamCommand::Dismiss { streams: vec![key.into()] }))
    };
    assert!(fixture.try_execute(&agent(Role::Investigator), &dismiss("metrics")).is_err());
    fixture.execute(&agent(Role::Coordinator), dismiss("metrics"));
    fixture.execute(&agent(Role::Coordinator), dismiss("war-room"));
    let dismissed = |fixture: &Fixture| {
        ["metrics", "war-room"].map(|key| fixture.state.is_dismissed(&key.into()))
    };
    assert_eq!(dismissed(&fixture), [true, true]);
    propose(&mut fixture, 1);
    assert_eq!(dismissed(&fixture), [false, true]);
}

fn entry(secs: i64, kind: TimelineEntryKind, text: &str) -> NewTimelineEntry {
    let occurred = Occurred::point(START.plus_secs(secs - 3_600), Precision::Second);
    NewTimelineEntry { kind, ..NewTimelineEntry::at(occurred, text) }
}

fn add(fixture: &mut Fixture, entry: NewTimelineEntry) -> CommandResult {
    fixture
        .execute(&person("carla"), Command::Timeline(TimelineCommand::Add { moments: vec![entry] }))
}

#[test]
fn only_a_similar_entry_at_about_the_same_time_is_a_likely_duplicate() {
    use TimelineEntryKind::{Change, Moment};
    for (secs, kind, text, is_duplicate) in [
        (0, Change, "Rollback of checkout to 1.2.0 ends the outage", true),
        (9, Moment, "Checkout rolls back to 1.2.0", true),
        (300, Change, "On-call rolls checkout back to 1.2.0", false),
        (10, Moment, "checkout pools drop from 8 to 0 after the rollback", false),
        (0, Change, "payments 1.2.1 deployed", false),
    ] {
        let mut fixture = Fixture::open();
        add(&mut fixture, entry(0, Change, "On-call rolls checkout back to 1.2.0"));
        let hint = add(&mut fixture, entry(secs, kind, text)).hint;
        assert_eq!(
            hint.is_some_and(|hint| hint.contains("“On-call rolls")),
            is_duplicate,
            "{text}"
        );
        assert_eq!(likely_duplicate(&fixture.state, TimelineEntryId(2)).is_some(), is_duplicate);
    }
}

#[test]
fn a_merged_entry_gives_its_evidence_and_milestone_to_the_original() {
    let mut fixture = Fixture::open();
    let (original, duplicate) = (TimelineEntryId(1), TimelineEntryId(2));
    let evidence = fixture.run_query(Outcome::Value, "1");
    add(&mut fixture, entry(0, TimelineEntryKind::Moment, "Rolled back"));
    let second = NewTimelineEntry {
        evidence: vec![(evidence, None)],
        milestone: Some(Milestone::Mitigated),
        ..entry(2, TimelineEntryKind::Change, "Rollback")
    };
    add(&mut fixture, second);
    let shown =
        |fixture: &Fixture| items(&fixture.state, &names(), Lanes::default(), Axis::Occurred).len();

    fixture.execute(&person("carla"), merge(duplicate, Some(original)));
    let kept = &fixture.state.moments[&original];
    assert_eq!((kept.cites[0].id, kept.kind), (evidence.into(), TimelineEntryKind::Change));
    assert_eq!(fixture.state.milestones[&Milestone::Mitigated], original);
    assert_eq!(shown(&fixture), 1);
    let cycle = merge(original, Some(duplicate));
    assert_eq!(refusal(&mut fixture, &cycle), RefusalKind::Conflict);

    fixture.execute(&person("carla"), merge(duplicate, None));
    assert_eq!(shown(&fixture), 2);
}

#[test]
fn a_calculation_is_as_old_as_its_inputs() {
    let mut fixture = Fixture::open();
    let earlier = fixture.run_query(Outcome::Value, "1");
    propose(&mut fixture, 2);
    let later = fixture.run_query(Outcome::Value, "1");
    for (test, input, passed) in [(1, earlier, 0), (2, later, 1)] {
        let spec = QuerySpec::calculation("SELECT 1", &[input.to_string()]);
        let command = Command::Evidence(EvidenceCommand::AskQuery {
            stream: "war-room".into(),
            source: SOURCE.into(),
            query: Query { ask: spec, window: Window { start: START, end: START } },
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        });
        fixture.execute(&person("carla"), command);
        let id = EvidenceId(later.0 + test);
        fixture.execute_system(&crate::fixture::answer(id, Outcome::Value, "1", fixture.now));
        answer(&mut fixture, test, Observed::No, &[id]);
        let hypothesis = &fixture.state.hypotheses[&HypothesisId(test)];
        assert_eq!(count_tests(&fixture.state, hypothesis).passed, passed);
    }
}
