//! The post-mortem's durations and timeline.

use crate::fixture::{Fixture, START, names, open_incident, person};
use crate::steps::investigated;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, HypothesisId, TimelineEntryId};
use ledger::model::command::{
    ActionCommand, Command, IncidentCommand, NewTimelineEntry, ReportCommand, ResolutionCommand,
    TimelineCommand,
};
use ledger::model::event::{
    EntryType, IncidentState, Milestone, Occurred, Precision, Profile, TimelineEntryKind,
    TimelineEvent,
};
use ledger::model::publication::{Appendix, restore_edition};
use ledger::model::webhook::WEBHOOK_LABEL;
use ledger::rules::steps::{Step, StepRole};
use ledger::rules::{
    ImpactPeriod, find_key_times, find_onset_of, list_fixes, list_impact_periods, milestone_times,
};
use report::model::Content;
use report::{NumberPoints, build_report, draft_for_customers};

/// The trigger, ten minutes before the incident is opened.
fn after_trigger(secs: i64) -> Micros {
    START.plus_secs(secs - 600)
}

fn add_entry(fixture: &mut Fixture, entry: NewTimelineEntry) -> TimelineEntryId {
    fixture.execute(
        &person("carla"),
        Command::Timeline(TimelineCommand::Add { moments: vec![entry] }),
    );
    *fixture.state.moments.last_key_value().expect("an entry was added").0
}

fn entry_at(secs: i64, text: &str) -> NewTimelineEntry {
    NewTimelineEntry::at(Occurred::point(after_trigger(secs), Precision::Second), text)
}

fn log_action(fixture: &mut Fixture, secs: i64, text: &str) {
    let done = ActionCommand::Done {
        action: None,
        text: text.to_owned(),
        by: String::new(),
        at: after_trigger(secs),
        how: String::new(),
    };
    fixture.execute(&person("carla"), Command::Action(done));
}

fn set_status(fixture: &mut Fixture, state: IncidentState) {
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::ChangeState { state, why: String::new() }),
    );
}

/// A release, errors 242 s later, an alert 128 s after that, and a rollback 65 s after the alert.
fn rolled_back(onset_precision: Precision) -> Fixture {
    let mut fixture = investigated();
    let finding = fixture.record_finding("Release 4.2 went out");
    let step = Step::new(StepRole::Trigger, Some(after_trigger(0)), Some(finding), "");
    fixture.execute(&person("max"), Command::add_step(HypothesisId(1), step));
    let onset =
        NewTimelineEntry::at(Occurred::point(after_trigger(242), onset_precision), "Errors begin");
    add_entry(&mut fixture, NewTimelineEntry { milestone: Some(Milestone::Onset), ..onset });
    add_entry(
        &mut fixture,
        NewTimelineEntry { kind: TimelineEntryKind::Alert, ..entry_at(370, "HighErrors") },
    );
    log_action(&mut fixture, 435, "Roll back to 4.1");
    fixture.now = after_trigger(1_442);
    set_status(&mut fixture, IncidentState::Resolved);
    fixture
}

fn list_content(fixture: &Fixture) -> Vec<Content> {
    let numbers = NumberPoints::default();
    let report = build_report(&fixture.state, &names(), Profile::Internal, &[], &numbers);
    let sections = report.expect("a report").sections;
    sections.into_iter().flat_map(|section| section.content).collect()
}

fn list_durations(fixture: &Fixture) -> Vec<String> {
    let mut durations = Vec::new();
    for content in list_content(fixture) {
        if let Content::KeyFigures(figures) = content {
            let describe =
                figures.iter().map(|figure| format!("{}: {}", figure.label.0, figure.value.0));
            durations.extend(describe);
        }
    }
    durations
}

fn list_rows(fixture: &Fixture) -> Vec<String> {
    let mut texts = Vec::new();
    for content in list_content(fixture) {
        if let Content::Timeline(rows) = content {
            texts.extend(rows.into_iter().map(|row| row.text.0));
        }
    }
    texts
}

