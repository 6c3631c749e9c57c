//! "How it happened", and what the overview and the documents choose for an explanation.

use crate::fixture::{Fixture, START, names, person, record, report_outcome};
use evidence::reading::Outcome;
use ledger::id::{ActionId, EvidenceId, FindingId, HypothesisId, QuestionId};
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, ItemCommand, NewRefuter,
    NewTimelineEntry, NoteCommand, ReportField, RetractionCommand, TimelineCommand,
};
use ledger::model::event::{
    Milestone, Observed, Occurred, Precision, Profile, StatedOutcome, TimelineEntryKind,
};
use ledger::model::publication::Appendix;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{HypothesisState, explain_ruling_out, state_of};
use report::{Charts, ExportOptions, Lint, build, build_with_number_points, lint, markdown};
use views::header::header;
use views::note_feed::Content;
use views::overview::build_overview;
use views::steps::steps_view;
use views::timeline::TimelineParams;
use views::timeline_list::{timeline_strip, timeline_view};

const H1: HypothesisId = HypothesisId(1);
const F1: FindingId = FindingId(1);

/// H-1 leads with E-1 and F-1, and H-2 is ruled out.
pub fn investigated() -> Fixture {
    let mut fixture = Fixture::open();
    let hypotheses = [
        ("Release 4.2 of the indexer fills the disk.", Observed::No),
        ("The mailer upgrade saturates the network.", Observed::Yes),
    ];
    for ((text, observed), number) in hypotheses.into_iter().zip(1..) {
        let test = NewRefuter::Ask {
            observation: "Nothing changed.".into(),
            stream: "metrics".into(),
            component: None,
            window: None,
        };
        let propose = Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: text.into(),
            refuters: vec![test],
        });
        fixture.execute(&person("carla"), propose);
        let (question, evidence) =
            (QuestionId(number), vec![fixture.run_query(Outcome::Value, "9")]);
        let answer = Command::Hypothesis(HypothesisCommand::LookFor {
            question,
            observed,
            evidence,
            text: "We looked.".into(),
        });
        fixture.execute(&person("max"), answer);
    }
    fixture.execute(&person("max"), record("The disk is full (E-1:2-3).", Vec::new()));
    fixture
}

fn write(fixture: &mut Fixture, steps: &[Step]) -> Result<(), String> {
    let result = fixture.try_execute(&person("max"), &Command::write_steps(H1, steps));
    result.map(drop).map_err(|refusal| refusal.why)
}

fn two_steps() -> [Step; 2] {
    [
        Step::new(StepRole::Cause, Some(START.plus_secs(-49)), Some(F1), ""),
        Step::new(StepRole::Impact, None, None, "Uploads fail | retries\ntoo."),
    ]
}

fn export(fixture: &Fixture, profile: Profile) -> String {
    let document = build(&fixture.state, profile, &[]).expect("the incident is open");
    let charts = &Charts::new();
    markdown(
        &document,
        ExportOptions { exporter: "", lint: &[], head: "", charts, has_files: false },
    )
}

fn add_changes(fixture: &mut Fixture, changes: &[(i64, &str)]) {
    let entries = changes.iter().map(|(secs, text)| NewTimelineEntry {
        kind: TimelineEntryKind::Change,
        ..NewTimelineEntry::at(Occurred::point(START.plus_secs(*secs), Precision::Second), *text)
    });
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: entries.collect() }),
    );
}

#[test]
fn steps_are_read_as_they_were_written() {
    let mut fixture = investigated();
    write(&mut fixture, &two_steps()).unwrap();
    assert_eq!(fixture.state.steps(H1), two_steps());
    let rows = steps_view(&fixture.state, H1).unwrap().steps;
    assert_eq!(rows[0].text.0, "The disk is full.");
    assert_eq!(rows[0].evidence, [(EvidenceId(1), vec![2, 3])]);
    write(&mut fixture, &[]).unwrap();
    assert_eq!(fixture.state.steps(H1), []);
}

fn link(fixture: &mut Fixture, command: HypothesisChange) -> HypothesisState {
    fixture.execute(&person("max"), Command::Hypothesis(HypothesisCommand::Change(H1, command)));
    state_of(&fixture.state, &fixture.state.hypotheses[&H1])
}

#[test]
fn findings_decide_a_hypothesis_without_a_question() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "A surge.".into() }),
    );
    let flat = fixture.record_finding("Traffic is flat.");
    assert_eq!(link(&mut fixture, HypothesisChange::Support(flat)), HypothesisState::Surviving(0));
    assert_eq!(link(&mut fixture, HypothesisChange::RuleOut(flat)), HypothesisState::Refuted);
    let reason = explain_ruling_out(&fixture.state, &fixture.state.hypotheses[&H1]);
    assert_eq!(reason.as_deref(), Some("Traffic is flat. (F-1)"));
    assert!(fixture.state.questions.is_empty());

    let reasons = vec![fixture.run_query(Outcome::Value, "2").into()];
    let (why, believed) = ("Wrong service.".to_owned(), String::new());
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: flat.into(),
        reasons,
        why,
        believed,
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(state_of(&fixture.state, &fixture.state.hypotheses[&H1]), HypothesisState::Untested);
}

