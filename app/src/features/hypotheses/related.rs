//! Shows predictions among the tests of their hypothesis, and open contradictions on their claims.

use super::predictions::render_as_test;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::context::can_write;
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use ledger::id::{AnyId, HypothesisId};
use leptos::prelude::*;
use views::chip::Chips;
use views::contradiction::ContradictionRow;
use views::hypothesis::HypothesesPage;
use views::prediction::PredictionRow;

/// The Hypotheses page provides this as context. Elsewhere, rows show nothing related.
#[derive(Clone, Copy)]
pub(crate) struct Related {
    predictions: Memo<Vec<PredictionRow>>,
    pub(crate) open_contradictions: Memo<Vec<ContradictionRow>>,
    chips: Signal<Chips>,
}

impl Related {
    pub(crate) fn provide(page: Memo<HypothesesPage>, chips: Signal<Chips>) {
        let predictions = Memo::new(move |_| page.read().predictions.rows.clone());
        let open_contradictions = Memo::new(move |_| {
            let mut rows = page.read().contradictions.clone();
            rows.retain(|row| row.explained.is_none());
            rows
        });
        provide_context(Self { predictions, open_contradictions, chips });
    }
}

/// Rows for the list of a hypothesis's tests.
pub(super) fn render_predictions(id: HypothesisId, can_write: bool) -> Option<AnyView> {
    let Related { predictions, chips, .. } = use_context()?;
    let rows = move || {
        let own = predictions.get().into_iter().filter(|row| row.hypothesis == Some(id));
        own.map(|row| render_as_test(row, chips, can_write)).collect_view()
    };
    Some(rows.into_any())
}

/// Leaves out the dispute of a single finding, which every row of that finding shows as a caution.
pub(crate) fn render_contradictions(claim: AnyId) -> Option<AnyView> {
    let Related { open_contradictions, chips, .. } = use_context()?;
    let is_own = move |row: &ContradictionRow| {
        let is_dispute = row.sides.len() == 1 && matches!(claim, AnyId::FindingId(_));
        !is_dispute && row.sides.iter().any(|side| side.id == claim)
    };
    let marks = move || {
        let own = open_contradictions.get().into_iter().filter(is_own);
        own.map(|row| render_contradiction(row, chips)).collect_view()
    };
    Some(marks.into_any())
}

fn render_contradiction(row: ContradictionRow, chips: Signal<Chips>) -> AnyView {
    let id = row.id;
    let explain = can_write()
        .then(|| dialog_button("Explain", "link", "explain", &[("item", &id.to_string())]));
    view! {
        <span class="claim-contradiction">
            {status(Tone::Warning, Icon::Warn, "Contradiction")} " "
            <InlineProse text=row.text chips/> " " {id_chip(id)} " " {explain}
        </span>
    }
    .into_any()
}
