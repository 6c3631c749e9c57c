//! The stored form of the events about query runs and other evidence.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::redacted::REDACTED;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
struct Original {
    evidence: EvidenceId,
}

#[derive(Serialize, Deserialize)]
struct FileView {
    name: String,
}

stored_forms! {
    EvidenceEvent
    kinds {
        QueryAsked => "query.asked" up to 2,
        QueryAnswered => "query.answered",
        QueryEnded => "query.ended",
        QueryNotSent => "query.not_sent" up to 2,
        Added => "evidence.added",
        AbsenceExcused => "absence.excused",
        WatchPinned => "watch.pinned",
        WatchRead => "watch.read",
        WatchEnded => "watch.ended",
        QueryLinked => "query.linked",
        ResultDiagnosed => "result.diagnosed" up to 2,
        ChartPinned => "chart.pinned",
        TrapRaised => "trap.raised",
        TrapSaved => "trap.saved",
        TrapShared => "trap.shared",
        TrapMuted => "trap.muted",
    }
    attributes {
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
