//! Reloads data that the server derives from stored evidence.

use crate::live::Live;
use crate::ui::page::PageContext;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::timeout::Timeout;
use evidence::time::Micros;
use leptos::prelude::*;
use service_types::charts::{ChartCard, look_the_same};
use service_types::error::ApiError;
use std::time::Duration;

/// The server shares its readings, so more polls cause no more queries.
pub(crate) const PRESENT_INTERVAL: Duration = Duration::from_secs(5);

/// Reloads `data`, which shows sequence number `seq`, when the displayed evidence changes.
/// Setting the returned signal forces a reload.
pub(crate) fn keep_current<T, Loading>(
    data: RwSignal<T>,
    seq: u64,
    load: impl Fn(Option<Micros>) -> Loading + 'static,
) -> RwSignal<bool>
where
    T: Send + Sync + 'static,
    Loading: Future<Output = Result<T, ApiError>> + 'static,
{
    let live = use_context::<Live>().unwrap_or_default();
    let is_stale = detect_changes(live, seq);
    reload_when_stale(data, is_stale, move || load(live.past.at.get()));
    is_stale
}

/// Reloads `data` whenever `is_stale` is set. At most one request runs at a time, and one that
/// times out is sent again.
pub(crate) fn reload_when_stale<T, Loading>(
    data: RwSignal<T>,
    is_stale: RwSignal<bool>,
    load: impl Fn() -> Loading + 'static,
) where
    T: Send + Sync + 'static,
    Loading: Future<Output = Result<T, ApiError>> + 'static,
{
    let is_loading = RwSignal::new(false);
    let timeout = Timeout::new();
    effect(move |_| {
        if is_loading.get() || !is_stale.get() {
            return;
        }
        is_stale.set(false);
        is_loading.set(true);
        let loading = untrack(&load);
        let request = Box::pin(async move {
            // After an error, the header shows that the page is behind, and the next change tries again.
            if let Ok(fresh) = loading.await {
                data.try_set(fresh);
            }
        });
        let timeout = timeout.clone();
        spawn_local(async move {
            if timeout.run(request).await.is_err() {
                is_stale.try_set(true);
            }
            is_loading.try_set(false);
        });
    });
}

/// Sets `is_stale` at an interval. A hidden page does not reload, so that it causes no queries.
pub(crate) fn poll(is_stale: RwSignal<bool>, interval: Memo<Option<Duration>>) {
    let reload = move || {
        if !document().hidden() {
            is_stale.set(true);
        }
    };
    effect(move |_| {
        if let Some(Ok(timer)) = interval.get().map(|every| set_interval_with_handle(reload, every))
        {
            on_cleanup(move || timer.clear());
        }
    });
}

/// Reloads a reading when the incident is resolved or reopened, or the page moves to another time.
pub(crate) fn reload_with_status(page: PageContext, is_stale: RwSignal<bool>) {
    let past = use_context::<Live>().unwrap_or_default().past;
    effect(move |previous: Option<_>| {
        let status =
            page.header.with(|header| (header.state, header.closed.is_some(), past.at.get()));
        if previous.is_some_and(|previous| previous != status) {
            is_stale.set(true);
        }
        status
    });
}

/// Changes only when the cards look different, so that a reload does not close their menus.
pub(crate) fn memoize_cards(
    cards: impl Fn() -> Vec<ChartCard> + Send + Sync + 'static,
) -> Memo<Vec<ChartCard>> {
    let differ = |old: Option<&Vec<ChartCard>>, new: Option<&Vec<ChartCard>>| {
        old.zip(new).is_none_or(|(old, new)| !look_the_same(old, new))
    };
    Memo::new_with_compare(move |_| cards(), differ)
}

fn detect_changes(live: Live, seq: u64) -> RwSignal<bool> {
    let is_stale = RwSignal::new(false);
    effect(move |previous: Option<Option<(u64, usize)>>| {
        let previous = previous.flatten();
        let Some(incident) = live.with_displayed(|incident| incident.cloned()) else {
            return previous;
        };
        let revision =
            ((incident.views.chart_revision)(&incident.state), incident.state.questions.len());
        if previous.map_or(incident.state.seq != seq, |previous| previous != revision) {
            is_stale.set(true);
        }
        Some(revision)
    });
    is_stale
}
