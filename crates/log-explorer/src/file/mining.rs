//! Mines every entry, so that the counts of a file's patterns are exact.
//!
//! The entries themselves are not kept. A few examples of each pattern are, and its filters are chosen
//! from those. For example, a million entries of one pattern from two services leave two examples.

use super::Collector;
use crate::filter::passes;
use crate::patterns::{TREND_BUCKETS, to_duration, to_entry, to_row};
use crate::selector::{Matching, Member, Selector};
use crate::values::WildcardValues;
use evidence::logs::headline::find_detail;
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Window;
use file_readers::input::text::truncate;
use file_readers::logs::patterns::{Miner, Pattern, Period, Slot, find_field_code};
use file_readers::logs::record;
use service_types::explore::{
    Content, Filter, LogLine, PatternRow, PatternsView, SampleSize, Severity, Tally,
};
use std::collections::HashMap;

/// Keeps the result small enough to send. The rest are added up in one row.
const MAX_PATTERNS: usize = 500;
/// For each slot of the miner. With the next limit, this bounds the memory of the examples.
const MAX_EXAMPLES: usize = 3;
const MAX_EXAMPLE_BYTES: usize = 512;

pub(super) struct Mining {
    miner: Miner,
    window: Window,
    baseline: Option<Window>,
    current_lines: u64,
    baseline_lines: u64,
    /// For each slot of the miner, entries of different levels and services.
    examples: HashMap<Slot, Vec<Example>>,
}

struct Example {
    line: LogLine,
    /// How many entries it stands for.
    weight: f64,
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
        // Another service gets its own example, except in the last place, which is kept for another
        // spelling of the level.
        let has_place_for_service = examples.len() + 1 < MAX_EXAMPLES;
        let stands_for_line = |example: &&mut Example| {
            example.line.level == line.level
                && (example.line.service == line.service || !has_place_for_service)
        };
        if let Some(example) = examples.iter_mut().find(stands_for_line) {
            example.weight += 1.0;
        } else if examples.len() < MAX_EXAMPLES {
            examples.push(Example { line: to_example(line), weight: 1.0 });
        }
    }
}

/// Keeps only the parts of an entry that a pattern's filters may name.
fn to_example(line: &LogLine) -> LogLine {
    let roles = [FieldRole::Level, FieldRole::Service, FieldRole::StackTrace];
    let fields = roles.into_iter().filter_map(|role| record::find(line, &Roles::default(), role));
    let detail = find_detail(&line.message, &line.fields).map(|detail| detail.field);
    let code = find_field_code(&line.fields).map(|found| found.field);
    let named = [detail, code]
        .into_iter()
        .flatten()
        .filter_map(|field| line.fields.iter().find(|(name, _)| name == field));
    let fields = fields.chain(named.map(|(name, value)| (name.as_str(), value.as_str())));
    LogLine {
        level: cut(&line.level),
        service: cut(&line.service),
        message: cut(&line.message),
        fields: fields.map(|(name, value)| (name.to_owned(), cut(value))).collect(),
        ..*line
    }
}

/// Keeps both ends of a long text, since a traceback ends with its exception and a slow query with its
/// statement.
fn cut(text: &str) -> String {
    if text.len() <= 2 * MAX_EXAMPLE_BYTES {
        return text.to_owned();
    }
    let (_, end) = text.split_at(text.floor_char_boundary(text.len() - MAX_EXAMPLE_BYTES));
    format!("{}\n {end}", truncate(text, MAX_EXAMPLE_BYTES))
}

/// The values of a wildcard in the entries that pass the filters.
pub(super) struct PatternValues {
    pub values: WildcardValues,
    pub filters: Vec<Filter>,
}

impl Collector for PatternValues {
    fn add(&mut self, line: LogLine) {
        if self.filters.iter().all(|filter| passes(&line, filter)) {
            self.values.add(&line);
        }
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let total = self.values.lines;
        Ok(Content::Values(self.values.finish(total)))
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
        let mut examples: Vec<_> = examples.into_iter().collect();
        examples.sort_by_key(|(slot, _)| *slot);
        let members = examples.iter().flat_map(|(slot, lines)| {
            let id = mined.find_id(*slot);
            lines.iter().map(move |Example { line, weight }| Member {
                line,
                weight: *weight,
                pattern: id,
            })
        });
        let roles = Roles::default();
        let mut selector =
            Selector::new(&mined.patterns, members.collect(), Matching::Substring, &roles);
        let mut described = 0;
        let mut describe = |pattern: &Pattern| {
            described += 1;
            // Finding filters is slow, so it is skipped for the patterns that will be added up.
            let filters = if described <= MAX_PATTERNS {
                selector.select(pattern).filters
            } else {
                Vec::new()
            };
            to_row(pattern, filters)
        };
        let mut patterns: Vec<_> = match baseline {
            None => mined.patterns.iter().map(describe).collect(),
            Some(baseline) => {
                (mined.compare(to_duration(window), to_duration(baseline), &[]).iter())
                    .map(|comparison| PatternRow {
                        change: Some(comparison.change.into()),
                        ratio: comparison.ratio,
                        ..describe(comparison.pattern)
                    })
                    .collect()
            }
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

/// One row for the patterns that are not listed.
fn add_up(rows: &[PatternRow]) -> PatternRow {
    let tally = |count| Tally { count, ..Tally::default() };
    PatternRow {
        id: "other".to_owned(),
        template: format!("{} other patterns", rows.len()),
        severity: rows.iter().map(|row| row.severity).min().unwrap_or(Severity::Other),
        current: tally(rows.iter().map(|row| row.current.count).sum()),
        baseline: tally(rows.iter().map(|row| row.baseline.count).sum()),
        ..PatternRow::default()
    }
}