#[test]
fn an_unverified_zero_rules_nothing_out() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "The database.".into() }),
    );
    let empty = fixture.run_query(Outcome::NoData, "");
    fixture.execute(&person("max"), record("It logged no errors.", vec![empty]));
    assert_eq!(link(&mut fixture, HypothesisChange::RuleOut(F1)), HypothesisState::Untested);
}

#[test]
fn added_steps_follow_their_roles_and_reach_the_timeline_whole() {
    let mut fixture = investigated();
    let text = format!("Uploads wait {}, so they time out.", "much ".repeat(20).trim_end());
    let (waits, at) = (fixture.record_finding(&text), Some(START.plus_secs(-49)));
    for (role, at, finding) in
        [(StepRole::Impact, None, F1), (StepRole::Effect, at, waits), (StepRole::Cause, None, F1)]
    {
        let step = Step::new(role, at, Some(finding), "").inferred(finding == waits);
        fixture.execute(&person("max"), Command::add_step(H1, step));
    }
    let roles: Vec<_> = fixture.state.steps(H1).iter().map(|step| step.role).collect();
    assert_eq!(roles, [StepRole::Cause, StepRole::Effect]);
    let view = timeline_view(&fixture.state, &names(), &[], TimelineParams::default(), 40);
    let entry = view.entries.iter().find(|entry| Some(entry.occurred.at) == at).unwrap();
    assert_eq!(entry.text.0, format!("Effect (inferred): {text}"));
}

#[test]
fn nobody_is_sent_their_own_test() {
    let mut fixture = investigated();
    let (observation, stream) = ("It is empty.".to_owned(), "metrics".into());
    let refuters = vec![NewRefuter::Ask { observation, stream, component: None, window: None }];
    let add = Command::Hypothesis(HypothesisCommand::AddRefuters { hypothesis: H1, refuters });
    fixture.execute(&person("max"), add.clone());
    fixture.execute(&person("carla"), add);
    let pending = header(&fixture.state, &names(), &"max".into()).unwrap().needs_you;
    assert_eq!(pending.questions, [QuestionId(4)]);
}

#[test]
fn invalid_steps_are_refused_with_the_cause() {
    let step = |at, finding, text| Step::new(StepRole::Effect, at, finding, text);
    for (steps, cause) in [
        (vec![step(None, None, "")], "step 1 has no text and no finding"),
        (vec![step(None, Some(FindingId(9)), "Lost.")], "F-9 is not in this incident"),
        (vec![step(Some(START.plus_secs(3_600)), None, "Later.")], "step 1 is in the future"),
    ] {
        let why = write(&mut investigated(), &steps).unwrap_err();
        assert!(why.contains(cause), "{why}");
    }
}

#[test]
fn a_retraction_flags_its_step_everywhere() {
    let mut fixture = investigated();
    write(&mut fixture, &two_steps()).unwrap();
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: F1.into(),
        reasons: vec![EvidenceId(2).into()],
        why: "It was another disk.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    let rows = steps_view(&fixture.state, H1).unwrap().steps;
    assert_eq!((rows[0].is_flagged, rows[1].is_flagged), (true, false));
    assert!(lint(&fixture.state).contains(&Lint::RestsOnFallen(H1.into())));
    assert!(export(&fixture, Profile::Internal).contains("~~The disk is full"));
}

#[test]
fn each_audience_gets_its_part_of_the_steps() {
    let mut fixture = investigated();
    write(&mut fixture, &two_steps()).unwrap();
    let [internal, management, customer] =
        [Profile::Internal, Profile::Management, Profile::Customer].map(|to| export(&fixture, to));
    assert!(internal.contains("### Step 1: Cause, 12:59:11\n"), "{internal}");
    let (account, timeline) = internal.split_once("## Timeline").expect("a timeline");
    assert!(timeline.contains("| 12:59:11 | The disk is full. **Suspected cause.**"), "{timeline}");
    for text in ["The disk is full", "saturates the network. | We looked.", "No evidence"] {
        assert_eq!(account.matches(text).count(), 1, "{text}: {internal}");
    }
    assert!(
        management.contains("Uploads fail") && !management.contains("The disk is full"),
        "{management}"
    );
    assert!(!customer.contains("Uploads fail"), "{customer}");
}

#[test]
fn the_change_that_concerns_the_explanation_is_shown_once_among_later_ones() {
    let mut fixture = investigated();
    add_changes(&mut fixture, &[(-900, "indexer 4.2 deployed"), (-900, "Rollout of indexer 4.2")]);
    let later = ["cron", "wiki", "proxy", "cache", "queue", "docs", "the mailer"];
    add_changes(&mut fixture, &(-7..0).zip(later).collect::<Vec<_>>());
    let labels: Vec<_> = timeline_strip(&fixture.state).into_iter().map(|one| one.label).collect();
    assert_eq!(labels.iter().filter(|label| label.contains("indexer")).count(), 1, "{labels:?}");
    let view = steps_view(&fixture.state, H1).unwrap();
    assert!(!view.is_written && view.steps.iter().all(|step| step.text.0.contains("indexer")));
}

