//! The tone and icon of each status, which components and markup share.

use super::icon::Icon;
use super::status::Tone;
use ledger::model::event::EntryType;
use ledger::rules::action_status::ActionStatus;
use report::model::{TagTone, tones};
use views::hypothesis_board::HypothesisStatus;
use views::hypothesis_standing::Standing;
use views::timeline_items::Category;

impl From<TagTone> for Tone {
    fn from(tone: TagTone) -> Self {
        match tone {
            TagTone::Good => Self::Success,
            TagTone::Doubtful => Self::Warning,
            TagTone::Bad => Self::Danger,
            _ => Self::Neutral,
        }
    }
}

pub(crate) fn of_hypothesis(value: HypothesisStatus) -> (Tone, Icon) {
    match value {
        HypothesisStatus::RootCause | HypothesisStatus::Leading => (Tone::Info, Icon::Target),
        HypothesisStatus::Active => (Tone::Success, Icon::Dot),
        HypothesisStatus::Contradicted => (Tone::Danger, Icon::Warn),
        HypothesisStatus::Inconclusive => (Tone::Warning, Icon::Ask),
        HypothesisStatus::Untested | HypothesisStatus::Hunch => (Tone::Unknown, Icon::Ask),
        HypothesisStatus::TriggerOnly => (Tone::Neutral, Icon::Bolt),
        HypothesisStatus::RuledOut => (Tone::Neutral, Icon::No),
        HypothesisStatus::Retracted => (Tone::Danger, Icon::Undo),
    }
}

pub(crate) fn of_standing(standing: Standing) -> (Tone, Icon) {
    match standing {
        Standing::Open => (Tone::Neutral, Icon::Ring),
        Standing::RootCause => (Tone::Info, Icon::Target),
        Standing::RuledOut => (Tone::Neutral, Icon::No),
    }
}

pub(crate) fn of_action(status: ActionStatus) -> (Tone, Icon) {
    let symbol = match status {
        ActionStatus::Proposed => Icon::Clock,
        ActionStatus::Approved => Icon::Check,
        ActionStatus::Declined => Icon::No,
        ActionStatus::NotMeasured | ActionStatus::Inconclusive => Icon::Ask,
        ActionStatus::Improved => Icon::Ok,
        ActionStatus::NoEffect => Icon::Equal,
        ActionStatus::Worse => Icon::Stop,
        ActionStatus::Mixed => Icon::Warn,
    };
    (tones::of_action(status).into(), symbol)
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
