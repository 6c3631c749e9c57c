//! The commands by which people say which leads and episodes are unrelated to the incident.

use super::{AlertEvent, DISMISSED_LEAD, RESTORED_LEAD, SET_ASIDE};
use crate::access::authorization::{EDITING_INCIDENT, Rule, describe_edit};
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::TimelineEntryId;
use crate::model::refusal::Refusal;
use crate::rules::episodes::SetAside;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AlertCommand {
    /// Hides a lead of "What changed" from everyone, or shows it again.
    DismissLead { key: String, is_dismissed: bool },
    /// Replaces what is set aside of the alert rule whose first alert is the entry `rule`.
    SetAside { rule: TimelineEntryId, choice: SetAside },
}

impl AlertCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::DismissLead { .. } => Rule::Contribute,
            Self::SetAside { .. } => Rule::Judge,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::DismissLead { .. } => EDITING_INCIDENT.to_owned(),
            Self::SetAside { rule, .. } => describe_edit(*rule),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::DismissLead { .. } | Self::SetAside { .. } => true,
        }
    }
}

pub(crate) fn decide(context: &Context<'_>, command: &AlertCommand) -> Result<Decision, Refusal> {
    match command {
        AlertCommand::DismissLead { key, is_dismissed } => {
            dismiss_lead(context, key, *is_dismissed)
        }
        AlertCommand::SetAside { rule, choice } => set_aside(context, *rule, choice),
    }
}

fn dismiss_lead(context: &Context<'_>, key: &str, is_dismissed: bool) -> Result<Decision, Refusal> {
    let label = if is_dismissed { DISMISSED_LEAD } else { RESTORED_LEAD };
    let key = context.field_text(label, key, MAX_SENTENCE_CHARS)?;
    if key.is_empty() || context.state.is_lead_dismissed(&key) == is_dismissed {
        return Ok(Decision::default());
    }
    let event = if is_dismissed {
        AlertEvent::LeadDismissed { key }
    } else {
        AlertEvent::LeadRestored { key }
    };
    Ok(event.into())
}

fn set_aside(
    context: &Context<'_>,
    rule: TimelineEntryId,
    choice: &SetAside,
) -> Result<Decision, Refusal> {
    const HINT: &str = "Open the dialog again, and choose from its list.";
    context.require_item(rule)?;
    let lanes = context.state.list_lanes();
    let Some(lane) = lanes.find(rule) else {
        return Err(context.invalid(format!("{rule} is not an alert rule of this incident"), HINT));
    };
    let episodes = || lane.earlier.iter().chain(&lane.episodes).chain(&lane.unrelated);
    if let SetAside::Episodes(times) = choice
        && let Some(at) = times.iter().find(|at| !episodes().any(|episode| episode.includes(**at)))
    {
        let why = format!("{rule} has no episode at {} UTC", at.day_time());
        return Err(context.invalid(why, HINT));
    }
    context.field_text(SET_ASIDE, &choice.to_value(), MAX_PARAGRAPH_CHARS)?;
    if context.state.find_set_aside(rule).map_or(choice.is_empty(), |current| current == *choice) {
        return Ok(Decision::default());
    }
    Ok(AlertEvent::SetAside { entry: rule, choice: Some(choice.clone()) }.into())
}