#[test]
fn resolving_does_not_say_how_long_the_impact_lasted() {
    let mut fixture = rolled_back(Precision::Second);
    assert_eq!(
        list_durations(&fixture),
        [
            "Impact until marked resolved: 20 min",
            "Trigger to impact: 4 min 2 s",
            "Impact to alert: 2 min 8 s",
            "Alert to presumed fix: 1 min 5 s"
        ]
    );

    let recovery = add_entry(&mut fixture, entry_at(455, "Errors stop"));
    let set_type = Command::Timeline(TimelineCommand::SetType {
        moment: recovery,
        entry_type: Some(EntryType::Recovery),
    });
    fixture.execute(&person("carla"), set_type);
    assert_eq!(list_durations(&fixture)[0], "Impact lasted: 3 min 33 s");
}

#[test]
fn a_named_fix_is_no_longer_presumed() {
    let mut fixture = rolled_back(Precision::Second);
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::Resolution(ResolutionCommand::NameFixes(vec![
            ActionId(1),
        ]))),
    );
    assert_eq!(list_durations(&fixture)[3], "Alert to fix: 1 min 5 s");
}

/// As an earlier release stored it.
fn store_choice(fixture: &mut Fixture, periods: Vec<Window>) {
    fixture.append(&person("carla").id, &[TimelineEvent::PeriodsChosen { periods }.into()]);
}

fn set_impact(fixture: &mut Fixture, began: Option<i64>, ended: Option<i64>) {
    let (began, ended) = (began.map(after_trigger), ended.map(after_trigger));
    let command = IncidentCommand::Resolution(ResolutionCommand::SetImpact { began, ended });
    fixture.execute(&person("carla"), Command::Incident(command));
}

#[test]
fn a_person_corrects_periods_that_were_chosen() {
    let mut fixture = rolled_back(Precision::Second);
    let window = |start, end| Window { start: after_trigger(start), end: after_trigger(end) };
    store_choice(&mut fixture, vec![window(242, 300), window(400, 455)]);
    set_impact(&mut fixture, Some(240), Some(520));
    assert_eq!(
        list_impact_periods(&fixture.state),
        [period(240, Some(300)), period(400, Some(520))]
    );
}

#[test]
fn an_end_can_be_set_earlier_or_later_and_after_a_relapse() {
    let mut fixture = rolled_back(Precision::Second);
    for ended in [600, 480, 900] {
        set_impact(&mut fixture, None, Some(ended));
        assert_eq!(list_impact_periods(&fixture.state), [period(242, Some(ended))]);
    }
    set_status(&mut fixture, IncidentState::Investigating);
    assert_eq!(find_key_times(&fixture.state).impact_ended, None);
    set_impact(&mut fixture, None, Some(1_200));
    assert_eq!(find_key_times(&fixture.state).impact_ended, Some(after_trigger(1_200)));
}

#[test]
fn a_change_that_was_only_seen_later_is_listed_before_what_may_have_followed_it() {
    let mut fixture = Fixture::open();
    add_entry(&mut fixture, entry_at(41, "The leaders moved"));
    let seen = Occurred::first_seen(after_trigger(45), 15);
    add_entry(&mut fixture, NewTimelineEntry::at(seen, "Release 5.9.0"));
    assert_eq!(list_rows(&fixture), ["Release 5.9.0", "The leaders moved"]);
}

#[test]
fn an_alert_after_the_choice_of_periods_is_an_open_point() {
    let mut fixture = rolled_back(Precision::Second);
    let period = Window { start: after_trigger(242), end: after_trigger(455) };
    store_choice(&mut fixture, vec![period]);
    let has_point = |fixture: &Fixture| {
        let (appendices, numbers) = ([Appendix::OpenPoints], NumberPoints::default());
        let report =
            build_report(&fixture.state, &names(), Profile::Internal, &appendices, &numbers);
        report.expect("a report").open_points.concat().contains("is not counted")
    };
    assert!(!has_point(&fixture));
    fixture.advance_secs(3_600);
    add_alert(&mut fixture, 3_000);
    assert!(has_point(&fixture));
}

#[test]
fn a_duration_from_a_vague_time_is_rounded() {
    let durations = list_durations(&rolled_back(Precision::About));
    assert_eq!(durations[1..3], ["Trigger to impact: about 4 min", "Impact to alert: about 2 min"]);
    assert_eq!(durations[3], "Alert to presumed fix: 1 min 5 s");
}

