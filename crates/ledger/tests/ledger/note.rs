//! The running note tells the whole story, and an edit keeps a text's author and its flags.

use crate::fixture::{Fixture, names, person, report_outcome};
use evidence::reading::Outcome;
use ledger::id::{
    ActionId, AnyId, EvidenceId, FindingId, HypothesisId, ParagraphId, QuestionId, TimelineEntryId,
};
use ledger::model::command::{
    ActionCommand, Command, FindingCommand, HypothesisChange, HypothesisCommand, IncidentCommand,
    ItemCommand, NewRefuter, NewTimelineEntry, NoteCommand, QuestionCommand, RetractionCommand,
    TimelineCommand,
};
use ledger::model::event::{
    Amendment, Observed, Occurred, Precision, Profile, QuestionEvent, StatedOutcome,
};
use ledger::rules::find_retraction_warning;
use ledger::rules::stale::check_summary;
use views::context::ViewContext;
use views::inbox::list_current;
use views::note::{Author, paragraph_page};
use views::note_feed::{Content, FeedEntry, build_feed};

const A1: ActionId = ActionId(1);
const H1: HypothesisId = HypothesisId(1);
const N1: ParagraphId = ParagraphId(1);
const Q1: QuestionId = QuestionId(1);

/// Each entry as one line, newest first.
fn read(fixture: &Fixture) -> Vec<String> {
    let (names, viewer) = (names(), "lena".into());
    let feed = build_feed(&ViewContext::new(&fixture.state, &names, &viewer), 20);
    let to_line = |entry: &FeedEntry| {
        let mut parts = vec![format!("{} {}", entry.recorded.by.name, entry.deed)];
        parts.extend(entry.question.clone().map(|question| question.0));
        match entry.content.clone() {
            Content::Written(written) => parts.push(written.entry.text.0),
            Content::News(news) => {
                parts.extend([news.text.0, news.reason.0]);
                parts.extend(news.verdict.map(|verdict| verdict.label));
                parts.extend(news.warning);
            }
        }
        parts.extend(entry.remarks.clone());
        parts.retain(|part| !part.is_empty());
        parts.join(" | ")
    };
    feed.list_entries().map(to_line).collect()
}

/// Runs the command a minute after the previous one.
fn act(fixture: &mut Fixture, who: &str, command: Command) {
    fixture.advance_secs(60);
    fixture.execute(&person(who), command);
}

fn write(text: &str) -> Command {
    Command::Note(NoteCommand::WriteParagraph { text: text.into() })
}

fn revise(fixture: &Fixture, text: &str) -> Command {
    let bases = fixture.state.paragraphs[&N1].heads.clone();
    Command::Note(NoteCommand::ReviseParagraph { paragraph: N1, bases, text: text.into() })
}

fn retract(claim: impl Into<AnyId>) -> Command {
    Command::Retraction(RetractionCommand::Retract {
        claim: claim.into(),
        reasons: Vec::new(),
        why: "Wrong region.".into(),
        believed: String::new(),
    })
}

fn change(change: HypothesisChange) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(H1, change))
}

fn is_flagged(fixture: &Fixture, id: impl Into<AnyId>) -> bool {
    find_retraction_warning(&fixture.state, id.into()).is_some()
}

/// H-1 has the test Q-1.
fn propose(fixture: &mut Fixture, text: &str) {
    let refuters = vec![NewRefuter::Ask {
        observation: "Errors began before it.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    }];
    let command = HypothesisCommand::Propose { hunch: None, text: text.into(), refuters };
    act(fixture, "carla", Command::Hypothesis(command));
}

fn answer_test(fixture: &mut Fixture, observed: Observed, text: &str) {
    let evidence = vec![fixture.run_query(Outcome::Value, "9")];
    let command =
        HypothesisCommand::LookFor { question: Q1, observed, evidence, text: text.into() };
    act(fixture, "max", Command::Hypothesis(command));
}

fn ask(fixture: &mut Fixture) {
    let asked = QuestionEvent::Asked {
        question: Q1,
        stream: "metrics".into(),
        text: "How many wrote in?".into(),
        window: None,
        component: None,
        metric: None,
        pass: 0,
    };
    fixture.append(&"carla".into(), &[asked.into()]);
}

#[test]
fn an_answer_without_evidence_follows_its_question() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    let (evidence, text) = (Vec::new(), "14 customers.".to_owned());
    let answered = QuestionEvent::Answered { question: Q1, finding: None, evidence, text };
    fixture.append(&"max".into(), &[answered.into()]);
    assert_eq!(read(&fixture), ["Max answered | How many wrote in? | 14 customers."]);
}

#[test]
fn an_answer_is_flagged_when_its_evidence_is_retracted() {
    let mut fixture = Fixture::open();
    ask(&mut fixture);
    let evidence = vec![fixture.run_query(Outcome::Value, "14")];
    let answer = QuestionCommand::Answer { question: Q1, evidence, text: "14.".into() };
    act(&mut fixture, "max", Command::Question(answer));
    act(&mut fixture, "max", retract(EvidenceId(1)));
    let start = "Max answered in Metrics | How many wrote in? | 14. | Depends on a retracted claim";
    assert!(read(&fixture)[1].starts_with(start), "{:?}", read(&fixture));
}

#[test]
fn a_finding_that_answers_a_test_is_listed_once_with_its_result() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, "The release.");
    let evidence = vec![fixture.run_query(Outcome::Value, "9")];
    let record = FindingCommand::Record {
        stream: "metrics".into(),
        text: "They began after it.".into(),
        evidence,
        question: Some(Q1),
        severity: None,
        observed: Some(Observed::No),
    };
    act(&mut fixture, "max", Command::Finding(record));
    let entry = "Max answered in Metrics | Check whether: Errors began before it. | They began \
                 after it. | “The release” passed this test";
    assert_eq!(read(&fixture), [entry]);
}

