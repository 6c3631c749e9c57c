//! Proposing, approving, recording and measuring actions.

use crate::confirmations::open_unconfirmed;
use crate::fixture::{Fixture, START, answer, names, person};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, EvidenceId, PredictionId};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    ActionCommand, Command, EvidenceCommand, Expectation, HypothesisCommand, NewPrediction,
    RetractionCommand, SystemCommand,
};
use ledger::model::event::{ActionEvent, Direction, Effect, Measurement, Score};
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::rules::{Unmeasured, Verdict, verdict_of};
use std::collections::BTreeMap;
use views::action::{ActionPage, action_page};
use views::chip::{ItemStatus, chip};

const A1: ActionId = ActionId(1);

/// Produce requests per second: every minute for ten minutes before the action, then every 30
/// seconds from 17:45:14.
const BEFORE: [f64; 11] = [
    11_791.0, 11_583.0, 11_770.0, 11_615.0, 11_472.0, 11_556.0, 11_883.0, 11_818.0, 11_728.0,
    11_870.0, 11_400.0,
];
const AFTER: [f64; 9] =
    [35_900.0, 35_900.0, 36_300.0, 36_300.0, 35_000.0, 35_000.0, 33_100.0, 33_100.0, 33_100.0];

fn sample_spec() -> QuerySpec {
    QuerySpec::PromqlRange {
        text: "sum(rate(produce_requests_total[1m]))".into(),
        step_secs: 60,
        piece_secs: None,
    }
}

fn effect(direction: Direction) -> Effect {
    Effect {
        stream: "metrics".into(),
        source: "prometheus".into(),
        ask: sample_spec(),
        direction,
        before_secs: 600,
        settle_secs: 120,
        after_secs: 600,
    }
}

fn propose(effect: Option<Effect>) -> Command {
    let how = "kubectl scale deployment replicator --replicas 0".to_owned();
    Command::Action(ActionCommand::Propose {
        text: "Stop the eight replication consumers.".into(),
        how,
        effect,
    })
}

fn done(action: Option<ActionId>, by: &str, at: Micros) -> Command {
    Command::Action(ActionCommand::Done {
        action,
        text: "Publishers from 11 to 20.".into(),
        by: by.into(),
        at,
        how: String::new(),
    })
}

fn verdict(fixture: &Fixture) -> Option<Verdict> {
    verdict_of(fixture.state.actions.get(&A1).expect("A-1"))
}

/// Runs the action's metric over `window` and records a result.
fn run(fixture: &mut Fixture, window: Window) -> EvidenceId {
    run_query(fixture, sample_spec(), window)
}

fn run_query(fixture: &mut Fixture, spec: QuerySpec, window: Window) -> EvidenceId {
    let id = submit(fixture, spec, window);
    fixture.execute_system(&answer(id, Outcome::Value, "1", fixture.now));
    id
}

fn submit(fixture: &mut Fixture, spec: QuerySpec, window: Window) -> EvidenceId {
    let command = Command::Evidence(EvidenceCommand::AskQuery {
        stream: "metrics".into(),
        source: "prometheus".into(),
        query: Query { ask: spec, window },
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    });
    fixture.execute(&person("max"), command);
    let id = *fixture.state.evidence.last_key_value().expect("a run").0;
    fixture.advance_secs(1);
    id
}

fn measured(evidence: EvidenceId, values: &[f64]) -> Measurement {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    let median = f64::midpoint(sorted[(sorted.len() - 1) / 2], sorted[sorted.len() / 2]);
    let points = u32::try_from(values.len()).expect("few values");
    let high = sorted[sorted.len() - 1].to_string();
    Measurement {
        evidence,
        points,
        low: sorted[0].to_string(),
        median: median.to_string(),
        high,
        median_range: None,
        series: BTreeMap::new(),
    }
}

