//! The stored form of the events about query runs and other evidence.

use super::{Form, Kind};
use crate::attribute::Stored;
use ledger::model::event::{Event, EvidenceEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("query.asked", "QueryAsked").up_to(2),
    Kind::new("query.answered", "QueryAnswered"),
    Kind::new("query.ended", "QueryEnded"),
    Kind::new("query.not_sent", "QueryNotSent").up_to(2),
    Kind::new("evidence.added", "Added"),
    Kind::new("absence.excused", "AbsenceExcused"),
    Kind::new("watch.pinned", "WatchPinned"),
    Kind::new("watch.read", "WatchRead"),
    Kind::new("watch.ended", "WatchEnded"),
    Kind::new("query.linked", "QueryLinked"),
    Kind::new("result.diagnosed", "ResultDiagnosed").up_to(2),
    Kind::new("chart.pinned", "ChartPinned"),
    Kind::new("trap.raised", "TrapRaised"),
    Kind::new("trap.saved", "TrapSaved"),
    Kind::new("trap.shared", "TrapShared"),
    Kind::new("trap.muted", "TrapMuted"),
];

pub(super) fn encode(event: &EvidenceEvent) -> Form {
    match event {
        EvidenceEvent::QueryAsked { .. } => Form::Kind("query.asked"),
        EvidenceEvent::QueryAnswered { .. } => Form::Kind("query.answered"),
        EvidenceEvent::QueryEnded { .. } => Form::Kind("query.ended"),
        EvidenceEvent::QueryNotSent { .. } => Form::Kind("query.not_sent"),
        EvidenceEvent::Added { .. } => Form::Kind("evidence.added"),
        EvidenceEvent::AbsenceExcused { .. } => Form::Kind("absence.excused"),
        EvidenceEvent::WatchPinned { .. } => Form::Kind("watch.pinned"),
        EvidenceEvent::WatchRead { .. } => Form::Kind("watch.read"),
        EvidenceEvent::WatchEnded { .. } => Form::Kind("watch.ended"),
        EvidenceEvent::QueryLinked { .. } => Form::Kind("query.linked"),
        EvidenceEvent::ResultDiagnosed(..) => Form::Kind("result.diagnosed"),
        EvidenceEvent::ChartPinned { .. } => Form::Kind("chart.pinned"),
        EvidenceEvent::TrapRaised(..) => Form::Kind("trap.raised"),
        EvidenceEvent::TrapSaved(..) => Form::Kind("trap.saved"),
        EvidenceEvent::TrapShared { .. } => Form::Kind("trap.shared"),
        EvidenceEvent::TrapMuted { .. } => Form::Kind("trap.muted"),
    }
}

pub(super) fn decode(_stored: &Stored) -> Option<Event> {
    None
}
