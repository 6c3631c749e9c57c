//! What somebody reads to catch up: the brief, the text for a chat, and the flags in their inbox.

use crate::fixture::{Fixture, names, person, record};
use ledger::id::ParagraphId;
use ledger::model::command::{
    ActionCommand, Command, HypothesisCommand, IncidentCommand, NoteCommand, RetractionCommand,
};
use report::{brief_with_names, render_brief};
use views::chat::chat_copy;
use views::inbox::{Kind, list_messages};

fn write(fixture: &mut Fixture, who: &str, command: NoteCommand) {
    fixture.execute(&person(who), Command::Note(command));
}

fn read_section(fixture: &Fixture, anchor: &str) -> String {
    let brief = brief_with_names(&fixture.state, &names()).expect("the incident is open");
    let html = render_brief(&brief, &"disk".into());
    let (_, rest) = html.split_once(&format!("<section id=\"{anchor}\">")).expect("the section");
    rest.split("</section>").next().unwrap_or_default().to_owned()
}

#[test]
fn the_brief_names_authors_and_editors_and_quotes_both_sides_of_a_conflict() {
    let mut fixture = Fixture::open();
    write(&mut fixture, "carla", NoteCommand::WriteParagraph { text: "10 customers.".into() });
    let paragraph = ParagraphId(1);
    let bases = fixture.state.paragraphs[&paragraph].heads.clone();
    for (who, text) in [("carla", "20 customers."), ("max", "30 customers.")] {
        let (bases, text) = (bases.clone(), text.into());
        write(&mut fixture, who, NoteCommand::ReviseParagraph { paragraph, bases, text });
    }
    let as_latest = read_section(&fixture, "latest-note");
    write(&mut fixture, "carla", NoteCommand::WriteStatus { text: "Looking.".into() });
    assert!(read_section(&fixture, "stand").contains("Status by Carla"));
    for quote in [as_latest, read_section(&fixture, "news")] {
        for part in ["ote by Carla", "Conflicting edits", "20 customers", "30 customers"] {
            assert!(quote.contains(part), "{part}: {quote}");
        }
        assert!(quote.contains("edited by Max") && !quote.contains("edited by Carla"), "{quote}");
    }
}

#[test]
fn the_brief_lists_a_hypothesis_without_a_test() {
    let mut fixture = Fixture::open();
    let hunch = HypothesisCommand::NoteHunch { text: "It is DNS.".into() };
    fixture.execute(&person("max"), Command::Hypothesis(hunch));
    let table = read_section(&fixture, "live");
    assert!(["Untested", "It is DNS.", "Max"].iter().all(|part| table.contains(part)), "{table}");
}

#[test]
fn the_text_for_a_chat_has_the_summary_and_the_link_but_no_ids() {
    let mut fixture = Fixture::open();
    fixture.record_finding("The disk is full.");
    let restart =
        ActionCommand::Propose { text: "Restart it.".into(), how: "".into(), effect: None };
    fixture.execute(&person("max"), Command::Action(restart));
    write(
        &mut fixture,
        "carla",
        NoteCommand::WriteStatus { text: "**No room** (F-1, E-1).".into() },
    );
    write(&mut fixture, "carla", NoteCommand::WriteImpact { text: "P-99 is 4 s (in EU).".into() });
    let plan = IncidentCommand::SetNextStep { text: "After A-1, watch it (A-1).".into() };
    fixture.execute(&person("carla"), Command::Incident(plan));
    let chat = chat_copy(&fixture.state, &"disk".into(), "https://inquest.example");
    let expected = [
        "Status (10 Sep 13:00 UTC): No room.",
        "Impact (10 Sep 13:00 UTC): P-99 is 4 s (in EU).",
        "Next step (10 Sep 13:00 UTC): After “Restart it”, watch it.",
        "https://inquest.example/i/disk",
    ];
    assert_eq!(chat.lines().skip(1).collect::<Vec<_>>(), expected);
}

#[test]
fn a_message_says_that_its_item_depends_on_a_retracted_claim() {
    let mut fixture = Fixture::open();
    let claim = fixture.record_finding("The disk is full.").into();
    fixture.execute(&person("max"), record("@Carla, F-1 explains it.", Vec::new()));
    let (why, believed) = ("Another disk.".into(), String::new());
    let retract = RetractionCommand::Retract { claim, reasons: Vec::new(), why, believed };
    fixture.execute(&person("max"), Command::Retraction(retract));
    let messages = list_messages(&fixture.state, &names(), &"carla".into());
    let mention = messages.iter().find(|message| message.kind == Kind::Mention).expect("a mention");
    assert_eq!(mention.details, ["Depends on a retracted claim: “The disk is full”"]);
}
