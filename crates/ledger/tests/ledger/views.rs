//! View models.

use crate::fixture::{Fixture, ask_query, by_link, names, person, record, summary};
use evidence::reading::{Outcome, Reason};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, FindingId, ParagraphId, QuestionId};
use ledger::model::actor::Name;
use ledger::model::command::{
    Command, EvidenceCommand, FindingCommand, NoteCommand, QuestionCommand, RetractionCommand,
    SystemCommand, TeamCommand,
};
use ledger::model::event::{Amendment, QuestionEnd, Role};
use views::chat::chat_copy;
use views::chip::{ItemStatus, chip};
use views::evidence::{EvidenceBody, chart_title, evidence_page};
use views::finding::{finding_page, retraction_page};
use views::header::{Header, header};
use views::incident_row::incident_row;
use views::investigation::{InvestigationView, investigation_view};
use views::item::item_page;
use views::note::{Author, note};
use views::parts::ResultKind;
use views::question::{QuestionState, question_page};
use views::stream::stream_page;

fn id(text: &str) -> AnyId {
    text.parse().expect("an id")
}

fn header_of(fixture: &Fixture, who: &str) -> Header {
    header(&fixture.state, &names(), &who.into()).expect("an open incident")
}

fn build_investigation(fixture: &Fixture) -> InvestigationView {
    investigation_view(&fixture.state, &names(), &ActorId::from("carla"))
}

fn ask(fixture: &mut Fixture) {
    let text = "Is it full?".into();
    let stream = "metrics".into();
    fixture.execute(
        &person("carla"),
        Command::Question(QuestionCommand::Ask {
            stream,
            text,
            window: None,
            component: None,
            metric: None,
        }),
    );
}

fn write(text: &str) -> Command {
    Command::Note(NoteCommand::WriteParagraph { text: text.into() })
}

/// N-1 (Carla) and F-2 cite F-1 (Max), and N-2 cites F-2. F-1 is retracted after an hour.
fn with_retraction() -> Fixture {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is fine.");
    fixture.execute(&person("carla"), write("Fine, says F-1."));
    fixture.execute(&person("max"), record("So it is elsewhere, F-1.", Vec::new()));
    fixture.execute(&person("max"), write("Elsewhere, F-2."));
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteStatus { text: "Elsewhere: F-2.".into() }),
    );
    fixture.advance_secs(3_599);
    let refuting = fixture.run_query(Outcome::Value, "500");
    fixture.execute(
        &person("max"),
        Command::Retraction(RetractionCommand::Retract {
            claim: FindingId(1).into(),
            reasons: vec![refuting.into()],
            why: "It always reads zero.".into(),
            believed: String::new(),
        }),
    );
    fixture
}

#[test]
fn outcomes_never_look_alike() {
    let cases = [
        (Outcome::Value, ResultKind::Value),
        (Outcome::Zero, ResultKind::UnprovenZero),
        (Outcome::NoData, ResultKind::NoData),
        (Outcome::CouldNotAsk, ResultKind::CouldNotAsk),
    ];
    for (outcome, kind) in cases {
        let mut fixture = Fixture::open();
        let evidence = fixture.run_query(outcome, "0");
        let page =
            evidence_page(&fixture.state, &names(), &"max".into(), evidence).expect("a page");
        assert_eq!(page.shown.sign, kind);
    }
}

#[test]
fn a_partial_result_lists_the_missing_parts() {
    let mut fixture = Fixture::open();
    let evidence = fixture.submit_query();
    let mut partial = summary(Outcome::Value, "3");
    partial.missing = vec!["2 of 5 shards did not answer".into()];
    fixture.execute_system(&SystemCommand::RecordAnswer {
        evidence,
        summary: Box::new(partial),
        raw: None,
        executed_at: fixture.now,
        took_us: 1,
        status: None,
        source_build: None,
        replayed: None,
    });
    let page = evidence_page(&fixture.state, &names(), &"max".into(), evidence).expect("a page");
    assert_eq!(page.shown.missing, ["2 of 5 shards did not answer"]);
}

