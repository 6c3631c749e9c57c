//! Released paths of the `timeline` module. Forms are now buttons that open a dialog.

use crate::features::timeline::dialogs::kind_choice;
use crate::features::timeline::item::render_menu;
use crate::features::timeline::rail::render_milestone_times;
use crate::features::timeline::rows::render_entries;
use crate::ui::chip::Chip;
use crate::ui::dialog::{dialog_button, dialog_url};
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::reactive::Show;
use ledger::id::{EvidenceId, Slug};
use ledger::model::event::TimelineEntryKind;
use ledger::rules::MilestoneTime;
use ledger::view::chip::Chips;
use ledger::view::timeline::{TimelinePage, TimelineParams};
use ledger::view::timeline_entry::TimelineEntryView;
use leptos::prelude::*;

pub mod pages {
    pub mod timeline {
        pub use crate::features::timeline::page::{TimelinePageView, TimelinePageViewProps};
    }
}

pub mod panels {
    pub mod moments {
        pub use crate::compat::timeline::{
            Add, AddOver, AddOverProps, AddProps, Moments, MomentsProps, kind_field,
        };
        pub use crate::features::timeline::dialogs::kind_choice;
    }
    pub mod moment_forms {
        pub use crate::compat::timeline::{Correct, CorrectProps, NameIt, NameItProps, turns_view};
        pub use crate::features::timeline::dialogs::precision_field as known_to;
        pub use crate::features::timeline::item::render_versions as earlier_view;
    }
    pub mod moment_lines {
        pub use crate::compat::timeline::{Lines, LinesProps};
    }
    pub mod timeline_rows {
        pub use crate::compat::timeline::rows;
        pub use crate::features::timeline::rows::{PinForms, PinFormsProps};
        pub use crate::features::timeline::zoom::MIN_WINDOW_SECS as CLOSEST_SECS;
    }
    pub mod timeline_side {
        pub use crate::features::timeline::gaps::{Gaps, GapsProps};
        pub use crate::features::timeline::rail::{Feeds, FeedsProps};
    }
    pub mod take_over {
        pub use crate::compat::timeline::{TakeOverForm, TakeOverFormProps};
    }
    pub mod then {
        pub use crate::features::timeline::under_chart::{WhatHappened, WhatHappenedProps};
    }
}

#[component]
pub fn Moments(
    page: PageContext,
    moments: Memo<Vec<TimelineEntryView>>,
    chips: Signal<Chips>,
    writes: Memo<bool>,
) -> impl IntoView {
    let render = move |TimelineEntryView { id, occurred, text, .. }| {
        view! { <li class="row"><Chip id chips/> {occurred.short()} <InlineProse text chips/></li> }
    };
    view! {
        <ul>{move || moments.get().into_iter().map(render).collect_view()}</ul>
        <Show when=move || writes.get()><Add page/></Show>
    }
}

#[component]
pub fn Add(page: PageContext) -> impl IntoView {
    move || page.can_write().then(|| dialog_button("Add entry", "button", "new-entry", &[]))
}

#[component]
pub fn Lines(page: PageContext) -> impl IntoView {
    move || page.can_write().then(|| dialog_button("Paste entries", "button", "paste-entries", &[]))
}

#[component]
pub fn AddOver(page: PageContext, cited: Option<String>) -> impl IntoView {
    let url = dialog_url("new-entry", &[("evidence", &cited.unwrap_or_default())]);
    view! { <a hidden href=url data-key=move || page.can_write().then_some("t")></a> }
}

#[component]
pub fn Correct(moment: TimelineEntryView) -> impl IntoView {
    dialog_button("Edit", "button", "edit-entry", &[("item", &moment.id.to_string())])
}

#[component]
pub fn NameIt(moment: TimelineEntryView) -> impl IntoView {
    render_menu(&moment)
}

#[component]
pub fn TakeOverForm(evidence: EvidenceId) -> impl IntoView {
    dialog_button("Add to timeline", "button", "import-entries", &[("item", &evidence.to_string())])
}

pub fn kind_field() -> impl IntoView {
    kind_choice(TimelineEntryKind::default())
}

pub fn turns_view(turns: &[MilestoneTime], _chips: Signal<Chips>) -> AnyView {
    render_milestone_times(turns, false)
}

pub fn rows(
    page: &TimelinePage,
    (_, params): (&Slug, TimelineParams),
    chips: Signal<Chips>,
    writes: bool,
) -> AnyView {
    let entries: Vec<_> = page.rows.iter().cloned().map(Into::into).collect();
    render_entries(&entries, params.axis, chips, writes)
}
