//! The notices on a retracted claim and on the items that depend on it.

use super::context::can_write;
use crate::format::span;
use crate::ui::chip::{chip_list, id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, status};
use crate::ui::time::short_time;
use ledger::id::AnyId;
use leptos::prelude::*;
use views::chip::Chips;
use views::parts::{RetractionSummary, RetractionWarning};

/// The retraction, to be shown beside its claim.
pub fn render_retraction(retraction: RetractionSummary, chips: Signal<Chips>) -> impl IntoView {
    let RetractionSummary { retraction: id, at, stood_us, why, believed, killed_by: refuted_by } =
        retraction;
    let believed = (!believed.0.is_empty()).then(|| {
        view! { <p class="meta">"Believed because: " <InlineProse text=believed chips/></p> }
    });
    view! {
        <div class="retraction">
            <p class="cluster">
                {status(Tone::Danger, Icon::Undo, "Retracted")}
                <span class="meta">{short_time(at)} {format!(", after {}", span(stood_us))}</span>
                {id_chip(id)}
            </p>
            <p><InlineProse text=why chips/> " " {chip_list(refuted_by, chips)}</p>
            {believed}
        </div>
    }
    .into_any()
}

/// Warns that an item depends on retracted claims, and offers to reaffirm it.
pub fn render_retraction_warning(
    id: impl Into<AnyId>,
    warning: RetractionWarning,
    chips: Signal<Chips>,
) -> impl IntoView {
    let id = id.into();
    let confirm = move || can_write().then(|| render_reaffirm_link(&[id], "link"));
    render_lost_basis(warning, confirm.into_any(), chips)
}

/// Warns that an item depends on retracted claims. `control` follows the warning.
pub(crate) fn render_lost_basis(
    warning: RetractionWarning,
    control: AnyView,
    chips: Signal<Chips>,
) -> AnyView {
    let loss = describe_lost_support(&warning);
    let claims = warning.falls.into_iter().map(|dependency| {
        let through = dependency.through.map(|id| (", through ", named_item(id, chips)));
        view! { <s>{named_item(dependency.claim, chips)}</s> {through} " " }
    });
    view! {
        <div class="notice warning">
            {icon(Icon::Warn)}
            <p><b>"Depends on a retracted claim: "</b> {claims.collect_view()} {loss}</p>
            {control}
        </div>
    }
    .into_any()
}

pub(crate) fn render_reaffirm_link(ids: &[AnyId], class: &str) -> AnyView {
    let text = if ids.len() == 1 { "Confirm it still holds" } else { "Confirm they still hold" };
    let ids: Vec<_> = ids.iter().map(AnyId::to_string).collect();
    dialog_button(text, class, "reaffirm", &[("item", &ids.join(" "))])
}

/// For example, `Affects 1 of 3 citations.` Returns `None` if no support remains.
pub fn describe_lost_support(warning: &RetractionWarning) -> Option<String> {
    let RetractionWarning { lost, supports, .. } = warning;
    (lost < supports).then(|| format!("Affects {lost} of {supports} citations."))
}
