//! Applies timeline events.

use super::links::{link_all, unlink_all};
use super::{Touched, ensure_new, get_mut};
use crate::model::event::Event;
use crate::model::state::{Stamp, State, TimelineEntry};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::MomentAdded {
            moment: entry,
            occurred,
            text,
            cites,
            stream,
            kind,
            told: provenance,
        } => {
            ensure_new(&state.moments, entry)?;
            let added = TimelineEntry {
                id: *entry,
                occurred: *occurred,
                text: text.clone(),
                cites: cites.clone(),
                stream: stream.clone(),
                kind: *kind,
                told: provenance.clone(),
                recorded: stamp.clone(),
                earlier: Vec::new(),
                corrected: None,
            };
            state.moments.insert(*entry, Arc::new(added));
            link_all(state, (*entry).into(), cites);
        }
        Event::MomentCorrected { moment: entry, occurred, text, cites, kind, stream } => {
            let corrected = get_mut(&mut state.moments, entry)?;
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
            unlink_all(state, (*entry).into(), &before);
            link_all(state, (*entry).into(), cites);
        }
        Event::MilestoneNamed { milestone, moment: entry, also } => match entry {
            Some(entry) => {
                get_mut(&mut state.moments, entry)?;
                if !also {
                    state.milestones.retain(|_, named| named != entry);
                }
                state.milestones.insert(*milestone, *entry);
            }
            None => {
                state.milestones.remove(milestone);
            }
        },
        _ => return Ok(Touched::NOTHING),
    }
    Ok(Touched::TIMELINE)
}
