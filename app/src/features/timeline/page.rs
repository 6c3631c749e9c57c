//! The timeline page.

use super::chart::TimelineChart;
use super::detected::render_detected_changes;
use super::episodes::render_episodes;
use super::rail::{Feeds, render_milestone_times};
use super::rows::{PinForms, QuickEntry, render_entries};
use super::toolbar::{file_menu, range_menu, stream_menu, view_menu};
use crate::api::room::load_series_rows;
use crate::api::timeline::{TimelineData, read_timeline_view};
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll, reload_with_status};
use crate::format::count;
use crate::layout::frame::{Tab, in_frame};
use crate::live::{Live, LoadedIncident, live_view};
use crate::markup::fragments::SeriesRows;
use crate::markup::html::Html;
use crate::ui::as_of::{fetched_time, with_time};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, effect, resource};
use crate::ui::stream_context::StreamContext;
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use ledger::rules::shows_kafka_views;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};
use leptos_router::params::ParamsMap;
use std::sync::Arc;
use std::time::Duration;
use views::time_axis::{Links, RecordedRows};
use views::timeline::{TimelineParams, choose_window};
use views::timeline_items::{Axis, is_from_stream};
use views::timeline_list::{PAGE_SIZE, TimelineView, listed_items, timeline_view};

/// Only the chart follows each zoom step. The list and the URL follow after this pause.
const SETTLE_DELAY: Duration = Duration::from_millis(200);

#[component]
pub fn TimelinePageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    // The server's marks are already in the HTML, so they are kept out of the serialized resource.
    let server_drawing = StoredValue::new(Html::default());
    let load = move |slug| {
        let request =
            read_timeline_view(slug, query.with_untracked(parse_params), fetched_time(query));
        async move {
            let mut response = request.await;
            if cfg!(feature = "ssr")
                && let Ok(response) = &mut response
            {
                server_drawing.set_value(std::mem::take(&mut response.view.recorded));
            }
            response
        }
    };
    let page = resource(move || slug.get(), load);
    in_frame(
        page,
        || Tab::Timeline,
        move |context, mut initial: TimelineData| {
            let is_navigation = !initial.recorded.is_empty();
            if !is_navigation {
                initial.recorded = server_drawing.get_value();
            }
            render(context, Model::new(context, initial), is_navigation)
        },
    )
}

fn parse_params(query: &ParamsMap) -> TimelineParams {
    TimelineParams::read(|name| query.get(name))
}

#[derive(Clone, Copy)]
struct Model {
    params: RwSignal<TimelineParams>,
    /// `params` as of the last pause.
    settled: RwSignal<TimelineParams>,
    stream: RwSignal<Option<StreamKey>>,
    limit: RwSignal<usize>,
    series: RwSignal<SeriesRows>,
    drawing: Memo<Option<(Window, String)>>,
    list: Memo<TimelineView>,
}

impl Model {
    fn new(context: PageContext, data: TimelineData) -> Self {
        let TimelineData { view: initial, series, recorded, seq } = data;
        let live = use_context::<Live>().unwrap_or_default();
        let (params, settled) = sync_with_url(context.slug(), live);
        let (stream, limit) = (RwSignal::new(None), RwSignal::new(PAGE_SIZE));
        let incident = move || -> Option<Arc<LoadedIncident>> {
            live.with_displayed(|loaded| {
                loaded.filter(|loaded| loaded.slug == context.slug()).cloned()
            })
        };
        let grouping = Memo::new(move |_| params.with(|params| (params.lanes, params.axis)));
        let items = Memo::new(move |_| {
            let ((lanes, axis), incident) = (grouping.get(), incident()?);
            let mut items = listed_items(&incident.state, &incident.names, lanes, axis);
            if let Some(stream) = stream.get() {
                items.retain(|item| is_from_stream(&incident.state, item.id, &stream));
            }
            Some(Arc::new(items))
        });
        let first_drawing = series.window.zip(Some(recorded.into_string()));
        let series = follow_series(context, series, settled, seq);
        let (slug, zone) =
            context.frame.with_value(|frame| (frame.slug.clone(), frame.zone.clone()));
        let drawing = Memo::new(move |previous| match incident().zip(items.get()) {
            Some((incident, items)) => {
                let (state, params, series) = (&incident.state, params.get(), series.read());
                let window = choose_window(state, &items, params, series.usual_window)?;
                let rows = RecordedRows {
                    state,
                    items: &items,
                    found: if stream.read().is_none() { &series.found } else { &[] },
                    links: Links { slug: &slug, params },
                    zone: zone.as_ref(),
                    present: series.present,
                };
                Some((window, rows.draw(window).into_string()))
            }
            None => previous.unwrap_or(&first_drawing).clone(),
        });
        let list = Memo::new(move |previous| match incident().zip(items.get()) {
            Some((incident, items)) => {
                timeline_view(&incident.state, &incident.names, &items, settled.get(), limit.get())
            }
            None => previous.unwrap_or(&initial).clone(),
        });
        Self { params, settled, stream, limit, series, drawing, list }
    }
}

