//! Refuses a save that would replace a value which its author has not seen.
//!
//! A form names its *base*, the last event that it showed. The check compares the events of the save
//! with those after the base, so a new form needs no code here, and neither does a new attribute.

use crate::requests::ids::SYSTEM;
use crate::{Engine, failed};
use api::error::ApiError;
use evidence::display::shorten;
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::command::{Command, HypothesisCommand};
use ledger::model::event::{Attribute, Event};
use ledger::model::state::State;
use ledger::post_mortem::heading;
use ledger::replay::apply::Content;
use ledger_format::decode;
use std::collections::BTreeMap;

/// Events per read from the store, which bounds the memory for a form that was open for days.
const PAGE_SIZE: u32 = 2000;
/// A status of the usual length is quoted whole. The form shows a longer text in its field.
const MAX_QUOTED_CHARS: usize = 320;

/// A place in the incident that holds one value.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Slot {
    name: &'static str,
    /// The item, stream, member or other thing that has the value. `None` stands for the incident.
    holder: Option<String>,
}

/// A value that an event puts in the place of the previous one.
struct Replacement {
    slot: Slot,
    /// `None` if the value has no form that a person could read.
    text: Option<String>,
}

impl Replacement {
    fn new(name: &'static str) -> Self {
        Self { slot: Slot { name, holder: None }, text: None }
    }

    fn of(mut self, holder: impl ToString) -> Self {
        self.slot.holder = Some(holder.to_string());
        self
    }

    fn with(self, text: impl ToString) -> Self {
        Self { text: Some(text.to_string()), ..self }
    }
}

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

impl Engine {
    /// Refuses the `events` of `commands` if they replace a value that was written after event `base`.
    pub(super) async fn check_replacements(
        &self,
        ledger: &LedgerId,
        base: u64,
        commands: &[Command],
        events: &[Event],
    ) -> Result<(), ApiError> {
        let replacing = events.iter().filter(|event| !amends_steps(event, commands));
        let slots: Vec<_> = replacing.flat_map(list_replacements).map(|new| new.slot).collect();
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
                for replacement in list_replacements(&event) {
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
        matches!(command, Command::Hypothesis(_, HypothesisCommand::WriteSteps(_)))
    };
    matches!(event, Event::AttributeSet { attribute: Attribute::Steps, .. })
        && !commands.iter().any(writes_list)
}

fn list_replacements(event: &Event) -> Vec<Replacement> {
    let optional = |name, text: &Option<String>| Some(Replacement::new(name).with(text.as_ref()?));
    match event {
        Event::IncidentDescribed { title, onset, description } => {
            let fields = [
                optional("title", title),
                optional("start of the impact", &onset.map(Micros::day_time)),
                optional("description", description),
            ];
            fields.into_iter().flatten().collect()
        }
        Event::FindingCompleted { finding, reasoning, ruled_out, could_not_check, .. } => {
            let fields = [
                optional("reasoning", reasoning),
                optional("excluded causes", ruled_out),
                optional("unchecked points", could_not_check),
            ];
            fields.into_iter().flatten().map(|field| field.of(finding)).collect()
        }
        Event::AttributeSet { item, attribute, value, .. } => {
            find_attribute_replacement(*item, *attribute, value).into_iter().collect::<Vec<_>>()
        }
        _ => find_replacement(event).into_iter().collect::<Vec<_>>(),
    }
}

/// A revised note is missing here, because the ledger itself keeps both of its versions.
fn find_replacement(event: &Event) -> Option<Replacement> {
    let the = Replacement::new;
    Some(match event {
        Event::StateChanged { .. } => the("incident's status"),
        Event::SeverityChanged { severity, .. } => the("severity").with(severity),
        Event::ImpactWritten { text, .. } => the("impact").with(text),
        Event::StandWritten { text, .. } => the("current status").with(text),
        Event::UpdateDue { at } => {
            the("time of the next update").with(at.map(Micros::day_time).unwrap_or_default())
        }
        Event::PartWritten { part, text, .. } => {
            the("text").of(format!("“{}”", heading(*part))).with(text)
        }
        Event::AliasSet { name, alias } => the("alias").of(name).with(alias),
        Event::FollowUpAssigned { follow_up, .. } => the("assignment").of(follow_up),
        Event::TextEdited { item, text, .. } => the("text").of(item).with(text),
        Event::FindingAmended { finding, new, .. } => the("text").of(finding).with(new),
        Event::FindingMended { finding, by, .. } => the("fix").of(finding).with(by),
        Event::AnswerExpected { question, hypothesis, answer } => {
            the("expected answer").of(format!("{question} for {hypothesis}")).with(answer)
        }
        Event::MomentCorrected { moment, .. } => the("details").of(moment),
        Event::MilestoneNamed { milestone, .. } => {
            the("entry").of(format!("the milestone {milestone:?}"))
        }
        Event::ActionCorrected { action, at } => the("time").of(action).with(at.day_time()),
        Event::ActionExpects { action, .. } | Event::MetricChosen { action, .. } => {
            the("metric").of(action)
        }
        Event::RoleAssigned { member, .. } => the("role").of(&member.0),
        Event::QuestionReassigned { question, stream } => the("stream").of(question).with(stream),
        Event::StreamOwned { stream, .. } => the("owner").of(stream),
        Event::SourceModeSet { source, .. } => the("mode").of(source),
        _ => return None,
    })
}

fn find_attribute_replacement(
    item: Option<AnyId>,
    attribute: Attribute,
    value: &str,
) -> Option<Replacement> {
    let slot = Slot { name: attribute.label(), holder: item.map(|id| id.to_string()) };
    let text = attribute.is_quotable().then(|| value.to_owned());
    attribute.is_edited_whole().then_some(Replacement { slot, text })
}
