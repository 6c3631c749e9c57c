//! Lists a page of entries in order, and counts all of them by time and level.
//!
//! A file may not fit in memory, so the entries are sorted after each batch, and those that cannot be
//! on the page or before it are dropped. For example, the page at offset 200 keeps the first 300.

use super::Collector;
use super::entries::{shrink, weigh};
use super::kql::{TIME_FIELD, list_values, parse_number};
use crate::lines::build_lines_view;
use crate::plan::{MAX_LINES, PAGE_LINES};
use evidence::reading::Total;
use evidence::responses::elasticsearch::histogram::choose_interval;
use evidence::time::{Micros, Window};
use file_readers::input::text::copy_field;
use service_types::explore::{Bar, Content, LevelHistogram, LinesView, LogLine, Severity, Sort};
use std::cmp::Ordering;

/// How many entries are collected before those that cannot be on the page are dropped.
const BATCH_LINES: u64 = 1_000;
/// Limits the entries up to the end of the page, which are all kept in memory. Beyond it, the task fails.
const MAX_KEPT_BYTES: usize = 40 * 1024 * 1024;

pub(super) struct Listing {
    sort: Sort,
    offset: u32,
    total: u64,
    kept: Vec<Row>,
    /// The size of `kept` when it was last cut down.
    kept_bytes: usize,
    histogram: Option<LevelHistogram>,
}

struct Row {
    /// `None` if the entry lacks the sort field.
    key: Option<SortKey>,
    /// Its place in the file, which orders entries of the same time.
    position: u64,
    line: LogLine,
}

/// The value of the sort field. Numbers are compared as numbers, and are above any other text.
#[derive(PartialEq, PartialOrd)]
struct SortKey {
    number: Option<f64>,
    text: String,
}

impl Listing {
    /// `histogram` is the window to count in, if any.
    pub fn new(sort: &Sort, offset: u32, histogram: Option<Window>) -> Result<Self, String> {
        if offset.saturating_add(PAGE_LINES) > MAX_LINES {
            return Err(format!("only the first {MAX_LINES} lines can be listed"));
        }
        let histogram = histogram.map(|window| LevelHistogram {
            interval_secs: choose_interval(window),
            bars: list_intervals(window).map(|start| Bar { start, counts: [0; 4] }).collect(),
        });
        Ok(Self {
            sort: sort.clone(),
            offset,
            total: 0,
            kept: Vec::new(),
            kept_bytes: 0,
            histogram,
        })
    }

    fn add_to_histogram(&mut self, line: &LogLine) {
        let Some(histogram) = &mut self.histogram else { return };
        let Some(at) = line.at else { return };
        let begun = histogram.bars.partition_point(|bar| bar.start <= at);
        let Some(bar) = histogram.bars.iter_mut().take(begun).next_back() else { return };
        for (count, severity) in bar.counts.iter_mut().zip(Severity::ALL) {
            if severity == line.severity {
                *count += 1;
            }
        }
    }

    /// Keeps the entries up to the end of the page.
    fn sort_and_truncate(&mut self) {
        self.kept.sort_by(|first, second| compare_rows(first, second, &self.sort));
        self.kept.truncate((self.offset + PAGE_LINES) as usize);
        self.kept_bytes = self.kept.iter().map(|row| weigh(&row.line)).sum();
    }
}

/// In either direction, entries without the sort field come last, and equal ones newest first.
fn compare_rows(first: &Row, second: &Row, sort: &Sort) -> Ordering {
    let directed = |order: Ordering| if sort.is_ascending { order } else { order.reverse() };
    let by_time = first.line.at.cmp(&second.line.at).then(first.position.cmp(&second.position));
    if sort.field.is_empty() || sort.field == TIME_FIELD {
        return directed(by_time);
    }
    let missing_last = first.key.is_none().cmp(&second.key.is_none());
    let by_key = first.key.partial_cmp(&second.key).unwrap_or(Ordering::Equal);
    missing_last.then(directed(by_key)).then(by_time.reverse())
}

impl Collector for Listing {
    fn add(&mut self, line: LogLine) {
        if self.kept_bytes > MAX_KEPT_BYTES {
            return;
        }
        self.add_to_histogram(&line);
        let value = list_values(&line, &self.sort.field).next();
        let key =
            value.map(|value| SortKey { number: parse_number(value), text: copy_field(value) });
        self.kept.push(Row { key, position: self.total, line: shrink(line) });
        self.total += 1;
        if self.total.is_multiple_of(BATCH_LINES) {
            self.sort_and_truncate();
        }
    }

    fn finish(mut self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        if self.kept_bytes > MAX_KEPT_BYTES {
            return Err("the lines are too long to list this many; narrow the search".to_owned());
        }
        self.sort_and_truncate();
        let Self { offset, total, kept, histogram, .. } = *self;
        let lines = kept.into_iter().skip(offset as usize).map(|row| row.line).collect();
        let next = offset + PAGE_LINES;
        let has_more = u64::from(next) < total && next + PAGE_LINES <= MAX_LINES;
        Ok(Content::Lines(LinesView {
            next_offset: if has_more { Some(next) } else { None },
            histogram,
            ..build_lines_view(lines, Total::Exact(total))
        }))
    }
}

/// The start of each bar of a window's histogram. Bars start at multiples of their length, so the first
/// may start before the window.
pub(super) fn list_intervals(window: Window) -> impl Iterator<Item = Micros> {
    let step = i64::from(choose_interval(window).max(1));
    let first = Micros::from_secs(window.start.secs().div_euclid(step) * step);
    std::iter::successors(Some(first), move |start| Some(start.plus_secs(step)))
        .take_while(move |start| *start < window.end)
}
