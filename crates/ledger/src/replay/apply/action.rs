//! Applies action events.

use super::links::{link, link_all, unlink};
use super::{Touched, ensure_new, get_mut};
use crate::id::ActionId;
use crate::model::event::Event;
use crate::model::state::{Action, Done, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::ActionProposed { action, text, command, cites } => {
            ensure_new(&state.actions, action)?;
            let proposed = Action {
                id: *action,
                text: text.clone(),
                cites: cites.clone(),
                command: command.clone(),
                proposed: stamp.clone(),
                expects: None,
                decided: None,
                done: None,
                confirmed: None,
                measured: None,
            };
            state.actions.insert(*action, Arc::new(proposed));
            link_all(state, (*action).into(), cites);
        }
        Event::ActionExpects { action, effect } => {
            let action = get_mut(&mut state.actions, action)?;
            if action.done.is_some() {
                return Err(format!(
                    "{} was done before it was said what it would change",
                    action.id
                ));
            }
            action.expects = Some((stamp.clone(), (**effect).clone()));
        }
        Event::MetricChosen { action, effect } => {
            get_mut(&mut state.actions, action)?.expects =
                Some((stamp.clone(), (**effect).clone()));
            discard_measurement(state, *action)?;
        }
        Event::ActionDecided { action, approved, why } => {
            get_mut(&mut state.actions, action)?.decided =
                Some((stamp.clone(), *approved, why.clone()));
        }
        Event::ActionDone { action, at, by, command } => {
            let action = get_mut(&mut state.actions, action)?;
            if action.done.is_some() {
                return Err(format!("{} had been done before; the first record stands", action.id));
            }
            if !command.is_empty() {
                action.command.clone_from(command);
            }
            action.done = Some(Done {
                recorded: stamp.clone(),
                at: *at,
                by: by.clone(),
                earlier: Vec::new(),
                corrected: None,
            });
            // An action recorded by the person who performed it needs no confirmation.
            action.confirmed = by.is_empty().then(|| stamp.clone());
        }
        Event::ActionCorrected { action, at } => {
            let corrected = get_mut(&mut state.actions, action)?;
            let Some(done) = &mut corrected.done else {
                return Err(format!("{action} is not on record as done"));
            };
            let previous_stamp =
                done.corrected.replace(stamp.clone()).unwrap_or_else(|| done.recorded.clone());
            done.earlier.push((previous_stamp, std::mem::replace(&mut done.at, *at)));
            // An existing confirmation applied to the previous time.
            corrected.confirmed =
                (done.by.is_empty() && done.recorded.by == stamp.by).then(|| stamp.clone());
            // Both windows moved, which invalidates the measurement.
            discard_measurement(state, *action)?;
        }
        Event::ActionConfirmed { action } => {
            get_mut(&mut state.actions, action)?.confirmed.get_or_insert_with(|| stamp.clone());
        }
        Event::EffectMeasured { action, before, after } => {
            get_mut(&mut state.actions, action)?.measured =
                Some((stamp.clone(), before.clone(), after.clone()));
            link(state, before.evidence.into(), (*action).into());
            link(state, after.evidence.into(), (*action).into());
        }
        _ => return Ok(Touched::NOTHING),
    }
    Ok(Touched::ACTIONS)
}

fn discard_measurement(state: &mut State, id: ActionId) -> Result<(), String> {
    let action = get_mut(&mut state.actions, &id)?;
    let (measured, cites) = (action.measured.take(), action.cites.clone());
    if let Some((_, before, after)) = measured {
        unlink(state, before.evidence.into(), id.into());
        unlink(state, after.evidence.into(), id.into());
        link_all(state, id.into(), &cites);
    }
    Ok(())
}
