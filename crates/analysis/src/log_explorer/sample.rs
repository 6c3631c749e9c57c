//! Lines that stand for all lines of a window.
//!
//! The source returns some random lines of each slice of time, with the slice's total. Each line is
//! weighted by how many it stands for: if a slice has 4,000 lines and returns 50, each weighs 80.

use crate::logs::record::{identify_fragments, is_trace_fragment, read_document};
use api::explore::{LogLine, SampleSize};
use evidence::responses::elasticsearch::sample::Slice;
use evidence::telemetry::Roles;
use evidence::time::Window;
use ledger::id::EvidenceId;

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
    pub(super) fn drop_fragments(groups: [Self; 2], roles: &Roles) -> [Self; 2] {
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
