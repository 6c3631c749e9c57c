//! The events or refusal that each command produces.

use crate::fixture::{
    Fixture, START, answer, ask_query, by_link, open_incident, person, query, record,
};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use ledger::access::authorization::{Act, may};
use ledger::id::{EvidenceId, FindingId, ParagraphId, QuestionId, RetractionId};
use ledger::model::command::{
    Command, EvidenceCommand, FindingCommand, IncidentCommand, NewStream, NewTimelineEntry,
    NoteCommand, QuestionCommand, RetractionCommand, SystemCommand, TimelineCommand,
};
use ledger::model::event::{
    Amendment, CitationKind, Event, Material, Occurred, Precision, QueryEnd, QuestionEnd,
    QuestionEvent, Role, TeamEvent,
};
use ledger::model::refusal::RefusalKind;
use ledger::model::state::{EvidenceKind, Progress};
use ledger::replay::apply::{Content, Entry, apply};

/// Asserts the refusal's kind, that its reason contains `why`, and that the state is unchanged.
#[track_caller]
fn assert_refused(
    fixture: &mut Fixture,
    actor: &str,
    command: Command,
    kind: RefusalKind,
    why: &str,
) {
    let before = fixture.state.clone();
    let refusal = fixture.try_execute(&person(actor), &command).expect_err("it is refused");
    assert_eq!(refusal.kind, kind, "{refusal:?}");
    assert!(refusal.why.contains(why), "{refusal:?}");
    assert!(refusal.todo.ends_with('.'), "{refusal:?}");
    assert_eq!(fixture.state, before);
}

/// Executes a command and returns its events.
#[track_caller]
fn events_of(fixture: &mut Fixture, actor: &str, command: Command) -> Vec<Event> {
    let before = fixture.entries.len();
    fixture.execute(&person(actor), command);
    fixture.entries[before..].iter().map(|entry| event(entry).clone()).collect()
}

fn event(entry: &Entry) -> &Event {
    match &entry.event {
        Content::Event(event) => event,
        other => panic!("{other:?}"),
    }
}

fn ask(text: &str) -> Command {
    Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: text.into(),
        window: None,
        component: None,
        metric: None,
    })
}

fn retract(refuted_by: Vec<EvidenceId>) -> Command {
    Command::Retraction(RetractionCommand::Retract {
        claim: FindingId(1).into(),
        reasons: refuted_by.into_iter().map(Into::into).collect(),
        why: "The metric always reads zero.".into(),
        believed: String::new(),
    })
}

fn close() -> Command {
    Command::Incident(IncidentCommand::Close { why: "rewritten producer deployed".into() })
}

fn build_entry(occurred: Occurred) -> Command {
    Command::Timeline(TimelineCommand::Add {
        moments: vec![NewTimelineEntry::at(occurred, "Broker A blocks")],
    })
}

#[test]
fn creator_becomes_the_coordinator() {
    let fixture = Fixture::open();
    assert_eq!(fixture.state.members[&"carla".into()].role, Role::Coordinator);
}

#[test]
fn duplicate_stream_keys_get_a_suffix() {
    let mut fixture = Fixture::empty();
    let stream = |name: &str| NewStream { name: name.into(), source: None, owner: None };
    fixture.execute(
        &person("carla"),
        open_incident(vec![stream("Logs"), stream("logs"), stream("ログ")], false),
    );
    let keys: Vec<&str> =
        fixture.state.streams.iter().map(|stream| stream.key.0.as_str()).collect();
    assert_eq!(keys, ["logs", "logs-2", "stream"]);
}

#[test]
fn an_incident_opens_once() {
    assert_refused(
        &mut Fixture::open(),
        "carla",
        open_incident(Vec::new(), false),
        RefusalKind::Conflict,
        "already open",
    );
}

#[test]
fn commands_require_an_opened_incident() {
    assert_refused(
        &mut Fixture::empty(),
        "max",
        Command::Note(NoteCommand::WriteParagraph { text: "x".into() }),
        RefusalKind::Missing,
        "not open yet",
    );
}

