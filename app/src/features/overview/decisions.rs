//! The proposed actions that await a decision, and approved ones whose basis no longer holds.

use crate::features::actions::controls::render_assignee;
use crate::ui::cautions::{PageCautions, render_retraction_flag};
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::retraction::render_reaffirm_link;
use crate::ui::list::CollectView;
use crate::ui::markdown::render_one_line;
use crate::ui::page::PageContext;
use ledger::rules::action_status::ActionStatus;
use leptos::prelude::*;
use views::action_summary::ActionSummary;

const MAX_ROWS: usize = 2;
/// About two lines. Texts are never cut, so a second row is left out if both are longer than this.
const MAX_TOTAL_CHARS: usize = 260;

/// `actions` are newest first. Those that have waited longest are shown.
pub(super) fn render_decisions(
    page: PageContext,
    actions: &[ActionSummary],
    can_decide: bool,
) -> Option<AnyView> {
    let cautions = PageCautions::current();
    let pending = actions.iter().rev().filter(|action| match action.status {
        ActionStatus::Proposed => true,
        ActionStatus::Approved => cautions.find_retraction_warning(action.id.into()).is_some(),
        _ => false,
    });
    let pending: Vec<&ActionSummary> = pending.collect();
    if pending.is_empty() || page.header.read().closed.is_some() {
        return None;
    }
    let chars: usize = pending.iter().take(MAX_ROWS).map(|row| row.text.0.chars().count()).sum();
    let shown = pending.iter().take(if chars <= MAX_TOTAL_CHARS { MAX_ROWS } else { 1 });
    let rows: Vec<AnyView> = shown.map(|action| render_row(action, cautions, can_decide)).collect();
    let more = Some(pending.len() - rows.len()).filter(|count| *count > 0);
    let more = more.map(|count| view! { <a class="link" href="?tab=actions">{count} " more"</a> });
    let title = if can_decide { "Needs your decision" } else { "Awaiting a decision" };
    let card = view! {
        <section class="card decisions warning" aria-label="Decisions">
            <header><h2>{icon(Icon::Bell)} {title}</h2> {more}</header>
            <ul>{rows.into_iter().collect_view()}</ul>
        </section>
    };
    Some(card.into_any())
}

/// The buttons open a dialog, which adds the command and the assignee.
fn render_row(action: &ActionSummary, cautions: PageCautions, can_decide: bool) -> AnyView {
    let id = action.id.to_string();
    let text = render_one_line(action.text.0.clone(), usize::MAX);
    let button = |text, approve| {
        dialog_button(text, "button", "decide-action", &[("item", &id), ("approve", approve)])
    };
    let is_approved = action.status == ActionStatus::Approved;
    let mut buttons = Vec::new();
    if can_decide {
        buttons.push(button("Decline", "false"));
        if !is_approved {
            buttons.push(button("Approve", "true"));
        } else if cautions.find_pending(action.id).is_some_and(|pending| pending.can_reaffirm) {
            buttons.push(render_reaffirm_link(&[action.id.into()], "button"));
        } else {
            buttons.push(button("Approve again", "true"));
        }
    }
    view! {
        <li>
            <div class="grow">
                {is_approved.then_some("To do: ")} <b>{text}</b> " " {id_chip(action.id)} " "
                {render_assignee(action.id)} " " {render_retraction_flag(action.id)}
            </div>
            {buttons}
        </li>
    }
    .into_any()
}
