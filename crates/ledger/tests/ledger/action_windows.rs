//! An action's windows stop at its neighbours and at the onset, and it has one outcome.

use crate::fixture::{Fixture, START, answer, names, person, report_outcome};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, EvidenceId};
use ledger::model::command::{
    ActionCommand, Command, EvidenceCommand, NewTimelineEntry, ReportCommand, TimelineCommand,
};
use ledger::model::event::{
    Direction, Effect, Measurement, Occurred, Precision, Profile, StatedOutcome, TimelineEntryKind,
};
use ledger::model::refusal::Refusal;
use ledger::rules::action_status::judge_action;
use ledger::rules::{describe_change, effect_windows, lookback_secs};
use report::{NumberPoints, build_report};
use std::collections::BTreeMap;
use std::sync::Arc;

const A1: ActionId = ActionId(1);

fn at(secs: i64) -> Micros {
    START.plus_secs(secs)
}

fn window(from: i64, to: i64) -> Window {
    Window { start: at(from), end: at(to) }
}

fn effect(metric: &str) -> Effect {
    Effect {
        stream: "metrics".into(),
        source: "prometheus".into(),
        ask: QuerySpec::PromqlRange { text: metric.into(), step_secs: 30, piece_secs: None },
        direction: Direction::Down,
        before_secs: 600,
        settle_secs: 0,
        after_secs: 600,
    }
}

/// An incident one hour after `START`, with an action at each of `times`.
fn with_actions(metric: &str, times: &[i64]) -> Fixture {
    let mut fixture = Fixture::open();
    fixture.now = at(3_600);
    times.iter().for_each(|secs| add_action(&mut fixture, metric, *secs));
    fixture
}

fn add_action(fixture: &mut Fixture, metric: &str, secs: i64) {
    let (text, by, how) = ("Restart".to_owned(), String::new(), String::new());
    let done = ActionCommand::Done { action: None, text, by, at: at(secs), how };
    fixture.execute(&person("max"), Command::Action(done));
    let action = *fixture.state.actions.keys().last().expect("an action");
    let choose = ActionCommand::ChooseMetric { action, effect: effect(metric) };
    fixture.execute(&person("max"), Command::Action(choose));
}

fn set_onset(fixture: &mut Fixture, secs: i64) {
    Arc::make_mut(fixture.state.incident.as_mut().expect("an incident")).onset = Some(at(secs));
}

fn windows(fixture: &Fixture, number: u32) -> (Window, Window) {
    effect_windows(&fixture.state, &fixture.state.actions[&ActionId(number)]).expect("it is done")
}

fn statistics(points: u32, [low, median, high]: [&str; 3]) -> Measurement {
    Measurement {
        evidence: EvidenceId(1),
        points,
        low: low.into(),
        median: median.into(),
        high: high.into(),
        median_range: None,
        series: BTreeMap::new(),
    }
}

/// Measures A-1 on `errors`, which was between 20 and 40 before it.
fn measure(
    fixture: &mut Fixture,
    windows: [Window; 2],
    points: u32,
    median: &str,
) -> Result<(), Refusal> {
    let [first, second] = windows.map(|window| {
        let spec =
            QuerySpec::PromqlRange { text: "errors".into(), step_secs: 15, piece_secs: None };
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
        let id = *fixture.state.evidence.keys().last().expect("a run");
        fixture.execute_system(&answer(id, Outcome::Value, "1", fixture.now));
        id
    });
    let before = Measurement { evidence: first, ..statistics(20, ["20", "30", "40"]) };
    let after = Measurement { evidence: second, ..statistics(points, [median; 3]) };
    let command = Command::Action(ActionCommand::Measure { action: A1, before, after });
    fixture.try_execute(&person("max"), &command).map(drop)
}

fn status(fixture: &Fixture) -> String {
    judge_action(&fixture.state, &fixture.state.actions[&A1]).summarize()
}

#[test]
fn windows_stop_at_the_neighbours_and_the_onset() {
    let mut fixture = with_actions("errors", &[1_000, 1_200, 1_200]);
    set_onset(&mut fixture, 700);
    assert_eq!(windows(&fixture, 1), (window(700, 1_000), window(1_000, 1_200)));
    assert_eq!(windows(&fixture, 2), (window(1_000, 1_200), window(1_200, 1_800)));
    assert_eq!(windows(&fixture, 3), windows(&fixture, 2));
}

#[test]
fn an_action_before_the_onset_keeps_its_windows() {
    let mut fixture = with_actions("errors", &[1_000]);
    set_onset(&mut fixture, 1_100);
    assert_eq!(windows(&fixture, 1), (window(400, 1_000), window(1_000, 1_600)));
}

#[test]
fn the_before_window_skips_points_that_look_back_across_its_boundary() {
    let mut fixture = with_actions("rate(errors[2m])", &[1_000, 1_120, 1_500]);
    set_onset(&mut fixture, 700);
    let before = [1, 2, 3].map(|number| windows(&fixture, number).0);
    assert_eq!(before, [window(820, 1_000), window(1_000, 1_120), window(1_240, 1_500)]);
}

