//! A disputed finding is marked until it is retracted, amended or upheld, and no flag outlasts its
//! reason.

use crate::fixture::{Fixture, names, person};
use ledger::id::{ActionId, AnyId, ContradictionId, FindingId, HypothesisId, ParagraphId};
use ledger::model::command::{
    ActionCommand, Command, FindingCommand, HypothesisChange, HypothesisCommand, NewRefuter,
    NoteCommand, RetractionCommand,
};
use ledger::model::event::{Amendment, Profile};
use ledger::rules::drafts::draft_summary;
use ledger::rules::find_retraction_warning;
use ledger::rules::steps::{Step, StepRole};
use report::{NumberPoints, build_report};
use views::cautions::Cautions;
use views::inbox::{Kind, list_messages};

const F1: FindingId = FindingId(1);
const H1: HypothesisId = HypothesisId(1);
const X1: ContradictionId = ContradictionId(1);

/// Max's F-1 and F-2 are the steps of H-1, which leads.
fn explained() -> Fixture {
    let mut fixture = Fixture::open();
    let refuters = vec![NewRefuter::Ask {
        observation: "The cache has room.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    }];
    let text = "The cache is full.".into();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::Propose { hunch: None, text, refuters }),
    );
    for (role, text) in
        [(StepRole::Trigger, "Pricing was deployed."), (StepRole::Cause, "Keys never expire.")]
    {
        let step = Step::new(role, None, Some(fixture.record_finding(text)), "");
        fixture.execute(&person("max"), Command::add_step(H1, step));
    }
    fixture
}

fn dispute() -> Command {
    Command::Hypothesis(HypothesisCommand::NoteContradiction {
        text: "The errors came first.".into(),
        sides: vec![F1.into()],
    })
}

fn disputed() -> Fixture {
    let mut fixture = explained();
    fixture.execute(&person("lena"), dispute());
    fixture
}

fn retract() -> Command {
    let (why, believed) = ("It came later.".into(), String::new());
    Command::Retraction(RetractionCommand::Retract {
        claim: F1.into(),
        reasons: Vec::new(),
        why,
        believed,
    })
}

fn uphold(text: &str) -> Command {
    Command::Hypothesis(HypothesisCommand::ExplainContradiction {
        contradiction: X1,
        text: text.into(),
    })
}

fn propose(fixture: &mut Fixture, text: &str) {
    let action = ActionCommand::Propose { text: text.into(), how: String::new(), effect: None };
    fixture.execute(&person("carla"), Command::Action(action));
}

fn list_headings(fixture: &Fixture, viewer: &str, kind: Kind) -> Vec<String> {
    let messages = list_messages(&fixture.state, &names(), &viewer.into()).into_iter();
    messages.filter(|message| message.kind == kind).map(|message| message.heading).collect()
}

fn list_printed(fixture: &Fixture, profile: Profile) -> Vec<String> {
    let report = build_report(&fixture.state, &names(), profile, &[], &NumberPoints::default());
    report.expect("the incident is open").texts().map(|text| text.0.clone()).collect()
}

/// What each place says that must mark a dispute.
fn read_places(fixture: &Fixture) -> Vec<String> {
    let state = &fixture.state;
    let cautions = Cautions::new(state, &names());
    let read_flag =
        |id: AnyId| cautions.find_retraction_warning(id).unwrap_or_default().to_lowercase();
    vec![
        read_flag(F1.into()),
        read_flag(H1.into()),
        list_printed(fixture, Profile::Internal).concat(),
        list_printed(fixture, Profile::Management).concat(),
    ]
}

fn is_flagged(fixture: &Fixture, id: impl Into<AnyId>) -> bool {
    find_retraction_warning(&fixture.state, id.into()).is_some()
}

#[test]
fn the_author_and_the_coordinator_get_a_task() {
    let fixture = disputed();
    let list_tasks = |viewer| list_headings(&fixture, viewer, Kind::Contradiction);
    assert_eq!(list_tasks("max"), ["Lena disputes your finding"]);
    assert_eq!(list_tasks("carla"), ["Lena disputes a finding"]);
    assert!(list_tasks("lena").is_empty());
}

