//! Events keep their settings in fields, and those of version 0.2.0 are read as the same things.

use crate::chain::chain;
use crate::fixture::{Fixture, START, ask_query, person};
use evidence::query::Statement;
use ledger::id::{EvidenceId, HypothesisId, QuestionId};
use ledger::model::command::{Command, EvidenceCommand, QuestionCommand};
use ledger::model::event::{Event, HypothesisEvent};
use ledger::model::linked_runs::{AnalysisRequest, AnalysisRun};
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry};
use ledger::rules::alert::FirstLookStatus;
use ledger::rules::steps::{Step, StepRole};
use ledger_format::redaction::redact;
use ledger_format::{Record, decode};
use serde_json::{Value, json};

const H1: HypothesisId = HypothesisId(1);

/// Stores the latest event, and checks that it is read back as it was applied.
fn store_latest(fixture: &Fixture) -> (Record, Value) {
    let Some(Entry { event: Content::Event(event), .. }) = fixture.entries.last() else {
        panic!("nothing was written")
    };
    let record = chain(std::slice::from_ref(event)).remove(0);
    assert_eq!(decode::<Event>(&record).event, Content::Event(event.clone()));
    let body = serde_json::from_slice(record.body.as_ref().expect("a body")).expect("JSON");
    (record, body)
}

fn apply(fixture: &mut Fixture, event: Event) {
    let (seq, at, actor) = (fixture.state.seq + 1, fixture.now, "max".into());
    let entry =
        Entry { seq, at, wall: at, actor, kind: String::new(), event: Content::Event(event) };
    ledger::replay::apply::apply(&mut fixture.state, &entry);
    fixture.entries.push(entry);
}

fn with_hypothesis() -> Fixture {
    let (mut fixture, text) = (Fixture::open(), "The disk is full.".to_owned());
    apply(
        &mut fixture,
        Event::Hypothesis(HypothesisEvent::Proposed { hypothesis: H1, text, cites: Vec::new() }),
    );
    fixture
}

fn ask_question(fixture: &mut Fixture, text: &str) {
    let (stream, text) = ("metrics".into(), text.to_owned());
    let command = Command::Question(QuestionCommand::Ask {
        stream,
        text,
        window: None,
        component: None,
        metric: None,
    });
    fixture.execute(&person("carla"), command);
}

#[test]
fn only_a_query_that_needs_version_2_gets_it() {
    let mut fixture = Fixture::open();
    fixture.submit_query();
    assert_eq!(store_latest(&fixture).0.version, 1);

    let mut command = ask_query(None);
    if let Command::Evidence(EvidenceCommand::AskQuery { query, .. }) = &mut command {
        query.ask =
            Statement::new("trace", "slow").try_with("min_ms", &250).expect("a number").into();
    }
    fixture.execute(&person("max"), command);
    let (record, body) = store_latest(&fixture);
    let expected = json!({ "language": "trace", "text": "slow", "settings": { "min_ms": 250 } });
    assert_eq!((record.version, &body["query"]["ask"]), (2, &expected));
}

#[test]
fn steps_are_stored_as_fields() {
    let mut fixture = with_hypothesis();
    let steps = [
        Step::new(StepRole::Cause, Some(START.plus_secs(-60)), None, "Key hunter2 | expired"),
        Step::new(StepRole::Impact, None, None, "Uploads fail"),
    ];
    fixture.execute(&person("max"), Command::write_steps(H1, &steps));
    let (record, body) = store_latest(&fixture);
    let at = START.plus_secs(-60).0;
    let expected = json!([
        { "role": "cause", "at": at, "finding": null, "text": "Key hunter2 | expired" },
        { "role": "impact", "at": null, "finding": null, "text": "Uploads fail" },
    ]);
    assert_eq!((record.version, &body["value"]), (2, &expected));

    assert!(matches!(redact(&record, "impact"), Ok(None)), "a role is structure");
    let redacted = redact(&record, "hunter2").expect("text").expect("a match");
    let Content::Event(event) = decode::<Event>(&redacted).event else { panic!("unreadable") };
    apply(&mut fixture, event);
    assert_eq!(fixture.state.steps(H1)[0].text, "Key [redacted] | expired");
}

