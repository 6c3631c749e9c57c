//! Lines that stand for all lines of a window.
//!
//! The source returns some random lines of each slice of time, with the slice's total. Each line is
//! weighted by how many it stands for: if a slice has 4,000 lines and returns 50, each weighs 80.

use evidence::responses::elasticsearch::sample::Slice;
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use file_readers::logs::record::{identify_fragments, is_trace_fragment, read_document};
use ledger::id::EvidenceId;
use service_types::explore::{LogLine, SampleSize};
use std::collections::HashMap;

#[derive(Clone, Debug)]
pub struct Sample {
    pub window: Window,
    /// The sum of the weights.
    pub total: u64,
    /// Each line, and how many it stands for.
    pub lines: Vec<(LogLine, f64)>,
}

impl Sample {
    pub(super) fn from_slices(
        evidence: EvidenceId,
        window: Window,
        slices: Vec<Slice>,
        roles: &Roles,
    ) -> Self {
        let mut sample = Self { window, total: 0, lines: Vec::new() };
        for slice in slices.into_iter().filter(|slice| !slice.lines.is_empty()) {
            let weight = slice.count as f64 / slice.lines.len() as f64;
            let lines = slice.lines.into_iter().map(|line| read_document(evidence, line, roles));
            sample.lines.extend(lines.map(|line| (line, weight)));
            sample.total = sample.total.saturating_add(slice.count);
        }
        sample
    }

    /// Removes the lines of stack traces that were shipped one by one, so that an error counts once.
    /// The groups are judged together, because a trace may be in one and its error in the other.
    pub(super) fn drop_fragments<const N: usize>(groups: [Self; N], roles: &Roles) -> [Self; N] {
        let lines: Vec<_> =
            groups.iter().flat_map(|group| &group.lines).map(|(line, _)| line).collect();
        if !lines.iter().any(|line| is_trace_fragment(&line.message)) {
            return groups;
        }
        let is_fragment = identify_fragments(&lines, roles);
        groups.map(|group| group.select(&|line| !is_fragment(line)))
    }

    /// Combines the samples of two groups of lines from the same window.
    pub(super) fn join(mut self, other: Self) -> Self {
        self.total = self.total.saturating_add(other.total);
        self.lines.extend(other.lines);
        self
    }

    /// Adds a page of random lines from a part of the same lines, such as those of rare kinds.
    ///
    /// Every request shuffles the lines alike, so a denser sample repeats the lines of a thinner one. A
    /// line in both therefore counts once, with its lower weight.
    pub(super) fn add_page(mut self, page: Self) -> Self {
        let mut known: HashMap<_, Vec<usize>> = HashMap::new();
        for (position, (line, _)) in self.lines.iter().enumerate() {
            known.entry((line.at, &line.message, &line.fields)).or_default().push(position);
        }
        let mut positions = Vec::new();
        for (line, _) in &page.lines {
            positions
                .push(known.get_mut(&(line.at, &line.message, &line.fields)).and_then(Vec::pop));
        }
        for ((line, weight), position) in page.lines.into_iter().zip(positions) {
            match position.and_then(|position| self.lines.get_mut(position)) {
                Some((_, known_weight)) => *known_weight = weight.min(*known_weight),
                None => self.lines.push((line, weight)),
            }
        }
        self
    }

    /// Whether it has every line.
    pub(super) fn is_whole(&self) -> bool {
        self.lines.len() as u64 >= self.total
    }

    /// Moves the lines from before the window, which a scan's pages may have, into a sample of their own.
    pub(super) fn take_early_lines(&mut self) -> Self {
        let window = self.window;
        let early = self.select(&|line| is_early(line.at, window));
        self.lines.retain(|(line, _)| !is_early(line.at, window));
        early
    }

    /// The lines that `keep` accepts.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the sum is positive and rounded"
    )]
    pub(super) fn select(&self, keep: &dyn Fn(&LogLine) -> bool) -> Self {
        let lines: Vec<_> = self.lines.iter().filter(|(line, _)| keep(line)).cloned().collect();
        let total = lines.iter().map(|(_, weight)| weight).sum::<f64>().round() as u64;
        Self { window: self.window, total, lines }
    }

    /// Roughly the memory that it takes.
    pub(super) fn count_bytes(&self) -> usize {
        let lines = self.lines.iter().map(|(line, _)| {
            let texts: usize =
                line.fields.iter().map(|(name, value)| name.len() + value.len()).sum();
            size_of_val(line) + size_of_val(line.fields.as_slice()) + line.message.len() + texts
        });
        size_of_val(self) + lines.sum::<usize>()
    }

    pub(super) fn size(&self) -> SampleSize {
        SampleSize { sampled: self.lines.len() as u64, total: self.total }
    }
}

/// Whether the time is before the window. A source compares whole milliseconds.
pub(super) fn is_early(at: Option<Micros>, window: Window) -> bool {
    at.is_some_and(|at| at.millis() < window.start.millis())
}
