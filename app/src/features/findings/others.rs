//! The findings that no hypothesis lists, so that the hypotheses page shows every finding.

use super::list::render_row_menu;
use super::meaning::OFFER;
use crate::format::count;
use crate::layout::claims::render_origin;
use crate::live::live_view;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show};
use crate::ui::status::{Tone, status};
use leptos::prelude::*;
use views::finding_uses::{OtherFinding, list_other_findings};

/// The list is folded, so that the hypotheses stay the subject of the page.
pub(crate) fn render_other_findings(page: PageContext, initial: Vec<OtherFinding>) -> AnyView {
    let all = live_view(initial, |live| Some(list_other_findings(&live.state)));
    let summary = move || count(all.read().len(), "other finding", "other findings");
    let row = move |finding| render_row(page, finding);
    view! {
        <Show when=move || !all.read().is_empty()>
            <details class="other-findings">
                <summary>{summary}</summary>
                <ul><For each=move || all.get() key=name_row children=row/></ul>
            </details>
        </Show>
    }
    .into_any()
}

/// The key includes what the row shows, so that a change redraws it.
fn name_row(finding: &OtherFinding) -> String {
    let OtherFinding { id, text, is_retracted, uses, .. } = finding;
    format!("{id} {is_retracted} {} {text}", uses.concat())
}

fn render_row(page: PageContext, finding: OtherFinding) -> AnyView {
    let OtherFinding { id, text, is_retracted, uses, .. } = finding;
    let (text, remark) = if is_retracted {
        (view! { <s>{text}</s> }.into_any(), status(Tone::Danger, Icon::Undo, "Retracted"))
    } else {
        (
            text.into_any(),
            view! { <span>{uses.join(", ")}</span> {render_retraction_flag(id)} }.into_any(),
        )
    };
    let offer = move || {
        let can_link = !is_retracted && page.can_write();
        can_link.then(|| dialog_button(OFFER, "link", "add-meaning", &[("item", &id.to_string())]))
    };
    view! {
        <li class="row multiline">
            <div class="grow">
                <p>{text} " " {id_chip(id)}</p>
                <p class="cluster meta">{render_origin(id)} {remark} {offer}</p>
            </div>
            {(!is_retracted).then(|| render_row_menu(id))}
        </li>
    }
    .into_any()
}