#[test]
fn an_old_step_that_cannot_be_read_is_kept() {
    let mut fixture = with_hypothesis();
    let step = Step::new(StepRole::Cause, None, None, "A deploy");
    fixture.execute(&person("max"), Command::write_steps(H1, &[step]));
    let (mut record, mut body) = store_latest(&fixture);
    body["value"] = json!("[redacted] |  |  | A deploy\nimpact |  |  | Uploads fail");
    (record.version, record.body) = (1, Some(body.to_string().into_bytes()));
    let Content::Event(event) = decode::<Event>(&record).event else { panic!("unreadable") };
    apply(&mut fixture, event);
    let expected = [
        Step::new(StepRole::Unknown, None, None, "[redacted] | | | A deploy"),
        Step::new(StepRole::Impact, None, None, "Uploads fail"),
    ];
    assert_eq!(fixture.state.steps(H1), expected);
    let sent: State = serde_json::from_value(json!(fixture.state)).expect("a state");
    assert_eq!(sent.steps(H1), expected, "a browser reads the step too");
    assert_eq!(store_latest(&fixture).0.version, 1);
}

#[test]
fn a_first_look_whose_status_cannot_be_read_has_ended_for_that_reason() {
    let mut fixture = Fixture::open();
    apply(&mut fixture, FirstLookStatus::Running.to_event());
    assert!(fixture.state.permits_first_look());
    apply(&mut fixture, FirstLookStatus::Unreadable.to_event());
    assert!(!fixture.state.permits_first_look());
    let status = fixture.state.first_look_status().expect("a status");
    assert_ne!(status, FirstLookStatus::Redacted, "nothing was redacted");
}

#[test]
fn a_request_for_a_scan_does_not_depend_on_its_wording() {
    let mut fixture = Fixture::open();
    let old = "What changed? Compare the incident with a baseline on the What changed page \
               (analysis `changes`, `baseline: yesterday`).";
    for text in [old, "What changed?", "Please look around."] {
        ask_question(&mut fixture, text);
    }
    let request = AnalysisRequest::new("changes", [("baseline".into(), "yesterday".into())].into());
    let set = Command::Evidence(EvidenceCommand::NameAnalysis {
        item: QuestionId(3).into(),
        request: request.clone(),
    });
    fixture.execute(&person("carla"), set);
    let expected = json!({ "analysis": "changes", "settings": { "baseline": "yesterday" } });
    assert_eq!(store_latest(&fixture).1["value"], expected);

    let state = &fixture.state;
    let found: Vec<_> =
        state.questions.values().map(|it| state.find_analysis_request(it)).collect();
    assert_eq!(found, [Some(request.clone()), None, Some(request)]);
}

#[test]
fn links_decide_what_one_run_collected_whatever_the_times() {
    let mut fixture = Fixture::open();
    for (first, pause_secs) in [(1, 60), (1, 0), (3, 0)] {
        let query = fixture.submit_query();
        apply(&mut fixture, AnalysisRun::new("leadership", EvidenceId(first), "").to_event(query));
        fixture.advance_secs(pause_secs);
    }
    let expected = json!({ "analysis": "leadership", "first": "E-3", "part": "" });
    assert_eq!(store_latest(&fixture).1["value"], expected);
    fixture.submit_query();

    let evidence: Vec<_> = fixture.state.evidence.values().collect();
    let is_with_second =
        |other: usize| fixture.state.are_from_one_run(evidence[1], evidence[other]);
    assert_eq!([0, 1, 2, 3].map(is_with_second), [true, true, false, false]);
}
