//! Mines every entry, so that the counts of a file's patterns are exact.

use super::Collector;
use super::entries::shrink;
use crate::explore::patterns::{TREND_BUCKETS, describe, measure, to_change, to_entry};
use crate::patterns::{Miner, Pattern, PatternId, Period, Slot};
use api::explore::{Content, LogLine, PatternRow, PatternsView, SampleSize, Severity, Tally};
use evidence::time::Window;
use std::collections::HashMap;

/// The rest are added up in one row.
const MAX_PATTERNS: usize = 500;

pub(super) struct Mining {
    miner: Miner,
    window: Window,
    baseline: Option<Window>,
    current_lines: u64,
    baseline_lines: u64,
    /// The first two spellings of the level in each slot, which decide the pattern's filters.
    examples: HashMap<Slot, Vec<LogLine>>,
}

impl Mining {
    pub fn new(window: Window, baseline: Option<Window>) -> Self {
        let miner = Miner::with_trend(window.start, window.end, TREND_BUCKETS);
        let examples = HashMap::new();
        Self { miner, window, baseline, current_lines: 0, baseline_lines: 0, examples }
    }

    fn mine(&mut self, line: &LogLine, period: Period) {
        let slot = self.miner.add(&to_entry(line, 1.0, period));
        let examples = self.examples.entry(slot).or_default();
        if examples.len() < 2 && examples.iter().all(|known| known.level != line.level) {
            let mut example = LogLine { message: String::new(), ..line.clone() };
            example.fields.retain(|(_, value)| *value == line.level);
            examples.push(shrink(example));
        }
    }
}

impl Collector for Mining {
    fn add(&mut self, line: LogLine) {
        self.current_lines += 1;
        self.mine(&line, Period::Current);
    }

    fn add_to_baseline(&mut self, line: &LogLine) {
        self.baseline_lines += 1;
        self.mine(line, Period::Baseline);
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let Self { miner, window, baseline, current_lines, baseline_lines, examples } = *self;
        let mined = miner.finish();
        let mut members: HashMap<PatternId, Vec<&LogLine>> = HashMap::new();
        for (slot, lines) in &examples {
            members.entry(mined.find_id(*slot)).or_default().extend(lines);
        }
        let describe = |pattern: &Pattern| {
            describe(pattern, members.get(&pattern.id).map(Vec::as_slice).unwrap_or_default())
        };
        let mut patterns: Vec<_> = match baseline {
            None => mined.patterns.iter().map(describe).collect(),
            Some(baseline) => (mined.compare(measure(window), measure(baseline), &[]).iter())
                .map(|comparison| PatternRow {
                    change: Some(to_change(comparison.change)),
                    ratio: comparison.ratio,
                    ..describe(comparison.pattern)
                })
                .collect(),
        };
        if patterns.len() > MAX_PATTERNS {
            let rest = patterns.split_off(MAX_PATTERNS - 1);
            patterns.push(add_up(&rest));
        }
        let size = |total| SampleSize { sampled: total, total };
        Ok(Content::Patterns(PatternsView {
            patterns,
            sample: size(current_lines),
            baseline: baseline.map(|window| (window, size(baseline_lines))),
        }))
    }
}

fn add_up(rows: &[PatternRow]) -> PatternRow {
    let tally = |count| Tally { count, ..Tally::default() };
    PatternRow {
        id: "other".to_owned(),
        template: format!("{} other patterns", rows.len()),
        severity: rows.iter().map(|row| row.severity).min().unwrap_or(Severity::Other),
        services: Vec::new(),
        exception: String::new(),
        frame: String::new(),
        current: tally(rows.iter().map(|row| row.current.count).sum()),
        baseline: tally(rows.iter().map(|row| row.baseline.count).sum()),
        change: None,
        ratio: None,
        trend: Vec::new(),
        example: String::new(),
        filters: Vec::new(),
    }
}
