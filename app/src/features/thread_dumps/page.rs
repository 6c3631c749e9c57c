//! Loads a series of dumps, and accepts new ones.

use super::card::render_card;
use super::details::{Terms, render_changes, render_details};
use super::dialogs::FINDING;
use crate::api::files::read_thread_dumps;
use crate::features::charts::refresh::keep_current;
use crate::features::files::drop_zone::{DropArea, accept_files, file_button};
use crate::features::files::queue::UploadQueue;
use crate::features::files::upload::{stream_select, suggest_stream};
use crate::features::files::view::load_links;
use crate::layout::frame::{Tab, in_frame};
use crate::ui::as_of::fetched_time;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, resource};
use crate::ui::status::empty_state;
use ledger::id::StreamKey;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::thread_dumps::DumpComparison;

type Data = RwSignal<Option<DumpComparison>>;

#[component]
pub(crate) fn ThreadDumpsPage() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let dump = Memo::new(move |_| query.read().get("dump").unwrap_or_default());
    let page = resource(
        move || (slug.get(), dump.get()),
        move |(slug, dump)| read_thread_dumps(slug, dump, fetched_time(query)),
    );
    in_frame(
        page,
        || Tab::Other("Thread dumps".to_owned()),
        move |page, initial| render_body(page, initial, dump.get_untracked()),
    )
}

fn render_body(page: PageContext, initial: Option<DumpComparison>, dump: String) -> AnyView {
    let stream = RwSignal::new(
        initial.as_ref().map_or_else(|| suggest_stream(page), |it| it.stream.clone()),
    );
    let (data, selected): (Data, _) = (RwSignal::new(initial), StoredValue::new(dump));
    let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
        let loading = read_thread_dumps(page.slug(), selected.get_value(), at);
        async move { Ok(loading.await?.view) }
    });
    let select = Callback::new(move |key: String| {
        selected.set_value(key);
        is_stale.set(true);
    });
    let queue =
        UploadQueue::new(stream.into(), Some(Callback::new(move |_| select.run(String::new()))));
    let is_dragging = accept_files(queue, DropArea::Page);
    let has_dumps = Memo::new(move |_| data.read().is_some());
    let content = move || match has_dumps.get() {
        true => render_series(page, data, select),
        false => render_empty(page, queue, stream),
    };
    view! {
        <main id="main" class="page stack thread-dumps" class:dragging=is_dragging tabindex="-1">
            <header class="page-header">
                <h1>"Thread dumps"</h1>
                <span class="meta">{move || data.read().as_ref().map(|it| it.caption.clone())}</span>
                <div class="cluster push">
                    {render_series_select(data, select)}
                    <Show when=move || has_dumps.get() && page.can_write()>
                        {file_button(queue, "Upload dumps")}
                        {move || data.read().as_ref().map(render_finding_button)}
                    </Show>
                </div>
            </header>
            {queue.render()}
            {content}
        </main>
    }
    .into_any()
}

/// Tracks one part of the data, so that a reload leaves the other parts of the page as they are.
fn track<T: PartialEq + Send + Sync + 'static>(
    data: Data,
    part: fn(&DumpComparison) -> T,
) -> Memo<Option<T>> {
    Memo::new(move |_| data.read().as_ref().map(part))
}

fn render_empty(page: PageContext, queue: UploadQueue, stream: RwSignal<StreamKey>) -> AnyView {
    if !page.can_write() || page.streams.read().is_empty() {
        let text = "Dumps added to any stream appear here.";
        return empty_state(Icon::Threads, "No thread dumps yet", text, None);
    }
    view! {
        <div class="drop-zone" tabindex="-1">
            {icon(Icon::Upload)}
            <b>"Drop thread dumps"</b>
            <p class="meta">"Take three, ten seconds apart:"</p>
            <code>"for i in 1 2 3; do jstack -l PID > dump-$i.txt; sleep 10; done"</code>
            {stream_select(page, stream)}
            {file_button(queue, "Upload dumps")}
        </div>
    }
    .into_any()
}

fn render_series_select(data: Data, select: Callback<String>) -> AnyView {
    let series = track(data, |it| it.series.clone());
    let current = track(data, |it| it.dumps.first().map(|dump| dump.key.clone()));
    let render_option = move |(key, label): (String, String)| {
        let value = key.clone();
        let is_current = Signal::derive(move || current.get().flatten().as_ref() == Some(&key));
        view! { <option value=value selected=is_current prop:selected=is_current>{label}</option> }
    };
    let render = move || {
        let options = series.get()?.into_iter().map(render_option).collect_view();
        let choose = move |event| select.run(event_target_value(&event));
        Some(
            view! { <select class="input" aria-label="Series" on:change=choose>{options}</select> },
        )
    };
    render.into_any()
}

fn render_finding_button(series: &DumpComparison) -> AnyView {
    let mut cited: Vec<String> =
        series.dumps.iter().map(|dump| dump.evidence.to_string()).collect();
    cited.dedup();
    let evidence = cited.join(", ");
    let params =
        [("text", series.finding.as_str()), ("evidence", &evidence), ("stream", &series.stream.0)];
    dialog_button("Record finding", "button primary", FINDING, &params)
}

fn render_series(page: PageContext, data: Data, select: Callback<String>) -> AnyView {
    let (dumps, details) =
        (track(data, |it| it.dumps.clone()), track(data, |it| it.details.clone()));
    let changes = track(data, |it| {
        (it.dumps.len() > 1)
            .then(|| (it.pool_changes.clone(), it.unchanged.clone(), it.details.evidence))
    });
    let numbered = move || (1_usize..).zip(dumps.get().unwrap_or_default());
    let render_tab = move |number: usize, key: String| {
        let own = key.clone();
        let pressed = move || details.read().as_ref().is_some_and(|it| it.key == own).to_string();
        let choose = move |_| select.run(key.clone());
        view! { <button aria-pressed=pressed on:click=choose>{format!("Dump {number}")}</button> }
    };
    let cards =
        move || numbered().map(|(number, dump)| render_card(page, number, dump)).collect_view();
    let tabs = move || numbered().map(|(number, dump)| render_tab(number, dump.key)).collect_view();
    let filter = RwSignal::new(String::new());
    let name = track(data, |it| it.name_threads().map(str::to_owned));
    let terms = move || Terms::new(name.get().flatten().as_deref());
    let (_, links) = load_links(page, track(data, |it| it.details.evidence).into());
    view! {
        <div class="dump-cards">{cards}</div>
        <div class="cluster">
            <div class="scroll-x">
                <div class="segmented" role="group" aria-label="Dump shown below">{tabs}</div>
            </div>
            {links.render_revision()}
        </div>
        {move || details.get().map(|details| render_details(details, &terms(), links, filter))}
        {move || changes.get().flatten().map(render_changes)}
    }
    .into_any()
}
