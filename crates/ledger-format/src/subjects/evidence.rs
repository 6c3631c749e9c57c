//! The stored form of the events about query runs and other evidence.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::redacted::REDACTED;
use serde::{Deserialize, Serialize};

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

#[derive(Serialize, Deserialize)]
struct Original {
    evidence: EvidenceId,
}

#[derive(Serialize, Deserialize)]
struct FileView {
    name: String,
}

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
        EvidenceEvent::FileKindSet { evidence, kind } => {
            Stored::from_text(Name::FileKind, kind).on(*evidence).into()
        }
        EvidenceEvent::CaptureTimeSet { evidence, taken_at } => {
            Stored::from_optional_text(Name::CaptureTime, taken_at.map(Micros::rfc3339))
                .on(*evidence)
                .into()
        }
        EvidenceEvent::TimeZoneSet { evidence, zone } => {
            Stored::from_text(Name::TimeZone, zone).on(*evidence).into()
        }
        EvidenceEvent::UnitSet { evidence, unit } => {
            Stored::from_text(Name::Unit, unit).on(*evidence).into()
        }
        EvidenceEvent::AnalysisNamed { item, request } => {
            Stored::from_optional_json(Name::AnalysisRequest, request.as_ref()).on(*item).into()
        }
        EvidenceEvent::ProofChosen { owner, view } => {
            Stored::from_optional_json(Name::ProofView, view.as_ref()).on(*owner).into()
        }
        EvidenceEvent::QueuedByAnalysis { evidence, run } => {
            Stored::from_optional_json(Name::AnalysisRun, run.as_ref()).on(*evidence).into()
        }
        EvidenceEvent::QueuedByCheck { evidence, check } => {
            Stored::from_optional_json(Name::PlaybookCheck, check.as_ref()).on(*evidence).into()
        }
        EvidenceEvent::QueryAdapted { evidence, original } => {
            let original = original.map(|evidence| Original { evidence });
            Stored::from_optional_json(Name::Original, original.as_ref()).on(*evidence).into()
        }
        EvidenceEvent::MetricDescribed { evidence, description } => {
            Stored::from_optional_json(Name::MetricDescription, description.as_ref())
                .on(*evidence)
                .into()
        }
        EvidenceEvent::MarkedSimulated { evidence, is_simulated } => {
            Stored::from_flag(Name::Simulated, *is_simulated).on(*evidence).into()
        }
        EvidenceEvent::FileViewAssigned { evidence, view } => {
            let view = view.clone().map(|name| FileView { name });
            Stored::from_optional_json(Name::FileView, view.as_ref()).on(*evidence).into()
        }
        EvidenceEvent::SupplyRecorded { evidence, supply } => {
            Stored::from_optional_json(Name::Supply, supply.as_ref()).on(*evidence).into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match (stored.name, stored.item?) {
        (Name::AnalysisRequest, item @ (AnyId::QuestionId(_) | AnyId::FindingId(_))) => {
            EvidenceEvent::AnalysisNamed { item, request: stored.json() }
        }
        (Name::ProofView, owner @ (AnyId::FindingId(_) | AnyId::EvidenceId(_))) => {
            EvidenceEvent::ProofChosen { owner, view: stored.json() }
        }
        (_, AnyId::EvidenceId(evidence)) => decode_detail(stored, evidence)?,
        _ => return None,
    };
    Some(event.into())
}

fn decode_detail(stored: &Stored, evidence: EvidenceId) -> Option<EvidenceEvent> {
    // A redacted name is kept, although it names nothing.
    let check_name = |name: String| {
        if name.contains(REDACTED) {
            stored.report_damage();
        }
        name
    };
    Some(match stored.name {
        Name::FileKind => EvidenceEvent::FileKindSet { evidence, kind: check_name(stored.text()) },
        Name::CaptureTime => {
            // Every release stored an absolute time.
            let taken_at = stored.read_with(|text| parse_timestamp(text, Micros(0)).ok());
            EvidenceEvent::CaptureTimeSet { evidence, taken_at }
        }
        Name::TimeZone => EvidenceEvent::TimeZoneSet { evidence, zone: stored.text() },
        Name::Unit => EvidenceEvent::UnitSet { evidence, unit: check_name(stored.text()) },
        Name::AnalysisRun => EvidenceEvent::QueuedByAnalysis { evidence, run: stored.json() },
        Name::PlaybookCheck => EvidenceEvent::QueuedByCheck { evidence, check: stored.json() },
        Name::Original => {
            let original = stored.json().map(|original: Original| original.evidence);
            EvidenceEvent::QueryAdapted { evidence, original }
        }
        Name::MetricDescription => {
            EvidenceEvent::MetricDescribed { evidence, description: stored.json() }
        }
        Name::Simulated => EvidenceEvent::MarkedSimulated { evidence, is_simulated: stored.flag() },
        Name::FileView => {
            let view = stored.json().map(|view: FileView| check_name(view.name));
            EvidenceEvent::FileViewAssigned { evidence, view }
        }
        Name::Supply => EvidenceEvent::SupplyRecorded { evidence, supply: stored.json() },
        _ => return None,
    })
}
