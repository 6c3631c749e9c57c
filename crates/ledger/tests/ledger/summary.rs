//! Stale summary texts, their new drafts, and the titles that come from steps.

use crate::fixture::{Fixture, person};
use crate::steps::investigated;
use ledger::id::{ActionId, FindingId, HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, IncidentCommand, NewRefuter,
    NoteCommand, QuestionCommand,
};
use ledger::model::event::Observed;
use ledger::rules::drafts::{draft_root_cause_note, draft_summary};
use ledger::rules::stale::{StaleSummary, check_action, check_summary};
use ledger::rules::steps::{Step, StepRole};
use report::brief_with_names;
use views::chat::chat_copy;
use views::context::ViewContext;
use views::hypothesis_board::hypothesis_summaries;
use views::item_title::name_items;
use views::note_feed::build_feed;

const H1: HypothesisId = HypothesisId(1);
const A1: ActionId = ActionId(1);
const LEADING: &str = "Leading hypothesis: Release 4.2 of the indexer fills the disk (H-1).";
const RULED_OUT: &str = "H-1 was ruled out on 10 Sep 13:00 UTC.";

fn coordinate(fixture: &mut Fixture, command: Command) {
    fixture.execute(&person("carla"), command);
}

fn write_status(fixture: &mut Fixture, text: &str) {
    coordinate(fixture, Command::Note(NoteCommand::WriteStatus { text: text.into() }));
}

fn write_next_step(fixture: &mut Fixture, text: &str) {
    coordinate(fixture, Command::Incident(IncidentCommand::SetNextStep { text: text.into() }));
}

fn accept_status(fixture: &mut Fixture) -> String {
    let draft = draft_summary(&fixture.state).status.expect("a draft");
    write_status(fixture, &draft);
    draft
}

fn conclude(fixture: &mut Fixture, text: &str) {
    let change = HypothesisChange::Conclude { text: text.into() };
    fixture.execute(&person("max"), Command::Hypothesis(HypothesisCommand::Change(H1, change)));
}

fn rule_out_first(fixture: &mut Fixture) {
    let finding = fixture.record_finding("The disk is half empty.");
    coordinate(
        fixture,
        Command::Hypothesis(HypothesisCommand::Change(H1, HypothesisChange::RuleOut(finding))),
    );
}

/// As Max, whose proposals await a decision.
fn propose(fixture: &mut Fixture, text: &str) {
    let propose = ActionCommand::Propose { text: text.into(), how: String::new(), effect: None };
    fixture.execute(&person("max"), Command::Action(propose));
}

fn decide(fixture: &mut Fixture, approve: bool) {
    let decision = ActionCommand::Decide { action: A1, approve, why: "We talked.".into() };
    coordinate(fixture, Command::Action(decision));
}

fn finish(fixture: &mut Fixture) {
    let (text, by, how) = Default::default();
    let done = ActionCommand::Done { action: Some(A1), text, by, at: fixture.now, how };
    coordinate(fixture, Command::Action(done));
}

fn add_step(fixture: &mut Fixture, role: StepRole, text: &str) -> FindingId {
    let finding = fixture.record_finding(text);
    coordinate(fixture, Command::add_step(H1, Step::new(role, None, Some(finding), "")));
    finding
}

/// Like the finding form: the first finding gives the new hypothesis its text.
fn explain(steps: &[(StepRole, &str)]) -> Fixture {
    let mut fixture = Fixture::open();
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::NoteHunch { text: steps[0].1.into() }),
    );
    for (role, text) in steps {
        add_step(&mut fixture, *role, text);
    }
    fixture
}

fn copy_for_chat(fixture: &Fixture) -> String {
    chat_copy(&fixture.state, &"disk".into(), "https://inquest.example")
}

#[test]
fn a_status_whose_hypothesis_is_ruled_out_says_so_until_somebody_replaces_it() {
    let mut fixture = investigated();
    write_status(&mut fixture, LEADING);
    assert_eq!(check_summary(&fixture.state), StaleSummary::default());
    rule_out_first(&mut fixture);
    assert_eq!(check_summary(&fixture.state).status.as_deref(), Some(RULED_OUT));
    let chat = copy_for_chat(&fixture);
    assert!(
        chat.contains("Out of date. “Release 4.2 of the indexer fills the disk” was ruled out"),
        "{chat}"
    );
    assert!(!chat.contains("Leading"), "{chat}");
    let brief = format!("{:?}", brief_with_names(&fixture.state, &Names::default()));
    assert!(brief.contains("**Out of date:** “Release 4"), "{brief}");
    assert_eq!(draft_summary(&fixture.state).status, None);
    write_status(&mut fixture, "We have no suspect.");
    let drafts = draft_summary(&fixture.state);
    assert_eq!((drafts.status, drafts.stale.status), (None, None));
}

