//! Applies changes to optional fields, texts and overview pins.

use super::links::{link_all, unlink_all};
use super::{Touched, get_mut, merge, not_found};
use crate::id::AnyId;
use crate::model::authoring::make_room_for;
use crate::model::event::{Attribute, Cite, Event};
use crate::model::state::{AuthoredText, Stamp, State};
use crate::rules::retraction_impact;
use std::mem::replace;
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::AttributeSet { item, attribute: Attribute::EpisodeChange, value, .. } => {
            // A redaction can make a change unreadable. The next reading then records it again.
            let Some(value) = state.merge_episode_change(*item, value) else {
                return Ok(Touched::EVIDENCE);
            };
            let (item, attribute) = (*item, Attribute::Episodes);
            let merged = Event::AttributeSet { item, attribute, value, cites: Vec::new() };
            return apply(state, stamp, &merged);
        }
        Event::AttributeSet { item: None, attribute, value, cites } if attribute.is_keyed() => {
            if make_room_for(&mut state.attributes, *attribute, value) {
                let (stamp, text, cites) = (stamp.clone(), value.clone(), cites.clone());
                state.attributes.push((*attribute, Arc::new(AuthoredText { stamp, text, cites })));
            }
        }
        Event::AttributeSet {
            item: Some(AnyId::HypothesisId(id)),
            attribute: Attribute::AbsorbedBy,
            value,
            ..
        } => merge::apply(state, stamp, *id, value)?,
        Event::AttributeSet { item, attribute, value, cites } => {
            if let (true, Some(AnyId::HypothesisId(id))) = (attribute.links_finding(), item) {
                merge::override_links(state, *id, *attribute, value);
            }
            let attributes = match item {
                Some(id) if !state.has(*id) => return Err(not_found(id)),
                Some(id) => state.item_attributes.entry(*id).or_default(),
                None => &mut state.attributes,
            };
            attributes.retain(|(name, old)| match attribute {
                Attribute::DismissedLead | Attribute::RestoredLead => {
                    *name != Attribute::DismissedLead || old.text != *value
                }
                Attribute::StoredVersion => true,
                Attribute::AgentOwner | Attribute::StandIn => {
                    name != attribute || old.stamp.by != stamp.by
                }
                _ if attribute.is_about_stream_request() => {
                    !name.is_about_stream_request() || old.text != *value
                }
                _ if attribute.links_finding() => !name.links_finding() || old.text != *value,
                _ => name != attribute,
            });
            let removes = matches!(attribute, Attribute::RestoredLead | Attribute::UnlinkedFinding);
            if !value.is_empty() && !removes {
                let value = AuthoredText {
                    stamp: stamp.clone(),
                    text: value.clone(),
                    cites: cites.clone(),
                };
                attributes.push((*attribute, Arc::new(value)));
                if let (Attribute::Conclusion, Some(AnyId::HypothesisId(id))) = (attribute, item) {
                    // Rewording a conclusion keeps the time at which the cause was marked.
                    let concluded = get_mut(&mut state.hypotheses, id)?;
                    concluded.cause.get_or_insert_with(|| (stamp.clone(), *id));
                }
                if let (Attribute::Dispute, Some(AnyId::QuestionId(id))) = (attribute, item) {
                    let reopened = get_mut(&mut state.questions, id)?;
                    (reopened.closed, reopened.seen, reopened.taken) = (None, None, None);
                }
            }
            if *attribute == Attribute::CoordinatorActive {
                return Ok(Touched::HEADER);
            }
            if *attribute == Attribute::Assessment {
                return Ok(Touched::ACTIONS);
            }
            if attribute.is_internal() && item.is_some() {
                return Ok(Touched::EVIDENCE);
            }
        }
        Event::TextEdited { item, text, cites } => edit_text(state, stamp, *item, text, cites)?,
        Event::ChartPinned { pin, pinned } => {
            if !state.has(pin.evidence.into()) {
                return Err(not_found(&pin.evidence));
            }
            state.overview_pins.retain(|existing| existing != pin);
            state.overview_pins.extend(pinned.then(|| pin.clone()));
        }
        _ => return Ok(Touched::NOTHING),
    }
    // Any view can show an item's title or text in a citation.
    Ok(Touched::ALL)
}

fn edit_text(
    state: &mut State,
    stamp: &Stamp,
    item: AnyId,
    text: &str,
    cites: &[Cite],
) -> Result<(), String> {
    let (current_text, current_cites) = match item {
        AnyId::HypothesisId(id) => {
            let hypothesis = get_mut(&mut state.hypotheses, &id)?;
            (&mut hypothesis.text, &mut hypothesis.cites)
        }
        AnyId::ActionId(id) => {
            let action = get_mut(&mut state.actions, &id)?;
            (&mut action.text, &mut action.cites)
        }
        _ => return Err(format!("{item} is not a hypothesis or an action")),
    };
    let old_text = replace(current_text, text.to_owned());
    let old_cites = replace(current_cites, cites.to_vec());
    state.edits.entry(item).or_default().push((stamp.clone(), old_text));
    unlink_all(state, item, &old_cites);
    // An action also depends on its measurements, which the old text may have cited.
    let remaining = retraction_impact::cites(state, item).into_owned();
    link_all(state, item, &remaining);
    Ok(())
}
