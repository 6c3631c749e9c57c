//! Who supplied evidence in a ledger that does not record it, and marks on doubtful numbers.

use crate::fixture::{Fixture, names, open_incident, person, record};
use evidence::reading::Outcome;
use ledger::id::{EvidenceId, FindingId};
use ledger::model::actor::Names;
use ledger::model::command::{Command, EvidenceCommand, IncidentCommand, NewStream, NoteCommand};
use ledger::model::event::{BlobRef, Material, Profile};
use ledger::model::publication::{Appendix, Place, restore_edition};
use report::model::Reference;
use report::{Doubt, NumberMark, NumberPoints, build_report};

const E1: EvidenceId = EvidenceId(1);

/// The fixture only decides commands, so it records no supplier, like version 0.3.0.
fn add(material: Material) -> Fixture {
    add_to(Fixture::open(), "metrics", "Heap histogram", material)
}

fn add_to(mut fixture: Fixture, stream: &str, title: &str, material: Material) -> Fixture {
    let raw = BlobRef {
        body: "histogram".into(),
        digest: "00".repeat(32),
        size_bytes: 6,
        media_type: "text/plain".into(),
        cut: false,
    };
    let command = Command::Evidence(EvidenceCommand::Add {
        stream: stream.into(),
        title: title.into(),
        material,
        raw: Some(raw),
        question: None,
    });
    fixture.execute(&person("max"), command);
    fixture
}

fn name_max_as_agent() -> Names {
    let mut names = names();
    names.0.get_mut(&"max".into()).expect("a member").agent = true;
    names
}

fn describe(fixture: &Fixture, names: &Names) -> String {
    let sourcing = fixture.state.find_sourcing(E1.into(), names).expect("supplied evidence");
    sourcing.describe(&fixture.state, names)
}

#[test]
fn the_accounts_tell_agents_from_people_in_an_older_ledger() {
    let with_agent = name_max_as_agent();
    for material in [Material::Paste, Material::File { name: "heap.txt".into() }] {
        let fixture = add(material);
        assert_eq!(describe(&fixture, &names()), "supplied by Max");
        assert!(!fixture.state.is_reported(E1, &names()));
        assert_eq!(describe(&fixture, &with_agent), "supplied by the agent Max, unverified");
        assert!(fixture.state.is_reported(E1, &with_agent));
    }
}

#[test]
fn pasted_text_of_an_unknown_author_is_only_reported() {
    let fixture = add(Material::Paste);
    assert_eq!(describe(&fixture, &Names::default()), "supplied by an investigator");
    assert!(fixture.state.is_reported(E1, &Names::default()));
}

#[test]
fn an_import_does_not_turn_an_agent_into_a_person() {
    for material in [Material::Paste, Material::File { name: "heap.txt".into() }] {
        let mut fixture = add(material);
        // An agent's token joins by link, and its placeholder name is that of a person.
        fixture.state.members.get_mut(&"max".into()).unwrap().by_link = true;
        assert!(fixture.state.is_reported(E1, &names()));
    }
}

/// Returns the impact statement that cites E-1, and its reference.
fn cite_in_report(material: Material) -> (String, Reference) {
    let mut fixture = add(material);
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteImpact { text: "Heap is full (E-1).".into() }),
    );
    let numbers = NumberPoints::default();
    let report =
        build_report(&fixture.state, &names(), Profile::Internal, &[Appendix::Evidence], &numbers)
            .expect("the incident is open");
    let impact = report.texts().find(|text| text.0.starts_with("Heap")).expect("the impact");
    (impact.0.clone(), report.references[0].clone())
}

#[test]
fn the_reference_marks_pasted_text_and_names_its_supplier_by_role() {
    let (impact, reference) = cite_in_report(Material::Paste);
    assert_eq!(impact, "Heap is full (E-1).");
    assert_eq!(reference.origin, "Pasted by an investigator on 10 Sep 13:00");
    assert_eq!(reference.tags[0].text, "Reported, not verified");
}

#[test]
fn the_uploader_of_a_file_is_named_only_in_its_row() {
    let (impact, reference) = cite_in_report(Material::File { name: "heap.txt".into() });
    assert_eq!(impact, "Heap is full (E-1).");
    assert_eq!(reference.origin, "Uploaded by an investigator on 10 Sep 13:00");
    assert_eq!(
        (reference.title.as_str(), reference.query.as_str()),
        ("Heap histogram", "heap.txt")
    );
}