#[test]
fn every_ruling_stays_beneath_its_reopening() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, "The release.");
    for why in ["Wrong hour.", "Wrong service."] {
        answer_test(&mut fixture, Observed::Yes, "They did.");
        act(&mut fixture, "carla", change(HypothesisChange::Reopen { why: why.into() }));
    }
    let mut entries = read(&fixture);
    entries.retain(|entry| !entry.starts_with("Max answered"));
    let ruling = |source| {
        format!(
            "Max ruled out | The release. | It failed the test: Errors began before it. ({source}) \
             | Reopened later"
        )
    };
    let reopening = |why| format!("Carla reopened | The release. | {why}");
    assert_eq!(
        entries,
        [reopening("Wrong service."), ruling("E-2"), reopening("Wrong hour."), ruling("E-1")]
    );
}

#[test]
fn a_marked_cause_says_when_it_no_longer_holds() {
    let mut fixture = Fixture::open();
    propose(&mut fixture, "The release.");
    answer_test(&mut fixture, Observed::No, "They began after it.");
    act(&mut fixture, "carla", change(HypothesisChange::Conclude { text: "The release.".into() }));
    let entry = "Carla marked the root cause | The release.";
    assert_eq!(read(&fixture)[0], entry);
    act(&mut fixture, "carla", retract(H1));
    assert_eq!(read(&fixture)[1], format!("{entry} | No longer the root cause"));
}

#[test]
fn an_action_has_one_entry_which_moves_up_with_each_step() {
    let mut fixture = Fixture::open();
    let propose =
        ActionCommand::Propose { text: "Stop it.".into(), how: String::new(), effect: None };
    act(&mut fixture, "max", Command::Action(propose));
    assert_eq!(read(&fixture), [""; 0]);
    let at = fixture.now.plus_secs(6 * 60);
    let [text, by, how] = [(); 3].map(|()| String::new());
    let steps = [
        (
            "carla",
            Command::Action(ActionCommand::Decide {
                action: A1,
                approve: true,
                why: String::new(),
            }),
            "Carla approved | Stop it. | Nobody has taken it yet".to_owned(),
        ),
        (
            "max",
            Command::Action(ActionCommand::Assign { action: A1, assignee: Some("max".into()) }),
            "Max started | Stop it.".to_owned(),
        ),
        (
            "max",
            Command::Action(ActionCommand::Done { action: Some(A1), text, by, at, how }),
            "Max marked done | Stop it.".to_owned(),
        ),
        (
            "carla",
            report_outcome(A1, Some(StatedOutcome::NoEffect)),
            format!(
                "Carla reported the effect | Stop it. | No effect (reported, not measured) | Done \
                 by Max on {} UTC",
                at.short()
            ),
        ),
    ];
    for (who, command, expected) in steps {
        act(&mut fixture, "carla", write("Meanwhile."));
        act(&mut fixture, who, command);
        let entries = read(&fixture);
        assert_eq!(entries[0], expected);
        assert_eq!(entries.iter().filter(|entry| entry.contains("Stop it.")).count(), 1);
    }
}

