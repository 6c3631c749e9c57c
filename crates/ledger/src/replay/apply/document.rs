//! Applies post-mortem, follow-up, watch and redaction events.

use super::links::{link, link_all};
use super::{Touched, ensure_new, get_mut, sign_text};
use crate::model::event::Event;
use crate::model::state::{
    Comment, FollowUp, MAX_WATCH_READINGS, Published, Redaction, Stamp, State, Watch, WatchReading,
};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::WatchPinned { evidence, every_secs } => {
            let watch = Watch {
                evidence: *evidence,
                every_secs: *every_secs,
                pinned: stamp.clone(),
                readings: Vec::new(),
            };
            state.watch = Some(Arc::new(watch));
            Ok(Touched::HEADER)
        }
        Event::WatchRead { evidence, executed_at, outcome, headline, reason } => {
            let watch = state
                .watch
                .as_mut()
                .filter(|watch| watch.evidence == *evidence)
                .ok_or_else(|| format!("{evidence} is not watched"))?;
            let reading = WatchReading {
                executed_at: *executed_at,
                outcome: *outcome,
                headline: headline.clone(),
                reason: reason.clone(),
            };
            let readings = &mut Arc::make_mut(watch).readings;
            readings.push(reading);
            let old = readings.len().saturating_sub(MAX_WATCH_READINGS);
            readings.drain(..old);
            Ok(Touched::HEADER)
        }
        Event::WatchEnded { .. } => {
            state.watch = None;
            Ok(Touched::HEADER)
        }
        Event::ThingPinned { id, pinned } => {
            if *pinned {
                state.pinned.insert(*id);
            } else {
                state.pinned.remove(id);
            }
            Ok(Touched::DOCUMENT | Touched::TIMELINE)
        }
        Event::PartWritten { part, text, cites } => {
            if text.is_empty() {
                state.parts.remove(part);
            } else {
                state.parts.insert(*part, sign_text(stamp, text, cites));
            }
            Ok(Touched::DOCUMENT)
        }
        Event::CommentMade { on, text } => {
            state
                .comments
                .entry(*on)
                .or_default()
                .push(Arc::new(Comment { stamp: stamp.clone(), text: text.clone() }));
            Ok(Touched::DOCUMENT | Touched::NOTE)
        }
        Event::FollowUpRecorded { follow_up, text, cites, answers } => {
            ensure_new(&state.follow_ups, follow_up)?;
            let recorded = FollowUp {
                id: *follow_up,
                text: text.clone(),
                cites: cites.clone(),
                answers: *answers,
                owner: String::new(),
                due: None,
                ticket: String::new(),
                recorded: stamp.clone(),
                closed: None,
            };
            state.follow_ups.insert(*follow_up, Arc::new(recorded));
            link_all(state, (*follow_up).into(), cites);
            if let Some(claim) = answers {
                link(state, *claim, (*follow_up).into());
            }
            Ok(Touched::DOCUMENT)
        }
        Event::FollowUpAssigned { follow_up, owner, due, ticket } => {
            let assigned = get_mut(&mut state.follow_ups, follow_up)?;
            assigned.owner.clone_from(owner);
            assigned.due = *due;
            assigned.ticket.clone_from(ticket);
            Ok(Touched::DOCUMENT)
        }
        Event::FollowUpClosed { follow_up, done, why } => {
            get_mut(&mut state.follow_ups, follow_up)?.closed =
                Some((stamp.clone(), *done, why.clone()));
            Ok(Touched::DOCUMENT)
        }
        Event::AliasSet { name, alias } => {
            if alias.is_empty() {
                state.aliases.remove(name);
            } else {
                state.aliases.insert(name.clone(), alias.clone());
            }
            Ok(Touched::DOCUMENT)
        }
        Event::PostMortemPublished { version, profile, upto, why } => {
            let published = Published {
                version: *version,
                profile: *profile,
                upto: *upto,
                why: why.clone(),
                stamp: stamp.clone(),
                signed: Vec::new(),
            };
            state.published.push(Arc::new(published));
            Ok(Touched::DOCUMENT)
        }
        Event::PostMortemSigned { version } => {
            let found = state.published.iter_mut().find(|existing| existing.version == *version);
            let signed =
                found.ok_or_else(|| format!("names version {version}, which is not there"))?;
            Arc::make_mut(signed).signed.push(stamp.clone());
            Ok(Touched::DOCUMENT)
        }
        Event::TextRedacted { rewritten, bodies: blobs, why } => {
            let events = rewritten.iter().map(|event| event.seq).collect();
            state.redactions.push(Arc::new(Redaction {
                stamp: stamp.clone(),
                events,
                bodies: blobs.clone(),
                why: why.clone(),
            }));
            Ok(Touched::ALL)
        }
        _ => Ok(Touched::NOTHING),
    }
}
