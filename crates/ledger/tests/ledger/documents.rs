//! The post-mortem (text, pins, profiles, versions, follow-ups) and the handover brief.

use crate::fixture::{Fixture, answer, names, person, record};
use evidence::reading::Outcome;
use evidence::time::Micros;
use ledger::id::{AnyId, FindingId, FollowUpId, TimelineEntryId};
use ledger::model::actor::Names;
use ledger::model::command::{
    Command, FindingCommand, FixCommand, FollowUpCommand, HypothesisCommand, IncidentCommand,
    ItemCommand, NewTimelineEntry, NoteCommand, PassEnd, QuestionCommand, ReportCommand,
    ReportField, SystemCommand, TimelineCommand,
};
use ledger::model::event::{Occurred, Part, Precision, Profile, TimelineEntryKind};
use ledger::model::publication::Appendix;
use report::{
    Block, Charts, Document, ExportOptions, Lint, brief_with_names, build, diff, for_profile, lint,
    markdown,
};
use views::note::note;
use views::pass_summary::pass_draft;

const F1: FindingId = FindingId(1);
const U1: FollowUpId = FollowUpId(1);

fn document(fixture: &Fixture) -> Document {
    build(&fixture.state, Profile::Internal, &Appendix::ALL).expect("open")
}

fn text(document: &Document) -> String {
    markdown(
        document,
        ExportOptions {
            exporter: "carla",
            lint: &[],
            head: "00",
            charts: &Charts::new(),
            has_files: false,
        },
    )
}

fn anchors(document: &Document) -> Vec<&str> {
    document.sections.iter().map(|section| section.anchor.as_str()).collect()
}

fn write(part: Part, text: &str) -> Command {
    Command::Report(ReportCommand::Write { part, text: text.into() })
}

/// An incident with one run, one finding and two timeline entries.
fn fixture() -> Fixture {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "54 s");
    fixture.execute(&person("max"), record("broker-1 waits 54 s.", vec![run]));
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteStatus { text: "broker-1 stalls (F-1).".into() }),
    );
    for (minutes, what) in [(0, "broker-1 stalls"), (5, "broker-1 is back")] {
        let occurred =
            Occurred::point(Micros(fixture.now.0 - (60 - minutes) * 60_000_000), Precision::Minute);
        let entries = vec![NewTimelineEntry {
            evidence: vec![(run, None)],
            ..NewTimelineEntry::at(occurred, what)
        }];
        fixture
            .execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    }
    fixture
}

#[test]
fn manual_text_moves_the_note_to_its_own_section() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Somebody looks at the disks.".into() }),
    );
    assert!(!anchors(&document(&fixture)).contains(&"note"));
    fixture.execute(&person("max"), write(Part::WhatHappened, "A lock was held too long (F-1)."));
    let written = document(&fixture);
    assert!(anchors(&written).contains(&"note"));
    let happened =
        written.sections.iter().find(|section| section.anchor == "what-happened").expect("written");
    assert_eq!(happened.blocks.len(), 1);
    fixture.execute(&person("max"), write(Part::WhatHappened, ""));
    assert!(!anchors(&document(&fixture)).contains(&"note"));
}

#[test]
fn a_number_in_prose_without_a_citation_is_no_open_point() {
    let mut fixture = fixture();
    let before = lint(&fixture.state);
    fixture.execute(&person("max"), write(Part::Summary, "It took 54 s."));
    assert_eq!(lint(&fixture.state), before);
}

#[test]
fn the_timeline_lists_pinned_entries_and_counts_the_rest() {
    let mut fixture = fixture();
    fixture.execute(
        &person("max"),
        Command::Report(ReportCommand::Pin { id: TimelineEntryId(1).into(), pinned: true }),
    );
    let document = document(&fixture);
    let timeline = document
        .sections
        .iter()
        .find(|section| section.anchor == "full-timeline")
        .expect("a timeline");
    let Some(Block::Table { rows, .. }) = timeline.blocks.first() else { panic!("a table") };
    let events: Vec<&str> = rows.iter().map(|row| row[2].0.as_str()).collect();
    assert_eq!(events, ["broker-1 stalls (E-1)", "Incident opened"]);
    assert!(
        matches!(timeline.blocks.get(1), Some(Block::Prose(text)) if text.0 == "1 more entry is on record.")
    );
}

