//! The entry for a retraction or a ruled-out hypothesis, in any list that is ordered by time.

use crate::ui::appearance;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::status;
use leptos::prelude::*;
use views::chip::Chips;
use views::reversal::Reversal;

pub(crate) fn render_reversal_status(reversal: &Reversal) -> AnyView {
    let (tone, symbol) = appearance::of_hypothesis(reversal.status);
    status(tone, symbol, reversal.status.label())
}

/// The claim and the reason. The list places the status, the author and the time.
pub(crate) fn render_reversal(
    page: PageContext,
    reversal: Reversal,
    chips: Signal<Chips>,
) -> AnyView {
    let Reversal { claim, retraction, text, why, refuted_by, dependents, .. } = reversal;
    let text = view! { <InlineProse text chips/> }.into_any();
    let text = if retraction.is_some() { view! { <s>{text}</s> }.into_any() } else { text };
    let reason = (!why.0.is_empty()).then(|| {
        view! { <p><b>"Why: "</b> <InlineProse text=why chips/> " " {chip_list(refuted_by, chips)}</p> }
    });
    let review = retraction.filter(|_| dependents > 0).map(|id| {
        let label = match dependents {
            1 => "Review the item that rests on it".to_owned(),
            _ => format!("Review the {dependents} items that rest on it"),
        };
        let (url, item) = (page.path(&id.to_string()), id.to_string());
        view! { <a class="link reversal-review" href=url data-item=item>{label}</a> }
    });
    view! { <p class="prose">{text} " " <Chip id=claim chips/></p> {reason} {review} }.into_any()
}