#[test]
fn a_retraction_is_shown_with_its_claim() {
    let note = note(&with_retraction().state, &names(), &"carla".into());
    let entry = note.passes[0]
        .entries
        .iter()
        .find(|entry| entry.id == id("F-1"))
        .expect("F-1 stays in the note");
    let retraction = entry.fallen.as_ref().expect("it was retracted");
    assert_eq!(
        (retraction.stood_us, retraction.killed_by.as_slice()),
        (3_600_000_000, [EvidenceId(2)].as_slice())
    );
}

#[test]
fn direct_and_indirect_dependents_of_a_retraction_are_flagged() {
    let fixture = with_retraction();
    let note = note(&fixture.state, &names(), &"carla".into());
    let through = |wanted: &str| {
        let entry =
            note.passes[0].entries.iter().find(|entry| entry.id == id(wanted)).expect("an entry");
        entry.marked.as_ref().map(|marked| marked.falls[0].through)
    };
    assert_eq!(
        [through("N-1"), through("F-2"), through("N-2")],
        [Some(None), Some(None), Some(Some(id("F-2")))]
    );
    assert_eq!(
        build_investigation(&fixture).stand.expect("written").marked.expect("marked").falls[0]
            .through,
        Some(id("F-2"))
    );
}

#[test]
fn the_chat_summary_flags_retracted_dependencies() {
    let copy =
        chat_copy(&with_retraction().state, &"lock-convoy".into(), "https://inquest.example");
    let status =
        "Depends on a retracted claim. It said: Elsewhere: “So it is elsewhere, this finding”.";
    assert!(copy.contains(status), "{copy}");
}

#[test]
fn a_retraction_lists_all_dependents() {
    let fixture = with_retraction();
    let page =
        retraction_page(&fixture.state, &names(), &"carla".into(), "R-1".parse().expect("an id"))
            .expect("a page");
    assert_eq!(
        page.rests.iter().map(|dependent| dependent.id).collect::<Vec<_>>(),
        [id("F-2"), id("N-1"), id("N-2")]
    );
}

#[test]
fn a_paragraph_that_drops_the_citation_is_no_longer_marked() {
    let mut fixture = with_retraction();
    let bases = fixture.state.paragraphs[&ParagraphId(1)].heads.clone();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::ReviseParagraph {
            paragraph: ParagraphId(1),
            bases,
            text: "Open again: see R-1.".into(),
        }),
    );
    assert_eq!(chip(&fixture.state, id("N-1")).expect("a chip").standing, ItemStatus::Stands);
}

#[test]
fn chips_show_the_item_status() {
    let fixture = with_retraction();
    let standing = |wanted: &str| chip(&fixture.state, id(wanted)).expect("a chip").standing;
    assert_eq!(
        [standing("F-1"), standing("F-2"), standing("E-1")],
        [ItemStatus::Fallen, ItemStatus::CitesFallen, ItemStatus::Stands]
    );
    assert_eq!(chip(&fixture.state, id("F-9")), None);
}

#[test]
fn the_note_includes_chips_for_its_citations() {
    let note = note(&with_retraction().state, &names(), &"carla".into());
    for cited in ["F-1", "F-2", "R-1", "E-2"] {
        assert!(note.chips.contains_key(&id(cited)), "{cited}");
    }
}

#[test]
fn findings_are_attributed_to_streams_and_paragraphs_to_people() {
    let note = note(&with_retraction().state, &names(), &"carla".into());
    let authors: Vec<&Author> = note.passes[0].entries.iter().map(|entry| &entry.voice).collect();
    assert!(matches!(authors[0], Author::Stream(stream) if stream.name == "Metrics"));
    assert!(matches!(authors[1], Author::Person(author) if author.name == "Carla" && author.is_me));
}

