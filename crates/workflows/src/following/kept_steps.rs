//! Keeps the settled steps of each reading in memory, so that the next one fetches only the others.
//!
//! Only the reader can tell from a result up to when its samples have arrived. It therefore gets the
//! whole window, and then says how much of it to keep. Every reading still sends a query, and so meets
//! the source's policy. A server that has kept nothing fetches the whole window.

use super::AlertFollower;
use core_services::caches::Derived;
use core_services::parsing::compute;
use core_services::queries::peek::{PeekedSeries, Reader};
use evidence::query::Query;
use evidence::reading::{Point, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use ledger::id::LedgerId;
use sources::clock::is_recent;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The samples of one target can arrive a usual scrape interval after those of another.
const OVERLAP_SECS: i64 = 15;
/// Outlasts the five minutes between two readings of a quiet rule.
const LIFETIME_SECS: i64 = 600;
/// Two hours of one series with its checks take about 70 kB, so this holds some 450 such incidents.
const MAX_BYTES: usize = 32 << 20;
/// A query with one of these has other values in another window.
const WINDOW_FUNCTIONS: [&str; 2] = ["start()", "end()"];

type Labels = Vec<(String, String)>;

/// The steps that one server has kept.
#[derive(Default)]
pub(crate) struct KeptSteps(Mutex<Results>);

/// Its lock is never held across an await.
#[derive(Default)]
struct Results {
    by_query: HashMap<Key, Arc<KeptResult>>,
    /// Lets a reading notice a redaction or deletion that came while its query was running.
    forget_count: u64,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Key {
    ledger: LedgerId,
    source: String,
    text: String,
    step_secs: i64,
}

struct KeptResult {
    read_at: Micros,
    window: Window,
    series: Vec<PackedSeries>,
    size_bytes: usize,
}

/// It takes less than half the memory of a [`Series`], which allocates each value.
struct PackedSeries {
    labels: Labels,
    times: Vec<Micros>,
    /// Separated by spaces.
    values: String,
}

/// One reading of a range query.
pub(super) struct Renewal {
    kept: Arc<KeptSteps>,
    key: Key,
    window: Window,
    read_at: Micros,
    forget_count: u64,
    /// Whether the source may have left data out of the new steps.
    pub is_partial: bool,
}

/// The result of a range query over its whole window.
pub(super) struct Steps {
    pub series: Vec<Series>,
    pub renewal: Renewal,
}

impl AlertFollower {
    /// Stores no evidence. The error says why there is no answer.
    pub(super) async fn peek_steps(
        &self,
        reader: Reader<'_>,
        mut query: Query,
    ) -> Result<Steps, String> {
        let key = Key {
            ledger: reader.ledger.clone(),
            source: reader.source.to_owned(),
            text: query.ask.text().to_owned(),
            step_secs: query.ask.step_secs().map_or(1, i64::from).max(1),
        };
        let mut renewal =
            Renewal::begin(&self.memory.kept_steps, key, query.window, self.clock.now());
        let Some((earlier, reused)) = renewal.find_reusable() else {
            let PeekedSeries { series, is_partial } =
                self.queries.peek_partial_series(reader, query).await?;
            renewal.is_partial = is_partial;
            return Ok(Steps { series, renewal });
        };
        query.window.start = reused.end.plus_secs(renewal.key.step_secs);
        let fresh = self.queries.peek_partial_series(reader, query).await?;
        renewal.is_partial = fresh.is_partial;
        let series = compute(reader.ledger, move || earlier.join(reused, fresh.series)).await;
        Ok(Steps { series: series.map_err(|error| error.to_string())?, renewal })
    }
}

impl KeptSteps {
    fn lock(&self) -> MutexGuard<'_, Results> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Renewal {
    fn begin(kept: &Arc<KeptSteps>, key: Key, window: Window, read_at: Micros) -> Self {
        let forget_count = kept.lock().forget_count;
        Self { kept: kept.clone(), key, window, read_at, forget_count, is_partial: false }
    }

    /// The kept result, and the first steps of the window that it answers. At least two steps are left
    /// to fetch, because a range query needs a length.
    fn find_reusable(&self) -> Option<(Arc<KeptResult>, Window)> {
        let earlier = self.kept.lock().by_query.get(&self.key).cloned()?;
        let (start, step_secs) = (self.window.start, self.key.step_secs);
        let end = earlier.window.end.min(self.find_step_before(self.window.end, 2 * step_secs));
        let has_same_steps =
            (start.0 - earlier.window.start.0) % Micros::from_secs(step_secs).0 == 0;
        let is_usable = is_recent(earlier.read_at, LIFETIME_SECS, self.read_at)
            && has_same_steps
            && (earlier.window.start..=end).contains(&start);
        is_usable.then_some((earlier, Window { start, end }))
    }

    /// The last step that is at least `margin_secs` before `at`.
    fn find_step_before(&self, at: Micros, margin_secs: i64) -> Micros {
        let latest = at.plus_secs(-margin_secs).0;
        let step = Micros::from_secs(self.key.step_secs).0;
        Micros(latest - (latest - self.window.start.0).rem_euclid(step))
    }

    /// Keeps the steps of `series` for the next reading. `settled` is the time up to which their samples
    /// have arrived.
    pub fn keep(&self, series: &[Series], settled: Micros) {
        if self.is_partial || WINDOW_FUNCTIONS.iter().any(|name| self.key.text.contains(name)) {
            return;
        }
        let end = self.find_step_before(settled.min(self.window.end), OVERLAP_SECS);
        let series: Vec<_> = series.iter().map(|one| PackedSeries::new(one, end)).collect();
        let size_bytes =
            self.key.text.len() + series.iter().map(PackedSeries::measure).sum::<usize>();
        let window = Window { end, ..self.window };
        let result = KeptResult { read_at: self.read_at, window, series, size_bytes };

        let mut results = self.kept.lock();
        if results.forget_count != self.forget_count {
            return;
        }
        results.by_query.remove(&self.key);
        results.by_query.retain(|_, other| is_recent(other.read_at, LIFETIME_SECS, self.read_at));
        // Readings take turns, so evicting the oldest result would evict the one that is needed next.
        let used_bytes: usize = results.by_query.values().map(|other| other.size_bytes).sum();
        if used_bytes + size_bytes <= MAX_BYTES {
            results.by_query.insert(self.key.clone(), Arc::new(result));
        }
    }
}

impl KeptResult {
    /// The kept steps within `reused`, followed by the `fresh` ones. Like Prometheus, it sorts the series
    /// by their labels.
    fn join(&self, reused: Window, fresh: Vec<Series>) -> Vec<Series> {
        let unpack = |packed: &PackedSeries| (packed.labels.clone(), packed.list_points(reused));
        let mut earlier: BTreeMap<_, _> = self.series.iter().map(unpack).collect();
        let mut joined = Vec::new();
        for Series { labels, points: later, histograms, .. } in fresh {
            let mut points = earlier.remove(&labels).unwrap_or_default();
            // Some sources move the start of a window back to a step of their own.
            points.extend(later.into_iter().filter(|point| point.at > reused.end));
            joined.push(Series::new(labels, points, histograms));
        }
        let ended = earlier.into_iter().filter(|(_, points)| !points.is_empty());
        joined.extend(ended.map(|(labels, points)| Series::new(labels, points, 0)));
        joined.sort_by(|one, other| one.labels.cmp(&other.labels));
        joined
    }
}

impl PackedSeries {
    fn new(series: &Series, end: Micros) -> Self {
        let points = || series.points.iter().take_while(|point| point.at <= end);
        let mut times: Vec<_> = points().map(|point| point.at).collect();
        times.shrink_to_fit();
        let values = points().map(|point| point.value.text()).collect::<Vec<_>>().join(" ");
        Self { labels: series.labels.clone(), times, values }
    }

    fn list_points(&self, window: Window) -> Vec<Point> {
        let pairs = self.times.iter().zip(self.values.split(' '));
        let inside = pairs.filter(|(at, _)| (window.start..=window.end).contains(*at));
        inside
            .filter_map(|(at, text)| Some(Point { at: *at, value: Number::parse(text)? }))
            .collect()
    }

    /// In bytes.
    fn measure(&self) -> usize {
        let texts = self.labels.iter().map(|(name, value)| name.len() + value.len());
        size_of::<Self>()
            + size_of_val(self.labels.as_slice())
            + texts.sum::<usize>()
            + size_of_val(self.times.as_slice())
            + self.values.len()
    }
}

#[cfg(test)]
mod tests;

impl Derived for KeptSteps {
    /// Labels can hold text that has been redacted, or belong to a deleted incident.
    fn forget(&self, ledger: &LedgerId) {
        let mut results = self.lock();
        results.by_query.retain(|key, _| key.ledger != *ledger);
        results.forget_count += 1;
    }
}
