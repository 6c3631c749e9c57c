//! A person's conclusion, and the places that use its words.

use crate::fixture::{Fixture, names, person};
use evidence::reading::Outcome;
use ledger::id::{FindingId, HypothesisId};
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, ItemCommand, NoteCommand,
    RetractionCommand,
};
use ledger::model::event::Profile;
use ledger::rules::drafts::{draft_conclusion, draft_summary};
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{find_retraction_warning, may_be_mitigated, root_cause};
use report::model::{Content, Report};
use report::{Lint, NumberPoints, build_report, lint};
use views::chat::chat_copy;

const H1: HypothesisId = HypothesisId(1);
const CONCLUSION: &str = "The release kept every record, so the cache dropped the prices";
const TITLE: &str = "A release filled the cache";

/// H-1 has the steps F-1 to F-3, and neither a test nor a rival.
fn explained() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "A release went out.".into() }),
    );
    for (role, text) in [
        (StepRole::Trigger, "A release went out."),
        (StepRole::Cause, "Memory is at its limit."),
        (StepRole::Impact, "Quotes fail."),
    ] {
        let step = Step::new(role, None, Some(fixture.record_finding(text)), "");
        fixture.execute(&person("max"), Command::add_step(H1, step));
    }
    fixture
}

fn conclude(text: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(
        H1,
        HypothesisChange::Conclude { text: text.into() },
    ))
}

fn concluded() -> Fixture {
    let mut fixture = explained();
    fixture.execute(
        &person("carla"),
        Command::Item(ItemCommand::SetTitle { item: H1.into(), title: TITLE.into() }),
    );
    fixture.execute(&person("carla"), conclude(CONCLUSION));
    fixture
}

fn retract(fixture: &mut Fixture, finding: FindingId) {
    let reasons = vec![fixture.run_query(Outcome::Value, "0").into()];
    let (why, believed) = ("It was another host.".to_owned(), String::new());
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: finding.into(),
            reasons,
            why,
            believed,
        }),
    );
}

fn build(fixture: &Fixture, profile: Profile) -> Report {
    build_report(&fixture.state, &names(), profile, &[], &NumberPoints::default())
        .expect("a report")
}

fn read_section(report: &Report, anchor: &str) -> String {
    format!("{:?}", report.sections.iter().find(|section| section.anchor == anchor).expect(anchor))
}

fn read_status(fixture: &Fixture) -> &str {
    &fixture.state.stand.last().expect("a status").text
}

#[test]
fn page_one_has_the_title_and_the_conclusion_once_and_says_that_no_rival_was_tested() {
    for profile in [Profile::Internal, Profile::Management] {
        let report = build(&concluded(), profile);
        let summary = read_section(&report, "summary");
        assert_eq!(report.title, TITLE);
        assert_eq!(summary.matches(CONCLUSION).count(), 1, "{summary}");
        assert!(summary.contains("No other cause was tested."), "{summary}");
        assert!(!summary.contains("Memory") && !summary.contains("Not confirmed"), "{summary}");
    }
}

#[test]
fn the_status_and_the_chat_have_the_conclusion() {
    let fixture = concluded();
    assert_eq!(read_status(&fixture), format!("Root cause: {CONCLUSION} (H-1)."));
    assert_eq!(draft_summary(&fixture.state).status, None);
    assert!(chat_copy(&fixture.state, &"cache".into(), "").contains(CONCLUSION));
}

#[test]
fn an_investigators_conclusion_is_only_a_draft_of_the_status() {
    let mut fixture = explained();
    fixture.execute(&person("max"), conclude(CONCLUSION));
    assert!(fixture.state.stand.is_empty());
    assert_eq!(
        draft_summary(&fixture.state).status,
        Some(format!("Root cause: {CONCLUSION} (H-1)."))
    );
}

#[test]
fn rewording_keeps_the_time_of_the_mark_and_rewords_a_status_that_only_quotes_it() {
    let mut fixture = concluded();
    let mark = fixture.state.hypotheses[&H1].cause.clone();
    fixture.execute(&person("carla"), conclude("The cache overflowed."));
    assert_eq!(read_status(&fixture), "Root cause: The cache overflowed (H-1).");
    assert_eq!(fixture.state.hypotheses[&H1].cause, mark);
}

