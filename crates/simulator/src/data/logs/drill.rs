//! The lines of a drill, which are generated a day at a time and never kept.
//!
//! A line depends only on what has happened by its own time. So an action changes neither the
//! earlier lines nor their IDs.

mod broker;
mod publisher;
#[cfg(test)]
mod tests;

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::{APP_LOGS, BROKER_LOGS, FAMILIES};
use crate::data::noise::mix;
use crate::data::time::DAY;
use crate::drill::Drill;
use crate::store::{Document, IndexFamily, LogStore};
use broker::Brokers;

pub struct DrillLogs {
    drill: Drill,
    brokers: OnceLock<Brokers>,
}

impl DrillLogs {
    pub fn new(drill: Drill) -> Self {
        Self { drill, brokers: OnceLock::new() }
    }
}

impl LogStore for DrillLogs {
    fn families(&self) -> &[IndexFamily] {
        FAMILIES.as_slice()
    }

    fn days(&self) -> Range<i64> {
        self.drill.history_starts_at().div_euclid(DAY)..i64::MAX
    }

    fn read(&self, family: &str, day: i64, until_ms: i64) -> Arc<[Document]> {
        let start = (day * DAY).max(self.drill.history_starts_at());
        let span = start..((day + 1) * DAY).min(until_ms.div_euclid(1_000) + 1);
        let mut lines = match family {
            APP_LOGS => publisher::lines(&self.drill, &span),
            BROKER_LOGS => self.brokers.get_or_init(|| Brokers::new(&self.drill)).lines(&span),
            _ => Vec::new(),
        };
        lines.retain(|line| span.contains(&line.at_ms.div_euclid(1_000)));
        lines.sort_by_key(|line| line.at_ms);
        lines.into()
    }
}

/// The seconds of `span` that lie `phase` after a multiple of `period`.
fn list_ticks(span: &Range<i64>, period: u32, phase: i64) -> impl Iterator<Item = i64> + use<> {
    let first = span.start + (phase - span.start).rem_euclid(period.into());
    (first..span.end).step_by(period as usize)
}

/// A number below `limit` that depends only on the key and the time.
fn pick(limit: i64, key: u64, at: i64) -> i64 {
    mix(key ^ mix(at.cast_unsigned())).cast_signed().rem_euclid(limit)
}
