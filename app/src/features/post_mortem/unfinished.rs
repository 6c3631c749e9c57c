//! Asks for what the report still lacks: the conclusion, status, fix and impact, and the team's own sections.

use crate::features::hypotheses::conclusion::is_concluded;
use crate::live::live_view;
use crate::ui::dialog::dialog_button;
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use ledger::id::HypothesisId;
use ledger::model::event::{IncidentState, Part};
use ledger::model::publication::section_text;
use ledger::model::state::State;
use ledger::post_mortem::{IMPACT_GAP, UNRESOLVED_GAP};
use ledger::rules::{explanations, may_be_mitigated};
use leptos::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Missing {
    Conclusion(HypothesisId),
    Status,
    Resolution,
    Fix,
    Impact,
    OwnSections,
}

fn find_missing(state: &State) -> Option<Missing> {
    let is_written = section_text(state, Part::Hypotheses).is_some();
    match explanations(state).iter().find(|cause| !is_written && !is_concluded(state, cause.id)) {
        Some(cause) => Some(Missing::Conclusion(cause.id)),
        None if may_be_mitigated(state) => Some(Missing::Status),
        None if lacks_fix(state) => Some(Missing::Fix),
        None => lacks_own_sections(state).then_some(Missing::OwnSections),
    }
}

fn lacks_fix(state: &State) -> bool {
    state.incident.as_ref().is_some_and(|incident| incident.state != IncidentState::Investigating)
        && state
            .actions
            .values()
            .any(|action| action.done.is_some() && !state.is_retracted(action.id))
        && state.find_named_fixes().is_none()
}

/// Lessons can wait until the incident is resolved.
fn lacks_own_sections(state: &State) -> bool {
    state.incident.as_ref().is_some_and(|incident| incident.state == IncidentState::Resolved)
        && section_text(state, Part::WhatHappened).is_none()
}

pub(super) fn render_missing_decision(page: PageContext, gaps: Memo<Vec<String>>) -> AnyView {
    let missing = live_view(None, |live| Some(find_missing(&live.state)));
    let has_gap = move |wanted: &str| gaps.read().iter().any(|gap| gap == wanted);
    let missing = Memo::new(move |_| match missing.get() {
        None if has_gap(UNRESOLVED_GAP) && page.can_decide() => Some(Missing::Resolution),
        None | Some(Missing::OwnSections) if has_gap(IMPACT_GAP) => Some(Missing::Impact),
        other => other,
    });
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
            Missing::Resolution => (
                "The alerts have resolved. Is the incident over?",
                dialog_button("Resolve it", "link", "resolve", &[]),
            ),
            Missing::Impact if page.can_write() => (
                "Who was affected, and how?",
                dialog_button(
                    "Write the impact",
                    "link",
                    "edit-section",
                    &[("section", Part::Impact.anchor())],
                ),
            ),
            Missing::OwnSections if page.can_write() => (
                "The report does not say what your team learned.",
                dialog_button(
                    "Write your own sections",
                    "link",
                    "edit-section",
                    &[("section", Part::WhatHappened.anchor())],
                ),
            ),
            Missing::Fix if page.can_write() => (
                "Nobody has said which actions fixed it.",
                dialog_button("Name the fix", "link", "name-fixes", &[]),
            ),
            _ => return None,
        };
        Some(notice(Tone::Info, view! { {text} " " {button} }))
    };
    render.into_any()
}
