//! Samples entries to find the fields that differ.

use super::Collector;
use super::entries::shrink;
use crate::explore::differences::{compare_groups, compare_selection, compare_windows};
use crate::explore::filter::passes;
use crate::explore::sample::Sample;
use api::explore::{Content, LogLine, Selection, Severity};
use evidence::time::Window;
use std::hash::{DefaultHasher, Hash, Hasher};

const SAMPLE_LINES: usize = 4_000;

/// A uniform sample of a stream (Algorithm R). The same stream gives the same sample.
pub(super) struct Reservoir<T> {
    capacity: usize,
    pub items: Vec<T>,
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
        let mut hasher = DefaultHasher::new();
        self.seen.hash(&mut hasher);
        let position = usize::try_from(hasher.finish() % self.seen).unwrap_or(usize::MAX);
        if let Some(item) = self.items.get_mut(position) {
            *item = create();
        }
    }
}

/// The two sides are sampled apart, so that rare selected entries are not missed.
pub(super) struct Samples {
    selection: Selection,
    window: Window,
    baseline: Option<Window>,
    selected: Reservoir<LogLine>,
    others: Reservoir<LogLine>,
}

impl Samples {
    pub fn new(selection: &Selection, window: Window, baseline: Option<Window>) -> Self {
        let (selected, others) = (Reservoir::new(SAMPLE_LINES), Reservoir::new(SAMPLE_LINES));
        Self { selection: selection.clone(), window, baseline, selected, others }
    }
}

impl Collector for Samples {
    fn add(&mut self, line: LogLine) {
        let is_selected = match &self.selection {
            Selection::Severe => line.severity <= Severity::Warn,
            Selection::Matching(filters) => filters.iter().all(|filter| passes(&line, filter)),
            // What counts as slow is known only at the end.
            Selection::Window(_) | Selection::Slowest(_) => true,
        };
        let sample = if is_selected { &mut self.selected } else { &mut self.others };
        sample.add(|| shrink(line));
    }

    fn add_to_baseline(&mut self, line: &LogLine) {
        self.others.add(|| shrink(line.clone()));
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let Self { selection, window, baseline, selected, others } = *self;
        let selected = to_sample(selected, window);
        let others = to_sample(others, baseline.unwrap_or(window));
        Ok(Content::Fields(match selection {
            Selection::Window(_) => compare_windows(&selected, &others),
            Selection::Slowest(_) => compare_selection(&selected, &selection)?,
            _ => compare_groups(&[selected, others], &selection),
        }))
    }
}

fn to_sample(reservoir: Reservoir<LogLine>, window: Window) -> Sample {
    let Reservoir { items, seen, .. } = reservoir;
    let weight = seen as f64 / items.len().max(1) as f64;
    Sample { window, total: seen, lines: items.into_iter().map(|line| (line, weight)).collect() }
}
