//! What each audience reads: page one, citations, the brief and the findings file.

use crate::fixture::{Fixture, names, person, record};
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, FindingId};
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::command::{
    Command, HypothesisCommand, IncidentCommand, NewRefuter, NoteCommand, ReportCommand,
    ReportField, RetractionCommand,
};
use ledger::model::event::{IncidentState, Part, Profile};
use ledger::model::publication::Appendix;
use report::published::restore_customer_text;
use report::{
    Charts, Document, ExportOptions, brief_with_names, build, draft_for_customers, findings_file,
    markdown,
};

/// E-1 supports F-1, nothing cites E-2, and H-1 has an unanswered test.
fn fixture() -> Fixture {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.run_query(Outcome::Value, "9 min");
    fixture.execute(&person("max"), record("The disk is slow.", vec![run]));
    let test = NewRefuter::Ask {
        observation: "500s continue after the rollback".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    let text = "The release broke db_main.".into();
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::Propose { hunch: None, text, refuters: vec![test] }),
    );
    fixture
}

fn render(document: Option<Document>) -> String {
    let options = ExportOptions {
        exporter: "",
        lint: &[],
        head: "",
        charts: &Charts::new(),
        has_files: false,
    };
    markdown(&document.expect("a document"), options)
}

fn export(fixture: &Fixture, profile: Profile) -> String {
    render(build(&fixture.state, profile, &Appendix::defaults()))
}

fn write(fixture: &mut Fixture, part: Part, text: &str) {
    fixture.execute(
        &person("carla"),
        Command::Report(ReportCommand::Write { part, text: text.into() }),
    );
}

/// Accepts the draft as it is, and returns what customers read.
fn accept_draft(fixture: &mut Fixture) -> String {
    let draft = draft_for_customers(&fixture.state);
    fixture.execute(&person("carla"), ReportField::CustomerText.to_command(draft));
    export(fixture, Profile::Customer)
}

#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "{expected:?} is missing from:\n{text}");
}

#[test]
fn asides_that_the_reader_cannot_look_up_are_removed() {
    let mut fixture = fixture();
    for (written, expected) in [
        ("It stalled (F-1, E-1). Twice (see E-1).", "It stalled. Twice."),
        ("It stalled. F-1 E-1", "It stalled."),
        ("It **stalled** (54 s, E-1).", "It **stalled** (54 s)."),
        ("We tested H-1 (E-1).", "We tested H-1."),
        ("P-99 rose on `E-1` ![graph](E-1)", "P-99 rose on `E-1`"),
    ] {
        write(&mut fixture, Part::Impact, written);
        assert_contains(&accept_draft(&mut fixture), &format!("What happened\n\n{expected}\n"));
    }
    write(&mut fixture, Part::Summary, "It stalled (F-1, E-1).");
    assert_contains(&export(&fixture, Profile::Internal), "It stalled (E-1).");
    assert_contains(
        &render(build(&fixture.state, Profile::Internal, &[Appendix::Findings])),
        "It stalled.",
    );
}

#[test]
fn aliases_apply_to_escaped_text() {
    let mut fixture = fixture();
    write(&mut fixture, Part::Summary, "On db_main we tested it (H-1).");
    let alias = ReportCommand::SetAlias { name: "db_main".into(), alias: "storage".into() };
    fixture.execute(&person("carla"), Command::Report(alias));
    assert_contains(&export(&fixture, Profile::Management), "On storage we tested it.");
}

#[test]
fn every_audience_sees_a_retraction() {
    let mut fixture = fixture();
    write(&mut fixture, Part::Impact, "A disk failed (F-1).");
    accept_draft(&mut fixture);
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: FindingId(1).into(),
        reasons: vec![EvidenceId(2).into()],
        why: "Wrong host.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_contains(
        &export(&fixture, Profile::Internal),
        "A disk failed (based on a finding, “The disk is slow”, that was later retracted).",
    );
    for profile in [Profile::Management, Profile::Customer] {
        let expected = "A disk failed (based on a finding that was later retracted).";
        assert_contains(&export(&fixture, profile), expected);
    }
    let file = render(findings_file(&fixture.state, &"metrics".into()));
    assert_contains(&file, "**Retracted:** ~~The disk is slow.~~  \nReason: Wrong host. (E-2)");
    assert_contains(&file, "Result: `9 min`");
}

#[test]
fn uncited_evidence_is_listed_only_on_request() {
    let fixture = fixture();
    let default = export(&fixture, Profile::Internal);
    assert!(default.contains("| E-1 |") && !default.contains("E-2"), "{default}");
    assert_contains(&render(build(&fixture.state, Profile::Internal, &Appendix::ALL)), "| E-2 |");
}