#[test]
fn each_ending_removes_every_mark_and_task_and_tells_the_objector() {
    let text = "Locations was deployed.".into();
    let amend = Command::Finding(FindingCommand::Amend {
        finding: F1,
        text,
        why: Amendment::SharperReading,
    });
    for (who, ending, kind, news) in [
        ("max", retract(), Kind::Retraction, "Retracted by Max"),
        ("max", amend, Kind::DisputeEnded, "Amended by Max after a dispute"),
        (
            "carla",
            uphold("The clocks differ."),
            Kind::DisputeEnded,
            "Upheld by Carla after a dispute",
        ),
    ] {
        let mut fixture = disputed();
        for place in read_places(&fixture) {
            assert!(place.contains("disputed"), "{place}");
        }
        fixture.execute(&person(who), ending);
        for place in read_places(&fixture) {
            assert!(!place.contains("disputed") && !place.contains("X-1"), "{news}: {place}");
        }
        assert!(list_headings(&fixture, "carla", Kind::Contradiction).is_empty());
        assert_eq!(list_headings(&fixture, "lena", kind), [news]);
        assert!(fixture.try_execute(&person("carla"), &uphold("It holds (E-1).")).is_err());
    }
}

#[test]
fn the_author_upholds_only_with_evidence_and_can_then_be_disputed_again() {
    let mut fixture = disputed();
    assert!(fixture.try_execute(&person("carla"), &dispute()).is_err());
    assert!(fixture.try_execute(&person("max"), &uphold("I am sure.")).is_err());
    fixture.execute(&person("max"), uphold("The clocks differ (E-2)."));
    fixture.execute(&person("carla"), dispute());
    assert!(list_headings(&fixture, "lena", Kind::DisputeEnded).is_empty());
}

#[test]
fn an_accepted_status_is_out_of_date_when_a_dispute_begins_and_when_it_ends() {
    let mut fixture = explained();
    let conclusion = HypothesisChange::Conclude { text: "The cache is full.".into() };
    fixture.execute(&person("max"), Command::Hypothesis(HypothesisCommand::Change(H1, conclusion)));
    for (change, expected) in
        [(dispute(), "F-1 was disputed"), (uphold("It holds."), "X-1 was settled")]
    {
        let text = draft_summary(&fixture.state).status.expect("a draft");
        fixture.execute(&person("carla"), Command::Note(NoteCommand::WriteStatus { text }));
        assert_eq!(draft_summary(&fixture.state).stale.status, None);
        fixture.execute(&person("lena"), change);
        let warning = draft_summary(&fixture.state).stale.status.expect("a warning");
        assert!(warning.starts_with(expected), "{warning}");
    }
}

#[test]
fn a_contradiction_of_two_findings_reaches_their_author_until_one_is_retracted() {
    let mut fixture = explained();
    let sides = vec![F1.into(), FindingId(2).into()];
    fixture.execute(
        &person("lena"),
        Command::Hypothesis(HypothesisCommand::NoteContradiction {
            text: "Not both.".into(),
            sides,
        }),
    );
    assert_eq!(
        list_headings(&fixture, "max", Kind::Contradiction),
        ["Lena flagged a contradiction with “Pricing was deployed”"]
    );
    fixture.execute(&person("max"), retract());
    assert!(fixture.state.contradictions[&X1].explained.is_some());
}

#[test]
fn a_note_about_the_dispute_does_not_depend_on_the_claim() {
    let mut fixture = disputed();
    for (who, text) in [
        ("lena", "Please retract F-1."),
        ("carla", "Lena disputes F-1 in X-1."),
        ("max", "F-1 explains it."),
    ] {
        fixture.execute(
            &person(who),
            Command::Note(NoteCommand::WriteParagraph { text: text.into() }),
        );
    }
    fixture.execute(&person("max"), retract());
    assert_eq!(
        [1, 2, 3].map(|number| is_flagged(&fixture, ParagraphId(number))),
        [false, false, true]
    );
}

#[test]
fn an_action_is_flagged_in_print_exactly_when_it_is_on_screen() {
    let mut fixture = explained();
    propose(&mut fixture, "Restart it (F-1)");
    propose(&mut fixture, "Flush it (H-1)");
    fixture.execute(&person("max"), retract());
    propose(&mut fixture, "Enlarge it (H-1)");
    let check = |fixture: &Fixture, expected: [bool; 3]| {
        assert_eq!([1, 2, 3].map(|number| is_flagged(fixture, ActionId(number))), expected);
        let printed = list_printed(fixture, Profile::Internal);
        for (words, has_flag) in ["Restart it", "Flush it", "Enlarge it"].into_iter().zip(expected)
        {
            let text = printed.iter().find(|text| text.contains(words)).expect(words);
            assert_eq!(text.contains("retracted"), has_flag, "{text}");
        }
    };
    check(&fixture, [true, true, false]);
    let claims = vec![ActionId(1).into(), ActionId(2).into()];
    fixture.execute(
        &person("carla"),
        Command::Retraction(RetractionCommand::Affirm { claims, why: "Both help.".into() }),
    );
    check(&fixture, [false; 3]);
}
