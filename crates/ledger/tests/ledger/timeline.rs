//! Timeline entries, corrections, milestones, gaps and windows.

mod report;
mod trigger;

use crate::fixture::{Fixture, ask_query, names, person};
use crate::time_axis::{NOON, window};
use evidence::reading::Outcome;
use ledger::id::{AnyId, QuestionId, TimelineEntryId};
use ledger::model::command::{
    ActionCommand, Command, IncidentCommand, NewTimelineEntry, NoteCommand, QuestionCommand,
    RetractionCommand, TimelineCommand,
};
use ledger::model::event::{
    Event, IncidentState, Milestone, Occurred, Precision, Provenance, TimelineEntryKind,
    TimelineEvent,
};
use ledger::model::refusal::RefusalKind;
use ledger::replay::apply::{Content, Entry, apply};
use ledger::rules::{milestone_times, missing_milestones, state_since};
use views::time_axis::draw_file;
use views::timeline::{Gap, TimelinePage, TimelineParams, entries, page_of};
use views::timeline_entry::timeline_entry_page;
use views::timeline_feeds::feeds;
use views::timeline_items::{Axis, Lanes, Revision, items};
use views::timeline_list::{timeline_strip, timeline_view};

fn build_page(fixture: &Fixture, params: TimelineParams) -> TimelinePage {
    page_of(&fixture.state, &items(&fixture.state, &names(), params.lanes, params.axis), params)
}

#[test]
fn the_recorded_axis_shows_every_version_of_an_entry() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(0, "Broker A blocks.")],
        }),
    );
    fixture.now = NOON.plus_secs(90_000);
    let corrected = build_entry(0, "Broker D blocks.");
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Correct {
            moment: TimelineEntryId(1),
            anew: Box::new(corrected),
        }),
    );
    let labels = |axis| {
        let rows =
            entries(&fixture.state, &names(), TimelineParams { axis, ..TimelineParams::default() });
        rows.into_iter().map(|row| (row.recorded, row.text.0, row.said)).collect::<Vec<_>>()
    };
    let (first, second) = (NOON.plus_secs(86_400), NOON.plus_secs(90_000));
    let latest = (second, "Broker D blocks.".to_owned(), Revision::Anew);
    assert_eq!(labels(Axis::Occurred), std::slice::from_ref(&latest));
    assert_eq!(
        labels(Axis::Recorded),
        [(first, "Broker A blocks.".to_owned(), Revision::Before), latest]
    );
}

#[test]
fn a_gap_names_the_span_that_covers_it() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    // A span from 13:00, when the incident was opened, to 18:00, and an entry at 16:00.
    let stall = Occurred {
        until: Some(NOON.plus_secs(6 * 3_600)),
        ..Occurred::point(NOON.plus_secs(3_600), Precision::Minute)
    };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![
                NewTimelineEntry::at(stall, "Broker A blocks."),
                build_entry(240, "A dump."),
            ],
        }),
    );
    let page = build_page(&fixture, TimelineParams::default());
    let gap = |from, to, during: Option<u32>| Gap {
        window: window(from, to),
        during: during.map(|id| TimelineEntryId(id).into()),
        asked: None,
    };
    // The last gap extends to the latest event.
    assert_eq!(page.gaps, [gap(60, 240, Some(1)), gap(240, 360, Some(1)), gap(360, 1_440, None)]);
    let recorded = TimelineParams { axis: Axis::Recorded, ..TimelineParams::default() };
    assert_eq!(build_page(&fixture, recorded).gaps, []);
}

#[test]
fn a_gap_keeps_its_question_as_it_grows() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(6 * 3_600);
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(60, "Broker A blocks.")],
        }),
    );
    let asked = |fixture: &Fixture| build_page(fixture, TimelineParams::default()).gaps[0].asked;
    assert_eq!(asked(&fixture), None);
    let (stream, text) = ("metrics".into(), "What happened then?".into());
    let command = Command::Question(QuestionCommand::Ask {
        stream,
        text,
        window: Some(window(60, 360)),
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
    fixture.advance_secs(7_200);
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "Nobody knows.".into() }),
    );
    assert_eq!(asked(&fixture), Some(QuestionId(1)));
}

#[test]
fn the_window_and_gaps_start_at_the_onset() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let onset =
        NewTimelineEntry { milestone: Some(Milestone::Onset), ..build_entry(0, "It began.") };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(-6_000, "Deployed."), onset, build_entry(200, "The alert.")],
        }),
    );
    let page = build_page(&fixture, TimelineParams::default());
    assert_eq!(
        page.rows.iter().map(|row| row.text.0.as_str()).collect::<Vec<_>>(),
        ["The alert.", "It began."]
    );
    assert_eq!(page.gaps.first().map(|gap| gap.window), Some(window(0, 200)));
}

