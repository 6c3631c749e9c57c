//! Caches recent pages, so that requests for their charts and tables do not repeat the analysis.

use super::analysis::Analysis;
use super::{Loader, page};
use crate::Engine;
use crate::csv::{format_table, write_rows};
use api::charts::LeadershipDashboard;
use api::error::ApiError;
use api::records::{LeadershipParams, LeadershipSection};
use evidence::kafka::Stall;
use evidence::time::{Micros, Window};
use ledger::id::LedgerId;
use ledger::state::State;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::OnceCell;

const MAX_CACHED_VIEWS: usize = 8;

/// The data behind a page's charts and tables.
pub struct View {
    pub(super) analysis: Analysis,
    /// Their tables are not truncated.
    pub(super) sections: Vec<LeadershipSection>,
    /// Whether a newer reading failed, or another one stands in for the selected one.
    pub(super) has_notices: bool,
}

impl View {
    /// The sections with their complete tables.
    pub fn sections(&self) -> &[LeadershipSection] {
        &self.sections
    }

    /// The largest leadership shifts in time order, with each broker's loss or gain.
    pub fn shifts(&self) -> Vec<(Window, Vec<String>)> {
        let Some(history) = &self.analysis.history else { return Vec::new() };
        history.shifts.iter().map(|shift| (*shift, history.describe_changes(*shift))).collect()
    }

    /// The periods in which brokers stalled, earliest first.
    pub fn stalls(&self) -> &[Stall] {
        self.analysis.stalls()
    }

    /// Builds the ECharts option of the chart named `part`. `broker` selects a per-broker chart.
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        self.analysis.chart(part, broker).ok_or(ApiError::Missing)
    }

    /// A chart's title and attribution, taken from its section.
    pub fn caption(&self, part: &str, broker: &str) -> (String, String) {
        let part = if part == "broker" { "history" } else { part };
        let query = self.analysis.build_query_string(&[("part", part)]);
        let has_chart =
            |section: &&LeadershipSection| section.charts.iter().any(|chart| chart.query == query);
        let Some(section) = self.sections.iter().find(has_chart) else { return Default::default() };
        let title = if broker.is_empty() {
            section.title.clone()
        } else {
            format!("{broker}: {}", section.title)
        };
        let cites = section.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        (title, format!("{} {cites}", section.about))
    }

    /// A section's untruncated table as CSV.
    pub fn table(&self, section: usize) -> Result<Vec<u8>, ApiError> {
        write_rows(format_table(
            self.sections
                .get(section)
                .and_then(|section| section.table.as_ref())
                .ok_or(ApiError::Missing)?,
        ))
    }
}

/// A ledger, its sequence number and the page's parameters.
type Key = (LedgerId, u64, LeadershipParams);
/// Empty until the view is built. Concurrent requests wait for it.
type Slot = Arc<OnceCell<Arc<View>>>;

/// The views of the last pages.
#[derive(Default)]
pub struct Views(Mutex<ViewCache>);

#[derive(Default)]
struct ViewCache {
    /// Oldest first.
    slots: VecDeque<(Key, Slot)>,
    /// How often the cache has been cleared.
    generation: u64,
}

impl Views {
    fn cache(&self) -> MutexGuard<'_, ViewCache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn slot(&self, key: Key) -> Slot {
        let mut cache = self.cache();
        if let Some((_, slot)) = cache.slots.iter().find(|(other, _)| *other == key) {
            return slot.clone();
        }
        if cache.slots.len() == MAX_CACHED_VIEWS {
            cache.slots.pop_front();
        }
        let slot = Slot::default();
        cache.slots.push_back((key, slot.clone()));
        slot
    }

    /// Read before building a view, so that [`Self::insert`] can detect a redaction in between.
    pub(super) fn generation(&self) -> u64 {
        self.cache().generation
    }

    /// Caches a view unless the cache was cleared while it was built: it may contain redacted text.
    pub(super) fn insert(&self, generation: u64, key: Key, view: View) {
        // The order matters: a slot cleared after this point can no longer be found.
        let slot = self.slot(key);
        if self.generation() == generation {
            // The same page may be there already.
            let _ = slot.set(Arc::new(view));
        }
    }

    /// Must be called after a redaction, because cached views may contain the redacted text.
    pub fn clear(&self) {
        let mut cache = self.cache();
        cache.slots.clear();
        cache.generation += 1;
    }
}

impl Engine {
    /// The leadership page of a state.
    pub(crate) async fn leadership_page(
        &self,
        ledger: &LedgerId,
        state: &State,
        params: LeadershipParams,
    ) -> Result<LeadershipDashboard, ApiError> {
        let generation = self.0.leadership.generation();
        let (page, view) =
            page(self.bodies.as_ref(), ledger, state, params, self.clock.now()).await?;
        let analysis = view.as_ref().map(|view| &view.analysis);
        let history = analysis.and_then(|analysis| analysis.history.as_ref());
        let dashboard = LeadershipDashboard {
            page,
            snapshot: analysis.map(Analysis::snapshot_cards).unwrap_or_default(),
            has_warning: view
                .as_ref()
                .is_none_or(|view| view.has_notices || view.analysis.has_warning()),
            history: analysis.and_then(Analysis::history_links),
            times: history.map(|history| history.times.clone()).unwrap_or_default(),
        };
        if let Some(view) = view {
            let key = (ledger.clone(), state.seq, view.analysis.params.clone());
            self.0.leadership.insert(generation, key, view);
        }
        Ok(dashboard)
    }

    /// Returns the page's data at `seq`, by default the latest. `Missing` if `seq` is in the
    /// future.
    pub async fn leadership_view(
        &self,
        ledger: &LedgerId,
        latest: &Arc<State>,
        seq: Option<u64>,
        params: LeadershipParams,
    ) -> Result<Arc<View>, ApiError> {
        let seq = seq.unwrap_or(latest.seq);
        if seq > latest.seq {
            return Err(ApiError::Missing);
        }
        let slot = self.0.leadership.slot((ledger.clone(), seq, params.clone()));
        let view = slot.get_or_try_init(|| async {
            let state = if seq == latest.seq {
                latest.clone()
            } else {
                Arc::new(self.state_after(ledger, seq).await?)
            };
            let loader = Loader::new(self.bodies.as_ref(), ledger, &state);
            let (view, _) = loader.view(params, &loader.list_readings().await, Micros(0)).await?;
            view.map(Arc::new).ok_or(ApiError::Missing)
        });
        view.await.cloned()
    }
}

/// Builds a query string from the page part, the sequence number and all selections.
pub(super) fn encode_query(params: &LeadershipParams, seq: u64, part: &[(&str, &str)]) -> String {
    let fields = [
        ("of", &params.of),
        ("at", &params.at),
        ("topics", &params.topics),
        ("signal", &params.signal),
        ("beside", &params.beside),
        ("names", &params.names),
        ("over", &params.over),
        ("with", &params.with),
        ("then", &params.then),
        ("groups", &params.groups),
    ];
    let mut query = url::form_urlencoded::Serializer::new(String::new());
    query.extend_pairs(part).append_pair("seq", &seq.to_string());
    query.extend_pairs(fields.into_iter().filter(|(_, value)| !value.is_empty()));
    query.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_view_is_cached_until_a_redaction() {
        let views = Views::default();
        let slot =
            || views.slot((LedgerId("0199-test".to_owned()), 7, LeadershipParams::default()));
        let first = slot();
        let same = Arc::ptr_eq(&first, &slot());
        views.clear();
        assert_eq!((same, Arc::ptr_eq(&first, &slot())), (true, false));
    }
}
