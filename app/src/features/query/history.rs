//! Queries and attachments, one row each.

use crate::ui::chip::Chip;
use crate::ui::icon::Icon;
use crate::ui::outcome::render_short_outcome;
use crate::ui::status::{Tone, badge};
use crate::ui::time::short_time;
use leptos::prelude::*;
use views::chip::Chips;
use views::stream::HistoryRow;

pub(crate) fn render_runs(rows: Vec<HistoryRow>, chips: Signal<Chips>) -> AnyView {
    let rows = rows.into_iter().map(|row| {
        view! {
            <li class="row compact run-row">
                <div class="grow">{render_label(&row, chips)} {render_refusal(&row)}</div>
                {render_outcome(&row)}
                <span class="meta">{short_time(row.by.at)}</span>
                {row.id.map(|id| view! { <Chip id chips/> })}
            </li>
        }
        .into_any()
    });
    view! { <ul>{rows.collect_view()}</ul> }.into_any()
}

/// Why a query was not sent.
pub(crate) fn render_refusal(row: &HistoryRow) -> Option<AnyView> {
    let reason = row.shown.reason.clone().filter(|_| row.id.is_none())?;
    Some(view! { <p class="meta">{reason.what}</p> }.into_any())
}

pub(crate) fn render_outcome(row: &HistoryRow) -> AnyView {
    match row.id {
        Some(_) => render_short_outcome(row.shown.clone()),
        None => badge(Tone::Warning, Icon::No, "Not sent"),
    }
}

/// A query that was not sent has no result to name, and is listed as it was typed.
pub(crate) fn render_label(row: &HistoryRow, chips: Signal<Chips>) -> AnyView {
    let Some(id) = row.id else {
        return view! { <code class="truncate">{row.title.clone()}</code> }.into_any();
    };
    let named = chips.read().get(&id.into()).map(|chip| chip.text.clone());
    view! { <span class="truncate">{named.unwrap_or_else(|| row.title.clone())}</span> }.into_any()
}
