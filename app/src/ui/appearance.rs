//! The tone and icon of each status, which components and markup share.

use super::icon::Icon;
use super::status::Tone;
use ledger::model::event::EntryType;
use ledger::rules::action_status::ActionStatus;
use ledger::timeline::Category;
use ledger::view::hypothesis_board::HypothesisStatus;

pub(crate) fn of_hypothesis(value: HypothesisStatus) -> (Tone, Icon) {
    match value {
        HypothesisStatus::RootCause | HypothesisStatus::Leading => (Tone::Info, Icon::Target),
        HypothesisStatus::Active => (Tone::Success, Icon::Dot),
        HypothesisStatus::Contradicted => (Tone::Danger, Icon::Warn),
        HypothesisStatus::Inconclusive => (Tone::Warning, Icon::Ask),
        HypothesisStatus::Untested => (Tone::Unknown, Icon::Ask),
        HypothesisStatus::TriggerOnly => (Tone::Warning, Icon::Bolt),
        HypothesisStatus::RuledOut => (Tone::Neutral, Icon::No),
        HypothesisStatus::Retracted => (Tone::Danger, Icon::Undo),
        HypothesisStatus::Hunch => (Tone::Neutral, Icon::Ring),
    }
}

pub(crate) fn of_action(status: ActionStatus) -> (Tone, Icon) {
    match status {
        ActionStatus::Proposed => (Tone::Warning, Icon::Clock),
        ActionStatus::Approved => (Tone::Info, Icon::Check),
        ActionStatus::Declined => (Tone::Neutral, Icon::No),
        ActionStatus::NotMeasured | ActionStatus::Inconclusive => (Tone::Unknown, Icon::Ask),
        ActionStatus::Improved => (Tone::Success, Icon::Ok),
        ActionStatus::NoEffect => (Tone::Neutral, Icon::Equal),
        ActionStatus::Worse => (Tone::Danger, Icon::Stop),
        ActionStatus::Mixed => (Tone::Warning, Icon::Warn),
    }
}

pub(crate) fn of_category(category: Category) -> (Tone, Icon) {
    match category {
        Category::Typed(EntryType::Impact) => (Tone::Danger, Icon::Warn),
        Category::Typed(EntryType::Change) => (Tone::Unknown, Icon::Change),
        Category::Typed(EntryType::Alert) => (Tone::Warning, Icon::Bell),
        Category::Typed(EntryType::Investigation) => (Tone::Neutral, Icon::Search),
        Category::Typed(EntryType::Mitigation) => (Tone::Info, Icon::Shield),
        Category::Typed(EntryType::Recovery) => (Tone::Success, Icon::Ok),
        Category::Event => (Tone::Neutral, Icon::Dot),
        Category::Retraction => (Tone::Neutral, Icon::Undo),
    }
}
