//! Reads a file, or a list of lines, as values over time.

use super::column::Column;
use super::table::InputTable;
use super::times;
use evidence::time::{Micros, Window};
use recovery::episode_comparison::{MAX_SERIES, Sample, Signals, SignalsByName, choose_step};
use service_types::calculations::ColumnType;
use std::collections::{BTreeMap, HashSet};

/// A column with more values holds messages or IDs, and names no series.
const MAX_LABEL_VALUES: usize = 500;
/// More than any logging library has.
const MAX_LOG_LEVELS: usize = 12;
const MAX_BUCKETS: u32 = 20_000;

impl InputTable {
    /// What the table measures, or else the number of its rows, at a step that suits the episodes.
    /// `None` if it has no times.
    pub fn to_signals(&self, episodes: &[Window]) -> Option<Signals> {
        let written = self.find_time()?.values();
        let times: BTreeMap<_, _> =
            written.filter_map(|(row, text)| Some((row, times::parse(text)?))).collect();
        let mut signals = match self.measure.and_then(|index| self.columns.get(index)) {
            Some(measure) => self.read_measures(&times, measure),
            None => self.count_rows(&times, episodes)?,
        };
        signals.is_partial = !self.marks.missing.is_empty() || !self.marks.truncated.is_empty();
        signals.missing.clone_from(&self.marks.missing);
        signals.truncated.clone_from(&self.marks.truncated);
        signals.warnings.clone_from(&self.marks.warnings);
        if times.len() < self.rows {
            let skipped = self.rows - times.len();
            signals.warnings.push(format!("no time was found in {skipped} of {} rows", self.rows));
        }
        Some(signals)
    }

    /// Delimited text gives a series for each column of numbers. If its times repeat, its labels tell
    /// the rows of one time apart.
    fn read_measures(&self, times: &BTreeMap<usize, Micros>, main: &Column) -> Signals {
        let is_delimited = !self.lines.is_empty();
        let (measures, mut labels): (Vec<_>, Vec<_>) = self.columns.iter().partition(|column| {
            let is_quantity = column.is_numeric() && !column.is_numbering();
            column.name == main.name || is_delimited && is_quantity && !column.may_hold_unix_times()
        });
        let has_labels = is_delimited && times.values().collect::<HashSet<_>>().len() < times.len();
        labels.retain(|column| {
            let limit = MAX_LABEL_VALUES.min(self.rows / 2);
            has_labels
                && (column.kind == ColumnType::Text || column.is_numbering())
                && column.list_distinct(limit).is_some_and(|values| values.len() > 1)
        });
        let mut named = SignalsByName::new();
        for measure in &measures {
            let mut cursors: Vec<_> =
                labels.iter().map(|label| label.values().peekable()).collect();
            for (row, text) in measure.values() {
                let Some((&at, value)) = times.get(&row).zip(text.parse().ok()) else { continue };
                let keys: Vec<_> = cursors
                    .iter_mut()
                    .filter_map(|cursor| {
                        while cursor.next_if(|(own, _)| *own < row).is_some() {}
                        cursor.next_if(|(own, _)| *own == row).map(|(_, key)| key)
                    })
                    .collect();
                let name = Signals::name_measure(&keys, &measure.name, measures.len());
                named.entry(name).or_default().push(Sample { at, value });
                // The comparison refuses this many, so the rest need not take memory.
                if named.len() > MAX_SERIES {
                    break;
                }
            }
        }
        Signals::new(named, None)
    }

    /// Counts all rows, and those of each log level.
    fn count_rows(&self, times: &BTreeMap<usize, Micros>, episodes: &[Window]) -> Option<Signals> {
        let span = self.span()?;
        let step_secs = choose_step(episodes, span, MAX_BUCKETS);
        let step = i64::from(step_secs);
        let find_bucket = |at: Micros| at.secs().div_euclid(step);
        let levels = self.get_column("level").filter(|column| {
            column.list_distinct(MAX_LOG_LEVELS).is_some_and(|levels| levels.len() > 1)
        });
        let all = times.keys().map(|row| (*row, "All lines"));
        let mut counts = BTreeMap::<&str, BTreeMap<i64, u64>>::new();
        for (row, name) in all.chain(levels.into_iter().flat_map(Column::values)) {
            if let Some(at) = times.get(&row) {
                *counts.entry(name).or_default().entry(find_bucket(*at)).or_default() += 1;
            }
        }
        let named = counts.into_iter().map(|(name, counts)| {
            let buckets = (find_bucket(span.start)..=find_bucket(span.end)).map(|bucket| {
                (Micros::from_secs(bucket * step), counts.get(&bucket).copied().unwrap_or(0))
            });
            (name, buckets.collect())
        });
        Some(Signals::of_counts(named, step_secs))
    }
}