#[test]
fn lookback_is_the_longest_range_outside_strings() {
    let metrics =
        ["up", "rate(a[30s]) / rate(b[1m30s])", "max_over_time(a[5m:10s])", r#"a{code=~"5[03]."}"#];
    assert_eq!(metrics.map(|metric| lookback_secs(&effect(metric))), [0, 90, 300, 0]);
}

#[test]
fn an_early_reading_is_labelled_and_cannot_replace_the_final_one() {
    let mut fixture = with_actions("errors", &[1_000]);
    let [early, whole] = [1_030, 1_600].map(|end| [window(400, 1_000), window(1_000, end)]);
    for (median, reading) in [
        ("35", "Still failing"),
        ("21", "Early reading: unchanged"),
        ("5", "Early reading: improved"),
        ("50", "Early reading: worse"),
    ] {
        measure(&mut fixture, early, 3, median).expect("an early reading");
        assert_eq!(status(&fixture), format!("{reading} so far"));
    }
    measure(&mut fixture, whole, 41, "35").expect("the whole window");
    assert_eq!(status(&fixture), "No effect (metric chosen afterwards)");
    assert!(measure(&mut fixture, early, 3, "5").is_err());
}

#[test]
fn a_measurement_loses_its_verdict_when_its_windows_turn_out_wrong() {
    let mut fixture = with_actions("errors", &[1_000]);
    measure(&mut fixture, [window(400, 1_000), window(1_000, 1_600)], 41, "0").expect("measured");
    set_onset(&mut fixture, 700);
    assert!(status(&fixture).ends_with("include time before the incident"));
    add_action(&mut fixture, "errors", 1_200);
    assert_eq!(status(&fixture), "Needs measuring again: the windows include A-2");
    measure(&mut fixture, [window(700, 1_000), window(1_000, 1_200)], 14, "30").expect("again");
    assert_eq!(status(&fixture), "No effect (metric chosen afterwards)");
}

#[test]
fn a_measured_action_is_never_called_not_measured() {
    let mut fixture = with_actions("errors", &[1_000]);
    measure(&mut fixture, [window(400, 1_000), window(1_000, 1_600)], 3, "35").expect("measured");
    let report = report_outcome(A1, Some(StatedOutcome::NoEffect));
    fixture.execute(&person("max"), report);
    assert_eq!(status(&fixture), "Still failing (reported: No effect)");
}

#[test]
fn an_improvement_names_a_later_change_and_a_differing_report() {
    let mut fixture = with_actions("errors", &[1_000]);
    measure(&mut fixture, [window(400, 1_000), window(1_000, 1_600)], 41, "0").expect("measured");
    let change = |secs| NewTimelineEntry {
        kind: TimelineEntryKind::Change,
        ..NewTimelineEntry::at(Occurred::point(at(secs), Precision::Second), "Deploy".to_owned())
    };
    let entries = vec![change(1_005), change(1_200), change(1_700)];
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    let report = report_outcome(A1, Some(StatedOutcome::NoEffect));
    fixture.execute(&person("max"), report);
    let doubts = format!("another change followed at {}; reported: No effect", at(1_200).clock());
    assert_eq!(status(&fixture), format!("Improved (metric chosen afterwards; {doubts})"));
}

#[test]
fn a_stray_healthy_point_does_not_hide_a_recovery() {
    let certain = |values: [&str; 3], range: [&str; 2]| Measurement {
        median_range: Some(range.map(str::to_owned)),
        ..statistics(20, values)
    };
    let before = certain(["0", "30", "40"], ["27", "33"]);
    let change = |after| describe_change(&before, &after);
    assert!(change(certain(["0", "0", "30"], ["0", "1"])).starts_with("the median fell"));
    assert!(change(certain(["20", "24", "30"], ["22", "26"])).contains("did not change"));
    assert!(change(certain(["30", "45", "50"], ["30", "50"])).contains("probably rose"));
}

#[test]
fn management_reads_no_id_and_no_respelled_name_beside_an_action() {
    let describe_report = |fixture: &Fixture| {
        let numbers = NumberPoints::default();
        let report = build_report(&fixture.state, &names(), Profile::Management, &[], &numbers);
        format!("{:?}", report.expect("a report").sections).to_lowercase()
    };
    let mut fixture = with_actions("errors", &[1_000]);
    measure(&mut fixture, [window(400, 1_000), window(1_000, 1_600)], 41, "0").expect("measured");
    let alias = ReportCommand::SetAlias { name: "errors".into(), alias: "failures".into() };
    fixture.execute(&person("carla"), Command::Report(alias));
    let report = describe_report(&fixture);
    assert!(report.contains("a median of") && !report.contains("errors"), "{report}");

    add_action(&mut fixture, "errors", 1_200);
    let report = describe_report(&fixture);
    assert!(report.contains("includes another action") && !report.contains("a-2"), "{report}");
}
