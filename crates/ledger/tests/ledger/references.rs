//! Citations in the report: numbers for evidence, rows for other items, and the open points.

use crate::fixture::{Fixture, names, person, record};
use evidence::reading::Outcome;
use ledger::id::{AnyId, EvidenceId, FindingId};
use ledger::model::command::{
    ActionCommand, Command, HypothesisCommand, NoteCommand, ReportCommand, RetractionCommand,
};
use ledger::model::event::{Part, Profile};
use ledger::model::publication::{Appendix, Place};
use report::model::Report;
use report::{NumberPoints, UnmatchedNumbers, build_report};

/// F-1 rests on E-1 and E-2, and H-1 cites E-3. Nothing cites E-4.
fn investigate() -> Fixture {
    let mut fixture = Fixture::open();
    let runs = ["1", "2", "3", "4"].map(|value| fixture.run_query(Outcome::Value, value));
    fixture.execute(&person("max"), record("The disk is slow.", runs[..2].to_vec()));
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "The cache leaks (E-3).".into() }),
    );
    fixture
}

fn write_impact(fixture: &mut Fixture, text: &str) {
    let write = ReportCommand::Write { part: Part::Impact, text: text.into() };
    fixture.execute(&person("carla"), Command::Report(write));
}

fn build(fixture: &Fixture, appendices: &[Appendix], numbers: &NumberPoints) -> Report {
    build_report(&fixture.state, &names(), Profile::Internal, appendices, numbers)
        .expect("the incident is open")
}

/// The impact is the report's first text.
fn rewrite(fixture: &mut Fixture, text: &str) -> String {
    write_impact(fixture, text);
    let report = build(fixture, &[Appendix::Evidence], &NumberPoints::default());
    report.texts().next().expect("the impact").0.clone()
}

fn retract(fixture: &mut Fixture, claim: AnyId) {
    let (why, believed) = ("Wrong host.".to_owned(), String::new());
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim,
        reasons: vec![EvidenceId(4).into()],
        why,
        believed,
    });
    fixture.execute(&person("max"), retract);
}

#[test]
fn an_aside_cites_only_evidence() {
    let mut fixture = investigate();
    for (typed, expected) in [
        ("It stalled (E-2, F-1).", "It stalled (E-2, E-1)."),
        ("It stalled (E-1) (F-1).", "It stalled (E-1, E-2)."),
        ("It stalled (E-1). (F-1)", "It stalled (E-1) (E-2)."),
        ("It stalled (H-1).", "It stalled."),
        ("It stalled (54 s, F-1).", "It stalled (54 s (E-1, E-2))."),
        ("It lost 500 (F-1, an estimate).", "It lost 500 (E-1, E-2; an estimate)."),
        ("It stalled. F-1 (H-1)", "It stalled. (E-1, E-2)"),
    ] {
        assert_eq!(rewrite(&mut fixture, typed), expected);
    }
}

#[test]
fn a_sentence_stays_as_it_was_typed() {
    let mut fixture = investigate();
    for typed in [
        "Max disputes F-1 in H-1.",
        "The hypothesis H-1 is ruled out by E-4.",
        "The E-1 chart contradicts F-1.",
        "It stalled (unlike F-1), twice (H-1 says why).",
        "It is F-1 vs. H-1.",
        "P-99 rose in `F-1`.",
    ] {
        assert_eq!(rewrite(&mut fixture, typed), typed);
    }
}

#[test]
fn a_named_item_has_a_row_and_so_have_the_items_that_it_names() {
    let mut fixture = investigate();
    fixture.execute(&person("max"), record("H-1 came later.", vec![EvidenceId(4)]));
    write_impact(&mut fixture, "F-2 dates it (F-1).");
    let report = build(&fixture, &[Appendix::Evidence], &NumberPoints::default());
    let texts: Vec<&str> = report.texts().map(|text| text.0.as_str()).collect();
    let finding = ["F-2", "Finding", "H-1 came later. (E-4)"];
    let hypothesis = ["H-1", "Hypothesis", "The cache leaks (E-3)."];
    assert!(texts.ends_with(&[finding, hypothesis].concat()), "{texts:?}");
    assert!(!texts.contains(&"F-1"), "{texts:?}");
}

