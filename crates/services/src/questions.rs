//! Sends new questions and tests to people, in the write that creates them.

use ledger::id::{ActorId, AnyId};
use ledger::model::command::{Command, QuestionCommand};

/// The commands that give each question among the `created` items to the assignee in the same
/// position. A question without an assignee stays with its stream.
pub fn assign_new_questions(created: &[AnyId], assignees: &[Option<ActorId>]) -> Vec<Command> {
    let questions = created.iter().filter_map(|id| match id {
        AnyId::QuestionId(question) => Some(*question),
        _ => None,
    });
    questions
        .zip(assignees.iter().cloned())
        .filter(|(_, assignee)| assignee.is_some())
        .map(|(question, assignee)| {
            Command::Question(QuestionCommand::Assign { question, assignee })
        })
        .collect()
}
