//! A stream's queries and attachments, one row each.

use crate::ui::chip::Chip;
use crate::ui::icon::Icon;
use crate::ui::outcome::render_short_outcome;
use crate::ui::pager::Pager;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, badge, empty_state};
use crate::ui::stream_context::StreamContext;
use crate::ui::time::short_time;
use ledger::id::EvidenceId;
use ledger::view::chip::Chips;
use ledger::view::paging::Paging;
use ledger::view::stream::HistoryRow;
use ledger::view::workspace::Workspace;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[component]
pub(crate) fn History(
    workspace: Memo<Workspace>,
    expanded: Memo<Option<EvidenceId>>,
    selected: RwSignal<Option<EvidenceId>>,
) -> impl IntoView {
    let (chips, search) = (expect_context::<StreamContext>().chips, use_location().search);
    let rows = Memo::new(move |_| workspace.read().history.clone());
    let paging = Memo::new(move |_| workspace.read().history_paging.clone());
    let render = move |row: HistoryRow| {
        let label = render_label(&row, chips);
        let Some(id) = row.id else { return render_row(row, label, false, chips) };
        let url = with_param(&search.get(), "e", &id.to_string());
        let link = view! { <a href=url on:click=move |_| selected.set(Some(id))>{label}</a> };
        render_row(row, link.into_any(), expanded.get() == Some(id), chips)
    };
    let list = move || {
        if rows.read().is_empty() {
            return empty_state(
                Icon::Search,
                "No evidence yet",
                "Query results and files appear here.",
                None,
            );
        }
        view! { <ul>{rows.get().into_iter().map(render).collect_view()}</ul> }.into_any()
    };
    view! {
        <section class="card" id="runs" aria-label="History">
            <header class="card-header"><h2>"History"</h2></header>
            {list}
            <ListFooter paging items="runs"/>
        </section>
    }
}

/// "View all" under a list's first rows, then a pager.
#[component]
pub(crate) fn ListFooter(
    paging: Memo<Paging>,
    /// The name of the page parameter, and the ID of the list's element.
    items: &'static str,
) -> impl IntoView {
    let search = use_location().search;
    let view_all = move || {
        let url = move || format!("{}#{items}", with_param(&search.get(), items, "1"));
        view! { <a class="link" href=url>{move || format!("View all {}", paging.read().total)}</a> }
    };
    let is_paged = move || find_param(&search.get(), items).is_some();
    let has_more = move || paging.with(|paging| paging.range.len() < paging.total);
    view! {
        <Show when=has_more>
            <div class="card-footer">
                <Show when=is_paged fallback=view_all><Pager paging items anchor=items/></Show>
            </div>
        </Show>
    }
}

pub(crate) fn render_runs(rows: Vec<HistoryRow>, chips: Signal<Chips>) -> AnyView {
    let rows = rows.into_iter().map(|row| {
        let label = render_label(&row, chips);
        render_row(row, label, false, chips)
    });
    view! { <ul>{rows.collect_view()}</ul> }.into_any()
}

fn render_row(row: HistoryRow, label: AnyView, is_current: bool, chips: Signal<Chips>) -> AnyView {
    let refusal = row.shown.reason.clone().filter(|_| row.id.is_none());
    let outcome = match row.id {
        Some(_) => render_short_outcome(row.shown),
        None => badge(Tone::Warning, Icon::No, "Not sent"),
    };
    view! {
        <li class="row compact run-row" aria-current=is_current.then_some("true")>
            <div class="grow">
                {label} {refusal.map(|reason| view! { <p class="meta">{reason.what}</p> })}
            </div>
            {outcome}
            <span class="meta">{short_time(row.by.at)}</span>
            {row.id.map(|id| view! { <Chip id chips/> })}
        </li>
    }
    .into_any()
}

/// A query that was not sent has no result to name, and is listed as it was typed.
fn render_label(row: &HistoryRow, chips: Signal<Chips>) -> AnyView {
    let Some(id) = row.id else {
        return view! { <code class="truncate">{row.title.clone()}</code> }.into_any();
    };
    let named = chips.read().get(&id.into()).map(|chip| chip.text.clone());
    view! { <span class="truncate">{named.unwrap_or_else(|| row.title.clone())}</span> }.into_any()
}
