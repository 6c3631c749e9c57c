//! The proposed actions that await a decision, and approved ones whose basis no longer holds.

use crate::features::actions::controls::render_assignee;
use crate::features::actions::summary::render_decision;
use crate::ui::cautions::{PageCautions, render_retraction_flag};
use crate::ui::chip::id_chip;
use crate::ui::icon::{Icon, icon};
use crate::ui::item::retraction::render_reaffirm_link;
use crate::ui::markdown::render_one_line;
use crate::ui::page::PageContext;
use ledger::rules::action_status::ActionStatus;
use leptos::prelude::*;
use views::action_summary::ActionSummary;

/// `actions` are newest first. The one that has waited longest is shown, and the others are counted.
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
    let mut pending = pending.filter(|_| page.header.read().closed.is_none());
    let row = render_row(pending.next()?, cautions, can_decide);
    let more = Some(pending.count()).filter(|count| *count > 0);
    let more =
        more.map(|count| view! { <a class="link push" href="?tab=actions">{count} " more"</a> });
    let title = if can_decide { "Needs your decision" } else { "Awaiting a decision" };
    let card = view! {
        <section class="decisions warning" aria-label="Decisions">
            <header class="cluster"><h3>{icon(Icon::Bell)} {title}</h3> {more}</header>
            <ul>{row}</ul>
        </section>
    };
    Some(card.into_any())
}

/// The buttons open a dialog, which adds the command and the assignee.
fn render_row(action: &ActionSummary, cautions: PageCautions, can_decide: bool) -> AnyView {
    let text = render_one_line(action.text.0.clone(), usize::MAX);
    let button = |text, approves| render_decision(action.id, text, approves);
    let is_approved = action.status == ActionStatus::Approved;
    let mut buttons = Vec::new();
    if can_decide {
        if !is_approved {
            buttons.push(button("Approve", true));
        } else if cautions.find_pending(action.id).is_some_and(|pending| pending.can_reaffirm) {
            buttons.push(render_reaffirm_link(&[action.id.into()], "button"));
        } else {
            buttons.push(button("Approve again", true));
        }
        buttons.push(button("Decline", false));
    }
    view! {
        <li>
            <div class="grow">
                {is_approved.then_some("To do: ")} <b>{text}</b> " " {id_chip(action.id)} " "
                {render_assignee(action.id)} " " {render_retraction_flag(action.id)}
            </div>
            <div class="cluster">{buttons}</div>
        </li>
    }
    .into_any()
}
