//! Who is doing what.
//!
//! An approved action that is not done belongs to its assignee, and so does an open question. A
//! question without one belongs to the owner of its stream. For example, if Ben is to roll back
//! and owns the stream that Q-2 was put to, and Q-3 was put to a stream without an owner, the list is
//! Ben; Unassigned: Q-3.

use crate::hypothesis_standing::needs_answer;
use crate::question_status::find_request;
use evidence::time::Micros;
use ledger::id::{ActionId, ActorId, AnyId};
use ledger::model::actor::Names;
use ledger::model::state::{Action, Assignment, State};
use ledger::rules::action_status::pending_actions;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::text::one_line;
use serde::{Deserialize, Serialize};

/// The tasks of one member, or those that nobody has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    pub person: Option<ActorId>,
    /// `Unassigned` without a person.
    pub name: String,
    pub is_agent: bool,
    /// Actions, then questions, each oldest first.
    pub tasks: Vec<Task>,
}

/// An action to perform or a question to answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    pub id: AnyId,
    /// The whole text, without markup.
    pub text: String,
    pub is_taken: bool,
    /// When it was last approved, assigned, asked or taken.
    pub since: Micros,
}

/// What decides the controls of an action that is neither done nor declined.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingAction {
    pub id: ActionId,
    pub is_approved: bool,
    pub assignee: Option<ActorId>,
    /// The assignee's name, or empty.
    pub name: String,
    pub is_taken: bool,
    /// It depends on a retracted claim, and can be confirmed despite that.
    pub can_reaffirm: bool,
}

impl PendingAction {
    pub(super) fn new(
        state: &State,
        names: &Names,
        impact: &RetractionImpact,
        action: &Action,
    ) -> Self {
        let assignment = state.assignee(action.id);
        let is_taken = assignment.as_ref().is_some_and(Assignment::is_taken);
        let assignee = assignment.map(|assignment| assignment.person);
        Self {
            id: action.id,
            is_approved: action.decided.is_some(),
            name: assignee.as_ref().map(|person| find_name(names, person)).unwrap_or_default(),
            assignee,
            is_taken,
            can_reaffirm: impact.for_item(action.id.into()).is_some(),
        }
    }
}

/// Members are in the order of their first task. The tasks that nobody has come last.
pub fn list_work(state: &State, names: &Names) -> Vec<Work> {
    let mut rows: Vec<Work> = Vec::new();
    for action in pending_actions(state) {
        let Some((approved, ..)) = &action.decided else { continue };
        let assignment = state.assignee(action.id);
        let assigned_at = assignment.as_ref().map_or(approved.at, |assignment| assignment.stamp.at);
        let task = Task {
            id: action.id.into(),
            text: one_line(&action.text, usize::MAX),
            // Adding a to-do for oneself does not start it.
            is_taken: assignment.as_ref().is_some_and(Assignment::is_taken)
                && !(action.is_added_as_to_do() && assigned_at == approved.at),
            since: assigned_at.max(approved.at),
        };
        add_task(&mut rows, names, assignment.map(|assignment| assignment.person), task);
    }
    for question in state.questions.values().filter(|question| needs_answer(state, question)) {
        let taken = state.find_taking(question);
        let task = Task {
            id: question.id.into(),
            text: one_line(&question.text, usize::MAX),
            is_taken: taken.is_some(),
            since: taken.unwrap_or_else(|| find_request(state, question)).at,
        };
        add_task(&mut rows, names, state.find_answerer(question).cloned(), task);
    }
    rows.sort_by_key(|row| row.person.is_none());
    rows
}

fn add_task(rows: &mut Vec<Work>, names: &Names, person: Option<ActorId>, task: Task) {
    if let Some(row) = rows.iter_mut().find(|row| row.person == person) {
        row.tasks.push(task);
        return;
    }
    let name = person.as_ref().map_or_else(|| "Unassigned".to_owned(), |id| find_name(names, id));
    let is_agent = person.as_ref().and_then(|id| names.0.get(id)).is_some_and(|name| name.agent);
    rows.push(Work { person, name, is_agent, tasks: vec![task] });
}

/// A guest chose their own name, so it is marked as it is in the inbox.
pub(super) fn find_name(names: &Names, id: &ActorId) -> String {
    match names.0.get(id) {
        Some(known) if known.by_link && !known.agent => format!("{} (guest)", known.name),
        Some(known) => known.name.clone(),
        None => id.0.clone(),
    }
}
