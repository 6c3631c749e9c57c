//! Tells whether a person or an agent has worked on an incident that an alert opened.

use crate::commands::entries::spans::is_manually_corrected;
use crate::requests::ids;
use ledger::id::AnyId;
use ledger::model::event::{Attribute, Event, TimelineEntryKind};
use ledger::model::record::{Record, decode};
use ledger::model::state::State;
use ledger::model::transfers::Transfers;
use ledger::model::webhook::is_notification;
use ledger::replay::apply::Content;
use ledger::rules::alert::FirstLookStatus;
use ledger::text::citations;

/// The state does not keep the author of every change, so this reads the events. The webhook writes
/// under a person's account, so only the kinds of event that it writes count as automatic.
pub(super) fn is_touched(state: &State, records: &[Record]) -> bool {
    let opening = records.first().map(|first| &first.command);
    let is_notified = |id: AnyId| matches!(id, AnyId::EvidenceId(id) if is_notification(state, id));
    let is_automatic = |record: &Record| {
        let Content::Event(event) = decode::<Event>(record).event else { return false };
        match event {
            Event::EvidenceAdded { evidence, .. } => is_notification(state, evidence),
            _ if record.actor.0 == ids::SYSTEM || Some(&record.command) == opening => true,
            Event::AttributeSet { attribute, .. } => {
                matches!(
                    attribute,
                    Attribute::Supply | Attribute::ReportedStart | Attribute::EndReason
                )
            }
            Event::MomentAdded { kind, cites, .. } => {
                kind == TimelineEntryKind::Alert && cites.iter().any(|cite| is_notified(cite.id))
            }
            Event::MomentCorrected { moment: timeline_entry, .. } => state
                .moments
                .get(&timeline_entry)
                .is_some_and(|entry| !is_manually_corrected(entry)),
            Event::SeverityChanged { why, .. } => {
                citations(&why).into_iter().any(|(id, _)| is_notified(id))
            }
            _ => false,
        }
    };
    !records.iter().all(is_automatic)
}

/// Whether the incident has work that is recorded under Inquest's own name, although somebody asked for it.
pub(super) fn has_requested_work(state: &State, records: &[Record]) -> bool {
    !state.redactions.is_empty()
        || state.transfers() != Transfers::default()
        || has_requested_first_look(records)
}

/// An automatic first look starts in the write that records the alert.
fn has_requested_first_look(records: &[Record]) -> bool {
    let start = FirstLookStatus::Running.to_event();
    let mut alert_command = None;
    for record in records {
        let Content::Event(event) = decode::<Event>(record).event else { continue };
        if matches!(event, Event::AttributeSet { attribute: Attribute::Alert, .. }) {
            alert_command.get_or_insert(&record.command);
        } else if event == start && alert_command != Some(&record.command) {
            return true;
        }
    }
    false
}
