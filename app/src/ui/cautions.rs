//! Says who supplied evidence, which items are disputed or have lost their basis, and who has each
//! action. The frame provides these facts, so that no page can leave them out.

use super::absence::render_absence_status;
use super::icon::Icon;
use super::status::{Tone, label};
use ledger::id::{ActionId, AnyId, EvidenceId};
use leptos::prelude::*;
use views::cautions::{Cautions, DetailedOutcome};
use views::work::PendingAction;

/// Who supplied an item.
#[derive(PartialEq)]
pub(crate) struct SupplyMark {
    pub(crate) description: String,
    is_by_agent: bool,
}

impl SupplyMark {
    pub(crate) fn icon(&self) -> Icon {
        if self.is_by_agent { Icon::Agent } else { Icon::Person }
    }

    fn render(&self) -> AnyView {
        let tone = if self.is_by_agent { Tone::Warning } else { Tone::Neutral };
        render_label(tone, self.icon(), &self.description)
    }
}

/// Empty outside an incident.
#[derive(Clone, Copy, Default)]
pub(crate) struct PageCautions(Option<Memo<Cautions>>);

impl PageCautions {
    pub(crate) fn provide(cautions: Memo<Cautions>) {
        provide_context(Self(Some(cautions)));
    }

    pub(crate) fn current() -> Self {
        use_context().unwrap_or_default()
    }

    /// Untracked, because an item keeps its supplier, and a new upload must not redraw every chip.
    pub(crate) fn find_supply(self, id: AnyId) -> Option<SupplyMark> {
        let cautions = self.0?.try_read_untracked()?;
        let supplied = cautions.find_supplied(id)?;
        let description = supplied.description.clone();
        Some(SupplyMark { description, is_by_agent: supplied.is_by_agent })
    }

    pub(crate) fn find_retraction_warning(self, id: AnyId) -> Option<String> {
        self.0?.try_read()?.find_retraction_warning(id).map(str::to_owned)
    }

    pub(crate) fn find_outcome(self, id: ActionId) -> Option<DetailedOutcome> {
        self.0?.try_read()?.find_outcome(id).cloned()
    }

    pub(crate) fn find_pending(self, id: ActionId) -> Option<PendingAction> {
        self.0?.try_read()?.find_pending(id).cloned()
    }
}

/// Nothing for evidence that Inquest fetched.
pub(crate) fn render_supplier(id: impl Into<AnyId>) -> Option<AnyView> {
    Some(PageCautions::current().find_supply(id.into())?.render())
}

/// Each distinct supplier once.
pub(crate) fn render_suppliers(evidence: &[EvidenceId]) -> Vec<AnyView> {
    let cautions = PageCautions::current();
    let mut marks: Vec<SupplyMark> =
        evidence.iter().filter_map(|id| cautions.find_supply((*id).into())).collect();
    marks.dedup();
    marks.iter().map(SupplyMark::render).collect()
}

/// What a hypothesis or an action has lost, or who disputes a finding and why. It follows later
/// changes, also in an open dialog.
pub(crate) fn render_retraction_flag(id: impl Into<AnyId>) -> AnyView {
    fn render(id: AnyId) -> AnyView {
        let cautions = PageCautions::current();
        let flag = move || {
            Some(render_label(Tone::Warning, Icon::Warn, &cautions.find_retraction_warning(id)?))
        };
        flag.into_any()
    }
    render(id.into())
}

/// Marks an entry of the note that rests on a zero, until a control has verified it.
pub(crate) fn render_unverified_zero(id: AnyId) -> AnyView {
    let cautions = PageCautions::current();
    let mark = move || {
        let absence = cautions.0?.try_read()?.find_unverified_zero(id)?;
        Some(view! { <p>{render_absence_status(absence)}</p> })
    };
    mark.into_any()
}

fn render_label(tone: Tone, symbol: Icon, text: &str) -> AnyView {
    label("status caution", tone, symbol, text)
}