#[test]
fn first_write_adds_the_actor_as_a_member() {
    let mut fixture = Fixture::open();
    let joined = events_of(&mut fixture, "lena", ask("Is it full?"));
    assert_eq!(
        joined[0],
        Event::Team(TeamEvent::MemberJoined {
            member: "lena".into(),
            role: Role::Investigator,
            by_link: false
        })
    );
    assert!(matches!(
        events_of(&mut fixture, "lena", ask("Is it empty?"))[..],
        [Event::Question(QuestionEvent::Asked { .. })]
    ));
}

#[test]
fn link_members_are_marked() {
    let mut fixture = Fixture::open();
    fixture.execute(&by_link("guest", Role::Investigator), ask("Is it full?"));
    assert!(fixture.state.members[&"guest".into()].by_link);
}

#[test]
fn a_permit_is_for_one_command() {
    let fixture = Fixture::open();
    let (first, second) = (ask("Is it full?"), ask("Is it empty?"));
    let actor = person("max");
    let permit = may(&fixture.state, &actor, Act::Write(&first)).expect("may ask");
    let refusal = ledger::decide::decide(&fixture.state, &permit, &second, fixture.now)
        .expect_err("another command");
    assert_eq!(refusal.kind, RefusalKind::Forbidden);
}

#[test]
fn an_event_that_cannot_be_read_makes_the_incident_read_only() {
    let mut fixture = Fixture::open();
    let event =
        Content::Unreadable { kind: "hypothesis.raised".into(), version: 1, why: "unknown".into() };
    apply(
        &mut fixture.state,
        &Entry {
            seq: 99,
            at: fixture.now,
            wall: fixture.now,
            actor: "max".into(),
            kind: String::new(),
            event,
        },
    );
    assert_refused(&mut fixture, "max", ask("Is it full?"), RefusalKind::ReadOnly, "cannot read 1");
}

#[test]
fn texts_have_limits() {
    let mut fixture = Fixture::open();
    let cases = [
        (
            Command::Note(NoteCommand::StartPass { title: "x".repeat(201) }),
            "201 characters, at most 200",
        ),
        (ask(&"x".repeat(2_001)), "2001 characters, at most 2000"),
        (record(&"ä".repeat(2_001), Vec::new()), "2001 characters, at most 2000"),
        (
            Command::Note(NoteCommand::WriteStatus { text: "x".repeat(20_001) }),
            "20001 characters, at most 20000",
        ),
        (Command::Note(NoteCommand::WriteParagraph { text: " \n ".into() }), "empty"),
    ];
    for (command, why) in cases {
        assert_refused(
            &mut fixture,
            if matches!(command, Command::Finding(FindingCommand::Record { .. })) {
                "max"
            } else {
                "carla"
            },
            command,
            RefusalKind::Invalid,
            why,
        );
    }
}

#[test]
fn unknown_id_is_refused_with_a_suggestion() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is full.");
    let refusal = fixture
        .try_execute(
            &person("max"),
            &Command::Note(NoteCommand::WriteParagraph { text: "see F-12".into() }),
        )
        .expect_err("no F-12");
    assert_eq!(refusal.kind, RefusalKind::Missing);
    assert!(refusal.why.contains("F-12") && refusal.todo.contains("F-1."), "{refusal:?}");
}

#[test]
fn an_id_in_code_is_not_looked_up() {
    Fixture::open().execute(
        &person("max"),
        Command::Note(NoteCommand::WriteParagraph { text: "see `F-12`".into() }),
    );
}

#[test]
fn evidence_and_findings_are_support_and_questions_are_mentions() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is full.");
    fixture.execute(&person("max"), ask("Is it full?"));
    let result = fixture.execute(
        &person("max"),
        Command::Note(NoteCommand::WriteParagraph { text: "F-1, from E-1:4, asked in Q-1".into() }),
    );
    let cites: Vec<(String, Option<u32>, CitationKind)> =
        result.cites.iter().map(|cite| (cite.id.to_string(), cite.line, cite.how)).collect();
    let expected = [
        ("F-1", None, CitationKind::RestsOn),
        ("E-1", Some(4), CitationKind::RestsOn),
        ("Q-1", None, CitationKind::Mentions),
    ];
    assert_eq!(cites, expected.map(|(id, line, how)| (id.to_owned(), line, how)));
}

