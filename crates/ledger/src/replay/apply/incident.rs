//! Applies events about the incident itself: its details, status, visibility and solo mode.

use super::{Touched, incident_mut};
use crate::model::event::{Event, IncidentState};
use crate::model::state::{Incident, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::IncidentOpened { title, severity, onset, description, labels, solo } => {
            if state.incident.is_some() {
                return Err("the incident is open already".to_owned());
            }
            state.incident = Some(Arc::new(Incident {
                title: title.clone(),
                severity: *severity,
                onset: *onset,
                description: description.clone(),
                labels: labels.clone(),
                solo: *solo,
                solo_ended: None,
                state: IncidentState::Investigating,
                state_since: stamp.at,
                closed: None,
                opened: stamp.clone(),
                coordinator: stamp.by.clone(),
            }));
            Ok(Touched::HEADER)
        }
        Event::IncidentDescribed { title, onset, description } => {
            let incident = incident_mut(state)?;
            if let Some(title) = title {
                incident.title.clone_from(title);
            }
            if onset.is_some() {
                incident.onset = *onset;
            }
            if let Some(description) = description {
                incident.description.clone_from(description);
            }
            Ok(Touched::HEADER)
        }
        Event::StateChanged { state: new_state, .. } => {
            let incident = incident_mut(state)?;
            incident.state = *new_state;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        Event::SeverityChanged { severity, .. } => {
            incident_mut(state)?.severity = *severity;
            Ok(Touched::HEADER)
        }
        Event::IncidentClosed { why } => {
            incident_mut(state)?.closed = Some((stamp.clone(), why.clone()));
            Ok(Touched::HEADER)
        }
        Event::IncidentReopened { .. } => {
            let incident = incident_mut(state)?;
            incident.closed = None;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        Event::SoloStarted {} => {
            incident_mut(state)?.solo = true;
            Ok(Touched::HEADER)
        }
        Event::VisibilitySet { private } => {
            state.private_since = private.then_some(stamp.at);
            Ok(Touched::HEADER)
        }
        Event::SoloEnded {} => {
            let incident = incident_mut(state)?;
            incident.solo = false;
            incident.solo_ended = Some(stamp.clone());
            Ok(Touched::HEADER)
        }
        Event::UpdateDue { at } => {
            state.update_due = *at;
            Ok(Touched::HEADER)
        }
        _ => Ok(Touched::NOTHING),
    }
}
