//! Applies timeline events.

use super::links::{link_all, unlink_all};
use super::{Touched, ensure_new, get_mut};
use crate::event::Event;
use crate::state::{Moment, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::MomentAdded { moment, occurred, text, cites, stream, kind, told } => {
            ensure_new(&state.moments, moment)?;
            let added = Moment {
                id: *moment,
                occurred: *occurred,
                text: text.clone(),
                cites: cites.clone(),
                stream: stream.clone(),
                kind: *kind,
                told: told.clone(),
                recorded: stamp.clone(),
                earlier: Vec::new(),
                corrected: None,
            };
            state.moments.insert(*moment, Arc::new(added));
            link_all(state, (*moment).into(), cites);
        }
        Event::MomentCorrected { moment, occurred, text, cites, kind, stream } => {
            let corrected = get_mut(&mut state.moments, moment)?;
            corrected.kind = kind.unwrap_or(corrected.kind);
            if stream.is_some() {
                corrected.stream.clone_from(stream);
            }
            let previous_stamp = corrected
                .corrected
                .replace(stamp.clone())
                .unwrap_or_else(|| corrected.recorded.clone());
            let text = std::mem::replace(&mut corrected.text, text.clone());
            corrected.earlier.push((
                previous_stamp,
                std::mem::replace(&mut corrected.occurred, *occurred),
                text,
            ));
            let before = std::mem::replace(&mut corrected.cites, cites.clone());
            unlink_all(state, (*moment).into(), &before);
            link_all(state, (*moment).into(), cites);
        }
        Event::MilestoneNamed { milestone, moment, also } => match moment {
            Some(moment) => {
                get_mut(&mut state.moments, moment)?;
                if !also {
                    state.milestones.retain(|_, named| named != moment);
                }
                state.milestones.insert(*milestone, *moment);
            }
            None => {
                state.milestones.remove(milestone);
            }
        },
        _ => return Ok(Touched::NOTHING),
    }
    Ok(Touched::MOMENTS)
}
