//! The report's first page, steps, tests and ruled-out causes, on tidy and untidy records.

use crate::fixture::{Fixture, START, names, person, record, report_outcome};
use crate::steps::investigated;
use evidence::reading::Outcome;
use ledger::id::{ActionId, AnyId, EvidenceId, FindingId, HypothesisId, QuestionId};
use ledger::model::authoring::ReportEdit;
use ledger::model::command::{
    ActionCommand, Command, FindingCommand, HypothesisChange, HypothesisCommand, IncidentCommand,
    NewRefuter, NewTimelineEntry, NoteCommand, QuestionCommand, ReportCommand, ReportField,
    RetractionCommand, TimelineCommand,
};
use ledger::model::event::{
    IncidentState, Observed, Occurred, Part, Precision, Profile, StatedOutcome,
};
use ledger::model::publication::{Appendix, restore_edition};
use ledger::rules::steps::{Step, StepRole};
use report::model::{Content, Report, ReportStep, VerdictRow};
use report::{CustomerStatus, NumberPoints, build_report, draft_for_customers};
use views::proof::ProofRequest;

const H1: HypothesisId = HypothesisId(1);
const F1: FindingId = FindingId(1);

fn build(fixture: &Fixture, profile: Profile, appendices: &[Appendix]) -> Report {
    build_report(&fixture.state, &names(), profile, appendices, &NumberPoints::default())
        .expect("the incident is open")
}

fn build_internal(fixture: &Fixture) -> Report {
    build(fixture, Profile::Internal, &[Appendix::Evidence])
}

fn coordinate(fixture: &mut Fixture, command: Command) {
    fixture.execute(&person("carla"), command);
}

fn mark_root_cause(fixture: &mut Fixture) {
    let text = "It is H-1.".into();
    coordinate(
        fixture,
        Command::Hypothesis(HypothesisCommand::ProposeCause {
            hypothesis: H1,
            rival: HypothesisId(2),
            text,
        }),
    );
}

fn record_support(fixture: &mut Fixture, text: &str) -> FindingId {
    let finding = fixture.record_finding(text);
    let link = HypothesisCommand::Change(H1, HypothesisChange::Support(finding));
    coordinate(fixture, Command::Hypothesis(link));
    finding
}

fn record_action(fixture: &mut Fixture, text: &str, outcome: &str) {
    let (by, how) = Default::default();
    let done = ActionCommand::Done { action: None, text: text.into(), by, at: fixture.now, how };
    coordinate(fixture, Command::Action(done));
    let id: ActionId = *fixture.state.actions.keys().last().expect("an action");
    coordinate(fixture, report_outcome(id, StatedOutcome::parse(outcome)));
}

fn retract(fixture: &mut Fixture, claim: FindingId, refuted_by: EvidenceId) {
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: vec![refuted_by.into()],
        why: "It was another host.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
}

fn list_content<'a>(report: &'a Report, anchor: &'a str) -> impl Iterator<Item = &'a Content> {
    let sections = report.sections.iter().filter(move |section| section.anchor == anchor);
    sections.flat_map(|section| &section.content)
}

/// Each statement of page one, as `Label: text [tag]`.
fn list_rows(report: &Report) -> Vec<String> {
    let mut lines = Vec::new();
    for content in list_content(report, "summary") {
        let Content::Summary(rows) = content else { continue };
        for row in rows {
            for statement in &row.statements {
                let tag = statement.tag.as_ref().map(|tag| format!(" [{}]", tag.text));
                lines.push(format!(
                    "{}: {}{}",
                    row.label,
                    statement.text.0,
                    tag.unwrap_or_default()
                ));
            }
        }
    }
    lines
}

fn list_steps(report: &Report) -> Vec<&ReportStep> {
    let lists = list_content(report, "proof").filter_map(|content| match content {
        Content::Steps(steps) => Some(steps),
        _ => None,
    });
    lists.flatten().collect()
}

fn list_verdicts<'a>(report: &'a Report, anchor: &'a str) -> &'a [VerdictRow] {
    match list_content(report, anchor).next() {
        Some(Content::Verdicts { rows, .. }) => rows,
        other => panic!("{other:?}"),
    }
}

fn count_mentions(report: &Report, words: &str) -> usize {
    report.texts().map(|text| text.0.matches(words).count()).sum()
}