#[test]
fn the_role_of_a_step_does_not_relate_a_change_to_the_explanation() {
    let mut fixture = investigated();
    write(&mut fixture, &two_steps()).unwrap();
    add_changes(&mut fixture, &[(-900, "Impact dashboard restyled")]);
    let later = ["cron", "wiki", "proxy", "cache", "queue", "docs", "mail", "chat", "maps", "ads"];
    add_changes(&mut fixture, &(-10..0).zip(later).collect::<Vec<_>>());
    let labels: Vec<_> = timeline_strip(&fixture.state).into_iter().map(|one| one.label).collect();
    assert!(labels.iter().any(|label| label == "ads"), "{labels:?}");
    assert!(!labels.iter().any(|label| label.contains("dashboard")), "{labels:?}");
}

#[test]
fn a_long_finding_is_folded_behind_its_first_sentence_or_title() {
    let mut fixture = Fixture::open();
    let id = fixture.record_finding(&format!("The pool is full. {}", "Details follow ".repeat(20)));
    let folded = |fixture: &Fixture| {
        let note = build_overview(&fixture.state, &names(), &"max".into(), 1).note;
        let content = note.list_entries().next().map(|entry| entry.content.clone());
        let Some(Content::Written(written)) = content else { panic!("{note:?}") };
        written.folded.map(|text| text.0)
    };
    assert_eq!(folded(&fixture).as_deref(), Some("The pool is full…"));
    fixture.execute(
        &person("max"),
        Command::Item(ItemCommand::SetTitle { item: id.into(), title: "Full".into() }),
    );
    assert_eq!(folded(&fixture).as_deref(), Some("**Full**"));
}

#[test]
fn an_update_is_shown_whole_and_only_a_long_note_is_folded() {
    let fold = |text: String| {
        let mut fixture = Fixture::open();
        fixture.execute(&person("carla"), Command::Note(NoteCommand::WriteParagraph { text }));
        let note = build_overview(&fixture.state, &names(), &"max".into(), 1).note;
        let content = note.list_entries().next().map(|entry| entry.content.clone());
        let Some(Content::Written(written)) = content else { panic!("{note:?}") };
        written.folded.map(|text| text.0)
    };
    let assignment = "Max takes the metrics, and checks whether the lag grows on every partition. ";
    assert_eq!(fold(format!("Carla coordinates. {}", assignment.repeat(8))), None);
    let start = fold(format!("Carla coordinates. {}", assignment.repeat(30))).expect("it is long");
    assert!(start.contains("Max takes the metrics") && start.ends_with('…'), "{start}");
}

#[test]
fn removing_an_id_leaves_a_correct_sentence() {
    for (written, expected) in [
        ("The disk filled (H-1, high confidence).", "The disk filled (high confidence)."),
        ("The disk filled (an estimate, F-1).", "The disk filled (an estimate)."),
        ("The disk filled (see F-1; twice).", "The disk filled (twice)."),
    ] {
        let mut fixture = investigated();
        let accept = ReportField::CustomerText.to_command(written);
        fixture.execute(&person("carla"), accept);
        let text = export(&fixture, Profile::Customer).replace('\\', "");
        assert!(text.contains(expected), "{written}: {text}");
    }
}

#[test]
fn only_an_action_that_helped_is_the_resolution() {
    let mut fixture = Fixture::open();
    for (number, text, outcome) in
        [(1, "Restarted it", "no_effect"), (2, "Rolled back", "improved"), (3, "Scaled up", "")]
    {
        let (text, by, how) = (text.to_owned(), String::new(), String::new());
        let done = ActionCommand::Done { action: None, text, by, at: START, how };
        fixture.execute(&person("carla"), Command::Action(done));
        fixture.execute(
            &person("carla"),
            report_outcome(ActionId(number), StatedOutcome::parse(outcome)),
        );
    }
    let text = export(&fixture, Profile::Management);
    let order =
        ["## Fix", "Rolled back", "## Also done", "Scaled up", "## Did not help", "Restarted it"];
    assert!(order.map(|part| text.find(part).expect(part)).is_sorted(), "{text}");
}

#[test]
fn the_internal_version_has_test_answers_and_the_authors_of_notes() {
    let mut fixture = investigated();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Looking.".into() }),
    );
    let (state, all) = (&fixture.state, &Appendix::ALL);
    let built =
        build_with_number_points(state, &names(), Profile::Internal, all, &Default::default());
    let text = format!("{built:?}");
    assert!(text.contains("Answer: We looked.") && text.contains("10 Sep 13:00, Carla"), "{text}");
}

#[test]
fn the_header_counts_from_the_entry_that_marks_the_onset() {
    let (mut fixture, at) = (Fixture::open(), START.plus_secs(-60));
    let entry = NewTimelineEntry::at(Occurred::point(at, Precision::Minute), "Errors began.");
    let entries = vec![NewTimelineEntry { milestone: Some(Milestone::Onset), ..entry }];
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    assert_eq!(header(&fixture.state, &names(), &"max".into()).unwrap().onset, Some(at));
}