#[test]
fn the_timeline_has_changes_alerts_milestones_and_actions_in_order() {
    assert_eq!(
        list_rows(&rolled_back(Precision::Second)),
        [
            "Release 4.2 went out",
            "Errors begin",
            "HighErrors",
            "Roll back to 4.1",
            "**Marked as resolved**"
        ]
    );
}

#[test]
fn only_a_version_from_before_the_editor_leaves_out_written_entries() {
    let mut fixture = Fixture::open();
    fixture.advance_secs(86_400);
    for index in 0..20 {
        let alert = entry_at(600 + index, &format!("Alert number {index}"));
        add_entry(&mut fixture, NewTimelineEntry { kind: TimelineEntryKind::Alert, ..alert });
    }
    add_entry(
        &mut fixture,
        NewTimelineEntry { kind: TimelineEntryKind::Change, ..entry_at(0, "Deploy") },
    );
    assert_eq!(list_rows(&fixture).len(), 21);

    restore_edition(&mut fixture.state);
    let rows = list_rows(&fixture);
    assert_eq!(rows.len(), 13);
    assert_eq!([&rows[0], &rows[12]], ["Deploy", "9 more entries are on record."]);
}

#[test]
fn an_unmeasured_action_is_the_fix_only_once_the_incident_is_over() {
    let mut fixture = Fixture::open();
    log_action(&mut fixture, 100, "Restart the gateway");
    log_action(&mut fixture, 200, "Roll back to 4.1");
    assert_eq!(find_key_times(&fixture.state).fix, None);

    set_status(&mut fixture, IncidentState::Mitigated);
    fixture.advance_secs(600);
    log_action(&mut fixture, 900, "Clear the old queue");
    let fixes = list_fixes(&fixture.state);
    assert_eq!(fixes.iter().map(|fix| &fix.text).collect::<Vec<_>>(), ["Roll back to 4.1"]);
}

#[test]
fn a_webhook_is_no_first_response() {
    let first_response = |fixture: &Fixture| milestone_times(&fixture.state)[2].at;
    assert_eq!(first_response(&Fixture::open()), Some(START));

    let Command::Incident(IncidentCommand::Open(mut incident)) = open_incident(Vec::new(), false)
    else {
        panic!("not a command that opens an incident");
    };
    incident.labels.insert(WEBHOOK_LABEL.to_owned(), "5f1c".to_owned());
    let mut fixture = Fixture::empty();
    fixture.execute(&person("carla"), Command::Incident(IncidentCommand::Open(incident)));
    assert_eq!(first_response(&fixture), None);

    fixture.advance_secs(420);
    add_entry(&mut fixture, entry_at(0, "Deploy"));
    assert_eq!(first_response(&fixture), Some(START.plus_secs(420)));
}

#[test]
fn a_recovery_that_did_not_hold_does_not_end_the_impact() {
    let mut fixture = rolled_back(Precision::Second);
    let recovery = add_entry(&mut fixture, entry_at(455, "Errors stop"));
    let set_type = Command::Timeline(TimelineCommand::SetType {
        moment: recovery,
        entry_type: Some(EntryType::Recovery),
    });
    fixture.execute(&person("carla"), set_type);
    assert_eq!(find_key_times(&fixture.state).impact_ended, Some(after_trigger(455)));

    for status in [IncidentState::Investigating, IncidentState::Resolved] {
        fixture.advance_secs(600);
        set_status(&mut fixture, status);
        assert_eq!(find_key_times(&fixture.state).impact_ended, None);
    }
}

fn add_recovery(fixture: &mut Fixture, secs: i64) {
    let recovery = add_entry(fixture, entry_at(secs, "Errors stop"));
    let set_type = Command::Timeline(TimelineCommand::SetType {
        moment: recovery,
        entry_type: Some(EntryType::Recovery),
    });
    fixture.execute(&person("carla"), set_type);
}

fn add_onset(fixture: &mut Fixture, secs: i64) -> TimelineEntryId {
    add_entry(
        fixture,
        NewTimelineEntry { milestone: Some(Milestone::Onset), ..entry_at(secs, "Errors") },
    )
}

fn add_alert(fixture: &mut Fixture, secs: i64) {
    add_entry(
        fixture,
        NewTimelineEntry { kind: TimelineEntryKind::Alert, ..entry_at(secs, "HighErrors") },
    );
}

fn period(began: i64, ended: Option<i64>) -> ImpactPeriod {
    ImpactPeriod::new(after_trigger(began), ended.map(after_trigger))
}