#[test]
fn page_one_has_a_row_for_what_is_known_and_says_when_the_cause_is_not() {
    assert_eq!(
        list_rows(&build_internal(&Fixture::open())),
        ["Root cause: The root cause has not been identified."]
    );

    let mut fixture = investigated();
    let cause = "Root cause: Release 4.2 of the indexer fills the disk.";
    assert_eq!(list_rows(&build_internal(&fixture)), [format!("{cause} [Not confirmed]")]);

    let steps = [
        Step::new(StepRole::Trigger, None, None, "The release went out."),
        Step::new(StepRole::ContributingFactor, None, None, "Nothing alerts on the disk."),
        Step::new(StepRole::Impact, None, None, "Uploads failed."),
    ];
    coordinate(&mut fixture, Command::write_steps(H1, &steps));
    mark_root_cause(&mut fixture);
    record_action(&mut fixture, "Roll back.", "improved");
    assert_eq!(
        list_rows(&build_internal(&fixture)),
        [
            "Impact: Uploads failed.",
            "Trigger: The release went out.",
            cause,
            "Contributing: Nothing alerts on the disk.",
            "Fix: Roll back. [Not confirmed]",
        ]
    );
}

#[test]
fn what_people_wrote_replaces_a_row_and_the_hypothesis_is_still_stated_once() {
    let mut fixture = investigated();
    mark_root_cause(&mut fixture);
    record_action(&mut fixture, "Roll back.", "improved");
    record_action(&mut fixture, "Restart.", "no_effect");
    for (field, text) in [
        (ReportField::RootCause, "Old segments piled up."),
        (ReportField::Resolution, "We went back."),
    ] {
        coordinate(&mut fixture, field.to_command(text));
    }
    let report = build_internal(&fixture);
    assert_eq!(list_rows(&report), ["Root cause: Old segments piled up.", "Fix: We went back.",]);
    assert_eq!(count_mentions(&report, "indexer fills the disk"), 1);
}

#[test]
fn an_unmeasured_action_says_so_and_a_proposed_one_is_never_the_fix() {
    let mut fixture = Fixture::open();
    let propose =
        ActionCommand::Propose { text: "Add disks.".into(), how: String::new(), effect: None };
    fixture.execute(&person("max"), Command::Action(propose));
    record_action(&mut fixture, "Roll back.", "");
    let pending = "Not done yet: Add disks. [Awaiting approval]";
    let rows = list_rows(&build_internal(&fixture));
    assert_eq!(rows[1..], ["Actions taken: Roll back. [Effect not measured]", pending]);
    fixture.advance_secs(60);
    coordinate(
        &mut fixture,
        Command::Incident(IncidentCommand::Resolve { summary: "It is over.".into(), at: None }),
    );
    let rows = list_rows(&build_internal(&fixture));
    assert_eq!(rows[1..], ["Fix: Roll back. [Not confirmed]", pending]);
}

#[test]
fn no_list_on_page_one_is_cut() {
    let mut fixture = Fixture::open();
    for number in 1..=6 {
        record_action(&mut fixture, &format!("Restart host {number}."), "no_effect");
    }
    let rows = list_rows(&build(&fixture, Profile::Management, &[]));
    assert_eq!(rows.iter().filter(|row| row.starts_with("Did not help")).count(), 6);
}

#[test]
fn a_status_is_shown_only_while_it_is_current() {
    let mut fixture = Fixture::open();
    coordinate(
        &mut fixture,
        Command::Note(NoteCommand::WriteStatus { text: "Uploads are failing.".into() }),
    );
    assert_eq!(list_rows(&build_internal(&fixture))[0], "Status: Uploads are failing.");
    fixture.advance_secs(60);
    coordinate(
        &mut fixture,
        Command::Incident(IncidentCommand::Resolve { summary: "It is over.".into(), at: None }),
    );
    let report = build_internal(&fixture);
    assert_eq!(count_mentions(&report, "Uploads are failing"), 0);
    assert_eq!(count_mentions(&report, "It is over"), 1);
}