#[test]
fn rewording_leaves_a_status_to_which_a_person_has_added() {
    let mut fixture = concluded();
    let text = format!("{} We are rolling back.", read_status(&fixture));
    fixture.execute(&person("carla"), Command::Note(NoteCommand::WriteStatus { text }));
    let written = fixture.state.stand.clone();
    fixture.execute(&person("carla"), conclude("The cache overflowed."));
    assert_eq!(fixture.state.stand, written);
    let draft = draft_summary(&fixture.state).status;
    assert_eq!(draft.as_deref(), Some("Root cause: The cache overflowed (H-1)."));
}

#[test]
fn a_blank_conclusion_marks_nothing() {
    let mut fixture = explained();
    assert!(fixture.try_execute(&person("carla"), &conclude(" ")).is_err());
    assert!(root_cause(&fixture.state).is_none());
}

#[test]
fn a_conclusion_that_is_ruled_out_no_longer_titles_the_report() {
    let mut fixture = concluded();
    let finding = fixture.record_finding("The cache is empty.");
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::RuleOut(finding))),
    );
    assert_ne!(build(&fixture, Profile::Internal).title, TITLE);
}

#[test]
fn the_draft_quotes_only_the_unretracted_steps() {
    let mut fixture = explained();
    let draft =
        |fixture: &Fixture| draft_conclusion(&fixture.state, &fixture.state.hypotheses[&H1]).text;
    assert_eq!(draft(&fixture), "A release went out (F-1). Memory is at its limit (F-2).");
    retract(&mut fixture, FindingId(2));
    assert_eq!(draft(&fixture), "A release went out (F-1).");
}

#[test]
fn a_retracted_step_is_only_ruled_out() {
    let mut fixture = concluded();
    retract(&mut fixture, FindingId(1));
    let report = build(&fixture, Profile::Internal);
    assert!(!read_section(&report, "proof").contains("A release went out"));
    assert!(read_section(&report, "ruled-out").contains("A release went out"));
}

#[test]
fn only_a_later_retraction_flags_the_conclusion() {
    let mut fixture = explained();
    retract(&mut fixture, FindingId(1));
    fixture.execute(&person("carla"), conclude(CONCLUSION));
    assert!(find_retraction_warning(&fixture.state, H1.into()).is_none());
    retract(&mut fixture, FindingId(2));
    assert!(find_retraction_warning(&fixture.state, H1.into()).is_some());
}

#[test]
fn an_untested_cause_is_an_open_point() {
    assert!(lint(&concluded().state).contains(&Lint::NeverAttacked(H1)));
}

#[test]
fn the_timeline_starts_with_a_trigger_that_has_no_time() {
    let report = build(&concluded(), Profile::Internal);
    let mut content = report.sections.iter().flat_map(|section| &section.content);
    let Some(Content::Timeline(rows)) = content.find(|part| matches!(part, Content::Timeline(_)))
    else {
        panic!("{report:?}")
    };
    assert_eq!(rows[0].time, "Undated");
    assert!(rows[0].text.0.starts_with("A release went out"), "{rows:?}");
}

#[test]
fn an_action_after_the_conclusion_raises_the_question_of_the_status() {
    let mut fixture = concluded();
    assert!(!may_be_mitigated(&fixture.state));
    let (by, how) = Default::default();
    let done =
        ActionCommand::Done { action: None, text: "Roll back.".into(), by, at: fixture.now, how };
    fixture.execute(&person("carla"), Command::Action(done));
    assert!(may_be_mitigated(&fixture.state));
}

#[test]
fn a_superseded_hypothesis_is_no_rival_once_its_findings_are_steps_of_its_successor() {
    let mut fixture = concluded();
    let carla = person("carla");
    fixture.execute(
        &carla,
        Command::Hypothesis(HypothesisCommand::NoteHunch {
            text: "Nothing deletes old files.".into(),
        }),
    );
    let part = *fixture.state.hypotheses.last_key_value().expect("a hypothesis").0;
    let finding = fixture.record_finding("The cleaner is off");
    let step = Step::new(StepRole::Cause, None, Some(finding), "");
    fixture.execute(&carla, Command::add_step(part, step.clone()));
    fixture.execute(
        &carla,
        Command::Hypothesis(HypothesisCommand::Change(
            part,
            HypothesisChange::Supersede { successor: Some(H1) },
        )),
    );
    let is_listed = |fixture: &Fixture| {
        format!("{:?}", build(fixture, Profile::Internal)).contains("- **Superseded:**")
    };
    assert!(is_listed(&fixture));
    fixture.execute(&carla, Command::add_step(H1, step));
    assert!(!is_listed(&fixture));
}