/// An impact of ten minutes from the trigger, seen two hours later.
fn recovered() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.advance_secs(7_200);
    add_onset(&mut fixture, 0);
    add_recovery(&mut fixture, 600);
    fixture
}

#[test]
fn an_onset_after_a_recovery_starts_a_period_and_any_other_corrects_one() {
    let mut fixture = recovered();
    add_onset(&mut fixture, 3_000);
    assert_eq!(list_impact_periods(&fixture.state), [period(0, Some(600)), period(3_000, None)]);
    assert_eq!(find_key_times(&fixture.state).impact_ended, None);

    add_onset(&mut fixture, 60);
    let second = add_onset(&mut fixture, 2_940);
    add_recovery(&mut fixture, 3_600);
    let periods = [period(60, Some(600)), period(2_940, Some(3_600))];
    assert_eq!(list_impact_periods(&fixture.state), periods);
    assert_eq!(list_durations(&fixture)[0], "Impact lasted: 20 min in 2 periods");

    let clear =
        Command::Timeline(TimelineCommand::MarkFurtherOnset { moment: second, is_marked: false });
    fixture.execute(&person("carla"), clear);
    assert_eq!(list_impact_periods(&fixture.state), [period(60, Some(3_600))]);
}

#[test]
fn a_change_is_not_measured_against_a_period_that_only_an_alert_has_opened() {
    let mut fixture = recovered();
    add_alert(&mut fixture, 3_000);
    let window = Window { start: after_trigger(3_000), end: after_trigger(3_300) };
    assert_eq!(find_onset_of(&fixture.state, window), None);
    add_onset(&mut fixture, 2_940);
    assert_eq!(find_onset_of(&fixture.state, window), Some(after_trigger(2_940)));
}

#[test]
fn a_further_onset_needs_no_recovery_before_it() {
    let mut fixture = Fixture::open();
    fixture.advance_secs(7_200);
    add_onset(&mut fixture, 0);
    let again = add_entry(&mut fixture, entry_at(3_000, "Errors again"));
    let mark =
        Command::Timeline(TimelineCommand::MarkFurtherOnset { moment: again, is_marked: true });
    fixture.execute(&person("carla"), mark);
    add_recovery(&mut fixture, 3_600);
    assert_eq!(list_impact_periods(&fixture.state), [period(0, None), period(3_000, Some(3_600))]);
    assert!(list_durations(&fixture).iter().all(|figure| !figure.starts_with("Impact lasted")));
}

#[test]
fn the_relapses_of_a_flapping_alert_are_counted_instead_of_listed() {
    let mut fixture = Fixture::open();
    fixture.advance_secs(86_400);
    add_onset(&mut fixture, 0);
    for flap in 1..=40 {
        let again = add_entry(&mut fixture, entry_at(1_800 * flap, "Errors again"));
        let mark =
            Command::Timeline(TimelineCommand::MarkFurtherOnset { moment: again, is_marked: true });
        fixture.execute(&person("carla"), mark);
    }
    let rows = list_content(&fixture).into_iter().find_map(|content| match content {
        Content::Timeline(rows) => Some(rows),
        _ => None,
    });
    let texts: Vec<_> = rows.expect("a timeline").into_iter().map(|row| row.text.0).collect();
    assert!(texts.len() < 20, "{texts:?}");
    assert!(texts.iter().any(|text| text == "**Impact began again 40 times**"), "{texts:?}");
    let draft = draft_for_customers(&fixture.state);
    assert_eq!(draft.matches("began again").count(), 1, "{draft}");
    assert!(draft.contains("began again 40 times"), "{draft}");
}

#[test]
fn an_alert_after_a_recovery_starts_a_period_unless_it_is_only_late() {
    let mut fixture = recovered();
    add_alert(&mut fixture, 700);
    assert_eq!(list_impact_periods(&fixture.state), [period(0, Some(600))]);

    add_alert(&mut fixture, 3_000);
    add_recovery(&mut fixture, 3_600);
    assert_eq!(list_durations(&fixture)[0], "Impact lasted: about 20 min in 2 periods");

    add_onset(&mut fixture, 3_060);
    let periods = [period(0, Some(600)), period(3_060, Some(3_600))];
    assert_eq!(list_impact_periods(&fixture.state), periods);
}