#[test]
fn retracted_claim_is_cited_as_a_mention() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), retract(vec![refuting]));
    let result = fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "F-1 was retracted".into() }),
    );
    assert_eq!(result.cites[0].how, CitationKind::Mentions);
}

#[test]
fn finding_also_answers_its_question() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), ask("Is it full?"));
    let evidence = fixture.run_query(Outcome::Value, "500");
    let command = Command::Finding(FindingCommand::Record {
        stream: "metrics".into(),
        text: "It is full.".into(),
        evidence: vec![evidence],
        question: Some(QuestionId(1)),
        severity: None,
        observed: None,
    });
    let events = events_of(&mut fixture, "max", command);
    let answered = Event::Question(QuestionEvent::Answered {
        question: QuestionId(1),
        finding: Some(FindingId(1)),
        evidence: vec![evidence],
        text: String::new(),
    });
    assert_eq!(events[1], answered);
}

#[test]
fn a_finding_needs_evidence() {
    assert_refused(
        &mut Fixture::open(),
        "max",
        record("It is full.", Vec::new()),
        RefusalKind::Invalid,
        "needs supporting evidence",
    );
}

#[test]
fn evidence_cited_in_the_text_is_enough() {
    let mut fixture = Fixture::open();
    fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), record("It is full, see E-1:3.", Vec::new()));
}

#[test]
fn finding_cannot_attach_a_run_without_a_result() {
    let mut fixture = Fixture::open();
    let pending = fixture.submit_query();
    assert_refused(
        &mut fixture,
        "max",
        record("It is full.", vec![pending]),
        RefusalKind::Conflict,
        "E-1 has no result yet",
    );
    fixture.execute(
        &person("max"),
        Command::Evidence(EvidenceCommand::CancelQuery { evidence: pending }),
    );
    assert_refused(
        &mut fixture,
        "max",
        record("It is full.", vec![pending]),
        RefusalKind::Invalid,
        "ended without a result",
    );
}

#[test]
fn finding_cannot_cite_a_pending_run() {
    let mut fixture = Fixture::open();
    let answered = fixture.run_query(Outcome::Value, "500");
    fixture.submit_query();
    assert_refused(
        &mut fixture,
        "max",
        record("It is full, unless E-2.", vec![answered]),
        RefusalKind::Conflict,
        "E-2 has no result yet",
    );
}

#[test]
fn finding_on_a_failed_query_gets_a_hint() {
    let mut fixture = Fixture::open();
    let failed = fixture.run_query(Outcome::CouldNotAsk, "");
    let result = fixture.execute(&person("max"), record("Nothing is known.", vec![failed]));
    assert!(result.hint.expect("a hint").contains("E-1 is a failed query"));
}

#[test]
fn failed_query_cannot_justify_a_retraction() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is full.");
    let failed = fixture.run_query(Outcome::CouldNotAsk, "");
    assert_refused(
        &mut fixture,
        "max",
        retract(vec![failed]),
        RefusalKind::Invalid,
        "cited queries failed",
    );
}

#[test]
fn broad_question_is_accepted_with_a_hint() {
    for text in [
        "Find the root cause",
        "What is wrong with the brokers?",
        "Why is it slow?",
        "Please check everything",
    ] {
        let result = Fixture::open().execute(&person("carla"), ask(text));
        assert_eq!(result.ids.len(), 1, "{text}");
        assert!(result.hint.is_some(), "{text}");
    }
}

#[test]
fn specific_question_gets_no_hint() {
    for text in [
        "Which listener is starved?",
        "Is broker A short of CPU while it blocks?",
        "Any produce errors 17:40 to 17:49?",
    ] {
        assert_eq!(Fixture::open().execute(&person("carla"), ask(text)).hint, None, "{text}");
    }
}

#[test]
fn reversed_window_is_refused() {
    let mut fixture = Fixture::open();
    let window = Window { start: START, end: START.plus_secs(-1) };
    let command = Command::Question(QuestionCommand::Ask {
        stream: "metrics".into(),
        text: "Full?".into(),
        window: Some(window),
        component: None,
        metric: None,
    });
    assert_refused(&mut fixture, "carla", command, RefusalKind::Invalid, "before it begins");
}

