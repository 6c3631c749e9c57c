//! A result of the explorer: its total and histogram, and the tabs below them.

use super::bar::{FileBar, render_refusal};
use super::columns::Columns;
use super::context::LogContext;
use super::count::CountBy;
use super::differences::render_fields_tab;
use super::field_list::FieldList;
use super::histogram::Summary;
use super::patterns::render_patterns_tab;
use super::search::{Search, ShownLines, Tab};
use super::table::LineTable;
use super::task::Outcome;
use crate::ui::dialog::Overlays;
use crate::ui::item::context::is_in_drawer;
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show, effect};
use ledger::id::EvidenceId;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;
use service_types::explore::{LogQuery, Task};
use views::evidence::{EvidenceBody, EvidencePage};

const TABS: [(Tab, &str); 4] = [
    (Tab::Lines, "Lines"),
    (Tab::Patterns, "Patterns"),
    (Tab::Fields, "Fields"),
    (Tab::Count, "Count by"),
];

/// Whether the evidence is a request of the explorer whose result is a list of lines.
pub(crate) fn lists_lines(record: &EvidencePage) -> bool {
    let EvidenceBody::Run(run) = &record.body else { return false };
    let kind = run.query.ask.exploration().map(|label| label.kind);
    matches!(kind.as_deref(), Some("lines" | "more" | "surrounding" | "trace"))
}

#[component]
pub(crate) fn SearchResult(
    evidence: EvidenceId,
    cite: Signal<Option<Callback<String>>>,
) -> impl IntoView {
    // A result in the drawer must not take over the bar of the page behind it.
    let of_page = if is_in_drawer() { None } else { use_context::<Search>() };
    let search = of_page.unwrap_or_else(search_on_stream_page);
    // The page's bar shows refusals itself.
    let refusal = if of_page.is_none() { Some(render_refusal(search)) } else { None };
    (refusal, render_result(LogContext::new(evidence, search, cite)))
}

/// Searches an uploaded log.
#[component]
pub(crate) fn FileLines(evidence: EvidenceId, cite: Option<Callback<String>>) -> impl IntoView {
    let search = Search::in_file();
    let result = render_result(LogContext::new(evidence, search, Signal::stored(cite)));
    view! { <div class="stack"><FileBar search/> <div class="card">{result}</div></div> }
}

/// A search without a bar. It opens the stream page once it has started.
pub(super) fn search_on_stream_page() -> Search {
    let search = Search::new(LogQuery::default());
    let navigate = use_navigate();
    let overlays = Overlays::current();
    effect(move |_| {
        if let Some(evidence) = search.started() {
            let (slug, stream) = search.stream.get_value();
            overlays.close();
            navigate(&format!("/i/{slug}/s/{stream}?e={evidence}"), NavigateOptions::default());
        }
    });
    search
}

fn render_result(context: LogContext) -> AnyView {
    let LogContext { search, lines, result, .. } = context;
    effect(move |_| {
        if let Some(fields) = lines.with(|lines| Some(lines.as_ref()?.fields.clone())) {
            search.shown.set(Some(ShownLines { subject: context.subject.get_untracked(), fields }));
        }
    });
    let columns = Columns::restore(context);
    // Surrounding lines and later pages are not a search that could be analysed. While a result
    // loads, the last answer holds.
    let is_search = Memo::new(move |was_search: Option<&bool>| match result.read().ready() {
        Some(result) => result.task == Task::Lines,
        None => was_search.is_some_and(|was_search| *was_search),
    });
    let status = move || match &*result.read() {
        Outcome::Ready(result) if result.notices.is_empty() => None,
        outcome => Some(outcome.render_status()),
    };
    let render_body = move || {
        let content = if is_search.get() {
            render_tabs(context, columns)
        } else {
            view! { <LineTable context columns/> }.into_any()
        };
        view! { <Summary context/> {content} }
    };
    // Only a change of `is_search` builds it again, so the open tab keeps its state.
    let body = move || {
        is_search.with(|_| ());
        untrack(render_body)
    };
    view! {
        <div class="log-view">
            <div class="log-status stack tight" role="status">{status}</div>
            <Show when=move || lines.read().is_some()>{body}</Show>
        </div>
    }
    .into_any()
}

fn render_tabs(context: LogContext, columns: Columns) -> AnyView {
    let chosen = context.search.tab;
    let tabs = TABS.map(|(tab, label)| {
        let is_selected = move || (chosen.get() == tab).to_string();
        let class = if tab == Tab::Lines { "tab" } else { "tab needs-script" };
        let is_hidden = move || tab == Tab::Count && !context.can_query.get();
        view! {
            <button
                type="button"
                role="tab"
                class=class
                hidden=is_hidden
                aria-selected=is_selected
                on:click=move |_| chosen.set(tab)
            >
                {label}
            </button>
        }
    });
    view! {
        <div class="tabs log-tabs" role="tablist" aria-label="Result view">{tabs.into_iter().collect_view()}</div>
        <For each=move || [chosen.get()] key=|tab| *tab let:tab>{render_panel(tab, context, columns)}</For>
    }
    .into_any()
}

fn render_panel(tab: Tab, context: LogContext, columns: Columns) -> AnyView {
    let content = match tab {
        Tab::Lines => view! {
            <div class="log-lines"><FieldList context columns/> <LineTable context columns/></div>
        }
        .into_any(),
        Tab::Patterns => render_patterns_tab(context),
        Tab::Fields => render_fields_tab(context),
        Tab::Count => view! { <CountBy context/> }.into_any(),
    };
    let label = TABS.iter().find(|(other, _)| *other == tab).map(|(_, label)| *label);
    view! { <div class="log-panel" role="tabpanel" aria-label=label>{content}</div> }.into_any()
}