#[test]
fn a_late_retraction_does_not_widen_the_default_window() {
    let mut fixture = Fixture::open();
    let (finding, refuting) =
        (fixture.record_finding("It is the disk."), fixture.run_query(Outcome::Value, "0"));
    fixture.now = NOON.plus_secs(86_400);
    let onset =
        NewTimelineEntry { milestone: Some(Milestone::Onset), ..build_entry(0, "It began.") };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![onset, build_entry(200, "The alert.")],
        }),
    );
    let page = |fixture: &Fixture| build_page(fixture, TimelineParams::default());
    let before = page(&fixture).window;
    fixture.now = NOON.plus_secs(90 * 86_400);
    let why = "The disk is idle.".to_owned();
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: finding.into(),
            reasons: vec![refuting.into()],
            why,
            believed: String::new(),
        }),
    );
    let after = page(&fixture);
    assert_eq!(after.window, before);
    assert!(after.whole.is_some_and(|whole| whole.end >= fixture.now), "it is among all entries");
}

#[test]
fn a_finding_counts_as_a_citation_for_an_entry() {
    let mut fixture = Fixture::open();
    let finding = fixture.record_finding("Broker A waits for a lock.");
    fixture.now = NOON.plus_secs(86_400);
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(0, "Broker A blocks (F-1).")],
        }),
    );
    let rows = entries(&fixture.state, &names(), TimelineParams::default());
    assert_eq!(rows[0].evidence, [AnyId::from(finding)]);
    assert!(
        !timeline_entry_page(&fixture.state, &names(), &"carla".into(), TimelineEntryId(1))
            .expect("a page")
            .moment
            .uncited
    );
}

#[test]
fn an_item_without_a_stream_uses_the_lane_of_its_citation() {
    let mut fixture = Fixture::open();
    let (finding, refuting) =
        (fixture.record_finding("It is the disk."), fixture.run_query(Outcome::Value, "0"));
    let (text, at) = (format!("The consumers are stopped ({refuting})."), fixture.now);
    let done =
        ActionCommand::Done { action: None, text, by: String::new(), at, how: String::new() };
    fixture.execute(&person("max"), Command::Action(done));
    let why = "The disk is idle.".to_owned();
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: finding.into(),
        reasons: vec![refuting.into()],
        why,
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    let lanes: Vec<String> = items(&fixture.state, &names(), Lanes::Stream, Axis::Occurred)
        .into_iter()
        .map(|item| item.lane)
        .collect();
    assert_eq!(lanes, ["Metrics", "Metrics"]);
}

fn build_entry(mins: i64, text: &str) -> NewTimelineEntry {
    NewTimelineEntry::at(Occurred::point(NOON.plus_secs(60 * mins), Precision::Minute), text)
}

#[test]
fn entries_are_added_atomically() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let entries = vec![build_entry(0, "Broker A blocks."), build_entry(10, "Broker B follows.")];
    let result = fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: entries.clone() }),
    );
    assert_eq!(result.ids.len(), 2);
    let refused = fixture
        .try_execute(
            &person("max"),
            &Command::Timeline(TimelineCommand::Add {
                moments: vec![build_entry(0, "One."), build_entry(10_000, "In a week.")],
            }),
        )
        .expect_err("the time is in the future");
    assert_eq!((refused.kind, fixture.state.moments.len()), (RefusalKind::Invalid, 2));
    let refused = fixture
        .try_execute(
            &person("max"),
            &Command::Timeline(TimelineCommand::Add { moments: Vec::new() }),
        )
        .expect_err("none");
    assert_eq!(refused.kind, RefusalKind::Invalid);
    let lanes: Vec<String> = items(&fixture.state, &names(), Lanes::Broker, Axis::Occurred)
        .into_iter()
        .map(|item| item.lane)
        .collect();
    assert_eq!(lanes, ["broker A", "broker B"]);
}