#[test]
fn an_answer_that_cites_evidence_must_list_it() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), ask("Is it full?"));
    let evidence = fixture.run_query(Outcome::Value, "9");
    let command = Command::Question(QuestionCommand::Answer {
        question: QuestionId(1),
        evidence: Vec::new(),
        text: format!("Yes, see {evidence}."),
    });
    assert_refused(&mut fixture, "max", command, RefusalKind::Invalid, "no evidence");
}

#[test]
fn a_question_closes_as_answered_only_with_an_answer() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), ask("Is it full?"));
    let close = |how, why: &str| {
        Command::Question(QuestionCommand::Close { question: QuestionId(1), how, why: why.into() })
    };
    assert_refused(
        &mut fixture,
        "max",
        close(QuestionEnd::Answered, ""),
        RefusalKind::Invalid,
        "no answer on record",
    );
    assert_refused(
        &mut fixture,
        "max",
        close(QuestionEnd::CouldNotLook, ""),
        RefusalKind::Invalid,
        "with a reason",
    );
    fixture.execute(&person("max"), close(QuestionEnd::CouldNotLook, "outside retention"));
    assert_refused(
        &mut fixture,
        "max",
        close(QuestionEnd::Unproven, "again"),
        RefusalKind::Conflict,
        "was closed on 10 Sep 2026 13:00:00 UTC",
    );
}

#[test]
fn only_the_first_view_of_a_question_is_recorded() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), ask("Is it full?"));
    let see = || Command::Question(QuestionCommand::See { question: QuestionId(1) });
    assert_eq!(events_of(&mut fixture, "max", see()).len(), 1);
    assert_eq!(events_of(&mut fixture, "max", see()), []);
}

#[test]
fn reassigning_a_question_resets_seen_and_taken() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), ask("Is it full?"));
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::Take { question: QuestionId(1) }),
    );
    fixture.execute(
        &person("carla"),
        Command::Question(QuestionCommand::Reassign {
            question: QuestionId(1),
            stream: "war-room".into(),
        }),
    );
    let question = &fixture.state.questions[&QuestionId(1)];
    assert_eq!(
        (question.stream.0.as_str(), &question.seen, &question.taken),
        ("war-room", &None, &None)
    );
}

#[test]
fn query_needs_the_streams_source_text_and_a_step() {
    let mut fixture = Fixture::open();
    let ask = |stream: &str, source: &str, query: Query| {
        Command::Evidence(EvidenceCommand::AskQuery {
            stream: stream.into(),
            source: source.into(),
            query,
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        })
    };
    assert_refused(
        &mut fixture,
        "max",
        ask("metrics", "logs", query("up")),
        RefusalKind::Invalid,
        "queries prometheus, not logs",
    );
    assert_refused(
        &mut fixture,
        "max",
        ask("metrics", "prometheus", query("  ")),
        RefusalKind::Invalid,
        "empty",
    );
    let no_step = Query {
        ask: QuerySpec::PromqlRange { text: "up".into(), step_secs: 0, piece_secs: None },
        ..query("up")
    };
    assert_refused(
        &mut fixture,
        "max",
        ask("metrics", "prometheus", no_step),
        RefusalKind::Invalid,
        "0 seconds",
    );
}

#[test]
fn rerun_requires_an_existing_run() {
    let mut fixture = Fixture::open();
    assert_refused(
        &mut fixture,
        "max",
        ask_query(Some(EvidenceId(7))),
        RefusalKind::Missing,
        "E-7",
    );
    let first = fixture.submit_query();
    fixture.execute(&person("max"), ask_query(Some(first)));
}

#[test]
fn result_after_cancellation_is_marked_late() {
    let mut fixture = Fixture::open();
    let run = fixture.submit_query();
    fixture
        .execute(&person("max"), Command::Evidence(EvidenceCommand::CancelQuery { evidence: run }));
    let at = fixture.now;
    assert_eq!(fixture.execute_system(&answer(run, Outcome::Value, "1", at)).len(), 1);
    let EvidenceKind::Run(run) = &fixture.state.evidence[&run].what else { panic!("a run") };
    assert!(matches!(&run.progress, Progress::Answered(answered) if answered.late));
}