#[test]
fn the_timeline_drawing_has_a_date_zone_and_legend() {
    let document = document(&fixture());
    let timeline = document
        .sections
        .iter()
        .find(|section| section.anchor == "full-timeline")
        .expect("a timeline");
    let Some(Block::Drawing { svg, caption }) = timeline.blocks.first() else {
        panic!("a drawing")
    };
    assert!(svg.contains(">10 Sep 12:0"), "{svg}");
    assert!(
        caption.0.contains("how long it lasted") && caption.0.ends_with(" UTC."),
        "{}",
        caption.0
    );
}

#[test]
fn the_key_chart_is_over_time_and_other_pinned_evidence_is_in_the_appendix() {
    let mut fixture = fixture();
    let single = fixture.run_query(Outcome::Value, "864");
    let many = fixture.submit_query();
    let mut several = answer(many, Outcome::Value, "77 to 864", fixture.now);
    if let SystemCommand::RecordAnswer { summary, .. } = &mut several {
        (summary.series, summary.items) = (8, 80);
        summary.missing =
            vec!["not answered from 10 Sep 2026 14:00:00 to 15:00:00 UTC, 1 of 2 pieces".into()];
    }
    fixture.execute_system(&several);
    for id in [single, many] {
        fixture.execute(
            &person("max"),
            Command::Report(ReportCommand::Pin { id: id.into(), pinned: true }),
        );
    }
    let document = document(&fixture);
    let blocks = |anchor: &str| {
        &document
            .sections
            .iter()
            .find(|section| section.anchor == anchor)
            .expect("a section")
            .blocks[..]
    };
    let ([Block::Chart { of: other, .. }], [Block::Chart { of, caption }]) =
        (blocks("charts"), blocks("key-chart"))
    else {
        panic!("{document:?}")
    };
    assert_eq!([*other, *of], [AnyId::from(single), AnyId::from(many)]);
    assert!(caption.0.contains("Partial"), "{}", caption.0);
}

#[test]
fn the_customer_profile_applies_aliases_and_omits_the_note() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Somebody blames the disks.".into() }),
    );
    fixture.execute(
        &person("carla"),
        Command::Report(ReportCommand::SetAlias {
            name: "broker-1".into(),
            alias: "one server".into(),
        }),
    );
    fixture.execute(&person("carla"), write(Part::Impact, "broker-1 stalls (F-1)."));
    let draft = report::draft_for_customers(&fixture.state);
    let accept = ReportField::CustomerText.to_command(draft);
    fixture.execute(&person("carla"), accept);
    let customer = for_profile(document(&fixture), Profile::Customer, &fixture.state);
    let page = text(&customer);
    assert!(
        page.contains("one server stalls") && !page.contains("broker-1") && !page.contains("disks"),
        "{page}"
    );
    assert!(!anchors(&customer).contains(&"evidence"));
    assert!(
        text(&for_profile(document(&fixture), Profile::Internal, &fixture.state))
            .contains("broker-1")
    );
}

#[test]
fn signatures_are_unique_and_later_versions_need_a_summary() {
    let mut fixture = fixture();
    let publish = |why: &str| {
        Command::Report(ReportCommand::Publish { profile: Profile::Internal, why: why.into() })
    };
    fixture.execute(&person("carla"), publish(""));
    for who in ["carla", "max", "max"] {
        fixture.execute(&person(who), Command::Report(ReportCommand::Sign { version: 1 }));
    }
    assert_eq!(fixture.state.published[0].signed.len(), 2);
    assert!(fixture.try_execute(&person("carla"), &publish("")).is_err());
    assert!(
        fixture
            .try_execute(&person("carla"), &Command::Report(ReportCommand::Sign { version: 2 }))
            .is_err()
    );
    fixture.execute(&person("carla"), publish("The cause is named."));
    assert!(text(&document(&fixture)).contains("The cause is named."));
}

