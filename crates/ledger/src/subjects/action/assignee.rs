//! Decides who is to perform an action. The state does not say which other members are agents, so
//! the engine refuses those.

use crate::decide::{Context, Decision};
use crate::id::{ActionId, ActorId};
use crate::model::actor::ActorKind;
use crate::model::event::{ActionEvent, Role};
use crate::model::refusal::Refusal;

/// `None` leaves the action unassigned. Returns no event if nothing would change.
pub(crate) fn assign(
    context: &Context<'_>,
    id: ActionId,
    person: Option<&ActorId>,
) -> Result<Decision, Refusal> {
    context.require_item(id)?;
    let action = context.action(id)?;
    if action.done.is_some() {
        return Err(context.conflict(format!("{id} is already done"), "Add another action."));
    }
    let is_unchanged = if let Some(person) = person {
        if matches!(action.decided, Some((_, false, _))) {
            let next_step = "Ask the coordinator to approve it first.";
            return Err(context.conflict(format!("{id} was declined"), next_step));
        }
        check_can_perform(context, person)?;
        let is_taking = *person == context.permit.actor().id;
        let current = context.state.assignee(id);
        current
            .is_some_and(|current| current.person == *person && (current.is_taken() || !is_taking))
    } else {
        action.assignment.is_none()
    };
    if is_unchanged {
        return Ok(Decision::default());
    }
    Ok(ActionEvent::Assigned { action: id, to: person.cloned() }.into())
}

fn check_can_perform(context: &Context<'_>, person: &ActorId) -> Result<(), Refusal> {
    let actor = context.permit.actor();
    if *person == actor.id && actor.nature != ActorKind::Person {
        return Err(context.invalid("only people change production", "Assign it to a person."));
    }
    require_contributor(context, person)
}

/// Only a member who may write can be given an action or a question.
pub(crate) fn require_contributor(context: &Context<'_>, person: &ActorId) -> Result<(), Refusal> {
    match context.state.members.get(person).map(|member| member.role) {
        Some(Role::Coordinator | Role::Investigator | Role::Responder) => Ok(()),
        Some(Role::Reader) => {
            Err(context.invalid("that person has read-only access", "Change their role first."))
        }
        // The first write makes the actor a member.
        None if *person == context.permit.actor().id => Ok(()),
        None => {
            Err(context
                .invalid("that person is not a member of this incident", "Invite them first."))
        }
    }
}