/// Records the action as done at 13:10 and measures it over the resulting windows.
fn measure(fixture: &mut Fixture, before: &[f64], after: &[f64]) -> Result<(), Refusal> {
    let at = START.plus_secs(600);
    fixture.now = at;
    fixture.execute(&person("max"), done(Some(A1), "", at));
    fixture.now = at.plus_secs(900);
    let window_before = run(fixture, Window::new(at.plus_secs(-600), at).expect("ten minutes"));
    let window_after =
        run(fixture, Window::new(at.plus_secs(120), at.plus_secs(720)).expect("ten minutes"));
    let command = ActionCommand::Measure {
        action: A1,
        before: measured(window_before, before),
        after: measured(window_after, after),
    };
    fixture.try_execute(&person("max"), &Command::Action(command)).map(drop)
}

#[test]
fn change_in_the_expected_direction_is_improved() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    assert_eq!(verdict(&fixture), Some(Verdict::Improved));
}

#[test]
fn change_in_the_opposite_direction_is_worse() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Down))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    assert_eq!(verdict(&fixture), Some(Verdict::Worse));
}

#[test]
fn change_within_noise_has_no_effect() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &BEFORE.map(|value| value + 50.0))
        .expect("both windows were queried");
    assert_eq!(verdict(&fixture), Some(Verdict::None));
}

#[test]
fn single_baseline_point_gives_no_verdict() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &[100.0], &[101.0; 20]).expect("both windows were queried");
    assert_eq!(verdict(&fixture), Some(Verdict::Unmeasured(Unmeasured::TooFewPoints)));
    let expected = "the median went from 100 to 101, +1, +1% (few samples: 1 before, 20 after)";
    assert_eq!(page(&fixture).row.did, expected);
}

#[test]
fn a_window_without_numbers_is_unmeasured() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    let at = START.plus_secs(600);
    fixture.now = at;
    fixture.execute(&person("max"), done(Some(A1), "", at));
    fixture.now = at.plus_secs(900);
    let [before, after] = [(-600, 0), (120, 720)].map(|(from, to)| {
        run(&mut fixture, Window::new(at.plus_secs(from), at.plus_secs(to)).expect("ten minutes"))
    });
    let nothing = Measurement {
        points: 0,
        low: String::new(),
        median: String::new(),
        high: String::new(),
        ..measured(after, &AFTER)
    };
    let command =
        ActionCommand::Measure { action: A1, before: measured(before, &BEFORE), after: nothing };
    fixture.execute(&person("max"), Command::Action(command));
    assert_eq!(verdict(&fixture), Some(Verdict::Unmeasured(Unmeasured::NoNumbers)));
}

#[test]
fn expected_effect_cannot_be_added_after_the_action() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), done(None, "", fixture.now));
    assert_eq!(verdict(&fixture), Some(Verdict::Unmeasured(Unmeasured::NoExpectation)));
    let late = ActionEvent::EffectExpected { action: A1, effect: Box::new(effect(Direction::Up)) };
    fixture.append(&"max".into(), &[late.into()]);
    assert_eq!((&fixture.state.actions[&A1].expects, fixture.state.problems.len()), (&None, 1));
}

#[test]
fn measurement_must_use_the_derived_windows() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    let at = START.plus_secs(600);
    fixture.now = at;
    fixture.execute(&person("max"), done(Some(A1), "", at));
    fixture.now = at.plus_secs(900);
    let before = run(&mut fixture, Window::new(at.plus_secs(-600), at).expect("ten minutes"));
    let other =
        run(&mut fixture, Window::new(at.plus_secs(180), at.plus_secs(780)).expect("ten minutes"));
    let command = ActionCommand::Measure {
        action: A1,
        before: measured(before, &BEFORE),
        after: measured(other, &AFTER),
    };
    let refusal = fixture
        .try_execute(&person("max"), &Command::Action(command))
        .expect_err("it is another window");
    assert!(refusal.why.contains("after"), "{refusal}");
}

/// Half of the storage nodes did not respond after the action, so the sum looks like a drop.
#[test]
fn measurement_refuses_a_partial_result() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Down))));
    fixture.now = DONE;
    fixture.execute(&person("max"), done(Some(A1), "", DONE));
    fixture.now = DONE.plus_secs(900);
    let (before, after) =
        (run(&mut fixture, window(-600, 0)), submit(&mut fixture, sample_spec(), window(120, 720)));
    let mut partial = answer(after, Outcome::Value, "1", fixture.now);
    if let SystemCommand::RecordAnswer { summary, .. } = &mut partial {
        summary.missing = vec!["some of its storage nodes did not answer".into()];
    }
    fixture.execute_system(&partial);
    let command = ActionCommand::Measure {
        action: A1,
        before: measured(before, &AFTER),
        after: measured(after, &BEFORE),
    };
    let refusal =
        fixture.try_execute(&person("max"), &Command::Action(command)).expect_err("it is partial");
    assert_eq!(
        refusal.why,
        format!("{after} is partial: some of its storage nodes did not answer")
    );
}

