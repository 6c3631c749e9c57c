//! Charts that the server draws from stored results.

use crate::api::results::read_histogram;
use crate::features::charts::inline::inline_chart;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::result_table::render_table;
use evidence::reading::Table;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use service_types::results::Figure;

/// All matches of a search over time, if the stored response accounts for them.
#[component]
pub(super) fn Histogram(evidence: EvidenceId) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let loaded = load_in_browser(move || read_histogram(slug.clone(), evidence));
    move || {
        let histogram = loaded.get()?.ok()??;
        let (figure, table) =
            (render_figure(&histogram.figure), render_whole_table(&histogram.table));
        Some(view! {
            <div class="histogram">
                {figure} <details><summary class="link">"Show counts"</summary> {table}</details>
            </div>
        })
    }
}

pub(super) fn render_figure(figure: &Figure) -> AnyView {
    let Figure { caption, html } = figure.clone();
    view! {
        <figure class="result-figure">
            <figcaption>{caption}</figcaption> {inline_chart(html)}
        </figure>
    }
    .into_any()
}

pub(super) fn render_whole_table(table: &Table) -> AnyView {
    render_table(table, table.rows.len() as u64)
}

/// `None` on the server and while loading.
pub(super) fn load_in_browser<T, F>(fetch: impl Fn() -> F + 'static) -> ReadSignal<Option<T>>
where
    T: Send + Sync + 'static,
    F: Future<Output = T> + 'static,
{
    let (loaded, set_loaded) = signal(None);
    effect(move |_| {
        let response = fetch();
        spawn_local(async move {
            set_loaded.try_set(Some(response.await));
        });
    });
    loaded
}
