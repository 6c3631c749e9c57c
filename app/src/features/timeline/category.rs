//! Labels of entry types and milestones.

use crate::ui::field::options;
use crate::ui::icon::Icon;
use crate::ui::status::{Tone, badge, status};
use ledger::event::{EntryType, Milestone};
use ledger::timeline::Category;
use leptos::prelude::*;

pub(crate) fn appearance(category: Category) -> (Tone, Icon) {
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

pub(super) fn render_category(category: Category) -> AnyView {
    let (tone, symbol) = appearance(category);
    status(tone, symbol, category.label())
}

pub(super) fn type_choices() -> Vec<(String, String)> {
    let types = EntryType::ALL.map(|entry_type| (entry_type.as_str(), entry_type.label()));
    [options(&[("", Category::Event.label())]), options(&types)].concat()
}

pub(super) fn render_milestones(milestones: &[Milestone]) -> AnyView {
    let render = |milestone: &Milestone| {
        let tone = match milestone {
            Milestone::Onset => Tone::Danger,
            Milestone::Detected | Milestone::Responding => Tone::Info,
            Milestone::Mitigated | Milestone::Resolved => Tone::Success,
        };
        badge(tone, Icon::Flag, milestone.label())
    };
    milestones.iter().map(render).collect_view().into_any()
}