#[test]
fn the_diff_lists_changed_rows() {
    let mut fixture = fixture();
    let before = document(&fixture);
    assert!(diff(&before, &document(&fixture)).is_empty());
    let run = fixture.run_query(Outcome::Value, "9 min");
    fixture.execute(&person("max"), record("The client waits 9 min.", vec![run]));
    let differences = diff(&before, &document(&fixture));
    let is_finding = |now: &ledger::text::Prose| now.0.contains("The client waits 9 min.");
    let new = differences.iter().find(|one| one.now.as_ref().is_some_and(is_finding));
    assert!(new.expect("a new finding").was.is_none());
    assert!(differences.iter().all(|one| one.was != one.now));
}

#[test]
fn missing_follow_up_fields_are_open_points() {
    let mut fixture = fixture();
    let record = FollowUpCommand::Record {
        text: "Bound the fetch sessions.".into(),
        answers: None,
        owner: String::new(),
        due: None,
        ticket: String::new(),
    };
    fixture.execute(&person("max"), Command::Report(ReportCommand::FollowUp(record)));
    let lacks = || Lint::FollowUpLacks {
        follow_up: U1,
        lacks: "no owner, no due date, no ticket, no claim that it addresses".into(),
    };
    assert!(lint(&fixture.state).contains(&lacks()));
    let assign = |ticket: &str| {
        Command::Report(ReportCommand::FollowUp(FollowUpCommand::Assign {
            follow_up: U1,
            owner: "platform team".into(),
            due: Some(Micros::from_secs(1_790_000_000)),
            ticket: ticket.into(),
        }))
    };
    assert!(
        fixture.try_execute(&person("max"), &assign("OPS-7")).is_err(),
        "a ticket must be a URL"
    );
    fixture.execute(&person("max"), assign("https://tickets.example.org/7"));
    assert!(lint(&fixture.state).contains(&Lint::FollowUpLacks {
        follow_up: U1,
        lacks: "no claim that it addresses".into()
    }));
    let close = |done, why: &str| {
        Command::Report(ReportCommand::FollowUp(FollowUpCommand::Close {
            follow_up: U1,
            done,
            why: why.into(),
        }))
    };
    assert!(
        fixture.try_execute(&person("max"), &close(false, "")).is_err(),
        "cancelling requires a reason"
    );
    fixture.execute(&person("max"), close(true, ""));
    assert!(!lint(&fixture.state).iter().any(|point| matches!(point, Lint::FollowUpLacks { .. })));
    assert!(fixture.try_execute(&person("max"), &close(true, "")).is_err(), "closed once");
}

#[test]
fn a_comment_is_attached_to_its_paragraph() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Here.".into() }),
    );
    let on: AnyId = "N-1".parse().expect("an id");
    fixture
        .execute(&person("max"), Command::Item(ItemCommand::Comment { on, text: "Where?".into() }));
    let view = note(&fixture.state, &names(), &"carla".into());
    let entry = view
        .passes
        .iter()
        .flat_map(|pass| &pass.entries)
        .find(|entry| entry.id == on)
        .expect("the paragraph");
    assert_eq!(
        entry.comments.iter().map(|comment| comment.text.0.as_str()).collect::<Vec<_>>(),
        ["Where?"]
    );
}

