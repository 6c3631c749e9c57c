//! Decides the commands about traps. The engine checks patterns, because that needs query parsers.

use crate::decide::check::{MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::RetractionId;
use crate::model::event::{Event, EvidenceEvent};
use crate::model::refusal::Refusal;
use crate::model::trap::{SavedTrap, TrapCommand};

pub(crate) fn decide(context: &Context<'_>, command: &TrapCommand) -> Result<Decision, Refusal> {
    let event = match command {
        TrapCommand::Save(trap) => save(context, trap)?,
        TrapCommand::Share { retraction, shared } => share(context, *retraction, *shared)?,
        TrapCommand::Mute { trap, muted } => {
            let trap = context.text("the trap's ID", trap, MAX_TITLE_CHARS)?;
            let changes = context.state.traps.muted.contains(&trap) != *muted;
            changes.then_some(Event::Evidence(EvidenceEvent::TrapMuted { trap, muted: *muted }))
        }
    };
    Ok(event.map(Decision::from).unwrap_or_default())
}

fn save(context: &Context<'_>, trap: &SavedTrap) -> Result<Option<Event>, Refusal> {
    let (traps, retraction) = (&context.state.traps, trap.retraction);
    if !context.state.has(retraction.into()) {
        return Err(context.not_found(retraction.into()));
    }
    let optional = |name, text| context.optional_text(name, text, MAX_SENTENCE_CHARS);
    let trap = SavedTrap {
        pattern: context.text("the pattern", &trap.pattern, MAX_SENTENCE_CHARS)?,
        replacement: optional("the replacement", &trap.replacement)?,
        warning: context.text("the warning", &trap.warning, MAX_TITLE_CHARS)?,
        explanation: optional("the explanation", &trap.explanation)?,
        ..*trap
    };
    if traps.find_saved(retraction) == Some(&trap) {
        return Ok(None);
    }
    // Saving withdraws the confirmation, which agents and guests may not do.
    if traps.shared.contains(&retraction) && !context.state.is_private() {
        return Err(context.conflict(
            format!("the trap of {retraction} is confirmed for every incident"),
            "Limit it to this incident on the Traps page first.",
        ));
    }
    Ok(Some(Event::Evidence(EvidenceEvent::TrapSaved(trap))))
}

fn share(
    context: &Context<'_>,
    retraction: RetractionId,
    shared: bool,
) -> Result<Option<Event>, Refusal> {
    let traps = &context.state.traps;
    if traps.find_saved(retraction).is_none() {
        let why = format!("{retraction} has no trap");
        return Err(context.missing(why, "Save one first."));
    }
    if shared && context.state.is_private() {
        let why = "the traps of a private incident apply only within it";
        return Err(context.conflict(why, "Open the incident to everyone first."));
    }
    let changes = traps.shared.contains(&retraction) != shared;
    Ok(changes.then_some(Event::Evidence(EvidenceEvent::TrapShared { retraction, shared })))
}
