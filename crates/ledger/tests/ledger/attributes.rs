//! Optional fields, rewording, pins and the outcome of an action that was recorded afterwards.

use crate::fixture::{Fixture, START, person, query, record, report_outcome};
use evidence::reading::Outcome;
use ledger::id::{ActionId, AnyId, EvidenceId, FindingId, HypothesisId};
use ledger::model::command::{
    ActionCommand, AlertCommand, Command, EvidenceCommand, HypothesisCommand, IncidentCommand,
    ItemCommand, ReportField, RetractionCommand,
};
use ledger::model::event::{Direction, Effect, Measurement, Pin, StatedOutcome};
use ledger::rules::{Verdict, shows_kafka_views, verdict_of};
use views::chip::{ItemStatus, chip};

const ROLLBACK: ActionId = ActionId(1);

fn set(fixture: &mut Fixture, command: Command) {
    fixture.execute(&person("carla"), command);
}

fn refuse(fixture: &mut Fixture, command: &Command) -> String {
    fixture.try_execute(&person("carla"), command).expect_err("a refusal").why
}

fn retract(claim: FindingId, reason: impl Into<AnyId>) -> Command {
    Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: vec![reason.into()],
        why: "Wrong pool.".into(),
        believed: String::new(),
    })
}

fn with_rollback() -> Fixture {
    let mut fixture = Fixture::open();
    let done = ActionCommand::Done {
        action: None,
        text: "Roll back".into(),
        by: String::new(),
        at: START,
        how: String::new(),
    };
    fixture.execute(&person("max"), Command::Action(done));
    fixture
}

#[test]
fn a_field_is_set_once_and_cleared_by_an_empty_value() {
    let mut fixture = Fixture::open();
    let before = fixture.state.seq;
    for _ in 0..2 {
        set(&mut fixture, ReportField::KeyFigures.to_command("12% | Failed\r\n\r\n40 min|Outage"));
    }
    assert_eq!(fixture.state.key_figures(), [("12%", "Failed"), ("40 min", "Outage")]);
    assert_eq!(fixture.state.seq, before + 1);
    set(&mut fixture, ReportField::KeyFigures.to_command(" "));
    assert_eq!(fixture.state.report_text(ReportField::KeyFigures), None);
}

#[test]
fn an_invalid_field_is_refused_with_its_cause() {
    let mut fixture = with_rollback();
    fixture.run_query(Outcome::Value, "1");
    let edit = Command::Incident(IncidentCommand::Edit {
        title: "Batches fail".into(),
        onset: None,
        description: String::new(),
        call_link: "javascript:alert(1)".into(),
    });
    let correct = Command::Evidence(EvidenceCommand::CorrectFile {
        evidence: EvidenceId(1),
        kind: String::new(),
        taken_at: Some(fixture.now.plus_secs(3_600)),
        zone: String::new(),
    });
    for (command, cause) in [
        (edit, "is not a valid call link"),
        (ReportField::KeyFigures.to_command("12%"), "is not a valid list of key figures"),
        (
            Command::Incident(IncidentCommand::SetNextStep { text: "See F-9".into() }),
            "F-9 is not in this incident",
        ),
        (
            Command::Item(ItemCommand::SetTitle {
                item: EvidenceId(2).into(),
                title: "Short".into(),
            }),
            "E-2 is not in this incident",
        ),
        (
            Command::Evidence(EvidenceCommand::ChooseProof {
                owner: ROLLBACK.into(),
                view: Box::default(),
            }),
            "cannot be set on A-1",
        ),
        (correct, "is not a valid capture time"),
    ] {
        let why = refuse(&mut fixture, &command);
        assert!(why.contains(cause), "{why}");
    }
}

#[test]
fn kafka_views_follow_the_evidence_until_the_coordinator_chooses() {
    let mut fixture = Fixture::open();
    fixture.run_past_query("http_requests_total", 1, None, Outcome::Value);
    fixture.run_past_query(r#"log_lines{text="broker connection lost"}"#, 1, None, Outcome::Value);
    assert!(!shows_kafka_views(&fixture.state));
    fixture.run_past_query("kafka_server_replicamanager_leadercount", 1, None, Outcome::Value);
    assert!(shows_kafka_views(&fixture.state));
    set(&mut fixture, Command::Incident(IncidentCommand::ShowKafkaViews { is_shown: false }));
    assert!(!shows_kafka_views(&fixture.state));
}

#[test]
fn pins_keep_their_order_and_need_a_result() {
    let mut fixture = Fixture::open();
    let pin = |number, pinned| {
        Command::Evidence(EvidenceCommand::PinChart {
            pin: Pin { evidence: EvidenceId(number), view: String::new() },
            pinned,
        })
    };
    for _ in 0..3 {
        fixture.run_query(Outcome::Value, "1");
    }
    for command in [pin(3, true), pin(2, true), pin(1, true), pin(3, true), pin(2, false)] {
        fixture.execute(&person("max"), command);
    }
    let pinned: Vec<u32> = fixture.state.overview_pins.iter().map(|pin| pin.evidence.0).collect();
    assert_eq!(pinned, [3, 1]);
    fixture.submit_query();
    assert_eq!(refuse(&mut fixture, &pin(4, true)), "E-4 has no result yet");
}

#[test]
fn rewording_keeps_the_old_text_and_moves_the_dependencies() {
    let mut fixture = Fixture::open();
    let [old, new] =
        ["Pool A is full.", "Pool B is full."].map(|text| fixture.record_finding(text));
    let item = HypothesisId(1).into();
    fixture.execute(
        &person("max"),
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: "A leak, F-1".into() }),
    );
    fixture.execute(
        &person("max"),
        Command::Item(ItemCommand::EditText { item, text: "A leak, F-2".into() }),
    );
    assert_eq!(fixture.state.edits[&item][0].1, "A leak, F-1");
    for (finding, flagged) in [(old, false), (new, true)] {
        fixture.execute(&person("max"), retract(finding, EvidenceId(1)));
        let status = chip(&fixture.state, item).expect("the hunch").standing;
        assert_eq!(status == ItemStatus::CitesFallen, flagged);
    }
}