#[test]
fn amending_a_finding_flags_text_that_cites_it() {
    let mut fixture = Fixture::open();
    fixture.record_finding("It is full.");
    fixture.execute(&person("carla"), write("Full, says F-1."));
    let amend = Command::Finding(FindingCommand::Amend {
        finding: FindingId(1),
        text: "It is full on A.".into(),
        why: Amendment::SharperReading,
    });
    fixture.execute(&person("max"), amend);
    let note = note(&fixture.state, &names(), &"carla".into());
    assert_eq!(note.passes[0].entries[1].sharpened, [FindingId(1)]);
    assert_eq!(chip(&fixture.state, id("F-1")).expect("a chip").standing, ItemStatus::Amended);
}

#[test]
fn both_texts_of_a_conflict_are_shown() {
    let mut fixture = Fixture::open();
    fixture.execute(&person("max"), write("one"));
    let base = fixture.state.seq;
    for (who, text) in [("max", "two"), ("carla", "three")] {
        fixture.execute(
            &person(who),
            Command::Note(NoteCommand::ReviseParagraph {
                paragraph: ParagraphId(1),
                bases: vec![base],
                text: text.into(),
            }),
        );
    }
    let note = note(&fixture.state, &names(), &"carla".into());
    let texts: Vec<&str> =
        note.passes[0].entries[0].conflict.iter().map(|version| version.text.0.as_str()).collect();
    assert_eq!(texts, ["two", "three"]);
    assert_eq!(header_of(&fixture, "max").needs_you.conflicts, [ParagraphId(1)]);
    assert_eq!(header_of(&fixture, "lena").needs_you.conflicts, []);
}

#[test]
fn a_new_question_notifies_the_owner_until_it_is_seen() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    assert_eq!(header_of(&fixture, "max").needs_you.questions, [QuestionId(1)]);
    assert_eq!(header_of(&fixture, "carla").needs_you.questions, []);
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::See { question: QuestionId(1) }),
    );
    assert_eq!(header_of(&fixture, "max").needs_you.count(), 0);
}

#[test]
fn a_retraction_notifies_the_authors_of_dependents() {
    let fixture = with_retraction();
    assert_eq!(header_of(&fixture, "max").needs_you.fallen, [id("F-2"), id("N-2")]);
    assert_eq!(header_of(&fixture, "carla").needs_you.fallen, [id("N-1")]);
}

#[test]
fn the_coordinator_cannot_query_an_owned_stream() {
    let mut fixture = Fixture::open();
    assert_eq!(header_of(&fixture, "max").me.asks, ["metrics".into()]);
    fixture.execute(
        &person("max"),
        Command::Team(TeamCommand::OwnStream {
            stream: "metrics".into(),
            owner: Some("carla".into()),
        }),
    );
    let me = header_of(&fixture, "carla").me;
    assert_eq!((me.owns, me.asks), (vec!["metrics".into()], vec![]));
}

#[test]
fn a_question_goes_through_its_states() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    let state = |fixture: &Fixture| {
        question_page(&fixture.state, &names(), &"max".into(), QuestionId(1))
            .expect("a page")
            .row
            .state
    };
    assert_eq!(state(&fixture), QuestionState::Unseen);
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::See { question: QuestionId(1) }),
    );
    assert_eq!(state(&fixture), QuestionState::Seen);
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::Take { question: QuestionId(1) }),
    );
    assert_eq!(state(&fixture), QuestionState::Taken);
    let evidence = vec![fixture.run_query(Outcome::Value, "500")];
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::Answer {
            question: QuestionId(1),
            evidence,
            text: "Yes.".into(),
        }),
    );
    assert_eq!(state(&fixture), QuestionState::Answered { finding: None });
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::Close {
            question: QuestionId(1),
            how: QuestionEnd::Answered,
            why: String::new(),
        }),
    );
    assert!(matches!(state(&fixture), QuestionState::Closed { how: QuestionEnd::Answered, .. }));
}

