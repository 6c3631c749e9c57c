//! The stored form of the events about actions on the affected system.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{ActionEvent, Event};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("action.proposed", "Proposed"),
    Kind::new("action.expects", "EffectExpected").up_to(2),
    Kind::new("action.decided", "Decided"),
    Kind::new("action.done", "Done"),
    Kind::new("action.corrected", "Corrected"),
    Kind::new("action.confirmed", "Confirmed"),
    Kind::new("effect.measured", "EffectMeasured"),
    Kind::new("action.metric_chosen", "MetricChosen").up_to(2),
];

pub(super) fn encode(event: &ActionEvent) -> Form {
    match event {
        ActionEvent::Proposed { .. } => Form::Kind("action.proposed"),
        ActionEvent::EffectExpected { .. } => Form::Kind("action.expects"),
        ActionEvent::Decided { .. } => Form::Kind("action.decided"),
        ActionEvent::Done { .. } => Form::Kind("action.done"),
        ActionEvent::Corrected { .. } => Form::Kind("action.corrected"),
        ActionEvent::Confirmed { .. } => Form::Kind("action.confirmed"),
        ActionEvent::EffectMeasured { .. } => Form::Kind("effect.measured"),
        ActionEvent::MetricChosen { .. } => Form::Kind("action.metric_chosen"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
