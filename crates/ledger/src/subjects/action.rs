//! Actions on the affected system, and their effects.

use crate::id::{ActionId, ActorId};
use crate::model::event::{Attribute, Cite, Direction, Effect, Measurement, Role, StatedOutcome};
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, format_code, item_row};
use crate::replay::apply::links::{link, link_all, unlink};
use crate::replay::apply::{Touched, ensure_new, get_mut};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(crate) mod assignee;
pub mod commands;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ActionEvent {
    /// Also precedes `Done` for an action that was performed without a proposal.
    Proposed {
        action: ActionId,
        text: String,
        /// The exact command or change; may be empty.
        command: String,
        cites: Vec<Cite>,
    },
    /// The expected effect was set, before the action was done.
    EffectExpected {
        action: ActionId,
        effect: Box<Effect>,
    },
    /// An action was approved or declined.
    Decided {
        action: ActionId,
        approved: bool,
        /// May be empty if approved.
        why: String,
    },
    Done {
        action: ActionId,
        at: Micros,
        /// Who performed it, as free text. Empty means the actor.
        by: String,
        /// The exact command or change. Empty means as proposed.
        command: String,
    },
    /// The time of an action was corrected. The previous time stays visible and the effect must be
    /// measured again.
    Corrected {
        action: ActionId,
        at: Micros,
    },
    /// A second person confirmed that the action was performed as recorded.
    Confirmed {
        action: ActionId,
    },
    EffectMeasured {
        action: ActionId,
        before: Measurement,
        after: Measurement,
    },
    /// The metric for an action was chosen after the action was done.
    MetricChosen {
        action: ActionId,
        effect: Box<Effect>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Action {
    pub id: ActionId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The exact command or change; may be empty.
    pub command: String,
    pub proposed: Stamp,
    /// The expected effect.
    pub expects: Option<(Stamp, Effect)>,
    /// Whether it was approved, and why.
    pub decided: Option<(Stamp, bool, String)>,
    pub done: Option<Done>,
    pub confirmed: Option<Stamp>,
    /// The metric before and after the action.
    pub measured: Option<(Stamp, Measurement, Measurement)>,
}

/// The record of an action being performed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Done {
    pub recorded: Stamp,
    /// When the action was performed.
    pub at: Micros,
    /// Who performed it, as free text. Empty means the person who recorded it.
    pub by: String,
    /// Previous values of `at`, each with the event that set it.
    pub earlier: Vec<(Stamp, Micros)>,
    /// The latest correction.
    pub corrected: Option<Stamp>,
}

impl Done {
    /// The stamp of the event that set the current `at`.
    pub fn latest_stamp(&self) -> &Stamp {
        self.corrected.as_ref().unwrap_or(&self.recorded)
    }
}

/// Who is to perform an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    pub person: ActorId,
    /// Who assigned or took the action, and when.
    pub stamp: Stamp,
}

impl Assignment {
    /// Whether the assignee has accepted the action.
    pub fn is_taken(&self) -> bool {
        self.stamp.by == self.person
    }
}

impl State {
    pub fn stated_outcome(&self, id: ActionId) -> Option<StatedOutcome> {
        StatedOutcome::parse(self.attribute(Some(id.into()), Attribute::Outcome)?)
    }

    /// `None` while the assignee is read-only, and for good once they were removed, so that
    /// someone else can take the action.
    pub fn assignee(&self, id: ActionId) -> Option<Assignment> {
        let value = self.authored_attribute(Some(id.into()), Attribute::Assignee)?;
        let person = ActorId(value.text.clone());
        let member = self.members.get(&person)?;
        let has_rejoined = member.since > value.stamp.at;
        if member.role == Role::Reader || has_rejoined {
            return None;
        }
        Some(Assignment { person, stamp: value.stamp.clone() })
    }
}

/// What is known about the actions as a whole.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ActionFacts {}

impl ActionEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Proposed { action, text, command, cites } => {
                Synopsis::creating(*action).searching_all([text, command]).citing(cites)
            }
            Self::EffectExpected { action, .. } | Self::MetricChosen { action, .. } => {
                Synopsis::of(*action).replacing_unquoted("metric")
            }
            Self::Decided { action, why, .. } => Synopsis::of(*action).searching(why),
            Self::Done { action, command, .. } => Synopsis::of(*action).searching(command),
            Self::Corrected { action, at } => {
                Synopsis::of(*action).replacing("time", at.day_time())
            }
            Self::Confirmed { action } => Synopsis::of(*action),
            Self::EffectMeasured { action, .. } => Synopsis::of(*action).automatic(),
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Proposed { action, text, .. } => item_row(*action, "proposed", text),
            Self::EffectExpected { action, effect } | Self::MetricChosen { action, effect } => {
                let label = match effect.direction {
                    Direction::Up => "expected to raise",
                    Direction::Down => "expected to lower",
                };
                item_row(*action, label, &format_code(effect.ask.text()))
            }
            Self::Decided { action, approved, why } => {
                item_row(*action, if *approved { "to do" } else { "declined" }, why)
            }
            Self::Done { action, at, .. } => {
                let text = wording
                    .state
                    .actions
                    .get(action)
                    .map_or_else(String::new, |action| action.text.clone());
                item_row(*action, format!("done {} UTC", at.short()), &text)
            }
            Self::Corrected { action, at } => {
                item_row(*action, format!("was done {} UTC, as corrected", at.short()), "")
            }
            Self::Confirmed { action } => item_row(*action, "confirmed", ""),
            Self::EffectMeasured { action, before, after } => item_row(
                *action,
                "measured",
                &format!("{} before, {} after", before.median, after.median),
            ),
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &ActionEvent,
) -> Result<Touched, String> {
    match event {
        ActionEvent::Proposed { action, text, command, cites } => {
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
        ActionEvent::EffectExpected { action, effect } => {
            let action = get_mut(&mut state.actions, action)?;
            if action.done.is_some() {
                return Err(format!(
                    "{} was done before it was said what it would change",
                    action.id
                ));
            }
            action.expects = Some((stamp.clone(), (**effect).clone()));
        }
        ActionEvent::MetricChosen { action, effect } => {
            get_mut(&mut state.actions, action)?.expects =
                Some((stamp.clone(), (**effect).clone()));
            discard_measurement(state, *action)?;
        }
        ActionEvent::Decided { action, approved, why } => {
            get_mut(&mut state.actions, action)?.decided =
                Some((stamp.clone(), *approved, why.clone()));
        }
        ActionEvent::Done { action, at, by, command } => {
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
        ActionEvent::Corrected { action, at } => {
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
        ActionEvent::Confirmed { action } => {
            get_mut(&mut state.actions, action)?.confirmed.get_or_insert_with(|| stamp.clone());
        }
        ActionEvent::EffectMeasured { action, before, after } => {
            get_mut(&mut state.actions, action)?.measured =
                Some((stamp.clone(), before.clone(), after.clone()));
            link(state, before.evidence.into(), (*action).into());
            link(state, after.evidence.into(), (*action).into());
        }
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