#[test]
fn a_named_item_that_was_retracted_is_flagged_but_not_said_to_rest_on_itself() {
    let mut fixture = investigate();
    write_impact(&mut fixture, "Max doubts F-1.");
    retract(&mut fixture, FindingId(1).into());
    let report = build(&fixture, &[Appendix::Evidence], &NumberPoints::default());
    assert!(report.retracted.contains(&FindingId(1).into()));
    assert_eq!(report.texts().last().expect("its row").0, "The disk is slow.");
}

#[test]
fn the_author_is_asked_to_reword_an_id_that_the_audience_cannot_look_up() {
    let mut fixture = investigate();
    write_impact(&mut fixture, "P-99 rose, as F-1 says (E-3).");
    let list = |profile| {
        let report = build_report(&fixture.state, &names(), profile, &[], &NumberPoints::default());
        report.expect("the incident is open").list_texts_to_reword(&fixture.state)
    };
    assert_eq!(list(Profile::Management), ["F-1 in “P-99 rose, as F-1 says.”"]);
    assert!(list(Profile::Internal).is_empty());
}

#[test]
fn a_finding_gives_at_most_three_numbers() {
    let mut fixture = investigate();
    fixture.execute(&person("max"), record("All is slow.", [1, 2, 3, 4].map(EvidenceId).into()));
    assert_eq!(rewrite(&mut fixture, "It stalled (F-2)."), "It stalled (E-1, E-2, E-3).");
}

#[test]
fn evidence_is_numbered_in_reading_order_and_only_if_it_is_cited() {
    let mut fixture = investigate();
    write_impact(&mut fixture, "It stalled (E-3), and then failed (F-1, E-3).");
    let report = build(&fixture, &[Appendix::Evidence], &NumberPoints::default());
    let listed: Vec<_> = report.references.iter().map(|reference| reference.evidence).collect();
    assert_eq!(listed, [3, 1, 2].map(EvidenceId));
    assert!(build(&fixture, &[], &NumberPoints::default()).references.is_empty());
}

#[test]
fn retracted_evidence_gets_a_caution_instead_of_a_number() {
    let mut fixture = investigate();
    write_impact(&mut fixture, "It stalled (E-3).");
    retract(&mut fixture, EvidenceId(3).into());
    let report = build(&fixture, &[Appendix::Evidence], &NumberPoints::default());
    let impact = report.texts().next().expect("the impact");
    assert_eq!(impact.0, "It stalled (based on data that was later retracted).");
}

#[test]
fn the_caution_on_an_action_is_about_its_finding() {
    let mut fixture = investigate();
    let text = "Replace the disk (F-1).".into();
    let propose = ActionCommand::Propose { text, how: String::new(), effect: None };
    fixture.execute(&person("carla"), Command::Action(propose));
    retract(&mut fixture, FindingId(1).into());
    let report = build(&fixture, &[Appendix::Evidence], &NumberPoints::default());
    let action = report.texts().find(|text| text.0.starts_with("Replace")).expect("the action");
    assert_eq!(
        action.0,
        "Replace the disk (based on a finding, “The disk is slow”, that was later retracted)."
    );
}

#[test]
fn each_place_has_one_open_point_and_an_item_is_quoted() {
    let mut fixture = investigate();
    let text = "705 requests failed today. 4 tenants noticed.".into();
    fixture.execute(&person("carla"), Command::Note(NoteCommand::WriteImpact { text }));
    let absent = |place, number: &str| UnmatchedNumbers { place, numbers: vec![number.into()] };
    let finding = Place::Thing(FindingId(1).into());
    let numbers = vec![absent(finding, "9 s"), absent(Place::Impact, "705")].into();
    assert_eq!(
        build(&fixture, &[Appendix::OpenPoints], &numbers).open_points[..2],
        [
            "The impact has numbers that differ from its evidence: 705; it says \"today\", which \
             depends on when it is read.",
            "Finding F-1 has numbers that differ from its evidence: 9 s. “The disk is slow.”",
        ]
    );
}