#[test]
fn unchecked_and_failed_fixes_are_open_points() {
    let mut fixture = fixture();
    let check = |holds, why: &str| {
        Command::Finding(FindingCommand::Fix(FixCommand::Check {
            finding: F1,
            holds,
            why: why.into(),
        }))
    };
    assert!(
        fixture.try_execute(&person("carla"), &check(true, "")).is_err(),
        "no fix is recorded yet"
    );
    fixture.execute(
        &person("max"),
        Command::Finding(FindingCommand::Fix(FixCommand::Mend {
            finding: F1,
            by: "commit 4f2c".into(),
        })),
    );
    assert!(lint(&fixture.state).contains(&Lint::MendUnchecked(F1)));
    assert!(
        fixture.try_execute(&person("carla"), &check(false, "")).is_err(),
        "a failed check requires a reason"
    );
    fixture.execute(&person("carla"), check(false, "The second caller still blocks."));
    let open = lint(&fixture.state);
    assert!(!open.contains(&Lint::MendUnchecked(F1)) && open.contains(&Lint::MendMisses(F1)));
    assert!(
        text(&document(&fixture))
            .contains("the fix does not address it: The second caller still blocks.")
    );
}

#[test]
fn a_pass_ends_once_and_its_summary_appears_in_the_brief() {
    let mut fixture = fixture();
    let end = || {
        Command::Note(NoteCommand::EndPass(PassEnd {
            believed: "The lock (F-1).".into(),
            fell: String::new(),
            next: "Count the waiters.".into(),
        }))
    };
    assert!(fixture.try_execute(&person("carla"), &end()).is_err(), "no pass was started");
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::StartPass { title: "Where does the time go?".into() }),
    );
    fixture.execute(&person("carla"), end());
    assert!(fixture.try_execute(&person("carla"), &end()).is_err(), "it ended before");
    let brief = text(&brief_with_names(&fixture.state, &Names::default()).expect("open"));
    assert!(brief.contains("The lock (F-1).") && brief.contains("Count the waiters."), "{brief}");
}

#[test]
fn the_pass_draft_suggests_contradictions_and_open_questions() {
    let mut fixture = fixture();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::StartPass { title: "Where does the time go?".into() }),
    );
    let command = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "How many wait?".into(),
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
    let other = fixture.run_query(Outcome::Value, "9 min");
    fixture.execute(
        &person("carla"),
        Command::Hypothesis(HypothesisCommand::NoteContradiction {
            text: "9 min or 54 s?".into(),
            sides: vec![F1.into(), other.into()],
        }),
    );
    assert_eq!(
        pass_draft(&fixture.state).next,
        "- X-1: which is correct? 9 min or 54 s?\n- Q-1 How many wait?"
    );
}

#[test]
fn an_alert_without_an_end_is_a_warning_and_is_not_called_ongoing_once_resolved() {
    let mut fixture = Fixture::open();
    assert_eq!(fixture.state.describe_firing_alerts(), None);
    let occurred = Occurred { open: true, ..Occurred::point(fixture.now, Precision::Minute) };
    let alert = NewTimelineEntry {
        kind: TimelineEntryKind::Alert,
        ..NewTimelineEntry::at(occurred, "DiskFull")
    };
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![alert] }),
    );
    assert_eq!(
        fixture.state.describe_firing_alerts().as_deref(),
        Some("An alert may still be firing: no end time is recorded for M-1 on the timeline.")
    );
    assert!(text(&document(&fixture)).contains(", ongoing |"));
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::Resolve { summary: "Emptied.".into(), at: None }),
    );
    let resolved = text(&document(&fixture));
    assert!(resolved.contains(", no end recorded |"), "{resolved}");
    assert!(!resolved.contains(", ongoing |"), "{resolved}");
    let handover = text(&brief_with_names(&fixture.state, &Names::default()).expect("open"));
    assert!(!handover.contains(", ongoing |"), "{handover}");
}

#[test]
fn evidence_that_only_the_summary_cites_counts_as_cited() {
    let mut fixture = Fixture::open();
    let cited = fixture.run_query(Outcome::Value, "36");
    fixture.run_query(Outcome::Value, "37");
    let summary = format!("The disk was full ({cited}).");
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::Resolve { summary, at: None }),
    );
    let exported = text(&document(&fixture));
    assert!(exported.contains("| Evidence that was never cited | 1 of 2 |"), "{exported}");
}
