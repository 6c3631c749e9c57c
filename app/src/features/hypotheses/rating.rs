//! The rating scale of the evidence matrix.

use crate::ui::icon::Icon;
use crate::ui::status::{Tone, status};
use ledger::model::event::Rating;
use leptos::prelude::*;

/// Each rating with its form value. The index is its keyboard shortcut.
pub(super) const SCALE: [(Rating, &str); 6] = [
    (Rating::NotApplicable, "not_applicable"),
    (Rating::VeryInconsistent, "very_inconsistent"),
    (Rating::Inconsistent, "inconsistent"),
    (Rating::Neutral, "neutral"),
    (Rating::Consistent, "consistent"),
    (Rating::VeryConsistent, "very_consistent"),
];

pub(super) fn label(rating: Rating) -> &'static str {
    match rating {
        Rating::NotApplicable => "Not applicable",
        Rating::VeryInconsistent => "Very inconsistent",
        Rating::Inconsistent => "Inconsistent",
        Rating::Neutral => "Neutral",
        Rating::Consistent => "Consistent",
        Rating::VeryConsistent => "Very consistent",
    }
}

pub(super) fn render(rating: Rating) -> AnyView {
    let (tone, symbol) = match rating {
        Rating::NotApplicable => (Tone::Neutral, Icon::None),
        Rating::VeryInconsistent | Rating::Inconsistent => (Tone::Danger, Icon::Close),
        Rating::Neutral => (Tone::Neutral, Icon::Equal),
        Rating::Consistent | Rating::VeryConsistent => (Tone::Success, Icon::Check),
    };
    status(tone, symbol, label(rating))
}