#[test]
fn no_audience_gets_a_summary_that_repeats_the_rows_beneath_it() {
    let cause = "Release 4.2 of the indexer fills the disk (H-1).";
    for repeats in [
        format!("Root cause: {cause}"),
        format!("{cause} Uploads failed. Fix: Roll back (A-1)."),
        format!("Root cause: {cause} Done: Roll back (A-1). Helped (reported, not measured)."),
    ] {
        let mut fixture = investigated();
        mark_root_cause(&mut fixture);
        record_action(&mut fixture, "Roll back.", "improved");
        let impact = NoteCommand::WriteImpact { text: "Uploads failed".into() };
        coordinate(&mut fixture, Command::Note(impact));
        let text = format!("No data was lost. {repeats} We apologize.");
        coordinate(
            &mut fixture,
            Command::Report(ReportCommand::Write { part: Part::Summary, text }),
        );
        for profile in [Profile::Internal, Profile::Management] {
            let report = build(&fixture, profile, &[]);
            let summary = report.texts().next().expect("a summary");
            assert_eq!(summary.0, "No data was lost. We apologize.", "{repeats}");
        }
    }
}

#[test]
fn a_summary_keeps_what_only_a_removed_row_would_say() {
    let mut fixture = Fixture::open();
    let text = "Uploads failed.";
    coordinate(&mut fixture, Command::Note(NoteCommand::WriteImpact { text: text.into() }));
    coordinate(&mut fixture, Command::Note(NoteCommand::WriteStatus { text: text.into() }));
    assert_eq!(count_mentions(&build_internal(&fixture), text), 1);
    let remove = ReportEdit::Include { section: "impact".into(), is_included: false };
    coordinate(&mut fixture, remove.to_command());
    assert_eq!(list_rows(&build_internal(&fixture))[0], "Status: Uploads failed.");
}

#[test]
fn the_story_has_what_the_conclusion_cites_and_each_answer_follows_its_question() {
    let mut fixture = investigated();
    let ask = QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "Are old segments kept?".into(),
        window: None,
        component: None,
        metric: None,
    };
    coordinate(&mut fixture, Command::Question(ask));
    let answer = FindingCommand::Record {
        stream: "metrics".into(),
        text: "Yes, all of them.".into(),
        evidence: vec![fixture.run_query(Outcome::Value, "1")],
        question: Some(QuestionId(3)),
        severity: None,
        observed: None,
    };
    fixture.execute(&person("max"), Command::Finding(answer));
    let text = "The indexer keeps its segments (F-2), which fill the disk (F-1).".into();
    let conclude = HypothesisCommand::Change(H1, HypothesisChange::Conclude { text });
    coordinate(&mut fixture, Command::Hypothesis(conclude));
    let tell = |fixture: &Fixture| -> Vec<String> {
        list_steps(&build_internal(fixture)).iter().map(|step| step.text.0.clone()).collect()
    };
    let has_step = |story: &[String], start: &str| story.iter().any(|step| step.starts_with(start));
    let story = tell(&fixture);
    assert!(has_step(&story, "The disk is full"), "{story:?}");
    let asked = "**Question:** Are old segments kept? **Answer:** Yes, all of them.";
    assert!(has_step(&story, asked), "{story:?}");

    restore_edition(&mut fixture.state);
    assert!(has_step(&tell(&fixture), "Yes, all of them."));
}

#[test]
fn a_trigger_has_the_evidence_of_the_entry_that_it_cites() {
    let mut fixture = investigated();
    let entry = NewTimelineEntry {
        evidence: vec![(fixture.run_query(Outcome::Value, "1"), None)],
        ..NewTimelineEntry::at(Occurred::point(START, Precision::Second), "Drained a node")
    };
    coordinate(&mut fixture, Command::Timeline(TimelineCommand::Add { moments: vec![entry] }));
    let id = fixture.state.moments.keys().last().expect("an entry");
    let text = format!("Drained a node ({id})");
    let trigger = Step::new(StepRole::Trigger, Some(START), None, &text);
    coordinate(&mut fixture, Command::write_steps(H1, &[trigger]));
    mark_root_cause(&mut fixture);
    let report = build_internal(&fixture);
    let step = list_steps(&report)[0];
    assert!(
        step.text.0.contains("E-3") && step.proof.is_some() && step.tags.is_empty(),
        "{step:?}"
    );

    restore_edition(&mut fixture.state);
    assert_eq!(list_steps(&build_internal(&fixture))[0].tags[0].text, "No evidence");
}

