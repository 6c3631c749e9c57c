//! A part of a store that is small enough to load into a real server.

use std::ops::RangeInclusive;
use std::sync::Arc;

use super::{AlertRule, Labels, Metadata, MetricStore, Sample};

/// Spans of time, in milliseconds since 1970. They are kept in order and do not overlap.
#[derive(Clone, Debug, Default)]
pub struct Windows(Arc<[RangeInclusive<i64>]>);

impl FromIterator<RangeInclusive<i64>> for Windows {
    fn from_iter<Spans: IntoIterator<Item = RangeInclusive<i64>>>(spans: Spans) -> Self {
        let mut spans: Vec<_> = spans.into_iter().filter(|span| !span.is_empty()).collect();
        spans.sort_by_key(|span| *span.start());
        spans.dedup_by(|later, earlier| {
            let overlaps = later.start() <= earlier.end();
            if overlaps {
                *earlier = *earlier.start()..=*later.end().max(earlier.end());
            }
            overlaps
        });
        Self(spans.into())
    }
}

impl Windows {
    /// The parts of the windows that lie in `span`, oldest first.
    fn clip(
        &self,
        span: RangeInclusive<i64>,
    ) -> impl DoubleEndedIterator<Item = RangeInclusive<i64>> {
        let (start, end) = span.into_inner();
        let first = self.0.partition_point(|window| *window.end() < start);
        let after_last = self.0.partition_point(|window| *window.start() <= end);
        let touched = self.0.get(first..after_last).unwrap_or_default();
        touched.iter().map(move |window| start.max(*window.start())..=end.min(*window.end()))
    }
}

/// Hides a store's samples outside some windows. A series stays listed even if it has none left.
pub struct Bounded {
    store: Arc<dyn MetricStore>,
    /// The windows of each series.
    windows: Vec<Windows>,
}

impl Bounded {
    /// Shows the same windows of every series.
    pub fn new(
        store: Arc<dyn MetricStore>,
        windows_ms: impl IntoIterator<Item = RangeInclusive<i64>>,
    ) -> Self {
        let windows: Windows = windows_ms.into_iter().collect();
        Self::per_series(store, |_| windows.clone())
    }

    /// Shows the windows that `choose` returns for each series. A clone of [`Windows`] is cheap.
    pub fn per_series(store: Arc<dyn MetricStore>, choose: impl FnMut(&Labels) -> Windows) -> Self {
        let windows = store.series().iter().map(choose).collect();
        Self { store, windows }
    }
}

impl MetricStore for Bounded {
    fn series(&self) -> &[Labels] {
        self.store.series()
    }

    fn read(&self, series: usize, window_ms: RangeInclusive<i64>, samples: &mut Vec<Sample>) {
        let Some(windows) = self.windows.get(series) else { return };
        for part in windows.clip(window_ms) {
            self.store.read(series, part, samples);
        }
    }

    fn read_latest(&self, series: usize, window_ms: RangeInclusive<i64>) -> Option<Sample> {
        let mut newest_first = self.windows.get(series)?.clip(window_ms).rev();
        newest_first.find_map(|part| self.store.read_latest(series, part))
    }

    fn find_next_scrape(&self, after_ms: i64) -> i64 {
        self.store.find_next_scrape(after_ms)
    }

    fn metadata(&self) -> &[Metadata] {
        self.store.metadata()
    }

    fn rules(&self) -> &[AlertRule] {
        self.store.rules()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_are_sorted_merged_and_clipped() {
        let windows: Windows = [50..=60, 0..=20, 5..=10, 20..=30, 90..=99].into_iter().collect();
        assert_eq!(windows.clip(10..=55).collect::<Vec<_>>(), [10..=30, 50..=55]);
        assert_eq!(windows.clip(31..=49).count(), 0);
    }
}