#[test]
fn between_precision_requires_both_times() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let between = |until| {
        let occurred = Occurred { until, ..Occurred::point(NOON, Precision::Between) };
        Command::Timeline(TimelineCommand::Add {
            moments: vec![NewTimelineEntry::at(occurred, "The disk filled up.")],
        })
    };
    let refused = fixture.try_execute(&person("max"), &between(None)).expect_err("one time");
    assert_eq!(refused.kind, RefusalKind::Invalid);
    fixture.execute(&person("max"), between(Some(NOON.plus_secs(600))));
    let list = items(&fixture.state, &names(), Lanes::Kind, Axis::Occurred);
    let drawing = draw_file(&fixture.state, &list, window(-60, 60), Axis::Occurred, 600.0);
    assert!(drawing.contains("between 10 Sep 12:00 and 12:10, event: "), "{drawing}");
}

#[test]
fn an_export_lists_every_entry_of_the_window_in_order() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let timeline_entries =
        (0..100).map(|number| build_entry(number, &format!("Number {number}."))).collect();
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: timeline_entries }),
    );
    let params = TimelineParams {
        from: Some(NOON.plus_secs(60)),
        to: Some(NOON.plus_secs(90 * 60)),
        ..TimelineParams::default()
    };
    let texts: Vec<String> =
        entries(&fixture.state, &names(), params).into_iter().map(|row| row.text.0).collect();
    assert_eq!(
        (texts.len(), texts[0].as_str(), texts[89].as_str()),
        (90, "Number 1.", "Number 90.")
    );
}

#[test]
fn the_page_lists_the_window_newest_first() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let entries =
        (0..100).map(|number| build_entry(number, &format!("Number {number}."))).collect();
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    let all = build_page(&fixture, TimelineParams::default());
    assert_eq!((all.rows.len(), all.more, all.rows[0].text.0.as_str()), (60, 40, "Number 99."));
    let params = TimelineParams {
        from: Some(NOON),
        to: Some(NOON.plus_secs(300)),
        ..TimelineParams::default()
    };
    let some = build_page(&fixture, params);
    assert_eq!((some.rows.len(), some.more), (6, 0));
}

#[test]
fn a_correction_keeps_the_earlier_version() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(0, "Broker A blocks.")],
        }),
    );
    let id = TimelineEntryId(1);
    let ended = |until: i64| NewTimelineEntry {
        occurred: Occurred {
            at: NOON,
            until: Some(NOON.plus_secs(until)),
            open: false,
            precision: Precision::Minute,
        },
        ..build_entry(0, "Broker A blocks, then lets go.")
    };
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Correct { moment: id, anew: Box::new(ended(9_060)) }),
    );
    let page = timeline_entry_page(&fixture.state, &names(), &"carla".into(), id).expect("a page");
    assert_eq!(page.moment.occurred.until, Some(NOON.plus_secs(9_060)));
    assert_eq!(
        (page.earlier.len(), page.earlier[0].2.0.as_str(), page.earlier[0].1.until),
        (1, "Broker A blocks.", None)
    );
    let refused = fixture
        .try_execute(
            &person("max"),
            &Command::Timeline(TimelineCommand::Correct { moment: id, anew: Box::new(ended(-60)) }),
        )
        .expect_err("it can't end before it begins");
    assert_eq!(refused.kind, RefusalKind::Invalid);
}

#[test]
fn a_correction_keeps_the_stream_unless_it_names_one() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(0, "Deployed 3.9.1.")],
        }),
    );
    let mut correct = |corrected: NewTimelineEntry| {
        fixture.execute(
            &person("max"),
            Command::Timeline(TimelineCommand::Correct {
                moment: TimelineEntryId(1),
                anew: Box::new(corrected),
            }),
        );
        let known = &fixture.state.moments[&TimelineEntryId(1)];
        (known.kind, known.stream.clone())
    };
    let change =
        NewTimelineEntry { kind: TimelineEntryKind::Change, ..build_entry(0, "Deployed 3.9.1.") };
    let known = Some("metrics".into());
    assert_eq!(
        correct(NewTimelineEntry { stream: known.clone(), ..change.clone() }),
        (TimelineEntryKind::Change, known.clone())
    );
    assert_eq!(
        correct(NewTimelineEntry { text: "Deployed 3.9.2.".to_owned(), ..change }),
        (TimelineEntryKind::Change, known)
    );
}

#[test]
fn one_entry_can_mark_several_milestones_and_each_can_be_cleared() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let detected = NewTimelineEntry {
        milestone: Some(Milestone::Detected),
        ..build_entry(0, "The alert is seen, and somebody looks.")
    };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: vec![detected] }),
    );
    let name =
        |milestone, entry| Command::Timeline(TimelineCommand::Name { milestone, moment: entry });
    let milestones = |fixture: &Fixture| {
        timeline_entry_page(&fixture.state, &names(), &"max".into(), TimelineEntryId(1))
            .expect("a page")
            .moment
            .milestones
    };
    fixture.execute(&person("max"), name(Milestone::Responding, Some(TimelineEntryId(1))));
    assert_eq!(milestones(&fixture), [Milestone::Detected, Milestone::Responding]);
    fixture.execute(&person("max"), name(Milestone::Detected, None));
    assert_eq!(milestones(&fixture), [Milestone::Responding]);
}

