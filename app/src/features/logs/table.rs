//! The table of lines, with its sort order and further pages.

use super::columns::Columns;
use super::context::LogContext;
use super::filters::render_icon_button;
use super::line::LineRow;
use super::task::Outcome;
use crate::ui::count::format_portion;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show, effect, spawn_local};
use api::explore::{Content, LinesView, LogLine, Sort, Task};
use leptos::prelude::*;

#[component]
pub(super) fn LineTable(context: LogContext, columns: Columns) -> impl IntoView {
    // A source's result includes its later pages, but a file's does not.
    let pages = RwSignal::new(Vec::<LinesView>::new());
    effect(move |_| {
        context.subject.with(|_| ());
        pages.set(Vec::new());
    });
    let lines = Memo::new(move |_| {
        let (first, later) = (context.lines.read(), pages.read());
        first
            .iter()
            .chain(later.iter())
            .flat_map(|page| page.lines.clone())
            .collect::<Vec<LogLine>>()
    });
    let head = Memo::new(move |_| {
        let lines = context.lines.read();
        let fields =
            lines.as_ref().map(|lines| (lines.level_field.clone(), lines.service_field.clone()));
        let sort = context
            .result
            .read()
            .ready()
            .filter(|result| result.task == Task::Lines)
            .map(|result| result.search.sort.clone());
        (fields.unwrap_or_default(), sort)
    });
    let headers = move || {
        let ((level, service), sort) = head.get();
        let header = |class, label: &str, field: Option<&str>, extra| {
            render_header(context, class, label, sort.as_ref().zip(field), extra)
        };
        let mut cells = vec![
            header("log-time", "Time (UTC)", Some(""), None),
            header(
                "log-level",
                "Level",
                Some(level.as_str()).filter(|name| !name.is_empty()),
                None,
            ),
            header(
                "log-service",
                "Service",
                Some(service.as_str()).filter(|name| !name.is_empty()),
                None,
            ),
            header("log-message", "Message", None, None),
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
        cells.into_iter().collect_view()
    };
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

/// `sortable` holds the current order and the column's field.
fn render_header(
    context: LogContext,
    class: &'static str,
    label: &str,
    sortable: Option<(&Sort, &str)>,
    extra: Option<AnyView>,
) -> AnyView {
    let is_ascending =
        sortable.filter(|(sort, field)| sort.field == *field).map(|(sort, _)| sort.is_ascending);
    let order =
        is_ascending.map(|is_ascending| if is_ascending { "ascending" } else { "descending" });
    let face =
        view! { <span class="truncate">{label.to_owned()}</span> {order.map(|_| icon(Icon::Up))} };
    let content = match sortable.filter(|_| context.can_query.get()) {
        Some((_, field)) => {
            let next = Sort { field: field.to_owned(), is_ascending: is_ascending == Some(false) };
            let sort = move |_| context.refine(&|query| query.search.sort = next.clone());
            view! { <button type="button" title=format!("Sort by {label}") on:click=sort>{face}</button> }.into_any()
        }
        None => face.into_any(),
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
        let (first, later) = (context.lines.read(), pages.read());
        later.last().or(first.as_ref())?.next_offset
    });
    let outcome = RwSignal::new(Outcome::NotRun);
    let load = move |_| {
        let Some(offset) =
            offset.get_untracked().filter(|_| outcome.get_untracked() != Outcome::Loading)
        else {
            return;
        };
        let subject = context.subject.get_untracked();
        let request = subject.clone().run(&Task::More { offset });
        outcome.set(Outcome::Loading);
        spawn_local(async move {
            let loaded = request.await;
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
        matches!(outcome, Outcome::Loading | Outcome::Failed(_)).then(|| outcome.render_status())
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
