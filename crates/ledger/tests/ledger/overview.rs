//! The dashboard view.

use crate::fixture::{Fixture, names, person, report_outcome};
use ledger::id::{ActionId, HypothesisId};
use ledger::model::command::{
    ActionCommand, Command, Expectation, HypothesisCommand, NewPrediction, NoteCommand,
};
use ledger::model::event::StatedOutcome;
use ledger::rules::drafts::{Drafts, draft_summary};
use ledger::rules::steps::{Step, StepRole};
use views::note_feed::FeedRow;
use views::overview::{Overview, build_overview};

fn overview(fixture: &Fixture, viewer: &str, limit: usize) -> Overview {
    build_overview(&fixture.state, &names(), &viewer.into(), limit)
}

fn note() -> Command {
    Command::Note(NoteCommand::WriteParagraph { text: "Looking.".into() })
}

#[test]
fn the_note_is_newest_first_with_each_prediction_in_its_pass() {
    let pass = || Command::Note(NoteCommand::StartPass { title: "Triage".into() });
    let predict = || {
        Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
            stream: "metrics".into(),
            expects: Expectation { text: "It doubles.".into(), hypothesis: None },
            concerns: None,
            about: "Throughput".into(),
        }))
    };
    let mut fixture = Fixture::open();
    for command in [note(), predict(), pass(), predict(), note(), pass(), note(), predict(), note()]
    {
        fixture.advance_secs(60);
        fixture.execute(&person("carla"), command);
    }
    let rows = |limit| {
        overview(&fixture, "max", limit)
            .note
            .rows
            .iter()
            .map(FeedRow::anchor)
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(rows(20), "pass-2 N-4 P-3 N-3 pass-1 N-2 P-2 pass-0 P-1 N-1");
    assert_eq!(rows(3), "pass-2 N-4 P-3 N-3");
}

#[test]
fn the_first_finding_ends_the_setup() {
    let mut fixture = Fixture::open();
    assert!(overview(&fixture, "carla", 0).setup.expect("a new incident").has_team);
    fixture.record_finding("The pool is full.");
    assert_eq!(overview(&fixture, "carla", 0).setup, None);
}

#[test]
fn a_draft_follows_the_record_until_a_person_writes_something_newer() {
    assert_eq!(draft_summary(&Fixture::open().state), Drafts::default());
    let (mut fixture, action) = (crate::steps::investigated(), ActionId(1));
    let finding = fixture.record_finding("Half of the uploads fail.");
    let steps = [Step::new(StepRole::Impact, None, Some(finding), "")];
    let propose = ActionCommand::Propose { text: "Roll back".into(), how: "".into(), effect: None };
    for command in [Command::write_steps(HypothesisId(1), &steps), Command::Action(propose)] {
        fixture.execute(&person("carla"), command);
    }
    let drafts = draft_summary(&fixture.state);
    assert_eq!(drafts.impact, Some(format!("Half of the uploads fail ({finding}).")));
    assert_eq!(drafts.status, None);

    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteStatus { text: "Looking.".into() }),
    );
    let (text, by, how) = Default::default();
    let done = ActionCommand::Done { action: Some(action), text, by, at: fixture.now, how };
    fixture.execute(&person("carla"), Command::Action(done));
    assert_eq!(draft_summary(&fixture.state).status, None);
    fixture.execute(&person("carla"), report_outcome(action, Some(StatedOutcome::NoEffect)));
    let status = "Done: Roll back (A-1). No effect (reported, not measured).".to_owned();
    assert_eq!(draft_summary(&fixture.state).status, Some(status));
}
