//! Counts what one `<*>` of a pattern's template stands for.
//!
//! The counts in the lines that were read are scaled to all of the pattern's lines. For example, a
//! value in 30 of 500 sampled lines is estimated to be in 600 of 10,000. A value that was seen only
//! once may be unique, like an ID, so its count stays 1.

use crate::patterns::to_entry;
use crate::plan::MAX_VALUES;
use file_readers::input::text::truncate;
use file_readers::logs::patterns::{Period, find_value};
use service_types::explore::{LogLine, ValueCount, ValuesView};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Further values count as "other". With the next limit, this bounds the memory for a whole file to a
/// few megabytes.
const MAX_DISTINCT_VALUES: usize = 20_000;
/// Longer values are cut.
const MAX_VALUE_BYTES: usize = 200;

pub(crate) struct WildcardValues {
    template: String,
    /// Which `<*>` of the template, from 1.
    wildcard: usize,
    counts: BTreeMap<String, u64>,
    /// How many lines were added, with or without a value.
    pub lines: u64,
}

impl WildcardValues {
    /// Fails if the template has no such wildcard.
    pub fn new(template: &str, wildcard: u32) -> Result<Self, String> {
        let wildcard = wildcard as usize;
        let count = template.matches("<*>").count();
        if !(1..=count).contains(&wildcard) {
            return Err(format!("the pattern has no wildcard {wildcard}: it has {count}"));
        }
        Ok(Self { template: template.to_owned(), wildcard, counts: BTreeMap::new(), lines: 0 })
    }

    pub fn add(&mut self, line: &LogLine) {
        self.lines += 1;
        let entry = to_entry(line, 1.0, Period::Current);
        let Some(value) = find_value(&self.template, self.wildcard, &entry) else { return };
        let value = truncate(&value, MAX_VALUE_BYTES);
        if self.counts.len() < MAX_DISTINCT_VALUES || self.counts.contains_key(value) {
            *self.counts.entry(value.to_owned()).or_default() += 1;
        }
    }

    /// The most frequent values, with their counts scaled to `total` lines.
    pub fn finish(self, total: u64) -> ValuesView {
        let scale = |(value, count): (String, u64)| {
            let scaled = count.saturating_mul(total) / self.lines.max(1);
            ValueCount { value, count: if count == 1 { 1 } else { scaled } }
        };
        let mut values: Vec<_> = self.counts.into_iter().map(scale).collect();
        values.sort_by_key(|value| Reverse(value.count));
        values.truncate(MAX_VALUES as usize);
        let other = values.iter().map(|value| value.count).fold(total, u64::saturating_sub);
        ValuesView { values, total, other }
    }
}
