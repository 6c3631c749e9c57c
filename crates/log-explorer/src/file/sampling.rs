//! Samples entries to find the fields that differ.
//!
//! Each side of the comparison keeps a uniform random sample of its entries, in one pass. For example,
//! of 200,000 entries it keeps 4,000, each of which stands for 50.

use super::Collector;
use super::entries::{shrink, weigh};
use crate::differences::{compare_groups, compare_slowest, compare_windows};
use crate::filter::passes;
use crate::sample::Sample;
use evidence::telemetry::Roles;
use evidence::time::Window;
use service_types::explore::{Content, LogLine, Selection, Severity};
use std::hash::{DefaultHasher, Hash, Hasher};

/// For each side. It gives a share to within about two percentage points.
const SAMPLE_LINES: usize = 4_000;
/// Bounds the memory of each side. A sample of long entries has fewer of them.
const SAMPLE_BYTES: usize = 16 * 1024 * 1024;
/// Measuring a sample takes a pass over it, so that is done only after this many new entries.
const MEASURING_INTERVAL: usize = 100;

/// A uniform sample of a stream (Algorithm R). The same stream gives the same sample.
pub(super) struct Reservoir<T> {
    capacity: usize,
    pub items: Vec<T>,
    /// How many items the stream has had.
    pub seen: u64,
}

impl<T> Reservoir<T> {
    pub fn new(capacity: usize) -> Self {
        Self { capacity, items: Vec::new(), seen: 0 }
    }

    /// Creates the item only if it is kept.
    pub fn add(&mut self, create: impl FnOnce() -> T) {
        self.seen += 1;
        if self.items.len() < self.capacity {
            return self.items.push(create());
        }
        // The new item draws one of `seen` positions, and is kept if that is within the sample.
        if let Some(item) = self.items.get_mut(pick(self.seen, self.seen)) {
            *item = create();
        }
    }

    /// Removes a random item and lowers the capacity to what is left, which keeps the sample uniform.
    fn give_up_one(&mut self) -> Option<T> {
        self.capacity = self.items.len().checked_sub(1)?;
        let seed = (self.seen, self.capacity);
        Some(self.items.swap_remove(pick(seed, self.items.len() as u64)))
    }
}

/// A pseudorandom position below `count`.
fn pick(seed: impl Hash, count: u64) -> usize {
    let mut hasher = DefaultHasher::new();
    seed.hash(&mut hasher);
    usize::try_from(hasher.finish() % count).unwrap_or(usize::MAX)
}

/// A sample of entries that takes about [`SAMPLE_BYTES`] at most.
struct LineSample {
    reservoir: Reservoir<LogLine>,
    /// How many entries were kept since its size was last measured.
    unmeasured: usize,
}

impl LineSample {
    fn new() -> Self {
        Self { reservoir: Reservoir::new(SAMPLE_LINES), unmeasured: 0 }
    }

    fn add(&mut self, create: impl FnOnce() -> LogLine) {
        self.reservoir.add(|| {
            self.unmeasured += 1;
            shrink(create())
        });
        if self.unmeasured < MEASURING_INTERVAL {
            return;
        }
        self.unmeasured = 0;
        let mut bytes: usize = self.reservoir.items.iter().map(weigh).sum();
        while bytes > SAMPLE_BYTES
            && let Some(line) = self.reservoir.give_up_one()
        {
            bytes -= weigh(&line);
        }
    }
}

/// The two sides are sampled apart, so that rare selected entries are not missed.
pub(super) struct Samples {
    selection: Selection,
    window: Window,
    baseline: Option<Window>,
    selected: LineSample,
    others: LineSample,
}

impl Samples {
    pub fn new(selection: &Selection, window: Window, baseline: Option<Window>) -> Self {
        Self {
            selection: selection.clone(),
            window,
            baseline,
            selected: LineSample::new(),
            others: LineSample::new(),
        }
    }
}

impl Collector for Samples {
    fn add(&mut self, line: LogLine) {
        let is_selected = match &self.selection {
            Selection::Severe => line.severity <= Severity::Warn,
            Selection::Matching(filters) => filters.iter().all(|filter| passes(&line, filter)),
            // A window's other side is its baseline. What counts as slow is known only at the end.
            Selection::Window(_) | Selection::Slowest(_) => true,
        };
        let sample = if is_selected { &mut self.selected } else { &mut self.others };
        sample.add(|| line);
    }

    fn add_to_baseline(&mut self, line: &LogLine) {
        self.others.add(|| line.clone());
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let Self { selection, window, baseline, selected, others } = *self;
        let selected = to_sample(selected, window);
        let others = to_sample(others, baseline.unwrap_or(window));
        Ok(Content::Fields(match &selection {
            Selection::Window(_) => compare_windows(&selected, &others),
            Selection::Slowest(field) => compare_slowest(&selected, field, &Roles::default())?,
            _ => compare_groups(&[selected, others], &selection, &Roles::default()),
        }))
    }
}

fn to_sample(sample: LineSample, window: Window) -> Sample {
    let Reservoir { items, seen, .. } = sample.reservoir;
    let weight = seen as f64 / items.len().max(1) as f64;
    Sample { window, total: seen, lines: items.into_iter().map(|line| (line, weight)).collect() }
}
