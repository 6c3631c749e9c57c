//! Tells whether a person or an agent may have worked on an incident that an alert opened.
//!
//! A write counts as work unless it is known to be Inquest's own or the webhook's. What an event says
//! proves neither, because a person can write the same.

use core_services::requests::ids;
use ledger::model::event::{Event, EvidenceEvent, Material, TimelineEvent};
use ledger::model::state::State;
use ledger::model::transfers::Transfers;
use ledger::model::webhook::is_notification;
use ledger::replay::apply::Content;
use ledger::rules::alert::FirstLookStatus;
use ledger::subjects::alert::AlertEvent;
use ledger_format::{Record, decode};
use uuid::fmt::Hyphenated;

/// The state does not keep the author of every change, so this reads the events.
pub(super) fn is_touched(state: &State, records: &[Record]) -> bool {
    let Some(opening) = records.first().map(|first| &first.command) else { return true };
    // The first notification shows whether this incident's stored events mark the webhook's writes.
    let first_notification = records.iter().find(|record| {
        matches!(
            decode::<Event>(record).event,
            Content::Event(Event::Evidence(EvidenceEvent::Added { .. }))
        )
    });
    let is_marked = first_notification.is_some_and(|first| ids::is_webhook_command(&first.command));
    let is_automatic = |write: &[Record]| {
        write.first().is_some_and(|first| {
            first.actor.0 == ids::SYSTEM
                || first.command == *opening
                || ids::is_webhook_command(&first.command)
                || !is_marked && is_unmarked_delivery(state, first)
        })
    };
    !records.chunk_by(|one, next| one.command == next.command).all(is_automatic)
        || has_requested_work(state, records)
}

/// Whether `first` begins a stored write of the webhook that is not marked as one. The webhook may
/// also have raised the severity, but such a write looks like a person's, and so counts as work.
fn is_unmarked_delivery(state: &State, first: &Record) -> bool {
    // Only an upload or a query gives its import such an ID, and either is judged by its own write.
    let step = first.command.0.get(Hyphenated::LENGTH..).unwrap_or_default();
    let is_import = step == "-timeline" || step.starts_with("-timeline-batch-");
    match decode::<Event>(first).event {
        Content::Event(Event::Evidence(EvidenceEvent::Added { evidence, material, .. })) => {
            is_notification(state, evidence)
                && matches!(material, Material::File { name } if name == "alerts.json")
        }
        Content::Event(
            Event::Timeline(TimelineEvent::Added { .. })
            | Event::Timeline(TimelineEvent::Corrected { .. }),
        ) => is_import,
        _ => false,
    }
}

/// Whether the incident has work that is recorded under Inquest's own name, although somebody asked for it.
fn has_requested_work(state: &State, records: &[Record]) -> bool {
    !state.redactions.is_empty()
        || state.transfers() != Transfers::default()
        || has_requested_first_look(records)
}

/// An automatic first look starts in the write that first records the alert, or that resumes it.
fn has_requested_first_look(records: &[Record]) -> bool {
    let start = FirstLookStatus::Running.to_event();
    let mut automatic_command = None;
    for record in records {
        let Content::Event(event) = decode::<Event>(record).event else { continue };
        if let Event::Alert(AlertEvent::Recorded { alert }) = &event {
            if automatic_command.is_none() || alert.as_ref().is_some_and(|alert| alert.is_resumed) {
                automatic_command = Some(&record.command);
            }
        } else if event == start && automatic_command != Some(&record.command) {
            return true;
        }
    }
    false
}
