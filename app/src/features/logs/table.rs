//! The table of lines, with its sort order and further pages.

use super::columns::Columns;
use super::context::LogContext;
use super::filters::render_icon_button;
use super::line::LineRow;
use super::task::Outcome;
use crate::ui::count::format_portion;
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::{For, Show, effect, spawn_local};
use leptos::prelude::*;
use service_types::explore::{Content, LinesView, LogLine, Sort, Task};

#[component]
pub(super) fn LineTable(context: LogContext, columns: Columns) -> impl IntoView {
    // A source's result includes its later pages. Those of a file are kept here, until its search changes.
    let pages = RwSignal::new(Vec::<LinesView>::new());
    effect(move |_| {
        context.subject.with(|_| ());
        pages.set(Vec::new());
    });
    let lines = Memo::new(move |_| {
        let first = context.lines.read();
        let later = pages.read();
        let all_pages = first.iter().chain(later.iter());
        all_pages.flat_map(|page| page.lines.clone()).collect::<Vec<LogLine>>()
    });
    let sorting = Memo::new(move |_| Sorting::read(context));
    let wraps = RwSignal::new(false);
    let headers = move || render_headers(context, columns, &sorting.get(), wraps);
    view! {
        <div class="log-scroll" hidden=move || lines.read().is_empty()>
            <table
                class="table log-table"
                aria-label="Lines"
                style=move || format!("--columns:{}", columns.names.read().len())
            >
                <thead><tr><th scope="col" class="log-toggle"><span class="sr-only">"Details"</span></th> {headers}</tr></thead>
                <For each=move || lines.get() key=|line| (line.id.evidence.0, line.id.index) let:line>
                    <LineRow context columns line/>
                </For>
            </table>
            <LoadMore context pages shown=Signal::derive(move || lines.read().len())/>
        </div>
    }
}

/// What the table's headers need to show and change its order.
#[derive(Clone, PartialEq)]
struct Sorting {
    /// `None` for lines that cannot be sorted, such as those around a line.
    current: Option<Sort>,
    /// The source's fields behind these two columns, if the lines have them.
    level_field: Option<String>,
    service_field: Option<String>,
}

impl Sorting {
    fn read(context: LogContext) -> Self {
        let lines = context.lines.read();
        let outcome = context.result.read();
        let search = outcome.ready().filter(|result| result.task == Task::Lines);
        let non_empty = |field: &String| Some(field.clone()).filter(|field| !field.is_empty());
        Self {
            current: search.map(|result| result.search.sort.clone()),
            level_field: lines.as_ref().and_then(|lines| non_empty(&lines.level_field)),
            service_field: lines.as_ref().and_then(|lines| non_empty(&lines.service_field)),
        }
    }
}

fn render_headers(
    context: LogContext,
    columns: Columns,
    sorting: &Sorting,
    wraps: RwSignal<bool>,
) -> Vec<AnyView> {
    let header = |class, label: &str, field: Option<&str>, extra| {
        render_header(context, class, label, sorting.current.as_ref().zip(field), extra)
    };
    let wrap = view! { <label class="log-wrap"><input type="checkbox" bind:checked=wraps/> "Wrap"</label> };
    let mut cells = vec![
        // An empty field sorts by time.
        header("log-time", "Time (UTC)", Some(""), None),
        header("log-level", "Level", sorting.level_field.as_deref(), None),
        header("log-service", "Service or host", sorting.service_field.as_deref(), None),
        header("log-message", "Message", None, Some(wrap.into_any())),
    ];
    for name in columns.names.get() {
        let field = name.clone();
        let remove = render_icon_button(
            format!("Remove column {name}"),
            Icon::Close,
            Box::new(move || columns.toggle(&field)),
        );
        cells.push(header("log-extra", &name, Some(&name), Some(remove)));
    }
    cells
}

/// `sortable` holds the table's order and the column's field, if it can be sorted by that column.
fn render_header(
    context: LogContext,
    class: &'static str,
    label: &str,
    sortable: Option<(&Sort, &str)>,
    extra: Option<AnyView>,
) -> AnyView {
    // `None` unless the table is sorted by this column.
    let is_ascending = match sortable {
        Some((sort, field)) if sort.field == field => Some(sort.is_ascending),
        _ => None,
    };
    let order =
        is_ascending.map(|is_ascending| if is_ascending { "ascending" } else { "descending" });
    let face =
        view! { <span class="truncate">{label.to_owned()}</span> {order.map(|_| icon(Icon::Up))} };
    let content = match sortable {
        Some((_, field)) if context.can_query.get() => {
            // The first click sorts descending, and the next reverses that.
            let next = Sort { field: field.to_owned(), is_ascending: is_ascending == Some(false) };
            let sort = move |_| context.refine(&|query| query.search.sort = next.clone());
            view! { <button type="button" title=format!("Sort by {label}") on:click=sort>{face}</button> }.into_any()
        }
        _ => face.into_any(),
    };
    view! { <th scope="col" class=class aria-sort=order><div>{content} {extra}</div></th> }
        .into_any()
}

#[component]
fn LoadMore(
    context: LogContext,
    pages: RwSignal<Vec<LinesView>>,
    shown: Signal<usize>,
) -> impl IntoView {
    let offset = Memo::new(move |_| {
        let first = context.lines.read();
        let later = pages.read();
        later.last().or(first.as_ref())?.next_offset
    });
    let outcome = RwSignal::new(Outcome::NotRun);
    let load = move |_| {
        if outcome.get_untracked() == Outcome::Loading {
            return;
        }
        let Some(offset) = offset.get_untracked() else { return };
        let subject = context.subject.get_untracked();
        let request = subject.clone().run(&Task::More { offset });
        outcome.set(Outcome::Loading);
        spawn_local(async move {
            let loaded = request.await;
            // A source's page arrives with its result. A file's is added here, unless the search changed.
            if let Some(Content::Lines(page)) = loaded.ready().map(|result| &result.content)
                && subject.file_query.is_some()
                && context.subject.try_get_untracked() == Some(subject)
            {
                pages.try_update(|pages| pages.push(page.clone()));
            }
            outcome.try_set(loaded);
        });
    };
    let caption = move || {
        Some(format!("{} lines", format_portion(shown.get(), context.lines.read().as_ref()?.total)))
    };
    let status = move || {
        let outcome = outcome.get();
        match outcome {
            Outcome::Loading | Outcome::Failed(_) => Some(outcome.render_status()),
            Outcome::NotRun | Outcome::Ready(_) => None,
        }
    };
    let is_search =
        move || context.result.read().ready().is_some_and(|result| result.task == Task::Lines);
    view! {
        <div class="cluster log-more">
            <span class="meta" role="status">{caption}</span>
            <Show when=move || offset.get().is_some() && context.can_query.get() && is_search()>
                <button type="button" class="button needs-script" on:click=load>"Load more"</button>
            </Show>
            <div role="status">{status}</div>
        </div>
    }
}
