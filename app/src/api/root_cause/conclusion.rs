//! Turns a person's words about a hypothesis into the commands that mark it as a root cause.

use super::EarlierCauses;
use crate::api::request::{invalid, parse_id};
use ledger::id::HypothesisId;
use ledger::model::command::{Command, HypothesisChange, HypothesisCommand};
use ledger::model::state::State;
use ledger::rules::root_causes;
use service_types::error::ApiError;
use views::finding_uses::lacks_support;

/// What the field for the cause sends, from either of its dialogs.
pub(in crate::api) struct Conclusion<'a> {
    pub(in crate::api) hypothesis: HypothesisId,
    pub(in crate::api) text: &'a str,
    /// The IDs of the findings that become its support.
    pub(in crate::api) findings: &'a [String],
}

impl Conclusion<'_> {
    /// Whether the hypothesis would have no support even with the chosen findings.
    pub(in crate::api) fn is_unsupported(&self, state: &State) -> bool {
        let hypothesis = state.hypotheses.get(&self.hypothesis);
        self.findings.is_empty() && hypothesis.is_some_and(|found| lacks_support(state, found))
    }

    /// A conclusion that is already on record is not saved again, so that it keeps its author.
    pub(in crate::api) fn list_commands(
        &self,
        state: &State,
        earlier: Option<EarlierCauses>,
    ) -> Result<Vec<Command>, ApiError> {
        let id = self.hypothesis;
        if self.is_unsupported(state) {
            let why = format!("nothing supports {id}. Choose a finding that shows it");
            return Err(invalid("mark the root cause", &why));
        }
        let mut commands = Vec::new();
        for finding in self.findings {
            let support = parse_id(finding)?.map(HypothesisChange::Support);
            commands.extend(support.map(|support| change(id, support)));
        }
        let (same, others): (Vec<_>, Vec<_>) =
            root_causes(state).into_iter().partition(|cause| cause.id == id);
        commands.extend(others.iter().filter_map(|other| unmark(other.id, id, earlier?)));
        let is_recorded = state.find_conclusion(id).is_some()
            && same.iter().any(|cause| is_same_text(&cause.text, self.text));
        if !is_recorded {
            commands.push(change(id, HypothesisChange::Conclude { text: self.text.to_owned() }));
        }
        Ok(commands)
    }
}

/// The `successor` is the reason, so nobody has to type one.
fn unmark(
    hypothesis: HypothesisId,
    successor: HypothesisId,
    role: EarlierCauses,
) -> Option<Command> {
    match role {
        EarlierCauses::Trigger => {
            let why = format!("It only set off the root cause ({successor}).");
            Some(Command::Hypothesis(HypothesisCommand::Demote { hypothesis, why }))
        }
        EarlierCauses::Superseded => {
            Some(change(hypothesis, HypothesisChange::Supersede { successor: Some(successor) }))
        }
        EarlierCauses::Kept => None,
    }
}

fn change(hypothesis: HypothesisId, change: HypothesisChange) -> Command {
    Command::Hypothesis(HypothesisCommand::Change(hypothesis, change))
}

/// A form without scripts sends its line breaks as CRLF.
pub(in crate::api) fn is_same_text(recorded: &str, sent: &str) -> bool {
    recorded.trim().lines().eq(sent.trim().lines())
}
