//! The stored form of the events about hypotheses.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, HypothesisEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("hunch.noted", "HunchNoted"),
    Kind::new("hypothesis.proposed", "Proposed"),
    Kind::new("refuter.added", "RefuterAdded"),
    Kind::new("refuter.looked_for", "RefuterLookedFor"),
    Kind::new("hypothesis.related", "Related"),
    Kind::new("hypothesis.demoted", "Demoted"),
    Kind::new("cause.proposed", "CauseProposed"),
    Kind::new("evidence.rated", "EvidenceRated"),
    Kind::new("answer.expected", "AnswerExpected"),
    Kind::new("prediction.sealed", "PredictionSealed").up_to(2),
    Kind::new("prediction.scored", "PredictionScored"),
    Kind::new("contradiction.noted", "ContradictionNoted"),
    Kind::new("contradiction.explained", "ContradictionExplained"),
];

pub(super) fn encode(event: &HypothesisEvent) -> Form {
    match event {
        HypothesisEvent::HunchNoted { .. } => Form::Kind("hunch.noted"),
        HypothesisEvent::Proposed { .. } => Form::Kind("hypothesis.proposed"),
        HypothesisEvent::RefuterAdded { .. } => Form::Kind("refuter.added"),
        HypothesisEvent::RefuterLookedFor { .. } => Form::Kind("refuter.looked_for"),
        HypothesisEvent::Related { .. } => Form::Kind("hypothesis.related"),
        HypothesisEvent::Demoted { .. } => Form::Kind("hypothesis.demoted"),
        HypothesisEvent::CauseProposed { .. } => Form::Kind("cause.proposed"),
        HypothesisEvent::EvidenceRated { .. } => Form::Kind("evidence.rated"),
        HypothesisEvent::AnswerExpected { .. } => Form::Kind("answer.expected"),
        HypothesisEvent::PredictionSealed { .. } => Form::Kind("prediction.sealed"),
        HypothesisEvent::PredictionScored { .. } => Form::Kind("prediction.scored"),
        HypothesisEvent::ContradictionNoted { .. } => Form::Kind("contradiction.noted"),
        HypothesisEvent::ContradictionExplained { .. } => Form::Kind("contradiction.explained"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
