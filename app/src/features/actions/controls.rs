//! Who has an action, and the buttons with which they take it and report it done.

use crate::api::actions::RecordAction;
use crate::api::actions::forms::AssignAction;
use crate::ui::cautions::PageCautions;
use crate::ui::field::options;
use crate::ui::menu::render_command;
use crate::ui::page::PageContext;
use ledger::id::ActionId;
use leptos::prelude::*;
use server_fn::ServerFn;

/// **Take** or **Start**, and **Mark done**, if the action is approved and is the viewer's or nobody's.
///
/// One click records the viewer as the one who did it, now. The action's menu covers other cases.
pub(crate) fn render_action_controls(id: ActionId) -> AnyView {
    let page = use_context::<PageContext>();
    let cautions = PageCautions::current();
    let controls = move || {
        let page = page.filter(|page| page.can_write())?;
        let action = cautions.find_pending(id).filter(|action| action.is_approved)?;
        let me = page.me();
        if action.assignee.as_ref().is_some_and(|assignee| *assignee != me) {
            return None;
        }
        let id = id.to_string();
        let mut buttons = Vec::new();
        if !action.is_taken && !page.is_alone() {
            let fields = options(&[("action", &id), ("assignee", &me.0)]);
            let label = if action.assignee.is_some() { "Start" } else { "Take" };
            buttons.push(render_command(label.to_owned(), "button", AssignAction::url(), &fields));
        }
        let fields = options(&[("action", &id)]);
        buttons.push(render_command(
            "Mark done".to_owned(),
            "button",
            RecordAction::url(),
            &fields,
        ));
        Some(view! { <div class="cluster action-controls">{buttons}</div> }.into_any())
    };
    controls.into_any()
}

/// Nothing once the action is done or declined, and nothing for someone who is alone.
pub(crate) fn render_assignee(id: ActionId) -> AnyView {
    let page = use_context::<PageContext>();
    let cautions = PageCautions::current();
    let assignee = move || {
        if page?.is_alone() {
            return None;
        }
        let action = cautions.find_pending(id)?;
        let name = &action.name;
        let text = match (action.assignee.is_some(), action.is_approved) {
            (false, false) => return None,
            (false, true) => "Unassigned".to_owned(),
            (true, false) => format!("For {name}"),
            (true, true) if action.is_taken => format!("{name} is on it"),
            (true, true) => format!("Assigned to {name}"),
        };
        Some(view! { <span class="meta">{text}</span> }.into_any())
    };
    assignee.into_any()
}