#[test]
fn a_finding_given_as_a_reason_stands_for_its_evidence() {
    let mut fixture = Fixture::open();
    let wrong = fixture.record_finding("The pool is full.");
    fixture.record_finding("The pool is idle.");
    fixture.execute(&person("max"), record("F-2 contradicts F-1.", Vec::new()));
    assert!(refuse(&mut fixture, &retract(wrong, wrong)).contains("cannot be the reason"));
    fixture.execute(&person("max"), retract(wrong, FindingId(3)));
    let retraction = fixture.state.retraction_of(wrong).expect("a retraction");
    assert_eq!(retraction.killed_by, [EvidenceId(2)]);
    assert_eq!(retraction.why, "Wrong pool. (F-3)");
}

#[test]
fn a_stated_outcome_is_not_a_measurement() {
    let mut fixture = with_rollback();
    set(&mut fixture, report_outcome(ROLLBACK, Some(StatedOutcome::Improved)));
    assert_eq!(fixture.state.stated_outcome(ROLLBACK), Some(StatedOutcome::Improved));
    assert!(matches!(verdict_of(&fixture.state.actions[&ROLLBACK]), Some(Verdict::Unmeasured(_))));
}

#[test]
fn a_metric_chosen_afterwards_is_labelled_and_final_once_measured() {
    let mut fixture = with_rollback();
    let effect = Effect {
        stream: "metrics".into(),
        source: "prometheus".into(),
        ask: query("errors").ask,
        direction: Direction::Down,
        before_secs: 3_600,
        settle_secs: 0,
        after_secs: 3_600,
    };
    let choose = |effect| Command::Action(ActionCommand::ChooseMetric { action: ROLLBACK, effect });
    fixture.execute(&person("max"), choose(effect.clone()));
    fixture.advance_secs(3_600);
    let [before, after] = [(1, "50"), (0, "1")].map(|(hours_before, value)| Measurement {
        evidence: fixture.run_past_query("errors", hours_before, None, Outcome::Value),
        points: 60,
        low: value.into(),
        median: value.into(),
        high: value.into(),
        median_range: None,
        series: Default::default(),
    });
    fixture.execute(
        &person("max"),
        Command::Action(ActionCommand::Measure { action: ROLLBACK, before, after }),
    );
    assert_eq!(verdict_of(&fixture.state.actions[&ROLLBACK]), Some(Verdict::StatedAfterwards));
    let reversed = choose(Effect { direction: Direction::Up, ..effect.clone() });
    assert_eq!(refuse(&mut fixture, &reversed), "A-1 has already been measured");
    fixture.execute(&person("max"), choose(effect.clone()));
    assert!(fixture.state.actions[&ROLLBACK].measured.is_some());
    fixture.execute(&person("max"), choose(Effect { after_secs: 600, ..effect }));
    assert!(fixture.state.actions[&ROLLBACK].measured.is_none());
}

#[test]
fn only_the_coordinator_rewords_an_approved_action() {
    let mut fixture = Fixture::open();
    let item: AnyId = ROLLBACK.into();
    let edit = |text: &str| Command::Item(ItemCommand::EditText { item, text: text.into() });
    let propose =
        ActionCommand::Propose { text: "Roll back".into(), how: String::new(), effect: None };
    fixture.execute(&person("max"), Command::Action(propose));
    fixture.execute(&person("max"), edit("Roll back one host"));
    let approve = ActionCommand::Decide { action: ROLLBACK, approve: true, why: String::new() };
    fixture.execute(&person("carla"), Command::Action(approve));
    for command in
        [edit("Restart"), Command::Item(ItemCommand::SetTitle { item, title: "Restart".into() })]
    {
        let refusal = fixture.try_execute(&person("max"), &command).expect_err("a refusal");
        assert!(refusal.why.starts_with("only the coordinator"));
        fixture.execute(&person("carla"), command);
    }
    assert_eq!(fixture.state.actions[&ROLLBACK].text, "Restart");
}

#[test]
fn dismissed_leads_add_up_and_are_restored_one_by_one() {
    let mut fixture = Fixture::open();
    let before = fixture.state.seq;
    for key in ["cpu", "disk", "cpu"] {
        set(
            &mut fixture,
            Command::Alert(AlertCommand::DismissLead { key: key.into(), is_dismissed: true }),
        );
    }
    for key in ["cpu", "never dismissed"] {
        set(
            &mut fixture,
            Command::Alert(AlertCommand::DismissLead { key: key.into(), is_dismissed: false }),
        );
    }
    assert_eq!(["cpu", "disk"].map(|key| fixture.state.is_lead_dismissed(key)), [false, true]);
    assert_eq!(fixture.state.seq, before + 3);
}