#[test]
fn only_a_text_that_relied_on_the_hypothesis_is_stale() {
    for (text, is_stale) in [
        ("We suspect H-1.", true),
        ("H-1 is not ruled out.", true),
        ("H-1 can't be ruled out yet.", true),
        ("H-2 is ruled out and H-1 leads.", true),
        ("H-1 is ruled out.", false),
        ("Ruled out: H-1 and H-2.", false),
        ("The mailer is innocent (H-2).", false),
        ("The disk is full (F-1).", false),
    ] {
        let mut fixture = investigated();
        write_status(&mut fixture, text);
        rule_out_first(&mut fixture);
        assert_eq!(check_summary(&fixture.state).status.is_some(), is_stale, "{text}");
        write_status(&mut fixture, &format!("Later. {text}"));
        assert_eq!(check_summary(&fixture.state).status, None, "{text}");
    }
}

#[test]
fn a_status_that_calls_a_hypothesis_ruled_out_is_stale_once_that_is_disputed() {
    let mut fixture = investigated();
    write_status(&mut fixture, "H-2 is ruled out.");
    coordinate(
        &mut fixture,
        Command::Question(QuestionCommand::Dispute {
            question: QuestionId(2),
            why: "A weak test.".into(),
        }),
    );
    let warning = check_summary(&fixture.state).status;
    assert_eq!(warning.as_deref(), Some("H-2 was reopened on 10 Sep 13:00 UTC."));
}

#[test]
fn a_superseded_hypothesis_makes_its_status_stale() {
    let mut fixture = investigated();
    write_status(&mut fixture, LEADING);
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::NoteHunch {
            text: "Only one shard fills it.".into(),
        }),
    );
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::Change(
            HypothesisId(3),
            HypothesisChange::Support(FindingId(1)),
        )),
    );
    let supersede = Command::Hypothesis(HypothesisCommand::Change(
        H1,
        HypothesisChange::Supersede { successor: Some(HypothesisId(3)) },
    ));
    coordinate(&mut fixture, supersede);
    let warning = check_summary(&fixture.state).status;
    assert_eq!(warning.as_deref(), Some("H-1 was superseded on 10 Sep 13:00 UTC."));
}

#[test]
fn a_next_step_is_stale_once_its_action_is_decided_or_done() {
    let mut fixture = investigated();
    propose(&mut fixture, "Roll back, and then empty the disk.");
    write_next_step(&mut fixture, "Decide on A-1.");
    decide(&mut fixture, true);
    let warning = check_summary(&fixture.state).next_step;
    assert_eq!(warning.as_deref(), Some("A-1 was approved on 10 Sep 13:00 UTC."));
    write_next_step(&mut fixture, "Max does A-1.");
    assert_eq!(check_summary(&fixture.state).next_step, None);
    finish(&mut fixture);
    let warning = check_summary(&fixture.state).next_step;
    assert_eq!(warning.as_deref(), Some("A-1 was done on 10 Sep 13:00 UTC."));
}

#[test]
fn doing_an_action_leaves_a_report_and_a_later_step_current_but_declining_it_does_not() {
    for is_done in [true, false] {
        let mut fixture = investigated();
        propose(&mut fixture, "Roll back.");
        write_status(&mut fixture, "We hope for A-1.");
        write_next_step(&mut fixture, "After A-1, watch the disk.");
        decide(&mut fixture, is_done);
        if is_done {
            finish(&mut fixture);
        }
        let stale = check_summary(&fixture.state);
        assert_eq!([stale.status.is_none(), stale.next_step.is_none()], [is_done; 2]);
    }
}

#[test]
fn a_next_step_is_stale_once_its_question_is_answered() {
    let mut fixture = investigated();
    let test = NewRefuter::Ask {
        observation: "It was full before.".into(),
        stream: "metrics".into(),
        component: None,
        window: None,
    };
    coordinate(
        &mut fixture,
        Command::Hypothesis(HypothesisCommand::AddRefuters {
            hypothesis: H1,
            refuters: vec![test],
        }),
    );
    write_next_step(&mut fixture, "Check Q-3.");
    let evidence = vec![fixture.run_query(evidence::reading::Outcome::Value, "9")];
    let text = "It was not.".to_owned();
    let answer = Command::Hypothesis(HypothesisCommand::LookFor {
        question: QuestionId(3),
        observed: Observed::No,
        evidence,
        text,
    });
    fixture.execute(&person("max"), answer);
    let drafts = draft_summary(&fixture.state);
    assert_eq!(drafts.stale.next_step.as_deref(), Some("Q-3 was answered on 10 Sep 13:00 UTC."));
}

