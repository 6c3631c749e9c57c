//! The entry for a retraction or a ruled-out hypothesis, in a stream's record.

use crate::ui::appearance;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::status;
use leptos::prelude::*;
use views::chip::Chips;
use views::parts::ItemLink;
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
    let review = reversal.offer_review().map(|link| render_review_link(page, link));
    let Reversal { claim, retraction, text, why, refuted_by, .. } = reversal;
    let text = view! { <InlineProse text chips/> }.into_any();
    let text = if retraction.is_some() { view! { <s>{text}</s> }.into_any() } else { text };
    let reason = (!why.0.is_empty()).then(|| {
        view! { <p><b>"Why: "</b> <InlineProse text=why chips/> " " {chip_list(refuted_by, chips)}</p> }
    });
    view! { <p class="prose">{text} " " <Chip id=claim chips/></p> {reason} {review} }.into_any()
}

/// Leads to the items that rest on a retracted claim.
pub(crate) fn render_review_link(page: PageContext, link: ItemLink) -> AnyView {
    let item = link.item.to_string();
    let url = page.path(&item);
    view! { <a class="link reversal-review" href=url data-item=item>{link.label}</a> }.into_any()
}
