//! The last pages, so that their charts and tables are taken from them and not each made anew.
//!
//! An address of a chart or table names the state and everything that was chosen: what it leads to never changes, but for what is taken out of
//! the record.

use super::super::Engine;
use super::super::csv::{file_of, of_table};
use super::chosen::Chosen;
use super::{Loader, page};
use api::error::ApiError;
use api::records::{LeadershipAsk, LeadershipPage, Sheet};
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::state::State;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::OnceCell;

/// Pages that are kept.
const KEPT: usize = 8;

/// What the charts and tables of a page are taken from.
pub struct View {
    pub(super) chosen: Chosen,
    /// With whole tables.
    pub(super) sheets: Vec<Sheet>,
}

impl View {
    /// A chart as an ECharts option; `part` says which, `broker` whose.
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        self.chosen.chart(part, broker).ok_or(ApiError::Missing)
    }

    /// The title of a chart, and what it shows by which evidence, as its sheet says it.
    pub fn caption(&self, part: &str, broker: &str) -> (String, String) {
        let parts: Vec<(&str, &str)> = [("part", part), ("broker", broker)].into_iter().filter(|(_, value)| !value.is_empty()).collect();
        let query = self.chosen.address(&parts);
        let found = self.sheets.iter().find_map(|sheet| Some((sheet, sheet.charts.iter().find(|chart| chart.query == query)?)));
        let Some((sheet, chart)) = found else { return Default::default() };
        let title = if chart.title.is_empty() { sheet.title.clone() } else { format!("{}: {}", chart.title, sheet.title) };
        let cites = sheet.cites.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        (title, format!("{} {cites}", sheet.about))
    }

    /// The whole table of a sheet as CSV.
    pub fn table(&self, sheet: usize) -> Result<Vec<u8>, ApiError> {
        file_of(of_table(self.sheets.get(sheet).and_then(|sheet| sheet.table.as_ref()).ok_or(ApiError::Missing)?))
    }
}

/// A ledger, its seq, and what was asked for.
type Key = (LedgerId, u64, LeadershipAsk);
/// Empty until the view was made: whoever asks meanwhile waits for it.
type Place = Arc<OnceCell<Arc<View>>>;

/// The views of the last pages.
#[derive(Default)]
pub struct Views(Mutex<Kept>);

#[derive(Default)]
struct Kept {
    /// Oldest first.
    places: VecDeque<(Key, Place)>,
    /// How often all were forgotten.
    generation: u64,
}

impl Views {
    fn kept(&self) -> MutexGuard<'_, Kept> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn place(&self, key: Key) -> Place {
        let mut kept = self.kept();
        if let Some((_, place)) = kept.places.iter().find(|(other, _)| *other == key) {
            return place.clone();
        }
        if kept.places.len() == KEPT {
            kept.places.pop_front();
        }
        let place = Place::default();
        kept.places.push_back((key, place.clone()));
        place
    }

    /// What [`Self::keep`] needs to know of the time before a view was made.
    pub(super) fn generation(&self) -> u64 {
        self.kept().generation
    }

    /// Keeps a view, unless all were forgotten since it was begun: it may hold what was taken out.
    pub(super) fn keep(&self, begun: u64, key: Key, view: View) {
        // In this order: a place that is forgotten from here on is found by nobody.
        let place = self.place(key);
        if self.generation() == begun {
            // The same page may be there already.
            let _ = place.set(Arc::new(view));
        }
    }

    /// Forgets every view: something was taken out of the record, and may stand in one.
    pub fn forget(&self) {
        let mut kept = self.kept();
        kept.places.clear();
        kept.generation += 1;
    }
}

impl Engine {
    /// The leadership page of a state.
    pub(crate) async fn leadership_page(&self, ledger: &LedgerId, state: &State, ask: LeadershipAsk) -> Result<LeadershipPage, ApiError> {
        let begun = self.0.leadership.generation();
        let (page, view) = page(self.bodies.as_ref(), ledger, state, ask, self.clock.now()).await?;
        if let Some(view) = view {
            self.0.leadership.keep(begun, (ledger.clone(), state.seq, page.ask.clone()), view);
        }
        Ok(page)
    }

    /// What a chart or table of the page is taken from; without a seq, as it is now. `Missing` for a state that is still to come.
    pub async fn leadership_view(
        &self,
        ledger: &LedgerId,
        now: &Arc<State>,
        seq: Option<u64>,
        ask: LeadershipAsk,
    ) -> Result<Arc<View>, ApiError> {
        let seq = seq.unwrap_or(now.seq);
        if seq > now.seq {
            return Err(ApiError::Missing);
        }
        let place = self.0.leadership.place((ledger.clone(), seq, ask.clone()));
        let made = place.get_or_try_init(|| async {
            let state = if seq == now.seq { now.clone() } else { Arc::new(self.state_after(ledger, seq).await?) };
            let loader = Loader::new(self.bodies.as_ref(), ledger, &state);
            let (view, _) = loader.view(ask, &loader.readings().await, Micros(0)).await?;
            view.map(Arc::new).ok_or(ApiError::Missing)
        });
        made.await.cloned()
    }
}

/// The query of an address: a part of the page, the state, and everything that was chosen.
pub(super) fn query_text(ask: &LeadershipAsk, seq: u64, part: &[(&str, &str)]) -> String {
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
    fn a_page_has_one_view_until_something_is_taken_out_of_the_record() {
        let views = Views::default();
        let place = || views.place((LedgerId("0199-test".to_owned()), 7, LeadershipAsk::default()));
        let first = place();
        let same = Arc::ptr_eq(&first, &place());
        views.forget();
        assert_eq!((same, Arc::ptr_eq(&first, &place())), (true, false));
    }
}
