//! Refuses a save that would replace a value which its author has not seen.
//!
//! A form names its *base*, the last event that it showed. The check compares the events of the save
//! with those after the base, so a new form needs no code here, and neither does a new event.

use super::Writer;
use crate::failed;
use crate::requests::ids::SYSTEM;
use evidence::display::shorten;
use ledger::id::{ActorId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::command::{Command, HypothesisChange, HypothesisCommand};
use ledger::model::event::{Event, HypothesisEvent};
use ledger::model::state::State;
use ledger::model::synopsis::{Replacement, Slot};
use ledger::replay::apply::Content;
use ledger_format::decode;
use service_types::error::ApiError;
use std::collections::BTreeMap;

/// Events per read from the store, which bounds the memory for a form that was open for days.
const PAGE_SIZE: u32 = 2000;
/// A status of the usual length is quoted whole. The form shows a longer text in its field.
const MAX_QUOTED_CHARS: usize = 320;

struct UnseenChange {
    author: ActorId,
    replacement: Replacement,
}

impl UnseenChange {
    fn describe(&self, names: &Names) -> String {
        let find_name = |actor: &ActorId| names.0.get(actor).map(|known| known.name.as_str());
        let author = find_name(&self.author).unwrap_or("somebody");
        let Replacement { slot, text } = &self.replacement;
        let mut subject = format!("the {}", slot.name);
        if let Some(holder) = slot.holder.as_deref() {
            subject.push_str(" of ");
            subject.push_str(find_name(&ActorId::from(holder)).unwrap_or(holder));
        }
        match text.as_deref().map(|text| shorten(text, MAX_QUOTED_CHARS)) {
            None => format!("{author} changed {subject}"),
            Some(text) if text.is_empty() => format!("{author} cleared {subject}"),
            Some(text) => format!("{author} changed {subject} to “{text}”"),
        }
    }
}

impl Writer {
    /// Refuses the `events` of `commands` if they replace a value that was written after event `base`.
    pub(super) async fn check_replacements(
        &self,
        ledger: &LedgerId,
        base: u64,
        commands: &[Command],
        events: &[Event],
    ) -> Result<(), ApiError> {
        let replacing = events.iter().filter(|event| !amends_steps(event, commands));
        let replacements = replacing.flat_map(|event| event.synopsis().replacements);
        let slots: Vec<_> = replacements.map(|new| new.slot).collect();
        if slots.is_empty() {
            return Ok(());
        }
        let changes = self.list_unseen_changes(ledger, base, &slots).await?;
        if changes.is_empty() {
            return Ok(());
        }
        let names = self.auth.names().await.map_err(failed)?;
        let clauses: Vec<_> = changes.iter().map(|change| change.describe(&names)).collect();
        Err(ApiError::outdated_save(&clauses.join(", and ")))
    }

    /// The last change to each of `slots` after event `base`. A person may overrule Inquest's own.
    async fn list_unseen_changes(
        &self,
        ledger: &LedgerId,
        base: u64,
        slots: &[Slot],
    ) -> Result<Vec<UnseenChange>, ApiError> {
        let mut changes = BTreeMap::new();
        let mut last_read = base;
        loop {
            let records =
                self.store.read_after(ledger, last_read, PAGE_SIZE).await.map_err(failed)?;
            last_read = records.last().map_or(last_read, |record| record.seq);
            for record in records.iter().filter(|record| record.actor.0 != SYSTEM) {
                let Content::Event(event) = decode::<Event>(record).event else { continue };
                for replacement in event.synopsis().replacements {
                    if let Some(slot) = slots.iter().find(|slot| **slot == replacement.slot) {
                        let author = record.actor.clone();
                        changes.insert(slot, UnseenChange { author, replacement });
                    }
                }
            }
            if records.len() < PAGE_SIZE as usize {
                return Ok(changes.into_values().collect());
            }
        }
    }
}

/// A redaction changes earlier events, so any text that a form showed before it may be outdated.
pub(super) fn check_redactions(state: &State, base: u64) -> Result<(), ApiError> {
    if state.redactions.last().is_some_and(|redaction| redaction.stamp.seq > base) {
        return Err(ApiError::outdated_save("text was redacted while this form was open"));
    }
    Ok(())
}

/// Adding or removing one step stores the whole list, but builds it from the current one.
fn amends_steps(event: &Event, commands: &[Command]) -> bool {
    let writes_list = |command: &Command| {
        matches!(
            command,
            Command::Hypothesis(HypothesisCommand::Change(_, HypothesisChange::WriteSteps(_)))
        )
    };
    matches!(event, Event::Hypothesis(HypothesisEvent::StepsWritten { .. }))
        && !commands.iter().any(writes_list)
}
