//! Caches recent pages, so that requests for their charts and tables do not repeat the analysis.

use super::super::Engine;
use super::super::csv::{format_table, write_rows};
use super::analysis::Chosen;
use super::{Loader, page};
use api::error::ApiError;
use api::records::{LeadershipPage, LeadershipParams, LeadershipSection};
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::state::State;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::OnceCell;

const MAX_CACHED_VIEWS: usize = 8;

/// The data behind a page's charts and tables.
pub struct View {
    pub(super) chosen: Chosen,
    /// Their tables are not truncated.
    pub(super) sheets: Vec<LeadershipSection>,
}

impl View {
    /// Builds the ECharts option of the chart named `part`. `broker` selects a per-broker chart.
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        self.chosen.chart(part, broker).ok_or(ApiError::Missing)
    }

    /// A chart's title and attribution, taken from its section.
    pub fn caption(&self, part: &str, broker: &str) -> (String, String) {
        let parts: Vec<(&str, &str)> = [("part", part), ("broker", broker)]
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .collect();
        let query = self.chosen.address(&parts);
        let found = self.sheets.iter().find_map(|sheet| {
            Some((sheet, sheet.charts.iter().find(|chart| chart.query == query)?))
        });
        let Some((sheet, chart)) = found else { return Default::default() };
        let title = if chart.title.is_empty() {
            sheet.title.clone()
        } else {
            format!("{}: {}", chart.title, sheet.title)
        };
        let cites = sheet.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        (title, format!("{} {cites}", sheet.about))
    }

    /// A section's untruncated table as CSV.
    pub fn table(&self, sheet: usize) -> Result<Vec<u8>, ApiError> {
        write_rows(format_table(
            self.sheets
                .get(sheet)
                .and_then(|sheet| sheet.table.as_ref())
                .ok_or(ApiError::Missing)?,
        ))
    }
}

/// A ledger, its sequence number and the page's parameters.
type Key = (LedgerId, u64, LeadershipParams);
/// Empty until the view is built. Concurrent requests wait for it.
type Place = Arc<OnceCell<Arc<View>>>;

/// The views of the last pages.
#[derive(Default)]
pub struct Views(Mutex<ViewCache>);

#[derive(Default)]
struct ViewCache {
    /// Oldest first.
    places: VecDeque<(Key, Place)>,
    /// How often the cache has been cleared.
    generation: u64,
}

impl Views {
    fn cache(&self) -> MutexGuard<'_, ViewCache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn place(&self, key: Key) -> Place {
        let mut cache = self.cache();
        if let Some((_, place)) = cache.places.iter().find(|(other, _)| *other == key) {
            return place.clone();
        }
        if cache.places.len() == MAX_CACHED_VIEWS {
            cache.places.pop_front();
        }
        let place = Place::default();
        cache.places.push_back((key, place.clone()));
        place
    }

    /// Read before building a view, so that [`Self::keep`] can detect a redaction in between.
    pub(super) fn generation(&self) -> u64 {
        self.cache().generation
    }

    /// Caches a view unless the cache was cleared while it was built: it may contain redacted text.
    pub(super) fn keep(&self, begun: u64, key: Key, view: View) {
        // The order matters: a slot cleared after this point can no longer be found.
        let place = self.place(key);
        if self.generation() == begun {
            // The same page may be there already.
            let _ = place.set(Arc::new(view));
        }
    }

    /// Must be called after a redaction, because cached views may contain the redacted text.
    pub fn clear(&self) {
        let mut cache = self.cache();
        cache.places.clear();
        cache.generation += 1;
    }
}

impl Engine {
    /// The leadership page of a state.
    pub(crate) async fn leadership_page(
        &self,
        ledger: &LedgerId,
        state: &State,
        ask: LeadershipParams,
    ) -> Result<LeadershipPage, ApiError> {
        let begun = self.0.leadership.generation();
        let (page, view) = page(self.bodies.as_ref(), ledger, state, ask, self.clock.now()).await?;
        if let Some(view) = view {
            self.0.leadership.keep(begun, (ledger.clone(), state.seq, page.ask.clone()), view);
        }
        Ok(page)
    }

    /// Returns the page's data at `seq`, by default the latest. `Missing` if `seq` is in the
    /// future.
    pub async fn leadership_view(
        &self,
        ledger: &LedgerId,
        now: &Arc<State>,
        seq: Option<u64>,
        ask: LeadershipParams,
    ) -> Result<Arc<View>, ApiError> {
        let seq = seq.unwrap_or(now.seq);
        if seq > now.seq {
            return Err(ApiError::Missing);
        }
        let place = self.0.leadership.place((ledger.clone(), seq, ask.clone()));
        let made = place.get_or_try_init(|| async {
            let state = if seq == now.seq {
                now.clone()
            } else {
                Arc::new(self.state_after(ledger, seq).await?)
            };
            let loader = Loader::new(self.bodies.as_ref(), ledger, &state);
            let (view, _) = loader.view(ask, &loader.readings().await, Micros(0)).await?;
            view.map(Arc::new).ok_or(ApiError::Missing)
        });
        made.await.cloned()
    }
}

/// Builds a query string from the page part, the sequence number and all selections.
pub(super) fn query_text(ask: &LeadershipParams, seq: u64, part: &[(&str, &str)]) -> String {
    let fields = [
        ("of", &ask.of),
        ("at", &ask.at),
        ("topics", &ask.topics),
        ("signal", &ask.signal),
        ("beside", &ask.beside),
        ("names", &ask.names),
        ("over", &ask.over),
        ("with", &ask.with),
        ("then", &ask.then),
        ("groups", &ask.groups),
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
        let place =
            || views.place((LedgerId("0199-test".to_owned()), 7, LeadershipParams::default()));
        let first = place();
        let same = Arc::ptr_eq(&first, &place());
        views.clear();
        assert_eq!((same, Arc::ptr_eq(&first, &place())), (true, false));
    }
}