#[test]
fn an_answer_shows_its_query_window_timing_and_value() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    let evidence = fixture.run_query(Outcome::Value, "500");
    let executed_at = fixture.now;
    fixture.execute(
        &person("max"),
        Command::Question(QuestionCommand::Answer {
            question: QuestionId(1),
            evidence: vec![evidence],
            text: String::new(),
        }),
    );
    let page =
        question_page(&fixture.state, &names(), &"max".into(), QuestionId(1)).expect("a page");
    let line = &page.answers[0].evidence[0];
    assert_eq!(
        (line.reads.as_str(), line.executed_at, line.took_us),
        ("up", Some(executed_at), Some(388_000))
    );
    assert_eq!(
        (line.window.map(|window| window.secs()), line.shown.headline.text.as_str()),
        (Some(3_600), "500")
    );
}

#[test]
fn attempts_for_one_question_form_a_chain() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    let (stream, source, question) =
        ("metrics".into(), "prometheus".to_owned(), Some(QuestionId(1)));
    let reason = Reason {
        code: "syntax".into(),
        what: "it does not parse".into(),
        detail: String::new(),
        todo: "Close it.".into(),
    };
    let query = crate::fixture::query("up(");
    fixture.execute(
        &person("max"),
        Command::Evidence(EvidenceCommand::RecordUnsent {
            stream,
            source,
            query,
            reason,
            question,
        }),
    );
    for _ in 0..2 {
        let Command::Evidence(EvidenceCommand::AskQuery {
            stream,
            source,
            query,
            policy,
            rerun_of,
            ..
        }) = ask_query(None)
        else {
            panic!("a query")
        };
        fixture.execute(
            &person("max"),
            Command::Evidence(EvidenceCommand::AskQuery {
                stream,
                source,
                query,
                policy,
                question,
                rerun_of,
                control_of: None,
                expects: None,
            }),
        );
    }
    let page =
        stream_page(&fixture.state, &names(), &"max".into(), &"metrics".into()).expect("a page");
    assert_eq!(page.tries.len(), 1);
    let latest = &page.tries[0].latest;
    assert_eq!((latest.id, latest.place.number, latest.place.of), (Some(EvidenceId(2)), 3, 3));
    let oldest = page.tries[0].earlier.last().expect("two more");
    assert_eq!((oldest.id, &oldest.shown.sign), (None, &ResultKind::CouldNotAsk));
}

#[test]
fn reruns_form_a_chain_with_the_original() {
    let mut fixture = Fixture::open();
    let first = fixture.submit_query();
    fixture.execute(&person("max"), ask_query(Some(first)));
    fixture.execute(&person("max"), ask_query(Some(EvidenceId(2))));
    let page =
        evidence_page(&fixture.state, &names(), &"max".into(), EvidenceId(3)).expect("a page");
    assert_eq!((page.place.number, page.place.of), (3, 3));
    assert!(matches!(page.body, EvidenceBody::Run(run) if run.rerun_of == Some(EvidenceId(2))));
    assert_eq!(
        evidence_page(&fixture.state, &names(), &"max".into(), first).expect("a page").reruns,
        [EvidenceId(2)]
    );
}

#[test]
fn a_chart_title_prefers_finding_then_question_then_query() {
    let mut fixture = Fixture::open();
    let by_itself = fixture.run_query(Outcome::Value, "3");
    assert_eq!(chart_title(&fixture.state, by_itself).as_deref(), Some("up"));
    ask(&mut fixture);
    let mut query = ask_query(None);
    if let Command::Evidence(EvidenceCommand::AskQuery { question, .. }) = &mut query {
        *question = Some(QuestionId(1));
    }
    fixture.execute(&person("max"), query);
    let evidence = fixture.answer_latest_query("max");
    let title = |fixture: &Fixture| chart_title(&fixture.state, evidence).expect("a title");
    assert_eq!(title(&fixture), "Q-1: Is it full?");
    fixture.execute(&person("max"), record("It is full.", vec![evidence]));
    assert_eq!(title(&fixture), "F-1: It is full.");
    let refuting = fixture.run_query(Outcome::Value, "500");
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: FindingId(1).into(),
        reasons: vec![refuting.into()],
        why: "It is not.".into(),
        believed: String::new(),
    });
    fixture.execute(&person("max"), retract);
    assert_eq!(title(&fixture), "Q-1: Is it full?");
}