#[test]
fn agent_can_propose_but_not_approve_or_complete() {
    let mut fixture = Fixture::open();
    let agent = Actor { nature: ActorKind::Agent, ..person("bot") };
    fixture.execute(&agent, propose(None));
    for command in [
        done(Some(A1), "", fixture.now),
        Command::Action(ActionCommand::Decide { action: A1, approve: true, why: String::new() }),
    ] {
        assert_eq!(
            fixture.try_execute(&agent, &command).expect_err("agents may only propose").kind,
            RefusalKind::Forbidden
        );
    }
}

#[test]
fn action_recorded_for_someone_else_needs_confirmation() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), done(None, "operations", fixture.now));
    let confirm = Command::Action(ActionCommand::Confirm { action: A1 });
    assert!(
        fixture.try_execute(&person("carla"), &confirm).is_err(),
        "the recorder cannot confirm"
    );
    fixture.execute(&person("max"), confirm);
    assert!(fixture.state.actions[&A1].confirmed.is_some());
}

#[test]
fn declining_needs_a_reason_and_does_not_block_completion() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(None));
    let decline = |why: &str| {
        Command::Action(ActionCommand::Decide { action: A1, approve: false, why: why.into() })
    };
    assert!(fixture.try_execute(&person("carla"), &decline("")).is_err());
    fixture.execute(&person("carla"), decline("Not while two brokers are down."));
    let result = fixture.execute(&person("max"), done(Some(A1), "", fixture.now));
    assert!(result.hint.is_some_and(|hint| hint.contains("declined")));
}

#[test]
fn a_recovery_is_not_dated_within_a_scrape_before_an_action() {
    let mut fixture = Fixture::open();
    let acted = fixture.now;
    fixture.execute(&person("max"), done(None, "", acted));
    let lanes = fixture.state.list_lanes();
    let date =
        |secs| fixture.state.date_recovery(&lanes, acted.plus_secs(secs)).secs() - acted.secs();
    assert_eq!([-60, -10, 0, 10].map(date), [-60, 0, 0, 10]);
}

#[test]
fn a_fault_that_comes_in_bursts_is_not_dated_within_a_pause_before_an_action() {
    let mut fixture = open_unconfirmed();
    let acted = fixture.now;
    fixture.execute(&person("max"), done(None, "", acted));
    let date = |secs| {
        let (mut lanes, stopped) = (fixture.state.list_lanes(), acted.plus_secs(secs));
        let episode = &mut lanes.rules[0].episodes[0];
        (episode.stopped, episode.pause_secs) = (Some(stopped), 60);
        fixture.state.date_recovery(&lanes, stopped).secs() - acted.secs()
    };
    assert_eq!([-120, -60].map(date), [-120, 0]);
}

#[test]
fn completion_time_cannot_be_in_the_future() {
    let mut fixture = Fixture::open();
    let refusal = fixture
        .try_execute(&person("max"), &done(None, "", fixture.now.plus_secs(60)))
        .expect_err("not yet");
    assert_eq!(refusal.kind, RefusalKind::Invalid);
}

#[test]
fn retracting_a_measurement_flags_the_action() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    let refuting = fixture.run_query(Outcome::Value, "1");
    let (why, believed) = ("The exporter counted twice.".to_owned(), String::new());
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: EvidenceId(2).into(),
            reasons: vec![refuting.into()],
            why,
            believed,
        }),
    );
    assert_eq!(chip(&fixture.state, A1.into()).expect("A-1").standing, ItemStatus::CitesFallen);
}

/// When [`measure`] records the action as done.
const DONE: Micros = Micros(START.0 + 600_000_000);

