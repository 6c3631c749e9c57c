//! Loads a stored result and shows it as a chart, a table or raw text.

use super::figures::Histogram;
use super::lines::LinesView;
use crate::api::read;
use crate::features::charts::chart::{Chart, chart_url};
use crate::features::charts::menu::ChartMenu;
use crate::ui::count::grouped;
use crate::ui::error::ErrorPanel;
use crate::ui::item::context::item_url;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::result_table::{render_series, render_table};
use crate::ui::status::{Tone, notice};
use crate::ui::tabs::{TabPanel, Tabs};
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::records::{ResultContent, ResultView};
use std::collections::BTreeMap;
use views::evidence::EvidencePage;
use views::parts::{ResultDisplay, ResultKind};

/// An unreadable result does not fail its page.
pub type ResultMap = BTreeMap<EvidenceId, Result<ResultView, ApiError>>;

/// `None` while loading.
pub(crate) type LoadedResult = Option<Result<ResultView, ApiError>>;

/// The results that were loaded with the page, so the server can render them. Provided as context.
#[derive(Clone, Copy)]
pub struct PreloadedResults(pub StoredValue<ResultMap>);

pub(crate) fn has_result(display: &ResultDisplay) -> bool {
    !matches!(display.sign, ResultKind::Pending | ResultKind::Ended { .. })
}

pub(super) fn has_chart(content: &ResultContent) -> bool {
    matches!(
        content,
        ResultContent::Series { chart: true, .. } | ResultContent::Table { chart: true, .. }
    )
}

pub(crate) async fn preload_result(slug: &Slug, record: Option<&EvidencePage>) -> ResultMap {
    match record.filter(|record| has_result(&record.shown)) {
        Some(record) => [(record.id, read::result(slug.clone(), record.id).await)].into(),
        None => ResultMap::new(),
    }
}

/// Uses the preloaded result, or fetches it once the query has finished.
pub(crate) fn load_result(id: EvidenceId, is_ready: Signal<bool>) -> ReadSignal<LoadedResult> {
    let slug = expect_context::<Slug>();
    let preloaded = use_context::<PreloadedResults>()
        .and_then(|results| results.0.read_value().get(&id).cloned());
    let (result, set_result) = signal(preloaded);
    effect(move |_| {
        if is_ready.get() && result.read_untracked().is_none() {
            let response = read::result(slug.clone(), id);
            spawn_local(async move {
                set_result.try_set(Some(response.await));
            });
        }
    });
    result
}

/// `description` is the text alternative to a chart or image.
pub(crate) fn render_result(
    result: LoadedResult,
    description: &str,
    cite: Option<Callback<String>>,
) -> AnyView {
    render_result_with(result, description, cite, None)
}

/// Like [`render_result`], with a further tab before that of the raw response.
pub(super) fn render_result_with(
    result: LoadedResult,
    description: &str,
    cite: Option<Callback<String>>,
    further: Option<TabPanel>,
) -> AnyView {
    let result = match result {
        None => return view! { <p class="meta">"Loading…"</p> }.into_any(),
        Some(Err(error)) => {
            return view! { <ErrorPanel error what="load this result"/> }.into_any();
        }
        Some(Ok(result)) => result,
    };
    match &result.holds {
        ResultContent::TakenOut => notice(Tone::Neutral, "The stored data was redacted."),
        ResultContent::Picture { address } => {
            view! { <img src=address.clone() alt=description.to_owned()/> }.into_any()
        }
        _ if result.raw_bytes == 0 => ().into_any(),
        ResultContent::Text => render_raw(&result),
        ResultContent::Nothing | ResultContent::Series { total: 0, .. } => view! {
            <details><summary class="link">"Raw response"</summary> {render_raw(&result)}</details>
        }
        .into_any(),
        _ => {
            let id = result.evidence;
            let menu = has_chart(&result.holds).then(|| view! { <ChartMenu id/> });
            let panels = list_panels(result, description.to_owned(), cite, further);
            view! { <Tabs label="Result view" param="view" class="segmented" panels/> {menu} }
                .into_any()
        }
    }
}

fn list_panels(
    result: ResultView,
    description: String,
    cite: Option<Callback<String>>,
    further: Option<TabPanel>,
) -> Vec<TabPanel> {
    let evidence = result.evidence;
    let mut panels = Vec::new();
    if has_chart(&result.holds) {
        let url = chart_url(&expect_context::<Slug>(), evidence);
        let chart =
            move || view! { <Chart address=url.clone() sentence=description.clone()/> }.into_any();
        panels.push(TabPanel::new("chart", "Chart", chart));
    }
    match result.holds.clone() {
        ResultContent::Series { rows, total, by_time, times, .. } => {
            panels.push(TabPanel::new("table", "Table", move || render_series(&rows, total)));
            panels.extend(by_time.map(|table| {
                TabPanel::new("samples", "Samples", move || render_table(&table, times))
            }));
        }
        ResultContent::Table { table, total, .. } => {
            panels.push(TabPanel::new("table", "Table", move || render_table(&table, total)));
        }
        ResultContent::Lines { lines, total, zoned } => {
            let lines = move || {
                let lines = lines.clone();
                view! { <Histogram evidence/> <LinesView evidence lines total zoned cite/> }
                    .into_any()
            };
            panels.push(TabPanel::new("lines", "Lines", lines));
        }
        _ => {}
    }
    panels.extend(further);
    panels.push(TabPanel::new("raw", "Raw", move || render_raw(&result)));
    panels
}

pub(super) fn render_raw(result: &ResultView) -> AnyView {
    let url = format!("{}/raw", item_url(result.evidence));
    let ellipsis = if (result.raw_head.len() as u64) < result.raw_bytes { "…" } else { "" };
    view! {
        <pre class="code scroll-box" tabindex="0" role="group" aria-label="Raw response">
            {format!("{}{ellipsis}", result.raw_head)}
        </pre>
        <p class="meta">
            <a href=url rel="external">{format!("Download {} bytes", grouped(result.raw_bytes))}</a>
        </p>
    }
    .into_any()
}
