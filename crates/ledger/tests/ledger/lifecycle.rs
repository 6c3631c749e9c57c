//! Automatic timeline entries and milestones, and resolving an incident.

use crate::fixture::{Fixture, START, names, person};
use ledger::model::actor::Names;
use ledger::model::command::{ActionCommand, Command, IncidentCommand, ReportCommand, TeamCommand};
use ledger::model::event::IncidentState::{self, Investigating, Mitigated, Resolved};
use ledger::model::event::Part;
use ledger::rules::milestone_times;

/// Runs each command as the coordinator, ten minutes after the previous one.
fn play(commands: impl IntoIterator<Item = Command>) -> Fixture {
    let mut fixture = Fixture::open();
    for command in commands {
        fixture.advance_secs(600);
        fixture.execute(&person("carla"), command);
    }
    fixture
}

fn change(state: IncidentState) -> Command {
    Command::Incident(IncidentCommand::ChangeState { state, why: String::new() })
}

fn resolve(summary: &str, minute: Option<i64>) -> Command {
    Command::Incident(IncidentCommand::Resolve {
        summary: summary.into(),
        at: minute.map(|minute| START.plus_secs(minute * 60)),
    })
}

/// Minutes from opening to the response, the mitigation and the resolution.
fn minutes(fixture: &Fixture) -> [Option<i64>; 3] {
    let [_, _, rest @ ..] = milestone_times(&fixture.state);
    rest.map(|time| time.at.map(|at| (at.secs() - START.secs()) / 60))
}

#[test]
fn opening_status_and_handover_reach_the_timeline_without_taking_ids() {
    let state = play([
        change(Mitigated),
        Command::Team(TeamCommand::HandOver { to: "max".into(), streams_to: Some("carla".into()) }),
    ])
    .state;
    let texts = |names: &Names| {
        state.lifecycle.iter().map(|entry| entry.describe(names)).collect::<Vec<_>>()
    };
    assert_eq!(
        texts(&names()),
        ["Carla opened the incident", "Incident mitigated", "Max took over coordination"]
    );
    assert_eq!(
        texts(&Names::default()),
        ["Incident opened", "Incident mitigated", "Coordination handed over"]
    );
    assert!(state.moments.is_empty());
}

#[test]
fn milestones_follow_the_status_and_are_withdrawn_after_a_relapse() {
    for (statuses, mitigated, resolved) in [
        (&[Mitigated, Resolved][..], Some(10), Some(20)),
        (&[Resolved], None, Some(10)),
        (&[Mitigated, Resolved, Mitigated], Some(10), None),
        (&[Resolved, Investigating], None, None),
        (&[Mitigated, Investigating, Mitigated], Some(30), None),
    ] {
        let fixture = play(statuses.iter().copied().map(change));
        assert_eq!(minutes(&fixture), [Some(0), mitigated, resolved], "{statuses:?}");
    }
}

#[test]
fn a_backdated_resolution_keeps_the_milestones_in_order() {
    assert_eq!(
        minutes(&play([change(Mitigated), resolve("Fixed.", Some(5))])),
        [Some(0), None, Some(5)]
    );
    assert_eq!(minutes(&play([resolve("Fixed.", Some(-60))])), [None, None, Some(-60)]);
}

#[test]
fn resolving_replaces_the_stale_status_and_next_step() {
    let state = play([
        resolve("Restarted.", None),
        change(Investigating),
        Command::Incident(IncidentCommand::SetNextStep { text: "Roll back.".into() }),
        resolve("Rolled back.", None),
    ])
    .state;
    assert_eq!(state.stand.last().expect("a status").text, "Rolled back.");
    assert_eq!(state.parts[&Part::Summary].text, "Rolled back.");
    assert_eq!(state.next_step(), None);
}

#[test]
fn resolving_keeps_a_summary_written_in_the_editor() {
    let write = ReportCommand::Write { part: Part::Summary, text: "Draft.".into() };
    let state = play([Command::Report(write), resolve("Fixed.", None)]).state;
    assert_eq!(state.parts[&Part::Summary].text, "Draft.");
}

#[test]
fn resolving_needs_a_summary_and_a_time_between_the_onset_and_now() {
    let mut fixture = play([Command::Incident(IncidentCommand::Describe {
        title: None,
        onset: Some(START),
        description: None,
    })]);
    for (command, cause) in [
        (resolve(" ", None), "the summary is empty"),
        (resolve("Fixed.", Some(11)), "in the future"),
        (resolve("Fixed.", Some(-1)), "only began"),
    ] {
        let refusal = fixture.try_execute(&person("carla"), &command).expect_err(cause);
        assert!(refusal.why.contains(cause), "{refusal}");
    }
}

#[test]
fn an_action_before_the_opening_starts_the_response() {
    let rollback = ActionCommand::Done {
        action: None,
        text: "Roll back".into(),
        by: String::new(),
        at: START.plus_secs(-900),
        how: String::new(),
    };
    assert_eq!(minutes(&play([Command::Action(rollback)])), [Some(-15), None, None]);
}
