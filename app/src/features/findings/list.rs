//! A finding with its flags and its menu.

use super::meaning::{OFFER, render_meanings};
use crate::live::live_view;
use crate::ui::absence::render_absence_status;
use crate::ui::cautions::{render_retraction_flag, render_supplier};
use crate::ui::chip::Chip;
use crate::ui::icon::Icon;
use crate::ui::item::context::{can_write, item_url};
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_inline;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use evidence::display::format_count;
use ledger::id::FindingId;
use leptos::prelude::*;
use views::chip::Chips;
use views::finding::FindingView;

/// A finding's text, flags and menu. `source` goes beneath the text, and `byline` before the flags.
pub(crate) fn render_claim(
    finding: FindingView,
    chips: Signal<Chips>,
    source: AnyView,
    byline: AnyView,
) -> AnyView {
    let id = finding.id;
    let mut actions = list_actions(&finding);
    actions.insert(0, MenuItem::link("Details and comments", item_url(id)));
    let text = checked_inline(finding.text.clone(), &[id.into()], chips);
    let (text, meta) = match finding.fallen.clone() {
        Some(retraction) => {
            let reason =
                view! { <span class="excerpt"><InlineProse text=retraction.why chips/></span> };
            (
                view! { <s>{text}</s> }.into_any(),
                (status(Tone::Danger, Icon::Undo, "Retracted"), reason).into_any(),
            )
        }
        None => (text, render_flags(&finding)),
    };
    let title = live_view(None, move |live| {
        let is_current = !live.state.is_retracted(id);
        Some(live.state.title(id).filter(|_| is_current).map(str::to_owned))
    });
    let title = move || title.get().map(|title| view! { <p><b>{title}</b></p> });
    view! {
        <div class="grow">
            {title} <p class="excerpt" class:is-own-claim=finding.is_mine>{text}</p>
            {source}
            <p class="cluster meta">{byline} {meta} <Chip id chips/></p>
        </div>
        {menu(&format!("Actions for {id}"), actions)}
    }
    .into_any()
}

fn render_flags(finding: &FindingView) -> AnyView {
    let warn = |text| status(Tone::Warning, Icon::Warn, text);
    let sources = format_count(finding.corroboration.sources, "source");
    let severity = finding.severity.map(|severity| format!(" · severity {severity}"));
    view! {
        <span>{sources} {severity}</span>
        {render_meanings(finding.id)}
        {render_supplier(finding.id)}
        {finding.marked.is_some().then(|| warn("Cites a retracted claim"))}
        {(!finding.corroboration.against.is_empty()).then(|| warn("Contradicted"))}
        {finding.absence.filter(|absence| !absence.holds()).map(render_absence_status)}
        {render_retraction_flag(finding.id)}
    }
    .into_any()
}

/// The short menu of a row that quotes an unretracted finding.
pub(crate) fn render_row_menu(id: FindingId) -> AnyView {
    let render =
        move || can_write().then(|| menu(&format!("Actions for {id}"), list_row_actions(id)));
    render.into_any()
}

pub(crate) fn list_row_actions(id: FindingId) -> Vec<MenuItem> {
    vec![
        MenuItem::item_dialog("Dispute", "dispute-finding", id),
        MenuItem::item_dialog("Retract…", "retract", id).danger(),
    ]
}

pub(super) fn list_actions(finding: &FindingView) -> Vec<MenuItem> {
    let dialog = |text, name| MenuItem::item_dialog(text, name, finding.id);
    let mut items = vec![MenuItem::copy_link(item_url(finding.id))];
    if finding.fallen.is_some() || !can_write() {
        return items;
    }
    items.extend([
        dialog(OFFER, "add-meaning"),
        dialog("Amend", "amend"),
        dialog("Set a short title", "rename"),
        dialog("Add reasoning", "add-reasoning"),
    ]);
    items.extend(match &finding.mended {
        None => Some(dialog("Link a code or config fix", "record-fix")),
        Some(fix) => fix.checked.is_none().then(|| dialog("Verify the fix", "verify-fix")),
    });
    let needs_review = finding.marked.is_some() || finding.one_pair_of_eyes && !finding.is_mine;
    items.extend(needs_review.then(|| dialog("Confirm it still holds", "reaffirm")));
    items.extend((!finding.is_mine).then(|| dialog("Dispute", "dispute-finding")));
    items.extend([
        dialog("Flag a contradiction", "new-contradiction"),
        dialog("Retract…", "retract").danger(),
    ]);
    items
}