#[test]
fn a_rebuilt_version_leaves_out_a_drafted_status_about_what_was_ruled_out() {
    let drafted = "H-1 was ruled out: “DNS is slow”. No hypothesis is leading.";
    for (status, mentions) in [(drafted.to_owned(), 0), (format!("{drafted} We go on."), 1)] {
        let mut fixture = Fixture::open();
        let hunch = HypothesisCommand::NoteHunch { text: "DNS is slow.".into() };
        coordinate(&mut fixture, Command::Hypothesis(hunch));
        let finding = fixture.record_finding("Lookups are fast.");
        let rule_out = HypothesisCommand::Change(H1, HypothesisChange::RuleOut(finding));
        coordinate(&mut fixture, Command::Hypothesis(rule_out));
        coordinate(&mut fixture, Command::Note(NoteCommand::WriteStatus { text: status }));
        restore_edition(&mut fixture.state);
        assert_eq!(count_mentions(&build_internal(&fixture), "No hypothesis is leading"), mentions);
    }
}

#[test]
fn the_story_has_the_trigger_and_then_the_support_by_the_time_that_it_is_about() {
    let mut fixture = investigated();
    record_support(&mut fixture, "Old segments are kept.");
    record_support(&mut fixture, "Writes failed at 12:55.");
    record_support(&mut fixture, "Usage began to grow at 12:41.");
    let retracted = record_support(&mut fixture, "The log doubled at 12:45.");
    retract(&mut fixture, retracted, EvidenceId(2));
    let impact = fixture.record_finding("Uploads were refused.");
    let mark = FindingCommand::MarkImpact { finding: impact, describes_impact: true };
    coordinate(&mut fixture, Command::Finding(mark));
    let steps = [
        Step::new(StepRole::Trigger, Some(START.plus_secs(-1_200)), None, "The release went out."),
        Step::new(StepRole::Cause, Some(START.plus_secs(-600)), Some(F1), ""),
    ];
    coordinate(&mut fixture, Command::write_steps(H1, &steps));
    mark_root_cause(&mut fixture);
    let report = build_internal(&fixture);
    let story = list_steps(&report);
    let expected = [
        "The release went out",
        "Usage began",
        "The disk is full",
        "Writes failed",
        "Old segments",
    ];
    assert_eq!(story.len(), expected.len(), "{story:?}");
    for (step, start) in story.iter().zip(expected) {
        assert!(step.text.0.starts_with(start), "{story:?}");
    }
    assert!(story.iter().skip(1).all(|step| !ledger::text::citations(&step.text.0).is_empty()));
    assert_eq!(count_mentions(&report, "Uploads were refused"), 1);
}

#[test]
fn a_step_has_its_whole_finding_its_second_and_one_claim() {
    let mut fixture = investigated();
    let text = format!("The disk is full. {}It never shrinks.", "Segments pile up. ".repeat(30));
    let evidence: Vec<EvidenceId> =
        (0..5).map(|_| fixture.run_query(Outcome::Value, "1")).collect();
    fixture.execute(&person("max"), record(&text, evidence.clone()));
    let at = evidence::time::Micros(START.0 - 48_750_000);
    let step = Step::new(StepRole::Cause, Some(at), Some(FindingId(2)), "");
    coordinate(&mut fixture, Command::write_steps(H1, &[step]));
    let report = build_internal(&fixture);
    let [step] = list_steps(&report)[..] else { panic!("{report:?}") };
    assert!(step.text.0.starts_with(&text), "{}", step.text.0);
    assert_eq!(step.time, "12:59:11");
    let Some(ProofRequest::Claim(claim)) = step.proof.as_ref().map(|proof| &proof.request) else {
        panic!("{step:?}")
    };
    assert_eq!(claim.evidence.iter().map(|cited| cited.id).collect::<Vec<_>>(), evidence);
}

#[test]
fn without_steps_only_linked_findings_give_the_account_and_have_no_role() {
    let mut fixture = investigated();
    fixture.record_finding("The wiki is slow.");
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::Support(F1))),
    );
    let report = build_internal(&fixture);
    let [step] = list_steps(&report)[..] else { panic!("{report:?}") };
    assert!(step.text.0.starts_with("The disk is full") && step.role.is_empty(), "{step:?}");
    assert_eq!(count_mentions(&report, "The wiki is slow"), 0);
}

