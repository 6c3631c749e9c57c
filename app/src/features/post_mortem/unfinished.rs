//! Asks for the decision that page one still lacks: the conclusion, and then the status.

use crate::features::hypotheses::conclusion::is_concluded;
use crate::live::live_view;
use crate::ui::dialog::dialog_button;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use ledger::event::Part;
use ledger::id::HypothesisId;
use ledger::post_mortem::section_text;
use ledger::rules::{explanations, may_be_mitigated};
use ledger::state::State;
use leptos::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Missing {
    Conclusion(HypothesisId),
    Status,
}

fn find_missing(state: &State) -> Option<Missing> {
    let is_written = section_text(state, Part::Hypotheses).is_some();
    match explanations(state).iter().find(|cause| !is_written && !is_concluded(state, cause.id)) {
        Some(cause) => Some(Missing::Conclusion(cause.id)),
        None => may_be_mitigated(state).then_some(Missing::Status),
    }
}

pub(super) fn render_missing_decision(page: PageContext) -> AnyView {
    let missing = live_view(None, |live| Some(find_missing(&live.state)));
    let render = move || {
        let (text, button) = match missing.get()? {
            Missing::Conclusion(id) if page.can_write() => (
                "The report does not have your conclusion yet.",
                dialog_button(
                    "Write the conclusion",
                    "link",
                    "root-cause",
                    &[("item", &id.to_string())],
                ),
            ),
            Missing::Status if page.can_decide() => (
                "An action was taken, and the report still says “Investigating”.",
                dialog_button(
                    "Mark as mitigated",
                    "link",
                    "change-status",
                    &[("state", "mitigated")],
                ),
            ),
            _ => return None,
        };
        Some(notice(Tone::Info, view! { {text} " " {button} }))
    };
    render.into_any()
}
