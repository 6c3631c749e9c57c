//! The category that decides an item's label, colour and default lane.

use super::Kind;
use ledger::id::AnyId;
use ledger::model::event::EntryType;
use ledger::model::state::State;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Category {
    Typed(EntryType),
    /// An entry without a type.
    Event,
    Retraction,
}

impl Category {
    /// The type chosen for the item, or else the one its kind implies.
    pub fn of(state: &State, id: AnyId, kind: Kind) -> Self {
        let chosen = if let AnyId::MomentId(id) = id { state.entry_type(id) } else { None };
        chosen.map_or_else(|| kind.into(), Self::Typed)
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Typed(entry_type) => entry_type.label(),
            Self::Event => "Event",
            Self::Retraction => "Retraction",
        }
    }

    /// The CSS colour of its marks.
    pub(crate) fn colour(self) -> &'static str {
        match self {
            Self::Typed(EntryType::Impact) | Self::Retraction => "var(--danger-fill)",
            Self::Typed(EntryType::Alert) => "var(--warning-fill)",
            Self::Typed(EntryType::Change) => "var(--unknown)",
            Self::Typed(EntryType::Mitigation) => "var(--accent)",
            Self::Typed(EntryType::Recovery) => "var(--success-fill)",
            Self::Typed(EntryType::Investigation) | Self::Event => "var(--neutral-fill)",
        }
    }
}

impl From<Kind> for Category {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Moment => Self::Event,
            Kind::Change => Self::Typed(EntryType::Change),
            Kind::Alert => Self::Typed(EntryType::Alert),
            Kind::Action => Self::Typed(EntryType::Mitigation),
            Kind::Retraction => Self::Retraction,
        }
    }
}
