//! Action rows and their menus.

use super::controls::{render_action_controls, render_assignee};
use crate::ui::appearance;
use crate::ui::cautions::{PageCautions, render_retraction_flag};
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::markdown::render_one_line;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::status::{self, empty_state};
use crate::ui::time::short_time;
use ledger::id::ActionId;
use ledger::rules::action_status::{ActionStatus, OutcomeCaveat};
use leptos::prelude::*;
use views::action_summary::ActionSummary;

#[component]
pub(crate) fn ActionSummaries(rows: Vec<ActionSummary>) -> impl IntoView {
    if rows.is_empty() {
        return empty_state(
            Icon::Shield,
            "No actions yet",
            "Add rollbacks, restarts and other changes.",
            None,
        );
    }
    let page = use_context::<PageContext>();
    let render_row = move |row: ActionSummary| {
        let text = render_one_line(row.text.0.clone(), usize::MAX);
        let id = row.id;
        let outcome = render_outcome(&row);
        let by = if row.status.is_done() { row.by.clone() } else { format!("Added by {}", row.by) };
        let at = row.at;
        let is_proposed = row.status == ActionStatus::Proposed;
        let decision = move || {
            page.filter(|page| is_proposed && page.can_decide())?;
            let buttons =
                [render_decision(id, "Approve", true), render_decision(id, "Decline", false)];
            Some(view! { <div class="cluster">{buttons}</div> })
        };
        let menu = move || {
            page.filter(|page| page.can_write()).map(|page| render_menu(&row, page.can_decide()))
        };
        view! {
            <li class="row multiline">
                {id_chip(id)}
                <div class="grow">
                    <p>{text}</p>
                    {render_retraction_flag(id)}
                    <p class="cluster meta">
                        {outcome} {render_assignee(id)} <span>{by} " · " {short_time(at)}</span>
                    </p>
                    {render_action_controls(id)} {decision}
                </div>
                {menu}
            </li>
        }
    };
    view! { <ul>{rows.into_iter().map(render_row).collect_view()}</ul> }.into_any()
}

#[component]
pub(crate) fn ActionButtons() -> impl IntoView {
    dialog_button("Add action", "button", "new-action", &[])
}

/// Opens the dialog in which the coordinator decides, with that choice made.
pub(crate) fn render_decision(id: ActionId, text: &'static str, approves: bool) -> AnyView {
    let (id, approves) = (id.to_string(), approves.to_string());
    dialog_button(text, "button", "decide-action", &[("item", &id), ("approve", &approves)])
}

fn render_badge(status: ActionStatus, text: &str) -> AnyView {
    let (tone, symbol) = appearance::of_action(status);
    status::status(tone, symbol, text)
}

pub(super) fn render_outcome(action: &ActionSummary) -> AnyView {
    let (id, status, caveat, cautions) =
        (action.id, action.status, action.caveat, PageCautions::current());
    let outcome = move || {
        let (badge, notes) = match cautions.find_outcome(id) {
            Some(found) => {
                let look = if found.is_still_failing { ActionStatus::Mixed } else { status };
                (render_badge(look, &found.label), found.notes)
            }
            None => {
                let notes = caveat.map_or("", OutcomeCaveat::label).to_owned();
                (render_badge(status, status.name_plainly()), notes)
            }
        };
        view! { {badge} {(!notes.is_empty()).then(|| format!(" ({notes})"))} }.into_any()
    };
    view! { <span class="meta">{outcome}</span> }.into_any()
}

/// The label and dialog of each step that moves the action forward.
pub(super) fn next_steps(
    action: &ActionSummary,
    can_decide: bool,
) -> Vec<(&'static str, &'static str)> {
    let is_done = action.status.is_done();
    let is_unmeasured =
        matches!(action.status, ActionStatus::NotMeasured | ActionStatus::Inconclusive)
            || action.caveat == Some(OutcomeCaveat::Reported);
    let has_team = use_context::<PageContext>().is_some_and(|page| !page.is_alone());
    let is_assignable = has_team && !is_done && action.status != ActionStatus::Declined;
    let steps = [
        (can_decide && !is_done, ("Approve or decline", "decide-action")),
        (is_assignable, ("Assign", "assign-action")),
        (!is_done, ("Mark done, with details", "log-action")),
        (
            !is_done,
            (if action.has_metric { "Change metric" } else { "Choose metric" }, "measure-action"),
        ),
        (is_unmeasured, ("Measure effect", "measure-action")),
        (is_unmeasured, ("Report outcome", "action-outcome")),
    ];
    steps.into_iter().filter_map(|(applies, step)| applies.then_some(step)).collect()
}

pub(super) fn render_menu(action: &ActionSummary, can_decide: bool) -> AnyView {
    let mut steps = next_steps(action, can_decide);
    if steps.is_empty() {
        steps.push(("Measure again", "measure-action"));
    }
    steps.push(("Edit", "edit-action"));
    steps.extend(action.status.is_done().then_some(("Correct the time", "action-time")));
    let items =
        steps.into_iter().map(|(text, dialog)| MenuItem::item_dialog(text, dialog, action.id));
    menu(&format!("Actions for {}", action.id), items.collect())
}