#[test]
fn pending_runs_appear_on_the_stream_card() {
    let mut fixture = Fixture::open();
    let run = fixture.submit_query();
    assert_eq!(build_investigation(&fixture).streams[0].pending[0].id, run);
    fixture
        .execute(&person("max"), Command::Evidence(EvidenceCommand::CancelQuery { evidence: run }));
    assert_eq!(build_investigation(&fixture).streams[0].pending, []);
}

#[test]
fn the_median_of_an_even_count_averages_the_middle_values() {
    let mut fixture = Fixture::open();
    for (text, minutes) in [("one", 20), ("two", 40)] {
        let finding = fixture.record_finding(text);
        let reasons = vec![fixture.run_query(Outcome::Value, "1").into()];
        fixture.advance_secs(minutes * 60 - 1);
        fixture.execute(
            &person("max"),
            Command::Retraction(RetractionCommand::Retract {
                claim: finding.into(),
                reasons,
                why: "It was not.".into(),
                believed: String::new(),
            }),
        );
    }
    assert_eq!(build_investigation(&fixture).median_stood_us, Some(30 * 60 * 1_000_000));
}

#[test]
fn the_investigation_view_shows_the_newest_part_of_a_long_note() {
    let mut fixture = Fixture::open();
    for number in 0..100 {
        fixture.execute(&person("max"), write(&format!("line {number}")));
    }
    let note = build_investigation(&fixture).note;
    assert_eq!((note.older, note.passes[0].entries[0].text.0.as_str()), (80, "line 80"));
}

#[test]
fn omitted_finding_fields_are_none() {
    let fixture = with_retraction();
    let page = finding_page(&fixture.state, &names(), &"max".into(), FindingId(1)).expect("a page");
    assert_eq!(
        (page.finding.reasoning, page.finding.ruled_out, page.finding.could_not_check),
        (None, None, None)
    );
}

#[test]
fn a_row_counts_active_and_retracted_findings() {
    let row = incident_row(&"lock-convoy".into(), &with_retraction().state).expect("a row");
    assert_eq!((row.findings_live, row.findings_fallen, row.open_questions), (1, 1, 0));
}

#[test]
fn the_header_flags_a_viewer_who_joined_by_link() {
    let mut fixture = Fixture::open();
    fixture.execute(&by_link("guest", Role::Investigator), write("Here."));
    assert!(header_of(&fixture, "guest").me.by_link);
}

#[test]
fn only_existing_ids_have_a_page() {
    let fixture = with_retraction();
    for existing in ["E-1", "F-1", "R-1", "N-1"] {
        assert!(
            item_page(&fixture.state, &names(), &"max".into(), id(existing)).is_some(),
            "{existing}"
        );
    }
    for missing in ["E-9", "F-9", "Q-1", "R-9", "N-9", "M-1"] {
        assert!(
            item_page(&fixture.state, &names(), &"max".into(), id(missing)).is_none(),
            "{missing}"
        );
    }
}

#[test]
fn a_investigation_view_round_trips_through_json() {
    let view = build_investigation(&with_retraction());
    let wire = serde_json::to_string(&view).expect("a view is JSON");
    assert_eq!(serde_json::from_str::<InvestigationView>(&wire).expect("a view"), view);
}

#[test]
fn an_incident_without_events_has_no_header() {
    assert_eq!(header(&Fixture::empty().state, &names(), &"max".into()), None);
    assert_eq!(Fixture::empty().state.at, Micros(0));
}

#[test]
fn authors_who_joined_by_link_are_labeled() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &by_link("guest", Role::Investigator),
        Command::Note(NoteCommand::WriteParagraph { text: "Here.".into() }),
    );
    let mut names = names();
    names.0.insert("guest".into(), Name { name: "Dana".into(), by_link: true, agent: false });
    let Author::Person(author) =
        note(&fixture.state, &names, &"carla".into()).passes[0].entries[0].voice.clone()
    else {
        panic!("no person")
    };
    assert_eq!(author.name, "Dana (guest)");
}