#[test]
fn result_after_incident_closure_is_marked_late() {
    let mut fixture = Fixture::open();
    let run = fixture.submit_query();
    fixture.execute(&person("carla"), close());
    let at = fixture.now;
    fixture.execute_system(&answer(run, Outcome::Value, "1", at));
    let EvidenceKind::Run(run) = &fixture.state.evidence[&run].what else { panic!("a run") };
    assert!(matches!(&run.progress, Progress::Answered(answered) if answered.late));
}

#[test]
fn answered_run_ignores_further_system_commands() {
    let mut fixture = Fixture::open();
    let run = fixture.run_query(Outcome::Value, "1");
    let at = fixture.now;
    assert_eq!(fixture.execute_system(&answer(run, Outcome::Value, "2", at)), []);
    let end =
        SystemCommand::EndQuery { evidence: run, how: QueryEnd::ServerStopped, why: String::new() };
    assert_eq!(fixture.execute_system(&end), []);
}

#[test]
fn material_is_validated() {
    let mut fixture = Fixture::open();
    let add = |material| {
        Command::Evidence(EvidenceCommand::Add {
            stream: "war-room".into(),
            title: "It".into(),
            material,
            raw: None,
            question: None,
        })
    };
    let code = |lines| Material::Code {
        repository: "broker".into(),
        commit: "8334".into(),
        path: "a.scala".into(),
        lines,
    };
    let cases = [
        (Material::File { name: "dump.txt".into() }, "content is missing"),
        (Material::Paste, "content is missing"),
        (Material::Picture { shows: "traffic".into() }, "content is missing"),
        (
            Material::Link { url: "ftp://example.org".into(), why: String::new() },
            "not an HTTP or HTTPS URL",
        ),
        (code(Some((9, 3))), "lines 9 to 3"),
        (
            Material::Statement {
                who: "an operator".into(),
                said_at: START.plus_secs(1),
                first_hand: true,
            },
            "in the future",
        ),
    ];
    for (material, why) in cases {
        assert_refused(&mut fixture, "max", add(material), RefusalKind::Invalid, why);
    }
    fixture.execute(&person("max"), add(code(Some((3, 9)))));
}

#[test]
fn retraction_requires_executed_evidence() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    assert_refused(&mut fixture, "max", retract(vec![EvidenceId(9)]), RefusalKind::Missing, "E-9");
    let pending = fixture.submit_query();
    assert_refused(
        &mut fixture,
        "max",
        retract(vec![pending]),
        RefusalKind::Conflict,
        "no result yet",
    );
    let later = fixture.now.plus_secs(60);
    fixture.execute_system(&answer(pending, Outcome::Value, "500", later));
    assert_refused(
        &mut fixture,
        "max",
        retract(vec![pending]),
        RefusalKind::Invalid,
        "in the future",
    );
}

#[test]
fn retraction_records_the_age_of_the_claim() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    let refuting = fixture.submit_query();
    fixture.advance_secs(3_600);
    let at = fixture.now;
    fixture.execute_system(&answer(refuting, Outcome::Value, "500", at));
    fixture.execute(&person("max"), retract(vec![refuting]));
    assert_eq!(fixture.state.retractions[&RetractionId(1)].stood_us, 3_600_000_000);
}

#[test]
fn finding_cannot_be_retracted_twice() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), retract(vec![refuting]));
    assert_refused(
        &mut fixture,
        "max",
        retract(vec![refuting]),
        RefusalKind::Conflict,
        "already retracted",
    );
}

#[test]
fn an_amendment_keeps_both_texts_and_the_evidence() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is ful.");
    let amend = Command::Finding(FindingCommand::Amend {
        finding: FindingId(1),
        text: "It is full.".into(),
        why: Amendment::Slip,
    });
    fixture.execute(&person("max"), amend);
    let finding = &fixture.state.findings[&FindingId(1)];
    assert_eq!(
        (finding.text.as_str(), finding.amended[0].2.as_str()),
        ("It is full.", "It is ful.")
    );
    assert_eq!(finding.cites[0].id.to_string(), "E-1");
}

#[test]
fn finding_cannot_cite_itself() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is full.");
    let amend = Command::Finding(FindingCommand::Amend {
        finding: FindingId(1),
        text: "F-1 says so.".into(),
        why: Amendment::Slip,
    });
    assert_refused(&mut fixture, "max", amend, RefusalKind::Invalid, "cannot cite itself");
}

