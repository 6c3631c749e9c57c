//! Folds the attributes that have no typed event.

use crate::id::AnyId;
use crate::model::event::{Attribute, Event};
use crate::model::state::{AuthoredText, Stamp, State};
use crate::replay::apply::{Touched, get_mut, not_found};
use crate::subjects::{alert, hypothesis, report};
use std::sync::Arc;

pub(crate) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    for apply in [
        alert::unconverted::apply_attribute,
        report::unconverted::apply_attribute,
        hypothesis::unconverted::apply_attribute,
    ] {
        if let Some(result) = apply(state, stamp, event) {
            return result;
        }
    }
    let Event::AttributeSet { item, attribute, value, cites } = event else {
        return Ok(Touched::NOTHING);
    };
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
        Attribute::AgentOwner | Attribute::StandIn => name != attribute || old.stamp.by != stamp.by,
        _ if attribute.is_about_stream_request() => {
            !name.is_about_stream_request() || old.text != *value
        }
        _ if attribute.links_finding() => !name.links_finding() || old.text != *value,
        _ => name != attribute,
    });
    let removes = matches!(attribute, Attribute::RestoredLead | Attribute::UnlinkedFinding);
    if !value.is_empty() && !removes {
        let value =
            AuthoredText { stamp: stamp.clone(), text: value.clone(), cites: cites.clone() };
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
    Ok(Touched::ALL)
}