/// Marks the numbers that start at these offsets of `checked`, in a finding that says `text`.
fn mark(text: &str, checked: &str, numbers: &[(usize, &str)]) -> String {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.execute(&person("max"), record(text, vec![run]));
    let (place, mut points) = (Place::Thing(FindingId(1).into()), NumberPoints::default());
    for (offset, number) in numbers {
        points.marks.push(NumberMark::new(place, checked, *offset, number, Doubt::Absent));
    }
    points.mark(&fixture.state).findings[&FindingId(1)].text.clone()
}

#[test]
fn only_the_doubtful_occurrence_of_a_number_is_marked() {
    let text = "Über 9 hosts, 9 failed: 3-fold.";
    assert_eq!(
        mark(text, text, &[(15, "9"), (25, "3")]),
        "Über 9 hosts, 9 **(differs from the cited evidence)** failed: \
         3-fold **(differs from the cited evidence)**."
    );
}

#[test]
fn a_text_that_changed_after_the_check_is_not_marked() {
    assert_eq!(mark("It took 54 s.", "It took 45 s.", &[(8, "45 s")]), "It took 54 s.");
}

#[test]
fn a_notification_is_supplied_by_the_webhook_and_another_file_in_its_stream_by_a_person() {
    for (title, expected) in [
        ("Alertmanager notification", "supplied by Alertmanager's webhook, with Max's token"),
        ("Silences", "supplied by Max"),
    ] {
        let stream = NewStream { name: "Alertmanager alerts".into(), source: None, owner: None };
        let Command::Incident(IncidentCommand::Open(mut incident)) =
            open_incident(vec![stream], false)
        else {
            panic!("not a public incident");
        };
        incident.labels.insert("alertmanager_group".into(), "0a1b".into());
        let mut fixture = Fixture::empty();
        fixture.execute(&person("max"), Command::Incident(IncidentCommand::Open(incident)));
        let file = Material::File { name: "alerts.json".into() };
        let fixture = add_to(fixture, "alertmanager-alerts", title, file);
        assert_eq!(describe(&fixture, &names()), expected);
    }
}

/// The impact statement, in which 11 and 22 are reported and 33 is absent.
fn mark_impact(text: &str) -> String {
    let mut fixture = add(Material::Paste);
    fixture
        .execute(&person("carla"), Command::Note(NoteCommand::WriteImpact { text: text.into() }));
    let mut points = NumberPoints::default();
    for (number, doubt) in [("11", Doubt::Reported), ("22", Doubt::Reported), ("33", Doubt::Absent)]
    {
        let mark = |offset| NumberMark::new(Place::Impact, text, offset, number, doubt);
        points.marks.extend(text.find(number).map(mark));
    }
    let report = build_report(
        &fixture.state,
        &name_max_as_agent(),
        Profile::Internal,
        &[Appendix::Evidence],
        &points,
    )
    .expect("the incident is open");
    report.texts().find(|text| text.0.starts_with("Lost")).expect("the impact").0.clone()
}

#[test]
fn a_paragraph_says_once_that_its_numbers_are_not_verified() {
    assert_eq!(
        mark_impact("Lost 11, 22 and 33 (E-1)."),
        "Lost 11, 22 and 33 **(differs from the cited evidence)** (E-1) (from an agent, not verified)."
    );
    assert_eq!(
        mark_impact("Lost 11 and 22."),
        "Lost 11 and 22 (several numbers are reported, not verified)."
    );
    assert_eq!(mark_impact("Lost 11 rows."), "Lost 11 **(reported, not verified)** rows.");
}

#[test]
fn a_rebuilt_version_still_marks_pasted_text_where_it_stands_for_a_finding() {
    let mut fixture = add(Material::Paste);
    fixture.execute(&person("max"), record("It leaks.", vec![E1]));
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteImpact { text: "Heap is full (F-1).".into() }),
    );
    restore_edition(&mut fixture.state);
    let numbers = NumberPoints::default();
    let report =
        build_report(&fixture.state, &names(), Profile::Internal, &[Appendix::Evidence], &numbers)
            .expect("the incident is open");
    let impact = report.texts().find(|text| text.0.starts_with("Heap")).expect("the impact");
    assert_eq!(impact.0, "Heap is full (E-1) (not verified).");
}

#[test]
fn a_statement_keeps_its_speaker_apart_from_who_recorded_it() {
    let stated_at = Fixture::open().now;
    let statement =
        Material::Statement { who: "the vendor".into(), said_at: stated_at, first_hand: true };
    let (_, reference) = cite_in_report(statement);
    assert_eq!(
        reference.origin,
        "Stated by the vendor on 10 Sep 13:00; recorded by an investigator"
    );
}