#[test]
fn older_events_allow_one_milestone_per_entry() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: vec![build_entry(0, "It began.")] }),
    );
    for milestone in [Milestone::Onset, Milestone::Detected] {
        let event = Content::Event(Event::Timeline(TimelineEvent::MilestoneNamed {
            milestone,
            moment: Some(TimelineEntryId(1)),
            also: false,
        }));
        let entry = Entry {
            seq: fixture.state.seq + 1,
            at: fixture.now,
            wall: fixture.now,
            actor: "max".into(),
            kind: String::new(),
            event,
        };
        apply(&mut fixture.state, &entry);
    }
    assert_eq!(fixture.state.milestones.keys().collect::<Vec<_>>(), [&Milestone::Detected]);
}

#[test]
fn milestones_report_their_time_since_the_onset() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let entries = vec![
        build_entry(0, "It began."),
        build_entry(50, "The alert."),
        build_entry(200, "The consumers are stopped."),
    ];
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    for (milestone, entry) in
        [(Milestone::Onset, 1), (Milestone::Detected, 2), (Milestone::Mitigated, 3)]
    {
        fixture.execute(
            &person("max"),
            Command::Timeline(TimelineCommand::Name {
                milestone,
                moment: Some(TimelineEntryId(entry)),
            }),
        );
    }
    let since = milestone_times(&fixture.state).map(|turn| turn.since_onset_secs);
    // The response began when the incident was opened, at 13:00.
    assert_eq!(since, [None, Some(3_000), Some(3_600), Some(12_000), None]);
    let clear = TimelineCommand::Name { milestone: Milestone::Detected, moment: None };
    fixture.execute(&person("max"), Command::Timeline(clear));
    // Missing milestones become open points only after mitigation.
    assert!(missing_milestones(&fixture.state).is_empty());
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::ChangeState {
            state: IncidentState::Mitigated,
            why: String::new(),
        }),
    );
    assert_eq!(missing_milestones(&fixture.state), [Milestone::Detected]);
    assert_eq!(
        state_since(&fixture.state),
        Some(NOON.plus_secs(12_000)),
        "it was mitigated before anybody changed the state"
    );
}

#[test]
fn a_span_stays_open_until_its_end_is_recorded() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let begun = Occurred { open: true, ..Occurred::point(NOON, Precision::Minute) };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![NewTimelineEntry::at(begun, "Broker A blocks.")],
        }),
    );
    let list = items(&fixture.state, &names(), Lanes::Stream, Axis::Occurred);
    assert_eq!(
        (list[0].open, list[0].until),
        (true, Some(fixture.state.at)),
        "it extends to the latest event"
    );
    let drawing = draw_file(&fixture.state, &list, window(-60, 60), Axis::Occurred, 600.0);
    assert!(drawing.contains("since 10 Sep 12:00, ongoing"), "{drawing}");
    let row = &build_page(&fixture, TimelineParams::default()).rows[0];
    assert_eq!((row.occurred.open, row.occurred.until), (true, None));

    let ended =
        Occurred { until: Some(NOON.plus_secs(600)), ..Occurred::point(NOON, Precision::Minute) };
    let corrected = NewTimelineEntry::at(ended, "Broker A blocks.");
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Correct {
            moment: TimelineEntryId(1),
            anew: Box::new(corrected),
        }),
    );
    let both = Occurred { open: true, ..ended };
    let refused = fixture
        .try_execute(
            &person("max"),
            &Command::Timeline(TimelineCommand::Add {
                moments: vec![NewTimelineEntry::at(both, "Both.")],
            }),
        )
        .expect_err("a span cannot be both open and ended");
    assert_eq!(refused.kind, RefusalKind::Invalid);
    let list = items(&fixture.state, &names(), Lanes::Stream, Axis::Occurred);
    assert_eq!((list[0].open, list[0].until), (false, Some(NOON.plus_secs(600))));
}