#[test]
fn concurrent_paragraph_edits_are_both_kept() {
    let mut fixture = Fixture::open();
    fixture
        .execute(&person("max"), Command::Note(NoteCommand::WriteParagraph { text: "one".into() }));
    let base = fixture.state.seq;
    let save = |bases: &[u64], text: &str| {
        Command::Note(NoteCommand::ReviseParagraph {
            paragraph: ParagraphId(1),
            bases: bases.to_vec(),
            text: text.into(),
        })
    };
    fixture.execute(&person("max"), save(&[base], "two"));
    fixture.execute(&person("carla"), save(&[base], "three"));
    let heads = fixture.state.paragraphs[&ParagraphId(1)].heads.clone();
    assert_eq!(heads, [base + 1, base + 2]);
    fixture.execute(&person("carla"), save(&heads, "two and three"));
    let paragraph = &fixture.state.paragraphs[&ParagraphId(1)];
    assert_eq!(paragraph.heads, [base + 3]);
    let texts: Vec<&str> = paragraph.versions.iter().map(|version| version.text.as_str()).collect();
    assert_eq!(texts, ["one", "two", "three", "two and three"]);
}

#[test]
fn revision_requires_valid_bases() {
    let mut fixture = Fixture::open();
    fixture
        .execute(&person("max"), Command::Note(NoteCommand::WriteParagraph { text: "one".into() }));
    for bases in [vec![], vec![1]] {
        let save = Command::Note(NoteCommand::ReviseParagraph {
            paragraph: ParagraphId(1),
            bases,
            text: "two".into(),
        });
        assert_refused(&mut fixture, "max", save, RefusalKind::Invalid, "not based on a version");
    }
}

#[test]
fn timeline_entry_must_be_in_the_past_and_ordered() {
    let mut fixture = Fixture::open();
    let at = |at: Micros, until| Occurred { until, ..Occurred::point(at, Precision::Minute) };
    assert_refused(
        &mut fixture,
        "max",
        build_entry(at(START.plus_secs(1), None)),
        RefusalKind::Invalid,
        "in the future",
    );
    assert_refused(
        &mut fixture,
        "max",
        build_entry(at(START, Some(START.plus_secs(1)))),
        RefusalKind::Invalid,
        "in the future",
    );
    assert_refused(
        &mut fixture,
        "max",
        build_entry(at(START, Some(START.plus_secs(-1)))),
        RefusalKind::Invalid,
        "ends before",
    );
    fixture.execute(&person("max"), build_entry(at(START.plus_secs(-60), Some(START))));
}

#[test]
fn an_update_is_due_in_the_future() {
    let mut fixture = Fixture::open();
    assert_refused(
        &mut fixture,
        "carla",
        Command::Incident(IncidentCommand::SetUpdateDue { at: Some(START.plus_secs(-1)) }),
        RefusalKind::Invalid,
        "has passed",
    );
}

#[test]
fn closed_incident_refuses_new_claims() {
    let mut fixture = Fixture::open();
    let evidence = fixture.run_query(Outcome::Value, "1");
    fixture.execute(&person("carla"), close());
    assert_refused(
        &mut fixture,
        "max",
        record("It is full.", vec![evidence]),
        RefusalKind::Conflict,
        "is closed",
    );
    fixture.execute(
        &person("carla"),
        Command::Incident(IncidentCommand::Reopen { why: "one more episode".into() }),
    );
    fixture.execute(&person("max"), record("It is full.", vec![evidence]));
}

#[test]
fn closed_incident_accepts_runs_and_retractions() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    fixture.execute(&person("carla"), close());
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(&person("max"), retract(vec![refuting]));
}

#[test]
fn incident_cannot_be_closed_twice() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("carla"), close());
    assert_refused(&mut fixture, "carla", close(), RefusalKind::Conflict, "already closed");
}

#[test]
fn result_reports_new_ids_and_sequence_number() {
    let mut fixture = Fixture::open();
    let result = fixture.execute(&person("carla"), ask("Is it full?"));
    assert_eq!(result.ids, [QuestionId(1).into()]);
    assert_eq!(result.seq, fixture.state.seq);
}