#[test]
fn without_a_cause_some_findings_are_shown_and_the_default_export_has_each_once() {
    let mut fixture = Fixture::open();
    let texts: Vec<String> = (1..=8).map(|number| format!("Host {number} is slow.")).collect();
    for text in &texts {
        fixture.record_finding(text);
    }
    let report = build(&fixture, Profile::Internal, &Appendix::defaults());
    assert_eq!(list_steps(&report).len(), 5);
    assert_eq!(count_mentions(&report, "3 more findings are on record."), 1);
    for text in &texts {
        assert_eq!(count_mentions(&report, text.trim_end_matches('.')), 1, "{text}");
    }
}

#[test]
fn a_retracted_claim_stands_under_the_step_that_refuted_it_or_else_under_ruled_out() {
    let mut fixture = investigated();
    coordinate(
        &mut fixture,
        Command::write_steps(H1, &[Step::new(StepRole::Cause, None, Some(F1), "")]),
    );
    let refuted_by_step = fixture.record_finding("The disk is empty.");
    retract(&mut fixture, refuted_by_step, EvidenceId(1));
    let unrelated = fixture.record_finding("The mailer is down.");
    retract(&mut fixture, unrelated, EvidenceId(2));
    let report = build_internal(&fixture);
    let under_step = &list_steps(&report)[0].retracted;
    assert!(matches!(&under_step[..], [claim] if claim.text.0 == "The disk is empty."));
    let last = list_content(&report, "ruled-out").last();
    assert!(
        matches!(last, Some(Content::Retracted(claim)) if claim.text.0 == "The mailer is down.")
    );
}

#[test]
fn many_retracted_claims_move_to_the_appendix_and_are_counted() {
    let mut fixture = investigated();
    for number in 1..=4 {
        let finding = fixture.record_finding(&format!("Host {number} is down."));
        retract(&mut fixture, finding, EvidenceId(2));
    }
    let report = build(&fixture, Profile::Internal, &[]);
    assert_eq!(count_mentions(&report, "The appendix has 4 claims that were retracted."), 1);
    assert_eq!(list_content(&report, "retracted").count(), 4);
}

#[test]
fn why_not_cites_all_its_evidence() {
    let mut fixture = investigated();
    let test = NewRefuter::Ask {
        observation: "The cache is warm.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    let text = "The cache is cold.".into();
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::Propose { hunch: None, text, refuters: vec![test] }),
    );
    let evidence: Vec<EvidenceId> =
        (0..3).map(|_| fixture.run_query(Outcome::Value, "1")).collect();
    let answer = Command::Hypothesis(HypothesisCommand::LookFor {
        question: QuestionId(3),
        observed: Observed::Yes,
        evidence: evidence.clone(),
        text: "Every lookup hits.".into(),
    });
    fixture.execute(&person("max"), answer);
    let report = build_internal(&fixture);
    let reason = &list_verdicts(&report, "ruled-out")[1].reason.0;
    let cited: Vec<AnyId> = ledger::text::citations(reason).into_iter().map(|(id, _)| id).collect();
    assert!(reason.starts_with("Every lookup hits."), "{reason}");
    assert_eq!(cited, evidence.into_iter().map(AnyId::from).collect::<Vec<_>>());
}

#[test]
fn management_gets_page_one_and_the_ruled_out_causes() {
    let mut fixture = investigated();
    coordinate(
        &mut fixture,
        Command::write_steps(H1, &[Step::new(StepRole::Cause, None, Some(F1), "")]),
    );
    let report = build(&fixture, Profile::Management, &Appendix::ALL);
    let anchors: Vec<&str> =
        report.sections.iter().map(|section| section.anchor.as_str()).collect();
    assert_eq!(anchors, ["summary", "ruled-out"]);
    assert_eq!(list_verdicts(&report, "ruled-out")[0].reason.0, "We looked.");
}

