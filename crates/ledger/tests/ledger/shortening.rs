//! Typed text is never cut silently, and a decision is not cut at all.

use crate::fixture::{Fixture, person};
use ledger::id::HypothesisId;
use ledger::model::command::{
    ActionCommand, Command, HypothesisChange, HypothesisCommand, IncidentCommand, NoteCommand,
};
use ledger::rules::drafts::draft_summary;
use ledger::text::{abridge, headline, one_line};
use proptest::prelude::*;
use views::action_summary::action_summaries;
use views::chat::chat_copy;
use views::hypothesis_board::hypothesis_summaries;

/// Plain words, between which stands anything that may end a clause or a sentence.
fn sentences() -> impl Strategy<Value = String> {
    let breaks = [" ", " ", " ", " ", ", ", ", and ", ", so ", ", but ", ": ", "; ", ". ", "? "];
    let word = ("[a-zäß字]{1,9}", prop::sample::select(breaks.to_vec()));
    prop::collection::vec(word, 1..90).prop_map(|words| {
        let text: String = words.iter().flat_map(|(word, after)| [word.as_str(), after]).collect();
        format!("{text}end")
    })
}

fn is_whole_or_marked(shown: &str, text: &str) -> bool {
    shown == text || shown.strip_suffix('…').is_some_and(|start| text.starts_with(start))
}

proptest! {
    #[test]
    fn a_shortened_text_is_a_start_with_an_ellipsis(text in sentences(), limit in 10..200_usize) {
        for shown in [abridge(&text, limit), headline(&text, limit), one_line(&text, limit)] {
            prop_assert!(is_whole_or_marked(&shown, &text), "{shown}");
        }
    }

    #[test]
    fn titles_show_a_cut_and_drafts_and_the_chat_have_none(
        cause in sentences(),
        action in sentences(),
    ) {
        let mut fixture = Fixture::open();
        let finding = fixture.record_finding("It fits.");
        let propose = ActionCommand::Propose { text: action.clone(), how: "".into(), effect: None };
        let conclusion = HypothesisChange::Conclude { text: cause.clone() };
        for command in [
            Command::Hypothesis(HypothesisCommand::NoteHunch { text: cause.clone() }),
            Command::Hypothesis(HypothesisCommand::Change(HypothesisId(1), HypothesisChange::Support(finding))),
            Command::Hypothesis(HypothesisCommand::Change(HypothesisId(1), conclusion)),
            Command::Action(propose),
        ] {
            fixture.execute(&person("max"), command);
        }
        let state = &fixture.state;
        prop_assert!(is_whole_or_marked(&hypothesis_summaries(state)[0].title, &cause));
        let names = crate::fixture::names();
        prop_assert!(is_whole_or_marked(&action_summaries(state, &names)[0].title, &action));
        let status = draft_summary(state).status.expect("a draft");
        prop_assert!(status.contains(&cause));
        fixture.execute(&person("carla"), Command::Note(NoteCommand::WriteStatus { text: status }));
        let plan = IncidentCommand::SetNextStep { text: action.clone() };
        fixture.execute(&person("carla"), Command::Incident(plan));
        let chat = chat_copy(&fixture.state, &"any".into(), "https://inquest.example");
        prop_assert!(chat.contains(&cause) && chat.contains(&action), "{chat}");
    }
}
