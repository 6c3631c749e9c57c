//! Every active finding is in the internal report or its appendix, however alike the texts are.

use crate::fixture::{Fixture, names, person};
use ledger::id::{FindingId, HypothesisId};
use ledger::model::command::{
    Command, HypothesisChange, HypothesisCommand, ItemCommand, NoteCommand, RetractionCommand,
};
use ledger::model::event::Profile;
use ledger::model::publication::Appendix;
use ledger::rules::steps::{Step, StepRole};
use proptest::prelude::*;
use report::{NumberPoints, build_report};

/// Many texts made of these words contain the words of another one in order.
const WORDS: [&str; 4] = ["no", "orders", "were", "lost"];
const HYPOTHESES: [HypothesisId; 2] = [HypothesisId(1), HypothesisId(2)];

/// What somebody does with a finding after recording it.
#[derive(Clone, Debug)]
enum Use {
    Nothing,
    Retract,
    Supports(HypothesisId),
    RulesOut(HypothesisId),
    Step { hypothesis: HypothesisId, role: StepRole, has_own_text: bool, has_title: bool },
}

fn any_words() -> impl Strategy<Value = String> {
    prop::collection::vec(prop::sample::select(&WORDS[..]), 1..4).prop_map(|words| words.join(" "))
}

fn any_use() -> impl Strategy<Value = Use> {
    let hypothesis = || prop::sample::select(&HYPOTHESES[..]);
    let role = prop::sample::select(&StepRole::ALL[..]);
    prop_oneof![
        Just(Use::Nothing),
        Just(Use::Retract),
        hypothesis().prop_map(Use::Supports),
        hypothesis().prop_map(Use::RulesOut),
        (hypothesis(), role, any::<bool>(), any::<bool>()).prop_map(
            |(hypothesis, role, has_own_text, has_title)| Use::Step {
                hypothesis,
                role,
                has_own_text,
                has_title
            }
        ),
    ]
}

fn list_commands(finding: FindingId, usage: Use) -> Vec<Command> {
    match usage {
        Use::Nothing => Vec::new(),
        Use::Retract => vec![Command::Retraction(RetractionCommand::Retract {
            claim: finding.into(),
            reasons: Vec::new(),
            why: "It was another host.".into(),
            believed: String::new(),
        })],
        Use::Supports(hypothesis) => {
            vec![Command::Hypothesis(HypothesisCommand::Change(
                hypothesis,
                HypothesisChange::Support(finding),
            ))]
        }
        Use::RulesOut(hypothesis) => {
            vec![Command::Hypothesis(HypothesisCommand::Change(
                hypothesis,
                HypothesisChange::RuleOut(finding),
            ))]
        }
        Use::Step { hypothesis, role, has_own_text, has_title } => {
            let text = if has_own_text { "It broke." } else { "" };
            let title = if has_title { "A title" } else { "" };
            vec![
                Command::add_step(hypothesis, Step::new(role, None, Some(finding), text)),
                Command::Item(ItemCommand::SetTitle { item: finding.into(), title: title.into() }),
            ]
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn every_active_finding_is_in_the_report_or_its_appendix(
        impact in any_words(),
        findings in prop::collection::vec((any_words(), any_use()), 1..10),
    ) {
        let mut fixture = Fixture::open();
        let carla = person("carla");
        fixture.execute(&carla, Command::Note(NoteCommand::WriteImpact { text: impact }));
        for text in ["The disk is full", "The network is slow"] {
            fixture.execute(&carla, Command::Hypothesis(HypothesisCommand::NoteHunch { text: text.into() }));
        }
        for (position, (words, usage)) in findings.into_iter().enumerate() {
            // Only punctuation tells the findings apart, as a sign or `<` may in real ones.
            let finding = fixture.record_finding(&format!("({words}{})", "?".repeat(position + 1)));
            for command in list_commands(finding, usage) {
                fixture.execute(&carla, command);
            }
        }
        let (state, numbers) = (&fixture.state, NumberPoints::default());
        let report = build_report(state, &names(), Profile::Internal, &Appendix::defaults(), &numbers)
            .expect("the incident is open");
        for finding in state.findings.values().filter(|found| !state.is_retracted(found.id)) {
            let words = finding.text.trim_end_matches(')');
            let is_shown = report.texts().any(|text| {
                text.0.split(words).skip(1).any(|rest| !rest.starts_with('?'))
            });
            prop_assert!(is_shown, "{} is missing: {}", finding.id, finding.text);
        }
    }
}
