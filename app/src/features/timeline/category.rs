//! Labels of entry types and milestones.

use crate::ui::appearance;
use crate::ui::field::options;
use crate::ui::icon::Icon;
use crate::ui::status::{Tone, badge, status};
use ledger::model::event::{EntryType, Milestone};
use leptos::prelude::*;
use views::timeline_items::Category;

pub(super) fn render_category(category: Category) -> AnyView {
    let (tone, symbol) = appearance::of_category(category);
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
            Milestone::Mitigated => Tone::Warning,
            Milestone::Resolved => Tone::Success,
        };
        badge(tone, Icon::Flag, milestone.label())
    };
    milestones.iter().map(render).collect_view().into_any()
}