#[test]
fn an_action_and_the_step_that_calls_for_it_share_the_warning_until_it_is_approved() {
    let mut fixture = investigated();
    propose(&mut fixture, "Roll back (H-1).");
    write_next_step(&mut fixture, "Max does A-1.");
    rule_out_first(&mut fixture);
    let list_warnings = |fixture: &Fixture| {
        let state = &fixture.state;
        [check_action(state, &state.actions[&A1]), check_summary(state).next_step]
    };
    assert_eq!(list_warnings(&fixture), [Some(RULED_OUT.to_owned()), Some(RULED_OUT.to_owned())]);
    decide(&mut fixture, true);
    assert_eq!(list_warnings(&fixture), [None, None]);
}

#[test]
fn a_later_step_does_not_change_the_title() {
    let trigger = (StepRole::Trigger, "The flag was enabled.");
    let cause = (StepRole::Cause, "The consumer retries each record.");
    let fixture = explain(&[trigger, cause]);
    assert_eq!(hypothesis_summaries(&fixture.state)[0].title, "The flag was enabled.");
}

#[test]
fn what_a_person_wrote_remains_the_title() {
    let mut fixture = investigated();
    add_step(&mut fixture, StepRole::Trigger, "It was deployed.");
    add_step(&mut fixture, StepRole::Cause, "It keeps old segments. (E-1)");
    let title = &hypothesis_summaries(&fixture.state)[0].title;
    assert_eq!(title, "Release 4.2 of the indexer fills the disk.");
}

#[test]
fn a_closing_citation_of_a_line_shares_its_parentheses() {
    let mut fixture = investigated();
    conclude(&mut fixture, "The disk is full (E-1:14).");
    assert_eq!(accept_status(&mut fixture), "Root cause: The disk is full (E-1:14, H-1).");
}

#[test]
fn the_note_says_what_a_finding_was_used_for() {
    let mut fixture = investigated();
    rule_out_first(&mut fixture);
    let verdict = "Rules out “Release 4.2 of the indexer fills the disk”".to_owned();
    let (names, viewer) = (crate::fixture::names(), "carla".into());
    let feed = build_feed(&ViewContext::new(&fixture.state, &names, &viewer), 20);
    let entry = feed.list_entries().find(|entry| entry.anchor == "F-2").expect("an entry");
    assert_eq!(entry.remarks, [verdict]);
}

#[test]
fn a_sentence_names_its_items_but_keeps_its_citations_and_unknown_ids() {
    let fixture = investigated();
    assert_eq!(
        name_items(&fixture.state, "H-2 and F-1, not H-9 (E-1)."),
        "“The mailer upgrade saturates the network” and “The disk is full”, not H-9 (E-1)."
    );
}

#[test]
fn a_long_cause_is_shortened_in_the_title_and_whole_in_the_root_cause_note() {
    let cause = "The mailer still reads optedIn, which the shop no longer sends; it defaults to \
                 false, so all 3 workers skip every message";
    let trigger = "Release 4.13.0 includes 1fdc17d9b29d, which renames optedIn to consent";
    let fixture = explain(&[(StepRole::Cause, cause), (StepRole::Trigger, trigger)]);
    assert_eq!(
        hypothesis_summaries(&fixture.state)[0].title,
        "The mailer still reads optedIn, which the shop no longer sends; it defaults to false…"
    );
    let text = draft_root_cause_note(&fixture.state, &fixture.state.hypotheses[&H1]);
    assert_eq!(text, format!("Root cause: {cause} (H-1)."));
}

#[test]
fn a_status_that_calls_a_hypothesis_leading_is_stale_once_a_root_cause_is_marked() {
    let marked = "H-1 was marked as the root cause on 10 Sep 13:00 UTC.";
    for (text, expected) in [
        ("Leading hypothesis: The release fills the disk (H-1).", Some(marked)),
        ("H-2 leads.", Some(marked)),
        ("H-1 leads to failed uploads.", None),
        ("The disk is full (F-1).", None),
    ] {
        let mut fixture = investigated();
        write_status(&mut fixture, text);
        let rival = HypothesisId(2);
        let mark = Command::Hypothesis(HypothesisCommand::ProposeCause {
            hypothesis: H1,
            rival,
            text: "It is H-1.".into(),
        });
        coordinate(&mut fixture, mark);
        assert_eq!(check_summary(&fixture.state).status.as_deref(), expected, "{text}");
        accept_status(&mut fixture);
        assert_eq!(check_summary(&fixture.state).status, None, "{text}");
    }
}