#[test]
fn a_version_keeps_the_periods_of_its_edition() {
    let mut fixture = recovered();
    add_alert(&mut fixture, 3_000);
    let mut earlier = fixture.state.clone();
    restore_edition(&mut earlier);
    assert_eq!(list_impact_periods(&earlier), [period(0, Some(600))]);

    let publish = ReportCommand::Publish { profile: Profile::Internal, why: String::new() };
    fixture.execute(&person("carla"), Command::Report(publish));
    restore_edition(&mut fixture.state);
    assert_eq!(list_impact_periods(&fixture.state).len(), 2);
}

#[test]
fn only_the_first_edition_drafts_a_fix_for_each_period() {
    let mut fixture = recovered();
    log_action(&mut fixture, 540, "Restart the gateway");
    set_status(&mut fixture, IncidentState::Mitigated);
    fixture.advance_secs(600);
    set_status(&mut fixture, IncidentState::Investigating);
    add_onset(&mut fixture, 8_100);
    fixture.advance_secs(600);
    log_action(&mut fixture, 8_700, "Roll back to 4.1");
    set_status(&mut fixture, IncidentState::Resolved);
    let drafted = list_fixes(&fixture.state);
    assert_eq!(drafted.iter().map(|fix| &fix.text).collect::<Vec<_>>(), ["Roll back to 4.1"]);

    restore_edition(&mut fixture.state);
    let fixes = list_fixes(&fixture.state);
    let texts: Vec<_> = fixes.iter().map(|fix| &fix.text).collect();
    assert_eq!(texts, ["Restart the gateway", "Roll back to 4.1"]);
}

#[test]
fn an_onset_of_which_only_the_day_is_known_starts_no_duration() {
    assert_eq!(list_durations(&rolled_back(Precision::Day)), ["Alert to presumed fix: 1 min 5 s"]);
}

#[test]
fn customers_learn_when_a_person_detected_the_problem() {
    let mut fixture = Fixture::open();
    let call = entry_at(0, "A customer calls");
    add_entry(&mut fixture, NewTimelineEntry { milestone: Some(Milestone::Detected), ..call });
    let draft = draft_for_customers(&fixture.state);
    assert!(draft.contains("was detected on 10 Sep 2026 at 12:50 UTC."), "{draft}");
}

#[test]
fn a_range_is_written_compactly() {
    const HOUR: i64 = 3_600;
    // In seconds from the opening, on 10 September at 13:00.
    for (from, until, precision, expected) in [
        (50, 54, Precision::Second, "13:00:50–13:00:54"),
        (0, HOUR, Precision::About, "about 13:00–14:00"),
        (0, HOUR, Precision::Between, "between 13:00 and 14:00"),
        (-181 * HOUR, -61 * HOUR - 60, Precision::About, "about 3–7 Sep"),
        (-181 * HOUR, -62 * HOUR, Precision::About, "about 3 Sep 00:00 – 7 Sep 23:00"),
        (-48 * HOUR, -24 * HOUR, Precision::Minute, "8 Sep 13:00 – 9 Sep 13:00"),
    ] {
        let mut fixture = Fixture::open();
        fixture.advance_secs(86_400);
        let start = Occurred::point(START.plus_secs(from), precision);
        let range = Occurred { until: Some(START.plus_secs(until)), ..start };
        add_entry(&mut fixture, NewTimelineEntry::at(range, "Errors"));
        let time = list_content(&fixture).into_iter().find_map(|content| match content {
            Content::Timeline(rows) => rows.into_iter().find(|row| row.text.0 == "Errors"),
            _ => None,
        });
        assert_eq!(time.expect("a row").time, expected);
    }
}

#[test]
fn an_approximate_time_keeps_the_seconds_that_were_recorded() {
    let mut fixture = Fixture::open();
    for secs in [90, 120] {
        let occurred = Occurred::point(after_trigger(secs), Precision::About);
        add_entry(&mut fixture, NewTimelineEntry::at(occurred, "The pool drains"));
    }
    let mut times = Vec::new();
    for content in list_content(&fixture) {
        if let Content::Timeline(rows) = content {
            times.extend(rows.into_iter().map(|row| row.time));
        }
    }
    assert_eq!(times[..2], ["about 12:51:30", "about 12:52"]);
}
