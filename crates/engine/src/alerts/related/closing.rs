//! Closes an incident whose alerts have resolved before anybody worked on it.

use crate::commands::entries::spans::is_manually_corrected;
use crate::requests::ids;
use crate::{Engine, failed};
use api::error::ApiError;
use evidence::display::format_duration;
use evidence::time::Micros;
use ledger::decide::list_closing_events;
use ledger::id::{AnyId, LedgerId};
use ledger::model::event::{Attribute, Event, TimelineEntryKind};
use ledger::model::record::{Record, decode};
use ledger::model::state::State;
use ledger::model::webhook::is_notification;
use ledger::replay::apply::Content;
use ledger::text::citations;
use store::bundle::read_all;

pub(super) enum Outcome {
    /// A person or an agent has written to it, so it is theirs to close.
    Touched,
    /// It is closed now, or is not due yet.
    Untouched,
}

impl Engine {
    pub(super) async fn close_untouched(
        &self,
        ledger: &LedgerId,
        after_secs: i64,
    ) -> Result<Outcome, ApiError> {
        let groups = self.state(ledger).await?.list_alert_groups();
        // Only a person's merge gives an incident a second group.
        let [group] = groups.as_slice() else { return Ok(Outcome::Touched) };
        let lanes = self.follower().check_lanes(ledger).await?;
        let cleared = lanes.list_outages().last().and_then(|last| last.cleared);
        if !lanes.are_clear() || cleared > Some(self.clock.now().plus_secs(-after_secs)) {
            return Ok(Outcome::Untouched);
        }
        // An alert that fires again must either arrive in time, or find the incident closed.
        let _lease = self.lock_alert_group(group).await?;
        let state = self.state(ledger).await?;
        let is_open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
        let resolved = state.find_all_resolved().filter(|at| {
            is_open
                && !state.is_first_look_running()
                && at.plus_secs(after_secs) <= self.clock.now()
        });
        if let Some(resolved) = resolved {
            let records = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
            if is_touched(&state, &records) {
                return Ok(Outcome::Touched);
            }
            let why = format!(
                "All alerts resolved on {} UTC, and nobody had worked on the incident {} later.",
                resolved.day_time(),
                format_duration(Micros::from_secs(after_secs).0)
            );
            let checked_seq = state.seq;
            drop(state);
            let derive = |state: &State| {
                let is_unchanged = state.seq == checked_seq;
                if is_unchanged { list_closing_events(state, why.clone()) } else { Vec::new() }
            };
            self.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        }
        // The summary that made it due is outdated.
        self.0.summaries.invalidate(ledger);
        Ok(Outcome::Untouched)
    }
}

/// The state does not keep the author of every change, so this reads the events. The webhook writes
/// under a person's account, so only the kinds of event that it writes count as automatic.
fn is_touched(state: &State, records: &[Record]) -> bool {
    let opening = records.first().map(|first| &first.command);
    let is_notified = |id: AnyId| matches!(id, AnyId::EvidenceId(id) if is_notification(state, id));
    let is_automatic = |record: &Record| {
        let Content::Event(event) = decode::<Event>(record).event else { return false };
        match event {
            Event::EvidenceAdded { evidence, .. } => is_notification(state, evidence),
            _ if record.actor.0 == ids::SYSTEM || Some(&record.command) == opening => true,
            Event::AttributeSet { attribute, .. } => {
                matches!(attribute, Attribute::Supply | Attribute::ReportedStart)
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
