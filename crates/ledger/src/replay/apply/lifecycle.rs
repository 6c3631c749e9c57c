//! Maintains the automatic timeline entries.

use super::Touched;
use crate::model::event::{Event, IncidentEvent, TeamEvent};
use crate::model::state::{LifecycleChange, LifecycleEntry, Stamp, State};

/// Adds an entry if `event`, which has been applied, calls for one.
pub(super) fn record(state: &mut State, stamp: &Stamp, event: &Event) -> Touched {
    let change = match event {
        Event::Incident(IncidentEvent::Opened { .. }) => LifecycleChange::Opened,
        Event::Team(TeamEvent::CommandHandedOver { to, .. }) => {
            LifecycleChange::HandedOver { to: to.clone() }
        }
        Event::Incident(IncidentEvent::StateChanged { state, .. }) => {
            LifecycleChange::Status(*state)
        }
        Event::Incident(IncidentEvent::SeverityChanged { severity, .. }) => {
            LifecycleChange::Severity(*severity)
        }
        Event::Incident(IncidentEvent::Closed { .. }) => LifecycleChange::Closed,
        Event::Incident(IncidentEvent::Reopened { .. }) => LifecycleChange::Reopened,
        Event::Incident(IncidentEvent::VisibilitySet { private: true }) => {
            LifecycleChange::MadePrivate
        }
        Event::Incident(IncidentEvent::VisibilitySet { private: false }) => {
            LifecycleChange::MadePublic
        }
        Event::Incident(IncidentEvent::SourceModeSet { source, mode, .. }) => {
            LifecycleChange::SourceMode(source.clone(), *mode)
        }
        _ => return Touched::NOTHING,
    };
    state.lifecycle.push(LifecycleEntry { stamp: stamp.clone(), at: stamp.at, change });
    Touched::TIMELINE
}