#[test]
fn an_edited_update_keeps_its_author_who_is_told() {
    let mut fixture = Fixture::open();
    act(&mut fixture, "carla", write("I call the custmer."));
    let edit = revise(&fixture, "I call the customer.");
    act(&mut fixture, "max", edit);
    let entry = paragraph_page(&fixture.state, &names(), &"lena".into(), N1).expect("a page").entry;
    assert!(matches!(entry.voice, Author::Person(author) if author.name == "Carla"));
    assert_eq!(entry.editors, ["Max"]);
    let messages = list_current(&fixture.state, &names(), &"carla".into());
    let headings: Vec<_> = messages.into_iter().map(|message| message.heading).collect();
    assert_eq!(headings, ["Max edited your note"]);
}

#[test]
fn a_retracted_update_flags_what_cites_it_and_cannot_be_edited() {
    let mut fixture = Fixture::open();
    act(&mut fixture, "carla", write("Only Acme is affected."));
    act(&mut fixture, "max", write("So we call nobody else (N-1)."));
    act(&mut fixture, "max", retract(N1));
    assert_eq!(read(&fixture)[0], "Max retracted | Only Acme is affected. | Wrong region.");
    assert!(is_flagged(&fixture, ParagraphId(2)));
    let edit = revise(&fixture, "Nobody is affected.");
    let refusal = fixture.try_execute(&person("carla"), &edit).expect_err("it was retracted");
    assert_eq!(refusal.why, "the note was already retracted");
    let management = report::build(&fixture.state, Profile::Management, &[]);
    assert!(!format!("{management:?}").contains("Acme"));
}

#[test]
fn a_note_is_no_evidence_for_a_finding() {
    let mut fixture = Fixture::open();
    act(&mut fixture, "carla", write("Only Acme is affected."));
    let finding = crate::fixture::record("It is one tenant (N-1).", Vec::new());
    let refusal = fixture.try_execute(&person("max"), &finding).expect_err("it has no evidence");
    assert_eq!(refusal.why, "a finding needs supporting evidence");
}

#[test]
fn an_edit_of_any_item_keeps_its_flag_until_it_drops_the_citation() {
    let mut fixture = Fixture::open();
    let text = "Restart because of F-1";
    fixture.record_finding("The pool is full.");
    fixture.record_finding(text);
    propose(&mut fixture, text);
    let occurred = Occurred::point(fixture.now, Precision::Minute);
    let moments = vec![NewTimelineEntry::at(occurred, text)];
    let action = ActionCommand::Propose { text: text.into(), how: String::new(), effect: None };
    let entry = Command::Timeline(TimelineCommand::Add { moments });
    for command in [write(text), entry, Command::Action(action), retract(FindingId(1))] {
        act(&mut fixture, "max", command);
    }
    let (finding, moment) = (FindingId(2), TimelineEntryId(1));
    let items: [AnyId; 5] = [N1.into(), finding.into(), moment.into(), H1.into(), A1.into()];
    for (text, stays_flagged) in [("Restart, because of F-1", true), ("Restart.", false)] {
        let anew = Box::new(NewTimelineEntry::at(occurred, text));
        let edits = [
            revise(&fixture, text),
            Command::Finding(FindingCommand::Amend {
                finding,
                text: text.into(),
                why: Amendment::Slip,
            }),
            Command::Timeline(TimelineCommand::Correct { moment, anew }),
            Command::Item(ItemCommand::EditText { item: H1.into(), text: text.into() }),
            Command::Item(ItemCommand::EditText { item: A1.into(), text: text.into() }),
        ];
        for edit in edits {
            act(&mut fixture, "max", edit);
        }
        assert_eq!(items.map(|item| is_flagged(&fixture, item)), [stays_flagged; 5], "{text}");
    }
}

#[test]
fn an_edit_of_the_summary_keeps_its_flag_until_it_is_saved_unchanged() {
    let mut fixture = Fixture::open();
    let save = |fixture: &mut Fixture, text: &str| {
        act(fixture, "carla", Command::Note(NoteCommand::WriteStatus { text: text.into() }));
        act(fixture, "carla", Command::Note(NoteCommand::WriteImpact { text: text.into() }));
        let next_step = IncidentCommand::SetNextStep { text: text.into() };
        act(fixture, "carla", Command::Incident(next_step));
        let stale = check_summary(&fixture.state);
        [stale.status, stale.impact, stale.next_step].map(|warning| warning.is_some())
    };
    fixture.record_finding("The pool is full.");
    save(&mut fixture, "Restart because of F-1");
    act(&mut fixture, "max", retract(FindingId(1)));
    assert_eq!(save(&mut fixture, "Restart, because of F-1"), [true; 3]);
    assert_eq!(save(&mut fixture, "Restart, because of F-1"), [false; 3]);
}