#[test]
fn changes_have_their_own_lane_and_label() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let change = NewTimelineEntry {
        kind: TimelineEntryKind::Change,
        stream: Some("metrics".into()),
        ..build_entry(0, "Deployed broker image 3.9.1 on broker A.")
    };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![change, build_entry(0, "Broker A blocks.")],
        }),
    );
    let lanes = |lanes| {
        items(&fixture.state, &names(), lanes, Axis::Occurred)
            .into_iter()
            .map(|item| item.lane)
            .collect::<Vec<_>>()
    };
    assert_eq!(lanes(Lanes::Stream), ["changes", "no stream"]);
    assert_eq!(lanes(Lanes::Broker), ["broker A", "broker A"]);
    let list = items(&fixture.state, &names(), Lanes::Broker, Axis::Occurred);
    let drawing = draw_file(&fixture.state, &list, window(-60, 60), Axis::Occurred, 600.0);
    assert!(
        drawing.contains(", change: ") && drawing.contains(", event: "),
        "both at one time, one above the other: {drawing}"
    );
}

#[test]
fn a_feed_follows_the_latest_completed_rerun() {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let other = fixture.run_query(Outcome::Value, "1");
    let first = fixture.run_query(Outcome::Value, "1");
    let provenance = Provenance { whole: true, ..Provenance::default() };
    let alert = NewTimelineEntry {
        kind: TimelineEntryKind::Alert,
        evidence: vec![(first, Some(1))],
        told: provenance,
        ..build_entry(0, "Alert KafkaHandlersBusy firing")
    };
    let whole = NewTimelineEntry {
        evidence: vec![(other, None)],
        ..build_entry(1, "The answer as a whole")
    };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add { moments: vec![alert, whole] }),
    );
    let fed = |fixture: &Fixture| {
        feeds(&fixture.state).into_iter().map(|feed| (feed.evidence, feed.kind)).collect::<Vec<_>>()
    };
    assert_eq!(fed(&fixture), [(first, TimelineEntryKind::Alert)]);
    fixture.execute(&person("max"), ask_query(Some(first)));
    assert_eq!(fed(&fixture), [(first, TimelineEntryKind::Alert)], "until there is an answer");
    let again = fixture.answer_latest_query("max");
    assert_eq!(fed(&fixture), [(again, TimelineEntryKind::Alert)]);
}

/// Opened at 13:00, with an entry every minute from 14:00 to 14:19, and resolved the next day.
fn resolved_incident() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.now = NOON.plus_secs(86_400);
    let entries = (0..20).map(|number| build_entry(120 + number, "A step.")).collect();
    fixture.execute(&person("max"), Command::Timeline(TimelineCommand::Add { moments: entries }));
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::ChangeState {
            state: IncidentState::Resolved,
            why: String::new(),
        }),
    );
    fixture
}

#[test]
fn the_list_merges_automatic_entries_before_applying_its_limit() {
    let state = resolved_incident().state;
    let items = items(&state, &names(), Lanes::Kind, Axis::Occurred);
    let params = TimelineParams { from: Some(NOON.plus_secs(7_200)), ..TimelineParams::default() };
    let view = timeline_view(&state, &names(), &items, params, 2);
    let ids: Vec<_> = view.entries.iter().map(|entry| entry.id).collect();
    assert_eq!((ids, view.total), (vec![None, Some(TimelineEntryId(20).into())], 21));
    assert!(view.entries[0].milestones.contains(&Milestone::Resolved));
}

#[test]
fn the_strip_prefers_milestones_to_recent_entries() {
    let mut fixture = resolved_incident();
    let onset =
        TimelineCommand::Name { milestone: Milestone::Onset, moment: Some(TimelineEntryId(1)) };
    fixture.execute(&person("max"), Command::Timeline(onset));
    let ids: Vec<_> = timeline_strip(&fixture.state).iter().map(|entry| entry.id).collect();
    // The opening precedes this onset, so only the resolution is an automatic milestone.
    let expected = [Some(1), Some(16), Some(17), Some(18), Some(19), Some(20), None];
    assert_eq!(ids, expected.map(|id| id.map(|id| AnyId::from(TimelineEntryId(id)))));
}

#[test]
fn the_default_window_includes_a_change_shortly_before_the_onset() {
    let mut fixture = Fixture::open();
    let onset =
        NewTimelineEntry { milestone: Some(Milestone::Onset), ..build_entry(0, "Errors began.") };
    fixture.execute(
        &person("max"),
        Command::Timeline(TimelineCommand::Add {
            moments: vec![build_entry(-20, "Deployed."), onset],
        }),
    );
    assert_eq!(entries(&fixture.state, &names(), TimelineParams::default()).len(), 2);
}
