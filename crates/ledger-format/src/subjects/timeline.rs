//! The stored form of the events about timeline entries and milestones.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use ledger::id::AnyId;
use ledger::model::event::{Event, TimelineEvent};
use ledger::rules::resolution::{are_in_order, encode_period, parse_period};

stored_forms! {
    TimelineEvent
    kinds {
        Added => "moment.added",
        Corrected => "moment.corrected",
        MilestoneNamed => "milestone.named",
    }
    attributes {
        TimelineEvent::TypeSet { moment, entry_type } => {
            Stored::from_optional_json(Name::EntryType, entry_type.as_ref()).on(*moment).into()
        }
        TimelineEvent::AgentRecoveryAnnounced { moment } => {
            Stored::from_flag(Name::AgentRecovery, true).on(*moment).into()
        }
        TimelineEvent::Merged { moment, original } => {
            Stored::from_optional_text(Name::MergedInto, *original).on(*moment).into()
        }
        TimelineEvent::FurtherOnsetMarked { moment, is_marked } => {
            Stored::from_flag(Name::FurtherOnset, *is_marked).on(*moment).into()
        }
        TimelineEvent::PeriodsChosen { periods } => {
            Stored::from_words(Name::ImpactPeriods, periods.iter().copied().map(encode_period))
                .into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match (stored.name, stored.item) {
        (Name::EntryType, Some(AnyId::MomentId(moment))) => {
            TimelineEvent::TypeSet { moment, entry_type: stored.json() }
        }
        (Name::AgentRecovery, Some(AnyId::MomentId(moment))) if stored.flag() => {
            TimelineEvent::AgentRecoveryAnnounced { moment }
        }
        (Name::MergedInto, Some(AnyId::MomentId(moment))) => {
            TimelineEvent::Merged { moment, original: stored.parse() }
        }
        (Name::FurtherOnset, Some(AnyId::MomentId(moment))) => {
            TimelineEvent::FurtherOnsetMarked { moment, is_marked: stored.flag() }
        }
        (Name::ImpactPeriods, None) => TimelineEvent::PeriodsChosen {
            periods: stored
                .read_with(|text| {
                    let periods = text.split_whitespace().map(parse_period);
                    periods.collect::<Option<Vec<_>>>().filter(|periods| are_in_order(periods))
                })
                .unwrap_or_default(),
        },
        _ => return None,
    };
    Some(event.into())
}
