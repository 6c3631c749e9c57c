//! The stored form of the events about findings and their fixes.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::id::AnyId;
use ledger::model::event::{Event, FindingEvent};

stored_forms! {
    FindingEvent
    kinds {
        Recorded => "finding.recorded",
        Completed => "finding.completed",
        Amended => "finding.amended",
        Fixed => "finding.mended",
        FixChecked => "mend.checked",
    }
    attributes {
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