/// Loads the rows of the sources again for each new range, and for each reading while they are live.
fn follow_series(
    context: PageContext,
    initial: SeriesRows,
    settled: RwSignal<TimelineParams>,
    seq: u64,
) -> RwSignal<SeriesRows> {
    let series = RwSignal::new(initial);
    let load = move |at| load_series_rows(context.slug(), settled.get_untracked(), at);
    let is_stale = keep_current(series, seq, load);
    reload_with_status(context, is_stale);
    effect(move |previous: Option<()>| {
        settled.track();
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    poll(is_stale, Memo::new(move |_| series.read().present.map(|_| PRESENT_INTERVAL)));
    series
}

/// Returns the current parameters and a debounced copy, which is also written to the URL.
fn sync_with_url(slug: Slug, live: Live) -> (RwSignal<TimelineParams>, RwSignal<TimelineParams>) {
    let (query, navigate) = (use_query_map(), use_navigate());
    let in_url = Memo::new(move |_| query.with(parse_params));
    let (params, settled) =
        (RwSignal::new(in_url.get_untracked()), RwSignal::new(in_url.get_untracked()));
    effect(move |_| {
        if in_url.get() != settled.get_untracked() {
            params.set(in_url.get());
            settled.set(in_url.get());
        }
    });
    effect(move |_| {
        let requested = params.get();
        if requested == settled.get_untracked() {
            return;
        }
        let (url, navigate) = (requested.url(&slug), navigate.clone());
        let url = with_time(&url, &slug, live.past.at.get_untracked()).unwrap_or(url);
        let settle = move || {
            settled.set(requested);
            navigate(&url, NavigateOptions { replace: true, scroll: false, ..Default::default() });
        };
        if let Ok(timer) = set_timeout_with_handle(settle, SETTLE_DELAY) {
            on_cleanup(move || timer.clear());
        }
    });
    (params, settled)
}

/// After a navigation, the chart is painted before the slower list is built.
fn render(context: PageContext, model: Model, is_navigation: bool) -> AnyView {
    let Model { params, settled, stream, series, drawing, list, .. } = model;
    let has_brokers = live_view(false, |live| Some(shows_kafka_views(&live.state)));
    let view_options =
        move || view_menu(&context.slug(), settled.get(), stream.get().as_ref(), has_brokers.get());
    let is_painted = RwSignal::new(!is_navigation);
    effect(move |_| {
        request_animation_frame(move || {
            set_timeout(move || _ = is_painted.try_set(true), Duration::ZERO)
        });
    });
    view! {
        <main id="main" class="page stack" tabindex="-1">
            <header class="page-header">
                <h1>"Timeline"</h1>
                <span class="meta">
                    {move || count(list.read().total, "entry", "entries")} " · UTC"
                    {move || (settled.get().axis == Axis::Recorded).then_some(" · by time recorded")}
                </span>
                <div class="cluster push">
                    {move || stream_menu(context, stream)}
                    {view_options}
                    {move || file_menu(context, settled.get(), list.read().page.whole)}
                </div>
            </header>
            <Show when=move || drawing.read().is_some()>
                <TimelineChart page=context params drawing series>
                    {move || range_menu(&context.slug(), settled.get(), &list.read().page)}
                </TimelineChart>
            </Show>
            <Show when=move || is_painted.get()><EntriesAndRail context model/></Show>
        </main>
    }
    .into_any()
}

#[component]
fn EntriesAndRail(context: PageContext, model: Model) -> impl IntoView {
    let Model { settled, limit, list, .. } = model;
    let page = Memo::new(move |_| list.read().page.clone());
    let chips = Signal::from(Memo::new(move |_| page.read().chips.clone()));
    let viewer = StreamContext::new(context, StreamKey(String::new()), chips);
    let can_write = Memo::new(move |_| context.can_write());
    let entries = Memo::new(move |_| list.read().entries.clone());
    view! {
        <div class="with-rail timeline-body">
            <section class="card" aria-label="Entries">
                <Show when=move || can_write.get()><QuickEntry/> <PinForms/></Show>
                <div class="entries">
                    {move || render_entries(&entries.get(), settled.get().axis, chips, can_write.get())}
                </div>
                <Show when=move || { list.read().total > limit.get() }>
                    <div class="card-footer">
                        <button class="link" on:click=move |_| *limit.write() += PAGE_SIZE>
                            "Show earlier entries"
                        </button>
                    </div>
                </Show>
            </section>
            <div class="stack">
                {render_detected_changes(context)}
                {move || render_milestone_times(&page.read().turns, can_write.get())}
                {render_episodes(context)}
                <Feeds feeds=Memo::new(move |_| page.read().feeds.clone()) desk=viewer/>
            </div>
        </div>
    }
}