fn window(from: i64, to: i64) -> Window {
    Window::new(DONE.plus_secs(from), DONE.plus_secs(to)).expect("a window")
}

fn page(fixture: &Fixture) -> ActionPage {
    action_page(&fixture.state, &names(), &"max".into(), A1).expect("A-1")
}

fn correct(at: Micros) -> Command {
    Command::Action(ActionCommand::Correct { action: A1, at })
}

#[test]
fn after_window_cannot_be_queried_until_it_ends() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    fixture.now = DONE;
    fixture.execute(&person("max"), done(Some(A1), "", DONE));
    let command = Command::Evidence(EvidenceCommand::AskQuery {
        stream: "metrics".into(),
        source: "prometheus".into(),
        query: Query { ask: sample_spec(), window: window(120, 720) },
        policy: String::new(),
        question: None,
        rerun_of: None,
        control_of: None,
        expects: None,
    });
    fixture.now = DONE.plus_secs(719);
    let refusal =
        fixture.try_execute(&person("max"), &command).expect_err("the window ends in one second");
    assert!(refusal.why.contains("10 Sep 2026 13:22:00 UTC"), "{refusal}");
    fixture.now = DONE.plus_secs(720);
    fixture.execute(&person("max"), command);
}

/// The action was recorded late without an explicit time, so its windows were wrong.
#[test]
fn time_correction_moves_windows_and_keeps_history() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    let at = DONE.plus_secs(-300);
    fixture.execute(&person("lena"), correct(at));
    assert_eq!(verdict(&fixture), Some(Verdict::Unmeasured(Unmeasured::NotCompared)));
    let page = page(&fixture);
    assert_eq!(page.windows, Some((window(-900, -300), window(-180, 420))));
    let done = page.row.done.expect("it is done");
    let earlier: Vec<(&str, Micros)> =
        done.earlier.iter().map(|(by, at)| (by.by.name.as_str(), *at)).collect();
    assert_eq!((done.at, earlier), (at, vec![("Max", DONE)]));
    assert_eq!(done.corrected.map(|by| by.by.name).as_deref(), Some("Lena"));
}

#[test]
fn correction_by_another_person_needs_confirmation() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), done(None, "", fixture.now));
    fixture.execute(&person("lena"), correct(fixture.now.plus_secs(-60)));
    let confirm = Command::Action(ActionCommand::Confirm { action: A1 });
    assert!(
        fixture.try_execute(&person("lena"), &confirm).is_err(),
        "the corrector cannot confirm"
    );
    fixture.execute(&person("max"), confirm);
    assert!(fixture.state.actions[&A1].confirmed.is_some());
}

#[test]
fn only_a_completed_action_can_be_corrected() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(None));
    assert_eq!(
        fixture.try_execute(&person("max"), &correct(START)).expect_err("not done").kind,
        RefusalKind::Conflict
    );
}

/// The author of a backdated action has already seen its effect.
#[test]
fn backdated_action_is_marked_stated_afterwards() {
    let mut fixture = Fixture::open();
    fixture.now = DONE.plus_secs(900);
    let stated = fixture.now;
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    fixture.execute(&person("max"), done(Some(A1), "", DONE));
    let [before, after] =
        [(-600, 0), (120, 720)].map(|(from, to)| run(&mut fixture, window(from, to)));
    let command = ActionCommand::Measure {
        action: A1,
        before: measured(before, &BEFORE),
        after: measured(after, &AFTER),
    };
    fixture.execute(&person("max"), Command::Action(command));
    assert_eq!(verdict(&fixture), Some(Verdict::StatedAfterwards));
    assert_eq!(page(&fixture).row.effect.and_then(|effect| effect.stated_afterwards), Some(stated));
}

/// Stated at 13:10:30, done at 13:10:45 and recorded as 13:10.
#[test]
fn an_expectation_from_the_minute_of_the_action_is_a_prediction() {
    let mut fixture = Fixture::open();
    fixture.now = DONE.plus_secs(30);
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    fixture.now = DONE.plus_secs(50);
    fixture.execute(&person("max"), done(Some(A1), "", DONE));
    assert_eq!(page(&fixture).row.effect.map(|effect| effect.stated_afterwards), Some(None));
}

