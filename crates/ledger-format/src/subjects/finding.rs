//! The stored form of the events about findings and their fixes.

use super::{Form, Kind};
use crate::attribute::{Name, Stored};
use ledger::id::AnyId;
use ledger::model::event::{Event, FindingEvent};

pub(super) const KINDS: &[Kind] = &[
    Kind::new("finding.recorded", "Recorded"),
    Kind::new("finding.completed", "Completed"),
    Kind::new("finding.amended", "Amended"),
    Kind::new("finding.mended", "Fixed"),
    Kind::new("mend.checked", "FixChecked"),
];

pub(super) fn encode(event: &FindingEvent) -> Form {
    match event {
        FindingEvent::Recorded { .. } => Form::Kind("finding.recorded"),
        FindingEvent::Completed { .. } => Form::Kind("finding.completed"),
        FindingEvent::Amended { .. } => Form::Kind("finding.amended"),
        FindingEvent::Fixed { .. } => Form::Kind("finding.mended"),
        FindingEvent::FixChecked { .. } => Form::Kind("mend.checked"),
        FindingEvent::ImpactMarked { finding, describes_impact } => {
            Stored::from_flag(Name::DescribesImpact, *describes_impact).on(*finding).into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let Some(AnyId::FindingId(finding)) = stored.item else { return None };
    (stored.name == Name::DescribesImpact)
        .then(|| FindingEvent::ImpactMarked { finding, describes_impact: stored.flag() }.into())
}
