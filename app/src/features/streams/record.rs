//! The stream's record with its filters. The filter and the page number are in the URL.

use super::record_entry::{EntryContext, render_entry};
use crate::api::streams::{StreamData, name_filter};
use crate::features::findings::quick_form::CurrentQuestion;
use crate::features::questions::list::{QuestionList, mark_as_seen};
use crate::features::questions::row::render_question;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::pager::Pager;
use crate::ui::query_string::{find_param, with_param};
use crate::ui::reactive::{For, Show};
use crate::ui::status::empty_state;
use crate::ui::stream_context::StreamContext;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use views::record::RecordFilter;

pub(super) const FILTER_PARAM: &str = "list";
pub(super) const PAGE_PARAM: &str = "entries";

const TABS: [RecordFilter; 6] = [
    RecordFilter::Everything,
    RecordFilter::Findings,
    RecordFilter::Queries,
    RecordFilter::Hypotheses,
    RecordFilter::Retractions,
    RecordFilter::Questions,
];
/// The open questions that are listed before the rest is asked for.
const LISTED_QUESTIONS: usize = 25;

#[component]
pub(super) fn StreamRecord(
    page: PageContext,
    data: Memo<StreamData>,
    expanded: Memo<Option<EvidenceId>>,
    selected: RwSignal<Option<EvidenceId>>,
) -> impl IntoView {
    let (chips, search) = (expect_context::<StreamContext>().chips, use_location().search);
    let context = EntryContext { page, chips, search, expanded, selected };
    let filter = Memo::new(move |_| data.read().record.filter);
    let tab = Memo::new(move |_| match filter.get() {
        RecordFilter::RunsOf(_) => RecordFilter::Queries,
        other => other,
    });
    mark_as_seen(page, Memo::new(move |_| data.read().workspace.card.open.clone()).into());
    let tabs = TABS.map(|own| {
        let count = move || {
            let count = count_items(&data.read(), own);
            (count > 0).then(|| view! { " " <span class="count">{count}</span> })
        };
        let url = move || link_filter(&search.read(), own);
        let is_selected = move || (tab.get() == own).to_string();
        view! { <a class="tab" role="tab" href=url aria-selected=is_selected data-noscroll="">{label(own)} {count}</a> }
    });
    let panel = move |tab: RecordFilter| {
        let content = match tab {
            RecordFilter::Questions => render_questions(data, context),
            _ => render_entries(data, tab, context),
        };
        view! { <div role="tabpanel" aria-label=label(tab)>{content}</div> }
    };
    view! {
        <section class="card record" id="record" aria-label="Record">
            <h2 class="sr-only">"Record"</h2>
            <div class="tabs" role="tablist" aria-label="Filters of the record">
                {tabs.collect_view()}
            </div>
            <For each=move || [tab.get()] key=|tab| label(*tab) children=panel/>
        </section>
    }
}

/// The page with the query string `search`, on the first page of `filter`.
pub(super) fn link_filter(search: &str, filter: RecordFilter) -> String {
    let is_page = |pair: &&str| pair.split('=').next() == Some(PAGE_PARAM);
    let kept: Vec<&str> = search.split('&').filter(|pair| !is_page(pair)).collect();
    with_param(&kept.join("&"), FILTER_PARAM, &name_filter(filter))
}

fn label(filter: RecordFilter) -> &'static str {
    match filter {
        RecordFilter::Findings => "Findings",
        RecordFilter::Queries => "Queries",
        RecordFilter::Hypotheses => "Hypotheses",
        RecordFilter::Retractions => "Retractions",
        RecordFilter::Questions => "Open questions",
        _ => "Everything",
    }
}

fn count_items(data: &StreamData, filter: RecordFilter) -> usize {
    let counts = data.record.counts;
    match filter {
        RecordFilter::Findings => counts.findings,
        RecordFilter::Queries => counts.queries,
        RecordFilter::Hypotheses => counts.hypotheses,
        RecordFilter::Retractions => counts.retractions,
        RecordFilter::Questions => data.workspace.card.open.len(),
        _ => 0,
    }
}

/// The days of the listed entries, newest first.
fn list_days(data: &StreamData) -> Vec<String> {
    let mut days = Vec::new();
    for day in data.record.entries.iter().map(|entry| entry.recorded.at.day()) {
        if !days.contains(&day) {
            days.push(day);
        }
    }
    days
}

fn list_keys(data: &StreamData, day: &str) -> Vec<String> {
    let entries = data.record.entries.iter().filter(|entry| entry.recorded.at.day() == day);
    entries.map(|entry| entry.key.clone()).collect()
}

fn render_entries(data: Memo<StreamData>, tab: RecordFilter, context: EntryContext) -> AnyView {
    let days = move || list_days(&data.read());
    // An entry is drawn again only when it changes, so that its open menu survives other news.
    let row = move |key: String| {
        let entry = Memo::new(move |_| {
            data.read().record.entries.iter().find(|entry| entry.key == key).cloned()
        });
        move || entry.get().map(|entry| render_entry(entry, context))
    };
    let group = move |day: String| {
        let heading = day.clone();
        let keys = move || list_keys(&data.read(), &day);
        view! {
            <h3 class="group-header">{heading}</h3>
            <ul aria-label=label(tab)><For each=keys key=String::clone children=row/></ul>
        }
    };
    let paging = Memo::new(move |_| data.read().record.paging.clone());
    let is_paged = move || paging.with(|paging| paging.range.len() < paging.total);
    view! {
        <For each=days key=String::clone children=group/>
        <Show when=move || paging.read().total == 0>{render_empty(tab)}</Show>
        <Show when=is_paged>
            <div class="card-footer"><Pager paging items=PAGE_PARAM anchor="record"/></div>
        </Show>
    }
    .into_any()
}

fn render_empty(tab: RecordFilter) -> AnyView {
    let (symbol, title, description) = match tab {
        RecordFilter::Findings => (Icon::Flag, "No findings yet", "Record what each result shows."),
        RecordFilter::Queries => (Icon::Search, "No queries yet", "Every query is kept here."),
        RecordFilter::Hypotheses => (
            Icon::Flask,
            "No hypotheses yet",
            "A hypothesis appears here when it draws on this stream.",
        ),
        RecordFilter::Retractions => {
            (Icon::Undo, "No retractions", "Nothing in this stream has been retracted.")
        }
        _ => (Icon::Search, "No evidence yet", "Query results and files appear here."),
    };
    empty_state(symbol, title, description, None)
}

fn render_questions(data: Memo<StreamData>, context: EntryContext) -> AnyView {
    let EntryContext { page, chips, search, .. } = context;
    let rows = Signal::from(Memo::new(move |_| data.read().workspace.card.open.clone()));
    let resolved = Memo::new(move |_| data.read().workspace.resolved.clone());
    let selected = Signal::from(expect_context::<CurrentQuestion>().0);
    let is_linked =
        find_param(&search.read_untracked(), FILTER_PARAM).as_deref() == Some("resolved");
    let list_resolved = move || {
        let render = |row| render_question(Some(page), row, chips, false);
        resolved.get().into_iter().map(render).collect_view()
    };
    view! {
        <QuestionList page rows chips selected limit=LISTED_QUESTIONS/>
        <details class="record-resolved" open=is_linked hidden=move || resolved.read().is_empty()>
            <summary>"Resolved " <span class="count">{move || resolved.read().len()}</span></summary>
            <ul>{list_resolved}</ul>
        </details>
    }
    .into_any()
}