/// FetchFollower local time of E, in ms.
const E: &[f64] = &[17.0, 30.0, 47.0];

/// Measures two brokers. D drops from 12-15 ms to 1 ms. E has the given values; an empty slice
/// omits it.
fn measure_two_brokers(e_before: &[f64], e_after: &[f64]) -> Option<Verdict> {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Down))));
    fixture.now = DONE;
    fixture.execute(&person("max"), done(Some(A1), "", DONE));
    fixture.now = DONE.plus_secs(900);
    let sides = [
        (window(-600, 0), [12.0, 13.0, 15.0], e_before),
        (window(120, 720), [1.0, 1.0, 1.0], e_after),
    ];
    let [before, after] = sides.map(|(window, d, e)| {
        let id = run(&mut fixture, window);
        let present =
            [("D", d.as_slice()), ("E", e)].into_iter().filter(|(_, values)| !values.is_empty());
        let series =
            present.map(|(name, values)| (name.to_owned(), measured(id, &values.repeat(3))));
        Measurement { series: series.collect(), ..measured(id, &[d.as_slice(), e].concat()) }
    });
    fixture.execute(
        &person("max"),
        Command::Action(ActionCommand::Measure { action: A1, before, after }),
    );
    verdict(&fixture)
}

#[test]
fn one_recovering_broker_counts_as_improved() {
    assert_eq!(measure_two_brokers(E, &[17.0, 31.0, 47.0]), Some(Verdict::Improved));
}

#[test]
fn one_broker_better_and_one_worse_is_mixed() {
    assert_eq!(measure_two_brokers(E, &[90.0, 90.0, 90.0]), Some(Verdict::Mixed));
}

#[test]
fn missing_or_new_series_makes_the_verdict_incomplete() {
    assert_eq!(measure_two_brokers(E, &[]), Some(Verdict::Incomplete));
    assert_eq!(measure_two_brokers(&[], E), Some(Verdict::Incomplete));
}

fn range(text: &str, step_secs: u32) -> QuerySpec {
    QuerySpec::PromqlRange { text: text.into(), step_secs, piece_secs: None }
}

#[test]
fn page_lists_each_spanning_metric_once_with_its_own_first() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    let idle = run_query(&mut fixture, range("min(idle)", 60), window(-3_600, 800));
    // Starts just before the action.
    let latency = run_query(&mut fixture, range("produce_total_time_ms_p99", 60), window(-74, 466));
    run_query(&mut fixture, range("produce_total_time_ms_p99", 60), window(-74, 466));
    let own = run(&mut fixture, window(-600, 720));
    run_query(&mut fixture, range("only while it settled", 15), window(0, 120));
    run_query(&mut fixture, range("one point after it", 600), window(-3_600, 800));
    assert_eq!(
        page(&fixture).beside.iter().map(|line| line.id).collect::<Vec<_>>(),
        [own, latency, idle]
    );
}

#[test]
fn page_lists_predictions_scored_with_its_measurements() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    let expects =
        Expectation { text: "Produce requests at least double.".into(), hypothesis: None };
    let about = "produce requests after the stop".to_owned();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
            stream: "metrics".into(),
            expects,
            concerns: None,
            about,
        })),
    );
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    let (prediction, evidence, why) = (PredictionId(1), vec![EvidenceId(2)], String::new());
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::ScorePrediction {
            prediction,
            score: Score::Hit,
            evidence,
            why,
        }),
    );
    assert_eq!(page(&fixture).predictions, [(prediction, Score::Hit)]);
}

#[test]
fn page_lists_contradictions_of_its_metrics() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), propose(Some(effect(Direction::Up))));
    measure(&mut fixture, &BEFORE, &AFTER).expect("both windows were queried");
    let other = fixture.run_query(Outcome::Value, "1");
    let latency = run_query(&mut fixture, range("produce_total_time_ms_p99", 60), window(-74, 466));
    let text = "For 17:43 one reads 344 ms, the other at least 354 ms.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteContradiction {
            text: text.clone(),
            sides: vec![latency.into(), other.into()],
        }),
    );
    assert_eq!(
        page(&fixture).contradictions.into_iter().map(|row| row.text.0).collect::<Vec<_>>(),
        [text]
    );
}
