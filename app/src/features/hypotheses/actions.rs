//! What a person can do with a hypothesis. Only what the ledger accepts for it is offered.

use super::merging;
use crate::api::hypotheses::AnnotateItem;
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use ledger::rules::CausalRole;
use ledger::text::one_line;
use leptos::prelude::*;
use server_fn::ServerFn;
use views::hypothesis_board::{HypothesisCard, HypothesisStatus};
use views::hypothesis_review::HypothesisReview;

/// About two lines of a menu item.
const MAX_MENU_CHARS: usize = 40;

/// A control that opens a dialog about a hypothesis.
#[derive(Clone, Copy)]
pub(super) struct Control {
    label: &'static str,
    dialog: &'static str,
}

impl Control {
    pub(super) const MARK: Self = Self { label: "Mark as root cause", dialog: "root-cause" };
    pub(super) const RULE_OUT: Self = Self { label: "Rule out", dialog: "rule-out" };
    pub(super) const FIRST_TEST: Self =
        Self { label: "What would prove it wrong?", dialog: "add-test" };
    pub(super) const REOPEN: Self = Self { label: "Reopen", dialog: "reopen" };
    pub(super) const WRITE_STEPS: Self = Self { label: "Write steps", dialog: "steps" };
    const ADD_TEST: Self = Self { label: "Add a test", dialog: "add-test" };
    const ADD_ACTION: Self = Self { label: "Add action", dialog: "new-action" };
    const EDIT_CONCLUSION: Self = Self { label: "Edit the conclusion", dialog: "root-cause" };

    pub(super) fn render(self, card: &HypothesisCard, class: &str) -> AnyView {
        dialog_button(self.label, class, self.dialog, &[("item", &card.row.id.to_string())])
    }
}

/// The likely next steps.
fn list_decisions(status: HypothesisStatus) -> &'static [Control] {
    match status {
        HypothesisStatus::Hunch => &[Control::ADD_TEST, Control::RULE_OUT],
        HypothesisStatus::RootCause => {
            &[Control::ADD_ACTION, Control::EDIT_CONCLUSION, Control::RULE_OUT]
        }
        HypothesisStatus::RuledOut => &[Control::REOPEN],
        _ if status.is_eliminated() => &[],
        _ => &[Control::MARK, Control::RULE_OUT],
    }
}

pub(super) fn render_buttons(card: &HypothesisCard) -> AnyView {
    let buttons = list_decisions(card.status).iter().map(|control| control.render(card, "button"));
    view! { <div class="cluster">{buttons.collect_view()}</div> }.into_any()
}

pub(super) fn render_menu(card: &HypothesisCard, review: &HypothesisReview) -> AnyView {
    let (id, role) = (card.row.id, review.role);
    if card.status == HypothesisStatus::Retracted {
        return ().into_any();
    }
    let is_hunch = card.status == HypothesisStatus::Hunch;
    let item = |text: &str, dialog: &str| MenuItem::item_dialog(text, dialog, id);
    let offer = |control: &Control| item(control.label, control.dialog);
    let mut items = vec![item("Edit", "edit-hypothesis")];
    if let Some(page) = use_context::<PageContext>().filter(|_| !is_hunch) {
        items.push(MenuItem::link("Show the steps", page.path(&format!("steps/{id}"))));
    }
    items.extend(list_decisions(card.status).iter().map(offer));
    items.extend(merging::list_menu_items(id, &review.absorbed));
    if let Some(role) = role {
        let attribute = match role {
            CausalRole::ContributingFactor => "contributing_factor",
            _ => "superseded_by",
        };
        let (text, id) = (format!("Clear “{}”", role.label()), id.to_string());
        let fields = [("item", id.as_str()), ("attribute", attribute)];
        items.push(MenuItem::command(&text, AnnotateItem::url(), &fields));
    } else if card.status < HypothesisStatus::TriggerOnly {
        items.push(item("Mark as contributing factor", "contributing-factor"));
        items.push(item("Supersede", "supersede"));
    }
    if !is_hunch {
        items.extend(card.row.demoted.is_none().then(|| item("Mark as trigger only", "demote")));
        items.extend([
            offer(&Control::ADD_TEST),
            item("Test an expected result", "new-prediction"),
            item("Link to another hypothesis", "relate"),
        ]);
    }
    for finding in &review.findings {
        let (id, value) = (id.to_string(), finding.id.to_string());
        let fields =
            [("item", id.as_str()), ("attribute", "unlinked_finding"), ("value", value.as_str())];
        let text = format!("Unlink “{}” {value}", one_line(&finding.text.0, MAX_MENU_CHARS));
        items.push(MenuItem::command(&text, AnnotateItem::url(), &fields));
    }
    items.push(item("Retract…", "retract").danger());
    menu(&format!("Actions for {id}"), items)
}
