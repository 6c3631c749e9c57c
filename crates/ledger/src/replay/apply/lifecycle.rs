//! Maintains the automatic timeline entries.

use super::{Touched, incident_mut};
use crate::model::event::Event;
use crate::model::state::{LifecycleChange, LifecycleEntry, Stamp, State};
use evidence::time::Micros;

/// Adds an entry if `event`, which has been applied, calls for one.
pub(super) fn record(state: &mut State, stamp: &Stamp, event: &Event) -> Touched {
    let change = match event {
        Event::IncidentOpened { .. } => LifecycleChange::Opened,
        Event::CommandHandedOver { to, .. } => LifecycleChange::HandedOver { to: to.clone() },
        Event::StateChanged { state, .. } => LifecycleChange::Status(*state),
        Event::SeverityChanged { severity, .. } => LifecycleChange::Severity(*severity),
        Event::IncidentClosed { .. } => LifecycleChange::Closed,
        Event::IncidentReopened { .. } => LifecycleChange::Reopened,
        Event::VisibilitySet { private: true } => LifecycleChange::MadePrivate,
        Event::VisibilitySet { private: false } => LifecycleChange::MadePublic,
        Event::SourceModeSet { source, mode, .. } => {
            LifecycleChange::SourceMode(source.clone(), *mode)
        }
        _ => return Touched::NOTHING,
    };
    state.lifecycle.push(LifecycleEntry { stamp: stamp.clone(), at: stamp.at, change });
    Touched::TIMELINE
}

pub(super) fn backdate_status(state: &mut State, at: Micros) -> Result<Touched, String> {
    let latest = state
        .lifecycle
        .iter_mut()
        .rfind(|entry| matches!(entry.change, LifecycleChange::Status(_)));
    latest.ok_or("the status has never changed")?.at = at;
    incident_mut(state)?.state_since = at;
    Ok(Touched::HEADER | Touched::TIMELINE)
}
