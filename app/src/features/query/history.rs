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
use evidence::query::query_title;
use ledger::id::EvidenceId;
use ledger::view::chip::Chips;
use ledger::view::paging::Paging;
use ledger::view::stream::HistoryRow;
use ledger::view::workspace::Workspace;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

/// Longer PromQL queries are listed by title.
const MAX_QUERY_BYTES: usize = 200;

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
        let label = render_label(&row);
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
        let label = render_label(&row);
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
            {row.id.map(|id| view! { <Chip id chips/> })}
            <div class="grow">
                {label} {refusal.map(|reason| view! { <p class="meta">{reason.what}</p> })}
            </div>
            {outcome}
            <span class="meta">{short_time(row.by.at)}</span>
        </li>
    }
    .into_any()
}

fn render_label(row: &HistoryRow) -> AnyView {
    let untitled =
        row.query.as_ref().map(|query| &query.ask).filter(|spec| spec.entered_text() == row.title);
    let title = match untitled {
        Some(spec) if spec.exploration().is_some() || spec.is_calculation() => query_title(spec),
        Some(spec) if spec.language_key() == api::changes::NAME => query_title(spec),
        Some(spec) if spec.language_key() == "promql" && row.title.len() > MAX_QUERY_BYTES => {
            query_title(spec)
        }
        Some(_) => return view! { <code class="truncate">{row.title.clone()}</code> }.into_any(),
        None => row.title.clone(),
    };
    view! { <span class="truncate">{title}</span> }.into_any()
}