#[test]
fn the_draft_for_customers_has_no_root_cause() {
    let mut fixture = fixture();
    assert_contains(&export(&fixture, Profile::Management), "has not been identified");
    write(&mut fixture, Part::Hypotheses, "We suspect the vendor.");
    assert_contains(&export(&fixture, Profile::Management), "Root cause\n\nWe suspect the vendor.");
    assert!(!accept_draft(&mut fixture).contains("vendor"));
    fixture.execute(&person("carla"), ReportField::RootCause.to_command("A leak."));
    assert!(!accept_draft(&mut fixture).contains("A leak."));
    let internal = render(build(&fixture.state, Profile::Internal, &[Appendix::Hypotheses]));
    assert_contains(&internal, "We suspect the vendor.");
}

#[test]
fn customers_read_only_what_a_person_accepted_and_as_it_was_then() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteImpact { text: "Orders fail.".into() }),
    );
    assert!(!export(&fixture, Profile::Customer).contains("Orders"));
    let accept = ReportField::CustomerText.to_command("Sorry.");
    let agent = Actor { nature: ActorKind::Agent, ..person("max") };
    assert!(fixture.try_execute(&agent, &accept).is_err());
    accept_draft(&mut fixture);
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteImpact { text: "db_main is down.".into() }),
    );
    let text = export(&fixture, Profile::Customer);
    assert!(text.contains("What happened\n\nOrders fail.") && !text.contains("main"), "{text}");
}

#[test]
fn only_a_version_that_an_earlier_release_published_has_the_draft() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteStatus { text: "Orders fail.".into() }),
    );
    let has_draft = |fixture: &Fixture| {
        let mut state = fixture.state.clone();
        restore_customer_text(&mut state);
        render(build(&state, Profile::Customer, &[])).contains("Orders fail.")
    };
    assert!(has_draft(&fixture));
    let publish = ReportCommand::Publish { profile: Profile::Management, why: String::new() };
    fixture.execute(&person("carla"), Command::Report(publish));
    assert_eq!(fixture.state.published[0].upto + 1, fixture.state.seq);
    assert!(!has_draft(&fixture));
}

#[test]
fn the_draft_of_an_earlier_release_dates_an_outdated_status() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteStatus { text: "Rolling back.".into() }),
    );
    fixture.now = fixture.now.plus_secs(600);
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::ChangeState {
            state: IncidentState::Resolved,
            why: String::new(),
        }),
    );
    restore_customer_text(&mut fixture.state);
    let text = render(build(&fixture.state, Profile::Customer, &[]));
    for expected in ["The incident was resolved on", "said:\n\nRolling back.", "13:10:02: Resolved"]
    {
        assert_contains(&text, expected);
    }
}

#[test]
fn the_brief_names_owners_and_phrases_tests_as_questions() {
    let brief = render(brief_with_names(&fixture().state, &names())).to_lowercase();
    for expected in
        ["coordinator: carla", "| max |", "check whether: 500s continue", "not answered yet"]
    {
        assert_contains(&brief, expected);
    }
}

#[test]
fn an_id_does_not_reveal_its_item_to_management() {
    let mut fixture = fixture();
    let text = "Acme is slow".to_owned();
    fixture.execute(&person("carla"), Command::Hypothesis(HypothesisCommand::NoteHunch { text }));
    write(&mut fixture, Part::Summary, "We tested H-2.");
    let exported = export(&fixture, Profile::Management);
    assert_contains(&exported, "We tested H-2.");
    assert!(!exported.contains("Acme"));
}

#[test]
fn a_question_without_an_answer_is_not_called_impossible_to_check() {
    let mut fixture = fixture();
    write(&mut fixture, Part::Summary, "The disk was slow.");
    let exported = render(build(&fixture.state, Profile::Internal, &[Appendix::Findings]));
    assert_contains(&exported, "Appendix: unanswered questions and missing checks");
    assert_contains(&exported, "Not answered yet");
    assert_contains(&exported, "Test of H-1.");
}

#[test]
fn an_alias_is_plain_text() {
    let mut fixture = fixture();
    write(&mut fixture, Part::Summary, "On db1 we ran `ping db1`.");
    let alias = ReportCommand::SetAlias { name: "db1".into(), alias: "*main* [db]".into() };
    fixture.execute(&person("carla"), Command::Report(alias));
    assert_contains(
        &export(&fixture, Profile::Management),
        r"On \*main\* \[db\] we ran `ping *main* [db]`.",
    );
}