#[test]
fn the_fix_and_the_summary_of_a_resolution_that_did_not_hold_are_not_final() {
    let change_status = |fixture: &mut Fixture, state| {
        fixture.advance_secs(60);
        coordinate(
            fixture,
            Command::Incident(IncidentCommand::ChangeState { state, why: String::new() }),
        );
    };
    let mut fixture = Fixture::open();
    record_action(&mut fixture, "Restart.", "improved");
    coordinate(
        &mut fixture,
        Command::Incident(IncidentCommand::Resolve { summary: "It is over.".into(), at: None }),
    );
    change_status(&mut fixture, IncidentState::Investigating);
    assert_eq!(count_mentions(&build_internal(&fixture), "It is over"), 0);
    let restart = "Restart. [Reported, not measured: helped]";
    assert!(list_rows(&build_internal(&fixture)).contains(&format!("Actions taken: {restart}")));

    record_action(&mut fixture, "Roll back.", "");
    change_status(&mut fixture, IncidentState::Resolved);
    let report = build_internal(&fixture);
    assert_eq!(list_rows(&report)[1..], ["Fix: Roll back. [Not confirmed]"]);
    assert_eq!(count_mentions(&report, "It is over"), 0);
}

#[test]
fn a_backdated_resolution_outdates_the_text_for_customers() {
    let mut fixture = Fixture::open();
    fixture.advance_secs(600);
    let accept = ReportField::CustomerText.to_command("We are investigating.");
    coordinate(&mut fixture, accept);
    assert_eq!(CustomerStatus::of(&fixture.state), CustomerStatus::Accepted);
    let at = Some(START.plus_secs(300));
    coordinate(
        &mut fixture,
        Command::Incident(IncidentCommand::Resolve { summary: "It is over.".into(), at }),
    );
    assert_eq!(CustomerStatus::of(&fixture.state), CustomerStatus::Outdated);
}

#[test]
fn the_findings_of_a_cause_are_not_counted_as_all_on_record() {
    let mut fixture = investigated();
    let link = |finding| {
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::Support(finding)))
    };
    coordinate(&mut fixture, link(F1));
    for number in 1..=5 {
        let finding = fixture.record_finding(&format!("Host {number} is full."));
        coordinate(&mut fixture, link(finding));
    }
    fixture.record_finding("The wiki is slow.");
    assert_eq!(count_mentions(&build_internal(&fixture), "1 more finding is linked to it."), 1);
}

#[test]
fn a_test_that_was_not_passed_is_counted_by_its_outcome() {
    let mut fixture = Fixture::open();
    let earlier = fixture.run_query(Outcome::Value, "1");
    let refuters =
        ["It is idle.", "It is empty.", "It is new."].map(|observation| NewRefuter::Ask {
            observation: observation.into(),
            stream: "metrics".into(),
            component: None,
            window: None,
        });
    let text = "The disk is slow.".into();
    let propose = Command::Hypothesis(HypothesisCommand::Propose {
        hunch: None,
        text,
        refuters: refuters.into(),
    });
    coordinate(&mut fixture, propose);
    let later = fixture.run_query(Outcome::Value, "2");
    for (question, evidence) in [(QuestionId(1), later), (QuestionId(2), earlier)] {
        let answer = Command::Hypothesis(HypothesisCommand::LookFor {
            question,
            observed: Observed::No,
            evidence: vec![evidence],
            text: "We looked.".into(),
        });
        fixture.execute(&person("max"), answer);
    }
    let expected = "Passed 1 test; 1 test only fits earlier evidence; 1 test has no result.";
    let report = format!("{:?}", build_internal(&fixture));
    assert!(report.contains(expected), "{report}");
}

#[test]
fn customers_are_offered_a_new_impact_finding_until_its_basis_is_retracted() {
    let mut fixture = investigated();
    coordinate(&mut fixture, ReportField::CustomerText.to_command("All is well."));
    let impact = fixture.record_finding("Uploads failed (F-1).");
    coordinate(
        &mut fixture,
        Command::Finding(FindingCommand::MarkImpact { finding: impact, describes_impact: true }),
    );
    assert_eq!(CustomerStatus::of(&fixture.state), CustomerStatus::Outdated);
    assert!(draft_for_customers(&fixture.state).contains("Uploads failed"));
    retract(&mut fixture, F1, EvidenceId(2));
    assert!(!draft_for_customers(&fixture.state).contains("Uploads failed"));
}
